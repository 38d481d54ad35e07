//! Traces a Silver row to its source record, run, rule results, column definitions and history.

pub(crate) mod gold;
mod granted;
pub(crate) mod lookup;
mod metric;
mod query;
mod sources;

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_array::RecordBatch;
use lakewright_actors::pipeline::bronze::plain_format;
use lakewright_actors::supervision::merge::from_bronze::{bronze_files, rows};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Packs, Shards};
use lakewright_catalog::records::{Privilege, Table};
use lakewright_connector::delivery::names::uploaded_name;
use lakewright_proto::{
    Advise as _, Error, ErrorCode, Layer, RecordAddress, ShardId, Step, TenantId, quote,
};
use lakewright_query::QuerySession;
use lakewright_server::auth::Action;
use lakewright_storage::nearest::nearest;
use lakewright_storage::pack::definition;
use serde_json::value::RawValue;
use tonic::Request;

use super::marts::MartHandler;
use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::convert;
use crate::sql::{Columns, equals, filter};

/// Maximum payload bytes returned.
const MAX_PAYLOAD: usize = 1 << 20;
/// Default number of history or contributing rows.
const LIMIT: u32 = 100;
/// Maximum number of history or contributing rows.
const MAX_LIMIT: u32 = 10_000;

fn row_limit(requested: u32) -> u32 {
    match requested {
        0 => LIMIT,
        n => n.min(MAX_LIMIT),
    }
}

/// Handles the calls that explain values and walk lineage.
#[derive(Clone)]
pub(crate) struct ExplainHandler {
    pub base: Arc<Base>,
    pub marts: Arc<MartHandler>,
}

