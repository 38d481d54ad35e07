//! Finds the views, marts, metrics and policies that read a table, and those that a pack breaks.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::records::{BoundNames, SqlName, Table};
use lakewright_marts::{Candidate, Proposal, check};
use lakewright_proto::Error;
use lakewright_query::LoadedPack;
use lakewright_query::marts::VIEWS;
use lakewright_query::views::{Views, base};
use lakewright_storage::pack::Mart;

use super::{AlterHandler, Target, conflict, saved_items};
use crate::access::Caller;

/// The readers of a table, direct or not.
pub(super) struct Readers {
    views: BTreeSet<String>,
    marts: Vec<(Arc<LoadedPack>, Mart)>,
    metrics: Vec<String>,
    /// The policies of other tables.
    policies: Vec<String>,
    /// The table's own policies that use its name.
    pub own_policies: Vec<String>,
}

impl Readers {
    pub fn names(&self) -> Vec<String> {
        let views = self.views.iter().map(|name| format!("view {name}"));
        let marts = self.marts.iter().map(|(_, mart)| format!("mart {}", mart.name));
        views.chain(marts).chain(self.metrics.iter().chain(&self.policies).cloned()).collect()
    }
}

/// Refuses a change if it would break any dependents.
pub(super) fn refuse_broken(change: &str, broken: &[String]) -> Result<(), Error> {
    if broken.is_empty() {
        return Ok(());
    }
    Err(conflict(format!(
        "cannot {change}, because other objects depend on it; change or drop them first:\n- {}",
        broken.join("\n- ")
    )))
}

impl AlterHandler {
    /// Returns the readers of a table and of its search indexes.
    pub(super) async fn readers_of(
        &self,
        Target { table, pack }: &Target,
    ) -> Result<Readers, Error> {
        let session = self.base.engine().session_without(table.tenant_id, None, &[])?;
        let indexes =
            pack.pack.search().iter().filter(|index| index.is_on(table.layer, &table.name));
        let mut read: BTreeSet<String> =
            indexes.map(|index| format!("platinum.{}", index.name)).collect();
        read.insert(format!("silver.{}", table.name));
        let mut rest = Vec::new();
        for (pack, mart) in session.marts()? {
            if pack.pack.name() == VIEWS {
                continue;
            }
            // An invalid mart is broken already.
            let Ok(shape) = session.mart_shape(&pack, &mart).await else { continue };
            let inputs = shape.reads.iter().filter(|(_, name)| !shape.lent.contains(name));
            let inputs = inputs.map(|(layer, name)| format!("{layer}.{}", base(name)));
            let required = mart.requires.iter().map(|name| name.trim_start_matches("silver."));
            let required = required
                .filter(|name| shape.lent.iter().all(|lent| base(lent) != *name))
                .filter(|name| pack.pack.omitted().iter().all(|entity| entity.table() != *name));
            let inputs: BTreeSet<String> =
                inputs.chain(required.map(|name| format!("silver.{name}"))).collect();
            rest.push((inputs, pack, mart));
        }
        let mut marts = Vec::new();
        while let Some(at) = rest.iter().position(|(inputs, ..)| !inputs.is_disjoint(&read)) {
            let (_, pack, mart) = rest.remove(at);
            read.insert(format!("{}.{}", mart.layer, mart.name));
            marts.push((pack, mart));
        }
        let definitions = session.definitions()?;
        let mut metrics = Vec::new();
        for model in &definitions.models {
            let joined = model.joins.iter().map(|join| (&join.schema, &join.table));
            let is_reader = joined.chain([(&model.schema, &model.table)]).any(|(schema, name)| {
                let mut relations = read.iter().filter_map(|read| read.split_once('.'));
                relations.any(|(layer, table)| {
                    table == base(name) && schema.as_deref().is_none_or(|s| s == layer)
                })
            });
            if is_reader {
                let names: Vec<&str> = model.metrics.iter().map(|m| m.name.as_str()).collect();
                metrics.push(format!("metrics.{} ({})", model.name, names.join(", ")));
            }
        }
        let rules = session.stored_rules()?;
        let qualified = format!("silver.{}", table.name);
        let is_reader = |names: &BoundNames| names.reads.keys().any(|r| read.contains(base(r)));
        Ok(Readers {
            views: session.views()?.readers(|name| read.contains(name)),
            marts,
            metrics,
            policies: rules.policies_where(|of, names| of != qualified && is_reader(names)),
            own_policies: rules.policies_where(|of, names| {
                of == qualified && (names.names_table || is_reader(names))
            }),
        })
    }

    /// Returns the reports and the saved questions that use a name, as far as the caller may know.
    pub(super) fn saved_items(
        &self,
        caller: &Caller,
        name: &SqlName,
    ) -> Result<Vec<String>, Error> {
        let mut titles = saved_items::in_packs(&self.base.engine().packs(caller.tenant.id)?, name);
        titles.extend(saved_items::of_users(&self.base.services().catalog.view(), caller, name)?);
        Ok(titles)
    }

    /// Plans the readers against a new pack version, and returns those that fail, with the cause.
    pub(super) async fn broken_by(
        &self,
        table: &Table,
        readers: &Readers,
        new: &Arc<LoadedPack>,
    ) -> Result<Vec<String>, Error> {
        let tenant = table.tenant_id;
        let mut broken = Vec::new();
        let proposal = Proposal::of(tenant, &Candidate::new(self.base.services(), tenant, new)?);
        let after = proposal.session(self.base.engine())?.without_restrictions()?;
        let stored = self.base.views(tenant)?;
        let mut views = Views::clone(&stored);
        for (name, e) in after.recheck_views(&mut views, readers.views.clone()).await {
            broken.push(format!("view {name}: {}", e.message));
        }
        if broken.is_empty() && views.all != stored.all {
            // A materialized view whose column types change gets a new table.
            let change = after.check_views(&stored, views).await;
            let kept =
                change.and_then(|change| self.base.writes().require_days_kept(tenant, &change));
            broken.extend(kept.err().map(|e| e.message));
        }
        let unstorable = check::unstorable_marts(self.base.engine(), &proposal).await?;
        broken.extend(unstorable.into_iter().map(|(_, e)| e.message));
        let changed = BTreeSet::from([format!("silver.{}", table.name)]);
        let before = self.base.engine().session_without(tenant, None, &[])?;
        for policy in before.policies_broken_in(&after, &changed).await? {
            broken.push(format!("{}: {}", policy.title, policy.cause));
        }
        for (pack, mart) in &readers.marts {
            let pack = if pack.pack.name() == new.pack.name() { new } else { pack };
            let mart = pack.mart(mart.layer, &mart.name).unwrap_or(mart);
            // Types are checked only when a plan is optimized.
            let session = after.for_mart(pack, mart)?;
            let planned = async { session.schema(&session.plan(&mart.sql).await?).await };
            if let Err(e) = planned.await {
                broken.push(format!("mart {}: {}", mart.name, e.message));
            }
        }
        if !readers.metrics.is_empty() {
            let mut faults = lakewright_metrics::check(
                &self.base.services().catalog.view(),
                tenant,
                &new.files,
                &[],
            )?;
            if faults.is_empty() {
                faults = after.check_metrics(new).await?;
            }
            broken.extend(faults.into_iter().map(|fault| fault.message));
        }
        Ok(broken)
    }
}
