//! Answers blocks as one Excel file, with a sheet for each and one that describes them.

use std::collections::BTreeSet;

use arrow::datatypes::DataType;
use lakewright_metrics::Grain;
use lakewright_metrics::question::Period;
use lakewright_metrics::report::{Block, MAX_LIMIT};
use lakewright_proto::{Error, ErrorCode, boxed};

use super::{Book, SheetCell, cell, excel_pattern, file_name, number_format};
use crate::answer::{Answer, Column};
use crate::look::{DASH, count, label};
use crate::rows::{Passport, Row};
use crate::runner::Runner;
use crate::task::{Done, MASKED, Outcome, Task};

/// A report as a workbook.
pub struct Export {
    /// The report's title.
    pub title: String,
    /// Its period in words.
    pub period: String,
    /// The name of the file, which shows whether it is filtered or incomplete.
    pub file_name: String,
    /// The file.
    pub bytes: Vec<u8>,
    /// The warnings about its tables and omitted rows, which the last sheet also has.
    pub notes: Vec<String>,
    /// The blocks from which it was made.
    pub done: Vec<Done>,
}

fn heading(column: &Column) -> (String, String) {
    let pattern =
        column.format.as_ref().and_then(|format| excel_pattern(&format.to_string(), &column.kind));
    (column.look.label.clone(), pattern.unwrap_or_else(|| number_format(&column.kind)))
}

fn value(column: &Column, text: Option<&str>) -> SheetCell {
    match (text, &column.kind) {
        (Some(text), DataType::Utf8) => SheetCell::Text(column.word(text)),
        (None, _) if column.show(None) != DASH => SheetCell::Text(column.show(None)),
        _ => cell(text.map(str::to_owned), &column.kind),
    }
}

/// Returns a cell of an answer. An unknown total is text, with its parts by currency.
fn figure(answer: &Answer, column: &Column, row: &Row) -> SheetCell {
    let parts = answer.parts(column, row);
    parts.map_or_else(|| value(column, row[column.at].as_deref()), SheetCell::Text)
}

fn add_sheet(book: &mut Book, block: &Block, answer: &Answer) -> Result<(), Error> {
    let rows = &answer.result.rows;
    if let (Some(ask), Some(trend)) = (&answer.query.trend, &answer.trend) {
        let (column, grain) =
            (answer.first_value()?, ask.question.by.first().and_then(|name| Grain::by_name(name)));
        book.add_sheet(&block.title, vec![("Period".to_owned(), "@".to_owned()), heading(column)]);
        let total = rows.first().map_or(SheetCell::Empty, |row| figure(answer, column, row));
        book.add_row([SheetCell::Text(block.title.clone()), total].into_iter())?;
        for row in &trend.rows {
            let period = grain.zip(row[0].as_deref().and_then(|day| day.parse().ok()));
            let label =
                period.map(|(grain, day)| SheetCell::Text(Period::starting(grain, day).label()));
            let parts = answer.trend_omissions.as_ref().and_then(|all| all.show(&column.name, row));
            let amount = parts.map_or_else(|| value(column, row[1].as_deref()), SheetCell::Text);
            book.add_row([label.unwrap_or(SheetCell::Empty), amount].into_iter())?;
        }
        return Ok(());
    }
    let columns = answer.listed(block);
    book.add_sheet(&block.title, columns.iter().map(|column| heading(column)).collect());
    rows.iter().try_for_each(|row| book.add_row(columns.iter().map(|c| figure(answer, c, row))))
}

/// Describes what a block's sheet has.
fn describe(answer: &Answer) -> String {
    let mut parts = Vec::from_iter(answer.query.bound.as_ref().map(|ask| ask.words()));
    parts.push(match answer.result.is_truncated {
        true if answer.result.rows.len() == 1 => "Only the first 1 row".to_owned(),
        true => format!("Only the first {} rows", count(answer.result.rows.len())),
        false => "All rows".to_owned(),
    });
    parts.extend(answer.notes.notices.iter().cloned());
    parts.join(". ")
}

