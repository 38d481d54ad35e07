//! Configuration tests.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::{Path, PathBuf};
use std::time::Duration;

use super::*;

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src/config/fixtures").join(name)
}

fn sources(file: Option<&str>, env: &[(&str, &str)], flags: &[(&str, &str)]) -> Sources {
    let to_owned = |pairs: &[(&str, &str)]| {
        pairs.iter().map(|(k, v)| (k.to_string(), v.to_string())).collect()
    };
    Sources { file: file.map(fixture), env: to_owned(env), flags: to_owned(flags) }
}

fn faults(s: &Sources) -> Vec<SettingError> {
    load(s).unwrap_err().faults
}

fn flag_faults(flags: &[(&str, &str)]) -> Vec<String> {
    faults(&sources(None, &[], flags))
        .into_iter()
        .map(|f| format!("{}: {}", f.key, f.reason))
        .collect()
}

#[test]
fn defaults_are_valid() {
    let c = load(&Sources::default()).unwrap();
    assert_eq!(c.admin.listen.to_string(), "127.0.0.1:7401");
    assert_eq!(c.flight.listen.to_string(), "127.0.0.1:7402");
    assert_eq!(c.metrics.listen.to_string(), "127.0.0.1:7403");
    assert_eq!(c.ingest.silver_commit_interval, Duration::from_secs(2));
    assert_eq!(c.node_name(), "node-1");
    assert!(
        c.storage_url().starts_with("file:///")
            && c.storage_url().ends_with("/lakewright-data/lake")
    );
    assert_eq!(c.cluster_key_file(), Path::new("lakewright-data/cluster.key"));
}

#[test]
fn one_budget_is_divided_among_all_caches() {
    let caches = |flags: &[(&str, &str)]| load(&sources(None, &[], flags)).unwrap().caches();
    let small = caches(&[("node.total_cache_bytes", "256MiB")]);
    let Caches {
        key_index,
        footers,
        deletions,
        manifests,
        catalog_log,
        catalog_state,
        packs,
        pack_keys,
        search,
        models,
    } = small;
    let of_store = key_index.0 + footers.0 + deletions.0 + manifests.0;
    let others = catalog_log.0 + catalog_state.0 + packs.0 + pack_keys.0 + search.0 + models.0;
    assert_eq!((of_store, of_store + others), (46 << 20, 256 << 20));
    let overridden =
        caches(&[("node.total_cache_bytes", "256MiB"), ("search.cache_bytes", "4GiB")]);
    assert_eq!(overridden, Caches { search: ByteSize(4 << 30), ..small });
    // The explicit defaults of earlier releases give the cache sizes of those releases.
    let printed = [
        ("node.cache_bytes", "160MiB"),
        ("catalog.log_cache_bytes", "16MiB"),
        ("catalog.state_cache_bytes", "32MiB"),
        ("search.cache_bytes", "512MiB"),
    ];
    assert_eq!(caches(&printed), Caches { key_index: ByteSize(48 << 20), ..caches(&[]) });
    for key in ["node.total_cache_bytes", "node.cache_bytes", "catalog.log_cache_bytes"] {
        assert!(flag_faults(&[(key, "1KiB")])[0].contains("too small"), "{key}");
    }
}

#[test]
fn cluster_toml_shows_every_key_with_its_default() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../cluster.toml");
    assert_eq!(
        std::fs::read_to_string(path).unwrap(),
        default_toml(),
        "regenerate it: lakewright check-config --print-defaults > cluster.toml"
    );
}

#[test]
fn valid_file_loads() {
    let c = load(&sources(Some("good.toml"), &[], &[])).unwrap();
    assert_eq!((c.node.id, c.node_name().as_str()), (7, "north"));
    assert_eq!(c.node.labels["rack"], "r7");
    assert_eq!(c.flight.listen.to_string(), "[::1]:9402");
    assert_eq!(c.flight.query_memory_bytes, ByteSize(1 << 30));
    assert_eq!(c.flight.query_timeout, Duration::from_secs(90));
    assert_eq!(c.storage_url(), "s3://lake/prod");
    assert_eq!(c.storage.access_key_id.as_deref(), Some("0012"));
    assert_eq!(c.ingest.commit_interval, Duration::from_millis(500));
    assert_eq!(c.log.format, LogFormat::Json);
    assert_eq!(c.admin.listen.to_string(), "127.0.0.1:7401", "omitted keys use their defaults");
    assert!(!format!("{c:?}").contains("s3cret"), "secrets are never shown");
}

