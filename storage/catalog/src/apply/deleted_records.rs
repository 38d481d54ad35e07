//! Changes what is kept for undeleting, when its data is erased or a right is revoked.

use std::collections::BTreeSet;

use lakewright_proto::{TableId, TenantId};

use crate::command::Revocation;
use crate::keyspace::DeletedTables;
use crate::records::{DeletedTable, Grant, Grantee, PolicyBinding, RowPolicy, Securable};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// Removes a grantee from the saved rules.
pub(super) fn forget_grantee(tx: &mut Tx<'_>, tenant: TenantId, gone: &Grantee) -> Done {
    for (key, mut deleted) in tx.scan::<DeletedTables>(&tenant)? {
        let mut policies =
            deleted.rules.row_security.values().flat_map(|security| security.policies.values());
        let may_restrict = |policy: &RowPolicy| match gone {
            Grantee::Group(name) => {
                policy.is_restrictive && policy.to.contains(gone)
                    || policy.condition.contains(name.as_str())
            }
            _ => false,
        };
        // The group's members would otherwise read more rows than before.
        if policies.any(may_restrict) {
            for security in deleted.rules.row_security.values_mut() {
                for policy in security.policies.values_mut() {
                    let cause = "a group that the table's policies name was dropped";
                    policy.binding = Some(PolicyBinding::Failed(cause.to_owned()));
                }
            }
        }
        deleted.rules.forget(gone);
        deleted.presets.retain(|name| Grantee::Group(name.clone()) != *gone);
        tx.put::<DeletedTables>(&key, &deleted)?;
    }
    Ok(())
}

pub(super) fn revoke(tx: &mut Tx<'_>, tenant: TenantId, revoked: &[Revocation]) -> Done {
    revoked.iter().try_for_each(|revocation| match revocation {
        Revocation::InSchema(grant) => revoke_in_schema(tx, tenant, grant),
        Revocation::Group(group) => forget_grantee(tx, tenant, group),
    })
}

fn revoke_in_schema(tx: &mut Tx<'_>, tenant: TenantId, grant: &Grant) -> Done {
    for (key, mut deleted) in tx.scan::<DeletedTables>(&tenant)? {
        if grant.on == Securable::Schema(deleted.address().0.to_owned()) {
            let on = deleted.securable();
            deleted
                .rules
                .entry(&grant.to, &on)
                .retain(|privilege| !grant.privileges.contains(privilege));
            tx.put::<DeletedTables>(&key, &deleted)?;
        }
    }
    Ok(())
}

/// Makes the selected deletions final, with those of the tables that can only return with them.
pub(super) fn finalize(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    selects: impl Fn(&DeletedTable) -> bool,
) -> Done {
    let all = tx.scan::<DeletedTables>(&tenant)?;
    let head = |deleted: &DeletedTable| deleted.deleted_with.unwrap_or(deleted.table.id);
    let selected = all.iter().map(|(_, deleted)| deleted).filter(|deleted| selects(deleted));
    let heads: BTreeSet<TableId> = selected.map(head).collect();
    for (key, deleted) in &all {
        if heads.contains(&head(deleted)) {
            tx.remove::<DeletedTables>(key);
        }
    }
    Ok(())
}
