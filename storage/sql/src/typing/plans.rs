//! Types a plan from its inputs upward. Every column keeps its name.

use std::mem::take;
use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::{
    Aggregate, Distinct, Expr, Join, LogicalPlan, TableScan, ident, lit,
};

use super::relation::{Relation, Scope, project};
use super::types::{Kind, Origin, Type};
use super::values::{Purpose, Value};
use super::{Pass, stored, with_stack};
use crate::declared;
use crate::rules::set_operations::is_set_operation;
use crate::walk::Rewrite as _;
use crate::walk::columns::{Source, sources};
use crate::walk::failures::CALL_PART;

/// The type in which the PostgreSQL connector stores a `numeric` without a scale.
const PLAIN_NUMERIC: DataType = DataType::Decimal128(38, 20);

/// Returns the columns of all inputs. A name refers to the first that has it.
pub(super) fn merged(inputs: &[Scope]) -> Scope {
    if let [only] = inputs {
        return only.clone();
    }
    let mut schema = DFSchema::empty();
    inputs.iter().for_each(|input| schema.merge(&input.schema));
    let mut all = inputs.iter().flat_map(|input| input.schema.iter().zip(input.types.iter()));
    let types =
        schema.iter().filter_map(|column| Some(all.find(|(name, _)| *name == column)?.1.clone()));
    Scope { types: types.collect(), schema: Arc::new(schema) }
}

fn is_lateral(plan: &LogicalPlan) -> bool {
    matches!(plan, LogicalPlan::Subquery(_))
        || matches!(plan.inputs().as_slice(), [input] if is_lateral(input))
}

fn bare(expr: &Expr) -> &Expr {
    match expr {
        Expr::Alias(alias) => bare(&alias.expr),
        other => other,
    }
}

fn is_call(expr: &Expr) -> bool {
    matches!(bare(expr), Expr::AggregateFunction(_) | Expr::WindowFunction(_))
}

/// Finds a call that has the same result.
fn position_of(call: &Expr, calls: &[Expr]) -> Option<usize> {
    calls.iter().position(|other| bare(other) == call && !call.is_volatile())
}

fn scanned(scan: &TableScan) -> Vec<Type> {
    let column = |field: &arrow_schema::FieldRef| {
        let field_type = Type::of_field(field);
        let named = declared::of_scan(scan, field.name()).and_then(|of| Kind::named(of.pg_name()));
        let kind = named.unwrap_or(if field_type.held == PLAIN_NUMERIC {
            Kind::Numeric
        } else {
            field_type.kind
        });
        Type { kind, origin: Origin::Table, ..field_type }
    };
    scan.projected_schema.fields().iter().map(column).collect()
}

impl Pass {
    pub(super) fn plan(&mut self, plan: LogicalPlan) -> DfResult<Relation> {
        let (plan, types) = with_stack(plan, &mut |plan| {
            let typed = match plan {
                LogicalPlan::TableScan(scan) => match self.work_table(&scan) {
                    Some(rows) => Ok(rows),
                    None => {
                        let mut types = scanned(&scan);
                        self.mark_oids(&scan, &mut types);
                        Ok(Relation { types, plan: LogicalPlan::TableScan(scan) })
                    }
                },
                LogicalPlan::Values(rows) => self.values(rows),
                LogicalPlan::Union(union) => self.union(union),
                LogicalPlan::RecursiveQuery(query) => self.recursive(query),
                LogicalPlan::Join(join) if is_set_operation(&join) => self.set_operation(join),
                other => self.node(other),
            };
            typed.map(|typed| (typed.plan, typed.types))
        })?;
        Ok(Relation { plan, types })
    }

    fn node(&mut self, plan: LogicalPlan) -> DfResult<Relation> {
        let changes = self.changes;
        let names = Arc::clone(plan.schema());
        let mut inputs: Vec<Scope> = Vec::new();
        let plan = plan.map_children(|input| {
            let input = match inputs.first().filter(|_| is_lateral(&input)) {
                Some(left) => self.within(left.clone(), |pass| pass.plan(input))?,
                None => self.plan(input)?,
            };
            inputs.push(input.scope());
            Ok(Transformed::yes(input.plan))
        })?;
        let (mut plan, computed) = self.expressions(plan.data, &inputs)?;
        let type_of = |at: usize| match sources(&plan, at).first() {
            Some(Source::Computed(expr)) => {
                // In a projection, it is the first to be compared.
                let mut all = computed.iter().cycle().skip(at).take(computed.len());
                all.find(|value| value.expr == **expr).map(|value| value.of.clone())
            }
            Some(Source::Input(input, at)) => inputs[*input].types.get(*at).cloned(),
            _ => None,
        };
        let inferred: Vec<Option<Type>> = (0..names.fields().len()).map(type_of).collect();
        if self.changes != changes {
            plan = rebuild(plan, &names)?;
        }
        let types = inferred.into_iter().zip(plan.schema().fields()).enumerate();
        let types = types.map(|(at, (inferred, field))| {
            inferred.unwrap_or_else(|| match sources(&plan, at).first() {
                Some(Source::Unnested(from)) if inputs[0].types[*from].kind != Kind::Other => {
                    Type::new(inputs[0].types[*from].kind, field.data_type().clone())
                }
                _ => Type::of(field.data_type().clone()),
            })
        });
        Ok(Relation { types: types.collect(), plan })
    }

