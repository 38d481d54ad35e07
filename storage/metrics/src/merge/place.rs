//! Assigns each metric to a model.

use std::collections::BTreeMap;

use lakewright_storage::nearest::suggestion;

use super::model::Draft;
use crate::definitions::{is_builtin, prefer_own};
use crate::parse::yaml::LineError;
use crate::parse::{RawExtension, RawMetric};

/// The built-in models that inference prefers. The first is also preferred to the others.
const CORE_MODELS: [&str; 6] =
    ["opportunities", "revenue", "contracts", "pipeline", "marketing", "compliance"];
/// The other built-in models, in the order in which tenants got them.
const GENERATIONS: [&str; 2] = [
    "opportunity_outcomes recognition booking_entries renewals settlement receivables transfers taxes",
    "forecast forecast_accuracy metering renewal_risk offers offer_acceptances retention \
     receivable_history",
];

/// Adds the metrics to their models and returns those that fit none.
pub(super) fn place<'a>(
    drafts: &mut [Draft<'a>],
    mut pending: Vec<&'a RawMetric>,
) -> Vec<(&'a RawMetric, LineError)> {
    let mut errors = Vec::new();
    while !pending.is_empty() {
        // A metric's model depends on those of the metrics that it uses, so they go first.
        let by_name: BTreeMap<&str, &RawMetric> = pending.iter().map(|m| (&*m.name, *m)).collect();
        let (ready, waiting): (Vec<_>, Vec<_>) = pending
            .iter()
            .copied()
            .partition(|m| m.model.is_some() || awaited(m, &by_name).is_none());
        if ready.is_empty() {
            errors.extend(waiting.iter().map(|metric| (*metric, cycle(metric, &by_name))));
            break;
        }
        for metric in ready {
            if let Err(e) = choose(drafts, metric).and_then(|at| add(&mut drafts[at], metric)) {
                errors.push((metric, e));
            }
        }
        pending = waiting;
    }
    errors
}

/// Returns a pending metric that `metric` uses.
fn awaited<'a>(
    metric: &RawMetric,
    pending: &BTreeMap<&str, &'a RawMetric>,
) -> Option<&'a RawMetric> {
    metric.expression.value.references.iter().find_map(|name| pending.get(name.as_str()).copied())
}

fn cycle(metric: &RawMetric, pending: &BTreeMap<&str, &RawMetric>) -> LineError {
    let mut path: Vec<&str> = Vec::new();
    for next in std::iter::successors(Some(metric), |m| awaited(m, pending)).take(MAX_DEPTH) {
        path.push(&next.name);
        if path[..path.len() - 1].contains(&next.name.as_str()) {
            break;
        }
    }
    metric.expression.error(cycle_message(&path))
}

/// The maximum length of a chain of metrics that use each other.
pub(super) const MAX_DEPTH: usize = 16;

pub(super) fn cycle_message(path: &[&str]) -> String {
    format!("metric references form a cycle: {}", path.join(" -> "))
}

/// Returns whether a metric may join a model. A built-in metric follows its model's replacement
/// only if that reads the same table.
fn is_visible(draft: &Draft<'_>, metric: &RawMetric) -> bool {
    !is_builtin(&metric.origin.pack)
        || draft
            .replaces
            .map_or(metric.model.is_some() || is_builtin(&draft.model.origin.pack), |old| {
                old.table.value.name == draft.model.table
            })
}

/// Ranks a model for a metric. A built-in model that `connect` or an upgrade adds must not take over
/// a tenant's metric, so it yields to the earlier ones. An unlisted model is the latest.
fn generation(draft: &Draft<'_>, metric: &RawMetric) -> usize {
    let name = draft.model.name.as_str();
    let pack = &draft.model.origin.pack;
    if !is_builtin(pack) || *pack == metric.origin.pack || CORE_MODELS.contains(&name) {
        return 0;
    }
    let lists = |models: &&str| models.split(' ').any(|model| model == name);
    GENERATIONS.iter().position(lists).unwrap_or(GENERATIONS.len())
}

