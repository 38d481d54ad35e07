//! Row security and grants in the catalog.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Users;
use lakewright_catalog::records::{AccessRules, Grantee, Privilege, RowPolicy, Securable};
use lakewright_storage::error::Result;

use super::OWNER;
use crate::planning::client::relations::{Relation, is_dump, oid_of};
use crate::planning::client::table::{Metadata, SparseRow};
use crate::relations::scope::Scope;
use crate::relations::system::cells::{Cell, number, text};
use crate::relations::views;

/// Returns whether a relation has row security. Its changes and earlier days share it.
pub(super) fn is_enabled(rules: &AccessRules, r: &Relation) -> Cell {
    let security_of = |name: &str| rules.row_security.get(&format!("{}.{name}", r.schema));
    Cell::Flag(
        security_of(&r.name)
            .or_else(|| security_of(views::base(&r.name)))
            .is_some_and(|security| security.is_enabled),
    )
}

/// Only administrators see policies, because they name users and can quote values. A dump has none,
/// because it has no roles and must load into PostgreSQL.
fn visible_rules(scope: &Scope) -> Result<Arc<AccessRules>> {
    match scope.hidden.contains(&"users") || is_dump(scope) {
        true => Ok(Arc::default()),
        false => scope.resources.access_rules(scope.tenant),
    }
}

fn name_of(scope: &Scope, grantee: &Grantee) -> Result<Option<String>> {
    Ok(match grantee {
        Grantee::Public => Some("PUBLIC".to_owned()),
        Grantee::Group(name) => Some(name.clone()),
        Grantee::User(id) => {
            scope.catalog.view().get::<Users>(&(scope.tenant, *id))?.map(|user| user.email)
        }
    })
}

/// Returns the grantees of `SELECT` by schema and relation.
pub(in crate::planning::client) fn readers(
    scope: &Scope,
) -> Result<BTreeMap<(String, String), Vec<String>>> {
    let rules = visible_rules(scope)?;
    let mut all = BTreeMap::<_, Vec<String>>::new();
    for grant in rules.grants.iter().filter(|grant| grant.privileges.contains(&Privilege::Select)) {
        if let Securable::Table(schema, name) = &grant.on {
            all.entry((schema.clone(), name.clone()))
                .or_default()
                .extend(name_of(scope, &grant.to)?);
        }
    }
    Ok(all)
}

/// Returns the names of a policy's roles by OID.
fn roles_of(scope: &Scope, policy: &RowPolicy) -> Result<BTreeMap<i64, String>> {
    let mut roles = BTreeMap::new();
    for to in &policy.to {
        if *to == Grantee::Public {
            return Ok([(0, "public".to_owned())].into());
        }
        let name = name_of(scope, to)?;
        roles.extend(name.map(|name| match name == scope.session_settings.user {
            true => (OWNER, name),
            false => (oid_of("pg_roles", &name), name),
        }));
    }
    Ok(roles)
}

/// Returns the groups and other users that `pg_policy` refers to, by OID.
pub(in crate::planning::client) fn roles(scope: &Scope) -> Result<BTreeMap<i64, String>> {
    let rules = visible_rules(scope)?;
    let mut all = BTreeMap::new();
    for policy in rules.row_security.values().flat_map(|security| security.policies.values()) {
        all.extend(roles_of(scope, policy)?.into_iter().filter(|(oid, _)| *oid > OWNER));
    }
    Ok(all)
}

/// Returns the rows of `pg_policy`.
pub(super) fn records(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let rules = visible_rules(metadata.scope)?;
    let mut out = Vec::new();
    for r in &metadata.relations {
        let table = format!("{}.{}", r.schema, r.name);
        for (name, policy) in
            rules.row_security.get(&table).into_iter().flat_map(|security| &security.policies)
        {
            out.push(vec![
                ("oid", number(oid_of(&table, name))),
                ("polname", text(name)),
                ("polrelid", number(r.oid)),
                ("polcmd", text("r")),
                ("polpermissive", Cell::Flag(!policy.is_restrictive)),
                (
                    "polroles",
                    Cell::Numbers(roles_of(metadata.scope, policy)?.into_keys().collect()),
                ),
                ("polqual", text(&policy.condition)),
            ]);
        }
    }
    Ok(out)
}

/// Returns the rows of `pg_policies`.
pub(super) fn rows(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let rules = visible_rules(metadata.scope)?;
    let mut out = Vec::new();
    for (table, security) in &rules.row_security {
        let (schema, table) = table.split_once('.').unwrap_or_default();
        for (name, policy) in &security.policies {
            let mut roles = Vec::from_iter(roles_of(metadata.scope, policy)?.into_values());
            roles.sort();
            out.push(vec![
                ("schemaname", text(schema)),
                ("tablename", text(table)),
                ("policyname", text(name)),
                (
                    "permissive",
                    text(if policy.is_restrictive { "RESTRICTIVE" } else { "PERMISSIVE" }),
                ),
                ("roles", Cell::Texts(roles)),
                ("cmd", text("SELECT")),
                ("qual", text(&policy.condition)),
            ]);
        }
    }
    Ok(out)
}
