//! Carries a key across the equality conditions of joins and subqueries.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::NullEquality;
use datafusion::functions::core::expr_fn::coalesce;
use datafusion::logical_expr::utils::{conjunction, split_conjunction};
use datafusion::logical_expr::{
    BinaryExpr, Expr, ExprSchemable as _, Filter, Join, JoinType, LogicalPlan, Operator,
};
use lakewright_proto::sql_type::SqlType;
use lakewright_sql::declared;

use super::columns::{
    are_interchangeable, below, column, ignores_conversion, is_text, key_type, normalize, rename,
    replace, substitute,
};

/// Expressions over two relations that are equal in matching rows.
pub(super) struct Equality {
    from: Expr,
    to: Expr,
    /// True for `=` and false for `IS NOT DISTINCT FROM`.
    rejects_null: bool,
}

/// The operands of several equalities, as a key of each relation.
#[derive(Default)]
pub(super) struct Pairing {
    pub from: Vec<Expr>,
    pub to: Vec<Expr>,
    pub types: Vec<DataType>,
    /// The parts in which a null matches nothing.
    pub required: Vec<usize>,
}

impl Equality {
    /// Returns `None` unless each expression reads its own relation, and their types agree.
    pub(super) fn new(
        from: (&LogicalPlan, &Expr),
        to: (&LogicalPlan, &Expr),
        rejects_null: bool,
    ) -> Option<Self> {
        let typed = |(plan, expr): (&LogicalPlan, &Expr)| {
            let expr = normalize(expr, plan.schema()).filter(Expr::any_column_refs)?;
            Some((expr.get_type(plan.schema()).ok()?, expr))
        };
        // A comparison with `char(n)` ignores the trailing spaces of the other operand.
        let is_char = |(plan, expr): (&LogicalPlan, &Expr)| {
            matches!(declared::of_value(expr, &[plan]), Some(SqlType::Char(_)))
        };
        let (from_type, from_expr) = typed(from)?;
        let (to_type, other) = typed(to)?;
        let is_exact = are_interchangeable(&from_type, &to_type)
            && (!is_text(&from_type) || is_char(from) == is_char(to));
        is_exact.then_some(Self { from: from_expr, to: other, rejects_null })
    }

    /// Combines the equalities from `plan` whose operands can be keys.
    pub(super) fn pairing(plan: &LogicalPlan, equalities: &[Self]) -> Option<Pairing> {
        let mut pairing = Pairing::default();
        for Self { from, to, rejects_null } in equalities {
            let Some(of) = key_type(&from.get_type(plan.schema()).ok()?) else { continue };
            pairing.required.extend(rejects_null.then_some(pairing.from.len()));
            pairing.from.push(from.clone());
            pairing.to.push(to.clone());
            pairing.types.push(of);
        }
        (!pairing.from.is_empty()).then_some(pairing)
    }

    fn reversed(self) -> Self {
        Self { from: self.to, to: self.from, rejects_null: self.rejects_null }
    }
}

/// Returns the operands of a condition's equalities in both orders, and whether nulls are rejected.
fn operands(condition: &Expr) -> Vec<(&Expr, &Expr, bool)> {
    let mut pairs = Vec::new();
    for part in split_conjunction(condition) {
        let Expr::BinaryExpr(BinaryExpr { left, op, right }) = part else { continue };
        if matches!(op, Operator::Eq | Operator::IsNotDistinctFrom) {
            let left = &**left;
            let right = &**right;
            let rejects_null = *op == Operator::Eq;
            pairs.extend([(left, right, rejects_null), (right, left, rejects_null)]);
        }
    }
    pairs
}

fn across(join: &Join, (left, right, rejects_null): (&Expr, &Expr, bool)) -> Option<Equality> {
    Equality::new((join.left.as_ref(), left), (join.right.as_ref(), right), rejects_null)
}

