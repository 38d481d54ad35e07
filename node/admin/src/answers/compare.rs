//! The RPC that compares a metric between two periods.

use lakewright_api::admin as pb;
use lakewright_marts::compare::Contributor;
use lakewright_metrics::question::{Comparison, Question};
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use serde_json::Value;
use tonic::Request;

use crate::answers::{Answers, Compared, ReportHandler};

const DEFAULT_CONTRIBUTORS: u32 = 10;
const MAX_CONTRIBUTORS: u32 = 1_000;

impl ReportHandler {
    pub(crate) async fn compare_metric(
        &self,
        request: Request<pb::CompareMetricRequest>,
    ) -> Result<pb::MetricComparison, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::CompareMetrics)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        if r.limit > MAX_CONTRIBUTORS {
            return Err(invalid(format!("the limit is at most {MAX_CONTRIBUTORS}")));
        }
        let limit = if r.limit == 0 { DEFAULT_CONTRIBUTORS } else { r.limit } as usize;
        let ask = Question {
            by: r.by,
            conditions: r.filters,
            comparison: Some(Comparison { from: r.from_period, to: r.to_period }),
            ..Question::of([r.metric])
        };
        let answers = Answers::unlogged(self, &caller, self.base.session_of(&caller, None)?)?;
        let work = Box::pin(async move { answers.compare(&ask, limit).await });
        let Compared { comparison, closing_notices } =
            self.base.services().work.clone().of_tenant(tenant, work).await?;
        let [from_condition, to_condition] = comparison.periods;
        let [before, after] = comparison.values.map(Option::unwrap_or_default);
        Ok(pb::MetricComparison {
            metric: comparison.metric,
            from_condition,
            to_condition,
            before,
            after,
            change: comparison.change.to_plain_string(),
            contributors: comparison
                .contributors
                .into_iter()
                .map(|c| contributor(&comparison.by, c))
                .collect(),
            by: comparison.by,
            other_groups: comparison.other_groups,
            other: comparison.other.to_plain_string(),
            unattributed: comparison.unattributed.to_plain_string(),
            notices: [comparison.notices, closing_notices].concat(),
            masked: comparison.masked,
        })
    }
}

fn contributor(by: &[String], group: Contributor) -> pb::MetricContributor {
    let [before, after] = group.values.map(Option::unwrap_or_default);
    let key_json = by.iter().cloned().zip(group.key).collect::<Value>().to_string();
    pb::MetricContributor { key_json, before, after, contribution: group.amount.to_plain_string() }
}
