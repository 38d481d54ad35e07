//! Gives a stored query the meaning that it had before version 2.0.

use datafusion::sql::parser::Statement as Parsed;
use datafusion::sql::sqlparser::ast::{Ident, Query, Select, SelectItem, SetExpr, Statement};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Packs, Tenants};
use lakewright_catalog::records::{Release, Tenant};
use lakewright_proto::{Error, invalid};
use lakewright_query::stored_text::{Kind, REVIEW_COMMENT, StoredText};
use lakewright_query::views::SavedView;
use lakewright_server::packs::BUILTIN;

use super::operands::{self, Rules, Truncation};
use super::stored::{self, Stored, pack_of, plan};
use super::types::{Labels, Types, has_real};
use super::{builtin, fragments, join_keys, mart_days, patterns, quotients, syntax};

pub(super) const MANUAL_ADVICE: &str = "it has expressions whose results differ in this version, and cannot \
    be rewritten automatically; compare it with the changelog of version 2.0";

/// No function has this name, so a call disables the expression that it encloses.
pub(super) const REVIEW_CALL: &str = "needs_review";

/// What becomes of a stored text.
pub(super) enum Upgraded<T> {
    /// It keeps its meaning as it is.
    Same,
    /// This has its earlier meaning.
    Rewritten(T),
    /// A user must change it, as this says.
    Refused(&'static str),
}

/// Returns the query to plan instead of a text that has not been migrated yet, if it needs one.
pub fn upgrade(text: StoredText<'_>) -> BoxFuture<'_, Result<Option<String>, Error>> {
    Box::pin(async move {
        let Some(tenant) = text.catalog.view().get::<Tenants>(&text.tenant)? else {
            return Ok(None);
        };
        if !is_old(&text, &tenant)? {
            return Ok(None);
        }
        let StoredText { sql, catalog, kind, packs, plan, .. } = text;
        let stored = Stored { catalog, tenant: &tenant, packs, kind, plan, rows: None };
        match upgrade_text(&stored, sql).await? {
            Upgraded::Same => Ok(None),
            Upgraded::Rewritten(new) => Ok(Some(new)),
            Upgraded::Refused(advice) => Err(invalid(advice)),
        }
    })
}

/// Returns whether a release before 2.0 may have stored a text.
fn is_old(text: &StoredText<'_>, tenant: &Tenant) -> Result<bool, Error> {
    let Some(pack) = text.pack else { return Ok(!text.is_migrated) };
    if pack.is_builtin(BUILTIN) {
        return Ok(false);
    }
    if !text.is_migrated || builtin::is_released(pack) {
        return Ok(true);
    }
    // An erasure or an explanation plans the version that made an earlier build.
    let hash = pack.pack.hash().to_owned();
    let is_pinned = text.packs.iter().any(|pinned| pinned.pack.hash() == hash);
    let Some(migrated_at) = tenant.migrated_at.filter(|_| !is_pinned) else { return Ok(false) };
    let record = text.catalog.view().get::<Packs>(&hash)?;
    Ok(record.is_some_and(|record| record.created_at < migrated_at))
}

/// Upgrades a query. Other texts, and those that await a review, stay as they are.
pub(super) async fn upgrade_text(
    stored: &Stored<'_>,
    sql: &str,
) -> Result<Upgraded<String>, Error> {
    let Some(query) = parse(sql).filter(|_| !sql.contains(REVIEW_COMMENT)) else {
        return Ok(Upgraded::Same);
    };
    Ok(match upgrade_query(stored, &query, rules(stored)).await? {
        Upgraded::Same => Upgraded::Same,
        Upgraded::Rewritten(new) => Upgraded::Rewritten(print(&new)),
        Upgraded::Refused(advice) => Upgraded::Refused(advice),
    })
}

/// Disables a query until a user removes the comment that this adds.
pub(super) fn for_review(sql: &str, advice: &str) -> String {
    format!("{REVIEW_COMMENT}{advice} */\n{sql}")
}

/// Returns what the comment of [`for_review`] says, if a query has one.
pub(super) fn review_advice(sql: &str) -> Option<&str> {
    sql.split_once(REVIEW_COMMENT)?.1.split(" */").next()
}

pub(super) fn parse(sql: &str) -> Option<Box<Query>> {
    let Parsed::Statement(statement) = lakewright_sql::dialect::parse(sql).ok()? else {
        return None;
    };
    let Statement::Query(query) = *statement else { return None };
    Some(query)
}

/// Returns a query's text, on several lines unless indenting would change a string in it.
pub(super) fn print(query: &Query) -> String {
    let plain = query.to_string();
    let indented = format!("{query:#}");
    if parse(&indented) == parse(&plain) { indented } else { plain }
}

/// Returns the `SELECT` that names a query's columns.
pub(super) fn first_select(body: &mut SetExpr) -> Option<&mut Select> {
    match body {
        SetExpr::Select(select) => Some(select),
        SetExpr::Query(query) => first_select(&mut query.body),
        SetExpr::SetOperation { left, .. } => first_select(left),
        _ => None,
    }
}

/// Returns the condition of a query, or else its only column.
fn expression_of(query: &Query) -> Option<String> {
    let select = query.body.as_select()?;
    match (&select.selection, select.projection.first()) {
        (Some(expr), _) | (None, Some(SelectItem::UnnamedExpr(expr))) => Some(expr.to_string()),
        _ => None,
    }
}

/// Upgrades the expression that [`expression_of`] finds in a query.
pub(super) async fn upgrade_expression(
    stored: &Stored<'_>,
    sql: &str,
    rules: Rules,
) -> Result<Upgraded<String>, Error> {
    let Some(query) = parse(sql) else { return Ok(Upgraded::Same) };
    Ok(match upgrade_query(stored, &query, rules).await? {
        Upgraded::Same => Upgraded::Same,
        Upgraded::Rewritten(new) => {
            let changed =
                expression_of(&new).filter(|new| Some(new) != expression_of(&query).as_ref());
            changed.map_or(Upgraded::Same, Upgraded::Rewritten)
        }
        Upgraded::Refused(advice) => Upgraded::Refused(advice),
    })
}

/// A model was strict when it was built, as were the expressions of a table. A plain model followed
/// the rules of its reader.
fn is_built_model(kind: Kind<'_>) -> bool {
    matches!(kind, Kind::View(_, view) if view.is_model() && view.materialized)
        || matches!(kind, Kind::Table)
}

/// Returns how the release that stored a text evaluated it.
pub(super) fn rules(stored: &Stored<'_>) -> Rules {
    let release = stored.tenant.compatibility.unwrap_or(Release::V0_3);
    let is_before_0_4 = match stored.kind {
        Kind::View(_, view) => stored::is_before_0_4(view),
        Kind::Mart(pack, _) | Kind::Metric(pack) => {
            release < Release::V0_4 && !pack.has_builtin_name(BUILTIN)
        }
        Kind::Query => release < Release::V0_4,
        Kind::Policy | Kind::Table => false,
    };
    let is_in_pack = pack_of(stored.kind).is_some();
    Rules {
        tolerates_zero: !is_built_model(stored.kind),
        has_real: false,
        is_model: matches!(stored.kind, Kind::Table)
            || matches!(stored.kind, Kind::View(_, view) if view.is_model()),
        is_before_0_4,
        truncation: match is_before_0_4 && !matches!(stored.kind, Kind::Metric(_)) {
            true => Truncation::Always,
            false => Truncation::Never,
        },
        keeps_fractions: is_before_0_4 && !is_in_pack,
        has_arrow_text: is_before_0_4
            && !matches!(stored.kind, Kind::View(..))
            && release == Release::V0_1,
    }
}

/// Upgrades a parsed query.
fn upgrade_query<'a>(
    stored: &'a Stored<'a>,
    old: &'a Query,
    rules: Rules,
) -> BoxFuture<'a, Result<Upgraded<Box<Query>>, Error>> {
    Box::pin(async move {
        let view = match stored.kind {
            Kind::View(_, view) => Some(view),
            _ => None,
        };
        let is_model = rules.is_model;
        let mut new = Box::new(old.clone());
        mart_days::rewrite(stored, &mut new).boxed().await?;
        let settings = pack_of(stored.kind).map(|pack| pack.pack.settings());
        let outcome = syntax::rewrite(&mut new, is_model)
            .and_then(|()| patterns::rewrite(&mut new, is_model, settings));
        let outcome = match (outcome, stored.rows) {
            (Err(advice), _) => Err(advice),
            (Ok(()), None) => keep_types(stored, &mut new, rules).boxed().await?,
            (Ok(()), Some(rows)) => {
                fragments::keep_types(stored, rows, &mut new, rules).boxed().await?
            }
        };
        if let Err(advice) = outcome {
            return Ok(Upgraded::Refused(advice));
        }
        if *new == *old {
            return Ok(Upgraded::Same);
        }
        if let Some(view) = view {
            keep_names(view, old, &mut new);
        }
        // The parser accepts some syntax that it prints differently, or not at all.
        let is_printable = parse(&old.to_string()).is_some_and(|again| *again == *old)
            && parse(&new.to_string()).is_some();
        let breaks = is_printable
            && stored.rows.is_none()
            && plan(stored, new.to_string()).await?.is_none()
            && plan(stored, old.to_string()).await?.is_some();
        match is_printable && !breaks {
            true => Ok(Upgraded::Rewritten(new)),
            false => Ok(Upgraded::Refused(MANUAL_ADVICE)),
        }
    })
}

