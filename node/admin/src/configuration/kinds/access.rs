//! Groups, grants, row policies and masks, which commit with the definitions that they protect.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::{AccessRules, PolicyBinding, User};
use lakewright_proto::{Error, Layer};
use lakewright_query::QuerySession;
use lakewright_query::access::{AccessDocument, RuleChange};
use lakewright_server::auth::Action;
use serde::Serialize;

use super::users;
use crate::configuration::change::{AccessChange, Change, Context};
use crate::configuration::definitions;
use crate::configuration::files::Files;

const GROUPS: &str = "access/groups.yaml";
const GRANTS: &str = "access/grants.yaml";
const POLICIES: &str = "access/policies.yaml";
const MASKS: &str = "access/masks.yaml";
const EXTERNAL: &str = "access/external.yaml";
/// The kinds of resource in those files.
const KINDS: [&str; 4] = ["group", "grants", "policies", "masks"];

fn current(cx: Context<'_>) -> Result<QuerySession, Error> {
    cx.handler.base.engine().session(cx.id(), None)
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    cx.permit(Action::ManageAccess)?;
    let session = current(cx)?;
    let all = session.access_document(&session.stored_rules()?, &users::read(cx)?)?;
    files.put_yaml(GROUPS, &all.groups)?;
    files.put_yaml(GRANTS, &all.grants)?;
    files.put_yaml(POLICIES, &all.policies)?;
    files.put_yaml(MASKS, &all.masks)?;
    files.put_yaml(EXTERNAL, &all.external)
}

/// Returns what the files declare, or `None` if the rules are to be left alone.
fn take(cx: Context<'_>, files: &mut Files) -> Result<Option<AccessDocument>, Error> {
    let groups = cx.declared(files, GROUPS)?;
    let grants = cx.declared(files, GRANTS)?;
    let policies = cx.declared(files, POLICIES)?;
    let masks = cx.declared(files, MASKS)?;
    let external = files.take_yaml(EXTERNAL)?.unwrap_or_default();
    let is_declared = groups.is_some() || grants.is_some() || policies.is_some() || masks.is_some();
    Ok(is_declared.then(|| AccessDocument {
        groups: groups.unwrap_or_default(),
        grants: grants.unwrap_or_default(),
        policies: policies.unwrap_or_default(),
        masks: masks.unwrap_or_default(),
        external,
    }))
}

/// Returns the declared resources of one kind, and the stored ones that are not pruned.
fn merged<T: Clone>(
    cx: Context<'_>,
    kind: &str,
    [declared, stored]: [&BTreeMap<String, T>; 2],
) -> BTreeMap<String, T> {
    cx.declare(kind, Action::ManageAccess, declared.keys());
    let mut all = stored.clone();
    all.retain(|name, _| declared.contains_key(name) || !cx.is_pruned(kind, name));
    all.extend(declared.clone());
    all
}

/// Spares the policies and masks of the Silver tables that no pack will define. Their rows stay, so
/// removing them from the files together with their rules must not reveal them.
fn spare_left_tables(cx: Context<'_>, stored: &AccessDocument) -> Result<(), Error> {
    let [_, _, policies, masks] = KINDS;
    for title in &stored.external {
        let Some(name) = title.strip_prefix("silver.") else { continue };
        let view = cx.handler.base.services().catalog.view();
        let table = view.table_by_name(cx.id(), Layer::Silver, name)?;
        if table.is_some_and(|table| table.rows > 0 || table.files > 0) {
            cx.ownership.spare(policies, title, "its table");
            cx.ownership.spare(masks, title, "its table");
        }
    }
    Ok(())
}

/// Adds the stored rules that the files omit, unless those are pruned.
fn completed(
    cx: Context<'_>,
    declared: &AccessDocument,
    stored: &AccessDocument,
) -> AccessDocument {
    let [groups, grants, policies, masks] = KINDS;
    let mut all = AccessDocument {
        groups: merged(cx, groups, [&declared.groups, &stored.groups]),
        grants: merged(cx, grants, [&declared.grants, &stored.grants]),
        policies: merged(cx, policies, [&declared.policies, &stored.policies]),
        masks: merged(cx, masks, [&declared.masks, &stored.masks]),
        external: &declared.external | &stored.external,
    };
    all.masks.retain(|_, columns| !columns.is_empty());
    // As in `DROP GROUP`, a pruned group loses what an administrator has given it.
    let pruned =
        Vec::from_iter(stored.groups.keys().filter(|name| !all.groups.contains_key(*name)));
    all.grants.retain(|name, _| declared.grants.contains_key(name) || !pruned.contains(&name));
    for (_, group) in all.groups.iter_mut().filter(|(name, _)| !declared.groups.contains_key(*name))
    {
        group.members.retain(|member| !pruned.contains(&member));
    }
    all
}

fn compare<T: Serialize>(
    kind: &'static str,
    [old, new]: [&BTreeMap<String, T>; 2],
    notes: impl Fn(&str) -> Vec<String>,
) -> Result<Vec<Change>, Error> {
    let names = BTreeSet::from_iter(old.keys().chain(new.keys())).into_iter();
    let change =
        |name: &String| Change::of(kind, name, [old.get(name), new.get(name)], notes(name));
    names.filter_map(|name| change(name).transpose()).collect()
}

/// Returns a note for each broken policy of a table that the new rules bind again.
fn repairs(old: &AccessRules, new: &AccessRules, table: &str) -> Vec<String> {
    let is_broken = |rules: &AccessRules, name: &str| {
        let policy = rules.row_security.get(table)?.policies.get(name)?;
        Some(matches!(policy.binding, Some(PolicyBinding::Failed(_))))
    };
    let names =
        new.row_security.get(table).into_iter().flat_map(|security| security.policies.keys());
    names
        .filter(|name| [old, new].map(|rules| is_broken(rules, name)) == [Some(true), Some(false)])
        .map(|name| format!("policy {name} is broken now, and will admit rows again"))
        .collect()
}

