//! RPCs that search the audit log and the access log.

use std::sync::Arc;

use chrono::DateTime;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::AuditEntry;
use lakewright_proto::{Error, invalid, quote};
use lakewright_server::auth::Action;
use tonic::Request;

use crate::base::Base;
use crate::convert::time;
use crate::pages::{limit, position, token_at};
use crate::sql::{Columns, Cursor, Sort, equals, filter, rows_after};

/// A page of the audit log ends once its actions have this size.
const AUDIT_PAGE_BYTES: usize = 1 << 20;
/// The entries that one page of a search examines, which are all that a tenant keeps.
const MAX_EXAMINED: usize = 100_000;
/// The entries that a search reads from one view of the catalog.
const SLICE: usize = 256;
const ACCESS_ORDER: &[Sort] = &[Sort::Newest("at"), Sort::Text("id")];

/// Returns whether an entry has all of some lowercase words.
fn mentions(entry: &AuditEntry, words: &[&str]) -> bool {
    let refusal = entry.refusal().map(|why| format!("refused {why}")).unwrap_or_default();
    let text = format!("{} {} {} {refusal}", entry.principal, entry.action, entry.changes);
    let text = text.to_lowercase();
    words.iter().all(|word| text.contains(word))
}

fn access_entry(columns: &Columns<'_>, row: usize) -> Result<pb::AccessLogEntry, Error> {
    let rows = columns.number("rows", row)?.unsigned_abs();
    Ok(pb::AccessLogEntry {
        id: columns.text("id", row)?,
        at: Some(time(columns.time("at", row)?)),
        principal: columns.text("principal", row)?,
        kind: columns.text("kind", row)?,
        outcome: columns.text("outcome", row)?,
        statement: columns.text("statement", row)?,
        tables: columns.texts("tables", row)?,
        rows: columns.has("rows", row).then_some(rows),
        error: columns.text("error", row)?,
        protocol: columns.text("protocol", row)?,
        address: columns.text("address", row)?,
        token_id: columns.text("token_id", row)?,
    })
}

/// Handles the calls on logs and running queries.
#[derive(Clone)]
pub(crate) struct ActivityHandler {
    pub base: Arc<Base>,
}

impl ActivityHandler {
    pub(crate) async fn list_audit(
        &self,
        request: Request<pb::ListAuditRequest>,
    ) -> Result<pb::ListAuditResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadAudit)?;
        let r = request.into_inner();
        let is_whole = caller.principal.is_system_admin && r.tenant.is_empty();
        let tenant = (!is_whole).then_some(caller.tenant.id);
        let search = r.search.to_lowercase();
        let words = Vec::from_iter(search.split_whitespace());
        let size = limit(r.page_size);
        let slice_size = if words.is_empty() { size } else { SLICE };
        // The token has the last entry's timestamp, so new entries do not shift pages.
        let mut before = position::<pb::AuditEntry, u64>(&r.page_token)?.unwrap_or(u64::MAX);
        let mut entries = Vec::new();
        let mut bytes = 0;
        let mut examined = 0;
        loop {
            let slice = self.base.services().catalog.view().audit(tenant, before, slice_size)?;
            let is_last = slice.len() < slice_size;
            for entry in slice {
                before = entry.at.unsigned_abs();
                examined += 1;
                if mentions(&entry, &words) {
                    bytes += entry.action.len();
                    entries.push(self.audit_message(entry)?);
                }
                if entries.len() == size || bytes >= AUDIT_PAGE_BYTES || examined == MAX_EXAMINED {
                    let next_page_token = token_at::<pb::AuditEntry>(before);
                    return Ok(pb::ListAuditResponse { entries, next_page_token });
                }
            }
            if is_last {
                return Ok(pb::ListAuditResponse { entries, next_page_token: String::new() });
            }
            tokio::task::yield_now().await;
        }
    }

    fn audit_message(&self, entry: AuditEntry) -> Result<pb::AuditEntry, Error> {
        let view = self.base.services().catalog.view();
        let tenant = entry.tenant.map(|id| view.get::<Tenants>(&id)).transpose()?.flatten();
        Ok(pb::AuditEntry {
            at: Some(time(entry.at)),
            refused: entry.refusal().unwrap_or_default(),
            command_id: entry.command.to_string(),
            tenant: tenant.map(|tenant| tenant.slug).unwrap_or_default(),
            principal: entry.principal,
            action: entry.action,
            changes: entry.changes,
        })
    }

    pub(crate) async fn list_access_log(
        &self,
        request: Request<pb::ListAccessLogRequest>,
    ) -> Result<pb::ListAccessLogResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadAudit)?;
        // Statements name tables and columns, which a system administrator may not see.
        self.base.permit(&caller.principal, Action::ReadTables, caller.tenant.id)?;
        let r = request.into_inner();
        let cursor = Cursor::parse(ACCESS_ORDER, &r.page_token)?;
        let since = r.since.map(|at| {
            let at = DateTime::from_timestamp(at.seconds, 0);
            at.ok_or_else(|| invalid("since is not a valid time"))
        });
        let principal = quote::literal(&r.principal.to_lowercase());
        let wanted = filter([
            (!r.principal.is_empty()).then(|| format!("strpos(lower(principal), {principal}) > 0")),
            (!r.table.is_empty()).then(|| format!("{} = ANY(tables)", quote::literal(&r.table))),
            equals("kind", &r.kind),
            equals("outcome", &r.outcome),
            since.transpose()?.map(|at| format!("at >= TIMESTAMPTZ '{}'", at.to_rfc3339())),
        ]);
        let sql = format!("SELECT * FROM system.access_log {wanted}");
        let session = self.base.engine().session_without(caller.tenant.id, None, &[])?;
        let rows = rows_after(&session, &sql, &cursor, limit(r.page_size), access_entry).await?;
        let (entries, next_page_token) = rows.into_page(cursor);
        Ok(pb::ListAccessLogResponse { entries, next_page_token })
    }
}
