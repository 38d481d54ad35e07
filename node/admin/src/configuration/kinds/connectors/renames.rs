//! Finds the connector that a declared one continues, and refuses a new one that would read another's
//! records again under a key scope of its own.

use std::collections::BTreeMap;

use lakewright_actors::runs::names::StreamNames;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Shards, SourceShards};
use lakewright_catalog::reads::lake::renamed::Renamed;
use lakewright_catalog::records::{Connector, OffsetSet};
use lakewright_proto::{Error, invalid};
use serde_json::Value;

use super::{KIND, Source};
use crate::configuration::change::Context;
use crate::configuration::renames::{Predecessors, Stored};
use crate::succession::{deleted_at, is_same_source};

/// A tenant's connectors, including the deleted ones, whose rows are still in its tables.
pub(super) struct StoredConnectors<'a> {
    cx: Context<'a>,
    predecessors: Predecessors<Connector>,
    /// The deleted connectors with a declared name. A new one takes over their rows by that name.
    namesakes: Vec<Connector>,
}

fn reads_same_source(old: &Connector, new: &Source) -> bool {
    let config = Value::Object(new.config.clone()).to_string();
    old.kind == new.kind && is_same_source(&old.config_json, &config)
}

/// Returns whether a declared connector reads the source and stream of a stored one.
pub(super) fn reads_same_records(old: &Connector, new: &Source) -> bool {
    let config: Value = serde_json::from_str(&old.config_json).unwrap_or_default();
    config.get("stream") == new.config.get("stream") && reads_same_source(old, new)
}

/// Returns whether a connector has stored records that have not been undone.
fn has_records(cx: Context<'_>, connector: &Connector) -> Result<bool, Error> {
    let view = cx.handler.base.services().catalog.view();
    for (_, id) in view.scan::<SourceShards>(&(cx.id(), connector.id))? {
        let end = view.get::<Shards>(&id)?.map_or(0, |shard| shard.next_offset);
        if end > 0 && !OffsetSet::from(0..end).without(&view.withdrawn(id)?).is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the streams from which a connector has stored records.
fn streams_read(cx: Context<'_>, connector: &Connector) -> Result<Vec<String>, Error> {
    let view = cx.handler.base.services().catalog.view();
    let mut streams = Vec::new();
    for ((_, _, stream, _), id) in view.scan::<SourceShards>(&(cx.id(), connector.id))? {
        if view.get::<Shards>(&id)?.is_some_and(|shard| shard.next_offset > 0) {
            streams.push(stream);
        }
    }
    Ok(streams)
}

impl<'a> StoredConnectors<'a> {
    pub(super) fn read(cx: Context<'a>, is_declared: impl Fn(&str) -> bool) -> Result<Self, Error> {
        let view = cx.handler.base.services().catalog.view();
        let mut all =
            Vec::from_iter(view.scan::<Connectors>(&cx.id())?.into_iter().map(|(_, c)| c));
        all.retain(|connector| !connector.reads_uploads());
        all.sort_by_key(|connector| deleted_at(connector).map(std::cmp::Reverse));
        let mut stored = Vec::new();
        let mut namesakes = Vec::new();
        for connector in all {
            let name = connector.name.clone();
            let is_declared = is_declared(&name);
            if is_declared && deleted_at(&connector).is_some() {
                namesakes.push(connector);
                continue;
            }
            let former_names = view.former_names(cx.id(), Renamed::Connector(connector.id))?;
            stored.push(Stored { object: connector, name, former_names, is_declared });
        }
        Ok(Self { cx, predecessors: Predecessors::new(KIND, stored), namesakes })
    }

    /// Returns the connector to rename to `name`, which none has. If it is deleted, the new one takes
    /// over its rows like that of a namesake.
    pub(super) fn claim(&mut self, name: &str, new: &Source) -> Result<Option<Connector>, Error> {
        let prunes = self.cx.prunes;
        // Files that omit a connector may use its former name for another source.
        let is_reverted =
            |old: &Connector| prunes && old.kind == new.kind || reads_same_source(old, new);
        let Some(old) = self.predecessors.claim(name, &new.renamed_from, is_reverted)? else {
            return Ok(None);
        };
        let names = StreamNames::of(old);
        match streams_read(self.cx, old)?.iter().find(|stream| names.is_qualified(stream)) {
            Some(stream) => Err(invalid(format!(
                "connector {} cannot be renamed, because its stream {stream} is named after it",
                old.name
            ))),
            None => Ok(Some(old.clone())),
        }
    }

    /// Fails if a connector takes the source that another one gives up, as when two exchange their
    /// names. `stored` has the live connectors under their new names.
    pub(super) fn require_no_takeover(
        &self,
        name: &str,
        declared: &BTreeMap<String, Source>,
        stored: &BTreeMap<String, Connector>,
    ) -> Result<(), Error> {
        let Some(new) = declared.get(name) else { return Ok(()) };
        let current = stored.get(name);
        let has_scope = new.config.contains_key("key_scope");
        if current.map_or(has_scope, |current| reads_same_records(current, new)) {
            return Ok(());
        }
        let moved = stored.values().filter(|other| {
            declared.get(&other.name).is_some_and(|next| !reads_same_records(other, next))
        });
        let omitted = self.predecessors.omitted().filter(|_| current.is_some());
        for other in moved.chain(omitted) {
            let shares_rows =
                current.is_some_and(|connector| connector.key_scope() == other.key_scope());
            if !shares_rows && reads_same_records(other, new) && has_records(self.cx, other)? {
                return Err(invalid(format!(
                    "it would add the rows of connector {} a second time; `renamed_from` needs a \
                     name that no connector has, so free the name in an earlier apply",
                    other.name
                )));
            }
        }
        Ok(())
    }

    /// Fails if a new connector appears to replace one that the files omit.
    pub(super) fn require_no_copy(&self, name: &str, new: &Source) -> Result<(), Error> {
        let continues = |old: &Connector| old.name == name && reads_same_source(old, new);
        if new.config.contains_key("key_scope") || self.namesakes.iter().any(continues) {
            return Ok(());
        }
        let stream = new.config.get("stream");
        for old in self.predecessors.omitted().filter(|old| old.kind == new.kind) {
            let config: Value = serde_json::from_str(&old.config_json).unwrap_or_default();
            let is_replaced = self.cx.prunes && deleted_at(old).is_none() && stream.is_some();
            if config.get("stream") == stream
                && (is_replaced || reads_same_source(old, new))
                && has_records(self.cx, old)?
            {
                return Err(invalid(format!(
                    "it would add the rows of connector {0} a second time; add `renamed_from: {0}`, \
                     or give it a `key_scope` if it reads another account",
                    old.name
                )));
            }
        }
        Ok(())
    }
}
