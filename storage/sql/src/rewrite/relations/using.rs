//! Rewrites USING and NATURAL joins to ON, and resolves the references to their keys and to
//! whole rows.
//!
//! In `a FULL JOIN b USING (id)`, `id` is whichever side is present. DataFusion has no such column:
//! it picks one side or, in a subquery, an outer column of that name.
//!
//! ```text
//! Before: SELECT id FROM a FULL JOIN b USING (id)
//! After:  SELECT coalesce(a.id, b.id) AS id FROM a FULL JOIN b ON a.id = b.id
//! ```

pub(crate) mod aliases;

use std::ops::ControlFlow;

use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::sql::sqlparser::ast::helpers::attached_token::AttachedToken;
use datafusion::sql::sqlparser::ast::{
    AccessExpr, BinaryOperator, CaseWhen, Distinct, Expr, FunctionArgExpr, JoinOperator,
    OrderByKind, Query, Select, SelectItem, SetExpr, Statement, TableFactor, TableWithJoins, Value,
    VisitorMut,
};

use super::namespace::{Columns, Namespace};
use super::outputs::{function_columns, output_columns};
use super::syntax::{
    Side, alias_of, constraint_of, folded, joins_by_name, last_name, quoted, row_arguments,
    table_alias,
};
use super::tables::Tables;
use super::{series, spelling};
use crate::rewrite::precedence::call;
use crate::rewrite::syntax::take_expr;
use crate::walk::Walk;
use aliases::in_select;

/// Rewrites a statement. `*` lists the keys of a join first, and a numeric key has the wider type
/// of its columns.
pub(crate) fn resolve(statement: &mut Statement, tables: &Tables) -> DfResult<()> {
    Resolver::new(tables, Pass::Joins).references(statement)?;
    Ok(())
}

/// The names that a traversal resolves.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Pass {
    /// Only the aliases of series, as [`super::series`] describes.
    Series,
    /// Join keys and whole rows.
    Joins,
}

/// Visits each expression with the FROM clauses that are visible to it.
pub(super) struct Resolver<'a> {
    tables: &'a Tables,
    /// The visible WITH queries, innermost last.
    ctes: Vec<(String, Columns)>,
    /// The visible FROM clauses, innermost last.
    scopes: Vec<Namespace>,
    /// The number of generated table aliases.
    named: usize,
    /// The visible output names, which hide tables.
    outputs: Vec<String>,
    pass: Pass,
}

impl<'a> Resolver<'a> {
    pub(super) fn new(tables: &'a Tables, pass: Pass) -> Self {
        Self { tables, ctes: Vec::new(), scopes: Vec::new(), named: 0, outputs: Vec::new(), pass }
    }

    /// Replaces the references to join keys. Returns whether a key was computed from both sides.
    pub(super) fn references(&mut self, node: &mut impl Walk) -> DfResult<bool> {
        let mut visitor = References { resolver: self, depth: 0, is_computed: false };
        match node.walk_mut(&mut visitor) {
            ControlFlow::Break(error) => Err(error),
            ControlFlow::Continue(()) => Ok(visitor.is_computed),
        }
    }

    /// Returns the row that a name stands for, if no column has that name.
    fn row(&self, name: &Expr) -> Option<(&Columns, Vec<Expr>)> {
        let Expr::Identifier(name) = name else { return None };
        let name = folded(name);
        let is_column =
            self.outputs.contains(&name) || self.scopes.iter().any(|scope| scope.provides(&name));
        if is_column { None } else { self.table(&name) }
    }

    fn table(&self, name: &str) -> Option<(&Columns, Vec<Expr>)> {
        self.scopes.iter().rev().find_map(|scope| scope.row(name))
    }

