//! Rewrites USING and NATURAL joins to ON, and resolves the references to their keys.
//!
//! In `a FULL JOIN b USING (id)`, `id` is whichever side is present. DataFusion has no such column:
//! it picks one side or, in a subquery, an outer column of that name.
//!
//! ```text
//! Before: SELECT id FROM a FULL JOIN b USING (id)
//! After:  SELECT coalesce(a.id, b.id) AS id FROM a FULL JOIN b ON a.id = b.id
//! ```

use std::ops::ControlFlow;

use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::sql::sqlparser::ast::{
    Distinct, Expr, JoinOperator, OrderByKind, Query, Select, SelectItem,
    SelectItemQualifiedWildcardKind, SetExpr, Statement, TableFactor, TableWithJoins, VisitorMut,
};

use super::namespace::{excluded, last_name, Columns, Namespace};
use super::syntax::{alias_of, constraint_of, folded, joins_by_name, quoted, table_alias};
use super::tables::Tables;
use crate::rewrite::precedence::take_expr;
use crate::walk::Walk;

/// Rewrites the USING and NATURAL joins of a statement.
pub(crate) fn resolve(statement: &mut Statement, tables: &Tables) -> DfResult<()> {
    Resolver { tables, ctes: Vec::new(), scopes: Vec::new(), named: 0 }.references(statement)?;
    Ok(())
}

struct Resolver<'a> {
    tables: &'a Tables,
    /// The visible WITH queries, innermost last.
    ctes: Vec<(String, Columns)>,
    /// The visible FROM clauses, innermost last.
    scopes: Vec<Namespace>,
    /// The number of generated table aliases.
    named: usize,
}

impl Resolver<'_> {
    /// Replaces the references to join keys. Returns whether a key was computed from both sides.
    fn references(&mut self, node: &mut impl Walk) -> DfResult<bool> {
        let mut visitor = References { resolver: self, depth: 0, is_computed: false };
        match node.walk_mut(&mut visitor) {
            ControlFlow::Break(error) => Err(error),
            ControlFlow::Continue(()) => Ok(visitor.is_computed),
        }
    }

    fn within<T>(&mut self, scope: &Namespace, work: impl FnOnce(&mut Self) -> T) -> T {
        self.scopes.push(scope.clone());
        let result = work(self);
        self.scopes.pop();
        result
    }

    fn query(&mut self, query: &mut Query) -> DfResult<Columns> {
        let outer_ctes = self.ctes.len();
        let is_recursive = query.with.as_ref().is_some_and(|with| with.recursive);
        for cte in query.with.iter_mut().flat_map(|with| &mut with.cte_tables) {
            let name = folded(&cte.alias.name);
            let columns = match cte.query.body.as_mut() {
                SetExpr::SetOperation { left, right, .. }
                    if is_recursive && cte.query.with.is_none() =>
                {
                    let columns = self.body(left, Vec::new())?;
                    self.ctes.push((name.clone(), columns.clone()));
                    self.body(right, Vec::new())?;
                    columns
                }
                _ => self.query(&mut cte.query)?,
            };
            self.ctes.push((name, columns));
        }
        let order = match query.order_by.as_mut().map(|order| &mut order.kind) {
            Some(OrderByKind::Expressions(keys)) => {
                keys.iter_mut().map(|key| &mut key.expr).collect()
            }
            _ => Vec::new(),
        };
        let columns = self.body(&mut query.body, order)?;
        self.ctes.truncate(outer_ctes);
        Ok(columns)
    }

    fn body(&mut self, body: &mut SetExpr, order: Vec<&mut Expr>) -> DfResult<Columns> {
        match body {
            SetExpr::Select(select) => self.select(select, order),
            SetExpr::Query(query) => self.query(query),
            SetExpr::SetOperation { left, right, set_quantifier, .. } => {
                let mut columns = self.body(left, Vec::new())?;
                self.body(right, Vec::new())?;
                columns.is_partial |= set_quantifier.to_string().ends_with("BY NAME");
                Ok(columns)
            }
            SetExpr::Values(values) => {
                self.references(values)?;
                let width = values.rows.first().map_or(0, |row| row.content.len());
                Ok(Columns::named((1..=width).map(|n| format!("column{n}"))))
            }
            _ => Ok(Columns::unknown()),
        }
    }

    fn select(&mut self, select: &mut Select, order: Vec<&mut Expr>) -> DfResult<Columns> {
        let needs_aliases = select.from.iter_mut().any(joins_by_name);
        let mut scope = Namespace::default();
        for from in &mut select.from {
            let joined = self.joins(from, &scope, needs_aliases)?;
            scope.extend(joined);
        }
        let columns = output_columns(&select.projection, &scope);
        self.within(&scope, |this| {
            for item in std::mem::take(&mut select.projection) {
                select.projection.extend(this.item(item, &scope)?);
            }
            let distinct: &mut [Expr] = match &mut select.distinct {
                Some(Distinct::On(keys)) => keys,
                _ => &mut [],
            };
            for key in order.into_iter().chain(distinct) {
                // Output names take precedence in these clauses.
                if !matches!(&*key, Expr::Identifier(name) if columns.names.contains(&folded(name)))
                {
                    this.references(key)?;
                }
            }
            this.references(&mut select.selection)?;
            this.references(&mut select.group_by)?;
            this.references(&mut select.having)?;
            this.references(&mut select.named_window)?;
            this.references(&mut select.qualify)
        })?;
        Ok(columns)
    }

    fn item(&mut self, mut item: SelectItem, scope: &Namespace) -> DfResult<Vec<SelectItem>> {
        let written = match &item {
            SelectItem::UnnamedExpr(Expr::Identifier(name)) => folded(name),
            other => other.to_string().replace('"', ""),
        };
        let is_computed = self.references(&mut item)?;
        match &mut item {
            SelectItem::Wildcard(options) if scope.has_keys() => scope.expand(options),
            SelectItem::UnnamedExpr(expr) if is_computed => Ok(vec![SelectItem::ExprWithAlias {
                expr: take_expr(expr),
                alias: quoted(&written),
            }]),
            _ => Ok(vec![item]),
        }
    }

    /// Resolves a chain of joins. Lateral items can also reference `preceding`.
    fn joins(
        &mut self,
        from: &mut TableWithJoins,
        preceding: &Namespace,
        needs_aliases: bool,
    ) -> DfResult<Namespace> {
        let mut left = self.factor(&mut from.relation, preceding, needs_aliases)?;
        for join in &mut from.joins {
            let mut visible = preceding.clone();
            visible.extend(left.clone());
            let right = self.factor(&mut join.relation, &visible, needs_aliases)?;
            let mut both = left.clone();
            both.extend(right.clone());
            self.within(&both, |this| this.references(&mut join.join_operator))?;
            match &mut join.join_operator {
                JoinOperator::LeftSemi(_) | JoinOperator::LeftAnti(_) => {}
                JoinOperator::RightSemi(_) | JoinOperator::RightAnti(_) => left = right,
                other => match constraint_of(other) {
                    Some((constraint, side)) => left.join(right, constraint, side)?,
                    None => left = both,
                },
            }
        }
        Ok(left)
    }

    fn factor(
        &mut self,
        factor: &mut TableFactor,
        preceding: &Namespace,
        needs_aliases: bool,
    ) -> DfResult<Namespace> {
        let mut qualifier = Vec::new();
        let mut columns = match factor {
            TableFactor::NestedJoin { table_with_joins, alias } => {
                let joined = self.joins(table_with_joins, preceding, needs_aliases)?;
                if alias.is_none() {
                    return Ok(joined);
                }
                joined.columns(None)
            }
            TableFactor::Table { name, args: None, .. } => {
                qualifier.extend(name.0.iter().filter_map(|part| part.as_ident().cloned()));
                let cte =
                    self.ctes.iter().rfind(|cte| name.0.len() == 1 && cte.0 == last_name(name));
                let known = cte.map(|cte| &cte.1).or_else(|| self.tables.columns(name));
                known.cloned().unwrap_or_else(Columns::unknown)
            }
            TableFactor::Derived { lateral: false, subquery, .. } => self.query(subquery)?,
            TableFactor::Derived { subquery, .. } => {
                self.within(preceding, |this| this.query(subquery))?
            }
            _ => {
                self.within(preceding, |this| this.references(factor))?;
                function_columns(factor)
            }
        };
        if let Some(alias) = alias_of(factor) {
            if alias.is_none() && qualifier.is_empty() && needs_aliases {
                self.named += 1;
                *alias = Some(table_alias(quoted(&format!("__joined_{}", self.named))));
            }
            if let Some(alias) = alias {
                columns.rename(alias);
                qualifier = vec![alias.name.clone()];
            }
        }
        Ok(Namespace::table(qualifier, columns))
    }
}

