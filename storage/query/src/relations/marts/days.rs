//! The days of a Gold mart: their table, their column and the notices about them.

use lakewright_catalog::keyspace::GoldBuilds;
pub(crate) use lakewright_catalog::reads::lake::days::COLUMN;
pub(crate) use lakewright_catalog::reads::lake::publish::DAYS_SUFFIX as SUFFIX;
use lakewright_catalog::records::Table;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::Layer;
use lakewright_storage::error::Result;

/// The columns that distinguish the builds of a mart.
pub(crate) const BUILD_COLUMNS: [&str; 3] = [COLUMN, "_built_at", "_snapshot"];

/// Returns the mart behind `MART__days`, and any other name unchanged.
pub(crate) fn base(layer: Layer, name: &str) -> &str {
    name.strip_suffix(SUFFIX).filter(|_| layer == Layer::Gold).unwrap_or(name)
}

/// Returns whether an unfiltered query of a table reads more than one day.
pub(crate) fn reads_several(view: &View<'_>, table: &Table) -> Result<bool> {
    Ok((table.name.ends_with(SUFFIX) || !view.is_latest_only(table)?)
        && view.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?.len() > 1)
}

/// Returns the warning for a query that adds up the days of a table.
pub(crate) fn notice(table: &str) -> String {
    format!(
        "gold.{table} has a full set of rows for each day, and the query adds the days together; \
         group by as_of_date, or add WHERE as_of_date = (SELECT max(as_of_date) FROM gold.{table})"
    )
}

/// Returns the warning for a mart that takes a maximum, for example, over the days of a table.
pub(crate) fn merged(table: &str) -> String {
    format!(
        "gold.{table} has a full set of rows for each day, and the query reads all days; filter by \
         as_of_date, or set `days` of {table} to `latest` or `all`"
    )
}

/// Returns the warning for a mart that reads one day of a table with an explicit `days: all`.
pub(crate) fn one_day(table: &str) -> String {
    format!(
        "the query does not use as_of_date, so it reads gold.{table} only on the day of its own \
         build; gold.{table}{SUFFIX} has all days"
    )
}

/// Returns the warning for a mart in which a scan has the rows of every day.
pub(crate) fn repeated(table: &str) -> String {
    format!(
        "a scan of gold.{table} does not use as_of_date, and has each row once per day; filter it \
         by as_of_date, or read gold.{table}{SUFFIX} if it needs all days"
    )
}

/// Returns the error for a mart that selects the days of a table in only some of its scans.
pub(crate) fn mixed(mart: &str, table: &str) -> String {
    format!(
        "mart {mart} uses as_of_date in one scan of gold.{table} but not in another, which would \
         have each row once per day; filter that scan by as_of_date, or read gold.{table}{SUFFIX} \
         there if it needs all days"
    )
}
