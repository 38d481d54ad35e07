//! Writes the net change per key of a merge: an insert, a delete, or an update with before and
//! after images. With `versions: all`, every other row of the new files is added as a version.
//! Rows are read back from the files instead of being buffered.

mod splice;

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::Arc;

use arrow_array::{
    ArrayRef, Int64Array, RecordBatch, StringArray, TimestampMicrosecondArray, new_null_array,
};
use arrow_schema::SchemaRef;
use futures::stream::BoxStream;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt};
use lakewright_proto::{CommitSeq, FileId};
use roaring::{RoaringBitmap, RoaringTreemap};

use super::appended::Appends;
use super::context::SilverContext;
use super::key_state::{KeyState, Place};
use super::open_files::span;
use crate::error::{Result, StorageError};
use crate::parquet::{FileWriter, Profile, Span, repeated};
use crate::paths::{Month, SilverPart};
use crate::silver::read::{prefetch, select};
use crate::table::adapt::convert;
use crate::table::{BucketState, DataFile};
use splice::splice;

/// Number of re-encoded rows above which change files are written in parallel.
const ROWS_PER_FILE: usize = 5_000;
/// The input bytes at which a change file ends. Only a rebuild changes this much.
const BYTES_PER_FILE: u64 = 1 << 30;
/// Splicing keeps a file's row groups. Below this row count their metadata outweighs the data, so
/// such files are spliced only when there are few.
const MIN_ROWS_PER_GROUP: u64 = 256;
const FEW_FILES: usize = 2;
/// The `_change` of a row that is not part of the net change.
const VERSION: &str = "version";
const SOURCE_KEY: &str = "_source_key";
/// The longest source key that a session keeps in memory.
const MAX_KEY_BYTES: usize = 64;

type KeysByRow = HashMap<u32, Box<str>>;

/// The source keys of replaced rows, which equal those of their successors. Scattered updates touch
/// every page of a table, and this saves decompressing the largest system column.
#[derive(Default)]
pub(crate) struct SourceKeys(BTreeMap<FileId, KeysByRow>);

impl SourceKeys {
    /// Records the key of a row, unless it is long.
    pub fn insert(&mut self, file: FileId, row: u32, key: &str) {
        if key.len() <= MAX_KEY_BYTES {
            self.0.entry(file).or_default().insert(row, key.into());
        }
    }

    /// Takes a file's keys, if they cover all these rows.
    fn take(&mut self, file: FileId, rows: &RoaringTreemap) -> Option<Arc<KeysByRow>> {
        let keys = self.0.remove(&file)?;
        rows.iter().all(|row| keys.contains_key(&(row as u32))).then(|| Arc::new(keys))
    }
}

/// Changed rows by file.
#[derive(Default)]
pub(crate) struct ChangedRows {
    /// Removed rows of existing files.
    before: BTreeMap<FileId, NetRows>,
    /// Live rows of new files.
    after: BTreeMap<FileId, NetRows>,
    keys: SourceKeys,
    /// The schema that reads the existing files, if it is not the table's.
    pub old_schema: Option<SchemaRef>,
}

/// The rows of one file that are part of the net change.
#[derive(Clone, Default)]
struct NetRows {
    /// Inserted or deleted rows.
    single: RoaringBitmap,
    /// Images of updates.
    updates: RoaringBitmap,
}

impl NetRows {
    fn insert(&mut self, row: u32, is_update: bool) {
        let rows = if is_update { &mut self.updates } else { &mut self.single };
        rows.insert(row);
    }
}

/// The cause of a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// New source records.
    Source,
    /// A lookup refresh.
    Lookup,
    /// A rebuild from Bronze.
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

impl ChangedRows {
    /// Records the old and new row of one key.
    pub fn insert(&mut self, before: Option<(FileId, u32)>, after: Option<(FileId, u32)>) {
        if let Some((file, row)) = before {
            self.before.entry(file).or_default().insert(row, after.is_some());
        }
        if let Some((file, row)) = after {
            self.after.entry(file).or_default().insert(row, before.is_some());
        }
    }

    /// Collects the net changes of all keys.
    pub fn of<'a>(
        slots: impl Iterator<Item = &'a KeyState>,
        appends: &Appends,
        file_ids: &[FileId],
        keys: SourceKeys,
    ) -> Self {
        let mut me = Self { keys, ..Self::default() };
        for slot in slots.filter(|s| s.dirty) {
            let after = match slot.place {
                Some(Place::New(file, row)) => Some((file_ids[file as usize], row)),
                _ => None,
            };
            me.insert(slot.base, after);
        }
        let mut appended = appends.rows().peekable();
        while let Some(first) = appended.next() {
            let mut last = first.row;
            while appended.next_if(|next| next.file == first.file && next.row == last + 1).is_some()
            {
                last += 1;
            }
            me.after.entry(first.file).or_default().single.insert_range(first.row..=last);
        }
        me
    }
}

