//! Requests the answers and the workbook of a page from the admin API.

use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse as _;
use futures::future::BoxFuture;
use futures::{FutureExt as _, StreamExt as _, stream};
use lakewright_api::admin as pb;
use lakewright_metrics::Calendar;
use lakewright_metrics::report::Link;
use lakewright_proto::Action;
use lakewright_reports::task::{Done, Outcome};
use lakewright_reports::wire::ReportAnswer;
use lakewright_reports::workbook::XLSX;

use crate::analysis::ask::lists_customers;
use crate::analysis::catalog;
use crate::analysis::customer::offer;
use crate::analysis::result::passport::Passport;
use crate::web::{Context, Response, Result};

/// The queries for a page's controls that run at once.
const CONCURRENT_QUERIES: usize = 4;

/// What all blocks of a page share.
pub(super) struct Answers<'a> {
    pub cx: &'a Context,
    pub calendar: Calendar,
    tables: Vec<pb::Table>,
}

impl<'a> Answers<'a> {
    /// Answers the blocks of a page, and makes it follow the tables that they read or await.
    pub async fn fetch(
        cx: &'a Context,
        request: pb::AnswerReportRequest,
    ) -> Result<(Self, Vec<Done>)> {
        cx.flight()?;
        let request = pb::AnswerReportRequest { tenant: cx.tenant(), details: true, ..request };
        let mut admin = cx.admin();
        let (response, gold, silver) = futures::join!(
            admin.answer_report(request).boxed(),
            catalog::tables(cx, pb::Layer::Gold).boxed(),
            catalog::tables(cx, pb::Layer::Silver).boxed(),
        );
        let ReportAnswer { calendar, version, done, .. } =
            ReportAnswer::decode(response?.into_inner())?;
        for block in &done {
            match &block.outcome {
                Outcome::Answered(answer) => {
                    Passport::parse(answer.result.passport.json.as_bytes())?.read_by(cx);
                }
                Outcome::Waiting(table) => cx.session.reads.add(version, table.clone()),
                _ => {}
            }
        }
        let tables = Vec::from_iter(gold?.into_iter().chain(silver?));
        Ok((Self { cx, calendar, tables }, done))
    }

    /// Runs a few jobs at a time, and returns their results in order.
    pub async fn together<T: Send>(&self, jobs: Vec<BoxFuture<'_, Result<T>>>) -> Vec<Result<T>> {
        stream::iter(jobs).buffered(CONCURRENT_QUERIES).collect::<Vec<_>>().boxed().await
    }

    /// Returns whether the reader can open the pages to which a kind of link leads.
    pub fn can_open(&self, link: Link) -> bool {
        match link {
            Link::Customer => {
                self.cx.can(Action::QueryData) || self.tables.iter().any(lists_customers)
            }
            Link::Invoice => {
                let invoices = crate::analysis::customer::invoice::TABLE;
                self.tables.iter().any(|table| catalog::qualified(table) == invoices)
            }
            Link::Offer => {
                self.tables.iter().any(|table| catalog::qualified(table) == offer::TABLE)
            }
            _ => true,
        }
    }
}

/// Sends the workbook of a page.
pub(super) async fn download(cx: &Context, request: pb::ExportReportRequest) -> Result<Response> {
    cx.flight()?;
    let request = pb::ExportReportRequest { tenant: cx.tenant(), ..request };
    let workbook = cx.admin().export_report(request).await?.into_inner();
    let disposition = format!("attachment; filename=\"{}\"", workbook.file_name);
    let headers = [(CONTENT_TYPE, XLSX.to_owned()), (CONTENT_DISPOSITION, disposition)];
    Ok((headers, workbook.content).into_response())
}
