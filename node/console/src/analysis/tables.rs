//! The list of tables, marts and views, with their freshness and quality.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::{Action, pages};

use super::catalog::{self, link, qualified, relation};
use super::result::{Query, in_place};
use super::{Link, page};
use crate::web::{Context, Error, Markup, PAGE_SIZE, Response, Result, fmt};

/// The `layer` parameter and the label of each tab, in the order of the list.
const TABS: [(&str, &str); 6] = [
    ("", "All"),
    ("gold", "Marts"),
    ("silver", "Silver"),
    ("platinum", "Platinum"),
    ("bronze", "Bronze"),
    ("views", "Views"),
];
const MAX_VIEWS: usize = 10_000;

#[derive(Default)]
struct Item {
    name: String,
    href: String,
    layer: &'static str,
    description: String,
    is_stored: bool,
    is_empty: bool,
    rows: String,
    size: String,
    freshness: Markup,
    quality: Markup,
    dead_letters: String,
    state: Markup,
}

struct Tab {
    link: Link,
    is_current: bool,
}

#[derive(Template)]
#[template(path = "analysis/tables.html")]
struct Tables {
    tabs: Vec<Tab>,
    layer: String,
    filter: String,
    items: Vec<Item>,
    has_passports: bool,
    can_load: bool,
    can_undelete: bool,
    error: String,
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let layer = cx.param("layer");
    let filter = cx.param("q").trim().to_lowercase();
    let mut items = if layer == "views" { views(&cx).await? } else { stored(&cx).await? };
    items.retain(|item| {
        (layer.is_empty() || item.layer == layer) && item.name.to_lowercase().contains(&filter)
    });
    let key = |item: &Item| {
        let tab = TABS.iter().position(|tab| tab.0 == item.layer).unwrap_or_default();
        pages::key(&[&item.is_empty, &tab, &item.name])
    };
    let (mut items, next) = pages::page(items, PAGE_SIZE as usize, &cx.page_token(), key)
        .map_err(|_| Error::invalid("invalid page token"))?;
    let can_query = cx.can(Action::RunQueries);
    // One table that a viewer is refused would fail the query of all passports.
    let (passports, error) = match cx.can(Action::QueryData) {
        true => in_place(add_passports(&cx, &mut items).await)?,
        false => (None, String::new()),
    };
    let tabs =
        TABS.into_iter().filter(|tab| can_query || tab.0 != "views").map(|(value, label)| Tab {
            link: Link { text: label.to_owned(), href: cx.link(&[("layer", value)]) },
            is_current: value == layer,
        });
    let body = Tables {
        tabs: tabs.collect(),
        layer: layer.to_owned(),
        filter,
        items,
        has_passports: passports.is_some(),
        can_load: cx.can_load(),
        can_undelete: cx.can(Action::MaintainTables),
        error,
        pager: cx.pager(&next),
    };
    cx.render(page("tables", "Tables"), &body)
}

pub(super) fn mart_state(mart: &pb::Mart) -> Markup {
    match mart {
        _ if !mart.error.is_empty() => fmt::badge("bad", "Failing"),
        _ if mart.built_at.is_none() => fmt::badge("", "Not built"),
        _ if mart.stale => fmt::badge("warn", "Rebuild due"),
        _ => fmt::badge("ok", "Current"),
    }
}

fn item(name: String, layer: &'static str, mart: Option<&pb::Mart>) -> Item {
    Item {
        href: link(&name).href,
        name,
        layer,
        description: mart.map(|mart| mart.description.clone()).unwrap_or_default(),
        state: mart.map(mart_state).unwrap_or_default(),
        ..Item::default()
    }
}

async fn stored(cx: &Context) -> Result<Vec<Item>> {
    let mut tables = catalog::tables(cx, pb::Layer::Unspecified).await?;
    tables.retain(|table| table.layer() != pb::Layer::System && !catalog::is_auxiliary(table));
    let marts = catalog::marts(cx).await?;
    let mut items = Vec::new();
    for table in &tables {
        let mart = catalog::mart_of(table, &marts);
        items.push(Item {
            is_stored: true,
            is_empty: table.rows == 0,
            rows: fmt::count(mart.map_or(table.rows, |mart| mart.rows)),
            size: fmt::bytes(table.bytes),
            freshness: fmt::time(table.updated_at),
            ..item(qualified(table), catalog::layer(table), mart)
        });
    }
    for mart in &marts {
        if tables.iter().all(|table| catalog::mart_of(table, std::slice::from_ref(mart)).is_none())
        {
            items.push(Item {
                is_empty: mart.error.is_empty(),
                ..item(mart.name.clone(), "gold", Some(mart))
            });
        }
    }
    Ok(items)
}

async fn views(cx: &Context) -> Result<Vec<Item>> {
    let sql = "SELECT table_schema || '.' || table_name FROM information_schema.views \
        WHERE table_schema NOT IN ('pg_catalog', 'information_schema', 'metrics', 'system')";
    let names = cx.sql_text(sql.to_owned(), MAX_VIEWS).await?;
    Ok(names.into_iter().flatten().flatten().map(|name| item(name, "views", None)).collect())
}

/// Reads all passports from one query, which is planned but never run.
async fn add_passports(cx: &Context, items: &mut [Item]) -> Result<()> {
    let reads: Vec<String> = items
        .iter()
        .filter(|item| item.is_stored)
        .map(|item| format!("SELECT 1 FROM {}", relation(&item.name)))
        .collect();
    if reads.is_empty() {
        return Ok(());
    }
    let passport = Query::plan(cx.flight()?, &reads.join(" UNION ALL ")).await?.passport;
    for entry in passport.tables {
        if let Some(item) = items.iter_mut().find(|item| item.name == entry.name()) {
            item.freshness = entry.freshness();
            item.quality = entry.quality();
            if entry.dead_letters() > 0 {
                item.dead_letters = fmt::count(entry.dead_letters());
            }
        }
    }
    Ok(())
}
