//! Keeps a pack's decisions about its columns, and finds the objects that use a column.

use std::sync::Arc;

use lakewright_actors::transaction::Undo;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{PackPins, Packs};
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer, TenantId};
use lakewright_query::LoadedPack;
use lakewright_storage::pack::draft::{ENTITIES, inherit};
use lakewright_storage::pack::{Entity, Pack};

use super::PackHandler;

/// The objects that a pack version without some columns would break.
#[derive(Default)]
pub(crate) struct ColumnUsers {
    /// Those that use a column by name.
    pub by_name: Vec<String>,
    /// Whether other views select one with `*`.
    pub by_wildcard: bool,
}

impl PackHandler {
    /// Restates a pack's decisions if it would lose those of the pinned version. Returns whether
    /// the files changed.
    pub(super) fn restate_decisions(
        &self,
        tenant: Option<TenantId>,
        pack: &Pack,
        files: &mut [pb::PackFile],
    ) -> Result<bool, Error> {
        let Some(file) = files.iter_mut().find(|file| file.path == ENTITIES) else {
            return Ok(false);
        };
        let catalog = &self.base.services().catalog;
        let pin =
            |tenant: TenantId| catalog.view().get::<PackPins>(&(tenant, pack.name().to_owned()));
        let Some(hash) = tenant.map(pin).transpose()?.flatten() else { return Ok(false) };
        if !self
            .base
            .services()
            .packs
            .pack(catalog, &hash)?
            .entities()
            .iter()
            .any(Entity::is_inferred)
        {
            return Ok(false);
        }
        let mut pinned = catalog.view().get::<Packs>(&hash)?.into_iter().flat_map(|of| of.files);
        let Some(old) = pinned.find(|old| old.path == ENTITIES) else { return Ok(false) };
        let text = String::from_utf8_lossy(&file.content);
        let new = inherit(&String::from_utf8_lossy(&old.content), &text)?.into_bytes();
        let is_changed = new != file.content;
        file.content = new;
        Ok(is_changed)
    }

    /// Returns the users of a table's `columns`, which `pack` lacks.
    pub(crate) async fn column_users(
        &self,
        table: &Table,
        pack: &Arc<LoadedPack>,
        columns: &[String],
    ) -> Result<ColumnUsers, Error> {
        let views = self.base.views(table.tenant_id)?;
        let mut users = ColumnUsers::default();
        let names_column = |sql: &str| {
            let mut words = sql.split(|c: char| !c.is_alphanumeric() && c != '_');
            words.any(|word| columns.contains(&word.to_lowercase()))
        };
        for broken in Box::pin(self.revision_conflicts(table, pack)).await? {
            match broken.entity.strip_prefix("view ").and_then(|name| views.view(name)) {
                Some(view) if !names_column(&view.sql) => users.by_wildcard = true,
                _ => users.by_name.push(broken.entity),
            }
        }
        Ok(users)
    }

    /// Makes an undo keep the columns that it would drop, if views select them only with `*`.
    pub(crate) async fn keep_selected_columns(
        &self,
        tenant: TenantId,
        name: &str,
        undo: &mut Undo,
    ) -> Result<(), Error> {
        let services = self.base.services();
        let table = services.catalog.view().table_by_name(tenant, Layer::Silver, name)?;
        let Some((table, hash)) = table.zip(undo.pack()) else { return Ok(()) };
        let old =
            services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or_default())?;
        let new = self.pack_or_files(tenant, hash, Vec::new())?;
        let columns = |pack: &Pack| -> Vec<String> {
            let entities = pack.entities().iter().filter(|entity| entity.table() == name);
            entities.flat_map(Entity::fields).map(|def| def.name.clone()).collect()
        };
        let mut dropped = columns(&old);
        let remaining = columns(&new.pack);
        dropped.retain(|column| !remaining.contains(column));
        if dropped.is_empty() || self.base.views(tenant)?.all.is_empty() {
            return Ok(());
        }
        let users = self.column_users(&table, &new, &dropped).await?;
        if users.by_wildcard && users.by_name.is_empty() {
            undo.keep_columns(dropped).await?;
        }
        Ok(())
    }
}
