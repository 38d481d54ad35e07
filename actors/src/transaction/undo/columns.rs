//! Chooses the pack version after an undo or redo. Each column is reverted unless it has changed
//! again or later records need it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Packs;
use lakewright_catalog::records::{
    self, OperationKind as Kind, OperationState as State, PackFile, RecordSet,
};
use lakewright_proto::{Error, boxed};
use lakewright_storage::pack::{FieldDef, FieldType, Pack};

use super::{Undo, store_for};
use crate::packs::alter::revert::{Reversal, Reverted, widened};
use crate::packs::alter::{parse, rename_table};
use crate::packs::infer::stored::{Files, lost_aliases};
use crate::packs::tables::{entity_of, renamed_columns};
use crate::reprocess::commits::Commits;
use crate::supervision::merge::from_bronze::offsets_of;
use crate::transaction::losses::{Loss, losses_except};
use crate::transaction::{conflict, revision};

const HAS_CHANGED: &str = "the table's pack has changed since";
const OTHER_KEY: &str = "have another key or version";

/// The columns that stay as they are, each with the reason. No reason quotes a value, because the
/// caller need not be allowed to read rows.
type Kept = BTreeMap<String, String>;

impl Undo {
    /// Plans again, but keeps these columns for views that select all of them. Does nothing if the
    /// operation is a column change.
    #[boxed]
    pub async fn keep_columns(&mut self, columns: Vec<String>) -> Result<(), Error> {
        if self.operation().kind == Kind::Alter {
            return Ok(());
        }
        let services = &self.tx.services;
        let current = services.packs.pack(&services.catalog, &self.revision.from_pack)?;
        self.revision.pack.clone_from(&self.revision.from_pack);
        self.revision.tables.clear();
        let others = self.notes.split_off(self.column_notes);
        self.notes.clear();
        let kept = columns.into_iter().map(|name| (name, "a view selects it with *".to_owned()));
        Box::pin(self.choose_pack(&current, kept.collect())).await?;
        self.notes.extend(others);
        Ok(())
    }

    /// Reverts the operation's pack change, except in the `kept` columns.
    pub(super) async fn choose_pack(
        &mut self,
        current: &Arc<Pack>,
        mut kept: Kept,
    ) -> Result<(), Error> {
        let operation = self.revision.operation.clone();
        let mut from = self.files(operation.pack_after.as_deref())?;
        let mut to = self.files(operation.pack_before.as_deref())?;
        if operation.state == State::Committed {
            std::mem::swap(&mut from, &mut to);
        }
        let earlier_pack = to.as_deref().map(parse).transpose()?.map(Arc::new);
        let is_changed = operation.pack_before != operation.pack_after;
        let mut chosen = Arc::clone(current);
        let mut is_complete = false;
        if is_changed && operation.pack_before.is_some() {
            let files = match (self.files(Some(current.hash()))?, from, to) {
                (Some(files), Some(from), Some(to)) => {
                    let reversal =
                        Reversal { table: self.table.name.clone(), current: files, from, to };
                    Box::pin(self.reverted(current, &reversal, &mut kept)).await?
                }
                _ => Err(HAS_CHANGED.to_owned()),
            };
            let objection = files.as_ref().err().or(kept.values().next()).cloned();
            if let Some(why) = objection.as_ref().filter(|_| operation.kind == Kind::Alter) {
                return Err(conflict(format!("{why}; undo the later operations first")));
            }
            if let Ok(files) = files {
                chosen = Box::pin(self.store(files)).await?;
            }
            is_complete = objection.is_none();
            if chosen.hash() == current.hash() {
                let note = |why: String| format!("the columns stay as they are, because {why}");
                self.notes.extend(objection.map(note));
            } else {
                self.revert(current, &chosen)?;
                for (name, why) in kept {
                    self.notes.push(format!("column {name} stays as it is, because {why}"));
                }
            }
        }
        if let Some(earlier) = earlier_pack.as_deref().filter(|_| is_changed) {
            let retyped = self.retyped_children(earlier, current)?;
            self.notes.extend(retyped);
        }
        self.column_notes = self.notes.len();
        match earlier_pack.filter(|pack| pack.hash() != chosen.hash()) {
            Some(earlier_pack) => {
                self.check_restored([&earlier_pack, &chosen], is_changed && !is_complete).await
            }
            None => Ok(()),
        }
    }

