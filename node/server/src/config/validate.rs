//! Range and consistency checks for settings.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use lakewright_connector::access::TENANT;
use tracing_subscriber::EnvFilter;

use super::sections::Config;

/// Reports each error in a parsed configuration as a key and a reason.
pub(super) fn validate(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    node(c, fault);
    listeners(c, fault);
    cluster(c, fault);
    tls(c, fault);
    storage(c, fault);
    super::network::validate(c, fault);
    sizes(c, fault);
    restart(c, fault);
    if let Err(e) = EnvFilter::try_new(&c.log.filter) {
        fault("log.filter", format!("invalid log filter: {e}"));
    }
    keys(c, fault);
    sources(c, fault);
    catalogs(c, fault);
}

fn node(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    if c.node.id == 0 {
        fault("node.id", "must be 1 or more".to_owned());
    }
    if c.node.data_dir.as_os_str().is_empty() {
        fault("node.data_dir", "must not be empty".to_owned());
    } else if c.node.data_dir.is_file() {
        fault(
            "node.data_dir",
            format!("{} is a file; expected a directory", c.node.data_dir.display()),
        );
    }
}

fn listeners(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    let mut all = vec![
        ("admin.listen", c.admin.listen),
        ("flight.listen", c.flight.listen),
        ("metrics.listen", c.metrics.listen),
        ("cluster.listen", c.cluster.listen),
    ];
    all.extend(c.postgres.listen.filter(|_| c.postgres.enabled).map(|a| ("postgres.listen", a)));
    all.extend(c.console.listen.filter(|_| c.console.enabled).map(|a| ("console.listen", a)));
    for (i, (key, addr)) in all.iter().enumerate() {
        // Port 0 selects a free port.
        if let Some((other, _)) = all[..i].iter().find(|(_, a)| a.port() != 0 && clash(a, addr)) {
            fault(key, format!("{addr} conflicts with {other}; use a different port"));
        }
    }
    // The client listeners carry tokens and data. Metrics carry neither.
    for (key, addr) in all[..2].iter().chain(&all[4..]) {
        if !addr.ip().is_loopback() && c.tls.cert.is_none() && !c.tls.insecure {
            fault(
                key,
                format!(
                    "{addr} is reachable from other machines but TLS is disabled; set tls.cert and \
             tls.key, or set tls.insecure = true to allow unencrypted tokens"
                ),
            );
        }
    }
    let (key, addr) = all[2];
    if !addr.ip().is_loopback() && !c.tls.insecure {
        fault(
            key,
            format!(
                "{addr} is reachable from other machines and metrics are served without TLS: use a loopback address, or set tls.insecure = true"
            ),
        );
    }
}

fn cluster(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    let s = &c.cluster;
    let files = [("cluster.cert", &s.cert), ("cluster.key", &s.key), ("cluster.ca", &s.ca)];
    let named = files.iter().filter(|(_, path)| path.is_some()).count();
    for (key, path) in files {
        if path.is_none() && named > 0 {
            fault(
                key,
                "is missing; set cert, key and ca together, using the files from `lakewright \
                 cluster init-ca` and `cluster issue`"
                    .to_owned(),
            );
        }
        must_be_file(key, path, fault);
    }
    if !s.listen.ip().is_loopback() && named == 0 && !c.tls.insecure && !c.issues_certificate() {
        let listen = s.listen;
        fault(
            "cluster.listen",
            format!(
                "{listen} is reachable from other machines and there is no TLS between nodes: set cluster.cert, cluster.key and cluster.ca, or tls.insecure = true"
            ),
        );
    }
    if s.listen.ip().is_unspecified() && s.advertise.is_none() {
        fault(
            "cluster.advertise",
            format!("is required because other nodes cannot connect to {}", s.listen.ip()),
        );
    }
    for address in &s.join {
        if address
            .rsplit_once(':')
            .is_none_or(|(host, port)| host.is_empty() || port.parse::<u16>().is_err())
        {
            fault("cluster.join", format!("{address:?} is not HOST:PORT"));
        }
    }
}

fn sources(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    if let Some(tap) = c.sources.taps.iter().find(|tap| !tap.is_absolute()) {
        fault("sources.taps", format!("{} is not an absolute path", tap.display()));
    }
    let key = "sources.directories";
    let (per_tenant, all): (Vec<_>, Vec<_>) =
        c.sources.directories.iter().partition(|d| d.ends_with(TENANT));
    for d in &c.sources.directories {
        if d.parent().unwrap_or(d).to_string_lossy().contains(TENANT)
            || (d.to_string_lossy().contains(TENANT) && !d.ends_with(TENANT))
        {
            fault(
                key,
                format!(
                    "{}: {TENANT} must be the entire last path component, as in \
                     /srv/data/{TENANT}",
                    d.display()
                ),
            );
        }
    }
    for d in per_tenant {
        // Access to a directory includes its subdirectories.
        if let Some(above) = all.iter().find(|above| d.starts_with(above)) {
            fault(
                key,
                format!(
                    "all tenants can read {}, which contains the per-tenant directory {}; \
                     remove one of them",
                    above.display(),
                    d.display()
                ),
            );
        }
        let is_around = |other: &&PathBuf| {
            other.ends_with(TENANT)
                && other.parent() != d.parent()
                && d.starts_with(other.with_file_name(""))
        };
        if let Some(around) = c.sources.directories.iter().find(is_around) {
            fault(
                key,
                format!(
                    "{} is inside one tenant's directory under {}; remove one of them",
                    d.display(),
                    around.display()
                ),
            );
        }
    }
}

