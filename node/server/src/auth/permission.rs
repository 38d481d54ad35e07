//! The role permission table. Anything not listed is denied.

use lakewright_catalog::records::Role;
use lakewright_proto::{Action, Error, ErrorCode, TenantId, reasons};

use super::principal::Principal;

fn describe(action: Action) -> &'static str {
    use Action as A;
    match action {
        A::ReadNode => "view the node",
        A::ManageNodes => "manage nodes",
        A::ManageTenants => "manage tenants",
        A::ReadTenant => "view the tenant",
        A::ManageUsers => "manage users",
        A::ReadUsers => "view users",
        A::ManageTokens => "manage other users' tokens",
        A::ManageOwnTokens => "manage their own tokens",
        A::ManageConnectors => "manage connectors",
        A::RunConnectors => "run connectors",
        A::ReadConnectors => "view connectors",
        A::ReadRuns => "view runs",
        A::ManagePacks => "load and pin packs",
        A::ManageModels => "manage embedding models",
        A::ReadPacks => "view packs",
        A::ReadTables | A::ListTables => "view tables",
        A::MaintainTables => "change, delete or restore tables",
        A::QueryData
        | A::RunQueries
        | A::ReadRawData
        | A::CompareMetrics
        | A::TraceValues
        | A::CloseMonths => "read rows and records",
        A::LoadRecords => "load records",
        A::ChangeRates => "change exchange rates",
        A::ManageAccess => "manage access",
        A::ReadQuality => "view quality results",
        A::ReadAlerts => "view alerts",
        A::ManageWebhooks => "manage webhooks",
        A::ManageMail => "manage e-mail",
        A::ReplayDeadLetters => "replay or dismiss dead letters",
        A::IngestData => "push records",
        A::ReadLineage => "view lineage",
        A::ReadAudit => "view the audit log",
        A::ManageBackups => "back up the catalog",
        A::ManageRetention => "manage retention, legal holds and storage tiers",
        A::MonitorTenant => "view the status of tenants",
        A::PlanConfiguration => "plan configurations",
        A::ApplyConfiguration => "apply configurations",
        A::ExportData => "export data",
    }
}

/// Returns whether a role permits an action in its own tenant. Roles are not hierarchical; a user
/// can have several.
pub fn allowed(role: Role, action: Action) -> bool {
    use Action as A;
    match role {
        Role::Admin => matches!(
            action,
            A::ReadNode
                | A::ReadTenant
                | A::ManageUsers
                | A::ManageAccess
                | A::ReadUsers
                | A::ManageTokens
                | A::ManageOwnTokens
                | A::ReadConnectors
                | A::ReadRuns
                | A::ReadPacks
                | A::ReadTables
                | A::ListTables
                | A::ReadAlerts
                | A::ManageWebhooks
                | A::ManageMail
                | A::ManageRetention
                | A::ReadAudit
                | A::MonitorTenant
        ),
        Role::Operator => matches!(
            action,
            A::ReadNode
                | A::ReadTenant
                | A::ManageOwnTokens
                | A::ManageConnectors
                | A::RunConnectors
                | A::ReadConnectors
                | A::ReadRuns
                | A::ReadPacks
                | A::ReadTables
                | A::ListTables
                | A::ReadQuality
                | A::ReadAlerts
                | A::ManageWebhooks
                | A::IngestData
                | A::LoadRecords
                | A::ReadLineage
        ),
        Role::Engineer => matches!(
            action,
            A::ReadNode
                | A::ReadTenant
                | A::ManageOwnTokens
                | A::RunConnectors
                | A::ReadConnectors
                | A::ReadRuns
                | A::ManagePacks
                | A::ManageModels
                | A::ReadPacks
                | A::ReadTables
                | A::ListTables
                | A::MaintainTables
                | A::QueryData
                | A::RunQueries
                | A::CompareMetrics
                | A::TraceValues
                | A::CloseMonths
                | A::ReadRawData
                | A::ReadQuality
                | A::ReadAlerts
                | A::ReplayDeadLetters
                | A::ChangeRates
                | A::ExportData
                | A::ReadLineage
        ),
        Role::Viewer => matches!(
            action,
            A::ReadNode | A::ReadTenant | A::ManageOwnTokens | A::ListTables | A::RunQueries
        ),
        Role::Analyst => matches!(
            action,
            A::ReadNode
                | A::ReadTenant
                | A::ManageOwnTokens
                | A::ReadConnectors
                | A::ReadRuns
                | A::ReadPacks
                | A::ReadTables
                | A::ListTables
                | A::QueryData
                | A::RunQueries
                | A::CompareMetrics
                | A::TraceValues
                | A::CloseMonths
                | A::ReadRawData
                | A::ReadQuality
                | A::ReadAlerts
                | A::ReadLineage
        ),
        Role::Planner => matches!(
            action,
            A::ReadNode
                | A::ReadTenant
                | A::ManageOwnTokens
                | A::MonitorTenant
                | A::PlanConfiguration
        ),
        Role::Deployer => matches!(
            action,
            A::ReadNode
                | A::ReadTenant
                | A::ManageOwnTokens
                | A::MonitorTenant
                | A::PlanConfiguration
                | A::ApplyConfiguration
        ),
    }
}

