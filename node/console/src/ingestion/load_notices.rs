//! Shows the messages of an upload. A remedy that is an option of the load becomes a button, which
//! previews the upload again with that option.

use askama::Template;
use lakewright_proto::{Remedy, Step};

use super::loader::{LoadOptions, Report};
use crate::web::{Context, Markup};

/// Returns the ID of the field in which the user completes a step.
fn field_of(step: Step) -> Option<&'static str> {
    Some(match step {
        Step::ChooseTable => "option-name",
        Step::ChooseKey => "option-key",
        Step::ChooseEncoding => "option-encoding",
        Step::ChooseHeader => "option-header",
        Step::ChooseRecords => "option-records-path",
        _ => return None,
    })
}

/// Sets the option that a step stands for. Returns false if it has none.
pub(super) fn take_step(options: &mut LoadOptions, step: Step) -> bool {
    match step {
        Step::Append => options.mode = "append".to_owned(),
        Step::Replace => options.mode = "replace".to_owned(),
        Step::Reload => options.mode = "reload".to_owned(),
        Step::RejectInvalid => options.rejects_invalid = true,
        Step::DayFirst => options.dates = "day-first".to_owned(),
        Step::MonthFirst => options.dates = "month-first".to_owned(),
        Step::DecimalPoint => options.decimals = "point".to_owned(),
        Step::DecimalComma => options.decimals = "comma".to_owned(),
        Step::SkipTotalRow => options.total_row = "skip".to_owned(),
        Step::KeepTotalRow => options.total_row = "keep".to_owned(),
        Step::NoQuotes => options.no_quotes = true,
        Step::BinaryHex => options.binary_hex = true,
        _ => return false,
    }
    true
}

/// A button of the form `options`, or a link to one of its fields.
#[derive(PartialEq)]
struct Control {
    /// The name of the button, or nothing for a link.
    field: &'static str,
    value: String,
    label: String,
}

impl Control {
    /// Returns the control that follows a remedy, if the form has one.
    fn of(remedy: &Remedy) -> Option<Self> {
        let step = remedy.step;
        if let Some(table) = remedy.resource().filter(|_| step == Step::UseTable) {
            let label = format!("Load into {table}");
            return Some(Self { field: "into", value: table.to_owned(), label });
        }
        let (field, value) = match field_of(step) {
            Some(id) => ("", id),
            None if take_step(&mut LoadOptions::default(), step) => ("step", step.name()),
            None => return None,
        };
        Some(Self { field, value: value.to_owned(), label: step.label().to_owned() })
    }
}

/// A text with its remedies.
#[derive(Template)]
#[template(path = "ingestion/load/notice.html")]
pub(super) struct Notice {
    problem: String,
    controls: Vec<Control>,
    pages: Markup,
    pub is_warning: bool,
}

/// The messages of one page.
pub(super) struct Notices<'a> {
    pub cx: &'a Context,
    pub report: &'a Report,
    /// Whether the options can still change.
    pub is_preview: bool,
}

impl Notices<'_> {
    /// Pairs a text with its remedies.
    pub fn of(&self, text: &str) -> Notice {
        let warning = self.report.warnings.get(text).map(String::as_str);
        let message = lakewright_api::advice::message(warning.unwrap_or(text), &self.report.advice);
        let mut controls = Vec::new();
        for control in message.remedies().filter(|_| self.is_preview).filter_map(Control::of) {
            if !controls.contains(&control) {
                controls.push(control);
            }
        }
        // Before the load, there is nothing to undo or review.
        let is_due = |remedy: &&Remedy| {
            let is_afterwards = matches!(remedy.step, Step::Undo | Step::ListDeadLetters);
            !(remedy.step.is_option() || self.is_preview && is_afterwards)
        };
        Notice {
            problem: message.problem(),
            controls,
            pages: self.cx.buttons(message.remedies().filter(is_due)),
            is_warning: warning.is_some(),
        }
    }
}
