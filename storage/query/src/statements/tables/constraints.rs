//! Checks the rows of a table against its constraints.

use arrow::util::display::array_value_to_string;
use lakewright_proto::{Error, quote};

use super::columns::{output, select_list};
use super::{in_memory, queries};
use crate::planning::planner::Planner;
use crate::relations::tables::constraints::canonical;
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::rows::Rows;
use crate::relations::views::{SavedRelation, invalid};

/// The reasons of the errors for a violation of `NOT NULL`, `UNIQUE`, `CHECK` and `FOREIGN KEY`,
/// and for dropping a referenced key.
pub const CONSTRAINT_REASONS: [&str; 5] = [NOT_NULL, UNIQUE, CHECK, FOREIGN, REFERENCED];
const NOT_NULL: &str = "not_null_violation";
pub(super) const UNIQUE: &str = "unique_violation";
const CHECK: &str = "check_violation";
pub(super) const FOREIGN: &str = "foreign_key_violation";
pub(super) const REFERENCED: &str = "dependent_objects_still_exist";

pub(super) fn same_key(a: &[String], b: &[String]) -> bool {
    let [a, b] = [a, b].map(|key| {
        let mut parts: Vec<_> = key.iter().map(|sql| canonical(sql)).collect();
        parts.sort();
        parts
    });
    a == b
}

/// Fails if a row of a relation violates a constraint. With `added`, only those rows can.
pub(super) async fn verify(
    planner: &Planner,
    (key, view): (&str, &SavedRelation),
    constraints: &[Constraint],
    added: Option<Rows>,
) -> Result<(), Error> {
    let changed = view.as_table().zip(view.rows()).zip(added.as_ref());
    let constraints = match changed {
        Some(((_, rows), added)) => in_memory::unproven(planner, rows, added, constraints).await?,
        None => constraints.to_vec(),
    };
    if constraints.is_empty() {
        return Ok(());
    }
    let mut planner = planner.clone();
    let mut checks = Vec::new();
    let all = queries::show(&mut planner, key, view.clone())?;
    let new = changed
        .map(|((table, _), added)| table.with_rows(added.clone()))
        .map(|table| queries::show_as(&mut planner, "added", table))
        .transpose()?;
    let violated = |what: String, reason: &str| {
        Err(invalid(format!("a row of {key} violates {what}")).because(reason, &[]))
    };
    for constraint in &constraints {
        let columns = match constraint {
            Constraint::Unique(columns) => columns,
            // `verify_references` checks both of its tables.
            Constraint::Foreign { .. } => continue,
            Constraint::Check(sql) => {
                checks.push(format!("WHEN NOT ({sql}) THEN {}", quote::literal(sql)));
                continue;
            }
        };
        let mut planner = planner.clone();
        if let Some(((table, rows), added)) = changed {
            let near = rows.sharing_keys(added, std::slice::from_ref(columns))?;
            queries::show(&mut planner, key, table.with_rows(near))?;
        }
        let keys = |table: &str| format!("(SELECT {} FROM {table})", select_list(columns));
        let names: Vec<_> = (0..columns.len()).map(output).collect();
        let mut filter = format!("{} IS NOT NULL", names.join(" IS NOT NULL AND "));
        if let Some(new) =
            new.as_ref().filter(|_| view.rows().is_some_and(|rows| rows.base.is_some()))
        {
            let same: Vec<_> = names.iter().map(|name| format!("n.{name} = t.{name}")).collect();
            filter =
                format!("EXISTS (SELECT 1 FROM {} AS n WHERE {})", keys(new), same.join(" AND "));
        }
        let from = keys(&all);
        let names = names.join(", ");
        let sql = format!(
            "SELECT 1 FROM {from} AS t WHERE {filter} GROUP BY {names} HAVING count(*) > 1"
        );
        if first_value(&planner, &sql).await?.is_some() {
            return violated(format!("UNIQUE ({})", columns.join(", ")), UNIQUE);
        }
    }
    if checks.is_empty() {
        return Ok(());
    }
    let failed = format!("SELECT CASE {} END AS c FROM {}", checks.join(" "), new.unwrap_or(all));
    let sql = format!("SELECT c FROM ({failed}) AS v WHERE c IS NOT NULL");
    let Some(condition) = first_value(&planner, &sql).await? else { return Ok(()) };
    let check = Constraint::Check(condition.clone());
    if let Some((_, of)) = view.type_names.iter().find(|(name, _)| check.is_length_of(name)) {
        return Err(invalid(format!(
            "a row of {key} violates CHECK ({condition}): value too long for type {of}"
        )));
    }
    match condition.strip_suffix(" IS NOT NULL").map(canonical).as_deref() {
        Some([column]) => {
            let cause = format!("null value in column {column:?} violates not-null constraint");
            violated(format!("CHECK ({condition}): {cause}"), NOT_NULL)
        }
        _ => violated(format!("CHECK ({condition})"), CHECK),
    }
}

pub(super) async fn first_value(planner: &Planner, sql: &str) -> Result<Option<String>, Error> {
    let all = planner.collect(&format!("{sql} LIMIT 1")).await?;
    let first = all.iter().find(|rows| rows.num_rows() > 0);
    Ok(first.map(|rows| array_value_to_string(rows.column(0), 0).unwrap_or_default()))
}
