//! Aliases duplicate output columns, which DataFusion rejects but other databases allow. Table
//! columns keep their names, and expressions are named after their SQL text.
//!
//! DataFusion omits casts from names, so `since, since::date` also counts as a duplicate.
//!
//! ```text
//! Before: SELECT since, since::date
//! After:  SELECT since, since::date AS "since::DATE"
//! ```

use std::collections::HashMap;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, Ident, ObjectNamePart, Select, SelectItem, SetExpr, Statement, TableFactor, VisitorMut,
    WildcardAdditionalOptions,
};

use super::star::is_hidden;
use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// Gives the columns of each SELECT unique names.
pub(crate) fn dedupe_names(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut DedupeNames);
}

struct DedupeNames;

impl VisitorMut for DedupeNames {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        let has_single_table = has_single_table(select);
        let has_star = select.projection.iter().any(|item| match item {
            SelectItem::Wildcard(options) => is_whole(options),
            SelectItem::QualifiedWildcard(_, options) => has_single_table && is_whole(options),
            _ => false,
        });
        // The expressions that share each name.
        let mut by_name: HashMap<String, Vec<String>> = HashMap::new();
        // Table columns get their names first.
        for wants_column in [true, false] {
            for item in &mut select.projection {
                let SelectItem::UnnamedExpr(expr) = item else { continue };
                if matches!(expr, Expr::Identifier(_) | Expr::CompoundIdentifier(_)) != wants_column
                {
                    continue;
                }
                let (name, column) = default_name(expr, has_single_table);
                let written = expr.to_string().replace('"', "");
                let others = by_name.entry(name.clone()).or_default();
                if has_star && others.is_empty() && column.is_some_and(|c| !is_hidden(&c)) {
                    others.push(name.clone());
                }
                // Skip `?` parameters, which are numbered later.
                if !others.is_empty() && !written.contains('?') {
                    let alias = match wants_column || written == name || others.contains(&written) {
                        true => format!("{name}_{}", others.len()),
                        false => written.clone(),
                    };
                    *item = SelectItem::ExprWithAlias {
                        expr: take_expr(expr),
                        alias: Ident::with_quote('"', alias),
                    };
                }
                others.push(written);
            }
        }
        super::duplicates::mark_repeated(select);
        ControlFlow::Continue(())
    }
}

/// Returns whether a SELECT reads a single table, so that qualified and unqualified names are
/// equivalent.
pub(crate) fn has_single_table(select: &Select) -> bool {
    matches!(select.from.as_slice(), [single] if single.joins.is_empty() && !matches!(single.relation, TableFactor::NestedJoin { .. }))
}

/// Returns whether a wildcard has no modifiers.
fn is_whole(options: &WildcardAdditionalOptions) -> bool {
    options.opt_exclude.is_none()
        && options.opt_except.is_none()
        && options.opt_replace.is_none()
        && options.opt_rename.is_none()
}

/// Returns the default output name of an expression and, for a column reference, the column name.
pub(crate) fn default_name(expr: &Expr, has_single_table: bool) -> (String, Option<String>) {
    let mut bare = expr.clone();
    let _: ControlFlow<()> = bare.walk_mut(&mut Bare { has_single_table });
    let column = match &bare {
        Expr::Identifier(name) => Some(name.value.clone()),
        Expr::CompoundIdentifier(parts) => parts.last().map(|name| name.value.clone()),
        // A subquery is named after its column.
        Expr::Exists { .. } => return ("exists".to_owned(), None),
        Expr::Subquery(query) => match query.body.as_ref() {
            SetExpr::Select(select) => match select.projection.as_slice() {
                [SelectItem::UnnamedExpr(expr)] => return (expr.to_string(), None),
                _ => None,
            },
            _ => None,
        },
        _ => None,
    };
    (bare.to_string(), column)
}

/// Strips casts, parentheses and redundant table qualifiers, and normalizes identifiers.
struct Bare {
    has_single_table: bool,
}

impl VisitorMut for Bare {
    type Break = ();

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            Expr::Cast { expr: inner, .. } | Expr::Nested(inner) => *expr = take_expr(inner),
            Expr::Identifier(name) => fold_case(name),
            Expr::CompoundIdentifier(parts) => {
                parts.iter_mut().for_each(fold_case);
                if let (true, Some(name)) = (self.has_single_table, parts.last()) {
                    *expr = Expr::Identifier(name.clone());
                }
            }
            Expr::Function(call) => call.name.0.iter_mut().for_each(|part| {
                if let ObjectNamePart::Identifier(name) = part {
                    fold_case(name);
                }
            }),
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

/// Folds an unquoted identifier to lower case.
fn fold_case(name: &mut Ident) {
    if name.quote_style.take().is_none() {
        name.value = name.value.to_lowercase();
    }
}

#[cfg(test)]
mod tests {
    //! Tests for duplicate column names.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use datafusion::sql::sqlparser::dialect::GenericDialect;
    use datafusion::sql::sqlparser::parser::Parser;

    use super::*;

    fn deduped(sql: &str) -> String {
        let mut parsed = Parser::parse_sql(&GenericDialect {}, sql).unwrap().remove(0);
        dedupe_names(&mut parsed);
        parsed.to_string()
    }

    #[test]
    fn duplicate_columns_are_aliased() {
        for (sql, expected) in [
            (
                "SELECT since, since::DATE FROM a",
                "SELECT since, since::DATE AS \"since::DATE\" FROM a",
            ),
            (
                "SELECT since::DATE, since FROM a",
                "SELECT since::DATE AS \"since::DATE\", since FROM a",
            ),
            ("SELECT n, n, N FROM a", "SELECT n, n AS \"n_1\", N AS \"n_2\" FROM a"),
            ("SELECT \"n\", \"n\"::INT FROM a", "SELECT \"n\", \"n\"::INT AS \"n::INT\" FROM a"),
            ("SELECT a.*, a.\"n\" FROM a", "SELECT a.*, a.\"n\" AS \"n_1\" FROM a"),
            (
                "SELECT EXISTS (SELECT 1), EXISTS (SELECT 2)",
                "SELECT EXISTS (SELECT 1), EXISTS (SELECT 2) AS \"EXISTS (SELECT 2)\"",
            ),
            (
                "SELECT count(*), count(*) FROM a",
                "SELECT count(*), count(*) AS \"count(*)_1\" FROM a",
            ),
            ("SELECT *, n FROM a", "SELECT *, n AS \"n_1\" FROM a"),
            ("SELECT a.n, n FROM a", "SELECT a.n, n AS \"n_1\" FROM a"),
        ] {
            assert_eq!(deduped(sql), expected);
        }
    }

    #[test]
    fn unique_columns_are_unchanged() {
        for sql in [
            "SELECT *, _run_id, n + 1 FROM a",
            "SELECT * EXCLUDE (n), n FROM a",
            "SELECT a.n, b.n FROM a JOIN b ON a.id = b.id",
            "SELECT n, n AS m, 'n', 'N', \"N\" FROM a",
            "SELECT ?, ?",
        ] {
            assert_eq!(deduped(sql), sql);
        }
    }
}