impl ExplainHandler {
    pub(crate) async fn explain(
        &self,
        request: Request<pb::ExplainRequest>,
    ) -> Result<pb::ExplainResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::TraceValues)?;
        let reader = self.base.session_of(&caller, None)?;
        let mut explanation =
            Box::pin(self.explain_stored(&caller, &reader, request.into_inner())).await?;
        if let Some(mart) = &mut explanation.mart {
            super::marts::withhold_causes(&caller, mart);
        }
        Ok(granted::granted(&reader, explanation))
    }

    /// Checks the reader's privilege on the subject, and traces it without restrictions.
    async fn explain_stored(
        &self,
        caller: &Caller,
        reader: &QuerySession,
        mut r: pb::ExplainRequest,
    ) -> Result<pb::ExplainResponse, Error> {
        r.limit = row_limit(r.limit);
        if let Some(model) = r.table.strip_prefix("metrics.") {
            let metric = r.column.strip_suffix(lakewright_metrics::MISSING).unwrap_or(&r.column);
            reader.require_for_metric(Privilege::Trace, &format!("{model}.{metric}"))?;
            return Box::pin(self.explain_metric(reader, model, &r)).await;
        }
        let table = match reader.rights().is_some() {
            // The reason why a mart is not built can quote a row.
            true => self
                .base
                .table(caller.tenant.id, r.table.strip_suffix("__days").unwrap_or(&r.table))?,
            false => self.marts.built_table(caller.tenant.id, &r.table).await?,
        };
        reader.require_trace(table.layer, &table.name)?;
        match table.layer {
            Layer::Silver => self.explain_silver(caller.tenant.id, &table, &r).await,
            // Each chunk or vector derives from one Silver row.
            Layer::Platinum if self.marts.mart(caller.tenant.id, &table.name).is_err() => {
                if table.subject.starts_with("gold.") {
                    let why =
                        format!("{0} indexes {1}; explain a row of {1}", table.name, table.subject);
                    return Err(Error::new(ErrorCode::InvalidArgument, why));
                }
                let rows =
                    self.base.table(caller.tenant.id, &format!("silver.{}", table.subject))?;
                reader.require_trace(rows.layer, &rows.name)?;
                self.explain_silver(caller.tenant.id, &rows, &r).await
            }
            Layer::Gold | Layer::Platinum => {
                Box::pin(self.explain_gold(caller.tenant.id, &table, &r)).await
            }
            other => Err(Error::new(
                ErrorCode::InvalidArgument,
                format!(
                    "cannot explain {other}.{}; only Silver, Gold and Platinum tables are \
                     supported",
                    table.name
                ),
            )),
        }
    }

    async fn explain_silver(
        &self,
        tenant: TenantId,
        table: &Table,
        r: &pb::ExplainRequest,
    ) -> Result<pb::ExplainResponse, Error> {
        let session = self.base.engine().session(tenant, None)?;
        let [key] = r.key.as_slice() else {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "identify a Silver row with exactly one key, its `_source_key`",
            ));
        };
        let columns = all_columns(&session, table)?;
        require_column(table, &columns, &r.column)?;
        let place = filter([equals("_source_key", key), equals("_key_scope", &r.scope)]);
        let sql = format!(
            "SELECT {} FROM silver.{} {place} LIMIT 2",
            list(&columns),
            quote::identifier(&table.name)
        );
        let matching_rows = one_batch(session.collect(&sql).await?)?;
        let row = match matching_rows.num_rows() {
            0 => {
                return Err(not_found(format_args!(
                    "a row of silver.{} with the key {key:?}",
                    table.name
                )));
            }
            1 => matching_rows,
            _ => {
                let scopes: Vec<String> = (0..2)
                    .map(|i| Columns(&matching_rows).text("_key_scope", i))
                    .collect::<Result<_, _>>()?;
                let message = format!(
                    "key {key:?} exists in several scopes, including {}",
                    scopes.join(" and ")
                )
                .advise("; select one with {}", [Step::ChooseScope]);
                return Err(Error::new(ErrorCode::InvalidArgument, message));
            }
        };
        let c = Columns(&row);
        let address = RecordAddress {
            shard: ShardId(c.number("_address_shard", 0)? as u64),
            offset: c.number("_address_offset", 0)? as u64,
        };
        let origin = self.origin(tenant, address, &c).await?;
        let verdict = self.verdict(&session, table, address, &c).await?;
        let (history, truncated) = self.history(&session, table, r, &c).await?;
        let contributing_json = self.lookup_chain(tenant, &session, table, &c, &r.column).await?;
        let pack = c.text("_pack", 0)?;
        Ok(pb::ExplainResponse {
            table: format!("silver.{}", table.name),
            row_json: text(json(&row)?.first())?,
            column: r.column.clone(),
            value_json: cell(&row, &r.column)?,
            made_by: self.made_by(&pack, table, &r.column)?,
            origin: Some(origin),
            verdict: Some(verdict),
            history,
            contributing_json,
            truncated,
            ..pb::ExplainResponse::default()
        })
    }

    async fn origin(
        &self,
        tenant: TenantId,
        address: RecordAddress,
        row: &Columns<'_>,
    ) -> Result<pb::RecordOrigin, Error> {
        let record = self.source_record(tenant, address).await?;
        Ok(pb::RecordOrigin {
            run_id: row.text("_run_id", 0)?,
            pack: row.text("_pack", 0)?,
            version: row.number("_version", 0)?,
            bronze_commit: row.number("_commit_seq", 0)? as u64,
            ingested_at: Some(convert::time(row.time("_ingested_at", 0)?)),
            ..record
        })
    }

    /// Reads a record from Bronze.
    pub(crate) async fn source_record(
        &self,
        tenant: TenantId,
        address: RecordAddress,
    ) -> Result<pb::RecordOrigin, Error> {
        let services = self.base.services();
        let mut out =
            pb::RecordOrigin { address: address.to_string(), ..pb::RecordOrigin::default() };
        let is_upload;
        let shard = {
            let view = services.catalog.view();
            let shard = view.get::<Shards>(&address.shard).map_err(Error::from)?;
            let shard = shard
                .filter(|s| s.tenant_id == tenant)
                .ok_or_else(|| not_found(format_args!("shard {}", address.shard)))?;
            let connector =
                view.get::<Connectors>(&(tenant, shard.connector_id)).map_err(Error::from)?;
            is_upload = connector.as_ref().is_some_and(|connector| connector.reads_uploads());
            out.connector = connector.map(|c| c.name).unwrap_or_default();
            out.stream = shard.stream.clone();
            if let Some(commit) = view.find_commit(address).map_err(Error::from)? {
                out.run_id = commit.run.to_string();
                out.bronze_commit = commit.seq.0;
                out.ingested_at = Some(convert::time(commit.committed_at));
                out.pack = commit.pack;
            }
            shard
        };
        let range = [(address.offset, 1)];
        let failed = |e: lakewright_actors::error::WorkError| {
            Error::new(ErrorCode::Unavailable, e.to_string())
        };
        for file in bronze_files(services, &shard, &range).await.map_err(failed)? {
            for batch in rows(services, &file, &range).await.map_err(failed)? {
                if batch.num_rows() == 0 {
                    continue;
                }
                let c = Columns(&batch);
                let payload = c.bytes("payload", 0)?;
                out.location = c.text("_location", 0)?;
                if let Some((file, _)) = out.location.rsplit_once('@').filter(|_| is_upload) {
                    out.uploaded_file = uploaded_name(file);
                }
                out.request_id = c.text("_request_id", 0)?;
                out.payload_format = plain_format(&c.text("_payload_format", 0)?).to_owned();
                out.payload_bytes = payload.len() as u64;
                out.payload = payload.into_iter().take(MAX_PAYLOAD).collect();
                return Ok(out);
            }
        }
        let notice = services.catalog.view().expiry_notice(address)?;
        out.expired =
            notice.unwrap_or_else(|| format!("source record {address} is no longer stored"));
        Ok(out)
    }

    async fn verdict(
        &self,
        session: &QuerySession,
        table: &Table,
        address: RecordAddress,
        row: &Columns<'_>,
    ) -> Result<pb::RecordVerdict, Error> {
        let sql = format!(
            "SELECT is_valid, failed_rules, warnings FROM system.data_quality_results WHERE address_shard = {} AND address_offset = {} AND entity = {} LIMIT 1",
            address.shard,
            address.offset,
            quote::literal(&table.subject)
        );
        let batches = session.collect(&sql).await?;
        let flags = row.texts("_flags", 0)?;
        let Some(batch) = batches.iter().find(|b| b.num_rows() > 0) else {
            return Ok(pb::RecordVerdict { is_valid: true, flags, ..pb::RecordVerdict::default() });
        };
        let c = Columns(batch);
        Ok(pb::RecordVerdict {
            is_valid: c.flag("is_valid", 0)?,
            failed_rules: c.texts("failed_rules", 0)?,
            warnings: c.texts("warnings", 0)?,
            flags,
        })
    }

    /// Returns the row's changes, oldest first. For a cell, returns only changes to its value.
    async fn history(
        &self,
        session: &QuerySession,
        table: &Table,
        r: &pb::ExplainRequest,
        row: &Columns<'_>,
    ) -> Result<(Vec<pb::RowChange>, bool), Error> {
        let changes = session.table_schema(Layer::Silver, &format!("{}__changes", table.name))?;
        let kept: Vec<String> = changes
            .fields()
            .iter()
            .map(|f| f.name().clone())
            .filter(|c| !c.starts_with('_'))
            .collect();
        let shown = if r.column.is_empty() {
            list(&kept)
        } else if !kept.contains(&r.column) {
            // The change table omits raw payloads, which are in Bronze.
            return Ok((Vec::new(), false));
        } else {
            quote::identifier(&r.column)
        };
        let place = filter([
            equals("_source_key", &row.text("_source_key", 0)?),
            equals("_key_scope", &row.text("_key_scope", 0)?),
        ]);
        let sql = format!(
            "SELECT _change, _change_commit, _changed_at, {shown} FROM silver.{} {place} ORDER BY _change_commit, _changed_at, _version, _change DESC LIMIT {}",
            quote::identifier(&format!("{}__changes", table.name)),
            r.limit + 1
        );
        let mut out: Vec<pb::RowChange> = Vec::new();
        for batch in session.collect(&sql).await? {
            let c = Columns(&batch);
            for (i, mut row) in json(&batch)?.into_iter().enumerate() {
                let value_json = match row.remove(&r.column) {
                    Some(value) => value.get().to_owned(),
                    None => {
                        row.retain(|column, _| !column.starts_with('_'));
                        text(&row)?
                    }
                };
                let change = pb::RowChange {
                    change: c.text("_change", i)?,
                    commit: c.number("_change_commit", i)? as u64,
                    at: Some(convert::time(c.time("_changed_at", i)?)),
                    value_json,
                };
                let is_news = r.column.is_empty()
                    || out.last().is_none_or(|last| last.value_json != change.value_json);
                if is_news {
                    out.push(change);
                }
            }
        }
        let truncated = out.len() > r.limit as usize;
        out.truncate(r.limit as usize);
        Ok((out, truncated))
    }

    /// Returns a column's definition in a pack version, as JSON.
    fn made_by(&self, pack: &str, table: &Table, column: &str) -> Result<String, Error> {
        if column.is_empty() {
            return Ok(String::new());
        }
        let record = self.base.services().catalog.view().get::<Packs>(&pack.to_owned());
        let Some(record) = record.map_err(Error::from)? else {
            return Ok(format!("pack {pack} is no longer stored"));
        };
        let text = record
            .files
            .iter()
            .find(|f| f.path == "entities.yaml")
            .map(|f| f.content.as_slice())
            .unwrap_or_default();
        Ok(definition(text, &table.subject, column).unwrap_or_default())
    }
}

