//! Connects a source in one call: it tests the settings, saves them if they all pass, pins packs and
//! starts the runs. Each step has the caller's rights and can be repeated, so a second call completes
//! an interrupted one.
//!
//! A *part* is one of the connectors that a form describes.

mod checks;
mod forms;
mod other_objects;
mod policy;

use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_actors::packs::infer::{stream_table_name, table_name};
use lakewright_actors::packs::naming::unused;
use lakewright_actors::runs::mapped_streams;
use lakewright_actors::runs::names::StreamNames;
use lakewright_api::{admin as pb, advice};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Requester;
use lakewright_catalog::keyspace::{PackPins, SourceShards};
use lakewright_catalog::records::ConnectorStatus;
use lakewright_connector::access::external_id;
use lakewright_proto::{
    Advise as _, Error, ErrorCode, Message, SourceKind, Step, TenantId, invalid,
};
use lakewright_server::auth::Action;
use lakewright_server::packs::BUILTIN;
use serde_json::Value;
use tonic::Request;

use super::ConnectorHandler;
use super::connector_state::note_test;
use super::stream_tables::{Assignment, StreamTables};
use crate::base::Base;
use crate::data::packs::PackHandler;
use forms::Part;

const DEFAULT_CRON: &str = "0 * * * *";
/// Keeps the runs of all tenants from starting in the same second.
const JITTER_SECONDS: u64 = 50;

/// Handles the calls that connect a source.
#[derive(Clone)]
pub(crate) struct ConnectHandler {
    pub base: Arc<Base>,
    pub connectors: Arc<ConnectorHandler>,
    pub packs: Arc<PackHandler>,
}

impl ConnectHandler {
    pub(crate) async fn describe_sources(
        &self,
        request: Request<pb::DescribeSourcesRequest>,
    ) -> Result<pb::DescribeSourcesResponse, Error> {
        let tenant = self
            .base
            .caller(&request, &request.get_ref().tenant, Action::ReadConnectors)?
            .tenant
            .id;
        let node = self.base.services().reach.node_role.as_deref();
        let id = external_id(tenant);
        let parts =
            request.into_inner().settings.map(|settings| forms::parts(&settings, "", tenant));
        let permissions = policy::permissions(&parts.transpose()?.unwrap_or_default());
        let pretty = |json: Value| format!("{json:#}");
        Ok(pb::DescribeSourcesResponse {
            sources: forms::all(),
            builtin_packs: BUILTIN.iter().map(|(name, _)| (*name).to_owned()).collect(),
            node_role_arn: node.unwrap_or_default().to_owned(),
            trust_policy: pretty(policy::trust(&node.unwrap_or("NODE_ROLE_ARN").into(), &id)),
            cloudformation: permissions
                .as_ref()
                .map(|p| pretty(policy::template(p, node, &id)))
                .unwrap_or_default(),
            policy: permissions.map(pretty).unwrap_or_default(),
            external_id: id,
        })
    }

    pub(crate) async fn connect_source(
        &self,
        request: Request<pb::ConnectSourceRequest>,
    ) -> Result<pb::ConnectSourceResponse, Error> {
        let r = request.get_ref();
        let caller = self.base.caller(&request, &r.tenant, Action::ManageConnectors)?;
        let tenant = caller.tenant.id;
        let mut flow = Flow { handler: self, request: &request, tenant, done: Default::default() };
        let parts = flow.parts()?;
        self.require_no_samples(tenant, &parts)?;
        let mut drafts = Vec::new();
        for part in &parts {
            drafts.extend(flow.check(part).boxed().await?);
        }
        if flow.done.checks.iter().any(|check| check.ok) {
            flow.suggest_services(&parts);
        }
        if flow.done.checks.iter().any(|check| !check.ok) {
            return Ok(flow.done);
        }
        let by = Requester::from(caller.principal.email.as_str());
        let mut is_any_new = false;
        for draft in drafts {
            is_any_new |= draft.is_new();
            let connector = draft.connector.clone();
            draft.save(&by).boxed().await?;
            if !r.create_only {
                note_test(self.base.services(), &connector, true).await;
            }
        }
        if r.create_only || flow.offer_tables(&parts).boxed().await? {
            return Ok(flow.done);
        }
        for part in &parts {
            flow.pin(part).boxed().await.map_err(|e| match is_any_new {
                true => e.within(|cause| {
                    format!("connector {} is saved, but has no tables: {cause}", part.name)
                }),
                false => e,
            })?;
            if matches!(part.kind, SourceKind::Salesforce | SourceKind::HubSpot) {
                flow.pin_other_objects(part).boxed().await?;
            }
        }
        if parts.iter().any(|part| part.kind == SourceKind::DataSubscriptions) {
            flow.pin_further_packs(&[forms::USAGE_PACK]).boxed().await?;
        }
        if parts.iter().any(Part::has_agreements) {
            flow.pin_further_packs(&forms::REVENUE_PACKS).boxed().await?;
        }
        for part in &parts {
            flow.start(part).boxed().await?;
        }
        Ok(flow.done)
    }

