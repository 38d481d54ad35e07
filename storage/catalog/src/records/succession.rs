//! What becomes of access rules when relations are dropped, renamed and created.
//!
//! The **exposure** of a derived relation is what it can reveal: its columns, the relations that it
//! reads and the query that selects its rows.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_yaml_ng::Value;
use sha2::{Digest as _, Sha256};

use super::{AccessRules, Grant, Pack, PolicyBinding, Securable};

/// What a derived relation exposes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exposure {
    /// The names of its columns.
    pub columns: BTreeSet<String>,
    /// The relations that its query reads.
    pub reads: BTreeSet<String>,
    /// The digest of the query that selects its rows from them, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
}

impl Exposure {
    /// Returns the digest of a query, regardless of its indentation.
    pub fn digest(sql: &str) -> String {
        hex::encode(
            &Sha256::digest(Vec::from_iter(sql.trim().lines().map(str::trim)).join("\n"))[..16],
        )
    }

    /// Describes a relation of a pack, whose columns and inputs the catalog does not know.
    pub(crate) fn in_pack(definition: &str) -> Self {
        Self {
            columns: BTreeSet::new(),
            reads: ["pack".to_owned()].into(),
            query: Some(Self::digest(definition)),
        }
    }

    fn is_within(&self, old: &Self) -> bool {
        self.columns.is_subset(&old.columns)
            && self.reads.is_subset(&old.reads)
            && (old.query.is_none() || self.query == old.query)
    }
}

impl Pack {
    /// The built-in packs, whose definitions other packs may replace.
    pub const BUILTIN: [&str; 5] = ["aws-feeds", "aws-outlook", "aws-partner", "aws-usage", "crm"];

    /// Returns the path and content of each file.
    pub fn contents(&self) -> Vec<(String, Vec<u8>)> {
        self.files.iter().map(|file| (file.path.clone(), file.content.clone())).collect()
    }

    /// Returns its marts and metric models by `schema.name`.
    pub fn relations(&self) -> BTreeMap<String, Exposure> {
        let mut all = BTreeMap::new();
        let parsed = lakewright_storage::pack::Pack::parse(&self.contents());
        for mart in parsed.iter().flat_map(|pack| pack.marts()) {
            all.insert(format!("{}.{}", mart.layer, mart.name), Exposure::in_pack(&mart.sql));
        }
        for file in self.files.iter().filter(|file| file.path.starts_with("metrics")) {
            let document: Value = serde_yaml_ng::from_slice(&file.content).unwrap_or_default();
            for model in document["models"].as_sequence().into_iter().flatten() {
                let Some(name) = model["name"].as_str() else { continue };
                let parts =
                    ["table", "where", "dimensions", "joins", "detail"].map(|key| &model[key]);
                let definition = serde_yaml_ng::to_string(&parts).unwrap_or_default();
                all.insert(format!("metrics.{name}"), Exposure::in_pack(&definition));
            }
        }
        all
    }
}

/// The relation that last had a name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerHolder {
    /// What it exposed.
    pub exposure: Exposure,
    /// Its present `schema.name`, unless it was dropped.
    pub renamed_to: Option<String>,
}

/// A derived relation that gives up a name or takes one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameChange {
    /// The schema.
    pub schema: String,
    /// The schema that it had, if that is another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_schema: Option<String>,
    /// The name that it had, unless it is new.
    pub from: Option<String>,
    /// The name that it gets, unless it is dropped.
    pub to: Option<String>,
    /// What it exposes.
    pub exposure: Exposure,
}

impl NameChange {
    /// Returns the schema and the name that it had.
    fn former(&self) -> Option<(&str, &str)> {
        Some((self.from_schema.as_ref().unwrap_or(&self.schema), self.from.as_ref()?))
    }

    fn qualified_from(&self) -> Option<String> {
        self.former().map(|(schema, name)| format!("{schema}.{name}"))
    }

    fn qualified_to(&self) -> Option<String> {
        self.to.as_ref().map(|name| format!("{}.{name}", self.schema))
    }
}

impl AccessRules {
    /// Returns the `schema.name` of each relation that has grants or policies of its own.
    pub fn relations(&self) -> BTreeSet<String> {
        let granted = self.grants.iter().filter_map(|grant| match &grant.on {
            Securable::Table(schema, name) => Some(format!("{schema}.{name}")),
            _ => None,
        });
        granted.chain(self.row_security.keys().cloned()).collect()
    }

    fn grants_on(&self, schema: &str, name: &str) -> Vec<Grant> {
        let on = Securable::Table(schema.to_owned(), name.to_owned());
        self.grants.iter().filter(|grant| grant.on == on).cloned().collect()
    }