#[test]
fn unknown_keys_are_reported_with_file_key_and_reason() {
    let errors = faults(&sources(Some("wrongkey.toml"), &[], &[]));
    let file = fixture("wrongkey.toml").display().to_string();
    let mut shown: Vec<_> = errors.iter().map(SettingError::to_string).collect();
    shown.sort();
    assert_eq!(
        shown,
        [
            format!("{file}: flihgt: no such section; did you mean flight?"),
            format!("{file}: node.data_dri: no such key; did you mean data_dir?"),
        ]
    );
}

#[test]
fn flags_beat_environment_beats_file() {
    let env = [
        ("LAKEWRIGHT__NODE__ID", "8"),
        ("LAKEWRIGHT__FLIGHT__MAX_QUERIES", "9"),
        ("LAKEWRIGHT_TOKEN", "not a setting"),
    ];
    let c = load(&sources(Some("good.toml"), &env, &[("flight.max_queries", "10")])).unwrap();
    assert_eq!(
        (c.node.id, c.flight.max_queries, c.node.zone.as_deref()),
        (8, 10, Some("eu-north-1a"))
    );
}

#[test]
fn environment_strings_are_preserved() {
    let env = [
        ("LAKEWRIGHT__STORAGE__ACCESS_KEY_ID", "007"),
        ("LAKEWRIGHT__STORAGE__SECRET_ACCESS_KEY", "1e5"),
        ("LAKEWRIGHT__STORAGE__ALLOW_HTTP", "true"),
        ("LAKEWRIGHT__NODE__LABELS", "a=1, b=2"),
        ("LAKEWRIGHT__INGEST__BATCH_BYTES", "1MiB"),
    ];
    let c = load(&sources(None, &env, &[])).unwrap();
    assert_eq!(c.storage.access_key_id.as_deref(), Some("007"));
    assert_eq!(c.storage.secret_access_key.expose(), "1e5");
    assert!(c.storage.allow_http);
    assert_eq!(c.node.labels.len(), 2);
    assert_eq!(c.ingest.batch_bytes, ByteSize(1 << 20));
}

#[test]
fn every_error_reports_its_source() {
    let env = [("LAKEWRIGHT__ADMIN__LISTEN", "nowhere"), ("LAKEWRIGHT__NOPE", "1")];
    let errors = faults(&sources(
        Some("wrongkey.toml"),
        &env,
        &[("ingest.commit_interval", "2"), ("restart.widnow", "1m"), ("tls.insecure", "maybe")],
    ));
    let at = |key: &str| errors.iter().find(|f| f.key == key).map(|f| f.file.as_str());
    assert_eq!(at("admin.listen"), Some("environment"));
    assert_eq!(at("nope"), Some("environment"));
    assert_eq!(at("ingest.commit_interval"), Some("command line"));
    assert_eq!(at("restart.widnow"), Some("command line"));
    assert_eq!(at("tls.insecure"), Some("command line"));
    assert_eq!(errors.len(), 7, "{errors:?}");
}

#[test]
fn missing_or_malformed_file_is_an_error() {
    let missing =
        faults(&Sources { file: Some("/nowhere/cluster.toml".into()), ..Sources::default() });
    assert!(missing[0].reason.contains("cannot be read"), "{missing:?}");
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("c.toml");
    std::fs::write(&path, "[node\nid = 1").unwrap();
    let bad = faults(&Sources { file: Some(path.clone()), ..Sources::default() });
    assert!(bad[0].reason.contains("line 1"), "{bad:?}");
    std::fs::write(&path, "node = 3").unwrap();
    let scalar = faults(&Sources { file: Some(path), ..Sources::default() });
    assert!(scalar[0].reason.contains("is a section"), "{scalar:?}");
    assert_eq!(scalar.len(), 1);
}

#[test]
fn non_loopback_listeners_require_tls_or_insecure() {
    for key in ["admin.listen", "flight.listen", "metrics.listen"] {
        let errors = flag_faults(&[(key, "0.0.0.0:7999")]);
        assert_eq!(errors.len(), 1, "{errors:?}");
        assert!(errors[0].starts_with(key) && errors[0].contains("tls.insecure"), "{errors:?}");
        load(&sources(None, &[], &[(key, "0.0.0.0:7999"), ("tls.insecure", "true")])).unwrap();
    }
}