/// Returns the equalities from a join's left input to its right input.
fn of_join(join: &Join) -> Vec<Equality> {
    let rejects_null = join.null_equality == NullEquality::NullEqualsNothing;
    let on = join.on.iter().map(|(left, right)| (left, right, rejects_null));
    on.chain(join.filter.iter().flat_map(operands)).filter_map(|pair| across(join, pair)).collect()
}

/// Returns the equalities from one input of a join to the other.
pub(super) fn from_side(join: &Join, side: usize) -> Vec<Equality> {
    of_join(join)
        .into_iter()
        .map(|equality| if side == 0 { equality } else { equality.reversed() })
        .collect()
}

/// Returns the values by which a join matches rows, over its output.
pub(super) fn operands_in_output(join: &Join) -> Vec<Expr> {
    let operand = |Equality { from, to, .. }| match unpadded(join) {
        [true, _] => Some(from),
        [_, true] => Some(to),
        _ => (join.join_type == JoinType::Full).then(|| coalesce(vec![from, to])),
    };
    let operands = of_join(join).into_iter().filter_map(operand);
    operands.filter(|operand| in_inputs(join, operand).iter().all(Option::is_some)).collect()
}

/// Returns the equalities from an outer query to the input of a subquery's filter.
pub(super) fn of_correlation(outer: &LogicalPlan, filter: &Filter) -> Vec<Equality> {
    let pair = |(from, to, rejects_null): (&Expr, &Expr, bool)| {
        let from = replace(from, &|part| match part {
            Expr::OuterReferenceColumn(_, name) => Some(Expr::Column(name.clone())),
            _ => None,
        })?;
        Equality::new((outer, &from), (filter.input.as_ref(), to), rejects_null)
    };
    operands(&filter.predicate).into_iter().filter_map(pair).collect()
}

/// Copies the equalities of a WHERE clause into the inner joins below it.
pub(super) fn copy_into_joins(condition: &Expr, plan: &mut Arc<LogicalPlan>) {
    let LogicalPlan::Join(join) = Arc::make_mut(plan) else { return };
    if join.join_type == JoinType::Inner {
        let mut parts = split_conjunction(condition);
        parts.retain(|part| operands(part).into_iter().any(|pair| across(join, pair).is_some()));
        join.filter = conjunction(join.filter.take().into_iter().chain(parts.into_iter().cloned()));
        copy_into_joins(condition, &mut join.right);
    }
    if matches!(join.join_type, JoinType::Inner | JoinType::Left) {
        copy_into_joins(condition, &mut join.left);
    }
}

fn on_left(join: &Join, expr: &Expr) -> Option<Expr> {
    rename(expr, &join.schema, join.left.schema())
}

fn on_right(join: &Join, expr: &Expr) -> Option<Expr> {
    let skipped = join.left.schema().fields().len();
    substitute(expr, &join.schema, &|at| column(join.right.schema(), at.checked_sub(skipped)?))
}

/// Rewrites an expression over a join's output as one over the input that has all its columns.
pub(super) fn on_side(join: &Join, side: usize, expr: &Expr) -> Option<Expr> {
    if side == 0 { on_left(join, expr) } else { on_right(join, expr) }
}

/// Returns the nullable input of a left or right join.
pub(super) fn padded_side(join: &Join) -> Option<usize> {
    [JoinType::Right, JoinType::Left].iter().position(|of| *of == join.join_type)
}

/// Returns whether `b` equals `a` in every row of `plan`. With `or_null`, `b` may be null instead.
fn equal(plan: &LogicalPlan, a: &Expr, b: &Expr, or_null: bool) -> bool {
    if a == b {
        return true;
    }
    let LogicalPlan::Join(join) = plan else {
        return match (plan.inputs().first(), below(plan, a), below(plan, b)) {
            (Some(input), Some(a), Some(b)) => equal(input, &a, &b, or_null),
            _ => false,
        };
    };
    let [keeps_left, keeps_right] = unpadded(join);
    if let (true, Some(a), Some(b)) = (keeps_left, on_left(join, a), on_left(join, b)) {
        return equal(&join.left, &a, &b, or_null);
    }
    let [left, right] = in_inputs(join, a);
    // Only a plain column is certain to be null in the rows that an outer join adds.
    let may_be_padded = or_null && b.try_as_col().is_some();
    [
        (&join.left, left, on_left(join, b), keeps_left),
        (&join.right, right, on_right(join, b), keeps_right),
    ]
    .into_iter()
    .any(|(input, a, b, is_unpadded)| {
        (is_unpadded || may_be_padded)
            && a.zip(b).is_some_and(|(a, b)| equal(input, &a, &b, or_null))
    })
}

