//! Finds who gains and who loses what when the rules change.
//!
//! A query of each relation is planned under both sets of rules, so the report cannot disagree with
//! their enforcement. Readers with the same rights share the plans.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use lakewright_catalog::keyspace::Users;
use lakewright_catalog::records::{
    policy_title, AccessRules, Grantee, Privilege, Role, Securable, Status,
};
use lakewright_catalog::Read as _;
use lakewright_metrics::SCHEMA as METRICS;
use lakewright_proto::{quote, Error, ErrorCode, Layer};

use super::change;
use super::report::keywords;
use crate::planning::access::applied::{self, TableAccess};
use crate::planning::planner::Planner;
use crate::relations::access::privileges::lacking;
use crate::relations::access::{is_open, is_raw, masks, Access, Address, Privileges, Rights};

/// No further reader is examined after this time.
const REPORT_TIME: Duration = Duration::from_secs(30);
/// The readers that a line names.
const LISTED_READERS: usize = 20;

/// What a reader gets of one relation.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Reading {
    NotGranted,
    /// Granted, but refused for this reason.
    Refused(String),
    Rows(Limits),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Limits {
    policies: BTreeSet<String>,
    /// The cause for each column.
    masked: BTreeMap<String, String>,
    /// Those of `COMPARE`, `TRACE` and `CLOSE` that take effect.
    duties: Privileges,
}

/// The objects of each kind of change, such as `loses`, with its explanation.
type Changes = BTreeMap<(String, String), Vec<String>>;

/// The rights that can affect every relation: policies, masks and what lifts them.
type Surroundings = BTreeSet<String>;

fn surroundings(rights: &Rights) -> Surroundings {
    let mut all =
        BTreeSet::from([format!("{:?} {:?}", rights.rules.masks, rights.rules.table_masks)]);
    for (table, _) in rights.rules.row_security.iter().filter(|(_, own)| own.is_enabled) {
        let (schema, name) = table.split_once('.').unwrap_or_default();
        let own = rights.policies(schema, name);
        // A condition can ask for the reader's groups.
        let groups = own.is_some().then(|| Vec::from_iter(rights.groups()));
        all.insert(format!("{table} {own:?} {groups:?}"));
    }
    for grant in rights.rules.grants.iter().filter(|grant| rights.grantees.contains(&grant.to)) {
        let lifting = [Privilege::Unmask, Privilege::BypassRls, Privilege::Raw];
        for privilege in lifting.iter().filter(|own| grant.privileges.contains(own)) {
            all.insert(format!("{:?} {privilege:?}", grant.on));
        }
    }
    all
}

/// Everything that a [`Reading`] depends on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Basis {
    address: Address,
    held: Privileges,
    has_usage: bool,
    surroundings: Arc<Surroundings>,
}

/// Compares two sets of rules.
pub(crate) struct Comparison {
    planner: Planner,
    rules: [Arc<AccessRules>; 2],
    relations: Vec<Address>,
    known: BTreeMap<Basis, Reading>,
}

impl Comparison {
    pub(crate) fn new(planner: &Planner, rules: [&AccessRules; 2]) -> Result<Self, Error> {
        let mut relations = Vec::from_iter(change::addresses(&planner.scope)?);
        relations.retain(|(schema, name)| !is_open(schema, name) && !is_raw(schema, name));
        Ok(Self {
            planner: planner.with_empty_marts()?,
            // Rules that are older than the stored ones would get their masks.
            rules: rules.map(|own| Arc::new(AccessRules { revision: u64::MAX, ..own.clone() })),
            relations,
            known: BTreeMap::new(),
        })
    }

    /// Returns `PUBLIC`, the groups and the active users to whom rules apply, with their names.
    pub(crate) fn readers(&self) -> Result<Vec<(Grantee, String)>, Error> {
        let mut all = vec![(Grantee::Public, "PUBLIC".to_owned())];
        let groups = self.rules[1].groups.keys();
        all.extend(groups.map(|name| (Grantee::Group(name.clone()), name.clone())));
        for (_, user) in
            self.planner.scope.catalog.view().scan::<Users>(&self.planner.scope.tenant)?
        {
            let has = |role| user.roles.contains(&role);
            let is_restricted = has(Role::Viewer) && !has(Role::Analyst) && !has(Role::Engineer);
            if is_restricted && user.status == Status::Active {
                all.push((Grantee::User(user.id), user.email));
            }
        }
        Ok(all)
    }

    fn rights(&self, reader: &Grantee) -> [Arc<Rights>; 2] {
        self.rules.clone().map(|rules| Arc::new(Rights::of(rules, reader)))
    }

