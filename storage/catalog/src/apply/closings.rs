//! Closed months. Only a changed figure raises an alert, so duplicate checks raise one.

use std::collections::BTreeMap;

use lakewright_proto::{ErrorCode, TenantId};

use super::alerts::raise;
use super::table_definitions::ensure_table;
use super::tables::{add_file, table_by_id, touch};
use crate::command::{ClosingStep, LockRows, Reply};
use crate::keyspace::{CheckedMonths, Closings, Tables, Tenants};
use crate::records::{Alert, CheckedMonth, Closing, ClosingCheck, FileRange, Restatement};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<Reply, ApplyError>;

pub(super) fn close(tx: &mut Tx<'_>, closing: &Closing) -> Done {
    let Closing { tenant, month, revision, .. } = closing;
    tx.need::<Tenants>(tenant, || format!("tenant {tenant}"))?;
    let keys: Vec<_> = tx.scan::<Closings>(tenant)?.into_iter().map(|(key, _)| key).collect();
    let last = keys.iter().rfind(|key| key.1 == *month);
    if *revision != last.map_or(0, |key| key.2) + 1 {
        let why = format!("month {month} was closed or reopened by another request");
        return refuse(ErrorCode::Conflict, why);
    }
    if keys.len() >= Closing::MAX {
        let superseded = keys.iter().zip(keys.iter().skip(1)).find(|(a, b)| a.1 == b.1);
        let Some(oldest) = superseded.map(|(key, _)| key).or(last) else {
            let why = format!("a tenant can have {} closed months; reopen one", Closing::MAX);
            return refuse(ErrorCode::ResourceExhausted, why);
        };
        tx.remove::<Closings>(oldest);
    }
    tx.put::<Closings>(&(*tenant, month.clone(), *revision), closing)?;
    Ok(Reply::Done)
}

/// The file depends on which months are locked, so the table's version orders all such changes.
pub(super) fn lock_rows(tx: &mut Tx<'_>, c: &LockRows) -> Done {
    let stored = tx.get::<Tables>(&(c.tenant, c.table.layer, c.table.name.clone()))?;
    if stored.map_or(0, |table| table.version) != c.base {
        let why = "another month was closed or reopened at the same time; try again";
        return refuse(ErrorCode::Conflict, why);
    }
    match &c.step {
        ClosingStep::Close(closing) => close(tx, closing)?,
        ClosingStep::Reopen(month) => delete_revisions(tx, c.tenant, month)?,
    };
    let id = ensure_table(tx, c.tenant, &c.table, None)?;
    let mut table = table_by_id(tx, id)?;
    let range = FileRange::Versions { first: tx.version, last: tx.version };
    add_file(tx, &mut table, 0, &c.file, range)?;
    touch(tx, table)?;
    Ok(Reply::Done)
}

/// Reopens a month that has locked no rows.
pub(super) fn reopen(tx: &mut Tx<'_>, tenant: TenantId, month: &str) -> Done {
    let revisions = tx.scan::<Closings>(&(tenant, month.to_owned()))?;
    if revisions.iter().any(|(_, closing)| !closing.locked.is_empty()) {
        let why = format!("month {month} was closed again by another request");
        return refuse(ErrorCode::Conflict, why);
    }
    delete_revisions(tx, tenant, month)
}

fn delete_revisions(tx: &mut Tx<'_>, tenant: TenantId, month: &str) -> Done {
    let revisions = tx.scan::<Closings>(&(tenant, month.to_owned()))?;
    if revisions.is_empty() {
        return refuse(ErrorCode::NotFound, format!("month {month} is not closed"));
    }
    for (key, _) in revisions {
        tx.remove::<Closings>(&key);
    }
    let checked = (tenant, month.to_owned());
    if tx.get::<CheckedMonths>(&checked)?.is_some() {
        tx.remove::<CheckedMonths>(&checked);
    }
    Ok(Reply::Done)
}

pub(super) fn note_check(tx: &mut Tx<'_>, check: &ClosingCheck) -> Done {
    let ClosingCheck { tenant, month, known_at, restated, message } = check;
    tx.need::<Tenants>(tenant, || format!("tenant {tenant}"))?;
    let values = |figures: &BTreeMap<String, Restatement>| -> Vec<_> {
        figures.iter().map(|(name, figure)| (name.clone(), figure.value.clone())).collect()
    };
    let last = tx.scan::<Closings>(&(*tenant, month.clone()))?.pop();
    let changed =
        last.filter(|(_, c)| c.known_at == *known_at && values(&c.restated) != values(restated));
    let Some((key, closing)) = changed else { return Ok(Reply::Done) };
    tx.put::<Closings>(&key, &Closing { restated: restated.clone(), ..closing })?;
    let kind = if restated.is_empty() { "metric_restored" } else { "metric_restated" };
    raise(tx, &Alert::new(*tenant, kind, month, message.clone()))
}

pub(super) fn note_checked(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    months: &[(String, CheckedMonth)],
) -> Done {
    tx.need::<Tenants>(&tenant, || format!("tenant {tenant}"))?;
    for (month, checked) in months {
        let key = (tenant, month.clone());
        let last = tx.scan::<Closings>(&key)?.pop();
        if last.is_some_and(|(_, closing)| closing.known_at == checked.known_at) {
            tx.put::<CheckedMonths>(&key, checked)?;
        }
    }
    Ok(Reply::Done)
}

pub(super) fn explain(tx: &mut Tx<'_>, check: &ClosingCheck) -> Done {
    let ClosingCheck { tenant, month, known_at, restated, .. } = check;
    tx.need::<Tenants>(tenant, || format!("tenant {tenant}"))?;
    let revisions = tx.scan::<Closings>(&(*tenant, month.clone()))?;
    let revision = revisions.into_iter().rfind(|(_, closing)| closing.known_at == *known_at);
    let Some((key, mut closing)) = revision else { return Ok(Reply::Done) };
    for (name, figure) in &mut closing.restated {
        if let Some(explained) = restated.get(name).filter(|new| new.value == figure.value) {
            figure.clone_from(explained);
        }
    }
    tx.put::<Closings>(&key, &closing)?;
    Ok(Reply::Done)
}
