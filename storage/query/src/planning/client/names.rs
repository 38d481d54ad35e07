//! Resolves the table names in a client's statement that depend on its session.

use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::sql::sqlparser::ast::{
    Ident, ObjectName, ObjectNamePart, Query, Statement, TableFactor, VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;
use lakewright_proto::{Error, ErrorCode};
use lakewright_sql::walk::Walk as _;

use super::relations::{PUBLIC, Relation, find, path, relations};
use super::table::table;
use crate::relations::names::normalized;
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::views::names::TEMPORARY;

/// Returns the columns that `*` omits, if a name refers to a table of `pg_catalog`.
pub(crate) fn system_columns(scope: &Scope, name: &[String]) -> Option<Vec<String>> {
    let system_table =
        table("pg_catalog", name.last()?).filter(|t| !t.system_columns.is_empty())?;
    let is_meant = match name {
        [.., schema, _] => schema == "pg_catalog",
        _ => {
            scope.locate(&scope.search, system_table.name).ok()?.is_none()
                && !scope.saved_views().ok()?.all.contains_key(system_table.name)
        }
    };
    is_meant
        .then(|| system_table.system_columns.iter().map(|(name, _)| (*name).to_owned()).collect())
}

/// Applies the database's alias, the schemas on the search path that are not layers, and
/// `restrict_nonsystem_relation_kind`.
pub(crate) fn qualify(statement: &mut Statement, scope: &Scope) -> Result<(), Error> {
    let session = &scope.session_settings;
    let alias = session.backend.as_ref().and_then(|backend| backend.database_alias.as_deref());
    let restricted = session.settings.get("restrict_nonsystem_relation_kind");
    let rejects_views = restricted.is_some_and(|kinds| kinds.contains("view"));
    let relations = match rejects_views || !path(scope).into_iter().all(is_searched) {
        true => relations(scope)?,
        false if alias.is_some() => Vec::new(),
        false => return Ok(()),
    };
    let mut rejected = None;
    visit_tables(statement, &mut |name| {
        if name.0.len() == 3
            && name.0[0].as_ident().is_some_and(|ident| Some(normalized(ident).as_str()) == alias)
        {
            name.0.remove(0);
        }
        let Some(relation) = find(scope, &relations, &name.to_string()) else { return };
        if rejects_views && relation.query().is_some_and(|view| !view.materialized) {
            rejected = Some(relation.name.clone());
        }
        if name.0.len() == 1 && !is_searched(&relation.schema) {
            *name = full_name(relation);
        }
    });
    rejected.map_or(Ok(()), |view| {
        let message = format!("restrict_nonsystem_relation_kind prevents access to view {view}");
        Err(Error::new(ErrorCode::Unmet, message))
    })
}

/// Returns a view's query for a session with an empty search path, with qualified table names.
pub(super) fn qualified_query(scope: &Scope, relations: &[Relation], sql: &str) -> Option<String> {
    let mut statement = Parser::parse_sql(&GenericDialect, sql).ok()?.pop()?;
    let scope = Scope { session_settings: Arc::default(), ..scope.clone() };
    visit_tables(&mut statement, &mut |name| {
        if let Some(relation) = find(&scope, relations, &name.to_string()) {
            *name = full_name(relation);
        }
    });
    Some(statement.to_string())
}

fn full_name(relation: &Relation) -> ObjectName {
    ObjectName::from(
        [&relation.schema, &relation.name].map(|part| Ident::with_quote('"', part)).to_vec(),
    )
}

/// Returns whether the planner itself looks for unqualified names in a schema.
fn is_searched(schema: &str) -> bool {
    ["pg_catalog", PUBLIC, TEMPORARY].contains(&schema)
        || SEARCH.iter().any(|layer| layer.as_str() == schema)
}

/// Visits the table names that do not refer to WITH queries.
pub(crate) fn visit_tables(statement: &mut Statement, visit: &mut dyn FnMut(&mut ObjectName)) {
    let _ = statement.walk_mut(&mut TableNames { visit, queries: Vec::new() });
}

struct TableNames<'a> {
    visit: &'a mut dyn FnMut(&mut ObjectName),
    /// The WITH queries in scope at each level, and those of the level that are not visited yet.
    queries: Vec<(Vec<String>, Vec<String>)>,
}

impl VisitorMut for TableNames<'_> {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let named = query.with.iter().flat_map(|with| &with.cte_tables);
        let names = named.rev().map(|cte| normalized(&cte.alias.name)).collect();
        self.queries.push(match query.with.as_ref().is_some_and(|with| with.recursive) {
            true => (names, Vec::new()),
            false => (Vec::new(), names),
        });
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.queries.pop();
        // WITH queries are visited first and in order, and each is in scope after its definition.
        if let Some((visible, pending)) = self.queries.last_mut() {
            visible.extend(pending.pop());
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { name, args: None, .. } = factor {
            let is_query =
                |name: String| self.queries.iter().any(|(visible, _)| visible.contains(&name));
            if !matches!(&name.0[..], [ObjectNamePart::Identifier(only)] if is_query(normalized(only)))
            {
                (self.visit)(name);
            }
        }
        ControlFlow::Continue(())
    }
}
