//! A report: blocks that share filters and a period. Its YAML is a stored format.
//!
//! A [`Report`] has no results. Each reader turns a [`Block`] and a [`Selection`] into a
//! [`BlockQuery`], and runs that with their own rights.

pub mod budget;
mod check;
mod gaps;
mod packs;
mod query;
mod saved;

use std::collections::BTreeMap;

pub use gaps::Gap;
pub use packs::{Builtin, PackReport, check, is_report_file, name_of, of_packs};
pub use query::{BlockQuery, Selection};
pub use saved::Saved;
use serde::{Deserialize, Serialize};

/// As a block's `period` or `trend`, selects no period or no trend.
pub const NONE: &str = "none";
/// The most blocks in a report.
pub const MAX_BLOCKS: usize = 40;
/// The largest `limit` of a block.
pub const MAX_LIMIT: usize = 10_000;

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// A report's definition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Report {
    /// The heading and the entry in the menu.
    pub title: String,
    /// The text under the heading.
    #[serde(skip_serializing_if = "is_default")]
    pub description: String,
    /// The place in the menu.
    #[serde(skip_serializing_if = "is_default")]
    pub position: Option<u32>,
    /// The default range or period, or empty for all time.
    #[serde(skip_serializing_if = "is_default")]
    pub period: String,
    /// The dimensions by which a reader can filter all blocks.
    #[serde(skip_serializing_if = "is_default")]
    pub filters: Vec<String>,
    /// What to do if there is no data.
    #[serde(skip_serializing_if = "is_default")]
    pub needs: Vec<Need>,
    /// Whether a user's report is listed for the tenant's other users.
    #[serde(rename = "shared", skip_serializing_if = "is_default")]
    pub is_shared: bool,
    /// The blocks, in order.
    pub blocks: Vec<Block>,
}

/// A source to connect or a table to upload. Exactly one of the two is set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Need {
    /// A source of `lakewright connect`.
    #[serde(skip_serializing_if = "is_default")]
    pub connect: String,
    /// The name that the uploaded table must have.
    #[serde(skip_serializing_if = "is_default")]
    pub upload: String,
    /// The columns that the upload must have.
    #[serde(skip_serializing_if = "is_default")]
    pub columns: Vec<String>,
    /// The instruction, as a sentence.
    pub text: String,
}

/// A question, query or table, and how to show it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Block {
    /// The heading.
    pub title: String,
    /// The text under the heading.
    #[serde(skip_serializing_if = "is_default")]
    pub description: String,
    /// The form of the answer.
    pub show: Show,
    /// Metrics of one model. Exactly one of this, `sql` and `table` is set.
    #[serde(skip_serializing_if = "is_default")]
    pub metrics: Vec<String>,
    /// One read-only query.
    #[serde(skip_serializing_if = "is_default")]
    pub sql: String,
    /// A table's name, as in SQL.
    #[serde(skip_serializing_if = "is_default")]
    pub table: String,
    /// The dimensions, or the columns of a query that are not values.
    #[serde(skip_serializing_if = "is_default")]
    pub by: Vec<String>,
    /// The chosen values of dimensions. `None` is null.
    #[serde(skip_serializing_if = "is_default")]
    pub filters: BTreeMap<String, Vec<Option<String>>>,
    /// SQL conditions.
    #[serde(rename = "where", skip_serializing_if = "is_default")]
    pub conditions: Vec<String>,
    /// A range, a period, [`NONE`], or empty for the report's.
    #[serde(skip_serializing_if = "is_default")]
    pub period: String,
    /// The column of a query to which the period applies.
    #[serde(skip_serializing_if = "is_default")]
    pub time: String,
    /// The columns of a query to which the report's filters apply.
    #[serde(skip_serializing_if = "is_default")]
    pub dimensions: Vec<String>,
    /// Sort keys, each as `COLUMN`, `COLUMN asc` or `COLUMN desc`.
    #[serde(skip_serializing_if = "is_default")]
    pub order: Vec<String>,
    /// The most rows to show.
    #[serde(skip_serializing_if = "is_default")]
    pub limit: Option<usize>,
    /// Whether groups in which all metrics are zero or null are left out.
    #[serde(rename = "omit_zeros", skip_serializing_if = "is_default")]
    pub omits_zeros: bool,
    /// The columns to show, or none for all.
    #[serde(skip_serializing_if = "is_default")]
    pub columns: Vec<Column>,
    /// Whether the series of bars are parts of a whole.
    #[serde(rename = "stacked", skip_serializing_if = "is_default")]
    pub is_stacked: bool,
    /// The steps of a waterfall that are levels instead of changes.
    #[serde(skip_serializing_if = "is_default")]
    pub totals: Vec<String>,
    /// The period of a figure's trend, [`NONE`], or empty for the last 12 months.
    #[serde(skip_serializing_if = "is_default")]
    pub trend: String,
    /// The direction in which a change of a figure is good.
    #[serde(skip_serializing_if = "is_default")]
    pub good: Direction,
    /// The text in place of an answer without rows.
    #[serde(skip_serializing_if = "is_default")]
    pub empty: String,
    /// The share of the page, unless it follows from `show`.
    #[serde(skip_serializing_if = "is_default")]
    pub width: Option<Width>,
    /// The pages that also show the block.
    #[serde(skip_serializing_if = "is_default")]
    pub headline: Vec<Headline>,
    /// The other packs that it reads.
    #[serde(skip_serializing_if = "is_default")]
    pub packs: Vec<String>,
    /// Replaces the report's.
    #[serde(skip_serializing_if = "is_default")]
    pub needs: Vec<Need>,
}

