//! Applies statements to a copy of a tenant's access rules.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use lakewright_catalog::command::Revocation;
use lakewright_catalog::keyspace::{KeySpace as _, TenantRules};
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{
    AccessRules, Grant, Grantee, Privilege, Role, RowPolicy, RowSecurity, Securable, User,
    UserGroup, policy_title,
};
use lakewright_metrics::SCHEMA as METRICS;
use lakewright_proto::{Error, ErrorCode, Feature, Layer, invalid, quote, reasons};

use super::statement::{AccessStatement, PolicyEdit, Step, Target, keywords};
use crate::planning::access::binding::{self, unknown_roles};
use crate::planning::metrics;
use crate::planning::planner::Planner;
use crate::relations::access::privileges::{EVERYONE, OTHER_ROLES, is_reserved, is_role};
use crate::relations::access::{Address, Rights, is_open, is_raw};
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::views;
use crate::statements::listing;
use crate::statements::syntax::ViewName;

/// Maximum size of a tenant's rules, which one catalog command carries.
const MAX_RULES_BYTES: usize = 2 << 20;

/// The result of some statements.
pub struct RuleChange {
    /// The new rules.
    pub rules: AccessRules,
    /// The text for the audit log.
    pub action: String,
    /// Likely mistakes.
    pub notices: BTreeSet<String>,
    /// The changes that also apply to deleted tables.
    pub revoked: Vec<Revocation>,
}

pub(super) struct Editor<'a> {
    planner: &'a Planner,
    pub(super) tables: BTreeSet<Address>,
    pub(super) users: Vec<User>,
    pub(super) rules: AccessRules,
    pub(super) notices: BTreeSet<String>,
    pub(super) revoked: Vec<Revocation>,
    /// The policies that a new table has from its predecessor, as `schema.table` and name.
    inherited: BTreeSet<(String, String)>,
}

fn missing(what: &str, name: &str) -> Error {
    Error::new(ErrorCode::NotFound, format!("{what} {name} does not exist"))
}

fn exists(what: &str, name: &str) -> Error {
    Error::new(ErrorCode::AlreadyExists, format!("{what} {name} already exists"))
}

/// Returns a notice for each unknown group. Fails for a new one whose absence may show more rows.
fn check_groups(
    old: &AccessRules,
    new: &AccessRules,
    users: &[User],
) -> Result<Vec<String>, Error> {
    let is_known = |name: &str| match name.contains('@') && !new.groups.contains_key(name) {
        true => users.iter().any(|user| user.is_known_as(name)),
        false => is_role(new, name),
    };
    let mut notices = Vec::new();
    for (table, security) in &new.row_security {
        let stored = old.row_security.get(table);
        for (name, RowPolicy { condition, .. }) in &security.policies {
            let is_old = stored.is_some_and(|security| {
                security.policies.values().any(|p| p.condition == *condition)
            });
            for unknown in unknown_roles(condition, &is_known) {
                let title = policy_title(table, name);
                let group = unknown.name;
                if unknown.may_restrict && !is_old {
                    return Err(missing("group", &group));
                } else if unknown.may_restrict && old.groups.contains_key(&group) {
                    return Err(invalid(format!("{title} names group {group}; change it first")));
                }
                notices.push(format!("{title} names group {group}, which does not exist"));
            }
        }
    }
    Ok(notices)
}

/// Returns the addresses of all relations, including the marts that are not built yet.
pub(super) fn addresses(caller: &Scope) -> Result<BTreeSet<Address>, Error> {
    let scope = caller.unrestricted();
    let mut stored: Vec<_> = caller.marts()?.into_iter().map(|(_, m)| (m.layer, m.name)).collect();
    stored.extend(caller.saved_views()?.all.keys().map(|key| (Layer::Gold, key.clone())));
    for layer in SEARCH {
        stored.extend(scope.names(layer)?.into_iter().map(|name| (layer, name)));
    }
    let definitions = metrics::current_definitions(caller)?;
    let models = definitions.models.iter().map(|m| Ok((METRICS.to_owned(), m.name.clone())));
    stored.iter().map(|(layer, name)| scope.address(*layer, name)).chain(models).collect()
}

