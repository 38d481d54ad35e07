//! Derived sessions, which replace tables, fix `now()` or resolve names as a mart does.

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};

use futures::future::BoxFuture;
use lakewright_catalog::records::{GoldBuild, GoldInput, Table};
use lakewright_proto::{Error, Layer};
use lakewright_storage::pack::Mart;
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};
use parking_lot::Mutex;
use uuid::Uuid;

use super::{LoadedPack, Relation, Replay};
use crate::engine::RESTRICTED;
use crate::known_at::Spool;
use crate::table::resolve::{search, Scope};
use crate::{QueryEngine, QuerySession};

/// Replaces tables as a query refers to them.
pub trait Substitute: Send + Sync {
    /// Returns the replacement for a table, or `None` to keep it.
    fn table<'a>(
        &'a self,
        layer: Layer,
        name: &'a str,
    ) -> BoxFuture<'a, Result<Option<Relation>, Error>>;
}

/// Where the rows of marts come from.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum MartRows {
    #[default]
    Stored,
    Empty,
    Computed,
}

/// How a derived session differs from a client's.
#[derive(Clone, Default)]
pub(crate) struct Overlay {
    /// The value of `now()`, in microseconds since 1970.
    pub(crate) now_us: i64,
    /// The instant at which the tables are read, if `known_at` selected one.
    pub(crate) known_at: Option<i64>,
    /// The instant at which exchange rates are read, if it differs from `known_at`.
    pub(super) rates_at: Option<i64>,
    /// The last catalog version whose commits are known, if the instant is not precise enough.
    pub(crate) known_version: Option<u64>,
    pub(crate) partitions: Option<usize>,
    pub(super) packs: Arc<OnceLock<Arc<[Arc<LoadedPack>]>>>,
    /// The pack whose SQL is being planned.
    pub(crate) pack: Option<Arc<LoadedPack>>,
    /// The marts being planned. Each reads the next.
    pub(crate) chain: Vec<(Layer, String)>,
    /// Whether scans keep to the marts' share of the column cache.
    pub(crate) caches_as_mart: bool,
    pub(super) rows: MartRows,
    /// Gold marts whose stored rows belong to another definition.
    pub(super) redefined: Vec<String>,
    /// Gold marts that need not be computed, because their stored rows are the result.
    pub(super) current: Vec<String>,
    /// The daily marts of which a statement reads only today's rows.
    pub(crate) same_day: Vec<String>,
    pub(super) substitutes: Vec<Arc<dyn Substitute>>,
    inputs: Vec<GoldInput>,
    /// The rows of computed marts, by pack version and qualified name.
    pub(super) spools: Arc<Mutex<HashMap<String, Arc<Spool>>>>,
    /// Shares computed marts with other sessions. Weak, because those marts hold their sessions.
    pub(super) replay: Weak<Replay>,
    /// Keeps the cached plans of a session with trial tables apart from all others.
    pub(super) trial: Option<Uuid>,
    /// Set once planning has used definitions from outside `pack`.
    pub(super) uses_definitions: Arc<AtomicBool>,
}

impl Overlay {
    pub(crate) fn new(now_us: Option<i64>, partitions: Option<usize>, is_trial: bool) -> Self {
        let now_us = now_us.unwrap_or_else(lakewright_storage::clock::now_us);
        Self { now_us, partitions, trial: is_trial.then(Uuid::now_v7), ..Self::default() }
    }

    /// Stops sharing computed marts with the session that this was copied from.
    pub(super) fn forget_computed(&mut self) {
        self.spools = Arc::default();
        self.replay = Weak::new();
    }

    /// Returns whether the SQL being planned is a mart's.
    pub(crate) fn is_in_mart(&self) -> bool {
        !self.chain.is_empty()
    }

    /// Returns whether the SQL being planned is this mart's.
    pub(super) fn is_in(&self, layer: Layer, name: &str) -> bool {
        self.chain.last().is_some_and(|(l, n)| *l == layer && n == name)
    }

    /// Returns the catalog version at which an upstream mart is read. It is later than the session's
    /// if both marts are built from the same snapshot.
    pub(crate) fn version_of(&self, table: &Table, session: u64) -> u64 {
        let is_mart = matches!(table.layer, Layer::Gold | Layer::Platinum);
        let input = self.inputs.iter().find(|input| is_mart && input.table == table.id);
        // A mart further upstream was built before the last direct input. Only Silver has watermarks.
        let direct = self.inputs.iter().filter(|i| is_mart && i.is_table() && i.watermark.0 == 0);
        let input = input.or_else(|| direct.max_by_key(|input| input.looked_up));
        input.map_or(session, |input| input.looked_up.max(session))
    }
}

impl Scope {
    /// Opens the session that resolves names in this scope.
    pub(crate) fn session(&self) -> Result<QuerySession, Error> {
        self.engine.session_of(self.clone())
    }

    /// Records that the plan depends on the definitions of other packs.
    pub(crate) fn note_definitions(&self) {
        self.overlay.uses_definitions.store(true, Ordering::Relaxed);
    }

