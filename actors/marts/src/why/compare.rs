//! Merges a term's sorted rows at two instants. Memory grows with the limit, not with the table.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use bigdecimal::{BigDecimal, Zero as _};
use futures::TryStreamExt as _;
use futures::stream::BoxStream;
use lakewright_proto::Error;
use lakewright_query::QuerySession;

use super::subject::{Base, Subject};
use super::terms::{Term, Unit};
use super::text::{self, Row, sum};
use super::{Cause, Line, PartChange, Period};

/// Rows of the model that are traced for each line and instant.
const MAX_TRACED: usize = 3;

/// A term's rows in one session.
struct Side {
    rows: BoxStream<'static, Result<Row, Error>>,
    next: Option<Row>,
}

/// A line's value in one session, and some of the rows that it consists of.
#[derive(Default)]
struct Value {
    number: Option<BigDecimal>,
    rows: Vec<Row>,
}

impl Value {
    fn or_zero(&self) -> BigDecimal {
        self.number.clone().unwrap_or_default()
    }

    fn minus(&self, other: &Self) -> BigDecimal {
        sum(&self.or_zero(), &-other.or_zero())
    }
}

impl Side {
    async fn open(
        session: &QuerySession,
        subject: &Subject<'_>,
        term: &Term,
    ) -> Result<Self, Error> {
        let session = session.with_definitions(subject.definitions(term))?;
        let mut rows = text::query(&session, &subject.rows_sql(term)).await?;
        Ok(Self { next: rows.try_next().await?, rows })
    }

    fn line(&self) -> Option<&str> {
        self.next.as_ref().map(|row| row[0].as_deref().unwrap_or_default())
    }

    async fn advance(&mut self) -> Result<Row, Error> {
        let next = self.rows.try_next().await?;
        Ok(std::mem::replace(&mut self.next, next).unwrap_or_default())
    }

    /// Consumes the rows up to a line and returns its value.
    async fn take(&mut self, line: &str, term: &Term) -> Result<Value, Error> {
        while self.line().is_some_and(|next| next < line) {
            self.advance().await?;
        }
        let mut value = Value::default();
        let mut counted = vec![false; term.parts.len()];
        while self.line() == Some(line) {
            let row = self.advance().await?;
            let mut contributes = false;
            for (i, (weight, _)) in term.parts.iter().enumerate() {
                let Some(cell) = &row[i + 2] else { continue };
                let number = text::number(cell)?;
                // A distinct value counts once, however many rows have it.
                if !(counted[i] && matches!(term.unit, Unit::Value(_))) {
                    let scale = weight.fractional_digit_count() + number.fractional_digit_count();
                    value.number =
                        Some(sum(&value.or_zero(), &(weight * &number).with_scale(scale)));
                }
                counted[i] |= !number.is_zero();
                contributes |= !number.is_zero() || !matches!(term.unit, Unit::Value(_));
            }
            if contributes && value.rows.len() < MAX_TRACED {
                value.rows.push(text::tuple(row[1].as_deref().unwrap_or_default()));
            }
        }
        Ok(value)
    }
}

