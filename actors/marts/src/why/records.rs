//! Finds the source records of selected Silver rows, and the cause of each change.

use std::collections::{BTreeSet, HashMap};

use futures::TryStreamExt as _;
use lakewright_proto::{Error, Layer, quote};
use lakewright_storage::pack::VersionType;

use super::subject::{Base, Subject};
use super::text::{self, Row, columns_sql};
use super::{Cause, Line, Period, Record};

/// Records listed for each line and table.
const MAX_RECORDS: usize = 5;
const ADDRESS: &str = "concat(CAST(_address_shard AS TEXT), '/', CAST(_address_offset AS TEXT))";

/// The columns by which rows of a Silver table are selected.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Selector {
    pub(super) table: String,
    pub(super) columns: Vec<String>,
    /// Whether the model joins the table.
    pub(super) is_joined: bool,
}

/// The lines that depend on each value of a selector.
pub(super) type Selected = HashMap<Row, BTreeSet<usize>>;

/// Adds the records that changed the selected rows during the period.
pub(super) async fn add_changed(
    period: &Period,
    subject: &Subject<'_>,
    selector: &Selector,
    selected: &Selected,
    lines: &mut [&mut Line],
) -> Result<(), Error> {
    // The records of a first sync are old, but they are not late.
    let any_row = format!("SELECT 1 FROM silver.{} LIMIT 1", quote::identifier(&selector.table));
    let is_first = period.value(&period.before, &any_row).await.is_ok_and(|row| row.is_none());
    let mut rows = text::query(&period.changes, &changes_sql(period, subject, selector)?).await?;
    while let Some(mut row) = rows.try_next().await? {
        let moved = subject.moves.get(&selector.table).map(|moves| moves.at(&row[..2]));
        let [has_left, has_arrived] = moved.unwrap_or_default();
        if has_left {
            row[3] = None;
        }
        if has_arrived {
            // Another row took the position, so only the end of the old one is a change.
            row.swap(2, 8);
            row[4] = None;
            row[5] = Some(Cause::Deletion.name().to_owned());
        }
        let cause = Cause::ALL.into_iter().find(|cause| row[5].as_deref() == Some(cause.name()));
        let cause =
            cause.map(|c| if is_first && c == Cause::LateRecord { Cause::FirstSync } else { c });
        let cause = if selector.is_joined { Some(Cause::Lookup) } else { cause };
        let is_read = has_left || has_arrived || row[6].as_deref() == Some("true");
        // A mart can read columns through `*`, so any change may matter.
        if !is_read && (selector.is_joined || matches!(subject.base, Base::Silver)) {
            continue;
        }
        let version = row[7].as_deref().and_then(|text| text.parse().ok()).unwrap_or(0);
        let rank = (is_read, !selector.is_joined, version);
        for image in row[3..5].iter().flatten() {
            for line in selected.get(&text::tuple(image)).into_iter().flatten() {
                if lines[*line].cause.is_in_data() {
                    add(lines[*line], Record { cause, rank, ..record(selector, &row) });
                }
            }
        }
    }
    Ok(())
}

/// Adds the records of the selected rows to the lines that have no changed record.
pub(super) async fn add_unchanged(
    period: &Period,
    selector: &Selector,
    selected: &Selected,
    lines: &mut [&mut Line],
) -> Result<(), Error> {
    let wanted: Vec<bool> =
        lines.iter().map(|line| line.records.iter().all(|r| r.cause.is_none())).collect();
    if selector.is_joined || !selected.values().flatten().any(|line| wanted[*line]) {
        return Ok(());
    }
    let sql = format!(
        "SELECT _key_scope, _source_key, {ADDRESS} AS a, {} AS s FROM silver.{}",
        columns_sql(&selector.columns),
        quote::identifier(&selector.table)
    );
    let mut rows = text::query(&period.after, &sql).await?;
    while let Some(row) = rows.try_next().await? {
        let values = text::tuple(row[3].as_deref().unwrap_or_default());
        for line in selected.get(&values).into_iter().flatten().filter(|line| wanted[**line]) {
            add(lines[*line], record(selector, &row));
        }
    }
    Ok(())
}

