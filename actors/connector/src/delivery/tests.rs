//! Histories of files, and the outcome of each under a rule.
//!
//! A history is a list of arrivals, separated by `;`. The files of one arrival are separated by `,`.
//! A file is `PATH=RECORDS`, and `-PATH` removes one. A record such as `a5@3` has the key `a`, the
//! value 5 and the day 3. A longer key ends with `:`. `~PATH` was written long ago.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::HashSet;
use std::ops::Range;

use chrono::{DateTime, Utc};
use lakewright_proto::ShardId;
use xxhash_rust::xxh3::xxh3_64;

use super::*;

const DAY: i64 = 86_400_000_000;

const APPEND: Policy = Policy {
    rule: Rule::Append,
    is_confirmed: false,
    is_keyed: false,
    has_version: false,
    rows: 0,
    is_forced: false,
    is_arranged: false,
};
const MERGE: Policy = Policy { rule: Rule::Merge, is_keyed: true, ..APPEND };

const fn confirmed(policy: Policy) -> Policy {
    Policy { is_confirmed: true, ..policy }
}

const fn replace(slice: Slice) -> Policy {
    Policy { rule: Rule::Replace(slice), is_confirmed: true, ..APPEND }
}

fn file(text: &str, policy: &Policy) -> Incoming {
    let (name, content) = text.trim().rsplit_once('=').unwrap();
    let modified = i64::from(name.starts_with('~'));
    let name = name.trim_start_matches('~');
    let records = Vec::from_iter(content.split_whitespace());
    let mut survey = Survey::default();
    survey.add_records(records.iter().map(|record| record.as_bytes()));
    if policy.is_keyed {
        survey.add_keys(records.iter().map(|record| &record[..record.find(':').unwrap_or(1)]));
        survey.add_texts(records.iter().map(|record| &record[1..]));
    }
    let day = |record: &&str| Some(record.split_once('@')?.1.parse::<i64>().unwrap() * DAY);
    survey.add_times("day", records.iter().filter_map(day));
    let digest = xxh3_64(content.as_bytes());
    Incoming {
        path: format!("/in/{name}"),
        size: content.len() as u64,
        modified,
        digest: Some(digest),
        content: Some(content_id(digest, "")),
        records: records.len() as u64,
        survey,
        ..Incoming::default()
    }
}

/// A table that applies each outcome to its ledger.
#[derive(Default)]
struct Table {
    files: Vec<Delivered>,
    removed: HashSet<String>,
    next_offset: u64,
    question: Option<Choice>,
}

impl Table {
    fn rows(&self) -> u64 {
        self.files.iter().filter(|old| !old.is_withdrawn).map(|old| old.count).sum()
    }

    /// Returns a word for the outcome of each delivery.
    fn receive(&mut self, policy: Policy, arrival: &str) -> Vec<String> {
        let (removed, added): (Vec<&str>, Vec<&str>) =
            arrival.split(',').map(str::trim).partition(|text| text.starts_with('-'));
        self.removed.extend(removed.iter().map(|name| format!("/in/{}", &name[1..])));
        let files = Vec::from_iter(added.iter().map(|text| file(text, &policy)));
        let ledger = Ledger::new(self.files.clone());
        let listed = Vec::from_iter(files.iter().map(|f| Listed { name: &f.path, modified: 0 }));
        let files = Vec::from_iter(ledger.order(&listed).into_iter().map(|at| files[at].clone()));
        let policy = Policy { rows: self.rows(), ..policy };
        let plan = decide(&policy, &ledger, &files, &|old| self.removed.contains(&old.path));
        self.question = plan.question;
        plan.deliveries.into_iter().map(|decided| self.apply(&files, decided)).collect()
    }

