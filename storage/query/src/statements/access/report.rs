//! Describes the rules, and their effect on a user or a query.

use std::collections::BTreeMap;

use futures::future::BoxFuture;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{TenantRules, Users};
use lakewright_catalog::records::{Grant, Grantee, Privilege, Securable};
use lakewright_proto::{Error, ErrorCode, quote};

use super::statement::keywords;
use super::{change, duties};
use crate::planning::access::applied::{self, TableAccess, kind};
use crate::planning::access::guarded;
use crate::planning::marts::columns::{self, Role};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::access::{Rights, is_open, is_raw};
use crate::relations::passport::Passport;
use crate::relations::scope::Scope;

fn name(name: &str) -> String {
    match name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '_'))
    {
        true => name.to_owned(),
        false => quote::identifier(name),
    }
}

fn grantee(scope: &Scope, grantee: &Grantee) -> Result<String, Error> {
    Ok(match grantee {
        Grantee::Public => "PUBLIC".to_owned(),
        Grantee::Group(group) => name(group),
        Grantee::User(id) => {
            let user = scope.catalog.view().get::<Users>(&(scope.tenant, *id))?;
            name(&user.map_or_else(|| id.to_string(), |user| user.email))
        }
    })
}

fn grant_statement(scope: &Scope, grant: &Grant) -> Result<String, Error> {
    let what = keywords(&Vec::from_iter(grant.privileges.iter().copied()));
    let start = match &grant.on {
        Securable::Database => format!("GRANT {what} ON DATABASE {}", name(&scope.slug)),
        Securable::Schema(schema) => format!("GRANT {what} ON SCHEMA {}", name(schema)),
        Securable::NewTables(schema) => {
            format!("ALTER DEFAULT PRIVILEGES IN SCHEMA {} GRANT {what} ON TABLES", name(schema))
        }
        Securable::Table(schema, table) => {
            format!("GRANT {what} ON {}.{}", name(schema), name(table))
        }
    };
    Ok(format!("{start} TO {}", self::grantee(scope, &grant.to)?))
}

/// Returns the tenant's rules as statements.
pub(crate) fn access_rules(scope: &Scope) -> Result<Vec<String>, Error> {
    let mut rules = scope.catalog.view().get::<TenantRules>(&scope.tenant)?.unwrap_or_default();
    let mut all = Vec::from_iter(rules.groups.keys().map(|g| format!("CREATE GROUP {}", name(g))));
    for (group, definition) in &rules.groups {
        for member in &definition.members {
            all.push(format!("GRANT {} TO {}", name(group), self::grantee(scope, member)?));
        }
        for id in &definition.provided {
            let user = self::grantee(scope, &Grantee::User(*id))?;
            all.push(format!("-- The identity provider lists {user} in {}", name(group)));
        }
    }
    // List the grants that tables received by default.
    let tables = change::addresses(scope)?;
    for Grant { to, on, .. } in rules.grants.clone() {
        let Securable::NewTables(schema) = on else { continue };
        for (_, table) in
            tables.iter().filter(|(s, t)| *s == schema && !is_raw(s, t) && !is_open(s, t))
        {
            rules.entry(&to, &Securable::Table(schema.clone(), table.clone()));
        }
    }
    for grant in rules.grants.iter().filter(|grant| !grant.privileges.is_empty()) {
        all.push(grant_statement(scope, grant)?);
    }
    all.extend(scope.mask_statements(&rules)?);
    let views = scope.saved_views()?;
    for mask in &rules.table_masks {
        let [schema, table, column] =
            [&mask.schema, &mask.table, &mask.column].map(|part| name(part));
        all.push(match views.has_column(mask) {
            true => format!("ALTER TABLE {schema}.{table} ALTER COLUMN {column} SET MASK"),
            false if mask.schema == "silver" => {
                format!("-- Column {schema}.{table}.{column} will be masked when it exists again")
            }
            false => format!("-- Copies of the former column {schema}.{table}.{column} are masked"),
        });
    }
    for (table, security) in &rules.row_security {
        let table = Vec::from_iter(table.splitn(2, '.').map(name)).join(".");
        all.extend(
            security.is_enabled.then(|| format!("ALTER TABLE {table} ENABLE ROW LEVEL SECURITY")),
        );
        for (title, policy) in &security.policies {
            let to: Result<Vec<_>, _> =
                policy.to.iter().map(|to| self::grantee(scope, to)).collect();
            let title = name(title);
            let to = to?.join(", ");
            let condition = &policy.condition;
            all.push(format!(
                "CREATE POLICY {title} ON {table}{} TO {to} USING ({condition})",
                kind(policy)
            ));
        }
    }
    Ok(all)
}