fn function_columns(factor: &TableFactor) -> Columns {
    match factor {
        TableFactor::Table { name, alias: Some(alias), with_ordinality: false, .. }
            if last_name(name) == "generate_series" && !alias.columns.is_empty() =>
        {
            Columns::default()
        }
        TableFactor::UNNEST { alias: Some(_), with_ordinality: false, .. } => Columns::default(),
        _ => Columns::unknown(),
    }
}

fn output_columns(items: &[SelectItem], scope: &Namespace) -> Columns {
    let mut all = Columns::default();
    for item in items {
        let (table, options) = match item {
            SelectItem::Wildcard(options) => (None, options),
            SelectItem::QualifiedWildcard(
                SelectItemQualifiedWildcardKind::ObjectName(table),
                options,
            ) => (Some(last_name(table)), options),
            SelectItem::ExprWithAlias { alias, .. } => {
                all.names.push(folded(alias));
                continue;
            }
            SelectItem::UnnamedExpr(expr) => {
                all.names.push(column_name(expr));
                continue;
            }
            _ => return Columns::unknown(),
        };
        let (columns, excluded) = (scope.columns(table.as_deref()), excluded(options));
        all.names.extend(columns.names.into_iter().filter(|name| !excluded.contains(name)));
        all.is_partial |= columns.is_partial;
    }
    all
}

fn column_name(expr: &Expr) -> String {
    match expr {
        Expr::Identifier(name) => folded(name),
        Expr::CompoundIdentifier(parts) => parts.last().map(folded).unwrap_or_default(),
        Expr::Nested(inner) => column_name(inner),
        _ => String::new(),
    }
}

/// Replaces names outside subqueries, and hands each subquery to the resolver.
struct References<'a, 'b> {
    resolver: &'a mut Resolver<'b>,
    depth: usize,
    is_computed: bool,
}

impl VisitorMut for References<'_, '_> {
    type Break = DataFusionError;

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<DataFusionError> {
        self.depth += 1;
        if self.depth == 1 {
            if let Err(error) = self.resolver.query(query) {
                return ControlFlow::Break(error);
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<DataFusionError> {
        self.depth -= 1;
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<DataFusionError> {
        if let (0, Expr::Identifier(name)) = (self.depth, &*expr) {
            let name = folded(name);
            let scope = self.resolver.scopes.iter().rfind(|scope| scope.provides(&name));
            if let Some(value) = scope.and_then(|scope| scope.key(&name)) {
                self.is_computed |= matches!(value, Expr::Function(_));
                *expr = value.clone();
            }
        }
        ControlFlow::Continue(())
    }
}
