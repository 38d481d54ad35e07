//! Shares computed marts between the sessions that repeat past builds.
//!
//! The builds of a day have different snapshots, but mostly read the same rows. A mart's **state**
//! is a digest of all that its rows depend on, and it is planned and computed once for each.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use datafusion::datasource::provider_as_source;
use datafusion::logical_expr::LogicalPlanBuilder;
use futures::future::BoxFuture;
use lakewright_catalog::records::GoldBuild;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, Layer, boxed};
use lakewright_storage::pack::{Days, Mart};

use super::shape;
use crate::execution::failure::query_error;
use crate::planning::catalog;
use crate::planning::known_at::state::silver_state;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::{LoadedPack, Replay, days, rates};
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;

/// Maximum marts that are kept from one build to the next. Each has a plan and a spill file.
const MAX_KEPT: usize = 256;

/// The place of a mart in one state.
pub(crate) struct Slot {
    replay: Arc<Replay>,
    key: (String, u64),
}

impl Slot {
    pub(crate) fn get(&self) -> Option<Relation> {
        self.replay.marts.lock().get(&self.key).cloned()
    }

    pub(crate) fn fill(self, relation: Relation) {
        self.replay.marts.lock().insert(self.key, relation);
    }
}

fn state_of<'a>(
    replay: &'a Replay,
    reader: &'a Scope,
    pack: &'a Arc<LoadedPack>,
    mart: &'a Mart,
) -> BoxFuture<'a, Result<u64, Error>> {
    Box::pin(async move {
        // Without an instant, the plans are only examined.
        let Some(at) = reader.overlay.known_at else { return Ok(0) };
        let key = format!("{} {}.{}", pack.pack.hash(), mart.layer, mart.name);
        let cached = replay.states.lock().get(&key).copied();
        if let Some(state) = cached {
            return Ok(state);
        }
        let shape = shape::shape(reader, pack, mart).await?;
        let scope = reader.of_mart(pack, mart);
        let mut digest = DefaultHasher::new();
        let now = scope.overlay.now_us;
        (&key, now.div_euclid(DAY_US), at.div_euclid(DAY_US)).hash(&mut digest);
        if !shape.is_repeatable {
            (now, scope.overlay.known_version).hash(&mut digest);
        }
        for (layer, name) in &shape.reads {
            let upstream = scope.definition(*layer, days::base(*layer, name))?;
            let upstream = upstream.filter(|(_, of)| of.name == *name || of.days == Days::All);
            match (*layer, upstream) {
                (Layer::Silver, _) => {
                    silver_state(&replay.silver, &scope, name, at).await?.hash(&mut digest)
                }
                (Layer::System, _) if name == rates::NAME => {
                    rates::known(&scope, &scope.packs()?, Some(at))?.hash(&mut digest)
                }
                (Layer::System, _) => (at, scope.overlay.known_version).hash(&mut digest),
                (_, Some((pack, mart))) if mart.clustering.is_none() => {
                    state_of(replay, &scope, &pack, &mart).await?.hash(&mut digest)
                }
                // The stored rows are read, unless they have changed since the instant.
                _ => {
                    let is_known = catalog::replacement(&scope, *layer, name).await.is_ok();
                    let version = scope.find(*layer, name)?.map(|table| table.version);
                    (is_known, version).hash(&mut digest)
                }
            }
        }
        replay.states.lock().insert(key, digest.finish());
        Ok(digest.finish())
    })
}

/// Returns where the session shares a mart, if it has a replay and the state can be determined.
pub(super) async fn slot(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    key: String,
) -> Option<Slot> {
    let replay = scope.overlay.replay.upgrade()?;
    let state = state_of(&replay, scope, pack, mart).await.ok()?;
    Some(Slot { replay, key: (key, state) })
}

/// Plans a scan of a computed mart, without the columns that a build adds.
async fn scan_computed(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
) -> Result<Planned, Error> {
    let shape = shape::shape(scope, pack, mart).await?;
    let rows = shape::computed_days(scope, pack, mart, true).await?.provider();
    let mut names: Vec<String> = rows.schema().fields().iter().map(|f| f.name().clone()).collect();
    names.retain(|name| {
        !days::BUILD_COLUMNS.contains(&name.as_str()) || shape.schema.index_of(name).is_ok()
    });
    let scan = LogicalPlanBuilder::scan("mart", provider_as_source(rows), None);
    let scan = scan.and_then(LogicalPlanBuilder::build).map_err(|e| query_error(&e))?;
    Planned::new(scan).with_only(&names)
}

/// Plans the query of a build in its session, which must compute marts. The mart and those that
/// it reads are taken from `replay` or added to it. Plan one build at a time.
#[boxed]
pub(crate) async fn plan_replayed(
    caller: &Scope,
    replay: &Arc<Replay>,
    build: &GoldBuild,
    mart: &Mart,
) -> Result<Planned, Error> {
    replay.states.lock().clear();
    let kept = replay.marts.lock().len();
    if kept > MAX_KEPT {
        replay.marts.lock().clear();
    }
    let mut scope = caller.clone();
    scope.overlay.replay = Arc::downgrade(replay);
    // Other marts read a frozen table as stored, and compute a model with other types.
    let is_shared = !build.is_frozen() && !caller.is_in_model()?;
    if let Some(pack) = scope.overlay.pack.clone().filter(|_| is_shared) {
        // An earlier definition may no longer be valid as a mart, but still be as a query.
        if let Ok(planned) = scan_computed(&scope, &pack, mart).await {
            return Ok(planned);
        }
    }
    let planner = Planner::of(&scope)?;
    planner.plan(&mart.sql).await
}
