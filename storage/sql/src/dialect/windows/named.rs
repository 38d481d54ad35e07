//! Copies the definitions of a WINDOW clause into the calls that use them. DataFusion ignores the
//! name in `OVER (w ORDER BY x)` and resolves `OVER w` only in the select list.
//!
//! ```text
//! Before: sum(v) OVER (w ORDER BY x) … WINDOW w AS (PARTITION BY a)
//! After:  sum(v) OVER (PARTITION BY a ORDER BY x)
//! ```

use std::collections::HashMap;
use std::ops::ControlFlow;

use datafusion::common::{plan_datafusion_err, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::sql::planner::IdentNormalizer;
use datafusion::sql::sqlparser::ast::{
    Expr, Ident, NamedWindowDefinition, NamedWindowExpr, Query, Select, SetExpr, Statement,
    VisitorMut, WindowSpec, WindowType,
};

use super::exclusion::Exclusion;
use crate::functions::forms::literal;
use crate::walk::{Walk as _, visit_expressions};

type Windows = HashMap<String, WindowSpec>;

/// Resolves all window names in a statement.
pub(in crate::dialect) fn inline(statement: &mut Statement) -> DfResult<()> {
    statement.walk_mut(&mut Scopes(Vec::new())).break_value().map_or(Ok(()), Err)
}

/// The windows of the enclosing queries, innermost last.
struct Scopes(Vec<Windows>);

impl Scopes {
    fn enter(&mut self, clause: &[NamedWindowDefinition]) -> ControlFlow<DataFusionError> {
        flow(define(clause).map(|windows| self.0.push(windows)))
    }

    fn leave(&mut self) -> ControlFlow<DataFusionError> {
        self.0.pop();
        ControlFlow::Continue(())
    }
}

impl VisitorMut for Scopes {
    type Break = DataFusionError;

    /// Covers ORDER BY, which is outside the `Select` node.
    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<Self::Break> {
        match query.body.as_ref() {
            SetExpr::Select(select) => self.enter(&select.named_window),
            _ => self.enter(&[]),
        }
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<Self::Break> {
        self.leave()
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<Self::Break> {
        self.enter(&std::mem::take(&mut select.named_window))
    }

    fn post_visit_select(&mut self, _: &mut Select) -> ControlFlow<Self::Break> {
        self.leave()
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<Self::Break> {
        let Expr::Function(call) = expr else { return ControlFlow::Continue(()) };
        let resolved = match (&call.over, self.0.last()) {
            (Some(WindowType::NamedWindow(name)), Some(windows)) => find(windows, name),
            (Some(WindowType::WindowSpec(spec)), Some(windows)) => extend(windows, spec),
            _ => return ControlFlow::Continue(()),
        };
        flow(resolved.map(|window| call.over = Some(WindowType::WindowSpec(window))))
    }
}

fn flow(result: DfResult<()>) -> ControlFlow<DataFusionError> {
    result.map_or_else(ControlFlow::Break, ControlFlow::Continue)
}

fn key(name: &Ident) -> String {
    IdentNormalizer::default().normalize(name.clone())
}

fn define(clause: &[NamedWindowDefinition]) -> DfResult<Windows> {
    let mut windows = Windows::new();
    for NamedWindowDefinition(name, definition) in clause {
        let window = match definition {
            NamedWindowExpr::NamedWindow(other) => find(&windows, other)?,
            NamedWindowExpr::WindowSpec(spec) => extend(&windows, spec)?,
        };
        let nested = visit_expressions(&window, |part| match part {
            Expr::Function(call) if call.over.is_some() => ControlFlow::Break(()),
            _ => ControlFlow::Continue(()),
        });
        if nested.is_break() {
            return plan_err!("window functions are not allowed in window definitions");
        }
        if windows.insert(key(name), window).is_some() {
            return plan_err!("window {name} is already defined");
        }
    }
    Ok(windows)
}

fn find(windows: &Windows, name: &Ident) -> DfResult<WindowSpec> {
    let window = windows.get(&key(name)).cloned();
    window.ok_or_else(|| plan_datafusion_err!("window {name} does not exist"))
}

/// Combines a window with the one that it names.
fn extend(windows: &Windows, spec: &WindowSpec) -> DfResult<WindowSpec> {
    let Some(name) = &spec.window_name else { return Ok(spec.clone()) };
    let mut window = find(windows, name)?;
    let is_exclusion = |key: &Expr| match key {
        Expr::Nested(key) => literal(key).and_then(Exclusion::from_clause).is_some(),
        _ => false,
    };
    let conflicts = [
        ("PARTITION BY clause", !spec.partition_by.iter().all(is_exclusion)),
        ("ORDER BY clause", !spec.order_by.is_empty() && !window.order_by.is_empty()),
        ("frame", spec.window_frame.is_some() && window.window_frame.is_some()),
    ];
    if let Some((part, _)) = conflicts.iter().find(|(_, conflicts)| *conflicts) {
        return plan_err!("cannot override the {part} of window {name}");
    }
    window.partition_by.extend_from_slice(&spec.partition_by);
    window.order_by.extend_from_slice(&spec.order_by);
    window.window_frame = window.window_frame.or_else(|| spec.window_frame.clone());
    Ok(window)
}
