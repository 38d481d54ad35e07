//! Draws an answer as lines, bars, a waterfall or a funnel.

use arrow::datatypes::DataType;
use askama::Template as _;
use chrono::{Days, NaiveDate};
use lakewright_metrics::Grain;
use lakewright_metrics::question::Period;
use lakewright_metrics::report::Block;
use lakewright_reports::answer::{Answer, Column};

use super::matrix::{Line, Matrix};
use crate::analysis::chart::bars::{Bar, Bars, Style};
use crate::analysis::chart::columns::{self, Columns, Segment, stacked};
use crate::analysis::chart::periods::all_periods;
use crate::analysis::chart::plot::{Dressing, Plot, dressed};
use crate::analysis::chart::rank::{MAX_SERIES, TOP_LABELS};
use crate::analysis::result::passport::Passport;
use crate::analysis::result::{ResultSet, Row};
use crate::web::{Error, Result};

/// The most periods that stacked bars have.
const MAX_PERIODS: usize = 400;
/// The most steps of a waterfall or a funnel.
const MAX_STEPS: usize = 40;

fn plain(html: String) -> Plot {
    Plot { html, note: String::new() }
}

pub(super) fn lines(answer: &Answer) -> Result<Plot> {
    let mut columns = answer.keys();
    let first = answer.first_value()?;
    let keys = columns.len();
    columns.extend(if keys > 1 { vec![first] } else { answer.values() });
    let cells = |row: &Row| -> Row {
        columns
            .iter()
            .map(|column| row[column.at].as_deref().map(|text| column.word(text)))
            .collect()
    };
    let result = ResultSet {
        schema: answer.result.schema.project(&Vec::from_iter(columns.iter().map(|c| c.at)))?.into(),
        passport: Passport { masked: answer.result.passport.masked.clone(), ..Passport::default() },
        rows: answer.result.rows.iter().map(cells).collect(),
        is_truncated: false,
    };
    let looks = columns.iter().map(|column| column.look.clone()).collect();
    dressed(&result, "line", keys, &Dressing { looks, ..Dressing::default() })
}

/// Series that may not add up are drawn side by side, or over time as lines.
pub(super) fn bars(block: &Block, answer: &Answer, period: Option<Period>) -> Result<Plot> {
    let mut matrix = Matrix::of(block, answer)?;
    let has_time = matrix.axis.kind == DataType::Date32;
    let is_stacked =
        answer.adds_up || matrix.lines.iter().all(|line| line.cells.iter().flatten().count() < 2);
    if has_time && !is_stacked {
        return lines(answer);
    }
    let omits_series = !is_stacked && matrix.series.len() > MAX_SERIES;
    matrix.fold(MAX_SERIES);
    if omits_series {
        // The last series is the sum of the smallest.
        matrix.series.truncate(MAX_SERIES - 1);
        for line in &mut matrix.lines {
            line.cells.truncate(MAX_SERIES - 1);
        }
    }
    let mut plot = match has_time {
        true => over_time(block, &matrix, period)?,
        false => by_group(block, answer, matrix, is_stacked)?,
    };
    if omits_series {
        let note = format!("This omits the smallest series, which may not add up. {}", plot.note);
        note.trim_end().clone_into(&mut plot.note);
    }
    Ok(plot)
}

fn legend(matrix: &Matrix<'_>) -> Vec<String> {
    match &matrix.series[..] {
        // The title names an only value, but not an only group.
        [only] if only.name == only.column.look.label => Vec::new(),
        all => all.iter().map(|series| series.name.clone()).collect(),
    }
}

/// Returns the parts of a stack that are not zero.
fn segments(matrix: &Matrix<'_>, line: &Line<'_>) -> Vec<Segment> {
    let label = matrix.axis.show(line.key);
    let mut all = Vec::new();
    for (at, amount) in line.amounts().enumerate().filter(|(_, amount)| *amount != 0.0) {
        let series = &matrix.series[at];
        let value = series.column.show(line.cells[at].as_deref());
        all.push(Segment {
            series: at,
            amount,
            title: format!("{label}, {}: {value}", series.name),
        });
    }
    all
}

