//! Derives column bounds from filters, to prune files and system table rows.

use datafusion::common::ScalarValue;
use datafusion::logical_expr::{Between, BinaryExpr, Expr, Operator};
use parquet::file::metadata::{ParquetMetaData, RowGroupMetaData};
use parquet::file::statistics::Statistics;

/// Inclusive bounds on a column whose values are stored as integers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Bounds {
    low: i64,
    high: i64,
}

impl Bounds {
    pub(crate) fn new((low, high): (i64, i64)) -> Self {
        Self { low, high }
    }

    /// Derives the bounds on `column` from the conjunction of `filters`.
    pub(crate) fn of(column: &str, filters: &[Expr]) -> Self {
        let mut bounds = Self { low: i64::MIN, high: i64::MAX };
        for f in filters {
            bounds.narrow(column, f);
        }
        bounds
    }

    /// Returns the minimum and maximum.
    pub(crate) fn range(&self) -> (i64, i64) {
        (self.low, self.high)
    }

    /// Returns whether a range overlaps the bounds.
    pub(crate) fn meets(&self, range: (i64, i64)) -> bool {
        range.1 >= self.low && range.0 <= self.high
    }

    /// Returns whether the column is unconstrained.
    pub(crate) fn is_open(&self) -> bool {
        self.range() == (i64::MIN, i64::MAX)
    }

    /// Returns whether a file may match, based on the footer statistics of an integer column.
    pub(crate) fn meets_footer(&self, footer: &ParquetMetaData, column: &str) -> bool {
        footer.row_groups().iter().any(|group| self.meets_group(group, column))
    }

    /// Does the same for one row group.
    pub(crate) fn meets_group(&self, group: &RowGroupMetaData, column: &str) -> bool {
        let range = || {
            let chunk = group.columns().iter().find(|c| c.column_path().parts() == [column])?;
            match chunk.statistics()? {
                Statistics::Int32(statistics) => {
                    Some(((*statistics.min_opt()?).into(), (*statistics.max_opt()?).into()))
                }
                Statistics::Int64(statistics) => {
                    Some((*statistics.min_opt()?, *statistics.max_opt()?))
                }
                _ => None,
            }
        };
        range().is_none_or(|range| self.meets(range))
    }

    fn narrow(&mut self, column: &str, e: &Expr) {
        match e {
            Expr::BinaryExpr(BinaryExpr { left, op: Operator::And, right }) => {
                self.narrow(column, left);
                self.narrow(column, right);
            }
            Expr::BinaryExpr(BinaryExpr { left, op, right }) => {
                if let (true, Some(t)) = (is_column(left, column), value(right)) {
                    self.compare(*op, t);
                } else if let (true, Some(t), Some(op)) =
                    (is_column(right, column), value(left), op.swap())
                {
                    self.compare(op, t);
                }
            }
            Expr::Between(Between { expr, negated: false, low, high })
                if is_column(expr, column) =>
            {
                if let Some(t) = value(low) {
                    self.compare(Operator::GtEq, t);
                }
                if let Some(t) = value(high) {
                    self.compare(Operator::LtEq, t);
                }
            }
            _ => {}
        }
    }

    /// Narrows the bounds to the values `v` for which `v op t` holds.
    pub(crate) fn compare(&mut self, op: Operator, t: i64) {
        let step = i64::from(matches!(op, Operator::Gt | Operator::Lt));
        if matches!(op, Operator::Eq | Operator::Gt | Operator::GtEq) {
            self.low = self.low.max(t.saturating_add(step));
        }
        if matches!(op, Operator::Eq | Operator::Lt | Operator::LtEq) {
            self.high = self.high.min(t.saturating_sub(step));
        }
    }
}

/// Returns the string that `filters` require `column` to equal, if any.
pub(crate) fn equal(column: &str, filters: &[Expr]) -> Option<String> {
    filters.iter().find_map(|f| match f {
        Expr::BinaryExpr(BinaryExpr { left, op: Operator::And, right }) => {
            equal(column, std::slice::from_ref(left))
                .or_else(|| equal(column, std::slice::from_ref(right)))
        }
        Expr::BinaryExpr(BinaryExpr { left, op: Operator::Eq, right }) => {
            match (left.as_ref(), right.as_ref()) {
                (Expr::Column(c), Expr::Literal(ScalarValue::Utf8(text), _))
                    if c.name == column =>
                {
                    text.clone()
                }
                _ => None,
            }
        }
        _ => None,
    })
}

fn is_column(e: &Expr, name: &str) -> bool {
    matches!(e, Expr::Column(c) if c.name == name)
}

fn value(e: &Expr) -> Option<i64> {
    integer(e.as_literal()?)
}

/// Returns the integer that represents a value. Type coercion gives a literal the type of the column
/// that it is compared with, so their units agree.
pub(crate) fn integer(value: &ScalarValue) -> Option<i64> {
    match value {
        ScalarValue::TimestampMicrosecond(n, _) | ScalarValue::Int64(n) => *n,
        ScalarValue::Date32(n) | ScalarValue::Int32(n) => n.map(i64::from),
        ScalarValue::Decimal128(n, ..) => i64::try_from((*n)?).ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "a test")]
    use super::*;
    use datafusion::prelude::{col, lit};

    fn at(t: i64) -> Expr {
        lit(ScalarValue::TimestampMicrosecond(Some(t), Some("UTC".into())))
    }

    #[test]
    fn bounds_come_from_conjunctions_only() {
        let c = || col("_partition_at");
        let b = Bounds::of("_partition_at", &[c().gt_eq(at(10)).and(at(20).gt(c()))]);
        assert_eq!((b.low, b.high), (10, 19));
        assert!(b.meets((0, 10)) && b.meets((19, 30)) && !b.meets((20, 30)) && !b.meets((0, 9)));
        let either = Bounds::of("_partition_at", &[c().gt(at(10)).or(c().lt(at(5)))]);
        assert!(either.meets((6, 7)));
        let other = Bounds::of("_partition_at", &[col("created").gt(at(10))]);
        assert!(other.meets((0, 1)));
        let between = Bounds::of("_partition_at", &[c().between(at(1), at(2))]);
        assert!(!between.meets((3, 4)));
        assert!(Operator::Gt.swap().is_some_and(|o| o == Operator::Lt));
        assert_eq!(value(&at(3)).unwrap(), 3);
    }
}
