//! Applies rules: schema rules reject, format rules flag and business rules warn. Freshness rules
//! are checked periodically instead of per record.

use std::cmp::Ordering;
use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::{Array, ArrayRef, RecordBatch, StringArray};
use arrow_schema::{ArrowError, DataType, Field};
use lakewright_storage::pack::{
    Comparison, Entity, FLOAT_RULE_SCALE, FieldType, Path, Rule, RuleCheck,
};
use lakewright_storage::records::member_texts;

use super::currency;
use super::reject::{Reason, Reject};
use super::row_state::RowState;
use crate::pipeline::values::extract::{text_lists, texts};
use crate::pipeline::values::lenient::{is_ambiguous, is_null_marker, strip_currency};
use crate::pipeline::values::typed::{decimals, floats, ints};

/// Applies an entity's rules to all records.
pub fn apply(
    entity: &Entity,
    batch: &RecordBatch,
    columns: &[ArrayRef],
    rows: &mut RowState,
) -> Result<(), ArrowError> {
    for rule in entity.rules() {
        match &rule.check {
            RuleCheck::Required(fields) => required(entity, rule, fields, columns, rows),
            RuleCheck::Matches(path, regex) => matches(rule, path, regex, batch, rows)?,
            RuleCheck::Compare(field, comparison) => {
                compare(rule, &columns[*field], *comparison, rows)
            }
            RuleCheck::InCurrency(path, field, says) => {
                let codes = field.map(|field| member_texts(&columns[field])).transpose()?;
                let amounts = texts(batch, path)?;
                in_currency(rule, path, says, &amounts, codes.as_ref(), rows);
                in_cents(entity, rule, path, &amounts, rows);
            }
            RuleCheck::Absent(..) | RuleCheck::MaxAge(_) => {}
        }
    }
    Ok(())
}

/// Applies `is: absent` rules. They run first because their message is more useful than the
/// missing-field errors that would follow.
pub fn refuse(entity: &Entity, batch: &RecordBatch, rows: &mut RowState) -> Result<(), ArrowError> {
    for rule in entity.rules() {
        let RuleCheck::Absent(path, says) = &rule.check else { continue };
        let values = texts(batch, path)?;
        if values.null_count() == values.len() {
            continue;
        }
        for row in (0..values.len()).filter(|row| values.is_valid(*row)) {
            if rows.is_delete(row) || rows.is_rejected(row) {
                continue;
            }
            let value: String = values.value(row).chars().take(300).collect();
            rows.reject(
                row,
                Reject {
                    reason: Reason::Schema,
                    detail: format!("{says}: {path} is {value:?}"),
                    rule: Some(rule.name.clone()),
                },
            );
        }
    }
    Ok(())
}

fn in_currency(
    rule: &Rule,
    path: &Path,
    says: &str,
    amounts: &StringArray,
    codes: Option<&StringArray>,
    rows: &mut RowState,
) {
    for (row, amount) in amounts.iter().enumerate() {
        let Some(amount) = amount.filter(|text| !is_null_marker(text)) else { continue };
        let code = codes.map_or(Some("USD"), |all| all.is_valid(row).then(|| all.value(row)));
        if rows.is_delete(row) || rows.is_rejected(row) || currency::agrees(amount, code) {
            continue;
        }
        let name = path.field_names().last().unwrap_or_default();
        let detail = format!("{name} is {amount:.60}, but {says}");
        rows.reject(row, Reject { reason: Reason::Schema, detail, rule: Some(rule.name.clone()) });
    }
}

