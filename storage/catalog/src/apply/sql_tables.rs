//! Commits the rows and lineage of SQL tables, together with their definitions.

use lakewright_proto::{ErrorCode, Layer};

use super::sql_records::{check, store};
use super::view_builds::last_build;
use super::{gold, isolation, limits, views};
use crate::Rejection;
use crate::command::{Command, CommitExtent, CommitTables, Reply, TableRows};
use crate::keyspace::{TableLineages, Tables};
use crate::records::{GoldBuild, LineageRecord};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

pub(super) fn commit(tx: &mut Tx<'_>, c: &CommitTables) -> Result<Reply, ApplyError> {
    match &c.extent {
        CommitExtent::Rows { records, unchanged } => {
            isolation::check(tx, c.tenant, unchanged)?;
            check(tx, c.tenant, Some(records))?;
            store(tx, c.tenant, records)?;
        }
        CommitExtent::Definitions(definitions) => {
            if let Some(pack) = &definitions.pack {
                limits::admit(tx, &Command::PutPack(pack.clone()))?;
            }
            views::pin(tx, definitions)?;
        }
    }
    for rows in &c.tables {
        store_lineage(tx, rows)?;
        gold::commit_build(tx, &rows.commit)?;
    }
    Ok(Reply::Done)
}

/// Stores a new lineage. The previous one stays for the queries that are being planned with it.
fn store_lineage(tx: &mut Tx<'_>, TableRows { commit, lineage }: &TableRows) -> Done {
    let name = &commit.spec.name;
    let Some(key) = commit.build.lineage() else {
        return refuse(ErrorCode::InvalidArgument, format!("the rows of {name} have no lineage"));
    };
    let table = tx.get::<Tables>(&(commit.tenant, Layer::Gold, name.clone()))?;
    if table.as_ref().map_or(commit.spec.id, |table| table.id) != key.0 {
        return Rejection::TablesChanged.refuse(&[]);
    }
    let last = table.map(|table| last_build(tx, &table)).transpose()?.flatten();
    let previous = last.as_ref().and_then(GoldBuild::lineage);
    if previous == Some(key) {
        return Ok(());
    }
    let Some(content) = lineage.clone() else { return Rejection::TablesChanged.refuse(&[]) };
    for (old, _) in tx.scan::<TableLineages>(&key.0)? {
        if Some(&old) != previous {
            tx.remove::<TableLineages>(&old);
        }
    }
    let record = LineageRecord { content, created_at: tx.now };
    Ok(tx.put::<TableLineages>(key, &record)?)
}
