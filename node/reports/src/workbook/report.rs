//! Answers blocks as one Excel file, with a sheet for each and one that describes them.

use std::collections::BTreeSet;

use arrow::datatypes::DataType;
use lakewright_metrics::question::{Bound, Dates, Period};
use lakewright_metrics::report::{Block, MAX_LIMIT};
use lakewright_metrics::{Calendar, Grain};
use lakewright_proto::{Error, ErrorCode, boxed};

use super::{Book, SheetCell, cell, excel_pattern, file_name, number_format};
use crate::answer::{Answer, Column};
use crate::look::{DASH, count, label};
use crate::rows::{Passport, Row, Rows};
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
        // Excel cannot format a date as a quarter or a fiscal year.
        (Some(_), DataType::Date32)
            if column.format.as_ref().is_some_and(|format| !format.suits_spreadsheets()) =>
        {
            SheetCell::Text(column.show(text))
        }
        (None, _) if column.show(None) != DASH => SheetCell::Text(column.show(None)),
        _ => cell(text.map(str::to_owned), &column.kind),
    }
}

/// Returns a cell of an answer. An unknown total is text, with its parts by currency.
fn figure(answer: &Answer, column: &Column, row: &Row) -> SheetCell {
    let parts = answer.parts(column, row);
    parts.map_or_else(|| value(column, row[column.at].as_deref()), SheetCell::Text)
}

/// Names the part of a period that a figure's dates select.
fn part_label(ask: &Bound, first_day: Option<&str>) -> Option<String> {
    let period =
        Period::starting(Grain::by_name(ask.question.by.first()?)?, first_day?.parse().ok()?);
    let calendar = &ask.outline.calendar;
    let [from, to] = ask.question.dates.bounds(calendar, calendar.today())?;
    let [first, last] = period.days();
    let days = [from.map_or(first, |day| day.max(first)), to.map_or(last, |day| day.min(last))];
    let [start, end] = days.map(|day| Period::starting(Grain::Day, day));
    Some(if days == period.days() { period } else { start.through(end) }.label())
}

/// Adds the periods of a figure, and then the figure under a name that says how they relate.
fn add_figure(book: &mut Book, answer: &Answer, ask: &Bound, periods: &Rows) -> Result<(), Error> {
    let column = answer.first_value()?;
    let mut add = |name: &str, cell: SheetCell| {
        book.add_row([SheetCell::Text(name.to_owned()), cell].into_iter())
    };
    for row in &periods.rows {
        let parts = answer.trend_omissions.as_ref().and_then(|all| all.show(&column.name, row));
        let amount = parts.map_or_else(|| value(column, row[1].as_deref()), SheetCell::Text);
        add(part_label(ask, row[0].as_deref()).as_deref().unwrap_or("No date"), amount)?;
    }
    let Some(whole) = answer.result.rows.first() else { return Ok(()) };
    let metric = &ask.metrics[0];
    // A closed month shows its closed total, but a longer period has the later changes too.
    let has_remainder = answer.notes.has_closed_totals || periods.is_truncated;
    if let Some(total) = column.number(whole).filter(|_| metric.is_additive && has_remainder) {
        let remainder = ((total - periods.total(&metric.name)) * 1e6).round() / 1e6;
        let name = if periods.is_truncated { "Later periods" } else { "Changes after closing" };
        if remainder != 0.0 {
            add(name, SheetCell::Number(remainder))?;
        }
    }
    let name = match (metric.is_additive, metric.is_balance) {
        (true, _) => "Total",
        (_, true) => "End of the period",
        _ => "Whole period",
    };
    add(name, figure(answer, column, whole))
}

fn add_sheet(book: &mut Book, block: &Block, answer: &Answer) -> Result<(), Error> {
    let rows = &answer.result.rows;
    if let (Some(ask), Some(periods)) = (&answer.query.trend, &answer.trend) {
        let period = ("Period".to_owned(), "@".to_owned());
        book.add_sheet(&block.title, vec![period, heading(answer.first_value()?)]);
        return add_figure(book, answer, ask, periods);
    }
    let columns = answer.listed(block);
    book.add_sheet(&block.title, columns.iter().map(|column| heading(column)).collect());
    rows.iter().try_for_each(|row| book.add_row(columns.iter().map(|c| figure(answer, c, row))))
}

/// Describes what a block's sheet has.
fn describe(task: &Task, answer: &Answer, calendar: &Calendar) -> String {
    let query = &answer.query;
    let mut parts = Vec::from_iter(query.bound.as_ref().map(|ask| ask.words()));
    // The words of a question have its dates, if it has any.
    if query.bound.is_none() || query.dates == Dates::default() {
        let period = task.block.period_words(query, &task.selection, calendar);
        parts.extend((!period.is_empty()).then(|| label(&period)));
    }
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
                describe(&done.task, answer, &runner.calendar)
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
