//! Pins the pack versions with which connectors follow their sources' schemas.

use std::sync::Arc;

use lakewright_actors::packs::infer::stored::{alias_in_use, lost_aliases};
use lakewright_actors::packs::tables::pin_for_run;
use lakewright_actors::services::pack_updates::PackUpdate;
use lakewright_actors::transaction::changed_values;
use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::Alert;
use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Step, TenantId, boxed};
use lakewright_storage::pack::{FieldDef, FieldType, Pack};

use super::store::require_allowed;
use super::{PackHandler, new_record};

impl PackHandler {
    /// Serves the node's readers until they stop. Each waits for at most one update.
    #[boxed]
    pub async fn watch_pack_updates(self: Arc<Self>) {
        let services = self.base.services();
        let next = || services.stop_fetching.run_until_cancelled(services.pack_updates.next());
        while let Some((update, mut done)) = next().await.flatten() {
            let handler = self.clone();
            services.work.spawn(async move {
                let result = tokio::select! {
                    result = Box::pin(handler.update_pack(update)) => result,
                    () = done.closed() => return,
                };
                // The reader may have stopped.
                let _ = done.send(result);
            });
        }
    }

    async fn update_pack(&self, update: PackUpdate) -> Result<(), Error> {
        let PackUpdate { run, replaces, files } = update;
        let tenant = run.tenant_id;
        let catalog = &self.base.services().catalog;
        let files = files.into_iter().map(|(path, content)| pb::PackFile { path, content });
        let pack = self.pack_or_files(tenant, "", files.collect())?;
        require_allowed(&self.plan(tenant, &pack).await?.1.plan)?;
        Box::pin(self.require_exact_values(tenant, &replaces, &pack.pack)).await?;
        let warnings = self.text_key_warnings(tenant, &pack.pack)?;
        catalog.propose("node", Command::PutPack(new_record(&pack, tenant))).await?;
        pin_for_run(self.base.services(), &run, &replaces, pack.pack.hash()).await?;
        self.after_pin(tenant, &pack).await;
        for message in warnings {
            let about = Alert::new(tenant, "schema_changed", pack.pack.name(), message);
            let alert = Alert { run: Some(run.id), connector: Some(run.connector_id), ..about };
            catalog.propose("node", Command::RaiseAlert(alert)).await?;
        }
        Ok(())
    }

    /// Fails if a column that becomes a float has a value that a float would round, or if
    /// stored records need an alias that a column loses.
    async fn require_exact_values(
        &self,
        tenant: TenantId,
        old: &str,
        new: &Pack,
    ) -> Result<(), Error> {
        let services = self.base.services();
        let new = Arc::new(new.clone());
        let old = services.packs.pack(&services.catalog, old)?;
        for (was, entity) in old.entities().iter().zip(new.entities()) {
            let is_rounded = |name: &str| {
                let is_float = |f: &FieldDef| f.name == name && f.kind == FieldType::Float;
                entity.fields().iter().any(is_float) && !was.fields().iter().any(is_float)
            };
            let table =
                services.catalog.view().table_by_name(tenant, Layer::Silver, was.table())?;
            let separated = lost_aliases(was, entity);
            let is_at_risk =
                !separated.is_empty() || was.fields().iter().any(|f| is_rounded(&f.name));
            let Some(table) = table.filter(|_| is_at_risk) else { continue };
            let withdrawn = services.catalog.view().withdrawn_from(&table)?;
            let changed = changed_values(services, &table, [&old, &new], &withdrawn).await?;
            if let Some(loss) = changed.iter().find(|loss| separated.contains(&loss.column)) {
                return Err(alias_in_use(&loss.column));
            }
            if let Some(loss) = changed.iter().find(|loss| is_rounded(&loss.column)) {
                let message =
                    format!("float64 would round {} stored values, so choose a type", loss.count)
                        .advise(
                            " with `{} TYPE`",
                            [Step::RetypeColumn.on(&table.name).with(&loss.column)],
                        );
                return Err(Error::new(ErrorCode::InvalidArgument, message));
            }
        }
        Ok(())
    }

    /// Describes the numeric keys that a pack makes strings. Pinning it keeps the keys of the rows.
    pub(super) fn text_key_warnings(
        &self,
        tenant: TenantId,
        new: &Pack,
    ) -> Result<Vec<String>, Error> {
        let mut warnings = Vec::new();
        for entity in new.entities() {
            let name = entity.table();
            let table =
                self.base.services().catalog.view().table_by_name(tenant, Layer::Silver, name)?;
            let table =
                table.filter(|table| entity.text_key_repair(table.key_types.as_deref()).is_some());
            let Some(hash) = table.and_then(|table| table.pack) else { continue };
            let old = self.base.services().packs.pack(&self.base.services().catalog, &hash)?;
            if old
                .entities()
                .iter()
                .any(|was| was.table() == name && was.key_types().len() > entity.key_types().len())
            {
                warnings.push(format!(
                    "the key of {name} becomes a string, but 7 and 7.0 remain one key; to separate \
                     them, change the type of that column to string"
                ));
            }
        }
        Ok(warnings)
    }
}
