//! Finds the rows of a Silver table that have equal keys, and merges them on request.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::packs::tables::shards;
use lakewright_actors::pipeline::keys::uses_source_keys;
use lakewright_actors::transaction::{Transaction, preview};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Connectors, Packs, Tables, Tenants};
use lakewright_catalog::reads::lake::scopes::{Feed, source_scope};
use lakewright_catalog::records::{Alert, Connector, OperationKind, Table, Tenant};
use lakewright_proto::{
    Advise as _, ConnectorId, Error, ErrorCode, Layer, Step, TableId, boxed, quote,
};
use lakewright_server::auth::{Action, authorize};
use lakewright_storage::pack::{Entity, FieldSource, FieldType, KeyOrigin, KeyRepair, Path};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;

use super::packs::PackHandler;
use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::follow::{StreamItem, failure};
use crate::sql::Columns;
use crate::succession::{deleted_at, is_predecessor};

/// A larger table is not grouped by its key columns if its key index implies the result.
const MAX_CROSS_CHECKED: u64 = 1_000_000;
/// The maximum appended files in one repair.
const MAX_FILES: usize = 10_000;
/// The interval between searches for tables that have gained duplicates.
const WATCH_INTERVAL: Duration = Duration::from_secs(10);
/// The minimum interval between two checks of one table.
const RECHECK: Duration = Duration::from_secs(3_600);

/// A table's last check.
#[derive(Clone, Copy)]
struct LastCheck {
    at: Instant,
    rows: u64,
    duplicates: u64,
}

type Checked = HashMap<TableId, LastCheck>;

/// The state of a table's keys.
#[derive(Default)]
pub(super) struct KeyReport {
    /// Rows that repeat the key of another row.
    pub duplicates: u64,
    /// Whether the table compares a typed key as text.
    pub compares_spelling: bool,
    example: String,
    /// The repair, if one would change how records are identified.
    repair: Option<KeyRepair>,
}

impl KeyReport {
    pub fn fault(&self, table: &str) -> Option<String> {
        (self.duplicates > 0).then(|| {
            format!(
                "the key is not unique (duplicate rows: {}, such as {})",
                self.duplicates, self.example
            )
            .advise("; run `{}` to keep the newest row of each key", [Step::RepairTable.on(table)])
            .text
        })
    }
}

/// Maps the scope of each deleted files connector to that of a successor that did not inherit it.
fn lost_scopes(all: &[Connector]) -> BTreeMap<String, String> {
    let is_default = |c: &&Connector| all.iter().any(|of| of.id.to_string() == c.key_scope());
    let candidates: Vec<_> = all.iter().filter(|c| c.kind == "files").filter(is_default).collect();
    let successor = |old: &&Connector| {
        let later = candidates.iter().filter(|new| is_predecessor(old, new));
        let from = old.key_scope();
        let to = later.max_by_key(|new| new.created_at)?.key_scope();
        let is_used = all.iter().any(|c| deleted_at(c).is_none() && c.key_scope() == from);
        (from != to && !is_used).then_some((from, to))
    };
    candidates.iter().filter_map(successor).collect()
}

/// Returns the scope of the connector that has replaced the deleted ones of another scope.
fn successor_scope(all: &[Connector], scope: &str) -> Result<String, Error> {
    let (old, others): (Vec<_>, Vec<_>) = all.iter().partition(|c| c.key_scope() == scope);
    let is_free = old.iter().all(|old| deleted_at(old).is_some());
    let successor = others.into_iter().find(|new| {
        is_free && deleted_at(new).is_none() && old.iter().any(|old| is_predecessor(old, new))
    });
    successor.map(Connector::key_scope).ok_or_else(|| {
        let message =
            format!("no deleted connector with the scope {scope:?} has a successor in this table");
        Error::new(ErrorCode::InvalidArgument, message)
    })
}

/// Maps the scopes in which loads are separate from a stream's connector to that connector's.
fn load_scopes(feeds: &[Feed]) -> Vec<(String, String)> {
    let Some(to) = source_scope(feeds) else { return Vec::new() };
    let is_separate = |scope: &String| {
        scope.parse::<ConnectorId>().is_ok()
            && feeds.iter().all(|of| of.is_loaded() || of.scope() != *scope)
    };
    feeds.iter().map(Feed::scope).filter(is_separate).map(|from| (from, to.clone())).collect()
}

