//! Changes and explains a tenant's groups, grants and row policies.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Rejection;
use lakewright_catalog::command::{Command, Expected, GrantCommand, Tagged as _};
use lakewright_catalog::records::Status;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_query::SessionRequest;
use lakewright_query::access::{AccessStatement, PresetChoice, RuleChange};
use lakewright_server::auth::{Action, allowed};
use tonic::Request;

use crate::access::Caller;
use crate::base::Base;
use crate::convert;
use crate::pages::page;

/// Attempts of a change that other changes overtake.
const MAX_RULE_ATTEMPTS: usize = 50;

enum Edit {
    Statements(Vec<AccessStatement>),
    Preset(PresetChoice),
}

pub(super) fn statements(sql: &str) -> Result<Vec<AccessStatement>, Error> {
    AccessStatement::parse(sql)?
        .ok_or_else(|| invalid("expected statements such as GRANT or CREATE POLICY"))
}

/// Handles the calls on grants, policies and masks.
#[derive(Clone)]
pub(crate) struct GrantHandler {
    pub base: Arc<Base>,
}

impl GrantHandler {
    pub(crate) async fn change_access(
        &self,
        request: Request<pb::ChangeAccessRequest>,
    ) -> Result<pb::ChangeAccessResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageAccess)?;
        let r = request.into_inner();
        let edit = match r.preset {
            Some(pb::AccessPreset { name, users, groups, restore }) => {
                let then = if r.sql.is_empty() { Vec::new() } else { statements(&r.sql)? };
                Edit::Preset(PresetChoice { name, users, groups, restores: restore, then })
            }
            None => Edit::Statements(statements(&r.sql)?),
        };
        Box::pin(self.edit_access(&caller, &edit, r.dry_run, &r.etag)).await
    }

    async fn edit_access(
        &self,
        by: &Caller,
        edit: &Edit,
        is_dry_run: bool,
        etag: &str,
    ) -> Result<pb::ChangeAccessResponse, Error> {
        for _ in 0..MAX_RULE_ATTEMPTS {
            let session = self.base.engine().session(by.tenant.id, None)?;
            let old = session.stored_rules()?;
            // The command checks the revision, so a later change leads back here.
            let current = old.revision.etag();
            if !etag.is_empty() && etag != current {
                return Err(Expected::conflict());
            }
            let change = match edit {
                Edit::Statements(all) => Some(session.change_access(all).await?),
                Edit::Preset(choice) => session.apply_preset(choice).await?,
            };
            let Some(change) = change else {
                return Ok(pb::ChangeAccessResponse { etag: current, ..Default::default() });
            };
            if change.rules.revision != old.revision {
                continue;
            }
            let suggestions = session.mask_suggestions(&old, &change.rules)?;
            if !is_dry_run {
                self.revoke_on_deleted(by, &change).await?;
                let command =
                    GrantCommand::Replace { rules: change.rules.clone(), action: change.action };
                match self
                    .base
                    .propose(&by.principal, "", Command::Grants(by.tenant.id, command))
                    .await
                {
                    Err(e) if Rejection::RulesChanged.caused(&e) => continue,
                    result => result?,
                };
            }
            let effects = session.committed_effects(&old, &change.rules).await;
            return Ok(pb::ChangeAccessResponse {
                notices: change.notices.into_iter().chain(suggestions).collect(),
                effects,
                etag: (old.revision + u64::from(!is_dry_run)).etag(),
            });
        }
        Err(Rejection::RulesChanged.error(&[]))
    }

    /// Applies a change to the saved rules of deleted tables. Call this before it commits.
    pub(crate) async fn revoke_on_deleted(
        &self,
        by: &Caller,
        change: &RuleChange,
    ) -> Result<(), Error> {
        self.base.writes().revoke_on_deleted(by.tenant.id, &by.principal.email, change).await
    }

    pub(crate) async fn list_access_rules(
        &self,
        request: Request<pb::ListAccessRulesRequest>,
    ) -> Result<pb::ListAccessRulesResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageAccess)?;
        let r = request.get_ref();
        let session = self.base.engine().session(caller.tenant.id, None)?;
        let etag = session.stored_rules()?.revision.etag();
        // The statements form a script in which order matters, so all pages are of one revision.
        let (of, token) = r.page_token.split_once('.').unwrap_or((&etag, &r.page_token));
        if of != etag {
            let text = "the access rules changed between two pages; list them again";
            return Err(Error::new(ErrorCode::Conflict, text));
        }
        let all = Vec::from_iter(session.access_rules()?.into_iter().enumerate());
        let (listed, next) = page(all, r.page_size, token, |(at, _)| format!("{at:010}"))?;
        Ok(pb::ListAccessRulesResponse {
            statements: listed.into_iter().map(|(_, statement)| statement).collect(),
            next_page_token: if next.is_empty() { next } else { format!("{etag}.{next}") },
            etag,
        })
    }

    pub(crate) async fn get_user_access(
        &self,
        request: Request<pb::GetUserAccessRequest>,
    ) -> Result<pb::UserAccess, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let by = &caller.principal;
        let tenant = caller.tenant.id;
        let name =
            Some(&request.get_ref().user).filter(|name| !name.is_empty()).unwrap_or(&by.email);
        if *name != by.email || by.tenant_id != tenant || request.get_ref().all {
            self.base.permit(by, Action::ManageAccess, tenant)?;
        }
        let user = self.base.user(tenant, name)?;
        let role_for = |action| {
            let role = user.roles.iter().find(|role| allowed(**role, action));
            role.filter(|_| user.status == Status::Active)
                .map(|role| format!("role {role:?}").to_lowercase())
        };
        let rights = self.base.engine().rights(tenant, user.id)?;
        let mut access = pb::UserAccess {
            user: Some(convert::user(&user)),
            groups: rights.groups().map(str::to_owned).collect(),
            ..Default::default()
        };
        let unrestricted = role_for(Action::QueryData);
        let Some(role) = unrestricted.clone().or(role_for(Action::RunQueries)) else {
            return Ok(access);
        };
        let mut options = SessionRequest {
            rights: unrestricted.is_none().then_some(rights),
            ..Default::default()
        };
        if role_for(Action::ReadAudit).is_some() {
            options.hidden = &[];
        }
        let session = self.base.engine().open(tenant, options)?;
        access.privileges = match session.rights() {
            Some(rights) => session.special_grants(rights)?,
            None => vec![format!("{role}: all rows, raw data and files, without masks")],
        };
        for table_access in session.table_access(request.get_ref().all).await? {
            let basis = if table_access.grants.is_empty() {
                role.clone()
            } else {
                table_access.grants.join("; ")
            };
            access.tables.push(pb::TableAccess {
                table: table_access.table,
                own_privileges: table_access.user_privileges,
                readable: table_access.refusal.is_none(),
                reason: table_access.refusal.unwrap_or(basis),
                masked: table_access.masked.into_iter().collect(),
                policies: Vec::from_iter(table_access.policies),
            });
        }
        Ok(access)
    }
}
