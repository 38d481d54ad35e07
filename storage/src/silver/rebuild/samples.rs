//! Samples the rows that differ between two tables, with values truncated for display.

use std::collections::{BTreeMap, HashMap};

use arrow::util::display::{ArrayFormatter, FormatOptions};
use arrow_array::cast::AsArray;
use futures::TryStreamExt as _;
use lakewright_proto::{FileId, boxed};
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::xxh3_128;

use super::compare::Side;
use super::conformance::conform;
use super::differences::{Place, visible_columns};
use crate::error::{Result, StorageError};
use crate::silver::merge::batch::column;
use crate::silver::read::current_rows_at;

/// Number of changed rows to compare. Keys are hashes, so the first rows are an unbiased sample.
const COMPARED: usize = 200;
/// Maximum number of reported rows of each kind.
const MAX_REPORTED: usize = 10;
/// Maximum length of a reported value, in characters.
const VALUE: usize = 80;

/// A changed value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ColumnChange {
    /// Its name.
    pub column: String,
    /// The truncated old value, or `None` for null.
    pub before: Option<String>,
    /// The truncated new value, or `None` for null.
    pub after: Option<String>,
}

/// An added, removed or changed row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowChange {
    /// Its key in the source.
    pub key: String,
    /// The key's scope.
    pub scope: String,
    /// `added`, `vanished`, `changed`.
    pub kind: &'static str,
    /// The changed columns. Empty for added and removed rows.
    pub columns: Vec<ColumnChange>,
}

/// A summary of the sampled rows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sampled {
    /// The number of changed rows sampled.
    pub compared: u64,
    /// The number of sampled rows in which each column differs.
    pub columns: BTreeMap<String, u64>,
    /// Example rows.
    pub rows: Vec<RowChange>,
}

/// Collects row locations during a comparison and reads the rows afterwards.
#[derive(Default)]
pub struct Samples {
    changed: Vec<(Place, Place)>,
    added: Vec<Place>,
    vanished: Vec<Place>,
}

impl Samples {
    /// Adds a differing row unless the sample is full.
    pub fn meet(&mut self, before: Option<Place>, after: Option<Place>) {
        match (before, after) {
            (Some(b), Some(a)) if self.changed.len() < COMPARED => self.changed.push((b, a)),
            (None, Some(a)) if self.added.len() < MAX_REPORTED => self.added.push(a),
            (Some(b), None) if self.vanished.len() < MAX_REPORTED => self.vanished.push(b),
            _ => {}
        }
    }

    /// Reads the rows. Both sides have the schema of `after`.
    #[boxed]
    pub async fn read(self, before: Side<'_>, after: Side<'_>) -> Result<Sampled> {
        let (old, new): (Vec<Place>, Vec<Place>) = self.changed.iter().copied().unzip();
        let old = rows_of(before, old.into_iter().chain(self.vanished.iter().copied())).await?;
        let new = rows_of(after, new.into_iter().chain(self.added.iter().copied())).await?;
        let mut out = Sampled { compared: self.changed.len() as u64, ..Sampled::default() };
        let row = |rows: &HashMap<Place, Row>, place: &Place| {
            rows.get(place).cloned().ok_or_else(|| {
                StorageError::corrupt("a comparison", "a previously read row is missing")
            })
        };
        for (b, a) in &self.changed {
            let b = row(&old, b)?;
            let a = row(&new, a)?;
            let names = after.context.schema.fields();
            let differing =
                b.cells.iter().zip(&a.cells).filter(|((_, b), (_, a))| b.hash != a.hash);
            let columns: Vec<ColumnChange> = differing
                .map(|((at, b), (_, a))| ColumnChange {
                    column: names[*at].name().clone(),
                    before: b.text.clone(),
                    after: a.text.clone(),
                })
                .collect();
            columns.iter().for_each(|c| *out.columns.entry(c.column.clone()).or_default() += 1);
            if out.rows.len() < MAX_REPORTED {
                out.rows.push(RowChange { key: a.key, scope: a.scope, kind: "changed", columns });
            }
        }
        for (places, rows, kind) in
            [(&self.vanished, &old, "vanished"), (&self.added, &new, "added")]
        {
            for place in places {
                let Row { key, scope, .. } = row(rows, place)?;
                out.rows.push(RowChange { key, scope, kind, columns: Vec::new() });
            }
        }
        Ok(out)
    }
}

/// A value's truncated string and full hash.
#[derive(Clone)]
struct Cell {
    text: Option<String>,
    hash: Option<u128>,
}

#[derive(Clone)]
struct Row {
    key: String,
    scope: String,
    /// Values with their column indexes.
    cells: Vec<(usize, Cell)>,
}

/// Reads rows, each file once.
async fn rows_of(
    side: Side<'_>,
    places: impl Iterator<Item = Place>,
) -> Result<HashMap<Place, Row>> {
    let mut by_file: BTreeMap<FileId, RoaringTreemap> = BTreeMap::new();
    for (file, row) in places {
        by_file.entry(file).or_default().insert(u64::from(row));
    }
    let shown = visible_columns(side.context);
    let options = FormatOptions::default();
    let mut out = HashMap::new();
    for (id, rows) in by_file {
        let file = side.state.files.iter().find(|f| f.id == id);
        let file = file.ok_or_else(|| {
            StorageError::corrupt("a comparison", format!("file {id} is not listed"))
        })?;
        let mut numbers = rows.iter();
        let mut batches =
            current_rows_at(&side.context.store, file, &rows, None, &side.context.schema).await?;
        while let Some(batch) = batches.try_next().await? {
            let batch = conform(&batch, &side.context.schema)?;
            let keys = column(&batch, "_source_key")?.as_string::<i32>();
            let scopes = column(&batch, "_key_scope")?.as_string::<i32>();
            let columns = shown.iter().map(|at| {
                Ok((*at, batch.column(*at), ArrayFormatter::try_new(batch.column(*at), &options)?))
            });
            let columns = columns.collect::<Result<Vec<_>>>()?;
            for (i, number) in (0..batch.num_rows()).zip(numbers.by_ref()) {
                let cell = |(at, array, text): &(
                    usize,
                    &arrow_array::ArrayRef,
                    ArrayFormatter<'_>,
                )|
                 -> Result<(usize, Cell)> {
                    let text =
                        if array.is_null(i) { None } else { Some(text.value(i).try_to_string()?) };
                    Ok((
                        *at,
                        Cell {
                            hash: text.as_ref().map(|t| xxh3_128(t.as_bytes())),
                            text: text.map(|t| shortened(&t, VALUE)),
                        },
                    ))
                };
                let cells = columns.iter().map(cell).collect::<Result<_>>()?;
                out.insert(
                    (id, number as u32),
                    Row { key: keys.value(i).to_owned(), scope: scopes.value(i).to_owned(), cells },
                );
            }
        }
    }
    Ok(out)
}

/// Truncates a string to the given number of characters, adding an ellipsis.
pub fn shortened(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}
