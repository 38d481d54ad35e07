//! Passports, which report a result's snapshot and the freshness and quality of its source tables.

mod mart_notices;
pub(crate) mod sources;
mod tables;
#[cfg(test)]
mod tests;

use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Message, Step};
use serde_json::{Value, json};

/// The freshness and quality of one table.
#[derive(Clone, Debug, PartialEq)]
pub struct TablePassport {
    /// The table's schema.
    pub layer: Layer,
    /// The table's name.
    pub table: String,
    /// The catalog version of its newest commit.
    pub version: u64,
    /// Live rows.
    pub rows: u64,
    /// The table includes all records accepted up to this time, in microseconds since 1970. `None`
    /// if it has never had a record.
    pub fresh_as_of: Option<i64>,
    /// The oldest last successful read among its sources. Only the passport of a query has it.
    pub last_read_at: Option<i64>,
    /// The valid and total record counts of the last run that ingested records. `None` if the table
    /// is not validated.
    pub quality: Option<(u64, u64)>,
    /// The run that `quality` describes.
    pub quality_run: Option<String>,
    /// Rejected records that no replay has resolved. `None` if the table is not validated.
    pub open_dead_letters: Option<u64>,
    /// The latest build, if the table is a mart.
    pub build: Option<BuildPassport>,
}

/// A connector that fills the tables of a query.
#[derive(Clone, Debug, PartialEq)]
pub struct SourcePassport {
    /// The connector's name.
    pub name: String,
    /// The start of its last successful read, whether or not that found a change.
    pub last_read_at: Option<i64>,
    /// Whether its latest attempt failed.
    pub is_failing: bool,
}

/// The newest build of a mart.
#[derive(Clone, Debug, PartialEq)]
pub struct BuildPassport {
    /// The commit time, in microseconds since 1970.
    pub built_at: i64,
    /// Whether a rebuild is due because an input, the date or the pack version has changed.
    pub stale: bool,
    /// The Silver tables that it reads directly or through marts, with their freshness at build time.
    pub made_of: Vec<TablePassport>,
    /// The marts and system tables that it reads, directly or indirectly.
    pub through: Vec<String>,
}

impl TablePassport {
    /// Returns the fraction of valid records.
    pub fn quality_score(&self) -> Option<f64> {
        self.quality.filter(|(_, all)| *all > 0).map(|(valid, all)| valid as f64 / all as f64)
    }

    fn name(&self) -> String {
        format!("{}.{}", self.layer, self.table)
    }
}

/// The provenance of a query result.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Passport {
    /// The creation time, in microseconds since 1970.
    pub at: i64,
    /// The catalog version that the query reads.
    pub snapshot: u64,
    /// The tables it reads, by schema and name.
    pub tables: Vec<TablePassport>,
    /// The sources of those tables, by name.
    pub sources: Vec<SourcePassport>,
    /// Likely mistakes in the query, and warnings about the marts that it reads.
    pub notices: Vec<String>,
    /// The notices which say that a mart is out of date.
    pub delays: Vec<Delay>,
    /// The columns of the result that are computed from masked ones.
    pub masked: Vec<String>,
    /// Whether the reader is a viewer whose grants allow tracing the result.
    pub is_traceable: bool,
}

/// A mart that is out of date. A client can sum up several in place of their notices.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Delay {
    /// Its notice.
    pub notice: String,
    /// The mart whose build has failed, or `None` if a build is only awaited.
    pub failed: Option<String>,
}

/// Freshness and quality requirements for the tables of a query.
#[derive(Clone, Copy, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Requirements {
    /// The minimum quality score, from 0 to 1.
    #[serde(default)]
    pub quality: Option<f64>,
    /// The maximum age in microseconds.
    #[serde(default)]
    pub freshness: Option<i64>,
}

impl Passport {
    /// Returns the age of a table's data in microseconds.
    pub fn age(&self, table: &TablePassport) -> Option<i64> {
        table.fresh_as_of.map(|t| (self.at - t).max(0))
    }

    /// Returns a copy as of a later time, given in microseconds since 1970.
    pub fn seen_at(&self, at: i64) -> Self {
        Self { at: self.at.max(at), ..self.clone() }
    }

    /// Returns whether more than its ages can change without a commit. A mart becomes stale at
    /// midnight, and a streaming source is read continuously.
    pub fn depends_on_now(&self) -> bool {
        !self.sources.is_empty()
            || !self.notices.is_empty()
            || self.tables.iter().any(|table| table.layer != Layer::Silver)
    }

    /// Serializes the passport for clients. See docs/reference/passport.md.
    pub fn to_json(&self) -> String {
        let tables: Vec<Value> = self.tables.iter().map(|t| self.table(t)).collect();
        let mut out = json!({"passport": 1, "at": rfc3339(self.at), "snapshot": self.snapshot, "tables": tables});
        if !self.notices.is_empty() {
            out["notices"] = json!(self.notices);
        }
        if !self.delays.is_empty() {
            out["delays"] = json!(self.delays);
        }
        if !self.sources.is_empty() {
            let source = |s: &SourcePassport| {
                let last_read_at = s.last_read_at.map(rfc3339);
                json!({"name": s.name, "last_read_at": last_read_at, "failing": s.is_failing})
            };
            out["sources"] = self.sources.iter().map(source).collect();
        }
        if !self.masked.is_empty() {
            out["masked"] = json!(self.masked);
        }
        if self.is_traceable {
            out["traceable"] = json!(true);
        }
        out.to_string()
    }

