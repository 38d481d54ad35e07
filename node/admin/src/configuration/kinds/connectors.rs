//! Connectors. Those that read the uploads of loads belong to their tables, and are left alone.

mod renames;

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Rename};
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Connector, ConnectorStatus};
use lakewright_proto::{ConnectorId, Error, SourceKind, invalid};
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use self::renames::{StoredConnectors, reads_same_records};
use super::connector_secrets::{Resolved, has_reference, remember, resolve};
use super::is_default;
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::configuration::renames::RenamedFrom;
use crate::configuration::secrets::{self, Reference};
use crate::convert;
use crate::ingestion::connectors::check_name;
use crate::succession::deleted_at;

const FILE: &str = "connectors.yaml";
const KIND: &str = "connector";
/// The settings that creation adds. A file that omits them keeps their values.
const DISCOVERED: [&str; 3] = ["account", "account_id", "key_scope"];

#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Source {
    kind: String,
    #[serde(default, skip_serializing)]
    renamed_from: RenamedFrom,
    #[serde(default, skip_serializing_if = "is_default")]
    paused: bool,
    #[serde(default)]
    config: Map<String, Value>,
}

pub(super) fn read(cx: Context<'_>) -> Result<BTreeMap<String, Connector>, Error> {
    let all = cx.handler.base.services().catalog.view().scan::<Connectors>(&cx.id())?.into_iter();
    let live = all.filter(|(_, connector)| deleted_at(connector).is_none());
    Ok(live.map(|(_, connector)| (connector.name.clone(), connector)).collect())
}

fn reference(name: &str, field: &str) -> Reference {
    Reference::named(&[KIND, name, field])
}

fn describe(cx: Context<'_>, connector: &Connector) -> Result<Source, Error> {
    let mut config: Map<String, Value> =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    for field in cx.handler.connectors.kind(&connector.kind)?.secret_keys() {
        if config.remove(*field).is_some() || secrets::stored(cx, connector.id, field)?.is_some() {
            config.insert((*field).to_owned(), json!(reference(&connector.name, field)));
        }
    }
    let paused = connector.status == ConnectorStatus::Paused;
    Ok(Source {
        kind: connector.kind.clone(),
        renamed_from: RenamedFrom::default(),
        paused,
        config,
    })
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    cx.permit(Action::ReadConnectors)?;
    let mut all = BTreeMap::new();
    let mut used = BTreeSet::new();
    for (name, connector) in
        read(cx)?.into_iter().filter(|(_, connector)| !connector.reads_uploads())
    {
        let mut source = describe(cx, &connector)?;
        for value in source.config.values_mut() {
            if let Some(reference) = Reference::of(value) {
                *value = json!(reference.unique(&mut used));
            }
        }
        all.insert(name, source);
    }
    files.put_yaml(FILE, &all)
}

/// The connectors as they will be.
pub(crate) struct Planned {
    pub names: BTreeSet<String>,
    /// The new names by the old ones.
    pub renamed: BTreeMap<String, String>,
    /// Those that are deleted before the others are written, to stay within the tenant's limit.
    pub deleted_first: BTreeSet<String>,
}

pub(crate) async fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<Planned, Error> {
    let mut stored = read(cx)?;
    let mut names = BTreeSet::from_iter(stored.keys().cloned());
    let Some(declared) = cx.declared::<Source>(files, FILE)? else {
        return Ok(Planned { names, renamed: BTreeMap::new(), deleted_first: BTreeSet::new() });
    };
    cx.permit(Action::ReadConnectors)?;
    cx.declare(KIND, Action::ManageConnectors, declared.keys());
    let renamed = plan_renames(cx, &declared, &mut stored, steps)?;
    names.retain(|name| !renamed.contains_key(name));
    let omitted = stored.extract_if(.., |name, _| !declared.contains_key(name)).collect();
    let mut pruned: BTreeMap<String, Connector> = cx.pruned(KIND, omitted);
    pruned.retain(|_, connector| !connector.reads_uploads());
    // A deletion loses a position, so it comes last unless its place is needed.
    let needs_room = !pruned.is_empty() && !has_room(cx, &declared, &stored);
    let phase = if needs_room { Phase::After } else { Phase::Last };
    for (name, pruned_connector) in &pruned {
        cx.permit(Action::ManageConnectors)?;
        let notes = vec!["its tables and their rows are kept".to_owned()];
        let change = Change::of(KIND, name, [Some(&describe(cx, pruned_connector)?), None], notes)?;
        let tenant = cx.tenant();
        let connector = pruned_connector.id.to_string();
        let r = pb::DeleteConnectorRequest { tenant, connector, ..Default::default() };
        steps.add(phase, change, cx.handler.connectors.delete_connector(cx.request(r)));
        if needs_room {
            steps.rehearse(Command::DeleteConnector {
                tenant: cx.id(),
                connector: pruned_connector.id,
            });
        }
        names.remove(name);
    }
    for (name, source) in declared {
        let planned = Box::pin(plan_one(cx, &name, stored.remove(&name), source, steps)).await;
        planned.map_err(|e| within(&format!("{KIND} {name}"), e))?;
        names.insert(name);
    }
    let deleted_first = pruned.into_keys().filter(|_| needs_room).collect();
    Ok(Planned { names, renamed, deleted_first })
}

