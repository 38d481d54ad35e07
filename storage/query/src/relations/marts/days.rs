//! The days of a Gold mart: their table and their column.

pub(crate) use lakewright_catalog::reads::lake::days::COLUMN;
pub(crate) use lakewright_catalog::reads::lake::publish::DAYS_SUFFIX as SUFFIX;
use lakewright_proto::Layer;

/// The columns that distinguish the builds of a mart.
pub(crate) const BUILD_COLUMNS: [&str; 3] = [COLUMN, "_built_at", "_snapshot"];

/// Returns the mart behind `MART__days`, and any other name unchanged.
pub(crate) fn base(layer: Layer, name: &str) -> &str {
    name.strip_suffix(SUFFIX).filter(|_| layer == Layer::Gold).unwrap_or(name)
}