/// Returns the lines that say which period and filters apply.
fn describe_selection(runner: &Runner, task: Option<&Task>, period: &str) -> Vec<String> {
    let mut lines = vec![format!("Period: {period}")];
    if let Some((month, closing)) = runner.closed.all().find(|(month, _)| month == period) {
        let by = &closing.closed_by;
        let at = closing.known_at.unwrap_or_default();
        lines.push(format!("{month} was closed by {by} at {at}, revision {}", closing.revision));
    }
    for filter in task.iter().flat_map(|task| &task.selection.filters) {
        let values = filter.values.iter().map(|value| value.as_deref().unwrap_or("(none)"));
        let values = Vec::from_iter(values).join(" or ");
        lines.push(format!("Filter: {} is {values}", label(&filter.dimension)));
    }
    lines
}

/// Returns the warnings about the tables and the omitted rows of all blocks, each once.
fn warnings(answers: &[&Answer]) -> Vec<String> {
    let notices = answers.iter().flat_map(|answer| answer.result.passport.notices.clone());
    let omissions = answers.iter().filter_map(|answer| answer.notes.main_omission());
    let customers = answers.iter().flat_map(|answer| &answer.notes.customers);
    let lacks = |name: &str| format!("Rows of {name} lack a value or an exchange rate");
    let groups = [
        BTreeSet::from_iter(notices),
        omissions.map(ToString::to_string).collect(),
        customers.map(|customer| lacks(&customer.name)).collect(),
    ];
    groups.into_iter().flatten().collect()
}

/// Answers tasks with all of their rows. The runner's purpose must be a download.
#[boxed]
pub async fn export(runner: &Runner, title: &str, tasks: Vec<Task>) -> Result<Export, Error> {
    let mut tasks = tasks;
    let selection = tasks.first().map(|task| task.selection.clone()).unwrap_or_default();
    let period = match selection.dates.words(&runner.calendar).as_str() {
        "" => "All time".to_owned(),
        words => label(words),
    };
    let mut about = vec![title.to_owned()];
    about.extend(describe_selection(runner, tasks.first(), &period));
    for task in &mut tasks {
        task.block.limit = Some(MAX_LIMIT);
    }
    // The turn also bounds the memory of the answers.
    let mut book = Book::start().await?;
    let done = runner.run(tasks, None).await?;
    Done::require_available(&done)?;
    if done.iter().all(|done| matches!(done.outcome, Outcome::Withheld)) {
        let message = "nothing in this report is shared with you";
        return Err(Error::new(ErrorCode::PermissionDenied, message));
    }
    let mut is_incomplete = false;
    for done in &done {
        let block = &done.task.block;
        let text = match &done.outcome {
            Outcome::Answered(answer) => {
                add_sheet(&mut book, block, answer)?;
                is_incomplete |= answer.result.is_truncated;
                is_incomplete |= answer.notes.main_omission().is_some();
                describe(answer)
            }
            Outcome::Withheld => continue,
            Outcome::Masked => {
                is_incomplete = true;
                MASKED.to_owned()
            }
            Outcome::Waiting(_) => "No data yet".to_owned(),
            Outcome::Gap(gap) => format!("Not available: {}", gap.message),
            Outcome::Failed(error) => {
                is_incomplete = true;
                format!("Cannot be computed: {}", error.to_message().problem())
            }
        };
        about.push(format!("{}: {text}", block.title));
    }
    let mut name = file_name(title, "report");
    name.extend((!selection.filters.is_empty()).then_some("-filtered"));
    name.extend(is_incomplete.then_some("-rows-omitted"));
    let answers = Vec::from_iter(done.iter().filter_map(Done::answer));
    let notes = warnings(&answers);
    about.extend(notes.iter().cloned());
    let current_at = Passport::current_at(answers.iter().map(|answer| &answer.result.passport));
    about.extend(current_at.map(|at| format!("Fresh as of {at}")));
    let bytes = book.encode(about).await?;
    Ok(Export { title: title.to_owned(), period, file_name: name + ".xlsx", bytes, notes, done })
}
