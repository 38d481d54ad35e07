//! Applies a user's statement to a copy of the tenant's views, and enforces ownership.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode, Layer, UserId};
use lakewright_storage::pack::Days;

use super::expand::require_readable;
use super::invalid;
use super::saved::{SavedView, Views, DAY_COLUMN};
use super::statement::{CreateView, DropViews};
use crate::session::QuerySession;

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
    pub fn require_owner(&self, name: &str, view: &SavedView) -> Result<(), Error> {
        if self.may_change_all || view.owner == self.user {
            return Ok(());
        }
        let message = format!("only its owner or an engineer can change view {name}");
        Err(Error::new(ErrorCode::PermissionDenied, message))
    }
}

impl QuerySession {
    /// Adds or replaces a view. [`Self::check_views`] completes its definition.
    pub async fn create_view(
        &self,
        views: &mut Views,
        create: &CreateView,
        by: &Author,
    ) -> Result<(), Error> {
        let name = create.name.in_gold(&self.slug)?;
        let owner = match views.all.get(name) {
            None => by.user,
            Some(_) if create.if_not_exists => return Ok(()),
            Some(old) if create.or_replace => by.require_owner(name, old).map(|()| old.owner)?,
            Some(_) => {
                let message = format!("view {name} already exists; use CREATE OR REPLACE");
                return Err(Error::new(ErrorCode::AlreadyExists, message));
            }
        };
        if !views.all.contains_key(name) {
            self.require_free_name(name)?;
        }
        let reads = self.relations_in(&create.sql, None).await?;
        if let Some(other) =
            self.relations_in(&create.sql, by.first).await?.difference(&reads).next()
        {
            return Err(invalid(format!(
                "views use the default search path; write {other} in full"
            )));
        }
        let view = SavedView {
            sql: create.sql.clone(),
            materialized: create.materialized,
            owner,
            columns: Vec::new(),
            renamed_from: Vec::new(),
            reads,
        };
        views.all.insert(name.to_owned(), Arc::new(view.clone()));
        require_readable(views, name, &by.hidden)?;
        let mut own = self.output_names(views, name, &view).await?;
        if view.materialized
            && create.columns.len() < own.len()
            && self.reads_one_day(views, name)?
        {
            // As in a mart, `*` omits the day of another mart's build.
            own.retain(|column| column != DAY_COLUMN);
        }
        views.all.insert(name.to_owned(), Arc::new(with_columns(view, own, &create.columns)?));
        Ok(())
    }

    /// Returns whether `as_of_date` can only be the day of a mart that shows its newest build.
    fn reads_one_day(&self, views: &Views, name: &str) -> Result<bool, Error> {
        let Some(view) = views.all.get(name) else { return Ok(false) };
        for read in &view.reads {
            let mart = self.mart(Layer::Gold, read.strip_prefix("gold.").unwrap_or_default())?;
            if mart.is_none_or(|(_, mart)| mart.days != Days::Latest) {
                return Ok(false);
            }
        }
        let sql = view.sql.to_ascii_lowercase();
        Ok(!sql.contains(DAY_COLUMN) && !sql.contains("__days"))
    }

    /// Removes views, unless others read them.
    pub fn drop_views(
        &self,
        views: &mut Views,
        drop: &DropViews,
        by: &Author,
    ) -> Result<(), Error> {
        let mut names = BTreeSet::new();
        for name in &drop.names {
            let name = name.in_gold(&self.slug)?;
            match views.all.get(name) {
                Some(view) if drop.materialized && !view.materialized => {
                    return Err(invalid(format!("{name} is not materialized; use DROP VIEW")));
                }
                Some(view) => {
                    by.require_owner(name, view)?;
                    names.insert(name.to_owned());
                }
                None if self.layer_of(name, None)?.is_some() => {
                    return Err(invalid(format!("{name} is a table, not a view")));
                }
                None if drop.if_exists => {}
                None => {
                    let message = format!("view {name} does not exist");
                    return Err(Error::new(ErrorCode::NotFound, message));
                }
            }
        }
        let readers = views.readers(|r| r.strip_prefix("gold.").is_some_and(|v| names.contains(v)));
        let readers = &readers - &names;
        if !readers.is_empty() && !drop.cascade {
            let message = format!(
                "other views read {}; drop {} first, or use CASCADE",
                Views::list(&names),
                Views::list(&readers)
            );
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        for name in names.union(&readers) {
            views.all.remove(name).map_or(Ok(()), |view| by.require_owner(name, &view))?;
        }
        Ok(())
    }
}

/// Names a view's columns. As in PostgreSQL, a column list may be shorter than the query's output.
fn with_columns(view: SavedView, own: Vec<String>, listed: &[String]) -> Result<SavedView, Error> {
    if own.is_empty() {
        return Err(invalid("a view must have at least one column"));
    }
    if listed.len() > own.len() {
        let (listed, own) = (listed.len(), own.len());
        return Err(invalid(format!(
            "the view names {listed} columns, but its query returns {own}"
        )));
    }
    let names: Vec<String> = listed.iter().chain(&own[listed.len()..]).cloned().collect();
    let mut seen = BTreeSet::new();
    if let Some(twice) = names.iter().find(|name| !seen.insert((*name).clone())) {
        return Err(invalid(format!(
            "column {twice} is specified more than once; rename it with AS"
        )));
    }
    let renamed_from = if names == own { Vec::new() } else { own };
    let columns = names.into_iter().map(|name| (name, String::new())).collect();
    Ok(SavedView { columns, renamed_from, ..view })
}