    fn apply(&mut self, files: &[Incoming], decided: Decided) -> String {
        let mut question = None;
        let word = match decided.outcome {
            Outcome::Copy(_) => return "copy".to_owned(),
            Outcome::Outdated(_) => return "outdated".to_owned(),
            Outcome::Incomplete(_) => return "incomplete".to_owned(),
            Outcome::Append => "append".to_owned(),
            Outcome::Merge(later) if later.is_empty() => "merge".to_owned(),
            Outcome::Merge(_) => "late".to_owned(),
            Outcome::Held(asked) if !asked.is_about_rule() => {
                question = Some(asked);
                "held".to_owned()
            }
            Outcome::Held(asked) => format!("held:{}", question.insert(asked).likely),
            Outcome::Replace(records) => {
                for old in self.files.iter_mut().filter(|o| o.records.without(&records).is_empty())
                {
                    old.is_withdrawn = true;
                    old.is_replaced = true;
                }
                format!("replace{}", decided.files.len())
            }
        };
        for at in decided.files {
            let mut old = files[at].entry(question.clone());
            let offsets = self.next_offset..self.next_offset + old.count;
            self.next_offset = offsets.end;
            old.records.insert(ShardId(1), &offsets.into());
            old.arrived = lakewright_storage::clock::now_us() + self.next_offset as i64;
            old.is_loaded = true;
            old.is_withdrawn = question.is_some();
            old.file.export = decided.export.clone().map(Box::new);
            self.files.push(old);
        }
        word
    }
}

/// Checks the outcomes of the last arrival of each history.
fn check(policy: Policy, histories: &[(&str, &str)]) {
    let mut wrong = Vec::new();
    for (history, expected) in histories {
        let mut table = Table::default();
        let outcomes = Vec::from_iter(history.split(';').map(|files| table.receive(policy, files)));
        let last = outcomes.last().unwrap().join(" ");
        if last != *expected {
            wrong.push(format!("{history}: {last} instead of {expected}"));
        }
    }
    assert_eq!(wrong, [""; 0]);
}

#[test]
fn ordinary_next_files_need_no_question() {
    let histories = [
        ("d_2026-01-01.csv=a1@1 b1@1; d_2026-01-02.csv=a1@2 b1@2", "append"),
        ("d_2026-01-02.csv=a1@2 b1@2; d_2026-01-01.csv=a1@1 b1@1", "append"),
        ("north.csv=a1 b1; south.csv=c1 d1", "append"),
        ("north.csv=a1@1 b1@2, south.csv=c1@1 d1@2", "append append"),
        ("part-0.csv=a1@1 b1@2; part-1.csv=c1@1 d1@2", "append"),
        ("2026-01-01/a.csv=a1 b1; 2026-01-02/a.csv=c1 d1", "append"),
        ("shop=1/p.csv=a1@1 b1@1; shop=2/p.csv=c1@1 d1@1", "append"),
        ("batch_1.csv=a1 b1; -batch_1.csv, batch_2.csv=c1 d1", "append"),
        ("x7f.csv=a1@1 b1@1; -x7f.csv, qq.csv=a1@2 b1@2", "append"),
    ];
    check(APPEND, &histories);
    let histories = [
        ("all.csv=a1 b1 c1; changes.csv=a2 b2", "merge"),
        ("all.csv=a1 b1; all.csv=a1 b1 c1", "merge"),
        ("all.csv=a1 b1; all.csv=a2 c1", "merge"),
        ("all.csv=a1@1 b1@2; more.csv=a2@1 b2@2", "merge"),
        ("x7f.csv=a1 b1; -x7f.csv, qq.csv=c1 d1", "merge"),
        ("day=1/f3a.csv=a1 b1; -day=1/f3a.csv, day=1/9c.csv=a2 b2", "merge"),
    ];
    check(MERGE, &histories);
}

