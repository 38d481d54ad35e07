//! The documented fields that are computed from a message, not copied from it.

use lakewright_api::admin as api;
use serde_json::{Value, json};

use super::{ToJson, json_with};
use crate::output::bytes;
use crate::output::views::table_name;

/// A message with the rule `Compute`.
pub(super) trait Computed {
    /// Returns an object with the additional fields.
    fn computed(&self) -> Value;
}

impl Computed for api::Connector {
    fn computed(&self) -> Value {
        json!({ "failure": self.failure.as_ref().map(|failure| &failure.reason) })
    }
}

impl Computed for api::DeletedTable {
    fn computed(&self) -> Value {
        json!({ "children": Vec::from_iter(self.children.iter().map(|child| &child.table)) })
    }
}

impl Computed for api::EntityDiff {
    fn computed(&self) -> Value {
        let columns = self.columns.iter().map(|count| (count.column.as_str(), count.rows));
        json!({ "columns": Value::from_iter(columns) })
    }
}

impl Computed for api::EntityDrift {
    fn computed(&self) -> Value {
        let unnamed = self.unnamed.iter().map(|field| {
            let share = field.records as f64 * 100.0 / self.records.max(1) as f64;
            json_with(field, json!({ "entity": self.entity, "share": format!("{share:.1}%") }))
        });
        let missing =
            self.missing.iter().map(|field| json_with(field, json!({ "entity": self.entity })));
        json!({ "unnamed": Value::from_iter(unnamed), "missing": Value::from_iter(missing) })
    }
}

impl Computed for api::FleetStatus {
    fn computed(&self) -> Value {
        let tenant = self.tenant.clone().unwrap_or_default().to_json();
        let status = if self.deleted_at.is_some() { &json!("deleted") } else { &tenant["status"] };
        json!({ "tenant": tenant["slug"], "id": tenant["id"], "status": status })
    }
}

impl Computed for api::Node {
    fn computed(&self) -> Value {
        json!({ "memory": bytes(self.memory_bytes) })
    }
}

impl Computed for api::PackPlanEntry {
    fn computed(&self) -> Value {
        json!({ "size": (self.records > 0).then(|| bytes(self.bytes)) })
    }
}

impl Computed for api::RecordOrigin {
    fn computed(&self) -> Value {
        let text = String::from_utf8_lossy(&self.payload);
        json!({ "payload": serde_json::from_str::<Value>(&text).unwrap_or_else(|_| json!(text)) })
    }
}

impl Computed for api::RuleDiff {
    fn computed(&self) -> Value {
        let newly = self.newly_keys.iter().map(|key| format!("+{key}"));
        let no_longer = self.no_longer_keys.iter().map(|key| format!("-{key}"));
        json!({ "keys": Value::from_iter(newly.chain(no_longer)) })
    }
}

impl Computed for api::Table {
    fn computed(&self) -> Value {
        json!({ "table": table_name(self), "size": bytes(self.bytes) })
    }
}

impl Computed for api::TenantUsage {
    fn computed(&self) -> Value {
        let plan = self.plan.clone().unwrap_or_default();
        json!({ "plan": plan.name, "limits": plan.to_json() })
    }
}

impl Computed for api::Token {
    fn computed(&self) -> Value {
        json!({ "state": if self.revoked_at.is_some() { "revoked" } else { "valid" } })
    }
}

impl Computed for api::Webhook {
    fn computed(&self) -> Value {
        json!({ "kinds": if self.kinds.is_empty() { "all".to_owned() } else { self.kinds.join(", ") } })
    }
}
