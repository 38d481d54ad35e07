//! RPCs for retention, legal holds, storage tiers and the cost report.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, LifecycleCommand, Resource, Tagged as _};
use lakewright_catalog::records::{Alert, Hold, HoldScope, LifecyclePolicy, ROWS_EXPIRING};
use lakewright_lifecycle::retention::{self, Mode};
use lakewright_lifecycle::{Pass, cost, tiers};
use lakewright_proto::ids::validate_slug;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Advise as _, Error, Feature, Step, TenantId, invalid};
use lakewright_server::auth::Action;
use tonic::Request;

use super::LakeHandler;
use crate::access::not_found;
use crate::convert::time;
use crate::pages::page;

/// The longest period: 100 years.
const MAX_DAYS: u32 = 36_525;
/// Maximum bytes in the reason for a hold.
const MAX_REASON: usize = 1_024;

impl LakeHandler {
    pub(crate) async fn get_lifecycle_policy(
        &self,
        request: Request<pb::GetLifecyclePolicyRequest>,
    ) -> Result<pb::LifecyclePolicy, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        Ok(policy_message(self.base.services().catalog.view().lifecycle_policy(caller.tenant.id)?))
    }

    pub(crate) async fn update_lifecycle_policy(
        &self,
        request: Request<pb::UpdateLifecyclePolicyRequest>,
    ) -> Result<pb::LifecyclePolicy, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageRetention)?;
        let tenant = caller.tenant.id;
        let old = self.base.services().catalog.view().lifecycle_policy(tenant)?;
        let r = request.into_inner();
        let new = changed(old, r.change)?;
        if new.expires_undecided {
            self.base.services().catalog.require(Feature::Version2)?;
        }
        let command = Command::Lifecycle(LifecycleCommand::SetPolicy { tenant, old, new });
        let expected = Resource::LifecyclePolicy(tenant).at(&r.etag);
        self.base.propose_if(&caller.principal, "", expected, command).await?;
        let period =
            |p: LifecyclePolicy| (p.retention && p.expires_current_rows()).then_some(p.silver_days);
        if let Some(days) = period(new).filter(|days| period(old) != Some(*days)) {
            let message =
                format!("current rows expire when no source has delivered them for {days} days")
                    .advise("; to expire only history, run `{}`", [Step::KeepCurrentRows]);
            let alert = Alert::new(tenant, ROWS_EXPIRING, "silver", message);
            self.base.services().catalog.propose("retention", Command::RaiseAlert(alert)).await?;
        }
        Ok(policy_message(new))
    }

    pub(crate) async fn expire_data(
        &self,
        request: Request<pb::ExpireDataRequest>,
    ) -> Result<pb::ExpireDataResponse, Error> {
        let r = request.get_ref();
        let (action, mode) = match r.dry_run {
            true => (Action::ReadTenant, Mode::DryRun),
            false => (Action::ManageRetention, Mode::Now),
        };
        let caller = self.base.caller(&request, &r.tenant, action)?;
        if !r.dry_run && (r.change.is_some() || r.after_days > 0) {
            return Err(invalid("change and after_days require dry_run"));
        }
        let pass = self.lifecycle_pass(caller.tenant.id, r.change.clone(), r.after_days).await?;
        if !r.dry_run && !pass.policy.retention {
            return Err(invalid("retention is off")
                .advise("; turn it on with `{}`", [Step::EnableRetention]));
        }
        let tables = Box::pin(retention::run(&pass, mode)).await?.into_iter();
        let tables = tables.map(|(table, due)| pb::ExpiredData {
            table: format!("{}.{}", table.layer, table.name),
            files: due.files.len() as u64,
            rows: due.rows,
            bytes: due.files.values().sum(),
            hold: due.hold.unwrap_or_default(),
            undecided: due.undecided.unwrap_or_default().to_owned(),
        });
        Ok(pb::ExpireDataResponse { tables: tables.collect() })
    }

    pub(crate) async fn tier_files(
        &self,
        request: Request<pb::TierFilesRequest>,
    ) -> Result<pb::TierFilesResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageRetention)?;
        if !self.base.services().store.has_classes() {
            return Err(invalid("the lake is a local directory; only S3 has storage classes"));
        }
        let pass = Pass::open(self.base.services(), caller.tenant.id)?;
        let (files, bytes) = Box::pin(tiers::run(&pass)).await?;
        Ok(pb::TierFilesResponse { files, bytes })
    }

    pub(crate) async fn get_storage_cost(
        &self,
        request: Request<pb::GetStorageCostRequest>,
    ) -> Result<pb::StorageCost, Error> {
        let r = request.get_ref();
        let caller = self.base.caller(&request, &r.tenant, Action::ReadTenant)?;
        let prices = match r.prices[..] {
            [] => cost::PRICES,
            [a, b, c] if r.prices.iter().all(|p| p.is_finite() && *p >= 0.0) => [a, b, c],
            _ => return Err(invalid("expected three prices, for Standard, IA and Glacier IR")),
        };
        let pass = self.lifecycle_pass(caller.tenant.id, r.change.clone(), r.after_days).await?;
        let report = Box::pin(cost::report(&pass, prices)).await?;
        let lines = report.lines.into_iter().map(|((layer, class), (now, then))| pb::StorageLine {
            layer,
            tier: class.as_str().to_owned(),
            files: now.files,
            bytes: now.bytes,
            monthly_usd: now.monthly,
            projected_bytes: then.bytes,
            projected_monthly_usd: then.monthly,
        });
        Ok(pb::StorageCost {
            lines: lines.collect(),
            transition_usd: report.transitions,
            has_classes: self.base.services().store.has_classes(),
        })
    }

    pub(crate) async fn create_hold(
        &self,
        request: Request<pb::CreateHoldRequest>,
    ) -> Result<pb::Hold, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageRetention)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        validate_slug("hold name", &r.name)?;
        if r.reason.len() > MAX_REASON {
            return Err(invalid(format!("the reason is limited to {MAX_REASON} bytes")));
        }
        let scope = match (r.table.is_empty(), r.subjects.is_empty()) {
            (true, true) => HoldScope::Tenant,
            (false, true) => {
                let table = self.base.table(tenant, &r.table)?;
                HoldScope::Table(table.layer, table.name)
            }
            (true, false) => HoldScope::Subject(
                lakewright_erasure::hash_subject(self.base.services(), tenant, &r.subjects).await?,
            ),
            (false, false) => return Err(invalid("a hold covers a table or a subject, not both")),
        };
        let hold = Hold { name: r.name.clone(), reason: r.reason, scope, placed_at: 0 };
        let command = Command::Lifecycle(LifecycleCommand::PlaceHold(tenant, hold));
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        let holds = self.base.services().catalog.view().holds(tenant)?;
        let hold = holds.into_iter().find(|hold| hold.name == r.name).map(hold_message);
        hold.ok_or_else(|| not_found(format_args!("legal hold {:?}", r.name)))
    }

    pub(crate) async fn list_holds(
        &self,
        request: Request<pb::ListHoldsRequest>,
    ) -> Result<pb::ListHoldsResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageRetention)?;
        let holds = self.base.services().catalog.view().holds(caller.tenant.id)?;
        let r = request.get_ref();
        let (holds, next_page_token) =
            page(holds, r.page_size, &r.page_token, |hold| hold.name.clone())?;
        Ok(pb::ListHoldsResponse {
            holds: holds.into_iter().map(hold_message).collect(),
            next_page_token,
        })
    }

    pub(crate) async fn release_hold(
        &self,
        request: Request<pb::ReleaseHoldRequest>,
    ) -> Result<pb::ReleaseHoldResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageRetention)?;
        let r = request.into_inner();
        let command = Command::Lifecycle(LifecycleCommand::ReleaseHold(caller.tenant.id, r.name));
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        Ok(pb::ReleaseHoldResponse {})
    }

    async fn lifecycle_pass(
        &self,
        tenant: TenantId,
        change: Option<pb::LifecyclePolicy>,
        after_days: u32,
    ) -> Result<Pass, Error> {
        let mut pass = Pass::open(self.base.services(), tenant)?;
        pass.policy = changed(pass.policy, change)?;
        pass.now += i64::from(days(after_days)?) * DAY_US;
        pass.keep_undecided(self.dead_letters.as_ref()).await?;
        Ok(pass)
    }
}