/// Returns the `limit` largest changes of a term, in key order. Only causes outside the data are
/// set.
pub(super) async fn compare(
    period: &Period,
    subject: &Subject<'_>,
    term: &Term,
    limit: usize,
) -> Result<PartChange, Error> {
    let mut before = Side::open(&period.before, subject, term).await?;
    let mut after = Side::open(&period.after, subject, term).await?;
    let additive = term.unit != Unit::Sample;
    let mut part = PartChange { expression: term.expression(), additive, ..PartChange::default() };
    let mut totals = [BigDecimal::zero(), BigDecimal::zero()];
    let mut largest = BTreeMap::new();
    let is_by_key = matches!(subject.base, Base::Silver) && !matches!(term.unit, Unit::Value(_));
    let moves = subject.moves.get(&subject.model.table).filter(|_| is_by_key);
    // A moved row contributes the same at both instants, unless a join or the date changed it.
    let mut of_moved = BigDecimal::zero();
    loop {
        let line = before.line().into_iter().chain(after.line()).min().map(str::to_owned);
        let Some(line) = line else { break };
        let mut old = before.take(&line, term).await?;
        let mut new = after.take(&line, term).await?;
        totals = [sum(&totals[0], &old.or_zero()), sum(&totals[1], &new.or_zero())];
        let [has_left, has_arrived] = moves.map(|m| m.at(&text::tuple(&line))).unwrap_or_default();
        if has_left {
            of_moved -= std::mem::take(&mut old).or_zero();
        }
        if has_arrived {
            of_moved += std::mem::take(&mut new).or_zero();
        }
        let amount = new.minus(&old);
        if amount.is_zero() && (additive || old.number == new.number) {
            continue;
        }
        largest.insert((Reverse(amount.abs()), line), (old, new));
        if let Some((_, (old, new))) = (largest.len() > limit).then(|| largest.pop_last()).flatten()
        {
            part.remaining += 1;
            part.remainder = sum(&part.remainder, &new.minus(&old));
        }
    }
    drop((before, after));
    if !of_moved.is_zero() {
        part.remaining += 1;
        part.remainder = sum(&part.remainder, &of_moved);
    }
    let mut totals = totals.map(|total| Some(total.to_plain_string()));
    if !additive {
        for (total, session) in totals.iter_mut().zip([&period.before, &period.after]) {
            let session = session.with_definitions(subject.definitions(term))?;
            *total = period.value(&session, &subject.total_sql("why_0")).await?;
        }
    }
    [part.before, part.after] = totals;
    let changed = largest.into_iter().map(|((_, line), values)| (line, values)).collect();
    part.lines = lines(period, subject, term, changed).await?;
    Ok(part)
}

async fn lines(
    period: &Period,
    subject: &Subject<'_>,
    term: &Term,
    changed: BTreeMap<String, (Value, Value)>,
) -> Result<Vec<Line>, Error> {
    // A Silver row needs no third evaluation, because all of its changes are recorded.
    let mut trials = Vec::new();
    if !changed.is_empty() && !matches!(subject.base, Base::Silver) {
        for (cause, session) in &period.trials {
            trials.push((*cause, Side::open(session, subject, term).await?));
        }
    }
    let mut lines = Vec::new();
    for (line, (old, new)) in changed {
        let mut cause = Cause::Unknown;
        for (tried, side) in &mut trials {
            let value = side.take(&line, term).await?;
            if value.or_zero() == new.or_zero() && value.number != old.number {
                cause = *tried;
                break;
            }
        }
        lines.push(Line {
            key: subject.line_key(term).into_iter().zip(text::tuple(&line)).collect(),
            amount: new.minus(&old),
            before: old.number,
            after: new.number,
            cause,
            records: Vec::new(),
            rows: [old.rows, new.rows],
            id: line,
        });
    }
    Ok(lines)
}

/// Where several tables changed behind a line, removes the records of those that made no
/// difference, such as the usage of a customer whose MRR changed. `lines` must be in key order.
pub(super) async fn drop_bystanders(
    period: &Period,
    subject: &Subject<'_>,
    term: &Term,
    lines: &mut [Line],
) -> Result<(), Error> {
    let mut tables = BTreeSet::new();
    for line in lines.iter().filter(|line| has_several_tables(line)) {
        tables.extend(line.records.iter().map(|record| record.table.clone()));
    }
    for table in tables {
        if !lines.iter().any(has_several_tables) {
            break;
        }
        let unchanged_session = period.without_changes_of(&table)?;
        let mut without = Side::open(&unchanged_session, subject, term).await?;
        for line in &mut *lines {
            let value = without.take(&line.id, term).await?.or_zero();
            if has_several_tables(line) && value == line.after.clone().unwrap_or_default() {
                line.records.retain(|record| record.table != table);
                line.cause = line.records[0].cause.unwrap_or(line.cause);
            }
        }
    }
    Ok(())
}

fn has_several_tables(line: &Line) -> bool {
    line.records.iter().any(|r| r.cause.is_some() && r.table != line.records[0].table)
}
