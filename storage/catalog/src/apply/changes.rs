//! Describes what an audited command changed, by comparing its records before and after.
//!
//! The text is replicated state, so a further key space or field needs a new level.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::Feature;
use lakewright_storage::error::Result;
use lakewright_storage::pack::ChosenCalendar;
use serde_json::{Value, json};

use crate::command::{Command, IdentityCommand};
use crate::keyspace::*;
use crate::records::{Connector, ConnectorStatus, Pack};
use crate::state::transaction::Tx;
use crate::state::view::Read as _;

/// The objects of one kind, and the fields of one object, that an entry lists.
const MAX_LISTED: usize = 12;
const MAX_VALUE_CHARS: usize = 80;
/// Marks the fields whose values are not shown.
const HIDDEN: char = '_';

/// Returns the changes that the current command has made.
pub(super) fn describe(tx: &Tx<'_>, command: &Command) -> Result<String> {
    // The level is unknown until the first node has registered.
    if !command.is_audited() || tx.all::<Nodes>()?.is_empty() || !tx.supports(Feature::Usage)? {
        return Ok(String::new());
    }
    let mut all = Changes { tx, descriptions: Vec::new() };
    all.add::<Tenants>(&|_, t| {
        let mut fields = json!({"name": t.name, "plan": t.plan, "status": t.status});
        if matches!(command, Command::SetCompatibility(..)) {
            fields["compatibility"] = json!(t.compatibility);
        }
        Ok((format!("tenant {}", t.slug), fields))
    })?;
    all.add::<Users>(&|_, u| {
        let mut fields = json!({"name": u.display_name, "roles": u.roles, "status": u.status});
        if matches!(command, Command::Identity(IdentityCommand::SetAddress(..))) {
            fields["email"] = json!(u.email);
        }
        Ok((format!("user {}", u.email), fields))
    })?;
    all.add::<Tokens>(&|_, t| {
        let user = tx.get::<Users>(&(t.tenant_id, t.user_id))?;
        let owner = user.map(|user| format!(" of {}", user.email)).unwrap_or_default();
        let expires = t.expires_at.and_then(chrono::DateTime::from_timestamp_micros);
        let form = if tx.supports(Feature::Version2)? { "%F %T UTC" } else { "%FT%TZ" };
        let expires = expires.map(|at| at.format(form).to_string());
        let status = if t.revoked_at.is_some() { "revoked" } else { "active" };
        Ok((
            format!("token {}{owner}", show(&json!(t.name))),
            json!({"expires": expires, "status": status}),
        ))
    })?;
    all.add::<Connectors>(&|_, c| Ok((format!("connector {}", c.name), connector(&c))))?;
    if matches!(command, Command::UpdateConnector { .. }) {
        all.add::<Secrets>(&|key, s| {
            Ok((format!("secret {}", key.2), json!({"_value": s.sealed})))
        })?;
    }
    all.add::<Schedules>(&|key, s| {
        let name = tx.get::<Connectors>(key)?.map(|c| c.name).unwrap_or_default();
        Ok((format!("schedule of {name}"), json!({"cron": s.cron, "zone": s.zone})))
    })?;
    let lists_settings =
        matches!(command, Command::ReplacePack(..)) && tx.supports(Feature::Version2)?;
    all.add::<PackPins>(&|key, hash| {
        let pack = if lists_settings { tx.get::<Packs>(&hash)? } else { None };
        let mut fields = pack.as_ref().map_or_else(|| json!({}), settings);
        fields["version"] = json!(hash);
        Ok((format!("pack {}", key.1), fields))
    })?;
    all.add::<TableIds>(&|_, t| Ok((format!("table {}.{}", t.layer, t.name), json!({}))))?;
    if matches!(command, Command::Lifecycle(_)) {
        all.add::<LifecyclePolicies>(&|_, policy| Ok(("policy".to_owned(), json!(policy))))?;
    }
    all.add::<Plans>(&|name, plan| Ok((format!("plan {name}"), json!(plan))))?;
    Ok(all.descriptions.join("; "))
}

