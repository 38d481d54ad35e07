//! The access rules after a return to an earlier backup.
//!
//! They start from the latest rules, so every restriction is kept without being listed here. Later
//! grants are then discarded, and each restored relation gets the rules that it had last.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::command::{Command, GrantCommand, PinViews, Revocation};
use lakewright_catalog::keyspace::{
    PackPins, Packs, TableRecordVersions, TableRecords, Tables, TenantRules, Tenants, Users,
};
use lakewright_catalog::records::{
    AccessRules, ColumnMask, Grant, Grantee, Pack, PolicyBinding, Privilege, RecordVersions,
    Securable, Table, policy_title,
};
use lakewright_catalog::{Catalog, Read as _, View};
use lakewright_proto::{Error, Layer, TableId, TenantId};
use lakewright_query::views::{Definition, Records, Views};

/// A Silver table when it last existed.
struct LastTable {
    table: Table,
    pack: Option<Arc<Pack>>,
    rules: Arc<AccessRules>,
}

/// A pinned pack, and what it defines by `schema.name`.
struct Pinned {
    pack: Arc<Pack>,
    definitions: BTreeMap<String, Definition>,
}

impl Pinned {
    fn of(view: &View<'_>, tenant: TenantId, pack: Pack) -> Result<Self, Error> {
        let mut definitions = BTreeMap::new();
        if pack.name == PinViews::PACK {
            let mut views = Views::parse(&pack.contents())?.unwrap_or_default();
            if let Some(versions) = view.get::<TableRecordVersions>(&tenant)? {
                let stored =
                    view.scan::<TableRecords>(&tenant)?.into_iter().map(|(_, table)| table);
                views = views.with_records(Records::parse(versions, stored, None)?);
            }
            definitions = views.definitions();
        }
        if definitions.is_empty() {
            for (name, relation) in pack.relations() {
                let queries = Vec::from_iter(relation.query);
                definitions.insert(name, Definition { queries, ..Definition::default() });
            }
        }
        Ok(Self { pack: Arc::new(pack), definitions })
    }
}

/// The last known state of a tenant's relations, including those that were dropped.
#[derive(Default)]
struct Relations {
    rules: Arc<AccessRules>,
    /// By hash.
    pinned: BTreeMap<String, Pinned>,
    /// The state of the SQL tables, which count as part of the pack of views.
    records: Option<RecordVersions>,
    tables: BTreeMap<TableId, LastTable>,
    /// The last Silver table of each name.
    names: BTreeMap<String, TableId>,
    definitions: BTreeMap<String, Definition>,
}

impl Relations {
    fn observe(&mut self, view: &View<'_>, tenant: TenantId) -> Result<(), Error> {
        let rules = view.get::<TenantRules>(&tenant)?.unwrap_or_default();
        let pins =
            BTreeSet::from_iter(view.scan::<PackPins>(&tenant)?.into_iter().map(|pin| pin.1));
        let records = view.get::<TableRecordVersions>(&tenant)?;
        if std::mem::replace(&mut self.records, records) != records {
            self.pinned.retain(|_, pin| pin.pack.name != PinViews::PACK);
        }
        if rules == *self.rules && pins.iter().eq(self.pinned.keys()) {
            return Ok(());
        }
        self.pinned.retain(|hash, _| pins.contains(hash));
        for hash in pins {
            if let (None, Some(pack)) = (self.pinned.get(&hash), view.get::<Packs>(&hash)?) {
                self.pinned.insert(hash, Pinned::of(view, tenant, pack)?);
            }
        }
        // The rules under a name stay current only if its relation was dropped, not renamed.
        self.definitions.retain(|name, _| {
            rules.vacated.get(name).is_some_and(|vacated| vacated.renamed_to.is_none())
        });
        let mut pinned = Vec::from_iter(self.pinned.values());
        pinned.sort_by_key(|pin| !Pack::BUILTIN.contains(&pin.pack.name.as_str()));
        self.definitions.extend(pinned.iter().flat_map(|pin| pin.definitions.clone()));
        self.rules = Arc::new(rules);
        for (_, table) in view.scan::<Tables>(&(tenant, Layer::Silver))? {
            let Some(hash) = table.pack.as_ref().filter(|_| table.buckets > 0) else { continue };
            let pack = match self.pinned.get(hash) {
                Some(pin) => Some(Arc::clone(&pin.pack)),
                None => view.get::<Packs>(hash)?.map(Arc::new),
            };
            self.names.insert(table.name.clone(), table.id);
            self.tables.insert(table.id, LastTable { table, pack, rules: Arc::clone(&self.rules) });
        }
        Ok(())
    }

    /// Returns whether a name that a policy reads means something else in `other`.
    fn differs(&self, other: &Self, relation: &str) -> bool {
        match relation.strip_prefix("silver.") {
            Some(name) => self.names.get(name) != other.names.get(name),
            None => self.definitions.get(relation) != other.definitions.get(relation),
        }
    }
}

/// What the later catalogs said about each tenant.
#[derive(Default)]
pub(super) struct LaterRules(BTreeMap<TenantId, Relations>);

