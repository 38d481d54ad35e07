//! The RPC that declares a copy of the lake moved or cloned.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, SiteCommand};
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use tonic::Request;

use super::ClusterHandler;
use crate::access::not_found;

impl ClusterHandler {
    pub(crate) async fn check_place(
        &self,
        request: Request<pb::CheckPlaceRequest>,
    ) -> Result<pb::PlaceStatus, Error> {
        let caller = self.base.caller(&request, "", Action::ManageNodes)?;
        for command in self.place_commands(request.get_ref())? {
            self.base.propose(&caller.principal, "", Command::Site(command)).await?;
        }
        let view = self.base.services().catalog.view();
        let site = view.site()?;
        let state = match (site.clone_id, site.copy) {
            _ if site.is_undecided() => "undecided",
            (Some(_), _) => "clone",
            (None, Some(_)) => "moved",
            (None, None) => "original",
        };
        let urls: BTreeSet<String> = site.places.iter().map(|place| place.url.clone()).collect();
        Ok(pb::PlaceStatus {
            state: state.to_owned(),
            cluster_id: view.public_id(&self.base.services().cluster)?.to_string(),
            places: urls.into_iter().collect(),
            paused: view.paused_integrations(None)?.into_keys().collect(),
            notice: site.notice().unwrap_or_default().text,
        })
    }

    fn place_commands(&self, r: &pb::CheckPlaceRequest) -> Result<Vec<SiteCommand>, Error> {
        match (r.moved, r.cloned, r.resume.as_slice()) {
            (true, false, []) => Ok(vec![SiteCommand::Moved]),
            (false, true, []) => Ok(vec![SiteCommand::Cloned]),
            (false, false, names) => {
                let paused = self.base.services().catalog.view().paused_integrations(None)?;
                let resume = |name: &String| {
                    let resume = paused.get(name).cloned().map(SiteCommand::Resume);
                    resume.ok_or_else(|| not_found(format_args!("paused integration {name:?}")))
                };
                names.iter().map(resume).collect()
            }
            _ => Err(invalid("set only one of moved, cloned and resume")),
        }
    }
}
