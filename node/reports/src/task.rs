//! A block that is to be answered, and what became of it.

use lakewright_api::admin as pb;
use lakewright_metrics::report::{Block, Report, Selection};
use lakewright_proto::{Error, ErrorCode};

use crate::answer::Answer;

/// What is shown for [`Outcome::Masked`].
pub const MASKED: &str = "Hidden, because it needs a column that is masked for you";

/// A block to run.
#[derive(Clone)]
pub struct Task {
    /// The definition.
    pub block: Block,
    /// The reader's period and filters.
    pub selection: Selection,
    /// The ID of its report.
    pub report: String,
    /// Why it cannot be asked, if that is known beforehand.
    pub gap: Option<pb::ReportGap>,
    /// Whether the reader wrote it, and so must see its mistakes.
    pub(crate) is_editable: bool,
    /// Whether it or its report names a source to connect.
    pub(crate) has_needs: bool,
}

impl Task {
    /// Returns a task for each block of a report.
    pub fn all(stored: &pb::Report, report: &Report, selection: &Selection) -> Vec<Self> {
        let task = |(at, block): (u32, &Block)| Self {
            block: block.clone(),
            selection: selection.clone(),
            report: stored.id.clone(),
            gap: stored.gaps.iter().find(|gap| gap.block == at).cloned(),
            is_editable: stored.editable,
            has_needs: !block.needs.is_empty() || !report.needs.is_empty(),
        };
        (0..).zip(&report.blocks).map(task).collect()
    }

    /// Returns the model that the block names.
    pub fn model(&self) -> Option<&str> {
        Some(self.block.metrics.first()?.rsplit_once('.')?.0)
    }
}

/// What a reader gets for a block.
pub enum Outcome {
    /// Its rows and notes.
    Answered(Box<Answer>),
    /// The reader may not see it.
    Withheld,
    /// The reader may see it, but not a column from which it is computed.
    Masked,
    /// This table has not been filled yet.
    Waiting(String),
    /// The tenant's packs cannot answer it.
    Gap(pb::ReportGap),
    /// Its query failed.
    Failed(Error),
}

/// A task and its outcome.
pub struct Done {
    /// What was asked.
    pub task: Task,
    /// What came of it.
    pub outcome: Outcome,
    /// The error of its query, whichever outcome that led to.
    pub cause: Option<Error>,
    /// Whether a blank block has data outside the selection, so that its `needs` are met.
    pub has_source: bool,
}

impl Done {
    /// Returns the answer, if there is one.
    pub fn answer(&self) -> Option<&Answer> {
        match &self.outcome {
            Outcome::Answered(answer) => Some(answer),
            _ => None,
        }
    }

    /// Returns whether it has values, or a failure to report.
    pub fn has_content(&self) -> bool {
        matches!(self.outcome, Outcome::Failed(_))
            || self.answer().is_some_and(|answer| !answer.is_blank(&self.task.block))
    }

    /// Returns the formatted value of a block that has one row, or the parts of an unknown total.
    pub fn figure(&self) -> Option<String> {
        let answer = self.answer()?;
        let [row] = answer.result.rows.as_slice() else { return None };
        let column = answer.first_value().ok()?;
        answer.parts(column, row).or_else(|| Some(column.show(Some(row[column.at].as_deref()?))))
    }

    /// Fails if a block met an error that a retry can avoid.
    pub fn require_available(all: &[Self]) -> Result<(), Error> {
        let mut causes = all.iter().filter_map(|done| done.cause.as_ref());
        causes.find(|e| e.code == ErrorCode::Unavailable).cloned().map_or(Ok(()), Err)
    }
}
