//! `lakewright tenant`.

use clap::Subcommand;
use lakewright_api::admin::delete_request::What as DeleteTarget;
use lakewright_api::admin::{
    CreateTenantRequest, GetTenantRequest, GetTenantStorageRequest, LayerStorage,
    ListTenantsRequest, SuspendTenantRequest, UpdateTenantRequest,
};
use lakewright_proto::Error;
use serde_json::{Value, json};

use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::{Format, bytes, derived};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a tenant.
    Create {
        /// Permanent identifier, used in SQL and on the command line.
        slug: String,
        /// Display name. The slug is used if this is empty.
        #[arg(long, default_value = "")]
        name: String,
        /// Plan: `standard`, `large` or a name from `plan list`.
        #[arg(long, default_value = "standard")]
        plan: String,
    },
    /// List tenants.
    List(LimitArgs),
    /// Show one tenant.
    Show {
        /// Tenant slug or ID.
        slug: String,
    },
    /// Show a tenant's object store usage by layer.
    Storage {
        /// Tenant slug or ID. Defaults to the selected tenant.
        slug: Option<String>,
    },
    /// Show each tenant's size against its plan, and its ingestion and queries in a month.
    Usage(super::plan::UsageArgs),
    /// Show each tenant's freshness, failures, drift, pack versions and usage.
    Status(super::tenant_status::StatusArgs),
    /// Write a consistent copy of a tenant's tables as Parquet files, even if it is suspended.
    ExportData(super::tenant_export::ExportDataArgs),
    /// Change a tenant's name or plan.
    Update {
        /// Tenant slug or ID.
        slug: String,
        /// New display name.
        #[arg(long)]
        name: Option<String>,
        /// Plan: `standard`, `large` or a name from `plan list`.
        #[arg(long)]
        plan: Option<String>,
    },
    /// Suspend a tenant, disabling its tokens and connectors. Its data is kept.
    Suspend {
        /// Tenant slug or ID.
        slug: String,
    },
    /// Resume a suspended tenant.
    Resume {
        /// Tenant slug or ID.
        slug: String,
    },
    /// Delete a tenant and all its data. If already deleted, show cleanup progress.
    Delete {
        /// Tenant slug or ID.
        slug: String,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let (slug, response) = match cmd {
        Cmd::Create { slug, name, plan } => {
            let created = admin
                .create_tenant(CreateTenantRequest {
                    slug,
                    name,
                    plan_name: plan,
                    ..Default::default()
                })
                .await
                .map_err(|s| crate::local::explain_for_admin(ctx, &s))?
                .into_inner();
            return ctx.out.summary(
                &format!(
                    "created tenant {} ({}); next: lakewright user create --tenant {} --email ...",
                    created.slug, created.id, created.slug
                ),
                &derived::json(&created),
            );
        }
        Cmd::List(args) => {
            let tenants = pages!(admin, args.limit, list_tenants, ListTenantsRequest {}, tenants)
                .map_err(|s| explain(&s))?;
            let rows = derived::rows(&tenants);
            let columns = [
                ("SLUG", "slug"),
                ("NAME", "name"),
                ("PLAN", "plan"),
                ("STATUS", "status"),
                ("CREATED", "created_at"),
                ("ID", "id"),
            ];
            return ctx.out.list(&rows, &columns, "no tenants");
        }
        Cmd::Storage { slug } => {
            let tenant = slug.unwrap_or_else(|| ctx.tenant());
            let response =
                admin.get_tenant_storage(GetTenantStorageRequest { tenant: tenant.clone() });
            return match ctx
                .with_status("counting the tenant's objects in the store", response)
                .await
            {
                Ok(counted) => storage(ctx, &counted.into_inner().layers),
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            };
        }
        Cmd::Usage(args) => return Box::pin(super::plan::usage(ctx, args)).await,
        Cmd::Status(args) => return Box::pin(super::tenant_status::run(ctx, args)).await,
        Cmd::ExportData(args) => return Box::pin(super::tenant_export::run(ctx, args)).await,
        Cmd::Delete { slug, yes } => {
            return super::delete::run(ctx, DeleteTarget::WholeTenant(slug), yes).await;
        }
        Cmd::Show { slug } => {
            let response = admin.get_tenant(GetTenantRequest { tenant: slug.clone() }).await;
            (slug, response)
        }
        Cmd::Update { slug, name, plan } => {
            let response = admin
                .update_tenant(UpdateTenantRequest {
                    tenant: slug.clone(),
                    name,
                    plan_name: plan.unwrap_or_default(),
                    ..Default::default()
                })
                .await;
            (slug, response)
        }
        Cmd::Suspend { slug } => {
            let response = admin
                .suspend_tenant(SuspendTenantRequest {
                    tenant: slug.clone(),
                    suspended: true,
                    ..Default::default()
                })
                .await;
            (slug, response)
        }
        Cmd::Resume { slug } => {
            let response = admin
                .suspend_tenant(SuspendTenantRequest {
                    tenant: slug.clone(),
                    suspended: false,
                    ..Default::default()
                })
                .await;
            (slug, response)
        }
    };
    match response {
        Ok(t) => ctx.out.one(&derived::json(&t.into_inner())),
        Err(status) => Err(explain_with_suggestions(&admin, What::Tenant, "", &slug, status).await),
    }
}

/// Prints usage by layer. Table output adds a total and uses human-readable sizes.
fn storage(ctx: &Context, layers: &[LayerStorage]) -> Result<(), Error> {
    let human_readable = ctx.out.format() == Format::Table;
    let size = |n: u64| if human_readable { Value::from(bytes(n)) } else { n.into() };
    let row = |l: &LayerStorage| json!({ "layer": l.layer, "objects": l.objects, "bytes": size(l.bytes), "replaced_bytes": size(l.replaced_bytes) });
    let mut rows: Vec<Value> = layers.iter().map(row).collect();
    if human_readable {
        let sum = |of: fn(&LayerStorage) -> u64| layers.iter().map(of).sum();
        let all = LayerStorage {
            layer: "all".to_owned(),
            objects: sum(|l| l.objects),
            bytes: sum(|l| l.bytes),
            replaced_bytes: sum(|l| l.replaced_bytes),
        };
        rows.push(row(&all));
    }
    let columns = [
        ("LAYER", "layer"),
        ("OBJECTS", "objects"),
        ("SIZE", "bytes"),
        ("PENDING DELETION", "replaced_bytes"),
    ];
    ctx.out.list(&rows, &columns, "no stored objects")
}
