//! Compares records with stored rows whose content hash cannot be used: a range run stores none,
//! and a column change outdates those of the rows that it keeps.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow::row::{RowConverter, SortField};
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, StringArray};
use arrow_schema::{Fields, Schema};
use futures::TryStreamExt as _;
use lakewright_proto::{CommitSeq, FileId};
use roaring::RoaringTreemap;

use super::batch::{MergeBatch, column};
use super::context::SilverContext;
use super::key_state::Place;
use super::session::MergeSession;
use crate::error::Result;
use crate::silver::read::current_rows_at;
use crate::silver::rebuild::conformance::conform;

const PACK: &str = "_pack";

/// A pack that adds a lookup or removes a field changes every content hash. A row of a range run
/// must then differ too, because a replay may find its hash in the session or in a sorted run.
struct PackComparison<'a> {
    context: &'a SilverContext,
    /// The last pair of pack versions, and its answer.
    last: Option<(String, String, bool)>,
}

impl PackComparison<'_> {
    fn is_alike(&mut self, old: &str, new: &str) -> Result<bool> {
        let Some(compare) = self.context.hashes_alike.as_ref().filter(|_| old != new) else {
            return Ok(true);
        };
        if let Some((.., is_alike)) = self.last.as_ref().filter(|of| of.0 == old && of.1 == new) {
            return Ok(*is_alike);
        }
        let is_alike = compare(old, new)?;
        self.last = Some((old.to_owned(), new.to_owned(), is_alike));
        Ok(is_alike)
    }
}

impl MergeSession {
    /// Returns for each row of a batch whether it equals its key's stored row, or `None` if the
    /// commit meets no such row. `slots` has the slot of each row, and `missing` the columns that
    /// its record omitted.
    pub(crate) async fn match_stored_rows(
        &mut self,
        commit: CommitSeq,
        batch: &MergeBatch,
        missing: Option<&StringArray>,
        slots: &[usize],
    ) -> Result<Option<Vec<bool>>> {
        let c = &self.context;
        let mut is_compared = false;
        let mut by_file: BTreeMap<FileId, Vec<(u32, usize)>> = BTreeMap::new();
        for (row, number) in slots.iter().enumerate() {
            let slot = &self.slots.states[*number];
            let (Some(old), Some(Place::Old(file, at))) = (&slot.entry, slot.place) else {
                continue;
            };
            if !c.compares_row(commit, old) {
                continue;
            }
            is_compared = true;
            // An appended record had all columns, so its hash would differ from a partial one's.
            let is_partial = missing.is_some_and(|missing| missing.is_valid(row))
                && (!c.is_kept(old.commit) || c.is_kept(commit));
            // Content does not matter between different versions of the source.
            if !is_partial && (c.by_content || old.version == batch.versions.value(row)) {
                by_file.entry(file).or_default().push((at, row));
            }
        }
        by_file.retain(|file, _| !c.lost_files.contains(file));
        if by_file.is_empty() {
            return Ok(is_compared.then(|| vec![false; slots.len()]));
        }
        let looked_up: Vec<&str> = c.lookups.iter().flat_map(|all| all.columns()).collect();
        let fields: Fields = c
            .schema
            .fields()
            .iter()
            .filter(|f| c.is_content(f) && !looked_up.contains(&f.name().as_str()))
            .cloned()
            .collect();
        let content = Arc::new(Schema::new(fields.clone()));
        let names = Vec::from_iter(fields.iter().map(|field| field.name().as_str()).chain([PACK]));
        let converter = RowConverter::new(
            fields.iter().map(|f| SortField::new(f.data_type().clone())).collect(),
        )?;
        let incoming = converter.convert_columns(conform(&batch.rows, &content)?.columns())?;
        let packs = column(&batch.rows, PACK)?.as_string::<i32>();
        let mut comparison = PackComparison { context: c, last: None };
        let mut matches = vec![false; slots.len()];
        for file in &self.state.files {
            let Some(mut places) = by_file.remove(&file.id) else { continue };
            places.sort_unstable();
            let wanted: RoaringTreemap = places.iter().map(|(at, _)| u64::from(*at)).collect();
            let mut places = places.chunk_by(|a, b| a.0 == b.0);
            let mut batches =
                current_rows_at(&c.store, file, &wanted, Some(&names), &c.schema).await?;
            while let Some(stored) = batches.try_next().await? {
                let old_packs = column(&stored, PACK)?.as_string::<i32>();
                let rows = converter.convert_columns(conform(&stored, &content)?.columns())?;
                for (at, (old, records)) in rows.iter().zip(places.by_ref()).enumerate() {
                    for (_, row) in records.iter().filter(|(_, row)| incoming.row(*row) == old) {
                        let entry = self.slots.states[slots[*row]].entry;
                        matches[*row] = entry.is_some_and(|old| c.is_outdated(commit, &old))
                            || comparison.is_alike(old_packs.value(at), packs.value(*row))?;
                    }
                }
            }
        }
        Ok(Some(matches))
    }
}
