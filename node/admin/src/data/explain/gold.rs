//! Traces a Gold row to its build and to the rows that contributed to it, on the build's snapshot.

use arrow_array::RecordBatch;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::reads::lake::days::is_build_day;
use lakewright_catalog::records::{GoldBuild, Table};
use lakewright_marts::Status;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, quote};
use lakewright_query::TablePassport;
use lakewright_storage::clock::now_us;
use lakewright_storage::pack::Mart;
use lakewright_storage::table::stored_schema::decode_schema;

use super::{ExplainHandler, all_columns, cell, json, list, one_batch, require_column, text};
use crate::access::not_found;
use crate::data::marts::{day_text, message};

impl ExplainHandler {
    pub(crate) async fn explain_gold(
        &self,
        tenant: TenantId,
        table: &Table,
        r: &pb::ExplainRequest,
    ) -> Result<pb::ExplainResponse, Error> {
        let (build, version) = self.build_of(table, &r.date)?;
        let session = self.base.engine().session(tenant, Some(version))?;
        let (_, mart) = self.base.engine().session_of_build(table, &build, true)?;
        let mut status = if build.is_frozen() {
            let passport =
                TablePassport::read(&self.base.services().catalog.view(), table, now_us())?;
            let is_stale = passport.build.is_some_and(|build| build.stale);
            let pack = String::new();
            let mart = mart.clone();
            let reads = Vec::new();
            Status { pack, mart, last: None, is_stale, error: None, waiting: None, reads }
        } else {
            let pinned = self.marts.mart(tenant, &format!("{}.{}", table.layer, table.name))?;
            self.marts.mart_status(tenant, &pinned).await?
        };
        let columns = all_columns(&session, table)?;
        require_column(table, &columns, &r.column)?;
        let key = key_of(&mart, &r.key)?;
        let mut conditions = vec!["true".to_owned()];
        for (column, value) in &key {
            require_column(table, &columns, column)?;
            conditions.push(condition(column, value));
        }
        let layer = table.layer;
        let day = day_text(build.date);
        let mut from = table.name.clone();
        let mut as_of = String::new();
        // Platinum tables and SQL tables have no `as_of_date`, and a model can have its own.
        let stored = decode_schema(&table.name, &table.schema_ipc)?;
        let has_days = stored.fields().iter().any(|field| is_build_day(field))
            && !session.views()?.has_own_day(&table.name);
        if layer == Layer::Gold && has_days {
            conditions.push(format!("as_of_date = DATE {}", quote::literal(&day)));
            from = format!("{from}__days");
            as_of = format!(" as of {day}");
        }
        let sql = format!(
            "SELECT {} FROM {layer}.{} WHERE {} LIMIT 2",
            list(&columns),
            quote::identifier(&from),
            conditions.join(" AND ")
        );
        let row = one_batch(session.collect(&sql).await?)?;
        if row.num_rows() > 1 && mart.grain.is_empty() {
            let message = format!(
                "several rows of {layer}.{} match; add COLUMN=VALUE for more columns",
                table.name
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        if row.num_rows() != 1 {
            let key = r.key.join(" ");
            return Err(not_found(format_args!(
                "one row of {layer}.{}{as_of} with {key}",
                table.name
            )));
        }
        let key: Vec<usize> =
            key.iter().filter_map(|(column, _)| columns.iter().position(|c| c == column)).collect();
        let key = row.project(&key).map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?;
        let contributions = match self.contributing(table, &build, false, &key, r).await {
            Ok(contributions) => contributions,
            // The snapshot's files may have expired.
            Err(e) => {
                tracing::info!(
                    mart = mart.name,
                    error = e.redacted(),
                    "explaining with the newest snapshot"
                );
                self.contributing(table, &build, true, &key, r).await?
            }
        };
        let made_by = mart.columns.get(&r.column).cloned().unwrap_or_default();
        // An earlier day is never rebuilt.
        if status.last.as_ref().is_some_and(|last| last.date > build.date) {
            status.is_stale = false;
            status.error = None;
        }
        status.pack = build.pack.clone();
        status.mart = mart;
        status.last = Some(build);
        Ok(pb::ExplainResponse {
            table: format!("{layer}.{}", table.name),
            row_json: text(json(&row)?.first())?,
            column: r.column.clone(),
            value_json: cell(&row, &r.column)?,
            made_by,
            mart: Some(message(status)),
            ..contributions
        })
    }

    /// Returns the build for a date, or the latest build, and a catalog version that has its rows.
    fn build_of(&self, table: &Table, date: &str) -> Result<(GoldBuild, u64), Error> {
        let view = self.base.services().catalog.view();
        let builds = view.scan::<GoldBuilds>(&table.id).map_err(Error::from)?;
        let dated_build = if date.is_empty() {
            builds.into_iter().next_back()
        } else {
            builds.into_iter().find(|(_, b)| day_text(b.date) == date)
        };
        let version = view.version()?;
        dated_build.map(|(_, b)| (b, version)).ok_or_else(|| {
            not_found(format_args!(
                "rows of {}.{} as of {}",
                table.layer,
                table.name,
                if date.is_empty() { "any day" } else { date }
            ))
        })
    }

    /// Lists the rows behind the mart's row with this key.
    async fn contributing(
        &self,
        table: &Table,
        build: &GoldBuild,
        is_current: bool,
        key: &RecordBatch,
        r: &pb::ExplainRequest,
    ) -> Result<pb::ExplainResponse, Error> {
        let column = r.column.as_str();
        let limit = r.limit as usize;
        let (session, mart) = self.base.engine().session_of_build(table, build, is_current)?;
        let explanation = match &mart.explain {
            Some(sql) => {
                let planned = session.plan(sql).await?.bind_row(key, &mart.grain)?;
                self.rows_and_sources(&session, planned, (column, None), limit).await?
            }
            None => {
                let planned = session.plan(&mart.sql).await?;
                let traced = session.trace_column(&planned, key, column, limit, true).await?;
                self.sources(&session, traced).await?
            }
        };
        Ok(pb::ExplainResponse { contributing_now: is_current, ..explanation })
    }
}

/// Parses `column=value` pairs, which must cover the grain if the mart has one.
fn key_of(mart: &Mart, key: &[String]) -> Result<Vec<(String, String)>, Error> {
    let is_grain = |pairs: &Vec<(String, String)>| {
        mart.grain.is_empty()
            || pairs.len() == mart.grain.len()
                && mart.grain.iter().all(|column| pairs.iter().any(|(c, _)| c == column))
    };
    pairs(key).filter(is_grain).ok_or_else(|| {
        let columns: Vec<String> = mart.grain.iter().map(|c| format!("{c}=VALUE")).collect();
        let columns =
            if columns.is_empty() { "COLUMN=VALUE".to_owned() } else { columns.join(" ") };
        let message = format!(
            "identify a row of {}.{} with {columns}; use an empty value for null",
            mart.layer, mart.name
        );
        Error::new(ErrorCode::InvalidArgument, message)
    })
}

/// Splits `name=value` arguments.
pub(super) fn pairs(key: &[String]) -> Option<Vec<(String, String)>> {
    key.iter().map(|pair| pair.split_once('=').map(|(c, v)| (c.to_owned(), v.to_owned()))).collect()
}

/// Returns the SQL condition that a column has a value. An empty value means null.
fn condition(column: &str, value: &str) -> String {
    let text = format!("arrow_cast({}, 'Utf8')", quote::identifier(column));
    match value {
        "" => format!("{} IS NULL", quote::identifier(column)),
        // The text of a `char(n)` lacks its padding.
        _ if value.ends_with(' ') => {
            format!("{} = {}", quote::identifier(column), quote::literal(value))
        }
        // A date also matches a timestamp on that day.
        _ if value.parse::<chrono::NaiveDate>().is_ok() => {
            format!("({text} = {0} OR {text} LIKE {0} || 'T%')", quote::literal(value))
        }
        // A timestamp can be written as in JSON or as in SQL.
        _ => format!(
            "{} IN ({text}, CAST({} AS VARCHAR))",
            quote::literal(value),
            quote::identifier(column)
        ),
    }
}
