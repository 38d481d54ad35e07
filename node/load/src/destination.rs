//! Reads what the catalog knows about the table that a load changes.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_actors::packs::infer::stored::{Files, Stored};
use lakewright_actors::packs::naming::bind;
use lakewright_actors::packs::tables::shards;
use lakewright_actors::pipeline::arrival::load_version;
use lakewright_actors::pipeline::keys::KeyRule;
use lakewright_actors::pipeline::{Context, Pipeline};
use lakewright_actors::supervision::shard::intake;
use lakewright_actors::transaction;
use lakewright_catalog::keyspace::{Connectors, Packs};
use lakewright_catalog::records::{
    Connector, ConnectorStatus, Operation, OperationKind, OperationState, Rule, Slice, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::delivery::{Delivered, Ledger};
use lakewright_connector::names::is_stream_of;
use lakewright_proto::{Error, Layer, Remedy, RunId, Step, boxed};
use lakewright_storage::pack::{Entity, FieldType, Pack};
use serde_json::Value;

use crate::host::Lake;
use crate::options::Chosen;
use crate::{internal, invalid};

/// A table, which need not exist.
#[derive(Clone, Default)]
pub(crate) struct Destination {
    pub name: String,
    pub table: Option<Table>,
    /// The pack, in the version that the table uses.
    pub stored: Option<Stored>,
    /// The pack's name, unless it is named after the table. `load` never changes such a pack.
    pub other_pack: Option<String>,
    /// The connector, or else the last deleted one that loaded the table.
    pub connector: Option<Connector>,
    /// The connector's name, if a source of the table has the table's own.
    connector_name: Option<String>,
    /// The loads that are in effect, oldest first. Only planning reads them from the catalog.
    pub loads: Vec<Operation>,
    /// The ledger that the table's loads share with its watched folder. Only planning reads it.
    pub ledger: Arc<Ledger>,
    /// The earlier file that the user wants this load to replace.
    pub replaced_file: Option<Delivered>,
    last_row_keys: Option<bool>,
    /// The confirmed rule that this load follows. `--append` and `--replace` follow none.
    pub rule: Option<Chosen>,
    /// Whether this load confirms that rule.
    pub records_rule: bool,
    /// The path of records in JSON documents that this load records.
    pub records_path: Option<String>,
    /// Whether all of its records were withdrawn.
    pub is_blank: bool,
    /// The blank table and its pack, if a missed forecast has left them. The load is planned as if
    /// they did not exist.
    pub first_attempt: Option<(Table, Stored)>,
}

fn deleted_at(connector: &Connector) -> Option<i64> {
    let ConnectorStatus::Deleted { at } = connector.status else { return None };
    Some(at)
}

/// Returns whether a connector is a source of its own, which a load of this path or URL cannot use.
fn is_source(
    view: &View<'_>,
    table: &Table,
    connector: &Connector,
    url: Option<&str>,
) -> Result<bool, Error> {
    let config: Value = serde_json::from_str(&connector.config_json).unwrap_or_default();
    let connector_url = config["url"].as_str().unwrap_or_default();
    if connector.kind != "files" || connector_url.starts_with('/') {
        return Ok(true);
    }
    // A load from a URL leaves a connector too.
    let all = shards(view, table.tenant_id, &table.streams)?;
    let is_loaded = all.iter().any(|shard| shard.connector_id == connector.id && shard.is_loaded);
    Ok(!connector.reads_uploads() && !is_loaded && url.is_some_and(|url| url != connector_url))
}

/// Refuses a table of another `owner`, which the user may still choose by name if it `accepts_files`.
fn taken(table: &str, owner: &str, accepts_files: bool) -> Error {
    let error = invalid(format!("table {table} belongs to {owner}"));
    let choose = Remedy::from(Step::ChooseTable);
    match accepts_files {
        true => error.advise(
            "; choose another table with {}, or pass {} to load into it",
            [choose, Step::UseTable.on(table)],
        ),
        false => error.advise("; choose another table with {}", [choose]),
    }
}

/// A pack has a number after its table's name if another pack had that name.
fn is_named_after(pack: &Pack, table: &str) -> bool {
    let numbered = pack.name().rsplit_once('_').filter(|_| pack.roots().count() == 1);
    pack.name() == table
        || numbered.is_some_and(|(stem, n)| stem == table && n.parse::<u8>().is_ok())
}

/// Returns the stream that receives an entity's files.
pub(crate) fn stream<'a>(entity: &'a Entity, sheet: Option<&str>) -> &'a str {
    // Earlier releases named the stream of a worksheet after the sheet.
    let is_own = |stream: &&String| {
        *stream == entity.table() || sheet.is_some_and(|sheet| is_stream_of(sheet, stream))
    };
    let streams = entity.streams();
    streams.iter().find(is_own).or(streams.first()).map_or(entity.table(), String::as_str)
}

