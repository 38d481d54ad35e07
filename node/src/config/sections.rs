//! Every section and key of the configuration, with its type, its default and one line of why. This
//! is the only place that names them: the structs, `default_toml` and the check for unknown keys
//! come from it.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use super::load::Reader;
use super::units::ByteSize;
use super::value::{LogFormat, SecretText};

/// A section as it is shown.
#[derive(Debug)]
pub struct Section {
    /// Its name.
    pub name: &'static str,
    /// What it is about.
    pub why: &'static str,
    /// Its keys.
    pub keys: &'static [Key],
}

/// A key as it is shown.
#[derive(Debug)]
pub struct Key {
    /// Its name.
    pub name: &'static str,
    /// Its default, as TOML.
    pub default: &'static str,
    /// Why one would change it.
    pub why: &'static str,
}

macro_rules! sections {
    ($($(#[doc = $about:literal])+ $section:ident: $Struct:ident { $($(#[doc = $why:literal])+ $key:ident: $ty:ty = $default:literal,)+ })+) => {
        $(
            $(#[doc = $about])+
            #[derive(Clone, Debug)]
            pub struct $Struct {
                $($(#[doc = $why])+ pub $key: $ty,)+
            }
        )+

        /// A checked configuration.
        #[derive(Clone, Debug)]
        pub struct Config {
            $($(#[doc = $about])+ pub $section: $Struct,)+
        }

        /// All sections, in the order in which they are shown.
        pub static SECTIONS: &[Section] = &[$(Section {
            name: stringify!($section),
            why: concat!($($about),+),
            keys: &[$(Key { name: stringify!($key), default: $default, why: concat!($($why),+) },)+],
        },)+];

        impl Config {
            /// Reads every key, so that every fault is found; none where there is one.
            pub(super) fn read(r: &mut Reader<'_>) -> Option<Self> {
                $(
                    $(let $key = r.take::<$ty>(stringify!($section), stringify!($key));)+
                    let $section = (|| Some($Struct { $($key: $key?,)+ }))();
                )+
                Some(Self { $($section: $section?,)+ })
            }
        }
    };
}

sections! {
    /// This node.
    node: NodeSection {
        /// Its number, unique in the cluster; it never changes.
        id: u64 = "1",
        /// Everything that the node keeps on local disk; relative to the working directory.
        data_dir: PathBuf = "\"lakewright-data\"",
        /// Its name for people; empty: node-<id>.
        name: Option<String> = "\"\"",
        /// Where it runs; shards spread over zones.
        zone: Option<String> = "\"\"",
        /// Labels, as {query = ""}. `ingest`, `query` and `spot` say what work it gets
        /// (docs/operations.md); others are for people.
        labels: BTreeMap<String, String> = "{}",
        /// Memory that is divided among all caches (docs/operations.md), at least 256MiB. A cache's own
        /// setting takes the place of its part. Caches take only what is in use.
        total_cache_bytes: ByteSize = "\"2GiB\"",
        /// Memory for what is kept of the store: key indexes, footers, deletions and lists of
        /// files; 0: its part of node.total_cache_bytes.
        cache_bytes: ByteSize = "0",
        /// On up to four cores: a tenant that floods the node pauses while a neighbour asks
        /// queries, for three quarters of the time at most.
        pause_busy_tenants: bool = "true",
    }
    /// The admin API (gRPC), for operators, the CLI and the console.
    admin: AdminSection {
        /// Where it listens; another address than loopback needs [tls] or tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7401\"",
    }
    /// Arrow Flight and Flight SQL.
    flight: FlightSection {
        /// Where it listens; another address than loopback needs [tls] or tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7402\"",
        /// Queries of one tenant that run at once on this node; more are refused with a clear
        /// error.
        max_queries: u32 = "64",
        /// Memory of all running queries of one tenant on this node; a query that needs more spills
        /// or fails alone.
        query_memory_bytes: ByteSize = "\"192MiB\"",
        /// The same of all tenants; one has two thirds of it at most, and each leaves others their
        /// part. 0: four times query_memory_bytes.
        node_query_memory_bytes: ByteSize = "\"0\"",
        /// Disk below node.data_dir for what running queries of all tenants lay aside; one tenant
        /// has a quarter of it at most.
        spill_bytes: ByteSize = "\"16GiB\"",
        /// Longest run of a query, a day at most: files that are replaced stay in the store for a
        /// day.
        query_timeout: Duration = "\"5m\"",
    }
    /// Prometheus.
    metrics: MetricsSection {
        /// Where /metrics listens; it holds tenants' slugs and no data.
        listen: SocketAddr = "\"127.0.0.1:7403\"",
    }
    /// Other nodes of the cluster.
    cluster: ClusterSection {
        /// Where they reach this one; another address than loopback needs certificates here, or
        /// tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7404\"",
        /// The name or address of this machine that others use; empty: the one it listens on.
        advertise: Option<String> = "\"\"",
        /// Other ways to members than the addresses that they tell, behind tunnels and translated
        /// addresses: {"10.0.0.2:7404" = "localhost:9404"}.
        routes: BTreeMap<String, String> = "{}",
        /// HOST:PORT of members that a new node asks to join their cluster; empty: it founds one of
        /// its own.
        join: Vec<String> = "[]",
        /// The one-time token of `lakewright cluster token`, for a new node.
        join_token: SecretText = "\"\"",
        /// Certificate chain of this node, PEM, as `lakewright cluster issue` makes it; empty: no
        /// TLS between nodes.
        cert: Option<PathBuf> = "\"\"",
        /// Private key of the certificate, PEM.
        key: Option<PathBuf> = "\"\"",
        /// The certificate authority of all nodes, PEM.
        ca: Option<PathBuf> = "\"\"",
    }
    /// Keys of the listeners.
    tls: TlsSection {
        /// Certificate chain, PEM; empty: no TLS.
        cert: Option<PathBuf> = "\"\"",
        /// Private key of the certificate, PEM.
        key: Option<PathBuf> = "\"\"",
        /// Certificate authority, PEM: clients must then show a certificate of its own.
        ca: Option<PathBuf> = "\"\"",
        /// Allows other addresses than loopback without TLS: tokens then cross the network in the
        /// clear.
        insecure: bool = "false",
    }
    /// Where tables are.
    storage: StorageSection {
        /// file:///absolute/dir or s3://bucket/prefix; empty: the directory `lake` in
        /// node.data_dir.
        url: Option<String> = "\"\"",
        /// Address of a store that speaks S3 and is not AWS.
        endpoint: Option<String> = "\"\"",
        /// Region of the bucket; empty: us-east-1.
        region: Option<String> = "\"\"",
        /// Access key; empty: from the environment (AWS_ACCESS_KEY_ID and the like), a web
        /// identity, the container or the machine; not from ~/.aws.
        access_key_id: Option<String> = "\"\"",
        /// Secret of the access key; better in LAKEWRIGHT__STORAGE__SECRET_ACCESS_KEY than in a
        /// file.
        secret_access_key: SecretText = "\"\"",
        /// Allows an http:// endpoint.
        allow_http: bool = "false",
        /// Puts the bucket's name into the host name, for stores that want it there.
        virtual_hosted: bool = "false",
    }
    /// The replicated catalog.
    catalog: CatalogSection {
        /// A snapshot is cut after this many log entries.
        snapshot_entries: u64 = "100000",
        /// ... or after this much log.
        snapshot_log_bytes: ByteSize = "\"64MiB\"",
        /// Memory for the newest log entries; 0: its part of node.total_cache_bytes.
        log_cache_bytes: ByteSize = "0",
        /// Memory for the catalog's pages; 0: its part of node.total_cache_bytes.
        state_cache_bytes: ByteSize = "0",
        /// The leader writes a backup of the catalog to the object store this often; 0s: never.
        backup_every: Duration = "\"1h\"",
        /// So many backups are kept, the newest ones.
        backups_kept: u64 = "24",
    }
    /// The way from a source to Silver.
    ingest: IngestSection {
        /// Fetched bytes that may wait for their commit on this node; none left, no fetch. Half as
        /// much may come from other nodes for the merges here.
        credit_bytes: ByteSize = "\"96MiB\"",
        /// ... and of one tenant, so that it cannot use up the node's.
        tenant_credit_bytes: ByteSize = "\"48MiB\"",
        /// A batch is committed when it is this large,
        batch_bytes: ByteSize = "\"8MiB\"",
        /// ... or has this many records,
        batch_rows: u64 = "65536",
        /// ... or is this old.
        commit_interval: Duration = "\"1s\"",
        /// A Silver table is committed at most this often.
        silver_commit_interval: Duration = "\"2s\"",
        /// The most that a connector may set as its own `max_record_bytes`; larger records are
        /// rejected with their first 64 KiB.
        max_record_bytes: ByteSize = "\"16MiB\"",
    }
    /// When something fails.
    restart: RestartSection {
        /// Restarts within the window before it is `broken` and waits for an operator; with the
        /// pauses below these outlast a store or a source that is away for a minute.
        max_restarts: u32 = "12",
        /// The window.
        window: Duration = "\"10m\"",
        /// The pause before the first restart; it doubles, with jitter,
        backoff_min: Duration = "\"200ms\"",
        /// ... up to this.
        backoff_max: Duration = "\"30s\"",
    }
    /// What connectors may reach: their configuration is chosen by the operators of tenants.
    sources: SourcesSection {
        /// Directories of this machine whose files the connector `files` may read; never
        /// node.data_dir or the lake. All tenants may read them; with {tenant} for its slug, as in
        /// /srv/data/{tenant}, each has its own.
        directories: Vec<PathBuf> = "[]",
        /// Sources without credentials of their own may use this node's.
        own_credentials: bool = "false",
        /// Allows http:// and private addresses as endpoints of sources.
        private_endpoints: bool = "false",
        /// Programs that connectors may have this node run: Singer taps, and sources that speak
        /// Airbyte's protocol. Each runs as the node's user with settings that a tenant's operators
        /// choose, so name none that reads files or runs commands by them.
        taps: Vec<PathBuf> = "[]",
    }
    /// Where alerts may be sent.
    webhooks: WebhooksSection {
        /// Allows http:// and private addresses: a tenant's operators can then make this node call
        /// what only it reaches.
        allow_private: bool = "false",
    }
    /// Search indexes.
    search: SearchSection {
        /// Memory for the open indexes of all tenants; 0: its part of node.total_cache_bytes.
        /// 100,000 vectors of 384 numbers take 55 MiB.
        cache_bytes: ByteSize = "0",
        /// How often recall is measured of an index that has changed. One that is this long behind
        /// its table raises an alert.
        probe_every: Duration = "\"5m\"",
    }
    /// A service that speaks OpenAI's API for embeddings: it makes vectors of texts that packs have
    /// searched by meaning.
    embeddings: EmbeddingsSection {
        /// As https://api.openai.com/v1; empty: texts are searched by their words alone. Texts that a
        /// pack gives a model are sent there.
        url: Option<String> = "\"\"",
        /// Its key; better in LAKEWRIGHT__EMBEDDINGS__API_KEY than in a file.
        api_key: SecretText = "\"\"",
    }
    /// The log, on standard error.
    log: LogSection {
        /// text for people, json for machines.
        format: LogFormat = "\"text\"",
        /// Levels, as `info,lakewright_storage=debug`.
        filter: String = "\"info,openraft=off,chunked_wal=warn,raft_log=warn,lance=warn\"",
    }
    /// The cluster key, which seals secrets. At most one of the three sources.
    keys: KeysSection {
        /// A 0600 file; empty: `cluster.key` in node.data_dir, made at the first start. Back it up.
        cluster_key_file: Option<PathBuf> = "\"\"",
        /// Name of an environment variable that holds the key.
        cluster_key_env: Option<String> = "\"\"",
        /// A command that prints the key, run by `sh -c`.
        cluster_key_command: Option<String> = "\"\"",
        /// Another 0600 key file, while the cluster goes from one key to another
        /// (docs/operations.md): it opens secrets too.
        other_key_file: Option<PathBuf> = "\"\"",
    }
}
