//! `lakewright connector delete`.

use lakewright_api::admin::{
    self as api, DeleteConnectorRequest, GetConnectorRequest, ListRunsRequest,
};
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::confirm::confirm;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};

pub(crate) async fn run(ctx: &Context, name: &str, yes: bool) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let connector = match admin
        .get_connector(GetConnectorRequest { tenant: tenant.clone(), connector: name.to_owned() })
        .await
    {
        Ok(response) => response.into_inner(),
        Err(status) => {
            return Err(
                explain_with_suggestions(&admin, What::Connector, &tenant, name, status).await
            );
        }
    };
    // Use the ID from here on, because the name could be reused.
    let api::Connector { id, name, .. } = connector;
    if !yes {
        let status: i32 = api::RunStatus::Running.into();
        let open = pages!(
            admin,
            None,
            list_runs,
            ListRunsRequest { tenant: tenant, connector: id, status: status },
            runs
        );
        let open = open.map_err(|s| explain(&s))?;
        let ends = if open.is_empty() {
            String::new()
        } else {
            format!(" Its active runs ({}) will be cancelled.", open.len())
        };
        let what = format!(
            "Connector {name} ({id}) will be deleted with its secrets and schedule.{ends} \
             Ingested data is kept."
        );
        confirm(&what, "Delete it?")?;
    }
    let request =
        DeleteConnectorRequest { tenant, connector: id.clone(), request_id: String::new() };
    let warning =
        admin.delete_connector(request).await.map_err(|s| explain(&s))?.into_inner().warning;
    let warning_line =
        if warning.is_empty() { String::new() } else { format!("\nwarning: {warning}") };
    let again = ", and a new connector of the same name and source will update it";
    ctx.out.summary(
        &format!("deleted connector {name} ({id}); ingested data is kept{again}{warning_line}"),
        &json!({ "id": id, "name": name, "deleted": true, "warning": warning }),
    )
}

/// Deletes a connector, unless it is deleted already, and then its records.
pub(crate) async fn with_records(ctx: &Context, name: String, yes: bool) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let what = api::delete_request::What::ConnectorRecords;
    let preview = api::DeleteRequest {
        tenant: ctx.tenant(),
        what: Some(what(name)),
        plan: true,
        ..Default::default()
    };
    let planned = admin.delete(preview).await.map_err(|s| explain(&s))?.into_inner();
    if !yes {
        let notes = planned.notes.join(" ");
        confirm(
            &format!("The connector and {} will be deleted. {notes}", planned.what),
            "Delete?",
        )?;
    }
    let request = GetConnectorRequest { tenant: ctx.tenant(), connector: planned.id.clone() };
    let connector = admin.get_connector(request).await.map_err(|s| explain(&s))?.into_inner();
    if connector.status() != api::ConnectorStatus::Deleted {
        let request = DeleteConnectorRequest {
            tenant: ctx.tenant(),
            connector: planned.id.clone(),
            request_id: String::new(),
        };
        let warning =
            admin.delete_connector(request).await.map_err(|s| explain(&s))?.into_inner().warning;
        if !warning.is_empty() {
            ctx.out.remark(&format!("warning: {warning}"));
        }
    }
    super::delete::run(ctx, what(planned.id), true).await
}
