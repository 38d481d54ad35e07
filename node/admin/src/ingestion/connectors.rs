//! Connector RPCs.

use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::runs::source::{advise_credentials, build_source};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Requester, Resource};
use lakewright_catalog::keyspace::{Connectors, SourceShards};
use lakewright_catalog::records::{Connector, ConnectorStatus, SealedSecret};
use lakewright_connector::ConnectorKind;
use lakewright_connector::aws::secrets::{references, resolve_all, with_values};
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{ConnectorId, Error, ErrorCode, SourceKind, Step, TenantId, upload};
use lakewright_server::auth::{Action, authorize};
use serde_json::Value;
use tonic::Request;

use super::connector_draft::Draft;
use super::connector_secrets::parse_config;
use super::credentials::Credentials;
use super::stream_tables::StreamTables;
use super::{ConnectorHandler, connector_state};
use crate::access::{Caller, not_found};
use crate::convert;
use crate::pages::page;
use crate::run_index::RunFilter;
use crate::succession::deleted_at;

/// Maximum runs returned with each listed connector.
const MAX_RECENT_RUNS: u32 = 20;

pub(crate) fn check_name(name: &str) -> Result<(), Error> {
    // `load` names a connector after its table, which may have non-Latin letters.
    if !lakewright_storage::paths::is_identifier(name) {
        validate_slug("connector name", name)?;
    }
    Ok(())
}

impl ConnectorHandler {
    pub(crate) fn kind(&self, name: &str) -> Result<&Arc<dyn ConnectorKind>, Error> {
        let kinds = &self.base.services().kinds;
        kinds.iter().find(|k| k.name() == name).ok_or_else(|| {
            let available: Vec<_> = kinds.iter().map(|k| k.name()).collect();
            Error::new(
                ErrorCode::InvalidArgument,
                format!(
                    "unknown connector kind {name:?}; available kinds: {}",
                    available.join(", ")
                ),
            )
        })
    }

    pub(crate) fn connector_message(
        &self,
        connector: &Connector,
        with_shards: bool,
    ) -> Result<pb::Connector, Error> {
        let view = self.base.services().catalog.view();
        let mut shards = Vec::new();
        if with_shards {
            for ((.., stream, _), _) in view
                .scan::<SourceShards>(&(connector.tenant_id, connector.id))
                .map_err(Error::from)?
            {
                for shard in
                    view.shards(connector.tenant_id, connector.id, &stream).map_err(Error::from)?
                {
                    if !shards.iter().any(|s: &lakewright_catalog::records::Shard| s.id == shard.id)
                    {
                        shards.push(shard);
                    }
                }
            }
        }
        drop(view);
        let mut message =
            convert::connector(connector, self.kind(&connector.kind)?.secret_keys(), shards);
        message.credentials = Credentials { handler: self, connector }.describe()?;
        connector_state::describe(self.base.services(), connector, &mut message)?;
        Ok(message)
    }

    /// Validates and completes a configuration, then extracts and encrypts its secrets.
    pub(crate) async fn prepare_config(
        &self,
        kind: &Arc<dyn ConnectorKind>,
        tenant: TenantId,
        id: ConnectorId,
        version: u64,
        mut config: Value,
        contacts_source: bool,
    ) -> Result<(String, Vec<(String, SealedSecret)>), Error> {
        let invalid = |m: String| Error::new(ErrorCode::InvalidArgument, m);
        let reach = self.base.services().reach_of(tenant)?;
        let mut references = references(&config, kind.secret_keys());
        let values = resolve_all(&references, tenant, &reach, Duration::ZERO).await?;
        config = with_values(config, &values);
        let faults = kind.check(&config);
        if !faults.is_empty() {
            return Err(invalid(format!(
                "invalid configuration for a {} connector:\n- {}",
                kind.name(),
                faults.join("\n- ")
            )));
        }
        let refused = kind.check_access(&config, tenant, &reach);
        if !refused.is_empty() {
            return Err(Error::new(
                ErrorCode::PermissionDenied,
                format!(
                    "this node does not permit the connector configuration:\n- {}",
                    refused.join("\n- ")
                ),
            ));
        }
        if contacts_source {
            config = kind.complete(config, &reach).await?;
        }
        // The references are stored, unless the login has replaced a single-use token.
        references.retain(|key, _| config[*key].as_str() == values.get(key).map(String::as_str));
        config = with_values(config, &references);
        let mut secrets = Vec::new();
        if let Some(object) = config.as_object_mut() {
            for field in kind.secret_keys() {
                let secret = match object.remove(*field) {
                    None | Some(Value::Null) => None,
                    Some(Value::String(secret)) => Some(secret),
                    Some(other) => Some(other.to_string()),
                };
                if let Some(secret) = secret {
                    let version = u32::try_from(version).unwrap_or(u32::MAX);
                    secrets.push((
                        (*field).to_owned(),
                        self.base.seal(tenant, id, field, version, &secret)?,
                    ));
                }
            }
        }
        Ok((config.to_string(), secrets))
    }

