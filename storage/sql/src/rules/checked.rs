//! Makes arithmetic and date-to-timestamp casts fail on overflow. DataFusion wraps around.
//!
//! ```text
//! Before: qty + 1
//! After:  <checked addition>(qty, 1)
//! ```

use std::cell::Cell;
use std::sync::Arc;

use arrow::compute::kernels::numeric::{add, mul, sub};
use arrow_array::{ArrayRef, Datum};
use arrow_schema::{ArrowError, DataType};
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{
    BinaryExpr, ColumnarValue, Expr, ExprSchemable as _, LogicalPlan, Operator, ScalarFunctionArgs,
    ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};
use datafusion::optimizer::{ApplyOrder, OptimizerConfig, OptimizerRule};
use datafusion::physical_expr_common::datum::apply;

use crate::functions::numeric::{NEGATE, floats};
use crate::functions::time::midnight;
use crate::walk::Rewrite as _;

/// Replaces operators with checked functions.
#[derive(Debug)]
pub(crate) struct Checked {
    pub(super) plus: Arc<ScalarUDF>,
    pub(super) minus: Arc<ScalarUDF>,
    pub(super) times: Arc<ScalarUDF>,
}

impl Default for Checked {
    fn default() -> Self {
        let function = |name, compute| {
            Arc::new(ScalarUDF::from(Arithmetic {
                name,
                compute,
                signature: Signature::any(2, Volatility::Immutable),
            }))
        };
        Self { plus: function("+", add), minus: function("-", sub), times: function("*", mul) }
    }
}

impl OptimizerRule for Checked {
    fn name(&self) -> &'static str {
        "checked"
    }

    fn apply_order(&self) -> Option<ApplyOrder> {
        Some(ApplyOrder::BottomUp)
    }

    fn supports_rewrite(&self) -> bool {
        true
    }

    fn rewrite(
        &self,
        plan: LogicalPlan,
        _: &dyn OptimizerConfig,
    ) -> DfResult<Transformed<LogicalPlan>> {
        let schema = match &plan {
            LogicalPlan::TableScan(scan) => {
                DFSchema::try_from_qualified_schema(scan.table_name.clone(), &scan.source.schema())?
            }
            plan => merge_schema(&plan.inputs()),
        };
        let names = NamePreserver::new(&plan);
        plan.map_expressions(|expr| {
            let name = names.save(&expr);
            Ok(expr.rewrite_up(|e| Ok(self.checked(e, &schema)))?.update_data(|e| name.restore(e)))
        })
    }
}

fn can_negate(data_type: &DataType) -> bool {
    data_type.is_signed_integer()
        || data_type.is_decimal()
        || matches!(data_type, DataType::Interval(_))
}

impl Checked {
    fn checked(&self, e: Expr, schema: &DFSchema) -> Transformed<Expr> {
        let (left, op, right) = match e {
            Expr::BinaryExpr(BinaryExpr { left, op, right }) => (left, op, right),
            Expr::Cast(cast) if midnight::is_date_to_timestamp(&cast, schema) => {
                return Transformed::yes(
                    midnight::midnight(cast.field.data_type()).call(vec![*cast.expr]),
                );
            }
            // DataFusion also cannot sort by a negated decimal or interval.
            Expr::Negative(value)
                if value.get_type(schema).is_ok_and(|data_type| can_negate(&data_type)) =>
            {
                return Transformed::yes(NEGATE.call(vec![*value]));
            }
            other => return Transformed::no(other),
        };
        let function = match op {
            Operator::Plus => &self.plus,
            Operator::Minus => &self.minus,
            Operator::Multiply => &self.times,
            _ => return Transformed::no(Expr::BinaryExpr(BinaryExpr { left, op, right })),
        };
        match right.get_type(schema) {
            Ok(DataType::Float64) if op != Operator::Multiply => {
                let function = if op == Operator::Plus { floats::ADD } else { floats::SUBTRACT };
                Transformed::yes(function.call(vec![*left, *right]))
            }
            Ok(right_type)
                if right_type.is_integer()
                    && left.get_type(schema).is_ok_and(|t| t.is_integer()) =>
            {
                Transformed::yes(function.call(vec![*left, *right]))
            }
            _ => Transformed::no(Expr::BinaryExpr(BinaryExpr { left, op, right })),
        }
    }
}

type Compute = fn(&dyn Datum, &dyn Datum) -> Result<ArrayRef, ArrowError>;

#[derive(Debug)]
struct Arithmetic {
    name: &'static str,
    compute: Compute,
    signature: Signature,
}

impl PartialEq for Arithmetic {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Arithmetic {}

impl std::hash::Hash for Arithmetic {
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        self.name.hash(state);
    }
}

impl ScalarUDFImpl for Arithmetic {
    fn name(&self) -> &str {
        self.name
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(types.first().cloned().unwrap_or(DataType::Int64))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [left, right] = args.args.as_slice() else {
            return exec_err!("operator {} requires two numbers", self.name);
        };
        let overflow = Cell::new(false);
        let computed = apply(left, right, |l, r| {
            (self.compute)(l, r)
                .inspect_err(|e| overflow.set(matches!(e, ArrowError::ArithmeticOverflow(_))))
        });
        if overflow.get() {
            return exec_err!(
                "the result of {} is out of range for {}; cast an operand to decimal(38, 0)",
                self.name,
                args.return_field.data_type()
            );
        }
        computed
    }
}
