//! `lakewright pack diff`: progress display and report.

use std::time::Duration;

use indicatif::HumanCount;
use lakewright_api::admin::{
    ColumnNumbers, DiffPackReport, DiffPackRequest, EntityDiff, MartDiff, RowDiff,
};
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};
use tonic::Status;

use crate::Context;
use crate::client::{Admin, explain};
use crate::commands::pack;
use crate::output::{Format, derived, table};

/// Runs the comparison and prints its report. The outer error means that the node rejected the
/// request.
pub(crate) async fn diff(
    ctx: &Context,
    admin: &mut Admin,
    tenant: &str,
    named: &str,
    records: u64,
) -> Result<Result<(), Error>, Status> {
    let (name, files) = match pack::resolve_argument(ctx, admin, named).await {
        Ok(named) => named,
        Err(e) => return Ok(Err(e)),
    };
    let mut stream = admin
        .diff_pack(DiffPackRequest { tenant: tenant.to_owned(), pack: name, files, records })
        .await?
        .into_inner();
    let bar = crate::commands::progress::bar(ctx, "");
    bar.enable_steady_tick(Duration::from_millis(120));
    let report = loop {
        match stream.message().await {
            Ok(Some(p)) => {
                bar.set_prefix(if p.entity.is_empty() { "marts".to_owned() } else { p.entity });
                bar.set_length(p.of);
                bar.set_position(p.records);
                bar.set_message(format!(
                    "{} of {} records checked by both versions",
                    HumanCount(p.records),
                    HumanCount(p.of)
                ));
                if let Some(report) = p.report {
                    break Some(report);
                }
            }
            Ok(None) => break None,
            Err(status) => {
                bar.abandon();
                return Ok(Err(explain(&status)));
            }
        }
    };
    bar.finish_and_clear();
    Ok(match report {
        Some(report) => show(ctx, &report),
        None => Err(Error::new(
            ErrorCode::Unavailable,
            "the comparison ended without a report; nothing was changed, so you can retry",
        )),
    })
}

fn show(ctx: &Context, report: &DiffPackReport) -> Result<(), Error> {
    report.notices.iter().for_each(|notice| ctx.out.notice(notice));
    // The report has the other marts, and all that a first version defines would be noise.
    for change in report.definitions.iter().filter(|_| !report.pinned.is_empty()) {
        if report.marts.iter().all(|mart| mart.mart != change.name) {
            ctx.out.notice(&format!("pinning will {}", pack::plan::describe(change)));
        }
    }
    match ctx.out.format() {
        Format::Json => ctx.out.json(&derived::json(report)),
        Format::Csv | Format::SafeCsv => {
            let rows: Vec<Value> = report
                .entities
                .iter()
                .flat_map(|e| e.rows.iter().flat_map(|r| cells(e, r)))
                .collect();
            ctx.out.list(
                &rows,
                &[
                    ("", "entity"),
                    ("", "row"),
                    ("", "key"),
                    ("", "column"),
                    ("", "before"),
                    ("", "after"),
                ],
                "",
            )
        }
        Format::Table => ctx.out.line(&text(report)),
    }
}

/// Formats the report as text.
pub(crate) fn text(report: &DiffPackReport) -> String {
    let mut parts: Vec<String> = report.entities.iter().map(entity_text).collect();
    let marts: Vec<Value> = report.marts.iter().flat_map(mart_lines).collect();
    if !marts.is_empty() {
        parts.push(table(
            &marts,
            &[("MART", "mart"), ("COLUMN", "column"), ("BEFORE", "before"), ("AFTER", "after")],
        ));
    }
    if !report.metrics.is_empty() {
        let rows = derived::rows(&report.metrics);
        let mut columns = vec![
            ("METRIC", "metric"),
            ("CLOSED MONTH", "month"),
            ("BEFORE", "before"),
            ("AFTER", "after"),
        ];
        columns.extend(
            report.metrics.iter().any(|m| !m.failed.is_empty()).then_some(("ERROR", "failed")),
        );
        parts.push(table(&rows, &columns));
    }
    if parts.is_empty() {
        return "no changes: both versions produce the same rows and quality results".to_owned();
    }
    parts.join("\n\n")
}

