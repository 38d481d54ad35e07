//! Checks that messages name commands through remedies, so that the console can show buttons.

use crate::{assert_none, tracked};

/// The code that may spell a command, by the start of its path.
const SPELLERS: [&str; 17] = [
    "proto/src/",
    // Only a terminal shows these messages.
    "actors/erasure/src/journal.rs",
    "node/admin/src/configuration/",
    "node/admin/src/data/explain/metric.rs",
    "node/admin/src/tenancy/delete_tenant.rs",
    "node/cli/",
    "node/load/src/commit/bulk.rs",
    "node/restore/",
    "node/server/src/backup/unfinished.rs",
    "node/server/src/cluster/membership/",
    "node/server/src/config/",
    "node/server/src/scrub/",
    "node/server/src/startup/",
    "node/server/src/tls/",
    // Every release stores these texts alike. `templates.rs` gives each its remedy.
    "storage/catalog/src/apply/",
    "storage/catalog/src/records/site.rs",
    "storage/catalog/src/wording/templates.rs",
];

#[test]
fn only_remedies_spell_commands() {
    let mut spelled = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        if path.contains("tests") || SPELLERS.iter().any(|start| path.starts_with(start)) {
            continue;
        }
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        for line in code.lines().map(str::trim).filter(|line| !line.starts_with("//")) {
            if line.contains("`lakewright ") {
                spelled.push(format!("{path}: {line}"));
            }
        }
    }
    assert_none("name a `Step` with `advise`, instead of writing its command", spelled);
}
