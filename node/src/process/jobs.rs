//! Starts the per-tenant jobs, and the loops that need the query engine or the admin service.

use std::sync::Arc;

use lakewright_actors::alerts::sources::SourceRecovery;
use lakewright_actors::alerts::webhooks::Sender;
use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{self, TenantJob};
use lakewright_admin::AdminService;
use lakewright_admin::ingestion::rates_job::RatesJob;
use lakewright_admin::migrate::MigrationJob;
use lakewright_admin::tenancy::watches::WatchJob;
use lakewright_erasure::job::{Eraser, close_local_copies};
use lakewright_marts::{Builder, JobKind, PolicyJob};
use lakewright_proto::{Error, Layer};
use lakewright_publish::glue::{GlueCheck, names};
use lakewright_publish::lineage::{GlueName, LineageJob};
use lakewright_publish::tables::PublishJob;
use lakewright_query::QueryEngine;
use lakewright_server::config::Config;
use lakewright_server::options::{glue_options, reach};
use lakewright_server::startup::RunningNode;
use lakewright_server::startup::loops::spawn_loop;
use lakewright_sinks::SinkJob;

fn spawn(services: &Arc<Services>, job: impl TenantJob) {
    services.work.spawn(jobs::run(Arc::clone(services), job));
}

/// Returns the names of Glue tables in lineage events, which need the account's ID.
fn glue_names(config: &Config) -> Option<Box<GlueName>> {
    let glue = glue_options(config);
    let account = glue.catalog_id.filter(|_| config.glue.enabled)?;
    let arn = format!("arn:aws:glue:{}:{account}", glue.access.region);
    let prefix = glue.database_prefix;
    Some(Box::new(move |slug: &str, layer: Layer, table: &str| {
        (
            arn.clone(),
            format!("table/{}/{}", names::database(&prefix, slug, layer), names::table(table)),
        )
    }))
}

/// Migrates what earlier releases stored. A single node does so before it reports that it is up,
/// whereas the nodes of a cluster must not delay their heartbeats.
pub(super) async fn migrate(parts: &RunningNode, admin: &AdminService) -> Result<(), Error> {
    let job = MigrationJob(Arc::clone(&admin.migration));
    let is_single = parts.services.catalog.view().members()?.len() == 1;
    if is_single {
        job.run_at_startup().await?;
    }
    spawn(&parts.services, job);
    Ok(())
}

/// Starts the jobs, which run until the node stops.
pub(super) fn start(
    parts: &RunningNode,
    engine: &Arc<QueryEngine>,
    admin: &AdminService,
) -> Result<(), Error> {
    let config = &parts.config;
    let services = &parts.services;
    for kind in JobKind::ALL {
        spawn(services, Builder::new(Arc::clone(services), Arc::clone(engine), kind));
    }
    spawn(services, SinkJob { services: Arc::clone(services), engine: Arc::clone(engine) });
    spawn(services, admin.lance.clone());
    let lineage = LineageJob {
        services: Arc::clone(services),
        engine: Arc::clone(engine),
        sender: Sender::new(reach(config))?,
        progress_every: config.webhooks.lineage_progress_every,
        glue: glue_names(config),
    };
    spawn(services, lineage);
    spawn(
        services,
        WatchJob {
            handler: Arc::clone(&admin.watches),
            mailings: Arc::clone(&admin.mailings),
            sender: Sender::new(reach(config))?,
        },
    );
    if let Some(glue) = lakewright_server::options::glue(config, services)? {
        let catalog = services.catalog.clone();
        let publisher = Arc::clone(&admin.publisher);
        spawn(services, GlueCheck { catalog, publisher, glue, every: config.glue.check_every });
    }
    spawn(services, PublishJob(Arc::clone(&admin.publisher)));
    let lifecycle = lakewright_lifecycle::LifecycleJob {
        services: Arc::clone(services),
        dead_letters: admin.dead_letters.clone(),
    };
    spawn(services, lifecycle);
    let host = super::erasure::ErasureHost {
        services: Arc::clone(services),
        publisher: Arc::clone(&admin.publisher),
        backups: Arc::clone(&admin.backups),
        backup_every: config.catalog.backup_every,
        backups_kept: config.catalog.backups_kept,
    };
    spawn(
        services,
        Eraser { services: Arc::clone(services), engine: Arc::clone(engine), host: Box::new(host) },
    );
    spawn(services, lakewright_lifecycle::StorageLimitJob(Arc::clone(services)));
    spawn(
        services,
        RatesJob {
            base: Arc::clone(&admin.base),
            rates: Arc::clone(&admin.rates),
            alerts: Arc::clone(&admin.alerts),
        },
    );
    spawn(services, SourceRecovery(Arc::clone(services)));
    services.policies.trace_with(Arc::new(PolicyJob(Arc::clone(engine))));
    spawn(services, PolicyJob(Arc::clone(engine)));

    let engine = Arc::clone(engine);
    spawn_loop(services, "local_copies", move |services| {
        close_local_copies(services, Arc::clone(&engine))
    });
    let dead_letters = Arc::clone(&admin.dead_letters);
    spawn_loop(services, "dead_letters", move |_| Arc::clone(&dead_letters).watch_dead_letters());
    let unique_keys = Arc::clone(&admin.unique_keys);
    spawn_loop(services, "keys", move |_| Arc::clone(&unique_keys).watch_keys());
    let packs = Arc::clone(&admin.packs);
    spawn_loop(services, "pack_updates", move |_| Arc::clone(&packs).watch_pack_updates());
    spawn_loop(services, "census", |services| {
        super::budgets::count(services.catalog.clone(), services.stop_fetching.clone())
    });
    let scrubber = Arc::clone(&admin.scrubber);
    spawn_loop(services, "scrub", move |services| Arc::clone(&scrubber).keep(services));
    let backups = Arc::clone(&admin.backups);
    let every = config.catalog.backup_every;
    spawn_loop(services, "backups", move |_| Arc::clone(&backups).keep(every));
    let backups = Arc::clone(&admin.backups);
    spawn_loop(services, "journal", move |_| Arc::clone(&backups).keep_journal());
    let backups = Arc::clone(&admin.backups);
    spawn_loop(services, "journal_outages", move |services| {
        super::health::watch_journal(services, Arc::clone(&backups))
    });
    let backups = Arc::clone(&admin.backups);
    let every = config.catalog.verify_every;
    let data_dir = config.node.data_dir.clone();
    spawn_loop(services, "verify_backups", move |_| {
        Arc::clone(&backups).keep_verifying(every, data_dir.clone())
    });
    Ok(())
}