/// Returns whether a system administrator may perform an action on any tenant. They can manage and
/// monitor tenants, but to read data they must export it or create a user there. Both are audited.
pub fn allowed_across_tenants(action: Action) -> bool {
    use Action as A;
    matches!(
        action,
        A::ReadNode
            | A::ManageNodes
            | A::ManageTenants
            | A::ReadTenant
            | A::ManageUsers
            | A::ManageAccess
            | A::ReadUsers
            | A::ManageTokens
            | A::ReadConnectors
            | A::ReadRuns
            | A::ReadPacks
            | A::ManageModels
            | A::ReadAudit
            | A::ManageBackups
            | A::ManageRetention
            | A::MonitorTenant
            | A::PlanConfiguration
            | A::ApplyConfiguration
            | A::ExportData
    )
}

/// Returns whether the calls that plan or apply a tenant's files may perform an action for a
/// planner or deployer. None of these reads rows.
fn allowed_while_configuring(action: Action) -> bool {
    use Action as A;
    matches!(
        action,
        A::ManageTenants
            | A::ReadTenant
            | A::ManageUsers
            | A::ReadUsers
            | A::ManageAccess
            | A::ManageTokens
            | A::ManageConnectors
            | A::RunConnectors
            | A::ReadConnectors
            | A::ReadRuns
            | A::ManagePacks
            | A::ReadPacks
            | A::ReadTables
            | A::ListTables
            | A::MaintainTables
            | A::ReadAlerts
            | A::ManageWebhooks
            | A::ManageMail
            | A::ManageRetention
    )
}

/// Checks that the principal may perform an action on a tenant. Other tenants return `NotFound` to
/// hide their existence.
pub fn authorize(principal: &Principal, action: Action, tenant: TenantId) -> Result<(), Error> {
    authorize_as(principal, action, tenant, describe(action))
}

/// Like [`authorize`], with the words by which a refusal describes the attempt.
pub fn authorize_as(
    principal: &Principal,
    action: Action,
    tenant: TenantId,
    attempt: &str,
) -> Result<(), Error> {
    let reaches = |role: &Role| {
        principal.tenant_id == tenant
            || principal.is_of_system && role.is_automation() && action != Action::ManageOwnTokens
    };
    if principal.roles.iter().any(|role| reaches(role) && allowed(*role, action))
        || principal.is_system_admin && allowed_across_tenants(action)
        || principal.configures == Some(tenant) && allowed_while_configuring(action)
    {
        return Ok(());
    }
    if principal.tenant_id != tenant && !principal.sees_all_tenants() {
        return Err(Error::new(
            ErrorCode::NotFound,
            "the tenant does not exist or you do not have access to it",
        )
        .because(reasons::UNKNOWN_TENANT, &[]));
    }
    Err(Error::new(
        ErrorCode::PermissionDenied,
        format!("{} is not allowed to {attempt}: {}", principal.email, required_roles(action)),
    ))
}

/// Names the roles that permit an action. It is empty if only a system administrator may perform it.
pub fn roles_with(action: Action) -> String {
    let roles: Vec<_> = [
        (Role::Admin, "admin"),
        (Role::Operator, "operator"),
        (Role::Engineer, "engineer"),
        (Role::Analyst, "analyst"),
        (Role::Viewer, "viewer"),
        (Role::Planner, "planner"),
        (Role::Deployer, "deployer"),
    ]
    .into_iter()
    .filter(|(role, _)| allowed(*role, action))
    .map(|(_, name)| name)
    .collect();
    roles.join(" or ")
}

fn required_roles(action: Action) -> String {
    let roles = roles_with(action);
    if roles.is_empty() {
        return "this requires an administrator of the `system` tenant".to_owned();
    }
    format!("this requires a user of the tenant with the role {roles}")
}
