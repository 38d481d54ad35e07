//! Daily counts of users' actions, which outlive the audit log's entries.

use lakewright_proto::time::DAY_US;
use serde::{Deserialize, Serialize};

use super::cluster::AuditEntry;

/// The kinds that differ from an action's first two words. Kinds are part of the replicated state.
const KINDS: [(&str, &str); 5] = [
    ("use pack ", "pin_pack"),
    ("set connector ", "set_connector_status"),
    ("finish run ", "cancel_run"),
    ("ask for a rebuild ", "rebuild_table"),
    ("delete the tenant", "delete_tenant"),
];

/// The actions of one kind on one day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditDay {
    /// All actions, including refused ones.
    pub actions: u64,
    /// Refused actions.
    pub refused: u64,
}

impl AuditDay {
    pub(crate) fn count(&mut self, entry: &AuditEntry) {
        self.actions += 1;
        self.refused += u64::from(entry.refused.is_some());
    }
}

/// How much of a tenant's audit log the daily counts include.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditTally {
    /// Entries before this catalog time are counted.
    pub next: u64,
    /// The catalog version of the last action of a user.
    pub version: u64,
}

impl AuditEntry {
    /// Returns the entry's UTC day and kind, or `None` if no user caused it.
    pub(crate) fn day_and_kind(&self) -> Option<(u32, String)> {
        let day = u32::try_from(self.at / DAY_US).ok()?;
        self.principal.contains('@').then(|| (day, kind(&self.action)))
    }
}

/// Derives the kind from the text, which is all that older entries have.
fn kind(action: &str) -> String {
    if let Some((_, kind)) = KINDS.iter().find(|(start, _)| action.starts_with(start)) {
        return (*kind).to_owned();
    }
    let words: Vec<&str> = action.split(' ').collect();
    match words.as_slice() {
        ["call", call] => (*call).to_owned(),
        ["delete", count, "runs"] if count.parse::<u64>().is_ok() => "delete_run".to_owned(),
        _ => words[..words.len().min(2)].join("_"),
    }
}
