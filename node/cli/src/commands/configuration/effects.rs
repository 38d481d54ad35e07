//! Prints what the changes of a configuration mean.

use indicatif::HumanCount;
use lakewright_api::admin::{
    ConfigurationEffects, EntityDiff, MartDiff, MetricDiff, PackPlanAction, PackPlanEntry,
};

use crate::commands::pack::plan;

pub(super) fn lines(effects: &ConfigurationEffects) -> Vec<String> {
    let mut rebuilt = Vec::from_iter(effects.tables.iter().filter_map(table));
    let stored = effects.definitions.iter().filter(|definition| definition.action != "change");
    rebuilt.extend(
        stored
            .filter(|definition| ["mart", "view", "index"].contains(&&*definition.kind))
            .map(plan::describe),
    );
    let is_withheld = effects.figures_withheld;
    let sections = [
        ("Access", effects.access.clone()),
        ("Builds", rebuilt),
        ("Rows", effects.entities.iter().filter_map(|diff| rows(diff, is_withheld)).collect()),
        ("Marts", effects.marts.iter().filter_map(|diff| mart(diff, is_withheld)).collect()),
        ("Metrics", effects.metrics.iter().map(|diff| metric(diff, is_withheld)).collect()),
        ("Not determined", effects.notices.clone()),
    ];
    let mut all = Vec::new();
    for (title, section_lines) in
        sections.into_iter().filter(|(_, section_lines)| !section_lines.is_empty())
    {
        all.push(format!("{title}:"));
        all.extend(section_lines.iter().map(|line| format!("  {line}")));
    }
    all
}

fn table(entry: &PackPlanEntry) -> Option<String> {
    let action = match entry.action() {
        PackPlanAction::Create => "create",
        PackPlanAction::AddColumns => "add columns to",
        PackPlanAction::Rebuild => "rebuild",
        PackPlanAction::LookUp => "refresh the lookups of",
        _ => return None,
    };
    let cost = match entry.records {
        0 => String::new(),
        records => format!(" from {} records in Bronze", HumanCount(records)),
    };
    Some(format!("{action} the table of entity {}{cost}", entry.entity))
}

fn rows(entity: &EntityDiff, is_withheld: bool) -> Option<String> {
    let counts = [entity.added, entity.vanished, entity.changed];
    let [added, removed, changed] = counts.map(HumanCount);
    let mut line = match is_withheld {
        true => format!("silver.{} changes", entity.table),
        false => {
            format!("silver.{}: {added} added, {removed} removed, {changed} changed", entity.table)
        }
    };
    if entity.records < entity.of {
        line += &format!(", in the newest {} records", HumanCount(entity.records));
    }
    if !entity.rebuilt && !entity.looked_up {
        line += ", only after `lakewright table rebuild`";
    }
    (is_withheld || counts != [0; 3]).then_some(line)
}

fn mart(diff: &MartDiff, is_withheld: bool) -> Option<String> {
    if !diff.failed.is_empty() {
        return Some(format!("{} cannot be built: {}", diff.mart, diff.failed));
    }
    let differs = diff.rows_before != diff.rows_after
        || diff.columns.iter().any(|column| column.before != column.after);
    (is_withheld || differs).then(|| format!("{} changes", diff.mart))
}

fn metric(diff: &MetricDiff, is_withheld: bool) -> String {
    let month = if diff.month.is_empty() { String::new() } else { format!(" in {}", diff.month) };
    let [before, after] = [&diff.before, &diff.after]
        .map(|text| if text.is_empty() { "none" } else { text.as_str() });
    match diff.failed.as_str() {
        "" if is_withheld => format!("{}{month} changes", diff.metric),
        "" => format!("{}{month}: {before} -> {after}", diff.metric),
        why => format!("{}{month} cannot be computed: {why}", diff.metric),
    }
}
