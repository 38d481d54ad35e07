//! The presets `sales`, `finance` and `observer`, which expand to ordinary statements.
//!
//! A preset's group records each relation that it has been granted. So a pack that is pinned later
//! is added, and a grant that an administrator revokes stays revoked.

use std::collections::BTreeSet;

use futures::future::BoxFuture;
use lakewright_catalog::records::{AccessRules, Grantee, Privilege};
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, invalid, quote};

use super::change::{self, RuleChange};
use super::effects::Comparison;
use super::statement::AccessStatement;
use crate::planning::metrics;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;

const SALES: &str = "sales";

/// Privileges on some relations of the built-in packs.
struct Share {
    presets: &'static [&'static str],
    privileges: &'static str,
    schema: &'static str,
    relations: &'static str,
}

const IN_FULL: &str = "SELECT, UNMASK, BYPASSRLS, TRACE";
const WITH_LOAD: &str = "SELECT, UNMASK, BYPASSRLS, TRACE, LOAD";
const SHARES: [Share; 11] = [
    Share {
        presets: &["finance"],
        privileges: WITH_LOAD,
        schema: "silver",
        relations: "direct_contract direct_invoice direct_payment manual_entry account_mapping \
            listing_fee_rate fee_override deal_override metric_budget",
    },
    Share { presets: &["finance"], privileges: WITH_LOAD, schema: "system", relations: "rates" },
    Share {
        presets: &[SALES],
        privileges: "SELECT, UNMASK",
        schema: "silver",
        relations: "partner_central_opportunity",
    },
    Share { presets: &[SALES], privileges: "SELECT", schema: "gold", relations: "stage_visits" },
    Share {
        presets: &[SALES],
        privileges: "SELECT, COMPARE",
        schema: "metrics",
        relations: "opportunities opportunity_outcomes pipeline",
    },
    Share {
        presets: &["observer", "finance"],
        privileges: "SELECT, BYPASSRLS, COMPARE",
        schema: "metrics",
        relations: "opportunities opportunity_outcomes pipeline marketing deals",
    },
    Share {
        presets: &["observer"],
        privileges: "TOTALS, BYPASSRLS, COMPARE",
        schema: "metrics",
        relations: "revenue retention",
    },
    Share {
        presets: &["finance"],
        privileges: "SELECT, UNMASK, BYPASSRLS, COMPARE, TRACE, CLOSE",
        schema: "metrics",
        relations: "revenue contracts booking_entries renewals settlement receivables transfers \
            forecast forecast_accuracy renewal_risk offers offer_acceptances retention \
            journal trial_balance roll_forwards future_revenue \
            cash_range listing_fees fee_differences deal_checks deal_bridge \
            receivable_history metering recognition taxes",
    },
    Share {
        presets: &["finance"],
        privileges: IN_FULL,
        schema: "gold",
        relations: "revenue_mart product_revenue_mart contract_mart contract_details \
            journal journal_lines journal_accounts journal_checks trial_balance roll_forwards \
            future_revenue revenue_schedule invoice_events open_items direct_contracts \
            direct_invoices contract_spans revenue_assumptions \
            contract_invoices booking_ledger billing_ledger settlement_mart settlement_checks \
            payouts payout_invoices reconciliation cash_forecast billing_schedule payment_delays \
            forecast_errors renewal_risks private_offers retention_mart product_retention_mart \
            receivable_months metered_usage monthly_usage usage_adjustments recognition_mart \
            cash_range expected_payments listing_fees listing_fee_rates fee_differences \
            fee_checks deal_reconciliation deal_bridge tax_ledger feed_postings",
    },
    Share {
        presets: &["finance"],
        privileges: IN_FULL,
        schema: "platinum",
        relations: "customer_segments",
    },
    Share {
        presets: &["finance"],
        privileges: IN_FULL,
        schema: "silver",
        relations: "subscription marketplace_invoice marketplace_product marketplace_offer \
            marketplace_public_offer mrr_override customer_override daily_usage billing_event \
            feed_account feed_address feed_agreement feed_offer feed_product feed_tax_item \
            feed_agreement_term feed_offer_target feed_offer_product meter_usage marketplace_entitlement",
    },
];

/// The tables of which `sales` reads its own rows, with the column that has the owner's address.
const OWNED: [(&str, &str); 2] =
    [("silver.partner_central_opportunity", "owner_email"), ("gold.stage_visits", "owner")];

