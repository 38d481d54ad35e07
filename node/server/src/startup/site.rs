//! Decides whether the store is the one that the catalog last used, before any actor starts. In any
//! other, the catalog pauses the integrations until the lake is declared moved or cloned.
//!
//! A **place** is one way to reach a store, and the **site** is the catalog's record of the lake's
//! places. An **integration** is something outside the lake that a copy must not disturb: a
//! connector's source, a sink, a webhook, Glue or a mail server.

use std::collections::BTreeSet;

use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, SiteCommand};
use lakewright_catalog::keyspace::Publications;
use lakewright_catalog::records::{Place, Site};
use lakewright_catalog::{Catalog, CatalogStore, Read as _, Rejection};
use lakewright_proto::{ClusterId, Error, ErrorCode, NodeId, boxed};
use lakewright_raft::{MetaLog as _, RaftRuntime};
use lakewright_storage::object::Store;
use lakewright_storage::paths;

use crate::backup::inventory;
use crate::cluster::links::{Links, others};
use crate::cluster::membership::one_store::{OwnStore, has};
use crate::cluster::membership::witness;
use crate::config::Config;
use crate::options::store_config;

/// How a store relates to the one that the catalog last used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Relation {
    Same,
    Other,
    /// An earlier release published tables at a path that has no lake on this machine.
    Elsewhere,
    /// An earlier release left no trace of its place.
    Unknown,
}

async fn relate(state: &CatalogStore, store: &OwnStore) -> Result<Relation, Error> {
    let here = store.place()?;
    let places = state.view().site()?.places;
    if places.is_empty() {
        return relate_by_publications(state, store, &here).await;
    }
    if places.iter().any(|place| place.url == here.url && place.matches(&here)) {
        return Ok(Relation::Same);
    }
    // A probe proves nothing about a path on another machine, or one that a copy has taken.
    let can_probe = |place: &&Place| {
        place.inode.is_none() || place.server == here.server && place.url != here.url
    };
    for place in places.iter().filter(can_probe) {
        if store.is_also_at(place).await?.unwrap_or_else(|| place.matches(&here)) {
            return Ok(Relation::Same);
        }
    }
    Ok(Relation::Other)
}

/// Earlier releases recorded the store's URL only with their Iceberg tables.
async fn relate_by_publications(
    state: &CatalogStore,
    store: &OwnStore,
    here: &Place,
) -> Result<Relation, Error> {
    let published = state.view().all::<Publications>()?;
    let urls: BTreeSet<String> = published
        .into_iter()
        .filter_map(|(_, table)| Some(table.current?.store.trim_end_matches('/').to_owned()))
        .collect();
    if urls.contains(&here.url) {
        return Ok(Relation::Same);
    }
    let mut relation = if urls.is_empty() { Relation::Unknown } else { Relation::Elsewhere };
    for url in urls {
        match store.is_also_at(&Place { url, ..Place::default() }).await? {
            Some(true) => return Ok(Relation::Same),
            Some(false) => relation = Relation::Other,
            None => {}
        }
    }
    Ok(relation)
}

/// Proves that this node has the cluster's store, and pauses the integrations if that is a copy.
///
/// # Errors
/// Returns `Unavailable` until enough nodes have answered, and `Conflict` for a wrong store.
pub(super) async fn settle(
    config: &Config,
    raft: &RaftRuntime,
    links: &Links,
    catalog: &Catalog,
    store: &Store,
) -> Result<(), Error> {
    let mut poll = links.store.poll(&links.peers, &others(&links.here, config.node.id)).await?;
    // Another node may have just paused the integrations.
    links.log.read_index().await?;
    let site = catalog.view().site()?;
    let is_known = poll.is_confirmed
        || poll.places.iter().any(|place| site.places.contains(place))
        || relate(catalog.store(), &links.store).await? != Relation::Other;
    let (agreeing, rest): (Vec<_>, Vec<_>) = links
        .here
        .members()
        .into_iter()
        .filter(|member| member.voter)
        .partition(|m| m.id == config.node.id || poll.agreeing.contains(&m.node.rpc_addr));
    // Any two majorities share a node, so two stores cannot both be accepted.
    if !(poll.is_confirmed || is_known && !poll.is_disputed || agreeing.len() > rest.len()) {
        let message = format!(
            "a majority of the voting nodes has not confirmed that it uses {store}; check \
             storage.url on every node"
        );
        return Err(Error::new(ErrorCode::Unavailable, message));
    }
    let here = links.store.place()?;
    if is_known {
        if let Some(copy) = site.copy {
            mark(store, copy).await?;
        }
        return record(catalog, &here).await;
    }
    refuse_outdated(config, raft, catalog, store, &site).await?;
    let is_back = site.origin.iter().flatten().any(|place| *place == here);
    poll.places.push(here);
    open_copy(config, catalog, store, poll.places).await?;
    if is_back {
        catalog.propose("node", Command::Site(SiteCommand::Moved)).await?;
    } else {
        tracing::warn!("{}", Site::UNDECIDED);
    }
    Ok(())
}