fn catalogs(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    let glue = &c.glue;
    let rest = &c.iceberg_rest;
    let is_http = |url: &String| {
        reqwest::Url::parse(url).is_ok_and(|url| matches!(url.scheme(), "http" | "https"))
    };
    for (key, url) in [
        ("glue.endpoint", &glue.endpoint),
        ("iceberg_rest.sts_endpoint", &rest.sts_endpoint),
        ("iceberg_rest.s3_endpoint", &rest.s3_endpoint),
    ] {
        if !url.as_ref().is_none_or(is_http) {
            fault(key, "must be an http:// or https:// URL".to_owned());
        }
    }
    if let Some(why) = lakewright_publish::glue::names::check_prefix(&glue.database_prefix) {
        fault("glue.database_prefix", why);
    }
    if glue.access_key_id.is_some() == glue.secret_access_key.expose().is_empty() {
        fault("glue.access_key_id", "must be set together with glue.secret_access_key".to_owned());
    }
    if glue.check_every < Duration::from_secs(1) {
        fault("glue.check_every", "must be at least 1s".to_owned());
    }
    if rest.role_arn.is_some() && !c.storage_url().starts_with("s3://") {
        fault("iceberg_rest.role_arn", "requires an s3:// URL in storage.url".to_owned());
    }
}

fn clash(a: &SocketAddr, b: &SocketAddr) -> bool {
    a.port() == b.port() && (a.ip() == b.ip() || a.ip().is_unspecified() || b.ip().is_unspecified())
}

fn tls(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    match (&c.tls.cert, &c.tls.key) {
        (Some(_), None) => fault("tls.key", "is required when tls.cert is set".to_owned()),
        (None, Some(_)) => fault("tls.cert", "is required when tls.key is set".to_owned()),
        (None, None) if c.tls.ca.is_some() => {
            fault("tls.ca", "requires tls.cert and tls.key".to_owned())
        }
        _ => {}
    }
    for (key, path) in [("tls.cert", &c.tls.cert), ("tls.key", &c.tls.key), ("tls.ca", &c.tls.ca)] {
        must_be_file(key, path, fault);
    }
}

fn must_be_file(key: &str, path: &Option<PathBuf>, fault: &mut dyn FnMut(&str, String)) {
    if let Some(path) = path
        && let Err(e) = std::fs::File::open(path)
    {
        fault(key, format!("cannot read {}: {e}", path.display()));
    }
}

fn storage(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    let s = &c.storage;
    let url = s.url.as_deref().unwrap_or_default();
    if let Some(dir) = url.strip_prefix("file://") {
        if !dir.starts_with('/') {
            fault(
                "storage.url",
                format!("{url:?} has a relative path; expected file:///absolute/dir"),
            );
        }
    } else if let Some(bucket) = url.strip_prefix("s3://") {
        if bucket.split('/').next().is_none_or(str::is_empty) {
            fault("storage.url", format!("{url:?} has no bucket; expected s3://bucket/prefix"));
        }
    } else if s.url.is_some() {
        fault(
            "storage.url",
            format!("unsupported URL {url:?}; expected file:///absolute/dir or s3://bucket/prefix"),
        );
    }
    match &s.endpoint {
        Some(e) if e.starts_with("http://") && !s.allow_http => {
            fault(
                "storage.endpoint",
                format!("{e} is not encrypted: use https://, or set storage.allow_http = true"),
            );
        }
        Some(e) if !e.starts_with("http://") && !e.starts_with("https://") => {
            fault("storage.endpoint", format!("invalid URL {e:?}; expected https://host:port"));
        }
        _ => {}
    }
    if let Some(url) = c.embeddings.url.as_ref().filter(|url| !url.starts_with("http")) {
        fault("embeddings.url", format!("invalid URL {url:?}; expected https://host/v1"));
    }
    let has_secret = !s.secret_access_key.expose().is_empty();
    if s.access_key_id.is_some() && !has_secret {
        fault(
            "storage.secret_access_key",
            "is required when storage.access_key_id is set".to_owned(),
        );
    }
    if s.access_key_id.is_none() && has_secret {
        fault(
            "storage.access_key_id",
            "is required when storage.secret_access_key is set".to_owned(),
        );
    }
}