fn has_broken_policy(rules: &AccessRules) -> bool {
    let mut policies = rules.row_security.values().flat_map(|table| table.policies.values());
    policies.any(|policy| matches!(policy.binding, Some(PolicyBinding::Failed(_))))
}

/// Returns a warning for each mask that the files do not declare, and that new packs leave behind.
fn kept_masks(
    then: &QuerySession,
    change: &AccessChange,
    declared: Option<&AccessDocument>,
) -> Result<Vec<String>, Error> {
    if change.new.masks == change.old.masks {
        return Ok(Vec::new());
    }
    let old = then.access_document(&change.old, &[])?.masks;
    let mut warnings = Vec::new();
    for (table, columns) in then.access_document(&change.new, &[])?.masks {
        if declared.is_some_and(|declared| declared.masks.contains_key(&table)) {
            continue;
        }
        for column in columns.iter().filter(|c| old.get(&table).is_none_or(|old| !old.contains(*c)))
        {
            warnings.push(format!(
                "the values of {table}.{column} stay masked until {MASKS} lists {table} without it"
            ));
        }
    }
    Ok(warnings)
}

/// Lets pruning recognize the policies and masks that follow a renamed table.
fn note_renames(cx: Context<'_>, definitions: &definitions::Planned) -> Result<(), Error> {
    let plans = definitions.proposal.packs.iter().flat_map(|candidate| &candidate.entities);
    for rename in plans.filter_map(|plan| plan.rename.as_ref()) {
        let table = cx.handler.base.services().catalog.view().table(rename.table)?;
        let [old, new] = [&table.name, &rename.name].map(|name| format!("silver.{name}"));
        let [_, _, policies, masks] = KINDS;
        cx.ownership.rename(policies, &old, &new);
        cx.ownership.rename(masks, &old, &new);
    }
    Ok(())
}

/// The checked changes to the rules.
pub(crate) struct Planned {
    pub change: AccessChange,
    /// The rules to store, unless they only follow the definitions.
    pub stored: Option<RuleChange>,
    pub changes: Vec<Change>,
    pub warnings: Vec<String>,
}

pub(crate) async fn plan(
    cx: Context<'_>,
    files: &mut Files,
    definitions: &definitions::Planned,
    new_users: Vec<User>,
) -> Result<Planned, Error> {
    let now = current(cx)?;
    let old_users = users::read(cx)?;
    let old = now.stored_rules()?;
    let declared = take(cx, files)?;
    let redefines = !definitions.outline.is_empty();
    // Pins end grants, and keep the masks of columns that lose their mark.
    let new = if redefines { definitions.followed_rules(cx)? } else { old.clone() };
    let change = AccessChange { old, new, old_users, new_users };
    let mut planned = Planned { change, stored: None, changes: Vec::new(), warnings: Vec::new() };
    if declared.is_none() && !redefines {
        return Ok(planned);
    }
    let then = definitions.session(cx)?.with_stored_rules(planned.change.new.clone());
    if let Some(declared) = &declared {
        cx.permit(Action::ManageAccess)?;
        note_renames(cx, definitions)?;
        Box::pin(planned.declare(cx, [&now, &then], declared, redefines)).await?;
    }
    planned.warnings.extend(kept_masks(&then, &planned.change, declared.as_ref())?);
    Ok(planned)
}

impl Planned {
    /// Applies the files to the rules that have followed the definitions.
    async fn declare(
        &mut self,
        cx: Context<'_>,
        [now, then]: [&QuerySession; 2],
        declared: &AccessDocument,
        redefines: bool,
    ) -> Result<(), Error> {
        let AccessChange { old, new, old_users, new_users } = &mut self.change;
        let before = now.access_document(old, old_users)?;
        let followed =
            if redefines { then.access_document(new, old_users)? } else { before.clone() };
        spare_left_tables(cx, &followed)?;
        let wanted = completed(cx, declared, &followed);
        let is_same =
            AccessDocument { external: before.external.clone(), ..wanted.clone() } == before;
        if is_same && !redefines && !has_broken_policy(old) {
            return Ok(());
        }
        let mut built = then.declare_access(&wanted, new_users).await?;
        // The document of the new rules has the stored spelling of names and conditions.
        let after = then.access_document(&built.rules, new_users)?;
        let [groups, grants, policies, masks] = KINDS;
        let none = |_: &str| Vec::new();
        let repaired = |table: &str| repairs(old, &built.rules, table);
        self.changes.extend(compare(groups, [&before.groups, &after.groups], none)?);
        self.changes.extend(compare(grants, [&before.grants, &after.grants], none)?);
        self.changes.extend(compare(policies, [&before.policies, &after.policies], repaired)?);
        // A mask outlasts the mark of its pack, so the plan must show that the files end it.
        self.changes.extend(compare(masks, [&followed.masks, &after.masks], none)?);
        if !self.changes.is_empty() {
            self.warnings.extend(built.notices.iter().cloned());
        }
        if built.rules != *new && (redefines || !self.changes.is_empty()) {
            let titles = Vec::from_iter(self.changes.iter().map(Change::title)).join(", ");
            built.action = format!("{} [{titles}]", built.action);
            built.rules.revision = old.revision;
            new.clone_from(&built.rules);
            self.stored = Some(built);
        }
        Ok(())
    }
}
