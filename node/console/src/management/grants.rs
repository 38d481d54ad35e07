//! Shows what a user can read, and changes a viewer's own grants.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::quote;

use super::{presets, rule_draft, rules};
use crate::web::{Context, Form, Page, Response, Result};

struct Row {
    table: String,
    selects: bool,
    unmasks: bool,
    bypasses: bool,
    /// The grants of groups, and the policies and masks.
    notes: Vec<String>,
    /// The address of its masks and row rules, if it can have any.
    rules_page: Option<String>,
    /// The columns that have no mask, but may be personal.
    suggested: Vec<String>,
}

#[derive(Template)]
#[template(path = "management/grants.html")]
struct Grants<'a> {
    cx: &'a Context,
    user: pb::User,
    groups: Vec<String>,
    /// The outcome of the change that was just saved.
    effects: Vec<String>,
    privileges: Vec<String>,
    is_restricted: bool,
    schemas: Vec<(String, Vec<Row>)>,
}

fn split(table: &pb::TableAccess) -> (&str, &str) {
    table.table.split_once('.').unwrap_or_default()
}

fn holds(table: &pb::TableAccess, privilege: &str) -> bool {
    table.own_privileges.iter().any(|granted| granted == privilege)
}

async fn read(cx: &Context) -> Result<pb::UserAccess> {
    let request =
        pb::GetUserAccessRequest { tenant: cx.tenant(), user: cx.path("id").to_owned(), all: true };
    let mut access = cx.admin().get_user_access(request).await?.into_inner();
    access.tables.retain(|table| !matches!(split(table).0, "bronze" | "system"));
    access.tables.sort_by_key(|table| split(table).0 != "metrics");
    Ok(access)
}

fn row(cx: &Context, table: &pb::TableAccess, all_rules: &[pb::TableRules]) -> Row {
    let rules = all_rules.iter().find(|rules| rules.table == table.table);
    let selects = holds(table, "SELECT");
    let mut notes = table.policies.clone();
    notes.extend((selects != table.readable).then(|| table.reason.clone()));
    let mut masked: Vec<&str> =
        table.masked.keys().map(String::as_str).filter(|name| !name.starts_with('_')).collect();
    masked.sort_unstable();
    // The columns that a user reads as null are known only once the table is granted.
    let marked = rules.filter(|rules| rules.maskable).map(rules::masked);
    notes.extend(match marked {
        _ if !masked.is_empty() => Some(format!("Masked: {}", masked.join(", "))),
        Some(marked) if marked.is_empty() => Some("No column is masked".to_owned()),
        Some(marked) if !table.readable => Some(format!("Masked: {marked}")),
        _ => None,
    });
    let columns = rules.iter().flat_map(|rules| &rules.columns);
    let suggested = columns.filter(|column| column.mask_suggested).map(|c| c.name.clone());
    Row {
        table: table.table.clone(),
        selects,
        unmasks: holds(table, "UNMASK"),
        bypasses: holds(table, "BYPASSRLS"),
        notes,
        rules_page: rules.map(|rules| rules::address(cx, &rules.table)),
        suggested: suggested.collect(),
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    render(cx, Vec::new()).await
}

async fn render(cx: Context, effects: Vec<String>) -> Result<Response> {
    let access = read(&cx).await?;
    let user = access.user.unwrap_or_default();
    let has = |role| user.roles().any(|assigned| assigned == role);
    let is_restricted =
        has(pb::Role::Viewer) && !has(pb::Role::Analyst) && !has(pb::Role::Engineer);
    let schemas = access.tables.chunk_by(|a, b| split(a).0 == split(b).0);
    let all_rules = rules::all_tables(&cx).await?;
    let schemas = schemas.map(|tables| {
        let rows = tables.iter().map(|table| row(&cx, table, &all_rules));
        (split(&tables[0]).0.to_owned(), rows.collect())
    });
    let page = Page::new("users", "Data access")
        .parent("Users", "/users")
        .parent(user.email.clone(), cx.in_tenant(&format!("/users/{}", user.id)));
    let groups = access.groups;
    let privileges = access.privileges;
    cx.render(
        page,
        &Grants {
            cx: &cx,
            user,
            groups,
            effects,
            privileges,
            is_restricted,
            schemas: schemas.collect(),
        },
    )
}

pub(super) async fn update(cx: Context, form: Form) -> Result<Response> {
    let access = read(&cx).await?;
    let user = access.user.unwrap_or_default();
    let to = quote::identifier(&user.email);
    let mut statements = Vec::new();
    for table in &access.tables {
        let (schema, name) = split(table);
        let is_all = form.get("all") == schema;
        let schema = quote::identifier(schema);
        let name = quote::identifier(name);
        let masked = form.all(&format!("mask.{}", table.table));
        statements.extend(masked.iter().map(|column| rule_draft::mask(&table.table, column, true)));
        for privilege in ["SELECT", "UNMASK", "BYPASSRLS"] {
            let is_wanted = form.all(privilege).contains(&table.table.as_str())
                || is_all && privilege == "SELECT";
            let usage = format!("GRANT USAGE ON SCHEMA {schema} TO {to}");
            if is_wanted && !statements.contains(&usage) {
                statements.push(usage);
            }
            // Only the boxes that changed count, so that grants made in the meantime stay.
            let was_shown = form.all(&format!("had-{privilege}")).contains(&table.table.as_str());
            match (was_shown, is_wanted) {
                (false, true) => {
                    statements.push(format!("GRANT {privilege} ON {schema}.{name} TO {to}"))
                }
                (true, false) => {
                    statements.push(format!("REVOKE {privilege} ON {schema}.{name} FROM {to}"))
                }
                _ => {}
            }
        }
    }
    for group in form.all("had-group") {
        if rule_draft::changed(&form, "group", group).is_some() {
            statements.push(format!("REVOKE {} FROM {to}", quote::identifier(group)));
        }
    }
    let mut effects =
        presets::apply(&cx, form.get("preset"), Some(&user.email), &statements).await?;
    if effects.is_empty() {
        effects.push("Nobody gains or loses access.".to_owned());
    }
    // The report is too long for the cookie of a redirect, and repeating the form changes nothing.
    render(cx, effects).await
}
