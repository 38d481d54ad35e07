//! Keeps the ledger of deliveries, and gives a new shard the key scope of its stream.

use lakewright_proto::{ConnectorId, Feature, TenantId};

use crate::Rejection;
use crate::command::OperationCommand;
use crate::keyspace::*;
use crate::reads::lake::scopes::shared_scope;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// Decides the key scope of a shard that is not yet stored.
pub(super) fn join_scope(tx: &Tx<'_>, shard: &mut Shard, is_load: bool) -> Done {
    if !tx.supports(Feature::Deliveries)? {
        return Ok(());
    }
    if let Some(connector) = tx.get::<Connectors>(&(shard.tenant_id, shard.connector_id))? {
        shard.is_loaded = is_load || connector.reads_uploads();
        shard.key_scope = shared_scope(tx, &connector, &shard.stream, shard.is_loaded)?;
    }
    Ok(())
}

/// Applies the scope that a user declares for a connector whose shards are still empty.
pub(super) fn leave_scope(tx: &mut Tx<'_>, connector: &(TenantId, ConnectorId)) -> Done {
    for (_, id) in tx.scan::<SourceShards>(connector)? {
        if let Some(shard) = tx.get::<Shards>(&id)?.filter(|shard| shard.key_scope.is_some()) {
            tx.put::<Shards>(&id, &Shard { key_scope: None, ..shard })?;
        }
    }
    Ok(())
}

/// Adds the parts of deliveries that a commit contains.
pub(super) fn add(tx: &mut Tx<'_>, shard: &mut Shard, parts: &[Delivery]) -> Done {
    for part in parts {
        for (other, offset) in part.compared.iter().flatten() {
            if tx.get::<Shards>(other)?.is_some_and(|now| now.next_offset != *offset) {
                return Rejection::ShardAdvanced.refuse(&[other]);
            }
        }
        let begun = || Delivery { at: tx.now, version: tx.version, compared: None, ..part.clone() };
        let mut whole = tx.get::<Deliveries>(&(shard.id, part.number))?.unwrap_or_else(begun);
        whole.extend(part);
        put(tx, shard, &whole, part)?;
    }
    Ok(())
}

/// Stores deliveries as a later catalog had them.
pub(super) fn reinstate(tx: &mut Tx<'_>, tenant: TenantId, all: &[Delivery]) -> Done {
    for delivery in all {
        let shard = tx.get::<Shards>(&delivery.shard)?.filter(|shard| shard.tenant_id == tenant);
        if let Some(mut shard) = shard {
            put(tx, &mut shard, delivery, delivery)?;
            tx.put::<Shards>(&shard.id, &shard)?;
        }
    }
    Ok(())
}

/// Stores a delivery in place of the oldest ones. If it is pending, its new `part` is withdrawn.
fn put(tx: &mut Tx<'_>, shard: &mut Shard, delivery: &Delivery, part: &Delivery) -> Done {
    tx.put::<Deliveries>(&(shard.id, delivery.number), delivery)?;
    if !delivery.yields_to.is_empty() {
        tx.put::<LateDeliveries>(
            &(shard.tenant_id, shard.stream.clone(), shard.id, delivery.number),
            &(),
        )?;
    }
    let keeps_more = tx.supports(Feature::Precedence)?;
    let is_kept = |old: Delivery| {
        old.question.is_some() || keeps_more && (shard.is_loaded || old.is_permanent())
    };
    if delivery.is_pending() {
        let mut withdrawn = tx.get::<Withdrawals>(&shard.id)?.unwrap_or_default();
        withdrawn.add(&part.offsets);
        tx.put::<Withdrawals>(&shard.id, &withdrawn)?;
        let key = (shard.tenant_id, part.run);
        if let Some(run) = tx.get::<Runs>(&key)? {
            tx.put::<Runs>(&key, &Run { has_held: true, ..run })?;
        }
    }
    let next = shard.next_delivery.max(delivery.number + 1);
    let first_kept = |next: u64| next.saturating_sub(MAX_DELIVERIES);
    for number in first_kept(shard.next_delivery)..first_kept(next).min(shard.next_delivery) {
        if tx.get::<Deliveries>(&(shard.id, number))?.is_some_and(|old| !is_kept(old)) {
            tx.remove::<Deliveries>(&(shard.id, number));
        }
    }
    shard.next_delivery = next;
    Ok(())
}

/// Ends the hold that a log entry answers, unless more records have arrived since it was planned.
pub(super) fn answer(tx: &mut Tx<'_>, operation: &Operation) -> Done {
    let Some(key) = Delivery::key_of(operation.id) else { return Ok(()) };
    let is_answered = |stored: &Delivery| stored.records().without(&operation.records).is_empty();
    if let Some(stored) = tx.get::<Deliveries>(&key)?.filter(is_answered) {
        tx.put::<Deliveries>(&key, &Delivery { question: None, is_staged: false, ..stored })?;
    }
    Ok(())
}

/// Sets the question of a staged delivery, or replaces that of a held one.
pub(super) fn hold(tx: &mut Tx<'_>, c: &OperationCommand, question: Option<&Question>) -> Done {
    let Some(key) = Delivery::key_of(c.id) else { return Ok(()) };
    let is_own = tx.get::<Shards>(&key.0)?.is_some_and(|shard| shard.tenant_id == c.tenant);
    let is_waiting = |of: &Delivery| of.is_staged || of.question.is_some() && question.is_some();
    if let Some(waiting) = tx.get::<Deliveries>(&key)?.filter(|of| is_own && is_waiting(of)) {
        tx.put::<Deliveries>(&key, &Delivery { question: question.cloned(), ..waiting })?;
    }
    Ok(())
}
