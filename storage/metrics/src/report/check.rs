//! Reads a report's YAML, and checks all that does not depend on a tenant.

use std::sync::{Arc, LazyLock};

use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_storage::cache::Cache;
use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::tokenizer::{Token, Tokenizer};

use super::query::sort_key;
use super::{Block, Column, Link, MAX_BLOCKS, MAX_LIMIT, NONE, Need, Report, Show};
use crate::parse::yaml::{LineError, item_lines};
use crate::question::Dates;
use crate::{Calendar, Format};

/// Bounds the time of the parser, which is quadratic in the depth of brackets.
const MAX_BYTES: usize = 32 << 10;
const MAX_TITLE_CHARACTERS: usize = 100;
const CACHE_BYTES: u64 = 8 << 20;

/// Every page reads the reports for its menu.
static PARSED: LazyLock<Cache<String, Arc<Report>>> = LazyLock::new(|| Cache::new(CACHE_BYTES));

/// Returns a valid report, and the line of each of its blocks.
pub(super) fn read(text: &str) -> Result<(Report, Vec<u32>), LineError> {
    let at = |line: u32| move |message: String| LineError { line, message };
    if text.len() > MAX_BYTES {
        return Err(at(1)(format!("a report can have at most {MAX_BYTES} bytes")));
    }
    let lines = item_lines(text.as_bytes(), "blocks")?;
    let report: Report = serde_yaml_ng::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|e| at(e.location().map_or(1, |place| place.line() as u32))(e.to_string()))?;
    report.check_head().map_err(at(1))?;
    for (block, line) in report.blocks.iter().zip(&lines) {
        block.check().map_err(|why| at(*line)(block.fault(&why)))?;
    }
    Ok((report, lines))
}

/// Returns a valid report that is read often.
pub(super) fn cached(text: &str) -> Result<Arc<Report>, Error> {
    let key = text.to_owned();
    if let Some(report) = PARSED.get(&key) {
        return Ok(report);
    }
    let report = Arc::new(Report::parse(text)?);
    PARSED.force_put(key, Arc::clone(&report), 8 * text.len());
    Ok(report)
}

fn require(holds: bool, message: &str) -> Result<(), String> {
    holds.then_some(()).ok_or_else(|| message.to_owned())
}

fn check_title(title: &str) -> Result<(), String> {
    let fits = !title.trim().is_empty() && title.chars().count() <= MAX_TITLE_CHARACTERS;
    require(fits, &format!("`title` must have 1 to {MAX_TITLE_CHARACTERS} characters"))
}

/// Whether a fiscal period starts on the right day depends on the tenant.
fn check_period(key: &str, range: &str) -> Result<(), String> {
    if range.starts_with("fiscal_") {
        return Ok(());
    }
    let dates = Dates { range: range.to_owned(), ..Dates::default() };
    dates.days(&Calendar::default()).map(drop).map_err(|e| format!("`{key}`: {}", e.message))
}

/// Keeps SQL within the parentheses around it, and from affecting its reader's other queries.
/// Returns its first token.
fn check_fragment(key: &str, sql: &str) -> Result<Token, String> {
    let tokens = Tokenizer::new(&PostgreSqlDialect {}, sql).tokenize();
    let tokens = tokens.map_err(|e| format!("`{key}`: {e}"))?;
    let mut depth = 0_usize;
    let unbalanced = || format!("`{key}` has unbalanced parentheses");
    for token in &tokens {
        match token {
            Token::LParen => depth += 1,
            Token::RParen => depth = depth.checked_sub(1).ok_or_else(unbalanced)?,
            Token::SemiColon => return Err(format!("`{key}` cannot have several statements")),
            _ => {}
        }
    }
    require(depth == 0, &unbalanced())?;
    let lower = sql.to_lowercase();
    let cancels = lower.contains("pg_cancel_backend") || lower.contains("pg_terminate_backend");
    require(!cancels, "a report cannot cancel queries")?;
    let first = tokens.into_iter().find(|t| !matches!(t, Token::Whitespace(_) | Token::LParen));
    first.ok_or_else(|| format!("`{key}` is empty"))
}

fn check_table(name: &str) -> Result<(), String> {
    let tokens = Tokenizer::new(&PostgreSqlDialect {}, name).tokenize().unwrap_or_default();
    let is_name =
        matches!(tokens[..], [Token::Word(_)] | [Token::Word(_), Token::Period, Token::Word(_)]);
    require(is_name, "`table` must be TABLE or SCHEMA.TABLE")
}

