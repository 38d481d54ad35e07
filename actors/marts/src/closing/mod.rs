//! Closed months: computes the figures and rows to store, and reports when they are restated.
//!
//! A **figure** is the value of a metric for a month. A **closing** stores a month's figures as
//! they were known at that time, and can **lock** the rows of marts by copying them to
//! `system.closed_rows`. A figure is **restated** when its current value differs from the stored
//! one.

mod causes;
mod check;
mod digest;
pub(crate) mod figures;
mod lock;
mod rates;
mod report;
mod watch;

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use causes::explain_next;
use chrono::NaiveDate;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{ClosingStep, Command};
use lakewright_catalog::keyspace::{Closings, PackPins};
use lakewright_catalog::records::{Closing, Privilege};
use lakewright_catalog::{Read as _, View};
use lakewright_metrics::Definitions;
use lakewright_proto::{Error, ErrorCode, Step, TenantId, boxed, invalid};
use lakewright_query::{QueryEngine, QuerySession};
pub use watch::Watch;

use self::lock::{Appendix, Locks};
use crate::chain::Round;
use crate::why::{Figure, Plans, parse_instant};

/// Maximum bytes of a figure. Only the minimum or maximum of a text column can be longer.
const MAX_FIGURE_BYTES: usize = 256;
const SECOND: i64 = 1_000_000;
const HOUR: i64 = 3_600 * SECOND;
/// The pause after a check or an explanation, as a multiple of its duration.
const PAUSE_FACTOR: i64 = 10;

/// Checks that a month is written as `YYYY-MM`, and returns its first day.
pub fn first_day(month: &str) -> Result<NaiveDate, Error> {
    match format!("{month}-01").parse::<NaiveDate>() {
        Ok(day) if day.format("%Y-%m").to_string() == month => Ok(day),
        _ => Err(invalid(format!("invalid month {month:?}; use the form 2026-03"))),
    }
}

/// Returns whether two stored figures are equal, apart from the last digits of a float.
pub fn is_same(figure: Option<&str>, other: Option<&str>) -> bool {
    Figure { value: figure.map(str::to_owned), is_float: true }.equals(other)
}

/// A request to close a month.
pub struct Request {
    /// The month, as `YYYY-MM`.
    pub month: String,
    /// The metrics, or none for all that have months and whose model closes.
    pub metrics: Vec<String>,
    /// The number of the revision.
    pub revision: u32,
    /// The user.
    pub closed_by: String,
    /// Whether nothing is to be stored.
    pub is_dry_run: bool,
}

/// A closing that is not committed.
pub struct Draft {
    /// Its record.
    pub closing: Closing,
    /// Identifies its figures and rows.
    pub digest: String,
    /// The number of rows that it locks and that were not locked before.
    pub rows: u64,
    /// The command that commits it, unless this is a dry run.
    pub command: Option<Command>,
}

/// Computes a month's figures and rows as they are known now. `reader` is the user's session.
#[boxed]
pub async fn compute(
    services: &Services,
    engine: &QueryEngine,
    reader: &QuerySession,
    request: Request,
) -> Result<Draft, Error> {
    let Request { month, metrics, revision, closed_by, is_dry_run } = request;
    let start = first_day(&month)?;
    let tenant = reader.tenant();
    let locks = Locks::read(&services.catalog.view(), tenant)?;
    let known_at = settled_time(services).await?;
    let definitions = lakewright_metrics::for_tenant(&services.catalog.view(), tenant)?;
    let pins = services.catalog.view().scan::<PackPins>(&tenant)?;
    if parse_instant(&start.to_string(), &definitions.calendar)? > known_at {
        return Err(invalid(format!("month {month} has not begun")));
    }
    let models = figures::by_model(&select(reader, &definitions, &metrics)?);
    let present = engine.session(tenant, None)?;
    let round = Round::open(services, &present, None, known_at).await?;
    let session = exact_in(&round, &present, known_at)?;
    // The plans keep the marts that they have computed, which the locked rows are read from too.
    let plans = Plans::default();
    let computed = Box::pin(all_figures(&plans, &session, &definitions, &models, &month)).await?;
    let names = BTreeSet::from_iter(models.keys().map(String::as_str));
    let marts = lock::marts_behind(&round, &definitions, &names);
    let mut locked = locks.closings.get(&month).map(|last| last.locked.clone()).unwrap_or_default();
    locked.extend(marts.iter().map(|node| node.mart.name.clone()));
    let is_stored = !is_dry_run && !locked.is_empty();
    let mut appendix = Appendix::start(services, &locks, known_at, is_stored)?;
    for node in marts {
        let last = locks.last_month(&node.mart.name)?;
        Box::pin(appendix.copy(&session, node, last, start)).await?;
    }
    for mart in &locked {
        appendix.mark(mart, locks.last_month(mart)?.max(Some(start))).await?;
    }
    if services.catalog.view().scan::<PackPins>(&tenant)? != pins {
        let message = "a pack was pinned while the figures were computed; try again";
        return Err(Error::new(ErrorCode::Conflict, message));
    }
    let digest = digest::of(&month, revision, &computed, appendix.digest);
    let rows = appendix.rows;
    let stored = |(name, figure): (String, Figure)| {
        (name, figure.value.map(|value| report::trimmed(&value).to_owned()))
    };
    let closing = Closing {
        tenant,
        month,
        revision,
        known_at,
        closed_by,
        packs: pins.into_iter().map(|((_, name), hash)| (name, hash)).collect(),
        figures: computed.into_iter().map(stored).collect(),
        restated: BTreeMap::new(),
        locked,
    };
    let with_rows = appendix.finish(services, ClosingStep::Close(closing.clone())).await?;
    let command = with_rows.or_else(|| (!is_dry_run).then(|| Command::CloseMonth(closing.clone())));
    Ok(Draft { closing, digest, rows, command })
}

