//! What a user, group or role holds, for functions such as `has_table_privilege`.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::reads::users;
use lakewright_catalog::records::{Grantee, Privilege, Role, Securable, Status};
use lakewright_proto::{Error, Layer};

use super::privileges::PRIVILEGES;
use super::{Address, Rights, is_open, is_raw};
use crate::relations::resources::RESTRICTED;
use crate::relations::scope::Scope;
use crate::relations::views::names::{TEMPORARY, is_builtin};

const ROLES: [(&str, Role); 6] = [
    ("admin", Role::Admin),
    ("operator", Role::Operator),
    ("engineer", Role::Engineer),
    ("analyst", Role::Analyst),
    ("viewer", Role::Viewer),
    ("public", Role::Viewer),
];

/// A user, group or role.
pub(crate) struct Holder {
    /// `None` for a role.
    grantee: Option<Grantee>,
    roles: Vec<Role>,
    rights: Arc<Rights>,
}

fn privilege(keyword: &str) -> Option<Privilege> {
    PRIVILEGES
        .iter()
        .find(|(word, _)| word.eq_ignore_ascii_case(keyword))
        .map(|(_, privilege)| *privilege)
}

impl Holder {
    pub(crate) fn reads_all(&self) -> bool {
        self.roles.iter().any(|role| matches!(role, Role::Analyst | Role::Engineer))
    }

    /// Returns whether it can create and change SQL tables.
    pub(crate) fn can_write(&self) -> bool {
        self.roles.contains(&Role::Engineer)
    }

    pub(crate) fn can_query(&self) -> bool {
        self.reads_all() || self.roles.contains(&Role::Viewer)
    }

    /// Returns whether this is `other` or one of its members.
    pub(crate) fn belongs_to(&self, other: &Self) -> bool {
        match &other.grantee {
            Some(grantee) => self.rights.grantees.contains(grantee),
            None => other.roles.iter().any(|role| self.roles.contains(role)),
        }
    }

    fn holds(&self, privilege: Privilege, on: &Securable) -> bool {
        self.reads_all() || self.can_query() && self.rights.on(on).contains(&privilege)
    }

    pub(crate) fn has_on_database(&self, keyword: &str) -> bool {
        match privilege(keyword) {
            Some(Privilege::Raw) => self.holds(Privilege::Raw, &Securable::Database),
            _ if matches!(keyword, "create" | "temp" | "temporary") => self.can_write(),
            _ => keyword == "connect" && self.can_query(),
        }
    }

    pub(crate) fn has_on_schema(&self, schema: &str, keyword: &str) -> bool {
        match (privilege(keyword), schema) {
            (Some(Privilege::Usage), "pg_catalog" | "information_schema" | "system") => {
                self.can_query()
            }
            (Some(Privilege::Usage), "bronze") => self.has_on_database("raw"),
            (Some(privilege @ (Privilege::Usage | Privilege::Files)), _) => {
                self.holds(privilege, &Securable::Schema(schema.to_owned()))
            }
            _ => {
                let is_writable = !is_builtin(schema) || matches!(schema, "gold" | TEMPORARY);
                keyword == "create" && is_writable && self.can_write()
            }
        }
    }
}

impl Scope {
    fn readers_rights(&self) -> Option<&Arc<Rights>> {
        self.access.rights.as_ref().or(self.access.subject.as_ref().map(|(_, rights)| rights))
    }

    /// Returns the user, group or role with a name.
    pub(crate) fn holder(&self, name: &str) -> Result<Option<Holder>, Error> {
        let rules = match self.readers_rights() {
            Some(rights) => Arc::clone(&rights.rules),
            None => self.resources.access_rules(self.tenant)?,
        };
        let (grantee, roles) =
            if let Some((_, role)) = ROLES.iter().find(|named_role| named_role.0 == name) {
                (None, vec![*role])
            } else if rules.groups.contains_key(name) {
                (Some(Grantee::Group(name.to_owned())), vec![Role::Viewer])
            } else if let Some(user) = users::named(&self.catalog.view(), self.tenant, name)? {
                let roles = if user.status == Status::Active { user.roles } else { Vec::new() };
                (Some(Grantee::User(user.id)), roles)
            } else if name.starts_with("pg_") {
                // Clients ask about PostgreSQL's predefined roles, which have no members.
                (None, Vec::new())
            } else {
                return Ok(None);
            };
        let rights = Arc::new(Rights::of(rules, grantee.as_ref().unwrap_or(&Grantee::Public)));
        Ok(Some(Holder { grantee, roles, rights }))
    }

    /// Returns the session's user, with the session's rights.
    pub(crate) fn own_holder(&self) -> Result<Holder, Error> {
        let mut holder = self.holder(&self.session_settings.user)?.unwrap_or_else(|| {
            let rights = Arc::new(Rights { rules: Arc::default(), grantees: BTreeSet::new() });
            Holder { grantee: None, roles: Vec::new(), rights }
        });
        match self.readers_rights() {
            Some(rights) => {
                holder.roles.retain(|role| !matches!(role, Role::Analyst | Role::Engineer));
                holder.roles.push(Role::Viewer);
                holder.rights = Arc::clone(rights);
            }
            None if !holder.reads_all() => holder.roles.push(Role::Analyst),
            None => {}
        }
        Ok(holder)
    }

    /// Returns the address of a relation, given how it is stored and how it is listed.
    pub(crate) fn address_of(
        &self,
        stored: Option<&(Layer, String)>,
        schema: &str,
        name: &str,
    ) -> Result<Address, Error> {
        stored.map_or_else(
            || Ok((schema.to_owned(), name.to_owned())),
            |(layer, name)| self.address(*layer, name),
        )
    }

    /// As in PostgreSQL, the answer depends on neither `USAGE` nor row policies.
    pub(crate) fn has_on_table(
        &self,
        holder: &Holder,
        address: &Address,
        keyword: &str,
    ) -> Result<bool, Error> {
        let schema = address.0.as_str();
        let name = address.1.as_str();
        let Some(wanted) = privilege(keyword).filter(|_| holder.can_query()) else {
            return Ok(false);
        };
        Ok(match wanted {
            Privilege::Usage | Privilege::Files | Privilege::Raw => false,
            _ if schema == "system" && RESTRICTED.contains(&name) => {
                holder.roles.contains(&Role::Admin)
            }
            _ if holder.reads_all() => true,
            _ if is_open(schema, name) || matches!(schema, "pg_catalog" | "information_schema") => {
                wanted == Privilege::Select
            }
            _ if is_raw(schema, name) => holder.rights.reads_raw(),
            _ => {
                let has = |address: &Address| {
                    holder.rights.on_table(&address.0, &address.1).contains(&wanted)
                };
                has(address) && self.seeded_table(address)?.as_ref().is_none_or(has)
            }
        })
    }

    /// Returns whether a table's policies apply to the session's user.
    pub(crate) fn is_row_security_active(&self, (schema, name): &Address) -> bool {
        self.readers_rights().is_some_and(|rights| {
            rights.security(schema, name).is_some()
                && !rights.on_table(schema, name).contains(&Privilege::BypassRls)
        })
    }
}
