//! Warns the reader of a mart that is out of date, cannot be built or fails a check.
//!
//! A notice never quotes a build's error, which can contain values that the reader may not see.

use std::sync::Arc;
use std::time::Duration;

use chrono::DateTime;
use lakewright_catalog::Catalog;
use lakewright_catalog::keyspace::{Alerts, SilverCommits};
use lakewright_catalog::records::{Alert, GoldBuild, TableName};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{CommitSeq, Error, Layer, TenantId};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::pack::Mart;

use super::{Delay, Passport, TablePassport};
use crate::relations::marts::{LoadedPack, days, last_build};
use crate::relations::resources::Resources;
use crate::relations::scope::Scope;

/// The newest alerts that are searched for a failure. Beyond them, a mart is only out of date.
const SEARCHED_ALERTS: usize = 200;

impl Scope {
    /// Adds the notices about the marts among a passport's tables.
    pub(crate) fn add_mart_notices(&self, passport: &mut Passport) -> Result<(), Error> {
        if passport.tables.iter().all(|table| table.build.is_none()) {
            return Ok(());
        }
        let marts = Marts { catalog: &self.catalog, tenant: self.tenant, packs: self.packs()? };
        let notices = marts.notices(&passport.tables, true, &mut passport.delays)?;
        passport.notices.extend(notices);
        Ok(())
    }
}

impl Resources {
    /// Returns the notices about a table, if it is a mart.
    pub(crate) fn mart_notices(&self, name: &TableName) -> Result<Vec<String>, Error> {
        self.notices_of(name, true)
    }

    /// Like [`Self::mart_notices`], but without that of a mart that only awaits its next build.
    pub(crate) fn lasting_mart_notices(&self, name: &TableName) -> Result<Vec<String>, Error> {
        self.notices_of(name, false)
    }

    fn notices_of(&self, name: &TableName, with_waiting: bool) -> Result<Vec<String>, Error> {
        if !matches!(name.layer, Layer::Gold | Layer::Platinum) {
            return Ok(Vec::new());
        }
        let catalog = self.catalog();
        let tenant = name.tenant_id;
        let marts = Marts { catalog, tenant, packs: self.packs(tenant)? };
        let view = catalog.view();
        let base = days::base(name.layer, &name.name);
        let Some(table) = view.table_by_name(tenant, name.layer, base)? else {
            return Ok(Vec::new());
        };
        // The publisher asks often, and a passport reads all the inputs of a mart.
        if !with_waiting && marts.are_sound_since(last_build(&view, table.id)?)? {
            return Ok(Vec::new());
        }
        marts.notices(
            &[TablePassport::read(&view, &table, cluster_us())?],
            with_waiting,
            &mut Vec::new(),
        )
    }
}

/// A tenant's marts.
struct Marts<'a> {
    catalog: &'a Catalog,
    tenant: TenantId,
    packs: Arc<[Arc<LoadedPack>]>,
}

