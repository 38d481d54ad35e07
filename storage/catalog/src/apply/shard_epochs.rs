//! Issues the epochs of owners, and fences a shard that has lost its own.

use lakewright_proto::{ErrorCode, ShardEpoch};

use crate::records::Shard;
use crate::state::transaction::{ApplyError, Tx, refuse};

/// Returns the next fencing token. Tokens increase across all incarnations of the cluster.
pub(super) fn next_epoch(tx: &mut Tx<'_>) -> Result<ShardEpoch, ApplyError> {
    let mut cluster = tx.cluster()?;
    cluster.last_epoch += 1;
    let epoch = ShardEpoch((u64::from(cluster.incarnation) << 40) | cluster.last_epoch);
    tx.put_cluster(&cluster)?;
    Ok(epoch)
}

pub(super) fn fence(shard: &Shard, epoch: ShardEpoch) -> Result<(), ApplyError> {
    if shard.epoch != epoch {
        return refuse(
            ErrorCode::Fenced,
            format!(
                "shard {} is owned under epoch {}, not {epoch}: another owner has taken over",
                shard.id, shard.epoch
            ),
        );
    }
    Ok(())
}
