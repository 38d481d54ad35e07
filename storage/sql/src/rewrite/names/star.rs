//! Excludes the system columns of Silver, Gold and Platinum tables from `SELECT *`. They can still
//! be selected by name.
//!
//! ```text
//! Before: SELECT * FROM sale
//! After:  SELECT <* without _source_key, _version, …> FROM sale
//! ```

use std::collections::HashMap;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    ExcludeSelectItem, Ident, ObjectName, Query, Select, SelectItem,
    SelectItemQualifiedWildcardKind, Statement, TableFactor, TableWithJoins, Visitor, VisitorMut,
    WildcardAdditionalOptions,
};

use crate::rewrite::relations::{alias_of, derived, folded, select_from};
use crate::walk::Walk as _;

/// System columns that `SELECT *` includes: unmapped fields and change table metadata.
const SHOWN: [&str; 4] = ["_extra", "_change", "_change_commit", "_changed_at"];

/// Returns whether `SELECT *` omits the column.
pub fn is_hidden(column: &str) -> bool {
    column.starts_with('_') && !SHOWN.contains(&column)
}

/// Returns whether a column is `_extra`. DataFusion appends `:1` to a subquery's second one.
pub(crate) fn is_extra(column: &str) -> bool {
    column.split(':').next() == Some("_extra")
}

/// Hidden columns, keyed by the table name as written in the statement.
pub type Hidden = HashMap<String, Vec<String>>;

/// Returns whether a stored table may have a list of column aliases, which skips hidden columns.
pub fn has_column_aliases(statement: &Statement) -> bool {
    struct Search;
    impl Visitor for Search {
        type Break = ();
        fn pre_visit_table_factor(&mut self, factor: &TableFactor) -> ControlFlow<()> {
            match factor {
                TableFactor::Table { alias: Some(alias), args: None, .. }
                    if !alias.columns.is_empty() =>
                {
                    ControlFlow::Break(())
                }
                _ => ControlFlow::Continue(()),
            }
        }
    }
    statement.walk(&mut Search).is_break()
}

/// Rewrites the wildcards and column alias lists of a statement.
pub fn omit_hidden(statement: &mut Statement, hidden: &Hidden) {
    let mut v = Omit { hidden, ctes: Vec::new(), is_early: false };
    let _: ControlFlow<()> = statement.walk_mut(&mut v);
}

struct Omit<'a> {
    hidden: &'a Hidden,
    /// Names of common table expressions in scope, innermost query last.
    ctes: Vec<Vec<String>>,
    /// Whether this visits a WITH query ahead of the main traversal.
    is_early: bool,
}

impl VisitorMut for Omit<'_> {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let mut names = Vec::new();
        if let Some(with) = &mut query.with {
            for cte in &mut with.cte_tables {
                // Unless it is recursive, a WITH query does not hide a table from itself.
                let name = folded(&cte.alias.name);
                if !with.recursive
                    && !self.is_early
                    && self
                        .hidden
                        .keys()
                        .any(|table| table.trim_matches('"').eq_ignore_ascii_case(&name))
                {
                    let ctes = self.ctes.iter().chain([&names]).cloned().collect();
                    let _ =
                        cte.query.walk_mut(&mut Omit { hidden: self.hidden, ctes, is_early: true });
                }
                names.push(name);
            }
        }
        self.ctes.push(names);
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.ctes.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        let mut relations = Vec::new();
        for from in &mut select.from {
            self.relations(from, &mut relations);
        }
        let items = std::mem::take(&mut select.projection);
        select.projection = items.into_iter().flat_map(|item| rewrite(item, &relations)).collect();
        ControlFlow::Continue(())
    }
}

/// A FROM item with its qualifier and hidden columns.
struct Relation {
    qualifier: Option<ObjectName>,
    hidden: Vec<String>,
}

impl Omit<'_> {
    fn relations(&self, from: &mut TableWithJoins, out: &mut Vec<Relation>) {
        self.factor(&mut from.relation, out);
        for join in &mut from.joins {
            self.factor(&mut join.relation, out);
        }
    }

    fn factor(&self, factor: &mut TableFactor, out: &mut Vec<Relation>) {
        match factor {
            TableFactor::Table { name, alias, .. } => {
                let shadowed = matches!(name.0.as_slice(), [single] if single.as_ident().is_some_and(|i| self.ctes.iter().flatten().any(|c| *c == folded(i))));
                let hidden = if shadowed {
                    Vec::new()
                } else {
                    self.hidden.get(&name.to_string()).cloned().unwrap_or_default()
                };
                let qualifier = alias
                    .as_ref()
                    .map_or_else(|| name.clone(), |a| ObjectName::from(vec![a.name.clone()]));
                // The planner skips only the columns that it can recognize by their names.
                let is_renamed = alias.as_ref().is_some_and(|alias| !alias.columns.is_empty());
                if is_renamed
                    && hidden.iter().any(|name| !name.starts_with('_'))
                    && let Some(shown) = shown_columns(factor.clone())
                {
                    *factor = shown;
                    return self.factor(factor, out);
                }
                out.push(Relation { qualifier: Some(qualifier), hidden });
            }
            TableFactor::NestedJoin { table_with_joins, alias: None, .. } => {
                self.relations(table_with_joins, out)
            }
            TableFactor::NestedJoin { table_with_joins, alias: Some(alias), .. } => {
                let mut inner = Vec::new();
                let mut counts = HashMap::<String, usize>::new();
                self.relations(table_with_joins, &mut inner);
                // DataFusion numbers the repeated names under one alias.
                let unique = |name: String| match *counts
                    .entry(name.clone())
                    .and_modify(|n| *n += 1)
                    .or_default()
                {
                    0 => name,
                    n => format!("{name}:{n}"),
                };
                let hidden =
                    inner.into_iter().flat_map(|relation| relation.hidden).map(unique).collect();
                out.push(Relation {
                    qualifier: Some(ObjectName::from(vec![alias.name.clone()])),
                    hidden,
                });
            }
            TableFactor::Derived { alias, .. }
            | TableFactor::Function { alias, .. }
            | TableFactor::UNNEST { alias, .. } => {
                let qualifier = alias.as_ref().map(|a| ObjectName::from(vec![a.name.clone()]));
                out.push(Relation { qualifier, hidden: Vec::new() });
            }
            _ => out.push(Relation { qualifier: None, hidden: Vec::new() }),
        }
    }
}

