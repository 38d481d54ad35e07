//! Warns a SQL client that a metric omits rows, as it does for lack of an exchange rate.
//!
//! Notices precede the result, so a separate query looks for such rows. It ignores the client's
//! conditions, and its answer therefore serves all queries at one catalog version.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use futures::TryStreamExt as _;
use lakewright_metrics::{Aggregate, Formula, Metric, Model, MISSING, SCHEMA};
use lakewright_proto::{boxed, quote, Error, TenantId};
use lakewright_storage::cache::Cache;

use crate::planning::planned::Planned;
use crate::planning::planner::Planner;

/// The memory for cached answers, and the estimate for one with its key.
const CACHE_BYTES: u64 = 4 << 20;
const ANSWER_BYTES: usize = 1024;

static ANSWERS: LazyLock<Cache<Key, bool>> = LazyLock::new(|| Cache::new(CACHE_BYTES));

/// Most metrics of a model count the same rows, and so share an answer.
#[derive(PartialEq, Eq, Hash)]
struct Key {
    tenant: TenantId,
    version: u64,
    model: String,
    missing: Formula,
    grain: Option<&'static str>,
}

/// A metric that a query reads without its count of omitted rows.
#[derive(Clone, Debug)]
pub(crate) struct Uncounted {
    model: String,
    metric: String,
    missing: Formula,
    /// The periods to examine, because the total of a balance or window covers only the last.
    grain: Option<&'static str>,
    /// Whether it is read at an earlier instant, which is too expensive to compute twice.
    is_past: bool,
}

impl Uncounted {
    /// Returns `None` for a metric that only skips nulls, like any SQL aggregate.
    pub(super) fn new(model: &Model, metric: &Metric, is_past: bool) -> Option<Self> {
        let parts = metric.missing.parts();
        let has_counter = parts.iter().any(|part| part.aggregate == Aggregate::Sum);
        let has_amounts = model.unconverted.is_some()
            && metric.formula.parts().iter().any(|part| part.aggregate != Aggregate::Count);
        let is_timed = parts.iter().any(|part| !part.timing.is_plain());
        let mut grains = model.grains.iter().map(|grain| -> &'static str { grain.name() });
        let grain = grains.find(|name| is_timed && metric.allows(name));
        (has_counter || has_amounts).then(|| Self {
            model: model.name.clone(),
            metric: metric.name.clone(),
            missing: metric.missing.clone(),
            grain,
            is_past,
        })
    }

    fn count_sql(&self) -> String {
        format!("MEASURE({})", quote::identifier(&format!("{}{MISSING}", self.metric)))
    }

    async fn omits_rows(&self, planner: &Planner) -> Result<bool, Error> {
        // A viewer's answer must not depend on hidden rows.
        let key = planner.scope.access.rights.is_none().then(|| Key {
            tenant: planner.scope.tenant,
            version: planner.scope.version,
            model: self.model.clone(),
            missing: self.missing.clone(),
            grain: self.grain,
        });
        if let Some(known) = key.as_ref().and_then(|key| ANSWERS.get(key)) {
            return Ok(known);
        }
        let (model, count) = (quote::identifier(&self.model), self.count_sql());
        let groups = self.grain.map(|grain| format!("GROUP BY {grain}")).unwrap_or_default();
        let sql = format!("SELECT {count} FROM {SCHEMA}.{model} {groups} HAVING {count} > 0");
        let mut rows = planner.run(planner.plan(&sql).await?).await?;
        let mut has_rows = false;
        while let Some(batch) = rows.try_next().await? {
            has_rows |= batch.num_rows() > 0;
        }
        if let Some(key) = key {
            ANSWERS.put(key, has_rows, ANSWER_BYTES);
        }
        Ok(has_rows)
    }
}

/// Returns a notice for each metric that a query reads, unless it is known to omit no rows.
#[boxed]
pub(crate) async fn omission_notices(planner: &Planner, planned: &Planned) -> BTreeSet<String> {
    let mut notices = BTreeSet::new();
    for read in &planned.uncounted {
        if read.is_past || read.omits_rows(planner).await.unwrap_or(true) {
            let metric = &read.metric;
            notices.insert(format!(
                "{metric} may be incomplete, because it skips rows that lack a value or an \
                 exchange rate; also select MEASURE({metric}{MISSING}) to count them"
            ));
        }
    }
    notices
}
