//! The masks and row rules of tables, with a preview that shows no rows.

use askama::Template;
use lakewright_api::admin as pb;
use tonic::Code;

use super::rule_draft;
use crate::web::{
    Context, Error, Form, Markup, PAGE_SIZE, Page, Response, Result, all_pages, fmt, icon, segment,
};

const TITLE: &str = "Row rules and masks";
/// The grantee that stands for all viewers.
const PUBLIC: &str = "public";

pub(super) async fn all_tables(cx: &Context) -> Result<Vec<pb::TableRules>> {
    let request = pb::ListTableRulesRequest { tenant: cx.tenant(), ..Default::default() };
    Ok(all_pages!(cx, list_table_rules, tables, request))
}

pub(super) fn address(cx: &Context, table: &str) -> String {
    cx.in_tenant(&format!("/rules/{}", segment(table)))
}

fn column_names(table: &pb::TableRules, is_listed: fn(&pb::ColumnRules) -> bool) -> String {
    let listed = table.columns.iter().filter(|column| is_listed(column));
    Vec::from_iter(listed.map(|column| column.name.as_str())).join(", ")
}

pub(super) fn masked(table: &pb::TableRules) -> String {
    column_names(table, |column| column.masked)
}

fn suggested(table: &pb::TableRules) -> String {
    column_names(table, |column| column.mask_suggested)
}

fn grantee_label(name: &str) -> &str {
    if name == PUBLIC { "All viewers" } else { name }
}

fn grantees(policy: &pb::TablePolicy) -> String {
    Vec::from_iter(policy.grantees.iter().map(|name| grantee_label(name))).join(", ")
}

/// Describes the rows that a viewer reads.
fn rows_read(reader: &pb::TableReader) -> String {
    let conditions = |restrictive: bool| {
        let policies = reader.policies.iter().filter(|policy| policy.restrictive == restrictive);
        Vec::from_iter(policies.map(|policy| policy.condition.as_str()))
    };
    let permitting = conditions(false);
    let restricting = conditions(true);
    if !reader.refusal.is_empty() {
        format!("None: {}", reader.refusal)
    } else if !reader.filtered {
        "All rows".to_owned()
    } else if permitting.is_empty() {
        "None, because no rule admits any".to_owned()
    } else if restricting.is_empty() {
        format!("Rows where {}", permitting.join(", or "))
    } else {
        let any = permitting.join(", or ");
        let all = restricting.join(", and ");
        format!("Rows where {any}; of these, only those where {all}")
    }
}

#[derive(Template)]
#[template(path = "management/rules.html")]
struct Tables<'a> {
    cx: &'a Context,
    tables: Vec<pb::TableRules>,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let mut tables = all_tables(&cx).await?;
    tables.sort_by_key(|table| !table.maskable);
    cx.render(Page::new("rules", TITLE), &Tables { cx: &cx, tables })
}

#[derive(Template)]
#[template(path = "management/table_rules.html")]
struct TablePage<'a> {
    cx: &'a Context,
    table: pb::TableRules,
    etag: String,
    /// To whom a rule can apply.
    choices: Vec<String>,
    /// Whether `readers` and `effects` assume the changes in the form.
    is_preview: bool,
    /// Why those changes are invalid.
    error: String,
    effects: Vec<String>,
    readers: Vec<pb::TableReader>,
    pager: Markup,
}

impl TablePage<'_> {
    fn is_given(&self, name: &str, value: &str) -> bool {
        self.cx.params().all(name).contains(&value)
    }

    fn is_masked(&self, column: &pb::ColumnRules) -> bool {
        rule_draft::changed(self.cx.params(), "mask", &column.name).unwrap_or(column.masked)
    }

    fn is_enforced(&self) -> bool {
        rule_draft::changed(self.cx.params(), "enforced", "on").unwrap_or(self.table.row_security)
    }

    /// The form keeps its name for the rule, so that saving an old preview adds no second rule.
    fn rule_name(&self) -> String {
        let is_free = |name: &String| self.table.policies.iter().all(|used| used.name != *name);
        match self.cx.param("name") {
            "" => (1..=u16::MAX).map(|n| format!("rule_{n}")).find(is_free).unwrap_or_default(),
            name => name.to_owned(),
        }
    }
}

async fn readers(cx: &Context, sql: String) -> Result<pb::ListTableReadersResponse> {
    let request = pb::ListTableReadersRequest {
        tenant: cx.tenant(),
        table: cx.path("name").to_owned(),
        sql,
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
    };
    Ok(cx.admin().list_table_readers(request).await?.into_inner())
}

/// Returns the statements of the form in the address, and their effects on all relations.
async fn dry_run(cx: &Context) -> Result<(String, Vec<String>)> {
    let sql = rule_draft::statements(cx.path("name"), cx.params())?;
    if sql.is_empty() {
        return Ok((sql, Vec::new()));
    }
    let request = pb::ChangeAccessRequest {
        tenant: cx.tenant(),
        sql: sql.clone(),
        dry_run: true,
        ..Default::default()
    };
    let report = cx.admin().change_access(request).await?.into_inner();
    Ok((sql, [report.notices, report.effects].concat()))
}

/// A preview is this page with the form in its address, so Back and reload keep it.
pub(super) async fn show(cx: Context) -> Result<Response> {
    let name = cx.path("name");
    let request = pb::ListTableRulesRequest {
        tenant: cx.tenant(),
        table: name.to_owned(),
        ..Default::default()
    };
    let mut listed = cx.admin().list_table_rules(request).await?.into_inner();
    let table = listed.tables.pop();
    let table = table.ok_or_else(|| Error::not_found(format!("table {name} does not exist")))?;
    let ((sql, effects), error) = match dry_run(&cx).await {
        Ok(report) => (report, String::new()),
        Err(e)
            if matches!(e.code, Code::InvalidArgument | Code::NotFound | Code::AlreadyExists) =>
        {
            ((String::new(), Vec::new()), e.message)
        }
        Err(e) => return Err(e),
    };
    let is_preview = !sql.is_empty();
    let page = readers(&cx, sql).await?;
    let request = pb::ListUsersRequest { tenant: cx.tenant(), ..Default::default() };
    let mut users: Vec<pb::User> = all_pages!(cx, list_users, users, request);
    users.retain(|user| user.roles().any(|role| role == pb::Role::Viewer));
    let mut choices = vec![PUBLIC.to_owned()];
    choices.extend(listed.groups.into_iter().chain(users.into_iter().map(|user| user.email)));
    let body = TablePage {
        cx: &cx,
        table,
        etag: listed.etag,
        choices,
        is_preview,
        error,
        effects,
        pager: cx.pager(&page.next_page_token),
        readers: page.readers,
    };
    cx.render(Page::new("rules", name).parent(TITLE, cx.in_tenant("/rules")), &body)
}

pub(super) async fn save(cx: Context, form: Form) -> Result<Response> {
    let table = cx.path("name");
    let sql = rule_draft::statements(table, &form)?;
    if sql.is_empty() {
        return Ok(cx.redirect(&address(&cx, table), "Nothing has changed."));
    }
    let etag = form.get("etag").to_owned();
    let request = pb::ChangeAccessRequest { tenant: cx.tenant(), sql, etag, ..Default::default() };
    cx.admin().change_access(request).await?;
    Ok(cx.redirect(&address(&cx, table), &format!("Saved the rules of {table}.")))
}