/// The form of an answer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Show {
    /// One number and its trend.
    Figure,
    /// A line for each series.
    Lines,
    /// Bars, which are stacked if they add up.
    Bars,
    /// Levels and the changes between them.
    Waterfall,
    /// Stages.
    Funnel,
    /// One value by two dimensions, shaded.
    Grid,
    /// A metric beside its budget.
    Budget,
    /// Rows.
    #[default]
    List,
}

impl Show {
    /// All forms.
    pub const ALL: [Self; 8] = [
        Self::Figure,
        Self::Lines,
        Self::Bars,
        Self::Waterfall,
        Self::Funnel,
        Self::Grid,
        Self::Budget,
        Self::List,
    ];

    /// Returns the name in YAML.
    pub fn name(self) -> &'static str {
        match self {
            Self::Figure => "figure",
            Self::Lines => "lines",
            Self::Bars => "bars",
            Self::Waterfall => "waterfall",
            Self::Funnel => "funnel",
            Self::Grid => "grid",
            Self::Budget => "budget",
            Self::List => "list",
        }
    }
}

/// A direction of change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Direction {
    /// A rise.
    #[default]
    Up,
    /// A fall.
    Down,
}

/// A block's share of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Width {
    /// Two fit side by side.
    Half,
    /// The whole width.
    Full,
}

/// A page that collects blocks from all reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Headline {
    /// Home.
    Home,
    /// Month end.
    MonthEnd,
}

/// A shown column.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Column {
    /// The name in the answer. A metric's is unqualified.
    pub name: String,
    /// Replaces the defined heading.
    #[serde(skip_serializing_if = "is_default")]
    pub label: String,
    /// Replaces the defined format.
    #[serde(skip_serializing_if = "is_default")]
    pub format: String,
    /// The kind of page to which a cell links.
    #[serde(skip_serializing_if = "is_default")]
    pub link: Option<Link>,
    /// The columns that identify that page.
    #[serde(skip_serializing_if = "is_default")]
    pub key: Vec<String>,
}

/// A kind of page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
    /// The key is the customer's ID.
    Customer,
    /// The key is the invoice's ID.
    Invoice,
    /// The key is the private offer's ID.
    Offer,
    /// The key is the opportunity's ID.
    Opportunity,
    /// The key is the seller, the payout's ID and the currency.
    Payout,
}
