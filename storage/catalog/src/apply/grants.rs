//! Changes access rules, and keeps them in step with users, relations and packs.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{Feature, Layer, TenantId};

use crate::Rejection;
use crate::command::{GrantCommand, PinViews, Reply, TableSpec};
use crate::keyspace::{PackPins, Packs, Tables, TenantRules, Tenants, Users};
use crate::records::{
    AccessRules, ColumnMask, Exposure, Grantee, MaskSuccession, NameChange, Pack, Privilege,
    RowSecurity, Securable, Table,
};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

pub(super) fn apply(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    command: &GrantCommand,
) -> Result<Reply, ApplyError> {
    tx.need::<Tenants>(&tenant, || format!("tenant {tenant}"))?;
    match command {
        GrantCommand::Replace { rules, .. } => {
            if tx.get::<TenantRules>(&tenant)?.map_or(0, |old| old.revision) != rules.revision {
                return Rejection::RulesChanged.refuse(&[]);
            }
            let next = AccessRules { revision: rules.revision + 1, ..rules.clone() };
            tx.put::<TenantRules>(&tenant, &next)?;
        }
        GrantCommand::RevokeOnDeleted(revoked) => {
            super::deleted_records::revoke(tx, tenant, revoked)?
        }
        GrantCommand::Provide { user, groups, .. } => {
            tx.need::<Users>(&(tenant, *user), || format!("user {user}"))?;
            edit(tx, tenant, |rules| {
                for (name, group) in &mut rules.groups {
                    group.provided.remove(user);
                    group.provided.extend(groups.contains(name).then_some(*user));
                }
            })?;
        }
    }
    Ok(Reply::Done)
}

/// Changes the rules if the tenant has any, which it cannot below their level.
pub(super) fn edit(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    change: impl FnOnce(&mut AccessRules),
) -> Result<(), ApplyError> {
    let Some(mut rules) = tx.get::<TenantRules>(&tenant)? else { return Ok(()) };
    change(&mut rules);
    rules.revision += 1;
    Ok(tx.put::<TenantRules>(&tenant, &rules)?)
}

fn parsed(pack: &Pack) -> Option<lakewright_storage::pack::Pack> {
    lakewright_storage::pack::Pack::parse(&pack.contents()).ok()
}

/// Moves the rules of a Silver table to its new name. If it is dropped, its grants end, and its
/// restrictions wait under its name.
pub(super) fn follow(tx: &mut Tx<'_>, table: &Table, name: Option<&str>) -> Result<(), ApplyError> {
    if table.layer != Layer::Silver {
        return Ok(());
    }
    let named = |name: &str| Securable::Table("silver".to_owned(), name.to_owned());
    let mut kept = tx.scan::<Tables>(&(table.tenant_id, Layer::Silver))?;
    kept.retain(|(_, other)| other.buckets > 0 && (name.is_some() || other.id != table.id));
    let keeps_restrictions = tx.supports(Feature::Version2)?;
    if keeps_restrictions && name.is_none() {
        let pack = table.pack.as_ref().map(|hash| tx.get::<Packs>(hash)).transpose()?.flatten();
        let pack = pack.as_ref().and_then(parsed);
        let mut entities = pack.iter().flat_map(|pack| pack.entities());
        let entity = entities.find(|entity| entity.table() == table.name);
        amend(tx, table.tenant_id, |rules| rules.vacate_masks(table, entity))?;
    }
    edit(tx, table.tenant_id, |rules| {
        rules.masks.retain(|mask| kept.iter().any(|(_, other)| mask.concerns(other)));
        let old = named(&table.name);
        let old_grants = rules.grants.iter().filter(|grant| grant.on == old);
        let old_privileges: Vec<(Grantee, _)> =
            old_grants.map(|g| (g.to.clone(), g.privileges.clone())).collect();
        rules.grants.retain(|grant| grant.on != old);
        let security = rules.row_security.remove(&format!("silver.{}", table.name));
        let Some(name) = name else {
            let key = format!("silver.{}", table.name);
            suspend_presets(rules, &key, &security.clone().unwrap_or_default());
            if keeps_restrictions {
                rules.row_security.extend(security.map(|security| (key, security)));
                keep_revocations(rules, &old, old_privileges);
            }
            return;
        };
        let key = format!("silver.{name}");
        // Only enabled row security takes the place of a dropped table's.
        let is_waiting = keeps_restrictions && rules.row_security.contains_key(&key);
        let security = security.filter(|security| security.is_enabled || !is_waiting);
        rules.row_security.extend(security.map(|security| (key, security)));
        for (to, privileges) in old_privileges {
            *rules.entry(&to, &named(name)) = privileges;
        }
    })
}