/// The changed rows of one data file and their `_change` values.
struct FileChanges<'a> {
    file: &'a DataFile,
    /// The schema that gives its columns their current names.
    schema: &'a SchemaRef,
    rows: RoaringTreemap,
    net: NetRows,
    names: [&'static str; 2],
    /// The source keys of all rows, if they need not be read.
    keys: Option<Arc<KeysByRow>>,
}

impl FileChanges<'_> {
    fn change(&self, row: u64) -> &'static str {
        match row as u32 {
            row if self.net.single.contains(row) => self.names[0],
            row if self.net.updates.contains(row) => self.names[1],
            _ => VERSION,
        }
    }

    fn changes(&self, rows: Range<u64>) -> StringArray {
        if self.net.single.contains_range(rows.start as u32..rows.end as u32) {
            return repeated(self.names[0], (rows.end - rows.start) as usize);
        }
        rows.map(|row| Some(self.change(row))).collect()
    }

    fn source_keys(&self, rows: &[u64]) -> Option<ArrayRef> {
        let keys = self.keys.as_ref()?;
        let keys: StringArray = rows.iter().map(|row| keys.get(&(*row as u32))).collect();
        Some(Arc::new(keys))
    }

    /// Keeps the first `count` rows and returns the others, if there are any.
    fn split_off(&mut self, count: usize) -> Option<Self> {
        let at = self.rows.select(count as u64)?;
        let mut rows = self.rows.clone();
        rows.remove_range(..at);
        self.rows -= &rows;
        Some(Self { rows, net: self.net.clone(), keys: self.keys.clone(), ..*self })
    }
}

/// The inputs of one change file.
#[derive(Default)]
struct Part<'a> {
    /// Rows to read and re-encode.
    copied: Vec<FileChanges<'a>>,
    /// New files whose encoded columns are reused; see [`super::splice`].
    spliced: Vec<FileChanges<'a>>,
}

impl Part<'_> {
    /// Divides the inputs among files of bounded size, preserving order.
    fn bounded(self) -> Vec<Self> {
        let mut full = Vec::new();
        let mut open = Self::default();
        let mut bytes = 0;
        for (shares, is_spliced) in [(self.copied, false), (self.spliced, true)] {
            for share in shares.into_iter().filter(|share| !share.rows.is_empty()) {
                if bytes >= BYTES_PER_FILE {
                    full.push(std::mem::take(&mut open));
                    bytes = 0;
                }
                bytes += share.file.size.div_ceil(share.file.rows.max(1)).max(1) * share.rows.len();
                if is_spliced { &mut open.spliced } else { &mut open.copied }.push(share);
            }
        }
        full.extend((bytes > 0).then_some(open));
        full
    }
}

/// Writes the change files, if any. Large changes are written in parallel because the merge waits
/// for them.
pub(crate) async fn write_changes(
    context: &SilverContext,
    state: &BucketState,
    added: &[DataFile],
    mut changed: ChangedRows,
    to: CommitSeq,
    cause: Cause,
) -> Result<Vec<DataFile>> {
    let files: HashMap<FileId, &DataFile> =
        state.files.iter().chain(added).map(|f| (f.id, f)).collect();
    let mut copied = Vec::new();
    let mut spliced = Vec::new();
    changed.before.retain(|file, _| !context.lost_files.contains(file));
    if context.keeps_versions {
        for file in added {
            changed.after.entry(file.id).or_default();
        }
    }
    let least = if changed.after.len() > FEW_FILES { MIN_ROWS_PER_GROUP } else { 0 };
    for (rows_by_file, names) in
        [(changed.before, ["delete", "update_before"]), (changed.after, ["insert", "update_after"])]
    {
        for (file, net) in rows_by_file {
            let file = files.get(&file).ok_or_else(|| {
                StorageError::corrupt("a merge", format!("file {file} is not live"))
            })?;
            let is_new = names[0] == "insert";
            let rows = match is_new && context.keeps_versions {
                true => (0..file.rows).collect(),
                false => RoaringTreemap::from_bitmaps([(0, &net.single | &net.updates)]),
            };
            let keys = changed.keys.take(file.id, &rows);
            let schema = changed.old_schema.as_ref().filter(|_| !is_new).unwrap_or(&context.schema);
            let share = FileChanges { file, schema, rows, net, names, keys };
            // Hidden rows still take space, so mostly deleted files are copied instead of spliced.
            // Spliced rows come last so that before images precede after images.
            let whole = is_new && share.rows.len() * 2 >= share.file.rows;
            if whole && share.rows.len() >= least { &mut spliced } else { &mut copied }.push(share);
        }
    }
    let total: usize = copied.iter().map(|s| s.rows.len() as usize).sum();
    let workers = std::thread::available_parallelism()
        .map_or(1, usize::from)
        .min(total.div_ceil(ROWS_PER_FILE));
    let mut parts: Vec<Part<'_>> = split(copied, total.div_ceil(workers.max(1)).max(1))
        .into_iter()
        .map(|copied| Part { copied, ..Part::default() })
        .collect();
    match parts.as_mut_slice() {
        [only] => only.spliced = spliced,
        _ => parts.push(Part { spliced, ..Part::default() }),
    }
    let span = span(state.watermark, to);
    let mut written = Vec::new();
    for part in parts.into_iter().flat_map(Part::bounded) {
        written.push(write_part(context, part, span, Origin { to, cause }).boxed());
    }
    futures::stream::iter(written).buffered(workers + 2).boxed().try_collect().await
}

