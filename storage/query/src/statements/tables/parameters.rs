//! Gives the parameters of a write their values, without parsing it again.

use arrow_array::RecordBatch;
use lakewright_proto::{Error, invalid};
use lakewright_sql::statement::{Fragment, Nulls, Sql, Values, parameter_index, standard};

use super::change::{Action, Change, Clause, Effect, Main, Source, TableChange};
use super::constants::Value;
use super::definition::CreateTable;
use super::parse::{Write, WriteStatement};

/// The most rows of parameters that one `INSERT` takes at once.
const INSERT_ROWS: usize = 8_192;

/// A place where parameters can occur.
enum Place<'a> {
    Fragment(&'a mut Fragment),
    Value(&'a mut Value),
}

impl Clause {
    fn places(&mut self) -> Vec<Place<'_>> {
        let mut all = vec![Place::Fragment(&mut self.condition)];
        if let Effect::Update(set) | Effect::Insert(set) = &mut self.effect {
            all.extend(set.values.iter_mut().map(Place::Fragment));
        }
        all
    }
}

impl TableChange {
    fn places(&mut self) -> Vec<Place<'_>> {
        let mut all = Vec::from_iter(self.returning.as_mut().map(Place::Fragment));
        match &mut self.action {
            Action::Insert { source, conflict, .. } => {
                match source {
                    Source::Values(rows) => all.extend(rows.iter_mut().flatten().map(Place::Value)),
                    Source::Query { sql, .. } => all.push(Place::Fragment(sql)),
                    Source::Copy(_) => {}
                }
                if let Some(conflict) = conflict {
                    all.extend(conflict.predicate.as_mut().map(Place::Fragment));
                    all.extend(conflict.clause.places());
                }
            }
            Action::Modify { from, clause } => {
                all.extend(from.as_mut().map(|from| Place::Fragment(&mut from.tables)));
                all.extend(clause.places());
            }
            Action::Merge { source, on, clauses } => {
                all.extend([Place::Fragment(&mut source.table), Place::Fragment(on)]);
                all.extend(clauses.iter_mut().flat_map(|(_, clause)| clause.places()));
            }
        }
        all
    }
}

impl Change {
    fn places(&mut self) -> impl Iterator<Item = Place<'_>> {
        let parts = self.with.items.iter_mut().map(|item| &mut item.body).chain([&mut self.main]);
        parts.flat_map(|part| match part {
            Main::Table(change) => change.places(),
            Main::Query(query) => vec![Place::Fragment(query)],
        })
    }

    /// Counts the parameters, once the statement has been read.
    pub(super) fn count_parameters(&mut self) {
        let counts = self.places().map(|place| match place {
            Place::Fragment(fragment) => fragment.parameter_count(),
            Place::Value(value) => value.sql.parameter_count(),
        });
        self.parameter_count = counts.max().unwrap_or(0);
    }

    fn bind(&self, values: &Values) -> Self {
        let mut bound = self.clone();
        bound.places().for_each(|place| match place {
            Place::Fragment(fragment) => fragment.bind(values),
            Place::Value(value) => value.bind(values),
        });
        bound
    }

    /// Returns the only row of an `INSERT`, if it has neither expressions nor `ON CONFLICT`. Its
    /// meaning then does not depend on the rows that were inserted before.
    fn repeatable_row(&self) -> Option<&[Value]> {
        let Main::Table(change) = &self.main else { return None };
        let Action::Insert { source: Source::Values(rows), conflict: None, .. } = &change.action
        else {
            return None;
        };
        let [row] = rows.as_slice() else { return None };
        let is_plain = self.with.items.is_empty()
            && change.returning.iter().all(|list| list.parameter_count() == 0)
            && row.iter().all(|value| value.is_constant() || parameter_in(value).is_some());
        is_plain.then_some(row.as_slice())
    }

    /// Returns the `INSERT` that has `row` once for each row of parameters.
    fn repeat(&self, row: &[Value], parameters: &RecordBatch) -> Result<Self, Error> {
        let with_array = |value: &Value| {
            let Some(index) = parameter_in(value) else { return Ok(value.clone()) };
            let values = standard(parameters.column(index));
            let values =
                values.map_err(|e| invalid(format!("cannot bind parameter ${}: {e}", index + 1)));
            values.map(Value::of_array)
        };
        let row = row.iter().map(with_array).collect::<Result<Vec<_>, Error>>()?;
        let mut repeated = self.clone();
        if let Main::Table(change) = &mut repeated.main
            && let Action::Insert { source, .. } = &mut change.action
        {
            *source = Source::Values(vec![row; parameters.num_rows()]);
        }
        Ok(repeated)
    }
}

fn parameter_in(value: &Value) -> Option<usize> {
    parameter_index(value.sql.as_expr()?)
}

impl WriteStatement {
    /// Returns the number of parameters. As in PostgreSQL, the only definition that can have any is
    /// the query of a new table.
    pub fn parameter_count(&self) -> usize {
        match &self.0 {
            Write::Change(change) => change.parameter_count,
            Write::CreateTable(table) => Sql::new(&table.create.sql).parameter_count(),
            _ => 0,
        }
    }

    /// Fails unless the statement has this many parameters.
    pub fn require_parameters(&self, supplied: usize) -> Result<(), Error> {
        match self.parameter_count() {
            wanted if wanted == supplied => Ok(()),
            wanted => Err(invalid(format!(
                "the statement has {wanted} parameters, but {supplied} values were given"
            ))),
        }
    }

    /// Returns the statement with values for its parameters.
    pub fn bind(&self, values: &Values) -> Result<Self, Error> {
        match &self.0 {
            Write::Change(change) => Ok(Self(Write::Change(change.bind(values)))),
            Write::CreateTable(table) if table.columns.is_none() => {
                // The table stores its query.
                let mut create = table.create.clone();
                create.sql = Sql::new(create.sql).bind(values).printed();
                Ok(Self(Write::CreateTable(CreateTable { create, columns: None, ..*table })))
            }
            _ => Err(invalid("the statement cannot have parameters")),
        }
    }

    /// Returns the statement for the row `next` of the parameters, and advances `next`. A plain
    /// `INSERT` takes many rows at once.
    pub fn bind_rows(&self, rows: &RecordBatch, next: &mut usize) -> Result<Self, Error> {
        self.require_parameters(rows.num_columns())?;
        let first = *next;
        if let Write::Change(change) = &self.0
            && let Some(row) = change.repeatable_row()
        {
            *next = rows.num_rows().min(first + INSERT_ROWS);
            let repeated = change.repeat(row, &rows.slice(first, *next - first))?;
            return Ok(Self(Write::Change(repeated)));
        }
        *next += 1;
        self.bind(&Values::of_row(rows, first, Nulls::Untyped)?)
    }
}
