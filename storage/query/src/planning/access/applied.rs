//! Finds the policies and masks that apply to a planned query.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::RowPolicy;
use lakewright_metrics::MASKED_INPUT;
use lakewright_proto::Error;

use super::guarded;
use crate::planning::metrics;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::access::denied;

/// What a user can read of one relation.
#[derive(Debug, Default)]
pub struct TableAccess {
    /// The qualified name.
    pub table: String,
    /// The grants that cover it. Empty if a role does.
    pub grants: Vec<String>,
    /// The privileges that were granted to the user by name.
    pub user_privileges: Vec<String>,
    /// Why it cannot be read despite them.
    pub refusal: Option<String>,
    /// The masked columns of the relation or of the tables behind it, with the causes.
    pub masked: BTreeMap<String, String>,
    /// The policies that apply.
    pub policies: BTreeSet<String>,
}

pub(crate) fn add_protections(
    planner: &Planner,
    planned: &Planned,
    access: &mut TableAccess,
) -> Result<(), Error> {
    guarded::visit_guarded(planner, planned, &mut |guarded, read| {
        let protection = &guarded.protection;
        let table = format!("{}.{}", protection.address.0, protection.address.1);
        for (column, cause) in
            protection.masked.iter().filter(|(column, _)| read.index_of(column).is_ok())
        {
            let column =
                if table == access.table { column.clone() } else { format!("{table}.{column}") };
            access.masked.insert(column, cause.clone());
        }
        let Some(policies) = &protection.policies else { return };
        if policies.iter().all(|(_, policy)| policy.is_restrictive) {
            access.policies.insert(format!("no policy of {table} permits any row"));
        }
        for (title, policy) in policies {
            access.policies.insert(format!(
                "{title} ON {table}{} USING ({})",
                kind(policy),
                policy.condition
            ));
        }
    })
}

pub(crate) fn masked_in(planner: &Planner, planned: &Planned) -> Result<String, Error> {
    let mut access = TableAccess::default();
    add_protections(planner, planned, &mut access)?;
    Ok(Vec::from_iter(access.masked.into_keys()).join(", "))
}

/// Fails if the inputs of a model's metrics are masked, which would make the figures wrong.
pub(crate) async fn require_unmasked(
    planner: &Planner,
    model: &str,
    inputs: &str,
) -> Result<(), Error> {
    let planned = metrics::expand_metrics(planner, planner.logical_plan(inputs).await?).await?;
    match masked_in(planner, &planned)?.as_str() {
        "" => Ok(()),
        masked => Err(denied(
            &format!("table metrics.{model}"),
            &format!("the metric is computed from masked columns ({masked})"),
        )
        .because(MASKED_INPUT, &[])),
    }
}

pub(crate) fn kind(policy: &RowPolicy) -> &'static str {
    if policy.is_restrictive { " AS RESTRICTIVE" } else { "" }
}