    /// Returns the scope of a mart's SQL, which does not depend on who causes it to run.
    pub(super) fn of_mart(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Self {
        let mut scope = self.unrestricted();
        scope.hidden = RESTRICTED.into();
        scope.search = search(None);
        scope.session_settings = Arc::default();
        scope.last = None;
        scope.views = Default::default();
        scope.overlay.pack = Some(Arc::clone(pack));
        scope.overlay.chain.push((mart.layer, mart.name.clone()));
        scope
    }

    /// Returns what the session reads instead of a stored table, if anything.
    pub(crate) fn replacement<'a>(
        &'a self,
        layer: Layer,
        name: &'a str,
    ) -> BoxFuture<'a, Result<Option<Relation>, Error>> {
        Box::pin(async move {
            if let Some(lent) = self.lent(name)?.filter(|_| layer == Layer::Silver) {
                let schema = query_schema(decode_schema(name, &lent.schema_ipc)?.as_ref());
                return Ok(Some(Relation::empty(layer, name, schema)));
            }
            for substitute in &self.overlay.substitutes {
                if let Some(found) = substitute.table(layer, name).await? {
                    return Ok(Some(found));
                }
            }
            self.unstored_mart(layer, name).await
        })
    }
}

impl QuerySession {
    fn derive(&self, change: impl FnOnce(&mut Overlay)) -> Result<Self, Error> {
        let mut scope = self.scope.clone();
        scope.overlay.forget_computed();
        scope.overlay.current.clear();
        change(&mut scope.overlay);
        scope.session()
    }

    /// Returns a session that reads the exchange rates as they were known at an instant.
    pub fn with_rates_at(&self, at: i64) -> Result<Self, Error> {
        self.derive(|overlay| overlay.rates_at = Some(at))
    }

    /// Returns a session in which `substitute` can replace any table.
    pub fn with_substitute(&self, substitute: Arc<dyn Substitute>) -> Result<Self, Error> {
        self.derive(|overlay| overlay.substitutes.insert(0, substitute))
    }

    /// Returns a session in which `now()` is the given time, in microseconds since 1970.
    pub fn at_time(&self, now_us: i64) -> Result<Self, Error> {
        self.derive(|overlay| overlay.now_us = now_us)
    }

    /// Returns a session that reads upstream marts at the versions in a build's inputs.
    pub fn with_inputs(&self, inputs: &[GoldInput]) -> Result<Self, Error> {
        self.derive(|overlay| overlay.inputs = inputs.to_vec())
    }

    /// Returns a session that reconstructs the rows that a build read from their history.
    pub fn known_to(&self, build: &GoldBuild) -> Result<Self, Error> {
        self.derive(|overlay| overlay.known_version = Some(build.snapshot))?
            .known_at_with_clock(build.built_at, self.scope.overlay.now_us)
    }

    /// Returns a session that computes each mart from its query, once.
    pub fn with_inline_marts(&self) -> Result<Self, Error> {
        self.derive(|overlay| overlay.rows = MartRows::Computed)
    }

    /// Returns a session that reads these Gold marts instead of computing them.
    pub fn with_current(&self, marts: Vec<String>) -> Result<Self, Error> {
        self.derive(|overlay| overlay.current = marts)
    }

    /// Returns a session that computes these Gold marts, without their earlier days.
    pub fn with_redefined(&self, marts: &[String]) -> Result<Self, Error> {
        self.derive(|overlay| overlay.redefined = marts.to_vec())
    }

    /// Returns a session in which each mart is an empty table with the columns of its query.
    pub fn with_empty_marts(&self) -> Result<Self, Error> {
        self.derive(|overlay| overlay.rows = MartRows::Empty)
    }

    /// Returns a session in which `pack` replaces the pinned version of the same name.
    pub fn with_pinned(&self, pack: &Arc<LoadedPack>) -> Result<Self, Error> {
        let mut packs = self.packs()?.to_vec();
        packs.retain(|other| other.pack.name() != pack.pack.name());
        packs.push(Arc::clone(pack));
        packs.sort_by(|a, b| a.pack.name().cmp(b.pack.name()));
        let packs: Arc<[Arc<LoadedPack>]> = packs.into();
        self.derive(|overlay| overlay.packs = Arc::new(OnceLock::from(packs)))
    }

    /// Returns a session with a pack's rates and borrowed tables, in which its own names come first.
    pub fn for_pack(&self, pack: &Arc<LoadedPack>) -> Result<Self, Error> {
        let mut scope = self.scope.clone();
        scope.overlay.pack = Some(Arc::clone(pack));
        scope.session()
    }

    /// Returns the session for a mart's SQL: that of its pack, in UTC and without restricted tables.
    pub fn for_mart(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Result<Self, Error> {
        let mut scope = self.scope.of_mart(pack, mart);
        scope.overlay.caches_as_mart = true;
        scope.session()
    }
}

impl QueryEngine {
    /// Returns the definition of a mart that a build used and a session that reads what the build
    /// read. With `is_current`, the session reads the current rows instead.
    pub fn session_of_build(
        &self,
        table: &Table,
        build: &GoldBuild,
        is_current: bool,
    ) -> Result<(QuerySession, Mart), Error> {
        let session = self.session(table.tenant_id, (!is_current).then_some(build.snapshot))?;
        let pack = self.pack(&build.pack)?;
        let used = pack.and_then(|pack| {
            Some((Arc::clone(&pack), pack.mart(table.layer, &table.name)?.clone()))
        });
        let Some((pack, mart)) = used.or(session.mart(table.layer, &table.name)?) else {
            let message = format!("no stored pack defines {}.{}", table.layer, table.name);
            return Err(Error::new(lakewright_proto::ErrorCode::NotFound, message));
        };
        let mut scope = session.scope.of_mart(&pack, &mart);
        scope.overlay.inputs.clone_from(&build.inputs);
        scope.overlay.now_us =
            build.refresh.as_ref().map_or(build.built_at - build.took_us, |r| r.now);
        Ok((scope.session()?, mart))
    }
}