fn choose(drafts: &[Draft<'_>], metric: &RawMetric) -> Result<usize, LineError> {
    let mut eligible: Vec<(usize, &Draft<'_>)> =
        drafts.iter().enumerate().filter(|(_, draft)| is_visible(draft, metric)).collect();
    let names = |models: &[(usize, &Draft<'_>)]| -> Vec<String> {
        models.iter().map(|(_, draft)| draft.model.name.clone()).collect()
    };
    if let Some(model) = &metric.model {
        let name = &model.value;
        let at = eligible.iter().find(|(_, d)| d.model.name == *name).map(|(at, _)| *at);
        let visible: Vec<_> = eligible.iter().map(|(_, draft)| *draft).collect();
        return at.ok_or_else(|| model.error(unknown_model(name, &visible)));
    }
    let expression = &metric.expression.value;
    let is_same_pack = |draft: &Draft<'_>| draft.model.origin.pack == metric.origin.pack;
    let has_columns = |draft: &Draft<'_>| expression.columns.is_subset(&draft.shape.columns);
    let has_rows =
        |draft: &Draft<'_>| has_columns(draft) || !draft.shape.is_complete && is_same_pack(draft);
    // A metric over several models belongs to that of its aggregates, or else of its first metric.
    let fits = |draft: &Draft<'_>| {
        has_rows(draft)
            && expression.references.iter().all(|name| drafts.iter().any(|d| d.has_metric(name)))
            && expression.leader.as_ref().is_none_or(|(model, name)| match model {
                Some(model) => draft.model.name == *model,
                None => draft.has_metric(name),
            })
    };
    if !eligible.iter().any(|(_, draft)| fits(draft)) {
        return Err(metric.expression.error(no_model(&eligible, metric)));
    }
    let preferences: [&dyn Fn(&Draft<'_>) -> bool; 14] = [
        &fits,
        &|draft| expression.references.iter().all(|name| draft.has_metric(name)),
        &|draft| {
            let dimensions = draft.dimensions();
            metric.dimensions.iter().flatten().all(|name| dimensions.contains(&name.value))
        },
        &|draft| generation(draft, metric) == 0,
        &|draft| generation(draft, metric) == 1,
        &is_same_pack,
        &|draft| is_same_pack(draft) && draft.model.origin.file == metric.origin.file,
        &has_columns,
        // A tenant's metric wins over a built-in one with the same name.
        &|draft| {
            let mut tenant_metrics = draft.metrics.iter().filter(|m| !is_builtin(&m.origin.pack));
            tenant_metrics.any(|m| expression.references.contains(&m.name))
        },
        &|draft| !is_same_pack(draft) && draft.has_metric(&metric.name),
        &|draft| is_builtin(&draft.model.origin.pack),
        // Additions to the built-in packs must not make a tenant's metric ambiguous.
        &|draft| {
            is_builtin(&draft.model.origin.pack) && CORE_MODELS.contains(&draft.model.name.as_str())
        },
        &|draft| !metric.dimensions.iter().flatten().any(|name| draft.model.is_detail(&name.value)),
        &|draft| {
            is_builtin(&draft.model.origin.pack)
                && draft.model.name == CORE_MODELS[0]
                && (metric.dimensions.is_some() || !expression.columns.is_empty())
        },
    ];
    for prefers in preferences {
        if eligible.iter().any(|(_, draft)| prefers(draft)) {
            eligible.retain(|(_, draft)| prefers(draft));
        }
    }
    match eligible[..] {
        [(at, _)] => Ok(at),
        _ => Err(metric.expression.error(format!(
            "its model is ambiguous; set `model` to one of {}",
            names(&eligible).join(", ")
        ))),
    }
}

/// Explains why no model has all the names that a metric uses.
fn no_model(drafts: &[(usize, &Draft<'_>)], metric: &RawMetric) -> String {
    if drafts.is_empty() {
        return "the tenant has no model; define one in `models`, or first pin a pack that does, \
                such as aws-partner"
            .to_owned();
    }
    let expression = &metric.expression.value;
    let drafts = || drafts.iter().map(|(_, draft)| *draft);
    if let Some(name) = expression.references.iter().find(|n| !drafts().any(|d| d.has_metric(n))) {
        return unknown_metric(name, &drafts().collect::<Vec<_>>());
    }
    if let Some((Some(name), _)) = &expression.leader {
        return unknown_model(name, &drafts().collect::<Vec<_>>());
    }
    let mut columns: Vec<&String> = drafts().flat_map(|draft| &draft.shape.columns).collect();
    columns.sort();
    columns.dedup();
    if let Some(name) = expression.columns.iter().find(|name| !columns.contains(name)) {
        let mut hint = suggestion(name, &columns);
        if !hint.ends_with('?') && drafts().any(|draft| !draft.shape.is_complete) {
            hint = "; if the model reads a mart that uses `SELECT *`, set `model`".to_owned();
        }
        return format!("column {name} was not found in any model{hint}");
    }
    let used: Vec<&str> = expression.columns.union(&expression.references).map(|n| &**n).collect();
    format!(
        "no model has all of {}; aggregates cannot span models, so define a metric in each model \
         and combine them as MODEL.METRIC",
        used.join(", ")
    )
}

fn unknown_model(name: &str, drafts: &[&Draft<'_>]) -> String {
    let model_names: Vec<_> = drafts.iter().map(|draft| &draft.model.name).collect();
    format!("model {name} does not exist{}", suggestion(name, &model_names))
}

/// Returns a metric and the position of its model. A tenant's own metric hides a built-in one.
pub(super) fn find<'a>(
    drafts: &[Draft<'a>],
    model: Option<&str>,
    name: &str,
) -> Result<(usize, &'a RawMetric), String> {
    let mut searched = Vec::new();
    let mut matching = Vec::new();
    for (at, draft) in drafts.iter().enumerate() {
        if model.is_none_or(|model| draft.model.name == model) {
            searched.push(draft);
            matching.extend(draft.metrics.iter().find(|m| m.name == name).map(|m| (at, *m)));
        }
    }
    prefer_own(&mut matching, |(_, metric)| !is_builtin(&metric.origin.pack));
    match (&matching[..], model) {
        ([only], _) => Ok(*only),
        ([], Some(model)) if searched.is_empty() => {
            Err(unknown_model(model, &drafts.iter().collect::<Vec<_>>()))
        }
        ([], _) => Err(unknown_metric(name, &searched)),
        _ => {
            let models: Vec<&str> =
                matching.iter().map(|(at, _)| &*drafts[*at].model.name).collect();
            Err(format!("metric {name} is ambiguous; give its model, {}", models.join(" or ")))
        }
    }
}

/// Attaches an extension to its metric's model. A built-in one does not apply to a replacement.
pub(super) fn extend<'a>(drafts: &mut [Draft<'a>], raw: &'a RawExtension) -> Result<(), LineError> {
    let (at, metric) =
        find(drafts, raw.model.as_deref(), &raw.metric).map_err(|why| raw.origin.error(why))?;
    if !is_builtin(&raw.origin.pack) || is_builtin(&metric.origin.pack) {
        drafts[at].extensions.push(raw);
    }
    drafts[at].require_dimensions(&raw.dimensions)
}

fn unknown_metric(name: &str, drafts: &[&Draft<'_>]) -> String {
    if drafts.iter().any(|draft| draft.shape.columns.contains(name)) {
        return format!("{name} is a column, not a metric; aggregate it, as in SUM({name})");
    }
    let metric_names: Vec<_> = drafts.iter().flat_map(|d| &d.metrics).map(|m| &m.name).collect();
    let scope =
        if let [only] = drafts { format!(" in model {}", only.model.name) } else { String::new() };
    format!("metric {name} does not exist{scope}{}", suggestion(name, &metric_names))
}

/// Adds a metric. A built-in metric, or one from the model's own pack, can be replaced once.
fn add<'a>(draft: &mut Draft<'a>, metric: &'a RawMetric) -> Result<(), LineError> {
    let rank =
        |m: &RawMetric| (!is_builtin(&m.origin.pack), m.origin.pack != draft.model.origin.pack);
    match draft.metrics.iter_mut().find(|other| other.name == metric.name) {
        None => draft.metrics.push(metric),
        Some(other) if rank(other) == rank(metric) => {
            return Err(metric.origin.error(format!("it is defined twice; see {}", other.origin)));
        }
        Some(other) if rank(other) < rank(metric) => *other = metric,
        Some(_) => {}
    }
    Ok(())
}
