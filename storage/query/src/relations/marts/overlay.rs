//! How a scope differs from a client's: it can replace tables, fix `now()` or resolve names as a
//! mart does.

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};

use futures::future::BoxFuture;
use lakewright_catalog::SilverFile;
use lakewright_catalog::records::{GoldInput, Table};
use lakewright_proto::{Error, Layer};
use lakewright_storage::pack::Mart;
use parking_lot::Mutex;
use uuid::Uuid;

use super::computed::{Replay, Spool};
use super::packs::LoadedPack;
use crate::relations::client::session_settings::SessionSettings;
use crate::relations::relation::Relation;
use crate::relations::resources::RESTRICTED;
use crate::relations::scope::{Scope, search};
use crate::relations::views::Views;

/// Replaces tables as a query refers to them.
pub trait Substitute: Send + Sync {
    /// Returns the replacement for a table, or `None` to keep it.
    fn table<'a>(
        &'a self,
        layer: Layer,
        name: &'a str,
    ) -> BoxFuture<'a, Result<Option<Relation>, Error>>;
}

/// A build of a Gold mart that is not committed yet, as the next marts of its chain read it.
#[derive(Debug)]
pub struct StagedMart {
    /// Its table, with the columns of the build.
    pub table: Table,
    /// The catalog version at which its other days are read.
    pub version: u64,
    /// The day of the build.
    pub date: u32,
    /// The files of the build.
    pub files: Vec<SilverFile>,
}

/// Where the rows of marts come from.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum MartRows {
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
    pub(crate) rates_at: Option<i64>,
    /// The last catalog version whose commits are known, if the instant is not precise enough.
    pub(crate) known_version: Option<u64>,
    pub(crate) partitions: Option<usize>,
    pub(crate) packs: Arc<OnceLock<Arc<[Arc<LoadedPack>]>>>,
    /// The pack whose SQL is being planned.
    pub(crate) pack: Option<Arc<LoadedPack>>,
    /// The marts being planned. Each reads the next.
    pub(crate) chain: Vec<(Layer, String)>,
    /// Whether scans keep to the marts' share of the column cache.
    pub(crate) caches_as_mart: bool,
    pub(crate) rows: MartRows,
    /// Gold marts whose stored rows belong to another definition.
    pub(crate) redefined: Vec<String>,
    /// Gold marts that need not be computed, because their stored rows are the result.
    pub(crate) current: Vec<String>,
    pub(crate) substitutes: Vec<Arc<dyn Substitute>>,
    pub(crate) inputs: Vec<GoldInput>,
    pub(crate) staged: Vec<Arc<StagedMart>>,
    /// The rows of computed marts, by pack version and qualified name.
    pub(crate) spools: Arc<Mutex<HashMap<String, Arc<Spool>>>>,
    /// Shares computed marts with other sessions. Weak, because those marts hold their sessions.
    pub(crate) replay: Weak<Replay>,
    /// Keeps the cached plans of a session with trial tables apart from all others.
    pub(crate) trial: Option<Uuid>,
    /// Set once planning has used definitions from outside `pack`.
    pub(crate) uses_definitions: Arc<AtomicBool>,
    /// Counts the rows that the scans of finished queries have returned.
    pub(crate) rows_scanned: Option<Arc<AtomicU64>>,
}

impl Overlay {
    pub(crate) fn new(now_us: Option<i64>, partitions: Option<usize>, is_trial: bool) -> Self {
        let now_us = now_us.unwrap_or_else(lakewright_storage::clock::now_us);
        Self { now_us, partitions, trial: is_trial.then(Uuid::now_v7), ..Self::default() }
    }

    /// Stops sharing computed marts with the session that this was copied from.
    pub(crate) fn forget_computed(&mut self) {
        self.spools = Arc::default();
        self.replay = Weak::new();
    }

    /// Returns whether the SQL being planned is a mart's.
    pub(crate) fn is_in_mart(&self) -> bool {
        !self.chain.is_empty()
    }

    /// Returns whether the SQL being planned is this mart's.
    pub(crate) fn is_in(&self, layer: Layer, name: &str) -> bool {
        self.chain.last().is_some_and(|(l, n)| *l == layer && n == name)
    }

    /// Returns the uncommitted build of a table, unless the inputs name a committed version.
    pub(crate) fn staged(&self, table: &Table) -> Option<&StagedMart> {
        let staged = self.staged.iter().find(|staged| staged.table.id == table.id)?;
        let input = self.inputs.iter().find(|input| input.table == table.id);
        input.is_none_or(GoldInput::is_staged).then_some(staged)
    }

    /// Returns the catalog version at which an upstream mart is read. It is later than the session's
    /// if both marts are built from the same snapshot.
    pub(crate) fn version_of(&self, table: &Table, planner: u64) -> u64 {
        let is_mart = matches!(table.layer, Layer::Gold | Layer::Platinum);
        let input = self.inputs.iter().find(|input| is_mart && input.table == table.id);
        // A mart further upstream was built before the last direct input. Only Silver has watermarks.
        let direct = self.inputs.iter().filter(|i| is_mart && i.is_table() && i.watermark.0 == 0);
        let input = input.or_else(|| direct.max_by_key(|input| input.looked_up));
        let version = match input {
            Some(input) if !input.is_staged() => Some(input.looked_up),
            Some(_) => self.staged.iter().map(|staged| staged.version).max(),
            None => None,
        };
        version.map_or(planner, |version| version.max(planner))
    }
}

impl Scope {
    /// Records that the plan depends on the definitions of other packs.
    pub(crate) fn note_definitions(&self) {
        self.overlay.uses_definitions.store(true, Ordering::Relaxed);
    }

    /// Returns the scope that reads all tables at a catalog version, with this value of `now()`.
    pub(crate) fn as_committed_at(&self, version: u64, now_us: i64) -> Self {
        let mut scope = self.clone();
        scope.version = version;
        scope.overlay.now_us = now_us;
        scope.overlay.inputs.clear();
        scope.overlay.staged.clear();
        scope
    }

    /// Returns the scope of a mart's SQL, which does not depend on who causes it to run.
    pub(crate) fn of_mart(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Self {
        let mut scope = self.unrestricted();
        scope.hidden = RESTRICTED.into();
        scope.search = search(None);
        let views = Views::of(std::slice::from_ref(pack));
        // The queries that have filled a table ran in their session's zone.
        let zone = views.provenance.as_ref().and_then(|provenance| provenance.zone.as_deref());
        scope.session_settings =
            Arc::new(SessionSettings { zone: zone.map(Arc::from), ..SessionSettings::default() });
        scope.last = None;
        scope.views = Default::default();
        scope.overlay.pack = Some(Arc::clone(pack));
        scope.overlay.chain.push((mart.layer, mart.name.clone()));
        scope
    }
}
