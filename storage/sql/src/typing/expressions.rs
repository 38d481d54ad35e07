//! Types an expression from its operands upward.

use std::mem::take;
use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::{InSubquery, SetComparison};
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::{Expr, ExprSchemable as _, Operator, Subquery};

use super::operators::{
    apply_note, arithmetic, involves_numbers, negate, prepare_try_cast, written_cast,
};
use super::relation::{Relation, Scope};
use super::types::{Kind, Origin, Type, retyped};
use super::values::{Purpose, Value, unify};
use super::{Pass, with_stack};
use crate::functions::casts::bytes::PARSE_BYTES;
use crate::functions::numeric::notes;

fn with_operands(shell: Expr, operands: Vec<Value>) -> DfResult<Expr> {
    let mut operands = operands.into_iter();
    Ok(shell.map_children(|_| Ok(Transformed::yes(operands.next().unwrap_or_default().expr)))?.data)
}

/// Puts the operands back into an expression, whose type DataFusion then derives.
pub(super) fn assemble(shell: Expr, operands: Vec<Value>, schema: &DFSchema) -> DfResult<Value> {
    let has_fraction = operands.iter().any(|v| matches!(v.of.kind, Kind::Numeric | Kind::Float8));
    let expr = with_operands(shell, operands)?;
    let of = match &expr {
        Expr::ScalarFunction(_) | Expr::AggregateFunction(_) => {
            expr.to_field(schema).map(|(_, field)| match field.data_type().is_string() {
                true => Type::of_field(&field),
                false => Type::of(field.data_type().clone()),
            })
        }
        _ => expr.get_type(schema).map(Type::of),
    };
    match of {
        Err(error) if has_fraction => Err(error),
        // The analyzer corrects or reports the expression.
        of => Ok(Value { expr, of: of.unwrap_or(Type::new(Kind::Other, DataType::Null)) }),
    }
}

fn condition(shell: Expr, operands: Vec<Value>) -> DfResult<Value> {
    Ok(Value::new(with_operands(shell, operands)?, Kind::Other, DataType::Boolean))
}

impl Pass {
    pub(super) fn expression(&mut self, expr: Expr, scope: &Scope) -> DfResult<Value> {
        let (expr, of) = with_stack(expr, &mut |expr| {
            self.visit(expr, scope).map(|value| (value.expr, value.of))
        })?;
        Ok(Value { expr, of })
    }

    fn visit(&mut self, mut expr: Expr, scope: &Scope) -> DfResult<Value> {
        let of = match &mut expr {
            Expr::Literal(value, _) => return Ok(Value::literal(value.clone())),
            Expr::Column(column) => scope.find(column),
            Expr::OuterReferenceColumn(field, column) => {
                let outer_type = self.outer.iter().rev().find_map(|scope| scope.find(column));
                outer_type.inspect(|of| {
                    if of.kind.is_number()
                        || of.held.is_nested()
                        || self.times.has_changes && of.held.is_temporal()
                    {
                        *field = retyped(field, of.held.clone());
                    }
                })
            }
            Expr::Placeholder(_) => Some(Type::new(Kind::Unknown, expr.get_type(&scope.schema)?)),
            Expr::ScalarSubquery(query) => self.subquery(query, scope)?.into_iter().next(),
            Expr::Exists(test) => self.subquery(&mut test.subquery, scope).map(|_| None)?,
            // It reports the declared type.
            Expr::ScalarFunction(call) if call.name() == "arrow_typeof" => {
                Some(Type::of(DataType::Utf8))
            }
            Expr::ScalarFunction(call) if call.name() == "power" => {
                // The arguments are always cast.
                for arg in &mut call.args {
                    if let Expr::Cast(cast) = arg {
                        *arg = take(cast.expr.as_mut());
                    }
                }
                None
            }
            _ => None,
        };
        if let Some(of) = of {
            return Ok(Value { expr, of });
        }
        // The arguments of `grouping` must remain equal to the keys.
        let keeps_names = describe(&expr).is_some_and(|(name, _)| name == "grouping");
        let mut operands = Vec::new();
        let shell = expr.map_children(|operand| {
            let name = keeps_names.then(|| NamePreserver::new_for_projection().save(&operand));
            let mut operand = self.expression(operand, scope)?;
            if let Some(name) = name {
                operand.expr = name.restore(operand.expr);
            }
            operands.push(operand);
            Ok(Transformed::yes(Expr::default()))
        })?;
        self.combine(shell.data, operands, scope)
    }

