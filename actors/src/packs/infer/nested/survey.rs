//! Collects the shapes and types of the values inside objects and lists, in bounded memory.

use std::collections::{HashMap, HashSet};

use lakewright_connector::{DeclaredColumn, METADATA_MEMBER, PayloadFormat, RawBatch};
use lakewright_storage::pack::{MAX_LIST_DEPTH, Nested, Path, Segment, step};
use serde_json::value::RawValue;

use crate::packs::infer::types::{Columns, Members};
use crate::packs::infer::{FormatHints, Table};

/// The most lists that become tables. Further ones stay JSON.
const MAX_CHILD_TABLES: usize = 64;
/// Objects at a greater depth stay JSON.
const MAX_DEPTH: usize = 16;
/// The most paths whose values are examined. The keys of some objects are data.
const MAX_PATHS: usize = 10_000;

/// What the values at a path are. Among several shapes the greatest counts, so that `false` or `""`
/// in place of an empty list does not hide the elements of the other records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Shape {
    /// Scalars, or values that were not examined further.
    Opaque,
    Object,
    List,
}

/// The records, or the elements of one list.
struct Rows {
    /// `$`, or the path of the elements.
    each: String,
    /// Its columns are named after their paths.
    columns: Columns,
}

/// The values inside the top-level fields of a stream's records.
pub struct Survey {
    pub(super) mode: Nested,
    shapes: HashMap<String, Shape>,
    /// The paths whose values have several shapes.
    mixed: HashSet<String>,
    /// Each list comes after the one that contains it.
    tables: Vec<Rows>,
}

/// The place of a value.
#[derive(Clone, Copy)]
struct Depth {
    objects: usize,
    lists: usize,
}

/// Returns the type that a batch's file declares for a path, as a column of that name.
fn declared(batch: &RawBatch, path: &str) -> Option<DeclaredColumn> {
    let steps = Path::parse(path).ok()?.0;
    let (Segment::Field(name), inner) = steps.split_first()? else { return None };
    let column = batch.columns.iter().find(|column| column.name == *name)?;
    let member = inner.iter().try_fold(column, DeclaredColumn::member)?;
    Some(DeclaredColumn { name: path.to_owned(), ..member.clone() })
}

impl Survey {
    /// Starts a survey, which examines nothing in the mode `json`.
    pub fn new(mode: Nested) -> Self {
        let records = Rows { each: "$".to_owned(), columns: Columns::default() };
        Self { mode, shapes: HashMap::new(), mixed: HashSet::new(), tables: vec![records] }
    }

    /// Returns whether it needs the records.
    pub fn is_needed(&self) -> bool {
        self.mode != Nested::Json
    }

    /// Examines a batch.
    pub fn take(&mut self, batch: &RawBatch) {
        if !self.is_needed() || matches!(batch.format, PayloadFormat::Csv(_)) {
            return;
        }
        let before = Vec::from_iter(self.tables.iter().map(|rows| rows.columns.value_counts()));
        for record in batch.payload.iter().flatten() {
            Members::of(record, |members| {
                let mut inner = Members(Vec::new());
                for (name, value) in members.0.iter().filter(|(name, _)| name != METADATA_MEMBER) {
                    let depth = Depth { objects: 0, lists: 0 };
                    self.take_inside(&format!("${}", step(name)), value, depth, &mut inner);
                }
                self.tables[0].columns.take_members(&inner, false, &mut |_, _, _| {});
            });
        }
        // Bronze does not have the schemas of its Parquet files.
        if batch.format == PayloadFormat::ParquetJson && batch.columns.is_empty() {
            return;
        }
        for (at, Rows { columns, .. }) in self.tables.iter_mut().enumerate() {
            let declared = Vec::from_iter(columns.names().filter_map(|path| declared(batch, path)));
            columns.end_batch(before.get(at).map_or(&[][..], Vec::as_slice), &declared);
        }
    }

    /// Adds a value and those inside it to the values of a row.
    fn take_value<'a>(
        &mut self,
        path: String,
        value: &'a RawValue,
        at: Depth,
        row: &mut Members<'a>,
    ) {
        row.0.push((path.clone(), value));
        self.take_inside(&path, value, at, row);
    }

    fn take_inside<'a>(
        &mut self,
        path: &str,
        value: &'a RawValue,
        at: Depth,
        row: &mut Members<'a>,
    ) {
        let text = value.get();
        let shape = match text.as_bytes().first() {
            Some(b'n') => return,
            Some(b'{') if at.objects < MAX_DEPTH => Shape::Object,
            Some(b'[') if self.mode == Nested::Tables && at.lists < MAX_LIST_DEPTH => Shape::List,
            _ => Shape::Opaque,
        };
        if !self.shapes.contains_key(path) && self.shapes.len() < MAX_PATHS {
            self.shapes.insert(path.to_owned(), shape);
        }
        let Some(recorded) = self.shapes.get_mut(path) else { return };
        if *recorded != shape {
            self.mixed.insert(path.to_owned());
        }
        *recorded = shape.max(*recorded);
        match shape {
            Shape::Opaque => {}
            Shape::Object => {
                let Ok(members) = serde_json::from_str::<Members<'a>>(text) else { return };
                let inside = Depth { objects: at.objects + 1, ..at };
                // A path cannot name an empty key.
                for (name, value) in members.0.into_iter().filter(|(name, _)| !name.is_empty()) {
                    self.take_value(format!("{path}{}", step(&name)), value, inside, row);
                }
            }
            Shape::List => self.take_list(path, text, Depth { lists: at.lists + 1, ..at }),
        }
    }

    fn take_list(&mut self, path: &str, text: &str, inside: Depth) {
        let list_path = format!("{path}[*]");
        let at =
            self.tables.iter().position(|rows| rows.each == list_path).unwrap_or(self.tables.len());
        if at > MAX_CHILD_TABLES {
            self.shapes.insert(path.to_owned(), Shape::Opaque);
            return;
        }
        if at == self.tables.len() {
            self.tables.push(Rows { each: list_path.clone(), columns: Columns::default() });
        }
        for element in serde_json::from_str::<Vec<&RawValue>>(text).unwrap_or_default() {
            let mut row = Members(Vec::new());
            self.take_value(list_path.clone(), element, inside, &mut row);
            self.tables[at].columns.take_members(&row, false, &mut |_, _, _| {});
        }
    }

    /// Returns whether some value at a path is held by no column or table of its parts.
    pub(super) fn needs_column(&self, path: &str) -> bool {
        self.mixed.contains(path) || self.shape(path).is_none_or(|shape| shape == Shape::Opaque)
    }

    pub(super) fn shape(&self, path: &str) -> Option<Shape> {
        self.shapes.get(path).copied()
    }

    /// Returns the path and the fields of the records, and of each list that has had an element.
    /// A field's `from` is its path.
    pub(super) fn tables(&self) -> impl Iterator<Item = (&str, Table)> {
        self.tables.iter().filter(|rows| rows.columns.records() > 0).map(|rows| {
            let table = Table {
                name: String::new(),
                stream: String::new(),
                fields: rows.columns.fields(FormatHints::default()).0,
                key: Vec::new(),
                source_key: Vec::new(),
                version: None,
                ambiguities: Vec::new(),
                records: rows.columns.records(),
                is_typed: false,
            };
            (rows.each.as_str(), table)
        })
    }
}