    /// Returns a note on each column of a child table that keeps another type than it had.
    fn retyped_children(&self, earlier: &Pack, current: &Pack) -> Result<Vec<String>, Error> {
        let root = entity_of(current, &self.table)?.name();
        let mut notes = Vec::new();
        let children = current.entities().iter().filter(|entity| entity.name() != root);
        for child in children.filter(|entity| entity.root().name() == root) {
            let old = earlier.entities().iter().filter(|old| old.name() == child.name());
            for was in old.flat_map(|old| old.fields()) {
                let is =
                    child.fields().iter().find(|is| is.name == was.name && is.kind != was.kind);
                notes.extend(is.map(|FieldDef { name, kind, .. }| {
                    format!(
                        "column {name} of the child table {} stays {kind}; retype it to make it {} again",
                        child.table(),
                        was.kind
                    )
                }));
            }
        }
        Ok(notes)
    }

    /// Returns the reverted pack and adds to the `kept` columns, or returns why all of them stay.
    async fn reverted(
        &self,
        current: &Arc<Pack>,
        reversal: &Reversal,
        kept: &mut Kept,
    ) -> Result<Result<Files, String>, Error> {
        let later = self.later_records(self.since).await?;
        // A column change applies to all records, so it may drop columns or change the key.
        let is_strict = self.operation().kind != Kind::Alter && !later.is_empty();
        let old = entity_of(current, &self.table)?;
        let mut needed: Vec<Loss> = Vec::new();
        loop {
            let names: BTreeSet<String> = kept.keys().cloned().collect();
            let Some(Reverted { mut files, conflicts }) = reversal.apply(&names)? else {
                return Ok(Err(kept
                    .values()
                    .next()
                    .map_or(HAS_CHANGED, String::as_str)
                    .to_owned()));
            };
            for loss in needed.iter().filter(|loss| !names.contains(&loss.column)) {
                files =
                    widened(&files, &self.table.name, &loss.column, &loss.samples).unwrap_or(files);
            }
            let pack = Arc::new(parse(&files)?);
            let new = entity_of(&pack, &self.table)?;
            let before = kept.len() + needed.len();
            if is_strict && revision::reorders(old, new) {
                return Ok(Err(format!("later records {OTHER_KEY}")));
            }
            if is_strict {
                let typed = old.fields().iter().filter(|is| self.loses_type(is, new.fields()));
                for name in typed.map(|is| is.name.clone()) {
                    kept.insert(name.clone(), format!("later records use the type of {name}"));
                }
                for name in lost_aliases(new, old) {
                    kept.insert(name, "later records may have both of its fields".to_owned());
                }
            }
            let lost = self.losses([current, &pack], &later, is_strict).await?;
            let why = |loss: &Loss| format!("later records would lose values of {}", loss.column);
            let objection = lost.first().map(why);
            for loss in lost {
                // Without the operation, these records would have widened the column themselves.
                let is_text =
                    |def: &FieldDef| def.name == loss.column && def.kind == FieldType::Text;
                let is_first = needed.iter().all(|other| other.column != loss.column);
                match is_strict && is_first && old.fields().iter().any(is_text) {
                    true => needed.push(loss),
                    false => kept.extend([(loss.column.clone(), why(&loss))]),
                }
            }
            if kept.len() + needed.len() == before {
                let changed =
                    |name: String| (name.clone(), format!("column {name} has changed since"));
                kept.extend(conflicts.into_iter().map(changed));
                return Ok(objection.map_or(Ok(files), Err));
            }
        }
    }

    /// Returns whether the undone load typed an empty column, as later records would have too.
    fn loses_type(&self, column: &FieldDef, earlier: &[FieldDef]) -> bool {
        (self.operation().kind, self.operation().state) == (Kind::Load, State::Undone)
            && !matches!(column.kind, FieldType::Text | FieldType::Json)
            && earlier.iter().any(|was| was.name == column.name && was.kind == FieldType::Text)
    }

    /// Fails if the records that come back into effect do not fit the second pack version.
    async fn check_restored(&self, packs: [&Arc<Pack>; 2], is_strict: bool) -> Result<(), Error> {
        let records = &self.revision.release;
        let operation = self.operation();
        let earlier_entity = entity_of(packs[0], &self.table)?;
        let chosen = entity_of(packs[1], &self.table)?;
        let is_changed = operation.pack_before != operation.pack_after;
        let why = if is_changed && !records.is_empty() && revision::reorders(earlier_entity, chosen)
        {
            OTHER_KEY.to_owned()
        } else {
            let lost = self.losses(packs, records, is_strict).await?;
            let columns: Vec<String> = lost.into_iter().map(|loss| loss.column).collect();
            if columns.is_empty() {
                return Ok(());
            }
            format!("would lose values of {}", columns.join(", "))
        };
        Err(conflict(format!("the records to restore {why}; undo the later operations first")))
    }

