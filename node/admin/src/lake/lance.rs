//! RPCs for the Lance datasets of vector indexes.

use futures::FutureExt as _;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_server::auth::Action;
use tonic::Request;

use super::LakeHandler;
use crate::convert::time;
use crate::pages::page;

impl LakeHandler {
    pub(crate) async fn list_lance_datasets(
        &self,
        request: Request<pb::ListLanceDatasetsRequest>,
    ) -> Result<pb::ListLanceDatasetsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTables)?;
        let r = request.get_ref();
        let all = self.lance_datasets(caller.tenant.id).await?.datasets;
        let (datasets, next_page_token) =
            page(all, r.page_size, &r.page_token, |dataset| dataset.index.clone())?;
        Ok(pb::ListLanceDatasetsResponse { datasets, next_page_token })
    }

    pub(crate) async fn publish_lance_datasets(
        &self,
        request: Request<pb::PublishLanceDatasetsRequest>,
    ) -> Result<pb::ListLanceDatasetsResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let tenant = caller.tenant.id;
        let lance = self.lance.clone();
        if !lance.is_enabled {
            let message = "Lance datasets are disabled; set `lance.enabled = true` on the node";
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let publish = async move { lance.publish(tenant).await }.boxed();
        self.base.services().work.clone().of_tenant(tenant, publish).await?;
        self.lance_datasets(tenant).await
    }

    async fn lance_datasets(
        &self,
        tenant: TenantId,
    ) -> Result<pb::ListLanceDatasetsResponse, Error> {
        let datasets =
            self.lance.list(tenant).boxed().await?.into_iter().map(|p| pb::LanceDataset {
                index: p.index,
                uri: p.uri,
                version: p.version,
                rows: p.rows,
                dimensions: p.width as u64,
                is_current: p.is_current,
                published_at: Some(time(p.at)),
            });
        Ok(pb::ListLanceDatasetsResponse { datasets: datasets.collect(), ..Default::default() })
    }
}
