//! Cluster, tenants, users, tokens, connectors.

use lakewright_proto::{ConnectorId, ErrorCode, Feature, Message, RunId, TenantId, UserId};

use super::release::release_of;
use super::table_definitions::ensure_table;
use super::tokens::create_token;
use super::unique_ids::require_unused_id;
use crate::command::{Command, Reply, TableSpec};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<Reply, ApplyError>;

pub(super) fn cluster(tx: &mut Tx<'_>, command: &Command) -> Done {
    match command {
        Command::InitCluster {
            id,
            key_fingerprint,
            system,
            admin,
            token,
            token_hash,
            ticket_key,
        } => {
            if tx.get::<Cluster>(&String::new())?.is_some() {
                return refuse(ErrorCode::AlreadyExists, "this cluster is initialised already");
            }
            let record = ClusterRecord {
                id: *id,
                incarnation: 1,
                system_tenant: system.id,
                key_fingerprint: key_fingerprint.clone(),
                ticket_keys: vec![ticket_key.clone()],
                created_at: tx.now,
                last_shard: 0,
                last_commit_seq: 0,
                last_epoch: 0,
                last_scan: 0,
                oldest_readable: 0,
                held_until: None,
                clock_jump: None,
                exported_key: None,
                expired_stamp: None,
                revised_from: None,
            };
            tx.put_cluster(&record)?;
            create_tenant(tx, system, &[])?;
            create_user(tx, admin)?;
            create_token(tx, token, token_hash)
        }
        Command::RotateTicketKey { key, keep_after } => {
            let mut record = tx.cluster()?;
            let newest = record.ticket_keys.iter().map(|k| k.id).max().unwrap_or(0);
            if key.id <= newest {
                return refuse(
                    ErrorCode::Conflict,
                    format!("ticket key {} is not newer than {newest}", key.id),
                );
            }
            record.ticket_keys.retain(|k| k.created_at >= *keep_after || k.id == newest);
            record.ticket_keys.push(key.clone());
            tx.put_cluster(&record)?;
            Ok(Reply::Done)
        }
        _ => refuse(ErrorCode::Internal, "not a command of the cluster"),
    }
}

pub(super) fn create_tenant(tx: &mut Tx<'_>, tenant: &Tenant, tables: &[TableSpec]) -> Done {
    if tx.get::<TenantSlugs>(&tenant.slug)?.is_some() {
        return refuse(
            ErrorCode::AlreadyExists,
            format!("a tenant {:?} exists already", tenant.slug),
        );
    }
    require_unused_id(tx.get::<Tenants>(&tenant.id)?.is_none(), "tenant", &tenant.id)?;
    let mut tenant = tenant.clone();
    tenant.created_at = tx.now;
    tx.put::<TenantSlugs>(&tenant.slug, &tenant.id)?;
    tx.put::<Tenants>(&tenant.id, &tenant)?;
    // Without a registered node the level is unknown, and the entry may be from an old log.
    if !tx.all::<Nodes>()?.is_empty() && tx.supports(Feature::Lifecycle)? {
        let policy = LifecyclePolicy { retention: true, ..LifecyclePolicy::default() };
        tx.put::<LifecyclePolicies>(&tenant.id, &policy)?;
    }
    for spec in tables {
        ensure_table(tx, tenant.id, spec, None)?;
    }
    Ok(Reply::Done)
}

pub(super) fn update_tenant(
    tx: &mut Tx<'_>,
    id: TenantId,
    name: &Option<String>,
    plan: &Option<String>,
    status: Option<Status>,
) -> Done {
    let mut tenant = tx.need::<Tenants>(&id, || format!("tenant {id}"))?;
    if tx.cluster()?.system_tenant == id && status.is_some_and(|s| s != Status::Active) {
        return refuse(
            ErrorCode::InvalidArgument,
            "the tenant `system` cannot be suspended: nobody could undo it",
        );
    }
    if status.is_some_and(|new| new != tenant.status) {
        super::identity::end_sessions(tx, id, None)?;
    }
    tenant.name = name.clone().unwrap_or(tenant.name);
    tenant.plan = plan.clone().unwrap_or(tenant.plan);
    tenant.status = status.unwrap_or(tenant.status);
    tx.put::<Tenants>(&id, &tenant)?;
    Ok(Reply::Done)
}

