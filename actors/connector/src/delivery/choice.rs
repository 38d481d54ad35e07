//! The one question about a table whose files are held, with the effect of each answer.

use std::collections::HashSet;
use std::fmt;

use lakewright_catalog::records::{Question, RecordSet, Slice};
use lakewright_proto::quote::shell_word;
use lakewright_proto::{Advice, Message, Remedy, Step};

use super::exports::held_exports;
use super::ledger::records;
use super::{Delivered, Policy};

/// A rule that a user can confirm. Unlike a stored rule, it names its column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Every record is a row.
    Append,
    /// Records update the rows with their key.
    Merge,
    /// Each export replaces all rows.
    Table,
    /// Each folder replaces its own rows.
    Folder,
    /// Each file replaces its own rows.
    File,
    /// Each export replaces the rows that have one of its values in this column.
    Column(String),
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Append => f.write_str("append"),
            Self::Merge => f.write_str("merge"),
            Self::Table => f.write_str("table"),
            Self::Folder => f.write_str("folder"),
            Self::File => f.write_str("file"),
            Self::Column(name) => write!(f, "column:{name}"),
        }
    }
}

impl Answer {
    /// Returns the arguments that follow `lakewright resolve TABLE`.
    pub fn arguments(&self) -> String {
        match self {
            Self::Append | Self::Merge => self.to_string(),
            Self::Table => "replace".to_owned(),
            slice => format!("replace --slice {}", shell_word(&slice.to_string())),
        }
    }

    /// Describes what each file then does.
    pub fn effect(&self) -> String {
        match self {
            Self::Append => "each file adds its records".to_owned(),
            Self::Merge => "records update the rows with the same key".to_owned(),
            Self::Table => "each export replaces all rows".to_owned(),
            Self::Folder => "each folder replaces its own rows".to_owned(),
            Self::File => "each file replaces its own rows".to_owned(),
            Self::Column(name) => format!("each export replaces the rows of its {name} values"),
        }
    }
}

/// The question about a table's rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The name of the first held file.
    pub file: String,
    /// Why it is held. This follows the name.
    pub reason: String,
    /// The number of held files.
    pub files: usize,
    /// The table's current rows.
    pub rows: u64,
    /// The answers, the likely one first, each with the estimated rows afterwards.
    pub answers: Vec<(Answer, u64)>,
}

impl Choice {
    /// Returns the question about the held ones among a table's files, if there are any.
    pub(super) fn of<'a>(
        policy: &Policy,
        files: impl Iterator<Item = &'a Delivered>,
    ) -> Option<Self> {
        let files = Vec::from_iter(files);
        let held_files = Vec::from_iter(files.iter().copied().filter(|old| old.awaits_rule()));
        let first = held_files.first()?;
        let asked = first.question.as_ref()?;
        let questions = || held_files.iter().filter_map(|old| old.question.as_ref());
        let is_added = |old: &&&Delivered| old.question.is_some() || old.arrived == i64::MAX;
        let all = policy.rows + files.iter().filter(is_added).map(|old| old.count).sum::<u64>();
        let repeated =
            held_files.iter().zip(questions()).map(|(old, asked)| old.count.min(asked.repeated));
        let distinct = all.saturating_sub(repeated.sum());
        let last_export = held_exports(Slice::Table, &held_files).pop().unwrap_or_default();
        let mut answers = vec![
            (Answer::Append, all),
            (Answer::Merge, distinct),
            (Answer::Table, last_export.iter().map(|old| old.count).sum()),
        ];
        let displaced = |rest: RecordSet, asked: &Question| rest.with(&asked.corrects);
        let displaced = questions().fold(RecordSet::default(), displaced);
        // The rows of a file that was loaded again at its location count once.
        let mut locations = HashSet::new();
        let named = files.iter().rev().filter(|old| !old.file.name.is_empty() && !old.is_withdrawn);
        let overwritten = named.filter(|old| !locations.insert((&old.file.name, old.is_loaded)));
        let remaining =
            all.saturating_sub(displaced.without(&records(overwritten.copied())).count());
        if asked.likely == Answer::Folder.to_string() {
            answers.push((Answer::Folder, remaining));
        } else if asked.likely == Answer::File.to_string() && asked.corrects.is_empty() {
            // The earlier version arrives together with it.
            answers.push((Answer::File, distinct));
        } else if !asked.corrects.is_empty() {
            answers.push((Answer::File, remaining));
        }
        if let Some(period) = first.evidence().and_then(|evidence| evidence.period.as_ref()) {
            let is_new_period = asked.likely == Answer::Append.to_string();
            let rows = if is_new_period { all } else { distinct };
            answers.push((Answer::Column(period.column.clone()), rows));
        }
        answers.sort_by_key(|(answer, _)| answer.to_string() != asked.likely);
        Some(Self {
            file: first.name.clone(),
            reason: asked.reason.strip_prefix("it ").unwrap_or(&asked.reason).to_owned(),
            files: held_files.len(),
            rows: policy.rows,
            answers,
        })
    }

    /// Words the question about a table with the commands that answer it.
    pub fn message(&self, table: &str, is_keyed: bool) -> Message {
        let resolve = Step::Resolve.on(table);
        let command = |answer: &Answer| {
            let mut words = vec![resolve.command(), answer.arguments()];
            if *answer == Answer::Merge && !is_keyed {
                words.push(Remedy::from(Step::ChooseKey).command());
            }
            words.join(" ")
        };
        let clause = self.describe_answers(command);
        let text = self.describe_problem() + &clause;
        Message { text, advice: vec![Advice { clause, remedies: vec![resolve] }] }
    }

    /// Words the question. `command` returns the command that gives an answer.
    pub fn describe(&self, command: impl Fn(&Answer) -> String) -> String {
        self.describe_problem() + &self.describe_answers(command)
    }

    fn describe_problem(&self) -> String {
        let Self { file, reason, .. } = self;
        match self.files - 1 {
            0 => format!("{file} {reason}"),
            count => format!("{file} {reason}, and {count} more file(s) wait too"),
        }
    }

    fn describe_answers(&self, command: impl Fn(&Answer) -> String) -> String {
        let mut text =
            format!(". The table has {} rows; confirm once what its files mean:", self.rows);
        for (at, (answer, rows)) in self.answers.iter().enumerate() {
            let mark = if at == 0 { " (likely)" } else { "" };
            text +=
                &format!("\n  `{}`{mark}: {}; about {rows} rows", command(answer), answer.effect());
        }
        text
    }
}