    pub(super) fn within<T>(&mut self, scope: &Namespace, work: impl FnOnce(&mut Self) -> T) -> T {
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
        self.references(&mut query.limit_clause)?;
        self.references(&mut query.fetch)?;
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
                columns.widths.clear();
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

    fn select(&mut self, select: &mut Select, mut order: Vec<&mut Expr>) -> DfResult<Columns> {
        let needs_aliases = self.pass != Pass::Series && select.from.iter_mut().any(joins_by_name);
        let mut scope = Namespace::default();
        for from in &mut select.from {
            let joined = self.joins(from, &scope, needs_aliases)?;
            scope.extend(joined);
        }
        if self.pass == Pass::Series {
            return self.within(&scope, |this| in_select(this, select, order, &scope));
        }
        for item in &mut select.projection {
            spelling::fold_wildcard_names(item, &scope);
        }
        let columns = output_columns(&select.projection, &scope);
        self.within(&scope, |this| {
            for item in std::mem::take(&mut select.projection) {
                select.projection.extend(this.item(item, &scope)?);
            }
            this.references(&mut select.selection)?;
            let outer = this.outputs.len();
            this.outputs.extend(columns.names.iter().cloned());
            let distinct: &mut [Expr] = match &mut select.distinct {
                Some(Distinct::On(keys)) => keys,
                _ => &mut [],
            };
            for key in order.iter_mut().map(|key| &mut **key).chain(distinct) {
                // Output names take precedence in these clauses.
                if !matches!(&*key, Expr::Identifier(name) if columns.names.contains(&folded(name)))
                {
                    this.references(key)?;
                }
            }
            this.references(&mut select.group_by)?;
            this.references(&mut select.having)?;
            this.references(&mut select.named_window)?;
            this.references(&mut select.qualify).map(|_| this.outputs.truncate(outer))
        })?;
        super::grouping::complete(select, &Vec::from_iter(order.iter().map(|key| &**key)), &scope);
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
            let mut right = self.factor(&mut join.relation, &visible, needs_aliases)?;
            if matches!(
                join.join_operator,
                JoinOperator::Left(_) | JoinOperator::LeftOuter(_) | JoinOperator::FullOuter(_)
            ) {
                right.make_optional();
            }
            if constraint_of(&mut join.join_operator).is_some_and(|(_, side)| side != Side::Left) {
                left.make_optional();
            }
            let mut both = left.clone();
            both.extend(right.clone());
            self.within(&both, |this| this.references(&mut join.join_operator))?;
            if self.pass != Pass::Joins {
                left = both;
                continue;
            }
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
                let columns = cte.map(|cte| &cte.1).or_else(|| self.tables.columns(name));
                columns.cloned().unwrap_or_else(Columns::unknown)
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
        if self.pass == Pass::Series {
            columns = series::columns(factor).unwrap_or(columns);
        }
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
        if self.depth == 1
            && let Err(error) = self.resolver.query(query)
        {
            return ControlFlow::Break(error);
        }
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<DataFusionError> {
        self.depth -= 1;
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<DataFusionError> {
        let counted = if matches!(expr, Expr::IsNull(_)) { "num_nonnulls" } else { "num_nulls" };
        let is_series_pass = self.resolver.pass == Pass::Series;
        match expr {
            _ if self.depth > 0 => {}
            Expr::IsNull(name) | Expr::IsNotNull(name) if !is_series_pass => {
                if let Some((_, values)) = self.resolver.row(name) {
                    *expr = compare_count(counted, values, BinaryOperator::Eq);
                }
            }
            // In `t.tags[1]`, neither name is a value of its own.
            Expr::CompoundFieldAccess { root, access_chain } => {
                if let (Expr::Identifier(table), Some(AccessExpr::Dot(Expr::Identifier(column)))) =
                    (&**root, access_chain.first())
                    && matches!(access_chain.get(1), Some(AccessExpr::Subscript(_)))
                {
                    **root = Expr::CompoundIdentifier(vec![table.clone(), column.clone()]);
                    access_chain.remove(0);
                }
            }
            _ if is_series_pass => {}
            other => {
                for (table, arg) in row_arguments(other) {
                    if let Some(row) = self.resolver.table(&table) {
                        *arg = FunctionArgExpr::Expr(row_value(row));
                    }
                }
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<DataFusionError> {
        if self.depth == 0 && self.resolver.pass == Pass::Series {
            series::qualify(expr, &self.resolver.scopes);
        } else if let (0, Expr::Identifier(name)) = (self.depth, &*expr) {
            let name = folded(name);
            let scope = self.resolver.scopes.iter().rfind(|scope| scope.provides(&name));
            if let Some(value) = scope.and_then(|scope| scope.key(&name)) {
                self.is_computed |= matches!(value, Expr::Function(_) | Expr::Cast { .. });
                *expr = value.clone();
            } else if let Some(row) = self.resolver.row(expr) {
                self.is_computed = true;
                *expr = row_value(row);
            }
        } else if self.depth == 0 {
            spelling::skip_nearer_column(expr, &self.resolver.scopes);
        }
        ControlFlow::Continue(())
    }
}

/// Compares the result of a function with zero.
fn compare_count(function: &str, values: Vec<Expr>, op: BinaryOperator) -> Expr {
    let zero = Expr::value(Value::Number("0".to_owned(), false));
    Expr::BinaryOp { left: Box::new(call(function, values)), op, right: Box::new(zero) }
}

/// Builds the value of a whole row.
fn row_value((columns, mut values): (&Columns, Vec<Expr>)) -> Expr {
    if columns.is_scalar {
        return values.swap_remove(0);
    }
    let names =
        columns.names.iter().map(|name| Expr::value(Value::SingleQuotedString(name.clone())));
    let result = call("named_struct", names.zip(values.clone()).flat_map(<[_; 2]>::from).collect());
    if !columns.is_optional {
        return result;
    }
    Expr::Case {
        case_token: AttachedToken::empty(),
        end_token: AttachedToken::empty(),
        operand: None,
        conditions: vec![CaseWhen {
            condition: compare_count("num_nonnulls", values, BinaryOperator::Gt),
            result,
        }],
        else_result: None,
    }
}
