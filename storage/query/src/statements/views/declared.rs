//! Views as the files of a tenant's configuration declare them, without what planning derives.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, ErrorCode, boxed};
use serde::{Deserialize, Serialize};

use super::check;
use super::edit::{self, Author};
use super::statement::ViewStatement;
use crate::planning::planner::Planner;
use crate::relations::views::names::{is_builtin, key};
use crate::relations::views::tokens::{is_keyword, tokenize};
use crate::relations::views::{Heading, SavedRelation, SavedView, Views, invalid};

/// The declaration of a view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeclaredView {
    /// Set for a model, which only engineers can change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// The unqualified name.
    #[serde(default)]
    pub name: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    materialized: bool,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    description: String,
    /// The column list of `CREATE VIEW`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    columns: Vec<String>,
    /// The query's columns that the view has, if `*` has grown since it was created.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    query_columns: Vec<String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    comments: BTreeMap<String, String>,
    query: String,
}

/// The declared views, and what is dropped.
#[derive(Clone, Debug, Default)]
pub struct Declarations {
    /// The views by key.
    pub views: BTreeMap<String, DeclaredView>,
    /// The schemas.
    pub schemas: BTreeSet<String>,
    /// The keys of the views to drop.
    pub dropped: BTreeSet<String>,
    /// The schemas to drop if they are then empty.
    pub dropped_schemas: BTreeSet<String>,
    /// Whether tables or metrics have changed since the views were last planned.
    pub has_new_inputs: bool,
}

impl DeclaredView {
    /// Returns a complete declaration, which lists the columns.
    pub fn of(key: &str, view: &SavedView) -> Self {
        Self {
            schema: view.model.as_ref().map(|(schema, _)| schema.clone()),
            name: view.address(key).1.to_owned(),
            materialized: view.materialized,
            description: view.description.clone(),
            columns: view.columns.iter().map(|(name, _)| name.clone()).collect(),
            query_columns: view.renamed_from.clone(),
            comments: view.comments.clone(),
            query: view.sql.clone(),
        }
    }

    /// Returns the key under which the view is stored.
    pub fn key(&self) -> String {
        self.schema
            .as_ref()
            .map_or_else(|| self.name.clone(), |schema| key(Some(schema), &self.name))
    }

    /// Removes what surrounds the query, such as a final semicolon, as `CREATE VIEW` does.
    fn query_text(&self) -> Result<String, Error> {
        match ViewStatement::parse(format!("CREATE VIEW v AS {}", self.query))? {
            Some(ViewStatement::Create(create)) => Ok(create.sql),
            _ => Err(invalid("a view must be defined by a query")),
        }
    }

    /// Returns the view without its columns and dependencies.
    fn unplanned(&self, old: Option<&SavedRelation>, by: &Author) -> Result<SavedView, Error> {
        if old.is_some_and(SavedRelation::is_table) {
            return Err(Error::new(ErrorCode::AlreadyExists, "a table has this name"));
        } else if let Some(schema) = self.schema.as_ref().filter(|schema| *schema != "gold") {
            require_own_schema(schema)?;
        }
        let is_known =
            old.and_then(SavedRelation::as_view).is_some_and(|old| old.sql == self.query);
        let sql = if is_known { self.query.clone() } else { self.query_text()? };
        let heading = Heading {
            model: self.schema.clone().map(|schema| (schema, self.name.clone())),
            description: self.description.clone(),
            comments: self.comments.clone(),
            grantees: old.map(|old| old.grantees.clone()).unwrap_or_default(),
            ..Heading::new(old.map_or(by.user, |old| old.owner))
        };
        Ok(SavedView::new(heading, sql, self.materialized))
    }

    /// Returns whether only the columns that `new` will get can differ from those of `old`.
    fn agrees(&self, key: &str, old: &SavedView, new: &SavedView) -> bool {
        let stored = Self::of(key, old);
        let stored_columns = own_columns(old);
        (self.columns.is_empty() || self.columns == stored.columns)
            && (self.query_columns.is_empty() || self.query_columns == stored_columns)
            && Self::of(key, new)
                == Self { columns: Vec::new(), query_columns: Vec::new(), ..stored }
    }
}