/// Returns the tenant's rules after some statements, whose names this session resolves.
///
/// `created` has the `schema.name` of each relation that the same transaction creates. Like a dbt
/// hook, the statements expect it to have no policies, so they can create its inherited ones again.
pub(crate) fn change_access<'a>(
    caller: &'a Planner,
    statements: &'a [AccessStatement],
    created: BTreeSet<String>,
) -> BoxFuture<'a, Result<RuleChange, Error>> {
    Box::pin(async move {
        let catalog = &caller.scope.catalog;
        let tenant = caller.scope.tenant;
        let stored = caller.scope.stored_rules()?;
        let users = users::all(&catalog.view(), tenant)?;
        let inherited = created.iter().flat_map(|table| {
            let names =
                stored.row_security.get(table).into_iter().flat_map(|security| &security.policies);
            names.map(|(name, _)| (table.clone(), name.clone()))
        });
        let mut editor = Editor::new(caller, &stored, users)?;
        editor.inherited.extend(inherited);
        for statement in statements {
            editor.run(&statement.step).await?;
        }
        let action = Vec::from_iter(statements.iter().map(|s| s.summary.as_str())).join("; ");
        editor.finish(&stored, action)
    })
}

/// Qualifies a statement's table names, so that it no longer depends on the search path.
pub(crate) fn qualify_access(
    scope: &Scope,
    statement: &AccessStatement,
) -> Result<AccessStatement, Error> {
    let mut statement = statement.clone();
    let names: &mut [ViewName] = match &mut statement.step {
        Step::Privileges { on: Target::Tables(names), .. } => names.as_mut_slice(),
        Step::RowSecurity { table, .. } | Step::Mask { table, .. } | Step::Policy { table, .. } => {
            std::slice::from_mut(table)
        }
        _ => &mut [],
    };
    for written in names {
        let (schema, name) = resolve_address(scope, written)?;
        *written = ViewName(vec![schema, name]);
    }
    Ok(statement)
}

fn resolve_address(scope: &Scope, written: &ViewName) -> Result<Address, Error> {
    let (schema, name) = written.split(&scope.slug)?;
    let schema = match schema.filter(|schema| *schema != "public").or(scope.listed_schema_of(name)?)
    {
        Some(schema) => schema,
        None if scope.view_named(None, name)?.is_some() => "gold",
        None => scope.locate(&scope.search, name)?.unwrap_or(Layer::Gold).as_str(),
    };
    Ok((schema.to_owned(), name.to_owned()))
}

/// Removes the entries that have no effect.
fn remove_empty(rules: &mut AccessRules) {
    let grants = rules.grants.iter().filter(|grant| !grant.privileges.is_empty());
    let granted: BTreeSet<_> = grants.map(|grant| (grant.to.clone(), grant.on.clone())).collect();
    rules.grants.retain(|grant| match &grant.on {
        Securable::Table(schema, _) if grant.privileges.is_empty() => {
            granted.contains(&(grant.to.clone(), Securable::NewTables(schema.clone())))
        }
        _ => !grant.privileges.is_empty(),
    });
    rules.row_security.retain(|_, security| *security != RowSecurity::default());
    let mut ruled = rules.relations();
    let waiting = rules.table_masks.iter().filter(|mask| mask.schema == "silver");
    ruled.extend(waiting.map(|mask| format!("silver.{}", mask.table)));
    rules.vacated.retain(|table, _| ruled.contains(table));
}

impl<'a> Editor<'a> {
    pub(super) fn new(
        planner: &'a Planner,
        old: &AccessRules,
        users: Vec<User>,
    ) -> Result<Self, Error> {
        let tables = addresses(&planner.scope)?;
        let rules = old.clone();
        let (notices, revoked, inherited) = Default::default();
        Ok(Self { planner, tables, users, rules, notices, revoked, inherited })
    }