/// Applies the rewrites that depend on types.
async fn keep_types(
    stored: &Stored<'_>,
    query: &mut Query,
    mut rules: Rules,
) -> Result<Result<(), &'static str>, Error> {
    let written = plan(stored, query.to_string()).await?;
    let was_strict =
        is_built_model(stored.kind) || rules.is_model && stored.tenant.postgres_compatibility;
    if let Some(written) = written.as_ref().filter(|_| !was_strict) {
        if join_keys::are_widened(query, written) {
            return Ok(Err(join_keys::ADVICE));
        }
        rules.has_real = has_real(written);
        rules = quotients::rules_of_build(stored, written, rules)?;
    }
    let in_integers = rules.truncation == Truncation::InIntegers;
    let needs_quotients = rules.is_before_0_4 || in_integers || matches!(stored.kind, Kind::Policy);
    let of_operands = Labels::on_operands(query, |expr| operands::of_interest(expr, rules));
    let of_quotients = Labels::on_results(query, operands::is_division).filter(|_| needs_quotients);
    let types = types_of(stored, of_operands, false).await?;
    let quotients = types_of(stored, of_quotients, in_integers).await?;
    let needs_types = rules.has_real || in_integers || rules.is_before_0_4;
    if needs_types && (types.is_none() || quotients.is_none()) {
        return Ok(Err(MANUAL_ADVICE));
    }
    Ok(operands::rewrite(query, rules, &types.unwrap_or_default(), &quotients.unwrap_or_default()))
}