fn require_own_schema(schema: &str) -> Result<(), Error> {
    match schema.is_empty() || is_builtin(schema) {
        true => Err(invalid(format!("schema {schema:?} is reserved"))),
        false => Ok(()),
    }
}

fn own_columns(view: &SavedView) -> Vec<String> {
    view.names().map(|(query_name, _)| query_name.clone()).collect()
}

/// Returns whether a view's columns may differ from those that its query alone would give.
fn may_list_columns(view: &SavedView) -> bool {
    !view.renamed_from.is_empty() || view.sql.contains('*') && has_wildcard(&view.sql)
}

/// Returns whether a query has a `*` that is neither a product nor the argument of `count(*)`.
fn has_wildcard(sql: &str) -> bool {
    let Some(tokens) = tokenize(sql) else { return true };
    tokens.windows(2).enumerate().any(|(at, pair)| {
        let before = &pair[0].token;
        let after = tokens.get(at + 2).map(|next| &next.token);
        let starts_item = matches!(before, Token::Comma | Token::Period)
            || ["select", "distinct", "all"].iter().any(|word| is_keyword(before, word));
        let ends_item = after.is_none_or(|next| *next == Token::Comma || is_keyword(next, "from"));
        pair[1].token == Token::Mul && (starts_item || ends_item)
    })
}

/// Returns whether an unchanged query still gives a view the columns that it has. This costs a
/// fraction of defining the view again.
async fn has_same_columns(
    planner: &Planner,
    views: &Views,
    (key, view): (&str, &SavedView),
    declared: &DeclaredView,
) -> bool {
    if !may_list_columns(view) {
        return true;
    } else if view.renamed_from.is_empty() && !declared.query_columns.is_empty() {
        // `agrees` has compared them.
        return true;
    }
    let Ok(names) = check::output_names(planner, views, key, view).await else { return false };
    let named = names.iter().enumerate();
    named
        .map(|(at, (query_name, shown))| (query_name, declared.columns.get(at).unwrap_or(shown)))
        .eq(view.names())
}

/// Returns the shortest declaration of each view. The session must hide no table.
#[boxed]
pub(crate) async fn declarations(planner: &Planner, by: &Author) -> Result<Declarations, Error> {
    let views = planner.scope.saved_views()?;
    let schemas = views.schemas().filter(|schema| !is_builtin(schema)).map(str::to_owned);
    let mut all = Declarations { schemas: schemas.collect(), ..Declarations::default() };
    for (key, view) in views.views() {
        let mut declared = DeclaredView::of(key, view);
        declared.query_columns.clear();
        let mut is_renamed = !view.renamed_from.is_empty();
        if may_list_columns(view) {
            let mut trial = Views::clone(&views);
            let plain = SavedView::clone(view);
            let defined = edit::define(planner, &mut trial, (key, plain), &[], by).await;
            match defined.map(|()| trial.view(key).unwrap_or(view)) {
                Ok(tried) if own_columns(tried) != own_columns(view) => {
                    declared.query_columns = own_columns(view);
                }
                Ok(tried) => is_renamed = !tried.names().eq(view.names()),
                Err(e) if e.code == ErrorCode::Unavailable => return Err(e),
                // For example, the query has two columns of one name.
                Err(_) => {}
            }
        }
        if !is_renamed {
            declared.columns.clear();
        }
        all.views.insert(key.clone(), declared);
    }
    Ok(all)
}

