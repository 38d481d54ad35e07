//! The schedules of connectors.

use std::collections::BTreeMap;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Schedules;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};

use super::{connectors, is_default};
use crate::access::not_found;
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::ingestion::schedules::first_start;

const FILE: &str = "schedules.yaml";
const KIND: &str = "schedule";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Timing {
    cron: String,
    #[serde(default)]
    zone: String,
    #[serde(default, skip_serializing_if = "is_default")]
    jitter_seconds: u64,
}

fn read(cx: Context<'_>) -> Result<BTreeMap<String, Timing>, Error> {
    cx.permit(Action::ReadConnectors)?;
    let mut all = BTreeMap::new();
    for (name, of) in
        connectors::read(cx)?.into_iter().filter(|(_, connector)| !connector.reads_uploads())
    {
        if let Some(schedule) =
            cx.handler.base.services().catalog.view().get::<Schedules>(&(cx.id(), of.id))?
        {
            let jitter_seconds = (schedule.jitter_us / 1_000_000) as u64;
            all.insert(name, Timing { cron: schedule.cron, zone: schedule.zone, jitter_seconds });
        }
    }
    Ok(all)
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    files.put_yaml(FILE, &read(cx)?)
}

pub(crate) fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    connectors: &connectors::Planned,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let Some(declared) = cx.declared::<Timing>(files, FILE)? else { return Ok(()) };
    let follow = |(name, timing): (String, Timing)| {
        (connectors.renamed.get(&name).cloned().unwrap_or(name), timing)
    };
    let mut stored = BTreeMap::from_iter(read(cx)?.into_iter().map(follow));
    cx.declare(KIND, Action::ManageConnectors, declared.keys());
    for (connector, mut new) in declared {
        let fault = |e| within(&format!("{KIND} {connector}"), e);
        if !connectors.names.contains(&connector) {
            return Err(fault(not_found(format_args!("connector {connector:?}"))));
        } else if new.zone.is_empty() {
            new.zone = "UTC".to_owned();
        }
        let old = stored.remove(&connector);
        let Some(change) = Change::of(KIND, &connector, [old.as_ref(), Some(&new)], Vec::new())?
        else {
            continue;
        };
        cx.permit(Action::ManageConnectors)?;
        let Timing { cron, zone, jitter_seconds } = new;
        first_start(&cron, &zone, jitter_seconds).map_err(fault)?;
        let r = pb::SetScheduleRequest {
            tenant: cx.tenant(),
            connector,
            cron,
            zone,
            jitter_seconds,
            ..Default::default()
        };
        steps.add(Phase::After, change, cx.handler.connectors.set_schedule(cx.request(r)));
    }
    for (connector, old) in stored {
        // The schedule of a renamed connector was declared under the old name.
        let former = connectors.renamed.iter().find(|(_, new)| **new == connector);
        if !cx.is_pruned(KIND, former.map_or(&connector, |(old, _)| old)) {
            continue;
        }
        cx.permit(Action::ManageConnectors)?;
        let change = Change::of(KIND, &connector, [Some(&old), None], Vec::new())?;
        let is_first = connectors.deleted_first.contains(&connector);
        let phase = if is_first { Phase::Before } else { Phase::After };
        let r = pb::ClearScheduleRequest { tenant: cx.tenant(), connector, ..Default::default() };
        steps.add(phase, change, cx.handler.connectors.clear_schedule(cx.request(r)));
    }
    Ok(())
}
