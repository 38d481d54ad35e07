//! Builds marts that read each other. All marts of a [`Round`] are built from one snapshot, and a
//! mart is built only if its upstream marts are current at that snapshot, so it never combines an
//! older mart with newer Silver rows. [`run`] orders the builds, and [`commit`] publishes them.
//!
//! A **round** is a tenant's marts at one snapshot, in build order. A **chain** is a group of due
//! marts that are connected by reading each other, and so share a commit.

mod commit;
mod current;
pub(crate) mod failure;
pub(crate) mod run;
pub(crate) mod schedule;
mod stage;
mod status;
mod task;

use std::sync::Arc;
use std::time::Instant;

use lakewright_actors::reprocess::rebuild::await_table;
use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::LineageQueues;
use lakewright_catalog::records::{
    BuildFact, GoldBuild, GoldInput, KeptFiles, LineageFact, LineageTable,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, ErrorCode, Layer, TableId, TenantId, boxed};
use lakewright_query::marts::{Input, stored_table};
use lakewright_query::{LoadedPack, MartShape, QueryEngine, QuerySession};
use lakewright_storage::pack::Mart;
use uuid::Uuid;

use crate::build::Built;
use crate::plan::day;
use crate::{embedded_inputs, last, loading};
pub use current::make_current;
pub use stage::{Staging, catch_up};
pub use status::{Status, status};

/// How often a requested build starts again because other builds replaced its upstream marts.
const ATTEMPTS: usize = 8;
/// Maximum characters of an error in a lineage event.
const MAX_ERROR: usize = 1_000;

/// A mart at the snapshot of a round.
pub(crate) struct Node {
    pub pack: Arc<LoadedPack>,
    pub mart: Mart,
    pub shape: Result<Arc<MartShape>, Error>,
    /// The positions of the marts that it reads, which precede it.
    pub upstream: Vec<usize>,
    /// Its other inputs.
    pub tables: Vec<Input>,
    /// Whether a batch run is still loading one of them.
    pub is_loading: bool,
    /// The Silver tables that await a rebuild, among those that it reads directly or through marts.
    /// Their rows may have nulls in new columns, so it is not built meanwhile.
    pub rebuilding: Vec<TableId>,
    pub last: Option<GoldBuild>,
    /// The state of its own table, as downstream marts record it.
    pub output: Option<GoldInput>,
    /// How its last committed build uses the files of an earlier day.
    pub kept: Option<KeptFiles>,
    /// The state of its table before a build of this round that changed no row.
    pub unchanged_since: Option<GoldInput>,
}

impl Node {
    /// Returns the qualified name.
    pub fn name(&self) -> String {
        format!("{}.{}", self.mart.layer, self.mart.name)
    }

    /// Returns whether the next build is expected to be short, given the duration of a full one.
    pub fn is_short(&self, full_took_us: i64, now: i64) -> bool {
        self.last.as_ref().is_some_and(|last| {
            let is_keyed = !self.mart.by.is_empty() || last.changed_keys().is_some_and(|n| n > 0);
            let is_dated = self.shape.as_ref().is_ok_and(|shape| shape.is_dated);
            let measured = last.refresh.as_ref().and_then(|refresh| refresh.cost);
            let full_took_us = measured.map_or(full_took_us, |cost| cost.full_us);
            last.pack == self.pack.pack.hash()
                && (is_keyed && !(is_dated && last.date < day(now))
                    || last.took_us.max(full_took_us) <= schedule::SHORT)
        })
    }

    fn reads(&self, other: &Mart) -> bool {
        let mut reads = self.shape.iter().flat_map(|shape| &shape.reads);
        reads.any(|(layer, name)| other.is(*layer, stored_table(*layer, name)))
    }

    fn read_inputs(&mut self, view: &View<'_>, tenant: TenantId) -> Result<(), Error> {
        let Ok(shape) = &self.shape else { return Ok(()) };
        // A new table is not an input before its rebuild has written it.
        for (layer, name) in &shape.reads {
            if *layer == Layer::Silver && !shape.lent.contains(name) {
                self.rebuilding.extend(view.rebuilding(tenant, name)?.map(|table| table.id));
            }
        }
        self.tables = shape.inputs(view, tenant)?;
        self.is_loading = loading(view, tenant, self.tables.iter().map(|i| i.state.table))?;
        if let Some(embedded) = embedded_inputs(view, tenant, &self.mart)? {
            let changed_at = self.tables.iter().filter_map(|input| input.changed_at).max();
            self.tables = embedded
                .into_iter()
                .map(|state| Input { state, changed_at, layer: Layer::Silver })
                .collect();
        }
        Ok(())
    }