    /// Returns the JSON that replaces a passport for a statement that only has notices.
    pub fn notices_json(notices: &[String]) -> String {
        json!({ "notices": notices }).to_string()
    }

    fn table(&self, t: &TablePassport) -> Value {
        let mut out = json!({
            "schema": t.layer.as_str(),
            "table": t.table,
            "version": t.version,
            "rows": t.rows,
            "fresh_as_of": t.fresh_as_of.map(rfc3339),
            "last_read_at": t.last_read_at.map(rfc3339),
            "age_seconds": self.age(t).map(|us| us as f64 / 1e6),
            "quality_score": t.quality_score(),
            "quality_run": t.quality_run,
            "open_dead_letters": t.open_dead_letters,
        });
        if let (Some(build), Some(fields)) = (&t.build, out.as_object_mut()) {
            fields.insert("built_at".to_owned(), json!(rfc3339(build.built_at)));
            fields.insert("stale".to_owned(), json!(build.stale));
            if !build.through.is_empty() {
                fields.insert("through".to_owned(), json!(build.through));
            }
            fields.insert(
                "made_of".to_owned(),
                build.made_of.iter().map(|t| self.table(t)).collect(),
            );
        }
        out
    }

    /// Fails if any table does not meet the requirements. For a mart, its inputs are checked.
    pub fn meets(&self, wanted: &Requirements) -> Result<(), Error> {
        let mut violations = Vec::new();
        for t in &self.tables {
            match t.build.as_ref().filter(|b| !b.made_of.is_empty()) {
                None => violations.extend(self.violations(t, None, wanted)),
                Some(b) => violations.extend(
                    b.made_of.iter().flat_map(|input| self.violations(input, Some((t, b)), wanted)),
                ),
            }
        }
        if violations.is_empty() {
            return Ok(());
        }
        let mut advice = Vec::new();
        let texts = Vec::from_iter(
            violations.into_iter().map(|violation| violation.into_text(&mut advice)),
        );
        Err(Error::new(ErrorCode::Unmet, Message::of(texts.join("; "), &advice)))
    }

    /// Lists the requirements violated by a table that is read directly or through `mart`.
    fn violations(
        &self,
        t: &TablePassport,
        mart: Option<(&TablePassport, &BuildPassport)>,
        wanted: &Requirements,
    ) -> Vec<Message> {
        let who = mart.map_or_else(
            || t.name(),
            |(m, _)| format!("{} is built from {}, which", m.name(), t.name()),
        );
        let mut violations = Vec::new();
        if let Some(max_age) =
            wanted.freshness.filter(|max_age| self.age(t).is_none_or(|age| age > *max_age))
        {
            let state = match (self.age(t), mart) {
                (None, _) => format!("{who} has never had a record, so its freshness is unknown"),
                (Some(age), None) => format!(
                    "{who} is {} old, but require_freshness allows only {}",
                    format_duration(age),
                    format_duration(max_age)
                ),
                (Some(age), Some((m, _))) => {
                    format!(
                        "{} contains data from {} that is {} old, but require_freshness \
                         allows only {}",
                        m.name(),
                        t.name(),
                        format_duration(age),
                        format_duration(max_age)
                    )
                }
            };
            let remedy = match mart {
                Some((m, build)) if build.stale => {
                    "rebuild the mart".advise(" (`{}`)", [Step::RebuildMart.on(&m.table)])
                }
                _ => {
                    "start a run of its source".advise(" (`{}`)", [Step::StartRun]).within(|text| {
                        format!("{text}, increase the limit if the source has no new records")
                    })
                }
            };
            violations
                .push(remedy.within(|remedy| {
                    format!("{state}; {remedy}, or SET require_freshness = NONE")
                }));
        }
        let Some((least, (valid, all))) = wanted.quality.zip(t.quality) else { return violations };
        if t.quality_score().is_some_and(|score| score < least) {
            violations.push(
                format!(
                    "{who} has a quality score of {:.4} ({valid} of {all} records of run {} are \
                 valid), but require_quality is {least}; inspect the errors",
                    valid as f64 / all as f64,
                    t.quality_run.as_deref().unwrap_or("-")
                )
                .identifying(Step::ShowRun, t.quality_run.as_deref().unwrap_or("-"))
                .advise(
                    " with `{} --open` and `{}`, then fix the pack and run `{}`",
                    [Step::ListDeadLetters, Step::ShowQuality, Step::ReplayDeadLetters],
                )
                .within(|text| format!("{text}, or SET require_quality = NONE")),
            );
        }
        violations
    }
}

fn rfc3339(us: i64) -> String {
    chrono::DateTime::from_timestamp_micros(us)
        .map_or_else(String::new, |t| t.to_rfc3339_opts(chrono::SecondsFormat::Micros, true))
}

/// Formats a duration with its two largest units.
fn format_duration(us: i64) -> String {
    match us / 1_000_000 {
        0 => format!("{}ms", us / 1_000),
        s if s < 60 => format!("{s}s"),
        s if s < 3_600 => format!("{}m {}s", s / 60, s % 60),
        s if s < 86_400 => format!("{}h {}m", s / 3_600, s % 3_600 / 60),
        s => format!("{}d {}h", s / 86_400, s % 86_400 / 3_600),
    }
}
