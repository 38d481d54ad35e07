//! The deleted tables that can be brought back.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::view;
use crate::web::{Context, Error, Form, Response, Result, fmt, segment};

#[derive(Template)]
#[template(path = "ingestion/table/deleted.html")]
struct Deleted {
    tables: Vec<pb::DeletedTable>,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    if !cx.can(Action::MaintainTables) {
        let who = cx.who_can(Action::MaintainTables);
        return Err(Error::denied(format!("You cannot see or restore deleted tables. {who}")));
    }
    let request = pb::ListDeletedTablesRequest { tenant: cx.tenant(), ..Default::default() };
    let tables = lakewright_api::whole_list!(cx.admin(), list_deleted_tables, tables, request)?
        .into_inner()
        .tables;
    let page = view::page("tables", "Deleted tables").parent("Tables", "/tables");
    cx.render(page, &Deleted { tables })
}

pub(super) async fn undelete(cx: Context, form: Form) -> Result<Response> {
    let request = pb::UndeleteTableRequest {
        tenant: cx.tenant(),
        table: form.get("id").to_owned(),
        ..Default::default()
    };
    let done = cx.admin().undelete_table(request).await?.into_inner();
    let name = done.table.unwrap_or_default().table;
    let notice = format!("Undeleted {name}. {}", done.notes.join(" "));
    Ok(cx.redirect(&format!("/tables/{}", segment(&name)), &notice))
}