#[test]
fn a_file_that_could_double_or_delete_rows_is_held_with_the_likely_rule() {
    let histories = [
        ("a_2026-01-02.csv=a1 b1; a_2026-01-03.csv=a1 b1 c1", "held:table"),
        ("a_2026-01-02.csv=a1 b1, a_2026-01-03.csv=a1 b1 c1", "append held:table"),
        ("a_1.csv=a1 b1; a_2.csv=a1 b1 c1 d1 e1; a_3.csv=c1 d1 e1", "held:table"),
        ("w_1.csv=a1@1 b1@2 c1@3; w_2.csv=b1@2 c1@3 d1@4", "held:column:day"),
        ("jan.csv=a1@1; feb.csv=a1@32 b1@33; fixed.csv=a2@32 b2@33", "held:column:day"),
        ("feb.csv=a1@32 b1@33, feb_fixed.csv=a2@32 b2@33", "append held:column:day"),
        ("feb.csv=a1@32 b1@33; feb (2).csv=a2@32 b2@33", "held:file"),
        ("today.csv=a1@1 b1@1; today.csv=a1@2 b1@2", "held:append"),
        (
            "n_2026-01.csv=a1@1 b1@2, s_2026-01.csv=c1@1 d1@2; n_2026-02.csv=a1@1 b1@2 e1@40",
            "held:table",
        ),
        ("list.csv=a1 b1; list.csv=a1 b2", "held:file"),
        ("day=1/f3a.csv=a1 b1; -day=1/f3a.csv, day=1/9c.csv=a2 b2", "held:folder"),
        ("north_0301.csv=a1; south_0301.csv=a1", "held:append"),
        ("usage_0301.csv=a1; usage_0302.csv=a1", "held:append"),
    ];
    check(APPEND, &histories);
    let histories = [
        ("jan.csv=a1@1 b1@1; feb.csv=a2@32 b2@32", "held:append"),
        ("x.csv=1a 2b 3c; y.csv=1d 2e 3f", "held:append"),
        ("mon.csv=a1 b1 c1; tue.csv=a1 b1", "held:table"),
        ("day=1/f3a.csv=a1 b1; -day=1/f3a.csv, day=1/9c.csv=a2", "held:folder"),
        ("day=1/f3a.csv=a1 b1; -day=1/f3a.csv, day=1/9c.csv=c1 d1", "held:folder"),
        ("part-f3a.csv=a1 b1; -part-f3a.csv, part-9c.csv=c1 d1", "held:folder"),
    ];
    check(MERGE, &histories);
    let histories = [
        ("x.csv=1a 2b 3c; y.csv=1d 2e 3f", "held:append"),
        ("x.csv=1a 2b 3c; x.csv=1d 2e 3f", "merge"),
        ("jan.csv=a1@1 b1@1; feb.csv=a2@32 b2@32", "merge"),
    ];
    check(Policy { has_version: true, ..MERGE }, &histories);
}

#[test]
fn nothing_is_held_after_confirmation() {
    let histories = [
        ("a_1.csv=a1 b1; a_2.csv=a1 b1 c1", "append"),
        ("today.csv=a1; today.csv=a2; today.csv=a1", "append"),
        ("north_0301.csv=a1; south_0301.csv=a1", "append"),
        ("day=1/f3a.csv=a1; -day=1/f3a.csv, day=1/9c.csv=a2", "append"),
    ];
    check(confirmed(APPEND), &histories);
    check(confirmed(MERGE), &[("jan.csv=a1@1 b1@1; feb.csv=a2@32 b2@32", "merge")]);
    check(Policy { is_forced: true, ..APPEND }, &[("a.csv=a1 b1; a.csv=a1 b1", "append")]);
}

#[test]
fn a_copy_changes_nothing() {
    let histories = [
        ("u_0301.csv=a1; u_0301.csv=a1", "copy"),
        ("u_0301.csv=a1; u_0301 (2).csv=a1", "copy"),
        ("u_0301.csv=a1; done/u_0301.csv=a1", "copy"),
        ("u_0301.csv=a1; latest.csv=a1", "copy"),
        ("u.csv=a1, u - Copy.csv=a1", "append copy"),
        ("old.csv=a1; -old.csv, new.csv=a1", "copy"),
        ("~u_1.csv=a1; -u_1.csv, ~u_2.csv=a1", "copy"),
    ];
    for policy in [APPEND, confirmed(APPEND)] {
        check(policy, &histories);
    }
    let histories = [
        ("a.csv=a1; b.csv=a2; stray.csv=a1", "copy"),
        ("d_1.csv=a1; d_2.csv=a2; d_3.csv=a1", "merge"),
        ("d.csv=a1; d_1.csv=a2; d_2.csv=a1", "merge"),
        ("s-f3ab.csv=a1; s-c0de.csv=a2; s-beef.csv=a1", "merge"),
        ("d_1.csv=a1; d_2.csv=a2; d_1 (2).csv=a1", "copy"),
        ("d_1.csv=a1; d_2.csv=a2; d_1_copy.csv=a1", "copy"),
        ("d_1.csv=a1; d_2_copy.csv=a2; d_1_copy.csv=a1", "copy"),
        ("d_1.csv=a1; d_1_1.csv=a2; d_1_2.csv=a1", "merge"),
        ("a.xlsx=a1, a.csv=a1", "merge merge"),
    ];
    check(confirmed(MERGE), &histories);
}