    fn read_output(&mut self, view: &View<'_>, tenant: TenantId) -> Result<(), Error> {
        self.last = last(view, tenant, &self.mart)?;
        self.kept = self.last.as_ref().and_then(GoldBuild::kept);
        self.output = Input::of(view, tenant, self.mart.layer, &self.mart.name)?.map(|i| i.state);
        Ok(())
    }
}

/// The result of a mart's turn in a round.
pub(crate) enum Outcome {
    Built(Built),
    /// An upstream mart is not current, or another build came first.
    Skipped,
}

/// A tenant's marts at one snapshot, in build order. Marts whose `requires` is not met are left out.
pub(crate) struct Round {
    pub tenant: TenantId,
    pub snapshot: u64,
    /// The value of `now()` in every build, in microseconds since 1970.
    pub now: i64,
    pub nodes: Vec<Node>,
}

impl Round {
    /// Reads the state of all marts, or of `target` and the marts that it depends on.
    #[boxed]
    pub async fn open(
        services: &Services,
        session: &QuerySession,
        target: Option<&Mart>,
        now: i64,
    ) -> Result<Self, Error> {
        let tenant = session.tenant();
        let mut round = Self { tenant, snapshot: 0, now, nodes: Vec::new() };
        // Concurrent rounds would each plan all marts.
        let _turn = match target {
            None => Some(services.rebuilds.hold(TableId(Uuid::new_v5(&tenant.0, b"marts"))).await),
            Some(_) => None,
        };
        let mut rest = session.marts()?;
        loop {
            let added = {
                // One view decides both, because the first rows of a table can make a mart required.
                let view = services.catalog.view();
                let mut added = Vec::new();
                for (pack, mart) in std::mem::take(&mut rest) {
                    let is_read =
                        target.is_none() || round.nodes.iter().any(|node| node.reads(&mart));
                    let is_wanted = target.is_some_and(|target| target.is(mart.layer, &mart.name))
                        || is_read
                            && (last(&view, tenant, &mart)?.is_some()
                                || session.is_required(&pack, &mart)?);
                    match is_wanted {
                        true => added.push((pack, mart)),
                        false => rest.push((pack, mart)),
                    }
                }
                if added.is_empty() {
                    round.read(&view)?;
                    return Ok(round);
                }
                added
            };
            for (pack, mart) in added {
                let shape = session.mart_shape(&pack, &mart).await;
                let upstream = Vec::new();
                let tables = Vec::new();
                round.nodes.push(Node {
                    pack,
                    mart,
                    shape,
                    upstream,
                    tables,
                    is_loading: false,
                    rebuilding: Vec::new(),
                    last: None,
                    output: None,
                    kept: None,
                    unchanged_since: None,
                });
            }
        }
    }

    /// Like [`Self::open`], once no table that `target` depends on awaits a rebuild.
    #[boxed]
    pub async fn open_rebuilt(
        services: &Services,
        session: &QuerySession,
        target: &Mart,
        now: i64,
    ) -> Result<Self, Error> {
        loop {
            let round = Self::open(services, session, Some(target), now).await?;
            let awaited = round.nodes.iter().find_map(|node| node.rebuilding.first().copied());
            match awaited {
                Some(table) => await_table(services, table).await?,
                None => return Ok(round),
            }
        }
    }

    fn read(&mut self, view: &View<'_>) -> Result<(), Error> {
        self.snapshot = view.version()?;
        // Builds record their inputs in this order, so it must not depend on the round's target.
        self.nodes.sort_by_cached_key(|node| {
            let pack = &node.pack.pack;
            let mart = &node.mart;
            let position =
                pack.marts().iter().position(|defined| defined.is(mart.layer, &mart.name));
            let depth = node.shape.as_ref().map_or(0, |shape| shape.depth);
            (depth, mart.by.is_empty(), pack.name().to_owned(), position)
        });
        for at in 0..self.nodes.len() {
            let upstream: Vec<usize> =
                (0..at).filter(|i| self.nodes[at].reads(&self.nodes[*i].mart)).collect();
            let rebuilding = upstream.iter().flat_map(|i| self.nodes[*i].rebuilding.clone());
            let rebuilding = Vec::from_iter(rebuilding);
            let node = &mut self.nodes[at];
            node.upstream = upstream;
            node.rebuilding = rebuilding;
            node.read_inputs(view, self.tenant)?;
            node.rebuilding.sort_unstable();
            node.rebuilding.dedup();
            node.read_output(view, self.tenant)?;
        }
        Ok(())
    }

