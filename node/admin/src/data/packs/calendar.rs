//! The RPC that reads and changes the time zone and fiscal year of a tenant's metrics.

use lakewright_api::admin as pb;
use lakewright_catalog::command::Resource;
use lakewright_metrics::{Calendar, SAVED_PACK};
use lakewright_proto::{Error, TenantId};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use tonic::Request;

use super::settings::Files;
use crate::service::AdminService;

/// The name of a saved metric's file has no second dot, so it cannot be this one.
const FILE: &str = "metrics/pack.calendar.yaml";

fn changed(old: &Calendar, request: &pb::ConfigureCalendarRequest) -> Calendar {
    let zone = Some(request.zone.trim()).filter(|zone| !zone.is_empty());
    let month = Some(request.fiscal_year_starts).filter(|month| *month != 0);
    Calendar {
        zone: zone.unwrap_or(&old.zone).to_owned(),
        fiscal_year_starts: month.unwrap_or(old.fiscal_year_starts),
    }
}

impl AdminService {
    pub(crate) async fn configure_calendar(
        &self,
        request: Request<pb::ConfigureCalendarRequest>,
    ) -> Result<pb::TenantCalendar, Error> {
        let r = request.get_ref();
        let is_read = r.zone.is_empty() && r.fiscal_year_starts == 0;
        let action = if is_read { Action::ReadPacks } else { Action::ManagePacks };
        let caller = self.caller(&request, &r.tenant, action)?;
        let (r, tenant) = (request.into_inner(), caller.tenant.id);
        let current = self.calendar(tenant)?;
        if changed(&current, &r) != current {
            let by = self.requester(&caller, "", &r)?;
            Box::pin(self.pin_saved_pack(&by, tenant)).await?;
            let by = by.expecting(Resource::Pin(tenant, SAVED_PACK.to_owned()).at(&r.etag));
            // The plan of the new version checks the values, and that no other pack sets others.
            let edit = |old: &LoadedPack| -> Result<Option<Files>, Error> {
                let Calendar { zone, fiscal_year_starts } = changed(&self.calendar(tenant)?, &r);
                let zone = serde_json::Value::from(zone);
                let text = format!(
                    "calendar:\n  zone: {zone}\n  fiscal_year_starts: {fiscal_year_starts}\n"
                );
                let mut files = old.files.clone();
                files.retain(|(path, _)| path != FILE);
                files.push((FILE.to_owned(), text.into_bytes()));
                Ok(Some(files))
            };
            Box::pin(self.edit_pack(by, tenant, SAVED_PACK, &edit)).await?;
        }
        let saved = self.pinned_version(tenant, SAVED_PACK)?;
        let etag = saved.map(|saved| saved.pack.hash().to_owned()).unwrap_or_default();
        let Calendar { zone, fiscal_year_starts } = self.calendar(tenant)?;
        Ok(pb::TenantCalendar { zone, fiscal_year_starts, etag })
    }

    fn calendar(&self, tenant: TenantId) -> Result<Calendar, Error> {
        Ok(self.engine().session(tenant, None)?.definitions()?.calendar.clone())
    }
}
