//! Prints the changes of a plan, with the lines that differ.

use std::time::Duration;

use lakewright_api::admin::{ConfigurationAction, ConfigurationChange};
use similar::TextDiff;

/// The unchanged lines that are shown around a changed one.
const CONTEXT: usize = 3;
/// After this time, the rest of a text is shown as replaced.
const COMPARISON_TIME: Duration = Duration::from_secs(1);

fn mark(change: &ConfigurationChange) -> char {
    match change.action() {
        ConfigurationAction::Create => '+',
        ConfigurationAction::Delete => '-',
        ConfigurationAction::Update | ConfigurationAction::Unspecified => '~',
    }
}

pub(super) fn heading(change: &ConfigurationChange) -> String {
    format!("{} {} {}", mark(change), change.kind, change.name).trim_end().to_owned()
}

/// Returns the heading, the lines that differ and the notes.
pub(super) fn lines(change: &ConfigurationChange) -> Vec<String> {
    let before = Vec::from_iter(change.before.lines());
    let after = Vec::from_iter(change.after.lines());
    let diff = TextDiff::configure().timeout(COMPARISON_TIME).diff_slices(&before, &after);
    let mut shown = vec![heading(change)];
    for hunk in diff.grouped_ops(CONTEXT) {
        if hunk.first().is_some_and(|first| first.old_range().start > 0) {
            shown.push("      ...".to_owned());
        }
        let lines = hunk.iter().flat_map(|operation| diff.iter_changes(operation));
        shown.extend(lines.map(|line| format!("    {} {}", line.tag(), line.value())));
    }
    shown.extend(change.notes.iter().map(|note| format!("    # {note}")));
    shown
}

/// Counts the changes that create, update and delete.
pub(super) fn counts(changes: &[ConfigurationChange]) -> [usize; 3] {
    ['+', '~', '-'].map(|sign| changes.iter().filter(|change| mark(change) == sign).count())
}