    /// Applies the changes of one commit. Scripts replace a relation in several commits, so its
    /// rules wait under its name for a successor that exposes nothing more.
    pub fn follow_names(&mut self, changes: &[NameChange]) {
        let before = self.clone();
        for change @ NameChange { exposure, .. } in changes {
            let Some((schema, from)) = change.former() else { continue };
            let key = format!("{schema}.{from}");
            if self.row_security.contains_key(&key) || !self.grants_on(schema, from).is_empty() {
                self.vacated.insert(
                    key.clone(),
                    FormerHolder { exposure: exposure.clone(), renamed_to: Some(key) },
                );
            }
        }
        for holder in self.vacated.values_mut() {
            let matching = changes
                .iter()
                .filter(|c| c.from.is_some() && c.qualified_from() == holder.renamed_to);
            if let Some(name) = matching.map(NameChange::qualified_to).max() {
                holder.renamed_to = name;
            }
        }
        for change @ NameChange { schema, from, to, exposure, .. } in changes {
            let Some(to) = to else { continue };
            let key = format!("{schema}.{to}");
            let on = Securable::Table(schema.clone(), to.clone());
            let security = change.qualified_from().and_then(|from| before.row_security.get(&from));
            let fits = |old: &Exposure| {
                exposure.is_within(old) && security.is_none_or(|security| !security.is_enabled)
            };
            match self.vacated.remove(&key) {
                // A relation that returns brings its present rules.
                Some(old) if from.is_some() && old.renamed_to.as_ref() == Some(&key) => {
                    self.grants.retain(|grant| grant.on != on);
                    self.row_security.remove(&key);
                }
                Some(old) if !fits(&old.exposure) => self.disinherit(schema, to),
                _ => {}
            }
            let Some((from_schema, from)) = change.former() else { continue };
            if from_schema != schema {
                // It keeps the default privileges of its former schema, and gains no others.
                let former = Securable::Table(from_schema.to_owned(), from.to_owned());
                let defaults = [from_schema, schema]
                    .map(|schema_name| Securable::NewTables(schema_name.to_owned()));
                for default in before.grants.iter().filter(|grant| defaults.contains(&grant.on)) {
                    let former_privileges =
                        before.grant(&default.to, &former).map(|grant| grant.privileges.clone());
                    *self.entry(&default.to, &on) = former_privileges.unwrap_or_default();
                }
            }
            for grant in before.grants_on(from_schema, from) {
                *self.entry(&grant.to, &on) = grant.privileges;
            }
            if let Some(inherited) = security
                .filter(|security| security.is_enabled || !self.row_security.contains_key(&key))
            {
                self.row_security.insert(key, inherited.clone());
            }
        }
    }

    /// Gives a new Silver table the policies and revocations of one that has the same rows.
    pub(crate) fn copy_limits(&mut self, from: &str, to: &str) {
        if let Some(security) = self.row_security.get(&format!("silver.{from}")).cloned() {
            self.row_security.entry(format!("silver.{to}")).or_insert(security);
        }
        let on = Securable::Table("silver".to_owned(), to.to_owned());
        for grant in self.grants_on("silver", from) {
            self.entry(&grant.to, &on).retain(|privilege| grant.privileges.contains(privilege));
        }
    }

    /// Ends what the rules of a name's last holder allow, and keeps what they forbid.
    fn disinherit(&mut self, schema: &str, name: &str) {
        for Grant { to, on, privileges } in self.grants_on(schema, name) {
            let default = self.grant(&to, &Securable::NewTables(schema.to_owned()));
            let kept = default.map(|default| &default.privileges & &privileges);
            *self.entry(&to, &on) = kept.unwrap_or_default();
        }
        let security = self.row_security.get_mut(&format!("{schema}.{name}"));
        for policy in security.into_iter().flat_map(|security| security.policies.values_mut()) {
            let cause = "it was written for an earlier relation of this name";
            policy.binding = Some(PolicyBinding::Failed(cause.to_owned()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::{Grantee, Privilege};

    fn table(name: &str) -> Securable {
        Securable::Table("gold".into(), name.into())
    }

    fn change(from: Option<&str>, to: Option<&str>, column: &str) -> NameChange {
        let exposure = Exposure { columns: [column.to_owned()].into(), ..Exposure::default() };
        let [from, to] = [from, to].map(|name| name.map(str::to_owned));
        NameChange { schema: "gold".into(), from_schema: None, from, to, exposure }
    }

    fn granted(on: &Securable) -> AccessRules {
        let mut rules = AccessRules::default();
        rules.entry(&Grantee::Public, on).insert(Privilege::Select);
        rules
    }

    fn reads(rules: &AccessRules, name: &str) -> bool {
        rules.grant(&Grantee::Public, &table(name)).is_some_and(|g| !g.privileges.is_empty())
    }

    #[test]
    fn relations_that_swap_names_keep_their_grants() {
        let mut rules = granted(&table("a"));
        rules.follow_names(&[change(Some("a"), Some("b"), "x"), change(Some("b"), Some("a"), "y")]);
        assert!(reads(&rules, "b") && !reads(&rules, "a"));
    }

    #[test]
    fn a_revoked_grant_does_not_return_with_an_earlier_name() {
        let mut rules = granted(&table("a"));
        rules.follow_names(&[change(Some("a"), Some("b"), "x")]);
        rules.grants.retain(|grant| grant.on != table("b"));
        rules.follow_names(&[change(Some("b"), Some("c"), "x")]);
        rules.follow_names(&[change(Some("c"), Some("a"), "x")]);
        assert!(!reads(&rules, "a"));
    }

    #[test]
    fn only_a_successor_that_exposes_nothing_more_gets_the_grants() {
        for (column, inherits) in [("x", true), ("y", false)] {
            let mut rules = granted(&table("a"));
            rules.follow_names(&[change(Some("a"), None, "x")]);
            rules.follow_names(&[change(None, Some("a"), column)]);
            assert_eq!(reads(&rules, "a"), inherits);
        }
    }
}
