//! Compares the rule outcomes of two pack versions on the same records.

use std::collections::{BTreeMap, BTreeSet};

use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, RecordBatch, StringArray};
use lakewright_actors::pipeline::PipelineOutput;
use lakewright_catalog::records::EntityCounts;

/// Maximum example keys per rule.
const KEYS: usize = 5;

/// The outcome for a record that violates a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// The record becomes a dead letter.
    Rejected,
    /// The record is accepted and flagged.
    Flagged,
    /// The record is accepted with a warning.
    Warned,
}

/// The change in one rule's violations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuleChange {
    /// Violations under the old version.
    pub before: u64,
    /// Violations under the new version.
    pub after: u64,
    /// Records that violate the rule only under the new version.
    pub newly: u64,
    /// Records that violate the rule only under the old version.
    pub no_longer: u64,
    /// Example keys for `newly`, or SHARD/OFFSET addresses for records without a key.
    pub newly_keys: Vec<String>,
    /// Example keys for `no_longer`.
    pub no_longer_keys: Vec<String>,
}

/// Rule outcomes under both versions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuleOutcomes {
    /// Outcome counts under the old version.
    pub before: EntityCounts,
    /// Outcome counts under the new version.
    pub after: EntityCounts,
    rules: BTreeMap<(Verdict, String), RuleChange>,
}

/// The key and rule violations of each record, by offset.
type Marks = BTreeMap<i64, (String, BTreeSet<(Verdict, String)>)>;

impl RuleOutcomes {
    /// Adds both versions' output for the same records. `before` is `None` for a new entity.
    pub fn compare(
        &mut self,
        entity: &str,
        before: Option<&PipelineOutput>,
        after: &PipelineOutput,
    ) {
        add(&mut self.before, before, entity);
        add(&mut self.after, Some(after), entity);
        let old = before.map(|o| marks(o, entity)).unwrap_or_default();
        let new = marks(after, entity);
        let none = (String::new(), BTreeSet::new());
        let offsets: BTreeSet<i64> = old.keys().chain(new.keys()).copied().collect();
        for offset in offsets {
            let (old_key, old) = old.get(&offset).unwrap_or(&none);
            let (new_key, new) = new.get(&offset).unwrap_or(&none);
            for mark in old.union(new) {
                let was = old.contains(mark);
                let is = new.contains(mark);
                let rule = self.rules.entry(mark.clone()).or_default();
                rule.before += u64::from(was);
                rule.after += u64::from(is);
                let (count, keys, key) = match (was, is) {
                    (false, true) => (&mut rule.newly, &mut rule.newly_keys, new_key),
                    (true, false) => (&mut rule.no_longer, &mut rule.no_longer_keys, old_key),
                    _ => continue,
                };
                *count += 1;
                if keys.len() < KEYS {
                    keys.push(key.clone());
                }
            }
        }
    }

    /// Returns the rules whose outcome changed for any record.
    pub fn changes(&self) -> impl Iterator<Item = (Verdict, &str, &RuleChange)> {
        self.rules
            .iter()
            .filter(|(_, r)| r.newly + r.no_longer > 0)
            .map(|((verdict, rule), change)| (*verdict, rule.as_str(), change))
    }
}

fn add(to: &mut EntityCounts, output: Option<&PipelineOutput>, entity: &str) {
    output
        .iter()
        .flat_map(|o| o.batches())
        .filter(|e| e.entity == entity)
        .for_each(|e| to.add(&e.counts));
}

/// Collects the violations in a batch. A rejected record has no other verdict.
fn marks(output: &PipelineOutput, entity: &str) -> Marks {
    let mut out = Marks::new();
    for row in rows_of(&output.dead_letters, entity) {
        let letters = &output.dead_letters;
        let text = |name: &str| {
            texts(letters, name).filter(|c| c.is_valid(row)).map(|c| c.value(row).to_owned())
        };
        let rule = text("rule").or_else(|| text("reason")).unwrap_or_default();
        out.insert(offset(letters, row), (key(letters, row), [(Verdict::Rejected, rule)].into()));
    }
    let rejected: BTreeSet<i64> = out.keys().copied().collect();
    let results = &output.quality;
    for (name, verdict) in [("failed_rules", Verdict::Flagged), ("warnings", Verdict::Warned)] {
        let Some(lists) = results.column_by_name(name).and_then(|c| c.as_list_opt::<i32>()) else {
            continue;
        };
        for row in rows_of(results, entity).filter(|row| lists.value_length(*row) > 0) {
            let offset = offset(results, row);
            if rejected.contains(&offset) {
                continue;
            }
            let rules = lists.value(row);
            let rules =
                rules.as_string::<i32>().iter().flatten().map(|rule| (verdict, rule.to_owned()));
            out.entry(offset)
                .or_insert_with(|| (key(results, row), BTreeSet::new()))
                .1
                .extend(rules);
        }
    }
    out
}

