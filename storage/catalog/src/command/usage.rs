//! Commands for plans and access counts.

use std::fmt;

use lakewright_proto::{FileId, TenantId};
use serde::{Deserialize, Serialize};

use crate::records::{AccessCounts, PlanLimits};

/// A change to the plans or to a tenant's usage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UsageCommand {
    /// Creates or replaces a plan.
    SetPlan(String, PlanLimits),
    /// Deletes a plan. Its tenants keep the name.
    DeletePlan(String),
    /// Adds a period to the totals of a tenant and UTC day, unless it has been added.
    Count((TenantId, u32, FileId), AccessCounts),
}

impl fmt::Display for UsageCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SetPlan(name, _) => write!(f, "set plan {name}"),
            Self::DeletePlan(name) => write!(f, "delete plan {name}"),
            Self::Count((tenant, ..), _) => write!(f, "count accesses of tenant {tenant}"),
        }
    }
}
