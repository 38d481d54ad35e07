//! The access rules as a document that names users and columns, and contains no IDs.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::{
    AccessRules, ColumnMask, ColumnName, Grantee, Privilege, Securable, User,
};
use lakewright_proto::Error;
use lakewright_storage::table::evolve::id_of;
use lakewright_storage::table::stored_schema::decode_schema;
use serde::{Deserialize, Serialize};

use super::change::addresses;
use crate::relations::access::masks::entity;
use crate::relations::access::privileges::EVERYONE;
use crate::relations::scope::Scope;
use crate::relations::views::names::key;
use crate::statements::listing;

type ByName = BTreeMap<String, BTreeSet<Privilege>>;

/// The members of a group, apart from those whom the identity provider lists.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GroupDocument {
    /// Email addresses and groups.
    pub members: BTreeSet<String>,
    /// Whether the preset of the group's name grants it the relations of packs pinned later.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub preset: bool,
}

/// The privileges of one grantee.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GrantsDocument {
    /// On the tenant.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub database: BTreeSet<Privilege>,
    /// By schema.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub schemas: ByName,
    /// By `schema.name`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tables: ByName,
    /// By schema, for its present and future relations that `tables` omits.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub other_tables: ByName,
}

/// A row policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PolicyDocument {
    /// The grantees.
    pub to: BTreeSet<String>,
    /// Whether a row must meet it in addition to a permissive policy.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub restrictive: bool,
    /// The SQL condition.
    pub using: String,
}

/// The row security of one table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SecurityDocument {
    /// Whether the policies apply.
    pub enabled: bool,
    /// The policies by name.
    #[serde(default)]
    pub policies: BTreeMap<String, PolicyDocument>,
}

/// All access rules that an administrator chooses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccessDocument {
    /// By name.
    pub groups: BTreeMap<String, GroupDocument>,
    /// By grantee.
    pub grants: BTreeMap<String, GrantsDocument>,
    /// By `schema.table`.
    pub policies: BTreeMap<String, SecurityDocument>,
    /// The masked columns by `schema.table`.
    pub masks: BTreeMap<String, BTreeSet<String>>,
    /// The schemas and relations that have rules but no definition, such as SQL tables. They need
    /// not exist.
    pub external: BTreeSet<String>,
}

/// Returns the name of a grantee in a document.
pub(super) fn name_of(grantee: &Grantee, users: &[User]) -> Option<String> {
    match grantee {
        Grantee::Public => Some(EVERYONE[0].to_owned()),
        Grantee::Group(name) => Some(name.clone()),
        Grantee::User(id) => users.iter().find(|user| user.id == *id).map(|u| u.email.clone()),
    }
}

/// Returns the masks of existing Silver columns, with their names. The others guard copies of
/// dropped columns, which a document cannot name.
pub(super) fn silver_masks<'a>(
    scope: &Scope,
    rules: &'a AccessRules,
) -> Result<Vec<(ColumnName, &'a ColumnMask)>, Error> {
    if rules.masks.is_empty() {
        return Ok(Vec::new());
    }
    // The session of a plan has the tables and columns that the plan creates or renames.
    let mut tables = Vec::from_iter(scope.overrides.values().map(|planned| planned.table.clone()));
    let planned = tables.len();
    tables.extend(scope.catalog.view().tables(scope.tenant)?);
    let mut all = Vec::new();
    for mask in &rules.masks {
        let versions = tables.iter().enumerate().filter(|(_, table)| Some(table.id) == mask.table);
        let mut planned_name = None;
        for (at, table) in versions {
            planned_name = planned_name.or((at < planned).then_some(&table.name));
            let schema = decode_schema(&table.name, &table.schema_ipc)?;
            let field = schema.fields().iter().find(|f| mask.is_on(table.id, f.name(), id_of(f)));
            if let Some(field) = field {
                let address = ("silver", planned_name.unwrap_or(&table.name).as_str());
                all.push((ColumnName::new(address, field.name()), mask));
                break;
            }
        }
    }
    Ok(all)
}

