//! Finds who gains and who loses what when the rules, the users or the relations change.
//!
//! A query of each relation is planned under both sets of rules, so the report cannot disagree with
//! their enforcement. Readers with the same rights share the plans.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{AccessRules, Grantee, Privilege, Role, Securable, Status, User};
use lakewright_metrics::SCHEMA as METRICS;
use lakewright_proto::{Error, ErrorCode, Layer, quote};

use super::change;
use super::statement::keywords;
use crate::planning::access::applied::{self, TableAccess};
use crate::planning::planner::Planner;
use crate::relations::access::privileges::lacking;
use crate::relations::access::{Access, Address, Privileges, Rights, is_open, is_raw, masks};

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
    /// Those of `COMPARE`, `TRACE`, `CLOSE` and `LOAD` that take effect.
    duties: Privileges,
    /// All columns, if the definition of the relation may differ between the sides.
    columns: BTreeSet<String>,
}

impl Limits {
    /// Returns the columns that the reader gets here, but not in `other`.
    fn beyond<'a>(&'a self, other: &'a Self) -> BTreeSet<&'a String> {
        let is_dropped =
            |column: &String| other.columns.contains(column) && !self.columns.contains(column);
        let unmasked = other.masked.keys().filter(|column| !is_dropped(column));
        let all = unmasked.chain(self.columns.difference(&other.columns));
        all.filter(|column| !self.masked.contains_key(*column)).collect()
    }
}

/// A tenant's rules and users before or after a change.
#[derive(Clone, Copy)]
pub struct AccessState<'a> {
    /// The rules.
    pub rules: &'a AccessRules,
    /// The users.
    pub users: &'a [User],
}

/// What a user's roles let them read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Standing {
    Nothing,
    Granted,
    Everything,
}

fn standing(user: Option<&User>) -> Standing {
    let active = user.filter(|user| user.status == Status::Active);
    let has = |role| active.is_some_and(|user| user.roles.contains(&role));
    match (has(Role::Analyst) || has(Role::Engineer), has(Role::Viewer)) {
        (true, _) => Standing::Everything,
        (false, true) => Standing::Granted,
        (false, false) => Standing::Nothing,
    }
}

/// The objects of each kind of change, such as `loses`, with its explanation.
type Changes = BTreeMap<(String, String), Vec<String>>;

/// The rights that can affect every relation: policies, masks and what lifts them.
type Surroundings = BTreeSet<String>;