/// Returns a creation without settings, which is enough to rehearse the tenant's limit.
fn creation(cx: Context<'_>, name: &str, kind: &str) -> Command {
    let connector = Connector {
        id: ConnectorId::generate(),
        tenant_id: cx.id(),
        name: name.to_owned(),
        kind: kind.to_owned(),
        config_json: "{}".to_owned(),
        status: ConnectorStatus::Active,
        created_at: 0,
        version: 1,
    };
    Command::CreateConnector { connector, secrets: Vec::new() }
}

/// Returns whether the new connectors can be created before any is deleted.
fn has_room(
    cx: Context<'_>,
    declared: &BTreeMap<String, Source>,
    stored: &BTreeMap<String, Connector>,
) -> bool {
    let new = declared.iter().filter(|(name, _)| !stored.contains_key(*name));
    let commands = Vec::from_iter(new.map(|(name, source)| creation(cx, name, &source.kind)));
    let titled = Vec::from_iter(commands.iter().map(|command| (KIND, command)));
    cx.handler.base.services().catalog.store().rehearse(&cx.caller.tenant, &titled).is_ok()
}

/// Renames the connectors that the files have under other names, also in `stored`. Returns the new
/// names by the old ones.
fn plan_renames<'a>(
    cx: Context<'a>,
    declared: &BTreeMap<String, Source>,
    stored: &mut BTreeMap<String, Connector>,
    steps: &mut Steps<'a>,
) -> Result<BTreeMap<String, String>, Error> {
    let mut renamed = BTreeMap::new();
    let keeps_sources = declared
        .iter()
        .all(|(name, source)| stored.get(name).is_some_and(|old| reads_same_records(old, source)));
    if keeps_sources {
        return Ok(renamed);
    }
    let unknown = Vec::from_iter(declared.iter().filter(|(name, _)| !stored.contains_key(*name)));
    let mut earlier = StoredConnectors::read(cx, |name| declared.contains_key(name))?;
    let mut created = Vec::new();
    for (name, source) in unknown {
        let Some(old) = earlier.claim(name, source)? else {
            created.push((name, source));
            continue;
        };
        check_name(name).map_err(|e| within(&format!("{KIND} {name}"), e))?;
        cx.permit(Action::ManageConnectors)?;
        let command = Command::Rename(cx.id(), Rename::Connector(old.id, name.clone()));
        let mut change = None;
        if deleted_at(&old).is_none() {
            let [before, after] = [&old.name, name].map(|name| Some(format!("name: {name}\n")));
            change = Change::between(KIND, name, before, after);
            if let Some(change) = change.as_mut().filter(|_| old.kind == SourceKind::Push.name()) {
                change.notes.push("its senders must use the new name".to_owned());
            }
            stored.remove(&old.name);
            renamed.insert(old.name.clone(), name.clone());
            stored.insert(name.clone(), Connector { name: name.clone(), ..old });
        }
        let rename = cx.handler.base.propose(&cx.caller.principal, "", command.clone());
        steps.add(Phase::Before, change, rename);
        steps.rehearse(command);
    }
    for (name, source) in created {
        earlier.require_no_copy(name, source).map_err(|e| within(&format!("{KIND} {name}"), e))?;
    }
    for name in declared.keys() {
        let checked = earlier.require_no_takeover(name, declared, stored);
        checked.map_err(|e| within(&format!("{KIND} {name}"), e))?;
    }
    Ok(renamed)
}

/// Gives a declared configuration the values that creation has determined.
fn inherit(config: &mut Map<String, Value>, old: &Source) {
    for key in DISCOVERED {
        if let Some(value) = old.config.get(key) {
            config.entry(key).or_insert_with(|| value.clone());
        }
    }
    if old.kind == SourceKind::Files.name() {
        lakewright_sources::files::FilesConfig::keep_earlier_defaults(&old.config, config);
    }
    // The newest record of a stream is that at the connector's creation.
    let is_time =
        |start: &&Value| start.as_str().is_some_and(|text| text.starts_with(char::is_numeric));
    if old.kind == SourceKind::Kinesis.name()
        && config.get("start").is_some_and(|start| start == "newest")
    {
        config.extend(
            old.config
                .get("start")
                .filter(is_time)
                .map(|start| ("start".to_owned(), start.clone())),
        );
    }
}

