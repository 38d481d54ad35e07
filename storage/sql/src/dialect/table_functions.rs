//! Folds the names of functions in FROM, which DataFusion looks up exactly as they are written.
//!
//! ```text
//! Before: FROM GENERATE_SERIES(1, 9), "range"(3)
//! After:  FROM generate_series(1, 9), range(3)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{ObjectNamePart, Statement, TableFactor, VisitorMut};

use crate::walk::Walk as _;

/// Folds the names throughout a statement.
pub(super) fn fold_names(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Fold);
}

struct Fold;

impl VisitorMut for Fold {
    type Break = ();

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { name, args: Some(_), .. } | TableFactor::Function { name, .. } =
            factor
        {
            for part in &mut name.0 {
                let ObjectNamePart::Identifier(part) = part else { continue };
                if part.quote_style.is_none() {
                    part.value.make_ascii_lowercase();
                } else if part.value.bytes().all(|b| b.is_ascii_lowercase() || b == b'_') {
                    part.quote_style = None;
                }
            }
        }
        ControlFlow::Continue(())
    }
}
