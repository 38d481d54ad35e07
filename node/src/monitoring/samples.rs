//! A bounded set of samples in the Prometheus text format.

use std::collections::HashMap;
use std::fmt::Write as _;

use lakewright_server::platform::metric_names::{Kind, METRICS};
use metrics_exporter_prometheus::formatting::{write_help_line, write_type_line};

/// Converts microseconds to seconds.
pub(super) fn seconds(us: i64) -> f64 {
    us as f64 / 1e6
}

/// Samples grouped by metric.
#[derive(Default)]
pub(super) struct Samples {
    lines: HashMap<&'static str, String>,
    /// The number of samples that were kept.
    pub count: usize,
    /// The `count` at which further samples are omitted.
    pub limit: Option<usize>,
    pub omitted: usize,
}

impl Samples {
    /// Adds a sample, unless it has no value or the limit is reached.
    pub fn add(
        &mut self,
        name: &'static str,
        labels: &[(&str, &str)],
        value: impl Into<Option<f64>>,
    ) {
        let Some(value) = value.into() else { return };
        if self.limit.is_some_and(|limit| self.count >= limit) {
            self.omitted += 1;
            return;
        }
        self.count += 1;
        let out = self.lines.entry(name).or_default();
        out.push_str(name);
        for (at, (label, text)) in labels.iter().enumerate() {
            let text = text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
            let _ = write!(out, "{}{label}=\"{text}\"", if at == 0 { '{' } else { ',' });
        }
        let _ = writeln!(out, "{} {value}", if labels.is_empty() { "" } else { "}" });
    }

    /// Adds a sample that is 1 or 0.
    pub fn flag(&mut self, name: &'static str, labels: &[(&str, &str)], value: bool) {
        self.add(name, labels, f64::from(u8::from(value)));
    }

    pub fn render(&self) -> String {
        let mut out = String::new();
        for metric in METRICS {
            let Some(lines) = self.lines.get(metric.name) else { continue };
            let kind = if metric.kind == Kind::Counter { "counter" } else { "gauge" };
            write_help_line(&mut out, metric.name, None, None, metric.help.trim());
            write_type_line(&mut out, metric.name, None, None, kind);
            out.push_str(lines);
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lakewright_server::platform::metric_names::{MEMORY, RUNS};

    #[test]
    fn samples_are_grouped_escaped_and_limited() {
        let mut samples = Samples { limit: Some(3), ..Samples::default() };
        samples.add(RUNS, &[("tenant", "a"), ("connector", "\\\"\n")], 1.0);
        samples.add(MEMORY, &[], None);
        samples.add(MEMORY, &[], 0.5);
        samples.add(RUNS, &[("tenant", "b")], 2.0);
        samples.add(RUNS, &[("tenant", "c")], 3.0);
        let text = samples.render();
        let lines: Vec<_> = text.lines().filter(|line| !line.starts_with("# HELP")).collect();
        let expected = [
            "# TYPE lakewright_memory_bytes gauge",
            "lakewright_memory_bytes 0.5",
            "# TYPE lakewright_runs_total counter",
            r#"lakewright_runs_total{tenant="a",connector="\\\"\n"} 1"#,
            r#"lakewright_runs_total{tenant="b"} 2"#,
        ];
        assert_eq!(lines, expected);
        assert_eq!(samples.omitted, 1);
    }
}
