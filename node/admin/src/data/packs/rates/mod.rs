//! The RPC that lists and changes exchange rates, and the addition of published ones.

mod entered;

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Requester, Resource};
use lakewright_catalog::records::Pack as Record;
use lakewright_proto::{Error, TenantId, invalid};
use lakewright_query::marts::{LoadedPack, VIEWS};
use lakewright_server::auth::Action;
use lakewright_storage::pack::{FOLLOWED_RATES, RateSheet};
use tonic::Request;

use super::PackHandler;
use super::settings::Files;
use crate::base::Base;
use crate::ecb;
use crate::ecb::Ecb;

/// Returns the files of a pack with other rates, unless they are the same.
fn with_rates(
    old: &LoadedPack,
    change: impl FnOnce(&mut RateSheet) -> Result<(), Error>,
) -> Result<Option<Files>, Error> {
    let before = RateSheet::of(&old.files)?;
    let mut sheet = before.clone();
    change(&mut sheet)?;
    if sheet == before {
        return Ok(None);
    }
    let mut files = old.files.clone();
    sheet.write(&mut files)?;
    Ok(Some(files))
}

/// Returns the packs that have rates, or that read them and cannot borrow those of another.
fn users_of_rates(pinned: &[Arc<LoadedPack>]) -> Vec<String> {
    let mut names = Vec::new();
    for pack in pinned.iter().map(|loaded| &loaded.pack) {
        let is_pinned = |name: &String| pinned.iter().any(|of| of.pack.name() == name.as_str());
        let borrows = Record::BUILTIN.contains(&pack.name()) && pack.reads().iter().any(is_pinned);
        let reads = pack.name() != VIEWS
            && pack
                .marts()
                .iter()
                .any(|mart| mart.sql.to_ascii_lowercase().contains("system.rates"));
        if !pack.rates().is_empty() || reads && !borrows {
            names.push(pack.name().to_owned());
        }
    }
    names.sort_by_key(|name| !Record::BUILTIN.contains(&name.as_str()));
    names
}

/// Handles the call on exchange rates.
#[derive(Clone)]
pub struct RateHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) packs: Arc<PackHandler>,
    pub(crate) ecb: Arc<Ecb>,
}

impl RateHandler {
    /// Returns the pinned packs that follow published rates.
    pub(crate) fn following_rates(&self, tenant: TenantId) -> Result<Vec<Arc<LoadedPack>>, Error> {
        let mut packs = self.base.engine().packs(tenant)?.to_vec();
        packs.retain(|loaded| loaded.files.iter().any(|(path, _)| path == FOLLOWED_RATES));
        Ok(packs)
    }

    pub(crate) async fn configure_rates(
        &self,
        request: Request<pb::ConfigureRatesRequest>,
    ) -> Result<pb::ConfigureRatesResponse, Error> {
        let r = request.get_ref();
        let is_read =
            r.remove.len() + r.set.len() + r.csv.len() + r.follow.len() + r.unfollow.len() == 0;
        let caller = match self.base.caller(&request, &r.tenant, Action::ChangeRates) {
            // Whoever closes a month must see its rates.
            Err(_) if is_read => self
                .base
                .caller(&request, &r.tenant, Action::CloseMonths)
                .or_else(|_| self.base.caller(&request, &r.tenant, Action::ReadPacks))?,
            caller => caller?,
        };
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let packs = users_of_rates(&self.base.engine().packs(tenant)?);
        let pack = match packs.first() {
            _ if !r.pack.is_empty() => r.pack.clone(),
            Some(first) => first.clone(),
            None if is_read => return Ok(pb::ConfigureRatesResponse::default()),
            None => return Err(invalid("no pinned pack converts currencies")),
        };
        let follow: Vec<String> =
            r.follow.iter().map(|code| entered::currency(code)).collect::<Result<_, _>>()?;
        let mut history = Arc::new(ecb::History::default());
        if !follow.is_empty() {
            history = Box::pin(self.ecb.history()).await?;
        }
        let edit = |old: &LoadedPack| {
            with_rates(old, |sheet| {
                entered::apply(sheet, &r)?;
                history.require(&follow)?;
                sheet.followed.extend(follow.iter().cloned());
                history.extend(sheet, &follow)
            })
        };
        let expected = Resource::Pin(tenant, pack.clone()).at(&r.etag);
        let by = self.base.requester(&caller, &r.request_id, &r)?.expecting(expected);
        let loaded = Box::pin(self.packs.edit_pack(by, tenant, &pack, &edit)).await?;
        let sheet = RateSheet::of(&loaded.files)?;
        let base = sheet.base().to_owned();
        let mut rates = Vec::new();
        for (currency, dated) in sheet.rates.iter().filter(|(code, _)| **code != base) {
            rates.extend(dated.iter().map(|(from, rate)| pb::ExchangeRate {
                currency: currency.clone(),
                valid_from: from.to_string(),
                rate: RateSheet::format_rate(*rate),
            }));
        }
        let followed = Vec::from_iter(sheet.followed);
        let etag = loaded.pack.hash().to_owned();
        Ok(pb::ConfigureRatesResponse { pack, packs, base, rates, followed, etag })
    }

    /// Adds the published rates to the packs that follow them.
    pub(crate) async fn follow_published(&self, tenant: TenantId) -> Result<(), Error> {
        let history = Box::pin(self.ecb.history()).await?;
        let edit = |old: &LoadedPack| {
            with_rates(old, |sheet| {
                let followed = Vec::from_iter(sheet.followed.clone());
                history.extend(sheet, &followed)
            })
        };
        let mut followed = Vec::new();
        for old in self.following_rates(tenant)? {
            let by = Requester::from("node");
            let new = Box::pin(self.packs.edit_pack(by, tenant, old.pack.name(), &edit)).await?;
            followed.extend(RateSheet::of(&new.files)?.followed);
        }
        // A discontinued currency does not hold back the others.
        history.require(&followed)?;
        history.require_recent()
    }
}
