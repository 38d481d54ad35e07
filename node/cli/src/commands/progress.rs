//! Progress bars for ingestion runs and table operations.

use std::error::Error as _;
use std::time::Duration;

use futures::future::try_join_all;
use indicatif::{
    HumanBytes, HumanCount, MultiProgress, ProgressBar, ProgressDrawTarget, ProgressStyle,
};
use lakewright_api::admin::{
    FollowRunRequest, GetRunRequest, IngestionRun, RunProgress, RunStatus,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::platform::terminal::printable;
use serde_json::Value;
use tonic::{Code, Status, Streaming};

use super::run_report;
use crate::Context;
use crate::client::{Admin, explain};
use crate::output::{Format, derived, views};

/// Maximum consecutive disconnects without receiving a message.
const MAX_DISCONNECTS: u32 = 5;
/// Maximum reconnection attempts, enough to cover a node restart.
const TRIES: u32 = 60;
/// Delay before each reconnection attempt.
const PAUSE: Duration = Duration::from_millis(500);

/// Waits for runs to finish and prints them. Fails unless all succeeded.
pub(crate) async fn follow(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    ids: Vec<String>,
) -> Result<(), Error> {
    let target = if ctx.out.draws_progress() {
        ProgressDrawTarget::stderr()
    } else {
        ProgressDrawTarget::hidden()
    };
    let bars = MultiProgress::with_draw_target(target);
    let ended = try_join_all(ids.iter().map(|id| follow_one(admin, tenant, id, &bars))).await?;
    let mut runs = Vec::with_capacity(ids.len());
    for id in ids {
        runs.push(
            admin
                .clone()
                .get_run(GetRunRequest { tenant: tenant.to_owned(), id })
                .await
                .map_err(|s| explain(&s))?
                .into_inner(),
        );
    }
    if ctx.out.format() == Format::Json {
        runs.iter().for_each(|run| run_report::warn_of_losses(ctx, run));
        ctx.out.json(
            &runs.iter().zip(&ended).map(|(r, p)| with_alerts(derived::json(r), p)).collect(),
        )?;
    } else {
        match runs.as_slice() {
            [only] => run_report::show(ctx, only)?,
            several => {
                run_report::list(ctx, several, "")?;
                ctx.out.hint(&format!("for details: lakewright run show{} ID", ctx.tenant_flag()));
            }
        }
        let is_empty = |r: &IngestionRun| {
            r.status() == RunStatus::Succeeded
                && r.damage.is_empty()
                && r.counts.is_none_or(|c| c.read == 0)
        };
        if let (true, Some(run)) = (runs.iter().all(is_empty), runs.first()) {
            let t = ctx.tenant_flag();
            ctx.out.hint(&format!(
                "no new records; to check the source: lakewright connector test{t} {}",
                run.connector
            ));
        }
        let alerts = alerts_of(&ended);
        if !alerts.is_empty() {
            let raised = match alerts.len() {
                1 => "1 alert was raised".to_owned(),
                many => format!("{many} alerts were raised"),
            };
            ctx.out.remark(&format!("\n{raised}; see also `lakewright quality alerts`"));
            ctx.out.list(&alerts, crate::commands::quality::ALERT_COLUMNS, "")?;
        }
    }
    ended.iter().filter_map(omitted_alerts).for_each(|text| ctx.out.notice(&text));
    match ended.iter().find(|p| p.status() != RunStatus::Succeeded) {
        None => {
            let mut causes = runs.iter().flat_map(|run| [&run.damage, &run.held]);
            let cause = causes.find(|cause| !cause.is_empty());
            cause.map_or(Ok(()), |cause| Err(Error::new(ErrorCode::Unmet, cause.as_str())))
        }
        Some(p) => {
            let what = views::run_status(p.status());
            let why = if p.error.is_empty() { String::new() } else { format!(": {}", p.error) };
            Err(Error::new(
                ErrorCode::Unavailable,
                format!(
                    "run {} of stream {} {what}{why}; committed data is kept, and the next \
                     run resumes from the last checkpoint",
                    p.run_id, p.stream
                ),
            ))
        }
    }
}

/// Waits for a run to finish, and passes its alerts to `report`. Fails unless it succeeded.
pub(crate) async fn wait_for_run(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    id: &str,
    report: impl FnMut(&str),
) -> Result<IngestionRun, Error> {
    let target = match ctx.out.draws_progress() {
        true => ProgressDrawTarget::stderr(),
        false => ProgressDrawTarget::hidden(),
    };
    let bars = MultiProgress::with_draw_target(target);
    let ended = follow_one(admin, tenant, id, &bars).await?;
    finished_run(admin, tenant, &ended, report).await
}

/// Creates the bar of an operation on one table.
pub(super) fn bar(ctx: &Context, table: &str) -> ProgressBar {
    let bar = if ctx.out.draws_progress() { ProgressBar::new(0) } else { ProgressBar::hidden() };
    let style = ProgressStyle::with_template("{prefix:20} [{elapsed}] {bar:30} {msg}");
    bar.with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
        .with_prefix(table.to_owned())
}

/// Returns the run that has `ended`, and passes its alerts to `report`. Fails unless it succeeded.
pub(crate) async fn finished_run(
    admin: &Admin,
    tenant: &str,
    ended: &RunProgress,
    mut report: impl FnMut(&str),
) -> Result<IngestionRun, Error> {
    let id = ended.run_id.as_str();
    ended.alerts.iter().for_each(|alert| report(&alert.message));
    omitted_alerts(ended).iter().for_each(|text| report(text));
    if ended.status() != RunStatus::Succeeded {
        return Err(Error::new(
            ErrorCode::Unavailable,
            format!("run {id} did not succeed: {}", ended.error),
        ));
    }
    let request = GetRunRequest { tenant: tenant.to_owned(), id: id.to_owned() };
    Ok(admin.clone().get_run(request).await.map_err(|s| explain(&s))?.into_inner())
}

/// Returns a notice if a run's last message lacks some of its alerts.
fn omitted_alerts(ended: &RunProgress) -> Option<String> {
    let shown = ended.alerts.len();
    let id = &ended.run_id;
    ended.alerts_truncated.then(|| {
        format!("showing the first {shown} alerts of run {id}; see `lakewright quality alerts`")
    })
}

fn with_alerts(mut run: Value, end: &RunProgress) -> Value {
    run["alerts"] = end.alerts.iter().map(derived::json).collect();
    run
}

/// Returns the distinct alerts of finished runs. Runs of the same connector share alerts.
pub(crate) fn alerts_of(ended: &[RunProgress]) -> Vec<Value> {
    let mut out: Vec<Value> = Vec::new();
    for alert in ended.iter().flat_map(|p| &p.alerts).map(derived::json) {
        if !out.contains(&alert) {
            out.push(alert);
        }
    }
    out
}

async fn follow_one(
    admin: &Admin,
    tenant: &str,
    id: &str,
    bars: &MultiProgress,
) -> Result<RunProgress, Error> {
    let bar = bars.add(ProgressBar::no_length());
    bar.set_style(style(false));
    bar.enable_steady_tick(Duration::from_millis(120));
    let mut rate = Rate::default();
    let show = |p: &RunProgress| {
        if bar.length().is_none()
            && let Some(total) = p.estimated_bytes.filter(|n| *n > 0)
        {
            bar.set_style(style(true));
            bar.set_length(total);
        }
        bar.set_position(p.bytes);
        bar.set_prefix(p.stream.clone());
        bar.set_message(printable(&progress_message(p, rate.of(p))).into_owned());
    };
    let ended = watch_run(admin, tenant, id, show).await?;
    bar.finish();
    Ok(ended)
}

/// Passes each progress update of a run to `show`, and returns the last one.
pub(crate) async fn watch_run(
    admin: &Admin,
    tenant: &str,
    id: &str,
    mut show: impl FnMut(&RunProgress),
) -> Result<RunProgress, Error> {
    let request = FollowRunRequest { tenant: tenant.to_owned(), id: id.to_owned() };
    let mut stream =
        admin.clone().follow_run(request.clone()).await.map_err(|s| explain(&s))?.into_inner();
    let mut last: Option<RunProgress> = None;
    let mut breaks = 0;
    loop {
        let p = match stream.message().await {
            Ok(Some(p)) => p,
            Ok(None) => break,
            // A proxy closed the connection or the node restarted. The run continues.
            Err(s) if s.source().is_some() && breaks < MAX_DISCONNECTS => {
                breaks += 1;
                stream = reconnect(admin, &request, &s).await?;
                continue;
            }
            Err(s) => return Err(explain(&s)),
        };
        breaks = 0;
        show(&p);
        last = Some(p);
    }
    let last = last.filter(|p| is_over(p.status()));
    last.ok_or_else(|| {
        Error::new(
            ErrorCode::UnknownOutcome,
            format!(
                "progress updates stopped before run {id} finished; see `lakewright run show {id}`"
            ),
        )
    })
}

/// Reopens the progress stream once the node is reachable.
async fn reconnect(
    admin: &Admin,
    request: &FollowRunRequest,
    why: &Status,
) -> Result<Streaming<RunProgress>, Error> {
    for _ in 0..TRIES {
        tokio::time::sleep(PAUSE).await;
        match admin.clone().follow_run(request.clone()).await {
            Ok(stream) => return Ok(stream.into_inner()),
            Err(s) if s.source().is_some() || s.code() == Code::Unavailable => {}
            Err(s) => return Err(explain(&s)),
        }
    }
    Err(explain(why))
}

fn is_over(status: RunStatus) -> bool {
    matches!(status, RunStatus::Succeeded | RunStatus::Failed | RunStatus::Cancelled)
}

fn style(has_length: bool) -> ProgressStyle {
    let template = if has_length {
        "{prefix:20} [{elapsed}] {bar:30} {msg}"
    } else {
        "{prefix:20} [{elapsed}] {spinner} {msg}"
    };
    ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar())
}

