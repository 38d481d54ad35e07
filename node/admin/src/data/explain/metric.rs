//! Explains a metric's value for one group.

use futures::TryStreamExt as _;
use lakewright_api::admin as pb;
use lakewright_marts::omissions::omissions;
use lakewright_metrics::question::Question;
use lakewright_metrics::{Aggregate, Formula, MISSING};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_query::QuerySession;

use super::sources::AMOUNT;
use super::{ExplainHandler, cell, json, one_batch, text};
use crate::access::not_found;

impl ExplainHandler {
    pub(super) async fn explain_metric(
        &self,
        reader: &QuerySession,
        model: &str,
        r: &pb::ExplainRequest,
    ) -> Result<pb::ExplainResponse, Error> {
        let question = question(model, r)?.with_key(&r.key);
        let Some(question) = question.filter(|_| !r.column.is_empty() && r.date.is_empty()) else {
            let message = format!(
                "use `lakewright explain cell metrics.{model} METRIC [DIMENSION=VALUE]...`, without --date"
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        };
        // The trace ignores a viewer's restrictions, which the subqueries of a condition must not.
        let session = match (question.conditions.is_empty(), reader.rights().is_some()) {
            (true, _) => self.base.engine().session(reader.tenant(), None)?,
            (false, false) => reader.clone(),
            (false, true) => {
                let message = "a viewer can trace with filters, but not with SQL conditions";
                return Err(Error::new(ErrorCode::PermissionDenied, message));
            }
        };
        let definitions = session.definitions_for(model)?;
        let ask = question.bind_to(&definitions)?;
        let metric_cell = session.metric_cell(&ask, &r.column).await?;
        let mut caveats = session.passport(&metric_cell.value).await?.notices;
        caveats.extend(Box::pin(omissions(&session, &ask)).await?);
        let row = one_batch(session.run(metric_cell.value).await?.try_collect().await?)?;
        if row.num_rows() == 0 {
            return Err(not_found(format_args!(
                "a group of metrics.{model} with {}",
                r.key.join(" ")
            )));
        }
        let is_sum = definitions.metric(&format!("{model}.{}", r.column)).is_ok_and(|(_, metric)| {
            matches!(&metric.formula, Formula::Part(p) if p.aggregate == Aggregate::Sum && !p.distinct)
        });
        let total = cell(&row, &r.column)?.trim_matches('"').parse().ok().filter(|_| is_sum);
        let rows = self
            .rows_and_sources(&session, metric_cell.rows, (AMOUNT, total), r.limit as usize)
            .await?;
        Ok(pb::ExplainResponse {
            table: r.table.clone(),
            row_json: text(json(&row)?.first())?,
            column: r.column.clone(),
            value_json: cell(&row, &r.column)?,
            made_by: metric_cell.definition,
            question: ask.words(),
            caveats,
            ..rows
        })
    }
}

/// Returns the request's question about its column.
fn question(model: &str, r: &pb::ExplainRequest) -> Result<Question, Error> {
    let question = if r.question.is_empty() {
        Some(Question::default())
    } else {
        Question::parse(&r.question)
    };
    let question =
        question.filter(|question| question.comparison.is_none() && question.known_at.len() < 2);
    let question =
        question.ok_or_else(|| invalid("a trace needs a question about one period and instant"))?;
    let metrics = vec![format!("{model}.{}", r.column.trim_end_matches(MISSING))];
    Ok(Question { metrics, by: Vec::new(), ..question })
}
