//! Merges the definitions in a tenant's packs.
//!
//! This is unrelated to the merge of a Silver table. A **draft** is a valid model whose metrics are
//! not yet resolved.

mod conversions;
mod copies;
mod lineage;
mod metric;
mod missing;
mod model;
mod place;
mod rates;
mod source;
mod unconverted;
mod words;

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::calendar::Calendar;
use crate::definitions::{Definitions, Fault, is_builtin};
use crate::parse::yaml::LineError;
use crate::parse::{RawMetric, RawModel, SharedJoin};
use model::Draft;
pub(crate) use source::Source;

/// Merges packs. A conflict is attributed to the later pack.
///
/// If one of the tenant's own packs has errors, all of its definitions are omitted, so that a
/// partly valid file cannot change the metrics of other packs.
pub(crate) fn merge(sources: &[Arc<Source>]) -> Definitions {
    let mut active: Vec<&Source> = sources.iter().map(Arc::as_ref).collect();
    active.sort_by_key(|source| !is_builtin(&source.name));
    let mut omitted = Vec::new();
    loop {
        let mut merged = merge_once(&active, sources);
        let has_faults = |source: &Source| {
            !is_builtin(&source.name) && merged.faults.iter().any(|f| f.origin.pack == source.name)
        };
        // A syntax error is certainly the pack's own, and may be the cause of the other errors.
        let culprit = (0..active.len())
            .filter(|at| has_faults(active[*at]))
            .max_by_key(|at| !active[*at].parsed.faults.is_empty());
        let Some(culprit) = culprit else {
            merged.faults.append(&mut omitted);
            merged.faults.sort();
            return merged;
        };
        let pack = &active.remove(culprit).name;
        omitted.extend(merged.faults.into_iter().filter(|fault| fault.origin.pack == *pack));
    }
}

/// Merges the definitions of `active` over the tables of `all`.
fn merge_once(active: &[&Source], all: &[Arc<Source>]) -> Definitions {
    let mut faults: Vec<Fault> = active.iter().flat_map(|s| s.parsed.faults.clone()).collect();
    let calendar = calendar(active, &mut faults);
    let dates = source::dates(active, all, &mut faults);
    // Metrics that lose their model to an error or a replacement are not reported separately.
    let mut incomplete: BTreeSet<&str> =
        active.iter().filter(|s| s.parsed.lacks_models).map(|s| s.name.as_str()).collect();
    let mut drafts = Vec::new();
    for (raw, replaces) in models(active, &mut faults) {
        incomplete.extend(replaces.map(|old| old.origin.pack.as_str()));
        match Draft::new(raw, all, &calendar, &dates) {
            Ok(mut draft) => {
                draft.replaces = replaces;
                draft.unconverted = raw.unconverted.as_ref();
                drafts.push(draft);
            }
            Err(e) => {
                faults.push(raw.origin.report("model", &raw.name, &e));
                incomplete.insert(&raw.origin.pack);
            }
        }
    }
    let mut invalid: BTreeSet<(String, String)> = BTreeSet::new();
    for source in active {
        invalid
            .extend(source.parsed.invalid_metrics.iter().map(|m| (source.name.clone(), m.clone())));
    }
    let mut report = |raw: &RawMetric, error: LineError| {
        let mut used = raw.expression.value.references.iter();
        // Only the first error in a chain of metrics is useful.
        if !used.any(|name| invalid.contains(&(raw.origin.pack.clone(), name.clone()))) {
            faults.push(raw.origin.report("metric", &raw.name, &error));
        }
        invalid.insert((raw.origin.pack.clone(), raw.name.clone()));
    };
    let metrics = active.iter().flat_map(|source| &source.parsed.metrics).collect();
    for (raw, error) in place::place(&mut drafts, metrics) {
        if !incomplete.contains(raw.origin.pack.as_str()) {
            report(raw, error);
        }
    }
    let mut unattached = Vec::new();
    // Only now, so that the joined columns attract no metric of another model.
    for raw in active.iter().flat_map(|source| &source.parsed.joins) {
        unattached.extend(share_join(raw, &mut drafts, all));
    }
    for raw in active.iter().flat_map(|source| &source.parsed.extensions) {
        let error = place::extend(&mut drafts, raw).err();
        let error = error.filter(|_| !incomplete.contains(raw.origin.pack.as_str()));
        unattached.extend(error.map(|e| raw.origin.report("extension of", &raw.metric, &e)));
    }
    let mut models = Vec::new();
    for draft in &drafts {
        let mut model = draft.model.clone();
        for raw in &draft.metrics {
            match metric::resolve(&drafts, draft, raw) {
                Ok(metric) => model.metrics.push(metric),
                Err(_) if draft.replaces.is_some() && is_builtin(&raw.origin.pack) => {}
                Err(error) => report(raw, error),
            }
        }
        model.metrics.sort_by_key(|m| (!is_builtin(&m.origin.pack), m.origin.clone()));
        if let Some(raw) = draft.unconverted {
            match unconverted::derive(&drafts, draft, &model, raw) {
                Ok(derived) => model.unconverted = derived.map(Arc::new),
                Err(_) if incomplete.contains(model.origin.pack.as_str()) => {}
                Err(e) => unattached.push(model.origin.report("model", &model.name, &e)),
            }
        }
        models.push(Arc::new(model));
    }
    faults.append(&mut unattached);
    Definitions { calendar, models, faults }
}

/// Adds a join to its models. A built-in one skips those that are absent or the tenant's own.
fn share_join(raw: &SharedJoin, drafts: &mut [Draft<'_>], all: &[Arc<Source>]) -> Vec<Fault> {
    let is_own = !is_builtin(&raw.origin.pack);
    let mut faults = Vec::new();
    for name in &raw.models {
        let added = match drafts.iter_mut().find(|draft| draft.model.name == name.value) {
            Some(draft) if is_own || is_builtin(&draft.model.origin.pack) => {
                draft.add_shared_join(raw, all)
            }
            None if is_own => Err(name.error("the model does not exist")),
            _ => Ok(()),
        };
        faults.extend(added.err().map(|e| raw.origin.report("join to", &name.value, &e)));
    }
    faults
}

fn calendar(active: &[&Source], faults: &mut Vec<Fault>) -> Calendar {
    let mut declared = active.iter().flat_map(|source| &source.parsed.calendars);
    let Some((first, calendar)) = declared.next() else { return Calendar::default() };
    for (origin, _) in declared.filter(|(_, other)| other != calendar) {
        let message =
            format!("calendar: a tenant has one calendar, and {first} sets a different one");
        faults.push(Fault { origin: origin.clone(), message, subject: String::new() });
    }
    calendar.clone()
}

/// Returns the models in name order, each with the built-in model that it replaces.
fn models<'a>(
    active: &[&'a Source],
    faults: &mut Vec<Fault>,
) -> Vec<(&'a RawModel, Option<&'a RawModel>)> {
    let mut models: Vec<(&RawModel, Option<&RawModel>)> = Vec::new();
    for raw in active.iter().flat_map(|source| &source.parsed.models) {
        match models.iter_mut().find(|(other, _)| other.name == raw.name) {
            None => models.push((raw, None)),
            Some(entry) if is_builtin(&entry.0.origin.pack) && !is_builtin(&raw.origin.pack) => {
                *entry = (raw, Some(entry.0));
            }
            Some((other, _)) => {
                let error = raw.origin.error(format!("it is defined twice; see {}", other.origin));
                faults.push(raw.origin.report("model", &raw.name, &error));
            }
        }
    }
    models.sort_by(|a, b| a.0.name.cmp(&b.0.name));
    models
}
