//! Asks the question about a table's rule, or fails with the commands that answer it.

use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::{LoadOptions, LoadQuestion, RuleAnswer, RuleQuestion};
use lakewright_connector::delivery::{Answer, Choice};
use lakewright_proto::Error;
use lakewright_proto::quote::shell_word;

use super::Job;
use crate::destination::Destination;
use crate::invalid;

/// The answer that ends a load.
const STOP: &str = "q";

/// Returns the question about a table for the API. A table without a key cannot merge.
pub fn rule_question(table: &str, choice: &Choice, is_keyed: bool) -> RuleQuestion {
    let answer = |(answer, rows): &(Answer, u64)| {
        let is_slice = !matches!(answer, Answer::Append | Answer::Merge);
        RuleAnswer {
            mode: if is_slice { String::new() } else { answer.to_string() },
            slice: if is_slice { answer.to_string() } else { String::new() },
            effect: answer.effect(),
            rows: *rows,
        }
    };
    let offered = choice.answers.iter().filter(|(answer, _)| is_keyed || *answer != Answer::Merge);
    RuleQuestion {
        table: table.to_owned(),
        file: choice.file.clone(),
        reason: choice.reason.clone(),
        files: choice.files as u64,
        rows: choice.rows,
        answers: offered.map(answer).collect(),
        text: choice.message(table, is_keyed).text,
    }
}

/// Returns the command that repeats a load with an answer.
fn load_command(options: &LoadOptions, answer: &Answer, is_keyed: bool) -> String {
    let mut words = vec!["lakewright load".to_owned()];
    words.extend(options.arguments.iter().map(|argument| shell_word(argument)));
    words.extend(options.arguments.is_empty().then(|| "FILES".to_owned()));
    let search = options.search.join(",");
    let settings = [
        ("name", &options.name),
        ("header", &options.header),
        ("dates", &options.dates),
        ("decimals", &options.decimals),
        ("encoding", &options.encoding),
        ("total-row", &options.total_row),
        ("records-path", &options.records_path),
        ("nested", &options.nested),
        ("search", &search),
        ("model", &options.model),
    ];
    for (name, value) in settings.into_iter().filter(|(_, value)| !value.is_empty()) {
        words.push(format!("--{name} {}", shell_word(value)));
    }
    let flags = [
        ("--no-quotes", options.no_quotes),
        ("--binary-hex", options.binary_hex),
        ("--reject-invalid", options.reject_invalid),
    ];
    words.extend(flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| flag.to_owned()));
    words.push(match answer {
        Answer::Merge if !is_keyed => "--key COLUMNS".to_owned(),
        Answer::Append | Answer::Merge => format!("--mode {answer}"),
        slice => format!("--slice {slice}"),
    });
    words.join(" ")
}

fn prompt(question: &RuleQuestion) -> LoadQuestion {
    let RuleQuestion { table, file, reason, rows, .. } = question;
    let mut text = format!("{file} {reason}. {table} has {rows} rows. What do its files mean?");
    let mut answers = Vec::new();
    for (number, RuleAnswer { effect, rows, .. }) in (1..).zip(&question.answers) {
        let mark = if number == 1 { " (likely)" } else { "" };
        text += &format!("\n  {number}{mark}: {effect}; about {rows} rows");
        answers.push(number.to_string());
    }
    text += &format!("\n  {STOP}: stop without loading\nThe answer applies to later files too:");
    answers.push(STOP.to_owned());
    LoadQuestion { text, answers, rule: Some(question.clone()) }
}

impl Job<'_> {
    /// Returns the load's options with the rule that the user confirms.
    pub(super) async fn ask_rule(
        self,
        to: &Destination,
        choice: &Choice,
        is_keyed: bool,
    ) -> Result<LoadOptions, Error> {
        let options = self.options;
        let mut question = rule_question(&to.name, choice, is_keyed);
        // An option would apply to every table of the load.
        if !self.has_other_tables || to.table.is_none() {
            question.text = choice.describe(|answer| load_command(options, answer, is_keyed));
        }
        if options.interactive && !options.dry_run && self.lake.host.may_edit_packs() {
            let chosen = self.client.choose(prompt(&question)).await?;
            let Some(RuleAnswer { mode, slice, .. }) = question.answers.get(chosen).cloned() else {
                return Err(invalid("nothing was loaded"));
            };
            return Ok(LoadOptions { mode, slice, ..options.clone() });
        }
        let error = invalid(format!("nothing was loaded, because {}", question.text));
        self.client.send(Event::Held(question)).await;
        Err(error)
    }
}