    /// Names the only stream of a folder, and therefore its table, after the folder. A connector that
    /// `has_tables` keeps its stream.
    fn name_stream(
        &self,
        tenant: TenantId,
        part: &mut Part,
        has_tables: bool,
    ) -> Result<(), Error> {
        let is_unnamed = part.config["stream"].is_null() && part.config["stream_by"].is_null();
        if part.kind != SourceKind::Files || part.pack.is_some() || !is_unnamed {
            return Ok(());
        }
        let Some(url) = part.config["url"].as_str() else { return Ok(()) };
        let stored = self.base.connector(tenant, &part.name).ok();
        let stored = stored.and_then(|old| serde_json::from_str::<Value>(&old.config_json).ok());
        let stream = match stored.filter(|old| has_tables && old["url"] == url) {
            Some(old) => old["stream"].clone(),
            None => {
                let folder = table_name(url.trim_end_matches('/'));
                unused(&self.base.services().catalog.view(), tenant, &folder)?.into()
            }
        };
        if !stream.is_null() {
            part.config["stream"] = stream;
        }
        Ok(())
    }

    /// Fails if a source would share its tables with the records of `lakewright demo`.
    fn require_no_samples(&self, tenant: TenantId, parts: &[Part]) -> Result<(), Error> {
        use SourceKind::{DataSubscriptions, HubSpot, Marketplace, PartnerCentral, Salesforce};
        let shares_tables = |part: &Part| {
            matches!(
                part.kind,
                PartnerCentral | Marketplace | DataSubscriptions | Salesforce | HubSpot
            )
        };
        let samples =
            lakewright_query::sample_connectors(&self.base.services().catalog.view(), tenant)?;
        if samples.is_empty() || !parts.iter().any(shares_tables) {
            return Ok(());
        }
        let message = format!(
            "this tenant has sample data, which would count in your totals; connect the source in \
             another tenant, or first delete these connectors with their records: {}",
            Vec::from_iter(samples).join(", ")
        );
        Err(Error::new(ErrorCode::Unmet, message))
    }
}

struct Flow<'a> {
    handler: &'a ConnectHandler,
    request: &'a Request<pb::ConnectSourceRequest>,
    tenant: TenantId,
    done: pb::ConnectSourceResponse,
}

