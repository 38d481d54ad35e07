//! Pins the pack of views, and protects views and row policies from changes to other packs.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{PinViews, Requester};
use lakewright_catalog::keyspace::TenantRules;
use lakewright_marts::Proposal;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_query::LoadedPack;
use lakewright_query::tables::Draft;
use lakewright_query::views::{ViewChange, Views, base};
use lakewright_storage::pack::Pack;

use super::PackHandler;
use super::review::refusal;

fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// Returns the tables that a pack defines, as `schema.name`.
pub(crate) fn tables_of(pack: &Pack) -> BTreeSet<String> {
    let entities = pack.entities().iter().map(|e| format!("silver.{}", e.table()));
    let marts = pack.marts().iter().map(|m| format!("{}.{}", m.layer, m.name));
    let indexes = pack.search().iter().map(|i| format!("platinum.{}", i.name));
    entities.chain(marts).chain(indexes).collect()
}

/// Returns a pack that gives a trial session these views and their tables.
pub(crate) fn unsaved(views: &Views) -> Result<Arc<LoadedPack>, Error> {
    // Plans are cached by the pack's hash, which must therefore cover a table that changes.
    let is_outlined = views.records.is_some() && !views.has_changed_tables();
    let pack = if is_outlined { views.outlined().load()? } else { views.load()? };
    pack.derived(|derived| Views { hash: Some(derived.pack.hash().to_owned()), ..views.clone() });
    Ok(pack)
}

fn unqualified(name: &str) -> &str {
    name.split_once('.').map_or(name, |(_, name)| name)
}

/// Returns the views whose columns may depend on a pack's tables.
fn readers(views: &Views, tables: &BTreeSet<String>) -> BTreeSet<String> {
    // Marts and metrics of other packs can read the tables too.
    let is_derived = |read: &str| match read.split_once('.') {
        Some(("gold", name)) => !views.all.contains_key(name),
        Some((schema, _)) => schema == "metrics",
        None => false,
    };
    views.readers(|read| tables.contains(read) || is_derived(read))
}

impl PackHandler {
    /// Commits a change, unless the views that it was derived from have been replaced. Its
    /// materialized views are built first, so an error means that nothing changed.
    pub(crate) async fn pin_views(
        &self,
        by: &Requester,
        tenant: TenantId,
        change: &ViewChange,
        action: String,
    ) -> Result<(), Error> {
        self.base.writes().pin_views(by, tenant, change, action).await
    }

    /// Returns the change that restores a version of the pack of views, or `None` for other packs.
    pub(super) async fn restored_views(
        &self,
        tenant: TenantId,
        pack: &LoadedPack,
    ) -> Result<Option<ViewChange>, Error> {
        if pack.pack.name() != PinViews::PACK {
            return Ok(None);
        }
        let current = self.base.views(tenant)?;
        let Some(mut old) = Views::parse(&pack.files)? else {
            return match current.hash.is_none() || current.is_foreign {
                true => Ok(None),
                false => {
                    Err(invalid("the pack `views` holds the tenant's views; use another name"))
                }
            };
        };
        if let Some(table) =
            old.provenance.as_ref().and_then(|provenance| provenance.table.as_ref())
        {
            return Err(invalid(format!("this version only records the query of table {table}")));
        }
        // A version does not have the rows of its tables, so the current ones stay.
        old.all.retain(|_, view| !view.is_table());
        old.all.extend(current.all.clone().into_iter().filter(|(_, view)| view.is_table()));
        let mut views = Views { all: old.all, ..Views::clone(&current) };
        if old.project.is_some() {
            views = Draft::default().apply(&views)?;
        }
        let session = self.base.view_session(tenant)?;
        let change = session.check_views(&current, views).await?;
        session.check_policies(&change.views, &BTreeSet::new()).await?;
        Ok(Some(change))
    }

    /// Returns the tables of the pinned version of a pack, and those of this one.
    fn table_versions(&self, of: &Proposal, new: &Pack) -> Result<[BTreeSet<String>; 2], Error> {
        let old = self.pinned_version(of.tenant, of.pinned_name(new.name()))?;
        Ok([old.map(|old| tables_of(&old.pack)).unwrap_or_default(), tables_of(new)])
    }

    /// Returns a refusal for each stored policy that a proposal would break.
    #[boxed]
    pub(crate) async fn policy_conflicts(
        &self,
        proposal: &Proposal,
    ) -> Result<Vec<pb::PackPlanEntry>, Error> {
        let tenant = proposal.tenant;
        let mut entries = Vec::new();
        let rules =
            self.base.services().catalog.view().get::<TenantRules>(&tenant)?.unwrap_or_default();
        if rules.row_security.is_empty() {
            return Ok(entries);
        }
        let mut old = BTreeSet::new();
        let mut new = BTreeSet::new();
        for candidate in &proposal.packs {
            let [had, has] = self.table_versions(proposal, &candidate.pack.pack)?;
            old.extend(had);
            new.extend(has);
        }
        for table in old.difference(&new) {
            let titles = rules.policies_where(|of, names| {
                of != table && names.reads.keys().any(|read| base(read) == table)
            });
            let why = format!("it reads {table}, which the pack no longer defines");
            entries.extend(titles.into_iter().map(|title| refusal(title, why.clone())));
        }
        let after = proposal.session(self.base.engine())?.without_restrictions()?;
        for policy in self.base.view_session(tenant)?.policies_broken_in(&after, &new).await? {
            entries
                .push(refusal(policy.title, format!("{}; alter the policy first", policy.cause)));
        }
        Ok(entries)
    }

