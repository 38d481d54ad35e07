//! Compares a closing with the current figures, which are read from the stored marts.

use std::collections::BTreeMap;
use std::time::Duration;

use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{CheckedModel, CheckedMonth, Closing};
use lakewright_metrics::Definitions;
use lakewright_proto::{Error, Layer, TableId};
use lakewright_query::marts::stored_table;
use lakewright_query::{Passport, QueryEngine, QuerySession};

use super::figures;
use super::report::{closed_value, report};
use crate::why::{Figure, Period, Plans};

/// An explanation computes marts again from their Silver rows. Beyond this many, it follows the alert.
const EXPLAIN_FIRST_ROWS: u64 = 50_000;
/// The build of a mart with a longer debounce comes too late to start a check.
const MAX_DEBOUNCE: Duration = Duration::from_secs(60);

/// The result of checking one model.
pub(super) enum Outcome {
    Checked(CheckedModel),
    /// Its figures may differ, but its marts are about to be built.
    Waiting,
    Failed(CheckedModel, Error),
}

/// One check of a month.
pub(super) struct Check<'a> {
    pub services: &'a Services,
    pub engine: &'a QueryEngine,
    pub closing: &'a Closing,
    pub last: &'a CheckedMonth,
    pub now: i64,
    /// Whether a model may wait for marts that are not current.
    pub may_wait: bool,
}

/// What the models of a check share.
struct Progress {
    session: QuerySession,
    plans: Plans,
    /// Computes the marts that are not current. It is opened for the first difference.
    exact: Option<QuerySession>,
    changed: Vec<(String, Figure)>,
    /// The most rows behind a changed figure.
    rows: u64,
}

