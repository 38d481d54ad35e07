//! Applies a user's statement to a copy of the tenant's views, and enforces ownership.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode, Layer, UserId, boxed};

use super::check;
use super::statement::{CreateView, DropViews};
use crate::planning::planner::Planner;
use crate::planning::views::require_readable;
use crate::relations::scope::Scope;
use crate::relations::views::{DAY_COLUMN, Heading, SavedView, Views, invalid};

/// The user who changes a view.
#[derive(Clone, Debug)]
pub struct Author {
    /// The user.
    pub user: UserId,
    /// Whether the user may change the views of others.
    pub may_change_all: bool,
    /// The `system` tables that are hidden from the user.
    pub hidden: Vec<&'static str>,
    /// The first schema on the user's search path.
    pub first: Option<Layer>,
}

impl Author {
    /// Fails unless the user may change a view.
    pub fn require_owner(&self, name: &str, view: &Heading) -> Result<(), Error> {
        if self.may_change_all || view.owner == self.user && !view.is_model() {
            return Ok(());
        }
        let message = format!("only its owner or an engineer can change view {name}");
        Err(Error::new(ErrorCode::PermissionDenied, message))
    }
}

/// Returns whether a committed view has a name. The Gold table of one that the transaction has
/// dropped exists until the commit.
fn is_committed(scope: &Scope, name: &str) -> Result<bool, Error> {
    Ok(Views::of(&scope.packs()?).all.contains_key(name))
}