    /// Types an expression whose operands have been taken out.
    fn combine(&mut self, mut shell: Expr, mut all: Vec<Value>, scope: &Scope) -> DfResult<Value> {
        let note = notes::split(&shell).0.map(str::to_owned);
        let computes = match &shell {
            Expr::Cast(cast) => note.is_none() && cast.field.data_type().is_floating(),
            other => matches!(other, Expr::BinaryExpr(_) | Expr::Between(_)),
        };
        if computes && all.iter().all(|value| value.of.is_scalar_number()) {
            let has_real = all.iter().any(|value| value.of.kind == Kind::Float4);
            for value in &mut all {
                if value.of.kind == Kind::Float4 || has_real && value.of.origin == Origin::Quoted {
                    value.convert(DataType::Float32)?;
                    value.of.kind = Kind::Float4;
                }
            }
        }
        match (&mut shell, all.as_mut_slice()) {
            (Expr::Alias(_), [value]) => {
                let of = value.of.clone();
                return Ok(Value { expr: with_operands(shell, all)?, of });
            }
            (Expr::Cast(cast), [value]) => {
                let to = cast.field.data_type();
                self.times.before_cast(value, to);
                if to.is_string() {
                    value.make_timestamp();
                }
                if let Some(note) = note {
                    return apply_note(take(value), &note, to);
                } else if involves_numbers(&value.of, to) {
                    return written_cast(take(value), to);
                } else if *to == DataType::Binary && value.of.held.is_string() {
                    value.expr = PARSE_BYTES.udf().call(vec![take(&mut value.expr)]);
                }
            }
            (Expr::TryCast(cast), [value]) => {
                self.times.before_cast(value, cast.field.data_type());
                prepare_try_cast(value, cast.field.data_type())?;
            }
            (Expr::Not(_), [value]) => self.infer(value, &Type::of(DataType::Boolean)),
            (Expr::Negative(_), [value]) if value.of.is_scalar_number() => {
                return negate(take(value));
            }
            (Expr::BinaryExpr(both), _) => {
                let op = both.op;
                return self.binary(shell, op, all, &scope.schema);
            }
            (Expr::Between(_) | Expr::InList(_), values) => {
                self.unify(values.iter_mut().collect(), Purpose::Comparison)?;
            }
            (Expr::Case(case), values) => {
                let first = usize::from(case.expr.is_some());
                let last = values.len() - 1;
                let mut tests = Vec::new();
                let mut results = Vec::new();
                for (at, value) in values.iter_mut().enumerate() {
                    let is_result = at == last || at > first && (at - first) % 2 == 1;
                    if is_result { &mut results } else { &mut tests }.push(value);
                }
                for test in tests.iter().filter(|_| first == 0) {
                    self.infer(test, &Type::of(DataType::Boolean));
                }
                self.unify(tests, Purpose::Comparison)?;
                let of = self.unify(results, Purpose::Branches)?;
                return Ok(Value { expr: with_operands(shell, all)?, of });
            }
            (
                Expr::InSubquery(InSubquery { subquery, .. })
                | Expr::SetComparison(SetComparison { subquery, .. }),
                [value],
            ) => {
                let types = self.subquery(subquery, scope)?;
                let rows = Relation { plan: subquery.subquery.as_ref().clone(), types };
                let mut columns = rows.columns();
                if let [column] = columns.as_mut_slice() {
                    self.unify(vec![value, column], Purpose::Comparison)?;
                }
                subquery.subquery = Arc::new(rows.with_columns(columns)?.plan);
            }
            (Expr::ScalarFunction(_) | Expr::AggregateFunction(_) | Expr::WindowFunction(_), _) => {
                return self.call(shell, all, &scope.schema);
            }
            _ => {}
        }
        assemble(shell, all, &scope.schema)
    }

