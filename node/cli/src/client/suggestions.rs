//! Adds name suggestions to "not found" errors.

use std::collections::BTreeSet;

use lakewright_api::admin::{
    ListConnectorsRequest, ListPacksRequest, ListTablesRequest, ListTenantsRequest,
    ListUsersRequest,
};
use lakewright_proto::Error;
use lakewright_storage::nearest::suggestion;
use tonic::{Code, Status};

use super::{Admin, explain, pages};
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
    let (wanted, available) = match names(admin, what, tenant).await {
        Ok(available) => (wanted, available),
        Err(_) => (tenant, names(admin, What::Tenant, "").await.unwrap_or_default()),
    };
    // The table may exist but lack the requested row or column.
    let is_wanted = |name: &String| {
        let wanted = wanted.trim_end_matches("__days");
        name == wanted || name.split_once('.').is_some_and(|(_, name)| name == wanted)
    };
    if !matches!(what, What::Table) || !available.iter().any(is_wanted) {
        error.message += &suggestion(wanted, &available);
    }
    error
}

async fn names(admin: &Admin, what: What, tenant: &str) -> Result<Vec<String>, Status> {
    let tenant = tenant.to_owned();
    Ok(match what {
        What::Tenant => {
            let tenants = pages!(admin, None, list_tenants, ListTenantsRequest {}, tenants)?;
            tenants.iter().map(|t| t.slug.clone()).collect()
        }
        What::User => {
            let users =
                pages!(admin, None, list_users, ListUsersRequest { tenant: tenant }, users)?;
            users.iter().map(|u| u.email.clone()).collect()
        }
        What::Connector => {
            let connectors = pages!(
                admin,
                None,
                list_connectors,
                ListConnectorsRequest { tenant: tenant, recent_runs: 0_u32 },
                connectors
            )?;
            connectors.iter().map(|c| c.name.clone()).collect()
        }
        What::Table => {
            let tables = pages!(
                admin,
                None,
                list_tables,
                ListTablesRequest { tenant: tenant, layer: 0_i32 },
                tables
            )?;
            tables.iter().map(views::table_name).collect()
        }
        What::Pack => {
            let any = String::new();
            let packs = pages!(admin, None, list_packs, ListPacksRequest { tenant: any }, packs)?;
            Vec::from_iter(BTreeSet::from_iter(packs.iter().map(|p| p.name.clone())))
        }
    })
}