/// Returns the types of the labelled expressions, or `None` if their query is invalid.
async fn types_of(
    stored: &Stored<'_>,
    labelled: Option<(String, Labels)>,
    in_integers: bool,
) -> Result<Option<Types>, Error> {
    let mut types = Types::default();
    if let Some((sql, labels)) = labelled {
        let Some(planned) = plan(stored, sql).await? else { return Ok(None) };
        types.read(&labels, &planned, in_integers);
    }
    Ok(Some(types))
}

/// Names the rewritten columns of a view that were named after their expressions.
fn keep_names(view: &SavedView, old: &Query, new: &mut Query) {
    let mut old = old.clone();
    let Some((old, new)) = first_select(&mut old.body).zip(first_select(&mut new.body)) else {
        return;
    };
    let names: Vec<&String> = view.names().map(|(name, _)| name).collect();
    let is_star = |item: &SelectItem| {
        matches!(item, SelectItem::Wildcard(_) | SelectItem::QualifiedWildcard(..))
    };
    let count = old.projection.len();
    for (at, item) in new.projection.iter_mut().enumerate() {
        let SelectItem::UnnamedExpr(expr) = &*item else { continue };
        let column = match () {
            () if old.projection.get(at) == Some(&*item) => None,
            () if !old.projection[..at].iter().any(is_star) => Some(at),
            () if !old.projection[at..].iter().any(is_star) => {
                (names.len() + at).checked_sub(count)
            }
            () => None,
        };
        if let Some(name) = column.and_then(|column| names.get(column)) {
            let alias = Ident::with_quote('"', name.as_str());
            *item = SelectItem::ExprWithAlias { expr: expr.clone(), alias };
        }
    }
}
