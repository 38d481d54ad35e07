//! Makes a tenant's views and schemas match their files.
//!
//! A view that reads another through a metric can be planned only once the session has the other.
//! Planning therefore goes through rounds, whose changes commit together.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_marts::Proposal;
use lakewright_proto::{Error, boxed};
use lakewright_query::views::{Author, Declarations, DeclaredView, ViewChange, Views};
use lakewright_query::{QuerySession, SessionRequest};
use lakewright_server::auth::{Action, authorize};

use super::require_none;
use crate::configuration::change::{Change, Context};
use crate::configuration::files::{Files, yaml};
use crate::data::packs::view_pack::unsaved;

pub(super) const VIEW: &str = "view";
pub(super) const SCHEMA: &str = "schema";
const FOLDER: &str = "sql/views";
const SCHEMAS: &str = "sql/schemas.yaml";

pub(super) fn author(cx: Context<'_>) -> Author {
    let by = &cx.caller.principal;
    let hidden = match authorize(by, Action::ReadAudit, cx.id()) {
        Ok(()) => Vec::new(),
        Err(_) => SessionRequest::default().hidden.to_vec(),
    };
    Author { user: by.user_id, may_change_all: true, hidden, first: None }
}

#[boxed]
pub(super) async fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    // The export must not depend on who asks for it.
    let by = Author { hidden: Vec::new(), ..author(cx) };
    let declared = cx.handler.base.view_session(cx.id())?.view_declarations(&by).await?;
    for (key, view) in &declared.views {
        files.put_yaml(&format!("{FOLDER}/{key}.yaml"), view)?;
    }
    if !declared.schemas.is_empty() {
        files.put_yaml(SCHEMAS, &declared.schemas)?;
    }
    Ok(())
}

/// Removes the files of views and schemas from a configuration.
pub(super) fn take(files: &mut Files) -> Result<Declarations, Error> {
    let schemas = files.take_yaml(SCHEMAS)?.unwrap_or_default();
    let views = files.take_relations(FOLDER, |view: &mut DeclaredView, file| {
        if view.name.is_empty() {
            file.clone_into(&mut view.name);
        }
        view.key()
    })?;
    Ok(Declarations { views, schemas, ..Declarations::default() })
}

/// Adds the views and schemas that are to be pruned. `schemas` are all that the files name.
pub(super) fn prune(
    cx: Context<'_>,
    old: &Views,
    schemas: &BTreeSet<String>,
    wanted: &mut Declarations,
) {
    for (key, view) in old.views().filter(|(key, _)| !wanted.views.contains_key(*key)) {
        wanted.dropped.extend(cx.is_pruned_relation(VIEW, key, view.owner).then(|| key.clone()));
    }
    let omitted = old.schemas().filter(|schema| !schemas.contains(*schema));
    wanted.dropped_schemas.extend(omitted.filter(|s| cx.is_pruned(SCHEMA, s)).map(str::to_owned));
}

/// One check of the views.
struct Round {
    change: Option<ViewChange>,
    is_last: bool,
}

/// Declares the views that can be planned in a session. `waiting` counts the others, and must fall.
#[boxed]
async fn round(
    cx: Context<'_>,
    session: &QuerySession,
    (old, mut new): (&Views, Views),
    wanted: &Declarations,
    waiting: &mut usize,
) -> Result<Round, Error> {
    let failed = session.declare_views(&mut new, wanted, &author(cx)).await?;
    let is_same = new.all == old.all && new.project == old.project;
    let is_last = failed.is_empty();
    if is_same && is_last {
        return Ok(Round { change: None, is_last });
    }
    cx.permit(Action::ManagePacks)?;
    let is_stuck = is_same || failed.len() >= std::mem::replace(waiting, failed.len());
    let refused = failed.into_iter().map(|(key, e)| format!("view {key}: {}", e.message)).collect();
    if is_stuck {
        require_none(refused)?;
        return Ok(Round { change: None, is_last: true });
    }
    cx.handler.base.writes().require_views_allowed(cx.id(), &new)?;
    match session.check_views(old, new).await {
        Ok(change) => Ok(Round { change: Some(change), is_last }),
        // A view that has failed may be the cause.
        Err(e) => require_none(refused).and(Err(e)),
    }
}

pub(super) fn changes(old: &Views, new: &Views) -> Result<Vec<Change>, Error> {
    let schemas = [old, new].map(|views| BTreeSet::from_iter(views.schemas()));
    let mut all = Vec::new();
    for name in schemas[0].union(&schemas[1]) {
        let [before, after] =
            schemas.each_ref().map(|schema_names| schema_names.contains(name).then(String::new));
        all.extend(Change::between(SCHEMA, *name, before, after));
    }
    for key in BTreeSet::from_iter(old.all.keys().chain(new.all.keys())) {
        if old.all.get(key).map(Arc::as_ptr) == new.all.get(key).map(Arc::as_ptr) {
            continue;
        }
        let [before, after] = [old, new].map(|views| {
            views.view(key).map(|view| yaml(&DeclaredView::of(key, view))).transpose()
        });
        all.extend(Change::between(VIEW, key, before?, after?));
    }
    Ok(all)
}

/// Adds the views to a proposal, and returns their change. `views` are the `old` ones with the
/// planned tables.
#[boxed]
pub(super) async fn plan(
    cx: Context<'_>,
    proposal: &mut Proposal,
    (old, mut views): (&Views, Views),
    wanted: &Declarations,
) -> Result<Option<ViewChange>, Error> {
    let mut whole = None::<ViewChange>;
    let mut waiting = usize::MAX;
    loop {
        let session = proposal.session(cx.handler.base.engine())?.without_restrictions()?;
        let states = (whole.as_ref().map_or(old, |whole| &whole.views), views.clone());
        let Round { change, is_last } = round(cx, &session, states, wanted, &mut waiting).await?;
        if let Some(change) = change {
            views = change.views.clone();
            proposal.views = Some(unsaved(&views)?);
            whole = Some(match whole {
                Some(earlier) => earlier.followed_by(change),
                None => change,
            });
        }
        if is_last {
            return Ok(whole);
        }
    }
}
