//! The columns of a block, the forms in which it can be shown, and the lists that offer them.

use arrow::datatypes::Field;
use askama::Template;
use lakewright_metrics::question::OVER_TIME;
use lakewright_metrics::report::{Block, Report, Selection, Show};
use lakewright_metrics::{Calendar, Grain};

use crate::analysis::result::Query;
use crate::web::{Context, Error, Result};

/// A value and its label.
pub(super) type Item = (String, String);

/// The options of a `<select>`.
#[derive(Template)]
#[template(path = "analysis/report_editor/options.html")]
pub(super) struct Options {
    items: Vec<Item>,
    chosen: String,
}

impl Options {
    /// Adds the chosen value if it is not offered, so that a form never changes it by itself.
    pub fn new(items: impl IntoIterator<Item = Item>, chosen: &str) -> Self {
        let mut items = Vec::from_iter(items);
        if items.iter().all(|(value, _)| value != chosen) {
            items.push(item(chosen, chosen));
        }
        Self { items, chosen: chosen.to_owned() }
    }

    fn is_chosen(&self, value: &str) -> bool {
        self.chosen == value
    }
}

pub(super) fn item(value: &str, label: &str) -> Item {
    (value.to_owned(), label.to_owned())
}

fn label(show: Show) -> &'static str {
    match show {
        Show::Figure => "Headline figure",
        Show::Lines => "Lines",
        Show::Bars => "Bars",
        Show::Waterfall => "Waterfall",
        Show::Funnel => "Funnel",
        Show::Grid => "Shaded grid",
        Show::Budget => "Against budget",
        Show::List => "List",
    }
}

pub(super) fn is_period(dimension: &str) -> bool {
    dimension == OVER_TIME || Grain::by_name(dimension).is_some()
}

/// Returns a block in another form, without the settings that only the old form has.
fn shaped(old: &Block, show: Show) -> Block {
    let mut new = Block { show, ..old.clone() };
    if show == old.show {
        return new;
    }
    new.trend = String::new();
    new.totals = Vec::new();
    new.width = None;
    new.is_stacked = false;
    let has_trend = matches!(old.by.as_slice(), [only] if is_period(only));
    // A figure draws its own trend, which is the same question over time.
    match (old.show, show) {
        _ if old.metrics.is_empty() || !old.order.is_empty() || !old.columns.is_empty() => {}
        (Show::Figure, Show::Lines | Show::Bars) => new.by = vec![OVER_TIME.to_owned()],
        (_, Show::Figure) if has_trend => new.by.clear(),
        _ => {}
    }
    new
}

/// Returns the block in the form with this name.
pub(super) fn shown_as(block: &Block, name: &str) -> Result<Block> {
    let show = Show::ALL.into_iter().find(|show| show.name() == name);
    Ok(shaped(block, show.ok_or_else(|| Error::invalid(format!("there is no form {name:?}")))?))
}

/// Returns whether a block can have a form. `values` is the number of its numeric columns.
pub(super) fn suits(block: &Block, values: usize, show: Show) -> bool {
    let block = shaped(block, show);
    let has_values = match show {
        Show::List => true,
        Show::Figure | Show::Grid | Show::Budget => values == 1,
        Show::Lines | Show::Bars => values == 1 || values > 1 && block.by.len() == 1,
        Show::Waterfall | Show::Funnel => values > 0 && (values > 1) == block.by.is_empty(),
    };
    has_values && check(&block).is_ok()
}

/// Checks a block that may have no title yet.
fn check(block: &Block) -> Result<()> {
    let title = "New".to_owned();
    let blocks = vec![Block { title: title.clone(), ..block.clone() }];
    Ok(Report { title, blocks, ..Report::default() }.validate()?)
}

/// Plans the query or table of a block without running it, and returns its columns.
pub(super) async fn fields(cx: &Context, block: &Block) -> Result<Vec<Field>> {
    check(block)?;
    let bare = Block { sql: block.sql.clone(), table: block.table.clone(), ..Block::default() };
    let sql = bare.select(&Calendar::default(), &Selection::default())?.sql;
    let schema = Query::plan(cx.flight()?, &sql).await?.schema;
    // A table also has the columns of its lineage and tenant.
    let is_internal = |name: &str| name.starts_with('_') || name == "tenant_id";
    let shown =
        schema.fields().iter().filter(|field| block.table.is_empty() || !is_internal(field.name()));
    Ok(shown.map(|field| Field::clone(field)).collect())
}

pub(super) fn options(block: &Block, values: usize) -> Options {
    let all = Show::ALL.into_iter();
    let offered = all.filter(|show| *show == block.show || suits(block, values, *show));
    Options::new(offered.map(|show| item(show.name(), label(show))), block.show.name())
}