impl Report {
    /// Reads and checks a definition.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let parsed = read(text).map(|(report, _)| report);
        parsed.map_err(|e| invalid(format!("line {}: {}", e.line, e.message)))
    }

    /// Checks a definition that was not read from text.
    pub fn validate(&self) -> Result<(), Error> {
        self.check_head().map_err(invalid)?;
        self.blocks
            .iter()
            .try_for_each(|block| block.check().map_err(|why| invalid(block.fault(&why))))
    }

    /// Returns the text that [`Self::parse`] reads.
    pub fn to_yaml(&self) -> Result<String, Error> {
        serde_yaml_ng::to_string(self)
            .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot write the report: {e}")))
    }

    fn check_head(&self) -> Result<(), String> {
        check_title(&self.title)?;
        check_period("period", &self.period)?;
        self.needs.iter().try_for_each(Need::check)?;
        let fits = (1..=MAX_BLOCKS).contains(&self.blocks.len());
        require(fits, &format!("a report must have 1 to {MAX_BLOCKS} `blocks`"))
    }
}

impl Need {
    fn check(&self) -> Result<(), String> {
        let is_one = self.connect.is_empty() != self.upload.is_empty();
        require(is_one, "each entry of `needs` must have either `connect` or `upload`")?;
        require(!self.text.trim().is_empty(), "each entry of `needs` must have a `text`")
    }
}

impl Column {
    fn check(&self) -> Result<(), String> {
        require(!self.name.is_empty(), "each column must have a `name`")?;
        if !self.format.is_empty() {
            Format::parse(&self.format).map_err(|why| format!("`format`: {why}"))?;
        }
        let length = self.link.map_or(0, |link| if link == Link::Payout { 3 } else { 1 });
        match (self.link, self.key.len() == length) {
            (_, true) => Ok(()),
            (None, false) => Err(format!("column {} has a `key`, but no `link`", self.name)),
            (Some(_), false) => Err(format!("the `key` of {} must list {length}", self.name)
                + if length == 1 { " column" } else { " columns" }),
        }
    }
}

impl Block {
    /// Names the block in an error message.
    pub fn fault(&self, why: &str) -> String {
        format!("block {:?}: {why}", self.title)
    }

    fn check(&self) -> Result<(), String> {
        check_title(&self.title)?;
        self.check_source()?;
        self.check_shape()?;
        for (key, range) in [("period", &self.period), ("trend", &self.trend)] {
            check_period(key, if range == NONE { "" } else { range })?;
        }
        for condition in &self.conditions {
            check_fragment("where", condition)?;
        }
        let has_values = self.filters.values().all(|values| !values.is_empty());
        require(has_values, "each entry of `filters` must list a value")?;
        let fits = self.limit.is_none_or(|limit| (1..=MAX_LIMIT).contains(&limit));
        require(fits, &format!("`limit` must be between 1 and {MAX_LIMIT}"))?;
        let has_names = self.order.iter().all(|key| !sort_key(key).0.is_empty());
        require(has_names, "each entry of `order` must name a column")?;
        self.columns.iter().try_for_each(Column::check)?;
        self.needs.iter().try_for_each(Need::check)
    }

    fn check_source(&self) -> Result<(), String> {
        match [self.metrics.is_empty(), self.sql.is_empty(), self.table.is_empty()] {
            [false, true, true] => {
                let is_plain = self.time.is_empty() && self.dimensions.is_empty();
                return require(is_plain, "`time` and `dimensions` require `sql` or `table`");
            }
            [true, false, true] => {
                let first = check_fragment("sql", self.statement())?.to_string().to_lowercase();
                let is_query = ["select", "with", "values"].contains(&first.as_str());
                require(is_query, "`sql` must be a query that starts with SELECT, WITH or VALUES")?;
            }
            [true, true, false] => check_table(&self.table)?,
            _ => return Err("it must have exactly one of `metrics`, `sql` and `table`".to_owned()),
        }
        require(!self.omits_zeros, "`omit_zeros` requires `metrics`; use `where`")?;
        let has_period = !["", NONE].contains(&self.period.as_str());
        require(!has_period || !self.time.is_empty(), "`period` requires `time`")
    }

    fn check_shape(&self) -> Result<(), String> {
        let by = self.by.len();
        let is_single = self.metrics.len() <= 1;
        let (fits, needed) = match self.show {
            Show::Figure => (by == 0, "no `by`"),
            Show::Lines | Show::Bars => (
                by == 1 || (by == 2 && is_single),
                "one dimension in `by`, or two with a single metric",
            ),
            Show::Waterfall | Show::Funnel => (by <= 1, "at most one dimension in `by`"),
            Show::Grid => (by == 2, "two dimensions in `by`"),
            Show::Budget => (super::budget::fits(self), super::budget::SHAPE),
            Show::List => (true, ""),
        };
        require(fits, &format!("`show: {}` requires {needed}", self.show.name()))?;
        let has_trend = self.trend.is_empty() || self.show == Show::Figure;
        require(has_trend, "`trend` requires `show: figure`")?;
        require(!self.is_stacked || self.show == Show::Bars, "`stacked` requires `show: bars`")?;
        let has_totals = self.totals.is_empty() || self.show == Show::Waterfall;
        require(has_totals, "`totals` requires `show: waterfall`")
    }
}
