//! Views that users save with SQL. They are stored in the tenant's pack `views`. A plain view is
//! expanded when a query is planned, and a materialized view is a mart of that pack.

mod captures;
mod check;
mod deleted;
mod edit;
mod expand;
mod names;
mod saved;
mod statement;
mod succession;
pub(crate) mod tokens;
mod write;

use std::sync::Arc;

use lakewright_catalog::command::PinViews;
use lakewright_proto::{Error, ErrorCode};

pub use check::ViewChange;
pub use edit::Author;
pub use names::base;
pub(crate) use saved::DAY_COLUMN;
pub use saved::{Project, SavedView, Views};
pub use statement::{CreateView, DropViews, ViewName, ViewStatement};
pub use succession::Definition;
pub use write::{
    Draft, Seed, StoredTable, Supply, TableEdit, WriteHost, WriteStatement, Written,
    CONSTRAINT_REASONS, LOAD_COLUMN,
};

use crate::marts::{LoadedPack, Relation};
use crate::session::QuerySession;
use crate::table::resolve::Scope;

/// The name under which a query reads [`ViewScope::inserted`].
const INSERTED: &str = "lakewright_inserted_rows";

/// The prefix of the seeds of earlier releases that include the rows of a query without its lineage.
pub(crate) const QUERY_SEED: &str = "seed_of_query";

fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// A session's access to views.
#[derive(Clone, Default)]
pub(crate) struct ViewScope {
    /// Views that replace the saved ones.
    unsaved: Option<Arc<Views>>,
    /// Whether they are only planned, and not run.
    is_checking: bool,
    /// Whether the queries compute rows for a table.
    pub(crate) is_writing: bool,
    /// The values that a client has sent for a table.
    inserted: Option<Relation>,
    /// The views that enclose the statement being planned.
    pub(crate) enclosing: Vec<String>,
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
        if let Some(own) = self.overlay.pack.as_ref().filter(|_| !self.is_in_other_pack()) {
            return Ok(Views::of(std::slice::from_ref(own)));
        }
        if let Some(unsaved) = &self.views.unsaved {
            return Ok(Arc::clone(unsaved));
        }
        Ok(Views::of(&self.packs()?))
    }
}

impl Views {
    /// Returns the views among a tenant's pinned packs.
    pub fn of(packs: &[Arc<LoadedPack>]) -> Arc<Self> {
        let parse = |loaded: &LoadedPack| {
            let views = Self::parse(&loaded.files).ok().flatten();
            let (hash, is_foreign) = (Some(loaded.pack.hash().to_owned()), views.is_none());
            Self { hash, is_foreign, ..views.unwrap_or_default() }
        };
        let pack = packs.iter().find(|loaded| loaded.pack.name() == PinViews::PACK);
        pack.map(|loaded| loaded.derived(parse)).unwrap_or_default()
    }
}

impl QuerySession {
    /// Returns a session that hides no `system` table, for checking the views of all users.
    pub fn without_restrictions(&self) -> Result<Self, Error> {
        Scope { hidden: Arc::from([]), ..self.scope.clone() }.session()
    }

    /// Returns a session that reads these views instead of the saved ones.
    pub fn with_draft(&self, views: Views) -> Result<Self, Error> {
        self.among(views).scope.session()
    }

    /// Returns whether the SQL being planned is a model's, which was written for PostgreSQL.
    pub(crate) fn is_in_model(&self) -> Result<bool, Error> {
        let mart = self.scope.overlay.chain.last().map(|(_, name)| name);
        let own =
            self.scope.views.enclosing.last().or(mart).filter(|_| !self.scope.is_in_other_pack());
        let Some(own) = own else {
            return Ok(self.scope.views.is_writing && !self.scope.is_in_other_pack());
        };
        Ok(self.views()?.all.get(own).is_some_and(|view| view.is_model()))
    }

    /// Like [`Self::with_draft`], but cheaper, because `pg_catalog` keeps the saved views.
    fn among(&self, views: Views) -> Self {
        let mut session = self.clone();
        session.scope.views.unsaved = Some(Arc::new(views));
        session
    }

    /// Returns the tenant's views.
    pub fn views(&self) -> Result<Arc<Views>, Error> {
        Ok(self.scope.saved_views()?)
    }
}