impl Check<'_> {
    /// Records the figures of these models that changed since the last check. A model that fails
    /// does not prevent the others from being checked.
    pub async fn run(&self, models: &[String]) -> Vec<(String, Outcome)> {
        let version = self.engine.version().unwrap_or_default();
        let attempt = CheckedModel { at: self.now, version, tables: None };
        let failed = |e: &Error| Outcome::Failed(attempt.clone(), e.clone());
        match Box::pin(self.try_run(models, &attempt)).await {
            Ok(outcomes) => outcomes,
            Err(e) => models.iter().map(|model| (model.clone(), failed(&e))).collect(),
        }
    }

    async fn try_run(
        &self,
        models: &[String],
        attempt: &CheckedModel,
    ) -> Result<Vec<(String, Outcome)>, Error> {
        let catalog = &self.services.catalog;
        let closing = self.closing;
        let definitions = lakewright_metrics::for_tenant(&catalog.view(), closing.tenant)?;
        let session = self.engine.session(closing.tenant, None)?;
        let mut progress = Progress {
            session,
            plans: Plans::default(),
            exact: None,
            changed: Vec::new(),
            rows: 0,
        };
        let mut metrics = figures::by_model(closing.figures.keys());
        let mut outcomes = Vec::new();
        for model in models {
            let metrics = metrics.remove(model).unwrap_or_default();
            let outcome = self.model(&mut progress, &definitions, model, metrics, attempt);
            let outcome = Box::pin(outcome).await;
            outcomes.push((
                model.clone(),
                outcome.unwrap_or_else(|e| Outcome::Failed(attempt.clone(), e)),
            ));
        }
        let Progress { session, mut changed, rows, .. } = progress;
        changed.retain(|(name, figure)| !figure.equals(self.last_value(name)));
        if !changed.is_empty() {
            let period = match rows > EXPLAIN_FIRST_ROWS {
                true => None,
                false => {
                    let since = closing.known_at;
                    let until = session.present()?;
                    Some(Period::open(self.services, &session, since, until).await?)
                }
            };
            let check = Box::pin(report(period.as_ref(), &definitions, closing, changed)).await;
            catalog.propose("node", Command::NoteClosingCheck(check)).await?;
        }
        Ok(outcomes)
    }

    async fn model(
        &self,
        progress: &mut Progress,
        definitions: &Definitions,
        model: &str,
        metrics: Vec<String>,
        attempt: &CheckedModel,
    ) -> Result<Outcome, Error> {
        let name = |metric: &String| format!("{model}.{metric}");
        let (metrics, removed): (Vec<String>, Vec<String>) =
            metrics.into_iter().partition(|metric| definitions.metric(&name(metric)).is_ok());
        progress.changed.extend(removed.iter().map(|metric| (name(metric), Figure::default())));
        let mut checked = attempt.clone();
        if metrics.is_empty() {
            return Ok(Outcome::Checked(checked));
        }
        // This fails if a mart has not been built yet.
        if let Ok((stored, passport)) = self.stored(progress, model, &metrics).await {
            if !has_slow_mart(&progress.session, &passport)? {
                checked.tables = self.table_ids(&passport)?;
            }
            if !self.is_stalled(model, &passport)
                && stored.iter().all(|(name, figure)| figure.equals(self.last_value(name)))
            {
                return Ok(Outcome::Checked(checked));
            }
            progress.rows = progress.rows.max(source_rows(&passport));
            if self.is_newer(&progress.session, model, &passport)? {
                progress.changed.extend(stored);
                return Ok(Outcome::Checked(checked));
            }
            if passport.tables.iter().any(|t| t.build.as_ref().is_some_and(|build| build.stale)) {
                if self.may_wait {
                    return Ok(Outcome::Waiting);
                }
                checked.tables = None;
            }
        }
        let exact = match progress.exact.take() {
            Some(exact) => exact,
            None => {
                let session = &progress.session;
                let present = progress.session.present()?;
                super::exact_at(self.services, session, present).await?
            }
        };
        let exact = progress.exact.insert(exact);
        let month = &self.closing.month;
        progress
            .changed
            .extend(figures::compute(&progress.plans, exact, model, &metrics, month).await?);
        Ok(Outcome::Checked(checked))
    }

    async fn stored(
        &self,
        Progress { session, plans, .. }: &Progress,
        model: &str,
        metrics: &[String],
    ) -> Result<(BTreeMap<String, Figure>, Passport), Error> {
        let planned =
            plans.plan(session, &figures::query(model, metrics, &self.closing.month)).await?;
        let passport = session.passport(&planned).await?;
        Ok((figures::fetch(session, planned, model, metrics).await?, passport))
    }

    /// Returns the value of a figure at the last check.
    fn last_value(&self, name: &str) -> Option<&str> {
        let restated = self.closing.restated.get(name);
        restated.map_or(closed_value(self.closing, name), |r| r.value.as_deref())
    }

    /// Returns whether a stale mart has had no build since the last check. Its figures prove nothing.
    fn is_stalled(&self, model: &str, passport: &Passport) -> bool {
        let since = self.last.models.get(model).map_or(self.closing.known_at, |last| last.at);
        let mut builds = passport.tables.iter().filter_map(|table| table.build.as_ref());
        builds.any(|build| build.stale && build.built_at < since)
    }

    /// Returns `None` if a table has no version. The rates change only with the packs.
    fn table_ids(&self, passport: &Passport) -> Result<Option<Vec<TableId>>, Error> {
        let view = self.services.catalog.view();
        let mut ids = Vec::new();
        for read in
            passport.tables.iter().filter(|t| (t.layer, &*t.table) != (Layer::System, "rates"))
        {
            let name = stored_table(read.layer, &read.table);
            match view.table_by_name(self.closing.tenant, read.layer, name)? {
                Some(table) if table.layer != Layer::Bronze => ids.push(table.id),
                _ => return Ok(None),
            }
        }
        Ok(Some(ids).filter(|ids| !ids.is_empty()))
    }

    /// Returns whether the figures come from one mart whose build read the lake after the last check.
    /// They were then true at that build, even if a stream has moved on since.
    fn is_newer(
        &self,
        session: &QuerySession,
        model: &str,
        passport: &Passport,
    ) -> Result<bool, Error> {
        let (Some(last), [read]) = (self.last.models.get(model), &passport.tables[..]) else {
            return Ok(false);
        };
        let Some((_, mart)) = session.mart(read.layer, &read.table)? else { return Ok(false) };
        let view = self.services.catalog.view();
        let table = view.table_by_name(self.closing.tenant, read.layer, &read.table)?;
        let build = crate::last(&view, self.closing.tenant, &mart)?;
        // The catalog must still have the build that the session read.
        Ok(table.is_some_and(|table| table.version <= passport.snapshot)
            && build.is_some_and(|build| build.snapshot >= last.version))
    }
}

/// Returns whether a query reads a mart with a long debounce, directly or through marts.
fn has_slow_mart(session: &QuerySession, passport: &Passport) -> Result<bool, Error> {
    for read in passport.tables.iter().filter(|read| read.layer == Layer::Gold) {
        let through = read.build.iter().flat_map(|build| &build.through);
        let upstream = through.filter_map(|name| name.strip_prefix("gold."));
        for name in upstream.chain([stored_table(read.layer, &read.table)]) {
            let definition = session.mart(Layer::Gold, name)?;
            if definition.is_some_and(|(_, mart)| mart.debounce > MAX_DEBOUNCE) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Returns the rows of the tables that a query reads, directly or through marts.
fn source_rows(passport: &Passport) -> u64 {
    let builds = passport.tables.iter().filter_map(|table| table.build.as_ref());
    passport.tables.iter().chain(builds.flat_map(|build| &build.made_of)).map(|t| t.rows).sum()
}