/// A preset and its new members.
#[derive(Clone, Debug, Default)]
pub struct PresetChoice {
    /// The name of the preset and of its group.
    pub name: String,
    /// Email addresses.
    pub users: Vec<String>,
    /// Groups, which are created if necessary.
    pub groups: Vec<String>,
    /// Whether to grant everything again, even to a group that an administrator created.
    pub restores: bool,
    /// Statements that follow in the same change.
    pub then: Vec<AccessStatement>,
}

fn parse(statements: &[String]) -> Result<Vec<AccessStatement>, Error> {
    Ok(AccessStatement::parse(statements.join("; "))?.unwrap_or_default())
}

fn require_preset(name: &str) -> Result<(), Error> {
    match SHARES.iter().any(|share| share.presets.contains(&name)) {
        true => Ok(()),
        false => Err(invalid(format!("unknown preset {name:?}; use sales, finance or observer"))),
    }
}

/// Returns the existing relations that a preset shares.
pub(super) fn available(scope: &Scope, name: &str) -> Result<BTreeSet<String>, Error> {
    require_preset(name)?;
    let shares = SHARES.iter().filter(|share| share.presets.contains(&name));
    let shared = shares.flat_map(|share| {
        share
            .relations
            .split_whitespace()
            .map(move |relation| format!("{}.{relation}", share.schema))
    });
    Ok(&builtin_relations(scope)? & &shared.collect())
}

/// Returns the statements that create the groups and add the members.
fn memberships(rules: &AccessRules, choice: &PresetChoice) -> Result<Vec<String>, Error> {
    let name = &choice.name;
    require_preset(name)?;
    if !choice.restores && rules.groups.get(name).is_some_and(|group| group.preset.is_none()) {
        let message = format!("group {name} already exists without the preset").advise(
            "; to give the preset to all its members, run `{}`",
            [Step::RestorePreset.on(name)],
        );
        return Err(Error::new(ErrorCode::AlreadyExists, message));
    }
    let mut missing: BTreeSet<&String> = choice.groups.iter().chain([name]).collect();
    missing.retain(|group| !rules.groups.contains_key(*group));
    let mut all = Vec::from_iter(
        missing.iter().map(|group| format!("CREATE GROUP {}", quote::identifier(group))),
    );
    let members = choice.users.iter().chain(&choice.groups).filter(|member| *member != name);
    all.extend(members.map(|member| format!("GRANT {name} TO {}", quote::identifier(member))));
    Ok(all)
}

/// Returns the relations that built-in packs define. A tenant's own table of the same name must
/// not be shared.
fn builtin_relations(scope: &Scope) -> Result<BTreeSet<String>, Error> {
    let builtin = scope.options.builtin;
    let mut all = BTreeSet::new();
    for pack in scope.packs()?.iter().filter(|pack| pack.has_builtin_name(builtin)) {
        all.extend(pack.pack.entities().iter().map(|entity| format!("silver.{}", entity.table())));
    }
    // Whoever keeps the books also enters their rates.
    if all.contains("silver.manual_entry") {
        all.insert("system.rates".to_owned());
    }
    for (_, mart) in scope.marts()?.iter().filter(|(pack, _)| pack.has_builtin_name(builtin)) {
        all.insert(format!("{}.{}", mart.layer, mart.name));
    }
    for model in &metrics::current_definitions(scope)?.models {
        if builtin.iter().any(|(name, _)| *name == model.origin.pack) {
            all.insert(format!("metrics.{}", model.name));
        }
    }
    let existing =
        change::addresses(scope)?.into_iter().map(|(schema, name)| format!("{schema}.{name}"));
    Ok(existing.filter(|name| all.contains(name)).collect())
}

/// Returns grantees that include everyone who would lose rows to row security on a table.
async fn earlier_readers(
    planner: &Planner,
    old: &AccessRules,
    table: &str,
) -> Result<Vec<String>, Error> {
    let mut new = old.clone();
    new.row_security.entry(table.to_owned()).or_default().is_enabled = true;
    // Under other policies, a member may read less than their group.
    let only_users = old.row_security.values().any(|security| security.is_enabled);
    let mut comparison = Comparison::new(planner, [old, &new])?;
    let mut covered = BTreeSet::<Grantee>::new();
    let mut names = Vec::new();
    for (reader, name) in comparison.readers()? {
        if (!only_users || matches!(reader, Grantee::User(_)))
            && old.memberships(&reader).is_disjoint(&covered)
            && comparison.takes_rows(&reader).await?
        {
            names.push(if reader == Grantee::Public { name } else { quote::identifier(&name) });
            covered.insert(reader);
        }
    }
    Ok(names)
}

