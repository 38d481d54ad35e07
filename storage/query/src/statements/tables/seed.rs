//! Seeds: tables that one transaction creates or truncates, and then fills with constants. Their
//! rows are also loaded into Silver, where they have a source, a history and masks. Constants
//! that later transactions insert are appended there.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_array::{ArrayRef, RecordBatch, StringArray};
use arrow_schema::DataType;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{boxed, quote, Error, Layer};
use uuid::Uuid;

use super::columns::select_list;
use super::{lineage, queries, store, Draft};
use crate::planning::planner::Planner;
use crate::relations::tables::files::{batch_of, strict_cast};
use crate::relations::tables::origins::Lineage;
use crate::relations::tables::rows::Rows;
use crate::relations::views::names::hashed;
use crate::relations::views::LOAD_COLUMN;

/// A table with more text than this is not copied to Silver.
const MAX_SEED_BYTES: usize = 64 << 20;

/// The rows of a seed.
#[derive(Clone)]
pub struct Seed {
    /// The Silver table.
    pub table: String,
    /// The rows, as text.
    pub rows: Vec<RecordBatch>,
    /// Whether the Silver table keeps its rows.
    pub appends: bool,
    /// The name in Silver of each column.
    columns: BTreeMap<String, String>,
}

/// Returns the new rows of a table in the session's draft, if it is a seed. `column_name` gives the
/// name that a load derives from a field's.
#[boxed]
pub(crate) async fn seed(
    planner: &Planner,
    key: &str,
    column_name: fn(&str) -> String,
) -> Result<Option<Seed>, Error> {
    let views = planner.scope.saved_views()?;
    let found = views.all.get(key).and_then(|view| Some((view, view.rows()?)));
    let Some((view, changed)) = found.filter(|(_, rows)| rows.extends_seed()) else {
        return Ok(None);
    };
    let table = views.seed_table(key, view);
    let (mut names, mut texts) = (vec![LOAD_COLUMN.to_owned()], Vec::new());
    for (name, _) in &view.columns {
        let mut column = column_name(name);
        while names.contains(&column) {
            column = hashed("c", &column);
        }
        names.push(column);
        let (value, of) = (quote::identifier(name), view.cast_type(name).unwrap_or_default());
        // A cast would read the bytes as UTF-8.
        texts.push(match of.to_ascii_lowercase().as_str() {
            "bytea" => format!("'\\x' || encode({value}, 'hex')"),
            "bytea[]" => return Ok(None),
            _ => format!("CAST({value} AS text)"),
        });
    }
    if let Some(known) = view.seed() {
        // Either table may have been altered since.
        let stored = planner.scope.table_schema(Layer::Silver, known);
        if !stored.is_ok_and(|all| names.iter().all(|name| all.index_of(name).is_ok())) {
            return Ok(None);
        }
        store::check_keys(planner, key, view, changed).boxed().await?;
    }
    let (mut planner, load) =
        (queries::in_utc(&planner.scope)?, Uuid::new_v4().simple().to_string());
    let added = queries::show(&mut planner, key, view.with_rows(changed.added()))?;
    let sql = format!("SELECT {} FROM {added}", select_list(&texts));
    let (mut rows, mut bytes) = (Vec::new(), 0);
    let mut result = planner.run(planner.plan(&sql).await?).await?;
    while let Some(batch) = result.try_next().await? {
        let mut all: Vec<ArrayRef> =
            vec![Arc::new(StringArray::from(vec![load.as_str(); batch.num_rows()]))];
        for values in batch.columns() {
            all.push(strict_cast(values, &DataType::Utf8)?);
        }
        bytes += batch.get_array_memory_size();
        if bytes > MAX_SEED_BYTES {
            return Ok(None);
        }
        rows.push(batch_of(&names, all, batch.num_rows())?);
    }
    let columns = view.column_names().into_iter().zip(names.split_off(1)).collect();
    Ok(Some(Seed { table, rows, appends: view.seed().is_some(), columns }))
}

/// Makes a loaded seed the source of its table.
#[boxed]
pub(crate) async fn adopt_seed(
    planner: &Planner,
    draft: &mut Draft,
    key: &str,
    seed: &Seed,
) -> Result<(), Error> {
    let Some((_, Some(view))) = draft.edits.get_mut(key) else { return Ok(()) };
    let Some(mut rows) = view.rows().map(|rows| Rows::clone(rows)) else { return Ok(()) };
    let (planner, names) = (queries::in_utc(&planner.scope)?, view.column_names());
    let sql =
        view.select(|name| seed.columns.get(name).cloned(), &format!("FROM silver.{}", seed.table));
    let query = queries::plan_stored(&planner, rows.host.as_ref(), &sql).boxed().await?;
    rows.lineage = Lineage::default();
    rows.lineage.writes = 1;
    lineage::trace(&mut rows.lineage, &query, &names).boxed().await?;
    let columns = names.iter().cloned().zip(names.clone()).collect();
    lineage::remember(&mut rows.lineage, &planner, key, sql, columns).boxed().await?;
    let mut seeded = view.with_rows(rows);
    seeded.table.get_or_insert_default().seed = Some(seed.table.clone());
    *view = Arc::new(seeded);
    Ok(())
}