fn days(days: u32) -> Result<u32, Error> {
    match days <= MAX_DAYS {
        true => Ok(days),
        false => Err(invalid(format!("{days} days exceeds the limit of 100 years"))),
    }
}

fn changed(
    old: LifecyclePolicy,
    change: Option<pb::LifecyclePolicy>,
) -> Result<LifecyclePolicy, Error> {
    let change = change.unwrap_or_default();
    Ok(LifecyclePolicy {
        current_rows: change.expire_current_rows.or(old.current_rows),
        expires_undecided: change.expire_undecided.unwrap_or(old.expires_undecided),
        retention: change.retention.unwrap_or(old.retention),
        bronze_days: days(change.bronze_days.unwrap_or(old.bronze_days))?,
        silver_days: days(change.silver_days.unwrap_or(old.silver_days))?,
        gold_days: days(change.gold_days.unwrap_or(old.gold_days))?,
        platinum_days: days(change.platinum_days.unwrap_or(old.platinum_days))?,
        ia_days: days(change.ia_days.unwrap_or(old.ia_days))?,
        glacier_days: days(change.glacier_days.unwrap_or(old.glacier_days))?,
    })
}

fn policy_message(policy: LifecyclePolicy) -> pb::LifecyclePolicy {
    pb::LifecyclePolicy {
        retention: Some(policy.retention),
        expire_current_rows: Some(policy.expires_current_rows()),
        expire_undecided: Some(policy.expires_undecided),
        bronze_days: Some(policy.bronze_days),
        silver_days: Some(policy.silver_days),
        gold_days: Some(policy.gold_days),
        platinum_days: Some(policy.platinum_days),
        ia_days: Some(policy.ia_days),
        glacier_days: Some(policy.glacier_days),
        etag: policy.etag(),
    }
}

fn hold_message(hold: Hold) -> pb::Hold {
    let scope = match hold.scope {
        HoldScope::Tenant => "tenant".to_owned(),
        HoldScope::Table(layer, name) => format!("{layer}.{name}"),
        HoldScope::Subject(_) => "subject".to_owned(),
    };
    pb::Hold { name: hold.name, scope, reason: hold.reason, placed_at: Some(time(hold.placed_at)) }
}
