//! Each kernel returns what DataFusion's own evaluation does.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_array::{ArrayRef, Date32Array, Int64Array, StringArray};
use datafusion::common::DFSchema;
use datafusion::functions::expr_fn::{concat, date_part};
use datafusion::logical_expr::execution_props::ExecutionProps;
use datafusion::logical_expr::{Expr, cast, col, lit};
use datafusion::physical_expr::create_physical_expr;
use datafusion::physical_expr::expressions::CastExpr;
use proptest::collection::vec;
use proptest::option;

use super::*;

/// Evaluates an expression of the column `x` both ways, without the first row. Returns whether a
/// kernel accepted the batch.
fn compare(expr: &Expr, values: &ArrayRef) -> bool {
    let batch = RecordBatch::try_from_iter([("x", values.slice(1, values.len() - 1))]).unwrap();
    let schema = DFSchema::try_from(batch.schema()).unwrap();
    let original = create_physical_expr(expr, &schema, &ExecutionProps::new()).unwrap();
    let fast = accelerate(Arc::clone(&original), &batch.schema()).unwrap().data;
    let [expected, actual] = [&original, &fast]
        .map(|expr| expr.evaluate(&batch).unwrap().into_array(batch.num_rows()).unwrap());
    assert_eq!(&actual, &expected, "{expr}");
    fast.downcast_ref::<Accelerated>().is_some_and(|e| e.run_kernel(&batch).unwrap().is_some())
}

#[test]
fn ilike_treats_all_letters_as_arrow_does() {
    let has_case = |c: &char| c.is_lowercase() || c.is_uppercase();
    let letters = ('\0'..='\u{FFFF}').filter(has_case).map(String::from);
    let (special, others): (Vec<_>, Vec<_>) = letters.partition(|c| "\u{212A}\u{17F}".contains(c));
    let others: ArrayRef = Arc::new(StringArray::from(others));
    for letter in 'A'..='Z' {
        let test = col("x").ilike(lit(format!("%{letter}%")));
        assert!(compare(&test, &others));
        for text in &special {
            assert!(!compare(&test, &(Arc::new(StringArray::from(vec!["", text])) as _)));
        }
    }
}

#[test]
fn integers_are_widened_only_to_decimals_that_hold_them_all() {
    let all: ArrayRef =
        Arc::new(Int64Array::from(vec![None, Some(i64::MIN), None, Some(i64::MAX)]));
    let small: ArrayRef = Arc::new(Int64Array::from(vec![1, 2]));
    let decimal = |digits, scale| cast(col("x"), DataType::Decimal128(digits, scale));
    assert!(compare(&decimal(19, 0), &all));
    assert!(!compare(&decimal(18, 0), &small));
    assert!(!compare(&decimal(38, 2), &small));
}

#[test]
fn a_date_that_keeps_its_type_needs_no_kernel() {
    let batch = RecordBatch::try_from_iter([("x", Arc::new(Date32Array::from(vec![1])) as _)]);
    let date: PhysicalExprRef = Arc::new(Column::new("x", 0));
    let copy = Arc::new(CastExpr::new(date, DataType::Date32, None));
    assert!(!accelerate(copy, &batch.unwrap().schema()).unwrap().transformed);
}

proptest::proptest! {
    #[test]
    fn patterns_match_the_same_rows(
        texts in vec(option::of("[abAé\n]{0,5}"), 1..40),
        pattern in "%?%?[abB%é_]{0,4}%?%?",
    ) {
        let texts: ArrayRef = Arc::new(StringArray::from(texts));
        for test in [Expr::like, Expr::not_like, Expr::ilike, Expr::not_ilike] {
            compare(&test(col("x"), lit(&pattern)), &texts);
        }
    }

    #[test]
    fn equality_considers_every_byte(
        texts in vec(option::of("(1234567)?[a\0]{0,3}"), 1..80),
        constant in "(1234567)?[a\0]{0,3}",
    ) {
        let texts: ArrayRef = Arc::new(StringArray::from(texts));
        for test in [Expr::eq, Expr::not_eq] {
            proptest::prop_assert!(compare(&test(col("x"), lit(&constant)), &texts));
        }
    }

    #[test]
    fn functions_and_conditions_of_dates_are_unchanged(
        days in vec(option::weighted(0.98, -20..20), 90..120),
        bound in -25..25,
    ) {
        let days: ArrayRef = Arc::new(Date32Array::from(days));
        let date = |day| lit(datafusion::common::ScalarValue::Date32(Some(day)));
        for expr in [
            date_part(lit("year"), col("x")),
            // Its result for a null is not null.
            concat(vec![lit("day "), cast(col("x"), DataType::Utf8)]),
            col("x").gt(date(bound)).and(col("x").lt(date(18))),
        ] {
            proptest::prop_assert!(compare(&expr, &days));
        }
    }
}
