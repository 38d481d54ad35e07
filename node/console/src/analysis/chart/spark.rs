//! A small line without axes, which shows the trend of a figure.

use askama::Template;

#[derive(Template)]
#[template(path = "analysis/parts/spark.html")]
pub(crate) struct Spark {
    title: String,
    path: String,
    /// The corners of the area under the line, unless the line has gaps.
    area: String,
}

impl Spark {
    /// Draws consecutive periods, of which `None` has no value. Two values are required.
    pub fn new(title: String, values: &[Option<f64>]) -> Option<Self> {
        let present = || values.iter().flatten().copied();
        present().nth(1)?;
        // The scale includes zero, so that a small change looks small.
        let low = present().fold(0.0, f64::min);
        let high = present().fold(0.0, f64::max);
        let mut path = String::new();
        let mut corners = Vec::new();
        let mut is_drawing = false;
        for (at, value) in values.iter().enumerate() {
            if let Some(value) = value {
                let x = at as f64 * 100.0 / (values.len() - 1) as f64;
                let y = 100.0 - (value - low) / (high - low).max(f64::MIN_POSITIVE) * 100.0;
                let point = format!("{x:.1} {y:.1}");
                if !is_drawing {
                    path.push_str(&format!("M{point}"));
                }
                path.push_str(&format!("L{point}"));
                corners.push(point);
            }
            is_drawing = value.is_some();
        }
        let area = match corners.len() == values.len() {
            true => format!("0 100 {} 100 100", corners.join(" ")),
            false => String::new(),
        };
        Some(Self { title, path, area })
    }
}
