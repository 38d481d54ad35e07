//! Lays out the answers of a page: figures in strips, and the other blocks as cards.

use askama::Template;
use lakewright_metrics::question::{Comparison, Period, Question};
use lakewright_metrics::report::{Block, Need, Show, Width};
use lakewright_metrics::{Calendar, Grain};
use lakewright_proto::Action;
use lakewright_reports::answer::Answer;
use lakewright_reports::task::{Done, MASKED, Outcome};

use super::answers::Answers;
use super::caveats::Caveats;
use super::{cells, charts, figure};
use crate::analysis::Link;
use crate::analysis::chart::plot::Plot;
use crate::analysis::look::Look;
use crate::web::{Context, Result, fmt, segment, url};

/// What to do about missing data.
#[derive(Default, Template)]
#[template(path = "analysis/report/remedy.html")]
pub(super) struct Remedy {
    text: String,
    /// Absent if the reader cannot do it.
    link: Option<Link>,
}

impl Remedy {
    pub fn of(cx: &Context, need: &Need) -> Self {
        let (is_allowed, text, href) = match need.connect.as_str() {
            "" => (cx.can_load(), "Load a file", "/load".to_owned()),
            kind => (
                cx.can(Action::ManageConnectors),
                "Connect",
                url("/new-connector", &[("kind", kind)]),
            ),
        };
        let mut sentences = vec![need.text.clone()];
        if !need.upload.is_empty() {
            let columns = if need.columns.is_empty() { "" } else { " and have the columns " };
            sentences.push(format!(
                "The table must be named {}{columns}{}.",
                need.upload,
                need.columns.join(", ")
            ));
        }
        sentences.extend((!is_allowed).then(|| "An administrator can do this.".to_owned()));
        Self {
            text: sentences.join(" "),
            link: is_allowed.then(|| Link { text: text.to_owned(), href }),
        }
    }

    pub fn of_gap(cx: &Context, message: &str, has_packs: bool) -> Self {
        let link = Link { text: "Packs".to_owned(), href: "/packs".to_owned() };
        let text = format!("{}.", message.trim_end_matches('.'));
        Self { text, link: (has_packs && cx.can(Action::ManagePacks)).then_some(link) }
    }
}

#[derive(Default, Template)]
#[template(path = "analysis/report/card.html")]
struct Card {
    title: String,
    /// The block's own question, or on another page its report.
    href: String,
    description: String,
    /// Empty if it is that of the page.
    period: String,
    /// The kind of block and its width.
    class: String,
    is_figure: bool,
    is_incomplete: bool,
    html: String,
    /// The text in place of an answer.
    blank: String,
    error: String,
    remedies: Vec<Remedy>,
    notes: Vec<String>,
    why: Option<Link>,
    /// The months that the page behind `why` compares.
    compared: String,
}

/// Consecutive figures, or consecutive other blocks.
struct Section {
    has_figures: bool,
    cards: Vec<Card>,
}

#[derive(Template)]
#[template(path = "analysis/report/board.html")]
struct Board {
    /// The figures that answer the report's question. The warnings follow them.
    opening: Option<Section>,
    caveats: Caveats,
    sections: Vec<Section>,
    withheld: u64,
}

/// The page on which blocks are shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Report,
    Home,
    MonthEnd,
}

struct Painter<'a> {
    answers: &'a Answers<'a>,
    cx: &'a Context,
    calendar: &'a Calendar,
    place: Place,
}

