//! Masks that do not depend on the pinned pack.

use std::collections::BTreeSet;

use lakewright_proto::TableId;
use lakewright_storage::pack::{Entity, FieldDef, Pack, Path, marks};
use lakewright_storage::table::evolve::id_of;
use lakewright_storage::table::stored_schema::decode_schema;
use serde::{Deserialize, Serialize};

use super::{AccessRules, ColumnName, Exposure, FormerHolder, Table};

/// A mask that an administrator set, or that an earlier pack version had. It lasts until it is
/// dropped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ColumnMask {
    /// The Silver table, unless it has been dropped.
    pub table: Option<TableId>,
    /// The name that the column had.
    pub column: String,
    /// The column's ID, unless it had been dropped.
    pub column_id: Option<i32>,
    /// The source field, which is also masked in other columns.
    pub path: Option<String>,
    /// The streams whose records have that field.
    pub streams: Vec<String>,
    /// Whether reading the column requires `RAW` instead of `UNMASK`.
    pub is_raw: bool,
}

impl ColumnMask {
    /// Returns the mask of a column and of its source field.
    pub fn new(table: Option<&Table>, entity: &Entity, field: &FieldDef) -> Self {
        let schema = table.and_then(|table| decode_schema(&table.name, &table.schema_ipc).ok());
        let read = entity.of_record(&field.name).unwrap_or(field);
        Self {
            table: table.map(|table| table.id),
            column: field.name.clone(),
            column_id: schema.and_then(|schema| id_of(schema.field_with_name(&field.name).ok()?)),
            path: marks::source_path(read).map(Path::to_string),
            streams: entity.streams().to_vec(),
            is_raw: false,
        }
    }

    /// Returns the masks that pinning `new` instead of `old` would end. `tables` are the Silver
    /// tables that `old` defines.
    fn lost(old: &Pack, new: &Pack, tables: &[&Table]) -> Vec<Self> {
        let mut all = Vec::new();
        for was in old.entities() {
            let table = tables.iter().copied().find(|table| table.subject == was.name());
            let name = table.map_or(was.table(), |table| table.name.as_str());
            for field in marks::lost(old, was, new, name) {
                let mut mask = Self::new(table, was, field);
                mask.path.take_if(|_| !field.pii);
                mask.is_raw = marks::is_raw(field);
                if tables.iter().any(|table| mask.concerns(table)) {
                    all.push(mask);
                }
            }
        }
        all
    }

    /// Updates the stored masks when `new` replaces `old`. The result is the same on all nodes,
    /// because a pack is pinned only at a catalog level at which each of them parses it.
    pub fn keep(
        masks: &mut BTreeSet<Self>,
        old: &super::Pack,
        new: &super::Pack,
        tables: &[&Table],
    ) {
        let parse = |pack: &super::Pack| Pack::parse(&pack.contents()).ok();
        let Some((old, new)) = parse(old).zip(parse(new)) else { return };
        let stored = std::mem::take(masks).into_iter();
        masks.extend(stored.map(|mask| mask.followed(&new, tables).unwrap_or(mask)));
        masks.extend(Self::lost(&old, &new, tables));
    }

    /// Masks the columns that a table gains while it loses a masked one. An export may have renamed it.
    pub fn pass_on(
        masks: &mut BTreeSet<Self>,
        old: &super::Pack,
        new: &super::Pack,
        tables: &[&Table],
    ) {
        let parse = |pack: &super::Pack| Pack::parse(&pack.contents()).ok();
        let Some((old, new)) = parse(old).zip(parse(new)) else { return };
        let lacks = |entity: &Entity, field: &FieldDef| {
            marks::source_path(field).is_some_and(|path| {
                let mut paths = entity.fields().iter().filter_map(marks::source_path);
                !paths.any(|marked| marks::overlap(marked, path))
                    && entity.fields().iter().all(|listed| listed.name != field.name)
            })
        };
        for table in tables.iter().copied() {
            let both = [&old, &new]
                .map(|pack| pack.entities().iter().find(|entity| entity.table() == table.name));
            let [Some(was), Some(now)] = both else { continue };
            let is_masked = |field: &FieldDef| {
                field.pii || masks.iter().any(|mask| mask.is_on(table.id, &field.name, None))
            };
            let added = Vec::from_iter(now.fields().iter().filter(|field| lacks(was, field)));
            let lost = was.fields().iter().filter(|field| lacks(now, field) && is_masked(field));
            // Columns that come with masks account for as many of the lost ones, as in an undo.
            if lost.count() > added.iter().filter(|field| is_masked(field)).count() {
                masks.extend(added.into_iter().map(|field| Self::new(Some(table), now, field)));
            }
        }
    }

