//! Compares the definitions of marts, indexes, metrics, reports, settings and rates.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_metrics::{Definitions, Metric, Model, report};
use lakewright_proto::{Error, boxed};
use lakewright_query::marts::{VIEWS, stored_table};
use lakewright_query::{LoadedPack, QueryEngine, QuerySession};
use lakewright_storage::pack::{Mart, Pack, SearchIndex};

use crate::proposal::Proposal;

/// The name under which marts read the exchange rates.
const RATES: &str = "rates";

/// What becomes of a definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It is new.
    Create,
    /// It changes, but its own rows are not computed again.
    Change,
    /// It changes, and its rows are computed again.
    Rebuild,
    /// Its rows are computed again, because what it reads changes.
    Follow,
    /// It no longer exists.
    Remove,
}

/// A definition that a proposal affects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DefinitionChange {
    /// `mart`, `view`, `index`, `metric`, `report`, `setting` or `rates`.
    pub kind: &'static str,
    /// Its name. That of rates is their pack's.
    pub name: String,
    /// What becomes of it.
    pub outcome: Outcome,
    /// The cause, if the outcome does not imply it.
    pub reason: String,
}

type Verdict = Option<(Outcome, String)>;

/// Compares two sets of named definitions. `judge` gets those that are in both.
fn compare<T>(
    kind: &'static str,
    [old, new]: [BTreeMap<String, T>; 2],
    judge: impl Fn(&T, &T) -> Verdict,
) -> Vec<DefinitionChange> {
    let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let change = |name: &String| {
        let (outcome, reason) = match (old.get(name), new.get(name)) {
            (Some(old), Some(new)) => judge(old, new)?,
            (None, _) => (Outcome::Create, String::new()),
            (_, None) => (Outcome::Remove, String::new()),
        };
        Some(DefinitionChange { kind, name: name.clone(), outcome, reason })
    };
    names.into_iter().filter_map(change).collect()
}

fn kind_of_marts(pack: &Pack) -> &'static str {
    if pack.name() == VIEWS { "view" } else { "mart" }
}

fn judge_mart(old: &Mart, new: &Mart) -> Verdict {
    if (&old.sql, &old.clustering, old.layer) != (&new.sql, &new.clustering, new.layer) {
        return Some((Outcome::Rebuild, "its query changes".to_owned()));
    }
    let differs = *old != Mart { is_in_project: old.is_in_project, ..new.clone() };
    differs.then(|| (Outcome::Change, "its options or descriptions change".to_owned()))
}

fn judge_index(old: &SearchIndex, new: &SearchIndex) -> Verdict {
    if (old.fingerprint(), &old.model) != (new.fingerprint(), &new.model) || old.text != new.text {
        return Some((Outcome::Rebuild, "its text or model changes".to_owned()));
    }
    if old.columns != new.columns {
        return Some((Outcome::Change, "the columns of its Lance dataset change".to_owned()));
    }
    (old.description != new.description)
        .then(|| (Outcome::Change, "its description changes".to_owned()))
}

fn of_pack(old: Option<&Pack>, new: &Pack) -> Vec<DefinitionChange> {
    let both = [old, Some(new)];
    let marts = both.map(|pack| {
        pack.into_iter().flat_map(Pack::marts).map(|mart| (mart.name.clone(), mart)).collect()
    });
    let mut all = compare(kind_of_marts(new), marts, |old, new| judge_mart(old, new));
    let indexes = both.map(|pack| {
        pack.into_iter().flat_map(Pack::search).map(|index| (index.name.clone(), index)).collect()
    });
    all.extend(compare("index", indexes, |old, new| judge_index(old, new)));
    let Some(old) = old else { return all };
    let settings = [old, new]
        .map(|pack| pack.settings().list().map(|[name, value, _]| (name, value)).collect());
    all.extend(compare::<String>("setting", settings, |old, new| {
        (old != new).then(|| (Outcome::Change, format!("from {old:?} to {new:?}")))
    }));
    let rates = [old, new].map(|pack| BTreeMap::from([(new.name().to_owned(), pack.rates())]));
    all.extend(compare(RATES, rates, |old, new| {
        (old != new).then(|| (Outcome::Change, String::new()))
    }));
    all
}

fn of_reports(both: [Option<&LoadedPack>; 2]) -> Vec<DefinitionChange> {
    let reports = both.map(|pack| {
        let files = pack.into_iter().flat_map(|pack| &pack.files);
        files.filter_map(|(path, text)| Some((report::name_of(path)?.to_owned(), text))).collect()
    });
    compare("report", reports, |old, new| (old != new).then(|| (Outcome::Change, String::new())))
}

