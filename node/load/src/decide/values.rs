//! Refuses or reports a load that would turn values into null.

use std::sync::Arc;

use lakewright_actors::packs::alter::Column;
use lakewright_actors::packs::infer::Table;
use lakewright_actors::packs::infer::stored::{Stored, alias_in_use, lost_aliases};
use lakewright_actors::transaction::losses;
use lakewright_proto::Error;
use lakewright_storage::pack::{FieldDef, FieldSource, FieldType, OnError, TypeOrigin};

use super::types::examples;
use super::{Job, Plan};
use crate::destination::{Destination, parse};
use crate::invalid;

/// Warns of the values that a column with a fixed type stores as null.
fn misfits(target: &Stored, inferred: &Table, def: &FieldDef) -> Option<String> {
    let is_fixed = def.origin == TypeOrigin::Fixed && def.on_error != OnError::Reject;
    let (_, field) = is_fixed.then(|| target.field_of(def, inferred))??;
    let values: Vec<String> = field.misfits(def).into_iter().map(|(text, _)| text).collect();
    let outcome = if def.on_error == OnError::Round { "rounded or null" } else { "null" };
    (!values.is_empty()).then(|| {
        let name = &def.name;
        let kind = def.kind;
        let values = examples(&values);
        format!("column {name} stays {kind}, so values such as {values} are {outcome}")
    })
}

/// Fails if the files have columns that the table of a `pack` lacks.
pub(super) fn require_known_headers(plan: &Plan, pack: &str) -> Result<(), Error> {
    let Some(stored) = &plan.to.stored else { return Ok(()) };
    let columns = Vec::from_iter(stored.entity.fields().iter().map(|def| def.name.as_str()));
    let mut headers = Vec::new();
    for def in plan.target.entity.fields() {
        if let FieldSource::Path(path, _) = &def.source
            && !columns.contains(&def.name.as_str())
        {
            headers.extend(path.field_names().next().map(|header| format!("{header:?}")));
        }
    }
    if headers.is_empty() {
        return Ok(());
    }
    Err(invalid(format!(
        "table {} has no column for {}, and a load cannot change pack {pack}; remove those columns \
         from the files, or give them one of the names {}",
        plan.to.name,
        headers.join(", "),
        columns.join(", ")
    )))
}

/// Returns whether two columns could hold the same values.
fn are_alike(a: FieldType, b: FieldType) -> bool {
    let a = a.arrow(0);
    let b = b.arrow(0);
    a == b || a.is_numeric() && b.is_numeric() || a.is_temporal() && b.is_temporal()
}

impl Job<'_> {
    /// Compares the `target` with the stored table and the records. Returns notices.
    pub(super) async fn check_values(
        self,
        to: &Destination,
        target: &Stored,
        inferred: &Table,
        replaces: bool,
    ) -> Result<Vec<String>, Error> {
        let (Some(table), Some(old)) = (&to.table, &to.stored) else { return Ok(Vec::new()) };
        let separated = lost_aliases(&old.entity, &target.entity);
        if !separated.is_empty() && !replaces {
            let old = Arc::new(parse(&old.files)?);
            let new = Arc::new(parse(&target.files)?);
            let lost = losses(&self.lake.services, table, &old, &new).await?;
            if let Some(loss) = lost.iter().find(|loss| separated.contains(&loss.column)) {
                return Err(alias_in_use(&loss.column));
            }
        }
        let columns = target.entity.fields().iter();
        let lost_values = columns.filter_map(|def| misfits(target, inferred, def));
        let mut notices = Vec::from_iter(lost_values.map(|text| self.client.warning(text)));
        if replaces && table.rows > 0 {
            let names: Vec<String> =
                inferred.fields.iter().map(|field| field.from.clone()).collect();
            notices.extend(self.check_emptied(to, target, target.lacking(&names)).await?);
        }
        Ok(notices)
    }

    /// Warns if a replacement empties columns that other objects use. Fails if it also adds a
    /// column of a similar type, which may hold their values under another name.
    async fn check_emptied(
        self,
        to: &Destination,
        target: &Stored,
        lacking: Vec<String>,
    ) -> Result<Option<String>, Error> {
        let (Some(table), Some(old)) = (&to.table, &to.stored) else { return Ok(None) };
        // Files that share no field with the table are meant to replace its columns.
        let is_related = lacking.len() < old.entity.fields().len();
        let mut without = old.clone();
        let mut emptied = Vec::new();
        for name in lacking.into_iter().filter(|name| !name.starts_with('_')) {
            let files = Column::find(&without.files, &without.entity, &name)?.dropped()?;
            let query = format!(
                "SELECT 1 FROM silver.\"{}\" WHERE \"{name}\" IS NOT NULL LIMIT 1",
                to.name
            );
            // A pack cannot be planned without its last column, or one that a rule uses.
            if !to.check(self.lake, &query).await?.is_empty() && without.update(files).is_ok() {
                emptied.push(name);
            }
        }
        if emptied.is_empty() {
            return Ok(None);
        }
        let users = self.lake.host.column_users(table, without.files, &emptied).await?.join(", ");
        if users.is_empty() {
            return Ok(None);
        }
        let what = format!("the files lack {}, so {users} would read null", emptied.join(", "));
        let before = old.entity.fields();
        let may_be_renamed = |def: &&FieldDef| {
            before.iter().all(|was| was.name != def.name)
                && before
                    .iter()
                    .any(|was| emptied.contains(&was.name) && are_alike(was.kind, def.kind))
        };
        match target.entity.fields().iter().find(may_be_renamed).filter(|_| is_related) {
            None => Ok(Some(self.client.warning(what))),
            Some(new) => Err(invalid(format!(
                "{what}; if {} is a new name, add it to the column's `from` in the pack, and \
                 otherwise give the files an empty column or change what reads it",
                new.name
            ))),
        }
    }
}