pub(crate) fn parse(files: &Files) -> Result<Pack, Error> {
    Pack::parse(files).map_err(|e| invalid(format!("the pack has {e}")))
}

/// Returns the names and types of a table's columns in a version of its pack.
fn column_types(lake: &Lake, table: &Table, hash: &str) -> Result<Vec<(String, FieldType)>, Error> {
    // A version that is no longer in use may have been deleted.
    if lake.services.catalog.view().get::<Packs>(&hash.to_owned())?.is_none() {
        return Ok(Vec::new());
    }
    let pack = lake.pack(hash)?;
    let entities = pack.entities().iter().filter(|entity| entity.name() == table.subject);
    Ok(entities.flat_map(Entity::fields).map(|def| (def.name.clone(), def.kind)).collect())
}

/// Returns the types that undone loads gave to columns after a load. The table keeps such a type if
/// another load came before the undo.
fn undone_types(
    lake: &Lake,
    table: &Table,
    after: &Operation,
) -> Result<Vec<(String, FieldType)>, Error> {
    let mut packs = Vec::new();
    for operation in lake.services.catalog.view().operations(table.id) {
        let Operation { number, kind, state, pack_before, pack_after, .. } = operation?;
        if number <= after.number {
            break;
        }
        if (kind, state) == (OperationKind::Load, OperationState::Undone) {
            packs.extend(pack_before.zip(pack_after).filter(|(old, new)| old != new));
        }
    }
    let mut types = Vec::new();
    for (old, new) in packs {
        let old = column_types(lake, table, &old)?;
        types.extend(column_types(lake, table, &new)?.into_iter().filter(|now| !old.contains(now)));
    }
    Ok(types)
}

impl Destination {
    /// Looks up a table. That of another pack accepts files only if it `is_chosen` by name.
    pub fn find(lake: &Lake, name: &str, is_chosen: bool) -> Result<Self, Error> {
        Self::for_input(lake, name, is_chosen, None)
    }

    /// Looks up the table for a load of a path or URL.
    pub fn for_input(
        lake: &Lake,
        name: &str,
        is_chosen: bool,
        input: Option<&str>,
    ) -> Result<Self, Error> {
        let to = Self::read(lake, name, is_chosen, input)?;
        let (Some(pack), Some(stored)) = (&to.other_pack, &to.stored) else { return Ok(to) };
        let own_stream =
            if stored.entity.is_inferred() { stream(&stored.entity, None) } else { name };
        let accepts_files =
            parse(&stored.files)?.entities_for(own_stream).map(Entity::table).eq([name]);
        if accepts_files && is_chosen {
            return Ok(to);
        }
        Err(taken(name, &format!("pack {pack}"), accepts_files))
    }

    /// Looks up a table whose settings change, whether or not a load could add to it.
    pub fn existing(lake: &Lake, name: &str) -> Result<Self, Error> {
        Self::read(lake, name, true, None)
    }

