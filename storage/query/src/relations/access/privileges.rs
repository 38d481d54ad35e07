//! The names of privileges and roles, and the privileges that a duty requires.

use lakewright_catalog::records::{AccessRules, Privilege};

use super::Privileges;

/// The keyword of each privilege.
pub(crate) const PRIVILEGES: [(&str, Privilege); 11] = [
    ("USAGE", Privilege::Usage),
    ("SELECT", Privilege::Select),
    ("TOTALS", Privilege::Totals),
    ("UNMASK", Privilege::Unmask),
    ("BYPASSRLS", Privilege::BypassRls),
    ("COMPARE", Privilege::Compare),
    ("TRACE", Privilege::Trace),
    ("CLOSE", Privilege::Close),
    ("LOAD", Privilege::Load),
    ("FILES", Privilege::Files),
    ("RAW", Privilege::Raw),
];

/// The privileges that engineers have on every SQL table. They cannot be granted.
pub(crate) const WRITE_PRIVILEGES: [&str; 5] =
    ["INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES"];

/// Returns the privileges that a duty needs, apart from those that are held.
pub(crate) fn lacking(granted: &Privileges, duty: Privilege) -> Vec<Privilege> {
    let mut needed = vec![Privilege::Select, duty];
    if duty != Privilege::Compare {
        needed.extend([Privilege::Unmask, Privilege::BypassRls]);
    }
    needed.retain(|privilege| !granted.contains(privilege));
    needed
}

pub(crate) fn is_reserved(name: &str) -> bool {
    name.contains('@') || OTHER_ROLES.contains(&name) || EVERYONE.contains(&name)
}

/// Returns whether a name is that of a group, or can be that of a role or user.
pub(crate) fn is_role(rules: &AccessRules, name: &str) -> bool {
    is_reserved(name) || rules.groups.contains_key(name)
}

/// The roles that no rule affects.
pub(crate) const OTHER_ROLES: [&str; 4] = ["admin", "operator", "engineer", "analyst"];

/// The names for all viewers.
pub(crate) const EVERYONE: [&str; 2] = ["public", "viewer"];