async fn plan_one<'a>(
    cx: Context<'a>,
    name: &str,
    old: Option<Connector>,
    mut new: Source,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let kind = cx.handler.connectors.kind(&new.kind)?;
    let before = old.as_ref().map(|connector| describe(cx, connector)).transpose()?;
    match &before {
        Some(before) if before.kind != new.kind => {
            return Err(invalid(format!(
                "its kind is {}; use another name for a new kind",
                before.kind
            )));
        }
        Some(before) => inherit(&mut new.config, before),
        None => check_name(name)?,
    }
    let mut resolved = Vec::new();
    for field in kind.secret_keys() {
        if let Some(declared) = new.config.remove(*field).filter(|value| !value.is_null()) {
            resolved.push(resolve(cx, old.as_ref(), field, declared)?);
        }
    }
    if let Some((key, _)) = new.config.iter().find(|(_, value)| has_reference(value)) {
        return Err(invalid(format!("{key} is not stored as a secret; use a variable")));
    }
    let mut config = Value::Object(new.config);
    cx.handler.connectors.default_row_keys(cx.id(), kind.name(), &mut config)?;
    new.config = config.as_object().cloned().unwrap_or_default();
    let mut notes = Vec::new();
    for Resolved { field, value, is_changed, .. } in &resolved {
        new.config.insert((*field).to_owned(), json!(reference(name, field)));
        notes.extend((*is_changed && old.is_some()).then(|| format!("{field} changes")));
        if let Some(value) = value {
            config[*field] = json!(value);
        }
    }
    let is_configured =
        notes.is_empty() && before.as_ref().is_some_and(|source| source.config == new.config);
    let is_paused = before.as_ref().is_some_and(|source| source.paused);
    let Some(change) = Change::of(KIND, name, [before.as_ref(), Some(&new)], notes)? else {
        return Ok(());
    };
    if new.paused != is_paused {
        cx.permit(Action::RunConnectors)?;
    }
    if !is_configured {
        cx.permit(Action::ManageConnectors)?;
        let mut whole = config.clone();
        if let Some(old) = &old {
            // A null removes a stored secret.
            for field in kind.secret_keys().iter().filter(|field| !new.config.contains_key(**field))
            {
                if secrets::stored(cx, old.id, field)?.is_some() {
                    config[*field] = Value::Null;
                    whole[*field] = Value::Null;
                }
            }
            cx.handler.connectors.keep_secrets(&**kind, old, &mut whole, false)?;
        }
        if let Some(lost) = resolved.iter().find(|secret| whole.get(secret.field).is_none()) {
            return Err(lost.needed.clone());
        }
        cx.handler
            .connectors
            .prepare_config(kind, cx.id(), ConnectorId::generate(), 1, whole, false)
            .await?;
    }
    let rehearsed = match old.clone() {
        None => creation(cx, name, &new.kind),
        // The catalog refuses another key scope for a connector that has records.
        Some(old) => Command::UpdateConnector {
            connector: Connector { config_json: json!(new.config).to_string(), ..old },
            secrets: Vec::new(),
            forget: Vec::new(),
        },
    };
    let write = Write {
        name: name.to_owned(),
        kind: SourceKind::named(&new.kind).map(convert::connector_kind).unwrap_or_default(),
        version: old.map(|connector| connector.version),
        config: (!is_configured).then_some(config),
        resolved,
        pauses: (new.paused != is_paused).then_some(new.paused),
    };
    steps.add(Phase::After, change, write.run(cx));
    steps.rehearse(rehearsed);
    Ok(())
}

/// The calls that make one connector match.
struct Write {
    name: String,
    kind: pb::ConnectorKind,
    /// The version that was compared, unless the connector is new.
    version: Option<u64>,
    /// The configuration with its secrets, if it changes.
    config: Option<Value>,
    resolved: Vec<Resolved>,
    pauses: Option<bool>,
}

impl Write {
    async fn run(self, cx: Context<'_>) -> Result<(), Error> {
        if let Some(config) = &self.config {
            let tenant = cx.tenant();
            let name = self.name.clone();
            let config_json = config.to_string();
            let written = if let Some(if_version) = self.version {
                let r = pb::UpdateConnectorRequest {
                    tenant,
                    connector: name,
                    config_json,
                    if_version,
                    ..Default::default()
                };
                Box::pin(cx.handler.connectors.update_connector(cx.request(r))).await?
            } else {
                let r = pb::CreateConnectorRequest {
                    tenant,
                    name,
                    kind: self.kind.into(),
                    config_json,
                    ..Default::default()
                };
                Box::pin(cx.handler.connectors.create_connector(cx.request(r))).await?
            };
            remember(cx, written.id.parse()?, &self.resolved).await?;
        }
        if let Some(pauses) = self.pauses {
            let status = if pauses { ConnectorStatus::Paused } else { ConnectorStatus::Active };
            cx.handler.connectors.set_connector_status(cx.caller, &self.name, "", status).await?;
        }
        Ok(())
    }
}
