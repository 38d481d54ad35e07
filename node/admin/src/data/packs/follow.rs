//! Pins the pack versions with which connectors follow their sources' schemas.

use lakewright_actors::packs::tables::pin_for_run;
use lakewright_actors::services::pack_updates::PackUpdate;
use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_proto::Error;

use super::new_record;
use super::store::require_allowed;
use crate::service::AdminService;

impl AdminService {
    /// Serves the node's readers until they stop. Each waits for at most one update.
    pub async fn watch_pack_updates(self) {
        let services = self.services();
        let next = || services.stop_fetching.run_until_cancelled(services.pack_updates.next());
        while let Some((update, mut done)) = next().await.flatten() {
            let admin = self.clone();
            services.work.spawn(async move {
                let result = tokio::select! {
                    result = Box::pin(admin.update_pack(update)) => result,
                    () = done.closed() => return,
                };
                // The reader may have stopped.
                let _ = done.send(result);
            });
        }
    }

    async fn update_pack(&self, update: PackUpdate) -> Result<(), Error> {
        let PackUpdate { run, replaces, files } = update;
        let (tenant, catalog) = (run.tenant_id, &self.services().catalog);
        let files = files.into_iter().map(|(path, content)| pb::PackFile { path, content });
        let pack = self.pack_or_files(tenant, "", files.collect())?;
        require_allowed(&self.plan(tenant, &pack).await?.1.plan)?;
        catalog.propose("node", Command::PutPack(new_record(&pack, tenant))).await?;
        pin_for_run(self.services(), &run, &replaces, pack.pack.hash()).await?;
        self.after_pin(tenant, &pack).await;
        Ok(())
    }
}
