//! A question as the address of its console page. Saved items store it, so it is a stored format.

use super::{Comparison, Dates, Filter, OVER_TIME, Question};

const EXPLORER: &str = "/metrics";
const COMPARISON: &str = "/compare";
/// The value of the parameter `by` that selects no dimension.
pub const TOTAL: &str = "(total)";

impl Filter {
    /// Returns the text that selects a value in [`Question::filtered`] and in the parameter `f`.
    pub fn pair(dimension: &str, value: Option<&str>) -> String {
        value.map_or_else(|| dimension.to_owned(), |value| format!("{dimension}={value}"))
    }
}

impl Question {
    /// Reads an address, ignoring unknown parameters. Returns `None` for that of another page.
    pub fn parse(address: &str) -> Option<Self> {
        let (path, query) = address.split_once('?').unwrap_or((address, ""));
        let all = |name: &str| -> Vec<String> {
            let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
            let values = pairs.filter(|(key, _)| *key == name).map(|(_, value)| decode(value));
            values.filter(|value| !value.trim().is_empty()).collect()
        };
        let first_value = |name: &str| all(name).into_iter().next().unwrap_or_default();
        let mut question = Self {
            metrics: [all("metric"), all("also")].concat(),
            by: all("by"),
            conditions: all("where"),
            known_at: all("known_at"),
            ..Self::default()
        };
        match path {
            COMPARISON => {
                question.comparison =
                    Some(Comparison { from: first_value("from"), to: first_value("to") })
            }
            EXPLORER => {
                if question.by.is_empty() {
                    question.by.push(OVER_TIME.to_owned());
                }
                question.by.extend(all("split"));
                question.by.retain(|name| name != TOTAL);
                question.dates = Dates {
                    range: first_value("range"),
                    from: first_value("from"),
                    to: first_value("to"),
                };
            }
            _ => return None,
        }
        Some(question.filtered(all("f")))
    }

    /// Returns the names and values of the address's parameters.
    pub fn params(&self) -> Vec<(&'static str, String)> {
        let mut params = Vec::new();
        let mut add = |first: &'static str, others: &'static str, values: &[String]| {
            let names = std::iter::once(first).chain(std::iter::repeat(others));
            params.extend(names.zip(values.iter().cloned()).filter(|(_, value)| !value.is_empty()));
        };
        add("metric", "also", &self.metrics);
        if let Some(Comparison { from, to }) = self.comparison.clone() {
            add("by", "by", &self.by);
            add("from", "to", &[from, to]);
        } else {
            let Dates { range, from, to } = self.dates.clone();
            let total = vec![TOTAL.to_owned()];
            add("by", "split", if self.by.is_empty() { &total } else { &self.by });
            add("range", "range", &[range]);
            add("from", "to", &[from, to]);
        }
        for Filter { dimension, values } in &self.filters {
            add(
                "f",
                "f",
                &Vec::from_iter(values.iter().map(|v| Filter::pair(dimension, v.as_deref()))),
            );
        }
        add("where", "where", &self.conditions);
        add("known_at", "known_at", &self.known_at);
        params
    }

    /// Returns the address of the page that answers the question.
    pub fn address(&self) -> String {
        let path = if self.comparison.is_some() { COMPARISON } else { EXPLORER };
        let pairs =
            self.params().into_iter().map(|(name, value)| format!("{name}={}", encode(&value)));
        format!("{path}?{}", Vec::from_iter(pairs).join("&"))
    }

    /// Returns the address of the page that traces the first metric, which must be qualified.
    pub fn trace_address(&self) -> String {
        let first = self.metrics.first().and_then(|name| name.rsplit_once('.'));
        let (model, metric) = first.unwrap_or_default();
        let [model, metric, question] = [model, metric, self.address().as_str()].map(encode);
        format!("/explain?table=metrics.{model}&column={metric}&question={question}")
    }
}

pub(crate) fn encode(text: &str) -> String {
    let escape = |byte: u8| match byte.is_ascii_alphanumeric() || b"-_.".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(escape).collect()
}

pub(crate) fn decode(text: &str) -> String {
    let text = text.replace('+', " ");
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        let escaped = part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        bytes.push(escaped.unwrap_or(b'%'));
        bytes.extend(part.bytes().skip(if escaped.is_some() { 2 } else { 0 }));
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
