//! Adapts constant regular expressions: `.` matches a line break, and `\y`, `\m` and `\M` match word
//! boundaries.
//!
//! ```text
//! Before: note ~ '\ya.b'
//! After:  note ~ '(?s)\ba.b'
//! ```

use datafusion::common::tree_node::Transformed;
use datafusion::logical_expr::Operator::{RegexIMatch, RegexMatch, RegexNotIMatch, RegexNotMatch};
use datafusion::logical_expr::{lit, Expr};

use super::expressions::string_literal;

/// Rewrites the pattern of an operator or function.
pub(super) fn rewrite(mut expr: Expr) -> Transformed<Expr> {
    let (pattern, is_by_line) = match &mut expr {
        Expr::BinaryExpr(e)
            if matches!(e.op, RegexMatch | RegexIMatch | RegexNotMatch | RegexNotIMatch) =>
        {
            (e.right.as_mut(), false)
        }
        Expr::ScalarFunction(call) if call.name().starts_with("regexp_") && call.args.len() > 1 => {
            let options = if call.name() == "regexp_replace" { 3 } else { 2 };
            let mut flags = call.args.iter().skip(options).filter_map(string_literal);
            let is_by_line = flags.any(|flags| flags.contains(['m', 'n']));
            (&mut call.args[1], is_by_line)
        }
        _ => return Transformed::no(expr),
    };
    let Some(written) = string_literal(pattern) else { return Transformed::no(expr) };
    *pattern = lit(translate(written, is_by_line || written.starts_with("(?m")));
    Transformed::yes(expr)
}

fn translate(pattern: &str, is_by_line: bool) -> String {
    let (mut out, mut rest, mut has_dot) = (String::new(), pattern.chars(), false);
    while let Some(next) = rest.next() {
        out.push(next);
        has_dot |= next == '.';
        if next == '\\' {
            out.extend(rest.next().map(|escaped| match escaped {
                'y' => 'b',
                'Y' => 'B',
                'm' => '<',
                'M' => '>',
                'Z' => 'z',
                other => other,
            }));
        }
    }
    if has_dot && !is_by_line {
        out.insert_str(0, "(?s)");
    }
    out
}
