//! Follows the plan and the rollout of a fleet, and prints them.

use std::collections::BTreeMap;
use std::error::Error as _;

use lakewright_api::admin::{
    ApplyConfigurationResponse, ApplyFleetRequest, ConfigurationChange, FleetProgress, FleetState,
};
use lakewright_proto::Error;
use serde_json::{Value, json};

use super::{changes, effects};
use crate::Context;
use crate::client::{connection_lost, explain};
use crate::output::{Format, derived, views};

const INTERRUPTED: &str = "apply the file again to continue";

/// The latest state of each tenant, in the order of the plan.
#[derive(Default)]
struct Outcomes {
    tenants: Vec<FleetProgress>,
    positions: BTreeMap<String, usize>,
    /// Set when the call has succeeded.
    fingerprint: Option<String>,
}

impl Outcomes {
    fn update(&mut self, progress: FleetProgress) {
        if progress.tenant.is_empty() {
            self.fingerprint = Some(progress.fingerprint);
        } else if let Some(at) = self.positions.get(&progress.tenant) {
            self.tenants[*at] = progress;
        } else {
            self.positions.insert(progress.tenant.clone(), self.tenants.len());
            self.tenants.push(progress);
        }
    }

    fn count(&self, state: FleetState) -> usize {
        self.tenants.iter().filter(|tenant| tenant.state() == state).count()
    }
}

fn changes_of(tenant: &FleetProgress) -> &[ConfigurationChange] {
    tenant.plan.as_ref().map_or(&[], |plan| plan.changes.as_slice())
}

/// Returns whether any tenant differed from its files.
pub(super) async fn apply(ctx: &Context, request: ApplyFleetRequest) -> Result<bool, Error> {
    let is_plan = request.validate_only;
    let mut admin = ctx.admin().await?;
    let started = Box::pin(admin.apply_fleet(request)).await;
    let mut stream = started.map_err(|status| explain(&status))?.into_inner();
    let mut outcomes = Outcomes::default();
    let result = loop {
        match ctx.with_status("waiting for the next tenant...", stream.message()).await {
            Ok(Some(progress)) => {
                if progress.state() == FleetState::Applied {
                    ctx.out.hint(&format!("applied {}", progress.tenant));
                }
                outcomes.update(progress);
            }
            Ok(None) if outcomes.fingerprint.is_some() => break Ok(()),
            Err(status) if status.source().is_none() => break Err(explain(&status)),
            Ok(None) | Err(_) => break Err(connection_lost(INTERRUPTED)),
        }
    };
    if !outcomes.tenants.is_empty() {
        print(ctx, &outcomes, is_plan)?;
    }
    result.map(|()| outcomes.count(FleetState::Planned) > 0)
}

fn view(tenant: &FleetProgress) -> Value {
    let no_plan = ApplyConfigurationResponse::default();
    let plan = tenant.plan.as_ref().unwrap_or(&no_plan);
    json!({
        "tenant": tenant.tenant,
        "wave": (tenant.wave > 0).then_some(tenant.wave),
        "state": views::word(tenant.state().as_str_name(), "FLEET_STATE_"),
        "changes": derived::json(&plan.changes),
        "effects": derived::json(&plan.effects),
        "warnings": plan.warnings,
        "error": views::text(&tenant.error),
    })
}

/// Returns each distinct text once, with the tenants that have it.
fn grouped(
    tenants: &[FleetProgress],
    texts_of: impl Fn(&FleetProgress) -> Vec<String>,
) -> Vec<(String, String)> {
    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
    let mut positions = BTreeMap::new();
    for tenant in tenants {
        for text in texts_of(tenant).into_iter().filter(|text| !text.is_empty()) {
            let at = *positions.entry(text.clone()).or_insert_with(|| {
                groups.push((text, Vec::new()));
                groups.len() - 1
            });
            groups[at].1.push(&tenant.tenant);
        }
    }
    groups.into_iter().map(|(text, slugs)| (text, slugs.join(", "))).collect()
}

fn print(ctx: &Context, outcomes: &Outcomes, is_plan: bool) -> Result<(), Error> {
    let tenants = &outcomes.tenants;
    if ctx.out.format() == Format::Json {
        let tenants = Vec::from_iter(tenants.iter().map(view));
        return ctx.out.json(&json!({ "tenants": tenants, "fingerprint": outcomes.fingerprint }));
    }
    let warnings = |tenant: &FleetProgress| {
        Vec::from_iter(tenant.plan.iter().flat_map(|plan| &plan.warnings).cloned())
    };
    for (warning, slugs) in grouped(tenants, warnings) {
        ctx.out.notice(&format!("{slugs}: {warning}"));
    }
    if ctx.out.format() != Format::Table {
        let columns = ["tenant", "wave", "state", "error"].map(|name| (name, name));
        return ctx.out.list(&Vec::from_iter(tenants.iter().map(view)), &columns, "");
    }
    let mut sections = Vec::new();
    if is_plan {
        sections.extend(grouped(tenants, |tenant| {
            changes_of(tenant).iter().map(|change| changes::lines(change).join("\n")).collect()
        }));
        sections.extend(grouped(tenants, |tenant| {
            let all = tenant.plan.iter().filter_map(|plan| plan.effects.as_ref());
            all.map(|all| effects::lines(all).join("\n")).collect()
        }));
    }
    sections.extend(grouped(tenants, |tenant| match tenant.state() {
        FleetState::Failed => vec![format!("failed: {}", tenant.error)],
        FleetState::Suspended => vec!["skipped until the tenant is resumed".to_owned()],
        FleetState::Planned if !is_plan => vec!["not applied".to_owned()],
        _ => Vec::new(),
    }));
    let mut parts =
        Vec::from_iter(sections.iter().map(|(text, slugs)| format!("{slugs}:\n{text}")));
    parts.push(summary(outcomes, is_plan));
    ctx.out.line(&parts.join("\n\n"))
}

fn summary(outcomes: &Outcomes, is_plan: bool) -> String {
    let states = [
        (FleetState::Applied, "applied"),
        (FleetState::Planned, if is_plan { "to change" } else { "not applied" }),
        (FleetState::Unchanged, "unchanged"),
        (FleetState::Suspended, "suspended"),
        (FleetState::Failed, "failed"),
    ];
    let counts = states.map(|(state, word)| (outcomes.count(state), word));
    let counts = counts.iter().filter(|(count, _)| *count > 0);
    let counts = Vec::from_iter(counts.map(|(count, word)| format!("{count} {word}"))).join(", ");
    match &outcomes.fingerprint {
        Some(fingerprint) if is_plan => format!("tenants: {counts}; fingerprint {fingerprint}"),
        _ => format!("tenants: {counts}"),
    }
}
