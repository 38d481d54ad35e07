//! The RPC that reads and changes the time zone and fiscal year of a tenant's metrics.

use lakewright_api::admin as pb;
use lakewright_catalog::command::Resource;
use lakewright_metrics::{Calendar, SAVED_PACK};
use lakewright_proto::{Error, TenantId, invalid};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_storage::pack::{CALENDAR, ChosenCalendar};
use tonic::Request;

use super::PackHandler;
use super::settings::Files;

fn changed(old: &Calendar, request: &pb::ConfigureCalendarRequest) -> Calendar {
    let zone = Some(request.zone.trim()).filter(|zone| !zone.is_empty());
    let month = Some(request.fiscal_year_starts).filter(|month| *month != 0);
    Calendar {
        zone: zone.unwrap_or(&old.zone).to_owned(),
        fiscal_year_starts: month.unwrap_or(old.fiscal_year_starts),
    }
}

fn checked(Calendar { zone, fiscal_year_starts }: Calendar) -> Result<ChosenCalendar, Error> {
    let chosen = ChosenCalendar { zone, fiscal_year_starts };
    if !chosen.has_known_zone() {
        let zone = chosen.zone;
        Err(invalid(format!("unknown time zone {zone:?}; use a name such as America/New_York")))
    } else if fiscal_year_starts > 12 {
        Err(invalid("fiscal_year_starts must be a month from 1 to 12"))
    } else {
        Ok(chosen)
    }
}

impl PackHandler {
    pub(crate) async fn configure_calendar(
        &self,
        request: Request<pb::ConfigureCalendarRequest>,
    ) -> Result<pb::TenantCalendar, Error> {
        let r = request.get_ref();
        let is_read = r.zone.is_empty() && r.fiscal_year_starts == 0;
        let action = if is_read { Action::ReadPacks } else { Action::ManagePacks };
        let caller = self.base.caller(&request, &r.tenant, action)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let current = self.calendar(tenant)?;
        if changed(&current, &r) != current {
            checked(changed(&current, &r))?;
            let by = self.base.requester(&caller, "", &r)?;
            Box::pin(self.pin_saved_pack(&by, tenant)).await?;
            let by = by.expecting(Resource::Pin(tenant, SAVED_PACK.to_owned()).at(&r.etag));
            // The plan of the new version checks that no other pack sets other values.
            let edit = |old: &LoadedPack| -> Result<Option<Files>, Error> {
                let chosen = checked(changed(&self.calendar(tenant)?, &r))?;
                let mut files = old.files.clone();
                files.retain(|(path, _)| path != CALENDAR);
                files.push((CALENDAR.to_owned(), chosen.file()));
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
        Ok(self.base.engine().session(tenant, None)?.definitions()?.calendar.clone())
    }
}