fn over_time(block: &Block, matrix: &Matrix<'_>, period: Option<Period>) -> Result<Plot> {
    let mut days =
        Vec::from_iter(matrix.lines.iter().filter_map(|line| line.key?.parse::<NaiveDate>().ok()));
    // Months without rows at either end of the period are shown too.
    if let Some(period) = period.filter(|_| matrix.axis.name == Grain::Month.name()) {
        let ends = [period.start(), period.end() - Days::new(1)];
        days.extend(ends.map(|day| Period::containing(Grain::Month, day).start()));
    }
    let periods = all_periods(&matrix.axis.name, &days, MAX_PERIODS);
    let periods = periods.or(days.is_empty().then(Vec::new)).ok_or_else(|| {
        Error::invalid(format!("bars show at most {MAX_PERIODS} periods; choose fewer"))
    })?;
    let mut keys = Vec::from_iter(periods.iter().map(|day| Some(day.to_string())));
    keys.extend(matrix.lines.iter().any(|line| line.key.is_none()).then_some(None));
    let column = |key: &Option<String>| {
        let text = matrix.axis.show(key.as_deref());
        let year = key.as_deref().and_then(|day| day.get(..4));
        // The year has a line of its own, unless it is the whole label.
        let year =
            year.filter(|year| text.len() > year.len() && text.contains(year)).unwrap_or_default();
        let line = matrix.lines.iter().find(|line| line.key == key.as_deref());
        let year = match Grain::by_name(&matrix.axis.name).is_some_and(Grain::is_fiscal) {
            true => text.split_once(' ').map_or("", |(fiscal_year, _)| fiscal_year),
            false => year,
        };
        columns::Column {
            label: text.replacen(year, "", 1).trim_matches([' ', '-']).to_owned(),
            group: year.to_owned(),
            segments: line.map(|line| segments(matrix, line)).unwrap_or_default(),
        }
    };
    let columns = keys.iter().map(column).collect();
    let look = &matrix.series[0].column.look;
    Ok(plain(Columns::new(block.title.clone(), legend(matrix), columns, look).render()?))
}

fn stack(matrix: &Matrix<'_>, line: &Line<'_>) -> Vec<Bar> {
    let segments = segments(matrix, line);
    let spans = stacked(segments.iter().map(|segment| segment.amount));
    let bar = |(segment, [from, to]): (Segment, [f64; 2])| {
        let class = format!("series-{}", segment.series + 1);
        Bar { from, to, class, title: segment.title, ..Bar::default() }
    };
    segments.into_iter().zip(spans).map(bar).collect()
}

fn side_by_side(matrix: &Matrix<'_>, line: &Line<'_>) -> Vec<Bar> {
    let label = matrix.axis.show(line.key);
    let mut all = Vec::new();
    for (at, to) in line.amounts().enumerate().filter(|(at, _)| line.cells[*at].is_some()) {
        let series = &matrix.series[at];
        let exact = series.column.show(line.cells[at].as_deref());
        all.push(Bar {
            to,
            value: series.column.brief(to),
            class: format!("series-{}", at + 1),
            title: format!("{label}, {}: {exact}", series.name),
            ..Bar::default()
        });
    }
    all
}

fn by_group(
    block: &Block,
    answer: &Answer,
    mut matrix: Matrix<'_>,
    is_stacked: bool,
) -> Result<Plot> {
    // An order by value would compare the parts of the stacks instead of their totals.
    let is_by_name = block.order.first().is_some_and(|key| key.starts_with(&matrix.axis.name));
    let is_ranked = !matrix.axis.is_ordered()
        && !is_by_name
        && (block.order.is_empty() || answer.keys().len() > 1);
    if is_ranked {
        matrix.lines.retain(|line| line.size() > 0.0);
        matrix.lines.sort_by(|a, b| b.size().total_cmp(&a.size()));
    }
    let most = if matrix.axis.is_ordered() { MAX_STEPS } else { TOP_LABELS };
    let unit = matrix.series[0].column;
    let mut bars = Vec::new();
    for line in matrix.lines.iter().take(most) {
        let mut group_bars =
            if is_stacked { stack(&matrix, line) } else { side_by_side(&matrix, line) };
        if group_bars.is_empty() {
            group_bars.push(Bar::default());
        }
        let label = matrix.axis.show(line.key);
        if is_stacked {
            group_bars[0].value = unit.brief(line.amounts().sum());
        }
        if group_bars[0].title.is_empty() {
            group_bars[0].title = format!("{label}: {}", group_bars[0].value);
        }
        // A bar without a label would continue the previous row.
        group_bars[0].label = if label.is_empty() { "(empty)".to_owned() } else { label };
        bars.extend(group_bars);
    }
    let style = if is_stacked { Style::Stacked } else { Style::Plain };
    let chart = Bars::new(block.title.clone(), style, legend(&matrix), bars);
    let note = match matrix.lines.len() {
        count if count > most => format!("These are the first {most} of {count} groups."),
        _ => String::new(),
    };
    Ok(Plot { html: chart.with_unit(Some(&unit.look)).render()?, note })
}

