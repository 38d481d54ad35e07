//! Commits the access statements of a transaction.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use lakewright_catalog::Rejection;
use lakewright_catalog::command::{Command, GrantCommand, PinViews};
use lakewright_catalog::records::AccessRules;
use lakewright_proto::{Error, ErrorCode, TenantId, boxed};

use super::{Committer, MAX_ATTEMPTS, Writer};
use crate::execution::log;
use crate::planning::planner::Planner;
use crate::relations::resources::SessionRequest;
use crate::statements::access::change::{RuleChange, change_access};
use crate::statements::access::effects::access_effects;
use crate::statements::access::statement::AccessStatement;
use crate::statements::tables::{Draft, grants, queries};
use crate::statements::views::check::ViewChange;

/// The rules before and after a commit.
pub(super) struct ChangedRules {
    old: AccessRules,
    pub change: RuleChange,
}

/// Describes a change. Call this after its commit, so that it neither delays nor prevents a
/// revocation.
#[boxed]
pub(crate) async fn effects(
    planner: &Planner,
    old: &AccessRules,
    new: &AccessRules,
) -> Vec<String> {
    access_effects(planner, old, new).await.unwrap_or_else(|e| {
        tracing::warn!(target: log::COMMIT, error = %e, "cannot report the effects of a change of access");
        vec!["the effects could not be computed".to_owned()]
    })
}

impl Committer {
    fn open(&self, tenant: TenantId) -> Result<Planner, Error> {
        Planner::open(&self.resources, tenant, SessionRequest::default())
    }

    /// Commits a transaction that has only access statements. Returns their notices and effects.
    #[boxed]
    pub(super) async fn commit_access(
        &self,
        by: &Writer,
        statements: &[AccessStatement],
        is_final: &AtomicBool,
    ) -> Result<Vec<String>, Error> {
        for _ in 0..MAX_ATTEMPTS {
            let planner = self.open(by.tenant)?;
            let old = planner.scope.stored_rules()?;
            let change = change_access(&planner, statements, BTreeSet::new()).await?;
            if change.rules.revision != old.revision {
                continue;
            }
            is_final.store(true, Ordering::Relaxed);
            self.revoke_on_deleted(by.tenant, &by.email, &change).await?;
            let replace = GrantCommand::Replace {
                rules: change.rules.clone(),
                action: change.action.clone(),
            };
            let proposal = Command::Grants(by.tenant, replace);
            match self.resources.catalog().propose(&by.email, proposal).await.map_err(Error::from) {
                Ok(_) => return Ok(self.report(by.tenant, ChangedRules { old, change }).await),
                Err(e) if Rejection::RulesChanged.caused(&e) => {}
                Err(e) => return Err(e),
            }
        }
        Err(Rejection::RulesChanged.error(&[]))
    }

    /// Adds the grants that end and the draft's access statements to the command that commits it.
    #[boxed]
    pub(super) async fn add_rules(
        &self,
        tenant: TenantId,
        draft: &Draft,
        views: &ViewChange,
        command: &mut PinViews,
    ) -> Result<Option<ChangedRules>, Error> {
        let ended = views.ended_grants(&views.old)?;
        if ended.is_empty() && draft.access.is_empty() {
            return Ok(None);
        }
        let mut committed = self.open(tenant)?;
        let old = committed.scope.stored_rules()?;
        let mut rules = old.clone();
        let mut actions = Vec::new();
        let mut revoked = Vec::new();
        for revoke in ended.chunks(1) {
            committed.scope.access.unsaved = Some(Arc::new(rules.clone()));
            match change_access(&committed, revoke, BTreeSet::new()).await {
                Ok(change) => {
                    rules = change.rules;
                    actions.push(change.action);
                    revoked.extend(change.revoked);
                }
                // The grantee no longer exists.
                Err(e) if e.code == ErrorCode::NotFound => {}
                Err(e) => return Err(e),
            }
        }
        command.records.iter().for_each(|records| rules.follow_masks(&records.masks));
        rules.follow_names(&command.names);
        let planner = queries::of_draft(&self.resources, tenant, draft.apply(&views.old)?)?;
        let mut change = grants::change_rules(&planner, draft, rules).await?;
        change.revoked.splice(..0, revoked);
        actions.extend((!draft.access.is_empty()).then(|| change.action.clone()));
        command.action = format!("{}; change access rules: {}", command.action, actions.join("; "));
        command.rules = Some(Box::new(change.rules.clone()));
        Ok(Some(ChangedRules { old, change }))
    }

    /// Applies a change to the saved rules of deleted tables. Call this before it commits.
    #[boxed]
    pub async fn revoke_on_deleted(
        &self,
        tenant: TenantId,
        by: &str,
        change: &RuleChange,
    ) -> Result<(), Error> {
        let catalog = self.resources.catalog();
        let deleted = catalog.view().deleted_tables(tenant)?;
        if !change.revoked.is_empty() && !deleted.is_empty() {
            let revoke = GrantCommand::RevokeOnDeleted(change.revoked.clone());
            catalog.propose(by, Command::Grants(tenant, revoke)).await?;
        }
        Ok(())
    }

    /// Returns the notices and effects of a committed change.
    pub(super) async fn report(&self, tenant: TenantId, rules: ChangedRules) -> Vec<String> {
        let ChangedRules { old, change } = rules;
        let effects = match self.open(tenant) {
            Ok(planner) => effects(&planner, &old, &change.rules).await,
            Err(_) => Vec::new(),
        };
        change.notices.into_iter().chain(effects).collect()
    }
}
