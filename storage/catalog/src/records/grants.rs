//! A tenant's groups, grants and row policies.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::UserId;
use serde::{Deserialize, Serialize};

use super::{ColumnMask, ColumnName, FormerHolder};

/// The users to whom a grant or policy applies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Grantee {
    /// All viewers.
    Public,
    /// The members of a group.
    Group(String),
    /// One user.
    User(UserId),
}

/// What a grant allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Privilege {
    /// Using the tables of a schema.
    Usage,
    /// Reading a table.
    Select,
    /// Reading the PII in a table.
    Unmask,
    /// Reading a table regardless of its row policies and those of its inputs.
    BypassRls,
    /// Reading the files of a schema.
    Files,
    /// Reading raw data.
    Raw,
    /// Comparing a model's metrics between periods.
    Compare,
    /// Listing the rows behind a relation's values, or the source records of a Silver table.
    Trace,
    /// Storing and reading a model's figures in closed months.
    Close,
    /// Reading a model without the dimensions that identify its rows.
    Totals,
    /// Loading files into a Silver table, or changing the exchange rates.
    Load,
}

/// What a grant applies to. The grants of a relation move with it when its name changes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Securable {
    /// The tenant.
    Database,
    /// A schema.
    Schema(String),
    /// The tables of a schema for which the grantee has no entry.
    NewTables(String),
    /// A table, view or metric model, by schema and name.
    Table(String, String),
}

/// One grantee's privileges on one object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// The grantee.
    pub to: Grantee,
    /// The object.
    pub on: Securable,
    /// Empty if the entry only overrides [`Securable::NewTables`].
    pub privileges: BTreeSet<Privilege>,
}

/// The members of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserGroup {
    /// The users and groups that an administrator added.
    pub members: BTreeSet<Grantee>,
    /// The users whom the identity provider listed at their last sign-in.
    pub provided: BTreeSet<UserId>,
    /// If the group follows the preset of its name, the relations that it has been granted once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preset: Option<BTreeSet<String>>,
}

/// A condition on the rows that users can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowPolicy {
    /// The users.
    pub to: BTreeSet<Grantee>,
    /// A row must meet all restrictive policies, and one of the others.
    pub is_restrictive: bool,
    /// The SQL condition.
    pub condition: String,
    /// `None` until a policy of an earlier release has been bound.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub binding: Option<PolicyBinding>,
}

impl RowPolicy {
    /// Returns what the condition's names are bound to.
    pub fn bound(&self) -> Option<&BoundNames> {
        let Some(PolicyBinding::Bound(names)) = &self.binding else { return None };
        Some(names)
    }
}

/// Alert kind: a row policy admits no row.
pub const POLICY_BROKEN: &str = "policy_broken";
/// Alert kind: that policy has been repaired or dropped.
pub const POLICY_RESTORED: &str = "policy_restored";

/// Names a policy of `schema.table` in messages and alerts.
pub fn policy_title(table: &str, name: &str) -> String {
    format!("policy {name} of {table}")
}

/// The outcome of resolving the names in a policy's condition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PolicyBinding {
    /// The policy applies while its names keep this meaning.
    Bound(BoundNames),
    /// The cause. The policy admits no row until its condition is set again.
    Failed(String),
}

/// What a condition reads. Relations are named, because dbt replaces them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoundNames {
    /// The protected table.
    pub own: BoundRelation,
    /// Whether the condition uses that table's name.
    pub names_table: bool,
    /// The relations of its subqueries, by `schema.name`.
    pub reads: BTreeMap<String, BoundRelation>,
    /// Whether a null in one of the columns can only hide rows.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_strict: bool,
}

/// What a condition needs of one relation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoundRelation {
    /// The columns that it names, with their types where those matter.
    pub columns: BTreeMap<String, Option<TypeClass>>,
    /// All columns in order, if it uses some without naming them.
    pub listed: Vec<(String, Option<TypeClass>)>,
    /// The owner, if the relation is a view that its owner can change.
    pub owner: Option<UserId>,
}