/// Splits the inputs into parts of at most `rows` rows, preserving order.
fn split(shares: Vec<FileChanges<'_>>, rows: usize) -> Vec<Vec<FileChanges<'_>>> {
    let mut parts = vec![Vec::new()];
    let mut room = rows;
    for mut share in shares {
        loop {
            let rest = share.split_off(room);
            room -= share.rows.len() as usize;
            if let Some(part) = parts.last_mut() {
                part.push(share);
            }
            let Some(rest) = rest else { break };
            parts.push(Vec::new());
            room = rows;
            share = rest;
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
    // Prefetch the next file while encoding the current one.
    let mut readers = part.copied.iter().map(|share| read(context, share));
    let mut next = readers.next();
    for share in &part.copied {
        let Some(rows) = std::mem::replace(&mut next, readers.next()) else { break };
        copy(context, share, rows, origin, &mut writer).await?;
    }
    for share in part.spliced {
        splice(context, share.file, &share.rows, |rows| share.changes(rows), origin, &mut writer)
            .await?;
    }
    writer.finish(&context.footer(context.changes, id, span)).await
}

/// The commit and cause of a set of changes.
#[derive(Clone, Copy)]
pub(crate) struct Origin {
    /// The last commit of the merge.
    pub to: CommitSeq,
    /// The cause of the changes.
    pub cause: Cause,
}

impl Origin {
    /// Builds a change metadata column. Returns `None` for any other column.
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
            "_change_cause" => Arc::new(repeated(self.cause.name(), n)),
            "_changed_at" => Arc::new(
                TimestampMicrosecondArray::from_value(context.now_us, n).with_timezone("UTC"),
            ),
            _ => return None,
        })
    }
}

/// Starts reading the changed rows, projected to the change table's columns.
fn read(
    context: &SilverContext,
    share: &FileChanges<'_>,
) -> BoxStream<'static, Result<RecordBatch>> {
    let store = context.store.clone();
    let file = share.file.clone();
    let schema = Arc::clone(&context.changes_schema);
    let wanted = share.rows.clone();
    let needs_keys = share.keys.is_none();
    let table = Arc::clone(share.schema);
    prefetch(async move {
        let columns: Vec<&str> = schema
            .fields()
            .iter()
            .map(|f| f.name().as_str())
            .filter(|n| !is_change_metadata(n) && (needs_keys || *n != SOURCE_KEY))
            .collect();
        select(&store, &file, Box::new(wanted.into_iter()), Some(&columns), Some(&table)).await
    })
}

async fn copy(
    context: &SilverContext,
    share: &FileChanges<'_>,
    mut batches: BoxStream<'static, Result<RecordBatch>>,
    origin: Origin,
    writer: &mut FileWriter,
) -> Result<()> {
    let mut rows = share.rows.iter();
    while let Some(batch) = batches.try_next().await? {
        let n = batch.num_rows();
        let places: Vec<u64> = rows.by_ref().take(n).collect();
        let change: ArrayRef =
            Arc::new(StringArray::from_iter_values(places.iter().map(|row| share.change(*row))));
        let mut out: Vec<ArrayRef> = Vec::with_capacity(context.changes_schema.fields().len());
        for field in context.changes_schema.fields() {
            let computed = match field.name().as_str() {
                SOURCE_KEY => share.source_keys(&places),
                name => origin.column(context, name, &change),
            };
            out.push(match (computed, batch.column_by_name(field.name())) {
                (Some(computed), _) => computed,
                (None, Some(column)) if column.data_type() == field.data_type() => {
                    Arc::clone(column)
                }
                (None, Some(column)) => convert(column, field.data_type())?,
                // The file predates the column.
                (None, None) => new_null_array(field.data_type(), n),
            });
        }
        writer.write(RecordBatch::try_new(Arc::clone(&context.changes_schema), out)?).await?;
    }
    Ok(())
}

pub(crate) fn is_change_metadata(name: &str) -> bool {
    matches!(name, "_change" | "_change_commit" | "_changed_at" | "_change_cause")
}
