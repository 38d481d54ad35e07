//! Finds the tables and columns that a saved question or a report names.
//!
//! A question is treated as one *block* of a report. A block takes rows from a query, and may name
//! their columns in its settings. It is *outdated* if something that it names has been renamed
//! since. It then fails, because the name could refer to something else.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::ops::ControlFlow;

use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast::{
    Expr, Ident, ObjectName, Query, Select, SelectItem, SetExpr, TableFactor, Visitor,
};
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_api::admin as pb;
use lakewright_catalog::records::{Bookmark, NameMove, SqlName};
use lakewright_metrics::TableModelName;
use lakewright_metrics::question::Question;
use lakewright_metrics::report::{Block, Saved};
use lakewright_proto::quote;
use lakewright_query::views::base;
use lakewright_sql::statement::Sql;
use lakewright_sql::walk::{Walk, visit_relations};

/// The console page of a saved query, whose text is in the parameter `q`.
const SQL_PAGE: &str = "/sql?";

/// Returns the blocks of the saved item at an address.
pub(crate) fn blocks_at(address: &str) -> Vec<Block> {
    match Saved::parse(address) {
        Ok(Some(Saved::Own(report))) => report.blocks.clone(),
        Ok(None) => Vec::from_iter(question(address)),
        _ => Vec::new(),
    }
}

/// Returns the question or query at an address as a block.
fn question(address: &str) -> Option<Block> {
    if let Some(Question { metrics, mut by, filters, conditions, .. }) = Question::parse(address) {
        by.extend(filters.into_iter().map(|filter| filter.dimension));
        return Some(Block { metrics, by, conditions, ..Block::default() });
    }
    let parameters: Vec<(String, String)> =
        serde_urlencoded::from_str(address.strip_prefix(SQL_PAGE)?).ok()?;
    let (_, sql) = parameters.into_iter().find(|(name, _)| name == "q")?;
    Some(Block { sql, ..Block::default() })
}

/// Returns why a block is outdated, if it is.
fn outdated(block: &Block, renames: &[NameMove]) -> Option<String> {
    let used = renames.iter().filter(|rename| names(block, &rename.from));
    let used = Vec::from_iter(used.map(|NameMove { from, to }| format!("{from} is now {to}")));
    (!used.is_empty()).then(|| {
        format!("a name has changed since this was saved: {}; use the new name", used.join(", "))
    })
}

/// Returns the gap of a report's block, if it is outdated.
pub(crate) fn gap(at: usize, block: &Block, renames: &[NameMove]) -> Option<pb::ReportGap> {
    let message = outdated(block, renames)?;
    Some(pb::ReportGap { block: at as u32, message, ..Default::default() })
}

/// Returns why the question or query at an address is outdated, if it is.
pub(crate) fn problem(address: &str, renames: &[NameMove]) -> Option<String> {
    if renames.is_empty() {
        return None;
    }
    outdated(&question(address)?, renames)
}

/// Returns the item that replaces `old`. A block stays outdated until it has another query, or no
/// longer uses the name.
pub(crate) fn replacing(old: Option<&Bookmark>, new: Bookmark) -> Bookmark {
    let Some(old) = old.filter(|old| !old.renames.is_empty()) else { return new };
    let queries = BTreeSet::from_iter(blocks_at(&old.address).iter().map(rows_of));
    let mut kept = blocks_at(&new.address);
    kept.retain(|block| queries.contains(&rows_of(block)));
    let mut renames = old.renames.clone();
    renames.retain(|rename| kept.iter().any(|block| names(block, &rename.from)));
    Bookmark { renames, ..new }
}

/// Returns whether a block names a table or a column. An unqualified name counts if it could refer
/// to it.
pub(crate) fn names(block: &Block, name: &SqlName) -> bool {
    let statements = Sql::new(rows_of(block)).split().unwrap_or_default();
    let of_rows = Vec::from_iter(statements.iter().map(|(sql, _)| Usage::of(sql, name)));
    let has_all_columns = of_rows.iter().any(|usage| usage.has_wildcard);
    let from = match has_all_columns {
        true => format!("FROM {}", qualified(&name.schema, &name.table)),
        false => String::new(),
    };
    let is_in_condition = |condition: &String| {
        Usage::of(&Sql::new(format!("SELECT 1 {from} WHERE {condition}\n")), name).has_name
    };
    of_rows.iter().any(|usage| usage.has_name)
        || block.conditions.iter().any(is_in_condition)
        || has_all_columns && name.column.as_ref().is_some_and(|name| is_in_settings(block, name))
}

/// Returns the model of a block's metrics, if it is that which every table has.
fn table_model(block: &Block) -> Option<TableModelName<'_>> {
    TableModelName::parse(block.metrics.first()?.split_once('.')?.0)
}

