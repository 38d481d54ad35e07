//! Reads what a watch is about: a saved question, all figures of a report, or one of them.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_catalog::records::{Bookmark, NameMove, Watch};
use lakewright_metrics::report::{Report, Saved, Show};
use lakewright_proto::{Error, boxed, invalid};
use lakewright_query::QuerySession;
use lakewright_reports::task::{Done, Task};

use super::figures::Figures;
use super::messages::{Crossing, report_digest};
use crate::answers::Answers;
use crate::saved_names;
use crate::tenancy::reports;

/// The current figures of a watch.
pub(super) enum Reading {
    /// Those of a question, a query or one block.
    One(Box<Figures>),
    /// A report's title, and the title and figure of each block.
    Report(String, Vec<(String, Option<Figures>)>),
}

/// Answers the blocks of a report that are figures, or the one with this title.
#[boxed]
async fn run(
    answers: &Answers,
    report: &Report,
    renames: &[NameMove],
    only: Option<&str>,
) -> Result<Vec<Done>, Error> {
    let blocks = report.blocks.iter().enumerate();
    let gaps = blocks.filter_map(|(at, block)| saved_names::gap(at, block, renames)).collect();
    let stored = pb::Report { gaps, ..Default::default() };
    let mut tasks = Task::all(&stored, report, &report.selection());
    tasks.retain(|task| task.block.show == Show::Figure);
    if tasks.is_empty() {
        return Err(invalid("only a report that has a block with `show: figure` can be watched"));
    }
    if let Some(title) = only {
        let titles = Vec::from_iter(tasks.iter().map(|task| task.block.title.clone())).join(", ");
        let at = tasks.iter().position(|task| task.block.title == title);
        let unknown = || invalid(format!("there is no figure {title:?}; available: {titles}"));
        tasks = vec![tasks.swap_remove(at.ok_or_else(unknown)?)];
    }
    let done = answers.run(tasks).await?;
    Done::require_available(&done)?;
    Ok(done)
}

impl Reading {
    /// Reads a saved item. A report fails only if none of its figures is answered.
    #[boxed]
    pub async fn at(answers: &Answers, item: &Bookmark, watch: &Watch) -> Result<Self, Error> {
        let address = item.address.as_str();
        if let Some(problem) = saved_names::problem(address, &item.renames) {
            return Err(invalid(problem));
        }
        let ((report, renames), figure) = match Saved::parse(address)? {
            None => return Ok(Self::One(Box::new(Figures::at(answers, address, watch).await?))),
            Some(Saved::Own(report)) => ((report, item.renames.clone()), None),
            Some(Saved::OfPack(name)) => (reports::watchable(answers, &name)?, None),
            Some(Saved::Figure { report, title }) => {
                (reports::watchable(answers, &report)?, Some(title))
            }
        };
        if watch.is_current {
            return Err(invalid("the figures of a report have the periods that it defines"));
        }
        if figure.is_none() && (watch.above.is_some() || watch.below.is_some()) {
            return Err(invalid(
                "a threshold applies to one figure of a report; choose the figure",
            ));
        }
        let mut blocks = Vec::new();
        let mut error = None;
        for done in run(answers, &report, &renames, figure.as_deref()).await? {
            let figures = Figures::of_block(answers, &report.title, &done, watch);
            if figure.is_some() {
                return Ok(Self::One(Box::new(figures?)));
            }
            error = error.or_else(|| figures.as_ref().err().cloned());
            blocks.push((done.task.block.title, figures.ok()));
        }
        match error.filter(|_| blocks.iter().all(|(_, figures)| figures.is_none())) {
            Some(error) => Err(error),
            None => Ok(Self::Report(report.title.clone(), blocks)),
        }
    }

    /// Returns the figures that are beyond a threshold. A whole report has none.
    pub fn crossing(&self, watch: &Watch) -> Option<Crossing> {
        match self {
            Self::One(figures) => Some(figures.crossing(watch)),
            Self::Report(..) => None,
        }
    }

    /// Returns the weekly message.
    #[boxed]
    pub async fn digest(&self, answers: &Answers, watch: &Watch) -> Result<String, Error> {
        match self {
            Self::One(figures) => figures.digest(answers, watch).await,
            Self::Report(title, blocks) => report_digest(answers, title, blocks, watch).await,
        }
    }

    /// Returns the tables from which the figures were computed.
    #[boxed]
    pub async fn tables(&self, session: &QuerySession) -> Result<BTreeSet<String>, Error> {
        let all: Vec<&Figures> = match self {
            Self::One(figures) => vec![figures.as_ref()],
            Self::Report(_, blocks) => blocks.iter().filter_map(|block| block.1.as_ref()).collect(),
        };
        let mut tables = BTreeSet::new();
        for figures in all {
            tables.extend(session.relations_of(&figures.sql).await?);
        }
        Ok(tables)
    }
}