/// A step of a waterfall or a funnel.
struct Step<'a> {
    /// The name of its column or group.
    name: &'a str,
    label: String,
    amount: f64,
    column: &'a Column,
    title: String,
}

fn steps(answer: &Answer) -> Result<Vec<Step<'_>>> {
    fn step<'a>(name: &'a str, label: String, column: &'a Column, row: &Row) -> Step<'a> {
        let title = format!("{label}: {}", column.text(row));
        Step { name, label, amount: column.number(row).unwrap_or_default(), column, title }
    }
    let rows = &answer.result.rows;
    let first = answer.first_value()?;
    match (&answer.keys()[..], &rows[..]) {
        ([], [row]) => Ok(answer
            .values()
            .into_iter()
            .map(|c| step(&c.name, c.look.label.clone(), c, row))
            .collect()),
        ([key], _) if rows.len() <= MAX_STEPS => Ok(rows
            .iter()
            .map(|row| step(row[key.at].as_deref().unwrap_or_default(), key.text(row), first, row))
            .collect()),
        _ => Err(Error::invalid(format!(
            "this chart needs one row, or up to {MAX_STEPS} groups of one dimension"
        ))),
    }
}

/// Links a step to the question that it answers.
fn href(answer: &Answer, step: &Step<'_>) -> String {
    let Some(ask) = &answer.query.bound else { return String::new() };
    let key = Some(step.name.to_owned()).filter(|name| !name.is_empty());
    let cell = ask.cell(&step.column.name, &[key]);
    if ask.allows("month") { cell.grouped_by("month") } else { cell }.address()
}

pub(super) fn waterfall(block: &Block, answer: &Answer) -> Result<Plot> {
    let mut bars = Vec::new();
    let mut level = 0.0;
    for step in steps(answer)? {
        let is_total = block.totals.iter().any(|name| name == step.name);
        let (from, class, sign) = match step.amount {
            _ if is_total => (0.0, "series-1", ""),
            0.0 => continue,
            amount if amount > 0.0 => (level, "gain", "+"),
            _ => (level, "loss", ""),
        };
        level = from + step.amount;
        bars.push(Bar {
            from,
            to: level,
            value: format!("{sign}{}", step.column.brief(step.amount)).replacen('-', "−", 1),
            class: class.to_owned(),
            href: href(answer, &step),
            label: step.label,
            title: step.title,
        });
    }
    let chart = Bars::new(block.title.clone(), Style::Bridge, Vec::new(), bars);
    Ok(plain(chart.with_unit(Some(&answer.first_value()?.look)).render()?))
}

pub(super) fn funnel(block: &Block, answer: &Answer) -> Result<Plot> {
    let steps = steps(answer)?;
    let mut bars = Vec::new();
    if steps.iter().any(|step| step.amount < 0.0) {
        return Err(Error::invalid("a funnel cannot show a negative value"));
    }
    for step in steps {
        bars.push(Bar {
            to: step.amount,
            value: step.column.brief(step.amount),
            class: "series-1".to_owned(),
            href: href(answer, &step),
            label: step.label,
            title: step.title,
            ..Bar::default()
        });
    }
    Ok(plain(Bars::new(block.title.clone(), Style::Funnel, Vec::new(), bars).render()?))
}
