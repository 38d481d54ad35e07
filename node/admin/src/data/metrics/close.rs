//! RPCs that close, list and reopen months.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{CheckedMonths, Closings};
use lakewright_catalog::records::{Closing, Privilege};
use lakewright_marts::closing::{self, Draft};
use lakewright_marts::make_current;
use lakewright_marts::why::difference;
use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Step, TenantId, invalid};
use lakewright_query::QuerySession;
use lakewright_server::auth::{Action, Principal, authorize};
use tonic::Request;

use super::MetricHandler;
use super::why::plain;
use crate::access::Caller;
use crate::convert::time;
use crate::pages::page;

impl MetricHandler {
    pub(crate) async fn close_month(
        &self,
        request: Request<pb::CloseMonthRequest>,
    ) -> Result<pb::Closing, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::CloseMonths)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        if let Some(created) = self.base.services().catalog.previous_result(&by)? {
            let revisions = self.closings(tenant, &r.month)?.into_iter();
            let stored = revisions.rev().find(|closing| closing.known_at < created.at);
            let stored = stored.ok_or_else(|| not_closed(&r.month))?;
            return Ok(message(granted(&self.base.session_of(&caller, None)?, stored), true));
        }
        let last = self.closings(tenant, &r.month)?.pop();
        let draft = Box::pin(self.next_closing(&caller, &r, last.as_ref())).await?;
        let Draft { closing, digest, rows, command } = draft;
        if !r.digest.is_empty() && r.digest != digest {
            let message = format!(
                "{} was not closed, because its figures or rows have changed since you reviewed them",
                r.month
            );
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        if let Some(command) = command {
            self.base.make(&by, command).await?;
            Box::pin(self.refresh_locked(tenant, &closing.locked)).await;
        }
        let mut answer = pb::Closing { digest, locked_rows: rows, ..message(closing, true) };
        if let Some(last) = last.filter(|_| r.dry_run) {
            answer.figures.iter_mut().for_each(|figure| compare(figure, &last));
        }
        Ok(answer)
    }

    async fn next_closing(
        &self,
        caller: &Caller,
        r: &pb::CloseMonthRequest,
        last: Option<&Closing>,
    ) -> Result<Draft, Error> {
        let principal = &caller.principal;
        let tenant = caller.tenant.id;
        let reader = self.base.session_of(caller, None)?;
        let mut metrics = r.metrics.clone();
        if let Some(last) = last {
            if !r.again {
                let message = format!("month {} is already closed", r.month)
                    .advise("; use {} to store its current figures", [Step::CloseAgain]);
                return Err(Error::new(ErrorCode::AlreadyExists, message));
            }
            self.may_replace(principal, last)?;
            if r.same_metrics {
                metrics = self.metrics_to_keep(granted(&reader, last.clone()))?;
            }
        }
        let request = closing::Request {
            month: r.month.clone(),
            metrics,
            revision: last.map_or(0, |last| last.revision) + 1,
            closed_by: principal.email.clone(),
            is_dry_run: r.dry_run,
        };
        let handler = self.clone();
        let work = Box::pin(async move {
            closing::compute(handler.base.services(), handler.base.engine(), &reader, request).await
        });
        self.base.services().work.clone().of_tenant(tenant, work).await
    }

    /// Returns the metrics of a closing that still exist. Those of models that stay open are kept
    /// only if there are no others, because release 1.1 stored them without being asked.
    fn metrics_to_keep(&self, last: Closing) -> Result<Vec<String>, Error> {
        let definitions =
            lakewright_metrics::for_tenant(&self.base.services().catalog.view(), last.tenant)?;
        let existing = last.figures.into_keys().filter(|name| definitions.metric(name).is_ok());
        let (open, closing): (Vec<String>, Vec<String>) = existing
            .partition(|name| definitions.metric(name).is_ok_and(|(model, _)| model.stays_open));
        let kept = [closing, open].into_iter().find(|names| !names.is_empty());
        kept.ok_or_else(|| invalid("none of the closed metrics is available; reopen the month"))
    }

    /// Builds the locked marts, so that the caller's next query sees the change. If that fails,
    /// their schedule repeats and reports it.
    async fn refresh_locked(&self, tenant: TenantId, locked: &BTreeSet<String>) {
        if locked.is_empty() {
            return;
        }
        let marts = Vec::from_iter(locked.iter().map(|name| (Layer::Gold, name.clone())));
        let handler = self.clone();
        let work = Box::pin(async move {
            make_current(handler.base.services(), handler.base.engine(), tenant, &marts).await
        });
        if let Err(e) = self.base.services().work.clone().of_tenant(tenant, work).await {
            tracing::warn!(error = e.redacted(), "cannot refresh the marts of a closed month");
        }
    }

    pub(crate) async fn list_closings(
        &self,
        request: Request<pb::ListClosingsRequest>,
    ) -> Result<pb::ListClosingsResponse, Error> {
        let wants_totals =
            request.get_ref().month.is_empty() && !request.get_ref().metrics.is_empty();
        let action = if wants_totals { Action::RunQueries } else { Action::CloseMonths };
        let caller = self.base.caller(&request, &request.get_ref().tenant, action)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let reader = self.base.session_of(&caller, None)?;
        let has_month = !r.month.is_empty();
        let all = if has_month {
            self.closings(tenant, &r.month)?
        } else {
            let all = self.base.services().catalog.view().scan::<Closings>(&tenant)?;
            all.into_iter().map(|(_, closing)| closing).collect()
        };
        if has_month && all.is_empty() {
            return Err(not_closed(&r.month));
        }
        let (listed, next_page_token) =
            page(all, r.page_size, &r.page_token, |c| format!("{} {:010}", c.month, c.revision))?;
        if wants_totals {
            let closings = Box::pin(totals(&reader, listed, &r.metrics)).await?;
            return Ok(pb::ListClosingsResponse { closings, next_page_token });
        }
        let mut closings = Vec::new();
        for closing in listed {
            let may_change = self.may_replace(&caller.principal, &closing).is_ok();
            let mut described = self.with_check(granted(&reader, closing), has_month)?;
            described.figures.retain(|figure| is_named(&figure.metric, &r.metrics));
            closings.push(pb::Closing { may_change, ..described });
        }
        Ok(pb::ListClosingsResponse { closings, next_page_token })
    }

    pub(crate) async fn reopen_month(
        &self,
        request: Request<pb::ReopenMonthRequest>,
    ) -> Result<pb::ReopenMonthResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::CloseMonths)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        // A repeated request would write another file, so it is recognized by its message.
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let mut deleted = Vec::new();
        if self.base.services().catalog.previous_result(&by)?.is_none() {
            let reader = Box::new(self.base.session_of(&caller, None)?);
            let mut locked = BTreeSet::new();
            for closing in self.closings(tenant, &r.month)? {
                self.may_replace(&caller.principal, &closing)?;
                locked.extend(closing.locked.iter().cloned());
                deleted.push(message(granted(&reader, closing), true));
            }
            self.base
                .make(&by, closing::reopen(self.base.services(), tenant, &r.month).await?)
                .await?;
            Box::pin(self.refresh_locked(tenant, &locked)).await;
        }
        let remaining = self.base.services().catalog.view().scan::<Closings>(&tenant)?;
        let locking = remaining.into_iter().rfind(|(_, closing)| !closing.locked.is_empty());
        let locked_by = locking.map(|(_, closing)| closing.month).filter(|month| *month > r.month);
        Ok(pb::ReopenMonthResponse { deleted, locked_by: locked_by.unwrap_or_default() })
    }

    /// Returns the message of a closing with the time of its last check.
    fn with_check(&self, closing: Closing, with_figures: bool) -> Result<pb::Closing, Error> {
        let key = (closing.tenant, closing.month.clone());
        let checked = self.base.services().catalog.view().get::<CheckedMonths>(&key)?;
        let checked_at = checked.filter(|c| c.known_at == closing.known_at).map(|c| time(c.at));
        Ok(pb::Closing { checked_at, ..message(closing, with_figures) })
    }

    /// Returns the revisions of a month, oldest first.
    fn closings(&self, tenant: TenantId, month: &str) -> Result<Vec<Closing>, Error> {
        closing::first_day(month)?;
        let closings =
            self.base.services().catalog.view().scan::<Closings>(&(tenant, month.to_owned()))?;
        Ok(closings.into_iter().map(|(_, closing)| closing).collect())
    }

    fn may_replace(&self, principal: &Principal, closing: &Closing) -> Result<(), Error> {
        let Closing { tenant, month, closed_by, .. } = closing;
        let user = self.base.user(principal.tenant_id, &principal.user_id.to_string())?;
        if user.is_known_as(closed_by) || authorize(principal, Action::ManagePacks, *tenant).is_ok()
        {
            return Ok(());
        }
        let message = format!("only {closed_by} or an engineer can change the closing of {month}");
        Err(Error::new(ErrorCode::PermissionDenied, message))
    }
}

