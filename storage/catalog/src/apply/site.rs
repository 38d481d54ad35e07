//! Pauses the integrations of a lake in a new place, and resumes them as the operator decides.

use std::collections::BTreeSet;

use lakewright_proto::TenantId;

use crate::Rejection;
use crate::command::{Reply, SiteCommand};
use crate::keyspace::{Conditions, Connectors, MailServers, Sinks, Sites, Tenants, Webhooks};
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

/// The kinds of connectors that change nothing outside the lake.
const HARMLESS_KINDS: [&str; 2] = ["files", "push"];

fn current(tx: &Tx<'_>) -> Result<Site, ApplyError> {
    Ok(tx.get::<Sites>(&String::new())?.unwrap_or_default())
}

pub(super) fn apply(tx: &mut Tx<'_>, command: &SiteCommand) -> Result<Reply, ApplyError> {
    let mut site = current(tx)?;
    match command {
        SiteCommand::AddPlace(place) => add(&mut site, place),
        SiteCommand::OpenCopy { id, places, has_glue } => {
            // Nodes that start together each propose this.
            if !places.iter().any(|place| site.places.contains(place)) {
                let previous = std::mem::take(&mut site.places);
                site.origin.get_or_insert(previous);
                site.copy = Some(*id);
                pause(tx, &mut site, *has_glue)?;
            }
            places.iter().for_each(|place| add(&mut site, place));
        }
        SiteCommand::Moved if site.was_cloned_here() => return Rejection::LakeIsClone.refuse(&[]),
        SiteCommand::Moved => {
            site.origin = None;
            resume(tx, &mut site, |paused| !paused.is_cloned)?;
            end_alerts(tx, "the lake was declared moved; what the move paused has resumed")?;
        }
        SiteCommand::Cloned if site.is_undecided() => {
            site.origin = None;
            site.clone_id = site.copy;
            site.paused.iter_mut().for_each(|paused| paused.is_cloned = true);
            end_alerts(tx, "the lake was declared a clone; see `lakewright cluster place`")?;
        }
        SiteCommand::Cloned if site.clone_id.is_some() => {}
        SiteCommand::Cloned => return Rejection::LakeIsOriginal.refuse(&[]),
        SiteCommand::Resume(_) if site.is_undecided() => {
            return Rejection::LakeUndecided.refuse(&[]);
        }
        SiteCommand::Resume(integration) => {
            resume(tx, &mut site, |paused| paused.integration == *integration)?
        }
    }
    tx.put::<Sites>(&String::new(), &site)?;
    Ok(Reply::Done)
}

/// Replaces the older forms of a place, since a copy may later take a renamed directory's path.
fn add(site: &mut Site, place: &Place) {
    site.places.retain(|listed| !listed.matches(place));
    site.places.push(place.clone());
}

fn pause(tx: &mut Tx<'_>, site: &mut Site, has_glue: bool) -> Result<(), ApplyError> {
    let mut inherit = |integration: Integration, was_active: bool| {
        if site.paused.iter().all(|paused| paused.integration != integration) {
            site.paused.push(Inherited { integration, was_active, is_cloned: false });
        }
    };
    for (key, connector) in tx.all::<Connectors>()? {
        let is_deleted = matches!(connector.status, ConnectorStatus::Deleted { .. });
        if is_deleted || HARMLESS_KINDS.contains(&connector.kind.as_str()) {
            continue;
        }
        let is_active = connector.status == ConnectorStatus::Active;
        inherit(Integration::Connector(key.0, key.1), is_active);
        if is_active {
            tx.put::<Connectors>(
                &key,
                &Connector { status: ConnectorStatus::Paused, ..connector },
            )?;
        }
    }
    for (_, sink) in tx.all::<Sinks>()? {
        inherit(Integration::Sink(sink.tenant_id, sink.id), false);
    }
    for ((tenant, name), _) in tx.all::<Webhooks>()? {
        inherit(Integration::Webhook(tenant, name), false);
    }
    for (tenant, _) in tx.all::<MailServers>()? {
        inherit(Integration::Mail(tenant), false);
    }
    if has_glue {
        inherit(Integration::Glue, false);
    }
    let affected = site.paused.iter().filter(|paused| !paused.is_cloned);
    let mut tenants: BTreeSet<TenantId> =
        affected.filter_map(|paused| paused.integration.tenant()).collect();
    tenants.insert(tx.cluster()?.system_tenant);
    for tenant in tenants {
        if tx.has::<Tenants>(&tenant)? {
            super::alerts::raise(tx, &Alert::new(tenant, LAKE_COPIED, LAKE, Site::UNDECIDED))?;
        }
    }
    Ok(())
}

fn resume(
    tx: &mut Tx<'_>,
    site: &mut Site,
    is_chosen: impl Fn(&Inherited) -> bool,
) -> Result<(), ApplyError> {
    for paused in site.paused.iter().filter(|paused| paused.was_active && is_chosen(paused)) {
        let Integration::Connector(tenant, id) = paused.integration else { continue };
        let stored = tx.get::<Connectors>(&(tenant, id))?;
        if let Some(connector) = stored.filter(|c| c.status == ConnectorStatus::Paused) {
            let active = Connector { status: ConnectorStatus::Active, ..connector };
            tx.put::<Connectors>(&(tenant, id), &active)?;
        }
    }
    site.paused.retain(|paused| !is_chosen(paused));
    Ok(())
}

fn end_alerts(tx: &mut Tx<'_>, message: &str) -> Result<(), ApplyError> {
    for ((tenant, kind, _), _) in tx.all::<Conditions>()? {
        if kind == LAKE_COPIED {
            super::alerts::raise(tx, &Alert::new(tenant, LAKE_DECLARED, LAKE, message))?;
        }
    }
    Ok(())
}

/// Keeps an inherited connector from running, and remembers that its operator has paused it too.
pub(super) fn check_status(
    tx: &mut Tx<'_>,
    connector: &Connector,
    status: &ConnectorStatus,
) -> Result<(), ApplyError> {
    let mut site = current(tx)?;
    let integration = Integration::Connector(connector.tenant_id, connector.id);
    let Some(paused) = site.paused.iter_mut().find(|paused| paused.integration == integration)
    else {
        return Ok(());
    };
    if *status == ConnectorStatus::Active {
        return Rejection::PausedInCopy.refuse(&[&"connector", &connector.name]);
    }
    paused.was_active = false;
    Ok(tx.put::<Sites>(&String::new(), &site)?)
}

/// Forgets a deleted integration, so that a new one of its name is not paused.
pub(super) fn forget(tx: &mut Tx<'_>, deleted: &Integration) -> Result<(), ApplyError> {
    let mut site = current(tx)?;
    if site.pauses(deleted) {
        site.paused.retain(|paused| paused.integration != *deleted);
        tx.put::<Sites>(&String::new(), &site)?;
    }
    Ok(())
}