/// Returns the progress bar's message.
pub(crate) fn progress_message(p: &RunProgress, (records, bytes): (f64, f64)) -> String {
    let mut s = format!(
        "{} records, {}, {}/s, {}/s, {}",
        HumanCount(p.records),
        HumanBytes(p.bytes),
        HumanCount(records as u64),
        HumanBytes(bytes as u64),
        views::run_status(p.status())
    );
    if p.rejected > 0 {
        s += &format!(", {} rejected", HumanCount(p.rejected));
    }
    if !p.waits_for.is_empty() {
        s += &format!("; waiting: {}", p.waits_for);
    }
    if p.settling > 0 {
        s += &format!(", {} waiting to merge into Silver", HumanCount(p.settling));
    }
    s
}

/// Records and bytes per second, based on the node's timestamps. Uses a moving average, or the
/// overall average for a run that had already finished reading.
#[derive(Default)]
pub(crate) struct Rate {
    before: Option<(f64, u64, u64)>,
    smooth: (f64, f64),
}

impl Rate {
    pub(crate) fn of(&mut self, p: &RunProgress) -> (f64, f64) {
        let seconds = |t: &Option<prost_types::Timestamp>| {
            t.as_ref().map_or(0.0, |t| t.seconds as f64 + f64::from(t.nanos) / 1e9)
        };
        let at = seconds(&p.at);
        let start = seconds(&p.started_at);
        if p.status() != RunStatus::Running && at > start {
            if self.before.is_none() {
                self.smooth = (p.records as f64 / (at - start), p.bytes as f64 / (at - start));
            }
            return self.smooth;
        }
        let (t, records, bytes) = self.before.unwrap_or((start, 0, 0));
        let dt = at - t;
        if dt > 0.05 {
            let now = (
                p.records.saturating_sub(records) as f64 / dt,
                p.bytes.saturating_sub(bytes) as f64 / dt,
            );
            let mix = |old: f64, new: f64| {
                if self.before.is_none() { new } else { 0.7 * old + 0.3 * new }
            };
            self.smooth = (mix(self.smooth.0, now.0), mix(self.smooth.1, now.1));
            self.before = Some((at, p.records, p.bytes));
        }
        self.smooth
    }
}
