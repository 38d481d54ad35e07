//! Converts the node configuration to options for each component.

use std::sync::Arc;

use lakewright_actors::alerts::webhooks::NetworkPolicy;
use lakewright_actors::handover::credit::Credit;
use lakewright_actors::pipeline::pack_cache::PackCache;
use lakewright_actors::runtime::restart::RestartPolicy;
use lakewright_actors::services::{IngestOptions, Services};
use lakewright_catalog::records::ClusterRecord;
use lakewright_catalog::{Catalog, ManifestCache};
use lakewright_connector::access::SourceReach;
use lakewright_proto::{ClusterId, Error, NodeId};
use lakewright_publish::glue::{Glue, GlueOptions};
use lakewright_publish::tables::Mirror;
use lakewright_raft::{LogOptions, RaftOptions};
use lakewright_sources::registry;
use lakewright_storage::keyindex::BlockCache;
use lakewright_storage::object::{ClusterMarker, OwnBucket, Store, StoreConfig, StoreUrl};

use crate::auth::directory::SecretDecryptor;
use crate::config::Config;
use crate::secrets::KeyRing;

/// Approximate size of a manifest entry, in bytes.
pub const MANIFEST_ENTRY: u64 = 400;

/// Builds the services shared by actors, without starting any.
pub fn services(
    config: &Config,
    keys: &Arc<KeyRing>,
    cluster: ClusterRecord,
    catalog: Catalog,
    store: Store,
) -> Services {
    let cluster_id = cluster.id;
    let caches = config.caches();
    let store = store.owned_by(ClusterMarker::new(cluster_id, u64::from(cluster.incarnation)));
    Services {
        node: NodeId(config.node.id),
        kinds: registry::kinds(),
        credit: Credit::new(config.ingest.credit_bytes.0, config.ingest.tenant_credit_bytes.0),
        remote_credit: Credit::new(
            config.ingest.credit_bytes.0 / 2,
            config.ingest.tenant_credit_bytes.0 / 2,
        ),
        blocks: Arc::new(BlockCache::new(caches.key_index.as_usize())),
        manifests: Arc::new(ManifestCache::new(caches.manifests.0 / MANIFEST_ENTRY)),
        packs: PackCache::new(caches.packs.0),
        options: ingest_options(config),
        ..Services::new(
            cluster,
            catalog,
            store,
            Arc::new(SecretDecryptor(Arc::clone(keys))),
            source_reach(config, cluster_id),
        )
    }
}

/// Returns the Raft options. `trusted` means that the state was closed cleanly.
pub fn raft_options(config: &Config, trusted: bool) -> RaftOptions {
    let defaults = RaftOptions::default();
    RaftOptions {
        state_is_trusted: trusted,
        snapshot_after_entries: config.catalog.snapshot_entries,
        keep_entries: defaults.keep_entries.min(config.catalog.snapshot_entries / 2),
        log: LogOptions {
            cache_bytes: config.caches().catalog_log.as_usize(),
            snapshot_after_bytes: config.catalog.snapshot_log_bytes.0,
            ..defaults.log
        },
        ..defaults
    }
}

/// Returns the access restrictions for sources.
fn source_reach(config: &Config, cluster: ClusterId) -> SourceReach {
    let lake = match StoreUrl::parse(&config.storage_url()) {
        Ok(StoreUrl::Local(dir)) => Some(dir),
        _ => None,
    };
    SourceReach {
        directories: config.sources.directories.clone(),
        node_directories: std::iter::once(config.node.data_dir.clone()).chain(lake).collect(),
        lake: OwnBucket::of(&store_config(config), cluster),
        own_credentials: config.sources.own_credentials,
        node_role: config
            .sources
            .node_role_arn
            .clone()
            .or_else(|| std::env::var("AWS_ROLE_ARN").ok()),
        own_roles: config.iceberg_rest.role_arn.iter().cloned().collect(),
        addresses: network_policy(config.sources.private_endpoints),
        taps: config.sources.taps.clone(),
        record_bytes: config.ingest.max_record_bytes.as_usize(),
    }
}

/// Returns the address restrictions for webhooks.
pub fn reach(config: &Config) -> NetworkPolicy {
    network_policy(config.webhooks.allow_private)
}

fn network_policy(allows_private: bool) -> NetworkPolicy {
    if allows_private { NetworkPolicy::Private } else { NetworkPolicy::Public }
}

fn ingest_options(config: &Config) -> IngestOptions {
    let ingest = &config.ingest;
    let restart = &config.restart;
    let defaults = IngestOptions::default();
    IngestOptions {
        commit_bytes: ingest.batch_bytes.as_usize(),
        fetch_bytes: defaults.fetch_bytes.min(ingest.batch_bytes.as_usize()),
        commit_rows: ingest.batch_rows,
        commit_interval: ingest.commit_interval,
        silver_interval: ingest.silver_commit_interval,
        key_bucket_rows: ingest.key_bucket_rows,
        key_buckets_per_node: match ingest.key_buckets_per_node {
            0 => defaults.key_buckets_per_node,
            limit => limit as usize,
        },
        splits_per_node: match ingest.splits_per_node {
            0 => defaults.splits_per_node,
            limit => limit as usize,
        },
        spill_dir: config.spill_dir(),
        restart: RestartPolicy {
            max_restarts: restart.max_restarts,
            window: restart.window,
            backoff_min: restart.backoff_min,
            backoff_max: restart.backoff_max,
        },
        ..defaults
    }
}

/// Returns the Glue mirror, if it is enabled.
pub fn glue(config: &Config, services: &Arc<Services>) -> Result<Option<Arc<dyn Mirror>>, Error> {
    if !config.glue.enabled {
        return Ok(None);
    }
    Ok(Some(Arc::new(Glue::new(Arc::clone(services), glue_options(config))?)))
}

/// Returns the Glue settings. The region and credentials default to the object store's.
pub fn glue_options(config: &Config) -> GlueOptions {
    let glue = config.glue.clone();
    let mut access = store_config(config);
    access.region = glue.region.unwrap_or(access.region);
    if glue.access_key_id.is_some() {
        access.access_key_id = glue.access_key_id;
        access.secret_access_key = Some(glue.secret_access_key.expose().to_owned());
    }
    GlueOptions {
        access,
        endpoint: glue.endpoint,
        catalog_id: glue.catalog_id,
        database_prefix: glue.database_prefix,
    }
}

/// Returns the settings of the object store.
pub fn store_config(config: &Config) -> StoreConfig {
    let s = &config.storage;
    let secret = s.secret_access_key.expose();
    let defaults = StoreConfig::default();
    StoreConfig {
        url: config.storage_url(),
        endpoint: s.endpoint.clone(),
        region: s.region.clone().unwrap_or_else(|| defaults.region.clone()),
        access_key_id: s.access_key_id.clone(),
        secret_access_key: (!secret.is_empty()).then(|| secret.to_owned()),
        allow_http: s.allow_http,
        virtual_hosted: s.virtual_hosted,
        checksums: s.checksums,
        kms_key_id: s.kms_key_id.clone(),
        ..defaults
    }
}