/// Returns the condition for the rows of some connectors.
fn written_by(all: &[Feed], wanted: impl Fn(&Connector) -> bool) -> String {
    let shards: Vec<_> =
        all.iter().filter(|of| wanted(&of.connector)).map(|of| of.shard.id.0.to_string()).collect();
    match shards.is_empty() {
        true => "false".to_owned(),
        false => format!("_address_shard IN ({})", shards.join(", ")),
    }
}

/// Returns the SQL for each part of the key, or for the stored key if a part has no column.
fn key_columns(entity: &Entity) -> Vec<String> {
    let column = |path: &Path| {
        let def = entity.key_column(path)?;
        let is_same =
            matches!(&def.source, FieldSource::Path(source_path, _) if source_path == path);
        (is_same && def.name == def.display_name()).then(|| match def.kind {
            FieldType::Text => format!("nullif(trim(\"{}\"), '')", def.name),
            _ => format!("\"{}\"", def.name),
        })
    };
    let columns: Option<Vec<String>> = entity.key_paths().map(column).collect();
    columns.unwrap_or_else(|| vec!["_source_key".to_owned()])
}

/// Finds and repairs keys that do not identify records.
#[derive(Clone)]
pub struct UniqueKeyHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) packs: Arc<PackHandler>,
}

impl UniqueKeyHandler {
    fn connectors_that_feed(&self, table: &Table) -> Result<Vec<Connector>, Error> {
        let view = self.base.services().catalog.view();
        let shards = shards(&view, table.tenant_id, &table.streams)?;
        let all = view.scan::<Connectors>(&table.tenant_id)?.into_iter().map(|(_, c)| c);
        Ok(all.filter(|c| shards.iter().any(|shard| shard.connector_id == c.id)).collect())
    }

    /// Raises an alert when a table that compares its key as text gains duplicates.
    #[boxed]
    pub async fn watch_keys(self: Arc<Self>) {
        let catalog = &self.base.services().catalog;
        let mut checked = Checked::new();
        let started = catalog.view().all::<Tables>().unwrap_or_default();
        // Only tables that are written are worth a scan.
        let versions: HashMap<TableId, u64> = started
            .into_iter()
            .filter(|(_, t)| t.layer == Layer::Silver && t.buckets > 0 && t.key_types.is_none())
            .map(|(_, table)| (table.id, table.version))
            .collect();
        let watch = async {
            loop {
                tokio::time::sleep(WATCH_INTERVAL).await;
                for (id, version) in &versions {
                    let table = catalog.view().table(*id).ok();
                    let Some(table) = table.filter(|now| now.version != *version) else { continue };
                    if let Err(e) = Box::pin(self.report_duplicates(&table, &mut checked)).await {
                        tracing::warn!(table = table.name, error = %e, "failed to check the key");
                    }
                }
            }
        };
        self.base.services().stop_fetching.run_until_cancelled(Box::pin(watch)).await;
    }

    async fn report_duplicates(&self, table: &Table, checked: &mut Checked) -> Result<(), Error> {
        let services = self.base.services();
        let last = checked.get(&table.id).copied();
        let is_due =
            last.is_none_or(|last| last.rows != table.rows && last.at.elapsed() >= RECHECK);
        if !is_due || !services.is_home(table.tenant_id) {
            return Ok(());
        }
        // A check before a load's rows have arrived would postpone their check by an hour.
        if services.catalog.view().transaction_on(table.tenant_id, &table.name)?.is_some() {
            return Ok(());
        }
        // A check that fails is repeated after the same interval.
        let last_duplicates = last.map_or(0, |last| last.duplicates);
        checked.insert(
            table.id,
            LastCheck { at: Instant::now(), rows: 0, duplicates: last_duplicates },
        );
        let tenant = services.catalog.view().get::<Tenants>(&table.tenant_id)?;
        let Some((tenant, pack)) = tenant.zip(self.base.defining_pack(table)?) else {
            return Ok(());
        };
        let sources = self.connectors_that_feed(table)?;
        let is_exposed = pack.pack.entities().iter().any(|entity| {
            entity.table() == table.name
                && entity.compares_spelling(None)
                && !sources.iter().all(|source| uses_source_keys(source, entity))
        });
        if !is_exposed {
            return Ok(());
        }
        let count = self.check_keys(&tenant, table).await?.duplicates;
        let name = &table.name;
        if count > last_duplicates {
            let message = format!("{count} rows of {name} repeat the key of another row").advise(
                "; run `{}` to merge them and to compare keys by value",
                [Step::RepairTable.on(name)],
            );
            let alert = Alert::new(tenant.id, "key_duplicated", name.as_str(), message);
            services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
        }
        checked.insert(
            table.id,
            LastCheck { at: Instant::now(), rows: table.rows, duplicates: count },
        );
        Ok(())
    }