#[test]
fn inconsistent_settings_are_rejected() {
    let cases: [(&[(&str, &str)], &str); 13] = [
        (&[("node.id", "0")], "node.id"),
        (&[("flight.listen", "127.0.0.1:7401")], "flight.listen"),
        (&[("tls.cert", "/dev/null")], "tls.key"),
        (&[("tls.cert", "/nowhere.pem"), ("tls.key", "/dev/null")], "tls.cert"),
        (&[("storage.url", "ftp://x")], "storage.url"),
        (&[("storage.url", "file://relative")], "storage.url"),
        (&[("storage.endpoint", "http://127.0.0.1:1")], "storage.endpoint"),
        (&[("storage.access_key_id", "a")], "storage.secret_access_key"),
        (&[("ingest.tenant_credit_bytes", "20MiB")], "ingest.tenant_credit_bytes"),
        (&[("cluster.voters", "2")], "cluster.voters"),
        (&[("restart.backoff_max", "1ms")], "restart.backoff_max"),
        (&[("log.filter", "a=b=c")], "log.filter"),
        (
            &[("keys.cluster_key_env", "A"), ("keys.cluster_key_command", "b")],
            "keys.cluster_key_command",
        ),
    ];
    for (flags, key) in cases {
        let errors = flag_faults(flags);
        assert!(errors.len() == 1 && errors[0].starts_with(key), "{flags:?}: {errors:?}");
    }
}

#[test]
fn sizes_and_durations_parse_and_format() {
    for (s, n) in [
        ("0", 0),
        ("17", 17),
        ("1B", 1),
        ("2KB", 2000),
        ("2KiB", 2048),
        ("64MiB", 64 << 20),
        ("1 GiB", 1 << 30),
        ("1.5MiB", 3 << 19),
    ] {
        assert_eq!(ByteSize::parse(s).unwrap(), ByteSize(n), "{s}");
    }
    for s in ["", "MiB", "-1", "64M", "1XB", "99999999999GiB"] {
        assert!(ByteSize::parse(s).is_err(), "{s}");
    }
    assert_eq!(ByteSize(64 << 20).to_string(), "64MiB");
    assert_eq!(ByteSize(1000).to_string(), "1000B");
    for (s, ms) in [
        ("2s", 2000),
        ("1.5s", 1500),
        ("500ms", 500),
        ("5m", 300_000),
        ("24h", 86_400_000),
        ("7d", 604_800_000),
    ] {
        assert_eq!(parse_duration(s).unwrap(), Duration::from_millis(ms), "{s}");
    }
    for s in ["", "2", "s", "2x", "-2s", "5M"] {
        assert!(parse_duration(s).is_err(), "{s}");
    }
}

#[test]
fn per_node_sections_apply_and_are_all_checked() {
    let text = std::fs::read_to_string(fixture("three.toml")).unwrap();
    let dir = tempfile::tempdir().unwrap();
    let good = dir.path().join("cluster.toml");
    std::fs::write(&good, text.replace("lisen", "listen")).unwrap();
    let of = |id: &str| {
        load(&Sources {
            file: Some(good.clone()),
            env: vec![],
            flags: vec![("node.id".into(), id.into())],
        })
        .unwrap()
    };
    let first = of("1");
    let two = of("2");
    assert_eq!((first.admin.listen.port(), first.node.zone), (7401, None));
    assert_eq!((two.admin.listen.port(), two.node.zone.as_deref()), (8401, Some("b")));
    assert_eq!(two.storage_url(), "file:///srv/lake");
    let faults = faults(&sources(Some("three.toml"), &[], &[("node.id", "2")]));
    assert_eq!(faults.len(), 1, "{faults:?}");
    assert_eq!(faults[0].key, "admin.lisen");
}

#[test]
fn tenant_directories_cannot_be_nested_in_other_source_directories() {
    let read = |directories| load(&sources(None, &[], &[("sources.directories", directories)]));
    assert_eq!(read("/srv/data/{tenant}:/srv/common").unwrap().sources.directories.len(), 2);
    for (directories, expected) in [
        (
            "/srv/data/{tenant}:/srv",
            "all tenants can read /srv, which contains the per-tenant directory \
             /srv/data/{tenant}",
        ),
        ("/srv/data-{tenant}", "must be the entire last path component"),
        ("/srv/{tenant}/exports", "must be the entire last path component"),
        (
            "/srv/{tenant}:/srv/data/{tenant}",
            "/srv/data/{tenant} is inside one tenant's directory under /srv/{tenant}",
        ),
    ] {
        let faults = read(directories).unwrap_err().faults;
        assert!(
            faults.iter().any(|f| f.key == "sources.directories" && f.reason.contains(expected)),
            "{faults:?}"
        );
    }
}
