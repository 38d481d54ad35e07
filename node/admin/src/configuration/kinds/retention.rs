//! How long each layer keeps its data, and when files change their storage tier.

use lakewright_api::admin as pb;
use lakewright_catalog::records::LifecyclePolicy;
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};
use serde_yaml_ng::Mapping;

use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within, yaml};

const FILE: &str = "retention.yaml";

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Retention {
    enabled: bool,
    bronze_days: u32,
    silver_days: u32,
    expire_current_rows: bool,
    expire_undecided: bool,
    gold_days: u32,
    platinum_days: u32,
    ia_days: u32,
    glacier_days: u32,
}

impl From<LifecyclePolicy> for Retention {
    fn from(policy: LifecyclePolicy) -> Self {
        Self {
            enabled: policy.retention,
            bronze_days: policy.bronze_days,
            silver_days: policy.silver_days,
            expire_current_rows: policy.expires_current_rows(),
            expire_undecided: policy.expires_undecided,
            gold_days: policy.gold_days,
            platinum_days: policy.platinum_days,
            ia_days: policy.ia_days,
            glacier_days: policy.glacier_days,
        }
    }
}

impl Retention {
    fn message(self) -> Option<pb::LifecyclePolicy> {
        Some(pb::LifecyclePolicy {
            retention: Some(self.enabled),
            bronze_days: Some(self.bronze_days),
            silver_days: Some(self.silver_days),
            expire_current_rows: Some(self.expire_current_rows),
            expire_undecided: Some(self.expire_undecided),
            gold_days: Some(self.gold_days),
            platinum_days: Some(self.platinum_days),
            ia_days: Some(self.ia_days),
            glacier_days: Some(self.glacier_days),
            ..Default::default()
        })
    }
}

fn read(cx: Context<'_>) -> Result<Retention, Error> {
    Ok(cx.handler.base.services().catalog.view().lifecycle_policy(cx.id())?.into())
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    files.put_yaml(FILE, &read(cx)?)
}

/// Validates a policy, and returns the data that has expired under it.
async fn expired(cx: Context<'_>, policy: Retention) -> Result<Vec<pb::ExpiredData>, Error> {
    let tenant = cx.tenant();
    let change = policy.message();
    let r = pb::ExpireDataRequest { tenant, change, dry_run: true, ..Default::default() };
    let expiry = Box::pin(cx.handler.lake.expire_data(cx.request(r))).await?;
    Ok(if policy.enabled { expiry.tables } else { Vec::new() })
}

pub(crate) async fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let Some(declared) = files.take_yaml::<Mapping>(FILE)? else { return Ok(()) };
    let old = read(cx)?;
    let fault = |e: serde_yaml_ng::Error| invalid(format!("{FILE}: {e}"));
    // An omitted field keeps its value.
    let mut all: Mapping = serde_yaml_ng::from_str(&yaml(&old)?).map_err(fault)?;
    all.extend(declared);
    let mut new: Retention = serde_yaml_ng::from_value(all.into()).map_err(fault)?;
    new.expire_current_rows &= new.silver_days > 0;
    let Some(change) = Change::of("retention", "", [Some(&old), Some(&new)], Vec::new())? else {
        return Ok(());
    };
    cx.permit(Action::ManageRetention)?;
    let due = expired(cx, new).await.map_err(|e| within(FILE, e))?;
    let already = expired(cx, old).await?;
    for expired in due.iter().filter(|expired| expired.rows > 0 || expired.files > 0) {
        let covers = |was: &pb::ExpiredData| {
            was.table == expired.table && was.rows >= expired.rows && was.files >= expired.files
        };
        if !already.iter().any(covers) {
            return Err(invalid(format!(
                "{FILE}: these periods would delete data of {} at once; if that is intended, set \
                 them with `lakewright retention`",
                expired.table
            )));
        }
    }
    let r = pb::UpdateLifecyclePolicyRequest {
        tenant: cx.tenant(),
        change: new.message(),
        ..Default::default()
    };
    steps.add(Phase::Last, change, cx.handler.lake.update_lifecycle_policy(cx.request(r)));
    Ok(())
}
