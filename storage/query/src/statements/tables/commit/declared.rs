//! Turns the views and tables that a configuration declares into one command, which its caller
//! commits together with packs and access rules.

use std::sync::Arc;

use lakewright_catalog::command::{Command, CommitExtent, CommitTables};
use lakewright_proto::{Error, TenantId};

use super::pack::Staged;
use super::rows::store_changes;
use super::{Committer, new_revision};
use crate::relations::views::SavedRelation;
use crate::statements::tables::store::{StoredTable, store_table};
use crate::statements::tables::{Draft, queries};
use crate::statements::views::check::{self, ViewChange};
use crate::statements::views::succession::Inputs;

impl Committer {
    /// Returns a change as it commits. The tables in `continued` keep their files.
    fn settled(
        &self,
        tenant: TenantId,
        draft: &Draft,
        change: &ViewChange,
        continued: &[String],
    ) -> Result<ViewChange, Error> {
        let mut change = change.clone();
        for relation in change.views.all.values_mut().filter(|relation| relation.is_pending()) {
            if let SavedRelation::Table(table) = Arc::make_mut(relation) {
                new_revision(table);
            }
        }
        let checker = check::checker(&self.resources, tenant)?;
        change.footprint = draft.footprint(&checker.scope, &change.old, &change.views)?;
        change.drops.retain(|key| !continued.contains(key));
        Ok(change)
    }

    pub(crate) async fn outline_declared(
        &self,
        tenant: TenantId,
        draft: &Draft,
        change: &ViewChange,
    ) -> Result<Command, Error> {
        let continued = change.views.written(true);
        let replaced = change.views.written(false);
        let mut change = self.settled(tenant, draft, change, &continued)?;
        change.builds.clear();
        let written = continued.into_iter().chain(replaced);
        let inputs: Inputs = written.map(|key| (key, Default::default())).collect();
        Ok(Command::PinViews(self.prepare_pin(tenant, &change, &inputs, String::new()).await?))
    }

    pub(crate) async fn prepare_declared(
        &self,
        tenant: TenantId,
        draft: &Draft,
        change: &ViewChange,
        action: String,
    ) -> Result<Command, Error> {
        let mut tables = Vec::new();
        if !draft.is_empty() {
            self.host.require_lake()?;
            let after = draft.apply(&change.old)?;
            let planner = queries::of_commit(&self.resources, tenant, after.clone())?;
            for key in after.written(false) {
                tables.push(store_table(&planner, &change.old, &key).await?);
            }
            tables.extend(store_changes(&planner, &change.old).await?);
        }
        let continued = tables.iter().filter(|table| table.rows.commit.build.is_incremental());
        let continued = Vec::from_iter(continued.map(|table| table.key().clone()));
        let change = self.settled(tenant, draft, change, &continued)?;
        let inputs =
            tables.iter().map(|table| (table.key().clone(), table.reads.clone())).collect();
        let definitions = self.prepare_pin(tenant, &change, &inputs, action).await?;
        if tables.is_empty() {
            return Ok(Command::PinViews(definitions));
        }
        Ok(Command::CommitTables(Box::new(CommitTables {
            tenant,
            action: definitions.action.clone(),
            tables: StoredTable::link(tables),
            extent: CommitExtent::Definitions(Box::new(definitions)),
        })))
    }

    pub(crate) async fn build_declared(&self, tenant: TenantId, change: &ViewChange) {
        let pack = self.views(tenant).ok().and_then(|views| views.hash.clone());
        let staged = Staged { pack, views: change.builds.iter().cloned().collect() };
        self.build_remaining(tenant, change, &staged).await;
    }
}