/// Returns the grants of raw data and files that a user has.
pub(crate) fn special_grants(scope: &Scope, rights: &Rights) -> Result<Vec<String>, Error> {
    let grants = rights.rules.grants.iter().filter(|grant| {
        rights.grantees.contains(&grant.to)
            && grant
                .privileges
                .iter()
                .any(|privilege| matches!(privilege, Privilege::Raw | Privilege::Files))
    });
    grants.map(|grant| grant_statement(scope, grant)).collect()
}

/// Lists what the session can read, by planning a query of each relation. `with_others` adds the
/// relations that no grant covers.
pub(crate) fn table_access(
    planner: &Planner,
    with_others: bool,
) -> BoxFuture<'_, Result<Vec<TableAccess>, Error>> {
    Box::pin(async move {
        let mut all = Vec::new();
        for (schema, table) in change::addresses(&planner.scope)? {
            let mut access =
                TableAccess { table: format!("{schema}.{table}"), ..TableAccess::default() };
            if let Some(rights) =
                planner.scope.access.rights.as_ref().filter(|_| !is_open(&schema, &table))
            {
                let on = match is_raw(&schema, &table) {
                    true => Securable::Database,
                    false => Securable::Table(schema.clone(), table.clone()),
                };
                for to in &rights.grantees {
                    let grant = rights.rules.grant(to, &on).filter(|g| !g.privileges.is_empty());
                    if let (Some(grant), Grantee::User(_)) = (grant, to) {
                        access.user_privileges.extend(
                            grant.privileges.iter().map(|privilege| keywords(&[*privilege])),
                        );
                    }
                    access
                        .grants
                        .extend(grant.map(|g| grant_statement(&planner.scope, g)).transpose()?);
                }
                if access.grants.is_empty() {
                    access.refusal = Some("not granted".to_owned());
                    all.extend(with_others.then_some(access));
                    continue;
                }
                let sql = format!(
                    "SELECT * FROM {}.{}",
                    quote::identifier(&schema),
                    quote::identifier(&table)
                );
                let mut planned = planner.plan(&sql).await;
                if let Some(e) = planned.as_ref().err().filter(|_| schema == "metrics") {
                    // The model's other metrics may be readable.
                    access.masked.insert("some metrics".to_owned(), e.message.clone());
                    planned = planner.plan(&sql.replacen('*', "known_at", 1)).await;
                }
                match planned {
                    Ok(planned) => applied::add_protections(planner, &planned, &mut access)?,
                    Err(e)
                        if matches!(
                            e.code,
                            ErrorCode::PermissionDenied | ErrorCode::InvalidArgument
                        ) =>
                    {
                        access.refusal = Some(e.message)
                    }
                    Err(e) => return Err(e),
                }
            }
            all.push(access);
        }
        Ok(all)
    })
}

/// Adds what a viewer must know of a result: its masks, which also affect its figures, and
/// whether they can trace it.
pub(crate) async fn add_limits(
    planner: &Planner,
    planned: &Planned,
    to: &mut Passport,
) -> Result<(), Error> {
    to.is_traceable = duties::is_traceable(planner, planned)?;
    let columns = applied::masked_in(planner, planned)?;
    // The greatest role in which each column makes a result null.
    let mut stored = BTreeMap::new();
    guarded::visit_guarded(planner, planned, &mut |table, _| {
        let masked = table.protection.masked.keys().filter(|_| !columns.is_empty());
        let withheld =
            table.protection.withheld.iter().map(|column| (column, Role::Transformation));
        for (column, role) in withheld.chain(masked.map(|column| (column, Role::Aggregation))) {
            stored.insert((table.name.clone(), column.clone()), role);
        }
    })?;
    if stored.is_empty() {
        return Ok(());
    }
    // Running the query reports any error.
    for (name, origins) in
        columns::column_lineage(planner, planned).await.unwrap_or_default().columns
    {
        if origins.into_iter().any(|of| Some(&of.role) <= stored.get(&(of.table, of.column))) {
            to.masked.push(name);
        }
    }
    let columns = if columns.is_empty() { to.masked.join(", ") } else { columns };
    if !columns.is_empty() {
        to.notices.push(format!("these columns are masked, and read as null: {columns}"));
    }
    Ok(())
}
