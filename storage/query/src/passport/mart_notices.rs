//! Warns the reader of a mart that is out of date, cannot be built or fails a check.
//!
//! A notice never quotes a build's error, which can contain values that the reader may not see.

use lakewright_catalog::keyspace::Alerts;
use lakewright_catalog::records::GoldBuild;
use lakewright_proto::{Error, Layer};

use super::{rfc3339, TablePassport};
use crate::marts::{days, last_build};
use crate::table::resolve::Scope;

/// The newest alerts that are searched for a failure. Beyond them, a mart is only out of date.
const SEARCHED_ALERTS: usize = 200;

impl Scope {
    /// Returns the notices about the marts among these tables.
    pub(super) fn mart_notices(&self, tables: &[TablePassport]) -> Result<Vec<String>, Error> {
        let (mut notices, mut behind) = (Vec::new(), Vec::new());
        for table in tables {
            let (layer, name) = (table.layer, days::base(table.layer, &table.table));
            let Some(build) = &table.build else { continue };
            // Search indexes and the tables that SQL statements write are not marts.
            let is_index = layer == Layer::Platinum && self.definition(layer, name)?.is_none();
            if is_index || self.newest_build(layer, name)?.is_some_and(|b| b.is_frozen()) {
                continue;
            }
            let upstream = build.through.iter().filter_map(|read| read.strip_prefix("gold."));
            let mut marts: Vec<_> = upstream.map(|name| (Layer::Gold, name)).collect();
            marts.push((layer, name));
            if build.stale {
                let cause = match self.failed_mart(&marts, build.built_at)? {
                    Some(failed) => format!("the last build of {failed} failed"),
                    None => "its inputs, its definition or the date have changed".to_owned(),
                };
                notices.push(format!(
                    "{layer}.{name} is out of date, because {cause}; its rows were built at {} \
                     (see `lakewright mart list`)",
                    rfc3339(build.built_at)
                ));
            }
            behind.extend(marts);
        }
        if !behind.is_empty() {
            notices.extend(self.check_notices(&behind)?);
        }
        Ok(notices)
    }

    fn check_notices(&self, marts: &[(Layer, &str)]) -> Result<Vec<String>, Error> {
        let (packs, mut notices) = (self.packs()?, Vec::new());
        for check in packs.iter().flat_map(|loaded| loaded.pack.marts()) {
            let checked =
                check.checks.iter().find(|name| marts.contains(&(Layer::Gold, name.as_str())));
            let (Some(checked), name) = (checked, check.name.as_str()) else { continue };
            let (rows, built_at) =
                self.newest_build(Layer::Gold, name)?.map_or((0, 0), |b| (b.rows, b.built_at));
            if rows > 0 {
                notices.push(format!(
                    "gold.{checked} fails a check; gold.{name} lists the violations"
                ));
            } else if self.failed_mart(&[(Layer::Gold, name)], built_at)?.is_some() {
                notices.push(format!(
                    "gold.{checked} is unchecked, because the last build of gold.{name} failed"
                ));
            }
        }
        Ok(notices)
    }

    fn newest_build(&self, layer: Layer, name: &str) -> Result<Option<GoldBuild>, Error> {
        let view = self.catalog.view();
        let Some(table) = view.table_by_name(self.tenant, layer, name)? else { return Ok(None) };
        Ok(last_build(&view, table.id)?)
    }

    /// Returns one of these marts that failed after `since` and has not been built since then.
    fn failed_mart(&self, marts: &[(Layer, &str)], since: i64) -> Result<Option<String>, Error> {
        let mut to = u64::MAX;
        for _ in 0..SEARCHED_ALERTS {
            let found = self.catalog.view().previous::<Alerts>(&self.tenant, &(self.tenant, to))?;
            let Some(((_, key), alert)) = found.filter(|(_, alert)| alert.at > since) else {
                break;
            };
            let failed = marts
                .iter()
                .find(|(_, name)| alert.kind == "mart_failed" && alert.subject == *name);
            if let Some((layer, name)) = failed {
                if self.newest_build(*layer, name)?.is_none_or(|build| build.built_at < alert.at) {
                    return Ok(Some(format!("{layer}.{name}")));
                }
            }
            to = key.saturating_sub(1);
        }
        Ok(None)
    }
}