/// Rejects text such as `1.200` for a column of cents, because it probably means 1200.
fn in_cents(entity: &Entity, rule: &Rule, path: &Path, amounts: &StringArray, rows: &mut RowState) {
    let name = path.field_names().last().unwrap_or_default();
    let column = entity.fields().iter().find(|field| field.name == name);
    if !column.is_some_and(|field| matches!(field.kind, FieldType::Decimal { scale: 0..=2, .. })) {
        return;
    }
    for (row, amount) in amounts.iter().enumerate() {
        let Some(amount) = amount.filter(|_| rows.is_csv_row(row)) else { continue };
        let is_doubtful = strip_currency(amount).is_some_and(|number| is_ambiguous(&number));
        if !is_doubtful || rows.is_delete(row) || rows.is_rejected(row) {
            continue;
        }
        let detail = format!(
            "{name} is {amount:.60}, whose point may separate thousands; write it with two decimal \
             places, as in 1200.00"
        );
        rows.reject(row, Reject { reason: Reason::Schema, detail, rule: Some(rule.name.clone()) });
    }
}

fn required(
    entity: &Entity,
    rule: &Rule,
    fields: &[usize],
    columns: &[ArrayRef],
    rows: &mut RowState,
) {
    for field in fields {
        let column = &columns[*field];
        if column.null_count() == 0 {
            continue;
        }
        for row in (0..column.len()).filter(|row| column.is_null(*row)) {
            if rows.is_delete(row) || rows.is_rejected(row) {
                continue;
            }
            let detail = format!("{} has no value", entity.fields()[*field].name);
            rows.reject(
                row,
                Reject { reason: Reason::Schema, detail, rule: Some(rule.name.clone()) },
            );
        }
    }
}

fn matches(
    rule: &Rule,
    path: &Path,
    regex: &regex::bytes::Regex,
    batch: &RecordBatch,
    rows: &mut RowState,
) -> Result<(), ArrowError> {
    let fail = |row: usize, rows: &mut RowState| {
        if !rows.is_delete(row) && !rows.is_rejected(row) {
            rows.flag(row, &rule.name);
        }
    };
    if path.is_list() {
        let item = Arc::new(Field::new("item", DataType::Utf8, true));
        let lists = text_lists(batch, path, &item)?;
        let values = lists.values().as_string::<i32>();
        for row in 0..lists.len() {
            let range =
                lists.value_offsets()[row] as usize..lists.value_offsets()[row + 1] as usize;
            let bad = lists.is_valid(row)
                && range
                    .into_iter()
                    .any(|i| values.is_valid(i) && !regex.is_match(values.value(i).as_bytes()));
            if bad {
                fail(row, rows);
            }
        }
    } else {
        let values = texts(batch, path)?;
        for row in 0..values.len() {
            if values.is_valid(row) && !regex.is_match(values.value(row).as_bytes()) {
                fail(row, rows);
            }
        }
    }
    Ok(())
}

fn compare(rule: &Rule, column: &ArrayRef, comparison: Comparison, rows: &mut RowState) {
    let (constant, is_right): (i128, fn(Ordering) -> bool) = match comparison {
        Comparison::Above(n) => (n, Ordering::is_gt),
        Comparison::AtLeast(n) => (n, Ordering::is_ge),
        Comparison::Below(n) => (n, Ordering::is_lt),
        Comparison::AtMost(n) => (n, Ordering::is_le),
        Comparison::Not(n) => (n, Ordering::is_ne),
        Comparison::Present => (0, |_| true),
    };
    // Parse the constant from text so that it rounds exactly as values do.
    let floats = floats(column).zip(format!("{constant}e-{FLOAT_RULE_SCALE}").parse::<f64>().ok());
    let order = |row: usize| {
        decimals(column)
            .map(|a| a.value(row).cmp(&constant))
            .or_else(|| ints(column).map(|a| i128::from(a.value(row)).cmp(&constant)))
            .or_else(|| floats.map(|(a, constant)| a.value(row).total_cmp(&constant)))
    };
    for row in 0..column.len() {
        if rows.is_delete(row) || rows.is_rejected(row) {
            continue;
        }
        let holds = match column.is_valid(row) {
            true => order(row).is_none_or(is_right),
            // Null fails only `not null`.
            false => comparison != Comparison::Present,
        };
        if !holds {
            rows.warnings.add(row, &rule.name);
        }
    }
}
