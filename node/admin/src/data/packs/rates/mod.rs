//! The RPC that lists and changes exchange rates, and the job that follows published ones.

mod codes;
mod entered;

use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Requester, Resource};
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{Alert, Pack as Record, Status};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, TenantId, boxed, invalid};
use lakewright_query::marts::{LoadedPack, VIEWS};
use lakewright_server::auth::Action;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::pack::{FOLLOWED_RATES, RateSheet};
use tonic::Request;

use super::settings::Files;
use crate::ecb;
use crate::service::AdminService;

/// The delay after a failure to follow them.
const RETRY_AFTER: Duration = Duration::from_secs(3_600);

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

impl AdminService {
    /// Returns the pinned packs that follow published rates.
    pub(crate) fn following_rates(&self, tenant: TenantId) -> Result<Vec<Arc<LoadedPack>>, Error> {
        let mut packs = self.engine().packs(tenant)?.to_vec();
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
        let caller = match self.caller(&request, &r.tenant, Action::ChangeRates) {
            // Whoever closes a month must see its rates.
            Err(_) if is_read => self
                .caller(&request, &r.tenant, Action::CloseMonths)
                .or_else(|_| self.caller(&request, &r.tenant, Action::ReadPacks))?,
            caller => caller?,
        };
        let (r, tenant) = (request.into_inner(), caller.tenant.id);
        let packs = users_of_rates(&self.engine().packs(tenant)?);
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
        let by = self.requester(&caller, &r.request_id, &r)?.expecting(expected);
        let loaded = Box::pin(self.edit_pack(by, tenant, &pack, &edit)).await?;
        let sheet = RateSheet::of(&loaded.files)?;
        let (base, mut rates) = (sheet.base().to_owned(), Vec::new());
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
}

/// Adds the published rates of the currencies that tenants follow, once a day.
pub struct RatesJob(pub AdminService);

/// A tenant's place in the schedule of [`RatesJob`].
#[derive(Default)]
pub struct Schedule {
    due_at: i64,
    /// The pack versions that the last attempt left.
    versions: Vec<String>,
    is_failing: bool,
}

impl RatesJob {
    fn versions(&self, tenant: TenantId) -> Result<Vec<String>, Error> {
        let packs = self.0.following_rates(tenant)?;
        Ok(packs.iter().map(|loaded| loaded.pack.hash().to_owned()).collect())
    }

    async fn follow(&self, tenant: TenantId) -> Result<(), Error> {
        let history = Box::pin(self.0.ecb.history()).await?;
        let edit = |old: &LoadedPack| {
            with_rates(old, |sheet| {
                let followed = Vec::from_iter(sheet.followed.clone());
                history.extend(sheet, &followed)
            })
        };
        let mut followed = Vec::new();
        for old in self.0.following_rates(tenant)? {
            let by = Requester::from("node");
            let new = Box::pin(self.0.edit_pack(by, tenant, old.pack.name(), &edit)).await?;
            followed.extend(RateSheet::of(&new.files)?.followed);
        }
        // A discontinued currency does not hold back the others.
        history.require(&followed)?;
        history.require_recent()
    }
}

impl TenantJob for RatesJob {
    type State = Schedule;

    fn name(&self) -> &'static str {
        "exchange_rates"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_secs(5),
            max_tenants: 1,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let found = self.0.services().catalog.view().get::<Tenants>(&tenant)?;
        let is_active = found.is_some_and(|found| found.status == Status::Active);
        Ok(is_active && !self.0.following_rates(tenant)?.is_empty())
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, state: &mut Schedule) -> Result<Option<i64>, Error> {
        let now = cluster_us();
        if now < state.due_at && self.versions(tenant)? == state.versions {
            return Ok(Some(state.due_at));
        }
        let failure = Box::pin(self.follow(tenant)).await.err();
        let is_outdated = |alert: &Alert| alert.kind == "rates_outdated";
        let alert = match &failure {
            Some(e) if !state.is_failing => {
                let text =
                    format!("the last known exchange rates still apply, because {}", e.message);
                Some(Alert::new(tenant, "rates_outdated", "rates", text))
            }
            // The failure may precede a restart.
            None if self.0.unresolved(tenant, i64::MIN)?.iter().any(is_outdated) => {
                let text = "the followed exchange rates are up to date again";
                Some(Alert::new(tenant, "rates_restored", "rates", text))
            }
            _ => None,
        };
        if let Some(alert) = alert {
            self.0.services().catalog.propose("node", Command::RaiseAlert(alert)).await?;
        }
        let is_failing = failure.is_some();
        let due_at = if is_failing { after(now, RETRY_AFTER) } else { (now / DAY_US + 1) * DAY_US };
        *state = Schedule { due_at, versions: self.versions(tenant)?, is_failing };
        Ok(Some(due_at))
    }
}
