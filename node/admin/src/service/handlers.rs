//! Creates the handlers, each after those that it uses.

use std::sync::{Arc, OnceLock};

use lakewright_actors::runtime::turns::Turns;
use lakewright_flight::InternalQueries;
use lakewright_proto::Error;
use lakewright_publish::tables::{Options, Publisher};
use lakewright_publish::vectors::LancePublisher;
use lakewright_query::QueryEngine;
use lakewright_server::backup::Backups;
use lakewright_server::scrub::Scrubber;
use lakewright_server::startup::RunningNode;

use super::{MAX_EXPORTS, MAX_VERIFICATIONS};
use crate::answers::ReportHandler;
use crate::base::Base;
use crate::cluster::ClusterHandler;
use crate::cluster::backup::BackupHandler;
use crate::configuration::ConfigurationHandler;
use crate::configuration::fleet::FleetHandler;
use crate::data::alter::AlterHandler;
use crate::data::explain::ExplainHandler;
use crate::data::marts::MartHandler;
use crate::data::metrics::MetricHandler;
use crate::data::models::ModelHandler;
use crate::data::packs::PackHandler;
use crate::data::packs::rates::RateHandler;
use crate::data::sinks::SinkHandler;
use crate::data::tables::TableHandler;
use crate::data::undo::UndoHandler;
use crate::data::unique_keys::UniqueKeyHandler;
use crate::data::verifications::Verifications;
use crate::data::verify::VerifyHandler;
use crate::delete::DeleteHandler;
use crate::ecb::Ecb;
use crate::identity::IdentityHandler;
use crate::ingest::LoadHandler;
use crate::ingestion::ConnectorHandler;
use crate::ingestion::alerts::AlertHandler;
use crate::ingestion::connect::ConnectHandler;
use crate::ingestion::dead_letters::DeadLetterHandler;
use crate::ingestion::quality::QualityHandler;
use crate::ingestion::sync::SyncHandler;
use crate::ingestion::uploads::UploadHandler;
use crate::lake::LakeHandler;
use crate::logins::Logins;
use crate::migrate::MigrationHandler;
use crate::new_tokens::NewTokens;
use crate::node_info::NodeInfo;
use crate::retries::Retries;
use crate::run_index::RunIndexes;
use crate::tenancy::bookmarks::BookmarkHandler;
use crate::tenancy::export_data::ExportHandler;
use crate::tenancy::grants::GrantHandler;
use crate::tenancy::logs::ActivityHandler;
use crate::tenancy::tenants::TenantHandler;
use crate::tenancy::users::UserHandler;
use crate::tenancy::watches::WatchHandler;
use crate::tenancy::watches::mail::MailingHandler;
use crate::tenancy::watches::mail::server::MailServerHandler;
use crate::tenancy::webhooks::WebhookHandler;
use crate::undelete::UndeleteHandler;

/// The admin API: its handlers, and what they share with the jobs and listeners of the node.
#[derive(Clone)]
pub struct AdminService {
    /// What all handlers share.
    pub base: Arc<Base>,
    /// Builds marts.
    pub marts: Arc<MartHandler>,
    /// Checks watches.
    pub watches: Arc<WatchHandler>,
    /// Sends mailings.
    pub mailings: Arc<MailingHandler>,
    /// Updates packs.
    pub packs: Arc<PackHandler>,
    /// Changes exchange rates.
    pub rates: Arc<RateHandler>,
    /// Finds unresolved alerts.
    pub alerts: Arc<AlertHandler>,
    /// Counts and retains dead letters.
    pub dead_letters: Arc<DeadLetterHandler>,
    /// Loads record batches.
    pub load: Arc<LoadHandler>,
    /// Checks keys.
    pub unique_keys: Arc<UniqueKeyHandler>,
    /// Changes tables.
    pub alter: Arc<AlterHandler>,
    /// Migrates tenants.
    pub migration: Arc<MigrationHandler>,
    /// The backup service.
    pub backups: Arc<Backups>,
    /// The Iceberg publisher.
    pub publisher: Arc<Publisher>,
    /// The Lance publisher.
    pub lance: LancePublisher,
    /// The scrubber of stored files.
    pub scrubber: Arc<Scrubber>,
    /// The turns of verifications and pack diffs.
    pub verifying: Arc<Turns>,
    /// The secrets that retried requests can still get.
    pub new_tokens: Arc<NewTokens>,
    /// Runs the queries of answers. It is set once the SQL service exists.
    pub queries: Arc<OnceLock<InternalQueries>>,
    pub(super) retries: Arc<Retries>,
    pub(super) cluster: Arc<ClusterHandler>,
    pub(super) backup: Arc<BackupHandler>,
    pub(super) identity: Arc<IdentityHandler>,
    pub(super) tenants: Arc<TenantHandler>,
    pub(super) users: Arc<UserHandler>,
    pub(super) grants: Arc<GrantHandler>,
    pub(super) activity: Arc<ActivityHandler>,
    pub(super) exports: Arc<ExportHandler>,
    pub(super) bookmarks: Arc<BookmarkHandler>,
    pub(super) metrics: Arc<MetricHandler>,
    pub(super) reports: Arc<ReportHandler>,
    pub(super) mail_server: Arc<MailServerHandler>,
    pub(super) webhooks: Arc<WebhookHandler>,
    pub(super) connectors: Arc<ConnectorHandler>,
    pub(super) tables: Arc<TableHandler>,
    pub(super) connect: Arc<ConnectHandler>,
    pub(super) sync: Arc<SyncHandler>,
    pub(super) explain: Arc<ExplainHandler>,
    pub(super) quality: Arc<QualityHandler>,
    pub(super) models: Arc<ModelHandler>,
    pub(super) uploads: Arc<UploadHandler>,
    pub(super) verify: Arc<VerifyHandler>,
    pub(super) undelete: Arc<UndeleteHandler>,
    pub(super) undo: Arc<UndoHandler>,
    pub(super) sinks: Arc<SinkHandler>,
    pub(super) lake: Arc<LakeHandler>,
    pub(super) deletion: Arc<DeleteHandler>,
    pub(super) configuration: Arc<ConfigurationHandler>,
    pub(super) fleet: Arc<FleetHandler>,
}

