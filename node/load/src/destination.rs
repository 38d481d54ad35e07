//! Reads what the catalog knows about the table that a load changes.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::{Files, Stored};
use lakewright_actors::packs::naming::bind;
use lakewright_actors::packs::tables::shards;
use lakewright_actors::supervision::shard::intake;
use lakewright_actors::transaction;
use lakewright_catalog::keyspace::{Connectors, Packs};
use lakewright_catalog::records::{
    Connector, ConnectorStatus, Disposition, Operation, OperationState, RecordSet, Slice, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::delivery::{Ledger, Policy};
use lakewright_connector::names::is_stream_of;
use lakewright_proto::{boxed, Error, Layer};
use lakewright_storage::pack::{Entity, FieldType, Pack};
use serde_json::Value;

use crate::host::Lake;
use crate::invalid;
use crate::options::Sliced;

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
    /// How many of them precede files that the ledger lacks, such as those from an older client.
    pub outdated: usize,
    /// The records in effect that none of the remaining loads has added.
    pub unlisted: RecordSet,
    /// The ledger that the table's loads share with its watched folder. Only planning reads it.
    pub ledger: Arc<Ledger>,
    last_row_keys: Option<bool>,
    /// The disposition that this load records.
    pub chosen: Option<Disposition>,
    /// The slice that this load replaces and records.
    pub slice: Option<Sliced>,
    /// Whether the load is a full export that the dates in its paths must show to be the latest.
    pub is_checked_export: bool,
    /// The path of records in JSON documents that this load records.
    pub records_path: Option<String>,
    /// Whether all of its records were withdrawn.
    pub is_blank: bool,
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
    let own = config["url"].as_str().unwrap_or_default();
    if connector.kind != "files" || own.starts_with('/') {
        return Ok(true);
    }
    // A load from a URL leaves a connector too.
    let all = shards(view, table.tenant_id, &table.streams)?;
    let is_loaded = all.iter().any(|shard| shard.connector_id == connector.id && shard.is_loaded);
    Ok(!connector.reads_uploads() && !is_loaded && url.is_some_and(|url| url != own))
}

