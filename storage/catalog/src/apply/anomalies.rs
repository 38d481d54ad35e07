//! Checks a finalized run for anomalies and adds it to the history.

use lakewright_proto::{Feature, RunId, TenantId};

use crate::anomaly;
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read;

/// Returns whether a run is checked. Replays and streaming runs have no typical size.
fn is_compared(run: &Run) -> bool {
    run.mode == RunMode::Batch && run.replay_of.is_none()
}

/// Adds a commit's profile to its run's profile.
pub(super) fn gather(
    tx: &mut Tx<'_>,
    run: &Run,
    entity: &str,
    profile: &EntityProfile,
) -> Result<(), ApplyError> {
    if !is_compared(run) {
        return Ok(());
    }
    let key = (run.tenant_id, run.id, entity.to_owned());
    let mut sum = tx.get::<RunProfiles>(&key)?.unwrap_or_default();
    sum.add(profile);
    if !sum.magnitudes.is_empty() && !tx.supports(Feature::ObservedRuns)? {
        sum.magnitudes.clear();
    }
    tx.put::<RunProfiles>(&key, &sum)?;
    Ok(())
}

/// Deletes a run's profiles. Unsuccessful runs are never checked.
pub(super) fn forget(tx: &mut Tx<'_>, tenant: TenantId, run: RunId) -> Result<(), ApplyError> {
    for (key, _) in tx.scan::<RunProfiles>(&(tenant, run))? {
        tx.remove::<RunProfiles>(&key);
    }
    Ok(())
}

/// Checks a run that is being finalized.
pub(super) fn compare(tx: &mut Tx<'_>, run: &Run) -> Result<(), ApplyError> {
    let tenant = run.tenant_id;
    let connector = run.connector_id;
    let profiles = tx.scan::<RunProfiles>(&(tenant, run.id))?;
    forget(tx, tenant, run.id)?;
    if !is_compared(run) {
        return Ok(());
    }
    let mut entities: Vec<String> = run.ledger.keys().cloned().collect();
    // Entities that only earlier runs of the stream produced count as empty.
    for ((_, _, entity), history) in tx.scan::<Histories>(&(tenant, connector))? {
        if history.stream == run.entity && !entities.contains(&entity) {
            entities.push(entity);
        }
    }
    let name = tx
        .get::<Connectors>(&(tenant, connector))?
        .map_or_else(|| connector.to_string(), |c| c.name);
    for entity in entities {
        let checked = run.ledger.get(&entity).map(|l| l.checked).unwrap_or_default();
        let profile = profiles
            .iter()
            .find(|((_, _, e), _)| *e == entity)
            .map(|(_, p)| p.clone())
            .unwrap_or_default();
        let key = (tenant, connector, entity);
        let mut history = tx.get::<Histories>(&key)?.unwrap_or_default();
        // Builds below level 4 do not track the rejection rate.
        let knows_rejects = tx.supports(Feature::RejectionRates)?;
        let mut findings = anomaly::detect(&history, &checked, &profile);
        findings.retain(|finding| knows_rejects || finding.kind != anomaly::REJECTS);
        if tx.supports(Feature::ObservedRuns)? {
            findings.extend(anomaly::observe(&mut history, checked.total(), &profile, tx.now));
        }
        for finding in findings {
            let unlike = if history.runs == 0 { "is the first" } else { "is unlike the last ones" };
            let message = format!(
                "run {} of {name}/{} {unlike} for {}: {}",
                run.id, run.entity, key.2, finding.text
            );
            let about = Alert::new(tenant, finding.kind, format!("{name}/{}", key.2), message);
            super::alerts::raise(
                tx,
                &Alert { run: Some(run.id), connector: Some(connector), ..about },
            )?;
        }
        history.stream.clone_from(&run.entity);
        anomaly::add_to_history(&mut history, &checked, &profile);
        if !knows_rejects {
            history.rejects.clear();
        }
        tx.put::<Histories>(&key, &history)?;
    }
    Ok(())
}
