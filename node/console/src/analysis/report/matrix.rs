//! Arranges the values of an answer by group and series.

use std::collections::HashMap;

use lakewright_metrics::report::{Block, Show};
use lakewright_reports::answer::{Answer, Column};

use crate::analysis::chart::plot::number;
use crate::analysis::chart::rank::MAX_SERIES;
use crate::analysis::result::Row;
use crate::web::{Error, Result};

/// The values that have one key.
pub(super) struct Line<'a> {
    pub key: Option<&'a str>,
    /// One for each series.
    pub cells: Vec<Option<String>>,
}

impl Line<'_> {
    pub fn amounts(&self) -> impl Iterator<Item = f64> + '_ {
        self.cells.iter().map(|cell| cell.as_deref().and_then(number).unwrap_or_default())
    }

    pub fn size(&self) -> f64 {
        self.amounts().map(f64::abs).sum()
    }
}

pub(super) struct Series<'a> {
    pub name: String,
    /// The column that has its values.
    pub column: &'a Column,
}

pub(super) struct Matrix<'a> {
    /// The first dimension.
    pub axis: &'a Column,
    /// The groups of the second dimension, or else the value columns.
    pub series: Vec<Series<'a>>,
    pub lines: Vec<Line<'a>>,
}

/// Bounds the memory of a matrix, most of whose cells can be empty.
const MAX_CELLS: usize = 500_000;

/// Returns the groups of the second dimension in an order that does not depend on the rows. Bars
/// also get the declared groups that have no rows, so that each has one colour in all charts.
fn groups<'a>(split: &'a Column, rows: &'a [Row], show: Show) -> Vec<Option<&'a str>> {
    let mut groups = split.distinct(rows, true);
    let declared = split.listed.iter().map(|code| Some(code.as_str()));
    let absent = Vec::from_iter(declared.filter(|code| !groups.contains(code)));
    if show == Show::Bars && groups.len() + absent.len() <= MAX_SERIES {
        groups.extend(absent);
    }
    groups.sort_by(|a, b| split.compare(*a, *b));
    groups
}

impl<'a> Matrix<'a> {
    pub fn of(block: &Block, answer: &'a Answer) -> Result<Self> {
        let rows = &answer.result.rows;
        let first = answer.first_value()?;
        let values = answer.values();
        let (axis, split) = match answer.keys()[..] {
            [axis] => (axis, None),
            [axis, split] => (axis, Some(split)),
            _ => return Err(Error::invalid("this chart needs one or two dimensions")),
        };
        let groups = split.map(|split| groups(split, rows, block.show)).unwrap_or_default();
        let series = match split {
            Some(split) => Vec::from_iter(
                groups.iter().map(|group| Series { name: split.show(*group), column: first }),
            ),
            None => Vec::from_iter(
                values.iter().map(|column| Series { name: column.look.label.clone(), column }),
            ),
        };
        let keys = axis.distinct(rows, !block.order.is_empty());
        if keys.len() * series.len() > MAX_CELLS {
            return Err(Error::invalid("there are too many groups to draw; filter them"));
        }
        let places = |keys: &[Option<&'a str>]| -> HashMap<Option<&'a str>, usize> {
            keys.iter().copied().zip(0..).collect()
        };
        let down = places(&keys);
        let across = places(&groups);
        let line = |key: Option<&'a str>| Line { key, cells: vec![None; series.len()] };
        let mut lines = Vec::from_iter(keys.into_iter().map(line));
        for row in rows {
            let cells = &mut lines[down[&row[axis.at].as_deref()]].cells;
            let start = split.map_or(0, |split| across[&row[split.at].as_deref()]);
            let count = if split.is_some() { 1 } else { values.len() };
            for (cell, column) in cells[start..start + count].iter_mut().zip(&values) {
                if cell.is_some() {
                    let key = axis.text(row);
                    return Err(Error::invalid(format!("{key} has several rows; group the query")));
                }
                cell.clone_from(&row[column.at]);
            }
        }
        Ok(Self { axis, series, lines })
    }

    /// Keeps the largest series, and adds up the others as the last of `most`.
    pub fn fold(&mut self, most: usize) {
        if self.series.len() <= most {
            return;
        }
        let mut sizes = Vec::from_iter((0..self.series.len()).map(|at| (at, 0.0)));
        for line in &self.lines {
            for (size, amount) in sizes.iter_mut().zip(line.amounts()) {
                size.1 += amount.abs();
            }
        }
        sizes.sort_by(|a: &(usize, f64), b| b.1.total_cmp(&a.1));
        let (kept, others) = sizes.split_at(most - 1);
        for line in &mut self.lines {
            let amounts = others.iter().filter_map(|(at, _)| number(line.cells[*at].as_deref()?));
            let rest = amounts.reduce(|a, b| a + b).map(|sum| sum.to_string());
            line.cells = kept.iter().map(|(at, _)| line.cells[*at].clone()).chain([rest]).collect();
        }
        let column = self.series[others[0].0].column;
        let rest = Series { name: format!("Other ({})", others.len()), column };
        let series_at = |(at, _): &(usize, f64)| Series {
            name: self.series[*at].name.clone(),
            column: self.series[*at].column,
        };
        self.series = kept.iter().map(series_at).chain([rest]).collect();
    }
}
