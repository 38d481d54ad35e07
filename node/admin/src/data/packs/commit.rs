//! Commits a write transaction: loads its seeds, stores its tables, and commits them with its
//! views and access rules.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::Arc;

use arrow_array::RecordBatch;
use futures::future::BoxFuture;
use futures::FutureExt as _;
use lakewright_actors::packs::infer::column_name;
use lakewright_actors::services::erased;
use lakewright_catalog::command::{PinViews, TableBuild};
use lakewright_proto::{Error, ErrorCode, FileId, Layer, ShardEpoch, TableId, TenantId};
use lakewright_query::access::RuleChange;
use lakewright_query::tables::{Draft, StoredTable, TableEdit, WriteHost};
use lakewright_query::views::Views;
use lakewright_query::QuerySession;
use lakewright_storage::crash;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{Footer, Owner, Span};
use lakewright_storage::StorageError;
use tokio::sync::OnceCell;

use super::new_record;
use super::turns::Claim;
use super::view_pack::load;
use super::views::ViewEndpoint;
use crate::access::Caller;
use crate::service::AdminService;
use crate::tenancy::grants::effects;

impl ViewEndpoint {
    /// Returns the notices and effects of the draft's access statements.
    pub(super) async fn commit_draft(
        &self,
        by: &Caller,
        mut draft: Draft,
        is_final: &AtomicBool,
    ) -> Result<Vec<String>, Error> {
        let (admin, tenant) = (&self.admin, by.tenant.id);
        if let Some((table, edit)) = &draft.silver {
            is_final.store(true, Ordering::Relaxed);
            return admin.edit_table(by, table, edit, false).boxed().await.map(|()| Vec::new());
        }
        let before = admin.views(tenant)?;
        draft.drop_backups(&before)?;
        draft.remember_names();
        let rules = (!draft.access.is_empty()).then(|| admin.view_session(tenant)?.stored_rules());
        let rules = rules.transpose()?;
        let (planned, mut locks) = (draft.apply(&before)?, Vec::new());
        let seeds = planned.seeds_to_load();
        // All commits lock in the order of the names, and before they wait for their turn.
        for seed in &seeds {
            locks.push(admin.lock_seed(tenant, seed).boxed().await?);
            // An append would adopt the rows that an interrupted commit has left.
            if planned.key_of_seed(seed).is_some() {
                admin.roll_back_seed(tenant, seed).await?;
            }
        }
        let result = self.store(by, &mut draft, &before, is_final).boxed().await;
        // `SeedsJob` rolls back later if the commit may yet take effect, or if this fails.
        let has_failed = result
            .as_ref()
            .is_err_and(|e| !matches!(e.code, ErrorCode::Unavailable | ErrorCode::UnknownOutcome));
        if has_failed {
            for seed in &seeds {
                if let Err(e) = admin.roll_back_seed(tenant, seed).await {
                    tracing::warn!(table = seed, error = %e, "cannot undo the load of a seed");
                }
            }
        }
        // The node releases them in the background.
        drop(locks);
        let views = draft.apply(&before)?;
        let unused = match &result {
            Ok(_) => &before.seeds() - &views.seeds(),
            // The commit may yet take effect, or another transaction may be using the seed.
            Err(e) if matches!(e.code, ErrorCode::Unavailable | ErrorCode::Conflict) => {
                return Err(e.clone())
            }
            Err(_) => &views.seeds() - &admin.views(tenant)?.seeds(),
        };
        for seed in unused {
            if let Err(e) = admin.edit_table(by, &seed, &TableEdit::Drop, false).boxed().await {
                tracing::warn!(table = seed, error = %e, "cannot drop the table of an unused seed");
            }
        }
        let Some((change, old)) = result?.zip(rules) else { return Ok(Vec::new()) };
        let effects = match admin.engine().session(tenant, None) {
            Ok(session) => effects(&session, &old, &change.rules).boxed().await,
            Err(_) => Vec::new(),
        };
        Ok(change.notices.into_iter().chain(effects).collect())
    }

