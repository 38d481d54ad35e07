//! Finds the keys that a source may have given to someone else as well as to the person.
//!
//! An erasure cannot be undone, so a current row without an identifier is the person's only if it has
//! their name or email address. A superseded version is theirs unless it is evidently someone else's.

use std::collections::{BTreeMap, BTreeSet};

use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::{Identity, Subject};
use lakewright_actors::services::Services;
use lakewright_catalog::records::Table;
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::Result;
use lakewright_storage::silver::current_rows;
use lakewright_storage::table::stored_schema::decode_schema;

use crate::rewrite::{Found, RowKey, deleted, key_of};

/// A matcher and what it has found.
type Selection<'a> = (&'a Subject, &'a Found);

/// Returns the keys with a second owner. `named` has the records with an identifier, and `all`
/// also has the other versions of their keys.
pub(super) async fn contested(
    services: &Services,
    tenant: TenantId,
    named: Selection<'_>,
    all: Selection<'_>,
) -> Result<BTreeSet<RowKey>> {
    let names: BTreeSet<&String> = named.1.keys.keys().map(|of| &of.table).collect();
    let mut contested = BTreeSet::new();
    for name in names {
        let table = services.catalog.view().table_by_name(tenant, Layer::Silver, name)?;
        if let Some(table) = table {
            contested.extend(in_table(services, &table, named, all).await?);
        }
    }
    Ok(contested)
}

/// Returns the whole name and each single value, by which a person is recognized under another key.
fn labels(of: &Identity) -> Vec<(String, String)> {
    let name = of.name();
    let mut labels = of.cells.clone();
    labels.retain(|(column, _)| !name.contains_key(column.as_str()));
    if !name.is_empty() {
        labels.push((String::new(), Vec::from_iter(name.into_values()).join(" ")));
    }
    labels
}

async fn in_table(
    services: &Services,
    table: &Table,
    (by_identifier, named): Selection<'_>,
    (by_key, all): Selection<'_>,
) -> Result<BTreeSet<RowKey>> {
    let mut contested = BTreeSet::new();
    let mut keys = BTreeMap::<(String, String), Vec<&RowKey>>::new();
    let mut others = BTreeMap::<(String, String), Vec<&RowKey>>::new();
    for (of, identities) in named.keys.iter().filter(|(of, _)| of.table == table.name) {
        keys.entry((of.scope.clone(), of.key.clone())).or_default().push(of);
        let identifies = |column: &str| {
            let mut cells = identities.iter().flat_map(|identity| &identity.cells);
            cells.any(|(name, value)| name == column && by_identifier.cell(&of.table, name, value))
        };
        for other in all.keys.get(of).into_iter().flat_map(|all| all.difference(identities)) {
            if identities.iter().all(|identity| identity.is_unrelated_to(other)) {
                contested.insert(of.clone());
            }
            let is_same = identities.iter().any(|identity| identity.continues_in(other, &of.key));
            for label in labels(other) {
                if identifies(&label.0) || label.0.is_empty() && !is_same {
                    others.entry(label).or_default().push(of);
                }
            }
        }
    }

    let files = services.catalog.view().table_snapshot(table, None)?.files;
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    for stored in files {
        let gone = deleted(&services.store, stored.vector.as_ref()).await?;
        let mut batches = current_rows(&services.store, &stored.file, &gone, None, &schema).await?;
        while let Some(rows) = batches.try_next().await? {
            let is_named = by_identifier.rows(&table.name, &rows)?;
            let is_derived = named.produced(&rows)?;
            for (row, has_key) in by_key.rows(&table.name, &rows)?.into_iter().enumerate() {
                if is_named[row] || is_derived[row] || !has_key && others.is_empty() {
                    continue;
                }
                let (scope, key) = key_of(&rows, row)?;
                let current = Identity::of(&rows, row, &|_, _| false)?;
                for label in labels(&current) {
                    // The same key in another generation is no evidence of a second person.
                    let former = others.get(&label).into_iter().flatten().copied();
                    contested.extend(former.filter(|of| of.key != key).cloned());
                }
                let same = keys.get(&(scope.to_owned(), key.to_owned())).filter(|_| has_key);
                for &of in same.into_iter().flatten() {
                    if !named.keys[of].iter().any(|identity| identity.continues_in(&current, key)) {
                        contested.insert(of.clone());
                    }
                }
            }
            tokio::task::yield_now().await;
        }
    }
    Ok(contested)
}
