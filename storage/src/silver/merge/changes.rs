//! The change rows of a merge: for each key the net of it, insert, update with before and after,
//! or delete. Rows are read back from the files: none is held for it while the merge goes on.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use arrow_array::builder::StringBuilder;
use arrow_array::{
    new_null_array, ArrayRef, Int64Array, RecordBatch, StringArray, TimestampMicrosecondArray,
};
use futures::stream::BoxStream;
use futures::TryStreamExt;
use lakewright_proto::{CommitSeq, FileId};
use roaring::RoaringTreemap;

use super::context::SilverContext;
use super::key_state::{Place, Slot};
use super::open_files::span;
use super::splice::splice;
use crate::error::{Result, StorageError};
use crate::parquet::{FileWriter, Profile, Span};
use crate::paths::{Month, SilverPart};
use crate::silver::read::{ahead, rows_at};
use crate::table::{BucketState, DataFile};

/// Change rows that are encoded anew, below which one file is enough.
const ROWS_A_FILE: usize = 5_000;
/// A spliced file brings row groups of its own. Of fewer rows their metadata is larger than they
/// are, so that is done for a few such files at most.
const ROWS_A_GROUP: usize = 256;
const FEW_FILES: usize = 2;

/// Rows that changed, by file. They come in the order of their keys' hashes, and are sorted once.
#[derive(Default)]
pub(crate) struct Changed {
    /// Rows of older files that ended, and whether a new row took their place.
    before: BTreeMap<FileId, Vec<(u64, bool)>>,
    /// Rows of new files that are live, and whether they took the place of an older one.
    after: BTreeMap<FileId, Vec<(u64, bool)>>,
}

/// Why rows changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The source's records.
    Source,
    /// What rows look up in other tables.
    Lookup,
    /// The table was made again from Bronze.
    Rebuild,
}

impl Cause {
    fn name(self) -> &'static str {
        match self {
            Self::Source => "source",
            Self::Lookup => "lookup",
            Self::Rebuild => "rebuild",
        }
    }
}

impl Changed {
    /// One key: the row that ended, the row that is live.
    pub fn insert(&mut self, before: Option<(FileId, u32)>, after: Option<(FileId, u32)>) {
        if let Some((file, row)) = before {
            self.before.entry(file).or_default().push((u64::from(row), after.is_some()));
        }
        if let Some((file, row)) = after {
            self.after.entry(file).or_default().push((u64::from(row), before.is_some()));
        }
    }

    /// The net of all keys.
    pub fn of<'a>(slots: impl Iterator<Item = &'a Slot>, file_ids: &[FileId]) -> Self {
        let mut me = Self::default();
        for slot in slots.filter(|s| s.dirty) {
            let after = match slot.place {
                Some(Place::New(file, row)) => Some((file_ids[file as usize], row)),
                _ => None,
            };
            me.insert(slot.base, after);
        }
        me
    }
}

/// Rows of one file that a change file takes, and what their changes are called.
struct Share<'a> {
    file: &'a DataFile,
    rows: BTreeMap<u64, bool>,
    names: [&'static str; 2],
}

/// What one change file is made of.
#[derive(Default)]
struct Part<'a> {
    /// Rows that are read and encoded anew.
    copied: Vec<Share<'a>>,
    /// New files, whose columns are taken as they are encoded: see [`super::splice`].
    spliced: Vec<Share<'a>>,
}

/// Writes the change files, if anything changed: several side by side where much is encoded, since
/// the merge waits for them.
pub(crate) async fn write_changes(
    context: &SilverContext,
    state: &BucketState,
    added: &[DataFile],
    changed: Changed,
    to: CommitSeq,
    cause: Cause,
) -> Result<Vec<DataFile>> {
    let files: HashMap<FileId, &DataFile> =
        state.files.iter().chain(added).map(|f| (f.id, f)).collect();
    let (mut copied, mut spliced) = (Vec::new(), Vec::new());
    let least = if changed.after.len() > FEW_FILES { ROWS_A_GROUP } else { 0 };
    for (rows_by_file, names) in
        [(changed.before, ["delete", "update_before"]), (changed.after, ["insert", "update_after"])]
    {
        for (file, rows) in rows_by_file {
            let file = files.get(&file).ok_or_else(|| {
                StorageError::corrupt("a merge", format!("file {file} is not live"))
            })?;
            let share = Share { file, rows: rows.into_iter().collect(), names };
            // What is hidden in the change file is there all the same: of a file with little that
            // lives, only that is taken. Spliced rows come last, and what a change replaces stands
            // before it.
            let whole = names[0] == "insert" && share.rows.len() as u64 * 2 >= share.file.rows;
            if whole && share.rows.len() >= least { &mut spliced } else { &mut copied }.push(share);
        }
    }
    let total: usize = copied.iter().map(|s| s.rows.len()).sum();
    let workers = std::thread::available_parallelism()
        .map_or(1, usize::from)
        .min(total.div_ceil(ROWS_A_FILE));
    let mut parts: Vec<Part<'_>> = split(copied, total.div_ceil(workers.max(1)).max(1))
        .into_iter()
        .map(|copied| Part { copied, ..Part::default() })
        .collect();
    match parts.as_mut_slice() {
        [only] => only.spliced = spliced,
        _ => parts.push(Part { spliced, ..Part::default() }),
    }
    parts.retain(|p| !(p.copied.iter().all(|s| s.rows.is_empty()) && p.spliced.is_empty()));
    let span = span(state.watermark, to);
    let written =
        parts.into_iter().map(|part| write_part(context, part, span, Origin { to, cause }));
    futures::future::try_join_all(written).await
}