impl LaterRules {
    /// Call this after each entry of the catalog's journal.
    pub fn observe(&mut self, view: &View<'_>) -> Result<(), Error> {
        for (tenant, _) in view.all::<Tenants>()? {
            self.0.entry(tenant).or_default().observe(view, tenant)?;
        }
        Ok(())
    }

    /// Stores the rules, and returns what administrators must review.
    pub async fn reinstate(self, catalog: &Catalog) -> Result<Vec<String>, Error> {
        let mut notes = Vec::new();
        for (tenant, latest) in self.0 {
            let Some(record) = catalog.view().get::<Tenants>(&tenant)? else { continue };
            // The saved rules of a deleted table lack the later restrictions.
            let deleted = catalog.view().deleted_tables(tenant)?;
            for deleted_table in
                deleted.iter().filter(|deleted_table| !deleted_table.rules.grants.is_empty())
            {
                let on = Securable::Schema(deleted_table.address().0.to_owned());
                let all = deleted_table
                    .rules
                    .grants
                    .iter()
                    .map(|of| Grant { on: on.clone(), ..of.clone() });
                let revoke = GrantCommand::RevokeOnDeleted(all.map(Revocation::InSchema).collect());
                catalog.propose("restore", Command::Grants(tenant, revoke)).await?;
                let slug = &record.slug;
                let name = deleted_table.qualified();
                notes.push(format!("in tenant {slug}, grant {name} again if you undelete it"));
            }
            let mut restored = Relations::default();
            restored.observe(&catalog.view(), tenant)?;
            let mut merger = Merger::new(&restored, &latest);
            merger.follow_tables();
            merger.discard_policies();
            merger.withhold_redefined();
            merger.discard_memberships();
            let Merger { mut rules, notes: merge_notes, .. } = merger;
            for grantee in grantees(&rules) {
                let Grantee::User(id) = grantee else { continue };
                if catalog.view().get::<Users>(&(tenant, id))?.is_none() {
                    rules.forget(&grantee);
                }
            }
            notes.extend(
                merge_notes.iter().map(|note| format!("in tenant {}, {note}", record.slug)),
            );
            if rules != *restored.rules {
                let action = "keep the restrictions since the backup".to_owned();
                catalog
                    .propose(
                        "restore",
                        Command::Grants(tenant, GrantCommand::Replace { rules, action }),
                    )
                    .await?;
            }
        }
        Ok(notes)
    }
}

/// Returns everyone whom the rules mention.
fn grantees(rules: &AccessRules) -> BTreeSet<Grantee> {
    let mut all = BTreeSet::from_iter(rules.grants.iter().map(|grant| grant.to.clone()));
    for group in rules.groups.values() {
        all.extend(group.provided.iter().copied().map(Grantee::User).chain(group.members.clone()));
    }
    let policies = rules.row_security.values().flat_map(|security| security.policies.values());
    all.extend(policies.flat_map(|policy| policy.to.clone()));
    all
}

fn held(rules: &AccessRules, to: &Grantee, on: &Securable) -> BTreeSet<Privilege> {
    rules.grant(to, on).map(|grant| grant.privileges.clone()).unwrap_or_default()
}

fn securable(relation: &str) -> Securable {
    let (schema, name) = relation.split_once('.').unwrap_or_default();
    Securable::Table(schema.to_owned(), name.to_owned())
}

struct Merger<'a> {
    restored: &'a Relations,
    latest: &'a Relations,
    grantees: BTreeSet<Grantee>,
    rules: AccessRules,
    notes: Vec<String>,
}

impl<'a> Merger<'a> {
    fn new(restored: &'a Relations, latest: &'a Relations) -> Self {
        let old = &*restored.rules;
        let new = &*latest.rules;
        let mut rules = AccessRules { revision: old.revision, ..new.clone() };
        rules.masks.extend(old.masks.iter().cloned());
        rules.table_masks.extend(old.table_masks.iter().cloned());
        rules.vacated.retain(|name, _| !restored.definitions.contains_key(name));
        let grants = || old.grants.iter().chain(&new.grants);
        let mut grantees = BTreeSet::from_iter(grants().map(|grant| grant.to.clone()));
        grantees.retain(|to| !matches!(to, Grantee::Group(name) if !new.groups.contains_key(name)));
        let mut merger = Self { restored, latest, grantees, rules, notes: Vec::new() };
        // Default privileges sort before the tables that fall back on them.
        for on in BTreeSet::from_iter(grants().map(|grant| &grant.on)) {
            merger.limit(on, new, on);
        }
        merger
    }

    /// Grants on an object what both the backup and `last` do, in which it is `known_as`. Returns
    /// whether that changes anything.
    fn limit(&mut self, on: &Securable, last: &AccessRules, known_as: &Securable) -> bool {
        let mut has_changed = false;
        for to in &self.grantees {
            let mut kept = held(last, to, known_as);
            // A preset grants each relation once, so it could not repeat a discarded grant.
            let is_preset = matches!(to, Grantee::Group(name) if self.rules.groups.get(name).is_some_and(|group| group.preset.is_some()));
            if !is_preset {
                kept = &kept & &held(&self.restored.rules, to, on);
            }
            if kept != held(&self.rules, to, on) {
                *self.rules.entry(to, on) = kept;
                has_changed = true;
            }
        }
        has_changed
    }