/// A pack has a number after its table's name if another pack had that name.
fn is_named_after(pack: &Pack, table: &str) -> bool {
    let numbered = pack.name().rsplit_once('_').filter(|_| pack.roots().count() == 1);
    pack.name() == table || numbered.is_some_and(|(own, n)| own == table && n.parse::<u8>().is_ok())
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
    let own = pack.entities().iter().filter(|entity| entity.name() == table.subject);
    Ok(own.flat_map(Entity::fields).map(|def| (def.name.clone(), def.kind)).collect())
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
        let mut to = Self { name: name.to_owned(), ..Self::default() };
        let record = {
            let view = lake.services.catalog.view();
            to.connector =
                view.connector_by_name(lake.tenant, name)?.filter(|c| deleted_at(c).is_none());
            let Some(table) = view.table_by_name(lake.tenant, Layer::Silver, name)? else {
                return Ok(to);
            };
            let is_taken = match &to.connector {
                Some(own) if is_chosen => is_source(&view, &table, own, input)?,
                _ => false,
            };
            if is_taken {
                let own = to.connector_name.insert(format!("{name}-loads"));
                to.connector =
                    view.connector_by_name(lake.tenant, own)?.filter(|c| deleted_at(c).is_none());
            } else if to.connector.is_none() {
                let all = view.scan::<Connectors>(&lake.tenant)?.into_iter().map(|(_, c)| c);
                let own = all.filter(|c| c.name == name && deleted_at(c) > Some(table.created_at));
                to.connector = own.filter(|c| c.kind == "files").max_by_key(deleted_at);
            }
            for operation in view.operations(table.id) {
                if let Operation { state: OperationState::Committed, row_keys: Some(own), .. } =
                    operation?
                {
                    to.last_row_keys = Some(own);
                    break;
                }
            }
            to.is_blank = transaction::is_blank(&view, &table)?;
            let record = table.pack.as_ref().map(|hash| view.get::<Packs>(hash)).transpose()?;
            to.table = Some(table);
            record.flatten().ok_or_else(|| invalid(format!("table {name} cannot receive files")))?
        };
        let pack = lake.pack(&record.hash)?;
        if !is_named_after(&pack, name) {
            let accepts_files = pack.entities_for(name).map(Entity::table).eq([name]);
            if !(accepts_files && is_chosen) {
                let remedy =
                    accepts_files.then(|| format!(", or pass --name {name} to load into it"));
                return Err(invalid(format!(
                    "table {name} belongs to pack {}; choose another table with --name{}",
                    pack.name(),
                    remedy.unwrap_or_default()
                )));
            }
            to.other_pack = Some(record.name);
        }
        let files = record.files.into_iter().map(|file| (file.path, file.content)).collect();
        to.stored = Some(Stored::new(files, name, to.row_keys())?);
        Ok(to)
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

    /// Finds the records that the entries of `loads` do not describe.
    pub fn find_unlisted(&mut self, lake: &Lake) -> Result<(), Error> {
        let view = lake.services.catalog.view();
        let (Some(table), Some(connector)) = (&self.table, &self.connector) else { return Ok(()) };
        let own = view.records_of(table, connector.id)?.without(&view.withdrawn_from(table)?);
        let without = |loads: &[Operation]| {
            loads.iter().fold(own.clone(), |rest, load| rest.without(&load.records))
        };
        let end = |records: &RecordSet| {
            let mut shards = records.shards().iter().rev();
            shards.find_map(|(shard, offsets)| Some((*shard, offsets.ranges().last()?.end)))
        };
        let last_unlogged = end(&without(&self.loads));
        let is_outdated = |load: &Operation| {
            !load.records.is_empty() && end(&load.records) < last_unlogged
                || load.files.iter().any(|file| file.name.is_empty())
        };
        self.outdated = self.loads.iter().rposition(is_outdated).map_or(0, |at| at + 1);
        self.unlisted = without(&self.loads[self.outdated..]);
        Ok(())
    }

    /// Returns what a user has chosen that new files mean.
    pub fn disposition(&self) -> Option<Disposition> {
        let stored = self.table.as_ref().filter(|_| self.slice.is_none());
        self.chosen.or(stored.and_then(|table| table.disposition))
    }

    /// Returns the table's current record, and the slice of this load in it.
    pub fn resolve_slice(&self, lake: &Lake) -> Result<(Table, Option<Slice>), Error> {
        let table =
            lake.services.catalog.view().table_by_name(lake.tenant, Layer::Silver, &self.name)?;
        let table = table.ok_or_else(|| invalid(format!("table {} does not exist", self.name)))?;
        let slice = match &self.slice {
            Some(Sliced::ByName(column)) => Some(transaction::slices::by_column(&table, column)?),
            Some(Sliced::By(slice)) => Some(*slice),
            None => None,
        };
        Ok((table, slice))
    }

    /// Returns how the table takes files whose rows have this identity.
    pub fn policy(&self, entity: &Entity, rows: Identity) -> Policy {
        intake::policy(entity, rows.is_keyed(), self.disposition())
    }

    /// Sets `ledger`.
    pub async fn read_ledger(&mut self, lake: &Lake) -> Result<(), Error> {
        let (Some(table), Some(stored)) = (&self.table, &self.stored) else { return Ok(()) };
        let connector =
            self.connector.clone().unwrap_or_else(|| lake.unsaved_connector(&Value::Null));
        let stream = stream(&stored.entity, None);
        let scope = lake.services.catalog.view().load_scope(&connector, stream)?;
        self.ledger = Arc::new(intake::ledger(&lake.services, table, stream, &scope).await?);
        Ok(())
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
        let own = settings["url"].as_str().unwrap_or("another source");
        if connector.kind == "files" && url.map_or(own.starts_with("upload:"), |url| url == own) {
            return Ok(());
        }
        Err(invalid(format!(
            "connector {0} already reads {own}; choose another table name with --name, or run \
             `lakewright connector delete {0}`",
            self.name
        )))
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
        let (view, name) = (lake.services.catalog.view(), &self.name);
        for shard in shards(&view, lake.tenant, std::slice::from_ref(name))? {
            let reader = view.get::<Connectors>(&(lake.tenant, shard.connector_id))?;
            if reader.is_some_and(|c| c.name.starts_with("demo-") && deleted_at(&c).is_none()) {
                return Err(invalid(format!(
                    "stream {name} would include the sample records of `lakewright demo`; choose \
                     another table with --name"
                )));
            }
        }
        Stored::new(bind(&view, lake.tenant, name, files)?, name, None)
    }

    /// Runs the query of a check. A check that cannot run refuses the load.
    #[boxed]
    pub async fn check(&self, lake: &Lake, sql: &str) -> Result<Vec<Vec<String>>, Error> {
        lake.host.query(sql).await.map_err(|e| {
            let why = format!("the files cannot be compared with {}: {e}", self.name);
            let (code, hint) = match crate::is_lost(&e) {
                true => (
                    lakewright_proto::ErrorCode::DataLoss,
                    "; pass --key COLUMNS if the key was guessed, or --replace",
                ),
                false => (e.code, ""),
            };
            Error::new(code, format!("nothing was loaded, because {why}{hint}"))
        })
    }

    /// Returns the last type other than text that each column had before some load.
    pub fn earlier_types(&self, lake: &Lake) -> Result<HashMap<String, FieldType>, Error> {
        let (mut hashes, mut types) = (Vec::<String>::new(), HashMap::new());
        let Some(table) = &self.table else { return Ok(types) };
        {
            let view = lake.services.catalog.view();
            for operation in view.operations(table.id) {
                let Operation { state, pack_before, pack_after, .. } = operation?;
                if state == OperationState::Committed && pack_before != pack_after {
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
            let (old, mut new) = (fields(old)?, fields(new)?);
            new.retain(|now| old.iter().any(|was| was.0 == now.0 && was.1 != now.1));
            columns.extend(new.into_iter().filter(|now| current.contains(now)).map(|now| now.0));
        }
        Ok(columns)
    }
}
