//! Adds name suggestions to "not found" errors.

use std::collections::BTreeSet;

use lakewright_api::admin::{
    ListConnectorsRequest, ListPacksRequest, ListTablesRequest, ListTenantsRequest,
    ListUsersRequest,
};
use lakewright_proto::Error;
use lakewright_storage::nearest::suggestion;
use tonic::{Code, Status};

use super::{explain, Admin};
use crate::output::views;

/// The kind of resource that was looked up.
#[derive(Clone, Copy, Debug)]
pub(crate) enum What {
    Tenant,
    User,
    Connector,
    Table,
    Pack,
}

/// Converts a gRPC status to an error, suggesting similar names if the resource was not found.
pub(crate) async fn explain_with_suggestions(
    admin: &Admin,
    what: What,
    tenant: &str,
    wanted: &str,
    status: Status,
) -> Error {
    let mut error = explain(&status);
    if status.code() != Code::NotFound {
        return error;
    }
    // If listing fails, the tenant itself is probably missing.
    let (wanted, known) = match names(admin, what, tenant).await {
        Ok(known) => (wanted, known),
        Err(_) => (tenant, names(admin, What::Tenant, "").await.unwrap_or_default()),
    };
    // The table may exist but lack the requested row or column.
    let is_wanted = |name: &String| {
        let wanted = wanted.trim_end_matches("__days");
        name == wanted || name.split_once('.').is_some_and(|(_, name)| name == wanted)
    };
    if !matches!(what, What::Table) || !known.iter().any(is_wanted) {
        error.message += &suggestion(wanted, &known);
    }
    error
}

async fn names(admin: &Admin, what: What, tenant: &str) -> Result<Vec<String>, Status> {
    let mut admin = admin.clone();
    let (tenant, page_size, page_token) = (tenant.to_owned(), 1000, String::new());
    Ok(match what {
        What::Tenant => {
            let list = admin
                .list_tenants(ListTenantsRequest { page_size, page_token })
                .await?
                .into_inner();
            list.tenants.into_iter().map(|t| t.slug).collect()
        }
        What::User => {
            let list = admin
                .list_users(ListUsersRequest { tenant, page_size, page_token })
                .await?
                .into_inner();
            list.users.into_iter().map(|u| u.email).collect()
        }
        What::Connector => {
            let list = admin
                .list_connectors(ListConnectorsRequest {
                    tenant,
                    page_size,
                    page_token,
                    recent_runs: 0,
                })
                .await?
                .into_inner();
            list.connectors.into_iter().map(|c| c.name).collect()
        }
        What::Table => {
            let list = admin
                .list_tables(ListTablesRequest { tenant, layer: 0, page_size, page_token })
                .await?
                .into_inner();
            list.tables.iter().map(views::table_name).collect()
        }
        What::Pack => {
            let list = admin
                .list_packs(ListPacksRequest { page_size, page_token, tenant: String::new() })
                .await?
                .into_inner();
            let names: BTreeSet<_> = list.packs.into_iter().map(|p| p.name).collect();
            names.into_iter().collect()
        }
    })
}
