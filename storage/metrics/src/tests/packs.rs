//! The built-in definitions, and how a tenant's packs extend them.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use super::{Definitions, Source, formula, merge, source, source_of};

const WIN_RATE: &str = "{COUNT(*) WHERE outcome = 'won' / COUNT(*) WHERE (CASE WHEN outcome = 'won' \
    OR (review_status IS DISTINCT FROM 'Rejected') THEN is_closed END)}";

fn builtin(name: &str) -> Arc<Source> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../packs").join(name);
    let mut pending = vec![root.clone()];
    let mut files = Vec::new();
    while let Some(path) = pending.pop() {
        if path.is_dir() {
            pending.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else {
            let name = path.strip_prefix(&root).unwrap().display().to_string();
            files.push((name, fs::read(path).unwrap()));
        }
    }
    source_of(&files)
}

/// Merges `aws-partner` with one pack per file.
fn extended(files: &[&str]) -> Definitions {
    let custom =
        files.iter().zip(["a", "b"]).map(|(yaml, name)| source(name, &[("metrics.yaml", *yaml)]));
    merge(&custom.chain([builtin("aws-partner")]).collect::<Vec<_>>())
}

#[test]
fn builtin_definitions_are_valid_alone_and_together() {
    let packs = ["aws-feeds", "aws-partner", "aws-usage", "crm"].map(builtin);
    packs.chunks(1).for_each(|pack| assert_eq!(merge(pack).faults, []));
    let all = merge(&packs);
    assert_eq!(all.faults, []);
    for (model, metric) in all.metrics() {
        all.metric(&metric.name).unwrap();
        assert!(!metric.description.is_empty() && !model.key.is_empty(), "{}", metric.name);
    }
    assert_eq!(formula(&all, "win_rate"), WIN_RATE);
    assert_eq!(
        formula(&all, "total_pipeline_value"),
        "SUM(expected_revenue_usd) WHERE (NOT (CASE WHEN outcome = 'won' \
         OR (review_status IS DISTINCT FROM 'Rejected') THEN is_closed END))"
    );
}

#[test]
fn the_outlook_adds_segments_to_the_builtin_models_that_exist() {
    let custom = source("a", &[("metrics.yaml", "models: [{name: contracts, table: deal}]")]);
    let merged = merge(&[builtin("aws-outlook"), builtin("aws-partner"), custom]);
    assert_eq!(merged.faults, []);
    assert!(merged.model("revenue").unwrap().metrics.iter().all(|m| m.allows("segment")));
    assert!(merged.model("contracts").unwrap().joins.is_empty());
    let all = merge(&["aws-feeds", "aws-outlook", "aws-partner", "crm"].map(builtin));
    assert!(all.faults.is_empty() && all.metrics().all(|(_, m)| all.metric(&m.name).is_ok()));
}

#[test]
fn the_outlook_does_not_change_an_inferred_model() {
    let custom =
        source("a", &[("metrics.yaml", "metrics: [{name: top, expression: MAX(amount_usd)}]")]);
    let merged = merge(&[builtin("aws-outlook"), builtin("aws-partner"), custom]);
    assert_eq!(formula(&merged, "booking_entries.top"), "MAX(amount_usd)");
}

#[test]
fn a_shared_join_needs_its_models_and_a_table_of_its_pack() {
    for (model, cause) in [("absent", "does not exist"), ("revenue", "not a table of this pack")] {
        let join =
            "table: customer_mart, on: {customer_id: customer_id}, take: {since: customer_since}";
        let faults = extended(&[&format!("joins: [{{models: [{model}], {join}}}]")]).faults;
        assert!(faults[0].message.contains(cause), "{faults:?}");
    }
}

#[test]
fn a_pack_adds_and_replaces_metrics() {
    let merged = extended(&[
        "metrics: [{name: percent, expression: win_rate * 100}]",
        "metrics: [{name: win_rate, expression: COUNT(outcome)}, {name: mrr, expression: MAX(mrr_usd)}]",
    ]);
    assert_eq!(formula(&merged, "percent"), "{COUNT(outcome) * 100}");
    assert_eq!(formula(&merged, "revenue.mrr"), "MAX(mrr_usd)");
}

#[test]
fn a_name_can_be_reused_in_another_model() {
    let merged = extended(&[
        "models: [{name: deals, table: deal}]\nmetrics: [{name: win_rate, expression: COUNT(*)}]",
    ]);
    assert_eq!(formula(&merged, "opportunities.win_rate"), WIN_RATE);
    assert_eq!(formula(&merged, "win_rate"), "COUNT(*)");
}

#[test]
fn other_packs_use_an_own_metric_that_has_a_new_builtin_name() {
    let merged = extended(&[
        "models: [{name: deals, table: deal}]\nmetrics: [{name: backlog, expression: COUNT(*)}]",
        "metrics: [{name: doubled, expression: backlog * 2}]",
    ]);
    assert_eq!(formula(&merged, "deals.doubled"), "{COUNT(*) * 2}");
}

#[test]
fn two_own_metrics_are_ambiguous() {
    let merged = extended(&[
        "models: [{name: deals, table: deal}]\nmetrics: [{name: backlog, expression: COUNT(*)}]",
        "models: [{name: jobs, table: job}]\nmetrics: [{name: backlog, expression: COUNT(*)}]",
    ]);
    assert!(formula(&merged, "backlog").ends_with("use deals.backlog or jobs.backlog"));
}

#[test]
fn a_replaced_model_keeps_its_metrics_only_over_the_same_table() {
    let same = extended(&["models: [{name: opportunities, table: partner_central_opportunity}]"]);
    assert_eq!(formula(&same, "opportunity_count"), "COUNT(*)");
    assert!(same.metric("win_rate").is_err() && same.faults.is_empty());
    let other = extended(&["models: [{name: opportunities, table: deal}]"]);
    assert!(other.model("opportunities").unwrap().metrics.is_empty() && other.faults.is_empty());
}

#[test]
fn an_invalid_pack_does_not_affect_other_packs() {
    let merged = extended(&[
        "metrics: [{name: win_rate, expression: COUNT(outcome)}, {name: broken}]",
        "metrics: [{name: same, expression: win_rate}]",
    ]);
    assert_eq!(formula(&merged, "same"), WIN_RATE);
    assert!(formula(&merged, "broken").contains("a/metrics.yaml:1"));
}

#[test]
fn conflicts_are_attributed_to_the_later_pack() {
    let replacement = "metrics: [{name: win_rate, expression: COUNT(outcome)}]";
    for files in [[replacement; 2], ["calendar: {zone: UTC}", "calendar: {zone: Asia/Tokyo}"]] {
        let faults = extended(&files).faults;
        assert_eq!((faults.len(), faults[0].origin.pack.as_str()), (1, "b"));
        assert!(faults[0].message.contains("a/metrics.yaml:1"));
    }
}

#[test]
fn the_key_closes_needs_upgraded_nodes() {
    for (key, is_new) in [("label: 'closes: false'", false), ("closes: true", true)] {
        let models = format!("models: [{{name: owners, table: owner, {key}}}]");
        assert_eq!(source("p", &[("metrics.yaml", &models)]).parsed.needs_version_2(), is_new);
    }
}
