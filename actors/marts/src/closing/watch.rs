//! Schedules the checks of a tenant's closed months.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{CheckedMonths, PackPins};
use lakewright_catalog::records::{Alert, CheckedModel, CheckedMonth, Closing};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, TableId, TenantId};
use lakewright_query::QueryEngine;

use super::check::{Check, Outcome};
use super::{HOUR, SECOND, figures, newest, pause_after};

/// The time after which a turn starts no further month, so that other tenants get theirs.
const TURN: i64 = 5 * SECOND;
/// How long a check waits for marts before it computes them from Silver.
const PATIENCE: i64 = 10 * SECOND;

/// The scheduling state of one tenant. After a restart, it continues from the catalog's records.
#[derive(Default)]
pub struct Watch {
    /// The end of the pause after the last turn.
    resume_at: i64,
    months: BTreeMap<String, Month>,
    /// The months that the current round has yet to visit.
    waiting: BTreeSet<String>,
    /// Whether a failure has been reported since the last turn that left none.
    has_alerted: bool,
}

/// The progress of one month, which is ahead of its record while a model waits or fails.
#[derive(Default)]
struct Month {
    checked: CheckedMonth,
    failed: BTreeSet<String>,
    /// When a model began to wait for its marts.
    waiting_since: Option<i64>,
}

impl Month {
    /// Returns the models whose figures may have changed.
    fn due(&self, closing: &Closing, versions: &HashMap<TableId, u64>, now: i64) -> Vec<String> {
        let is_valid = |last: &CheckedModel| {
            let is_old = |version: &u64| *version <= last.version;
            // A metric can depend on the time.
            (0..HOUR).contains(&(now - last.at))
                && match &last.tables {
                    Some(tables) => tables.iter().all(|id| versions.get(id).is_some_and(is_old)),
                    None => versions.values().all(is_old),
                }
        };
        let models = figures::by_model(closing.figures.keys()).into_keys();
        models.filter(|model| !self.checked.models.get(model).is_some_and(is_valid)).collect()
    }
}

/// A month with the models to check.
struct Due {
    closing: Closing,
    models: Vec<String>,
}

impl Watch {
    /// Checks the months that are due. Returns the time of the next call, if one is needed.
    pub async fn check(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        tenant: TenantId,
        clock: fn() -> i64,
    ) -> Option<i64> {
        let begun = clock();
        if begun < self.resume_at {
            return Some(self.resume_at);
        }
        let due = self.due(&services.catalog.view(), tenant, begun);
        let mut due = match due {
            Ok(due) => due,
            Err(e) => {
                tracing::warn!(error = %e, "cannot read the closed months; will retry");
                return Some(begun + HOUR);
            }
        };
        if due.is_empty() {
            let models = self.months.values().flat_map(|month| month.checked.models.values());
            return models.map(|model| model.at + HOUR).min();
        }
        let mut complete = Vec::new();
        while clock() - begun < TURN {
            let Some(name) = self.waiting.pop_last() else { break };
            let Some(due) = due.remove(&name) else { continue };
            let checked = Box::pin(self.check_month(services, engine, &due, begun)).await;
            complete.extend(checked.map(|checked| (name, checked)));
        }
        self.has_alerted &= self.months.values().any(|month| !month.failed.is_empty());
        if let Err(e) = record(services, tenant, complete).await {
            tracing::warn!(error = %e, "cannot record the checks of closed months");
        }
        self.resume_at = pause_after(begun, clock());
        Some(self.resume_at)
    }

    /// Returns the months that are due, and starts a round if the last one has ended.
    fn due(
        &mut self,
        view: &View<'_>,
        tenant: TenantId,
        now: i64,
    ) -> Result<BTreeMap<String, Due>, Error> {
        let closings = newest(view, tenant)?;
        let mut due = BTreeMap::new();
        self.months.retain(|name, month| {
            closings.get(name).is_some_and(|closing| closing.known_at == month.checked.known_at)
        });
        if closings.is_empty() {
            return Ok(due);
        }
        let tables = view.tables(tenant)?.into_iter().filter(|t| t.layer != Layer::Bronze);
        let versions: HashMap<TableId, u64> = tables.map(|t| (t.id, t.version)).collect();
        let pins = view.scan::<PackPins>(&tenant)?.into_iter();
        let packs: BTreeMap<String, String> = pins.map(|((_, name), hash)| (name, hash)).collect();
        for (name, closing) in closings {
            let month = self.months.entry(name.clone()).or_default();
            if month.checked.known_at != closing.known_at {
                month.checked =
                    view.get::<CheckedMonths>(&(tenant, name.clone()))?.unwrap_or_default();
            }
            if month.checked.known_at != closing.known_at || month.checked.packs != packs {
                let known_at = closing.known_at;
                let packs = packs.clone();
                month.checked = CheckedMonth { known_at, packs, ..CheckedMonth::default() };
            }
            let models = month.due(&closing, &versions, now);
            if !models.is_empty() {
                due.insert(name, Due { closing, models });
            }
        }
        self.waiting.retain(|name| due.contains_key(name));
        if self.waiting.is_empty() {
            self.waiting = due.keys().cloned().collect();
        }
        Ok(due)
    }

    /// Returns the month's new record, unless a model waits or has failed.
    async fn check_month(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        Due { closing, models }: &Due,
        now: i64,
    ) -> Option<CheckedMonth> {
        let month = self.months.get_mut(&closing.month)?;
        let may_wait = now - month.waiting_since.unwrap_or(now) < PATIENCE;
        let check = Check { services, engine, closing, last: &month.checked, now, may_wait };
        let mut is_waiting = false;
        let mut failure = None;
        for (model, outcome) in check.run(models).await {
            let checked = match outcome {
                Outcome::Waiting => {
                    is_waiting = true;
                    continue;
                }
                Outcome::Checked(checked) => {
                    month.failed.remove(&model);
                    checked
                }
                Outcome::Failed(attempt, e) => {
                    month.failed.insert(model.clone());
                    failure = Some(e);
                    attempt
                }
            };
            month.checked.models.insert(model, checked);
        }
        month.waiting_since = is_waiting.then(|| month.waiting_since.unwrap_or(now));
        let is_complete = !is_waiting && month.failed.is_empty();
        let record = is_complete.then(|| CheckedMonth { at: now, ..month.checked.clone() });
        if let Some(e) = failure {
            self.report(services, closing, &e).await;
        }
        record
    }

    async fn report(&mut self, services: &Services, closing: &Closing, e: &Error) {
        let Closing { tenant, month, .. } = closing;
        tracing::warn!(month, error = e.redacted(), "cannot check a closed month; will retry");
        if !self.has_alerted {
            let message = format!(
                "closed month {month} could not be checked: {}; retrying when its inputs change, \
                 and at least hourly",
                e.message
            );
            let alert =
                Command::RaiseAlert(Alert::new(*tenant, "metric_check_failed", month, message));
            self.has_alerted = services.catalog.propose("node", alert).await.is_ok();
        }
    }
}

async fn record(
    services: &Services,
    tenant: TenantId,
    months: Vec<(String, CheckedMonth)>,
) -> Result<(), Error> {
    if !months.is_empty() {
        services.catalog.propose("node", Command::NoteCheckedMonths(tenant, months)).await?;
    }
    Ok(())
}