pub(super) fn set_compatibility(tx: &mut Tx<'_>, id: TenantId, release: Release) -> Done {
    let tenant = tx.need::<Tenants>(&id, || format!("tenant {id}"))?;
    if release_of(tx, &tenant)? != release {
        super::mart_state::outdate_marts(tx, id)?;
    }
    tx.put::<Tenants>(&id, &Tenant { compatibility: Some(release), ..tenant })?;
    Ok(Reply::Done)
}

/// Stores the release of older tenants as soon as all nodes can keep it, because its evidence expires.
/// `replaced` is the level of the build that has just left the cluster.
pub(super) fn store_compatibility(tx: &mut Tx<'_>, replaced: Option<u32>) -> Done {
    // Nothing else distinguishes the tenants of 0.1 from those of the next release.
    let is_from_first = replaced == Some(4) && tx.supports(Feature::FirstReleaseCompatibility)?;
    if tx.supports(Feature::Compatibility)? {
        for (id, tenant) in tx.all::<Tenants>()? {
            if tenant.compatibility.is_none() {
                let release = if is_from_first { Release::V0_1 } else { release_of(tx, &tenant)? };
                set_compatibility(tx, id, release)?;
            }
        }
    }
    Ok(Reply::Done)
}

pub(super) fn set_postgres_compatibility(tx: &mut Tx<'_>, id: TenantId, is_on: bool) -> Done {
    let mut tenant = tx.need::<Tenants>(&id, || format!("tenant {id}"))?;
    tenant.postgres_compatibility = is_on;
    tx.put::<Tenants>(&id, &tenant)?;
    Ok(Reply::Done)
}

pub(super) fn create_user(tx: &mut Tx<'_>, user: &User) -> Done {
    tx.need::<Tenants>(&user.tenant_id, || "the user's tenant".into())?;
    let email = (user.email.clone(), user.tenant_id);
    if tx.get::<UserEmails>(&email)?.is_some() {
        return refuse(
            ErrorCode::AlreadyExists,
            format!("the tenant has a user {} already", user.email),
        );
    }
    require_unused_id(tx.get::<Users>(&(user.tenant_id, user.id))?.is_none(), "user", &user.id)?;
    if super::users::has_accounts_level(tx)? {
        super::users::claim_address(tx, user)?;
    }
    tx.put::<UserEmails>(&email, &user.id)?;
    tx.put::<Users>(&(user.tenant_id, user.id), &User { created_at: tx.now, ..user.clone() })?;
    Ok(Reply::Done)
}

pub(super) fn update_user(
    tx: &mut Tx<'_>,
    key: (TenantId, UserId),
    display_name: &Option<String>,
    roles: &Option<Vec<Role>>,
    status: Option<Status>,
) -> Done {
    let mut user = tx.need::<Users>(&key, || format!("user {}", key.1))?;
    if status.is_some_and(|new| new != user.status) {
        super::identity::end_sessions(tx, key.0, Some(key.1))?;
    }
    user.display_name = display_name.clone().unwrap_or(user.display_name);
    user.roles = roles.clone().unwrap_or(user.roles);
    user.status = status.unwrap_or(user.status);
    tx.put::<Users>(&key, &user)?;
    Ok(Reply::Done)
}

pub(super) fn create_connector(
    tx: &mut Tx<'_>,
    connector: &Connector,
    secrets: &[(String, SealedSecret)],
) -> Done {
    tx.need::<Tenants>(&connector.tenant_id, || "the connector's tenant".into())?;
    let name = (connector.tenant_id, connector.name.clone());
    if tx.get::<ConnectorNames>(&name)?.is_some() {
        return refuse(
            ErrorCode::AlreadyExists,
            format!("the tenant has a connector {:?} already", connector.name),
        );
    }
    require_unused_id(
        tx.get::<Connectors>(&(connector.tenant_id, connector.id))?.is_none(),
        "connector",
        &connector.id,
    )?;
    tx.put::<ConnectorNames>(&name, &connector.id)?;
    let stored = Connector { created_at: tx.now, version: 1, ..connector.clone() };
    tx.put::<Connectors>(&(connector.tenant_id, connector.id), &stored)?;
    put_secrets(tx, connector, secrets)
}