/// Rewrites `t AS x (a)` to `(SELECT * FROM t) AS x (a)`.
fn shown_columns(mut table: TableFactor) -> Option<TableFactor> {
    let alias = alias_of(&mut table)?.take()?;
    Some(derived(select_from("*", table).ok()?, alias))
}

fn last_name(n: &ObjectName) -> String {
    n.0.last().and_then(|p| p.as_ident()).map(folded).unwrap_or_default()
}

fn rewrite(item: SelectItem, relations: &[Relation]) -> Vec<SelectItem> {
    match item {
        SelectItem::Wildcard(options) if relations.iter().any(|r| !r.hidden.is_empty()) => {
            expand_wildcard(options, relations)
        }
        SelectItem::QualifiedWildcard(
            SelectItemQualifiedWildcardKind::ObjectName(mut name),
            mut options,
        ) => {
            let parts = |name: &ObjectName| {
                Vec::from_iter(name.0.iter().filter_map(|p| p.as_ident()).map(folded))
            };
            let same = |r: &&Relation| {
                r.qualifier.as_ref().is_some_and(|q| parts(q).ends_with(&parts(&name)))
            };
            if let Some(r) = relations.iter().find(same) {
                exclude(&mut options, &r.hidden);
                // DataFusion does not find `silver.sale` by `sale.*`.
                name = r.qualifier.clone().unwrap_or(name);
            }
            vec![SelectItem::QualifiedWildcard(
                SelectItemQualifiedWildcardKind::ObjectName(name),
                options,
            )]
        }
        other => vec![other],
    }
}

fn expand_wildcard(
    mut options: WildcardAdditionalOptions,
    relations: &[Relation],
) -> Vec<SelectItem> {
    if let [single] = relations {
        exclude(&mut options, &single.hidden);
        return vec![SelectItem::Wildcard(options)];
    }
    // An unqualified EXCLUDE would be ambiguous, so emit one wildcard per relation.
    let nameless = relations.iter().any(|r| r.qualifier.is_none());
    let restricted = options.opt_exclude.is_some()
        || options.opt_except.is_some()
        || options.opt_replace.is_some();
    if nameless || restricted {
        return vec![SelectItem::Wildcard(options)];
    }
    let wildcards = relations.iter().filter_map(|r| {
        let mut options = WildcardAdditionalOptions::default();
        exclude(&mut options, &r.hidden);
        let kind = SelectItemQualifiedWildcardKind::ObjectName(r.qualifier.clone()?);
        Some(SelectItem::QualifiedWildcard(kind, options))
    });
    wildcards.collect()
}

fn exclude(options: &mut WildcardAdditionalOptions, hidden: &[String]) {
    let mut names: Vec<ObjectName> = match options.opt_exclude.take() {
        Some(ExcludeSelectItem::Single(n)) => vec![n],
        Some(ExcludeSelectItem::Multiple(n)) => n,
        None => Vec::new(),
    };
    let excepted = options
        .opt_except
        .iter()
        .flat_map(|e| std::iter::once(&e.first_element).chain(&e.additional_elements));
    let excluded: Vec<String> = names.iter().map(last_name).chain(excepted.map(folded)).collect();
    let new = hidden.iter().filter(|h| !excluded.contains(h));
    names.extend(new.map(|h| ObjectName::from(vec![Ident::with_quote('"', h)])));
    if !names.is_empty() {
        options.opt_exclude = Some(ExcludeSelectItem::Multiple(names));
    }
}

/// Rewrites `system.passport()` to the table `system.passport`.
pub(crate) fn strip_passport_call(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Call);
}

struct Call;

impl VisitorMut for Call {
    type Break = ();
    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { name, args, .. } = factor {
            let called = args.as_ref().is_some_and(|a| a.args.is_empty())
                && last_name(name).eq_ignore_ascii_case("passport");
            if called {
                *args = None;
            }
        }
        ControlFlow::Continue(())
    }
}