#[test]
fn order_comes_from_the_version_or_else_the_names_or_else_arrival() {
    let histories = [
        ("a_2026-02-01.csv=a1; a_2026-01-31.csv=a2", "late"),
        ("x9_2026-02-01.csv=a1; other_2026-01-31.csv=a2", "late"),
        ("2026-02-01/a.csv=a1; 2026-01-31/a.csv=a2", "late"),
        ("a_01-04-2027.csv=a1; a_12-28-2026.csv=a2", "late"),
        ("a_Feb_02.csv=a1; a_Jan_26.csv=a2", "late"),
        ("week_1.csv=a1; week_2.csv=a2; week_1.csv=a3", "late"),
        ("week_52.csv=a1; week_1.csv=a2", "merge"),
        ("n_10.csv=a1; n_9.csv=a2", "late"),
        ("n_9.csv=a1; n_10.csv=a2", "merge"),
        ("n_1231.csv=a1; n_0101.csv=a2", "merge"),
        ("dec.csv=a1; jan.csv=a2", "merge"),
        ("part-1.csv=a1; part-0.csv=a2", "merge"),
        ("z.csv=a1; a.csv=a2", "merge"),
    ];
    check(confirmed(MERGE), &histories);
    let versioned = Policy { has_version: true, ..confirmed(MERGE) };
    check(versioned, &[("a_2026-02-01.csv=a1; a_2026-01-31.csv=a2", "merge")]);
}

#[test]
fn a_file_is_held_if_its_order_depends_on_how_dates_are_read() {
    let histories = [
        ("a_05-03-2026.csv=a1; a_02-04-2026.csv=a2", "held"),
        ("a_02-04-2026.csv=a1; a_05-03-2026.csv=a2", "held"),
        ("a_05032026.csv=a1, a_02042026.csv=a2", "merge held"),
        ("05-03-2026/a.csv=a1; 02-04-2026/a.csv=a2", "held"),
        ("a_05-03-2026.csv=a1; a_02-04-2026.csv=a2; a_06-05-2026.csv=a3", "merge"),
        ("a_01-03-2026.csv=a1; a_01-04-2026.csv=a2", "merge"),
        ("a_13-02-2026.csv=a0; a_05-03-2026.csv=a1; a_02-04-2026.csv=a2", "merge"),
        ("a_13-02-2026.csv=a0; a_02-04-2026.csv=a1; a_05-03-2026.csv=a2", "late"),
        ("a_05-03-2026.csv=a1, a_02-04-2026.csv=a2, a_13-04-2026.csv=a3", "merge merge merge"),
        ("a_02-04-2026.csv=a1; a_05-03-2026.csv=a2, a_13-03-2026.csv=a3", "held late"),
        ("a_05-03-2026.csv=a1; a_13-03-2026.csv=a2, a_02-04-2026.csv=a3", "merge merge"),
        ("a_2026-01-01.csv=a0; a_02-04-2026.csv=a1; a_05-03-2026.csv=a2", "held"),
        ("a_2026-01-01.csv=a0; a_14-04-2026.csv=a1; a_05-03-2026.csv=a2", "held"),
        ("a_02-04-26.csv=a1; a_05-03-26.csv=a2", "held"),
        ("a_16-03-26.csv=a1; a_15-03-26.csv=a2", "held"),
        ("a_15-03-26.csv=a1; a_16-03-26.csv=a2", "merge"),
        ("a_30-03-26.csv=a0; a_31-03-26.csv=a1; a_01-04-26.csv=a2", "merge"),
        ("a_26-03-31.csv=a1; a_26-04-01.csv=a2", "merge"),
        ("a_10-11-12.csv=a1; a_09-45-07.csv=a2", "merge"),
    ];
    check(confirmed(MERGE), &histories);
    let histories = [
        ("a_05-03-2026.csv=a1; a_02-04-2026.csv=a2", "held"),
        ("a_05-03-2026.csv=a1, a_02-04-2026.csv=a2", "replace1 held"),
        (
            "a_05-03-2026.csv=a1, a_02-04-2026.csv=a2, a_06-05-2026.csv=a3",
            "outdated outdated replace1",
        ),
        ("a_13-02-2026.csv=a0; a_05-03-2026.csv=a1; a_02-04-2026.csv=a2", "replace1"),
        ("a_02-04-2026.csv=a1; a_06-03-2026.csv=a2; a_05-03-2026.csv=a3", "held"),
        ("a_02-04-2026.csv=a1; a_06-03-2026.csv=a2, a_05-03-2026.csv=a3", "held held"),
    ];
    check(replace(Slice::Table), &histories);
    let history = "a_05-03-2026.csv=a1; a_02-04-2026.csv=a2";
    check(confirmed(APPEND), &[(history, "append")]);
    check(Policy { has_version: true, ..confirmed(MERGE) }, &[(history, "merge")]);
    check(Policy { is_forced: true, ..confirmed(MERGE) }, &[(history, "merge")]);
    check(Policy { is_arranged: true, ..confirmed(MERGE) }, &[(history, "merge")]);
}

