//! `system.audit_days`: the actions of users by day and kind. It names no user.

use std::collections::BTreeMap;

use arrow_array::RecordBatch;
use lakewright_catalog::records::AuditDay;
use lakewright_proto::Error;
use lakewright_proto::time::DAY_US;
use lakewright_storage::error::Result;

use super::SystemTable;
use super::cells::{Cell, batch, number, text};
use crate::relations::scope::Scope;

pub(super) fn rows(scope: &Scope) -> Result<Vec<Vec<Cell>>> {
    Ok(cells(scope.catalog.store().audit_days(scope.tenant)?))
}

/// Returns the rows that the table had at an instant.
pub(crate) fn audit_days_at(scope: &Scope, at: i64) -> Result<RecordBatch, Error> {
    let Some(days) = scope.catalog.store().audit_days_at(scope.tenant, at)? else {
        let why = "the audit log of that day has expired";
        let end = (at / DAY_US + 1) * DAY_US - 1;
        return Err(super::unknown("system.audit_days", at, why, Some(end)));
    };
    Ok(batch(SystemTable::AuditDays.columns(), &cells(days))?)
}

fn cells(days: BTreeMap<(u32, String), AuditDay>) -> Vec<Vec<Cell>> {
    let row = |((day, kind), counts): ((u32, String), AuditDay)| {
        vec![number(day), text(kind), number(counts.actions), number(counts.refused)]
    };
    days.into_iter().map(row).collect()
}
