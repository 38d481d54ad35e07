//! Horizontal bars, which also draw funnels and bridges.

use askama::Template;

use super::axis::Axis;
use super::{Look, Tick, add_unit, percent, ticks};
use crate::analysis::clip;

/// A bar between two values.
#[derive(Default)]
pub(crate) struct Bar {
    /// Empty if the bar is in the same group as the previous one.
    pub label: String,
    pub from: f64,
    pub to: f64,
    /// The value as printed beside the bar.
    pub value: String,
    /// The tooltip and accessible name, with the exact value.
    pub title: String,
    pub class: String,
    pub href: String,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Style {
    Plain,
    /// A bar without a label continues the row of the previous one.
    Stacked,
    /// Centred bars without an axis.
    Funnel,
    /// Each bar's end is connected to the next bar.
    Bridge,
}

struct Placed {
    bar: Bar,
    x: String,
    width: String,
    y: usize,
    /// The position of the connector to the next bar, if any.
    connector: String,
}

#[derive(Template)]
#[template(path = "analysis/parts/bars.html")]
pub(crate) struct Bars {
    title: String,
    legend: Vec<String>,
    height: usize,
    thickness: usize,
    ticks: Vec<Tick>,
    bars: Vec<Placed>,
}

impl Bars {
    pub fn with_unit(mut self, look: Option<&Look>) -> Self {
        add_unit(&mut self.ticks, look);
        self
    }

    pub fn new(title: String, style: Style, legend: Vec<String>, bars: Vec<Bar>) -> Self {
        let axis = Axis::numbers(bars.iter().flat_map(|bar| [bar.from, bar.to]).chain([0.0]));
        let widest = bars.iter().map(|bar| bar.to).fold(1.0, f64::max);
        let (thickness, gap) = match style {
            Style::Funnel => (36, 6),
            Style::Plain if legend.len() > 1 => (14, 12),
            _ => (20, 10),
        };
        let count = bars.len();
        let mut height = 0_usize;
        let mut placed = Vec::new();
        for (at, mut bar) in bars.into_iter().enumerate() {
            let (from, to) = match style {
                Style::Funnel => (50.0 - bar.to / widest * 50.0, 50.0 + bar.to / widest * 50.0),
                _ => (axis.percent(bar.from), axis.percent(bar.to)),
            };
            let y = match bar.label.is_empty() {
                true if style == Style::Stacked => height.max(thickness) - thickness,
                true => height + 2,
                false => height + gap,
            };
            height = y + thickness;
            bar.label = clip(&bar.label, 21);
            let connector =
                if style == Style::Bridge && at + 1 < count { percent(to) } else { String::new() };
            // A small value must remain visible.
            let width = if bar.from == bar.to { 0.0 } else { (to - from).abs().max(0.3) };
            placed.push(Placed {
                bar,
                x: percent(from.min(to)),
                width: percent(width),
                y,
                connector,
            });
        }
        let ticks = if style == Style::Funnel { Vec::new() } else { ticks(&axis, false) };
        Self { title, legend, height: height + gap, thickness, ticks, bars: placed }
    }
}
