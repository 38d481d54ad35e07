//! Replaces secrets when a credential or the cluster key is rotated.

use lakewright_proto::ErrorCode;

use crate::Rejection;
use crate::command::{Reply, Reseal, SwapSecret};
use crate::keyspace::*;
use crate::reads::sealed::find_stale_secrets;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

pub(super) fn swap_secret(tx: &mut Tx<'_>, swap: &SwapSecret) -> Result<Reply, ApplyError> {
    super::live_connectors::existing(tx, &(swap.key.0, swap.key.1))?;
    if tx.get::<Secrets>(&swap.key)? != swap.old {
        return refuse(ErrorCode::Conflict, "the secret was changed concurrently");
    }
    if let Some(new) = &swap.new {
        tx.put::<Secrets>(&swap.key, new)?;
    } else {
        tx.remove::<Secrets>(&swap.key);
    }
    Ok(Reply::Done)
}

pub(super) fn note_export(tx: &mut Tx<'_>, fingerprint: &str) -> Result<Reply, ApplyError> {
    let mut cluster = tx.cluster()?;
    if cluster.key_fingerprint != fingerprint {
        return Rejection::OtherClusterKey.refuse(&[&fingerprint, &cluster.key_fingerprint]);
    }
    cluster.exported_key = Some(fingerprint.to_owned());
    tx.put_cluster(&cluster)?;
    Ok(Reply::Done)
}

pub(super) fn reseal(tx: &mut Tx<'_>, r: &Reseal) -> Result<Reply, ApplyError> {
    for (key, old, new) in &r.secrets {
        if tx.get::<Secrets>(key)?.as_ref() == Some(old) {
            tx.put::<Secrets>(key, new)?;
        }
    }
    for (key, old, new) in &r.webhooks {
        if let Some(webhook) = tx.get::<Webhooks>(key)?.filter(|w| w.secret == *old) {
            tx.put::<Webhooks>(key, &Webhook { secret: new.clone(), ..webhook })?;
        }
    }
    let mut cluster = tx.cluster()?;
    for (old, new) in &r.ticket_keys {
        if let Some(key) = cluster.ticket_keys.iter_mut().find(|k| *k == old) {
            key.clone_from(new);
        }
    }
    tx.put_cluster(&cluster)?;
    if let Some(fingerprint) = &r.fingerprint {
        if r.discards {
            for (key, _) in find_stale_secrets(tx, fingerprint)?.secrets {
                tx.remove::<Secrets>(&key);
            }
        }
        let left = find_stale_secrets(tx, fingerprint)?.len();
        if left > 0 {
            return refuse(
                ErrorCode::Conflict,
                format!("{left} secrets are sealed with another key than {fingerprint}"),
            );
        }
        cluster.key_fingerprint.clone_from(fingerprint);
        tx.put_cluster(&cluster)?;
    }
    Ok(Reply::Done)
}
