//! The deterministic state machine. `apply` computes the next state and the responses from the
//! current state and a log entry, without a clock, randomness or other I/O.
//!
//! The text of rejections, alerts and audit entries is stored in the state, whose checksum nodes
//! compare. Changing it makes replicas diverge during a rolling upgrade, so reword messages in
//! `catalog::wording` instead.

mod alerts;
mod alter;
mod anomalies;
mod appended;
mod archive;
pub(super) mod audit;
mod bookmark_renames;
mod bookmarks;
mod changes;
mod claims;
mod clock;
mod clock_trust;
mod closings;
mod configuration;
mod control;
mod damage;
mod days;
mod deleted;
mod deleted_records;
mod deletions;
mod deliveries;
mod deltas;
mod dismissals;
mod erasures;
mod fleet;
mod fold;
mod gold;
mod grants;
mod holds;
mod identity;
mod index;
mod ingest;
mod isolation;
mod keys;
mod lifecycle;
pub(super) mod limits;
pub(super) mod lineage;
mod live_connectors;
mod loading;
mod lookups;
mod mail;
mod mart_state;
mod migrations;
mod nodes;
mod open_operations;
mod operations;
mod packs;
mod publish;
pub(super) mod quiet;
mod quotas;
mod rebuild_requests;
mod rebuilds;
pub(super) mod release;
mod rename;
mod repack;
pub(super) mod responses;
mod restore;
mod revisions;
mod rewind;
mod rewrite;
mod runs;
mod schedules;
mod search;
mod sequences;
mod shard_epochs;
mod silver;
mod site;
mod sql_records;
mod sql_tables;
mod stages;
mod streams;
mod subject;
mod suspects;
mod table_definitions;
mod table_events;
mod table_names;
mod tables;
mod tokens;
mod undelete;
mod unique_ids;
mod usage;
mod users;
mod view_builds;
mod views;
mod webhooks;

pub use deletions::run_deletion_blocker;
use lakewright_proto::ErrorCode;
use lakewright_storage::error::Result;

use super::command::{Command, CommandResult, Envelope, Reply};
use super::state::store::CatalogStore;
use super::state::transaction::{ApplyError, Tx, refuse};
use super::state::view::Read;
use crate::state::pairs::{APPLIED_KEY, Change, MEMBERSHIP_KEY};

/// Encodes a command for the log.
pub fn encode_command(envelope: &Envelope) -> Result<Vec<u8>> {
    super::codec::encode_value(envelope)
}

/// Decodes a command. Commands from other nodes must pass this check before they enter the log.
///
/// # Errors
/// Fails on an unknown command or field, because ignoring it would make replicas diverge.
pub fn decode_command(bytes: &[u8]) -> Result<Envelope> {
    super::codec::decode_strict(
        "a catalog command (if a newer lakewright wrote it, upgrade this node)",
        bytes,
    )
}

/// Decodes a command's response.
pub fn decode_response(bytes: &[u8]) -> Result<CommandResult> {
    super::codec::decode_value("a catalog response", bytes)
}

impl CatalogStore {
    /// Applies one log entry and returns a response for each command, in order. Raft's `applied`
    /// and `membership` records are written in the same batch.
    pub fn apply_entry(
        &self,
        applied: &[u8],
        membership: Option<&[u8]>,
        proposed_at: i64,
        commands: &[Vec<u8>],
    ) -> Result<Vec<Vec<u8>>> {
        self.apply_at(None, applied, membership, proposed_at, commands)
    }

    /// Like `apply_entry`, and keeps the effects for the journal if the entry has an index.
    pub fn apply_at(
        &self,
        index: Option<u64>,
        applied: &[u8],
        membership: Option<&[u8]>,
        proposed_at: i64,
        commands: &[Vec<u8>],
    ) -> Result<Vec<Vec<u8>>> {
        lakewright_storage::crash::point("catalog.apply.before");
        let mut tx = Tx::new(self)?;
        let mut answers = Vec::with_capacity(commands.len());
        for bytes in commands {
            clock::advance(&mut tx, proposed_at)?;
            answers.push(apply_one(&mut tx, bytes)?);
        }
        responses::expire(&mut tx)?;
        let mut bookkeeping: Vec<Change> = vec![(APPLIED_KEY.to_vec(), Some(applied.to_vec()))];
        if let Some(m) = membership {
            bookkeeping.push((MEMBERSHIP_KEY.to_vec(), Some(m.to_vec())));
        }
        let version = tx.version;
        let changes = tx.into_changes(bookkeeping)?;
        match index {
            Some(index) => self.write_entry(index, changes, version)?,
            None => self.write(changes, version)?,
        }
        lakewright_storage::crash::point("catalog.apply.after");
        self.compact_if_due();
        Ok(answers)
    }
}

