//! Gives the rows of VALUES and the branches of set operations and recursive queries common types.

use std::mem::take;
use std::sync::Arc;

use arrow_schema::{DataType, Schema};
use datafusion::catalog::cte_worktable::CteWorkTable;
use datafusion::common::{DFSchema, DFSchemaRef};
use datafusion::datasource::{provider_as_source, source_as_provider};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    Distinct, Expr, ExprSchemable as _, Join, LogicalPlan, LogicalPlanBuilder, RecursiveQuery,
    TableScan, Union, Values,
};

use super::Pass;
use super::plans::merged;
use super::relation::Relation;
use super::types::{Kind, Type, UNCONSTRAINED, decimal, element, retyped, with_element};
use super::values::{Purpose, Value};
use crate::dialect::resolve_union;
use crate::functions::numeric::notes::{self, noted};

/// Returns a schema with the types of the numbers among `types`.
fn with_types(schema: &DFSchema, types: &[Type]) -> DfResult<DFSchemaRef> {
    let fields = schema.iter().zip(types).map(|((table, field), of)| match of.kind.is_number() {
        true => (table.cloned(), retyped(field, of.held.clone())),
        false => (table.cloned(), Arc::clone(field)),
    });
    DFSchema::new_with_metadata(fields.collect(), schema.metadata().clone()).map(Arc::new)
}

/// Marks the cast with which the planner has given a number the type of its column.
fn mark_implicit(expr: &mut Expr, schema: &DFSchema) {
    let has_note = notes::split(expr).0.is_some();
    match expr {
        Expr::Alias(alias) => mark_implicit(&mut alias.expr, schema),
        Expr::Cast(cast)
            if !has_note
                && element(cast.field.data_type()).is_numeric()
                && cast
                    .expr
                    .get_type(schema)
                    .is_ok_and(|source_type| element(&source_type).is_numeric()) =>
        {
            *expr = noted(take(&mut cast.expr), cast.field.data_type().clone(), notes::IMPLICIT);
        }
        _ => {}
    }
}

impl Pass {
    /// Converts each column of several rows to its common type.
    fn align(&mut self, rows: &mut [Vec<Value>]) -> DfResult<Vec<Type>> {
        let mut types = Vec::new();
        for at in 0..rows.first().map_or(0, Vec::len) {
            self.changes += usize::from(rows.iter().any(|r| r[at].of.held != rows[0][at].of.held));
            let of =
                self.unify(rows.iter_mut().map(|r| &mut r[at]).collect(), Purpose::Branches)?;
            if of.kind.is_number() {
                rows.iter_mut().try_for_each(|row| row[at].convert(of.held.clone()))?;
            }
            types.push(of);
        }
        Ok(types)
    }

    pub(super) fn values(&mut self, Values { schema, values }: Values) -> DfResult<Relation> {
        let scope = merged(&[]);
        let mut rows = Vec::new();
        for row in values {
            let row = row.into_iter().zip(schema.fields()).map(|(mut expr, field)| {
                self.expose_parameter(&mut expr);
                mark_implicit(&mut expr, &scope.schema);
                let mut value = self.whole_expression(&expr, &scope)?;
                if value.expr.as_literal().is_some_and(|literal| literal.is_null())
                    && value.expr == expr
                {
                    // The planner has given NULL the declared type.
                    value.of.kind = Kind::Unknown;
                } else if matches!(value.of.element(), DataType::Struct(_) | DataType::Map(..))
                    || value.of.element().is_temporal()
                {
                    value.convert(field.data_type().clone())?;
                }
                Ok(value)
            });
            rows.push(row.collect::<DfResult<Vec<Value>>>()?);
        }
        let types = self.align(&mut rows)?;
        let values =
            rows.into_iter().map(|row| row.into_iter().map(|v| v.expr).collect()).collect();
        let plan = LogicalPlan::Values(Values { schema: with_types(&schema, &types)?, values });
        Ok(Relation { plan, types })
    }

    pub(super) fn union(&mut self, Union { inputs, schema }: Union) -> DfResult<Relation> {
        let mut plans = Vec::new();
        let mut types = Vec::new();
        for input in inputs {
            let input = self.plan(Arc::unwrap_or_clone(input))?;
            plans.push(Arc::new(input.plan));
            types.push(input.types);
        }
        let union = LogicalPlan::Union(Union { inputs: plans, schema: Arc::clone(&schema) });
        let resolved = resolve_union(union)?;
        let mut branches = Vec::new();
        for (plan, mut types) in resolved.data.inputs().into_iter().cloned().zip(types) {
            for (of, field) in types.iter_mut().zip(plan.schema().fields()) {
                if resolved.transformed && of.held.is_string() && !field.data_type().is_string() {
                    *of = Type::of(field.data_type().clone());
                }
            }
            branches.push(Relation { plan, types });
        }
        let (inputs, types) = self.aligned(branches)?;
        let plan = LogicalPlan::Union(Union { schema: like(&schema, inputs[0].schema())?, inputs });
        Ok(Relation { plan, types })
    }

    fn aligned(&mut self, branches: Vec<Relation>) -> DfResult<(Vec<Arc<LogicalPlan>>, Vec<Type>)> {
        let mut rows: Vec<Vec<Value>> = branches.iter().map(Relation::columns).collect();
        let types = self.align(&mut rows)?;
        for branch in &branches {
            self.infer_selected(&branch.plan, &types);
        }
        let plans = branches.into_iter().zip(rows).map(|(branch, columns)| match branch.plan {
            // INTERSECT and EXCEPT are told from their ALL forms by this node.
            LogicalPlan::Distinct(Distinct::All(input)) => {
                let input = Relation { plan: Arc::unwrap_or_clone(input), types: branch.types };
                Ok(LogicalPlan::Distinct(Distinct::All(Arc::new(
                    input.with_columns(columns)?.plan,
                ))))
            }
            _ => Ok(branch.with_columns(columns)?.plan),
        });
        Ok((plans.map(|plan: DfResult<_>| plan.map(Arc::new)).collect::<DfResult<_>>()?, types))
    }