    fn read(lake: &Lake, name: &str, is_chosen: bool, input: Option<&str>) -> Result<Self, Error> {
        let mut to = Self { name: name.to_owned(), ..Self::default() };
        let record = {
            let view = lake.services.catalog.view();
            to.connector =
                view.connector_by_name(lake.tenant, name)?.filter(|c| deleted_at(c).is_none());
            let Some(table) = view.table_by_name(lake.tenant, Layer::Silver, name)? else {
                return Ok(to);
            };
            let is_taken = match &to.connector {
                Some(connector) if is_chosen => is_source(&view, &table, connector, input)?,
                _ => false,
            };
            if is_taken {
                let loads_name = to.connector_name.insert(format!("{name}-loads"));
                to.connector = view
                    .connector_by_name(lake.tenant, loads_name)?
                    .filter(|c| deleted_at(c).is_none());
            } else if to.connector.is_none() {
                let all = view.scan::<Connectors>(&lake.tenant)?.into_iter().map(|(_, c)| c);
                let deleted =
                    all.filter(|c| c.name == name && deleted_at(c) > Some(table.created_at));
                to.connector = deleted.filter(|c| c.kind == "files").max_by_key(deleted_at);
            }
            for operation in view.operations(table.id) {
                if let Operation {
                    state: OperationState::Committed,
                    row_keys: Some(row_keys),
                    ..
                } = operation?
                {
                    to.last_row_keys = Some(row_keys);
                    break;
                }
            }
            to.is_blank = transaction::is_blank(&view, &table)?;
            let record = table.pack.as_ref().map(|hash| view.get::<Packs>(hash)).transpose()?;
            to.table = Some(table);
            record.flatten().ok_or_else(|| invalid(format!("table {name} cannot receive files")))?
        };
        if !is_named_after(&*lake.pack(&record.hash)?, name) {
            to.other_pack = Some(record.name);
        }
        let files = record.files.into_iter().map(|file| (file.path, file.content)).collect();
        to.stored = Some(Stored::new(files, name, to.row_keys())?);
        Ok(to)
    }

    /// Hides a table that only a missed forecast has written, so that none of its guesses survives.
    pub fn hide_first_attempt(&mut self) {
        if std::mem::take(&mut self.is_blank) {
            self.first_attempt = self.table.take().zip(self.stored.take());
        }
    }

    /// Returns the settings with which the connector was created.
    pub fn settings(&self) -> Value {
        let parsed =
            self.connector.as_ref().and_then(|c| serde_json::from_str(&c.config_json).ok());
        parsed.unwrap_or_default()
    }

    /// Returns whether the last load identified rows by position. Loads that preceded the ledger
    /// recorded this in the connector.
    pub fn row_keys(&self) -> Option<bool> {
        self.last_row_keys
            .or_else(|| self.connector.as_ref().map(|_| self.settings()["row_keys"] == true))
    }

    /// Returns whether a replacement would leave no earlier record in effect.
    pub fn has_one_source(&self, lake: &Lake) -> Result<bool, Error> {
        let (Some(table), Some(connector)) = (&self.table, &self.connector) else {
            return Ok(self.rows() == 0);
        };
        let view = lake.services.catalog.view();
        let others = view.all_records(table)?.without(&view.scope_records(table, connector)?);
        Ok(others.without(&view.withdrawn_from(table)?).is_empty())
    }

    /// Returns the slice that this load replaces.
    pub fn slice(&self) -> Option<Slice> {
        match self.rule.as_ref()?.rule() {
            Rule::Replace(slice) => Some(slice),
            Rule::Append | Rule::Merge => None,
        }
    }

    /// Returns whether this load replaces a slice that is not the whole table.
    pub fn has_partial_slice(&self) -> bool {
        self.slice().is_some_and(|slice| slice != Slice::Table)
    }

    /// Returns the table's current record, and the rule of this load in it.
    pub fn resolve_rule(&self, lake: &Lake) -> Result<(Table, Option<Rule>), Error> {
        let table =
            lake.services.catalog.view().table_by_name(lake.tenant, Layer::Silver, &self.name)?;
        let table = table.ok_or_else(|| invalid(format!("table {} does not exist", self.name)))?;
        let rule = match &self.rule {
            Some(Chosen::Column(name)) => {
                Some(Rule::Replace(transaction::slices::by_column(&table, name)?))
            }
            other => other.as_ref().map(Chosen::rule),
        };
        Ok((table, rule))
    }

