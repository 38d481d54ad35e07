//! Renders query results as a table, or one value per line if the table would not fit.

use comfy_table::Table;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::grid::{grid, narrowest};

/// Minimum width of a value.
const MIN_VALUE_WIDTH: usize = 20;

/// Formatted rows.
#[derive(Debug, Default)]
pub(crate) struct Rows {
    pub(crate) heads: Vec<String>,
    pub(crate) is_number: Vec<bool>,
    pub(crate) rows: Vec<Vec<String>>,
}

impl Rows {
    /// Renders the rows to fit the terminal, if there is one.
    pub(crate) fn text(&self) -> String {
        self.within(Table::new().width().map(usize::from))
    }

    /// Renders the rows within `width` characters. `None` means unlimited.
    pub(crate) fn within(&self, width: Option<usize>) -> String {
        let heads: Vec<&str> = self.heads.iter().map(String::as_str).collect();
        match width {
            Some(width) if !self.rows.is_empty() && narrowest(&heads, &self.rows) > width => {
                self.records(width)
            }
            _ => grid(&heads, &self.rows, &self.is_number).to_string(),
        }
    }

    fn records(&self, width: usize) -> String {
        let name = self.heads.iter().map(|h| h.width()).max().unwrap_or_default();
        let room = width.saturating_sub(name + 3).max(MIN_VALUE_WIDTH);
        let mut out = Vec::new();
        for (i, row) in self.rows.iter().enumerate() {
            let title = format!("── row {} ", i + 1);
            out.push(format!("{title}{}", "─".repeat(width.saturating_sub(title.chars().count()))));
            for (head, value) in self.heads.iter().zip(row) {
                out.push(format!("{head:>name$} │ {}", cut(value, room)));
            }
        }
        out.join("\n")
    }
}

/// Truncates a string to one line of at most `room` columns.
fn cut(text: &str, room: usize) -> String {
    let line = text.replace(['\n', '\r', '\t'], " ");
    if line.width() <= room {
        return line;
    }
    let mut left = room - 1;
    let fits = |c: &char| {
        let width = c.width().unwrap_or(0);
        left.checked_sub(width).inspect(|rest| left = *rest).is_some()
    };
    line.chars().take_while(fits).chain(['…']).collect()
}

#[cfg(test)]
mod tests {
    //! Tests for the table and expanded layouts.

    use super::*;

    fn rows(columns: usize) -> Rows {
        Rows {
            heads: (0..columns).map(|i| format!("column_{i}")).collect(),
            is_number: vec![false; columns],
            rows: vec![
                vec!["a long text\nof two lines ".repeat(9); columns],
                vec!["NULL".into(); columns],
            ],
        }
    }

    #[test]
    fn narrow_results_render_as_a_table() {
        let text = rows(3).within(Some(80));
        assert!(text.starts_with('┌') && text.contains("column_2"), "{text}");
        assert!(rows(90).within(None).starts_with('┌'), "a file has no width");
    }

    #[test]
    fn truncation_respects_wide_characters() {
        assert_eq!(cut("東京都", 6), "東京都");
        assert_eq!(cut("東京都港区", 6), "東京…");
        assert_eq!(cut("abc\ndef", 5), "abc …");
    }

    #[test]
    fn long_cells_render_and_control_characters_are_replaced() {
        let long = Rows {
            heads: vec!["a".into()],
            is_number: vec![false],
            rows: vec![vec!["x".repeat(70_000)]],
        };
        assert!(long.within(None).contains(&"x".repeat(1_000)));
        assert_eq!(
            lakewright_server::platform::terminal::printable("a\u{1b}[2Jb\tc\nd"),
            "a\\u001b[2Jb c\nd"
        );
    }

    #[test]
    fn wide_results_render_one_value_per_line() {
        let text = rows(30).within(Some(80));
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), 2 * 31);
        assert!(lines.iter().all(|l| l.chars().count() <= 80), "{text}");
        assert!(lines[0].starts_with("── row 1 ─") && lines[31].starts_with("── row 2 ─"));
        assert!(
            lines[1].starts_with(" column_0 │ a long text of two lines") && lines[1].ends_with('…'),
            "{}",
            lines[1]
        );
        assert_eq!(lines[61], "column_29 │ NULL");
    }
}