    /// Types INTERSECT or EXCEPT.
    pub(super) fn set_operation(&mut self, mut join: Join) -> DfResult<Relation> {
        let left = self.plan(Arc::unwrap_or_clone(take(&mut join.left)))?;
        let right = self.plan(Arc::unwrap_or_clone(take(&mut join.right)))?;
        let left_types = left.types.clone();
        let (mut inputs, common) = self.aligned(vec![left, right])?;
        join.left = take(&mut inputs[0]);
        join.right = take(&mut inputs[1]);
        let types = common.into_iter().zip(left_types).zip(join.left.schema().fields());
        let types =
            types.map(|((common, left_type), field)| match left_type.held == *field.data_type() {
                true if !common.kind.is_number() => left_type,
                _ => common,
            });
        Ok(Relation { types: types.collect(), plan: LogicalPlan::Join(join).recompute_schema()? })
    }

    /// Returns the typed replacement for a recursive query's reference to itself.
    pub(super) fn work_table(&self, scan: &TableScan) -> Option<Relation> {
        let provider = source_as_provider(&scan.source).ok()?;
        let name = provider.downcast_ref::<CteWorkTable>()?.name();
        self.recursions
            .iter()
            .rfind(|(recursion, _)| recursion == name)
            .map(|(_, rows)| rows.clone())
    }

    /// Widens the columns of a recursive query until they hold the results of a step.
    pub(super) fn recursive(&mut self, query: RecursiveQuery) -> DfResult<Relation> {
        let RecursiveQuery { name, static_term, recursive_term, is_distinct, .. } = query;
        let first = self.plan(Arc::unwrap_or_clone(static_term))?;
        let mut step = Arc::unwrap_or_clone(recursive_term);
        if let LogicalPlan::Projection(select) = &mut step {
            let columns = select.expr.iter_mut().zip(select.schema.fields()).zip(&first.types);
            for ((expr, field), of) in columns {
                if of.kind.is_numeric() && !element(field.data_type()).is_decimal() {
                    mark_implicit(expr, select.input.schema());
                }
            }
        }
        let mut types: Vec<Type> = first.types.iter().map(|of| widened(of, of)).collect();
        let step = loop {
            let plan = self.scan_of(&name, &*with_types(first.plan.schema(), &types)?)?;
            self.recursions.push((name.clone(), Relation { plan, types: types.clone() }));
            let typed = self.plan(step.clone());
            self.recursions.pop();
            let typed = typed?;
            let wider: Vec<_> =
                types.iter().zip(&typed.types).map(|(a, b)| widened(a, b)).collect();
            if wider == types {
                break typed;
            }
            types = wider;
        };
        self.changes += 1;
        let [first, step] = [first, step].map(|term| -> DfResult<_> {
            let mut columns = term.columns();
            for (column, of) in columns.iter_mut().zip(&types) {
                if of.kind.is_number()
                    || of.held.is_nested()
                    || self.times.has_changes && of.held.is_temporal()
                {
                    column.convert(of.held.clone())?;
                }
            }
            Ok(Arc::new(term.with_columns(columns)?.plan))
        });
        let query = RecursiveQuery::try_new(name, first?, step?, is_distinct)?;
        Ok(Relation { plan: LogicalPlan::RecursiveQuery(query), types })
    }

    /// Returns a scan of a work table. Copies of a WITH query must share their tables.
    fn scan_of(&mut self, name: &str, columns: &DFSchema) -> DfResult<LogicalPlan> {
        let fields =
            columns.fields().iter().map(|field| field.as_ref().clone().with_nullable(true));
        let schema =
            Schema::new_with_metadata(fields.collect::<Vec<_>>(), columns.metadata().clone());
        let source = self.work_tables.entry((name.to_owned(), Arc::new(schema)));
        let source = source.or_insert_with_key(|(name, schema)| {
            provider_as_source(Arc::new(CteWorkTable::new(name, Arc::clone(schema))))
        });
        LogicalPlanBuilder::scan(name, Arc::clone(source), None)?.build()
    }
}

/// Returns a schema with the types of another.
fn like(names: &DFSchema, types: &DFSchema) -> DfResult<DFSchemaRef> {
    let fields = names.iter().zip(types.fields());
    let fields = fields.map(|((table, a), b)| (table.cloned(), retyped(a, b.data_type().clone())));
    DFSchema::new_with_metadata(fields.collect(), names.metadata().clone()).map(Arc::new)
}

/// Returns the type of a recursive query's column, given that of the next step's result.
fn widened(current: &Type, next: &Type) -> Type {
    let kind = current.kind.max(next.kind);
    let (kind, element_type) = match (current.element(), next.element()) {
        _ if !current.kind.is_number() || !kind.is_number() => {
            (current.kind, current.element().clone())
        }
        (a, b) if a.is_integer() && b.is_integer() => (kind, DataType::Int64),
        (a, b) if a.is_floating() && a == b => (kind, a.clone()),
        (a, b) if a.is_floating() || b.is_floating() => (kind, DataType::Float64),
        _ if next.scale() > current.scale() => (Kind::Numeric, UNCONSTRAINED),
        _ => (kind, decimal(76, current.scale(), true)),
    };
    Type::new(kind, with_element(&current.held, &element_type))
}
