//! Decides how rows are identified, so that a guessed key never overwrites a row.
//!
//! Records are merged only on a key that is declared, or whose name identifies the table's own rows
//! ([`naming`]) and that holds in every new file ([`KeyCheck`]). Otherwise a new table keeps every
//! record, and a load into an existing table is refused.

mod ascent;
mod check;
pub mod naming;
mod numbered;
mod overlap;
mod sample;

use lakewright_proto::{Advise as _, Error, ErrorCode, Message, Step};

pub use check::{Evidence, KeyCheck};
pub(crate) use check::{KeyColumns, Keys};
pub use numbered::FirstRows;
pub use overlap::Overlap;
pub(super) use sample::Sample;

pub use super::identity::Identity;
use super::spellings::spelling;
use super::stored::Stored;
use super::{Field, Table};

/// The advice for records that repeat a `unique` key.
pub(crate) const COMBINE: &str = "combine those records into one, or give them different keys";

/// The user's choice of how to identify rows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Choice {
    /// Use the table's key, or guess one.
    Automatic,
    /// Add the records as new rows.
    Append,
    /// Merge on these columns. Without any, every record is a row.
    Key(Vec<String>),
}

/// The circumstances of a load.
#[derive(Clone, Copy)]
pub struct Load<'a> {
    /// The user's choice.
    pub choice: &'a Choice,
    /// The existing table, if any.
    pub stored: Option<&'a Stored>,
    /// Whether the load replaces all rows.
    pub replaces: bool,
}

fn refuse<T>(message: impl Into<Message>) -> Result<T, Error> {
    Err(Error::new(ErrorCode::InvalidArgument, message))
}

fn list<'a>(fields: impl IntoIterator<Item = &'a Field>) -> String {
    fields.into_iter().map(|field| field.name.as_str()).collect::<Vec<_>>().join(",")
}