    /// Returns the inputs that a build of a mart would record.
    pub fn inputs(&self, at: usize) -> Vec<GoldInput> {
        let node = &self.nodes[at];
        let marts = node.upstream.iter().filter_map(|i| self.nodes[*i].output.clone());
        node.tables.iter().map(|input| input.state.clone()).chain(marts).collect()
    }

    /// Returns, for each mart, whether building it and its upstream marts would change nothing.
    pub fn current(&self) -> Vec<bool> {
        let mut current: Vec<bool> = Vec::with_capacity(self.nodes.len());
        for (at, node) in self.nodes.iter().enumerate() {
            let is_unchanged = node.last.as_ref().is_some_and(|last| {
                (node.mart.layer == Layer::Platinum || last.date >= day(self.now))
                    && last.pack == node.pack.pack.hash()
                    && last.inputs == self.inputs(at)
            });
            current.push(
                is_unchanged
                    && node.shape.is_ok()
                    && node.rebuilding.is_empty()
                    && node.upstream.iter().all(|i| current[*i]),
            );
        }
        current
    }

    /// Returns the Gold marts whose rows, as `session` has them stored, are those that their queries
    /// give at `instant`. That must be no later than `self.now`, nor that than the snapshot. Marts
    /// that depend on the Silver table `except` are left out.
    pub fn exact(
        &self,
        session: &QuerySession,
        instant: i64,
        except: Option<&str>,
    ) -> Result<Vec<String>, Error> {
        // A pack can return to an earlier version before any build has used the rates in between.
        let has_other_rates = session.rates_differ(instant, session.present()?.max(instant))?;
        let differs = |(layer, name): &(Layer, String)| match layer {
            Layer::Silver => except
                .and_then(|table| name.strip_prefix(table))
                .is_some_and(|suffix| suffix.is_empty() || suffix.starts_with("__")),
            Layer::System => has_other_rates && name == "rates",
            _ => false,
        };
        let is_fixed = |shape: &MartShape| shape.is_repeatable && !shape.reads.iter().any(differs);
        let mut exact = self.current();
        for (at, node) in self.nodes.iter().enumerate() {
            exact[at] = exact[at]
                && node.shape.as_deref().is_ok_and(is_fixed)
                && node.last.as_ref().is_some_and(|last| last.built_at <= instant)
                && node.output.as_ref().is_none_or(|output| output.looked_up <= session.version())
                && node.upstream.iter().all(|i| exact[*i]);
        }
        let nodes = self.nodes.iter().zip(exact).filter(|(_, is_exact)| *is_exact);
        Ok(nodes.map(|(node, _)| node.mart.name.clone()).collect())
    }

    /// Returns the marts that a mart reads directly or indirectly.
    pub fn ancestors(&self, at: usize) -> Vec<usize> {
        let mut ancestors = self.nodes[at].upstream.clone();
        for i in (0..at).rev() {
            if ancestors.contains(&i) {
                ancestors.extend(&self.nodes[i].upstream);
                ancestors.sort_unstable();
                ancestors.dedup();
            }
        }
        ancestors
    }

    /// Adds the short builds that would follow those of the stale among `marts`, so that a build on
    /// request commits its whole chain.
    fn with_followers(&self, marts: &[usize]) -> Vec<usize> {
        let current = self.current();
        let mut all = marts.to_vec();
        let is_quick = |at: usize| {
            let node = &self.nodes[at];
            let cost = node.last.as_ref().and_then(|last| last.refresh.as_ref()?.cost);
            node.mart.layer == Layer::Gold
                && node.mart.checks.is_empty()
                && !node.is_loading
                && node.rebuilding.is_empty()
                && node.shape.is_ok()
                && node.is_short(0, self.now)
                // A refresh by key can turn into a full build.
                && cost.is_none_or(|cost| cost.full_us <= schedule::SHORT)
        };
        loop {
            let previous_count = all.len();
            for (at, node) in self.nodes.iter().enumerate() {
                if node.upstream.iter().any(|i| !current[*i] && all.contains(i)) {
                    let mut added = self.ancestors(at);
                    added.push(at);
                    added.retain(|i| !current[*i] && !all.contains(i));
                    let may_start = |i: usize| self.nodes[i].mart.debounce <= schedule::PROMPT;
                    if added.iter().all(|i| is_quick(*i) && (*i == at || may_start(*i))) {
                        all.extend(added);
                    }
                }
            }
            if all.len() == previous_count {
                all.sort_unstable();
                return all;
            }
        }
    }