    /// Compares the typed keys of a table's rows.
    pub(super) async fn check_keys(
        &self,
        tenant: &Tenant,
        table: &Table,
    ) -> Result<KeyReport, Error> {
        Box::pin(self.compare_keys(tenant, table, "")).await
    }

    /// Compares them as if the scope `merged`, unless it is empty, were that of its successor.
    async fn compare_keys(
        &self,
        tenant: &Tenant,
        table: &Table,
        merged: &str,
    ) -> Result<KeyReport, Error> {
        let services = self.base.services();
        let mut report = KeyReport::default();
        let Some(hash) = &table.pack else { return Ok(report) };
        let pack = services.packs.pack(&services.catalog, hash);
        let pack = pack.map_err(|e| failure("verification", e))?;
        let entity = pack.roots().find(|e| e.table() == table.name && !e.is_per_record());
        let Some(entity) = entity else { return Ok(report) };
        let connectors = self.connectors_that_feed(table)?;
        let columns = key_columns(entity);
        let from = format!(
            "FROM silver.\"{}\" WHERE {} IS NOT NULL",
            table.name,
            columns.join(" IS NOT NULL AND ")
        );
        // A position replaces the key on purpose, unless the key was declared for `load`.
        let by_position =
            format!("(_source_key ~ '#[0-9]+$' AND _source_key <> CAST({} AS text))", columns[0]);
        let is_declared = entity.key_origin() == KeyOrigin::Declared;
        let mut feeds = Vec::new();
        let mut loaded = Vec::new();
        for stream in &table.streams {
            let stream_feeds = services.catalog.view().feeds(table.tenant_id, stream)?;
            loaded.extend(load_scopes(&stream_feeds));
            feeds.extend(stream_feeds);
        }
        // A database guarantees its own keys, but not those of a load.
        let has_loads = feeds.iter().any(Feed::is_loaded);
        let appended = written_by(&feeds, |c| is_declared && c.reads_uploads());
        let compared = format!(
            "{from} AND NOT ({}) AND (NOT {by_position} OR {appended})",
            written_by(&feeds, |c| !has_loads && uses_source_keys(c, entity))
        );

        let first = entity.first_key_types(table.key_types.as_deref());
        let unrepaired = || KeyRepair {
            types: first.unwrap_or(entity.key_types()).to_vec(),
            ..Default::default()
        };
        let before = entity.key_repair().cloned().unwrap_or_else(unrepaired);
        let mut repair = before.clone();
        repair.scopes.extend(lost_scopes(&connectors));
        repair.scopes.extend(loaded);
        if !merged.is_empty() {
            let successor = successor_scope(&connectors, merged)?;
            repair
                .scopes
                .values_mut()
                .filter(|to| to.as_str() == merged)
                .for_each(|to| to.clone_from(&successor));
            repair.scopes.remove(&successor);
            repair.scopes.insert(merged.to_owned(), successor);
        }
        if is_declared {
            let sql = format!(
                "SELECT DISTINCT regexp_replace(_source_key, '#[0-9]+$', '') AS name {from} AND \
                 {by_position} AND {appended} LIMIT {MAX_FILES}"
            );
            for batch in self.base.rows(tenant, &sql).await? {
                for row in 0..batch.num_rows() {
                    repair.files.insert(Columns(&batch).text("name", row)?);
                }
            }
        }
        let is_text = entity.compares_spelling(table.key_types.as_deref());
        if !is_text && repair == before && table.rows > MAX_CROSS_CHECKED {
            return Ok(report);
        }

        let moved = |(old, new): (&String, &String)| {
            format!("WHEN {} THEN {} ", quote::literal(old), quote::literal(new))
        };
        let scope = match repair.scopes.iter().map(moved).collect::<String>() {
            none if none.is_empty() => "_key_scope".to_owned(),
            cases => format!("CASE _key_scope {cases}ELSE _key_scope END"),
        };
        let parts: Vec<_> = (0..columns.len()).map(|at| format!("k{at}")).collect();
        let named: Vec<_> =
            columns.iter().zip(&parts).map(|(c, k)| format!("{c} AS {k}")).collect();
        let shown: Vec<_> = parts.iter().map(|part| format!("CAST({part} AS text)")).collect();
        let sql = format!(
            "SELECT count(*) AS found, CAST(sum(n - 1) AS bigint) AS duplicates, \
             min(CASE WHEN n > 1 THEN {shown} END) AS example FROM (SELECT {parts}, count(*) AS n \
             FROM (SELECT {scope} AS s, {named} {compared}) AS r GROUP BY s, {parts}) AS g",
            shown = shown.join(" || ', ' || "),
            parts = parts.join(", "),
            named = named.join(", "),
        );
        let mut has_keys = false;
        for batch in self.base.rows(tenant, &sql).await?.iter().filter(|batch| batch.num_rows() > 0)
        {
            has_keys = Columns(batch).number("found", 0)? > 0;
            report.duplicates = Columns(batch).number("duplicates", 0)? as u64;
            report.example = format!("key ({})", Columns(batch).text("example", 0)?);
        }
        report.compares_spelling = is_text && has_keys;
        report.repair = (has_keys && (is_text || repair != before)).then_some(repair);
        Ok(report)
    }