#[test]
fn a_monthly_series_with_short_years_passes_new_year() {
    let mut table = Table::default();
    table.receive(confirmed(MERGE), "a_01-11-24.csv=a1");
    table.files[0].arrived =
        "2024-11-01T12:00:00Z".parse::<DateTime<Utc>>().unwrap().timestamp_micros();
    for arrival in ["a_01-12-24.csv=a2", "a_01-01-25.csv=a3", "a_01-02-25.csv=a4"] {
        assert_eq!(table.receive(confirmed(MERGE), arrival), ["merge"], "{arrival}");
    }
}

#[test]
fn a_file_that_arrives_on_its_date_shows_how_its_series_is_read() {
    let mut table = Table::default();
    table.receive(confirmed(MERGE), "a_05-01-2026.csv=a1");
    table.files[0].arrived =
        "2026-01-05T12:00:00Z".parse::<DateTime<Utc>>().unwrap().timestamp_micros();
    for arrival in ["a_02-02-2026.csv=a2", "a_02-03-2026.csv=a3", "a_01-04-2026.csv=a4"] {
        assert_eq!(table.receive(confirmed(MERGE), arrival), ["merge"], "{arrival}");
    }
    assert_eq!(table.receive(confirmed(MERGE), "a_09-03-2026.csv=a5"), ["held"]);
}

#[test]
fn a_backup_of_a_replaced_export_is_a_copy_but_the_next_of_its_series_is_not() {
    let histories = [
        ("day_8.csv=a1; day_9.csv=a2; saved.csv=a1", "copy"),
        ("day_8.csv=a1; day_9.csv=a2; day_8_copy.csv=a1", "copy"),
        ("day_8.csv=a1; day_9.csv=a2; backup_1.csv=a1", "held"),
        ("day_8.csv=a1; day_9.csv=a2; day_10_fixed.csv=a1", "held"),
        ("9f86d081.csv=a1; 2c26b46b.csv=a2; fcde2b2e.csv=a1", "replace1"),
        ("all.csv=a1; all.csv=a2; all_backup.csv=a1", "copy"),
        ("day_8.csv=a1; day_9.csv=a2; day_10.csv=a1", "replace1"),
        ("s-f3ab.csv=a1; s-c0de.csv=a2; s-beef.csv=a1", "replace1"),
        ("run_8/a.csv=a1; run_9/a.csv=a2; run_10/a.csv=a1", "replace1"),
        ("monday.csv=a1; tuesday.csv=a2; friday.csv=a1", "replace1"),
        ("a_2026-01-01.csv=a1; a_2026-01-02.csv=a2; a_2026-01-03_fixed.csv=a1", "replace1"),
    ];
    check(replace(Slice::Table), &histories);
}

#[test]
fn a_late_correction_overwrites_its_version_from_another_folder() {
    let mut table = Table::default();
    for arrival in ["a/week_8.csv=a1", "b/week_6.csv=b1", "a/notes.csv=c1"] {
        table.receive(confirmed(MERGE), arrival);
    }
    let kept = table.files[0].records.clone().with(&table.files[2].records);
    assert_eq!(Ledger::new(table.files).yields("/in/a/week_6.csv"), kept);
}

#[test]
fn files_that_arrive_together_are_sorted_by_their_names() {
    for names in [
        &["part_9.csv", "part_10.csv"][..],
        &["Q4_2026.csv", "Q1_2027.csv"],
        &["week_52.csv", "week_1.csv"],
        &["leads.csv", "leads (1).csv"],
        &["a_12-28-2026.csv", "a_01-04-2027.csv"],
        &["z_2026-03-01.csv", "a_2026-03-02.csv"],
    ] {
        let listed = Vec::from_iter(names.iter().rev().map(|name| Listed { name, modified: 0 }));
        assert_eq!(Ledger::default().order(&listed), [1, 0], "{names:?}");
    }
}

