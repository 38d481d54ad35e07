//! Looks up the column names and keys that some rewrites depend on.

use std::collections::{BTreeSet, HashMap};
use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::catalog::TableProvider;
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::sql::planner::object_name_to_table_reference;
use datafusion::sql::sqlparser::ast::{
    Expr, ObjectName, OrderByKind, Query, Select, SetExpr, Statement, TableFactor, VisitorMut,
};
use lakewright_proto::boxed;

use super::grouping::ungrouped;
use super::namespace::{Columns, Namespace};
use super::spelling::unfolded_names;
use super::syntax::{alias_of, folded, joins_by_name, last_name, row_arguments};
use super::widths::Width;
use crate::rewrite::names::star::Hidden;
use crate::walk::columns::declared_type;
use crate::walk::{Walk as _, visit_relations};

/// The columns of the tables and views that a statement reads.
#[derive(Debug, Default)]
pub struct Tables {
    columns: HashMap<ObjectName, Columns>,
    /// A catalog can reuse the plan of a computed table only while its provider exists.
    providers: Vec<Arc<dyn TableProvider>>,
}

impl Tables {
    /// Returns whether a statement joins by name, or may use a whole row, an ungrouped column or a
    /// name that must be respelled.
    pub fn are_needed(statement: &mut Statement) -> bool {
        let mut search = Search::default();
        statement.walk_mut(&mut search).is_break() || !search.tables.is_disjoint(&search.values)
    }

    /// Adds the primary keys.
    pub fn with_keys<E>(
        mut self,
        key: impl Fn(&ObjectName) -> Result<Vec<String>, E>,
    ) -> Result<Self, E> {
        for (name, columns) in &mut self.columns {
            columns.key = key(name)?;
        }
        Ok(self)
    }

    /// Looks up a statement's tables. Missing ones are left for the planner to report.
    #[boxed]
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
        let mut tables = Self::default();
        for name in names {
            let reference = object_name_to_table_reference(name.clone(), true)?;
            let Ok(schema) = state.schema_for_ref(reference.clone()) else { continue };
            let table = match schema.table(reference.table()).await {
                Ok(Some(table)) => table,
                // An unqualified name may be that of a WITH query.
                Err(e) if reference.schema().is_some() => return Err(e),
                _ => continue,
            };
            let hidden = hidden.get(&name.to_string()).cloned().unwrap_or_default();
            let mut names: Vec<String> =
                table.schema().fields().iter().map(|f| f.name().clone()).collect();
            names.retain(|name| !hidden.contains(name));
            let widths = widths(table.as_ref());
            tables.columns.insert(name, Columns { names, hidden, widths, ..Columns::default() });
            tables.providers.push(table);
        }
        Ok(tables)
    }

    pub(super) fn columns(&self, table: &ObjectName) -> Option<&Columns> {
        self.columns.get(table)
    }
}

fn widths(table: &dyn TableProvider) -> HashMap<String, Width> {
    let schema = table.schema();
    let widths = schema.fields().iter().filter_map(|field| {
        let declared = table.get_column_default(field.name()).and_then(declared_type);
        Some((field.name().clone(), Width::of(field.data_type(), declared)?))
    });
    widths.collect()
}

#[derive(Default)]
struct Search {
    tables: BTreeSet<String>,
    /// The unqualified names in expressions, and the qualifiers of a function's column.
    values: BTreeSet<String>,
}

impl VisitorMut for Search {
    type Break = ();

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        match (alias_of(factor).and_then(|alias| Some(folded(&alias.as_ref()?.name))), factor) {
            (None, TableFactor::Table { name, .. }) => self.tables.extend([last_name(name)]),
            (alias, _) => self.tables.extend(alias),
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            Expr::Identifier(name) => self.values.extend([folded(name)]),
            Expr::CompoundIdentifier(parts) => match parts.as_slice() {
                [table, name]
                    if [folded(table).as_str(), VALUE].contains(&folded(name).as_str()) =>
                {
                    self.values.extend([folded(table)]);
                }
                _ => {}
            },
            other => self.values.extend(row_arguments(other).into_iter().map(|(table, _)| table)),
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        if let (SetExpr::Select(select), Some(OrderByKind::Expressions(keys))) =
            (&*query.body, query.order_by.as_ref().map(|order| &order.kind))
        {
            let order = Vec::from_iter(keys.iter().map(|key| &key.expr));
            if !ungrouped(select, &order, &Namespace::default()).is_empty() {
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        match select.from.iter_mut().any(joins_by_name)
            || select.projection.iter_mut().any(|item| !unfolded_names(item).is_empty())
            || !ungrouped(select, &[], &Namespace::default()).is_empty()
        {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    }
}

/// The column of a series.
pub(crate) const VALUE: &str = "value";
