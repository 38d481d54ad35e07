//! Line and scatter charts over a numeric or time axis.

use askama::Template;

use super::axis::Axis;
use super::{Look, Tick, add_unit, percent, ticks};

/// A line with more points than this shows a point only under the pointer.
const MARKED_POINTS: usize = 40;

pub(super) struct Point {
    pub x: f64,
    /// `None` interrupts the line.
    pub y: Option<f64>,
    pub title: String,
}

struct Dot {
    x: String,
    y: String,
    title: String,
}

struct Line {
    path: String,
    /// The corners of the area under the only line, if that has no gaps.
    area: String,
    dots: Vec<Dot>,
    is_dense: bool,
}

#[derive(Template)]
#[template(path = "analysis/parts/lines.html")]
pub(super) struct Lines {
    title: String,
    legend: Vec<String>,
    across: Vec<Tick>,
    up: Vec<Tick>,
    lines: Vec<Line>,
}

/// Interrupts a line wherever its points are more than `step` apart. Returns whether it did.
pub(super) fn add_gaps(points: &mut Vec<Point>, step: f64) -> bool {
    points.sort_by(|a, b| a.x.total_cmp(&b.x));
    let apart = points.windows(2).filter(|pair| pair[1].x - pair[0].x > step);
    let gaps = Vec::from_iter(apart.map(|pair| Point {
        x: pair[0].x + step,
        y: None,
        title: String::new(),
    }));
    let has_gaps = !gaps.is_empty();
    points.extend(gaps);
    has_gaps
}

impl Lines {
    pub fn with_unit(mut self, look: Option<&Look>) -> Self {
        add_unit(&mut self.up, look);
        self
    }

    pub fn new(title: String, legend: Vec<String>, series: Vec<Vec<Point>>, is_time: bool) -> Self {
        let xs = series.iter().flatten().map(|point| point.x);
        let across = if is_time { Axis::times(xs) } else { Axis::numbers(xs) };
        let up = Axis::numbers(series.iter().flatten().filter_map(|point| point.y).chain([0.0]));
        let is_filled = series.len() == 1;
        let lines =
            series.into_iter().map(|points| line(points, &across, &up, is_filled)).collect();
        Self { title, legend, across: ticks(&across, false), up: ticks(&up, true), lines }
    }
}

fn line(mut points: Vec<Point>, across: &Axis, up: &Axis, is_filled: bool) -> Line {
    points.sort_by(|a, b| a.x.total_cmp(&b.x));
    // Several values at one position have no order in which to connect them.
    let is_connected = points.windows(2).all(|pair| pair[0].x < pair[1].x);
    let mut path = String::new();
    let mut dots = Vec::new();
    let mut is_drawing = false;
    let mut corners = Vec::new();
    for point in points {
        if let Some(y) = point.y {
            let x = across.percent(point.x);
            let y = 100.0 - up.percent(y);
            if !is_drawing {
                path.push_str(&format!("M{x:.2} {y:.2}"));
            }
            path.push_str(&format!("L{x:.2} {y:.2}"));
            corners.push([x, y]);
            dots.push(Dot { x: percent(x), y: percent(y), title: point.title });
        }
        is_drawing = is_connected && point.y.is_some();
    }
    // A point between two gaps has no line to show it.
    let is_unbroken = path.matches('M').count() == 1;
    let mut area = String::new();
    if let ([first, .., last], true) = (corners.as_slice(), is_filled && is_unbroken) {
        let zero = 100.0 - up.percent(0.0);
        for [x, y] in corners.iter().chain(&[[last[0], zero], [first[0], zero]]) {
            area.push_str(&format!("{x:.2} {y:.2} "));
        }
    }
    Line { path, area, is_dense: is_unbroken && dots.len() > MARKED_POINTS, dots }
}