fn qualified(schema: &str, table: &str) -> String {
    format!("{}.{}", quote::identifier(schema), quote::identifier(table))
}

/// Returns the SQL of a block's rows. It is empty for a defined model, which is a dependent itself.
fn rows_of(block: &Block) -> String {
    match table_model(block) {
        Some(model) => format!("SELECT * FROM {}", qualified(model.schema, model.table)),
        None if block.table.is_empty() => block.sql.clone(),
        None => format!("SELECT * FROM {}", block.table),
    }
}

fn is_in_settings(block: &Block, column: &str) -> bool {
    let totals = ["sum_of_", "average_of_"].map(|prefix| format!("{prefix}{column}"));
    let is_total = |metric: &String| {
        totals.iter().any(|total| metric.rsplit('.').next() == Some(total.as_str()))
    };
    // An item of `order` can have a direction, and a dimension such as `year` has a suffix.
    let is_column = |name: &String| {
        matches!(name.strip_prefix(column), Some("" | " asc" | " desc" | "_column"))
    };
    let shown = block.columns.iter().flat_map(|shown| shown.key.iter().chain([&shown.name]));
    let lists = [&block.by, &block.dimensions, &block.order, &block.totals];
    lists.into_iter().flatten().chain(block.filters.keys()).chain(shown).any(is_column)
        || block.time == column
        || block.metrics.iter().any(is_total)
        || table_model(block).is_some_and(|model| model.time == Some(column))
}

fn folded(name: &Ident) -> String {
    if name.quote_style.is_some() { name.value.clone() } else { name.value.to_lowercase() }
}

/// Returns the parts of a relation's name, starting with the last.
fn parts(relation: &ObjectName) -> impl Iterator<Item = String> {
    relation.0.iter().rev().filter_map(|part| part.as_ident()).map(folded)
}

fn is_table(relation: &ObjectName, name: &SqlName) -> bool {
    let mut parts = parts(relation);
    parts.next().is_some_and(|table| base(&table) == name.table)
        && match parts.next().as_deref() {
            None | Some("public") => ["silver", "gold"].contains(&name.schema.as_str()),
            Some(schema) => schema == name.schema,
        }
}

fn has_relation(node: &impl Walk, is_wanted: impl Fn(&ObjectName) -> bool) -> bool {
    let search = visit_relations(node, |relation| match is_wanted(relation) {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    });
    search.is_break()
}

/// How one statement uses a name.
#[derive(Default)]
struct Usage {
    has_name: bool,
    /// Whether its result can have the table's columns without naming them.
    has_wildcard: bool,
}

impl Usage {
    fn of(sql: &Sql, name: &SqlName) -> Self {
        let Ok(Statement::Statement(statement)) = sql.syntax() else { return Self::default() };
        let tokens = Vec::from_iter(sql.lexemes().unwrap_or_default().iter().map(|item| &item.0));
        // The index of a Silver table is renamed with it.
        let index = Token::SingleQuotedString(format!("{}_text", name.table));
        let has_index = name.schema == "silver" && tokens.contains(&&index);
        if !has_index && !has_relation(&**statement, |relation| is_table(relation, name)) {
            return Self::default();
        }
        let Some(column) = &name.column else {
            return Self { has_name: true, has_wildcard: false };
        };
        let mut search = ColumnSearch { name, column, has_index, seen: Seen::default() };
        let ControlFlow::Continue(()) = statement.walk(&mut search);
        let Seen { is_unqualified, qualifiers, foreign, related, has_wildcard, .. } = search.seen;
        let is_qualified =
            qualifiers.iter().any(|alias| related.contains(alias) || !foreign.contains(alias));
        let has_name = is_unqualified || is_qualified || is_in_using(&tokens, column);
        Self { has_name, has_wildcard }
    }
}

fn is_in_using(tokens: &[&Token], column: &str) -> bool {
    let mut is_inside = false;
    tokens.iter().any(|token| match token {
        Token::Word(word) if word.keyword == Keyword::USING => {
            is_inside = true;
            false
        }
        Token::Word(word) => is_inside && word.value.eq_ignore_ascii_case(column),
        Token::RParen => {
            is_inside = false;
            false
        }
        _ => false,
    })
}

/// Searches a statement that reads a table for one of its columns.
struct ColumnSearch<'a> {
    name: &'a SqlName,
    column: &'a str,
    /// Whether the statement searches the table's index, whose results have its columns.
    has_index: bool,
    seen: Seen,
}

#[derive(Default)]
struct Seen {
    /// The names that `WITH` defines.
    defined: BTreeSet<String>,
    scopes: Vec<Scope>,
    /// The aliases of other stored relations.
    foreign: BTreeSet<String>,
    /// The aliases of whatever can have the column.
    related: BTreeSet<String>,
    /// The aliases that precede the column's name.
    qualifiers: BTreeSet<String>,
    is_unqualified: bool,
    has_wildcard: bool,
}