    /// Types the expressions of a node, and also returns them.
    fn expressions(
        &mut self,
        mut plan: LogicalPlan,
        inputs: &[Scope],
    ) -> DfResult<(LogicalPlan, Vec<Value>)> {
        let scope = merged(inputs);
        let mut computed = Vec::new();
        match &mut plan {
            LogicalPlan::Join(join) => {
                self.join(join, inputs, &scope)?;
                return Ok((plan, computed));
            }
            LogicalPlan::Subquery(query) => self.outer_references(query, &scope)?,
            _ => {}
        }
        let has_names = matches!(
            plan,
            LogicalPlan::Projection(_)
                | LogicalPlan::Aggregate(_)
                | LogicalPlan::Window(_)
                | LogicalPlan::Distinct(Distinct::On(_))
        );
        let is_filter = matches!(plan, LogicalPlan::Filter(_));
        let is_limit = matches!(plan, LogicalPlan::Limit(_));
        // A subquery in ORDER BY can read columns that are not selected.
        let hidden = self.selected_from.take().filter(|_| matches!(plan, LogicalPlan::Sort(_)));
        let plan = self.within(hidden.unwrap_or_else(|| merged(&[])), |pass| {
            let mut retype = |expr: Expr| -> DfResult<Transformed<Expr>> {
                let mut value = pass.whole_expression(&expr, &scope)?;
                if is_filter {
                    pass.infer(&value, &Type::of(DataType::Boolean));
                } else if is_limit {
                    pass.infer(&value, &Type::of(DataType::Int64));
                    if value.of.is_scalar_number() {
                        value.convert(DataType::Int64)?;
                    }
                }
                if has_names && value.expr != expr {
                    value.expr =
                        NamePreserver::new_for_projection().save(&expr).restore(value.expr);
                }
                computed.extend(has_names.then(|| value.clone()));
                Ok(Transformed::yes(value.expr))
            };
            plan.map_expressions(|expr| match expr {
                Expr::GroupingSet(_) => expr.map_children(&mut retype),
                _ => retype(expr),
            })
        })?;
        self.selected_from = matches!(plan.data, LogicalPlan::Projection(_)).then_some(scope);
        Ok((plan.data, computed))
    }

    pub(super) fn whole_expression(&mut self, expr: &Expr, scope: &Scope) -> DfResult<Value> {
        let value = self.expression(expr.clone(), scope).or_else(|error| {
            // PostgreSQL rejects `make_date(2026, extract(month FROM d) / 3, 1)`, where only
            // an integer quotient has a meaning.
            match stored::truncate(expr.clone(), &scope.schema) {
                Ok(new) if new.transformed => self.expression(new.data, scope).map_err(|_| error),
                _ => Err(error),
            }
        })?;
        self.changes += usize::from(value.expr != *expr);
        Ok(value)
    }

    fn join(&mut self, join: &mut Join, inputs: &[Scope], both: &Scope) -> DfResult<()> {
        for (left, right) in &mut join.on {
            let mut a = self.whole_expression(left, &inputs[0])?;
            let mut b = self.whole_expression(right, &inputs[1])?;
            self.unify(vec![&mut a, &mut b], Purpose::Comparison)?;
            *left = a.expr;
            *right = b.expr;
        }
        if let Some(filter) = &mut join.filter {
            let condition = self.whole_expression(filter, both)?;
            if self.infers_all {
                self.infer(&condition, &Type::of(DataType::Boolean));
            }
            *filter = condition.expr;
        }
        Ok(())
    }
}

/// Recomputes a node's schema. Arithmetic on the results of its calls moves to a projection.
fn rebuild(mut plan: LogicalPlan, names: &DFSchema) -> DfResult<LogicalPlan> {
    // DataFusion cannot plan equal window calls, such as `sum(p)` beside the sum within `avg(p)`.
    let repeats = |calls: &[Expr]| {
        (1..calls.len()).any(|at| position_of(bare(&calls[at]), &calls[..at]).is_some())
    };
    let calls = match &mut plan {
        LogicalPlan::Aggregate(node) if !node.aggr_expr.iter().all(is_call) => &mut node.aggr_expr,
        LogicalPlan::Window(node)
            if !node.window_expr.iter().all(is_call) || repeats(&node.window_expr) =>
        {
            &mut node.window_expr
        }
        _ => return plan.recompute_schema(),
    };
    let mut columns: Vec<Expr> = names.iter().map(Expr::from).collect();
    let first = columns.len() - calls.len();
    for (column, expr) in columns[first..].iter_mut().zip(take(calls)) {
        let lifted = bare(&expr).clone().rewrite_up(|part| {
            if !is_call(&part) {
                return Ok(Transformed::no(part));
            }
            let at = position_of(&part, calls).unwrap_or(calls.len());
            let name = format!("{CALL_PART}{first}_{at}");
            if at == calls.len() {
                calls.push(part.alias(&name));
            }
            Ok(Transformed::yes(ident(name)))
        });
        *column = lifted?.data;
    }
    // The analyzer removes this column when it resolves `grouping`. Nothing else reads it.
    let id = ident(Aggregate::INTERNAL_GROUPING_ID);
    columns.iter_mut().filter(|column| **column == id).for_each(|column| *column = lit(0_u8));
    project(plan.recompute_schema()?, columns, names)
}