/// Cuts shares into parts of so many rows, in their order.
fn split(shares: Vec<Share<'_>>, rows: usize) -> Vec<Vec<Share<'_>>> {
    let mut parts = vec![Vec::new()];
    let mut room = rows;
    for mut share in shares {
        loop {
            let rest = share.rows.keys().nth(room).copied().map(|at| share.rows.split_off(&at));
            room -= share.rows.len();
            let (file, names) = (share.file, share.names);
            if let Some(part) = parts.last_mut() {
                part.push(share);
            }
            let Some(rest) = rest else { break };
            parts.push(Vec::new());
            room = rows;
            share = Share { file, rows: rest, names };
        }
    }
    parts
}

async fn write_part(
    context: &SilverContext,
    part: Part<'_>,
    span: Span,
    origin: Origin,
) -> Result<DataFile> {
    let id = FileId::generate();
    let key = context.key(SilverPart::Changes(Month::of_micros(context.now_us)), id);
    let profile =
        Profile::Silver { time_column: "_changed_at".into(), raw: Vec::new(), compacted: false };
    let mut writer = FileWriter::start(&context.store, key, &context.changes_schema, &profile)?;
    // The next file is read while the rows of one are encoded.
    let mut readers = part.copied.iter().map(|share| read(context, share));
    let mut next = readers.next();
    for share in &part.copied {
        let Some(rows) = std::mem::replace(&mut next, readers.next()) else { break };
        copy(context, share, rows, origin, &mut writer).await?;
    }
    for share in part.spliced {
        splice(context, share.file, &share.rows, share.names, origin, &mut writer).await?;
    }
    writer.finish(&context.footer(context.changes, id, span)).await
}

/// Where changes come from.
#[derive(Clone, Copy)]
pub(crate) struct Origin {
    /// The last commit of the merge.
    pub to: CommitSeq,
    /// Why.
    pub cause: Cause,
}

impl Origin {
    /// A column of the change table's own; none: it is one of the changed table's.
    pub fn column(
        self,
        context: &SilverContext,
        name: &str,
        change: &ArrayRef,
    ) -> Option<ArrayRef> {
        let n = change.len();
        Some(match name {
            "_change" => Arc::clone(change),
            "_change_commit" => Arc::new(Int64Array::from_value(self.to.0 as i64, n)),
            "_change_cause" => {
                Arc::new(StringArray::from_iter_values(std::iter::repeat_n(self.cause.name(), n)))
            }
            "_changed_at" => Arc::new(
                TimestampMicrosecondArray::from_value(context.now_us, n).with_timezone("UTC"),
            ),
            _ => return None,
        })
    }
}

/// Begins to read a share's rows, in the columns that changes have.
fn read(context: &SilverContext, share: &Share<'_>) -> BoxStream<'static, Result<RecordBatch>> {
    let (store, file, schema) =
        (context.store.clone(), share.file.clone(), Arc::clone(&context.changes_schema));
    let wanted: RoaringTreemap = share.rows.keys().copied().collect();
    ahead(async move {
        let columns: Vec<&str> =
            schema.fields().iter().map(|f| f.name().as_str()).filter(|n| !is_own(n)).collect();
        rows_at(&store, &file, &wanted, Some(&columns)).await
    })
}

async fn copy(
    context: &SilverContext,
    share: &Share<'_>,
    mut batches: BoxStream<'static, Result<RecordBatch>>,
    origin: Origin,
    writer: &mut FileWriter,
) -> Result<()> {
    let mut kinds = share.rows.values();
    while let Some(batch) = batches.try_next().await? {
        let n = batch.num_rows();
        let mut change = StringBuilder::with_capacity(n, n * 12);
        for kind in kinds.by_ref().take(n) {
            change.append_value(share.names[usize::from(*kind)]);
        }
        let change: ArrayRef = Arc::new(change.finish());
        let mut out: Vec<ArrayRef> = Vec::with_capacity(context.changes_schema.fields().len());
        for field in context.changes_schema.fields() {
            out.push(
                match (
                    origin.column(context, field.name(), &change),
                    batch.column_by_name(field.name()),
                ) {
                    (Some(own), _) => own,
                    (None, Some(column)) if column.data_type() == field.data_type() => {
                        Arc::clone(column)
                    }
                    (None, Some(column)) => arrow::compute::cast(column, field.data_type())?,
                    // A file of before the column was added.
                    (None, None) => new_null_array(field.data_type(), n),
                },
            );
        }
        writer.write(RecordBatch::try_new(Arc::clone(&context.changes_schema), out)?).await?;
    }
    Ok(())
}

pub(crate) fn is_own(name: &str) -> bool {
    matches!(name, "_change" | "_change_commit" | "_changed_at" | "_change_cause")
}