/// Returns the masks of SQL tables and of dropped tables, without those of renamed and dropped columns.
pub(super) fn table_masks(scope: &Scope, rules: &AccessRules) -> Result<Vec<ColumnName>, Error> {
    let views = scope.saved_views()?;
    let tables = scope.catalog.view().tables(scope.tenant)?;
    let is_named = |mask: &&ColumnName| {
        if mask.schema == "silver" {
            return !scope.overrides.contains_key(&mask.table)
                && tables.iter().all(|table| table.buckets == 0 || table.name != mask.table);
        }
        views.has_column(mask) || !views.knows_key(&key(Some(&mask.schema), &mask.table))
    };
    Ok(rules.table_masks.iter().filter(is_named).cloned().collect())
}

/// Returns the schemas and relations that packs and views define.
fn defined(scope: &Scope) -> Result<BTreeSet<String>, Error> {
    let views = scope.saved_views()?;
    let packs = scope.packs()?;
    let mut all = BTreeSet::from_iter(listing::schema_names(scope)?);
    for (schema, name) in addresses(scope)? {
        let is_defined = match schema.as_str() {
            "silver" => packs.iter().any(|pack| entity(pack, &name).is_some()),
            _ => !views.all.get(&key(Some(&schema), &name)).is_some_and(|view| view.is_table()),
        };
        all.extend(is_defined.then(|| format!("{schema}.{name}")));
    }
    Ok(all)
}

/// Describes rules whose grantees are among `users`.
pub(crate) fn describe(
    scope: &Scope,
    rules: &AccessRules,
    users: &[User],
) -> Result<AccessDocument, Error> {
    let names = |all: &BTreeSet<Grantee>| -> BTreeSet<String> {
        all.iter().filter_map(|grantee| name_of(grantee, users)).collect()
    };
    let mut document = AccessDocument::default();
    let mut objects = rules.relations();
    for (name, group) in &rules.groups {
        let exported =
            GroupDocument { members: names(&group.members), preset: group.preset.is_some() };
        document.groups.insert(name.clone(), exported);
    }
    for grant in &rules.grants {
        let overrides_default = matches!(&grant.on, Securable::Table(schema, _)
            if rules.grant(&grant.to, &Securable::NewTables(schema.clone())).is_some());
        let to = name_of(&grant.to, users);
        let Some(to) = to.filter(|_| overrides_default || !grant.privileges.is_empty()) else {
            continue;
        };
        let grants = document.grants.entry(to).or_default();
        let (place, name) = match &grant.on {
            Securable::Database => {
                grants.database.clone_from(&grant.privileges);
                continue;
            }
            Securable::Schema(schema) => (&mut grants.schemas, schema.clone()),
            Securable::NewTables(schema) => (&mut grants.other_tables, schema.clone()),
            Securable::Table(schema, name) => (&mut grants.tables, format!("{schema}.{name}")),
        };
        objects.insert(name.clone());
        place.insert(name, grant.privileges.clone());
    }
    for (table, security) in &rules.row_security {
        let policies = security.policies.iter().map(|(name, policy)| {
            let to = names(&policy.to);
            let using = policy.condition.clone();
            (name.clone(), PolicyDocument { to, restrictive: policy.is_restrictive, using })
        });
        let exported =
            SecurityDocument { enabled: security.is_enabled, policies: policies.collect() };
        if exported.enabled || !exported.policies.is_empty() {
            document.policies.insert(table.clone(), exported);
        }
    }
    let silver = silver_masks(scope, rules)?.into_iter().map(|(name, _)| name);
    for ColumnName { schema, table, column } in silver.chain(table_masks(scope, rules)?) {
        document.masks.entry(format!("{schema}.{table}")).or_default().insert(column);
    }
    objects.extend(document.masks.keys().cloned());
    document.external = &objects - &defined(scope)?;
    Ok(document)
}