    /// Returns a refusal for each view that one pack of a proposal would break or collide with.
    #[boxed]
    pub(super) async fn view_conflicts(
        &self,
        proposal: &Proposal,
        pack: &Arc<LoadedPack>,
    ) -> Result<Vec<pb::PackPlanEntry>, Error> {
        let tenant = proposal.tenant;
        let stored = self.base.views(proposal.tenant)?;
        let proposed =
            proposal.views.as_ref().map(|view_pack| Views::of(std::slice::from_ref(view_pack)));
        let views = proposed.unwrap_or_else(|| Arc::clone(&stored));
        if views.all.is_empty() && stored.all.is_empty() {
            return Ok(Vec::new());
        }
        let [old, new] = self.table_versions(proposal, &pack.pack)?;
        let after = proposal.session(self.base.engine())?.without_restrictions()?;
        let mut broken: Vec<(String, String)> = Vec::new();
        let mut note = |names: BTreeSet<String>, why: String| {
            broken.extend(names.into_iter().map(|name| (name, why.clone())));
        };
        // A tenant's views take precedence over the tables of built-in packs.
        let is_builtin = pack.has_builtin_name(self.base.engine().options().builtin);
        for table in new.difference(&old) {
            let name = unqualified(table);
            // Packs are pinned before views are dropped.
            if views.all.contains_key(name) || stored.all.contains_key(name) {
                if !is_builtin {
                    note(
                        [name.to_owned()].into(),
                        format!("table {table} would have the same name"),
                    );
                }
            } else if after.layer_of(name, None)? == Some(Layer::Gold) {
                let hidden =
                    |r: &str| r != table && !r.starts_with("metrics.") && unqualified(r) == name;
                note(views.readers(hidden), format!("{table} would hide a table that it reads"));
            }
        }
        for table in old.difference(&new) {
            let why = format!("it reads {table}, which the pack no longer defines");
            note(views.readers(|read| read == table), why);
        }
        let failed = after.recheck_views(&mut Views::clone(&views), readers(&views, &new)).await;
        // A view that is broken already must not block every pack.
        let names = failed.iter().map(|(name, _)| name.clone()).collect();
        let before = self.base.view_session(tenant)?;
        let already_broken = before.recheck_views(&mut Views::clone(&stored), names).await;
        let is_new =
            |(name, _): &(String, Error)| already_broken.iter().all(|(other, _)| other != name);
        broken.extend(failed.into_iter().filter(is_new).map(|(name, e)| (name, e.message)));
        broken.sort_by(|a, b| a.0.cmp(&b.0));
        broken.dedup_by(|a, b| a.0 == b.0);
        let entry = |(name, why): (String, String)| {
            refusal(format!("view {name}"), format!("{why}; replace or drop the view first"))
        };
        let mut entries: Vec<_> = broken.into_iter().map(entry).collect();
        let pack_session = after.for_pack(pack)?;
        // Like a metric, a setting can name what only engineers can change.
        let is_allowed = |name: &str| {
            pack.pack.supplements().any(|(_, supplement)| supplement == name)
                && views.all.get(name).is_some_and(|view| view.is_model() && view.stores_rows())
        };
        let is_view = |name: &&str| {
            views.all.contains_key(*name)
                && !is_allowed(name)
                && !matches!(pack_session.means_builtin_mart(name), Ok(true))
        };
        for mart in pack.pack.marts() {
            let reads = pack_session.relations_in(&mart.sql, None).await.unwrap_or_default();
            let mut in_gold = reads.iter().filter_map(|read| read.strip_prefix("gold."));
            if let Some(view) = in_gold.find(is_view) {
                let why = format!("it cannot read view {view}, which an analyst may change");
                entries.push(refusal(format!("mart {}", mart.name), why));
            }
        }
        Ok(entries)
    }

    /// Stores the column types that views have after a pack has changed their tables.
    pub(super) async fn update_view_types(
        &self,
        tenant: TenantId,
        pack: &Pack,
    ) -> Result<(), Error> {
        let before = self.base.views(tenant)?;
        let affected = readers(&before, &tables_of(pack));
        if affected.is_empty() {
            return Ok(());
        }
        let session = self.base.view_session(tenant)?;
        let mut views = Views::clone(&before);
        session.recheck_views(&mut views, affected).await;
        if views.all == before.all {
            return Ok(());
        }
        let mut change = session.check_views(&before, views).await?;
        // The tables may still be rebuilding, so the mart job builds the views.
        change.builds.clear();
        self.pin_views(&"node".into(), tenant, &change, "update views".to_owned()).await
    }
}
