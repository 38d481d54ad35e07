//! Views that users save with SQL. They are stored in the tenant's pack `views`. A plain view is
//! expanded when a query is planned, and a materialized view is a mart of that pack.
//!
//! - A **model** is a saved relation that only engineers can change, such as one that dbt creates.
//!   It is unrelated to a metric model.
//! - The **project** is the state that write transactions add to the pack, such as the schemas that
//!   users have created.

mod heading;
pub(crate) mod names;
mod relation;
mod saved;
mod stored;
pub(crate) mod tokens;
mod view;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lakewright_catalog::command::PinViews;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::Pack;

use crate::relations::marts::LoadedPack;
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;

pub use heading::Heading;
pub use names::base;
pub use relation::SavedRelation;
pub(crate) use saved::DAY_COLUMN;
pub use saved::{Project, Views};
pub use view::SavedView;

/// The name under which a query reads [`ViewScope::inserted`].
pub(crate) const INSERTED: &str = "lakewright_inserted_rows";

/// The prefix of the seeds of earlier releases that include the rows of a query without its lineage.
pub(crate) const QUERY_SEED: &str = "seed_of_query";

pub(crate) fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// Parses the files of a version of the pack of views.
pub(crate) fn load(files: Vec<(String, Vec<u8>)>) -> Result<Arc<LoadedPack>, Error> {
    let pack = Pack::parse(&files).map_err(|e| invalid(format!("the views have {e}")))?;
    Ok(LoadedPack::new(pack, files))
}

/// A session's access to views.
#[derive(Clone, Default)]
pub(crate) struct ViewScope {
    /// Views that replace the saved ones.
    pub(crate) unsaved: Option<Arc<Views>>,
    /// Whether they are only planned, and not run.
    pub(crate) is_checking: bool,
    /// Whether the queries compute rows for a table.
    pub(crate) is_writing: bool,
    /// Whether they read the dates in a `timestamptz` column as a client does, not as stored.
    pub(crate) converts_dates: bool,
    /// Whether the statement names `ctid`.
    pub(crate) shows_ctid: bool,
    /// The values that a client has sent for a table.
    pub(crate) inserted: Option<Relation>,
    /// The views that enclose the statement being planned.
    pub(crate) enclosing: Vec<String>,
    /// Whether the statement, or a view that it reads, has `FOR UPDATE` or `FOR SHARE`.
    pub(crate) has_lock: Arc<AtomicBool>,
}

impl ViewScope {
    /// Returns a suffix that makes generated names unique to the view being planned, if any.
    pub(crate) fn suffix(&self) -> String {
        self.enclosing.last().map(|view| format!("_{view}")).unwrap_or_default()
    }
}

impl Scope {
    /// Returns the tenant's views. Like table definitions, they do not depend on the snapshot.
    pub(crate) fn saved_views(&self) -> lakewright_storage::Result<Arc<Views>> {
        // A build expands the views of its own version.
        if let Some(current_pack) = self.overlay.pack.as_ref().filter(|_| !self.is_in_other_pack())
        {
            return Ok(Views::of(std::slice::from_ref(current_pack)));
        }
        if let Some(unsaved) = &self.views.unsaved {
            return Ok(Arc::clone(unsaved));
        }
        Ok(Views::of(&self.packs()?))
    }

    /// Returns whether the SQL being planned is a model's, which was written for PostgreSQL.
    pub(crate) fn is_in_model(&self) -> Result<bool, Error> {
        let mart = self.overlay.chain.last().map(|(_, name)| name);
        let enclosing = self.views.enclosing.last().or(mart).filter(|_| !self.is_in_other_pack());
        let Some(enclosing) = enclosing else {
            return Ok(self.views.is_writing && !self.is_in_other_pack());
        };
        Ok(self.saved_views()?.all.get(enclosing).is_some_and(|view| view.is_model()))
    }
}

impl Views {
    /// Returns the views among a tenant's pinned packs.
    pub fn of(packs: &[Arc<LoadedPack>]) -> Arc<Self> {
        let parse = |loaded: &LoadedPack| {
            let views = Self::parse(&loaded.files).ok().flatten();
            let hash = Some(loaded.pack.hash().to_owned());
            let is_foreign = views.is_none();
            Self { hash, is_foreign, ..views.unwrap_or_default() }
        };
        let pack = packs.iter().find(|loaded| loaded.pack.name() == PinViews::PACK);
        pack.map(|loaded| loaded.derived(parse)).unwrap_or_default()
    }

    /// Returns the pack that holds these views.
    pub fn load(&self) -> Result<Arc<LoadedPack>, Error> {
        load(self.files()?)
    }
}

/// The column that marks a seed: the Silver copy that releases before 2.0 made of inserted constants.
pub const LOAD_COLUMN: &str = "seed_load";