    /// Makes a folder identify rows by position if the loads into its table do. The key in such a
    /// table's pack is a placeholder, on which unrelated records would merge.
    pub(crate) fn default_row_keys(
        &self,
        tenant: TenantId,
        kind: &str,
        config: &mut Value,
    ) -> Result<(), Error> {
        let is_folder = kind == "files"
            && config["url"].as_str().is_some_and(|url| upload::name_in_url(url).is_none());
        if !is_folder || config.get("row_keys").is_some() || config["mode"] == "snapshot" {
            return Ok(());
        }
        // A folder shares a table with loads only if it names their stream.
        let Some(stream) = config["stream"].as_str().map(str::to_owned) else { return Ok(()) };
        let view = self.base.services().catalog.view();
        for feed in view.feeds(tenant, &stream)? {
            if !feed.is_loaded() && parse_config(&feed.connector.config_json)?["row_keys"] != true {
                return Ok(());
            }
        }
        let tables = view.tables(tenant)?;
        drop(view);
        for table in
            tables.iter().filter(|table| table.buckets > 0 && table.streams.contains(&stream))
        {
            let Some(hash) = &table.pack else { continue };
            let pack = self.base.services().packs.pack(&self.base.services().catalog, hash)?;
            if pack.entities_for(&stream).any(|entity| entity.decisions().is_positional) {
                config["row_keys"] = Value::Bool(true);
            }
        }
        Ok(())
    }

    pub(crate) async fn create_connector(
        &self,
        request: Request<pb::CreateConnectorRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        // A retry must succeed even if the source is now unavailable.
        if let Some(created) = self.base.services().catalog.previous_result(&by)? {
            return self.connector_message(
                &self.base.past_connector(caller.tenant.id, &created.id)?,
                false,
            );
        }
        check_name(&r.name)?;
        let kind = convert::source_kind(r.kind()).map_or("unspecified", SourceKind::name);
        let config = parse_config(&r.config_json)?;
        let draft = Draft::create(self, caller.tenant.id, &r.name, kind, config).await?;
        let id = draft.save(&by).await?;
        self.connector_message(&self.base.past_connector(caller.tenant.id, &id)?, false)
    }