fn of_metrics(both: [&Definitions; 2]) -> Vec<DefinitionChange> {
    let metrics = both.map(|all| {
        let named = |(model, metric): (&Arc<Model>, &Metric)| {
            let Model { schema, table, filter, time, .. } = model.as_ref();
            let meaning = (schema.clone(), table.clone(), filter.clone(), time.clone());
            (format!("{}.{}", model.name, metric.name), (meaning, metric.formula.clone()))
        };
        all.metrics().map(named).collect()
    });
    compare("metric", metrics, |old, new| {
        (old != new).then(|| (Outcome::Change, "its formula or rows change".to_owned()))
    })
}

/// Compares the definitions in the proposed versions with those that are pinned in a session.
pub(super) fn of_packs(
    before: &QuerySession,
    proposal: &Proposal,
) -> Result<Vec<DefinitionChange>, Error> {
    let pinned = before.packs()?;
    let changes = proposal.versions().flat_map(|new| {
        let old = pinned.iter().find(|old| old.pack.name() == new.pack.name());
        let mut all = of_pack(old.map(|old| &old.pack), &new.pack);
        all.extend(of_reports([old.map(Arc::as_ref), Some(new.as_ref())]));
        all
    });
    Ok(changes.collect())
}

/// Returns the tables that have other rows because of their own definitions.
pub(super) fn redefined(changes: &[DefinitionChange]) -> BTreeSet<String> {
    let table = |change: &DefinitionChange| match change.kind {
        RATES => Some(RATES.to_owned()),
        "mart" | "view" if change.outcome != Outcome::Change => Some(change.name.clone()),
        _ => None,
    };
    changes.iter().filter_map(table).collect()
}

/// Returns the definitions that a proposal changes, and the marts that are rebuilt as a result.
#[boxed]
pub async fn definitions(
    engine: &QueryEngine,
    proposal: &Proposal,
) -> Result<Vec<DefinitionChange>, Error> {
    let open = || engine.session(proposal.tenant, None);
    let before = open()?.with_empty_marts()?;
    let after = proposal.pinned_in(engine, open()?)?;
    let mut all = of_packs(&before, proposal)?;
    let metrics = of_metrics([&*before.definitions()?, &*after.definitions()?]);
    // Nothing that exists can read what is new.
    all.sort_by_key(|change| change.outcome == Outcome::Create);
    let mut changed = redefined(&all[..all.partition_point(|c| c.outcome != Outcome::Create)]);
    for candidate in &proposal.packs {
        for (entity, plan) in candidate.pack.pack.entities().iter().zip(&candidate.entities) {
            if plan.rebuild.is_some() || plan.lookups_changed {
                changed.insert(entity.table().to_owned());
            }
        }
    }
    let redefines_metrics = metrics.iter().any(|metric| metric.outcome == Outcome::Change);
    let redefined_marts = redefined(&all);
    for (pack, mart) in before.marts()? {
        if redefined_marts.contains(&mart.name) || !before.is_required(&pack, &mart)? {
            continue;
        }
        let reads_metrics = redefines_metrics
            && before.mart_shape(&pack, &mart).await.is_ok_and(|shape| shape.uses_definitions);
        if reads_metrics || reads_any(&before, &pack, &mart, &changed).await? {
            let kind = kind_of_marts(&pack.pack);
            let reason = "what it reads changes".to_owned();
            all.push(DefinitionChange { kind, name: mart.name, outcome: Outcome::Follow, reason });
        }
    }
    all.extend(metrics);
    Ok(all)
}

/// Returns whether a mart reads one of the `changed` tables, directly or through other marts.
pub(super) async fn reads_any(
    session: &QuerySession,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    changed: &BTreeSet<String>,
) -> Result<bool, Error> {
    let mut pending = vec![(Arc::clone(pack), mart.clone())];
    let mut seen = BTreeSet::new();
    while let Some((pack, mart)) = pending.pop().filter(|_| !changed.is_empty()) {
        // Include a mart that fails to plan, so that its error is reported.
        let Ok(shape) = session.mart_shape(&pack, &mart).await else { return Ok(true) };
        for (layer, name) in &shape.reads {
            let name = stored_table(*layer, name);
            if changed.contains(name) {
                return Ok(true);
            }
            if seen.insert((*layer, name.to_owned())) {
                pending.extend(session.mart(*layer, name)?);
            }
        }
    }
    Ok(false)
}
