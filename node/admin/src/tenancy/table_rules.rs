//! RPCs that list the masks and row policies of tables, and their effect on viewers.
//!
//! They return neither rows nor counts. A count under a chosen condition would reveal values.

use lakewright_api::admin as pb;
use lakewright_catalog::command::Tagged as _;
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{AccessRules, Grantee, RowPolicy, User};
use lakewright_proto::Error;
use lakewright_query::access::TableRules;
use lakewright_server::auth::Action;
use tonic::Request;

use super::grants::{GrantHandler, statements};
use crate::access::not_found;
use crate::pages::page;

fn policy_message(name: &str, policy: &RowPolicy, users: &[User]) -> pb::TablePolicy {
    let grantees = policy.to.iter().filter_map(|grantee| match grantee {
        Grantee::Public => Some("public".to_owned()),
        Grantee::Group(group) => Some(group.clone()),
        Grantee::User(id) => users.iter().find(|user| user.id == *id).map(|u| u.email.clone()),
    });
    pb::TablePolicy {
        name: name.to_owned(),
        grantees: grantees.collect(),
        restrictive: policy.is_restrictive,
        condition: policy.condition.clone(),
    }
}

fn table_message(table: TableRules, rules: &AccessRules, users: &[User]) -> pb::TableRules {
    let security = rules.row_security.get(&table.table).cloned().unwrap_or_default();
    let columns = table.columns.into_iter().map(|column| pb::ColumnRules {
        name: column.name,
        masked: column.is_masked,
        marked_by_pack: column.is_marked,
        mask_suggested: column.is_suggested,
    });
    let policies = security.policies.iter();
    pb::TableRules {
        table: table.table,
        columns: columns.collect(),
        maskable: table.is_maskable,
        row_security: security.is_enabled,
        policies: policies.map(|(name, policy)| policy_message(name, policy, users)).collect(),
    }
}

impl GrantHandler {
    pub(crate) async fn list_table_rules(
        &self,
        request: Request<pb::ListTableRulesRequest>,
    ) -> Result<pb::ListTableRulesResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageAccess)?;
        let r = request.into_inner();
        let session = self.base.engine().session(caller.tenant.id, None)?;
        let rules = session.stored_rules()?;
        let only = Some(r.table.as_str()).filter(|table| !table.is_empty());
        let tables = session.table_rules(&rules, only)?;
        let (tables, next_page_token) =
            page(tables, r.page_size, &r.page_token, |table| table.table.clone())?;
        let users = users::all(&self.base.services().catalog.view(), caller.tenant.id)?;
        Ok(pb::ListTableRulesResponse {
            tables: tables.into_iter().map(|table| table_message(table, &rules, &users)).collect(),
            groups: rules.groups.keys().cloned().collect(),
            next_page_token,
            etag: rules.revision.etag(),
        })
    }

    pub(crate) async fn list_table_readers(
        &self,
        request: Request<pb::ListTableReadersRequest>,
    ) -> Result<pb::ListTableReadersResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageAccess)?;
        let r = request.into_inner();
        let session = self.base.engine().session(caller.tenant.id, None)?;
        let rules = match r.sql.as_str() {
            "" => session.stored_rules()?,
            sql => session.change_access(&statements(sql)?).await?.rules,
        };
        let address = r.table.split_once('.').unwrap_or_default();
        let viewers = session.table_viewers(&rules, address)?;
        let (viewers, next_page_token) =
            page(viewers, r.page_size, &r.page_token, |(user, _)| user.email.clone())?;
        if session.table_rules(&rules, Some(&r.table))?.is_empty() {
            return Err(not_found(format_args!("table {:?}", r.table)));
        }
        let users = users::all(&self.base.services().catalog.view(), caller.tenant.id)?;
        let mut readers = Vec::new();
        for (user, rights) in viewers {
            let reading = session.table_reading(&rights, address).await?;
            let policies = reading.policies.iter().flatten();
            let policies = policies.map(|(name, policy)| policy_message(name, policy, &users));
            readers.push(pb::TableReader {
                user: user.email,
                filtered: reading.policies.is_some(),
                policies: policies.collect(),
                refusal: reading.refusal.unwrap_or_default(),
                masked: reading.masked,
            });
        }
        Ok(pb::ListTableReadersResponse { readers, next_page_token })
    }
}
