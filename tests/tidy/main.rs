//! Checks the repository rules: layering, naming and forbidden constructs.
#![expect(clippy::unwrap_used, reason = "tests")]

mod commands;
mod crates;
mod cycles;
mod layout;
mod query;
mod toolchain;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

/// Returns the path and content of each file that git does not ignore and that has one of the suffixes.
fn tracked(endings: &[&str]) -> Vec<(String, String)> {
    let listed = Command::new("git")
        .args(["ls-files", "--cached", "--others", "--exclude-standard"])
        .current_dir(root())
        .output()
        .unwrap();
    assert!(listed.status.success(), "the tidy tests need git: apt-get install git");
    String::from_utf8(listed.stdout)
        .unwrap()
        .lines()
        .filter(|f| endings.iter().any(|e| f.ends_with(e)))
        .filter_map(|f| Some((f.to_owned(), fs::read_to_string(root().join(f)).ok()?)))
        .collect()
}

fn assert_none(what: &str, faults: Vec<String>) {
    assert!(faults.is_empty(), "{what}:\n  {}", faults.join("\n  "));
}

#[test]
fn sled_and_openraft_are_named_in_one_place_each() {
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        for (name, home) in [("sled::", "storage/catalog/src/"), ("openraft::", "node/raft/src/")] {
            let is_allowed = path.starts_with(home) || path.starts_with("tests/tidy/");
            if !is_allowed && text.contains(name) {
                faults.push(format!("{path} names {name}"));
            }
        }
    }
    assert_none("sled belongs to storage/catalog/src, openraft to node/raft/src", faults);
}

/// The files that may examine a message, because its source offers nothing else.
const MESSAGE_READERS: [&str; 11] = [
    // Services and Serde.
    "actors/connector/src/aws/clock.rs",
    "actors/connector/src/wording.rs",
    "node/cli/src/client/mod.rs",
    "storage/src/pack/load/mod.rs",
    // DataFusion and Arrow.
    "flight/postgres/src/error.rs",
    "storage/query/src/planning/distributed/stages.rs",
    "storage/query/src/execution/failure.rs",
    "storage/query/src/planning/metrics/guard/refusal.rs",
    // Stored text, which only affects what is displayed.
    "node/load/src/commit/summary.rs",
    "storage/catalog/src/wording/mod.rs",
    // Removes quoted values from any message, whatever it says.
    "node/admin/src/configuration/automation.rs",
];

#[test]
fn messages_are_examined_only_at_the_boundaries() {
    let messages =
        ["message.", "message().", "detail.", "why.", " e.to_string().", "error.to_string()."];
    let methods = [
        "contains(",
        "starts_with(\"",
        "ends_with(\"",
        "split(",
        "split_once(",
        "rsplit",
        "strip_",
        "to_lowercase(",
    ];
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        if path.contains("tests")
            || path.contains("testing")
            || MESSAGE_READERS.contains(&path.as_str())
        {
            continue;
        }
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        for call in messages.iter().flat_map(|message| code.split(message).skip(1)) {
            if methods.iter().any(|method| call.starts_with(method)) {
                faults.push(format!("{path}: {}", call.lines().next().unwrap()));
            }
        }
    }
    assert_none("branch on an error's code or reason, not on its text", faults);
}

#[test]
fn files_have_a_module_comment() {
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        if !text.starts_with("//! ") {
            faults.push(format!("{path} does not begin with a module comment (`//! ...`)"));
        }
    }
    assert_none("a file must begin with a comment that states its job", faults);
}

/// The catalog's older gates exist only so that an old log is replayed as it was applied.
#[test]
fn only_the_catalog_has_the_gates_of_earlier_releases() {
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        if path.starts_with("storage/catalog/") || path.starts_with("tests/tidy/") {
            continue;
        }
        for rest in text.split("Feature::").skip(1) {
            let name: String = rest.chars().take_while(char::is_ascii_alphanumeric).collect();
            if name != "Version2" {
                faults.push(format!("{path} uses Feature::{name}"));
            }
        }
    }
    assert_none("all nodes have the features of the previous release", faults);
}

#[test]
fn nothing_is_ignored_or_unfinished() {
    let marks = [
        ["#[ig", "nore"].concat(),
        ["tod", "o!("].concat(),
        ["unimple", "mented!("].concat(),
        ["FIX", "ME"].concat(),
    ];
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs", ".proto", ".py"]) {
        for mark in &marks {
            if text.contains(mark.as_str()) {
                faults.push(format!("{path} has {mark}"));
            }
        }
    }
    assert_none("tests are not skipped, and code is finished", faults);
}

#[test]
fn log_messages_begin_in_lower_case_and_have_no_full_stop() {
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        for line in text.lines().filter(|l| {
            ["trace", "debug", "info", "warn", "error"]
                .iter()
                .any(|m| l.contains(&format!("tracing::{m}!(")))
        }) {
            let Some(message) =
                line.rsplit_once(", \"").or_else(|| line.split_once("!(\"")).map(|(_, m)| m)
            else {
                continue;
            };
            let message = message.split('"').next().unwrap_or_default();
            let starts = message.chars().next().is_some_and(char::is_uppercase);
            if starts || (message.ends_with('.') && !message.ends_with("...")) {
                faults.push(format!("{path}: {message}"));
            }
        }
    }
    assert_none("log text is lower-case, without a full stop", faults);
}

