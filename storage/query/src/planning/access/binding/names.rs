//! Finds the names in a policy's condition, and the relations that can supply each column.
//!
//! The result may include a relation that the planner does not choose, but never omits its choice.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator, CastKind, DataType, Expr, Ident, ObjectName, Query, Select, SelectItem,
    SetExpr, Statement, TableFactor, Visitor,
};
use datafusion::sql::sqlparser::tokenizer::{Span, Token};
use lakewright_proto::{Error, Layer, invalid};
use lakewright_sql::walk::{Walk as _, visit_expressions};

use crate::execution::failure::query_error;
use crate::planning::client::visit_tables;
use crate::relations::names::normalized;
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::views::base;
use crate::relations::views::tokens::{is_keyword, name_of, offset, tokenize};

/// With a closing parenthesis, it makes a statement of a condition.
pub(super) const PREFIX: &str = "SELECT 1 WHERE (";

pub(super) fn parse(sql: &str) -> Result<Box<Statement>, Error> {
    match lakewright_sql::dialect::parse(sql).map_err(|e| query_error(&e))? {
        DfStatement::Statement(statement) => Ok(statement),
        _ => Err(invalid("expected a condition")),
    }
}

pub(super) fn parts(name: &ObjectName) -> Vec<Ident> {
    name.0.iter().filter_map(|part| part.as_ident()).cloned().collect()
}

/// Adds the schema to each relation that the search path finds, and keeps the rest of the text.
pub(super) fn qualified(scope: &Scope, condition: &str) -> Result<String, Error> {
    let mut sql = format!("{PREFIX}{condition})");
    let mut tables = Vec::new();
    let mut statement = parse(&sql)?;
    visit_tables(&mut statement, &mut |name| tables.push(parts(name)));
    let _: ControlFlow<()> = visit_expressions(statement.as_ref(), |expr| {
        if let Expr::CompoundIdentifier(parts) = expr
            && let [.., schema, table, _] = parts.as_slice()
        {
            tables.push(vec![schema.clone(), table.clone()]);
        }
        ControlFlow::Continue(())
    });
    let mut edits = BTreeMap::new();
    for written in &tables {
        let (first, table) = match written.as_slice() {
            [table] => (table, table),
            [.., schema, table] if normalized(schema) == "public" => (schema, table),
            _ => continue,
        };
        let name = normalized(table);
        let layer = match scope.view_named(None, &name)? {
            Some(_) => Some(Layer::Gold),
            None => scope.locate(&SEARCH, &name)?.or(scope.locate(&[Layer::Silver], base(&name))?),
        };
        let schema = match layer {
            Some(layer) => layer.as_str(),
            None if name.starts_with("pg_") => "pg_catalog",
            None => continue,
        };
        edits.insert(offset(&sql, first.span.start), (offset(&sql, table.span.start), schema));
    }
    for (start, (end, schema)) in edits.into_iter().rev() {
        sql.replace_range(start..end, &format!("{schema}."));
    }
    Ok(sql[PREFIX.len()..sql.len() - 1].to_owned())
}

/// An item of a `FROM` clause.
#[derive(Clone, Default)]
struct Source {
    /// `None` if it may answer to any qualifier.
    alias: Option<String>,
    /// `None` if it may have the columns of any relation, as a subquery may.
    relation: Option<String>,
}

/// The sources of one query.
#[derive(Clone)]
struct Level {
    sources: Vec<Source>,
    /// Whether every expression at this level sees all sources, so that a match ends the search.
    is_final: bool,
}

impl Level {
    fn unknown() -> Self {
        Self { sources: vec![Source::default()], is_final: false }
    }
}

/// A use of a column.
#[derive(Default)]
pub(crate) struct Reference {
    pub qualifier: Option<String>,
    pub column: String,
    /// Whether it has the same meaning for every type.
    pub is_untyped: bool,
    /// Whether more names follow it, so that it is no whole row.
    pub has_fields: bool,
    /// Whether it is compared with a column of the same name.
    has_twin: bool,
    /// The enclosing queries, outermost first.
    levels: Vec<Level>,
}

/// Where a column can come from.
#[derive(Default)]
pub(crate) struct Suppliers {
    pub relations: BTreeSet<String>,
    /// Whether the search continues in the protected table.
    pub reaches_table: bool,
}

impl Reference {
    fn sources(&self) -> impl Iterator<Item = &Source> {
        self.levels.iter().flat_map(|level| &level.sources)
    }

