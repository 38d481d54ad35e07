//! Memory limits for functions whose output can be much larger than their input, such as
//! `repeat('x', 1000000000)`.
//!
//! DataFusion does not track function output, so a short query could exhaust the node's memory.
//! These functions reserve memory before they run and hold it until the result is dropped.
//!
//! [`estimate`] predicts the output size, [`counted`] ties the reservation to the result, and
//! [`joined`] implements `||` as such a function.

pub(crate) mod budget;
mod counted;
mod estimate;
mod joined;
pub(crate) mod slices;
pub(crate) mod sorts;

use std::cell::Cell;
use std::collections::HashMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use arrow::compute::concat;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::{DataType, FieldRef};
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::common::{DFSchema, exec_err, plan_err, resources_err};
use datafusion::error::Result as DfResult;
use datafusion::execution::memory_pool::{
    GreedyMemoryPool, MemoryConsumer, MemoryLimit, MemoryPool, MemoryReservation,
};
use datafusion::execution::{FunctionRegistry, SessionState};
use datafusion::logical_expr::expr_rewriter::FunctionRewrite;
use datafusion::logical_expr::{
    BinaryExpr, ColumnarValue, Expr, LogicalPlan, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF,
    ScalarUDFImpl, Signature,
};

use budget::{Share, Shared};
use counted::counted;

/// Results up to this size are not tracked. They are negligible even with thousands of columns.
const UNTRACKED_BYTES: f64 = 64.0 * 1024.0;
/// A tenant's calls get this much even while sorts fill its share of the node's memory.
const ASSURED_BYTES: usize = 16 << 20;
/// Maximum total bytes of constants folded during planning.
const MAX_FOLDED_BYTES: f64 = 2.0 * 1024.0 * 1024.0;
/// Calls that have only a worst-case estimate are split into parts of this size.
const PART: f64 = 16.0 * 1024.0 * 1024.0;
/// Maximum bytes per result. A string array cannot hold twice this.
const MAX_RESULT_BYTES: f64 = 1024.0 * 1024.0 * 1024.0;
/// Maximum character comparisons per call. This takes about 30 seconds and cannot be cancelled.
const PAIRS: f64 = 1e10;
/// Maximum total bytes of large literals and folded constants, which may be copied to every row of
/// a batch.
const LITERALS: usize = 64 << 10;
/// Literals up to this size do not count as large.
const SMALL: usize = 1 << 10;

const FUNCTIONS: [&str; 27] = [
    joined::NAME,
    "array_append",
    "array_concat",
    "array_prepend",
    "array_repeat",
    "array_replace_all",
    "array_replace_n",
    "array_resize",
    "array_to_string",
    "concat",
    "concat_ws",
    "encode",
    "generate_series",
    "initcap",
    "levenshtein",
    "lower",
    "lpad",
    "make_array",
    "overlay",
    "range",
    "regexp_replace",
    "repeat",
    "replace",
    "reverse",
    "rpad",
    "translate",
    "upper",
];

thread_local! {
    /// The remaining constant-folding budget of the query being planned on this thread.
    static CONSTANTS: Cell<Option<f64>> = const { Cell::new(None) };
}

/// Wraps a session's functions with memory limits and returns the concatenation function.
///
/// The functions get a separate pool of `memory` bytes, because sorts and joins fill their pool and
/// would make ordinary calls fail.
pub(crate) fn bind(
    state: &mut SessionState,
    memory: usize,
    share: Arc<Share>,
) -> DfResult<Arc<ScalarUDF>> {
    let pool: Arc<dyn MemoryPool> =
        Arc::new(Shared { pool: GreedyMemoryPool::new(memory), share: Arc::clone(&share) });
    state.register_udf(Arc::new(joined::Concat::default().into()))?;
    let mut bounds = HashMap::new();
    for name in FUNCTIONS {
        let inner = state.udf(name)?;
        let pool = Arc::clone(&pool);
        let bounded: Arc<ScalarUDF> =
            Arc::new(Bounded { name, inner, pool, share: Arc::clone(&share) }.into());
        state.register_udf(Arc::clone(&bounded))?;
        bounds.insert(name, bounded);
    }
    state.register_function_rewrite(Arc::new(Bounds(bounds)))?;
    state.udf(joined::NAME)
}

/// Applies the limits to implicit calls, such as `array_concat` in `[1] || [2]`.
#[derive(Debug)]
struct Bounds(HashMap<&'static str, Arc<ScalarUDF>>);

impl FunctionRewrite for Bounds {
    fn name(&self) -> &'static str {
        "bounds"
    }

    fn rewrite(&self, expr: Expr, _: &DFSchema, _: &ConfigOptions) -> DfResult<Transformed<Expr>> {
        let Expr::ScalarFunction(mut call) = expr else { return Ok(Transformed::no(expr)) };
        let bounded =
            self.0.get(call.func.name()).filter(|bounded| !Arc::ptr_eq(bounded, &call.func));
        let changes = bounded.is_some();
        call.func = bounded.cloned().unwrap_or(call.func);
        Ok(Transformed::new_transformed(Expr::ScalarFunction(call), changes))
    }
}

/// Runs `plan` with limited constant folding, because plans may be cached and their memory is not
/// tracked.
pub(crate) fn planning<T>(plan: impl FnOnce() -> T) -> T {
    CONSTANTS.set(Some(MAX_FOLDED_BYTES));
    let _planned = PlanningGuard;
    plan()
}

/// Resets the constant-folding budget when planning ends or fails.
struct PlanningGuard;

impl Drop for PlanningGuard {
    fn drop(&mut self) {
        CONSTANTS.set(None);
    }
}

