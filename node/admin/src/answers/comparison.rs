//! Compares two periods, with the totals that reports show for closed months.

use lakewright_catalog::records::Privilege;
use lakewright_marts::compare::{Comparison, compare};
use lakewright_metrics::question::Question;
use lakewright_proto::{Error, boxed, invalid};
use lakewright_reports::runner::{Purpose, bind};

use super::Answers;

/// A comparison, and what the closings mean for it.
pub(crate) struct Compared {
    pub comparison: Comparison,
    /// Sentences without their full stops.
    pub closing_notices: Vec<String>,
}

impl Answers {
    /// Answers a question that has a comparison, with at most `limit` contributors.
    #[boxed]
    pub(crate) async fn compare(
        &self,
        question: &Question,
        limit: usize,
    ) -> Result<Compared, Error> {
        self.session().require_for_metric(Privilege::Compare, question.first_metric()?)?;
        let mut comparison = compare(self.session(), question, limit).await?;
        let ask = bind(self.reader(), question.clone())?;
        let closed = self.runner(Purpose::Rows, ask.question.metrics.clone()).await?.closed;
        let mut closing_notices = Vec::new();
        let mut has_closed_total = false;
        for (side, period) in comparison.period_names.clone().iter().enumerate() {
            let (total, notices) = closed.total(&ask, period, comparison.values[side].clone())?;
            closing_notices.extend(notices);
            if total == comparison.values[side] {
                continue;
            }
            // A sum of no rows counts as zero, but any other null is unknown.
            if total.is_none() && ask.metrics[0].aggregate != "sum" {
                let metric = &comparison.metric;
                return Err(invalid(format!(
                    "{metric} had no value when {period} was closed, so it has no change to explain"
                )));
            }
            comparison.replace_total(side, total)?;
            has_closed_total = true;
        }
        closing_notices.dedup();
        if has_closed_total {
            let notice = "Groups have current values, so changes after a closing are unattributed";
            closing_notices.push(notice.to_owned());
        }
        Ok(Compared { comparison, closing_notices })
    }
}