impl Painter<'_> {
    fn card(&self, done: &Done) -> Card {
        let block = &done.task.block;
        let is_figure = done.task.block.show == Show::Figure;
        let is_wide = matches!(block.show, Show::List | Show::Grid | Show::Budget);
        let is_wide = block.width.map_or(is_wide, |width| width == Width::Full);
        let mut card = Card {
            title: block.title.clone(),
            description: block.description.clone(),
            class: format!("show-{}{}", block.show.name(), if is_wide { " wide" } else { "" }),
            is_figure,
            ..Card::default()
        };
        match &done.outcome {
            Outcome::Answered(answer) => self.fill(&mut card, done, answer),
            Outcome::Waiting(_) | Outcome::Withheld => card.blank = "No data yet.".to_owned(),
            Outcome::Masked => card.blank = format!("{MASKED}."),
            Outcome::Gap(gap) => {
                card.remedies.push(Remedy::of_gap(self.cx, &gap.message, !gap.packs.is_empty()))
            }
            Outcome::Failed(error) => card.error = error.to_message().problem(),
        }
        if !done.has_content() && !done.has_source && !matches!(done.outcome, Outcome::Masked) {
            card.remedies.extend(block.needs.iter().map(|need| Remedy::of(self.cx, need)));
        }
        let compared = done.answer().filter(|_| block.show == Show::Budget);
        if let Some(ask) = compared.and_then(|answer| answer.query.bound.as_ref()) {
            let text = if done.has_content() { "Change the budget" } else { "Enter a budget" };
            let href = url("/budget", &[("metric", ask.question.metrics[0].as_str())]);
            if self.cx.can(Action::LoadRecords) {
                card.why = Some(Link { text: text.to_owned(), href });
            } else if !done.has_content() {
                card.notes.push("Finance or an operator can enter a budget.".to_owned());
            }
        }
        if self.place == Place::Home {
            card.href = format!("/reports/{}", segment(&done.task.report));
        }
        card
    }

    fn fill(&self, card: &mut Card, done: &Done, answer: &Answer) {
        let block = &done.task.block;
        let selection = &done.task.selection;
        let dates = &answer.query.dates;
        let today = self.calendar.today();
        let period = answer.query.bound.as_ref().and_then(|ask| ask.period(today).ok()?);
        let is_present = card.is_figure
            && answer.is_balance
            && period.is_some_and(|period| period.start() <= today && today < period.end());
        // Home has no period of its own, from which a block could differ.
        let words = match self.place {
            Place::Home if !is_present => dates.words(self.calendar),
            Place::Report | Place::MonthEnd if *dates != selection.dates => {
                block.period_words(&answer.query, selection, self.calendar)
            }
            _ => String::new(),
        };
        card.period = fmt::label(&words);
        card.href =
            answer.query.bound.as_ref().map(|ask| ask.question.address()).unwrap_or_default();
        card.is_incomplete = answer.notes.main_omission().is_some();
        card.notes = Vec::from_iter(
            answer.notes.notices.iter().map(|text| format!("{}.", text.trim_end_matches('.'))),
        );
        if answer.is_blank(block) && card.is_figure {
            card.blank.clone_from(&block.empty);
        } else if answer.is_blank(block) {
            let text =
                if block.empty.is_empty() { "There is nothing to show." } else { &block.empty };
            card.blank = text.to_owned();
            return;
        }
        match self.draw(block, answer, period) {
            Ok(Plot { html, note }) => {
                card.html = html;
                card.notes.extend(Some(note).filter(|note| !note.is_empty()));
            }
            Err(e) => card.error = e.message,
        }
        if answer.result.is_truncated {
            let rows = fmt::plural(answer.result.rows.len() as u64, "row");
            card.notes.push(format!("This shows the first {rows}; the download has more."));
        }
        if let Some((link, compared)) = self.comparison(block, answer) {
            card.why = Some(link);
            card.compared = compared;
        }
    }

    fn draw(&self, block: &Block, answer: &Answer, period: Option<Period>) -> Result<Plot> {
        match block.show {
            Show::Figure => {
                let html = figure::draw(block, answer, self.calendar.today())?;
                Ok(Plot { html, note: String::new() })
            }
            // A chart would draw an unknown total as nothing.
            _ if answer.has_unknown_total() => cells::list(block, answer, self.answers),
            Show::Lines => charts::lines(answer),
            Show::Bars => charts::bars(block, answer, period),
            Show::Waterfall => charts::waterfall(block, answer),
            Show::Funnel => charts::funnel(block, answer),
            Show::Grid => cells::grid(block, answer),
            Show::List | Show::Budget => cells::list(block, answer, self.answers),
        }
    }

    /// Links a waterfall to the change of the level with which it ends, and names the two months.
    /// They are those at the ends of its period. Home asks about the latest change.
    fn comparison(&self, block: &Block, answer: &Answer) -> Option<(Link, String)> {
        let ask = answer.query.bound.as_ref().filter(|ask| ask.allows("month"))?;
        let last = ask.metrics.last().filter(|last| block.totals.contains(&last.name))?;
        let today = self.calendar.today();
        let month = |day| Period::containing(Grain::Month, day);
        let (comparison, compared) = match ask.question.dates.bounds(self.calendar, today)? {
            [Some(first), end] if self.place != Place::Home && first <= today => {
                let from = month(first).previous();
                let to = month(end.unwrap_or(today).min(today));
                let compared = format!("{} compared with {}", to.label(), from.label());
                (Comparison { from: from.name(), to: to.name() }, compared)
            }
            _ => (Comparison::default(), "In the last complete month".to_owned()),
        };
        let question = Question {
            metrics: vec![ask.question.metrics.last()?.clone()],
            filters: ask.question.filters.clone(),
            conditions: ask.question.conditions.clone(),
            comparison: Some(comparison),
            ..Question::default()
        };
        let text = format!("Why did {} change?", Look::of(ask, &last.name).label);
        self.cx
            .can(Action::CompareMetrics)
            .then(|| (Link { text, href: question.address() }, compared))
    }
}

/// Renders the blocks that the reader may see, with their warnings.
pub(super) fn render(answers: &Answers<'_>, done: &[Done], place: Place) -> Result<String> {
    let painter = Painter { answers, cx: answers.cx, calendar: &answers.calendar, place };
    let mut sections = Vec::<Section>::new();
    let mut withheld = 0;
    for done in done {
        if matches!(done.outcome, Outcome::Withheld) {
            withheld += 1;
            continue;
        }
        let card = painter.card(done);
        match sections.last_mut().filter(|last| last.has_figures == card.is_figure) {
            Some(last) => last.cards.push(card),
            None => sections.push(Section { has_figures: card.is_figure, cards: vec![card] }),
        }
    }
    let opening =
        sections.first().is_some_and(|first| first.has_figures).then(|| sections.remove(0));
    let caveats = Caveats::of(answers, done)?;
    Ok(Board { opening, caveats, sections, withheld }.render()?)
}
