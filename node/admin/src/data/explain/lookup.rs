//! Traces a lookup column to the rows that supplied its value.

use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, TenantId, quote};
use lakewright_query::QuerySession;
use lakewright_storage::pack::FieldSource;
use serde_json::value::to_raw_value;

use super::{Cells, ExplainHandler, json, text};
use crate::sql::Columns;

impl ExplainHandler {
    /// Returns the lookup's chain of rows as JSON, with the value in the last row. Empty if the
    /// value did not come from a lookup.
    pub(crate) async fn lookup_chain(
        &self,
        tenant: TenantId,
        session: &QuerySession,
        table: &Table,
        row: &Columns<'_>,
        column: &str,
    ) -> Result<Vec<String>, Error> {
        let services = self.base.services();
        let Some(hash) = table.pack.clone() else { return Ok(Vec::new()) };
        let pack = services
            .packs
            .pack(&services.catalog, &hash)
            .map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        let Some(entity) = pack.entities().iter().find(|e| e.name() == table.subject) else {
            return Ok(Vec::new());
        };
        let field = entity.fields().iter().find(|f| f.name == column);
        let Some(FieldSource::Lookup(lookup, source_column)) = field.map(|f| &f.source) else {
            return Ok(Vec::new());
        };
        if entity.of_record(column).is_some_and(|record_field| row.has(&record_field.name, 0)) {
            // The value came from the row's source record.
            return Ok(Vec::new());
        }
        let Some(lookup) = entity.lookups().iter().find(|l| l.name == *lookup) else {
            return Ok(Vec::new());
        };
        let mut columns = Vec::new();
        let mut from = Vec::new();
        let mut places = Vec::new();
        for (i, step) in lookup.steps.iter().enumerate() {
            from.push(format!("silver.{} AS s{i}", quote::identifier(&step.table)));
            columns.push(format!("s{i}._key_scope AS scope{i}, s{i}._source_key AS key{i}"));
            for (other, local_column) in &step.on {
                let other = format!("s{i}.{}", quote::identifier(other));
                places.push(match i.checked_sub(1) {
                    Some(before) => {
                        format!("{other} = s{before}.{}", quote::identifier(local_column))
                    }
                    None => format!("{other} = {}", quote::literal(&row.text(local_column, 0)?)),
                });
            }
        }
        let last = lookup.steps.len().saturating_sub(1);
        columns.push(format!("s{last}.{} AS value", quote::identifier(source_column)));
        let mut order: Vec<String> = lookup
            .latest
            .iter()
            .map(|l| format!("s{last}.{} DESC NULLS LAST", quote::identifier(l)))
            .collect();
        order.extend(
            ["_commit_seq", "_address_offset", "_address_shard"]
                .map(|c| format!("s{last}.{c} DESC")),
        );
        let sql = format!(
            "SELECT {} FROM {} WHERE {} ORDER BY {} LIMIT 1",
            columns.join(", "),
            from.join(", "),
            places.join(" AND "),
            order.join(", ")
        );
        tracing::debug!(%tenant, sql, "explaining a lookup");
        let mut out = Vec::new();
        for batch in session.collect(&sql).await? {
            for mut joined_row in json(&batch)? {
                for (i, step) in lookup.steps.iter().enumerate() {
                    let to_json = |value: &str| {
                        to_raw_value(value)
                            .map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))
                    };
                    let mut step_cells = Cells::from([(
                        "table".to_owned(),
                        to_json(&format!("silver.{}", step.table))?,
                    )]);
                    let mut take = |name: &str, from: &str| {
                        joined_row
                            .remove(from)
                            .and_then(|value| step_cells.insert(name.to_owned(), value))
                    };
                    take("scope", &format!("scope{i}"));
                    take("key", &format!("key{i}"));
                    if i == last {
                        take("value", "value");
                        step_cells.insert("column".to_owned(), to_json(source_column)?);
                    }
                    out.push(text(step_cells)?);
                }
            }
        }
        Ok(out)
    }
}