/// Makes `views` match the declarations. Returns those that fail, whose views stay as they were.
/// `check_views` must still check the result.
#[boxed]
pub(crate) async fn declare(
    planner: &Planner,
    views: &mut Views,
    wanted: &Declarations,
    by: &Author,
) -> Result<Vec<(String, Error)>, Error> {
    views.all.retain(|key, _| !wanted.dropped.contains(key));
    if !wanted.schemas.is_empty() || wanted.views.values().any(|view| view.schema.is_some()) {
        views.project.get_or_insert_default();
    }
    // A view can read one that is declared later, so all names must exist before any is resolved.
    let mut outline = views.clone();
    let mut unplanned = BTreeMap::new();
    let mut failed = Vec::new();
    for (key, declared) in &wanted.views {
        match declared.unplanned(views.all.get(key).map(Arc::as_ref), by) {
            Ok(view) => _ = unplanned.insert(key, view),
            Err(e) => failed.push((key.clone(), e)),
        }
    }
    let mut rewritten = unplanned.clone();
    rewritten.retain(|key, view| views.view(key).is_none_or(|old| old.sql != view.sql));
    rewritten.iter().for_each(|(key, view)| outline.put(key, view.clone()));
    let named = planner.among(outline.clone());
    for (key, mut view) in rewritten {
        view.reads = check::relations_in(&named, &view.sql, None).await.unwrap_or_default();
        outline.put(key, view);
    }
    let mut changed = BTreeSet::new();
    let keys = outline.views().map(|(key, _)| key.clone());
    for key in outline.in_order(keys.collect::<Vec<_>>()) {
        let old = views.view(&key).cloned();
        let mut next;
        let is_stale = wanted.has_new_inputs || !outline.sources(&key).is_disjoint(&changed);
        let result = match unplanned.remove(&key) {
            Some(view) => {
                let declared = &wanted.views[&key];
                let kept = old.as_ref().filter(|old| declared.agrees(&key, old, &view));
                if let Some(old) = kept.filter(|_| !is_stale)
                    && Box::pin(has_same_columns(planner, views, (&key, old), declared)).await
                {
                    continue;
                }
                next = views.clone();
                match define(planner, &mut next, (&key, view), declared, by).await {
                    Err(e) if kept.is_none() => {
                        failed.push((key, e));
                        continue;
                    }
                    result => result,
                }
            }
            None if is_stale => {
                next = views.clone();
                check::check_view(planner, &mut next, &key).await
            }
            None => continue,
        };
        let is_changed = match is_stale {
            true => next.view(&key) != old.as_ref(),
            false => differs(&key, old.as_ref(), &next),
        };
        match result {
            Err(e) if e.code == ErrorCode::Unavailable => return Err(e),
            Ok(()) if is_changed => {
                next.project.iter_mut().for_each(|project| _ = project.replaceable.remove(&key));
                changed.insert(format!("gold.{key}"));
                *views = next;
            }
            // The caller's checks report the unchanged views that the changes break.
            _ => {}
        }
    }
    declare_schemas(views, wanted)?;
    Ok(failed)
}

fn differs(key: &str, old: Option<&SavedView>, new: &Views) -> bool {
    let declared = |view: &SavedView| DeclaredView::of(key, view);
    old.map(declared) != new.view(key).map(declared)
}

#[boxed]
async fn define(
    planner: &Planner,
    views: &mut Views,
    (key, view): (&str, SavedView),
    declared: &DeclaredView,
    by: &Author,
) -> Result<(), Error> {
    let query_columns = &declared.query_columns;
    let listed = declared.columns.as_slice();
    edit::define(
        planner,
        views,
        (key, view),
        if query_columns.is_empty() { listed } else { &[] },
        by,
    )
    .await?;
    let Some(mut view) = views.view(key).cloned() else { return Ok(()) };
    if !query_columns.is_empty() {
        let names = listed.iter().chain(query_columns.iter().skip(listed.len())).cloned().collect();
        view = edit::with_columns(view, query_columns.clone(), names)?;
    }
    let is_missing =
        |column: &&String| view.columns.iter().all(|(query_name, _)| query_name != *column);
    if let Some(column) = view.comments.keys().find(is_missing) {
        return Err(invalid(format!("it has a comment on column {column}, which does not exist")));
    }
    // Only the marts of a project can store such a column.
    if view.materialized && view.has_own_day() {
        views.project.get_or_insert_default();
    }
    views.put(key, view);
    check::check_view(planner, views, key).await
}

fn declare_schemas(views: &mut Views, wanted: &Declarations) -> Result<(), Error> {
    wanted.schemas.iter().try_for_each(|schema| require_own_schema(schema))?;
    let Some(project) = &mut views.project else { return Ok(()) };
    project.schemas.retain(|schema| !wanted.dropped_schemas.contains(schema));
    project.schemas.extend(wanted.schemas.iter().cloned());
    // This restores the schemas that have relations or sequences.
    *views = crate::statements::tables::Draft::default().apply(views)?;
    Ok(())
}
