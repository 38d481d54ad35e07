//! A metric in two periods side by side, with the groups that moved it most.

use std::collections::BTreeMap;
use std::iter::successors;

use askama::Template;
use chrono::NaiveDate;
use lakewright_api::admin as pb;
use lakewright_metrics::Grain;
use lakewright_metrics::question::{self, Bound, Period, Question};
use lakewright_proto::Action;
use serde_json::Value;

use super::ask::{bind, compare_question, of_page, request};
use super::chart::bars::{Bar, Bars, Style};
use super::chart::{compact, in_unit};
use super::customer::movers::Stories;
use super::look::Look;
use super::page;
use super::result::passport::{HIDDEN, Passport};
use super::result::with_remedies;
use crate::web::{Context, Error, Markup, Response, Result, fmt};

/// The grains whose periods are offered.
const GRAINS: [Grain; 5] =
    [Grain::Month, Grain::Quarter, Grain::Year, Grain::FiscalQuarter, Grain::FiscalYear];
/// The periods that are offered, and those whose changes are charted.
const OFFERED: usize = 120;
const CHARTED: usize = 12;
/// The characters that fit beside a bar.
const BAR_CHARS: usize = 11;
/// The groups that are listed on request.
const MORE_GROUPS: u32 = 200;

/// A period that is offered, with the metric's value.
struct Offered {
    period: Period,
    value: Option<f64>,
}

/// A `<select>`, with the value and label of each option and whether it is chosen.
struct Field {
    name: &'static str,
    label: &'static str,
    options: Vec<(String, String, bool)>,
}

struct Cell {
    text: String,
    href: String,
}

struct Mover {
    cells: [Cell; 4],
    /// What happened, if it is a customer.
    story: String,
}

struct Answer {
    group: String,
    /// The label and value of both periods and of the change.
    figures: [(String, String); 3],
    notices: Vec<String>,
    movers: Bars,
    rows: Vec<Mover>,
    has_customers: bool,
}

#[derive(Default, Template)]
#[template(path = "analysis/compare.html")]
struct Comparison {
    title: String,
    words: String,
    /// The question to save. Unless a period was chosen, it follows the calendar.
    address: String,
    /// In words.
    grain: String,
    grains: Vec<Cell>,
    /// The parameters of the question that have no field.
    hidden: Vec<(&'static str, String)>,
    can_trace: bool,
    fields: Vec<Field>,
    answer: Option<Answer>,
    history: Option<Bars>,
    passport: Passport,
    error: Markup,
}

struct Subject {
    ask: Bound,
    look: Look,
}

impl Subject {
    fn number(&self, text: &str) -> String {
        match text {
            "" => "\u{2013}".to_owned(),
            _ => self.look.show(text),
        }
    }

    fn dimension(&self, name: &str) -> String {
        Look::of(&self.ask, name).label
    }

    fn change(&self, text: &str) -> String {
        let sign = if text.parse().is_ok_and(|amount: f64| amount > 0.0) { "+" } else { "" };
        format!("{sign}{}", self.number(text))
    }

    fn bar(&self, label: String, amount: &str, href: String) -> Bar {
        let to = amount.parse::<f64>().unwrap_or_default();
        let value = self.change(amount);
        let class = if to < 0.0 { "loss" } else { "gain" }.to_owned();
        let title = format!("{label}: {value}");
        let short = in_unit(Some(&self.look), to, &compact(to));
        let sign = if to > 0.0 { "+" } else { "" };
        let value = if value.len() > BAR_CHARS { format!("{sign}{short}") } else { value };
        Bar { title, label, to, value, class, href, ..Bar::default() }
    }

