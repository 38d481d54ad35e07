//! Explains type changes, and avoids those that a few stray values would cause.
//!
//! A **stray** value is text, such as a placeholder, in a field that would otherwise have another
//! type.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_actors::packs::infer::stored::{Columns, Files, Stored};
use lakewright_actors::packs::infer::{Field, Kind, Table};
use lakewright_actors::transaction::{compare_as_text, losses};
use lakewright_api::admin::LoadTypeChange;
use lakewright_proto::{Advise as _, Error, Step};
use lakewright_storage::pack::{FieldDef, FieldType, OnError, TypeOrigin};

use super::{Examined, Job};
use crate::destination::{Destination, parse};
use crate::invalid;

/// The number of values that explain a change.
const EXAMPLES: usize = 5;
/// The number of distinct stored values that show why a column is text.
const STORED_VALUES: usize = 10_000;

/// The fields that would have a type without some values, by their indexes.
#[derive(Default)]
pub(super) struct Strays {
    /// Those whose records are rejected instead.
    rejected: Vec<usize>,
    /// The others, with that type and the values.
    kept: Vec<(usize, String, Vec<String>)>,
}

pub(super) fn examples(values: &[String]) -> String {
    values.iter().take(EXAMPLES).map(|value| format!("{value:?}")).collect::<Vec<_>>().join(", ")
}

/// Returns the column that reads each field.
fn readers(stored: Option<&Stored>, table: &Table) -> Vec<Option<FieldDef>> {
    let mut readers = vec![None; table.fields.len()];
    let Some(stored) = stored else { return readers };
    for def in stored.entity.fields() {
        if let Some((at, _)) = stored.field_of(def, table) {
            readers[at].get_or_insert_with(|| def.clone());
        }
    }
    readers
}

fn stray_values(field: &Field, def: Option<&FieldDef>, replaces: bool) -> Vec<String> {
    match def {
        None => field.placeholders(),
        Some(def) if def.kind == FieldType::Text && replaces => field.placeholders(),
        Some(def) if def.on_error == OnError::Reject || replaces && field.kind != Kind::Text => {
            Vec::new()
        }
        Some(def) => {
            field.misfits(def).into_iter().filter(|m| m.1 == Kind::Text).map(|m| m.0).collect()
        }
    }
}

impl Strays {
    /// Records the rejections in the pack, so that every rebuild repeats them.
    pub fn reject_in(&self, target: &mut Stored, table: &Table) -> Result<(), Error> {
        if self.rejected.is_empty() {
            return Ok(());
        }
        let readers = readers(Some(target), table);
        let mut columns = self.rejected.iter().filter_map(|at| readers[*at].as_ref());
        columns.try_for_each(|def| target.reject_invalid(&def.name))
    }

    /// Describes each column whose type changes, or that is text only because of stray values.
    pub fn changes(
        &self,
        old: Option<&Stored>,
        new: &Stored,
        table: &Table,
    ) -> Vec<LoadTypeChange> {
        let change = |def: &FieldDef| {
            let (at, field) = new.field_of(def, table)?;
            let was = old.and_then(|old| old.entity.fields().iter().find(|f| f.name == def.name));
            if was.is_some_and(|was| was.kind == def.kind) {
                return None;
            }
            let stray = self.kept.iter().find(|kept| kept.0 == at && def.kind == FieldType::Text);
            let (old_type, mut values) = match stray {
                Some((_, kind, values)) => (kind.clone(), values.clone()),
                None => {
                    (was?.kind.to_string(), field.misfits(was?).into_iter().map(|m| m.0).collect())
                }
            };
            values.truncate(EXAMPLES);
            let column = def.name.clone();
            let new_type = def.kind.to_string();
            let mut message = match was {
                Some(_) => format!("column {column} changes from {old_type} to {new_type}"),
                None => format!("column {column} is {new_type} instead of {old_type}"),
            };
            if !values.is_empty() {
                message += &format!(" because of {}", examples(&values));
            }
            Some(LoadTypeChange {
                column,
                old_type,
                new_type,
                values,
                is_avoidable: stray.is_some(),
                message,
            })
        };
        new.entity.fields().iter().filter_map(change).collect()
    }
}