    fn withhold(&mut self, relation: &str, why: &str) {
        let on = securable(relation);
        if self.limit(&on, &AccessRules::default(), &on) {
            self.notes.push(format!("review {relation} and grant it again, because {why}"));
        }
    }

    /// Finds the rules and masks of Silver tables by ID, because their names may have changed.
    fn follow_tables(&mut self) {
        let restored = self.restored;
        let latest = self.latest;
        for (id, restored_table) in &restored.tables {
            let Some(last) = latest.tables.get(id) else { continue };
            let [name, known_as] =
                [restored_table, last].map(|of| format!("silver.{}", of.table.name));
            self.limit(&securable(&name), &last.rules, &securable(&known_as));
            let both =
                [restored.rules.row_security.get(&name), last.rules.row_security.get(&known_as)];
            self.rules.row_security.remove(&name);
            if let Some(security) =
                both.into_iter().flatten().max_by_key(|security| security.is_enabled)
            {
                let restricted = security.policies.values().filter(|policy| policy.is_restrictive);
                let is_gone = |to: &Grantee| matches!(to, Grantee::Group(group) if !latest.rules.groups.contains_key(group));
                if restricted.flat_map(|policy| &policy.to).any(is_gone) {
                    self.withhold(&name, "a group that its policies restrict has been dropped");
                }
                self.rules.row_security.insert(name, security.clone());
            }
            let mut masks = BTreeSet::new();
            if let Some((new, old)) = last
                .pack
                .as_ref()
                .zip(restored_table.pack.as_ref())
                .filter(|(new, old)| new.hash != old.hash)
            {
                ColumnMask::keep(&mut masks, new, old, &[&restored_table.table]);
            }
            masks.extend(
                last.rules
                    .masks
                    .iter()
                    .filter(|mask| mask.concerns(&restored_table.table))
                    .cloned(),
            );
            self.rules.masks.append(&mut masks);
        }
    }

    /// Takes back the later changes of row security that can only have admitted more rows.
    fn discard_policies(&mut self) {
        let restored = self.restored;
        for (table, old) in
            restored.rules.row_security.iter().filter(|(_, security)| security.is_enabled)
        {
            let Some(security) =
                self.rules.row_security.get_mut(table).filter(|security| security.is_enabled)
            else {
                // Enabling it on a mart would lift the refusal that the policies of an input cause.
                self.withhold(table, "its row security was disabled after the backup");
                continue;
            };
            if *security != *old {
                self.notes.push(format!(
                    "review the policies of {table}, which changed after the backup"
                ));
            }
            security
                .policies
                .retain(|name, policy| policy.is_restrictive || old.policies.contains_key(name));
            for (name, policy) in old.policies.iter().filter(|(_, policy)| policy.is_restrictive) {
                security.policies.entry(name.clone()).or_insert_with(|| policy.clone());
            }
        }
    }

    /// Suspends the rules that were last set for another definition than the restored one.
    fn withhold_redefined(&mut self) {
        let restored = self.restored;
        let latest = self.latest;
        for (name, definition) in &restored.definitions {
            if latest.definitions.get(name).is_none_or(|last| last.queries != definition.queries) {
                self.withhold(name, "it was changed after the backup");
            }
        }
        for (table, security) in &mut self.rules.row_security {
            for (name, policy) in &mut security.policies {
                let mut reads = policy.bound().into_iter().flat_map(|names| names.reads.keys());
                let Some(read) = reads.find(|read| restored.differs(latest, read)) else {
                    continue;
                };
                let cause = format!("a restore took back a change of {read}");
                let title = policy_title(table, name);
                self.notes.push(format!("set the condition of {title} again, because {cause}"));
                policy.binding = Some(PolicyBinding::Failed(cause));
            }
        }
    }

    /// Ends the later memberships, except where a policy may restrict the members.
    fn discard_memberships(&mut self) {
        let rules = self.rules.clone();
        for (name, group) in &mut self.rules.groups {
            let within = rules.memberships(&Grantee::Group(name.clone()));
            let mut policies =
                rules.row_security.values().flat_map(|security| security.policies.values());
            let may_restrict = policies.any(|policy| {
                policy.is_restrictive && !policy.to.is_disjoint(&within)
                    || policy.condition.to_lowercase().contains("pg_has_role")
            });
            let earlier = self.restored.rules.groups.get(name);
            let kept = earlier
                .map(|earlier_group| &earlier_group.members & &group.members)
                .unwrap_or_default();
            if !may_restrict {
                group.members = kept;
            } else if kept != group.members {
                self.notes
                    .push(format!("review the members that group {name} gained after the backup"));
            }
        }
    }
}
