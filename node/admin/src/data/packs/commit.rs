//! Commits a write transaction: loads its seeds, builds its tables, and pins them with its views.

use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_actors::packs::infer::column_name;
use lakewright_catalog::command::TableBuild;
use lakewright_marts::Staging;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_query::views::{Draft, TableEdit, Views};
use lakewright_storage::crash;

use super::new_record;
use super::view_pack::load;
use super::views::ViewEndpoint;
use crate::access::Caller;
use crate::service::AdminService;

impl ViewEndpoint {
    pub(super) async fn commit_draft(&self, by: &Caller, mut draft: Draft) -> Result<(), Error> {
        let (admin, tenant) = (&self.admin, by.tenant.id);
        if let Some((table, edit)) = &draft.silver {
            return admin.edit_table(by, table, edit, false).boxed().await;
        }
        let before = admin.views(tenant)?;
        draft.drop_backups(&before)?;
        let (mut views, mut tables) = (draft.apply(&before)?, Vec::new());
        for key in views.unbuilt() {
            if let Some(seed) = views.revise(&key, column_name)? {
                admin.load_seed(&by.principal, seed).boxed().await?;
            }
        }
        // A table depends on nothing once it is built, so builds need not wait for each other.
        for key in views.unbuilt() {
            tables.push(admin.build_table(tenant, &before, &mut views, &key).boxed().await?);
        }
        crash::point("sql.tables.built");
        draft.settle(&views);
        let (draft, tables) = (&draft, &tables);
        let pin = |current: Arc<Views>| {
            async move {
                let session = admin.view_session(tenant)?;
                let (change, action) = session.check_draft(&current, draft).await?;
                let is_same =
                    change.views.all == current.all && change.views.project == current.project;
                if is_same && change.builds.is_empty() {
                    return Ok(());
                }
                let by = by.principal.email.as_str().into();
                admin.pin_views(&by, tenant, &change, tables.clone(), action).boxed().await
            }
            .boxed()
        };
        self.in_turn(tenant, pin).await?;
        for seed in &before.seeds() - &views.seeds() {
            if let Err(e) = admin.edit_table(by, &seed, &TableEdit::Drop, false).boxed().await {
                tracing::warn!(table = seed, error = %e, "cannot drop the table of a former seed");
            }
        }
        Ok(())
    }
}

impl AdminService {
    /// Writes the rows of a table and checks its constraints.
    async fn build_table(
        &self,
        tenant: TenantId,
        before: &Views,
        views: &mut Views,
        key: &str,
    ) -> Result<TableBuild, Error> {
        let pack = load(&self.view_session(tenant)?.recipe(views, key).await?)?;
        let staging = Staging {
            tenant,
            pack: Arc::clone(&pack),
            changed: vec![key.to_owned()],
            dropped: before.drops_table(views, key).then(|| key.to_owned()).into_iter().collect(),
        };
        let mut commit = self.stage(staging, "table").await?.pop().ok_or_else(|| {
            let message = format!("a mart that {key} reads changed during its build; try again");
            Error::new(ErrorCode::Conflict, message)
        })?;
        commit.build.refresh.get_or_insert_default().frozen = true;
        let session = self.engine().session(tenant, Some(commit.build.snapshot))?;
        session.with_draft(views.clone())?.verify_table(key).await?;
        Ok(TableBuild { pack: new_record(&pack, tenant), commit })
    }
}
