//! Answers questions and blocks with one reader's rights.

mod block;
mod budget;
mod omissions;
mod question;

use std::sync::Arc;
use std::time::Duration;

use lakewright_metrics::Calendar;
use lakewright_metrics::question::{Bound, Question};
use lakewright_proto::{Error, boxed};

pub use self::question::Answering;
use crate::closed::ClosedMonths;
use crate::reader::Reader;
use crate::rows::Rows;

/// The time for all queries of a page.
const PAGE_TIME: Duration = Duration::from_secs(100);
/// The time for all queries of a report's rows.
const DOWNLOAD_TIME: Duration = Duration::from_secs(540);

/// The bytes of the rows that one query holds in memory.
const MAX_BYTES: usize = 16 << 20;

/// What the answers are for, which decides the queries that are run beside the main one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Only the rows and their notes.
    Rows,
    /// Also trends, whether bars add up, and the customers whose rows are omitted.
    Page,
    /// A page that leaves out blocks without data, and so need not run them.
    Headlines,
    /// Also the periods of each figure with their omissions.
    Download,
}

impl Purpose {
    /// Returns the time for all blocks of a report.
    fn time(self) -> Duration {
        if self == Self::Rows { DOWNLOAD_TIME } else { PAGE_TIME }
    }
}

/// What the queries of one request share.
#[derive(Clone)]
pub struct Runner {
    /// The tenant's calendar.
    pub calendar: Calendar,
    /// The closed months, with the figures of the request's metrics.
    pub closed: ClosedMonths,
    reader: Arc<dyn Reader>,
    purpose: Purpose,
}

/// Binds a question to the model of its first metric.
pub fn bind(reader: &dyn Reader, question: Question) -> Result<Bound, Error> {
    let outline = reader.model(question.first_metric()?)?.outline;
    if let Some(unknown) = question.metrics.iter().find(|name| outline.metric(name).is_none()) {
        // Its error suggests the names of all models.
        reader.model(unknown)?;
    }
    question.bind(outline)
}

impl Runner {
    /// Prepares for questions about these metrics, which may be qualified.
    #[boxed]
    pub async fn new(
        reader: Arc<dyn Reader>,
        purpose: Purpose,
        metrics: Vec<String>,
    ) -> Result<Self, Error> {
        let bare = |name: &String| name.rsplit('.').next().unwrap_or_default().to_owned();
        let mut names = Vec::from_iter(metrics.iter().map(bare));
        names.sort();
        names.dedup();
        let closed = ClosedMonths::new(reader.closings(names).await?);
        Ok(Self { calendar: reader.calendar()?, closed, reader, purpose })
    }

    async fn select(&self, sql: &str, max_rows: usize) -> Result<Rows, Error> {
        self.reader.query(sql, None).await?.fetch(max_rows, MAX_BYTES).await
    }
}