fn texts<'a>(batch: &'a RecordBatch, name: &str) -> Option<&'a StringArray> {
    batch.column_by_name(name)?.as_string_opt::<i32>()
}

fn rows_of<'a>(batch: &'a RecordBatch, entity: &'a str) -> impl Iterator<Item = usize> + 'a {
    let entities = texts(batch, "entity");
    (0..batch.num_rows())
        .filter(move |row| entities.is_some_and(|e| e.is_valid(*row) && e.value(*row) == entity))
}

fn offset(batch: &RecordBatch, row: usize) -> i64 {
    number(batch, "address_offset", row)
}

fn number(batch: &RecordBatch, name: &str, row: usize) -> i64 {
    batch
        .column_by_name(name)
        .and_then(|c| c.as_primitive_opt::<Int64Type>())
        .map_or(0, |c| c.value(row))
}

fn key(batch: &RecordBatch, row: usize) -> String {
    match texts(batch, "source_key").filter(|c| c.is_valid(row)) {
        Some(keys) => keys.value(row).to_owned(),
        None => format!("{}/{}", number(batch, "address_shard", row), offset(batch, row)),
    }
}

#[cfg(test)]
mod tests {
    //! Tests added, removed and changed rules.

    use crate::testing::pipeline::{SHOP, order, pipeline_of, run};

    use super::*;

    const ORDERS: [&str; 5] = [
        "{}",
        r#"{"id":"b","customer":{"name":null}}"#,
        r#"{"id":"c","total":"-1","code":"abc"}"#,
        r#"{"id":"d","total":"-2","code":"DEF"}"#,
        r#"{"id":null,"total":"-2"}"#,
    ];

    fn judged(after: &str) -> RuleOutcomes {
        let records = ORDERS.map(order);
        let mut out = RuleOutcomes::default();
        out.compare(
            "Order",
            Some(&run(&pipeline_of(SHOP, "orders"), &records)),
            &run(&pipeline_of(after, "orders"), &records),
        );
        out
    }

    fn summary(judged: &RuleOutcomes) -> Vec<String> {
        let line = |(verdict, rule, c): (Verdict, &str, &RuleChange)| {
            format!(
                "{verdict:?} {rule} {} -> {}: +{} {:?} -{} {:?}",
                c.before, c.after, c.newly, c.newly_keys, c.no_longer, c.no_longer_keys
            )
        };
        judged.changes().map(line).collect()
    }

    #[test]
    fn identical_rules_report_no_changes() {
        let same = judged(SHOP);
        assert_eq!(summary(&same), Vec::<String>::new());
        assert_eq!(same.before, same.after);
        assert_eq!(
            (same.after.accepted, same.after.rejected, same.after.flagged, same.after.warned),
            (3, 2, 1, 2)
        );
    }

    #[test]
    fn rule_changes_are_reported_with_keys() {
        let rule = "{name: has_customer, type: schema, required: [customer]}";
        assert!(SHOP.contains(rule));
        let gone = judged(&SHOP.replace(&format!("      - {rule}\n"), ""));
        assert_eq!(summary(&gone), [r#"Rejected has_customer 1 -> 0: +0 [] -1 ["b"]"#]);
        // Records that a stricter rule rejects no longer count as flagged or warned.
        let strict = judged(&SHOP.replace(
            "{name: positive, type: business, field: total, is: '> 0'}",
            "{name: coded, type: schema, required: [fee]}",
        ));
        assert_eq!(
            summary(&strict),
            [
                r#"Rejected coded 0 -> 3: +3 ["a", "c", "d"] -0 []"#,
                r#"Flagged code 1 -> 0: +0 [] -1 ["c"]"#,
                r#"Warned positive 2 -> 0: +0 [] -2 ["c", "d"]"#,
            ]
        );
        // A record without a key is identified by its address.
        let keyed =
            judged(&SHOP.replace("key: {path: $.id}", "key: {path: $.id | $.customer.name}"));
        assert_eq!(
            summary(&keyed),
            [
                r#"Rejected key 1 -> 0: +0 [] -1 ["5/104"]"#,
                r#"Warned positive 2 -> 3: +1 ["Ann"] -0 []"#
            ]
        );
    }

    #[test]
    fn new_entity_has_no_previous_outcomes() {
        let mut out = RuleOutcomes::default();
        out.compare("Order", None, &run(&pipeline_of(SHOP, "orders"), &ORDERS.map(order)));
        assert_eq!((out.before.accepted, out.after.accepted), (0, 3));
        assert_eq!(out.changes().count(), 4);
        // Records of other entities are ignored.
        let mut other = RuleOutcomes::default();
        other.compare("Other", None, &run(&pipeline_of(SHOP, "orders"), &ORDERS.map(order)));
        assert_eq!(other, RuleOutcomes::default());
    }
}