/// Where an unqualified name can refer to the column.
#[derive(Clone, Copy, Default)]
struct Scope {
    is_visible: bool,
    is_visible_in_subqueries: bool,
}

impl ColumnSearch<'_> {
    fn may_have_column(&self, relation: &ObjectName) -> bool {
        self.has_index
            || is_table(relation, self.name)
            || parts(relation).next().is_some_and(|name| self.seen.defined.contains(&name))
    }

    fn scope(&self) -> Scope {
        self.seen.scopes.last().copied().unwrap_or_default()
    }
}

impl Visitor for ColumnSearch<'_> {
    type Break = Infallible;

    fn pre_visit_query(&mut self, query: &Query) -> ControlFlow<Infallible> {
        let defined = query.with.iter().flat_map(|with| &with.cte_tables);
        self.seen.defined.extend(defined.map(|table| folded(&table.alias.name)));
        // `ORDER BY` prefers a column of the result.
        let is_alias = |item: &SelectItem| match item {
            SelectItem::ExprWithAlias { alias, .. } => folded(alias) == self.column,
            _ => false,
        };
        let is_shadowed = match &*query.body {
            SetExpr::Select(select) => select.projection.iter().any(is_alias),
            _ => false,
        };
        let is_visible_in_subqueries = self.scope().is_visible_in_subqueries;
        let is_read = has_relation(&*query.body, |relation| self.may_have_column(relation));
        let is_visible = !is_shadowed && (is_visible_in_subqueries || is_read);
        self.seen.scopes.push(Scope { is_visible, is_visible_in_subqueries });
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &Query) -> ControlFlow<Infallible> {
        self.seen.scopes.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &Select) -> ControlFlow<Infallible> {
        let is_read = has_relation(&select.from, |relation| self.may_have_column(relation));
        let is_wildcard = |item: &SelectItem| {
            matches!(item, SelectItem::Wildcard(_) | SelectItem::QualifiedWildcard(..))
        };
        self.seen.has_wildcard |= is_read && select.projection.iter().any(is_wildcard);
        let is_visible = is_read || self.scope().is_visible_in_subqueries;
        self.seen.scopes.push(Scope { is_visible, is_visible_in_subqueries: is_visible });
        ControlFlow::Continue(())
    }

    fn post_visit_select(&mut self, _: &Select) -> ControlFlow<Infallible> {
        self.seen.scopes.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_table_factor(&mut self, factor: &TableFactor) -> ControlFlow<Infallible> {
        match factor {
            TableFactor::Table { name, alias, .. } => {
                let alias = alias.as_ref().map(|alias| folded(&alias.name)).or(parts(name).next());
                match self.may_have_column(name) {
                    true => self.seen.related.extend(alias),
                    false => self.seen.foreign.extend(alias),
                }
            }
            TableFactor::Derived { alias, .. } => {
                self.seen.related.extend(alias.as_ref().map(|alias| folded(&alias.name)));
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<Infallible> {
        match expr {
            Expr::Identifier(name) if folded(name) == self.column => {
                self.seen.is_unqualified |= self.scope().is_visible;
            }
            Expr::CompoundIdentifier(names) => {
                if let [.., qualifier, name] = names.as_slice()
                    && folded(name) == self.column
                {
                    self.seen.qualifiers.insert(folded(qualifier));
                }
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_column_is_named_wherever_its_name_could_refer_to_it() {
        let column = SqlName::table("silver", "parts").column("n");
        for (is_named, sql) in [
            (true, "SELECT N FROM Parts"),
            (true, "SELECT id FROM silver.parts ORDER BY n"),
            (true, "SELECT 1 FROM parts JOIN tools USING (id, n)"),
            (true, "WITH c AS (SELECT * FROM parts) SELECT c.n FROM c"),
            (true, "SELECT n FROM (SELECT * FROM parts__history) h"),
            (true, "SELECT 1 FROM tools WHERE id IN (SELECT n FROM parts)"),
            (true, "SELECT n FROM search('parts_text', 'bolt')"),
            (false, "SELECT * FROM parts"),
            (false, "SELECT n FROM gold.parts"),
            (false, "SELECT t.n FROM parts p, tools t"),
            (false, "SELECT count(*) AS n FROM parts ORDER BY n"),
            (false, "SELECT n FROM tools UNION SELECT id FROM parts"),
            (false, "SELECT n FROM tools WHERE id IN (SELECT id FROM parts)"),
        ] {
            let block = Block { sql: sql.to_owned(), ..Block::default() };
            assert_eq!(names(&block, &column), is_named, "{sql}");
        }
    }
}