fn apply_one(tx: &mut Tx<'_>, bytes: &[u8]) -> Result<Vec<u8>> {
    // An unknown command is fatal, because other nodes may have applied it.
    let envelope = decode_command(bytes)?;
    let slot = responses::Slot::of(&envelope)?;
    if let Some(response) = slot.earlier(tx, envelope.id)? {
        return Ok(response);
    }
    let mut changed = String::new();
    let applied = isolation::check_etag(tx, envelope.expected.as_ref())
        .and_then(|()| users::keep_administrator(tx, &envelope))
        .and_then(|()| archive::with_archive(tx, &envelope, apply_command));
    let result: CommandResult = match applied {
        Ok(reply) => {
            changed = changes::describe(tx, &envelope.command)?;
            tx.accept();
            Ok(reply)
        }
        Err(ApplyError::Refused(e)) => {
            tx.reject();
            Err(e)
        }
        Err(ApplyError::Failed(e)) => return Err(e),
    };
    let reply = slot.store(tx, &envelope, &result)?;
    if audit::applies(tx, &envelope.command)? {
        audit::record(tx, &envelope, result.err(), changed)?;
    }
    tx.accept();
    Ok(reply)
}

fn apply_command(tx: &mut Tx<'_>, command: &Command) -> Result<Reply, ApplyError> {
    limits::admit(tx, command)?;
    usage::admit(tx, command)?;
    match command {
        Command::InitCluster { .. } | Command::RotateTicketKey { .. } => {
            control::cluster(tx, command)
        }
        Command::CreateTenant { tenant, tables } => control::create_tenant(tx, tenant, tables),
        Command::UpdateTenant { tenant, name, plan, status } => {
            control::update_tenant(tx, *tenant, name, plan, *status)
        }
        Command::NoteMigration(id, level) => migrations::note_migration(tx, *id, *level),
        Command::NoteBuiltinPack { tenant, name, digest } => {
            migrations::note_builtin_pack(tx, *tenant, name, digest)
        }
        Command::CreateUser(u) => control::create_user(tx, u),
        Command::UpdateUser { tenant, user, display_name, roles, status } => {
            control::update_user(tx, (*tenant, *user), display_name, roles, *status)
        }
        Command::SetPostgresCompatibility(id, is_on) => {
            control::set_postgres_compatibility(tx, *id, *is_on)
        }
        Command::SetCompatibility(id, release) => control::set_compatibility(tx, *id, *release),
        Command::CreateToken { token, hash } => tokens::create_token(tx, token, hash),
        Command::RevokeToken { tenant, token } => {
            identity::revoke_with_sessions(tx, (*tenant, *token))
        }
        Command::SetBookmark(key, new) => bookmarks::set(tx, key, new.as_ref()),
        Command::SetWatch(key, new) => bookmarks::set_watch(tx, key, new.as_ref()),
        Command::NoteWatch(key, read, state) => bookmarks::note_watch(tx, key, read, state),
        Command::Identity(c) => identity::apply(tx, c),
        Command::CreateConnector { connector, secrets } => {
            control::create_connector(tx, connector, secrets)
        }
        Command::UpdateConnector { connector, secrets, forget } => {
            control::update_connector(tx, connector, secrets, forget)
        }
        Command::SetConnectorStatus { tenant, connector, status } => {
            control::set_connector_status(tx, *tenant, *connector, status)
        }
        Command::DeleteConnector { tenant, connector } => deleted::delete(tx, *tenant, *connector),
        Command::ResetStream { tenant, connector, stream } => {
            runs::reset_stream(tx, *tenant, *connector, stream)
        }
        Command::PutPack(p) => packs::put_pack(tx, p),
        Command::PinPack { tenant, hash, tables } => packs::pin_pack(tx, *tenant, hash, tables),
        Command::ReplacePack(tenant, old, new, tables) => {
            packs::replace_pack(tx, *tenant, old, new, tables)
        }
        Command::Grants(tenant, c) => grants::apply(tx, *tenant, c),
        Command::Clock(c) => clock::apply(tx, c),
        Command::Site(c) => site::apply(tx, c),
        Command::PinViews(c) => views::pin(tx, c),
        Command::CommitTables(c) => sql_tables::commit(tx, c),
        Command::LockConfiguration(tenant, holder) => configuration::lock(tx, *tenant, *holder),
        Command::UnlockConfiguration(tenant, holder) => configuration::unlock(tx, *tenant, *holder),
        Command::Configure(c) => configuration::configure(tx, c),
        Command::NoteApplied(tenant, kinds) => configuration::note_applied(tx, *tenant, kinds),
        Command::MoveSequence(c) => sequences::apply(tx, c),
        Command::Archive(c) => archive::apply(tx, c),
        Command::Usage(c) => usage::apply(tx, c),
        Command::Fleet(tenant, c) => fleet::apply(tx, *tenant, c),
        Command::Mail(tenant, c) => mail::apply(tx, *tenant, c),
        Command::Index(c) => index::apply(tx, c),
        Command::Lifecycle(c) => lifecycle::apply(tx, c),
        Command::Publish(c) => publish::apply(tx, c),
        Command::Rewrite(c) => rewrite::apply(tx, c),
        Command::Subject(c) => subject::apply(tx, c),
        Command::StartRun { .. } => runs::start(tx, command),
        Command::FinishRun { tenant, run, status, error, breaks, read_by } => {
            if let Some((shard, node)) = read_by {
                let assigned = tx.get::<super::keyspace::Shards>(shard)?.and_then(|s| s.assigned);
                claims::may_claim(assigned, *node, || format!("shard {shard}"))?;
            }
            runs::finish(tx, *tenant, *run, *status, error.clone())?;
            // A load's failure belongs to its files, so it must not block the next load.
            if *breaks && !tx.has::<super::keyspace::OperationRuns>(&(*tenant, *run))? {
                control::break_connector(tx, *tenant, *run, &error.clone().unwrap_or_default())?;
            }
            Ok(Reply::Done)
        }
        Command::ClaimShard { shard, node } => ingest::claim_shard(tx, *shard, *node),
        Command::ClaimBucket { table, bucket, node } => {
            silver::claim_bucket(tx, *table, *bucket, *node)
        }
        Command::EndShard { shard, epoch, next } => ingest::end_shard(tx, *shard, *epoch, next),
        Command::CommitBronze(c) => ingest::commit_bronze(tx, c),
        Command::CommitReplay(c) => ingest::commit_replay(tx, c),
        Command::CommitSilver(c) => silver::commit(tx, c),
        Command::CommitCompaction(c) => silver::commit_compaction(tx, c),
        Command::ForgetFiles { files } => tables::forget_files(tx, files),
        Command::FoldFiles { table, bucket, manifest, files } => {
            fold::fold(tx, *table, *bucket, manifest, files)
        }
        Command::RaiseAlert(alert) => alerts::raise(tx, alert),
        Command::SetSchedule(schedule) => schedules::set(tx, schedule),
        Command::ClearSchedule { tenant, connector } => schedules::clear(tx, *tenant, *connector),
        Command::MoveSchedule { tenant, connector, due, fired } => {
            schedules::advance(tx, *tenant, *connector, *due, fired)
        }
        Command::CreateSink(sink, secret) => search::create_sink(tx, sink, secret.as_ref()),
        Command::DeleteSink(tenant, name) => search::delete_sink(tx, *tenant, name),
        Command::SettleSink(settled) => search::settle_sink(tx, settled),
        Command::NoteProbe(table, probe) => search::note_probe(tx, *table, probe),
        Command::Dismiss(tenant, all) => dismissals::dismiss(tx, *tenant, all),
        Command::NoteResolved(table, count) => ingest::note_resolved(tx, *table, *count),
        Command::NoteDenial { why, .. } => refuse(ErrorCode::PermissionDenied, why.clone()),
        Command::CreateWebhook(webhook) => webhooks::create(tx, webhook),
        Command::UpdateWebhook(update) => webhooks::update(tx, update),
        Command::DeleteWebhook { tenant, name } => webhooks::delete(tx, *tenant, name),
        Command::SettleAlerts { tenant, webhook, from, to, delivery } => {
            webhooks::settle(tx, *tenant, webhook, *from, *to, delivery)
        }
        Command::CommitGold(c) => gold::commit_build(tx, c),
        Command::Marts(c) => gold::apply(tx, c),
        Command::NoteLineage(tenant, fact) => lineage::note(tx, *tenant, fact.clone()),
        Command::CommitLookups(c) => lookups::commit(tx, c),
        Command::RequestRebuild { tenant, table, reason } => {
            rebuild_requests::request(tx, *tenant, *table, reason)
        }
        Command::CommitRebuild(c) => rebuilds::commit(tx, c),
        Command::Rebuild(c) => rebuilds::staged(tx, c),
        Command::Damage(c) => damage::apply(tx, c),
        Command::Operation(c) => operations::apply(tx, c),
        Command::AlterTable(c) => alter::apply(tx, c),
        Command::Rename(tenant, c) => rename::apply(tx, *tenant, c),
        Command::NoteStream(key, change) => streams::note(tx, key, change),
        Command::RecordCrash { tenant, process, inputs } => {
            suspects::record_crash(tx, *tenant, *process, inputs)
        }
        Command::NoteUnreadable(tenant, id) => runs::note_unreadable(tx, *tenant, *id),
        Command::NoteReadable(tenant, id) => schedules::note_readable(tx, *tenant, *id),
        Command::FailScheduledStart { tenant, connector, run, error } => {
            schedules::fail_start(tx, *tenant, *connector, *run, error)
        }
        Command::TakeQuota(ask) => quotas::take(tx, ask),
        Command::PutNode(node) => nodes::put(tx, node),
        Command::SetNodeState { node, state } => nodes::set_state(tx, *node, *state),
        Command::CreateJoinToken { hash, token } => nodes::create_join_token(tx, hash, token),
        Command::UseJoinToken { hash, node, instance } => {
            nodes::use_join_token(tx, hash, *node, instance)
        }
        Command::Assign { shards, buckets } => nodes::assign(tx, shards, buckets),
        Command::ShardRead { run, shard, epoch } => nodes::shard_read(tx, *run, *shard, *epoch),
        Command::RunWaits { run, shard, epoch, why } => {
            runs::set_wait_reason(tx, *run, *shard, *epoch, why.as_ref())
        }
        Command::ReplaceBronze(c) => repack::replace_bronze(tx, c),
        Command::ReplaceAppended(c) => appended::replace(tx, c),
        Command::Restored(r) => restore::begin_incarnation(tx, r),
        Command::AdoptRun(a) => restore::adopt_run(tx, a),
        Command::HoldObjects { until } => restore::hold(tx, *until),
        Command::SwapSecret(s) => keys::swap_secret(tx, s),
        Command::NoteKeyExport(key) => keys::note_export(tx, key),
        Command::Reseal(r) => keys::reseal(tx, r),
        Command::NoteRead { .. } | Command::NoteRequest(_) | Command::Tick => Ok(Reply::Done),
        Command::CloseMonth(closing) => closings::close(tx, closing),
        Command::LockRows(c) => closings::lock_rows(tx, c),
        Command::ReopenMonth(tenant, month) => closings::reopen(tx, *tenant, month),
        Command::NoteClosingCheck(check) => closings::note_check(tx, check),
        Command::NoteCheckedMonths(tenant, months) => closings::note_checked(tx, *tenant, months),
        Command::ExplainRestatements(check) => closings::explain(tx, check),
        Command::Delete { tenant, what } => deletions::delete(tx, *tenant, what),
        Command::Erase(tenant) => erasures::erase(tx, *tenant),
        Command::EraseTable { table, is_gone } => erasures::erase_table(tx, *table, *is_gone),
        Command::Erased { tenant, found, objects, bytes } => {
            erasures::record_cleanup(tx, *tenant, *found, *objects, *bytes)
        }
    }
}