/// Removes the figures that a viewer may not read.
fn granted(reader: &QuerySession, mut closing: Closing) -> Closing {
    closing.figures.retain(|metric, _| reader.require_for_metric(Privilege::Close, metric).is_ok());
    closing.restated.retain(|metric, _| closing.figures.contains_key(metric));
    closing
}

/// Returns whether `MODEL.METRIC` has one of these unqualified names, or there are none.
fn is_named(metric: &str, names: &[String]) -> bool {
    let name = metric.split_once('.').unwrap_or_default().1;
    names.is_empty() || names.iter().any(|wanted| wanted == name)
}

/// Returns the closings with the figures of those metrics that the user reads in full.
/// The causes are left out, because they describe the records behind a total.
async fn totals(
    reader: &QuerySession,
    closings: Vec<Closing>,
    names: &[String],
) -> Result<Vec<pb::Closing>, Error> {
    let mut wanted = BTreeSet::<String>::new();
    for closing in &closings {
        wanted.extend(closing.figures.keys().cloned());
    }
    wanted.retain(|metric| is_named(metric, names));
    let mut readable = BTreeSet::<String>::new();
    for metric in wanted {
        let may_close = reader.require_for_metric(Privilege::Close, &metric).is_ok();
        if may_close || reader.reads_whole_metric(&metric).await? {
            readable.insert(metric);
        }
    }
    let mut described = Vec::new();
    if readable.is_empty() {
        return Ok(described);
    }
    // A revision without a figure is kept, because it supersedes the earlier ones.
    for mut closing in closings {
        closing.figures.retain(|metric, _| readable.contains(metric));
        closing.restated.retain(|metric, _| readable.contains(metric));
        closing.restated.values_mut().for_each(|figure| figure.why.clear());
        closing.packs.clear();
        described.push(message(closing, true));
    }
    Ok(described)
}

