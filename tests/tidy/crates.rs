//! Checks the dependencies between crates, which determine how much an edit recompiles.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use super::{assert_none, root, tracked};

/// The workspace members. A crate may depend only on those listed before it.
const LAYERS: [&str; 35] = [
    "packaging/workspace-hack",
    "proto/macros",
    "proto",
    "proto/api",
    "storage/numeric",
    "storage",
    "storage/catalog",
    "storage/iceberg",
    "storage/metrics",
    "storage/sql",
    "storage/search",
    "storage/query",
    "actors/connector",
    "actors/sources",
    "actors",
    "actors/sinks",
    "actors/marts",
    "actors/publish",
    "actors/erasure",
    "actors/lifecycle",
    "flight",
    "flight/postgres",
    "node/reports",
    "node/console",
    "node/load",
    "node/raft",
    "node/server",
    "node/restore",
    "node/oidc",
    "node/admin",
    "node/cli",
    "node/mcp",
    "node",
    "tests",
    "tests/paused_time",
];

fn manifest(folder: &str) -> toml::Table {
    fs::read_to_string(root().join(folder).join("Cargo.toml")).unwrap().parse().unwrap()
}

/// Returns the names of a package's direct and indirect dependencies of the given kinds.
fn dependencies(package: &str, kinds: &str) -> BTreeSet<String> {
    let tree = Command::new(env!("CARGO"))
        .args(["tree", "--locked", "--prefix=none", "--edges", kinds, "--package", package])
        .current_dir(root())
        .output()
        .unwrap();
    assert!(tree.status.success(), "{}", String::from_utf8_lossy(&tree.stderr));
    let lines = String::from_utf8(tree.stdout).unwrap();
    lines.lines().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

#[test]
fn crates_depend_downwards_only() {
    let workspace = manifest(".");
    let members = workspace["workspace"]["members"].as_array().unwrap();
    let members: BTreeSet<&str> = members.iter().map(|m| m.as_str().unwrap()).collect();
    assert_eq!(members, BTreeSet::from(LAYERS), "LAYERS must list every workspace member");

    let manifests = LAYERS.map(manifest);
    let mut faults = Vec::new();
    for (i, lower) in manifests.iter().enumerate() {
        for upper in &manifests[i + 1..] {
            let name = upper["package"]["name"].as_str().unwrap();
            for section in ["dependencies", "dev-dependencies", "build-dependencies"] {
                if lower.get(section).and_then(|s| s.get(name)).is_some() {
                    faults.push(format!("{} depends on {name}", LAYERS[i]));
                }
            }
        }
    }
    assert_none("a crate may depend only on lower layers", faults);
}

#[test]
fn the_executable_reports_the_version_of_its_package() {
    assert_eq!(manifest("node")["package"]["version"].as_str(), Some(lakewright_proto::version!()));
}

/// Returns whether Rust source has a code block that rustdoc would run.
fn has_doctest(text: &str) -> bool {
    let comments = text
        .lines()
        .map(str::trim_start)
        .filter_map(|line| line.strip_prefix("///").or_else(|| line.strip_prefix("//!")));
    let fences = comments.filter_map(|comment| comment.trim().strip_prefix("```"));
    fences.step_by(2).any(|language| !["text", "sql", "yaml"].contains(&language))
}

/// An empty test binary compiles its crate again, and a disabled one would skip tests silently.
#[test]
fn a_target_is_tested_exactly_if_it_has_tests() {
    let has_test = |text: &str| text.contains("#[test]") || text.contains("#[tokio::test");
    let sources = tracked(&[".rs"]);
    let mut faults = Vec::new();
    for folder in LAYERS.into_iter().filter(|folder| !folder.starts_with("tests")) {
        let manifest = manifest(folder);
        let crate_sources =
            sources.iter().filter(|(path, _)| path.starts_with(&format!("{folder}/src/")));
        let (main, library): (Vec<_>, Vec<_>) =
            crate_sources.partition(|(path, _)| path.ends_with("/src/main.rs"));
        let mut check = |target: Option<&toml::Value>, key: &str, is_needed: bool| {
            if target.and_then(|t| t.get(key)?.as_bool()).unwrap_or(true) != is_needed {
                faults.push(format!("{folder}/Cargo.toml needs `{key} = {is_needed}`"));
            }
        };
        check(manifest.get("lib"), "test", library.iter().any(|(_, text)| has_test(text)));
        check(manifest.get("lib"), "doctest", library.iter().any(|(_, text)| has_doctest(text)));
        for (_, text) in main {
            check(manifest.get("bin").and_then(|all| all.get(0)), "test", has_test(text));
        }
    }
    assert_none("test targets must match the tests in the source", faults);
}

/// Below level 2, a crate calls the generic instances that its dependencies have compiled.
#[test]
fn hot_crates_reuse_no_unoptimised_code_in_a_release() {
    let workspace = manifest(".");
    let packages = workspace["profile"]["release"]["package"].as_table().unwrap();
    let level = |name: &str| packages.get(name)?.get("opt-level").map(ToString::to_string);
    let mut faults = Vec::new();
    for hot in ["datafusion", "datafusion-distributed", "lance"] {
        let used = dependencies(hot, "normal").into_iter();
        faults.extend(used.filter(|name| level(name).as_deref() == Some("0")));
    }
    let servers = ["node", "server", "raft", "flight", "query", "actors"];
    let servers = servers.iter().map(|name| format!("lakewright-{name}"));
    faults.extend(servers.filter(|name| level(name).is_some()));
    assert_none("these crates need a higher opt-level in the release profile", faults);
}

#[test]
fn heavy_dependencies_stay_in_their_crates() {
    let rules: [(&str, &str, &[&str]); 7] = [
        ("lakewright-catalog", "normal,dev", &["datafusion", "lance", "lakewright-api"]),
        ("lakewright-metrics", "normal,dev", &["datafusion", "lance", "lakewright-api"]),
        ("lakewright-sources", "normal,dev", &["datafusion", "lance", "lakewright-api"]),
        ("lakewright-actors", "normal", &["datafusion", "lance", "lakewright-sources"]),
        ("lakewright-sql", "normal,dev", &["lance", "lakewright-storage"]),
        ("lakewright-marts", "normal", &["lakewright-sinks"]),
        ("lakewright-server", "normal", &["lakewright-marts", "lakewright-erasure"]),
    ];
    let mut faults = Vec::new();
    for (package, kinds, forbidden) in rules {
        let used = dependencies(package, kinds);
        assert!(used.contains("lakewright-proto"), "unexpected output of cargo tree: {used:?}");
        for name in used.iter().filter(|name| forbidden.iter().any(|f| name.starts_with(f))) {
            faults.push(format!("{package} depends on {name}"));
        }
    }
    assert_none("these dependencies slow down the edit-test loop", faults);
}
