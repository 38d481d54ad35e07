//! Gives an inferred table to each chosen CRM object that no pinned pack maps.

use futures::FutureExt as _;
use lakewright_actors::packs::infer::table_name;
use lakewright_actors::runs::mapped_streams;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, SourceKind, invalid};
use lakewright_storage::pack::Nested;
use lakewright_storage::pack::draft::{Draft, Operation};

use super::{Flow, Part};

/// Both CRMs report a deletion as a record with one of these flags.
const DELETED: &str = "$.IsDeleted | $.archived";

impl Flow<'_> {
    /// Pins one pack for each object, so that a later call can add another. The records reach
    /// Bronze without it, so a failure is only a notice.
    pub(super) async fn pin_other_objects(&mut self, part: &Part) -> Result<(), Error> {
        let mapped = mapped_streams(self.handler.base.services(), self.tenant)?;
        for stream in self.streams(part).await?.into_iter().map(|stream| stream.name) {
            if mapped.contains(&stream) {
                continue;
            }
            if let Err(e) = self.pin_object(part, &stream).boxed().await {
                self.done.notices.push(format!(
                    "stream {stream} has no table until you connect {} again: {}",
                    part.name, e.message
                ));
            }
        }
        Ok(())
    }

    async fn pin_object(&mut self, part: &Part, stream: &str) -> Result<(), Error> {
        let (tenant, connector) = self.names(part);
        let name = table_name(stream);
        if self.is_pinned(&name)? {
            return Err(invalid(format!("another pack named {name} is pinned")));
        }
        let mut nested = self.request.get_ref().nested.clone();
        // All of a HubSpot record's own fields are inside `properties`.
        if nested.is_empty() && part.kind == SourceKind::HubSpot {
            Nested::Columns.as_str().clone_into(&mut nested);
        }
        let infer = pb::InferPackRequest {
            tenant: tenant.clone(),
            connector,
            stream: stream.to_owned(),
            nested,
        };
        let mut inferred =
            self.handler.packs.infer_named_pack(self.call(infer), Some(name), &[]).boxed().await?;
        for file in &mut inferred.files {
            file.content = with_deletions(file)?;
        }
        let files = inferred.files;
        self.load(pb::LoadPackRequest { files, pin_tenant: tenant, ..Default::default() }).await?;
        self.done.notices.extend(inferred.remarks);
        Ok(())
    }
}

/// Makes the CRM's deletions remove the rows of an inferred entity.
fn with_deletions(entities: &pb::PackFile) -> Result<Vec<u8>, Error> {
    let mut draft = Draft::read(&[(entities.path.clone(), entities.content.clone())])?;
    if let Some(root) = draft.entities.first_mut() {
        let delete = vec!["true".to_owned()];
        root.operation = Some(Operation { path: DELETED.to_owned(), delete, ..Default::default() });
    }
    Ok(draft.render()?.into_bytes())
}