    /// Searches outwards among `holders`, the relations that have a column of this name.
    pub fn suppliers(&self, holders: &BTreeSet<String>) -> Suppliers {
        let mut relations = BTreeSet::new();
        for level in self.levels.iter().rev() {
            let mut is_found = false;
            for Source { alias, relation } in &level.sources {
                match relation {
                    _ if alias.is_some()
                        && self.qualifier.is_some()
                        && *alias != self.qualifier => {}
                    Some(name) if holders.contains(name) => {
                        is_found = true;
                        relations.insert(name.clone());
                    }
                    Some(_) => {}
                    None => relations.extend(holders.iter().cloned()),
                }
            }
            if is_found && level.is_final {
                return Suppliers { relations, reaches_table: false };
            }
        }
        Suppliers { relations, reaches_table: true }
    }

    /// Returns whether the name is that of a source, and so can stand for its whole row.
    pub fn names_source(&self) -> bool {
        self.qualifier.is_none() && self.sources().any(|s| s.alias.as_ref() == Some(&self.column))
    }

    /// Returns whether it is compared with itself unless a relation of its subquery supplies it.
    pub fn needs_supplier(&self) -> bool {
        self.has_twin
            && self.qualifier.is_none()
            && self.sources().next().is_some()
            && self.sources().all(|source| source.relation.is_some())
    }
}

/// The names in a condition.
#[derive(Default)]
pub(crate) struct Names {
    /// The SQL name of each relation, by `schema.name`.
    pub relations: BTreeMap<String, String>,
    pub references: Vec<Reference>,
    /// Whether it uses columns without naming them, as `*` does.
    pub lists_columns: bool,
    pub has_natural_join: bool,
}

impl Names {
    pub fn of(condition: &str) -> Result<Self, Error> {
        let sql = format!("{PREFIX}{condition})");
        let mut statement = parse(&sql)?;
        let mut search = Search::default();
        visit_tables(&mut statement, &mut |name| {
            let written = parts(name);
            let last = written.iter().skip(written.len().saturating_sub(2));
            let key = Vec::from_iter(last.map(normalized)).join(".");
            search.tables.extend(written.last().map(|table| (table.span, key.clone())));
            search.names.relations.insert(key, name.to_string());
        });
        let _ = statement.as_ref().walk(&mut search);
        let mut names = search.names;
        let tokens = tokenize(condition).unwrap_or_default();
        // The visitor reaches neither join keys nor `table.*` as an argument.
        let tokens: Vec<&Token> = tokens.iter().map(|spanned| &spanned.token).collect();
        for (at, token) in tokens.iter().enumerate() {
            let rest = &tokens[at + 1..];
            if is_keyword(token, "natural") {
                names.lists_columns = true;
                names.has_natural_join = true;
            } else if is_keyword(token, "using") {
                let list = rest.strip_prefix(&[&Token::LParen]).unwrap_or_default();
                let list = list.iter().take_while(|token| ***token != Token::RParen);
                for column in list.filter_map(|token| name_of(token)) {
                    let levels = vec![Level::unknown()];
                    names.references.push(Reference { column, levels, ..Reference::default() });
                }
            } else if let Some(column) = name_of(token)
                && rest.starts_with(&[&Token::Period, &Token::Mul])
            {
                names.lists_columns = true;
                names.references.push(Reference { column, ..Reference::default() });
            }
        }
        Ok(names)
    }
}

#[derive(Default)]
struct Search {
    names: Names,
    /// The relations by position. The other table names refer to `WITH` queries.
    tables: BTreeMap<Span, String>,
    levels: Vec<Level>,
    untyped: BTreeSet<Span>,
    twins: BTreeSet<Span>,
    /// The queries of `EXISTS`, whose columns do not matter.
    tested: BTreeSet<Span>,
}

fn column_of(expr: &Expr) -> Option<&Ident> {
    match expr {
        Expr::Identifier(name) => Some(name),
        Expr::CompoundIdentifier(parts) => parts.last(),
        _ => None,
    }
}

pub(super) fn select_of(query: &Query) -> Option<&Select> {
    let SetExpr::Select(select) = query.body.as_ref() else { return None };
    Some(select.as_ref())
}