    fn chart(&self, title: String, bars: Vec<Bar>) -> Bars {
        Bars::new(title, Style::Plain, Vec::new(), bars).with_unit(Some(&self.look))
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.can(Action::CompareMetrics) {
        return Err(Error::denied(
            "comparing periods requires the analyst or engineer role, or COMPARE",
        ));
    }
    let mut question = of_page(&cx)?;
    question.metrics.resize(1, "revenue.mrr".to_owned());
    let ask = bind(&cx, question).await?;
    let look = Look::of(&ask, &ask.metrics[0].name);
    let mut body = Comparison {
        title: format!("Why did {} change?", look.label),
        words: ask.words(),
        address: ask.question.address(),
        hidden: ask.question.params(),
        ..Comparison::default()
    };
    body.hidden.retain(|(name, _)| !["from", "to", "by"].contains(name));
    let filled = Box::pin(fill(&cx, Subject { ask, look }, &mut body)).await;
    body.error = with_remedies(&cx, filled)?.1;
    cx.render(page("metrics", &body.title).parent("Metrics", "/metrics"), &body)
}

/// Returns the periods that have begun, newest first.
async fn periods(
    cx: &Context,
    ask: &Bound,
    wanted: &str,
    body: &mut Comparison,
) -> Result<Vec<Offered>> {
    let calendar = &ask.outline.calendar;
    let is_offered = |grain: &Grain| calendar.is_fiscal() || !grain.is_fiscal();
    let grains = GRAINS.into_iter().filter(is_offered).filter(|grain| ask.allows(grain.name()));
    let grains = Vec::from_iter(grains);
    for grain in &grains {
        let href = cx.link(&[("grain", grain.name()), ("from", ""), ("to", "")]);
        body.grains.push(Cell { text: fmt::label(grain.name()), href });
    }
    let Some(&grain) = grains.iter().find(|grain| grain.name() == wanted).or(grains.first()) else {
        return Err(Error::invalid("this metric has no months, quarters or years to compare"));
    };
    body.grain = grain.name().replace('_', " ");
    let history =
        ask.with(|question| Question { by: vec![grain.name().to_owned()], ..question })?;
    let result = Box::pin(request(cx, &history)).await?.result;
    body.passport = result.passport;
    let values = result.rows.iter().filter_map(|row| {
        Some((
            row[0].as_deref()?.parse().ok()?,
            row[1].as_deref().and_then(|text| text.parse().ok()),
        ))
    });
    let mut values: BTreeMap<NaiveDate, Option<f64>> = values.collect();
    values.retain(|first_day, _| *first_day <= calendar.today());
    // A period without rows is absent from the result.
    let empty = (ask.metrics[0].aggregate == "sum").then_some(0.0);
    let newest = values.keys().next_back().map(|day| Period::around(grain, *day, calendar));
    let all = successors(newest, |period| Some(period.previous()));
    let all = all.take_while(|period| Some(&period.start()) >= values.keys().next()).take(OFFERED);
    Ok(all
        .map(|period| Offered {
            period,
            value: values.get(&period.start()).copied().unwrap_or(empty),
        })
        .collect())
}

/// Returns the lists of both periods and of the dimensions.
fn fields(subject: &Subject, offered: &[Offered], [from, to]: [Period; 2]) -> Vec<Field> {
    let periods = |name: &'static str, label: &'static str, chosen: Period| {
        let mut all = Vec::from_iter(offered.iter().map(|offered| offered.period));
        if !all.contains(&chosen) {
            all.insert(0, chosen);
        }
        Field {
            name,
            label,
            options: all.into_iter().map(|p| (p.name(), p.label(), p == chosen)).collect(),
        }
    };
    let mut groups = subject.ask.dimensions();
    let chosen = subject.ask.question.by.first();
    groups.retain(|name| subject.ask.outline.is_group(name));
    let option =
        |name: &str| (name.to_owned(), subject.dimension(name), chosen.is_some_and(|c| c == name));
    let by = Field { name: "by", label: "By", options: groups.into_iter().map(option).collect() };
    vec![periods("from", "From", from), periods("to", "To", to), by]
}

async fn fill(cx: &Context, mut subject: Subject, body: &mut Comparison) -> Result<()> {
    let calendar = &subject.ask.outline.calendar;
    let asked = subject.ask.question.comparison.clone().unwrap_or_default();
    let parse = |text: &str| (!text.is_empty()).then(|| Period::parse(text, calendar)).transpose();
    let from = parse(&asked.from)?;
    let to = parse(&asked.to)?;
    let all =
        periods(cx, &subject.ask, to.map_or(cx.param("grain"), |to| to.grain.name()), body).await?;
    let changes = all.windows(2).take(CHARTED).filter_map(|pair| {
        let amount = ((pair[0].value? - pair[1].value?) * 1e6).round() / 1e6;
        let href = cx.link(&[("from", ""), ("to", pair[0].period.name().as_str())]);
        Some(subject.bar(pair[0].period.label(), &amount.to_string(), href))
    });
    let changes: Vec<Bar> = changes.collect();
    let title = format!("Change by {}", body.grain);
    body.history = (!changes.is_empty()).then(|| subject.chart(title, changes));

    let complete = all.iter().find(|offered| offered.period.end() <= calendar.today());
    let Some(to) = to.or(complete.or(all.first()).map(|offered| offered.period)) else {
        return Err(Error::invalid("this metric has no values yet"));
    };
    let from = from.unwrap_or(to.previous());
    body.fields = fields(&subject, &all, [from, to]);
    subject.ask.question.comparison =
        Some(question::Comparison { from: from.name(), to: to.name() });
    if !["", Grain::Month.name()].contains(&cx.param("grain")) {
        body.address = subject.ask.question.address();
    }
    let limit = if cx.param("more").is_empty() { 0 } else { MORE_GROUPS };
    let mut comparison = compare_question(cx.admin(), cx.tenant(), &mut subject.ask, limit).await?;
    comparison.notices.retain(|notice| !body.passport.covers(notice));
    body.words = subject.ask.words();
    body.can_trace = body.passport.can_trace_question(&subject.ask.question);
    let stories = Box::pin(Stories::of(cx, &subject.ask, &comparison, [from, to])).await?;
    body.answer =
        Some(answer(cx, &subject, &comparison, [from, to], body.can_trace, stories.as_ref()));
    Ok(())
}

fn answer(
    cx: &Context,
    subject: &Subject,
    comparison: &pb::MetricComparison,
    [from, to]: [Period; 2],
    can_trace: bool,
    stories: Option<&Stories>,
) -> Answer {
    let mut bars = Vec::new();
    let mut rows = Vec::new();
    let plain = |text: String| Cell { text, href: String::new() };
    let mut add = |name: Cell, [before, after]: [Cell; 2], amount: &str, story: String| {
        bars.push(subject.bar(name.text.clone(), amount, name.href.clone()));
        rows.push(Mover { cells: [name, before, after, plain(subject.change(amount))], story });
    };
    for group in &comparison.contributors {
        let key: Value = serde_json::from_str(&group.key_json).unwrap_or_default();
        let keys =
            Vec::from_iter(comparison.by.iter().map(|by| key[by].as_str().map(str::to_owned)));
        let cell = subject.ask.cell(&subject.ask.metrics[0].name, &keys);
        let null = |by: &String| if comparison.masked.contains(by) { HIDDEN } else { "(none)" };
        let names: Vec<&str> =
            comparison.by.iter().map(|by| key[by].as_str().unwrap_or(null(by))).collect();
        let cells = [(from, &group.before), (to, &group.after)].map(|(period, value)| Cell {
            text: subject.number(value),
            href: if value.is_empty() || !can_trace {
                String::new()
            } else {
                cell.clone().during(&period.name()).trace_address()
            },
        });
        // A group that has gone has its records in the earlier period.
        let remains =
            group.after.parse().is_ok_and(|value: f64| value != 0.0) || group.before.is_empty();
        let mut name = Cell {
            text: if names == [""] { "(empty)".to_owned() } else { names.join(", ") },
            href: cells[usize::from(remains)].href.clone(),
        };
        let mut story = String::new();
        if let (Some(stories), [Some(customer)]) = (stories, keys.as_slice()) {
            name.href = stories.href(customer, &name.href);
            story = stories.sentence(customer);
        }
        add(name, cells, &group.contribution, story);
    }
    let blank = || [0, 1].map(|_| plain(String::new()));
    if comparison.other_groups > 0 {
        let name = Cell {
            text: format!("Other ({})", comparison.other_groups),
            href: cx.link(&[("more", "1")]),
        };
        add(name, blank(), &comparison.other, String::new());
    }
    if comparison.unattributed.parse() != Ok(0.0_f64) {
        add(plain("Unattributed".to_owned()), blank(), &comparison.unattributed, String::new());
    }
    let in_words = |notice: &String| {
        notice
            .replace(&comparison.from_condition, &from.label())
            .replace(&comparison.to_condition, &to.label())
    };
    Answer {
        group: comparison
            .by
            .iter()
            .map(|name| subject.dimension(name))
            .collect::<Vec<_>>()
            .join(", "),
        figures: [
            (from.label(), subject.number(&comparison.before)),
            (to.label(), subject.number(&comparison.after)),
            ("Change".to_owned(), subject.change(&comparison.change)),
        ],
        notices: comparison.notices.iter().map(in_words).collect(),
        movers: subject.chart("Largest movers".to_owned(), bars),
        rows,
        has_customers: stories.is_some(),
    }
}