/// Returns the statements that limit `sales` to its own rows, and take none from other viewers.
async fn sales_policies(planner: &Planner, rules: &AccessRules) -> Result<Vec<String>, Error> {
    let mut all = Vec::new();
    for (table, owner) in OWNED {
        let others = Box::pin(earlier_readers(planner, rules, table)).await?;
        all.push(format!("ALTER TABLE {table} ENABLE ROW LEVEL SECURITY"));
        let mut set = |name: &str, definition: String| {
            all.push(format!("DROP POLICY IF EXISTS {name} ON {table}"));
            all.push(format!("CREATE POLICY {name} ON {table} {definition}"));
        };
        let is_own = format!("lower({owner}) = lower(current_user)");
        set("sales_reads", format!("TO {SALES} USING ({is_own})"));
        // Restrictive, so that it also holds for a member whom another policy admits.
        set("sales_owns", format!("AS RESTRICTIVE TO {SALES} USING ({is_own})"));
        if !others.is_empty() {
            set("earlier_readers", format!("TO {} USING (true)", others.join(", ")));
        }
    }
    Ok(all)
}

/// Returns whether a group has `LOAD` on any table.
fn loads_any(rules: &AccessRules, group: &str) -> bool {
    let to = Grantee::Group(group.to_owned());
    rules.grants.iter().any(|grant| grant.to == to && grant.privileges.contains(&Privilege::Load))
}

/// Returns the tenant's rules with a preset, or `None` if they would not change.
pub(crate) fn apply_preset<'a>(
    planner: &'a Planner,
    choice: &'a PresetChoice,
) -> BoxFuture<'a, Result<Option<RuleChange>, Error>> {
    Box::pin(async move {
        let stored = planner.scope.stored_rules()?;
        let name = choice.name.as_str();
        let mut statements = memberships(&stored, choice)?;
        let earlier = stored.groups.get(name).and_then(|group| group.preset.clone());
        let mut granted = earlier.filter(|_| !choice.restores).unwrap_or_default();
        // A group that has only read the books does not begin to write them when a pack gains tables.
        let only_reads = granted.contains("gold.revenue_mart") && !loads_any(&stored, name);
        let mut available = builtin_relations(&planner.scope)?;
        if name == SALES && !OWNED.iter().all(|(table, _)| available.contains(*table)) {
            // Without the policies, the metrics would have everyone's rows.
            available.clear();
        } else if name == SALES && OWNED.iter().any(|(table, _)| !granted.contains(*table)) {
            statements.extend(sales_policies(planner, &stored).await?);
        }
        for share in SHARES.iter().filter(|share| share.presets.contains(&name)) {
            let Share { schema, relations, .. } = share;
            let is_withheld = only_reads && share.privileges == WITH_LOAD;
            let privileges = if is_withheld { IN_FULL } else { share.privileges };
            let mut new = Vec::from_iter(
                relations.split_whitespace().map(|relation| format!("{schema}.{relation}")),
            );
            new.retain(|relation| available.contains(relation) && !granted.contains(relation));
            if new.is_empty() {
                continue;
            }
            if !granted.iter().any(|relation| relation.starts_with(schema)) {
                statements.push(format!("GRANT USAGE ON SCHEMA {schema} TO {name}"));
            }
            statements.push(format!("GRANT {privileges} ON {} TO {name}", new.join(", ")));
            granted.extend(new);
        }
        let mut statements = parse(&statements)?;
        statements.extend_from_slice(&choice.then);
        if statements.is_empty() && !choice.restores {
            return Ok(None);
        }
        let mut change = change::change_access(planner, &statements, BTreeSet::new()).await?;
        if granted.is_empty() {
            change.notices.insert(format!(
                "preset {name} shares nothing until the pack aws-partner is pinned"
            ));
        }
        change.action = format!("preset {name}: {}", change.action);
        change.rules.groups.entry(name.to_owned()).or_default().preset = Some(granted);
        // The commit must fail if the rules have changed since the statements were chosen.
        change.rules.revision = stored.revision;
        Ok(Some(change))
    })
}