/// Gives a figure its value in an earlier revision, if that differs.
fn compare(figure: &mut pb::ClosedFigure, earlier: &Closing) {
    let Some(previous) = earlier.figures.get(&figure.metric) else { return };
    let current = Some(figure.value.as_str()).filter(|value| !value.is_empty());
    if !closing::is_same(previous.as_deref(), current) {
        figure.change = plain(difference(previous.as_deref(), current));
        figure.previous = Some(previous.clone().unwrap_or_default());
    }
}

fn not_closed(month: &str) -> Error {
    Error::new(ErrorCode::NotFound, format!("month {month} is not closed"))
}

fn message(closing: Closing, with_figures: bool) -> pb::Closing {
    let Closing { month, revision, known_at, closed_by, packs, figures, restated, locked, .. } =
        closing;
    let figures = figures.into_iter().filter(|_| with_figures).map(|(metric, value)| {
        let now = restated.get(&metric);
        pb::ClosedFigure {
            restated: now.is_some(),
            current: now.and_then(|now| now.value.clone()).unwrap_or_default(),
            change: plain(now.and_then(|now| difference(value.as_deref(), now.value.as_deref()))),
            why: match now {
                Some(now) if now.is_pending => "not yet determined".to_owned(),
                now => now.map(|now| now.why.clone()).unwrap_or_default(),
            },
            value: value.unwrap_or_default(),
            metric,
            previous: None,
        }
    });
    pb::Closing {
        month,
        revision,
        known_at: Some(time(known_at)),
        closed_by,
        packs: packs.into_iter().collect(),
        figures: figures.collect(),
        restated: restated.len() as u32,
        locked: Vec::from_iter(locked),
        ..Default::default()
    }
}