    /// Returns the mask with the name and any further source fields that its column has in a pack.
    fn followed(&self, pack: &Pack, tables: &[&Table]) -> Option<Self> {
        let table = *tables.iter().find(|table| Some(table.id) == self.table)?;
        let schema = decode_schema(&table.name, &table.schema_ipc).ok()?;
        let id = self.column_id?;
        let name = schema.fields().iter().find(|field| id_of(field) == Some(id))?.name();
        let entity = pack.entities().iter().find(|entity| entity.table() == table.name)?;
        let now = Self::new(Some(table), entity, entity.fields().iter().find(|f| f.name == *name)?);
        let extends = |path: &String| {
            self.path.as_ref().is_some_and(|was| path.starts_with(&format!("{was} | ")))
        };
        Some(Self {
            column: now.column,
            path: now.path.filter(extends).or_else(|| self.path.clone()),
            ..self.clone()
        })
    }

    /// Returns whether a table can have the masked values.
    pub fn concerns(&self, table: &Table) -> bool {
        self.table == Some(table.id)
            || self.path.is_some() && self.streams.iter().any(|s| table.streams.contains(s))
    }

    /// Returns whether this is the mask of a column. One that comes back may have another ID.
    pub fn is_on(&self, table: TableId, column: &str, id: Option<i32>) -> bool {
        self.table == Some(table) && (self.column == column || id.is_some() && self.column_id == id)
    }

    /// Returns whether a path reads the masked field, or a part of it.
    pub fn overlaps(&self, path: &Path) -> bool {
        let mask_path = self.path.as_deref().map(Path::parse);
        mask_path.is_some_and(|parsed| parsed.map_or(true, |parsed| marks::overlap(&parsed, path)))
    }
}

/// Returns the fields that are columns for users.
fn columns(entity: &Entity) -> impl Iterator<Item = &FieldDef> {
    entity.fields().iter().filter(|field| field.name == field.display_name())
}

impl AccessRules {
    /// Keeps the masks of a Silver table that is dropped, and the marks of its pack, under its name.
    pub(crate) fn vacate_masks(&mut self, table: &Table, entity: Option<&Entity>) {
        let table_masks = self.masks.iter().filter(|mask| mask.table == Some(table.id));
        let mut masked: BTreeSet<String> = table_masks.map(|mask| mask.column.clone()).collect();
        let mut field_names = BTreeSet::new();
        for field in entity.into_iter().flat_map(columns) {
            let is_copy = marks::source_path(field).is_some_and(|path| {
                self.masks.iter().any(|mask| mask.concerns(table) && mask.overlaps(path))
            });
            masked.extend((field.pii || is_copy).then(|| field.name.clone()));
            field_names.insert(field.name.clone());
        }
        let address = ("silver", table.name.as_str());
        self.table_masks.extend(masked.iter().map(|column| ColumnName::new(address, column)));
        if !masked.is_disjoint(&field_names) {
            let exposure = Exposure { columns: field_names, ..Exposure::default() };
            let holder = FormerHolder { exposure, renamed_to: None };
            self.vacated.insert(format!("silver.{}", table.name), holder);
        }
    }

    /// Gives a Silver table the masks that wait under its name. If it lacks a column that its
    /// predecessor masked, it may have that under another name, so its new columns are masked too.
    pub(crate) fn adopt_masks(&mut self, table: &Table, entity: &Entity) {
        let address = ("silver", table.name.as_str());
        let waiting = self.masks_on(address).into_iter().map(|mask| mask.column.clone());
        let waiting: BTreeSet<String> = waiting.collect();
        let former = self.vacated.remove(&format!("silver.{}", table.name));
        let former_columns = former.map(|former| former.exposure.columns).unwrap_or_default();
        let has_lost = waiting
            .intersection(&former_columns)
            .any(|name| columns(entity).all(|column| column.name != *name));
        for field in columns(entity) {
            let is_named = self.table_masks.remove(&ColumnName::new(address, &field.name));
            let may_be_renamed = has_lost && !former_columns.contains(&field.name);
            // The pack's own mark lasts as long as a mask.
            if (is_named || may_be_renamed) && !field.pii {
                self.masks.insert(ColumnMask::new(Some(table), entity, field));
            }
        }
    }
}