    /// Sets `loads` and `ledger`.
    pub async fn read_history(&mut self, lake: &Lake) -> Result<(), Error> {
        self.loads = transaction::loads(&lake.services.catalog.view(), lake.tenant, &self.name)?;
        intake::read_lists(&lake.services, lake.tenant, &mut self.loads).await?;
        let (Some(table), Some(stored)) = (&self.table, &self.stored) else { return Ok(()) };
        let stream = stream(&stored.entity, None);
        let scope = lake.services.catalog.view().load_scope(&self.any_connector(lake), stream)?;
        self.ledger = Arc::new(intake::ledger(&lake.services, table, stream, &scope).await?);
        Ok(())
    }

    /// Returns the connector, or one like it if it does not exist yet.
    pub fn any_connector(&self, lake: &Lake) -> Connector {
        self.connector.clone().unwrap_or_else(|| lake.unsaved_connector(&Value::Null))
    }

    /// Creates the pipeline of a load's run with this `number`.
    pub fn pipeline(
        &self,
        lake: &Lake,
        target: &Stored,
        stream: &str,
        number: u64,
    ) -> Result<Pipeline, Error> {
        let catalog = &lake.services.catalog;
        let connector = self.any_connector(lake);
        let last_scan = catalog.view().cluster()?.map_or(0, |cluster| cluster.last_scan);
        let scope = catalog.view().load_scope(&connector, stream)?;
        let feeds = catalog.view().feeds(lake.tenant, stream)?;
        let context = Context {
            tenant: lake.tenant,
            connector: connector.id,
            run: RunId::generate(),
            key_scope: scope.clone(),
            // An inherited scope is a connector's ID.
            key_scope_is_explicit: scope.parse::<uuid::Uuid>().is_err(),
            scan: load_version(&feeds, last_scan + number),
        };
        let mut pipeline = Pipeline::new(&parse(&target.files)?, stream, context)?;
        pipeline
            .set_key_rules(|entity| KeyRule::of_next_run(catalog, &connector, &scope, entity))
            .map_err(internal)?;
        Ok(pipeline)
    }

    /// Returns the connectors, other than those of loads, that have written into the table.
    pub fn sources(&self, lake: &Lake) -> Result<Vec<Connector>, Error> {
        let view = lake.services.catalog.view();
        let mut sources = Vec::new();
        for stream in self.table.iter().flat_map(|table| &table.streams) {
            let feeds = view.feeds(lake.tenant, stream)?.into_iter();
            sources.extend(feeds.filter(|feed| !feed.is_loaded()).map(|feed| feed.connector));
        }
        Ok(sources)
    }

    /// Fails if a source has created the table, which the user has not named.
    pub fn require_own(&self, lake: &Lake) -> Result<(), Error> {
        let name = &self.name;
        match self.sources(lake)?.first().filter(|_| self.last_row_keys.is_none()) {
            None => Ok(()),
            Some(source) => Err(taken(name, &format!("connector {}", source.name), true)),
        }
    }

    pub fn rows(&self) -> u64 {
        self.table.as_ref().map_or(0, |table| table.rows)
    }

    /// Fails if the connector reads another source than this URL, or than uploads.
    pub fn check_source(&self, url: Option<&str>) -> Result<(), Error> {
        let Some(connector) = self.connector.as_ref().filter(|c| deleted_at(c).is_none()) else {
            return Ok(());
        };
        let settings = self.settings();
        let connector_url = settings["url"].as_str().unwrap_or("another source");
        if connector.kind == "files"
            && url.map_or(connector.reads_uploads(), |url| url == connector_url)
        {
            return Ok(());
        }
        Err(invalid(format!("connector {} already reads {connector_url}", self.name)).advise(
            "; choose another table name with {}, or run `{}`",
            [Step::ChooseTable.into(), Step::DeleteConnector.on(&self.name)],
        ))
    }

