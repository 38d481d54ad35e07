//! Looks up the column names that USING and NATURAL joins are resolved against.

use std::collections::{BTreeSet, HashMap};
use std::ops::ControlFlow;

use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::sql::planner::object_name_to_table_reference;
use datafusion::sql::sqlparser::ast::{ObjectName, Select, Statement, VisitorMut};

use super::namespace::Columns;
use super::syntax::joins_by_name;
use crate::rewrite::names::star::Hidden;
use crate::walk::{visit_relations, Walk as _};

/// The columns of the tables and views that a statement reads.
#[derive(Debug, Default)]
pub struct Tables(HashMap<ObjectName, Columns>);

impl Tables {
    /// Returns whether a statement has a USING or NATURAL join.
    pub fn are_needed(statement: &mut Statement) -> bool {
        statement.walk_mut(&mut FindJoinByName).is_break()
    }

    /// Looks up a statement's tables. Missing ones are left for the planner to report.
    pub async fn of(
        statement: &Statement,
        state: &SessionState,
        hidden: &Hidden,
    ) -> DfResult<Self> {
        let mut names = BTreeSet::new();
        let _: ControlFlow<()> = visit_relations(statement, |name| {
            names.insert(name.clone());
            ControlFlow::Continue(())
        });
        let mut tables = HashMap::new();
        for name in names {
            let reference = object_name_to_table_reference(name.clone(), true)?;
            let Ok(schema) = state.schema_for_ref(reference.clone()) else { continue };
            let Ok(Some(table)) = schema.table(reference.table()).await else { continue };
            let hidden = hidden.get(&name.to_string()).cloned().unwrap_or_default();
            let mut names: Vec<String> =
                table.schema().fields().iter().map(|f| f.name().clone()).collect();
            names.retain(|name| !hidden.contains(name));
            tables.insert(name, Columns { names, hidden, is_partial: false });
        }
        Ok(Self(tables))
    }

    pub(super) fn columns(&self, table: &ObjectName) -> Option<&Columns> {
        self.0.get(table)
    }
}

struct FindJoinByName;

impl VisitorMut for FindJoinByName {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        match select.from.iter_mut().any(joins_by_name) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    }
}
