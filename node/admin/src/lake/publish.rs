//! The RPC that publishes tables as Iceberg and reports their state.

use lakewright_api::admin as pb;
use lakewright_catalog::reads::lake::publish::Publishable;
use lakewright_catalog::records::IcebergMetadata;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use tonic::Request;

use super::LakeHandler;
use crate::access::not_found;
use crate::convert::time;

impl LakeHandler {
    pub(crate) async fn publish_tables(
        &self,
        request: Request<pb::PublishTablesRequest>,
    ) -> Result<pb::PublishTablesResponse, Error> {
        let r = request.get_ref();
        let action = if r.status_only { Action::ReadTables } else { Action::MaintainTables };
        let tenant = self.base.caller(&request, &r.tenant, action)?.tenant.id;
        let selected = || -> Result<Vec<Publishable>, Error> {
            let mut all = self.base.services().catalog.view().publishable_tables(tenant)?;
            all.retain(|t| {
                r.table.is_empty() || r.table == t.name.qualified() || r.table == t.name.name
            });
            if all.is_empty() && !r.table.is_empty() {
                return Err(not_found(format_args!("Iceberg table {:?}", r.table)));
            }
            Ok(all)
        };
        match (r.status_only, r.table.is_empty()) {
            (true, _) => {}
            (false, true) => self.publisher.publish_all(tenant).await?,
            (false, false) => {
                for table in selected()? {
                    self.publisher.publish_now(&table.name).await?;
                }
            }
        }
        Ok(pb::PublishTablesResponse { tables: selected()?.iter().map(message).collect() })
    }
}

fn message(table: &Publishable) -> pb::IcebergTable {
    let metadata = table.metadata();
    pb::IcebergTable {
        table: table.name.qualified(),
        status: table.status().to_owned(),
        path: table.path().unwrap_or_default(),
        metadata_location: metadata.map(IcebergMetadata::location).unwrap_or_default(),
        version: metadata.map_or(0, |m| m.snapshot.version),
        published_at: metadata.map(|m| time(m.published_at)),
        error: table.error().unwrap_or_default().to_owned(),
    }
}
