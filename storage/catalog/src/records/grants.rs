//! A tenant's groups, grants and row policies.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::UserId;
use serde::{Deserialize, Serialize};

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
}

/// What a grant applies to. Tables are named, so grants outlive the replacement of a model.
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
}

impl AccessRules {
    /// The catalog level that supports the rules and the role `viewer`.
    pub const LEVEL: u32 = 16;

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
        let (mut all, mut pending) = (BTreeSet::from([Grantee::Public]), vec![of.clone()]);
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