/// Rejects a plan that would copy large literals to every row.
pub(crate) fn check_literals(plan: &LogicalPlan) -> DfResult<()> {
    let size = |e: &Expr| match e {
        Expr::Literal(value, _) => Some(value.size()).filter(|n| *n > SMALL).unwrap_or(0),
        _ => 0,
    };
    let mut bytes = 0;
    let mut compared = 0;
    plan.apply_with_subqueries(|node| {
        // Literals in VALUES or a single-row SELECT are not copied.
        if !matches!(
            (node, node.inputs().as_slice()),
            (LogicalPlan::Values(_), _) | (_, [LogicalPlan::EmptyRelation(_)])
        ) {
            node.apply_expressions(|e| {
                e.apply(|e| {
                    bytes += size(e);
                    // Comparisons do not copy their literal.
                    if let Expr::BinaryExpr(BinaryExpr { left, op, right }) = e {
                        compared +=
                            if op.supports_propagation() { size(left) + size(right) } else { 0 };
                    }
                    Ok(TreeNodeRecursion::Continue)
                })
            })?;
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    match bytes - compared {
        0..=LITERALS => Ok(()),
        bytes => {
            plan_err!(
                "the query would copy {bytes} bytes of constants to every row, but the limit is \
                 {LITERALS}; put the values in a table and join it"
            )
        }
    }
}

struct Bounded {
    name: &'static str,
    inner: Arc<ScalarUDF>,
    pool: Arc<dyn MemoryPool>,
    share: Arc<Share>,
}

impl fmt::Debug for Bounded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl PartialEq for Bounded {
    fn eq(&self, other: &Self) -> bool {
        self.inner == other.inner
    }
}

impl Eq for Bounded {}

impl Hash for Bounded {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.inner.hash(state);
    }
}

impl Bounded {
    fn reserve(&self, bytes: f64) -> DfResult<MemoryReservation> {
        let memory = MemoryConsumer::new(self.name).register(&self.pool);
        let assured = match self.pool.memory_limit() {
            MemoryLimit::Finite(limit) => limit.min(ASSURED_BYTES),
            _ => ASSURED_BYTES,
        };
        // A sort reserves the results that it buffers a second time, and spills them by that count.
        let results = self.pool.reserved();
        let of_operators = self.share.used().saturating_sub(results);
        if results.saturating_sub(of_operators) as f64 + bytes <= assured as f64 {
            memory.grow(bytes as usize);
        } else if bytes > MAX_RESULT_BYTES || memory.try_grow(bytes as usize).is_err() {
            return resources_err!("{} would allocate {bytes:.0} bytes at once", self.name);
        }
        Ok(memory)
    }

    /// Evaluates each half of the rows separately and concatenates the results.
    fn by_halves(&self, args: &ScalarFunctionArgs) -> DfResult<ArrayRef> {
        let half = args.number_rows / 2;
        let part = |from: usize, rows: usize| {
            let cut = |arg: &ColumnarValue| match arg {
                ColumnarValue::Array(values) => ColumnarValue::Array(values.slice(from, rows)),
                single => single.clone(),
            };
            let args = ScalarFunctionArgs {
                args: args.args.iter().map(cut).collect(),
                number_rows: rows,
                ..args.clone()
            };
            self.invoke_with_args(args)?.into_array(rows)
        };
        let parts = [part(0, half)?, part(half, args.number_rows - half)?];
        let memory = self.reserve(estimate::size(&parts[0])? + estimate::size(&parts[1])?)?;
        counted(&concat(&[parts[0].as_ref(), parts[1].as_ref()])?, memory)
    }
}

/// Declares no order. Only `concat` would, wrongly: it skips NULL, and `a` + `z` follows `ab` + `c`.
impl ScalarUDFImpl for Bounded {
    fn name(&self) -> &str {
        self.inner.name()
    }

    fn aliases(&self) -> &[String] {
        self.inner.aliases()
    }

    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        self.inner.schema_name(args)
    }

    fn signature(&self) -> &Signature {
        self.inner.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.inner.return_type(types)
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        self.inner.return_field_from_args(args)
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        self.inner.coerce_types(types)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let constant = args.args.iter().all(|a| matches!(a, ColumnarValue::Scalar(_)));
        let all = args.number_rows;
        let rows = if constant { 1 } else { args.number_rows };
        if self.name == "levenshtein" && estimate::pairs(&args.args, rows)? > PAIRS {
            return exec_err!(
                "levenshtein would compare more than {PAIRS:.0} pairs of characters in one batch; \
                 use shorter strings"
            );
        }
        let bytes = estimate::output_bytes(self.name, &args.args, rows)?;
        if let (true, Some(left)) = (constant, CONSTANTS.get()) {
            if bytes > left {
                return exec_err!(
                    "the result of {} is too large to compute during planning",
                    self.name
                );
            }
            CONSTANTS.set(Some(left - bytes));
            return self.inner.invoke_with_args(args);
        }
        // A scalar is copied to every row, and is computed even for an empty batch.
        let bytes = if constant { bytes * all.max(1) as f64 } else { bytes };
        if bytes <= UNTRACKED_BYTES {
            return self.inner.invoke_with_args(args);
        }
        if bytes > PART && rows > 1 && matches!(self.name, "replace" | "regexp_replace") {
            return Ok(self.by_halves(&args)?.into());
        }
        let memory = self.reserve(bytes)?;
        let result = self.inner.invoke_with_args(args)?.into_array(all)?;
        memory.resize(memory.size().min(estimate::size(&result)? as usize));
        Ok(counted(&result, memory)?.into())
    }
}