/// Rewrites an expression over `plan` as one that has the same value in matching rows.
pub(super) fn translate(plan: &LogicalPlan, expr: &Expr, equalities: &[Equality]) -> Option<Expr> {
    replace(expr, &|part| {
        let direct = equalities.iter().find(|e| e.from == *part);
        let indirect = || equalities.iter().find(|e| equal(plan, part, &e.from, e.rejects_null));
        let equality = direct.or_else(indirect)?;
        ignores_conversion(expr, part, &part.get_type(plan.schema()).ok()?)
            .then(|| equality.to.clone())
    })
}

/// Returns whether rows of `plan` that agree on `group` have the same key.
pub(super) fn determines(plan: &LogicalPlan, group: &[Expr], key: &[Expr]) -> bool {
    let same: Vec<Equality> =
        group.iter().filter_map(|e| Equality::new((plan, e), (plan, e), false)).collect();
    key.iter().all(|part| translate(plan, part, &same).is_some())
}

/// Returns whether every output row has a row of the left input, and of the right input.
pub(super) fn unpadded(join: &Join) -> [bool; 2] {
    use JoinType::{Inner, Left, LeftAnti, LeftSemi, Right};
    [
        matches!(join.join_type, Inner | Left | LeftSemi | LeftAnti),
        matches!(join.join_type, Inner | Right),
    ]
}

/// Rewrites an expression over a join's output for each input whose rows determine its value.
pub(super) fn in_inputs(join: &Join, expr: &Expr) -> [Option<Expr>; 2] {
    let [keeps_left, keeps_right] = unpadded(join);
    if let Some(left) = on_left(join, expr).filter(|_| keeps_left) {
        let right = translate(&join.left, &left, &of_join(join));
        return [Some(left), right];
    }
    if let Some(right) = on_right(join, expr).filter(|_| keeps_right) {
        return [translate(&join.right, &right, &from_side(join, 1)), Some(right)];
    }
    coalesced(join, expr).map_or([None, None], |sides| sides.map(Some))
}

/// Splits `coalesce(a.key, b.key)` over a join on `a.key = b.key`.
fn coalesced(join: &Join, expr: &Expr) -> Option<[Expr; 2]> {
    use JoinType::{Full, Inner, Left, Right};
    let has_both_sides = matches!(join.join_type, Inner | Left | Right | Full);
    let columns = coalesced_columns(expr).filter(|_| has_both_sides)?;
    let side = |of: fn(&Join, &Expr) -> Option<Expr>| {
        let mut equivalents: Vec<Expr> = columns.iter().filter_map(|c| of(join, c)).collect();
        if equivalents.len() > 1 { Some(coalesce(equivalents)) } else { equivalents.pop() }
    };
    let left = side(on_left)?;
    let right = side(on_right)?;
    let is_same = |a: &Expr, b: &Expr| coalesced_columns(a) == coalesced_columns(b);
    let is_joined = of_join(join).iter().any(|e| is_same(&e.from, &left) && is_same(&e.to, &right));
    is_joined.then_some([left, right])
}

/// Flattens nested calls of `coalesce` on plain columns.
fn coalesced_columns(expr: &Expr) -> Option<Vec<&Expr>> {
    match expr {
        Expr::Column(_) => Some(vec![expr]),
        Expr::ScalarFunction(call) if call.name() == "coalesce" => {
            Some(call.args.iter().map(coalesced_columns).collect::<Option<Vec<_>>>()?.concat())
        }
        _ => None,
    }
}