#[test]
fn an_export_replaces_its_slice_unless_it_is_known_or_outdated() {
    let histories = [
        ("a_2026-01-01.csv=a1; a_2026-01-02.csv=a2", "replace1"),
        ("a_2026-01-02.csv=a1; a_2026-01-01.csv=a2", "outdated"),
        ("a_2026-01-01.csv=a1, a_2026-01-02.csv=a2", "outdated replace1"),
        ("a_2026-01-01.csv=a1; a_2026-01-01.csv=a1", "copy"),
        ("n_2026-01-01.csv=a1, s_2026-01-01.csv=b1", "replace2"),
        ("north.csv=a1 b1, south.csv=c1 d1", "replace2"),
        ("north.csv=a1, south.csv=c1; north.csv=a2, south.csv=c1", "replace2"),
        ("d_9.csv=a1 b1, d_10.csv=a1 b1 c1", "outdated replace1"),
        ("2026-02-05/18/a.csv=a1; 2026-02-05/06/a.csv=a2", "outdated"),
        ("2026-02-04/r_2026-02.csv=a1; 2026-02-03/r_2026-02.csv=a2", "outdated"),
        ("part-0.csv=a1; part-0.csv=a1, part-1.csv=b1", "replace2"),
        ("all.csv=a1, all (1).csv=a2", "outdated replace1"),
        ("all.csv=a1; all.csv=a2; all.csv=a1", "replace1"),
        ("a_2026-01-01.csv=a1; a_2026-01-02.csv=a2, a_2026-01-03.csv=a1", "outdated replace1"),
        ("a_2026-01-01.csv=a1; a_2026-01-03.csv=a1; a_2026-01-02.csv=a2", "outdated"),
        ("a_2026-01-01.csv=a1; -a_2026-01-01.csv, done/a_2026-01-01.csv=a1", "copy"),
        ("d_1.csv=a1; d_2.csv=a2; d_1.csv=a1, d_2.csv=a2, d_3.csv=a3", "outdated copy replace1"),
    ];
    check(replace(Slice::Table), &histories);
    let histories = [
        ("d=1/a.csv=a1, d=1/b.csv=b1, d=2/a.csv=c1", "replace2 replace1"),
        ("d=1/a.csv=a1, d=2/a.csv=c1; -d=1/a.csv, d=1/z.csv=a2, d=2/a.csv=c1", "replace1 copy"),
        ("jan/a.csv=a1, jan/b.csv=b1; jan/b.csv=b2", "incomplete"),
        ("jan/a.csv=a1; -jan/a.csv, done/jan/a.csv=a1", "copy"),
    ];
    check(replace(Slice::Folder), &histories);
    let histories = [
        ("d=1/a.csv=a1, d=1/b.csv=b1; d=1/c.csv=a2", "replace1"),
        ("a_2026-01-01.csv=a1, a_2026-01-02.csv=a2", "replace1 replace1"),
    ];
    check(replace(Slice::Column(1)), &histories);
}

#[test]
fn loading_a_folder_again_brings_back_no_superseded_file() {
    let histories = [
        ("a.csv=a1; a (2).csv=a2; a.csv=a1, a (2).csv=a2", "outdated copy"),
        ("~a.csv=a1, a (2).csv=a2; ~a.csv=a1, a (2).csv=a2", "copy outdated"),
        ("a.csv=a1; a (2).csv=a2; a.csv=a1", "replace1"),
    ];
    check(replace(Slice::File), &histories);
    let histories = [
        ("z.csv=a1 b1; y.csv=a1 b1 c1; z.csv=a1 b1, y.csv=a1 b1 c1", "copy outdated"),
        ("~a.csv=a1 b1, b.csv=a1 b1 c1; ~a.csv=a1 b1, b.csv=a1 b1 c1", "copy outdated"),
        ("b.csv=a1 b1; a.csv=a1 b1 c1, b.csv=a1 b1", "copy replace1"),
    ];
    check(replace(Slice::Table), &histories);
}

#[test]
fn only_the_rows_of_the_slice_are_replaced() {
    for (slice, last, rows) in [
        (Slice::Table, "x/a.csv=a2", 1),
        (Slice::Folder, "-x/b.csv, x/a.csv=a2", 5),
        (Slice::File, "x/a.csv=a2", 7),
        (Slice::File, "x/a (1).csv=a2", 7),
        (Slice::File, "z/a.csv=a2", 10),
        (Slice::File, "x/a.csv=a2, x/a_done.csv=a1 b1 c1", 10),
    ] {
        let mut table = Table::default();
        table.receive(APPEND, "x/a.csv=a1 b1 c1, x/b.csv=d1 e1, y/a.csv=f1 g1 h1 i1");
        table.receive(replace(slice), last);
        assert_eq!(table.rows(), rows, "{slice:?} {last}");
    }
}