    pub(super) fn finish(self, stored: &AccessRules, action: String) -> Result<RuleChange, Error> {
        let Editor { mut rules, mut notices, users, revoked, .. } = self;
        remove_empty(&mut rules);
        notices.extend(void_policies(stored, &rules));
        notices.extend(check_groups(stored, &rules, &users)?);
        if TenantRules::encode(&rules)?.len() > MAX_RULES_BYTES {
            let message = format!(
                "a tenant's access rules are limited to {MAX_RULES_BYTES} bytes; grant to groups"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        for (table, _) in rules.row_security.iter().filter(|(_, security)| !security.is_enabled) {
            notices.insert(format!("the policies of {table} have no effect until ALTER TABLE {table} ENABLE ROW LEVEL SECURITY"));
        }
        Ok(RuleChange { rules, action, notices, revoked })
    }

    pub(super) async fn run(&mut self, step: &Step) -> Result<(), Error> {
        match step {
            Step::CreateGroup { name, members } => {
                // Its policies must apply to the provider's members before they sign in again.
                let scope = &self.planner.scope;
                let provided = users::in_provider_group(&scope.catalog.view(), scope.tenant, name)?;
                let group = UserGroup { provided, ..UserGroup::default() };
                // Some providers name groups by an address.
                let is_free = name.contains('@') && !self.users.iter().any(|u| u.is_known_as(name));
                if name.is_empty() || is_reserved(name) && !is_free {
                    return Err(invalid(format!(
                        "the name {name:?} is reserved for a role or user"
                    )));
                } else if self.rules.groups.insert(name.clone(), group).is_some() {
                    return Err(exists("group", name));
                }
                self.set_members(true, name, members)?;
            }
            Step::DropGroups { names, if_exists } => {
                for name in names {
                    // Dropping a restrictive policy with its group would show more rows.
                    let group = Grantee::Group(name.clone());
                    let mut tables = self.rules.row_security.iter();
                    if let Some((table, _)) = tables.find(|(_, security)| {
                        security.policies.values().any(|p| p.to.contains(&group))
                    }) {
                        return Err(invalid(format!(
                            "a policy of {table} names group {name}; change it first"
                        )));
                    } else if self.rules.groups.remove(name).is_none() && !if_exists {
                        return Err(missing("group", name));
                    }
                    self.rules.forget(&group);
                    self.revoked.push(Revocation::Group(group));
                }
            }
            Step::Members { adds, groups, members } => {
                groups.iter().try_for_each(|group| self.set_members(*adds, group, members))?;
            }
            Step::Privileges { adds, privileges, on, to } => {
                self.set_privileges(*adds, privileges, on, to)?
            }
            Step::RowSecurity { table, is_enabled } => {
                let table = self.stored_table(table)?;
                self.security(&table).is_enabled = *is_enabled;
            }
            Step::Mask { table, column, is_masked } => {
                let table = self.table(table)?;
                self.planner.scope.set_mask(&mut self.rules, &table, column, *is_masked)?;
            }
            Step::Policy { table, name, edit } => {
                Box::pin(self.edit_policy(table, name, edit)).await?
            }
        }
        Ok(())
    }

    pub(super) fn grantees(&mut self, names: &[String]) -> Result<BTreeSet<Grantee>, Error> {
        let mut all = BTreeSet::new();
        for name in names {
            all.insert(if EVERYONE.contains(&name.as_str()) {
                Grantee::Public
            } else if self.rules.groups.contains_key(name) {
                Grantee::Group(name.clone())
            } else if OTHER_ROLES.contains(&name.as_str()) {
                return Err(invalid(format!("grants and policies apply only to viewers, not to the role {name}")));
            } else {
                let user = self.users.iter().filter(|user| user.is_known_as(name));
                let user = user.max_by_key(|user| user.email == *name);
                let user = user.ok_or_else(|| missing("group or user", name))?;
                if user.roles.iter().any(|role| matches!(role, Role::Analyst | Role::Engineer)) {
                    self.notices.insert(format!("{name} is an analyst or engineer, and reads all data regardless of the rules"));
                }
                Grantee::User(user.id)
            });
        }
        Ok(all)
    }

    pub(super) fn set_members(
        &mut self,
        adds: bool,
        name: &str,
        members: &[String],
    ) -> Result<(), Error> {
        let members = self.grantees(members)?;
        if adds && !self.rules.memberships(&Grantee::Group(name.to_owned())).is_disjoint(&members) {
            return Err(invalid(format!("group {name} cannot contain PUBLIC or itself")));
        }
        let group = self.rules.groups.get_mut(name).ok_or_else(|| missing("group", name))?;
        if adds {
            group.members.extend(members);
        } else {
            group.members.retain(|member| !members.contains(member));
            group.provided.retain(|id| !members.contains(&Grantee::User(*id)));
        }
        Ok(())
    }

    /// Resolves a name, which may also be that of a dropped view whose rules remain.
    pub(super) fn table(&self, written: &ViewName) -> Result<Address, Error> {
        let address = resolve_address(&self.planner.scope, written)?;
        let schema = address.0.as_str();
        let name = address.1.as_str();
        let shown = format!("{schema}.{name}");
        let object = Securable::Table(schema.into(), name.into());
        let is_known = self.tables.contains(&address)
            || self.rules.row_security.contains_key(&shown)
            || !self.rules.masks_on((schema, name)).is_empty()
            || self.rules.grants.iter().any(|grant| grant.on == object);
        let base = views::base(name);
        match is_known {
            _ if is_open(schema, name) => {
                Err(invalid(format!("roles alone decide who reads {shown}")))
            }
            true if is_raw(schema, name) => Err(self.raw(&shown)),
            true => Ok(address),
            false if base != name => Err(invalid(format!("{name} follows the rules of {base}"))),
            false => {
                Err(missing("relation", &written.0.join("."))
                    .because(reasons::UNDEFINED_TABLE, &[]))
            }
        }
    }

    fn raw(&self, name: &str) -> Error {
        invalid(format!(
            "{name} is raw data; use RAW ON DATABASE {}",
            quote::identifier(&self.planner.scope.slug)
        ))
    }

    pub(super) fn stored_table(&self, written: &ViewName) -> Result<Address, Error> {
        let (schema, name) = self.table(written)?;
        let view = self.planner.scope.view_named(Some(schema.as_str()), &name)?;
        let is_view = schema == METRICS || view.is_some_and(|(_, view)| !view.stores_rows());
        if is_view && !self.rules.row_security.contains_key(&format!("{schema}.{name}")) {
            return Err(invalid(format!(
                "{schema}.{name} is not a table; it applies the policies of the tables that it reads"
            )));
        }
        Ok((schema, name))
    }

    fn security(&mut self, (schema, name): &Address) -> &mut RowSecurity {
        self.rules.row_security.entry(format!("{schema}.{name}")).or_default()
    }

    /// Returns the tables of some schemas, including dropped ones that still have grants.
    fn tables_in(&self, schemas: &[String]) -> Result<BTreeSet<Securable>, Error> {
        let schema_names = listing::schema_names(&self.planner.scope)?;
        let is_known = |name: &String| {
            schema_names.contains(name)
                || self.rules.grants.iter().any(|grant| match &grant.on {
                    Securable::Database => false,
                    Securable::Schema(schema)
                    | Securable::NewTables(schema)
                    | Securable::Table(schema, _) => schema == name,
                })
        };
        if let Some(name) = schemas.iter().find(|name| !is_known(name)) {
            return Err(missing("schema", name));
        }
        let tables = self.tables.iter().filter(|(s, name)| !is_raw(s, name) && !is_open(s, name));
        let tables = tables.map(|(schema, name)| Securable::Table(schema.clone(), name.clone()));
        let all = tables.chain(self.rules.grants.iter().map(|grant| grant.on.clone()));
        Ok(all
            .filter(|on| matches!(on, Securable::Table(schema, _) if schemas.contains(schema)))
            .collect())
    }

    fn set_privileges(
        &mut self,
        adds: bool,
        listed: &[Privilege],
        on: &Target,
        to: &[String],
    ) -> Result<(), Error> {
        use Privilege::{
            BypassRls, Close, Compare, Files, Load, Raw, Select, Totals, Trace, Unmask, Usage,
        };
        let possible: &[Privilege] = match on {
            Target::Database(_) => &[Raw],
            Target::Schemas(_) => &[Usage, Files],
            _ => &[Select, Totals, Unmask, BypassRls, Compare, Trace, Close, Load],
        };
        // The privileges that lift masks and policies must be named.
        let mut privileges = if listed.is_empty() { possible } else { listed }.to_vec();
        privileges
            .retain(|privilege| !adds || !listed.is_empty() || matches!(privilege, Select | Usage));
        if privileges.is_empty() || privileges.iter().any(|privilege| !possible.contains(privilege))
        {
            return Err(invalid(format!(
                "the privileges of this kind of object are {}",
                keywords(possible)
            )));
        }
        let grantees = self.grantees(to)?;
        let objects: BTreeSet<Securable> = match on {
            Target::Database(name) if *name == self.planner.scope.slug => {
                [Securable::Database].into()
            }
            Target::Database(name) => return Err(missing("database", name)),
            Target::AllTables(all) | Target::NewTables(all)
                if all.iter().any(|schema| schema == "bronze") =>
            {
                return Err(self.raw("bronze"));
            }
            Target::AllTables(schemas) => self.tables_in(schemas)?,
            Target::Schemas(schemas) => {
                self.tables_in(schemas)?;
                schemas.iter().cloned().map(Securable::Schema).collect()
            }
            Target::NewTables(schemas) => {
                // Existing tables keep their privileges.
                for table in self.tables_in(schemas)? {
                    for grantee in &grantees {
                        self.rules.entry(grantee, &table);
                    }
                }
                schemas.iter().cloned().map(Securable::NewTables).collect()
            }
            Target::Tables(names) => {
                let tables =
                    names.iter().map(|name| self.table(name).map(|t| Securable::Table(t.0, t.1)));
                tables.collect::<Result<_, _>>()?
            }
        };
        let is_model = |on: &Securable| matches!(on, Securable::Table(of, _) | Securable::NewTables(of) if of == METRICS);
        if adds && privileges.contains(&Totals) && !objects.iter().all(is_model) {
            return Err(invalid("TOTALS applies only to metric models"));
        }
        let takes_loads = |on: &Securable| match on {
            Securable::Table(of, name) => of == "silver" || of == "system" && name == "rates",
            Securable::NewTables(of) => of == "silver",
            _ => false,
        };
        if adds && privileges.contains(&Load) && !objects.iter().all(takes_loads) {
            return Err(invalid("LOAD applies only to Silver tables and system.rates"));
        }
        if privileges.contains(&Load) && !self.planner.scope.catalog.supports(Feature::Version2)? {
            // `REVOKE ALL` must work during an upgrade, when nobody has the privilege yet.
            privileges.retain(|privilege| *privilege != Load);
            if adds {
                self.planner.scope.catalog.require(Feature::Version2)?;
            }
        }
        for grantee in &grantees {
            if let (Target::AllTables(schemas), false) = (on, adds) {
                self.revoked.extend(schemas.iter().map(|schema| {
                    Revocation::InSchema(Grant {
                        to: grantee.clone(),
                        on: Securable::Schema(schema.clone()),
                        privileges: privileges.iter().copied().collect(),
                    })
                }));
            }
            for object in &objects {
                let granted = self.rules.entry(grantee, object);
                match adds {
                    true => granted.extend(&privileges),
                    false => granted.retain(|privilege| !privileges.contains(privilege)),
                }
            }
        }
        Ok(())
    }

    async fn edit_policy(
        &mut self,
        table: &ViewName,
        name: &str,
        edit: &PolicyEdit,
    ) -> Result<(), Error> {
        let table = self.stored_table(table)?;
        let is_own = !self.inherited.remove(&(format!("{}.{}", table.0, table.1), name.to_owned()));
        let (name, mut policy) = match (edit, self.security(&table).policies.remove(name)) {
            (PolicyEdit::Create { .. }, Some(_)) if is_own => return Err(exists("policy", name)),
            (PolicyEdit::Create { is_restrictive, to, condition }, _) => {
                let to = self.grantees(to)?;
                let condition = condition.clone();
                (name, RowPolicy { to, is_restrictive: *is_restrictive, condition, binding: None })
            }
            (PolicyEdit::Drop { .. }, Some(_)) | (PolicyEdit::Drop { if_exists: true }, None) => {
                return Ok(());
            }
            (_, None) => return Err(missing("policy", name)),
            (PolicyEdit::Rename(new), Some(old)) => (new.as_str(), old),
            (PolicyEdit::Alter { to, condition }, Some(old)) => {
                let to = to.as_ref().map_or(Ok(old.to), |to| self.grantees(to))?;
                let condition = condition.clone().unwrap_or(old.condition);
                (name, RowPolicy { to, condition, ..old })
            }
        };
        // Other edits keep the binding, because the names may have another meaning by now.
        if matches!(edit, PolicyEdit::Create { .. } | PolicyEdit::Alter { condition: Some(_), .. })
        {
            policy = binding::bind_policy(self.planner, &table, policy).await?;
        }
        match self.security(&table).policies.insert(name.to_owned(), policy) {
            Some(_) => Err(exists("policy", name)),
            None => Ok(()),
        }
    }
}

/// Returns a notice for each new policy that names a grantee who reads all rows anyway.
pub(super) fn void_policies(old: &AccessRules, new: &AccessRules) -> Vec<String> {
    let shared = Arc::new(new.clone());
    let mut notices = Vec::new();
    for (table, security) in new.row_security.iter().filter(|(_, security)| security.is_enabled) {
        let (schema, relation) = table.split_once('.').unwrap_or_default();
        let reads_all =
            |to: &Grantee| Rights::of(Arc::clone(&shared), to).policies(schema, relation).is_none();
        for (name, policy) in &security.policies {
            let earlier =
                old.row_security.get(table).and_then(|security| security.policies.get(name));
            let is_new = earlier != Some(policy) && !policy.condition.eq_ignore_ascii_case("true");
            if is_new && policy.to.iter().any(reads_all) {
                notices.push(format!(
                    "{} does not limit those to whom BYPASSRLS or another policy gives all rows",
                    policy_title(table, name)
                ));
            }
        }
    }
    notices
}