    fn binary(
        &mut self,
        shell: Expr,
        op: Operator,
        mut both: Vec<Value>,
        schema: &DFSchema,
    ) -> DfResult<Value> {
        use Operator::{Eq, Gt, GtEq, IsDistinctFrom, IsNotDistinctFrom, Lt, LtEq, NotEq};
        if op.is_logic_operator()
            || matches!(op, Eq | NotEq | Lt | LtEq | Gt | GtEq | IsDistinctFrom | IsNotDistinctFrom)
        {
            self.unify(both.iter_mut().collect(), Purpose::Comparison)?;
            return condition(shell, both);
        }
        let number = both.iter().find(|v| v.of.is_scalar_number()).map(|v| v.of.clone());
        if let Some(of) = number.filter(|_| op.is_numerical_operators()) {
            let is_untyped = |v: &Value| v.of.kind == Kind::Unknown && !v.of.held.is_temporal();
            for value in both.iter_mut().filter(|value| is_untyped(value)) {
                self.infer(value, &of);
                value.convert(of.held.clone())?;
                value.of.kind = of.kind;
            }
            if both.iter().all(|value| value.of.is_scalar_number()) {
                return arithmetic(take(&mut both[0]), op, take(&mut both[1]));
            }
        }
        if op == Operator::StringConcat {
            both.iter_mut().try_for_each(Value::trim)?;
        }
        self.times.operands(&mut both);
        let a = both[0].of.kind;
        let b = both[1].of.kind;
        let has_interval = both.iter().any(|v| matches!(v.of.held, DataType::Interval(_)));
        let mut result = assemble(shell, both, schema)?;
        result.of.kind = match result.of.kind {
            Kind::Date if has_interval => Kind::Timestamp,
            Kind::Timestamp if a.min(b) == Kind::Timestamptz => Kind::Timestamptz,
            Kind::Int8 if a == Kind::Date && b == Kind::Date => Kind::Int4,
            Kind::Int8 if a.max(b).is_integer() => a.max(b),
            kind => kind,
        };
        Ok(result)
    }

    /// Types a subquery that can read `scope`, and returns the types of its columns.
    fn subquery(&mut self, query: &mut Subquery, scope: &Scope) -> DfResult<Vec<Type>> {
        self.within(scope.clone(), |pass| {
            let rows = pass.plan(query.subquery.as_ref().clone())?;
            query.subquery = Arc::new(rows.plan);
            pass.outer_references(query, scope)?;
            Ok(rows.types)
        })
    }

    pub(super) fn outer_references(&mut self, query: &mut Subquery, scope: &Scope) -> DfResult<()> {
        for reference in &mut query.outer_ref_columns {
            *reference = self.expression(take(reference), scope)?.expr;
        }
        Ok(())
    }

    /// Runs `work` with one more enclosing query.
    pub(super) fn within<T>(&mut self, scope: Scope, work: impl FnOnce(&mut Self) -> T) -> T {
        self.outer.push(scope);
        let result = work(self);
        self.outer.pop();
        result
    }

    /// Converts values to their common type, which the parameters among them take too.
    pub(super) fn unify(&mut self, mut values: Vec<&mut Value>, why: Purpose) -> DfResult<Type> {
        let is_parameter = |value: &Value| matches!(value.expr, Expr::Placeholder(_));
        let parameters: Vec<Value> =
            values.iter().filter(|v| is_parameter(v)).map(|v| Value::clone(v)).collect();
        self.times.unify(&mut values, why);
        let common = unify(&mut values, why)?;
        if !common.held.is_nested() {
            parameters.iter().for_each(|parameter| self.infer(parameter, &common));
        }
        Ok(common)
    }

    /// Records the type of a value if it is a parameter.
    pub(super) fn infer(&mut self, value: &Value, of: &Type) {
        if let (Expr::Placeholder(parameter), true) = (&value.expr, of.kind != Kind::Unknown) {
            let recorded =
                self.parameters.entry(parameter.id.clone()).or_insert_with(|| of.clone());
            if of.kind.is_number() && of.kind > recorded.kind {
                *recorded = of.clone();
            }
        }
    }
}

/// Returns a call's function name and number of arguments.
pub(super) fn describe(expr: &Expr) -> Option<(&str, usize)> {
    match expr {
        Expr::ScalarFunction(call) => Some((call.name(), call.args.len())),
        Expr::AggregateFunction(call) => Some((call.func.name(), call.params.args.len())),
        Expr::WindowFunction(call) => Some((call.fun.name(), call.params.args.len())),
        _ => None,
    }
}