fn entity_text(e: &EntityDiff) -> String {
    let name = format!("{} (silver.{})", e.entity, e.table);
    if !e.refused.is_empty() {
        return format!("{name}: change not allowed: {}", e.refused);
    }
    let count = |n: u64| HumanCount(n).to_string();
    let seen = if e.records < e.of {
        format!("the newest {} of {}", count(e.records), count(e.of))
    } else {
        format!("all {}", count(e.records))
    };
    let mut lines = vec![
        format!("{name}: {seen} records"),
        format!(
            "  rows      {} before, {} after: {} added, {} removed, {} changed",
            count(e.rows_before),
            count(e.rows_after),
            count(e.added),
            count(e.vanished),
            count(e.changed)
        ),
        format!(
            "  rejected  {} records before, {} after",
            count(e.rejected_before),
            count(e.rejected_after)
        ),
    ];
    if !e.columns.is_empty() {
        let columns: Vec<String> =
            e.columns.iter().map(|c| format!("{} ({})", c.column, count(c.rows))).collect();
        let part = if e.compared < e.changed {
            format!(", in a sample of {} changed rows", count(e.compared))
        } else {
            String::new()
        };
        lines.push(format!("  columns   {}{part}", columns.join(", ")));
    }
    let follows = e.looked_up && e.changed > 0;
    if !e.rebuilt && follows {
        lines.push("  Pinning refreshes the lookup columns of these rows.".to_owned());
    }
    if !e.rebuilt && e.added + e.vanished + if follows { 0 } else { e.changed } > 0 {
        lines.push(format!(
            "  Pinning does not change these rows; run `lakewright table rebuild silver.{}` to update them.",
            e.table
        ));
    }
    let rules = derived::rows(&e.rules);
    if !rules.is_empty() {
        let columns = [
            ("RULE", "rule"),
            ("RECORDS", "verdict"),
            ("BEFORE", "before"),
            ("AFTER", "after"),
            ("NEWLY", "newly"),
            ("NO LONGER", "no_longer"),
            ("KEYS", "keys"),
        ];
        lines.push(table(&rules, &columns));
    }
    let rows: Vec<Value> = e.rows.iter().flat_map(|r| cells(e, r)).collect();
    if !rows.is_empty() {
        lines.push(table(
            &rows,
            &[
                ("ROW", "row"),
                ("KEY", "key"),
                ("COLUMN", "column"),
                ("BEFORE", "before"),
                ("AFTER", "after"),
            ],
        ));
    }
    lines.join("\n")
}

/// Returns one output line per changed column of a row.
fn cells(e: &EntityDiff, r: &RowDiff) -> Vec<Value> {
    let cell = |column: &str, before: &Option<String>, after: &Option<String>| json!({ "entity": e.entity, "row": r.kind, "key": r.key, "column": column, "before": before, "after": after });
    if r.values.is_empty() {
        return vec![cell("", &None, &None)];
    }
    r.values.iter().map(|v| cell(&v.column, &v.before, &v.after)).collect()
}

/// Returns a line for the mart's row count and one for each column whose statistics changed.
fn mart_lines(m: &MartDiff) -> Vec<Value> {
    let line = |column: &str, before: String, after: String| json!({ "mart": m.mart, "column": column, "before": before, "after": after });
    if !m.failed.is_empty() {
        return vec![line("", String::new(), format!("cannot be built: {}", m.failed))];
    }
    let rows = |n: Option<u64>| {
        n.map_or_else(|| "no such mart".to_owned(), |n| format!("{} rows", HumanCount(n)))
    };
    let mut out = vec![line("", rows(m.rows_before), rows(m.rows_after))];
    for c in m.columns.iter().filter(|c| c.before != c.after) {
        out.push(line(&c.column, numbers(&c.before), numbers(&c.after)));
    }
    out
}

