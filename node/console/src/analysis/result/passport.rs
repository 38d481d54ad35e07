//! A result's passport in words.

use std::collections::BTreeSet;

use askama::Template;
use lakewright_metrics::question::Question;
use lakewright_proto::Action;
use serde::Deserialize;

use crate::analysis::catalog::link;
pub(crate) use crate::analysis::look::HIDDEN;
use crate::web::{Context, Error, Markup, Result, fmt};

/// The customers that a warning names.
const NAMED_CUSTOMERS: usize = 10;
const UPDATING: &str = "These figures are being updated, and may lack the latest data.";

#[derive(Clone, Default, Deserialize, Template)]
#[serde(default)]
#[template(path = "analysis/parts/passport.html")]
pub(crate) struct Passport {
    pub snapshot: u64,
    pub tables: Vec<Entry>,
    /// Whether the reader is a viewer.
    #[serde(skip)]
    pub is_restricted: bool,
    /// Whether that viewer may trace the result.
    pub traceable: bool,
    /// The columns whose values are hidden from them.
    pub masked: Vec<String>,
    pub notices: Vec<String>,
    /// The marts that are out of date. `notices` sums them up.
    pub delays: Vec<Delay>,
    pub sources: Vec<Source>,
    #[serde(skip)]
    pub omissions: Vec<Omitted>,
}

/// A mart that is out of date.
#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Delay {
    notice: String,
    /// The mart whose build has failed.
    failed: Option<String>,
}

impl Delay {
    /// Returns a notice that is the same for all marts with this cause.
    fn summary(&self) -> String {
        match &self.failed {
            Some(mart) => format!(
                "These figures are out of date, because the last build of {mart} failed. An \
                 operator or engineer can retry it."
            ),
            None => UPDATING.to_owned(),
        }
    }
}

/// Returns the class of a notice's banner.
pub(crate) fn tone(notice: &str) -> &'static str {
    if notice == UPDATING { "info" } else { "warn" }
}

/// A connector that fills the tables.
#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Source {
    pub name: String,
    pub last_read_at: Option<String>,
    pub failing: bool,
}

impl Source {
    fn last_read(&self) -> Markup {
        time(self.last_read_at.as_deref())
    }
}

/// What a metric omits.
#[derive(Clone, Default)]
pub(crate) struct Omitted {
    pub text: String,
    /// The page that adds the missing rates, or empty.
    pub href: String,
    /// The parts by currency that stand for the only total of an answer, if that is unknown.
    pub total: Option<String>,
    pub customers: Concerned,
}

/// The customers that a warning concerns.
#[derive(Clone, Default, Template)]
#[template(path = "analysis/parts/concerned.html")]
pub(crate) struct Concerned {
    /// The name of each, and its page or an empty string.
    pub customers: BTreeSet<(String, String)>,
    /// Whether there are further ones.
    pub is_partial: bool,
}

impl Concerned {
    /// Returns the end of the list, which counts the customers that are not named.
    fn others(&self) -> String {
        match self.customers.len().saturating_sub(NAMED_CUSTOMERS) {
            0 => String::new(),
            others if self.is_partial => {
                format!(" and over {}", fmt::plural(others as u64, "other"))
            }
            others => format!(" and {}", fmt::plural(others as u64, "other")),
        }
    }

    fn named(&self) -> Vec<&(String, String)> {
        self.customers.iter().take(NAMED_CUSTOMERS).collect()
    }
}

fn time(text: Option<&str>) -> Markup {
    fmt::time(text.and_then(|text| text.parse::<prost_types::Timestamp>().ok()))
}

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Entry {
    schema: String,
    table: String,
    fresh_as_of: Option<String>,
    last_read_at: Option<String>,
    quality_score: Option<f64>,
    open_dead_letters: Option<u64>,
    stale: bool,
    made_of: Vec<Entry>,
}

impl Passport {
    /// Parses Flight metadata, which is empty unless the statement is a query.
    pub fn parse(json: &[u8]) -> Result<Self> {
        if json.is_empty() {
            return Ok(Self::default());
        }
        let mut passport: Self = serde_json::from_slice(json)
            .map_err(|_| Error::internal("the description of the result is invalid"))?;
        let delays = &passport.delays;
        passport.notices.retain(|notice| delays.iter().all(|delay| delay.notice != *notice));
        passport.notices.extend(BTreeSet::from_iter(delays.iter().map(Delay::summary)));
        Ok(passport)
    }

