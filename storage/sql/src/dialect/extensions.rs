//! Gives PostgreSQL's meaning to the forms that Lakewright otherwise reads differently.
//!
//! ```text
//! Before: tags[n], at AT TIME ZONE '+02:00'
//! After:  tags[greatest(n, 0)], at AT TIME ZONE '-02:00'
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    AccessExpr, CharacterLength, DataType, Expr, Statement, Subscript, Value,
};

use crate::functions::forms::{arguments, literal, text};
use crate::rewrite::precedence::{call, take_expr};
use crate::walk::visit_expressions_mut;

/// Makes a negative subscript select nothing, and a positive UTC offset lie west of Greenwich.
pub fn disable_extensions(statement: &mut Statement) {
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        match expr {
            Expr::CompoundFieldAccess { access_chain, .. } => {
                access_chain.iter_mut().for_each(bound)
            }
            // `char` means `char(1)`.
            Expr::Cast { data_type: DataType::Char(length @ None), .. } => {
                *length = Some(CharacterLength::IntegerLength { length: 1, unit: None });
            }
            Expr::AtTimeZone { time_zone, .. } => invert(time_zone),
            Expr::Function(f) if f.name.to_string().eq_ignore_ascii_case("timezone") => {
                arguments(f).into_iter().flatten().take(1).for_each(invert);
            }
            _ => {}
        }
        ControlFlow::Continue(())
    });
}

fn bound(access: &mut AccessExpr) {
    let positions: Vec<&mut Expr> = match access {
        AccessExpr::Subscript(Subscript::Index { index }) => vec![index],
        AccessExpr::Subscript(Subscript::Slice { lower_bound, upper_bound, .. }) => {
            lower_bound.iter_mut().chain(upper_bound).collect()
        }
        AccessExpr::Dot(_) => return,
    };
    for position in positions.into_iter().filter(|position| !matches!(position, Expr::Value(_))) {
        let zero = Expr::value(Value::Number("0".to_owned(), false));
        *position = call("greatest", vec![take_expr(position), zero]);
    }
}

fn invert(zone: &mut Expr) {
    match literal(zone).and_then(|offset| offset.split_at_checked(1)) {
        Some(("+", rest)) => *zone = text(&format!("-{rest}")),
        Some(("-", rest)) => *zone = text(&format!("+{rest}")),
        _ => {}
    }
}