pub(super) fn update_connector(
    tx: &mut Tx<'_>,
    connector: &Connector,
    secrets: &[(String, SealedSecret)],
    forget: &[String],
) -> Done {
    let key = (connector.tenant_id, connector.id);
    let old = super::live_connectors::existing(tx, &key)?;
    if old.version != connector.version {
        return refuse(
            ErrorCode::Conflict,
            format!("connector {:?} was changed by somebody else; read it again", connector.name),
        );
    }
    if old.name != connector.name || old.kind != connector.kind {
        return refuse(
            ErrorCode::InvalidArgument,
            "a connector's name and kind do not change: make a new connector",
        );
    }
    if old.configured_scope() != connector.configured_scope() && has_records(tx, &key)? {
        let message = format!(
            "the records of connector {:?} are in tables under the key_scope {}: under another one each would be there twice; make a new connector",
            connector.name,
            old.configured_scope().unwrap_or_else(|| "of its id".to_owned())
        );
        return refuse(ErrorCode::InvalidArgument, message);
    }
    if old.configured_scope() != connector.configured_scope() {
        super::deliveries::leave_scope(tx, &key)?;
    }
    // The caller's copy of the status may be stale, so keep the stored status.
    let stored = Connector {
        created_at: old.created_at,
        version: old.version + 1,
        status: old.status,
        ..connector.clone()
    };
    tx.put::<Connectors>(&key, &stored)?;
    for field in forget {
        tx.remove::<Secrets>(&(connector.tenant_id, connector.id, field.clone()));
    }
    put_secrets(tx, connector, secrets)
}

fn has_records(tx: &Tx<'_>, connector: &(TenantId, ConnectorId)) -> Result<bool, ApplyError> {
    for (_, shard) in tx.scan::<SourceShards>(connector)? {
        if tx.get::<Shards>(&shard)?.is_some_and(|s| s.next_offset > 0) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn put_secrets(tx: &mut Tx<'_>, connector: &Connector, secrets: &[(String, SealedSecret)]) -> Done {
    for (field, secret) in secrets {
        tx.put::<Secrets>(&(connector.tenant_id, connector.id, field.clone()), secret)?;
    }
    Ok(Reply::Done)
}

pub(super) fn set_connector_status(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    id: ConnectorId,
    status: &ConnectorStatus,
) -> Done {
    let key = (tenant, id);
    let mut connector = super::live_connectors::existing(tx, &key)?;
    super::site::check_status(tx, &connector, status)?;
    if let ConnectorStatus::Broken { reason, .. } = status {
        super::alerts::connector_broken(tx, &connector, None, reason)?;
    }
    if *status == ConnectorStatus::Active {
        super::suspects::forget_records(tx, tenant, id)?;
    }
    connector.status = match status {
        ConnectorStatus::Broken { reason, .. } => {
            ConnectorStatus::Broken { reason: reason.clone(), since: tx.now }
        }
        other => other.clone(),
    };
    tx.put::<Connectors>(&key, &connector)?;
    Ok(Reply::Done)
}

/// Marks the connector of a failed run as broken.
pub(super) fn break_connector(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    run: RunId,
    reason: &Message,
) -> Result<(), ApplyError> {
    let run = tx.need::<Runs>(&(tenant, run), || format!("run {run}"))?;
    let key = (tenant, run.connector_id);
    let mut connector =
        tx.need::<Connectors>(&key, || format!("connector {}", run.connector_id))?;
    super::alerts::connector_broken(tx, &connector, Some(run.id), reason)?;
    connector.status = ConnectorStatus::Broken { reason: reason.clone(), since: tx.now };
    tx.put::<Connectors>(&key, &connector)?;
    Ok(())
}
