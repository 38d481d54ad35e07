//! Gives each expression and parameter PostgreSQL's type, and computes with that type.
//!
//! A value's **kind** is its PostgreSQL type, and its **held** type is the Arrow type in which it
//! is computed. A **note** is a cast whose field name encodes type information that the planner's
//! types cannot represent.
//!
//! DataFusion's planner derives the *declared* types, in which `0.1` is a float and
//! `extract(month FROM d)` an integer. Clients and stored tables depend on them, and on column names
//! that mention them. So the finished plan is typed again, and its result is converted once.
//!
//! ```text
//! Before: SELECT qty * <float 0.1>
//! After:  SELECT <to float>(<decimal product>(qty, <decimal 0.1>))
//! ```

mod branches;
mod calls;
mod expressions;
mod math;
mod operators;
mod output;
mod parameters;
mod plans;
mod relation;
mod rounding;
mod stored;
mod times;
mod types;
mod values;

use std::cell::LazyCell;
use std::collections::HashMap;
use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::common::tree_node::{Transformed, TreeNode, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::logical_expr::{LogicalPlan, TableSource};
use lakewright_proto::sql_type::SqlType;

use crate::declared;
use crate::dialect::json;
use crate::functions::numeric::notes::{self, noted};
pub use parameters::parameters;
use relation::{Relation, Scope};
pub use stored::{keep_fractions, keep_integers};
pub use types::PG_TYPE;
use types::{Kind, Origin, Type};

/// The types in which a query returns its result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ResultTypes {
    /// The declared types, for marts and other internal readers.
    #[default]
    Stored,
    /// The declared types, for a Flight SQL client.
    Arrow,
    /// PostgreSQL's types, for a client of that protocol.
    Postgres,
    /// PostgreSQL's types as far as a table can store them, for the models of a project.
    Model,
}

/// A plan that computes with PostgreSQL's types.
#[derive(Clone, Debug)]
pub struct Typed {
    /// The plan, including the conversion of its result.
    pub plan: LogicalPlan,
    /// For each column, the name of a PostgreSQL type that its Arrow type does not imply.
    pub type_names: Vec<Option<String>>,
}

#[derive(Default)]
struct Pass {
    /// The enclosing queries, innermost last.
    outer: Vec<Scope>,
    /// The input of the last node, if that is a projection.
    selected_from: Option<Scope>,
    /// The names and work tables of the enclosing recursive queries.
    recursions: Vec<(String, Relation)>,
    work_tables: HashMap<(String, SchemaRef), Arc<dyn TableSource>>,
    parameters: HashMap<String, Type>,
    /// Whether the rules of [`mod@parameters`] apply.
    infers_all: bool,
    times: times::Times,
    /// Grows whenever a schema may have changed.
    changes: usize,
}

impl Pass {
    /// Types a whole query. The second attempt is that of [`Self::whole_expression`], for a quotient
    /// that a subquery computes.
    fn query(&mut self, plan: &LogicalPlan) -> DfResult<Relation> {
        self.plan(plan.clone()).or_else(|error| match keep_integers(plan.clone()) {
            Ok(new) if new.transformed => self.plan(new.data).map_err(|_| error),
            _ => Err(error),
        })
    }
}

/// Types a plan. It must be applied once, before [`crate::prepare`].
pub fn assign(plan: &LogicalPlan, state: &SessionState, to: ResultTypes) -> DfResult<Typed> {
    let mut pass = Pass::default();
    let typed = pass.query(plan)?;
    let schema = LazyCell::new(|| output::declared(plan, state));
    let mut columns = typed.columns();
    let mut type_names = vec![None; typed.types.len()];
    for (at, column) in columns.iter_mut().enumerate() {
        if to == ResultTypes::Model {
            let json = json::type_of(&typed.plan, at).map(str::to_owned);
            type_names[at] =
                json.or(output::to_model(column, || declared::modifiers::of_column(plan, at))?);
            continue;
        }
        if to == ResultTypes::Postgres && column.of.origin != Origin::View {
            type_names[at] = output::to_postgres(column)?;
            if column.of.kind == Kind::Int8 && declared::is_named(plan, at, declared::OID) {
                type_names[at] = Some(declared::OID.to_owned());
            } else if let Some(name) = json::type_of(&typed.plan, at) {
                type_names[at] = Some(name.to_owned());
            }
        } else if pass.times.has_changes && column.of.element().is_temporal() {
            times::to_declared(column, schema.field(at).data_type(), to);
        } else if pass.changes > 0 && output::may_differ(&column.of) {
            output::to_declared(column, schema.field(at).data_type())?;
        }
        if to != ResultTypes::Stored
            && column.of.kind == Kind::Named("bpchar")
            && let Some(SqlType::Char(length)) = declared::of_column(plan, at)
        {
            column.expr = declared::padded(column.expr.clone(), length);
        }
    }
    Ok(Typed { plan: typed.with_columns(columns)?.plan, type_names })
}

/// Makes the columns of a view keep their declared types under [`ResultTypes::Postgres`] when they
/// are selected unchanged. Clients decode them by the types that the catalog lists.
pub fn keep_listed_types(view: LogicalPlan, state: &SessionState) -> DfResult<LogicalPlan> {
    let typed = Pass::default().query(&view)?;
    let declared = output::declared(&view, state);
    let view = Relation { plan: view, types: typed.types };
    let mut columns = view.columns();
    for (at, (column, field)) in columns.iter_mut().zip(declared.fields()).enumerate() {
        let mut shown = column.clone();
        let is_named =
            output::to_postgres(&mut shown)?.is_some() || json::type_of(&typed.plan, at).is_some();
        if is_named || shown.of.held != *field.data_type() {
            column.expr = noted(column.expr.clone(), field.data_type().clone(), notes::LISTED);
        }
    }
    Ok(view.with_columns(columns)?.plan)
}

/// Declares the columns of a view with their [`ResultTypes::Model`], which the catalog lists.
pub fn keep_model_types(view: LogicalPlan) -> DfResult<LogicalPlan> {
    let view = Relation { types: Pass::default().query(&view)?.types, plan: view };
    let mut columns = view.columns();
    for column in &mut columns {
        column.make_timestamp();
        let listed = output::storable(&column.of);
        let is_stored = column.of.origin == Origin::Table && column.of.held == listed;
        if column.of.kind.is_number() && !is_stored {
            column.expr = noted(column.expr.clone(), listed, notes::LISTED);
        }
    }
    Ok(view.with_columns(columns)?.plan)
}

/// Runs one level of a recursion inside DataFusion's traversal, which grows the stack as needed.
fn with_stack<N: TreeNode, T: Default>(
    node: N,
    step: &mut dyn FnMut(N) -> DfResult<(N, T)>,
) -> DfResult<(N, T)> {
    let mut result = T::default();
    let node = node.transform_down(|node| {
        let new;
        (new, result) = step(node)?;
        Ok(Transformed::new(new, true, TreeNodeRecursion::Stop))
    })?;
    Ok((node.data, result))
}