impl Marts<'_> {
    fn all(&self) -> impl Iterator<Item = &Mart> {
        self.packs.iter().flat_map(|loaded| loaded.pack.marts())
    }

    fn notices(
        &self,
        tables: &[TablePassport],
        with_waiting: bool,
        delays: &mut Vec<Delay>,
    ) -> Result<Vec<String>, Error> {
        let mut notices = Vec::new();
        let mut behind = Vec::new();
        for table in tables {
            let layer = table.layer;
            let name = days::base(table.layer, &table.table);
            let Some(build) = &table.build else { continue };
            // Search indexes and the tables that SQL statements write are not marts.
            let is_index = layer == Layer::Platinum && !self.all().any(|m| m.is(layer, name));
            if is_index || self.newest_build(layer, name)?.is_some_and(|b| b.is_frozen()) {
                continue;
            }
            let upstream = build.through.iter().filter_map(|read| read.strip_prefix("gold."));
            let mut marts: Vec<_> = upstream.map(|name| (Layer::Gold, name)).collect();
            marts.push((layer, name));
            if build.stale {
                let alerts = self.alerts_since(build.built_at)?;
                let failed = self.failed_mart(&marts, &alerts)?;
                let is_late = with_waiting && self.misses_target(&marts, &build.made_of)?;
                let is_blocked = with_waiting && self.awaits_rebuild(&build.made_of)?;
                if is_late || is_blocked || failed.is_some() || alerts.len() == SEARCHED_ALERTS {
                    let cause = match &failed {
                        Some(failed) => format!("the last build of {failed} failed"),
                        None if is_blocked => "a table that it reads is being rebuilt".to_owned(),
                        None => "its inputs, its definition or the date have changed".to_owned(),
                    };
                    let built_at =
                        DateTime::from_timestamp_micros(build.built_at).unwrap_or_default();
                    let notice = format!(
                        "{layer}.{name} is out of date, because {cause}; its rows were built on {}",
                        built_at.format("%-d %B %Y, %H:%M UTC")
                    );
                    notices.push(notice.clone());
                    delays.push(Delay { notice, failed });
                }
            }
            behind.extend(marts);
        }
        if !behind.is_empty() {
            notices.extend(self.check_notices(&behind)?);
        }
        Ok(notices)
    }

    fn awaits_rebuild(&self, inputs: &[TablePassport]) -> Result<bool, Error> {
        let view = self.catalog.view();
        for input in inputs {
            if view.rebuilding(self.tenant, &input.table)?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether a stale mart has been behind for longer than its freshness target. It is the
    /// last of `marts`, and reads the others and the Silver tables `made_of`.
    fn misses_target(
        &self,
        marts: &[(Layer, &str)],
        made_of: &[TablePassport],
    ) -> Result<bool, Error> {
        let Some(&(layer, name)) = marts.last() else { return Ok(true) };
        let Some(build) = self.newest_build(layer, name)? else { return Ok(true) };
        let Some(subject) = self.all().find(|mart| mart.is(layer, name)) else { return Ok(true) };
        let chain = self.all().filter(|mart| marts.iter().any(|(l, n)| mart.is(*l, n)));
        let target =
            subject.freshness.or(chain.map(Mart::freshness_target).min()).unwrap_or_default();
        let now = cluster_us();
        // A lost archive of commits must not fail the query.
        let behind = now - self.behind_since(layer, &build, made_of, now).unwrap_or(build.built_at);
        Ok(Duration::from_micros(u64::try_from(behind).unwrap_or_default()) >= target)
    }

    /// Returns the time of the first merge or midnight that a stale build lacks. Other changes have
    /// no recorded time, and count from the build.
    fn behind_since(
        &self,
        layer: Layer,
        build: &GoldBuild,
        made_of: &[TablePassport],
        now: i64,
    ) -> Result<i64, Error> {
        let view = self.catalog.view();
        let midnight = (i64::from(build.date) + 1) * DAY_US;
        let mut changes =
            Vec::from_iter((layer == Layer::Gold && midnight <= now).then_some(midnight));
        for input in made_of {
            let Some(table) = view.table_by_name(self.tenant, Layer::Silver, &input.table)? else {
                continue;
            };
            let unread = CommitSeq(view.merged_at_version(&table, build.snapshot)?.0 + 1);
            for bucket in 0..table.buckets {
                let next =
                    view.next::<SilverCommits>(&(table.id, bucket), &(table.id, bucket, unread))?;
                changes.extend(next.map(|(_, commit)| commit.committed_at));
            }
        }
        Ok(changes.into_iter().min().unwrap_or(build.built_at))
    }

    /// Returns whether no mart has failed since a build, and all checks pass.
    fn are_sound_since(&self, build: Option<GoldBuild>) -> Result<bool, Error> {
        let alerts = self.alerts_since(build.map_or(i64::MAX, |build| build.built_at))?;
        let marts: Vec<_> = self.all().map(|mart| (mart.layer, mart.name.as_str())).collect();
        Ok(alerts.len() < SEARCHED_ALERTS
            && self.failed_mart(&marts, &alerts)?.is_none()
            && self.check_notices(&marts)?.is_empty())
    }

    fn check_notices(&self, marts: &[(Layer, &str)]) -> Result<Vec<String>, Error> {
        let mut notices = Vec::new();
        for check in self.all() {
            let checked =
                check.checks.iter().find(|name| marts.contains(&(Layer::Gold, name.as_str())));
            let (Some(checked), name) = (checked, check.name.as_str()) else { continue };
            let (rows, built_at) =
                self.newest_build(Layer::Gold, name)?.map_or((0, 0), |b| (b.rows, b.built_at));
            if rows > 0 {
                notices.push(match &check.notice {
                    Some(notice) => format!("{notice}; see gold.{name}"),
                    None => {
                        format!("gold.{checked} fails a check; gold.{name} lists the violations")
                    }
                });
                continue;
            }
            let alerts = self.alerts_since(built_at)?;
            if self.failed_mart(&[(Layer::Gold, name)], &alerts)?.is_some() {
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

    /// Returns the newest alerts after a time, newest first.
    fn alerts_since(&self, since: i64) -> Result<Vec<Alert>, Error> {
        let mut alerts = Vec::new();
        let mut to = u64::MAX;
        while alerts.len() < SEARCHED_ALERTS {
            let previous =
                self.catalog.view().previous::<Alerts>(&self.tenant, &(self.tenant, to))?;
            let Some(((_, key), alert)) = previous.filter(|(_, alert)| alert.at > since) else {
                break;
            };
            alerts.push(alert);
            to = key.saturating_sub(1);
        }
        Ok(alerts)
    }

    /// Returns one of these marts that has not been built since an alert reported its failure.
    fn failed_mart(
        &self,
        marts: &[(Layer, &str)],
        alerts: &[Alert],
    ) -> Result<Option<String>, Error> {
        for alert in alerts.iter().filter(|alert| alert.kind == "mart_failed") {
            let Some((layer, name)) = marts.iter().find(|(_, name)| alert.subject == *name) else {
                continue;
            };
            if self.newest_build(*layer, name)?.is_none_or(|build| build.built_at < alert.at) {
                return Ok(Some(format!("{layer}.{name}")));
            }
        }
        Ok(None)
    }
}
