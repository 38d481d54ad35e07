//! Stores a bounded number of alerts per tenant. An ongoing condition raises only one alert.

use lakewright_proto::{Feature, Message, RunId};

use crate::command::Reply;
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read;

type Done = Result<Reply, ApplyError>;

/// Alerts retained per tenant. The oldest are deleted first.
pub(crate) const MAX_ALERTS: u64 = 10_000;
/// Gaps listed on a run, whose record is rewritten by every commit.
const MAX_GAPS: usize = 10;

pub(super) fn raise(tx: &mut Tx<'_>, alert: &Alert) -> Done {
    if let (Some(run), SOURCE_GAP | "slot_lost") = (alert.run, alert.kind.as_str()) {
        // A restarted reader finds the same gap again, whereas a slot can be lost twice.
        if !list_gap(tx, run, alert)? && alert.kind == SOURCE_GAP {
            return Ok(Reply::Done);
        }
    }
    for (begin, end) in CONDITIONS {
        let key = (alert.tenant, (*begin).to_owned(), alert.subject.clone());
        let is_active = || tx.get::<Conditions>(&key).map(|c| c.is_some());
        if alert.kind == *begin {
            if is_active()? {
                return Ok(Reply::Done);
            }
            let now = tx.now;
            tx.put::<Conditions>(&key, &now)?;
        } else if alert.kind == *end {
            if !is_active()? {
                return Ok(Reply::Done);
            }
            tx.remove::<Conditions>(&key);
        }
    }
    let mut at = tx.now as u64;
    // One command can raise several alerts, which must not overwrite each other.
    while tx.get::<Alerts>(&(alert.tenant, at))?.is_some() {
        at += 1;
    }
    tx.put::<Alerts>(&(alert.tenant, at), &Alert { at: tx.now, ..alert.clone() })?;
    let mut count = tx.get::<AlertCounts>(&alert.tenant)?.unwrap_or(0) + 1;
    if count > MAX_ALERTS {
        for (oldest, _) in tx.between::<Alerts>(&(alert.tenant, 0), &(alert.tenant, u64::MAX), 1)? {
            tx.remove::<Alerts>(&oldest);
            count -= 1;
        }
    }
    tx.put::<AlertCounts>(&alert.tenant, &count)?;
    Ok(Reply::Done)
}

/// Lists a gap on its run. Returns false if it is already listed.
fn list_gap(tx: &mut Tx<'_>, run: RunId, alert: &Alert) -> Result<bool, ApplyError> {
    let key = (alert.tenant, run);
    let (Some(mut run), true) = (tx.get::<Runs>(&key)?, tx.supports(Feature::RunGaps)?) else {
        return Ok(true);
    };
    if run.gaps.iter().any(|gap| gap.text == alert.message) {
        return Ok(false);
    }
    if run.gaps.len() == MAX_GAPS {
        run.gaps.remove(0);
    }
    run.gaps.push(Message::of(&alert.message, &alert.advice));
    tx.put::<Runs>(&key, &run)?;
    Ok(true)
}

/// Raises `connector_broken` unless the connector is already broken.
pub(super) fn connector_broken(
    tx: &mut Tx<'_>,
    connector: &Connector,
    run: Option<RunId>,
    reason: &Message,
) -> Result<(), ApplyError> {
    if matches!(connector.status, ConnectorStatus::Broken { .. }) {
        return Ok(());
    }
    let name = &connector.name;
    let message = format!(
        "connector {name:?} is broken and does not run: {reason}. Mend the cause, then `lakewright connector clear-broken {name}`"
    );
    let about = Alert::new(
        connector.tenant_id,
        "connector_broken",
        name.as_str(),
        Message::of(message, &reason.advice),
    );
    raise(tx, &Alert { run, connector: Some(connector.id), ..about })?;
    Ok(())
}
