//! Compares the metrics of both versions, in total and for closed months.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Closings;
use lakewright_proto::Error;
use lakewright_query::QuerySession;

use super::Job;
use crate::closing::figures;
use crate::why::{Figure, Plans};

/// The newest closed months that are compared.
const MONTHS: usize = 12;

/// A figure that differs between the versions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MetricDiff {
    /// `MODEL.METRIC`.
    pub metric: String,
    /// A closed month, or empty for the total.
    pub month: String,
    /// The value under the pinned version.
    pub before: Option<String>,
    /// The value under the new version.
    pub after: Option<String>,
    /// The error under the new version, or empty on success.
    pub failed: String,
}

impl Job<'_> {
    /// Without `has_other_rows`, only a changed definition can change a figure.
    pub(super) async fn metrics(
        &self,
        before: &QuerySession,
        after: &QuerySession,
        has_other_rows: bool,
    ) -> Result<Vec<MetricDiff>, Error> {
        let catalog = &self.services.catalog;
        let tenant = self.ask.proposal.tenant;
        let old = before.definitions()?;
        let new = after.definitions()?;
        if old == new && !has_other_rows {
            return Ok(Vec::new());
        }
        let closings = catalog.view().scan::<Closings>(&tenant)?;
        let mut wanted: BTreeMap<String, BTreeSet<String>> =
            closings.into_iter().map(|(_, c)| (c.month, c.figures.into_keys().collect())).collect();
        while wanted.len() > MONTHS {
            wanted.pop_first();
        }
        for (model, metric) in old.metrics().chain(new.metrics()) {
            wanted
                .entry(String::new())
                .or_default()
                .insert(format!("{}.{}", model.name, metric.name));
        }
        let plans = Plans::default();
        let mut out = Vec::new();
        for (month, names) in wanted {
            let mut was = compute(&plans, before, &names, &month).await?;
            let mut is = compute(&plans, after, &names, &month).await?;
            for metric in names {
                let before = was.remove(&metric).and_then(Result::ok).unwrap_or_default().value;
                let (after, failed) = match is.remove(&metric).transpose() {
                    Ok(figure) => (figure.unwrap_or_default(), String::new()),
                    Err(why) => (Figure::default(), why),
                };
                if !failed.is_empty() || !after.equals(before.as_deref()) {
                    out.push(MetricDiff {
                        metric,
                        month: month.clone(),
                        before,
                        after: after.value,
                        failed,
                    });
                }
            }
        }
        Ok(out)
    }
}

/// Returns the figure or the error of each metric that the session defines.
async fn compute(
    plans: &Plans,
    session: &QuerySession,
    names: &BTreeSet<String>,
    month: &str,
) -> Result<BTreeMap<String, Result<Figure, String>>, Error> {
    let definitions = session.definitions()?;
    let mut all = BTreeMap::new();
    let models = figures::by_model(names.iter().filter(|name| definitions.metric(name).is_ok()));
    for (model, metrics) in models {
        match figures::compute(plans, session, &model, &metrics, month).await {
            Ok(computed) => {
                all.extend(computed.into_iter().map(|(name, figure)| (name, Ok(figure))))
            }
            Err(e) => {
                all.extend(metrics.iter().map(|m| (format!("{model}.{m}"), Err(e.message.clone()))))
            }
        }
    }
    Ok(all)
}
