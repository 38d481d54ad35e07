//! Shows an answer as a list with links, or as a shaded grid.

use askama::Template;
use lakewright_metrics::report::{Block, Link};
use lakewright_reports::answer::{Answer, Column};

use super::answers::Answers;
use super::matrix::Matrix;
use crate::analysis::chart::plot::{Plot, number};
use crate::analysis::clip;
use crate::analysis::result::Row;
use crate::web::{Result, url};

/// The characters of a cell that are shown.
const CELL_CHARS: usize = 300;
/// Longer text may wrap.
const UNBROKEN_CHARS: usize = 24;
const MAX_GRID_ROWS: usize = 100;
const MAX_GRID_COLUMNS: usize = 60;
/// The darkest shade in the style sheet.
const DARKEST: f64 = 6.0;

#[derive(Default)]
struct Cell {
    text: String,
    class: String,
    /// The heading of its column in a list, or the exact value in a grid.
    label: String,
    href: String,
}

#[derive(Template)]
#[template(path = "analysis/report/list.html")]
struct List<'a> {
    title: &'a str,
    heads: Vec<Cell>,
    rows: Vec<Vec<Cell>>,
}

#[derive(Template)]
#[template(path = "analysis/report/grid.html")]
struct Grid<'a> {
    title: &'a str,
    /// The labels of the two dimensions.
    down: &'a str,
    across: &'a str,
    heads: Vec<String>,
    rows: Vec<(String, Vec<Cell>)>,
}

/// Returns the page of a cell, unless a part of its key is null.
fn href(answer: &Answer, column: &Column, row: &Row) -> Option<String> {
    let (path, names): (_, &[&str]) = match column.link? {
        Link::Customer => ("/customers", &["customer_id"]),
        Link::Invoice => ("/invoice", &["id"]),
        Link::Offer => ("/offer", &["id"]),
        Link::Opportunity => ("/opportunity", &["id"]),
        Link::Payout => ("/close/payout", &["seller", "id", "currency"]),
    };
    let values = column.key.iter().map(|name| answer.result.get(row, name));
    let values = values.collect::<Option<Vec<_>>>()?;
    Some(url(path, &Vec::from_iter(names.iter().copied().zip(values))))
}

pub(super) fn list(block: &Block, answer: &Answer, answers: &Answers<'_>) -> Result<Plot> {
    let columns = answer.listed(block);
    let links = columns.iter().filter_map(|column| column.link);
    let open = Vec::from_iter(links.filter(|link| answers.can_open(*link)));
    let class = |column: &Column, text: &str| match column.kind.is_numeric() {
        true => "num".to_owned(),
        false if text.chars().count() <= UNBROKEN_CHARS => "nowrap".to_owned(),
        false => "long".to_owned(),
    };
    let head =
        |c: &&Column| Cell { text: c.look.label.clone(), class: class(c, ""), ..Cell::default() };
    let mut rows = Vec::new();
    for row in &answer.result.rows {
        let cell = |column: &&Column| {
            let parts = answer.parts(column, row);
            let is_empty = row[column.at].is_none() && parts.is_none();
            let text = clip(&parts.unwrap_or_else(|| column.text(row)), CELL_CHARS);
            let is_linked =
                column.link.is_some_and(|link| open.contains(&link)) && !text.is_empty();
            let href = href(answer, column, row).filter(|_| is_linked);
            let tone = if is_empty { " muted" } else { "" };
            Cell {
                class: class(column, &text) + tone,
                label: column.look.label.clone(),
                href: href.unwrap_or_default(),
                text,
            }
        };
        rows.push(columns.iter().map(cell).collect());
    }
    let list = List { title: &block.title, heads: columns.iter().map(head).collect(), rows };
    Ok(Plot { html: list.render()?, note: String::new() })
}

pub(super) fn grid(block: &Block, answer: &Answer) -> Result<Plot> {
    let mut matrix = Matrix::of(block, answer)?;
    matrix.lines.retain(|line| line.cells.iter().any(Option::is_some));
    let is_partial = matrix.lines.len() > MAX_GRID_ROWS || matrix.series.len() > MAX_GRID_COLUMNS;
    matrix.lines.truncate(MAX_GRID_ROWS);
    matrix.series.truncate(MAX_GRID_COLUMNS);
    let amounts = matrix.lines.iter().flat_map(|line| line.amounts().take(MAX_GRID_COLUMNS));
    let largest = amounts.map(f64::abs).fold(f64::MIN_POSITIVE, f64::max);
    let mut rows = Vec::new();
    for line in &matrix.lines {
        let mut cells = Vec::new();
        for (text, series) in line.cells.iter().zip(&matrix.series) {
            let column = series.column;
            let value = text.as_deref();
            cells.push(value.zip(value.and_then(number)).map_or_else(
                Cell::default,
                |(text, amount)| {
                    let shade = (amount.abs() / largest * DARKEST).round();
                    Cell {
                        text: if column.is_percentage() {
                            column.whole(text)
                        } else {
                            column.brief(amount)
                        },
                        class: format!("shade-{shade}{}", if amount < 0.0 { " loss" } else { "" }),
                        label: column.show(value),
                        href: String::new(),
                    }
                },
            ));
        }
        rows.push((matrix.axis.show(line.key), cells));
    }
    let grid = Grid {
        title: &block.title,
        down: &matrix.axis.look.label,
        across: answer.keys().get(1).copied().map_or("", |split| &split.look.label),
        heads: matrix.series.iter().map(|series| series.name.clone()).collect(),
        rows,
    };
    let note =
        if is_partial { "These are the first rows and columns; the download has all." } else { "" };
    Ok(Plot { html: grid.render()?, note: note.to_owned() })
}
