//! Finds the queries that have `FOR UPDATE` or `FOR SHARE`.

use std::ops::ControlFlow;
use std::sync::atomic::Ordering;

use datafusion::sql::sqlparser::ast::{Query, Statement, Visitor};
use lakewright_sql::walk::Walk as _;

use crate::relations::scope::Scope;

struct Locks;

impl Visitor for Locks {
    type Break = ();

    fn pre_visit_query(&mut self, query: &Query) -> ControlFlow<()> {
        match query.locks.is_empty() {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    }
}

/// Marks the scope if any part of a statement locks rows. DataFusion ignores the clause.
pub(super) fn note_locks(scope: &Scope, statement: &Statement) {
    if matches!(statement, Statement::Query(_)) && statement.walk(&mut Locks).is_break() {
        scope.views.has_lock.store(true, Ordering::Relaxed);
    }
}
