//! Checks all policies of a tenant, as they are and against a proposed change.

use std::collections::BTreeSet;

use futures::future::BoxFuture;
use lakewright_catalog::records::{AccessRules, PolicyBinding, RowPolicy, policy_title};
use lakewright_proto::Error;

use crate::planning::access::binding::groups::unknown_groups;
use crate::planning::access::binding::{self, fault, sql_name};
use crate::planning::planner::Planner;
use crate::relations::access::Address;
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::views::{Views, base};
use crate::statements::views::captures;

/// A policy that lacks something that it names, or would after a change.
pub struct BrokenPolicy {
    /// For example, `policy own of silver.deal`.
    pub title: String,
    /// What it lacks.
    pub cause: String,
    /// The relations of its subqueries, as `schema.name`.
    pub(crate) reads: Vec<String>,
}

/// The state of a tenant's policies.
pub struct PolicyReview {
    /// The rules, with a binding for each policy whose table exists.
    pub rules: AccessRules,
    /// The policies that need a repair.
    pub broken: Vec<BrokenPolicy>,
}

fn reads(policy: &RowPolicy) -> Vec<String> {
    policy.bound().map(|bound| bound.reads.keys().cloned().collect()).unwrap_or_default()
}

/// Returns the address of `schema.name`, unless its rules have outlived it.
fn protected_table(scope: &Scope, table: &str) -> Result<Option<Address>, Error> {
    let (schema, name) = table.split_once('.').unwrap_or_default();
    let layer = SEARCH.into_iter().find(|layer| layer.as_str() == schema);
    // The table of a dropped view exists until the commit.
    let was_view = schema == "gold" && Views::of(&scope.packs()?).all.contains_key(name);
    let exists = scope.view_named(Some(schema), name)?.is_some()
        || !was_view && scope.locate(layer.as_slice(), name)?.is_some();
    Ok(exists.then(|| (schema.to_owned(), name.to_owned())))
}

/// Returns the rules after binding the policies that an earlier release stored.
async fn bound_rules(planner: &Planner) -> Result<AccessRules, Error> {
    let mut rules = planner.scope.stored_rules()?;
    for (table, security) in &mut rules.row_security {
        let Some(table) = protected_table(&planner.scope, table)? else { continue };
        for policy in security.policies.values_mut() {
            if let Some(PolicyBinding::Bound(names)) = &mut policy.binding {
                names.is_strict = binding::nulls::is_strict(&policy.condition);
            } else if policy.binding.is_none() {
                match fault(binding::bind_policy(planner, &table, policy.clone()).await)? {
                    Ok(bound) => *policy = bound,
                    Err(cause) => policy.binding = Some(PolicyBinding::Failed(cause)),
                }
            }
        }
    }
    Ok(rules)
}

/// Returns the reason why a policy admits no row, if there is one.
async fn policy_fault(
    caller: &Planner,
    table: &str,
    policy: &RowPolicy,
) -> Result<Option<String>, Error> {
    let Some(table) = protected_table(&caller.scope, table)? else { return Ok(None) };
    let planner = binding::for_policies(&caller.scope)?;
    let policy = policy.clone();
    let rules = caller.scope.stored_rules()?;
    let checked = caller.run_on_query_pool(Box::pin(async move {
        let columns = binding::relation_columns(&planner, &sql_name(&table)).await?;
        binding::require_bound(&planner, &rules, &policy, &table.1, &columns).await?;
        binding::plan_condition(&planner, &table, &policy.condition).await
    }));
    Ok(fault(checked.await)?.err())
}

/// Binds the policies that have no binding, and checks all.
pub(crate) fn review_policies(planner: &Planner) -> BoxFuture<'_, Result<PolicyReview, Error>> {
    Box::pin(async move {
        let rules = bound_rules(planner).await?;
        let mut broken = Vec::new();
        for (table, security) in &rules.row_security {
            for (name, policy) in &security.policies {
                // Beside an unknown group that would only add rows, the other terms apply.
                let group = unknown_groups(&rules, &policy.condition).pop();
                let cause = match policy_fault(planner, table, policy).await? {
                    Some(cause) => Some(format!("{cause}, so it admits no row")),
                    None => group.map(|group| format!("group {} does not exist", group.name)),
                };
                if let Some(cause) = cause {
                    let title = policy_title(table, name);
                    broken.push(BrokenPolicy { title, cause, reads: reads(policy) });
                }
            }
        }
        Ok(PolicyReview { rules, broken })
    })
}

/// Returns the policies that work in this session but not in `after`, where derived relations
/// and the Silver tables in `changed` may differ.
pub(crate) fn policies_broken_in<'a>(
    planner: &'a Planner,
    after: &'a Planner,
    changed: &'a BTreeSet<String>,
) -> BoxFuture<'a, Result<Vec<BrokenPolicy>, Error>> {
    Box::pin(async move {
        let rules = bound_rules(planner).await?;
        let mut broken = Vec::new();
        let is_kept = |name: &str| name.starts_with("silver.") && !changed.contains(base(name));
        for (table, security) in &rules.row_security {
            for (name, policy) in &security.policies {
                let reads = reads(policy);
                if is_kept(table) && reads.iter().all(|read| is_kept(read)) {
                    continue;
                }
                let cause = match policy_fault(after, table, policy).await? {
                    Some(cause) => cause,
                    // The checks of views report those that no longer plan.
                    None => match fault(captures::captured_view(planner, after, &reads).await)? {
                        Ok(Some(view)) => {
                            format!("a name in view {view} would refer to another table")
                        }
                        _ => continue,
                    },
                };
                // A policy that is broken already must not block its repair.
                if protected_table(&planner.scope, table)?.is_some()
                    && policy_fault(planner, table, policy).await?.is_none()
                {
                    let title = policy_title(table, name);
                    broken.push(BrokenPolicy { title, cause, reads });
                }
            }
        }
        Ok(broken)
    })
}