    pub(crate) async fn update_connector(
        &self,
        request: Request<pb::UpdateConnectorRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let connector = self.base.connector(caller.tenant.id, &r.connector)?;
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        if self.base.services().catalog.previous_result(&by)?.is_some() {
            return self.connector_message(&connector, false);
        }
        let by = by.expecting(Resource::Connector(connector.tenant_id, connector.id).at(&r.etag));
        if r.if_version != 0 && r.if_version != connector.version {
            let message = format!(
                "connector {:?} is at version {}, not {}; fetch its current configuration",
                connector.name, connector.version, r.if_version
            );
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let config = parse_config(&r.config_json)?;
        let id = Draft::change(self, connector, config, r.drop_secrets).await?.save(&by).await?;
        self.connector_message(&self.base.connector(caller.tenant.id, &id)?, false)
    }

    pub(crate) async fn change_credentials(
        &self,
        request: Request<pb::ChangeCredentialsRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let connector = self.base.connector(caller.tenant.id, &r.connector)?;
        let by = Requester::from(caller.principal.email.as_str())
            .expecting(Resource::Connector(connector.tenant_id, connector.id).at(&r.etag));
        // The test can spend a single-use token, so an outdated request must not get that far.
        self.base.services().catalog.condition(by.id(), by.expected.as_ref())?;
        Box::pin(Credentials { handler: self, connector: &connector }.change(&by, &r.values))
            .await?;
        connector_state::note_test(self.base.services(), &connector, true).await;
        let id = connector.id.to_string();
        if matches!(connector.status, ConnectorStatus::Broken { .. }) {
            return self.set_connector_status(&caller, &id, "", ConnectorStatus::Active).await;
        }
        self.connector_message(&self.base.connector(caller.tenant.id, &id)?, false)
    }

    pub(crate) async fn list_connectors(
        &self,
        request: Request<pb::ListConnectorsRequest>,
    ) -> Result<pb::ListConnectorsResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReadConnectors)?;
        let r = request.into_inner();
        let all = self
            .base
            .services()
            .catalog
            .view()
            .scan::<Connectors>(&caller.tenant.id)
            .map_err(Error::from)?;
        let all: Vec<Connector> =
            all.into_iter().map(|(_, c)| c).filter(|c| deleted_at(c).is_none()).collect();
        let (rows, next_page_token) = page(all, r.page_size, &r.page_token, |c| c.name.clone())?;
        let mut connectors: Vec<pb::Connector> =
            rows.iter().map(|c| self.connector_message(c, false)).collect::<Result<_, _>>()?;
        if r.recent_runs > 0 {
            authorize(&caller.principal, Action::ReadRuns, caller.tenant.id)?;
            let limit = r.recent_runs.min(MAX_RECENT_RUNS) as usize;
            let filters: Vec<RunFilter> = rows
                .iter()
                .map(|c| RunFilter { connector: Some(c.id), limit, ..RunFilter::default() })
                .collect();
            let run_lists = self
                .run_indexes
                .find(&self.base.services().catalog, caller.tenant.id, filters)
                .await?;
            for (connector, runs) in connectors.iter_mut().zip(run_lists) {
                connector.recent_runs = runs.iter().map(|run| self.run_message(run)).collect();
            }
        }
        Ok(pb::ListConnectorsResponse { connectors, next_page_token })
    }

    pub(crate) async fn get_connector(
        &self,
        request: Request<pb::GetConnectorRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReadConnectors)?;
        let name = &request.get_ref().connector;
        let is_id = name.parse::<ConnectorId>().is_ok();
        let record = if is_id {
            self.base.past_connector(caller.tenant.id, name)
        } else {
            self.base.connector(caller.tenant.id, name)
        };
        self.connector_message(&record?, true)
    }

    pub(crate) async fn test_connector(
        &self,
        request: Request<pb::TestConnectorRequest>,
    ) -> Result<pb::TestConnectorResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let record = self.base.connector(caller.tenant.id, &request.get_ref().connector)?;
        let source = build_source(self.base.services(), &record)?;
        let outcome = source.test().await;
        connector_state::note_test(self.base.services(), &record, outcome.is_ok()).await;
        let ok = outcome.is_ok();
        let mut advice = Vec::new();
        let message = outcome.unwrap_or_else(|e| {
            let cause = advise_credentials(self.base.services(), &record, e.into());
            lakewright_api::advice::text(cause, &mut advice)
        });
        Ok(pb::TestConnectorResponse { ok, message, advice })
    }

    pub(crate) async fn discover_connector(
        &self,
        request: Request<pb::DiscoverConnectorRequest>,
    ) -> Result<pb::DiscoverConnectorResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let record = self.base.connector(caller.tenant.id, &request.get_ref().connector)?;
        let source = build_source(self.base.services(), &record)?;
        let streams = source
            .discover()
            .await
            .map_err(|e| Error::new(ErrorCode::Unavailable, Error::from(e)))?;
        let streams = StreamTables::read(self.base.services(), &record)?.describe(streams)?;
        Ok(pb::DiscoverConnectorResponse { streams })
    }

    /// Sets a connector's status, ending its active runs if the status stops it.
    pub(crate) async fn set_connector_status(
        &self,
        caller: &Caller,
        name: &str,
        request_id: &str,
        status: ConnectorStatus,
    ) -> Result<pb::Connector, Error> {
        let record = self.base.connector(caller.tenant.id, name)?;
        let command =
            Command::SetConnectorStatus { tenant: record.tenant_id, connector: record.id, status };
        self.base.propose(&caller.principal, request_id, command).await?;
        self.connector_message(&self.base.connector(caller.tenant.id, name)?, true)
    }

    pub(crate) async fn reset_connector(
        &self,
        request: Request<pb::ResetConnectorRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let record = self.base.connector(caller.tenant.id, &r.connector)?;
        let mut streams: Vec<String> = {
            let view = self.base.services().catalog.view();
            let shards =
                view.scan::<SourceShards>(&(record.tenant_id, record.id)).map_err(Error::from)?;
            shards.into_iter().map(|((.., stream, _), _)| stream).collect()
        };
        streams.dedup();
        streams.retain(|s| r.stream.is_empty() || *s == r.stream);
        if streams.is_empty() && !r.stream.is_empty() {
            return Err(not_found(format_args!(
                "stream {:?} of connector {:?}",
                r.stream, record.name
            )));
        }
        for stream in streams {
            let request_id = by.step(&stream).request_id();
            let command =
                Command::ResetStream { tenant: record.tenant_id, connector: record.id, stream };
            self.base.propose(&caller.principal, &request_id, command).await?;
        }
        self.connector_message(&record, true)
    }
}

impl ConnectorHandler {
    pub(crate) async fn pause_connector(
        &self,
        request: Request<pb::PauseConnectorRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        self.set_connector_status(&caller, &r.connector, &r.request_id, ConnectorStatus::Paused)
            .await
    }

    pub(crate) async fn resume_connector(
        &self,
        request: Request<pb::ResumeConnectorRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        let record = self.base.connector(caller.tenant.id, &r.connector)?;
        if matches!(record.status, ConnectorStatus::Broken { .. }) {
            let message = format!("connector {:?} is broken, not paused", record.name);
            return Err(Error::new(ErrorCode::Conflict, message)
                .advise("; fix the cause, then run `{}`", [Step::ClearBroken.on(&record.name)]));
        }
        self.set_connector_status(&caller, &r.connector, &r.request_id, ConnectorStatus::Active)
            .await
    }

    pub(crate) async fn clear_broken(
        &self,
        request: Request<pb::ClearBrokenRequest>,
    ) -> Result<pb::Connector, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        let record = self.base.connector(caller.tenant.id, &r.connector)?;
        if !matches!(record.status, ConnectorStatus::Broken { .. }) {
            return Err(Error::new(
                ErrorCode::Conflict,
                format!("connector {:?} is not broken", record.name),
            ));
        }
        self.set_connector_status(&caller, &r.connector, &r.request_id, ConnectorStatus::Active)
            .await
    }
}
