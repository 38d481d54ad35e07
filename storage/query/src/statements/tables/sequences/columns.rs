//! Defines `serial` and identity columns, and defaults that use a sequence.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{Expr, Ident, ObjectName, Value};
use lakewright_proto::{Error, ErrorCode, quote, reasons};
use lakewright_sql::walk::visit_expressions_mut;

use super::options::{self, bad_option};
use super::parse::{Generation, IdentityChange, SequenceOption};
use crate::planning::client::sequences::{find_sequence, may_use_sequences, sequence_argument};
use crate::relations::names::normalized;
use crate::relations::tables::SavedTable;
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::sequences::counter::Counter;
use crate::relations::tables::sequences::{Sequence, default_name, same_schema};
use crate::relations::views::invalid;
use crate::statements::tables::columns::no_column;
use crate::statements::tables::execute::{Execution, exists};

pub(super) fn not_an_integer() -> Error {
    bad_option("the type of an identity column must be smallint, integer or bigint")
}

fn unmet(message: String) -> Error {
    Error::new(ErrorCode::Unmet, message)
}

/// Refuses the options that the column itself determines.
fn check_identity_options(all: &[SequenceOption], is_new: bool) -> Result<(), Error> {
    let is_refused = |option: &SequenceOption| match option {
        SequenceOption::Type(_) | SequenceOption::OwnedBy(_) => true,
        SequenceOption::Name(_) => !is_new,
        _ => false,
    };
    match all.iter().any(is_refused) {
        true => Err(invalid("the column determines the type, owner and name of its sequence")
            .because(reasons::SYNTAX, &[])),
        false => Ok(()),
    }
}

/// Makes a sequence the default of the column that owns it.
fn attach(view: &mut SavedTable, column: &str, mut sequence: Sequence) {
    let table = &mut view.definition;
    sequence.column = Some(column.to_owned());
    table.defaults.insert(column.to_owned(), sequence.default_sql());
    table.owned.push(sequence);
}

impl Execution<'_> {
    fn is_free_for(&self, view: &SavedTable, name: &str) -> Result<bool, Error> {
        let mut owned = view.definition.owned.iter();
        Ok(owned.all(|sequence| sequence.name != name)
            && !self.is_taken(view.address("").0, name)?)
    }

    fn name_for(&self, view: &SavedTable, column: &str) -> Result<String, Error> {
        let mut number = 0;
        loop {
            let name = default_name(view.address("").1, column, number);
            if self.is_free_for(view, &name)? {
                return Ok(name);
            }
            number += 1;
        }
    }

    /// Gives a column of a definition its own sequence.
    pub(crate) fn generate(
        &self,
        view: &mut SavedTable,
        column: &str,
        Generation { identity, options }: &Generation,
    ) -> Result<(), Error> {
        let scope = &self.reader.scope;
        check_identity_options(options, true)?;
        let kind = view.integer_type(column).ok_or_else(not_an_integer)?;
        if view.definition.defaults.contains_key(column) {
            let message = format!("column {column} cannot have both a default and a sequence");
            return Err(invalid(message).because(reasons::SYNTAX, &[]));
        }
        let mut sequence = Sequence::new(self.name_for(view, column)?, kind);
        for option in options {
            let SequenceOption::Name(name) = option else { continue };
            let (schema, name) = name.split(&scope.slug)?;
            if schema.is_some_and(|schema| !same_schema(schema, view.address("").0)) {
                return Err(unmet(format!("sequence {name} must be in the schema of its table")));
            } else if !self.is_free_for(view, name)? {
                return Err(exists("relation", name));
            }
            name.clone_into(&mut sequence.name);
        }
        sequence.identity = *identity;
        options::create(scope, &mut sequence, options)?;
        attach(view, column, sequence);
        Ok(())
    }

    /// Returns a default in which IDs replace the names of sequences.
    pub(crate) fn bind_default(&self, sql: &str) -> Result<String, Error> {
        let parsed =
            may_use_sequences(sql).then(|| lakewright_sql::dialect::parse_expression(sql).ok());
        // Planning the default reports a syntax error.
        let Some(mut expr) = parsed.flatten() else { return Ok(sql.to_owned()) };
        let scope = &self.reader.scope;
        let mut is_bound = false;
        let failure = visit_expressions_mut(&mut expr, |expr| {
            let Expr::Function(call) = expr else { return ControlFlow::Continue(()) };
            let Some(Expr::Value(literal)) = sequence_argument(call) else {
                return ControlFlow::Continue(());
            };
            if let Value::SingleQuotedString(name) = &mut literal.value {
                match find_sequence(scope, &self.views, name) {
                    Ok(placed) => *name = placed.sequence.id,
                    Err(e) => return ControlFlow::Break(e),
                }
                let name = call.name.0.last().and_then(|part| part.as_ident()).map(normalized);
                call.name = ObjectName::from(vec![Ident::new(name.unwrap_or_default())]);
                is_bound = true;
            }
            ControlFlow::Continue(())
        });
        if let ControlFlow::Break(e) = failure {
            return Err(e);
        } else if !is_bound {
            return Ok(sql.to_owned());
        }
        while let Expr::Nested(inner) = expr {
            expr = *inner;
        }
        Ok(expr.to_string())
    }

    /// Completes `LIKE`. The copy of an identity column gets a new sequence, but a copied default
    /// keeps using that of the source.
    pub(crate) fn copy_generators(
        &self,
        source: &SavedTable,
        view: &mut SavedTable,
        with_identity: bool,
    ) -> Result<(), Error> {
        for source_sequence in &source.definition.owned {
            let (Some(column), Some(_)) = (&source_sequence.column, source_sequence.identity)
            else {
                continue;
            };
            view.definition.defaults.remove(column);
            if with_identity {
                let Sequence { id, name, .. } =
                    Sequence::new(self.name_for(view, column)?, source_sequence.kind);
                let counter = Counter::uncommitted(source_sequence.start);
                attach(view, column, Sequence { id, name, counter, ..source_sequence.clone() });
            }
        }
        Ok(())
    }

    pub(crate) fn alter_identity(
        &mut self,
        key: &str,
        column: &str,
        change: &IdentityChange,
    ) -> Result<(), Error> {
        let mut view = self.table_at(key)?.clone();
        view.position(column).ok_or_else(|| no_column(key, column))?;
        let is_required =
            view.constraints().contains(&Constraint::not_null(&quote::identifier(column)));
        let table = &mut view.definition;
        let id = table.identity_of(column).map(|sequence| sequence.id.clone());
        let at = table.owned.iter().position(|sequence| Some(&sequence.id) == id.as_ref());
        match (change, at) {
            (IdentityChange::Add(generation), _) => {
                if table.defaults.contains_key(column) {
                    return Err(unmet(format!(
                        "column {column} already has a default or an identity"
                    )));
                } else if !is_required {
                    return Err(unmet(format!(
                        "column {column} must be NOT NULL to get an identity"
                    )));
                }
                self.generate(&mut view, column, generation)?;
            }
            (IdentityChange::Set(Generation { identity, options }), Some(at)) => {
                check_identity_options(options, false)?;
                let sequence = &mut table.owned[at];
                sequence.identity = identity.or(sequence.identity);
                options::alter(&self.reader.scope, sequence, options)?;
            }
            (IdentityChange::Drop { .. }, Some(at)) => {
                table.owned.remove(at);
                table.defaults.remove(column);
            }
            (IdentityChange::Drop { if_exists: true }, None) => return Ok(()),
            (_, None) => return Err(unmet(format!("column {column} is not an identity column"))),
        }
        self.put(key.to_owned(), view);
        Ok(())
    }
}