    pub(crate) async fn repair_table(
        &self,
        request: Request<pb::RepairTableRequest>,
    ) -> Result<ReceiverStream<StreamItem<pb::RepairTableResponse>>, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        authorize(&caller.principal, Action::ManagePacks, caller.tenant.id)?;
        let table = self.base.table(caller.tenant.id, &request.get_ref().table)?;
        if table.buckets == 0 {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "only Silver tables have keys to repair",
            ));
        }
        let merged = request.into_inner().merge_scope;
        let (sender, result) = mpsc::channel(1);
        let handler = self.clone();
        self.base.services().work.spawn(async move {
            let outcome = Box::pin(handler.repair_keys(&caller, &table, &merged)).await;
            // The caller may have disconnected.
            let _ = sender.send(outcome.map_err(Into::into)).await;
        });
        Ok(ReceiverStream::new(result))
    }

    async fn repair_keys(
        &self,
        caller: &Caller,
        table: &Table,
        merged: &str,
    ) -> Result<pb::RepairTableResponse, Error> {
        let services = self.base.services();
        let by = &caller.principal.email;
        let name = &table.name;
        // The transaction waits for the repair of the files.
        lakewright_actors::repair::reopen(services, by, table, false).await?;
        lakewright_actors::repair::examine(services, table.id).await?;
        let kind = OperationKind::Alter;
        let summary = "repair the key".to_owned();
        let tx = Transaction::begin(services, by, table.tenant_id, name, kind, summary).await?;
        let table = services.catalog.view().table(table.id)?;
        let report = self.compare_keys(&caller.tenant, &table, merged).await?;
        let Some(repair) = report.repair else {
            tx.finish().await?;
            if report.duplicates == 0 {
                return Ok(pb::RepairTableResponse::default());
            }
            let message = format!(
                "cannot repair {name}: the rows with {} have different keys in the source; give \
                 the key columns a type that distinguishes them, such as string",
                report.example
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        };
        let files = self.with_repair(&table, repair)?;
        let pack = self.packs.store_pack(caller, files.clone(), Some(name), true).await?;
        // An old delete of one spelling could otherwise remove the row of another.
        let effect = preview(services, &table, &Arc::new(pack.pack.clone())).await?;
        let rows = effect.inserted + effect.updated + effect.unchanged;
        let keys = table.rows.saturating_sub(report.duplicates);
        if rows != keys {
            tx.finish().await?;
            let message = format!(
                "cannot repair {name}: it has {keys} distinct keys, but a rebuild would give {rows} \
                 rows; pause its connectors or load it again with --replace, then retry"
            );
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        self.packs.store_pack(caller, files, Some(name), false).await?;
        tx.alter(pack.pack.hash(), Vec::new()).await?;
        Ok(pb::RepairTableResponse { repaired: true, merged_rows: report.duplicates })
    }

    /// Returns the files of a table's pack with a repair of the runs so far.
    fn with_repair(
        &self,
        table: &Table,
        repair: KeyRepair,
    ) -> Result<Vec<(String, Vec<u8>)>, Error> {
        let view = self.base.services().catalog.view();
        let pack = view.get::<Packs>(&table.pack.clone().unwrap_or_default())?;
        let pack = pack.ok_or_else(|| not_found(format_args!("the pack of {}", table.name)))?;
        let mut files: Vec<_> = pack.files.into_iter().map(|f| (f.path, f.content)).collect();
        let last_scan = view.cluster()?.map_or(0, |cluster| cluster.last_scan);
        KeyRepair { last_scan, ..repair }.write(&table.subject, &mut files)?;
        Ok(files)
    }
}