impl Flow<'_> {
    /// Returns a request from the same caller.
    fn call<T>(&self, message: T) -> Request<T> {
        Request::from_parts(
            self.request.metadata().clone(),
            self.request.extensions().clone(),
            message,
        )
    }

    fn notify(&mut self, notice: impl Into<Message>) {
        let text = advice::text(notice, &mut self.done.advice);
        self.done.notices.push(text);
    }

    fn names(&self, part: &Part) -> (String, String) {
        (self.tenant.to_string(), part.name.clone())
    }

    fn has_run(&self, part: &Part) -> Result<bool, Error> {
        let Ok(connector) = self.handler.base.connector(self.tenant, &part.name) else {
            return Ok(false);
        };
        let view = self.handler.base.services().catalog.view();
        Ok(!view.scan::<SourceShards>(&(self.tenant, connector.id))?.is_empty())
    }

    /// Returns whether an earlier call has decided where a connector's records go.
    fn has_tables(&self, part: &Part) -> Result<bool, Error> {
        Ok(self.has_run(part)? || self.is_pinned(&table_name(&part.name))?)
    }

    /// Returns the connectors of the request's form, or else the stored one that it names.
    fn parts(&self) -> Result<Vec<Part>, Error> {
        let r = self.request.get_ref();
        if let Some(settings) = &r.settings {
            let mut parts = forms::parts(settings, &r.name, self.tenant)?;
            for part in &mut parts {
                let has_tables = self.has_tables(part)?;
                self.handler.name_stream(self.tenant, part, has_tables)?;
            }
            return Ok(parts);
        }
        if r.name.is_empty() {
            return Err(invalid("specify the settings of a source, or the name of a connector"));
        }
        let mut part = Part::of(&self.handler.base.connector(self.tenant, &r.name)?)?;
        if part.kind == SourceKind::Postgres && !r.tables.is_empty() && !self.has_run(&part)? {
            part.config["streams"] = r.tables.keys().cloned().collect();
        }
        Ok(vec![part])
    }

    /// Lists the streams with their tables if the caller wants to see them before the first run.
    async fn offer_tables(&mut self, parts: &[Part]) -> Result<bool, Error> {
        let r = self.request.get_ref();
        let [part] = parts else { return Ok(false) };
        let is_unchosen = part.kind == SourceKind::Postgres && part.config["streams"].is_null();
        let is_wanted = r.review_tables && part.pack.is_none() || r.offer_tables && is_unchosen;
        if is_wanted && !self.has_run(part)? {
            self.done.tables = self.streams(part).await?;
        }
        Ok(!self.done.tables.is_empty())
    }

    async fn streams(&self, part: &Part) -> Result<Vec<pb::Stream>, Error> {
        let (tenant, connector) = self.names(part);
        let request = self.call(pb::DiscoverConnectorRequest { tenant, connector });
        Ok(self.handler.connectors.discover_connector(request).await?.streams)
    }

    /// Pins the built-in pack or an inferred one. A pinned pack is never replaced.
    async fn pin(&mut self, part: &Part) -> Result<(), Error> {
        let (tenant, connector) = self.names(part);
        let mut load = pb::LoadPackRequest { pin_tenant: tenant.clone(), ..Default::default() };
        if let Some(name) = part.pack {
            load.name = name.to_owned();
        } else {
            let Assignment { mapped, inferred: tables } = self.assign_tables(part).await?;
            if !mapped.is_empty() && (tables.is_empty() || self.has_tables(part)?) {
                return Ok(());
            }
            let nested = self.request.get_ref().nested.clone();
            let infer = pb::InferPackRequest { tenant, connector, nested, ..Default::default() };
            let inferred = self
                .handler
                .packs
                .infer_named_pack(self.call(infer), None, &tables)
                .boxed()
                .await?;
            self.done.notices.extend(inferred.remarks);
            load.files = inferred.files;
            load.name = self.load(pb::LoadPackRequest { check_only: true, ..load.clone() }).await?;
        }
        if !self.is_pinned(&load.name)? {
            self.load(load).await?;
        } else if part.pack.is_none() {
            return Err(invalid(format!(
                "a pack named {} is already pinned; choose another name",
                load.name
            )));
        }
        Ok(())
    }

    /// Chooses the table of each stream, and reports those that the names do not imply.
    async fn assign_tables(&mut self, part: &Part) -> Result<Assignment, Error> {
        let streams = self.streams(part).await?;
        let connector = self.handler.base.connector(self.tenant, &part.name)?;
        let tables = StreamTables::read(self.handler.base.services(), &connector)?;
        let assignment = tables.assign(streams, &self.request.get_ref().tables)?;
        if self.has_run(part)? {
            return Ok(assignment);
        }
        for pb::Stream { source_name, table, .. } in &assignment.mapped {
            self.done
                .notices
                .push(format!("Stream {source_name} feeds the existing table {table}"));
        }
        let names = StreamNames::of(&connector);
        for (stream, table) in &assignment.inferred {
            let source_name = names.at_source(stream);
            if *table != stream_table_name(source_name) {
                self.done.notices.push(format!("Stream {source_name} gets the new table {table}"));
            }
        }
        Ok(assignment)
    }

    fn is_pinned(&self, pack: &str) -> Result<bool, Error> {
        let key = (self.tenant, pack.to_owned());
        Ok(self.handler.base.services().catalog.view().get::<PackPins>(&key)?.is_some())
    }

    /// The source can be read without these packs, so a conflict with the tenant's own or older
    /// ones is only a notice.
    async fn pin_further_packs(&mut self, names: &[&str]) -> Result<(), Error> {
        for &name in names {
            if self.is_pinned(name)? {
                continue;
            }
            let load = pb::LoadPackRequest {
                name: name.to_owned(),
                pin_tenant: self.tenant.to_string(),
                ..Default::default()
            };
            if let Err(e) = self.load(load).await {
                if e.code == ErrorCode::Unavailable {
                    return Err(e);
                }
                self.notify(
                    e.within(|cause| format!("the figures of {name} are missing: {cause}")),
                );
                break;
            }
        }
        Ok(())
    }

    /// Loads a pack and returns its name.
    async fn load(&mut self, request: pb::LoadPackRequest) -> Result<String, Error> {
        let loaded = self.handler.packs.load_pack(self.call(request)).boxed().await?;
        self.done.notices.extend(loaded.notices);
        let faults: Vec<String> = loaded.faults.into_iter().map(|fault| fault.message).collect();
        loaded
            .pack
            .map(|pack| pack.name)
            .ok_or_else(|| invalid(format!("the pack cannot be pinned: {}", faults.join("; "))))
    }

    async fn start(&mut self, part: &Part) -> Result<(), Error> {
        let record = self.handler.base.connector(self.tenant, &part.name)?;
        if matches!(record.status, ConnectorStatus::Broken { .. }) {
            let (tenant, connector) = self.names(part);
            let clear = pb::ClearBrokenRequest { tenant, connector, ..Default::default() };
            self.handler.connectors.clear_broken(self.call(clear)).boxed().await?;
        }
        let default = if self.has_run(part)? { "" } else { DEFAULT_CRON };
        let cron = self.request.get_ref().cron.clone().unwrap_or_else(|| default.to_owned());
        if !cron.is_empty() {
            let (tenant, connector) = self.names(part);
            let schedule = pb::SetScheduleRequest {
                tenant,
                connector,
                cron,
                jitter_seconds: JITTER_SECONDS,
                ..Default::default()
            };
            self.handler.connectors.set_schedule(self.call(schedule)).boxed().await?;
        }
        let (tenant, connector) = self.names(part);
        let start = self.call(pb::StartRunRequest { tenant, connector, ..Default::default() });
        match self.handler.connectors.start_run(start).boxed().await {
            Ok(started) => self.report_runs(part, started.runs)?,
            Err(e) if e.code == ErrorCode::AlreadyExists => self.notify(e),
            Err(e) if e.code == ErrorCode::NotFound => {
                self.notify(e.within(|cause| format!("{} has no data yet: {cause}", part.name)))
            }
            Err(e) => return Err(e),
        }
        Ok(())
    }

    /// Adds the runs that the caller waits for. A PostgreSQL table that the pack omits, such as one
    /// that the user may not read, gets a notice instead, so that its run does not fail the others.
    fn report_runs(&mut self, part: &Part, runs: Vec<pb::IngestionRun>) -> Result<(), Error> {
        let mapped = mapped_streams(self.handler.base.services(), self.tenant)?;
        let record = self.handler.base.connector(self.tenant, &part.name)?;
        let names = StreamNames::of(&record);
        let is_awaited = |run: &pb::IngestionRun| {
            part.kind != SourceKind::Postgres
                || mapped.contains(&run.entity)
                || mapped.contains(names.at_source(&run.entity))
        };
        let (awaited, omitted): (Vec<_>, Vec<_>) = runs.into_iter().partition(is_awaited);
        self.done.runs.extend(awaited);
        if !omitted.is_empty() {
            let streams = Vec::from_iter(omitted.into_iter().map(|run| run.entity)).join(", ");
            let notice = format!("no table has the rows of {streams}").advise(
                "; once they can be read, pin the pack that `{}` prints, or leave them out of `streams`",
                [Step::InferPack.on(&part.name)],
            );
            self.notify(notice);
        }
        Ok(())
    }
}