    /// Returns the old and the new reading of each relation for which they can differ.
    async fn readings(
        &mut self,
        reader: &Grantee,
    ) -> Result<BTreeMap<Address, [Reading; 2]>, Error> {
        let rights = self.rights(reader);
        let around = [0, 1].map(|at: usize| Arc::new(surroundings(&rights[at])));
        let mut all = BTreeMap::new();
        for address in self.relations.clone() {
            let schema = Securable::Schema(address.0.clone());
            let [old, new] = [0, 1].map(|at: usize| Basis {
                address: address.clone(),
                held: rights[at].on_table(&address.0, &address.1),
                has_usage: rights[at].on(&schema).contains(&Privilege::Usage),
                surroundings: Arc::clone(&around[at]),
            });
            if old != new {
                let old = self.reading(&rights[0], old).await?;
                let new = self.reading(&rights[1], new).await?;
                all.insert(address, [old, new]);
            }
        }
        Ok(all)
    }

    /// Returns whether the new rules refuse or filter something that a reader could read.
    pub(super) async fn takes_rows(&mut self, reader: &Grantee) -> Result<bool, Error> {
        Ok(self.readings(reader).await?.values().any(|both| match both {
            [Reading::Rows(old), Reading::Rows(new)] => old.policies != new.policies,
            [old, _] => matches!(old, Reading::Rows(_)),
        }))
    }

    async fn changes(&mut self, reader: &Grantee) -> Result<Changes, Error> {
        let (rights, mut changes) = (self.rights(reader), Changes::new());
        for ((schema, name), [old, new]) in self.readings(reader).await? {
            for change in differences(&old, &new) {
                changes.entry(change).or_default().push(format!("{schema}.{name}"));
            }
        }
        let mut note = |kind: &str, what: String, [had, has]: [bool; 2]| {
            if had != has {
                let verb = if has { "gains" } else { "loses" };
                changes.entry((format!("{verb}{kind}"), String::new())).or_default().push(what);
            }
        };
        note("", "raw data".to_owned(), rights.each_ref().map(|own| own.reads_raw()));
        for layer in [Layer::Bronze, Layer::Silver, Layer::Gold, Layer::Platinum] {
            note(
                " the files of",
                layer.to_string(),
                rights.each_ref().map(|r| r.reads_files(layer)),
            );
        }
        // Membership matters even without a grant, if a policy asks for it.
        for group in rights.iter().flat_map(|own| own.groups()).collect::<BTreeSet<_>>() {
            let group_id = Grantee::Group(group.to_owned());
            if group_id != *reader {
                let held = rights.each_ref().map(|own| own.grantees.contains(&group_id));
                note(" membership of", group.to_owned(), held);
            }
        }
        Ok(changes)
    }

    async fn reading(&mut self, rights: &Arc<Rights>, basis: Basis) -> Result<Reading, Error> {
        if !basis.held.contains(&Privilege::Select) {
            return Ok(Reading::NotGranted);
        } else if let Some(known) = self.known.get(&basis) {
            return Ok(known.clone());
        }
        let found = match Box::pin(self.limits(rights, &basis)).await {
            Ok(limits) => Reading::Rows(limits),
            Err(e) if e.code == ErrorCode::PermissionDenied => Reading::Refused(e.message),
            Err(e) if matches!(e.code, ErrorCode::InvalidArgument | ErrorCode::NotFound) => {
                Reading::Refused("its query is invalid".to_owned())
            }
            Err(e) => return Err(e),
        };
        self.known.insert(basis, found.clone());
        Ok(found)
    }

    async fn limits(&self, rights: &Arc<Rights>, basis: &Basis) -> Result<Limits, Error> {
        let (schema, name) = (basis.address.0.as_str(), basis.address.1.as_str());
        let mut scope = self.planner.scope.clone();
        scope.access = Access::new(Some(Arc::clone(rights)));
        scope.access.require(schema, name)?;
        let mut duties = Privileges::from([Privilege::Compare, Privilege::Trace, Privilege::Close]);
        duties.retain(|duty| lacking(&basis.held, *duty).is_empty());
        let mut found = TableAccess { table: format!("{schema}.{name}"), ..TableAccess::default() };
        if !basis.held.is_superset(&[Privilege::Unmask, Privilege::BypassRls].into()) {
            let planner = Planner::of(&scope)?;
            let from = format!("{}.{}", quote::identifier(schema), quote::identifier(name));
            let mut planned = planner.plan(&format!("SELECT * FROM {from}")).await;
            if let Some(e) = planned.as_ref().err().filter(|_| schema == METRICS) {
                // The model's other metrics may be readable.
                if e.code == ErrorCode::PermissionDenied {
                    found.masked.insert("some metrics".to_owned(), e.message.clone());
                }
                planned = planner.plan(&format!("SELECT known_at FROM {from}")).await;
            }
            applied::add_protections(&planner, &planned?, &mut found)?;
        }
        if basis.held.contains(&Privilege::Totals) {
            found.masked.insert("the key".to_owned(), "TOTALS".to_owned());
        }
        // Raw data is reported once, not for each column.
        found.masked.retain(|_, cause| cause.as_str() != masks::RAW);
        Ok(Limits { policies: found.policies, masked: found.masked, duties })
    }
}

