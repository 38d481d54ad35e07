//! Describes where the value of a column or an expression comes from.

use std::rc::Rc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::common::{Column, DFSchema, plan_err};
use datafusion::logical_expr::{Expr, ExprSchemable as _};
use lakewright_metrics::{Grain, KNOWN_AT};

use crate::planning::metrics::functions::PLAIN;
use crate::planning::metrics::plans::{columns_of, unaliased, unconverted};

/// A metric column of one of the scans.
#[derive(Clone)]
pub(super) struct MetricColumn {
    pub(super) scan: usize,
    pub(super) name: Rc<str>,
}

/// The computed values of a metric that is not additive.
#[derive(Clone)]
pub(super) struct Computed {
    pub(super) metric: MetricColumn,
    pub(super) kind: &'static str,
    /// The IDs of the columns that identify a value's group.
    pub(super) keys: Vec<usize>,
    /// Whether values of the same period can be added, so that `keys` need only identify the period.
    pub(super) adds_up: bool,
}

#[derive(Clone)]
pub(super) enum Origin {
    /// An expression of the dimensions of a scan.
    Dimension(usize, Rc<Expr>),
    Metric(MetricColumn),
    Computed(Computed),
    Other,
}

/// A column. It keeps its ID as long as its values are passed on unchanged.
#[derive(Clone)]
pub(super) struct Traced {
    pub(super) id: usize,
    pub(super) origin: Origin,
}

/// The columns that a node's expressions can read.
pub(super) struct Inputs {
    pub(super) schema: DFSchema,
    pub(super) columns: Vec<(Column, Traced)>,
}

impl Inputs {
    pub(super) fn get(&self, column: &Column) -> Option<&Traced> {
        let by_name = |(traced_column, _): &&(Column, Traced)| {
            traced_column.name == column.name
                && column.relation.as_ref().is_none_or(|r| {
                    traced_column.relation.as_ref().is_some_and(|o| o.resolved_eq(r))
                })
        };
        let exact = self.columns.iter().find(|(traced_column, _)| traced_column == column);
        exact.or_else(|| self.columns.iter().find(by_name)).map(|(_, traced)| traced)
    }

    /// Returns the column whose values an expression passes on. That includes a truncation without
    /// effect, such as `date_trunc('month', month)`, and the conversion of a metric, which query
    /// builders add.
    pub(super) fn same(&self, expr: &Expr) -> Option<&Traced> {
        let converted = unconverted(expr).try_as_col().and_then(|column| self.get(column));
        if converted.is_some_and(|traced| traced.metric().is_some()) {
            return converted;
        }
        let call = match unaliased(expr) {
            Expr::ScalarFunction(call) if call.name() == "date_trunc" => call,
            other => return self.get(other.try_as_col()?),
        };
        let [Expr::Literal(unit, _), Expr::Column(column)] = &call.args[..] else { return None };
        let traced = self.get(column)?;
        let Origin::Dimension(_, value) = &traced.origin else { return None };
        let grain = Grain::by_name(&value.try_as_col()?.name)?;
        let unit = Grain::by_name(&unit.try_as_str()??.to_lowercase())?;
        (unit == grain || unit == Grain::Day).then_some(traced)
    }

    pub(super) fn read(&self, expr: &Expr) -> Vec<&Traced> {
        columns_of(expr).iter().filter_map(|column| self.get(column)).collect()
    }

    pub(super) fn metric(&self, expr: &Expr) -> Option<&MetricColumn> {
        self.read(expr).into_iter().find_map(Traced::metric)
    }

    /// Returns the computed metrics whose values an expression passes on, with all their keys.
    pub(super) fn computed(&self, expr: &Expr) -> Option<Computed> {
        let mut arguments = Vec::new();
        match expr {
            Expr::Column(column) => {
                let Origin::Computed(computed) = &self.get(column)?.origin else { return None };
                return Some(computed.clone());
            }
            Expr::ScalarFunction(call) if call.name() == PLAIN => {}
            Expr::AggregateFunction(call) if call.func.name() == "count" => {}
            Expr::WindowFunction(call) if call.fun.name() == "count" => {}
            Expr::WindowFunction(call) => {
                arguments.extend(call.params.args.iter().filter_map(|e| self.computed(e)))
            }
            Expr::AggregateFunction(call) => {
                arguments.extend(call.params.args.iter().filter_map(|e| self.computed(e)))
            }
            Expr::Case(case) => {
                let results =
                    case.when_then_expr.iter().map(|(_, then)| then).chain(&case.else_expr);
                arguments.extend(results.filter_map(|e| self.computed(e)));
            }
            _ => {
                let _ = expr.apply_children(|child| {
                    arguments.extend(self.computed(child));
                    Ok(TreeNodeRecursion::Continue)
                });
            }
        }
        let merged = arguments.into_iter().reduce(|mut all, argument| {
            all.keys.extend(argument.keys);
            all.adds_up &= argument.adds_up;
            all
        });
        merged.filter(|_| !matches!(expr.get_type(&self.schema), Ok(DataType::Boolean)))
    }

    /// Rewrites an expression in terms of the dimensions of one scan, if possible.
    pub(super) fn dimension(&self, expr: &Expr) -> Option<(usize, Expr)> {
        let mut scan = None;
        let resolved = unaliased(expr).clone().transform_up(|e| {
            let Expr::Column(column) = &e else { return Ok(Transformed::no(e)) };
            match self.get(column).map(|traced| &traced.origin) {
                Some(Origin::Dimension(of, value)) if *scan.get_or_insert(*of) == *of => {
                    Ok(Transformed::yes(value.as_ref().clone()))
                }
                _ => plan_err!("not a dimension"),
            }
        });
        Some((scan?, resolved.ok()?.data))
    }
}

impl Traced {
    pub(super) fn metric(&self) -> Option<&MetricColumn> {
        match &self.origin {
            Origin::Metric(metric) => Some(metric),
            _ => None,
        }
    }
}

/// Returns the scans whose `known_at` an expression reads.
pub(super) fn known_at_scans(expr: &Expr, inputs: &Inputs) -> Vec<usize> {
    let scans = inputs.read(expr).into_iter().filter_map(|traced| match &traced.origin {
        Origin::Dimension(scan, value) if columns_of(value).iter().any(|c| c.name == KNOWN_AT) => {
            Some(*scan)
        }
        _ => None,
    });
    scans.collect()
}