#[test]
fn the_table_has_one_question_with_the_rows_of_each_answer() {
    let mut table = Table::default();
    table.receive(APPEND, "a_2026-01-02.csv=a1@1 b1@2");
    assert_eq!(table.question, None);
    table.receive(APPEND, "a_2026-01-03.csv=a1@1 b1@2 c1@3");
    table.receive(APPEND, "a_2026-01-04.csv=a1@1 b1@2 c1@3 d1@4");
    let choice = table.question.unwrap();
    assert_eq!((choice.file.as_str(), choice.files, choice.rows), ("a_2026-01-03.csv", 2, 2));
    let column = Answer::Column("day".to_owned());
    let answers = [(Answer::Table, 4), (Answer::Append, 9), (Answer::Merge, 4), (column, 4)];
    assert_eq!(choice.answers, answers);
}

#[test]
fn only_the_restated_days_count_as_replaced() {
    let mut table = Table::default();
    table.receive(APPEND, "w_1.csv=a1@1 a1@2 a1@3");
    table.receive(APPEND, "w_2.csv=a2@3 a2@4 a2@5");
    assert_eq!(table.question.unwrap().answers[0], (Answer::Column("day".to_owned()), 5));
}

#[test]
fn restated_days_are_held_but_a_few_late_records_are_not() {
    let export = |value: &str, days: &[i64], per_day: usize| {
        let day = |day: &i64| Vec::from_iter((0..per_day).map(|n| format!("{value}{n}@{day}")));
        Vec::from_iter(days.iter().flat_map(day)).join(" ")
    };
    let daily = |days: Range<i64>| Vec::from_iter(days);
    let workdays = |days: Range<i64>| Vec::from_iter(days.filter(|day| day % 7 < 5));
    let monthly = |months: Range<i64>| Vec::from_iter(months.map(|month| month * 61 / 2));
    for (first, next, per_day, late, expected) in [
        (daily(0..30), daily(29..60), 1, "", "held:column:day"),
        (daily(0..30), daily(27..60), 40, "", "held:column:day"),
        (daily(0..700), daily(699..701), 3, "", "held:column:day"),
        (workdays(0..57), workdays(56..120), 20, "", "held:column:day"),
        (monthly(0..24), monthly(23..25), 4, "", "held:column:day"),
        (daily(0..30), daily(30..60), 40, "x@29 y@29 z@28 w@3", "append"),
        (daily(0..30), daily(30..31), 400, "x@29 y@29 z@28 w@3", "append"),
        (daily(0..30), daily(30..60), 1, "x@25", "append"),
    ] {
        let first = export("a", &first, per_day);
        let next = export("b", &next, per_day);
        check(APPEND, &[(&format!("s_1.csv={first}; s_2.csv={next} {late}"), expected)]);
    }
}

#[test]
fn a_dated_full_export_is_held_even_if_no_sampled_key_is_missing() {
    let records = |keys: Range<u32>| Vec::from_iter(keys.map(|key| format!("k{key}:1"))).join(" ");
    let first = records(0..3_000);
    for (next, expected) in [(1..3_010, "held:table"), (2_990..3_500, "merge")] {
        let history = format!("c_2026-01-01.csv={first}; c_2026-01-02.csv={}", records(next));
        check(MERGE, &[(&history, expected)]);
    }
}

#[test]
fn a_large_file_is_found_within_a_much_larger_one() {
    let records = |count: usize| Vec::from_iter((0..count).map(|n| format!("r{n}"))).join(" ");
    let history = format!("a.csv={}; b.csv={}", records(3_000), records(60_000));
    check(APPEND, &[(&history, "held:table")]);
}

#[test]
fn a_rolling_export_is_held_for_the_end_of_the_one_before() {
    let records = |numbers: Range<u32>| Vec::from_iter(numbers.map(|n| format!("r{n}"))).join(" ");
    let [first, next] = [0..6_000, 4_000..10_000].map(records);
    check(APPEND, &[(&format!("i_1.csv={first}; i_2.csv={next}"), "held:table")]);
    check(APPEND, &[(&format!("i_1.csv={first}, i_2.csv={next}"), "append held:table")]);
}