    /// Returns the connector. A new one continues the keys of a deleted one.
    #[boxed]
    pub async fn connect(&self, lake: &Lake, config: &Value) -> Result<Connector, Error> {
        let mut config = config.clone();
        if let Some(settings) = config.as_object_mut() {
            settings.remove("folders");
            settings.extend(
                self.connector.as_ref().map(|c| ("key_scope".into(), c.key_scope().into())),
            );
        }
        lake.host.connector(self.connector_name.as_ref().unwrap_or(&self.name), &config).await
    }

    /// Gives the pack of a new table names that no other table has used.
    pub fn bind(&self, lake: &Lake, files: Files) -> Result<Stored, Error> {
        let view = lake.services.catalog.view();
        let name = &self.name;
        for shard in shards(&view, lake.tenant, std::slice::from_ref(name))? {
            let reader = view.get::<Connectors>(&(lake.tenant, shard.connector_id))?;
            if reader.is_some_and(|c| c.name.starts_with("demo-") && deleted_at(&c).is_none()) {
                let why = format!("stream {name} would include the sample records of the demo");
                let choose = [Step::ChooseTable];
                return Err(invalid(why).advise("; choose another table with {}", choose));
            }
        }
        Stored::new(bind(&view, lake.tenant, name, files)?, name, None)
    }

    /// Runs the query of a check. A check that cannot run refuses the load.
    #[boxed]
    pub async fn check(&self, lake: &Lake, sql: &str) -> Result<Vec<Vec<String>>, Error> {
        lake.host.query(sql).await.map_err(|e| {
            let why = format!("the files cannot be compared with {}: {e}", self.name);
            let why = format!("nothing was loaded, because {why}");
            match crate::is_lost(&e) {
                true => Error::new(lakewright_proto::ErrorCode::DataLoss, why).advise(
                    "; pass {} if the key was guessed, or {}",
                    [Step::ChooseKey, Step::Replace],
                ),
                false => e.within(|_| why),
            }
        })
    }

    /// Returns the last type other than text that each column had before some load.
    pub fn earlier_types(&self, lake: &Lake) -> Result<HashMap<String, FieldType>, Error> {
        let mut hashes = Vec::<String>::new();
        let mut types = HashMap::new();
        let Some(table) = &self.table else { return Ok(types) };
        {
            let view = lake.services.catalog.view();
            for operation in view.operations(table.id) {
                let Operation { state, pack_before, pack_after, .. } = operation?;
                let has_ended = matches!(state, OperationState::Committed | OperationState::Undone);
                if has_ended && pack_before != pack_after {
                    hashes.extend(pack_before);
                }
            }
        }
        for hash in hashes.iter().rev() {
            let columns = column_types(lake, table, hash)?.into_iter();
            types.extend(columns.filter(|(_, kind)| *kind != FieldType::Text));
        }
        Ok(types)
    }

    /// Returns the columns whose types changed between loads, and therefore by hand.
    pub fn retyped_columns(&self, lake: &Lake) -> Result<Vec<String>, Error> {
        let Some(table) = &self.table else { return Ok(Vec::new()) };
        let fields = |hash: &String| column_types(lake, table, hash);
        let next = self.loads.iter().skip(1).map(|load| &load.pack_before).chain([&table.pack]);
        let current = table.pack.as_ref().map(fields).transpose()?.unwrap_or_default();
        let mut columns = Vec::new();
        for (load, next) in self.loads.iter().zip(next).filter(|(a, b)| a.pack_after != **b) {
            let (Some(old), Some(new)) = (&load.pack_after, next) else { continue };
            let old = fields(old)?;
            let mut new = fields(new)?;
            let widened = undone_types(lake, table, load)?;
            new.retain(|now| old.iter().any(|was| was.0 == now.0 && was.1 != now.1));
            new.retain(|now| !widened.contains(now));
            columns.extend(new.into_iter().filter(|now| current.contains(now)).map(|now| now.0));
        }
        Ok(columns)
    }
}