impl Search {
    fn source(&self, factor: &TableFactor) -> Source {
        match factor {
            TableFactor::Table { name, alias, args: None, .. } => {
                let Some(table) = parts(name).pop() else { return Source::default() };
                let keeps_names = alias.as_ref().is_none_or(|alias| alias.columns.is_empty());
                Source {
                    alias: Some(normalized(alias.as_ref().map_or(&table, |alias| &alias.name))),
                    relation: self.tables.get(&table.span).filter(|_| keeps_names).cloned(),
                }
            }
            TableFactor::Derived { alias: Some(alias), .. } => {
                Source { alias: Some(normalized(&alias.name)), relation: None }
            }
            _ => Source::default(),
        }
    }

    fn level(&self, select: &Select) -> Level {
        let mut sources = Vec::new();
        for item in &select.from {
            sources.push(self.source(&item.relation));
            sources.extend(item.joins.iter().map(|join| self.source(&join.relation)));
        }
        // An ON clause does not see later tables, nor a subquery in FROM its siblings.
        let is_final = sources.len() <= 2 && sources.iter().all(|s| s.relation.is_some());
        Level { sources, is_final }
    }

    fn reference(&self, qualifier: Option<&Ident>, column: &Ident) -> Reference {
        Reference {
            qualifier: qualifier.map(normalized),
            column: normalized(column),
            is_untyped: self.untyped.contains(&column.span),
            has_fields: false,
            has_twin: self.twins.contains(&column.span),
            levels: self.levels.clone(),
        }
    }

    fn note_twins(&mut self, column: &Expr, other: &Expr) {
        if let (Some(column), Some(other)) = (column_of(column), column_of(other)) {
            self.twins.extend((normalized(column) == normalized(other)).then_some(column.span));
        }
    }
}

impl Visitor for Search {
    type Break = ();

    /// `ORDER BY` is outside the `SELECT` whose sources it sees.
    fn pre_visit_query(&mut self, query: &Query) -> ControlFlow<()> {
        let level = match select_of(query) {
            Some(select) => Level { is_final: false, ..self.level(select) },
            None if query.order_by.is_some() => Level::unknown(),
            None => Level { sources: Vec::new(), is_final: false },
        };
        self.levels.push(level);
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &Query) -> ControlFlow<()> {
        self.levels.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &Select) -> ControlFlow<()> {
        self.names.lists_columns |= !self.tested.contains(&select.select_token.0.span)
            && select.projection.iter().any(|item| matches!(item, SelectItem::Wildcard(_)));
        self.levels.push(self.level(select));
        ControlFlow::Continue(())
    }

    fn post_visit_select(&mut self, _: &Select) -> ControlFlow<()> {
        self.levels.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_table_factor(&mut self, factor: &TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { alias: Some(alias), args: None, .. }
        | TableFactor::NestedJoin { alias: Some(alias), .. } = factor
        {
            self.names.lists_columns |= !alias.columns.is_empty();
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<()> {
        let mut references = Vec::new();
        match expr {
            Expr::Identifier(column) => references.push(self.reference(None, column)),
            Expr::CompoundIdentifier(parts) => {
                // Any part can be the column, because the rest can be fields of its value.
                let first = parts.first().map(|first| self.reference(None, first));
                let first = first.filter(|first| !first.names_source());
                references.extend(first.map(|first| Reference { has_fields: true, ..first }));
                references
                    .extend(parts.windows(2).map(|pair| self.reference(Some(&pair[0]), &pair[1])));
            }
            Expr::IsNull(value)
            | Expr::IsNotNull(value)
            | Expr::Cast { expr: value, kind: CastKind::TryCast, .. }
            | Expr::Cast {
                expr: value, data_type: DataType::Text | DataType::Varchar(_), ..
            } => {
                self.untyped.extend(column_of(value).map(|column| column.span));
            }
            Expr::BinaryOp { left, op: BinaryOperator::Eq, right } => {
                self.note_twins(left, right);
                self.note_twins(right, left);
            }
            Expr::InSubquery { expr, subquery, .. } => {
                let items = select_of(subquery).map(|select| select.projection.as_slice());
                if let Some([SelectItem::UnnamedExpr(item)]) = items {
                    self.note_twins(item, expr);
                }
            }
            Expr::Exists { subquery, .. } => {
                self.tested.extend(select_of(subquery).map(|select| select.select_token.0.span));
            }
            _ => {}
        }
        self.names.references.extend(references);
        ControlFlow::Continue(())
    }
}
