//! Writes the messages of watches.
//!
//! A *crossing* lists the figures beyond a threshold. A *digest* has the figures, their change, and
//! the *movers*, which are the groups that contributed most to it.

use std::collections::BTreeSet;

use lakewright_catalog::records::Watch;
use lakewright_marts::why::BigDecimal;
use lakewright_metrics::Grain;
use lakewright_proto::{Error, ErrorCode, boxed};
use sha2::{Digest as _, Sha256};

use super::figures::{Figure, Figures, group_name, latest};
use crate::answers::{Answers, Compared};

/// The groups that a message lists.
const LISTED: usize = 5;

pub(super) fn number(text: &str) -> Option<BigDecimal> {
    text.parse().ok()
}

/// The figures that are beyond a threshold.
pub(super) struct Crossing {
    /// Identifies their period, groups and directions. `None` if there are none.
    pub hash: Option<String>,
    pub message: String,
}

fn shortened(mut lines: Vec<String>) -> Vec<String> {
    let others = lines.split_off(lines.len().min(LISTED)).len();
    lines.extend((others > 0).then(|| format!("and {others} more")));
    lines
}

/// Returns `None` if the periods cannot be compared, because the figures are worth sending anyway.
fn if_comparable(movers: Result<Vec<String>, Error>) -> Result<Option<Vec<String>>, Error> {
    match movers {
        Err(e) if e.code == ErrorCode::Unavailable => Err(e),
        movers => Ok(movers.ok()),
    }
}

/// Returns the digest of a report from the title and the figure of each block.
#[boxed]
pub(super) async fn report_digest(
    answers: &Answers,
    title: &str,
    blocks: &[(String, Option<Figures>)],
    watch: &Watch,
) -> Result<String, Error> {
    let mut lines = vec![title.to_owned()];
    let mut notes = BTreeSet::new();
    for (title, figures) in blocks {
        // The error can quote data, and the report's page shows it to the owner.
        let Some(figures) = figures else {
            lines.push(format!("{title}: not available"));
            continue;
        };
        lines.extend(figures.lines());
        notes.extend(figures.notes.iter().cloned());
        match if_comparable(figures.movers(answers, watch).await)? {
            Some(movers) => lines.extend(movers.iter().map(|line| format!("  {line}"))),
            None => notes.extend([format!("{title}: Its change and movers are not available")]),
        }
    }
    lines.extend(notes.iter().map(|note| format!("Note: {note}")));
    Ok(lines.join("\n"))
}

impl Figures {
    fn show(&self, value: Option<&str>) -> String {
        value.map_or_else(|| "no value".to_owned(), |value| self.field.show(value))
    }

    fn change(&self, amount: &BigDecimal) -> String {
        let sign = if *amount > BigDecimal::default() { "+" } else { "" };
        format!("{sign}{}", self.field.show(&amount.to_plain_string()))
    }

    fn line(&self, figure: &Figure) -> String {
        let name = if figure.group.is_empty() { &self.field.label } else { &figure.group };
        format!("{name}: {}", self.show(figure.value.as_deref()))
    }

    fn lines(&self) -> Vec<String> {
        shortened(self.list.iter().map(|figure| self.line(figure)).collect())
    }

    fn message(&self, lines: Vec<String>) -> String {
        let notes = self.notes.iter().map(|note| format!("Note: {note}"));
        Vec::from_iter([self.title.clone()].into_iter().chain(lines).chain(notes)).join("\n")
    }

    pub fn crossing(&self, watch: &Watch) -> Crossing {
        let mut lines = Vec::new();
        let mut groups = Vec::new();
        for (limit, is_upper) in [(&watch.above, true), (&watch.below, false)] {
            let Some(bound) = limit.as_deref().and_then(number) else { continue };
            let side = if is_upper { "above" } else { "below" };
            for figure in &self.list {
                let value = figure.value.as_deref().and_then(number);
                if value.is_some_and(|value| if is_upper { value > bound } else { value < bound }) {
                    lines.push(format!(
                        "{}, which is {side} {}",
                        self.line(figure),
                        self.show(limit.as_deref())
                    ));
                    groups.push(format!("{side} {}", figure.group));
                }
            }
        }
        if groups.is_empty() {
            let lines =
                [vec!["No figure is beyond a threshold any longer.".to_owned()], self.lines()];
            return Crossing { hash: None, message: self.message(lines.concat()) };
        }
        groups.sort();
        groups.push(self.title.clone());
        let hash = Some(hex::encode(&Sha256::digest(groups.join("\n"))[..8]));
        Crossing { hash, message: self.message(shortened(lines)) }
    }

    /// Returns the figures, and the largest movers if the owner can compare the metric's periods.
    #[boxed]
    pub async fn digest(&self, answers: &Answers, watch: &Watch) -> Result<String, Error> {
        let mut lines = self.lines();
        lines.extend(self.list.is_empty().then(|| "There are no rows.".to_owned()));
        let unavailable =
            || vec!["The largest movers are not available for this question.".to_owned()];
        lines.extend(if_comparable(self.movers(answers, watch).await)?.unwrap_or_else(unavailable));
        Ok(self.message(lines))
    }

    /// Returns the change of the figure, and then the groups that contributed most.
    #[boxed]
    async fn movers(&self, answers: &Answers, watch: &Watch) -> Result<Vec<String>, Error> {
        let Some(ask) = &self.ask else { return Ok(Vec::new()) };
        let Some(finest) = ask.grain() else { return Ok(Vec::new()) };
        let calendar = &ask.outline.calendar;
        let today = calendar.today();
        let mut question = ask.compared(today)?;
        if let Some(periods) = &mut question.comparison {
            periods.from.clone_from(&self.base);
            if periods.to.is_empty() {
                periods.to =
                    latest(finest.max(Grain::Week), calendar, today, watch.is_current).name();
            }
        }
        let Compared { comparison: moved, closing_notices } =
            answers.compare(&question, LISTED).await?;
        question.by.clone_from(&moved.by);
        let [before, after] = moved.values.each_ref().map(|value| self.show(value.as_deref()));
        let words = ask.with(|_| question)?.words();
        let mut lines =
            vec![format!("{words}: {} (from {before} to {after})", self.change(&moved.change))];
        for mover in &moved.contributors {
            let name = group_name(Some(ask), &moved.by, &moved.masked, &mover.key);
            lines.push(format!("{name}: {}", self.change(&mover.amount)));
        }
        if moved.other_groups > 0 {
            lines.push(format!("Other ({}): {}", moved.other_groups, self.change(&moved.other)));
        }
        if moved.unattributed != BigDecimal::default() {
            lines.push(format!("Unattributed: {}", self.change(&moved.unattributed)));
        }
        // Those about the figure's own period follow anyway.
        let is_new = |notice: &&String| !self.notes.iter().any(|note| note.ends_with(*notice));
        lines.extend(closing_notices.iter().filter(is_new).map(|text| format!("Note: {text}")));
        Ok(lines)
    }
}