/// Adds or replaces a view. `check_views` completes its definition.
#[boxed]
pub(crate) async fn create_view(
    planner: &Planner,
    views: &mut Views,
    create: &CreateView,
    by: &Author,
) -> Result<(), Error> {
    let name = create.name.in_gold(&planner.scope.slug)?;
    let owner = match views.all.get(name) {
        None => by.user,
        Some(_) if create.if_not_exists => return Ok(()),
        Some(old) if create.or_replace => {
            old.require_kind(name, false, false)?;
            by.require_owner(name, old).map(|()| old.owner)?
        }
        Some(_) => {
            let message = format!("view {name} already exists; use CREATE OR REPLACE");
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
    };
    if !views.all.contains_key(name) && !is_committed(&planner.scope, name)? {
        check::require_free_name(&planner.scope, name)?;
    }
    let mut view = new_view(create, by);
    view.owner = owner;
    if let Some(old) = views.all.get(name) {
        view.model.clone_from(&old.model);
        view.grantees.clone_from(&old.grantees);
    }
    define(planner, views, (name, view), &create.columns, by).await?;
    // Only the marts of a project can store such a column.
    if create.materialized && views.has_own_day(name) {
        views.project.get_or_insert_default();
    }
    Ok(())
}

/// Returns the relations that a query names. Fails if they depend on the user's search path.
pub(crate) async fn default_reads(
    planner: &Planner,
    views: &Views,
    sql: impl Into<lakewright_sql::statement::Sql>,
    by: &Author,
) -> Result<BTreeSet<String>, Error> {
    let sql = &sql.into();
    let mut planner = planner.among(views.clone());
    let meant = check::relations_in(&planner, sql, by.first).await?;
    planner.scope.session_settings = Arc::default();
    let reads = check::relations_in(&planner, sql, None).await?;
    if let Some(other) = meant.difference(&reads).next() {
        let saved =
            other.strip_prefix("gold.").and_then(|key| Some(views.all.get(key)?.address(key)));
        let other =
            saved.map_or_else(|| other.clone(), |(schema, name)| format!("{schema}.{name}"));
        return Err(invalid(format!("views use the default search path; write {other} in full")));
    }
    Ok(reads)
}

/// Adds a view and names its columns.
pub(crate) async fn define(
    planner: &Planner,
    views: &mut Views,
    (name, mut view): (&str, SavedView),
    listed: &[String],
    by: &Author,
) -> Result<(), Error> {
    view.reads = default_reads(planner, views, &view.sql, by).await?;
    views.put(name, view.clone());
    require_readable(views, name, &by.hidden)?;
    let mut names = check::output_names(planner, views, name, &view).await?;
    if view.materialized
        && listed.len() < names.len()
        && reads_one_day(&planner.scope, views, name)?
    {
        // As in a mart, `*` omits the day of another mart's build.
        names.retain(|(column, _)| column != DAY_COLUMN);
    }
    let (query_columns, shown): (Vec<_>, Vec<_>) = names.into_iter().unzip();
    let listed: Vec<_> = listed.iter().chain(shown.iter().skip(listed.len())).cloned().collect();
    views.put(name, with_columns(view, query_columns, listed)?);
    Ok(())
}

/// Returns whether `as_of_date` can only be the day of a mart's newest build.
fn reads_one_day(scope: &Scope, views: &Views, name: &str) -> Result<bool, Error> {
    let Some(view) = views.view(name) else { return Ok(false) };
    for read in &view.reads {
        let key = read.strip_prefix("gold.").unwrap_or_default();
        let mart = scope.definition(Layer::Gold, key)?.filter(|_| !views.has_own_day(key));
        if mart.is_none() {
            return Ok(false);
        }
    }
    let sql = view.sql.to_ascii_lowercase();
    Ok(!sql.contains(DAY_COLUMN) && !sql.contains("__days"))
}

/// Removes views, unless others read them.
pub(crate) fn drop_views(
    scope: &Scope,
    views: &mut Views,
    drop: &DropViews,
    by: &Author,
) -> Result<(), Error> {
    let mut names = BTreeSet::new();
    for name in &drop.names {
        let name = name.in_gold(&scope.slug)?;
        match views.all.get(name) {
            Some(view) => {
                view.require_kind(name, false, drop.materialized)?;
                by.require_owner(name, view)?;
                names.insert(name.to_owned());
            }
            None if drop.if_exists && check::require_free_name(scope, name).is_ok() => {}
            None if scope.layer_of(name, None)?.is_some() && !is_committed(scope, name)? => {
                return Err(invalid(format!("{name} is a table, not a view")));
            }
            None if drop.if_exists => {}
            None => {
                let message = format!("view {name} does not exist");
                return Err(Error::new(ErrorCode::NotFound, message));
            }
        }
    }
    views.remove(&names, drop.cascade, by).map(|_| ())
}

/// Returns a statement's view, without its columns and dependencies.
pub(crate) fn new_view(create: &CreateView, by: &Author) -> SavedView {
    SavedView::new(Heading::new(by.user), create.sql.clone(), create.materialized)
}

impl Views {
    /// Removes views, and with `cascade` the views that read them, which it returns.
    pub(crate) fn remove(
        &mut self,
        names: &BTreeSet<String>,
        cascade: bool,
        by: &Author,
    ) -> Result<BTreeSet<String>, Error> {
        let readers = &self.readers_of(names) - names;
        if !readers.is_empty() && !cascade {
            let message = format!(
                "other views read {}; drop {} first, or use CASCADE",
                Views::list(names),
                Views::list(&readers)
            );
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        for name in names.union(&readers) {
            self.all.remove(name).map_or(Ok(()), |view| by.require_owner(name, &view))?;
        }
        Ok(readers)
    }
}

/// Names a view's columns.
pub(super) fn with_columns(
    mut view: SavedView,
    query_columns: Vec<String>,
    names: Vec<String>,
) -> Result<SavedView, Error> {
    if query_columns.is_empty() {
        return Err(invalid("a view must have at least one column"));
    }
    if names.len() > query_columns.len() {
        let listed = names.len();
        let returned = query_columns.len();
        return Err(invalid(format!(
            "the view names {listed} columns, but its query returns {returned}"
        )));
    }
    let mut seen = BTreeSet::new();
    if let Some(twice) = names.iter().find(|name| !seen.insert((*name).clone())) {
        return Err(invalid(format!(
            "column {twice} is specified more than once; rename it with AS"
        )));
    }
    view.renamed_from = if names == query_columns { Vec::new() } else { query_columns };
    view.columns = names.into_iter().map(|name| (name, String::new())).collect();
    Ok(view)
}