/// Returns all column names, including system columns.
pub(crate) fn all_columns(session: &QuerySession, table: &Table) -> Result<Vec<String>, Error> {
    let schema = session.table_schema(table.layer, &table.name)?;
    Ok(schema.fields().iter().map(|f| f.name().clone()).collect())
}

/// Fails if the table has no such column.
pub(crate) fn require_column(table: &Table, columns: &[String], column: &str) -> Result<(), Error> {
    if column.is_empty() || columns.iter().any(|c| c == column) {
        return Ok(());
    }
    let available = columns.iter().filter(|c| !c.starts_with('_')).map(String::as_str);
    let near = nearest(column, available.clone());
    // Without a close match, list every column so that the user can choose one.
    let hint = match near.is_empty() {
        true => format!("available columns: {}", available.collect::<Vec<_>>().join(", ")),
        false => format!("did you mean {}?", near.join(" or ")),
    };
    let message =
        format!("column {column:?} of {}.{} does not exist; {hint}", table.layer, table.name);
    Err(Error::new(ErrorCode::NotFound, message))
}

pub(crate) fn list(columns: &[String]) -> String {
    columns.iter().map(|c| quote::identifier(c)).collect::<Vec<_>>().join(", ")
}

pub(crate) fn one_batch(batches: Vec<RecordBatch>) -> Result<RecordBatch, Error> {
    let schema = batches
        .first()
        .map(|b| b.schema())
        .unwrap_or_else(|| std::sync::Arc::new(arrow_schema::Schema::empty()));
    arrow::compute::concat_batches(&schema, &batches)
        .map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))
}