fn list<'a>(items: impl IntoIterator<Item = &'a String>) -> String {
    Vec::from_iter(items.into_iter().map(String::as_str)).join(", ")
}

/// Returns the words that precede the relation's name and the explanation, for each difference.
fn differences(old: &Reading, new: &Reading) -> Vec<(String, String)> {
    let mut all = Vec::new();
    let mut add = |words: &str, why: String| all.push((words.to_owned(), why));
    let none = Privileges::new();
    let [had, has] = match (old, new) {
        (Reading::Rows(_), Reading::NotGranted) => {
            return vec![("loses".to_owned(), String::new())]
        }
        (Reading::Rows(_), Reading::Refused(why)) => {
            return vec![("loses".to_owned(), why.clone())]
        }
        (_, Reading::Refused(why)) if old != new => {
            return vec![("still cannot read".to_owned(), why.clone())]
        }
        (_, Reading::NotGranted | Reading::Refused(_)) => return Vec::new(),
        (Reading::Rows(old), Reading::Rows(new)) => {
            match (old.policies.is_empty(), new.policies.is_empty()) {
                _ if old.policies == new.policies => {}
                (_, true) => add("gains all rows of", String::new()),
                (true, _) => add("loses rows of", list(&new.policies)),
                _ => add("reads other rows of", list(&new.policies)),
            }
            for (verb, from, to) in [("gains", old, new), ("loses", new, old)] {
                let columns = list(from.masked.keys().filter(|own| !to.masked.contains_key(*own)));
                if !columns.is_empty() {
                    add(&format!("{verb} {columns} in"), String::new());
                }
            }
            // A column can combine the PII of several tables.
            for (column, cause) in &new.masked {
                if old.masked.get(column).is_some_and(|earlier| earlier != cause) {
                    add(&format!("still cannot read {column} in"), cause.clone());
                }
            }
            [&old.duties, &new.duties]
        }
        (_, Reading::Rows(new)) => {
            let masked = Some(list(new.masked.keys())).filter(|names| !names.is_empty());
            let mut limits = Vec::from_iter(new.policies.iter().cloned());
            limits.extend(masked.map(|names| format!("masked: {names}")));
            add(if new.policies.is_empty() { "gains" } else { "gains rows of" }, limits.join("; "));
            [&none, &new.duties]
        }
    };
    for (verb, duties) in [("gains", has - had), ("loses", had - has)] {
        if !duties.is_empty() {
            add(&format!("{verb} {} on", keywords(&Vec::from_iter(duties))), String::new());
        }
    }
    all
}

/// Returns a notice for each new policy that names a grantee who reads all rows anyway.
pub(super) fn void_policies(old: &AccessRules, new: &AccessRules) -> Vec<String> {
    let (shared, mut notices) = (Arc::new(new.clone()), Vec::new());
    for (table, own) in new.row_security.iter().filter(|(_, own)| own.is_enabled) {
        let (schema, relation) = table.split_once('.').unwrap_or_default();
        let reads_all =
            |to: &Grantee| Rights::of(Arc::clone(&shared), to).policies(schema, relation).is_none();
        for (name, policy) in &own.policies {
            let earlier = old.row_security.get(table).and_then(|own| own.policies.get(name));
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

/// Describes who gains and who loses what under new rules.
pub(crate) fn access_effects<'a>(
    planner: &'a Planner,
    old: &'a AccessRules,
    new: &'a AccessRules,
) -> BoxFuture<'a, Result<Vec<String>, Error>> {
    Box::pin(async move {
        let (mut comparison, started) = (Comparison::new(planner, [old, new])?, Instant::now());
        let mut affected: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (reader, mut name) in comparison.readers()? {
            if matches!(reader, Grantee::Group(_)) {
                name.insert_str(0, "group ");
            }
            if started.elapsed() > REPORT_TIME {
                let text = "not examined in time; see `lakewright access show`".to_owned();
                affected.entry(text).or_default().push(name);
                continue;
            }
            for ((words, why), objects) in comparison.changes(&reader).await? {
                let why = if why.is_empty() { why } else { format!(" ({why})") };
                let text = format!("{words} {}{why}", list(&objects));
                affected.entry(text).or_default().push(name.clone());
            }
        }
        let mut lines = Vec::new();
        for (text, names) in affected {
            let more = match names.len().saturating_sub(LISTED_READERS) {
                0 => String::new(),
                count => format!(" and {count} more"),
            };
            lines.push(format!("{}{more}: {text}", list(names.iter().take(LISTED_READERS))));
        }
        lines.sort();
        Ok(lines)
    })
}
