//! Lets the node replace a stored text whose meaning has changed, before it is planned.

use std::sync::Arc;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_proto::{Error, invalid};
use lakewright_sql::lexer::valid_lexemes;

use crate::planning::planner::Planner;
use crate::relations::options::QueryOptions;
use crate::relations::scope::Scope;
use crate::relations::stored_text::{Kind, PlanText, REVIEW_COMMENT, StoredText};
use crate::relations::views::Views;

/// Returns the query to plan instead of `sql`, if there is one.
pub(crate) fn upgraded<'a>(
    planner: &'a Planner,
    sql: &'a str,
) -> BoxFuture<'a, Result<Option<String>, Error>> {
    Box::pin(async move {
        let scope = &planner.scope;
        let is_stored = scope.overlay.pack.is_some()
            || !scope.views.enclosing.is_empty()
            || scope.access.subject.is_some();
        require_reviewed(sql)?;
        if !is_stored {
            return Ok(None);
        }
        let packs = scope.packs()?;
        let builtin = scope.options.builtin;
        let pack = scope.overlay.pack.as_deref();
        // The built-in pack of an earlier release stays pinned until it can be replaced, and
        // earlier builds keep the version that made them.
        let may_be_old = pack.is_some_and(|loaded| {
            let is_pinned = packs.iter().any(|pinned| pinned.pack.hash() == loaded.pack.hash());
            !loaded.is_builtin(builtin) && (loaded.has_builtin_name(builtin) || !is_pinned)
        });
        let upgrade = scope.options.upgrade.filter(|_| may_be_old || !scope.is_migrated);
        let Some(upgrade) = upgrade else { return Ok(None) };
        let views = scope.saved_views()?;
        let Some(kind) = kind_of(scope, &views) else { return Ok(None) };
        let plan = verbatim(planner);
        let text = StoredText {
            sql,
            kind,
            pack,
            catalog: &scope.catalog,
            tenant: scope.tenant,
            is_migrated: scope.is_migrated,
            packs: &packs,
            plan: plan.as_ref(),
        };
        upgrade(text).await
    })
}

/// Returns a function that plans a query and the views that it reads as they are written.
pub(crate) fn verbatim(planner: &Planner) -> Box<PlanText> {
    let mut planner = planner.clone();
    let options = QueryOptions { upgrade: None, ..planner.scope.options.as_ref().clone() };
    planner.scope.options = Arc::new(options);
    Box::new(move |sql: String| {
        let task_planner = planner.clone();
        let caller = planner.clone();
        let work = async move { task_planner.logical_plan(&sql).await }.boxed();
        async move { caller.run_on_query_pool(work).await }.boxed()
    })
}

fn require_reviewed(sql: &str) -> Result<(), Error> {
    if !sql.contains(REVIEW_COMMENT) {
        return Ok(());
    }
    // A query can also have that text in a string, to search for such definitions.
    let (lexemes, _) = valid_lexemes(sql);
    let mut places = sql.match_indices(REVIEW_COMMENT).map(|(at, _)| at);
    let comment = places.find(|at| !lexemes.iter().any(|(_, token)| token.contains(at)));
    let advice = comment.and_then(|at| sql[at + REVIEW_COMMENT.len()..].split(" */").next());
    let Some(advice) = advice else { return Ok(()) };
    Err(invalid(format!("{advice}; then remove the comment NEEDS REVIEW from the definition")))
}

fn kind_of<'a>(scope: &'a Scope, views: &'a Views) -> Option<Kind<'a>> {
    let built = scope.overlay.chain.last();
    if let Some(pack) = scope.overlay.pack.as_deref().filter(|_| scope.is_in_other_pack()) {
        let mart = built.and_then(|(layer, name)| pack.mart(*layer, name));
        return Some(mart.map_or(Kind::Metric(pack), |mart| Kind::Mart(pack, mart)));
    }
    match scope.views.enclosing.last().or(built.map(|(_, name)| name)) {
        Some(key) => views.view(key).map(|view| Kind::View(key, view)),
        None => scope.access.subject.is_some().then_some(Kind::Policy),
    }
}