/// Returns the command that reopens a month, and releases the rows that no other closing locks.
#[boxed]
pub async fn reopen(services: &Services, tenant: TenantId, month: &str) -> Result<Command, Error> {
    let mut locks = Locks::read(&services.catalog.view(), tenant)?;
    let locked = locks.closings.remove(month).map(|last| last.locked).unwrap_or_default();
    let plain = Command::ReopenMonth(tenant, month.to_owned());
    if locked.is_empty() {
        return Ok(plain);
    }
    let at = settled_time(services).await?;
    let mut appendix = Appendix::start(services, &locks, at, true)?;
    for mart in &locked {
        appendix.mark(mart, locks.last_month(mart)?).await?;
    }
    Ok(appendix.finish(services, ClosingStep::Reopen(month.to_owned())).await?.unwrap_or(plain))
}

/// Returns an instant up to which every commit has been applied, so that it can be read again.
async fn settled_time(services: &Services) -> Result<i64, Error> {
    services.catalog.propose("node", Command::Tick).await?;
    Ok(services.catalog.store().clock()?.0)
}

/// Computes the figures of a month by `MODEL.METRIC`. Fails if one cannot be stored.
async fn all_figures(
    plans: &Plans,
    session: &QuerySession,
    definitions: &Definitions,
    models: &BTreeMap<String, Vec<String>>,
    month: &str,
) -> Result<BTreeMap<String, Figure>, Error> {
    let mut all = BTreeMap::new();
    for (model, metrics) in models {
        let computed = figures::compute(plans, session, model, metrics, month).await;
        let computed = computed.map_err(|e| {
            Error::new(e.code, format!("cannot compute model {model}: {}", e.message))
                .advise("; or select other metrics with {}", [Step::ChooseMetrics])
        })?;
        Box::pin(rates::require(session, definitions, month, &computed)).await?;
        all.extend(computed);
    }
    let is_long =
        |figure: &Figure| figure.value.as_ref().is_some_and(|v| v.len() > MAX_FIGURE_BYTES);
    match all.iter().find(|(_, figure)| is_long(figure)) {
        Some((name, _)) => Err(invalid(format!("{name} exceeds {MAX_FIGURE_BYTES} bytes"))
            .advise("; select other metrics with {}", [Step::ChooseMetrics])),
        None => Ok(all),
    }
}

/// Returns the lake at an instant. The marts that are current are read, and the others computed.
async fn exact_at(
    services: &Services,
    present: &QuerySession,
    at: i64,
) -> Result<QuerySession, Error> {
    exact_in(&Round::open(services, present, None, at).await?, present, at)
}

fn exact_in(round: &Round, present: &QuerySession, at: i64) -> Result<QuerySession, Error> {
    present.known_at(at)?.with_current(round.exact(present, at, None)?)
}

/// Returns the newest closing of each month.
fn newest(view: &View<'_>, tenant: TenantId) -> Result<BTreeMap<String, Closing>, Error> {
    let mut closings = BTreeMap::new();
    for ((_, month, _), closing) in view.scan::<Closings>(&tenant)? {
        closings.insert(month, closing);
    }
    Ok(closings)
}

/// Returns the end of the pause after some work.
fn pause_after(begun: i64, ended: i64) -> i64 {
    ended + ((ended - begun) * PAUSE_FACTOR).clamp(SECOND, HOUR)
}

/// Returns the qualified names of the metrics to close.
fn select(
    reader: &QuerySession,
    definitions: &Definitions,
    names: &[String],
) -> Result<BTreeSet<String>, Error> {
    let mut chosen = Vec::new();
    for name in names {
        let (model, metric) = definitions.metric(name)?;
        reader.require_for_metric(Privilege::Close, name)?;
        if !metric.allows("month") {
            return Err(invalid(format!("metric {name} has no dimension month")));
        }
        chosen.push((model, metric));
    }
    if names.is_empty() {
        let dated =
            definitions.metrics().filter(|(model, _)| model.time.is_some() && !model.stays_open);
        chosen.extend(dated.filter(|(_, metric)| metric.allows("month")));
        let check = |model: &str, metric: &str| {
            reader.require_for_metric(Privilege::Close, &format!("{model}.{metric}"))
        };
        let first = chosen.first().map_or(Ok(()), |(model, m)| check(&model.name, &m.name));
        chosen.retain(|(model, metric)| check(&model.name, &metric.name).is_ok());
        if chosen.is_empty() {
            first?;
        }
    }
    match chosen.len() {
        0 => Err(invalid("no metric has the dimension month; give a model a `time` column")),
        1..=Closing::MAX_FIGURES => {
            Ok(chosen.iter().map(|(model, m)| format!("{}.{}", model.name, m.name)).collect())
        }
        _ => Err(invalid(format!("a closing is limited to {} figures", Closing::MAX_FIGURES))
            .advise("; select them with {}", [Step::ChooseMetrics])),
    }
}
