//! Runs `CREATE`, `ALTER` and `DROP SEQUENCE`, and keeps defaults and their sequences consistent.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode, reasons};

use super::options;
use super::parse::{SequenceChange, SequenceOption, SequenceStatement};
use crate::relations::tables::sequences::{
    IntegerType, Placed, Sequence, ids_in, no_sequence, same_schema,
};
use crate::relations::views::names::{is_builtin, key};
use crate::relations::views::{Views, invalid};
use crate::statements::syntax::ViewName;
use crate::statements::tables::CONSTRAINT_REASONS;
use crate::statements::tables::columns::no_column;
use crate::statements::tables::definition::Alteration;
use crate::statements::tables::execute::{Execution, exists, read_only};

fn in_use(message: String) -> Error {
    invalid(message).because(CONSTRAINT_REASONS[4], &[])
}

fn of_identity(sequence: &Sequence) -> String {
    let column = sequence.column.as_deref().unwrap_or_default();
    format!("sequence {} belongs to the identity column {column}", sequence.name)
}

impl Execution<'_> {
    fn find_sequence(&self, name: &ViewName) -> Result<Option<Placed>, Error> {
        let (schema, name) = name.split(&self.reader.scope.slug)?;
        Ok(self.views.sequence_named(&self.reader.scope, schema, name))
    }

    /// Runs `ALTER TABLE` if it names a sequence, as `pg_dump` and migration tools write it.
    pub(crate) fn alter_as_table(
        &mut self,
        name: &ViewName,
        actions: &[Alteration],
    ) -> Result<bool, Error> {
        let Some(placed) = self.find_sequence(name)? else { return Ok(false) };
        if self.is_relation(&placed.schema, &placed.sequence.name)? {
            return Ok(false);
        }
        match actions {
            [Alteration::Owner(owner)] => self.find_owner(owner).map(drop)?,
            [Alteration::Rename(new)] => {
                self.alter_sequence(placed, &SequenceChange::Rename(new.clone()))?
            }
            [Alteration::Schema(new)] => {
                self.alter_sequence(placed, &SequenceChange::Schema(new.clone()))?
            }
            _ => {
                return Err(invalid(format!(
                    "{} is a sequence, not a table",
                    placed.sequence.name
                )));
            }
        }
        Ok(true)
    }

    fn is_relation(&self, schema: &str, name: &str) -> Result<bool, Error> {
        Ok(self.views.all.contains_key(&key(Some(schema), name))
            || same_schema(schema, "gold") && self.reader.scope.layer_of(name, None)?.is_some())
    }

    /// Returns whether a sequence or any other relation has a name.
    pub(crate) fn is_taken(&self, schema: &str, name: &str) -> Result<bool, Error> {
        Ok(self.views.sequence_at(schema, name).is_some() || self.is_relation(schema, name)?)
    }

    pub(crate) fn change_sequence(&mut self, statement: &SequenceStatement) -> Result<(), Error> {
        match statement {
            SequenceStatement::Create { name, if_not_exists, options } => {
                let (schema, name) = name.split(&self.reader.scope.slug)?;
                let settings = Arc::clone(&self.reader.scope.session_settings);
                let first = settings.listed_schemas().find(|schema| self.has_schema(schema));
                let first = first.filter(|schema| !is_builtin(schema));
                let schema = self.sequence_schema(schema.or(first).unwrap_or("gold"))?;
                if self.is_taken(&schema, name)? {
                    return if *if_not_exists { Ok(()) } else { Err(exists("relation", name)) };
                }
                let mut sequence = Sequence::new(name.to_owned(), IntegerType::Big);
                options::create(&self.reader.scope, &mut sequence, options)?;
                let mut placed = Placed { schema, table: None, sequence };
                self.set_owner(&mut placed, options)?;
                self.put_sequence(placed);
            }
            SequenceStatement::Alter { name, if_exists, change } => {
                match self.find_sequence(name)? {
                    Some(placed) => self.alter_sequence(placed, change)?,
                    None if *if_exists => {}
                    None => return Err(no_sequence(&name.0.join("."))),
                }
            }
            SequenceStatement::Drop { names, if_exists, .. } => {
                for name in names {
                    match self.find_sequence(name)? {
                        Some(placed) if placed.sequence.identity.is_some() => {
                            let owner = of_identity(&placed.sequence);
                            return Err(in_use(format!("{owner}; use DROP IDENTITY")));
                        }
                        Some(placed) => self.remove_sequence(&placed),
                        None if *if_exists => {}
                        None => return Err(no_sequence(&name.0.join("."))),
                    }
                }
            }
        }
        Ok(())
    }

    fn sequence_schema(&self, schema: &str) -> Result<String, Error> {
        if same_schema(schema, "gold") {
            Ok("gold".to_owned())
        } else if is_builtin(schema) {
            Err(read_only(format!("schema {schema} cannot have sequences")))
        } else if self.has_schema(schema) {
            Ok(schema.to_owned())
        } else {
            Err(Error::new(ErrorCode::NotFound, format!("schema {schema} does not exist")))
        }
    }

    fn alter_sequence(&mut self, old: Placed, change: &SequenceChange) -> Result<(), Error> {
        let mut new = old.clone();
        match change {
            SequenceChange::Owner(owner) => return self.find_owner(owner).map(drop),
            SequenceChange::Options(all) => {
                options::alter(&self.reader.scope, &mut new.sequence, all)?;
                self.set_owner(&mut new, all)?;
            }
            SequenceChange::Schema(_) if old.table.is_some() => {
                return Err(invalid("moving a sequence without its table is not supported"));
            }
            SequenceChange::Schema(schema) => new.schema = self.sequence_schema(schema)?,
            SequenceChange::Rename(name) => new.sequence.name.clone_from(name),
        }
        let name = &new.sequence.name;
        let is_moved = *name != old.sequence.name || !same_schema(&new.schema, &old.schema);
        if is_moved && self.is_taken(&new.schema, name)? {
            return Err(exists("relation", name));
        }
        self.remove_sequence(&old);
        self.put_sequence(new);
        Ok(())
    }

    /// Applies `OWNED BY`.
    fn set_owner(&self, placed: &mut Placed, all: &[SequenceOption]) -> Result<(), Error> {
        for option in all {
            match option {
                SequenceOption::Name(_) => {
                    let message = "SEQUENCE NAME is an option of identity columns";
                    return Err(invalid(message).because(reasons::SYNTAX, &[]));
                }
                SequenceOption::OwnedBy(_) if placed.sequence.identity.is_some() => {
                    let owner = of_identity(&placed.sequence);
                    return Err(invalid(format!("{owner}; another owner is not supported")));
                }
                SequenceOption::OwnedBy(None) => {
                    placed.schema = self.sequence_schema(&placed.schema)?;
                    placed.table = None;
                    placed.sequence.column = None;
                }
                SequenceOption::OwnedBy(Some((table, column))) => {
                    let (key, view) = self.table(table)?;
                    view.position(column).ok_or_else(|| no_column(&key, column))?;
                    if !same_schema(view.address(&key).0, &placed.schema) {
                        let message = "a sequence must be in the schema of the table that owns it";
                        return Err(Error::new(ErrorCode::Unmet, message));
                    }
                    placed.table = Some(key);
                    placed.sequence.column = Some(column.clone());
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn owned_by(&mut self, placed: &Placed) -> Option<&mut Vec<Sequence>> {
        Some(&mut self.views.table_mut(placed.table.as_ref()?)?.definition.owned)
    }

    pub(super) fn put_sequence(&mut self, placed: Placed) {
        if let Some(all) = self.owned_by(&placed) {
            return all.push(placed.sequence);
        }
        self.views
            .project
            .get_or_insert_default()
            .sequences
            .insert(placed.sequence.id.clone(), placed);
    }

    pub(super) fn remove_sequence(&mut self, placed: &Placed) {
        let id = &placed.sequence.id;
        if let Some(all) = self.owned_by(placed) {
            return all.retain(|other| other.id != *id);
        }
        self.views.project.get_or_insert_default().sequences.remove(id);
    }

    /// Completes a statement that changed definitions. `before` has those that it started from.
    pub(crate) fn settle_sequences(&mut self, before: &Views, cascades: bool) -> Result<(), Error> {
        let mut dropped = before.sequences();
        if dropped.is_empty() {
            return Ok(());
        }
        let schemas: BTreeMap<_, _> = dropped
            .iter()
            .map(|placed| (placed.sequence.id.clone(), placed.schema.clone()))
            .collect();
        for placed in self.views.sequences() {
            // A table takes its sequences to another schema.
            let name = &placed.sequence.name;
            if schemas.get(&placed.sequence.id).is_some_and(|old| !same_schema(old, &placed.schema))
            {
                let named = self.views.sequences_where(|other| other.name == *name);
                if named.iter().filter(|other| same_schema(&other.schema, &placed.schema)).count()
                    > 1
                {
                    return Err(exists("relation", name));
                }
            }
            if placed.table.is_some() {
                self.follow_column_type(before, placed)?;
            } else if self.draft.schemas.get(&placed.schema) == Some(&false) {
                if !cascades {
                    return Err(in_use(format!(
                        "schema {} is not empty; use CASCADE",
                        placed.schema
                    )));
                }
                self.remove_sequence(&placed);
            }
        }
        let kept: BTreeSet<_> =
            self.views.sequences().into_iter().map(|placed| placed.sequence.id).collect();
        dropped.retain(|placed| !kept.contains(&placed.sequence.id));
        for Placed { sequence, .. } in dropped {
            let is_user = |sql: &String| ids_in(sql).any(|id| id == sequence.id);
            for (key, view) in &mut self.views.all {
                if !view
                    .table_definition()
                    .is_some_and(|table| table.defaults.values().any(is_user))
                {
                    continue;
                } else if !cascades {
                    let name = &sequence.name;
                    return Err(in_use(format!(
                        "a default of {key} uses sequence {name}; drop the default, or use CASCADE"
                    )));
                }
                if let Some(table) = Arc::make_mut(view).as_table_mut() {
                    table.definition.defaults.retain(|_, sql| !is_user(sql));
                }
            }
        }
        Ok(())
    }

    /// Gives a sequence the new type of its column. That of a `serial` column is only widened.
    fn follow_column_type(&mut self, before: &Views, mut placed: Placed) -> Result<(), Error> {
        let (Some(key), Some(column)) = (&placed.table, &placed.sequence.column) else {
            return Ok(());
        };
        let [old, new] = [before, &self.views]
            .map(|views| views.all.get(key).and_then(|view| view.integer_type(column)));
        let is_identity = placed.sequence.identity.is_some();
        match new {
            None if is_identity => Err(super::columns::not_an_integer()),
            Some(new) if old.is_some_and(|old| old != new) => {
                if is_identity || new > placed.sequence.kind {
                    placed.sequence.retype(new);
                    options::validate(&self.reader.scope, &placed.sequence)?;
                    self.remove_sequence(&placed);
                    self.put_sequence(placed);
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }
}
