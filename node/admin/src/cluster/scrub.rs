//! The scrub's RPCs, restricted to system administrators because they name every tenant's objects.

use std::sync::Arc;

use lakewright_actors::repair;
use lakewright_api::admin as pb;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use lakewright_server::scrub;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use super::ClusterHandler;

impl ClusterHandler {
    pub(crate) async fn get_scrub(
        &self,
        request: Request<pb::GetScrubRequest>,
    ) -> Result<pb::ScrubStatus, Error> {
        self.base.caller(&request, "", Action::ManageBackups)?;
        scrub::status(&self.base.services().store).await
    }

    pub(crate) async fn run_scrub(
        &self,
        request: Request<pb::RunScrubRequest>,
    ) -> Result<ReceiverStream<Result<pb::ScrubPass, Status>>, Error> {
        let caller = self.base.caller(&request, "", Action::ManageBackups)?;
        if request.get_ref().accept_losses {
            repair::accept_losses(self.base.services(), &caller.principal.email).await?;
        }
        let services = Arc::clone(self.base.services());
        let scrubber = Arc::clone(&self.scrubber);
        let is_unlimited = request.get_ref().unlimited;
        let (sender, receiver) = mpsc::channel(1);
        self.base.services().work.spawn(async move {
            let pass = scrubber.run_now(&services, is_unlimited);
            if let Some(result) = services.stop_fetching.run_until_cancelled(pass).await {
                // The caller may have disconnected.
                let _ = sender.send(result.map_err(Status::from)).await;
            }
        });
        Ok(ReceiverStream::new(receiver))
    }
}