fn numbers(n: &Option<ColumnNumbers>) -> String {
    let Some(n) = n else { return "no such column".to_owned() };
    let filled = format!("{} values", HumanCount(n.filled));
    match (&n.sum, &n.least, &n.largest) {
        (Some(sum), Some(least), Some(largest)) => {
            format!("sum {sum} over {filled}, {least} to {largest}")
        }
        (None, Some(least), Some(largest)) => format!("{filled}, {least} to {largest}"),
        _ => filled,
    }
}

#[cfg(test)]
mod tests {
    //! Tests for the text report.

    use lakewright_api::admin::{ColumnCount, MartColumnDiff, RuleDiff, ValueDiff};

    use super::*;

    fn order() -> EntityDiff {
        EntityDiff {
            entity: "Order".into(),
            table: "purchase".into(),
            records: 1_000,
            of: 20_000,
            rows_before: 900,
            rows_after: 890,
            vanished: 10,
            changed: 300,
            compared: 200,
            columns: vec![ColumnCount { column: "total".into(), rows: 200 }],
            rows: vec![RowDiff {
                kind: "changed".into(),
                key: "k1".into(),
                values: vec![ValueDiff {
                    column: "total".into(),
                    before: Some("1.00".into()),
                    after: None,
                }],
                ..RowDiff::default()
            }],
            rules: vec![RuleDiff {
                verdict: "rejected".into(),
                rule: "has_total".into(),
                after: 10,
                newly: 10,
                ..RuleDiff::default()
            }],
            rejected_after: 10,
            ..EntityDiff::default()
        }
    }

    fn render(entity: EntityDiff) -> String {
        text(&DiffPackReport { entities: vec![entity], ..DiffPackReport::default() })
    }

    #[test]
    fn report_notes_sampling_and_required_rebuilds() {
        let output = render(order());
        for words in [
            "Order (silver.purchase): the newest 1,000 of 20,000 records",
            "900 before, 890 after: 0 added, 10 removed, 300 changed",
            "total (200), in a sample of 200 changed rows",
            "run `lakewright table rebuild silver.purchase`",
            "has_total",
            "k1",
        ] {
            assert!(output.contains(words), "{words}: {output}");
        }
        let all = render(EntityDiff { records: 20_000, compared: 300, rebuilt: true, ..order() });
        assert!(
            all.contains("all 20,000 records")
                && !all.contains("in a sample")
                && !all.contains("table rebuild"),
            "{all}"
        );
        assert_eq!(
            render(EntityDiff { refused: "its key".into(), ..order() }),
            "Order (silver.purchase): change not allowed: its key"
        );
        assert!(text(&DiffPackReport::default()).starts_with("no changes"));
    }

    #[test]
    fn report_lists_only_changed_mart_columns() {
        let numbers = |sum: &str| {
            Some(ColumnNumbers {
                filled: 2,
                sum: Some(sum.into()),
                least: Some("1".into()),
                largest: Some("3".into()),
            })
        };
        let column =
            |name: &str, before, after| MartColumnDiff { column: name.into(), before, after };
        let columns = vec![
            column("same", numbers("4"), numbers("4")),
            column("sum", numbers("4"), numbers("5")),
            column("gone", numbers("1"), None),
        ];
        let mart = MartDiff {
            mart: "totals".into(),
            rows_before: Some(2),
            rows_after: Some(2),
            columns,
            ..MartDiff::default()
        };
        let failed =
            MartDiff { mart: "bad".into(), failed: "no column x".into(), ..MartDiff::default() };
        let output =
            text(&DiffPackReport { marts: vec![mart, failed], ..DiffPackReport::default() });
        for words in [
            "sum 4 over 2 values, 1 to 3",
            "sum 5 over 2 values, 1 to 3",
            "no such column",
            "cannot be built: no column x",
        ] {
            assert!(output.contains(words), "{words}: {output}");
        }
        assert!(!output.contains("same"), "{output}");
    }
}