    /// Returns whether a mart has nothing to be built from, so that it is built only on request.
    pub fn is_idle(&self, at: usize) -> bool {
        let node = &self.nodes[at];
        let is_constant = node.shape.as_ref().is_ok_and(|shape| shape.is_constant());
        self.inputs(at).is_empty()
            && !is_constant
            && node.last.is_none()
            && node.rebuilding.is_empty()
    }

    /// Queues a lineage event. For a successful build, its commit does that.
    async fn note_failure(
        &self,
        services: &Services,
        at: usize,
        cause: &Error,
        begun: Instant,
    ) -> Result<(), Error> {
        if services.catalog.view().get::<LineageQueues>(&self.tenant)?.is_none() {
            return Ok(());
        }
        let Node { pack, mart, .. } = &self.nodes[at];
        let pack = Some(pack.pack.hash().to_owned());
        let fact = BuildFact {
            table: LineageTable { layer: mart.layer, name: mart.name.clone(), version: 0, pack },
            inputs: Vec::new(),
            took_us: i64::try_from(begun.elapsed().as_micros()).unwrap_or_default(),
            outcome: Err(cause.redacted().chars().take(MAX_ERROR).collect()),
            lineage: None,
        };
        let command = Command::NoteLineage(self.tenant, LineageFact::Build(Box::new(fact)));
        services.catalog.propose("node", command).await?;
        Ok(())
    }
}

/// Builds a mart in full for the day of `now`, after its stale upstream marts and before its checks.
#[boxed]
pub async fn build(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    layer: Layer,
    name: &str,
    now: i64,
) -> Result<Built, Error> {
    let built = Box::pin(build_chain(services, engine, tenant, layer, name, now)).await?;
    let marts = engine.session(tenant, None)?.marts()?;
    for (_, check) in marts {
        if check.layer == layer && check.checks.iter().any(|checked| checked == name) {
            let checked =
                Box::pin(build_chain(services, engine, tenant, layer, &check.name, now)).await;
            checked.map_err(|e| {
                let message =
                    format!("{name} was built, but its check {} was not: {e}", check.name);
                Error::new(e.code, message).caused_by(&e)
            })?;
        }
    }
    Ok(built)
}

async fn build_chain(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    layer: Layer,
    name: &str,
    now: i64,
) -> Result<Built, Error> {
    for attempt in 1..=ATTEMPTS {
        let session = engine.session(tenant, None)?;
        let Some((_, mart)) = session.mart(layer, name)? else {
            return Err(Error::new(ErrorCode::NotFound, format!("mart {name:?} does not exist")));
        };
        let mut round = Round::open_rebuilt(services, &session, &mart, now).await?;
        let position = |round: &Round| round.nodes.iter().position(|n| n.mart.is(layer, name));
        // Other marts can follow only if rows change.
        if round.nodes.iter().all(|node| node.last.is_some()) && round.current().contains(&false) {
            round = Round::open(services, &session, None, now).await?;
        }
        let target = position(&round);
        let needed: Vec<usize> =
            target.into_iter().flat_map(|at| round.ancestors(at)).chain(target).collect();
        let all = round.with_followers(&needed);
        for (at, outcome) in round.build_stale(services, engine, &all, target).await? {
            let e = match outcome {
                Ok(Outcome::Built(built)) if Some(at) == target => return Ok(built),
                Ok(_) => continue,
                // The scheduler retries and reports a follower.
                Err(_) if !needed.contains(&at) => continue,
                // A round that began before the pack changed can have a later snapshot.
                Err(e) if e.code == ErrorCode::Conflict && attempt < ATTEMPTS => break,
                Err(e) => e,
            };
            round.report_stale(services, at, &e).await;
            if Some(at) == target {
                return Err(e);
            }
            let failed = round.nodes[at].name();
            let message = format!("{name} reads {failed}, which cannot be built: {}", e.message);
            return Err(Error::new(e.code, message).caused_by(&e));
        }
    }
    let message = format!("other builds keep replacing the marts that {name} reads; try again");
    Err(Error::new(ErrorCode::Unavailable, message))
}