/// Withholds from a table's successor the default privileges that the table did not have.
fn keep_revocations(
    rules: &mut AccessRules,
    table: &Securable,
    grants: Vec<(Grantee, BTreeSet<Privilege>)>,
) {
    for (to, privileges) in grants {
        if rules.grant(&to, table).is_some_and(|default| !default.privileges.is_subset(&privileges))
        {
            rules.entry(&to, table).retain(|privilege| privileges.contains(privilege));
        }
    }
}

/// Gives the Silver tables of a newly pinned pack the masks of dropped tables with their names.
pub(super) fn adopt_masks(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    pack: &Pack,
) -> Result<(), ApplyError> {
    let rules = tx.get::<TenantRules>(&tenant)?.unwrap_or_default();
    let is_waiting = rules.table_masks.iter().any(|mask| mask.schema == "silver");
    if !(is_waiting && tx.supports(Feature::Version2)?) {
        return Ok(());
    }
    let Some(pack) = parsed(pack) else { return Ok(()) };
    for entity in pack.entities() {
        let table = tx.get::<Tables>(&(tenant, Layer::Silver, entity.table().to_owned()))?;
        if let Some(table) = table {
            amend(tx, tenant, |rules| rules.adopt_masks(&table, entity))?;
        }
    }
    Ok(())
}

/// Lets presets grant a dropped table again when it returns. A group that its policies limited also
/// gives up the preset's other grants until then, because those would read the new table in full.
fn suspend_presets(rules: &mut AccessRules, table: &str, security: &RowSecurity) {
    for (name, group) in &mut rules.groups {
        let Some(granted) = &mut group.preset else { continue };
        let to = Grantee::Group(name.clone());
        if granted.remove(table) && security.policies.values().any(|policy| policy.to.contains(&to))
        {
            rules.grants.retain(|grant| match &grant.on {
                Securable::Table(schema, name)
                    if grant.to == to && grant.privileges.contains(&Privilege::Select) =>
                {
                    !granted.remove(&format!("{schema}.{name}"))
                }
                _ => true,
            });
        }
    }
}

/// Stores a change only if it has an effect, because a new revision invalidates cached plans.
fn amend(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    change: impl FnOnce(&mut AccessRules),
) -> Result<(), ApplyError> {
    let before = tx.get::<TenantRules>(&tenant)?.unwrap_or_default();
    let mut rules = before.clone();
    change(&mut rules);
    if rules != before {
        rules.revision += 1;
        tx.put::<TenantRules>(&tenant, &rules)?;
    }
    Ok(())
}

/// Checks the rules that a command brings, and returns them as they are after its pack is pinned.
pub(super) fn brought_by(tx: &Tx<'_>, c: &PinViews) -> Result<Option<AccessRules>, ApplyError> {
    let Some(mut rules) = c.rules.as_deref().cloned() else { return Ok(None) };
    if tx.get::<TenantRules>(&c.tenant)?.map_or(0, |old| old.revision) != rules.revision {
        return Rejection::RulesChanged.refuse(&[]);
    }
    if let Some(pack) = &c.pack {
        rules.follow_names(&pack_changes(tx, c.tenant, pack)?);
    }
    Ok(Some(rules))
}

/// Stores the rules that a command has brought, or else follows its names and masks.
pub(super) fn follow_commit(
    tx: &mut Tx<'_>,
    c: &PinViews,
    brought: Option<AccessRules>,
) -> Result<(), ApplyError> {
    if let Some(new) = brought {
        return amend(tx, c.tenant, |stored| {
            *stored = AccessRules { revision: stored.revision, ..new }
        });
    }
    let masks = c.records.as_ref().map(|records| &records.masks);
    if let Some(masks) = masks.filter(|masks| **masks != MaskSuccession::default()) {
        // The new revision rejects a concurrent `SET MASK`, which would miss the new name.
        edit(tx, c.tenant, |rules| rules.follow_masks(masks))?;
    }
    amend(tx, c.tenant, |rules| rules.follow_names(&c.names))
}

/// Returns the pack that defines each mart and metric model, and the definition.
fn holders(mut packs: Vec<&Pack>) -> BTreeMap<String, (&str, Exposure)> {
    packs.sort_by_key(|pack| (pack.name == PinViews::PACK, !Pack::BUILTIN.contains(&&*pack.name)));
    let mut all = BTreeMap::<String, (&str, Exposure)>::new();
    for pack in packs {
        let by = pack.name.as_str();
        if by != PinViews::PACK {
            all.extend(pack.relations().into_iter().map(|(name, relation)| (name, (by, relation))));
            continue;
        }
        // Their own commands report the views that take the place of no mart.
        for (name, holder) in &mut all {
            if has_view(pack, name) {
                *holder = (by, Exposure::in_pack(""));
            }
        }
    }
    all
}

