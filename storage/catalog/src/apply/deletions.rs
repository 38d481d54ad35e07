//! Deletes objects and their dependents at a user's request.

use lakewright_proto::{CommitSeq, ErrorCode, RunId, TenantId, TokenId, UserId};
use lakewright_storage::error::Result as Stored;
use lakewright_storage::table::StreamCounts;

use super::limits::{RUNS, TOKENS, USERS, decrement};
use super::packs::pack;
use super::{deleted_records, undelete};
use crate::command::{Deletion, Reply};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

pub(super) fn delete(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    what: &Deletion,
) -> Result<Reply, ApplyError> {
    match what {
        Deletion::Token(id) => token(tx, (tenant, *id))?,
        Deletion::User(id) => user(tx, (tenant, *id))?,
        Deletion::Pack(hash) => pack(tx, tenant, hash)?,
        Deletion::Table(id) => undelete::delete(tx, tenant, *id, undelete::Definition::Nothing)?,
        Deletion::Tenant => super::erasures::begin(tx, tenant)?,
        Deletion::Runs(ids) => ids.iter().try_for_each(|id| run(tx, (tenant, *id)))?,
    }
    Ok(Reply::Done)
}

fn token(tx: &mut Tx<'_>, key: (TenantId, TokenId)) -> Result<(), ApplyError> {
    let hash = tx.need::<TokenIds>(&key, || format!("token {}", key.1))?;
    super::identity::forget_token(tx, key)?;
    tx.remove::<Tokens>(&hash);
    tx.remove::<TokenIds>(&key);
    Ok(decrement(tx, key.0, &TOKENS, 1)?)
}

fn user(tx: &mut Tx<'_>, key: (TenantId, UserId)) -> Result<(), ApplyError> {
    let user = tx.need::<Users>(&key, || format!("user {}", key.1))?;
    if tx.cluster()?.system_tenant == key.0 && crate::reads::users::is_last_admin(tx, &user)? {
        let message = format!(
            "{} is the last administrator of this installation: nobody could make another one",
            user.email
        );
        return refuse(ErrorCode::InvalidArgument, message);
    }
    for (id, hash) in tx.scan::<TokenIds>(&key.0)? {
        if tx.get::<Tokens>(&hash)?.is_some_and(|t| t.user_id == user.id) {
            token(tx, id)?;
        }
    }
    super::bookmarks::forget_user(tx, key)?;
    super::identity::forget_user(tx, &user);
    tx.remove::<UserEmails>(&(user.email, key.0));
    tx.remove::<Users>(&key);
    deleted_records::forget_grantee(tx, key.0, &Grantee::User(key.1))?;
    super::grants::edit(tx, key.0, |rules| rules.forget(&Grantee::User(key.1)))?;
    Ok(decrement(tx, key.0, &USERS, 1)?)
}

/// Returns the reason that a run cannot be deleted yet, if any.
pub fn run_deletion_blocker(catalog: &impl Read, run: &Run) -> Stored<Option<&'static str>> {
    if !run.is_over() {
        return Ok(Some("it is going on: wait for it or cancel it"));
    }
    for table in &run.feeds {
        if !catalog
            .between::<Queue>(&(*table, CommitSeq(0)), &(*table, run.last_commit), 1)?
            .is_empty()
        {
            return Ok(Some("what it brought is still being merged"));
        }
        let Some(named) = catalog.get::<TableIds>(table)? else { continue };
        if catalog
            .get::<TableQuality>(&(run.tenant_id, named.name))?
            .is_some_and(|standing| standing.run == run.id)
        {
            return Ok(Some("it is the last one of a table, whose quality is told by it"));
        }
    }
    Ok(None)
}

/// Deletes a run, keeping its data and the metadata that rebuilds and replays need.
fn run(tx: &mut Tx<'_>, key: (TenantId, RunId)) -> Result<(), ApplyError> {
    let run = tx.need::<Runs>(&key, || format!("run {}", key.1))?;
    if let Some(why) = run_deletion_blocker(tx, &run)? {
        return refuse(ErrorCode::Conflict, format!("run {} stays: {why}", run.id));
    }
    for (quiet, ()) in tx.scan::<QuietRuns>(&(key.0, run.connector_id))? {
        if quiet.4 == run.id {
            tx.remove::<QuietRuns>(&quiet);
        }
    }
    // An archived run is no longer counted.
    let counted = u64::from(tx.has::<Runs>(&key)?);
    tx.remove::<Runs>(&key);
    if run.commits > 0 {
        let counts = StreamCounts::default();
        tx.put::<PastRuns>(
            &key,
            &Run {
                ledger: Default::default(),
                feeds: Vec::new(),
                awaits: Default::default(),
                error: None,
                gaps: Vec::new(),
                counts,
                ..run
            },
        )?;
    }
    Ok(decrement(tx, key.0, &RUNS, counted)?)
}