/// Types whose values compare alike.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TypeClass {
    /// Booleans.
    Boolean,
    /// Integers, decimals and floats.
    Number,
    /// Strings.
    Text,
    /// Dates and timestamps.
    Time,
}

/// The row policies of a table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowSecurity {
    /// Whether the policies apply.
    pub is_enabled: bool,
    /// The policies by name.
    pub policies: BTreeMap<String, RowPolicy>,
}

/// The rules that determine what a tenant's viewers can read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessRules {
    /// Counts the changes.
    pub revision: u64,
    /// The groups by name.
    pub groups: BTreeMap<String, UserGroup>,
    /// Ordered by grantee and object.
    pub grants: Vec<Grant>,
    /// The policies by `schema.table`.
    pub row_security: BTreeMap<String, RowSecurity>,
    /// The masks that apply besides those of the pinned packs.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub masks: BTreeSet<ColumnMask>,
    /// The masked columns of SQL tables, and of dropped Silver tables until others take their names.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub table_masks: BTreeSet<ColumnName>,
    /// The last holder of each `schema.name` whose rules await a successor.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub vacated: BTreeMap<String, FormerHolder>,
}

impl AccessRules {
    /// Returns whether a group follows a preset.
    pub fn has_presets(&self) -> bool {
        self.groups.values().any(|group| group.preset.is_some())
    }

    /// Returns the titles of the bound policies that match, given their table and their names.
    pub fn policies_where(&self, matches: impl Fn(&str, &BoundNames) -> bool) -> Vec<String> {
        let mut titles = Vec::new();
        for (table, security) in &self.row_security {
            for (name, policy) in &security.policies {
                if policy.bound().is_some_and(|names| matches(table, names)) {
                    titles.push(policy_title(table, name));
                }
            }
        }
        titles
    }

    fn position(&self, to: &Grantee, on: &Securable) -> Result<usize, usize> {
        self.grants.binary_search_by(|grant| (&grant.to, &grant.on).cmp(&(to, on)))
    }

    /// Returns the entry that determines a grantee's own privileges on an object.
    pub fn grant(&self, to: &Grantee, on: &Securable) -> Option<&Grant> {
        match (self.position(to, on), on) {
            (Ok(at), _) => self.grants.get(at),
            (Err(_), Securable::Table(schema, _)) => {
                self.grant(to, &Securable::NewTables(schema.clone()))
            }
            (Err(_), _) => None,
        }
    }

    /// Returns those privileges, in an entry of their own.
    pub fn entry(&mut self, to: &Grantee, on: &Securable) -> &mut BTreeSet<Privilege> {
        let at = self.position(to, on).unwrap_or_else(|at| {
            let privileges = self.grant(to, on).map(|g| g.privileges.clone()).unwrap_or_default();
            self.grants.insert(at, Grant { to: to.clone(), on: on.clone(), privileges });
            at
        });
        &mut self.grants[at].privileges
    }

    /// Returns a grantee with all the grantees that include it.
    pub fn memberships(&self, of: &Grantee) -> BTreeSet<Grantee> {
        let mut all = BTreeSet::from([Grantee::Public]);
        let mut pending = vec![of.clone()];
        while let Some(next) = pending.pop() {
            if all.insert(next.clone()) {
                let groups = self.groups.iter().filter(|(_, group)| {
                    group.members.contains(&next)
                        || matches!(&next, Grantee::User(id) if group.provided.contains(id))
                });
                pending.extend(groups.map(|(name, _)| Grantee::Group(name.clone())));
            }
        }
        all
    }

    /// Removes every mention of a grantee.
    pub fn forget(&mut self, gone: &Grantee) {
        self.grants.retain(|grant| grant.to != *gone);
        for group in self.groups.values_mut() {
            group.members.remove(gone);
            group.provided.retain(|id| Grantee::User(*id) != *gone);
        }
        for table in self.row_security.values_mut() {
            table.policies.retain(|_, policy| !policy.to.remove(gone) || !policy.to.is_empty());
        }
    }
}
