//! Finds the types of expressions in a query, by planning a copy in which they are labelled.

use std::ops::ControlFlow;

use arrow_schema::DataType;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{self as logical, ExprSchemable as _, LogicalPlan};
use datafusion::sql::sqlparser::ast::{Expr, Query, TableFactor, VisitorMut};
use lakewright_proto::sql_type::SqlType;
use lakewright_sql::declared;
use lakewright_sql::walk::Walk as _;

use super::syntax::wrap;

/// Starts the literal that labels an expression. Its position in [`Labels`] follows.
const LABEL: &str = "lakewright label ";

/// An expression's type before PostgreSQL's rules apply, on which earlier releases relied.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Type {
    pub declared: DataType,
    /// Whether it is a float that comes from a `real` which is stored in 64 bits, as in Silver.
    pub is_real: bool,
}

/// The known types of a query's expressions.
#[derive(Default)]
pub(super) struct Types(pub Vec<(Expr, Type)>);

impl Types {
    /// Returns whether an expression has a type that passes a test wherever it occurs.
    pub fn is(&self, expr: &Expr, test: impl Fn(&Type) -> bool) -> bool {
        let mut matching = self.0.iter().filter(|(typed_expr, _)| typed_expr == expr).peekable();
        matching.peek().is_some() && matching.all(|(_, expr_type)| test(expr_type))
    }

    /// Adds the types that the plan of a labelled query shows. With `in_integers`, it reads only the
    /// expressions whose result is an integer.
    pub fn read(&mut self, labels: &Labels, plan: &LogicalPlan, in_integers: bool) {
        let _ = plan.apply_with_subqueries(|node| {
            let inputs = node.inputs();
            let schema = merge_schema(&inputs);
            node.apply_expressions(|expr| {
                if in_integers && !expr.get_type(&schema).is_ok_and(|result| result.is_integer()) {
                    return Ok(TreeNodeRecursion::Continue);
                }
                expr.apply(|part| {
                    let Some((at, value)) = labelled(part) else {
                        return Ok(TreeNodeRecursion::Continue);
                    };
                    if let (Some(written), Ok(declared)) =
                        (labels.0.get(at), value.get_type(&schema))
                    {
                        let has_real = value.exists(|node| {
                            Ok(declared::of_value(node, &inputs) == Some(SqlType::Real)
                                && node.get_type(&schema).is_ok_and(|of| of == DataType::Float64))
                        })?;
                        let is_real = has_real && declared == DataType::Float64;
                        self.0.push((written.clone(), Type { declared, is_real }));
                    }
                    Ok(TreeNodeRecursion::Continue)
                })
            })
        });
    }
}

/// Returns the label of an expression, and the expression without it.
fn labelled(expr: &logical::Expr) -> Option<(usize, &logical::Expr)> {
    let logical::Expr::Case(case) = expr else { return None };
    let (condition, value) = case.when_then_expr.first()?;
    let logical::Expr::IsNull(label) = condition.as_ref() else { return None };
    let text = label.as_literal()?.try_as_str()??;
    Some((text.strip_prefix(LABEL)?.parse().ok()?, value.as_ref()))
}

/// Returns whether a plan reads a `real` column that is stored in 64 bits.
pub(super) fn has_real(plan: &LogicalPlan) -> bool {
    let end = plan.apply_with_subqueries(|node| {
        let LogicalPlan::TableScan(scan) = node else { return Ok(TreeNodeRecursion::Continue) };
        let is_found = node.schema().fields().iter().any(|field| {
            *field.data_type() == DataType::Float64
                && declared::of_scan(scan, field.name()) == Some(SqlType::Real)
        });
        Ok(if is_found { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
    });
    end.is_ok_and(|end| end == TreeNodeRecursion::Stop)
}

/// The expressions that a query has labels for. Equal ones share a label, so that they still match
/// a `GROUP BY` clause.
#[derive(Default)]
pub(super) struct Labels(Vec<Expr>);

impl Labels {
    /// Labels the operands that `select` returns for each expression, and the arrays in `FROM`.
    /// Returns the text of the labelled query, unless there is nothing to label.
    pub fn on_operands(
        query: &Query,
        select: impl Fn(&mut Expr) -> Vec<&mut Expr>,
    ) -> Option<(String, Self)> {
        let mut labelled = query.clone();
        let mut visitor = Operands { labels: Self::default(), select };
        let _ = labelled.walk_mut(&mut visitor);
        visitor.labels.of(&labelled)
    }

    /// Like [`Self::on_operands`], but labels the expressions that pass a test.
    pub fn on_results(query: &Query, test: fn(&Expr) -> bool) -> Option<(String, Self)> {
        let mut labelled = query.clone();
        let mut visitor = Results { labels: Self::default(), test, open: Vec::new() };
        let _ = labelled.walk_mut(&mut visitor);
        visitor.labels.of(&labelled)
    }

    /// Returns a query that labels one expression over a relation.
    pub fn on_value(mut value: Expr, rows: &str) -> (String, Self) {
        let mut labels = Self::default();
        labels.add(value.clone(), &mut value);
        (format!("SELECT 1 FROM {rows} WHERE {value} IS NULL"), labels)
    }

    fn of(self, labelled: &Query) -> Option<(String, Self)> {
        (!self.0.is_empty()).then(|| (labelled.to_string(), self))
    }

    fn add(&mut self, written: Expr, place: &mut Expr) {
        let at = self.0.iter().position(|seen| *seen == written).unwrap_or(self.0.len());
        if at == self.0.len() {
            self.0.push(written);
        }
        wrap(place, &format!("CASE WHEN '{LABEL}{at}' IS NULL THEN $1 END"));
    }
}

struct Operands<F> {
    labels: Labels,
    select: F,
}

impl<F: Fn(&mut Expr) -> Vec<&mut Expr>> VisitorMut for Operands<F> {
    type Break = ();

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::UNNEST { array_exprs, .. } = factor {
            for list in array_exprs {
                self.labels.add(list.clone(), list);
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        for operand in (self.select)(expr) {
            self.labels.add(operand.clone(), operand);
        }
        ControlFlow::Continue(())
    }
}

struct Results {
    labels: Labels,
    test: fn(&Expr) -> bool,
    /// The enclosing expressions that pass the test, as they were written.
    open: Vec<Option<Expr>>,
}

impl VisitorMut for Results {
    type Break = ();

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        self.open.push((self.test)(expr).then(|| expr.clone()));
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        if let Some(written) = self.open.pop().flatten() {
            self.labels.add(written, expr);
        }
        ControlFlow::Continue(())
    }
}