impl AdminService {
    /// Creates the service for a running node.
    pub fn new(
        parts: &RunningNode,
        engine: Arc<QueryEngine>,
        backups: Arc<Backups>,
        facts: NodeInfo,
        logins: Logins,
    ) -> Result<Self, Error> {
        let services = &parts.services;
        let publish = &parts.config.publish;
        let options = Options { enabled: publish.enabled, interval: publish.interval };
        let mirror = lakewright_server::options::glue(&parts.config, services)?;
        let publisher = Publisher::new(Arc::clone(services), Arc::clone(&engine), options, mirror);
        let lance = LancePublisher {
            services: Arc::clone(services),
            engine: Arc::clone(&engine),
            is_enabled: parts.config.lance.enabled,
            publish_every: parts.config.lance.publish_every,
            keep_versions: parts.config.lance.keep_versions,
        };
        let scrubber = Arc::new(Scrubber::new(parts.config.scrub.clone()));
        let facts = Arc::new(facts);
        let logins = Arc::new(logins);
        let verifying = Arc::new(Turns::new(MAX_VERIFICATIONS));
        let new_tokens = Arc::<NewTokens>::default();
        let queries = Arc::default();
        let run_indexes = RunIndexes::default();

        let base = Arc::new(Base::new(Arc::clone(services), engine, Arc::clone(&parts.keys)));
        let retries = Arc::new(Retries { base: Arc::clone(&base) });
        let cluster = Arc::new(ClusterHandler {
            base: Arc::clone(&base),
            facts: Arc::clone(&facts),
            links: parts.links.clone(),
            raft: parts.raft.status(),
            scrubber: Arc::clone(&scrubber),
        });
        let backup = Arc::new(BackupHandler {
            base: Arc::clone(&base),
            backups: Arc::clone(&backups),
            links: parts.links.clone(),
        });
        let identity = Arc::new(IdentityHandler {
            base: Arc::clone(&base),
            facts: Arc::clone(&facts),
            logins: Arc::clone(&logins),
            new_tokens: Arc::clone(&new_tokens),
        });
        let tenants = Arc::new(TenantHandler { base: Arc::clone(&base) });
        let users = Arc::new(UserHandler {
            base: Arc::clone(&base),
            identity: Arc::clone(&identity),
            tenants: Arc::clone(&tenants),
        });
        let grants = Arc::new(GrantHandler { base: Arc::clone(&base) });
        let activity = Arc::new(ActivityHandler { base: Arc::clone(&base) });
        let exports = Arc::new(ExportHandler {
            base: Arc::clone(&base),
            exporting: Arc::new(Turns::new(MAX_EXPORTS)),
        });
        let bookmarks = Arc::new(BookmarkHandler { base: Arc::clone(&base) });
        let marts = Arc::new(MartHandler { base: Arc::clone(&base) });
        let metrics = Arc::new(MetricHandler { base: Arc::clone(&base) });
        let reports = Arc::new(ReportHandler {
            base: Arc::clone(&base),
            marts: Arc::clone(&marts),
            metrics: Arc::clone(&metrics),
            queries: Arc::clone(&queries),
        });
        let watches =
            Arc::new(WatchHandler { base: Arc::clone(&base), reports: Arc::clone(&reports) });
        let mail_server =
            Arc::new(MailServerHandler { base: Arc::clone(&base), facts: Arc::clone(&facts) });
        let mailings = Arc::new(MailingHandler {
            base: Arc::clone(&base),
            reports: Arc::clone(&reports),
            watches: Arc::clone(&watches),
            mail_server: Arc::clone(&mail_server),
        });
        let webhooks = Arc::new(WebhookHandler { base: Arc::clone(&base), facts });
        let connectors = Arc::new(ConnectorHandler {
            base: Arc::clone(&base),
            run_indexes: run_indexes.clone(),
        });
        let tables = Arc::new(TableHandler { base: Arc::clone(&base), links: parts.links.clone() });
        let verifications = Arc::new(Verifications { verifying: Arc::clone(&verifying) });
        let packs = Arc::new(PackHandler {
            base: Arc::clone(&base),
            tables: Arc::clone(&tables),
            verifications: Arc::clone(&verifications),
        });
        let connect = Arc::new(ConnectHandler {
            base: Arc::clone(&base),
            connectors: Arc::clone(&connectors),
            packs: Arc::clone(&packs),
        });
        let sync = Arc::new(SyncHandler {
            base: Arc::clone(&base),
            marts: Arc::clone(&marts),
            connectors: Arc::clone(&connectors),
        });
        let rates = Arc::new(RateHandler {
            base: Arc::clone(&base),
            packs: Arc::clone(&packs),
            ecb: Arc::new(Ecb::new(parts.config.network.ecb_url.clone())),
        });
        let alerts = Arc::new(AlertHandler {
            base: Arc::clone(&base),
            marts: Arc::clone(&marts),
            rates: Arc::clone(&rates),
        });
        let explain =
            Arc::new(ExplainHandler { base: Arc::clone(&base), marts: Arc::clone(&marts) });
        let dead_letters = Arc::new(DeadLetterHandler {
            base: Arc::clone(&base),
            explain: Arc::clone(&explain),
            run_indexes,
        });
        let quality = Arc::new(QualityHandler { base: Arc::clone(&base) });
        let models = Arc::new(ModelHandler { base: Arc::clone(&base) });
        let uploads = Arc::new(UploadHandler {
            base: Arc::clone(&base),
            retries: Arc::clone(&retries),
            models: Arc::clone(&models),
        });
        let load = Arc::new(LoadHandler {
            base: Arc::clone(&base),
            retries: Arc::clone(&retries),
            connectors: Arc::clone(&connectors),
            packs: Arc::clone(&packs),
            loads: Arc::default(),
        });
        let unique_keys =
            Arc::new(UniqueKeyHandler { base: Arc::clone(&base), packs: Arc::clone(&packs) });
        let verify = Arc::new(VerifyHandler {
            base: Arc::clone(&base),
            verifications: Arc::clone(&verifications),
            unique_keys: Arc::clone(&unique_keys),
        });
        let alter = Arc::new(AlterHandler { base: Arc::clone(&base), packs: Arc::clone(&packs) });
        let migration = Arc::new(MigrationHandler {
            base: Arc::clone(&base),
            packs: Arc::clone(&packs),
            alerts: Arc::clone(&alerts),
        });
        let undelete = Arc::new(UndeleteHandler {
            base: Arc::clone(&base),
            alter: Arc::clone(&alter),
            migration: Arc::clone(&migration),
        });
        let undo = Arc::new(UndoHandler {
            base: Arc::clone(&base),
            verifications,
            packs: Arc::clone(&packs),
        });
        let sinks = Arc::new(SinkHandler { base: Arc::clone(&base) });
        let lake = Arc::new(LakeHandler {
            base: Arc::clone(&base),
            dead_letters: Arc::clone(&dead_letters),
            lance: lance.clone(),
            publisher: Arc::clone(&publisher),
        });
        let deletion = Arc::new(DeleteHandler {
            base: Arc::clone(&base),
            tenants: Arc::clone(&tenants),
            connectors: Arc::clone(&connectors),
            tables: Arc::clone(&tables),
            packs: Arc::clone(&packs),
            alter: Arc::clone(&alter),
        });
        let configuration = Arc::new(ConfigurationHandler {
            base: Arc::clone(&base),
            identity: Arc::clone(&identity),
            users: Arc::clone(&users),
            grants: Arc::clone(&grants),
            watches: Arc::clone(&watches),
            mail_server: Arc::clone(&mail_server),
            webhooks: Arc::clone(&webhooks),
            connectors: Arc::clone(&connectors),
            tables: Arc::clone(&tables),
            packs: Arc::clone(&packs),
            sinks: Arc::clone(&sinks),
            lake: Arc::clone(&lake),
            logins,
        });
        let fleet = Arc::new(FleetHandler {
            base: Arc::clone(&base),
            tenants: Arc::clone(&tenants),
            marts: Arc::clone(&marts),
            alerts: Arc::clone(&alerts),
            configuration: Arc::clone(&configuration),
        });
        Ok(Self {
            base,
            marts,
            watches,
            mailings,
            packs,
            rates,
            alerts,
            dead_letters,
            load,
            unique_keys,
            alter,
            migration,
            backups,
            publisher,
            lance,
            scrubber,
            verifying,
            new_tokens,
            queries,
            retries,
            cluster,
            backup,
            identity,
            tenants,
            users,
            grants,
            activity,
            exports,
            bookmarks,
            metrics,
            reports,
            mail_server,
            webhooks,
            connectors,
            tables,
            connect,
            sync,
            explain,
            quality,
            models,
            uploads,
            verify,
            undelete,
            undo,
            sinks,
            lake,
            deletion,
            configuration,
            fleet,
        })
    }
}
