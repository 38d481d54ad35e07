//! Views that users save with SQL. They are stored in the tenant's pack `views`. A plain view is
//! expanded when a query is planned, and a materialized view is a mart of that pack.

mod check;
mod edit;
mod expand;
mod saved;
mod statement;

use std::sync::Arc;

use lakewright_catalog::command::PinViews;
use lakewright_proto::{Error, ErrorCode};

pub use check::ViewChange;
pub use edit::Author;
pub use saved::{SavedView, Views, VIEWS_FILE};
pub use statement::{CreateView, DropViews, ViewName, ViewStatement};

use crate::marts::LoadedPack;
use crate::session::QuerySession;
use crate::table::resolve::Scope;

fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// A session's access to views.
#[derive(Clone, Default)]
pub(crate) struct ViewScope {
    /// Unsaved views that are being checked.
    candidate: Option<Arc<Views>>,
    /// The views that enclose the statement being planned.
    enclosing: Vec<String>,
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
        if let Some(candidate) = &self.views.candidate {
            return Ok(Arc::clone(candidate));
        }
        Ok(Views::of(&self.packs()?))
    }
}

impl Views {
    /// Returns the views among a tenant's pinned packs.
    pub fn of(packs: &[Arc<LoadedPack>]) -> Arc<Self> {
        let parse = |loaded: &LoadedPack| {
            let file = loaded.files.iter().find(|(path, _)| path == VIEWS_FILE);
            let views = file.and_then(|(_, content)| Self::parse(content).ok());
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

    /// Returns the tenant's views.
    pub fn views(&self) -> Result<Arc<Views>, Error> {
        Ok(self.scope.saved_views()?)
    }
}
