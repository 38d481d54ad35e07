//! Lists, undoes and redoes the operations of a table.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_actors::repair::Retry;
use lakewright_actors::supervision::shard::intake;
use lakewright_actors::transaction::{
    Effect, Target, Transaction, Undo, files, find_delivery, history, left_out, slices,
};
use lakewright_api::admin as pb;
use lakewright_catalog::records::{
    Delivery, Operation, OperationKind, OperationState, Question, Rule, Table,
};
use lakewright_proto::{Error, ErrorCode, TenantId, invalid};
use lakewright_server::auth::{Action, authorize};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use super::history::add_files;
use super::packs::PackHandler;
use super::rule_question::rule_question;
use super::verifications::Verifications;
use crate::base::Base;
use crate::convert;
use crate::pages::{newest_first, page};

const MAX_LISTED: u32 = 10_000;

fn message(operation: &Operation, withdrawn: bool) -> pb::TableOperation {
    pb::TableOperation {
        id: operation.id.to_string(),
        kind: match Delivery::key_of(operation.id) {
            Some(_) => "delivery".to_owned(),
            None => format!("{:?}", operation.kind).to_lowercase(),
        },
        state: format!("{:?}", operation.state).to_lowercase(),
        summary: operation.summary.clone(),
        principal: operation.principal.clone(),
        started_at: Some(convert::time(operation.started_at)),
        records: operation.records.count(),
        withdrawn: withdrawn && !operation.records.is_empty(),
        run_ids: operation.runs.iter().map(ToString::to_string).collect(),
        ..Default::default()
    }
}

/// Adds page keys that put held deliveries first, and keep the order of the files of one instant.
fn with_keys(operations: Vec<pb::TableOperation>) -> Vec<(String, pb::TableOperation)> {
    let mut ranks = HashMap::<String, u32>::new();
    let keyed = operations.into_iter().map(|of| {
        let instant = format!("{}{}", u8::from(of.state != "held"), newest_first(of.started_at));
        let rank = ranks.entry(instant.clone()).or_default();
        *rank += 1;
        (format!("{instant}{rank:010}"), of)
    });
    keyed.collect()
}

/// Handles the calls on the history of a table, and undoes operations.
#[derive(Clone)]
pub(crate) struct UndoHandler {
    pub base: Arc<Base>,
    pub verifications: Arc<Verifications>,
    pub packs: Arc<PackHandler>,
}

impl UndoHandler {
    fn logged_table(&self, tenant: TenantId, name: &str) -> Result<Table, Error> {
        let table = self
            .base
            .table(tenant, &format!("silver.{name}"))
            .or_else(|_| self.base.table(tenant, name))?;
        if table.buckets == 0 {
            let message = format!(
                "{}.{} is derived; specify the Silver table that was loaded",
                table.layer, table.name
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        Ok(table)
    }

    pub(crate) async fn list_operations(
        &self,
        request: Request<pb::ListOperationsRequest>,
    ) -> Result<pb::ListOperationsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRuns)?;
        let table = self.logged_table(caller.tenant.id, &request.get_ref().table)?;
        let open =
            self.base.services().catalog.view().transaction_on(table.tenant_id, &table.name)?;
        let open = open
            .map(|open| open.operation)
            .filter(|of| of.state == OperationState::Open && !of.runs.is_empty());
        let r = request.get_ref();
        let limit = match r.limit {
            0 => MAX_LISTED,
            limit if limit <= MAX_LISTED => limit,
            _ => {
                let message = format!("the limit is at most {MAX_LISTED}");
                return Err(Error::new(ErrorCode::InvalidArgument, message));
            }
        } as usize;
        let question = Box::pin(rule_question(self.base.services(), &table)).await?;
        let policy = intake::policy_of(self.base.services(), &table)?;
        let table_files = match policy {
            Some(_) => files::listed(&intake::whole_ledger(self.base.services(), &table).await?),
            None => Vec::new(),
        };
        let recent = history(self.base.services(), &table, limit + 1, r.files)?;
        let view = self.base.services().catalog.view();
        let withdrawn = view.withdrawn_from(&table)?;
        let undecided = Vec::from_iter(left_out(&view, &table)?.iter().map(Delivery::id));
        let mut operations = Vec::new();
        for of in open.iter().chain(&recent) {
            let mut listed = message(of, of.records.without(&withdrawn).is_empty());
            if let Some(question) = find_delivery(&view, &table, of.id)?.and_then(|of| of.question)
            {
                listed.choices = question.answers().into_iter().map(str::to_owned).collect();
                listed.state = "held".to_owned();
                listed.question = question.reason;
            } else if undecided.contains(&of.id) {
                listed.choices = vec![Question::APPLY.to_owned()];
            }
            operations.push(listed);
        }
        let end = limit + operations.iter().filter(|of| of.state == "held").count();
        let truncated = operations.len() > end;
        operations.truncate(end);
        let (keyed, next_page_token) =
            page(with_keys(operations), r.page_size, &r.page_token, |(key, _)| key.clone())?;
        let mut operations = Vec::from_iter(keyed.into_iter().map(|(_, operation)| operation));
        let by_id: HashMap<String, &Operation> =
            recent.iter().map(|operation| (operation.id.to_string(), operation)).collect();
        for listed in &mut operations {
            if let Some(operation) = by_id.get(&listed.id) {
                add_files(listed, operation, &table_files);
            }
        }
        let rule = match policy.filter(|policy| policy.is_confirmed).map(|policy| policy.rule) {
            Some(Rule::Replace(slice)) => slices::name_of(Some(&table), slice)?,
            Some(rule) => lakewright_load::mode_name(rule).to_owned(),
            None => String::new(),
        };
        Ok(pb::ListOperationsResponse {
            operations,
            truncated,
            question,
            rule,
            has_key: policy.is_some_and(|policy| policy.is_keyed),
            next_page_token,
        })
    }

