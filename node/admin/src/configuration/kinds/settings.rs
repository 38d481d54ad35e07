//! The settings that a tenant's administrators choose. Its name and plan belong to the cluster's.

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::TokenLimits;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};

use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::identity::lifetimes::check_limit;

const FILE: &str = "tenant.yaml";

/// An omitted setting is left alone.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    /// 0 means no limit.
    token_lifetime_seconds: Option<u64>,
}

fn read(cx: Context<'_>) -> Result<Settings, Error> {
    let view = cx.handler.base.services().catalog.view();
    Ok(Settings { token_lifetime_seconds: Some(view.get::<TokenLimits>(&cx.id())?.unwrap_or(0)) })
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    files.put_yaml(FILE, &read(cx)?)
}

fn changed<T: Serialize>(
    name: &str,
    old: &Option<T>,
    new: &Option<T>,
) -> Result<Option<Change>, Error> {
    Change::of("setting", name, [old.as_ref(), new.as_ref().or(old.as_ref())], Vec::new())
}

pub(crate) fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let Some(new) = files.take_yaml::<Settings>(FILE)? else { return Ok(()) };
    let old = read(cx)?;
    let seconds = new.token_lifetime_seconds;
    if let Some(change) = changed("token_lifetime_seconds", &old.token_lifetime_seconds, &seconds)?
    {
        cx.permit(Action::ManageTokens)?;
        let seconds = seconds.unwrap_or(0);
        check_limit(seconds).map_err(|e| within(FILE, e))?;
        let r = pb::SetTokenLimitRequest { tenant: cx.tenant(), seconds, ..Default::default() };
        steps.add(Phase::Before, change, cx.handler.identity.set_token_limit(cx.request(r)));
    }
    Ok(())
}