    /// Returns what `records` would lose under the second pack version.
    async fn losses(
        &self,
        packs: [&Arc<Pack>; 2],
        records: &RecordSet,
        is_strict: bool,
    ) -> Result<Vec<Loss>, Error> {
        if records.is_empty() || packs[0].hash() == packs[1].hash() {
            return Ok(Vec::new());
        }
        let services = &self.tx.services;
        let table = &self.table;
        let skipped = services.catalog.view().all_records(table)?.without(records);
        Box::pin(losses_except(services, table, packs, &skipped, is_strict)).await
    }

    fn revert(&mut self, current: &Pack, to: &Pack) -> Result<(), Error> {
        let notes = &mut self.notes;
        let services = &self.tx.services;
        let table = &self.table;
        let old = entity_of(current, table)?;
        let new = entity_of(to, table)?;
        let renames = renamed_columns(old, new);
        let is_renamed = |name: &String| renames.iter().any(|(was, is)| was == name || is == name);
        let carries = revision::carries_rows(&services.catalog.view(), table, &self.revision)?;
        for field in new.fields().iter().filter(|field| !is_renamed(&field.name)) {
            let name = &field.name;
            let kind = field.kind;
            let note = match old.fields().iter().find(|was| was.name == *name) {
                Some(was) if was.kind == kind => continue,
                Some(was) => format!("column {name} changes from {} to {kind}", was.kind),
                None => format!("column {name} is restored"),
            };
            if carries && self.revision.operation.kind == Kind::Alter {
                return Err(conflict(format!(
                    "the earlier values of column {name} have expired from Bronze"
                )));
            }
            notes.push(note);
        }
        let dropped = old.fields().iter().filter(|was| {
            !is_renamed(&was.name) && new.fields().iter().all(|is| is.name != was.name)
        });
        notes.extend(dropped.map(|field| format!("column {} is dropped", field.name)));
        notes.extend(renames.iter().map(|(was, is)| format!("column {was} is renamed to {is}")));
        notes.extend(revision::reorders(old, new).then(|| "the key or version changes".to_owned()));
        let removed =
            current.search().iter().filter(|was| to.search().iter().all(|is| is.name != was.name));
        notes.extend(removed.map(|index| format!("search index {} is removed", index.name)));
        revision::set_pack(services, table, &mut self.revision, to.hash(), &[])
    }

    /// Returns the remaining records that came into effect after a catalog version.
    async fn later_records(&self, since: u64) -> Result<RecordSet, Error> {
        let services = &self.tx.services;
        let table = &self.table;
        // The log below supplies the loads among the commits whose records are lost.
        let lost = services.catalog.view().unreadable(table, &RecordSet::default())?.commit;
        let mut records = RecordSet::default();
        let mut commits = Commits::of(services, table)?.after(lost);
        while let Some(commit) = commits.next().await? {
            for (first, count) in
                offsets_of(&commit).into_iter().filter(|_| commit.version > Some(since))
            {
                records.insert(commit.shard, &(first..first + count).into());
            }
        }
        let view = services.catalog.view();
        for other in view.operations(table.id) {
            let other = other?;
            // A restore renumbers commits, but not operations.
            records =
                match other.state == State::Committed && other.number.max(other.reversed) > since {
                    true => records.with(&other.records),
                    false => records.without(&other.records),
                };
        }
        Ok(records.without(&revision::withdrawn_after(&view, table, &self.revision)?))
    }

    /// Returns a pack version under the table's present name, unless it was deleted.
    fn files(&self, hash: Option<&str>) -> Result<Option<Files>, Error> {
        let find = |hash: &str| self.tx.services.catalog.view().get::<Packs>(&hash.to_owned());
        let Some(record) = hash.map(find).transpose()?.flatten() else { return Ok(None) };
        let files: Files = record.files.into_iter().map(|file| (file.path, file.content)).collect();
        rename_table(&files, &self.table.subject, &self.table.name).map(Some)
    }

    async fn store(&self, files: Files) -> Result<Arc<Pack>, Error> {
        let pack = parse(&files)?;
        let record = records::Pack {
            hash: pack.hash().to_owned(),
            name: pack.name().to_owned(),
            files: files.into_iter().map(|(path, content)| PackFile { path, content }).collect(),
            created_at: 0,
            tenants: [self.table.tenant_id].into(),
            is_derived: true,
        };
        store_for(&self.tx.services, &self.table, record).await
    }
}