    pub(crate) async fn undo_operation(
        &self,
        request: Request<pb::UndoOperationRequest>,
    ) -> Result<ReceiverStream<Result<pb::UndoOperationResponse, Status>>, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        authorize(&caller.principal, Action::ManagePacks, caller.tenant.id)?;
        let table = self.logged_table(caller.tenant.id, &request.get_ref().table)?;
        let handler = self.clone();
        let (sender, answer) = mpsc::channel(1);
        self.base.services().work.spawn(async move {
            let tenant = caller.tenant.id;
            let by = &caller.principal.email;
            tokio::select! {
                () = sender.closed() => {}
                result = Box::pin(handler.undo(tenant, by, &table.name, request.get_ref())) => {
                    drop(sender.send(result.map_err(Status::from)).await);
                }
            }
        });
        Ok(ReceiverStream::new(answer))
    }

    pub(crate) async fn undo(
        &self,
        tenant: TenantId,
        by: &str,
        table: &str,
        r: &pb::UndoOperationRequest,
    ) -> Result<pb::UndoOperationResponse, Error> {
        let target = match (r.id.as_str(), r.file.as_str()) {
            ("", "") => Target::Default,
            ("", file) => Target::File(file.to_owned()),
            (id, _) => Target::Id(id.parse()?),
        };
        if !r.replace_file.is_empty() && r.choice != Question::APPLY {
            return Err(invalid("only the choice apply can replace a file"));
        }
        let mut retry = Retry::new(self.base.services());
        let mut undo = loop {
            let kind = OperationKind::Undo;
            let tx =
                Transaction::begin(self.base.services(), by, tenant, table, kind, String::new())
                    .await?;
            let planned = match r.choice.as_str() {
                "" => Undo::plan(tx, &target, r.redo).await,
                _ if !r.replace_file.is_empty() => {
                    Undo::replace(tx, &target, &r.replace_file).await
                }
                choice => Undo::resolve(tx, &target, choice).await,
            };
            if planned.is_ok() || !retry.is_due(tenant).await {
                break planned?;
            }
        };
        Box::pin(self.packs.keep_selected_columns(tenant, table, &mut undo)).await?;
        let pack = undo
            .pack()
            .map(|hash| self.packs.pack_or_files(tenant, hash, Vec::new()))
            .transpose()?;
        if let Some(pack) = &pack {
            Box::pin(self.packs.check_pack(tenant, pack, Some(table))).await.map_err(|e| {
                e.within(|why| format!("cannot restore the columns of {table}, because {why}"))
            })?;
        }
        let operation =
            Some(message(undo.operation(), undo.operation().state == OperationState::Undone));
        let notes = undo.notes.clone();
        let Effect { inserted, updated, deleted, unchanged } = if r.dry_run {
            let _turn = self.verifications.acquire_verify_permit(tenant).await?;
            undo.preview().await?
        } else {
            undo.apply().await?
        };
        if let Some(pack) = pack.filter(|_| !r.dry_run) {
            self.packs.after_pin(tenant, &pack).await;
        }
        Ok(pb::UndoOperationResponse { operation, inserted, updated, deleted, unchanged, notes })
    }
}