fn has_view(pack: &Pack, relation: &str) -> bool {
    let path = relation.strip_prefix("gold.").map(PinViews::query_path);
    pack.files.iter().any(|file| Some(&file.path) == path.as_ref())
}

/// Follows the marts and metric models that pinning `new` drops, creates or supersedes.
pub(super) fn follow_pack(tx: &mut Tx<'_>, tenant: TenantId, new: &Pack) -> Result<(), ApplyError> {
    let changes = pack_changes(tx, tenant, new)?;
    amend(tx, tenant, |rules| rules.follow_names(&changes))
}

fn pack_changes(tx: &Tx<'_>, tenant: TenantId, new: &Pack) -> Result<Vec<NameChange>, ApplyError> {
    let mut ruled = tx.get::<TenantRules>(&tenant)?.unwrap_or_default().relations();
    ruled.retain(|name| !name.starts_with("silver."));
    if ruled.is_empty() || !tx.supports(Feature::QueryExposure)? {
        return Ok(Vec::new());
    }
    let mut pinned = Vec::new();
    for ((_, name), hash) in tx.scan::<PackPins>(&tenant)? {
        // While a pack is renamed, its earlier version is pinned under the new name.
        pinned.extend(tx.get::<Packs>(&hash)?.map(|pack| Pack { name, ..pack }));
    }
    let defined = |pack: &Pack| -> BTreeSet<String> {
        match pack.name == PinViews::PACK {
            true => ruled.iter().filter(|name| has_view(pack, name)).cloned().collect(),
            false => pack.relations().into_keys().filter(|name| ruled.contains(name)).collect(),
        }
    };
    let old = pinned.iter().find(|pack| pack.name == new.name);
    let changed = &old.map(defined).unwrap_or_default() ^ &defined(new);
    if changed.is_empty() {
        return Ok(Vec::new());
    }
    let before = holders(pinned.iter().collect());
    let after = holders(pinned.iter().filter(|pack| pack.name != new.name).chain([new]).collect());
    let mut changes = Vec::new();
    for relation in changed.iter().filter(|name| before.get(*name) != after.get(*name)) {
        let (schema, name) = relation.split_once('.').unwrap_or_default();
        for (side, is_new) in [(&before, false), (&after, true)] {
            changes.extend(side.get(relation).map(|(_, exposure)| NameChange {
                schema: schema.to_owned(),
                from_schema: None,
                from: (!is_new).then(|| name.to_owned()),
                to: is_new.then(|| name.to_owned()),
                exposure: exposure.clone(),
            }));
        }
    }
    Ok(changes)
}

/// Keeps the masks and policies that the rows of Silver tables would lose by a pin of `new`.
pub(super) fn keep_limits(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    new: &Pack,
    specs: &[TableSpec],
) -> Result<(), ApplyError> {
    if specs.is_empty() || !tx.supports(Feature::Succession)? {
        return Ok(());
    }
    let silver = tx.scan::<Tables>(&(tenant, Layer::Silver))?;
    let tables = || silver.iter().map(|(_, table)| table).filter(|table| table.buckets > 0);
    let redefined = tables().filter(|table| specs.iter().any(|spec| spec.name == table.name));
    let replaced: BTreeSet<&String> = redefined.filter_map(|table| table.pack.as_ref()).collect();
    let follows_copies = tx.supports(Feature::QueryExposure)?;
    for hash in replaced.into_iter().filter(|hash| **hash != new.hash) {
        let Some(old) = tx.get::<Packs>(hash)? else { continue };
        let pack_tables =
            Vec::from_iter(tables().filter(|table| table.pack.as_ref() == Some(hash)));
        amend(tx, tenant, |rules| {
            ColumnMask::keep(&mut rules.masks, &old, new, &pack_tables);
            if follows_copies && !rules.masks.is_empty() {
                ColumnMask::pass_on(&mut rules.masks, &old, new, &pack_tables);
            }
        })?;
    }
    // An entity that gets another table fills it with the same rows.
    let is_new = |spec: &&TableSpec| {
        follows_copies && spec.changes.is_some() && tables().all(|table| table.name != spec.name)
    };
    for spec in specs.iter().filter(is_new) {
        for old in tables().filter(|table| {
            table.subject == spec.subject && table.streams.iter().any(|s| spec.streams.contains(s))
        }) {
            amend(tx, tenant, |rules| rules.copy_limits(&old.name, &spec.name))?;
        }
    }
    Ok(())
}