impl Load<'_> {
    /// Returns the columns to verify as the key, given the table of the first records.
    ///
    /// # Errors
    /// Fails if a declared column does not exist.
    pub fn candidate(&self, table: &Table) -> Result<Vec<usize>, Error> {
        let find = |name: &String| {
            let fields = || table.fields.iter();
            let exact = fields().position(|f| f.name == *name || f.from == *name);
            match exact.or_else(|| fields().position(|f| spelling(&f.from) == spelling(name))) {
                Some(at) => Ok(at),
                None => refuse(format!(
                    "the key {name} is not a column of {}; the files have {}",
                    table.name,
                    list(&table.fields)
                )),
            }
        };
        match (self.choice, self.stored) {
            (Choice::Key(names), _) => names.iter().map(find).collect(),
            (Choice::Append, Some(stored)) if stored.identity == Identity::Declared => {
                Ok(stored.key_in(table))
            }
            (Choice::Append, _) => Ok(Vec::new()),
            (Choice::Automatic, Some(stored)) => Ok(stored.key_in(table)),
            (Choice::Automatic, None) => {
                Ok(naming::own_key(&table.name, &table.fields).into_iter().collect())
            }
        }
    }

    /// Sets the table's key and version. Returns the identity of its rows and any notice.
    ///
    /// # Errors
    /// Fails if the existing table's key could overwrite unrelated rows.
    pub fn decide(
        &self,
        table: &mut Table,
        key: Vec<usize>,
        evidence: Evidence,
    ) -> Result<(Identity, Option<String>), Error> {
        let fields: Vec<&Field> = key.iter().map(|at| &table.fields[*at]).collect();
        let (identity, notice) = self.identity(table, &fields, evidence)?;
        if identity == Identity::Declared {
            table.source_key = fields.iter().map(|field| vec![field.from.clone()]).collect();
        }
        table.key = if identity.is_keyed() { key } else { Vec::new() };
        table.version = naming::version(&table.name, &table.fields).filter(|_| identity.is_keyed());
        Ok((identity, notice))
    }

    fn identity(
        &self,
        table: &Table,
        key: &[&Field],
        evidence: Evidence,
    ) -> Result<(Identity, Option<String>), Error> {
        let name = &table.name;
        let repeats = (evidence.repeated > 0).then(|| {
            // Several parts can fall back to one column.
            let is_first = |at: &usize| key[..*at].iter().all(|f| f.name != key[*at].name);
            let columns = (0..key.len()).filter(is_first).map(|at| key[at]);
            let count = evidence.repeated;
            let key = list(columns);
            format!("{count} records repeat the key {key} within a file")
        });
        let is_unique = !matches!(self.choice, Choice::Key(_))
            && self.stored.is_some_and(|stored| stored.entity.is_unique());
        if let Some(repeats) = repeats.as_ref().filter(|_| is_unique) {
            return refuse(format!("{repeats}, and {name} has one row per key; {COMBINE}"));
        }
        let merged = repeats.map(|repeats| format!("{repeats}; the latest is kept"));

        match (self.choice, self.stored.map(|stored| stored.identity)) {
            (Choice::Key(names), _) if !names.is_empty() => Ok((Identity::Declared, merged)),
            (Choice::Key(_) | Choice::Append, None) | (_, Some(Identity::Record)) => {
                Ok((Identity::Record, None))
            }
            (Choice::Key(_), _) if self.replaces => Ok((Identity::Record, None)),
            // A file that was loaded before would be added a second time.
            (Choice::Key(_), _) => refuse(format!("table {name} already exists").advise(
                "; run `{}` without files to restore every record loaded so far, or add {} to keep \
                 only these files",
                [Step::RemoveKey.on(name), Step::Replace.into()],
            )),
            // The caller verifies that no record would update a row.
            (Choice::Append, Some(Identity::Declared)) => Ok((Identity::Declared, merged)),
            (Choice::Append, before) => {
                let notice = format!("{name} no longer merges on its guessed key");
                Ok((Identity::Appended, (before == Some(Identity::Guessed)).then_some(notice)))
            }
            (Choice::Automatic, None | Some(Identity::Guessed)) => self.guess(table, key, evidence),
            (Choice::Automatic, Some(identity)) => Ok((identity, merged)),
        }
    }

    fn guess(
        &self,
        table: &Table,
        key: &[&Field],
        evidence: Evidence,
    ) -> Result<(Identity, Option<String>), Error> {
        let Some(why) = self.objection(table, key, evidence) else {
            return Ok((Identity::Guessed, None));
        };
        let names = match self.stored {
            Some(stored) => stored.key_columns().join(","),
            None => list(key.iter().copied()),
        };
        if self.stored.is_none() || self.replaces {
            let notice = format!("{names} is not used as the key because {why}");
            let identity = self.stored.map_or(Identity::Position, Stored::identity_without_key);
            return Ok((identity, (!names.is_empty()).then_some(notice)));
        }
        refuse(format!("table {} has the guessed key {names}, but {why}", table.name).advise(
            "; pass {} to add every record, {} to confirm or change the key, or {} to keep only \
             these files",
            [Step::Append, Step::ChooseKey, Step::Replace],
        ))
    }

    /// Returns the reason not to merge on a guessed key.
    fn objection(&self, table: &Table, key: &[&Field], evidence: Evidence) -> Option<String> {
        let Evidence { complete, repeated, shared, identical, is_row_number, are_unrelated } =
            evidence;
        // Successive exports have modification times or unchanged rows. Other files may each
        // number their own rows, and then a few rows can be equal by chance.
        let are_exports = table.fields.iter().any(|f| naming::is_modification_time(&f.name))
            || identical * if is_row_number { 3 } else { 10 } >= shared;
        let is_plausible = match self.stored {
            Some(stored) => stored.has_plausible_key(key),
            None => naming::is_plausible(&table.name, key),
        };
        if key.is_empty() {
            Some("these files do not have it".to_owned())
        } else if repeated > 0 {
            Some(format!("it is not unique: {repeated} records repeat it within a file"))
        } else if are_unrelated || !are_exports {
            Some(format!("it repeats across the files in {} different records", shared - identical))
        } else if !is_plausible {
            Some("it may be unique only by chance and could overwrite unrelated rows".to_owned())
        } else if self.stored.is_none() && complete < table.records {
            Some(format!("{} records have no value for it", table.records - complete))
        } else {
            None
        }
    }
}

#[cfg(test)]
mod tests;