#[test]
fn every_metric_is_described() {
    let listed =
        fs::read_to_string(root().join("node/server/src/platform/metric_names.rs")).unwrap();
    let mut faults = Vec::new();
    for (path, text) in tracked(&[".rs"])
        .into_iter()
        .filter(|(path, _)| path.contains("/src/") && !path.ends_with("_tests.rs"))
    {
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        for line in code.lines().filter(|l| {
            ["counter!(", "gauge!(", "histogram!(", "pub const"].iter().any(|m| l.contains(m))
        }) {
            let name =
                line.split_once("\"lakewright_").and_then(|(_, rest)| rest.split('"').next());
            faults.extend(
                name.filter(|name| !listed.contains(&format!("\"lakewright_{name}\"")))
                    .map(|name| format!("{path}: lakewright_{name}")),
            );
        }
    }
    assert_none("metrics must be listed in node/server/src/platform/metric_names.rs", faults);
}

#[test]
fn the_example_configuration_is_the_default_one() {
    let text = fs::read_to_string(root().join("cluster.toml")).unwrap();
    let shown: toml::Table = text.parse().unwrap();
    let sections = fs::read_to_string(root().join("node/server/src/config/sections.rs")).unwrap();
    // The macro declares each key as `name: type = "default",`.
    let mut missing = Vec::new();
    let mut section = String::new();
    for line in sections.lines().skip_while(|l| !l.starts_with("sections! {")) {
        let line = line.trim();
        if let Some((name, _)) =
            line.split_once(": ").filter(|(_, rest)| rest.ends_with("Section {"))
        {
            section = name.to_owned();
        } else if let Some((name, _)) =
            line.split_once(": ").filter(|(n, rest)| !n.starts_with('/') && rest.contains(" = \""))
            && shown.get(&section).and_then(|s| s.get(name)).is_none()
        {
            missing.push(format!("{section}.{name}"));
        }
    }
    assert!(shown.len() >= 10, "cluster.toml shows {} sections", shown.len());
    assert_none("cluster.toml shows every key", missing);
}

#[test]
fn no_file_contains_a_machine_path() {
    let words = [
        ["/wo", "rk/"].concat(),
        ["/ro", "ot/"].concat(),
        ["/fa", "rm/"].concat(),
        ["index.crates", ".io-"].concat(),
    ];
    let mut faults = Vec::new();
    for (path, text) in
        tracked(&[".rs", ".md", ".py", ".sh", ".toml", ".yaml", ".proto", "Makefile"])
    {
        for word in &words {
            if text.contains(word.as_str()) {
                faults.push(format!("{path} names {word}"));
            }
        }
    }
    assert_none("files must not contain machine paths", faults);
}

#[test]
fn the_manual_names_targets_that_exist() {
    let makefile = fs::read_to_string(root().join("Makefile")).unwrap();
    let mut missing = Vec::new();
    for (path, text) in tracked(&[".md"]) {
        let blocks = text.split("```").skip(1).step_by(2);
        let commands = blocks.flat_map(|block| block.split("\nmake ").skip(1));
        for word in text.split("`make ").skip(1).chain(commands) {
            let target: String =
                word.chars().take_while(|c| c.is_ascii_lowercase() || *c == '-').collect();
            if !makefile.lines().any(|l| l.starts_with(&format!("{target}:"))) {
                missing.push(format!("{path}: {target}"));
            }
        }
    }
    assert_none("these make targets do not exist", missing);
}

#[test]
fn the_container_recipe_matches_the_workspace() {
    let read = |file: &str| fs::read_to_string(root().join(file)).unwrap();
    let recipe = read("packaging/Containerfile");
    let workspace = read("Cargo.toml").parse::<toml::Table>().unwrap();
    let lines = |word: &str| {
        recipe.lines().filter_map(|l| l.strip_prefix(word)).map(str::to_owned).collect::<Vec<_>>()
    };
    let copied: Vec<String> = lines("COPY ")
        .iter()
        .filter(|l| !l.starts_with("--"))
        .flat_map(|l| {
            let mut words: Vec<&str> = l.split_whitespace().collect();
            words.pop();
            words.into_iter().map(|w| w.trim_end_matches('/').to_owned()).collect::<Vec<_>>()
        })
        .collect();
    assert_none(
        "the container recipe copies missing paths",
        copied.iter().filter(|p| !root().join(p).exists()).cloned().collect(),
    );
    let members = workspace["workspace"]["members"]
        .as_array()
        .unwrap()
        .iter()
        .map(|m| m.as_str().unwrap().to_owned());
    let needed = members.chain(["Cargo.toml", "Cargo.lock", ".cargo", "packs"].map(str::to_owned));
    let is_copied = |path: &String| copied.iter().any(|folder| Path::new(path).starts_with(folder));
    assert_none("the container recipe does not copy", needed.filter(|p| !is_copied(p)).collect());
    // A listener whose address is empty by default has its port in the setting's comment.
    let configuration = read("cluster.toml");
    let mut ports: Vec<&str> = configuration
        .lines()
        .filter(|l| l.starts_with("listen = ") || l.starts_with("# Listen address"))
        .filter_map(|l| l.split_once("127.0.0.1:")?.1.split(['"', ' ']).next())
        .collect();
    ports.sort_unstable();
    assert_eq!(lines("EXPOSE "), [ports.join(" ")]);
    let rust = workspace["workspace"]["package"]["rust-version"].as_str().unwrap().to_owned();
    assert!(lines("FROM ")[0].contains(&format!("rust:{rust}.")), "the Rust versions differ");
}