/// A row's values by column, kept as raw JSON to preserve decimal precision.
pub(crate) type Cells = BTreeMap<String, Box<RawValue>>;

fn failed(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot convert a row to JSON: {e}"))
}

/// Serializes a value as JSON.
pub(crate) fn text(value: impl serde::Serialize) -> Result<String, Error> {
    serde_json::to_string(&value).map_err(failed)
}

/// Converts rows to JSON with explicit nulls.
pub(crate) fn json(batch: &RecordBatch) -> Result<Vec<Cells>, Error> {
    let mut writer = arrow_json::writer::WriterBuilder::new()
        .with_explicit_nulls(true)
        .with_encoder_factory(std::sync::Arc::new(lakewright_storage::records::AllValues))
        .build::<_, arrow_json::writer::JsonArray>(Vec::new());
    writer.write(batch).and_then(|()| writer.finish()).map_err(failed)?;
    let bytes = writer.into_inner();
    if bytes.is_empty() {
        return Ok(Vec::new());
    }
    serde_json::from_slice(&bytes).map_err(failed)
}

/// Returns one value of the first row as JSON.
pub(crate) fn cell(row: &RecordBatch, column: &str) -> Result<String, Error> {
    if column.is_empty() {
        return Ok(String::new());
    }
    text(json(row)?.first().and_then(|r| r.get(column)))
}