fn surroundings(rights: &Rights) -> Surroundings {
    let mut all =
        BTreeSet::from([format!("{:?} {:?}", rights.rules.masks, rights.rules.table_masks)]);
    for (table, _) in rights.rules.row_security.iter().filter(|(_, security)| security.is_enabled) {
        let (schema, name) = table.split_once('.').unwrap_or_default();
        let policies = rights.policies(schema, name);
        // A condition can ask for the reader's groups.
        let groups = policies.is_some().then(|| Vec::from_iter(rights.groups()));
        all.insert(format!("{table} {policies:?} {groups:?}"));
    }
    for grant in rights.rules.grants.iter().filter(|grant| rights.grantees.contains(&grant.to)) {
        let lifting = [Privilege::Unmask, Privilege::BypassRls, Privilege::Raw];
        for privilege in lifting.iter().filter(|privilege| grant.privileges.contains(privilege)) {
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
    /// The index of the side whose definitions apply.
    side: usize,
}

/// The definitions before or after a change.
struct Side {
    planner: Planner,
    relations: BTreeSet<Address>,
}

impl Side {
    fn new(planner: &Planner) -> Result<Self, Error> {
        let mut relations = change::addresses(&planner.scope)?;
        relations.retain(|(schema, name)| !is_open(schema, name) && !is_raw(schema, name));
        Ok(Self { planner: planner.with_empty_marts()?, relations })
    }
}

/// Compares two sets of rules.
pub(crate) struct Comparison {
    /// One, unless the definitions change.
    sides: Vec<Side>,
    rules: [Arc<AccessRules>; 2],
    known: BTreeMap<Basis, Reading>,
}

impl Comparison {
    pub(crate) fn new(planner: &Planner, rules: [&AccessRules; 2]) -> Result<Self, Error> {
        Ok(Self {
            sides: vec![Side::new(planner)?],
            // Rules that are older than the stored ones would get their masks.
            rules: rules.map(|rules| Arc::new(AccessRules { revision: u64::MAX, ..rules.clone() })),
            known: BTreeMap::new(),
        })
    }

    /// Returns `PUBLIC`, the groups and the active users to whom rules apply, with their names.
    pub(crate) fn readers(&self) -> Result<Vec<(Grantee, String)>, Error> {
        let mut all = self.groups();
        let scope = &self.sides[0].planner.scope;
        for user in users::all(&scope.catalog.view(), scope.tenant)? {
            if standing(Some(&user)) == Standing::Granted {
                all.push((Grantee::User(user.id), user.email));
            }
        }
        Ok(all)
    }

    fn groups(&self) -> Vec<(Grantee, String)> {
        let groups = self.rules[1].groups.keys();
        let groups = groups.map(|name| (Grantee::Group(name.clone()), name.clone()));
        [(Grantee::Public, "PUBLIC".to_owned())].into_iter().chain(groups).collect()
    }

    fn rights(&self, reader: &Grantee) -> [Arc<Rights>; 2] {
        self.rules.clone().map(|rules| Arc::new(Rights::of(rules, reader)))
    }

    /// Returns the old and the new reading of each relation for which they can differ.
    async fn readings(
        &mut self,
        rights: &[Arc<Rights>; 2],
    ) -> Result<BTreeMap<Address, [Reading; 2]>, Error> {
        let around = [0, 1].map(|at: usize| Arc::new(surroundings(&rights[at])));
        let mut all = BTreeMap::new();
        let last = self.sides.len() - 1;
        for address in &self.sides[0].relations | &self.sides[last].relations {
            let schema = Securable::Schema(address.0.clone());
            let [old, new] = [0, 1].map(|at: usize| Basis {
                address: address.clone(),
                held: rights[at].on_table(&address.0, &address.1),
                has_usage: rights[at].on(&schema).contains(&Privilege::Usage),
                surroundings: Arc::clone(&around[at]),
                side: at.min(last),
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
        let rights = self.rights(reader);
        Ok(self.readings(&rights).await?.values().any(|both| match both {
            [Reading::Rows(old), Reading::Rows(new)] => old.policies != new.policies,
            [old, _] => matches!(old, Reading::Rows(_)),
        }))
    }

    async fn changes(&mut self, reader: &Grantee, is_new: bool) -> Result<Changes, Error> {
        let mut rights = self.rights(reader);
        let mut changes = Changes::new();
        if is_new {
            rights[0] = Arc::new(Rights::of(Arc::default(), reader));
        }
        for ((schema, name), [old, new]) in self.readings(&rights).await? {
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
        note("", "raw data".to_owned(), rights.each_ref().map(|rights| rights.reads_raw()));
        for layer in [Layer::Bronze, Layer::Silver, Layer::Gold, Layer::Platinum] {
            note(
                " the files of",
                layer.to_string(),
                rights.each_ref().map(|r| r.reads_files(layer)),
            );
        }
        // Membership matters even without a grant, if a policy asks for it.
        for group in rights.iter().flat_map(|rights| rights.groups()).collect::<BTreeSet<_>>() {
            let group_id = Grantee::Group(group.to_owned());
            if group_id != *reader {
                let is_member = rights.each_ref().map(|rights| rights.grantees.contains(&group_id));
                note(" membership of", group.to_owned(), is_member);
            }
        }
        Ok(changes)
    }

    async fn reading(&mut self, rights: &Arc<Rights>, basis: Basis) -> Result<Reading, Error> {
        let exists = self.sides[basis.side].relations.contains(&basis.address);
        if !exists || !basis.held.contains(&Privilege::Select) {
            return Ok(Reading::NotGranted);
        } else if let Some(cached) = self.known.get(&basis) {
            return Ok(cached.clone());
        }
        let reading = match Box::pin(self.limits(rights, &basis)).await {
            Ok(limits) => Reading::Rows(limits),
            Err(e) if e.code == ErrorCode::PermissionDenied => Reading::Refused(e.message),
            Err(e) if matches!(e.code, ErrorCode::InvalidArgument | ErrorCode::NotFound) => {
                Reading::Refused("its query is invalid".to_owned())
            }
            Err(e) => return Err(e),
        };
        self.known.insert(basis, reading.clone());
        Ok(reading)
    }

    async fn limits(&self, rights: &Arc<Rights>, basis: &Basis) -> Result<Limits, Error> {
        let schema = basis.address.0.as_str();
        let name = basis.address.1.as_str();
        let mut scope = self.sides[basis.side].planner.scope.clone();
        scope.access = Access::new(Some(Arc::clone(rights)));
        scope.access.require(schema, name)?;
        let mut duties = Privileges::from([
            Privilege::Compare,
            Privilege::Trace,
            Privilege::Close,
            Privilege::Load,
        ]);
        duties.retain(|duty| lacking(&basis.held, *duty).is_empty());
        let mut access =
            TableAccess { table: format!("{schema}.{name}"), ..TableAccess::default() };
        let lists_columns = self.sides.len() > 1 && schema != METRICS;
        let mut columns = Vec::new();
        let is_exempt = basis.held.is_superset(&[Privilege::Unmask, Privilege::BypassRls].into());
        if lists_columns || !is_exempt {
            let planner = Planner::of(&scope)?;
            let from = format!("{}.{}", quote::identifier(schema), quote::identifier(name));
            let mut planned = planner.plan(&format!("SELECT * FROM {from}")).await;
            if let Some(e) = planned.as_ref().err().filter(|_| schema == METRICS) {
                // The model's other metrics may be readable.
                if e.code == ErrorCode::PermissionDenied {
                    access.masked.insert("some metrics".to_owned(), e.message.clone());
                }
                planned = planner.plan(&format!("SELECT known_at FROM {from}")).await;
            }
            let planned = planned?;
            applied::add_protections(&planner, &planned, &mut access)?;
            if lists_columns {
                columns.extend(planned.plan().schema().fields().iter().map(|f| f.name().clone()));
            }
        }
        if basis.held.contains(&Privilege::Totals) {
            access.masked.insert("the key".to_owned(), "TOTALS".to_owned());
        }
        // Raw data is reported once, not for each column.
        access.masked.retain(|_, cause| cause.as_str() != masks::RAW);
        let columns = columns.into_iter().collect();
        Ok(Limits { policies: access.policies, masked: access.masked, duties, columns })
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
            return vec![("loses".to_owned(), String::new())];
        }
        (Reading::Rows(_), Reading::Refused(why)) => {
            return vec![("loses".to_owned(), why.clone())];
        }
        (_, Reading::Refused(why)) if old != new => {
            return vec![("still cannot read".to_owned(), why.clone())];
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
                let columns = list(to.beyond(from));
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

/// Describes who gains and who loses what under new rules.
pub(crate) fn access_effects<'a>(
    planner: &'a Planner,
    old: &'a AccessRules,
    new: &'a AccessRules,
) -> BoxFuture<'a, Result<Vec<String>, Error>> {
    Box::pin(async move {
        let users = users::all(&planner.scope.catalog.view(), planner.scope.tenant)?;
        let states = [old, new].map(|rules| AccessState { rules, users: &users });
        configuration_effects(planner, None, states).await
    })
}

/// Like [`access_effects`], but the users change too, and the relations become those of `after`.
pub(crate) fn configuration_effects<'a>(
    planner: &'a Planner,
    after: Option<&'a Planner>,
    [old, new]: [AccessState<'a>; 2],
) -> BoxFuture<'a, Result<Vec<String>, Error>> {
    Box::pin(async move {
        let started = Instant::now();
        let mut comparison = Comparison::new(planner, [old.rules, new.rules])?;
        comparison.sides.extend(after.map(Side::new).transpose()?);
        let mut affected: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let mut readers = comparison.groups();
        let mut newcomers = BTreeSet::new();
        let users = [old.users, new.users]
            .map(|all| BTreeMap::from_iter(all.iter().map(|user| (user.id, user))));
        let emails = users.iter().flatten().map(|(id, user)| (*id, user.email.clone()));
        for (id, email) in BTreeMap::from_iter(emails) {
            let text = match users.each_ref().map(|all| standing(all.get(&id).copied())) {
                [was @ (Standing::Nothing | Standing::Granted), Standing::Granted] => {
                    newcomers.extend((was == Standing::Nothing).then_some(Grantee::User(id)));
                    readers.push((Grantee::User(id), email));
                    continue;
                }
                [was, is] if was == is => continue,
                [_, Standing::Everything] => "gains all rows of all tables, without masks",
                [_, Standing::Granted] => "loses all that grants, policies and masks do not allow",
                [_, Standing::Nothing] => "loses all tables",
            };
            affected.entry(text.to_owned()).or_default().push(email);
        }
        for (reader, mut name) in readers {
            if matches!(reader, Grantee::Group(_)) {
                name.insert_str(0, "group ");
            }
            if started.elapsed() > REPORT_TIME {
                let text = "not examined in time".to_owned();
                affected.entry(text).or_default().push(name);
                continue;
            }
            let is_new = newcomers.contains(&reader);
            for ((words, why), objects) in comparison.changes(&reader, is_new).await? {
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
