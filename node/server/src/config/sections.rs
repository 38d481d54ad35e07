//! Defines every setting's name, type, default and description. The structs, `default_toml` and the
//! unknown-key check are generated from this list.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use lakewright_storage::network::HostRule;

use super::layer::Reader;
use super::units::ByteSize;
use super::value::{LogFormat, SecretText};

/// Documentation of a section.
#[derive(Debug)]
pub struct Section {
    /// Section name.
    pub name: &'static str,
    /// Description.
    pub description: &'static str,
    /// The section's keys.
    pub keys: &'static [Key],
}

/// Documentation of a key.
#[derive(Debug)]
pub struct Key {
    /// Key name.
    pub name: &'static str,
    /// Default value, as TOML.
    pub default: &'static str,
    /// Description.
    pub description: &'static str,
}

macro_rules! sections {
    ($($(#[doc = $about:literal])+ $section:ident: $Struct:ident { $($(#[doc = $description:literal])+ $key:ident: $ty:ty = $default:literal,)+ })+) => {
        $(
            $(#[doc = $about])+
            #[derive(Clone, Debug)]
            pub struct $Struct {
                $($(#[doc = $description])+ pub $key: $ty,)+
            }
        )+

        /// A validated configuration.
        #[derive(Clone, Debug)]
        pub struct Config {
            $($(#[doc = $about])+ pub $section: $Struct,)+
        }

        /// All sections, in display order.
        pub static SECTIONS: &[Section] = &[$(Section {
            name: stringify!($section),
            description: concat!($($about),+),
            keys: &[$(Key { name: stringify!($key), default: $default, description: concat!($($description),+) },)+],
        },)+];

        impl Config {
            /// Reads every key to collect all errors. Returns `None` if any key is invalid.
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
    /// Node identity and local resources.
    node: NodeSection {
        /// Node ID. Must be unique in the cluster and cannot be changed.
        id: u64 = "1",
        /// Directory for the node's local data. A relative path starts at the working directory.
        data_dir: PathBuf = "\"lakewright-data\"",
        /// Display name. If empty, `node-ID` is used.
        name: Option<String> = "\"\"",
        /// Availability zone. Shards are spread across zones.
        zone: Option<String> = "\"\"",
        /// Node labels, such as {query = ""}. The labels `ingest`, `query` and `spot` control work
        /// placement (see docs/operations/cluster.md). Others are informational.
        labels: BTreeMap<String, String> = "{}",
        /// Memory limit divided among all caches but the column cache, at least 256MiB (see
        /// docs/operations/sizing.md). A cache-specific setting overrides that cache's share.
        /// Memory is allocated on demand.
        total_cache_bytes: ByteSize = "\"2GiB\"",
        /// Cache size for key indexes, Parquet footers, deletion vectors and manifests. 0 uses a
        /// share of node.total_cache_bytes.
        cache_bytes: ByteSize = "0",
        /// On machines with up to four cores, pause a tenant that saturates the CPU while other
        /// tenants run queries, for at most 75% of the time.
        pause_busy_tenants: bool = "true",
        /// Time for which a stopping node reports that it is not ready but still accepts queries,
        /// so that a load balancer can remove it first.
        shutdown_delay: Duration = "\"0s\"",
        /// Maximum time for which a stopping node waits for statements, cursors, transactions,
        /// loads, ingestions and uploads.
        shutdown_timeout: Duration = "\"20s\"",
    }
    /// The gRPC admin API, used by the CLI and other management clients.
    admin: AdminSection {
        /// Listen address. A non-loopback address requires tls.cert and tls.key, or tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7401\"",
    }
    /// Arrow Flight and Flight SQL.
    flight: FlightSection {
        /// Listen address. A non-loopback address requires tls.cert and tls.key, or tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7402\"",
        /// Maximum concurrent queries per tenant on this node. Additional queries wait in a queue.
        max_queries: u32 = "64",
        /// Maximum queries per tenant that wait on this node. Additional queries are rejected. 0
        /// disables the queue.
        max_queued_queries: u32 = "256",
        /// Maximum time for which a query waits to start. It is then rejected.
        queue_timeout: Duration = "\"1m\"",
        /// Time after which an unused Flight SQL transaction loses its uncommitted changes.
        transaction_timeout: Duration = "\"1h\"",
        /// Number of idle cursors and unread results per tenant on this node that do not count
        /// towards flight.max_queries.
        max_idle_cursors: u32 = "64",
        /// Query memory limit per tenant on this node. A query that needs more spills to disk or
        /// fails without affecting other queries. 0 means an eighth of the machine's or cgroup's
        /// memory, or a quarter of flight.node_query_memory_bytes if set, and at least 192MiB.
        query_memory_bytes: ByteSize = "\"0\"",
        /// Query memory limit for all tenants together. One tenant can use at most two thirds, and
        /// less when others are active. 0 means four times flight.query_memory_bytes.
        node_query_memory_bytes: ByteSize = "\"0\"",
        /// Memory for the decoded columns that queries read repeatedly, shared by all tenants. If
        /// empty, a quarter of the query memory of all tenants. 0 disables the cache.
        column_cache_bytes: Option<ByteSize> = "\"\"",
        /// Disk space in node.data_dir for query spill files. One tenant can use at most a quarter.
        spill_bytes: ByteSize = "\"16GiB\"",
        /// Disk space in node.data_dir for data that queries read from S3. 0 disables the cache.
        disk_cache_bytes: ByteSize = "\"4GiB\"",
        /// Maximum query duration. At most one day, because replaced files are deleted after a day.
        query_timeout: Duration = "\"5m\"",
    }
    /// The PostgreSQL listener. It shares the query limits of the flight section.
    postgres: PostgresSection {
        /// Accept PostgreSQL connections.
        enabled: bool = "true",
        /// Listen address. If empty, 127.0.0.1:8432 is used, or a free port if that is busy or
        /// admin.listen has port 0. A non-loopback address requires tls.cert and tls.key, or
        /// tls.insecure.
        listen: Option<SocketAddr> = "\"\"",
        /// Maximum open connections on this node.
        max_connections: u32 = "500",
        /// Maximum open connections per tenant on this node.
        max_tenant_connections: u32 = "200",
    }
    /// The web console.
    console: ConsoleSection {
        /// Serve the console.
        enabled: bool = "true",
        /// Listen address. If empty, 127.0.0.1:7400 is used, or a free port if that is busy or
        /// admin.listen has port 0. A non-loopback address requires tls.cert and tls.key, or
        /// tls.insecure.
        listen: Option<SocketAddr> = "\"\"",
        /// Host names that are accepted without TLS besides localhost and IP addresses, such as the
        /// name of a proxy.
        hosts: Vec<String> = "[]",
    }
    /// Prometheus metrics.
    metrics: MetricsSection {
        /// Listen address for /readyz, /livez and /metrics, which exposes tenant slugs but no table
        /// data. A non-loopback address requires tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7403\"",
    }
    /// Communication between nodes.
    cluster: ClusterSection {
        /// Listen address for other nodes. A non-loopback address requires cluster.cert,
        /// cluster.key and cluster.ca, or tls.insecure.
        listen: SocketAddr = "\"127.0.0.1:7404\"",
        /// Host name or IP address that other nodes connect to. If empty, the listen address is
        /// used.
        advertise: Option<String> = "\"\"",
        /// Overrides for other nodes' advertised addresses, for tunnels and NAT. For example,
        /// {"10.0.0.2:7404" = "localhost:9404"}.
        routes: BTreeMap<String, String> = "{}",
        /// HOST:PORT addresses of existing nodes to join. If empty, a new node creates a new
        /// cluster.
        join: Vec<String> = "[]",
        /// Single-use token from `lakewright cluster token`, for a new node without a join secret.
        join_token: SecretText = "\"\"",
        /// At least 32 random characters that all nodes share. A new node then finds the cluster
        /// through the lake, and joins with an unused ID and without a token.
        join_secret: SecretText = "\"\"",
        /// With cluster.join_secret and no cluster.cert, each node issues its own certificate.
        auto_tls: bool = "true",
        /// With cluster.join_secret, permanently remove a node that has been dead this long and no
        /// longer votes. 0s keeps it.
        remove_dead_after: Duration = "\"0s\"",
        /// Number of nodes that vote, if there are enough: 1, 3 or 5. Use one value on all nodes.
        voters: u64 = "5",
        /// Node certificate chain (PEM file), as created by `lakewright cluster issue`. If empty,
        /// traffic between nodes is encrypted only by cluster.auto_tls.
        cert: Option<PathBuf> = "\"\"",
        /// Private key (PEM file) for cluster.cert.
        key: Option<PathBuf> = "\"\"",
        /// CA certificate (PEM file) that signed all node certificates.
        ca: Option<PathBuf> = "\"\"",
    }
    /// TLS for the admin API, Flight SQL, the PostgreSQL listener and the console.
    tls: TlsSection {
        /// Server certificate chain (PEM file). If empty, TLS is disabled.
        cert: Option<PathBuf> = "\"\"",
        /// Private key (PEM file) for tls.cert.
        key: Option<PathBuf> = "\"\"",
        /// CA certificate (PEM file) for mutual TLS. If set, clients must present a certificate
        /// signed by this CA, except on the console.
        ca: Option<PathBuf> = "\"\"",
        /// Allow non-loopback addresses without TLS. Tokens are then sent unencrypted.
        insecure: bool = "false",
    }
    /// The object store that holds table data.
    storage: StorageSection {
        /// Store URL: file:///absolute/dir or s3://bucket/prefix. If empty, the `lake` directory in
        /// node.data_dir is used.
        url: Option<String> = "\"\"",
        /// Endpoint URL of an S3-compatible store. Leave empty for AWS.
        endpoint: Option<String> = "\"\"",
        /// Bucket region. If empty, us-east-1 is used.
        region: Option<String> = "\"\"",
        /// Access key ID. If empty, credentials come from AWS environment variables, a web
        /// identity, or the container or instance role. ~/.aws is not read.
        access_key_id: Option<String> = "\"\"",
        /// Secret access key. Set LAKEWRIGHT__STORAGE__SECRET_ACCESS_KEY to keep it out of the
        /// file.
        secret_access_key: SecretText = "\"\"",
        /// Allow an http:// URL in storage.endpoint.
        allow_http: bool = "false",
        /// Use virtual-hosted-style requests, with the bucket in the host name.
        virtual_hosted: bool = "false",
        /// Send a SHA-256 checksum with each upload, which Object Lock requires. Turn this off if
        /// the store rejects it.
        checksums: bool = "true",
        /// ARN, ID or alias of the KMS key that encrypts new objects (SSE-KMS). If empty, the
        /// bucket's default encryption applies.
        kms_key_id: Option<String> = "\"\"",
    }
    /// The background check for missing and damaged objects (see docs/operations/checksums.md).
    scrub: ScrubSection {
        /// Time between the end of a pass and the start of the next. 0s disables scheduled passes.
        every: Duration = "\"168h\"",
        /// Average requests per second that a pass may send to the store. 0 removes the limit.
        requests_per_second: u64 = "50",
        /// Average bytes per second that a pass may read. 0 removes the limit.
        bytes_per_second: ByteSize = "\"16MiB\"",
    }
    /// Proxies and outgoing connections (see docs/operations/network.md). Use the same settings on all nodes.
    network: NetworkSection {
        /// Proxy for HTTP and HTTPS requests, such as http://proxy.internal:3128. If empty,
        /// HTTP_PROXY, HTTPS_PROXY and ALL_PROXY apply.
        proxy: SecretText = "\"\"",
        /// Domains, addresses and networks that bypass the proxy, in addition to NO_PROXY.
        no_proxy: Vec<String> = "[]",
        /// Addresses and networks of the load balancers whose X-Forwarded-For header names the client.
        trusted_proxies: Vec<String> = "[]",
        /// CA certificates (PEM file) to trust in addition to the system's.
        ca: Option<PathBuf> = "\"\"",
        /// Private hosts and networks that each tenant's sources, sinks, webhooks and identity
        /// provider may use, such as {acme = ["10.1.0.0/16", "db.internal"]}.
        private_addresses: BTreeMap<String, Vec<HostRule>> = "{}",
        /// The European Central Bank's history of exchange rates, or a mirror. It is read only if a
        /// tenant follows these rates. If empty, no tenant can.
        ecb_url: Option<String> = "\"https://www.ecb.europa.eu/stats/eurofxref/eurofxref-hist.xml\"",
    }
    /// The replicated catalog.
    catalog: CatalogSection {
        /// Number of new log entries that triggers a catalog snapshot.
        snapshot_entries: u64 = "100000",
        /// Size of new log entries that triggers a catalog snapshot.
        snapshot_log_bytes: ByteSize = "\"64MiB\"",
        /// Cache size for recent log entries. 0 uses a share of node.total_cache_bytes.
        log_cache_bytes: ByteSize = "0",
        /// Cache size for catalog pages. 0 uses a share of node.total_cache_bytes.
        state_cache_bytes: ByteSize = "0",
        /// Interval at which the leader backs up the catalog to the object store. 0s disables
        /// automatic backups.
        backup_every: Duration = "\"1h\"",
        /// Number of recent backups to keep.
        backups_kept: u64 = "24",
        /// Interval at which the leader runs `backup verify`. 0s disables the scheduled check.
        verify_every: Duration = "\"24h\"",
        /// Number of each tenant's newest runs, and of each table's newest commit records, that
        /// stay in the catalog. Older ones move to the lake and remain readable. Fewer stay while
        /// about 40 or more tables are written each hour.
        keep_records: u64 = "500",
    }
    /// Ingestion batching and backpressure.
    ingest: IngestSection {
        /// Limit on fetched but uncommitted data on this node. Fetching pauses at the limit. An
        /// additional half of this amount is allowed for rows received from other nodes.
        credit_bytes: ByteSize = "\"96MiB\"",
        /// Limit on fetched but uncommitted data per tenant on this node.
        tenant_credit_bytes: ByteSize = "\"48MiB\"",
        /// Commit a batch to Bronze when it reaches this size.
        batch_bytes: ByteSize = "\"8MiB\"",
        /// Commit a batch to Bronze when it reaches this many records.
        batch_rows: u64 = "65536",
        /// Commit a batch to Bronze when it reaches this age.
        commit_interval: Duration = "\"1s\"",
        /// Minimum interval between commits to a Silver table.
        silver_commit_interval: Duration = "\"2s\"",
        /// A Silver table's key buckets, which merge in parallel, double above this many rows each.
        key_bucket_rows: u64 = "1000000",
        /// Key buckets that this node merges at a time. If 0, the number of cores is used.
        key_buckets_per_node: u32 = "0",
        /// Splits of one large input that each node works on at a time. If 0, the number of cores
        /// of the node that reads it is used.
        splits_per_node: u32 = "0",
        /// Upper limit for a connector's `max_record_bytes`. Larger records become dead letters
        /// that keep only the first 64 KiB.
        max_record_bytes: ByteSize = "\"16MiB\"",
    }
    /// Automatic restart of failed connectors and other ingestion tasks.
    restart: RestartSection {
        /// Maximum restarts within restart.window before a task is marked `broken` and needs an
        /// operator. Outages of a source or of the store are retried indefinitely.
        max_restarts: u32 = "12",
        /// Period over which restarts are counted.
        window: Duration = "\"10m\"",
        /// Delay before the first restart. The delay doubles with each restart, with jitter.
        backoff_min: Duration = "\"200ms\"",
        /// Maximum delay between restarts.
        backoff_max: Duration = "\"30s\"",
    }
    /// Restrictions on connectors, which are configured by tenant operators.
    sources: SourcesSection {
        /// Local directories that `files` connectors may read, excluding node.data_dir and the
        /// lake. All tenants can read a directory unless it ends in {tenant}, as in
        /// /srv/data/{tenant}, which expands to the tenant's slug.
        directories: Vec<PathBuf> = "[]",
        /// Allow connectors without credentials to use the node's AWS credentials.
        own_credentials: bool = "false",
        /// ARN of the IAM role with which the nodes run, for the trust policies that tenants are
        /// shown. If empty, AWS_ROLE_ARN is used.
        node_role_arn: Option<String> = "\"\"",
        /// Allow the sources of all tenants to use http:// URLs and any private address. Prefer
        /// network.private_addresses.
        private_endpoints: bool = "false",
        /// Absolute paths of Singer taps and Airbyte sources that connectors may run. They run as
        /// the node's user with tenant-supplied settings, so do not list a program whose settings
        /// can read files or run commands.
        taps: Vec<PathBuf> = "[]",
    }
    /// Webhooks for alerts and OpenLineage events.
    webhooks: WebhooksSection {
        /// Allow http:// URLs and private network addresses. This lets tenant operators send
        /// requests to the node's internal network.
        allow_private: bool = "false",
        /// Interval between the OpenLineage RUNNING events of an open run.
        lineage_progress_every: Duration = "\"5m\"",
    }
    /// Search indexes.
    search: SearchSection {
        /// Cache size for the open search indexes of all tenants. 0 uses a share of
        /// node.total_cache_bytes. 100,000 vectors of 384 dimensions need 55 MiB.
        cache_bytes: ByteSize = "0",
        /// Interval between recall measurements of a changed index. An index that lags its table by
        /// this long raises an alert.
        probe_every: Duration = "\"5m\"",
    }
    /// Publication of vector indexes as Lance datasets.
    lance: LanceSection {
        /// Publish every vector index. If false, datasets that were published are deleted.
        enabled: bool = "true",
        /// Minimum interval between publications of a changed index.
        publish_every: Duration = "\"1m\"",
        /// Minimum time for which a replaced version stays readable.
        keep_versions: Duration = "\"1h\"",
    }
    /// An optional OpenAI-compatible embedding service for semantic search.
    embeddings: EmbeddingsSection {
        /// Base URL, such as https://api.openai.com/v1. Text is sent there for models that are not
        /// stored in the lake. If empty, semantic search needs a local model added with `lakewright
        /// model add`.
        url: Option<String> = "\"\"",
        /// API key. Set LAKEWRIGHT__EMBEDDINGS__API_KEY to keep it out of the file.
        api_key: SecretText = "\"\"",
    }
    /// Publication of tables as Iceberg. Use the same settings on all nodes.
    publish: PublishSection {
        /// Publish every table. If false, published tables keep their last snapshot for a time.
        enabled: bool = "true",
        /// Minimum interval between snapshots of a changed table. On S3, history tables wait ten
        /// intervals, up to ten minutes.
        interval: Duration = "\"1m\"",
    }
    /// The read-only Iceberg REST catalog, served at /iceberg on admin.listen.
    iceberg_rest: IcebergRestSection {
        /// Role that the node assumes to give clients temporary read access to their tenant's
        /// files. If empty, clients need their own S3 credentials.
        role_arn: Option<String> = "\"\"",
        /// STS endpoint URL. If empty, the S3-compatible store at storage.endpoint is used, or else
        /// AWS.
        sts_endpoint: Option<String> = "\"\"",
        /// S3 endpoint URL for clients, if they cannot reach storage.endpoint.
        s3_endpoint: Option<String> = "\"\"",
    }
    /// Registration of Iceberg tables in the AWS Glue Data Catalog. Use the same settings on all
    /// nodes.
    glue: GlueSection {
        /// Register every published table.
        enabled: bool = "false",
        /// Start of each database name, which continues with the tenant and the layer.
        database_prefix: String = "\"lakewright_\"",
        /// Glue region. If empty, storage.region is used.
        region: Option<String> = "\"\"",
        /// Endpoint URL. If empty, the region's AWS endpoint is used.
        endpoint: Option<String> = "\"\"",
        /// ID of the AWS account that owns the catalog. If empty, the caller's account is used.
        catalog_id: Option<String> = "\"\"",
        /// Access key ID. If empty, the object store's credentials are used.
        access_key_id: Option<String> = "\"\"",
        /// Secret access key. Set LAKEWRIGHT__GLUE__SECRET_ACCESS_KEY to keep it out of the file.
        secret_access_key: SecretText = "\"\"",
        /// Interval at which unchanged tables are checked for optimizers and changes made in Glue.
        check_every: Duration = "\"6h\"",
    }
    /// Logging to standard error.
    log: LogSection {
        /// Log format: `text` or `json`.
        format: LogFormat = "\"text\"",
        /// Log level filter, such as `info,lakewright_storage=debug`.
        filter: String = "\"info,openraft=off,chunked_wal=warn,raft_log=warn,lance=warn\"",
    }
    /// The cluster key, which encrypts stored secrets. Set at most one of cluster_key_file,
    /// cluster_key_env and cluster_key_command.
    keys: KeysSection {
        /// Key file with mode 0600. If empty, `cluster.key` is created in node.data_dir on first
        /// start. Back this file up.
        cluster_key_file: Option<PathBuf> = "\"\"",
        /// Name of an environment variable that contains the cluster key.
        cluster_key_env: Option<String> = "\"\"",
        /// Command that prints the cluster key, run with `sh -c`.
        cluster_key_command: Option<String> = "\"\"",
        /// Second key file with mode 0600, also used to decrypt secrets during key rotation (see
        /// docs/operations/security.md).
        other_key_file: Option<PathBuf> = "\"\"",
    }
}