    /// Makes the page follow the tables, and shows only what its reader may see.
    pub fn read_by(&mut self, cx: &Context) {
        self.is_restricted = !cx.can(Action::QueryData);
        for table in &self.tables {
            cx.session.reads.add(self.snapshot, table.name());
        }
    }

    /// Returns whether the passport shows a notice, as it is or summed up.
    pub fn covers(&self, notice: &String) -> bool {
        self.notices.contains(notice) || self.delays.iter().any(|delay| delay.notice == *notice)
    }

    pub fn can_trace(&self) -> bool {
        !self.is_restricted || self.traceable
    }

    /// Returns whether a trace accepts a question. That of a viewer cannot have SQL conditions.
    pub fn can_trace_question(&self, question: &Question) -> bool {
        !self.is_restricted || self.traceable && question.conditions.is_empty()
    }

    pub fn is_masked(&self, column: &str) -> bool {
        self.masked.iter().any(|name| name == column)
    }

    /// Returns the text that stands for null in a column of a query.
    pub fn null_text(&self, column: &str) -> &'static str {
        if self.is_masked(column) { HIDDEN } else { "NULL" }
    }

    /// Returns whether the query read a table whose rows the reader can trace to records.
    pub fn has_sources(&self) -> bool {
        self.can_trace()
            && self.tables.iter().any(|t| {
                !matches!(t.schema.as_str(), "bronze" | "system") || t.table == "dead_letters"
            })
    }

    /// Returns the tables and the inputs of the marts among them, each once.
    fn entries(&self) -> Vec<&Entry> {
        let mut all: Vec<&Entry> = Vec::new();
        for entry in self.tables.iter().chain(self.tables.iter().flat_map(|t| &t.made_of)) {
            if all.iter().all(|listed| listed.name() != entry.name()) {
                all.push(entry);
            }
        }
        all
    }

    /// Returns the worst values of all tables.
    pub fn overall(&self) -> Entry {
        // Marts and change tables repeat the dead letters of their Silver tables.
        let mut letters = std::collections::BTreeMap::new();
        for entry in self.entries().into_iter().filter(|entry| entry.made_of.is_empty()) {
            let table = entry.table.trim_end_matches("__changes");
            letters.insert((&entry.schema, table), entry.dead_letters());
        }
        Entry {
            fresh_as_of: self.tables.iter().filter_map(|t| t.fresh_as_of.clone()).min(),
            last_read_at: self.tables.iter().filter_map(|t| t.last_read_at.clone()).min(),
            quality_score: self.tables.iter().filter_map(|t| t.quality_score).reduce(f64::min),
            open_dead_letters: Some(letters.values().sum()),
            stale: self.tables.iter().any(|t| t.stale),
            ..Entry::default()
        }
    }
}

impl Entry {
    pub fn name(&self) -> String {
        format!("{}.{}", self.schema, self.table)
    }

    fn href(&self) -> String {
        link(&self.name()).href
    }

    /// Returns the last successful read of the sources. Uploads have only the time of their load.
    pub fn current_at(&self) -> Option<&str> {
        self.last_read_at.as_deref().or(self.fresh_as_of.as_deref())
    }

    pub fn freshness(&self) -> Markup {
        time(self.current_at())
    }

    pub fn quality(&self) -> Markup {
        self.quality_score.map(quality).unwrap_or_default()
    }

    pub fn dead_letters(&self) -> u64 {
        self.open_dead_letters.unwrap_or_default()
    }

    fn dead_letters_text(&self) -> String {
        fmt::plural(self.dead_letters(), "rejected record")
    }
}

/// Formats a quality score. Only a perfect score is shown as 100%.
pub(crate) fn quality(score: f64) -> Markup {
    if score >= 1.0 {
        return fmt::badge("ok", "100% valid");
    }
    let tone = if score < 0.9 { "bad" } else { "warn" };
    fmt::badge(tone, &format!("{:.1}% valid", (score * 100.0).min(99.9)))
}