impl Job<'_> {
    /// Finds stray values. If the user rejects them, their fields are inferred without them.
    pub(super) async fn strays(
        self,
        to: &Destination,
        mut stored: Option<&mut Stored>,
        examined: &mut Examined,
        replaces: bool,
    ) -> Result<Strays, Error> {
        let readers = readers(stored.as_deref(), &examined.table);
        let mut strays = Strays::default();
        for (at, (field, def)) in examined.table.fields.iter_mut().zip(readers).enumerate() {
            let values = stray_values(field, def.as_ref(), replaces);
            let is_fixed = def.as_ref().is_some_and(|def| def.origin == TypeOrigin::Fixed);
            if values.is_empty() || is_fixed && !self.options.reject_invalid {
                continue;
            }
            let def = def.filter(|def| def.kind != FieldType::Text);
            let rest = field.restricted(|text| !values.contains(text));
            let kind =
                def.as_ref().map_or_else(|| rest.kind.to_string(), |def| def.kind.to_string());
            let question = format!(
                "Column {} would be text instead of {kind} because of {}. Reject those records (r) \
                 or store the column as text (t)?",
                field.name,
                examples(&values)
            );
            let rejects = self.options.reject_invalid
                || self.options.interactive && self.client.ask(question, ["r", "t"]).await?;
            if !rejects {
                strays.kept.push((at, kind, values));
                continue;
            }
            if let Some((stored, def)) = stored.as_deref_mut().zip(def) {
                if !replaces {
                    self.require_readable(to, &def.name).await?;
                }
                stored.reject_invalid(&def.name)?;
            }
            examined
                .notices
                .push(format!("column {} rejects invalid values from now on", field.name));
            *field = rest;
            strays.rejected.push(at);
        }
        Ok(strays)
    }

    /// Fails if rejecting a column's invalid values would also remove stored rows.
    async fn require_readable(self, to: &Destination, column: &str) -> Result<(), Error> {
        let table = &to.name;
        let flag = format!("unreadable:{column}");
        let query =
            format!("SELECT 1 FROM silver.\"{table}\" WHERE array_has(_flags, '{flag}') LIMIT 1");
        if to.check(self.lake, &query).await?.is_empty() {
            return Ok(());
        }
        Err(invalid(format!(
            "rejecting invalid values would also remove the rows of {table} that are flagged \
             {flag}; correct those first"
        )))
    }

    /// Decides what a replacement keeps of the columns. Queries depend on them, and one export
    /// does not show all fields or values, so only a widening to text is taken back.
    pub(super) async fn kept_columns(
        self,
        to: &Destination,
        stored: &Stored,
        inferred: &Table,
        strays: &Strays,
    ) -> Result<Columns, Error> {
        let readers = readers(Some(stored), inferred);
        if to.is_blank || readers.iter().all(Option::is_none) {
            return Ok(Columns::Discarded);
        }
        let texts = stored.typed_texts(inferred);
        let mut restored = HashMap::new();
        if texts.is_empty() {
            return Ok(Columns::Kept(restored));
        }
        let earlier = to.earlier_types(self.lake)?;
        for (at, (field, def)) in inferred.fields.iter().zip(readers).enumerate() {
            let is_chosen = strays.rejected.contains(&at);
            let def = def.filter(|def| texts.contains(&def.name));
            let Some(def) = def else { continue };
            let kind = match earlier.get(&def.name) {
                Some(kind) => Some(Kind::from(*kind)),
                None => self.hidden_type(to, &def.name, field).await?,
            };
            restored.extend(kind.or(is_chosen.then_some(field.kind)).map(|kind| (def.name, kind)));
        }
        Ok(Columns::Kept(restored))
    }

    /// Returns the type of a column that has always been text, but only because of placeholders or
    /// because it never had a value.
    async fn hidden_type(
        self,
        to: &Destination,
        column: &str,
        field: &Field,
    ) -> Result<Option<Kind>, Error> {
        for table in [to.name.clone(), format!("{}__changes", to.name)] {
            // Words come first, so that the limit does not hide them.
            let query = format!(
                "SELECT v FROM (SELECT DISTINCT \"{column}\" AS v FROM silver.\"{table}\") AS t \
                 WHERE v <> '' ORDER BY v ~ '[0-9]', v DESC LIMIT {STORED_VALUES}"
            );
            let values = match to.check(self.lake, &query).await {
                // Text keeps every value.
                Err(e) if crate::is_lost(&e) => return Ok(None),
                rows => rows?.concat(),
            };
            if !values.is_empty() {
                return Ok(field.type_behind_placeholders(&values));
            }
        }
        Ok(Some(field.kind))
    }

    /// Gives text columns that never had a value the types of the files. Returns the target's pack
    /// without this change, if there are any.
    pub(super) async fn type_empty_columns(
        self,
        to: &Destination,
        target: &mut Stored,
        inferred: &Table,
    ) -> Result<Option<Files>, Error> {
        let (Some(table), Some(stored)) = (&to.table, &to.stored) else { return Ok(None) };
        // The types of a table without rows were not inferred from its records.
        let typed = if table.rows > 0 { stored.typed_texts(inferred) } else { Vec::new() };
        let mut empty = Vec::new();
        for column in typed {
            let query =
                format!("SELECT 1 FROM silver.\"{}\" WHERE \"{column}\" <> '' LIMIT 1", to.name);
            if to.check(self.lake, &query).await?.is_empty()
                && !to.retyped_columns(self.lake)?.contains(&column)
            {
                empty.push(column);
            }
        }
        let mut retyped = stored.clone();
        let selected = |column: &String| empty.contains(column);
        // A rule or an index may need text.
        if empty.is_empty() || retyped.infer_types(inferred, selected).is_err() {
            return Ok(None);
        }
        let old = Arc::new(parse(&stored.files)?);
        let new = Arc::new(parse(&retyped.files)?);
        if !losses(&self.lake.services, table, &old, &new).await?.is_empty() {
            return Ok(None);
        }
        let untyped = target.files.clone();
        target.infer_types(inferred, selected)?;
        Ok(Some(untyped))
    }

    /// Makes the table compare its key by the target's types where it can. Returns any warning.
    pub(super) async fn type_key(
        self,
        to: &Destination,
        target: &mut Stored,
        replaces: bool,
    ) -> Result<Option<String>, Error> {
        let (Some(table), Some(old)) = (&to.table, &to.stored) else { return Ok(None) };
        if !target.identity.is_keyed() {
            return Ok(None);
        }
        let services = &self.lake.services;
        let created = table.key_types.as_deref();
        let mut files = target.files.clone();
        let mut warning = None;
        if replaces
            && to.other_pack.is_none()
            && self.lake.host.may_edit_packs()
            && to.has_one_source(self.lake)?
        {
            let Some(reset) = target.entity.key_reset(created) else { return Ok(None) };
            reset.write(target.entity.name(), &mut files)?;
        } else if target.entity.compares_spelling(created) {
            let notice = format!("{} compares its key as text, so 7 and 7.0 are two rows", to.name)
                .advise("; to compare it by value: {}", [Step::RepairTable.on(&to.name)]);
            return Ok(Some(self.client.text(notice)));
        } else if target.entity.key_types().len() < old.entity.key_types().len() {
            let message = compare_as_text(services, table, &mut files, false).await?;
            warning = message.map(|message| self.client.text(message));
        }
        if files != target.files {
            target.update(files)?;
        }
        Ok(warning)
    }
}