/// Refuses a store that lacks what this catalog wrote in its last one.
async fn refuse_outdated(
    config: &Config,
    raft: &RaftRuntime,
    catalog: &Catalog,
    store: &Store,
    site: &Site,
) -> Result<(), Error> {
    let mut missing = Vec::new();
    // A clone's catalog would delete the original's newer files as orphans.
    if let Some(key) = site.copy.map(paths::copy_mark) {
        missing.extend((!has(store, &key).await?).then_some(key));
    }
    // A lake inside the data directory was copied with it, so there is no newer one to return to.
    let node = NodeId(config.node.id);
    let index = raft.initial_hard_state().last_index;
    if missing.is_empty()
        && config.storage.url.is_some()
        && witness::is_behind(store, node, index).await?
    {
        catalog.store().attach_lake(store.clone());
        missing.extend(inventory::inspect(catalog, store, 0).await?.faults.into_keys());
    }
    let Some(first) = missing.first() else { return Ok(()) };
    let message = format!(
        "{store} is not a current copy of the lake that this node last used: it lacks {first}. Set \
         storage.url back, or copy the lake again while all nodes are stopped. To use this copy as \
         it is, run `lakewright backup restore` with an empty data directory"
    );
    Err(Error::new(ErrorCode::Conflict, message))
}

async fn mark(store: &Store, copy: ClusterId) -> Result<(), Error> {
    Ok(store.put(&paths::copy_mark(copy), bytes::Bytes::new()).await?)
}

async fn open_copy(
    config: &Config,
    catalog: &Catalog,
    store: &Store,
    places: Vec<Place>,
) -> Result<(), Error> {
    let id = ClusterId::generate();
    mark(store, id).await?;
    // New nodes must not look for the original's members.
    store.delete(paths::NODE_ADDRESSES).await?;
    let command = SiteCommand::OpenCopy { id, places, has_glue: config.glue.enabled };
    catalog.propose("node", Command::Site(command)).await?;
    Ok(())
}

/// Records a way to reach the current store.
async fn record(catalog: &Catalog, place: &Place) -> Result<(), Error> {
    let is_new = !catalog.view().site()?.places.contains(place);
    if is_new {
        catalog.propose("node", Command::Site(SiteCommand::AddPlace(place.clone()))).await?;
    }
    Ok(())
}

/// Returns whether a restore is on a copy of the catalog's lake. It changes nothing, so a refusal
/// leaves the original's nodes running.
#[boxed(?Send)]
pub async fn restores_copy(
    config: &Config,
    state: &CatalogStore,
    choice: Option<&SiteCommand>,
) -> Result<bool, Error> {
    let wants_clone = choice == Some(&SiteCommand::Cloned);
    let site = state.view().site()?;
    match relate(state, &OwnStore::new(store_config(config))).await? {
        Relation::Same if wants_clone && !site.is_undecided() => {
            Err(Rejection::LakeIsOriginal.error(&[]))
        }
        Relation::Same if choice == Some(&SiteCommand::Moved) && site.was_cloned_here() => {
            Err(Rejection::LakeIsClone.error(&[]))
        }
        Relation::Same => Ok(false),
        Relation::Unknown => Ok(wants_clone),
        Relation::Other | Relation::Elsewhere => Ok(true),
    }
}

/// Records the place of a restored catalog, and the operator's `choice` for a copy.
#[boxed(?Send)]
pub async fn record_restore(
    config: &Config,
    services: &Services,
    is_copy: bool,
    choice: Option<SiteCommand>,
) -> Result<(), Error> {
    let catalog = &services.catalog;
    let here = OwnStore::new(store_config(config)).place()?;
    if is_copy {
        open_copy(config, catalog, &services.store, vec![here]).await?;
    } else {
        record(catalog, &here).await?;
    }
    if let Some(choice) = choice {
        catalog.propose("restore", Command::Site(choice)).await?;
    }
    Ok(())
}
