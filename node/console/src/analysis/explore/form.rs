//! The explorer's lists of metrics, dimensions, date ranges and filter values.

use askama::Template;
use lakewright_metrics::question::{self, Bound, Measure, Range, TOTAL};
use lakewright_metrics::{Grain, TableModelName};
use lakewright_proto::Action;

use crate::analysis::dates::DateFields;
use crate::analysis::look::Look;
use crate::analysis::result::{Query, in_place, select};
use crate::web::{Context, Params, Result, fmt};

/// The values that a filter lists. A search finds the others.
const MAX_VALUES: usize = 200;

struct Item {
    value: String,
    label: String,
    is_chosen: bool,
}

struct Menu {
    label: &'static str,
    name: &'static str,
    items: Vec<Item>,
}

struct Filter {
    label: String,
    items: Vec<Item>,
    /// Whether it lists the values that are not chosen too.
    is_open: bool,
    note: String,
    /// The URL without it.
    without: String,
}

#[derive(Template)]
#[template(path = "analysis/parts/explore.html")]
pub(super) struct Controls {
    params: Params,
    /// The parameters of the question that have no control.
    hidden: Vec<(&'static str, String)>,
    /// Absent if the metrics have no time.
    dates: Option<DateFields>,
    is_table: bool,
    is_expanded: bool,
    menus: Vec<Menu>,
    others: Vec<Item>,
    filters: Vec<Filter>,
}

impl Controls {
    pub async fn new(cx: &Context, ask: &Bound) -> Result<Self> {
        let params = cx.params().clone();
        let mut filters = Vec::new();
        for name in &ask.metrics[0].dimensions {
            let chosen = ask.question.filters.iter().find(|filter| filter.dimension == *name);
            if chosen.is_some() || params.get("pick") == name.as_str() {
                let chosen = chosen.map(|filter| filter.values.clone()).unwrap_or_default();
                filters.push(Box::pin(filter(cx, ask, name, &chosen)).await?);
            }
        }
        let others = ask.outline.metrics.iter().filter(|metric| **metric != ask.metrics[0]);
        let other = |metric: &Measure| Item {
            value: metric.name.clone(),
            label: Look::of(ask, &metric.name).label,
            is_chosen: ask.metrics.contains(metric),
        };
        let repeated = |name: &'static str| {
            let all = ask.question.params().into_iter().filter(move |(key, _)| *key == name);
            all.skip(usize::from(name == "split" || !cx.param(name).is_empty()))
        };
        let layout = params.all("layout").into_iter().map(|value| ("layout", value.to_owned()));
        let hidden = ["split", "where", "known_at"].into_iter().flat_map(repeated).chain(layout);
        Ok(Self {
            is_table: TableModelName::parse(&ask.outline.model).is_some(),
            dates: ask
                .grain()
                .map(|grain| DateFields::new(&ask.question.dates, grain, &ask.outline.calendar)),
            is_expanded: !params.get("where").is_empty() || !params.get("known_at").is_empty(),
            hidden: hidden.collect(),
            menus: menus(ask, params.get("pick")),
            others: others.map(other).collect(),
            filters,
            params,
        })
    }
}

fn menu(
    label: &'static str,
    name: &'static str,
    none: [&str; 2],
    options: &[[String; 2]],
    chosen: &str,
) -> Menu {
    let all = [none.map(str::to_owned)].into_iter().chain(options.iter().cloned());
    let items = all.map(|[value, label]| Item { is_chosen: value == chosen, value, label });
    Menu { label, name, items: items.collect() }
}

fn menus(ask: &Bound, picked: &str) -> Vec<Menu> {
    let mut options: Vec<_> =
        ask.dimensions().into_iter().map(|d| [d.to_owned(), Look::of(ask, d).label]).collect();
    let key = |at: usize| ask.question.by.get(at).map_or("", String::as_str);
    let mut menus = vec![
        menu("Group by", "by", [TOTAL; 2], &options, key(0)),
        menu("Split by", "split", ["", "(none)"], &options, key(1)),
    ];
    if TableModelName::parse(&ask.outline.model).is_some() {
        let item = |metric: &Measure| Item {
            value: format!("{}.{}", ask.outline.model, metric.name),
            label: Look::of(ask, &metric.name).label,
            is_chosen: *metric == ask.metrics[0],
        };
        menus.insert(
            0,
            Menu {
                label: "Show",
                name: "metric",
                items: ask.outline.metrics.iter().map(item).collect(),
            },
        );
    }
    options.retain(|[name, _]| ask.outline.time.is_none() || Grain::by_name(name).is_none());
    menus.push(menu("Filter by", "pick", ["", "(choose)"], &options, picked));
    if let Some(grain) = ask.grain() {
        let dates = &ask.question.dates;
        let calendar = &ask.outline.calendar;
        let offered = Range::offered(grain, calendar);
        let mut ranges =
            Vec::from_iter(offered.map(|range| [range.name.to_owned(), fmt::label(range.name)]));
        if !dates.range.is_empty() && ranges.iter().all(|[name, _]| *name != dates.range) {
            let read = ask.widened(calendar.today()).unwrap_or_else(|| dates.clone());
            ranges.push([dates.range.clone(), fmt::label(&read.words(calendar))]);
        }
        let is_custom = !dates.from.is_empty() || !dates.to.is_empty();
        let none = ["", if is_custom { "Custom" } else { "All time" }];
        menus.push(menu("Date range", "range", none, &ranges, &dates.range));
    }
    menus
}

async fn filter(
    cx: &Context,
    ask: &Bound,
    name: &str,
    chosen: &[Option<String>],
) -> Result<Filter> {
    let is_open = cx.param("pick") == name && ask.allows(name);
    let mut values = Vec::new();
    let mut note = String::new();
    let mut is_masked = false;
    if ask.allows(name) && !cx.can(Action::QueryData) && (is_open || chosen.contains(&None)) {
        let sql = ask.values(name, "")?;
        let (planned, _) = in_place(Query::plan(cx.flight()?, &sql).await)?;
        is_masked = planned.is_some_and(|query| query.passport.is_masked(name));
    }
    if is_open {
        let sql = ask.values(name, cx.param("find"))?;
        let (selected, error) = in_place(select(cx, &sql, MAX_VALUES).await)?;
        note = match &selected {
            Some(selected) if selected.is_truncated => {
                format!("These are the first {MAX_VALUES} values. Search for others.")
            }
            Some(selected) if selected.rows.is_empty() => "No value was found.".to_owned(),
            _ => error,
        };
        values.extend(selected.into_iter().flat_map(|selected| selected.rows).flatten());
    }
    let look = Look::of(ask, name);
    let item = |value: &Option<String>| Item {
        value: question::Filter::pair(name, value.as_deref()),
        label: match value.as_deref() {
            None => look.missing(is_masked).to_owned(),
            Some("") => "(empty)".to_owned(),
            Some(text) => look.show(text),
        },
        is_chosen: chosen.contains(value),
    };
    let items: Vec<Item> =
        chosen.iter().filter(|value| !values.contains(*value)).chain(&values).map(item).collect();
    Ok(Filter {
        label: look.label,
        items,
        is_open,
        note,
        without: ask.question.clone().without(name).address(),
    })
}
