//! What planning has revealed about marts, and the cache that keeps it.

use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::{Layer, TenantId};
use lakewright_sql::typing::Typed;
use lakewright_storage::cache::Cache;

/// The cached results of planning marts.
pub(crate) struct Shapes {
    /// By tenant and a digest of the mart and the pinned packs.
    pub(crate) marts: Cache<(TenantId, u64), Arc<MartShape>>,
    /// The columns of built-in marts by a digest of their plan, which tenants and pins share.
    pub(crate) columns: Cache<u64, SchemaRef>,
    /// The plans of builds, by tenant and a digest of the mart and the columns of its inputs.
    pub(crate) plans: Cache<(TenantId, u64), Arc<LogicalPlan>>,
    /// The same plans once optimized, also by the optimizer's number of passes.
    pub(crate) optimized: Cache<((TenantId, u64), usize), Arc<Typed>>,
}

impl Shapes {
    pub(crate) fn new(bytes: u64) -> Self {
        Self {
            marts: Cache::new(bytes),
            columns: Cache::new(bytes),
            plans: Cache::new(4 * bytes),
            optimized: Cache::new(4 * bytes),
        }
    }
}

/// What planning reveals about a mart.
#[derive(Debug)]
pub struct MartShape {
    /// The columns of its query.
    pub schema: SchemaRef,
    /// The tables that it reads directly.
    pub reads: Vec<(Layer, String)>,
    /// The empty Silver tables among them that `reads:` lends.
    pub lent: Vec<String>,
    /// The Gold tables among them that only SQL statements change.
    pub frozen: Vec<String>,
    /// Whether its rows depend on the metrics or rates of other packs.
    pub uses_definitions: bool,
    /// Whether its rows depend only on the UTC day and on the inputs that a build records.
    pub is_repeatable: bool,
    /// Whether its rows can change at midnight although those of its inputs are the same.
    pub is_dated: bool,
    /// The length of the longest chain of marts that ends with it.
    pub depth: usize,
}
