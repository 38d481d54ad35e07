//! Checks and stores the pack versions that table transactions pin.

use std::sync::Arc;

use lakewright_actors::packs::tables::plan_revision;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{PackPins, Packs, Tables};
use lakewright_catalog::records::Table;
use lakewright_marts::{Candidate, Proposal, check};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_query::LoadedPack;
use lakewright_storage::pack::{MARTS, Pack};

use super::review::refusal;
use super::{PackHandler, new_record};
use crate::access::Caller;

pub(crate) fn require_allowed(plan: &[pb::PackPlanEntry]) -> Result<(), Error> {
    let refused = plan.iter().filter(|p| p.action() == pb::PackPlanAction::Refused);
    let refused: Vec<_> = refused.map(|p| format!("{}: {}", p.entity, p.reason)).collect();
    if refused.is_empty() {
        return Ok(());
    }
    let message = format!("the pack cannot be used:\n- {}", refused.join("\n- "));
    Err(Error::new(ErrorCode::InvalidArgument, message))
}

impl PackHandler {
    /// A pack that defines nothing is a mistake, unless it removes the last marts or metrics of a
    /// pinned one. Returns the file that makes such a version valid.
    pub(super) fn emptied_marts(
        &self,
        tenant: Option<TenantId>,
        files: &[pb::PackFile],
    ) -> Result<Option<pb::PackFile>, Error> {
        let (Some(tenant), [only]) = (tenant, files) else { return Ok(None) };
        let marts = pb::PackFile { path: MARTS.to_owned(), content: b"marts: []\n".to_vec() };
        let both = [only, &marts].map(|file| (file.path.clone(), file.content.clone()));
        let Ok(pack) = Pack::parse(&both) else { return Ok(None) };
        let pinned = self.base.engine().packs(tenant)?;
        let is_emptied = pinned
            .iter()
            .any(|old| old.pack.name() == pack.name() && old.pack.entities().is_empty());
        Ok(is_emptied.then_some(marts))
    }

    /// Stores a pack version if it can be pinned. The table that it `revises` may change freely.
    pub(crate) async fn store_pack(
        &self,
        caller: &Caller,
        files: Vec<(String, Vec<u8>)>,
        revises: Option<&str>,
        dry_run: bool,
    ) -> Result<Arc<LoadedPack>, Error> {
        let tenant = caller.tenant.id;
        let files = files.into_iter().map(|(path, content)| pb::PackFile { path, content });
        let pack = self.pack_or_files(tenant, "", files.collect())?;
        Box::pin(self.restored_views(tenant, &pack)).await?;
        Box::pin(self.check_pack(tenant, &pack, revises)).await?;
        if !dry_run {
            self.base
                .propose(&caller.principal, "", Command::PutPack(new_record(&pack, tenant)))
                .await?;
        }
        Ok(pack)
    }

    /// Fails if a pack version would break a table, mart, metric or view.
    pub(crate) async fn check_pack(
        &self,
        tenant: TenantId,
        pack: &Arc<LoadedPack>,
        revises: Option<&str>,
    ) -> Result<(), Error> {
        let find =
            |name| self.base.services().catalog.view().table_by_name(tenant, Layer::Silver, name);
        let Some(table) = revises.map(find).transpose()?.flatten() else {
            return require_allowed(&self.plan(tenant, pack).await?.1.plan);
        };
        require_allowed(&self.revision_conflicts(&table, pack).await?)
    }

    /// Returns the objects that would break if a table had exactly the columns of a pack version.
    pub(super) async fn revision_conflicts(
        &self,
        table: &Table,
        pack: &Arc<LoadedPack>,
    ) -> Result<Vec<pb::PackPlanEntry>, Error> {
        let tables = plan_revision(self.base.services(), table, &pack.pack, &[])?;
        let candidate =
            Candidate { pack: Arc::clone(pack), tables, entities: Vec::new(), former_name: None };
        let proposal = Proposal::of(table.tenant_id, &Arc::new(candidate));
        let checked = check::check(self.base.engine(), &proposal, pack).await?;
        let mut plan = self.view_conflicts(&proposal, pack).await?;
        plan.extend(self.policy_conflicts(&proposal).await?);
        plan.extend(checked.refused.into_iter().map(|(what, why)| refusal(what, why.message)));
        Ok(plan)
    }

    /// Updates what depends on a newly pinned pack version.
    pub(crate) async fn after_pin(&self, tenant: TenantId, pack: &LoadedPack) {
        if let Err(e) = Box::pin(self.update_view_types(tenant, &pack.pack)).await {
            tracing::warn!(error = %e, "cannot update the column types of views");
        }
        if let Err(e) = Box::pin(self.note_builtin(tenant, pack)).await {
            tracing::warn!(error = %e, "cannot record that a pack is built in; will retry");
        }
    }

    /// Returns a pack's pinned version, and a time after the creation of every version that an
    /// operation on its tables has used.
    pub(super) fn pinned_by_operation(
        &self,
        tenant: TenantId,
        name: &str,
    ) -> Result<Option<(String, i64)>, Error> {
        let view = self.base.services().catalog.view();
        let Some(pinned) = view.get::<PackPins>(&(tenant, name.to_owned()))? else {
            return Ok(None);
        };
        let mut used = std::collections::BTreeSet::new();
        let mut at = 0;
        for (_, table) in view.scan::<Tables>(&(tenant, Layer::Silver))? {
            for operation in
                view.operations(table.id).take_while(|_| table.pack.as_ref() == Some(&pinned))
            {
                let operation = operation?;
                used.extend(operation.pack_before.into_iter().chain(operation.pack_after));
            }
        }
        for hash in used {
            at = at.max(view.get::<Packs>(&hash)?.map_or(0, |pack| pack.created_at));
        }
        Ok(Some((pinned, at + 1)))
    }
}
