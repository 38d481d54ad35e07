//! Keeps Gold marts and Platinum search indexes up to date with Silver, and runs pack diffs and
//! drift checks.
//!
//! A mart stores one set of rows per UTC date, called a **day**. A **build** writes the rows of one
//! day from one snapshot. A **refresh** is a build that computes only the keys whose inputs
//! changed. The marts that a mart reads are its **upstream** marts.
//!
//! - [`Builder`] detects changes and runs builds for several tenants in parallel. [`plan`] schedules
//!   a build after a burst of changes, periodically under continuous changes, and daily. Marts can
//!   also be built on request.
//! - [`chain`] orders marts that read each other and builds them from one snapshot.
//! - [`build`] runs the query on one snapshot and writes the files. If [`grain`] finds no duplicate
//!   keys, `CommitGold` replaces that day's rows. The catalog rejects a build of an older snapshot.
//! - [`search`] indexes changed text and [`vectors`] embeds it. [`probe`] monitors recall and
//!   freshness, and [`clusters`] groups members by their text.
//! - [`why`] and [`compare`] explain the change of a metric between instants and between periods.
//! - [`check`], [`diff`] and [`drift`] evaluate packs against a tenant's tables and records.

mod build;
mod chain;
pub mod check;
pub mod closing;
mod clusters;
pub mod compare;
pub mod dependents;
pub mod diff;
pub mod drift;
pub mod erase;
mod grain;
pub mod omissions;
mod plan;
mod policies;
mod probe;
mod proposal;
mod refresh;
mod retyped;
mod search;
mod task;
mod vectors;
mod watch;
pub mod why;
mod write_host;

#[cfg(test)]
#[path = "../../src/testing/mod.rs"]
#[expect(dead_code, reason = "these tests use a part of the fixtures of `lakewright-actors`")]
mod testing;

use std::time::Duration;

use lakewright_catalog::keyspace::{BronzeCommits, OpenRuns, PackPins, Queue, Runs};
use lakewright_catalog::records::{GoldBuild, GoldInput, RunMode};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, Error, RunId, TableId, TenantId};
use lakewright_query::QueryEngine;
use lakewright_query::marts::last_build;
use lakewright_search::vectors_of;
use lakewright_storage::pack::{Mart, SearchIndex};

pub use build::Built;
pub use chain::{Staging, Status, build, catch_up, make_current, status};
pub use plan::{State, When, when};
pub use policies::PolicyJob;
pub use proposal::{Candidate, Proposal};
pub use refresh::days::detach;
pub use watch::{Builder, JobKind};
pub use write_host::writes;

use lakewright_actors::services::Services;

/// The debounce interval for indexes.
const INDEX_DEBOUNCE: Duration = Duration::from_millis(300);
/// The same before a load's first index build, which then waits for up to four minutes. It would add
/// its memory to that of the load, and there are no earlier search results to keep current.
const FIRST_LOAD_DEBOUNCE: Duration = Duration::from_secs(4);
/// An index may use this multiple of a mart's share of build time.
const INDEX_SHARE_FACTOR: i64 = 5;

/// A part of a search index.
#[derive(Clone, Debug)]
enum Product {
    /// The chunks and their keyword index.
    Index(SearchIndex),
    /// The vectors.
    Vectors(SearchIndex),
}

impl Product {
    fn name(&self) -> String {
        match self {
            Self::Index(index) => index.name.clone(),
            Self::Vectors(index) => vectors_of(&index.name),
        }
    }

    async fn build(
        &self,
        services: &Services,
        engine: &QueryEngine,
        tenant: TenantId,
        pack: &str,
    ) -> Result<Built, Error> {
        match self {
            Self::Index(index) => {
                Box::pin(search::build(
                    services,
                    engine,
                    tenant,
                    pack,
                    index,
                    search::Extent::Changes,
                ))
                .await
            }
            Self::Vectors(index) => {
                Box::pin(vectors::build(services, engine, tenant, pack, index)).await
            }
        }
    }

    async fn state(
        &self,
        services: &Services,
        engine: &QueryEngine,
        tenant: TenantId,
        pack: &str,
        now: i64,
    ) -> Result<State, Error> {
        let state = match self {
            Self::Vectors(index) => vectors::state(services, engine, tenant, pack, index).await?,
            Self::Index(index) => {
                let view = services.catalog.view();
                let input = search::input(&view, tenant, index)?;
                State {
                    changed_at: input.as_ref().and_then(|i| i.changed_at).unwrap_or_default(),
                    loading: loading(&view, tenant, input.iter().map(|i| i.state.table))?,
                    inputs: input.into_iter().map(|i| i.state).collect(),
                    pack: pack.to_owned(),
                    last: search::reusable(&view, tenant, index)?.map(|(_, build)| GoldBuild {
                        took_us: build.took_us / INDEX_SHARE_FACTOR,
                        ..build
                    }),
                    waiting_since: now,
                }
            }
        };
        // Indexes are incremental and need no daily rebuild.
        Ok(State {
            last: state.last.map(|build| GoldBuild { date: plan::day(now), ..build }),
            ..state
        })
    }
}

/// For clusters that use embeddings, returns the fully embedded Silver state. It is empty while the
/// vectors belong to an earlier pack version, which defers the build.
fn embedded_inputs(
    view: &View<'_>,
    tenant: TenantId,
    mart: &Mart,
) -> Result<Option<Vec<GoldInput>>, Error> {
    let index = mart.clustering.as_ref().map(|clustering| &clustering.index);
    let Some(index) = index.filter(|index| index.model.is_some()) else { return Ok(None) };
    let pins = view.scan::<PackPins>(&tenant)?;
    let build = search::last(view, tenant, &vectors_of(&index.name))?.map(|(_, build)| build);
    let build = build.filter(|build| pins.iter().any(|(_, pack)| *pack == build.pack));
    Ok(Some(build.map(|build| build.inputs).unwrap_or_default()))
}

/// Returns whether a batch run is still reading for any of `tables` or has unmerged commits.
fn loading(
    view: &View<'_>,
    tenant: TenantId,
    tables: impl Iterator<Item = TableId>,
) -> Result<bool, Error> {
    let is_load = |run: RunId, table: &TableId| -> Result<bool, Error> {
        let run = view.get::<Runs>(&(tenant, run))?;
        Ok(run.is_some_and(|r| r.mode == RunMode::Batch && r.feeds.contains(table)))
    };
    let open = view.scan::<OpenRuns>(&tenant)?;
    for table in tables {
        for (_, run) in &open {
            if is_load(*run, &table)? {
                return Ok(true);
            }
        }
        if let Some((key, ())) = view.next::<Queue>(&table, &(table, CommitSeq(0)))?
            && view
                .get::<BronzeCommits>(&key.1)?
                .map(|c| is_load(c.run, &table))
                .transpose()?
                .unwrap_or_default()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the latest build of a mart.
pub fn last(view: &View<'_>, tenant: TenantId, mart: &Mart) -> Result<Option<GoldBuild>, Error> {
    let Some(table) = view.table_by_name(tenant, mart.layer, &mart.name)? else { return Ok(None) };
    Ok(last_build(view, table.id)?)
}

#[cfg(test)]
mod tests;