fn sizes(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    const MIB: u64 = 1 << 20;
    let least = [
        ("flight.max_queries", u64::from(c.flight.max_queries), 1),
        ("postgres.max_connections", u64::from(c.postgres.max_connections), 1),
        ("postgres.max_tenant_connections", u64::from(c.postgres.max_tenant_connections), 1),
        ("flight.spill_bytes", c.flight.spill_bytes.0, 16 * MIB),
        ("node.total_cache_bytes", c.node.total_cache_bytes.0, 256 * MIB),
        ("catalog.snapshot_entries", c.catalog.snapshot_entries, 100),
        ("catalog.keep_records", c.catalog.keep_records, 1),
        ("catalog.backups_kept", c.catalog.backups_kept, 1),
        ("catalog.snapshot_log_bytes", c.catalog.snapshot_log_bytes.0, MIB),
        ("ingest.batch_bytes", c.ingest.batch_bytes.0, 64 << 10),
        ("ingest.batch_rows", c.ingest.batch_rows, 1),
        ("ingest.max_record_bytes", c.ingest.max_record_bytes.0, 1 << 10),
    ];
    let automatic = [
        ("flight.query_memory_bytes", c.flight.query_memory_bytes.0, 16 * MIB),
        ("flight.node_query_memory_bytes", c.flight.node_query_memory_bytes.0, 16 * MIB),
        ("node.cache_bytes", c.node.cache_bytes.0, 16 * MIB),
        ("catalog.log_cache_bytes", c.catalog.log_cache_bytes.0, MIB),
        ("catalog.state_cache_bytes", c.catalog.state_cache_bytes.0, MIB),
    ];
    let explicit = automatic.into_iter().filter(|(_, is, _)| *is != 0);
    for (key, is, least) in least.into_iter().chain(explicit) {
        if is < least {
            fault(key, format!("{is} is too small; the minimum is {least}"));
        }
    }
    let tenant = c.flight.query_memory_bytes;
    let node = c.flight.node_query_memory_bytes;
    if node.0 != 0 && node < tenant {
        fault(
            "flight.node_query_memory_bytes",
            format!("{node} is less than flight.query_memory_bytes ({tenant})"),
        );
    }
    let i = &c.ingest;
    // One batch plus one record must fit, or a fetch could wait for credit forever.
    let needed = i.batch_bytes.0.saturating_add(i.max_record_bytes.0);
    if i.tenant_credit_bytes.0 < needed {
        fault(
            "ingest.tenant_credit_bytes",
            format!(
                "{} is less than ingest.batch_bytes plus ingest.max_record_bytes ({needed} bytes)",
                i.tenant_credit_bytes
            ),
        );
    }
    if i.credit_bytes < i.tenant_credit_bytes {
        fault(
            "ingest.credit_bytes",
            format!(
                "{} is less than ingest.tenant_credit_bytes ({})",
                i.credit_bytes, i.tenant_credit_bytes
            ),
        );
    }
    if i.key_bucket_rows == 0 {
        fault("ingest.key_bucket_rows", "must be greater than zero".to_owned());
    }
    let positive = [
        ("flight.query_timeout", c.flight.query_timeout),
        ("lance.keep_versions", c.lance.keep_versions),
        ("webhooks.lineage_progress_every", c.webhooks.lineage_progress_every),
        ("publish.interval", c.publish.interval),
        ("ingest.commit_interval", i.commit_interval),
        ("ingest.silver_commit_interval", i.silver_commit_interval),
    ];
    for (key, d) in positive {
        if d.is_zero() {
            fault(key, "must be greater than zero".to_owned());
        }
    }
    if i.silver_commit_interval < Duration::from_millis(100) && !i.silver_commit_interval.is_zero()
    {
        fault(
            "ingest.silver_commit_interval",
            "must be at least 100ms, because each commit writes files".to_owned(),
        );
    }
}

fn restart(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    if ![1, 3, 5].contains(&c.cluster.voters) {
        fault("cluster.voters", "must be 1, 3 or 5".to_owned());
    }
    if c.restart.window.is_zero() {
        fault("restart.window", "must be greater than zero".to_owned());
    }
    if c.restart.backoff_min.is_zero() {
        fault(
            "restart.backoff_min",
            "must be greater than zero to avoid overloading a failing source".to_owned(),
        );
    }
    if c.restart.backoff_min > c.restart.backoff_max {
        fault("restart.backoff_max", "is shorter than restart.backoff_min".to_owned());
    }
}

fn keys(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    let set = [
        ("keys.cluster_key_file", c.keys.cluster_key_file.is_some()),
        ("keys.cluster_key_env", c.keys.cluster_key_env.is_some()),
        ("keys.cluster_key_command", c.keys.cluster_key_command.is_some()),
    ];
    let mut set = set.iter().filter(|(_, is)| *is);
    if let (Some((first, _)), Some((second, _))) = (set.next(), set.next()) {
        fault(second, format!("conflicts with {first}; set only one source for the cluster key"));
    }
    must_be_file("keys.other_key_file", &c.keys.other_key_file, fault);
}
