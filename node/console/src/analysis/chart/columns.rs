//! Stacked vertical bars, one for each period.

use askama::Template;

use super::axis::Axis;
use super::{Look, Tick, add_unit, percent, ticks};

/// Further columns have no label.
const MAX_LABELS: usize = 13;
/// The part of its place that a column fills.
const FILL: f64 = 0.66;
/// The percentage of the chart's width that a column fills at most.
const MAX_WIDTH: f64 = 9.0;

/// One series' part of a column.
pub(crate) struct Segment {
    /// The position in the legend.
    pub series: usize,
    pub amount: f64,
    /// The tooltip, with the exact value.
    pub title: String,
}

pub(crate) struct Column {
    pub label: String,
    /// A second line, such as the year. It is shown only where it changes.
    pub group: String,
    pub segments: Vec<Segment>,
}

struct Piece {
    segment: Segment,
    y: String,
    height: String,
}

struct Stack {
    x: String,
    pieces: Vec<Piece>,
}

struct Label {
    x: String,
    text: String,
    group: String,
}

#[derive(Template)]
#[template(path = "analysis/parts/columns.html")]
pub(crate) struct Columns {
    title: String,
    legend: Vec<String>,
    up: Vec<Tick>,
    width: String,
    labels: Vec<Label>,
    stacks: Vec<Stack>,
}

/// Returns where each amount starts and ends. Gains and losses extend from zero separately.
pub(crate) fn stacked(amounts: impl Iterator<Item = f64>) -> Vec<[f64; 2]> {
    let mut ends = [0.0; 2];
    let span = |amount: f64| {
        let end = &mut ends[usize::from(amount < 0.0)];
        let start = *end;
        *end += amount;
        [start, *end]
    };
    amounts.map(span).collect()
}

impl Columns {
    pub fn new(title: String, legend: Vec<String>, columns: Vec<Column>, look: &Look) -> Self {
        let spans = |column: &Column| stacked(column.segments.iter().map(|part| part.amount));
        let axis = Axis::numbers(columns.iter().flat_map(spans).flatten().chain([0.0]));
        let place = 100.0 / columns.len().max(1) as f64;
        let width = MAX_WIDTH.min(place * FILL);
        let stride = columns.len().div_ceil(MAX_LABELS);
        let mut labels = Vec::new();
        let mut stacks = Vec::new();
        let mut last_group = String::new();
        for (at, column) in columns.into_iter().enumerate() {
            let middle = (at as f64 + 0.5) * place;
            let spans = spans(&column);
            if at.is_multiple_of(stride) {
                let group = if column.group == last_group { "" } else { column.group.as_str() };
                labels.push(Label {
                    x: percent(middle),
                    text: column.label,
                    group: group.to_owned(),
                });
                last_group = column.group;
            }
            let piece = |(segment, span): (Segment, [f64; 2])| {
                let [from, to] = span.map(|value| 100.0 - axis.percent(value));
                Piece { segment, y: percent(from.min(to)), height: percent((to - from).abs()) }
            };
            let pieces = column.segments.into_iter().zip(spans).map(piece).collect();
            stacks.push(Stack { x: percent(middle - width / 2.0), pieces });
        }
        let mut up = ticks(&axis, true);
        add_unit(&mut up, Some(look));
        Self { title, legend, up, width: percent(width), labels, stacks }
    }
}