/// Settings are named without their values, because a URL or an argument can hold a credential.
fn connector(connector: &Connector) -> Value {
    let status = match connector.status {
        ConnectorStatus::Active => "active",
        ConnectorStatus::Paused => "paused",
        ConnectorStatus::Broken { .. } => "broken",
        ConnectorStatus::Deleted { .. } => "deleted",
    };
    let mut fields = json!({"kind": connector.kind, "status": status});
    let settings: BTreeMap<String, Value> =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    for (name, value) in settings {
        fields[format!("{HIDDEN}config.{name:.MAX_VALUE_CHARS$}")] = value;
    }
    fields
}

/// Returns a pack's settings and calendar. Lists are named without their items, which can identify
/// customers.
fn settings(record: &Pack) -> Value {
    let files = record.contents();
    let mut fields = json!(ChosenCalendar::read(&files));
    if let Ok(pack) = lakewright_storage::pack::Pack::parse(&files) {
        for [name, value, _] in pack.settings().list() {
            let is_list = pack.settings().is_list(&name);
            fields[if is_list { format!("{HIDDEN}{name}") } else { name }] = json!(value);
        }
    }
    fields
}

/// Returns a record's name and its fields.
type Summarize<'a, S> =
    &'a dyn Fn(&<S as KeySpace>::Key, <S as KeySpace>::Value) -> Result<(String, Value)>;

struct Changes<'a, 'b> {
    tx: &'a Tx<'b>,
    descriptions: Vec<String>,
}

impl Changes<'_, '_> {
    fn add<S: KeySpace>(&mut self, summarize: Summarize<'_, S>) -> Result<()> {
        let mut differences = Vec::new();
        for (raw, _) in self.tx.changed_keys(|key| key.first() == Some(&S::PREFIX)) {
            let key = S::decode_key(&raw)?;
            let read =
                |bytes: Option<Vec<u8>>| bytes.map(|b| summarize(&key, S::decode(&b)?)).transpose();
            differences
                .extend(compare(read(self.tx.before_command(&raw)?)?, read(self.tx.raw(&raw)?)?));
        }
        self.descriptions.extend(shorten(differences));
        Ok(())
    }
}

fn compare(old: Option<(String, Value)>, new: Option<(String, Value)>) -> Option<String> {
    let Some((name, new)) = new else { return old.map(|(name, _)| format!("removed {name}")) };
    let old = old.map_or(Value::Null, |(_, fields)| fields);
    let names: BTreeSet<&str> = [&old, &new]
        .into_iter()
        .filter_map(Value::as_object)
        .flat_map(|o| o.keys())
        .map(String::as_str)
        .collect();
    let describe = |field: &str| match field.strip_prefix(HIDDEN) {
        Some(_) if old.is_null() => None,
        Some(hidden) => Some(format!("{hidden} changed")),
        None if old.is_null() => Some(format!("{field} {}", show(&new[field]))),
        None => Some(format!("{field} {} -> {}", show(&old[field]), show(&new[field]))),
    };
    let changed = names.into_iter().filter(|field| old[*field] != new[*field]);
    let fields = shorten(changed.filter_map(describe).collect()).join(", ");
    match (old.is_null(), fields.is_empty()) {
        (true, true) => Some(format!("added {name}")),
        (true, false) => Some(format!("added {name}: {fields}")),
        (false, true) => None,
        (false, false) => Some(format!("{name}: {fields}")),
    }
}

fn show(value: &Value) -> String {
    value.to_string().chars().take(MAX_VALUE_CHARS).collect()
}

fn shorten(mut all: Vec<String>) -> Vec<String> {
    if all.len() > MAX_LISTED {
        let more = all.split_off(MAX_LISTED).len();
        all.push(format!("and {more} more"));
    }
    all
}
