//! Records how far a tenant's stored data has followed the releases.

use lakewright_proto::TenantId;

use crate::command::Reply;
use crate::keyspace::Tenants;
use crate::state::transaction::{ApplyError, Tx};

type Done = Result<Reply, ApplyError>;

pub(super) fn note_migration(tx: &mut Tx<'_>, id: TenantId, level: u32) -> Done {
    let mut tenant = tx.need::<Tenants>(&id, || format!("tenant {id}"))?;
    if tenant.migrated_to < level {
        tenant.migrated_to = level;
        tenant.migrated_at = Some(tx.now);
    }
    tx.put::<Tenants>(&id, &tenant)?;
    Ok(Reply::Done)
}

pub(super) fn note_builtin_pack(tx: &mut Tx<'_>, id: TenantId, name: &str, digest: &str) -> Done {
    let mut tenant = tx.need::<Tenants>(&id, || format!("tenant {id}"))?;
    tenant.builtin_packs.insert(name.to_owned(), digest.to_owned());
    tx.put::<Tenants>(&id, &tenant)?;
    Ok(Reply::Done)
}