fn record(selector: &Selector, row: &Row) -> Record {
    let [scope, key, address] = [0, 1, 2].map(|i: usize| row[i].clone().unwrap_or_default());
    Record {
        table: selector.table.clone(),
        scope,
        key,
        address,
        cause: None,
        rank: (false, false, 0),
    }
}

/// Keeps the best record of each Silver row, and only the most relevant class of records.
fn add(line: &mut Line, record: Record) {
    let records = &mut line.records;
    records.push(record);
    records.sort_by(|a, b| (b.rank, &a.key, &b.address).cmp(&(a.rank, &b.key, &a.address)));
    let class = |r: &Record| (r.rank.0, r.cause.is_some());
    let best = class(&records[0]);
    let mut seen = HashMap::new();
    records.retain(|r| {
        let keys: &mut BTreeSet<_> = seen.entry(r.table.clone()).or_default();
        class(r) == best
            && keys.len() < MAX_RECORDS
            && keys.insert((r.scope.clone(), r.key.clone()))
    });
}

/// Returns a query with one row per change: scope, key, address, the selector before and after,
/// cause, whether a column that the metric reads changed, catalog version and the former address.
fn changes_sql(
    period: &Period,
    subject: &Subject<'_>,
    selector: &Selector,
) -> Result<String, Error> {
    let table = &selector.table;
    let schema = period.changes.table_schema(Layer::Silver, &format!("{table}__changes"))?;
    let names = schema.fields().iter().map(|field| field.name());
    let is_data = |name: &str| !name.starts_with('_') || matches!(name, "_extra" | "_flags");
    let read: Vec<String> = names
        .filter(|n| is_data(n) && subject.words.contains(&n.to_lowercase()))
        .cloned()
        .collect();
    let reads_versions = ["all_changes", "versions", "history"]
        .iter()
        .any(|suffix| subject.words.contains(&format!("{table}__{suffix}")));
    let changes = format!("{table}__{}", if reads_versions { "all_changes" } else { "changes" });
    let packs = period.changes.packs()?;
    let is_dated = packs.iter().flat_map(|loaded| loaded.pack.entities()).any(|entity| {
        entity.table() == table && matches!(entity.version(), Some((_, VersionType::Timestamp)))
    });
    // A version that is not a timestamp cannot show that a record is late.
    let late = if is_dated { format!("_version <= {}", period.since) } else { "false".to_owned() };
    Ok(format!(
        "SELECT _key_scope, _source_key,
            coalesce(max(address) FILTER (WHERE NOT is_old), max(address)) AS record,
            max(selector) FILTER (WHERE is_old) AS old_selector,
            max(selector) FILTER (WHERE NOT is_old) AS new_selector,
            max(cause) FILTER (WHERE _change <> 'update_before') AS why,
            min(content) <> max(content) OR max(_change) <> 'update_before' AS is_read,
            _added_version * 2 + is_current AS place,
            max(address) FILTER (WHERE is_old) AS old_record
        FROM (
            SELECT _key_scope, _source_key, _added_version, _change, {ADDRESS} AS address,
                {} AS selector, {} AS content,
                _change IN ('update_before', 'delete') AS is_old,
                CASE WHEN _change = 'version' THEN 0 ELSE 1 END AS is_current,
                CASE WHEN _change_cause IN ('lookup', 'rebuild') THEN _change_cause
                    WHEN _change = 'delete' THEN 'deletion'
                    WHEN {late} THEN 'late record' ELSE 'source' END AS cause
            FROM silver.{}
        ) AS c
        WHERE is_current = 1 OR cause <> 'rebuild'
        GROUP BY _key_scope, _source_key, _added_version, is_current",
        columns_sql(&selector.columns),
        columns_sql(&read),
        quote::identifier(&changes)
    ))
}
