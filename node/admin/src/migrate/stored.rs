//! The place of a stored text, and the planning of a query there.

use std::sync::Arc;

use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::Catalog;
use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, ErrorCode};
use lakewright_query::LoadedPack;
use lakewright_query::stored_text::{Kind, PlanText};
use lakewright_query::views::SavedView;

use super::builtin;

/// The place of a stored text.
#[derive(Clone, Copy)]
pub(super) struct Stored<'a> {
    pub catalog: &'a Catalog,
    pub tenant: &'a Tenant,
    /// The tenant's pinned packs.
    pub packs: &'a [Arc<LoadedPack>],
    pub kind: Kind<'a>,
    /// Plans a query in that place.
    pub plan: &'a PlanText,
    /// The relation that the text reads, if it is one of the [`fragments`].
    pub rows: Option<&'a str>,
}

pub(super) fn pack_of(kind: Kind<'_>) -> Option<&LoadedPack> {
    match kind {
        Kind::Mart(pack, _) | Kind::Metric(pack) => Some(pack),
        Kind::View(..) | Kind::Policy | Kind::Query | Kind::Table => None,
    }
}

/// Plans a query. Returns `None` if it is invalid.
pub(super) async fn plan(stored: &Stored<'_>, sql: String) -> Result<Option<LogicalPlan>, Error> {
    // These are large, and need no types.
    if pack_of(stored.kind).is_some_and(builtin::is_released) {
        return Ok(None);
    }
    match (stored.plan)(sql).await {
        Err(e) if e.code == ErrorCode::Unavailable => Err(e),
        planned => Ok(planned.ok()),
    }
}

/// The key of the views that were created with the expressions of 0.4, 1.0 and 1.1.
pub const POSTGRES_DIVISION: &str = "postgres_division";

/// Returns whether a view was created with the expressions of 0.3.
pub(super) fn is_before_0_4(view: &SavedView) -> bool {
    !view.is_model() && !view.earlier.contains_key(POSTGRES_DIVISION)
}