    async fn store(
        &self,
        by: &Caller,
        draft: &mut Draft,
        before: &Views,
        is_final: &AtomicBool,
    ) -> Result<Option<RuleChange>, Error> {
        let (admin, tenant, mut replaced) = (&self.admin, by.tenant.id, Vec::new());
        let session = admin.draft_session(tenant, draft, before)?;
        session.try_waiting_views().await?;
        // New rows depend on no other commit, so they are written without waiting for a turn.
        for key in session.views()?.written(false) {
            admin
                .services()
                .outages
                .check()
                .map_err(|why| Error::new(ErrorCode::Unavailable, why))?;
            admin.copy_seed(by, &session, draft, &key).boxed().await?;
            replaced
                .push(admin.draft_session(tenant, draft, before)?.store_table(before, &key).await?);
        }
        // A repeated attempt must not append to the seeds again.
        let seeded = OnceCell::<Draft>::new();
        let (draft, replaced, seeded) = (&*draft, &replaced, &seeded);
        let pin = |current: Arc<Views>| {
            async move {
                admin.require_unchanged(tenant, draft)?;
                let extend = admin.extend_seeds(by, draft.clone(), &current).boxed();
                let draft = seeded.get_or_try_init(move || extend).await?;
                let (session, mut tables) =
                    (admin.draft_session(tenant, draft, &current)?, replaced.clone());
                session.recheck_references(&current).await?;
                for key in session.views()?.written(true) {
                    tables.push(session.store_table(&current, &key).await?);
                }
                crash::point("sql.tables.built");
                let planner = admin.view_session(tenant)?;
                let (change, action) = planner.check_draft(&current, draft, &tables).await?;
                let is_same =
                    change.views.all == current.all && change.views.project == current.project;
                if is_same && change.builds.is_empty() && draft.access.is_empty() {
                    return Ok(None);
                }
                let mut command =
                    admin.prepare_pin(tenant, &change, builds(tables)?, action).boxed().await?;
                command.unchanged.clone_from(&draft.unchanged);
                is_final.store(true, Ordering::Relaxed);
                // Former grantees must never read the new rows.
                for revoke in change.ended_grants(&current)? {
                    match admin.commit_access(by, None, &[revoke]).boxed().await {
                        // The grantee no longer exists.
                        Err(e) if e.code == ErrorCode::NotFound => {}
                        done => drop(done?),
                    }
                }
                let rules = admin.add_rules(by, &session, draft, &mut command).boxed().await?;
                let by = by.principal.email.as_str().into();
                admin.commit_pin(&by, &change, command).boxed().await.map(|()| rules)
            }
            .boxed()
        };
        // Tables that are still in the pack of views all change that.
        let is_shared = before.records.is_some() && draft.changes_only_rows();
        let tables = &draft.related(before) | &draft.related(&*session.views()?);
        self.in_turn(tenant, &Claim { tables, is_shared }, pin).await
    }
}

fn builds(mut tables: Vec<StoredTable>) -> Result<Vec<TableBuild>, Error> {
    StoredTable::link(&mut tables);
    let build = |StoredTable { mut commit, lineage, .. }| {
        let pack = new_record(&*load(&lineage)?, commit.tenant);
        commit.build.pack.clone_from(&pack.hash);
        Ok(TableBuild { pack, commit })
    };
    tables.into_iter().map(build).collect()
}

impl AdminService {
    /// Adds the result of a draft's access statements, if it has any, to the command that commits it.
    async fn add_rules(
        &self,
        by: &Caller,
        session: &QuerySession,
        draft: &Draft,
        command: &mut PinViews,
    ) -> Result<Option<RuleChange>, Error> {
        if draft.access.is_empty() {
            return Ok(None);
        }
        let change = session.change_rules(draft, Some(command)).await?;
        self.revoke_on_deleted(by, &change).await?;
        command.action = format!("{}; change access rules: {}", command.action, change.action);
        command.rules = Some(Box::new(change.rules.clone()));
        Ok(Some(change))
    }

    /// Fails if a table has changed since a transaction that depends on it has read it.
    fn require_unchanged(&self, tenant: TenantId, draft: &Draft) -> Result<(), Error> {
        let view = self.services().catalog.view();
        for table in &draft.unchanged {
            if !table.holds(&view, tenant)? {
                return Err(table.conflict());
            }
        }
        Ok(())
    }

    /// Loads the new rows of a table into Silver, if it is a seed.
    async fn copy_seed(
        &self,
        by: &Caller,
        session: &QuerySession,
        draft: &mut Draft,
        key: &str,
    ) -> Result<(), Error> {
        let Some(seed) = session.seed(key, column_name).await? else { return Ok(()) };
        self.load_seed(&by.principal, seed.clone()).boxed().await?;
        let loaded = self.engine().session(by.tenant.id, None)?;
        loaded.adopt_seed(draft, key, &seed).await
    }

    async fn extend_seeds(
        &self,
        by: &Caller,
        mut draft: Draft,
        committed: &Views,
    ) -> Result<Draft, Error> {
        let session = self.draft_session(by.tenant.id, &draft, committed)?;
        for key in session.views()?.written(true) {
            self.copy_seed(by, &session, &mut draft, &key).boxed().await?;
        }
        Ok(draft)
    }

    pub(super) fn draft_session(
        &self,
        tenant: TenantId,
        draft: &Draft,
        committed: &Views,
    ) -> Result<QuerySession, Error> {
        self.engine().session(tenant, None)?.with_draft(draft.apply(committed)?)
    }

    pub(super) fn write_host(&self, tenant: TenantId) -> Arc<dyn WriteHost> {
        Arc::new(TenantHost { admin: self.clone(), tenant })
    }
}

struct TenantHost {
    admin: AdminService,
    tenant: TenantId,
}

impl WriteHost for TenantHost {
    fn store(&self) -> &Store {
        &self.admin.services().store
    }

    fn footer(&self, table: TableId, file: FileId, span: Span) -> Footer {
        self.admin.services().footer(
            self.tenant,
            table,
            file,
            Owner::Bucket(0),
            ShardEpoch(0),
            span,
        )
    }

    fn erased(&self, rows: &RecordBatch) -> Result<Option<Vec<bool>>, Error> {
        let people = erased::people(self.admin.services(), self.tenant)?;
        Ok(people.map(|people| people.rows("", rows)).transpose().map_err(StorageError::from)?)
    }

    fn refresh<'a>(&'a self, layer: Layer, mart: &'a str) -> BoxFuture<'a, Result<(), Error>> {
        let (admin, tenant, mart) = (self.admin.clone(), self.tenant, mart.to_owned());
        let build = async move {
            lakewright_marts::catch_up(admin.services(), admin.engine(), tenant, layer, &mart).await
        };
        self.admin.services().work.clone().of_tenant(tenant, build.boxed()).boxed()
    }
}
