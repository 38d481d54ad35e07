//! The connector kind `partner_central`.

use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use lakewright_catalog::records::{BACKFILL_SHARD, QuotaClass, RunScope};
use lakewright_connector::access::SourceReach;
use lakewright_connector::{
    Connector, ConnectorKind, OpenShard, RunPlan, ShardReader, SourceError, SourceHost,
    SourceShard, StreamInfo,
};
use lakewright_proto::{Error, ErrorCode, SourceKind, SourcePosition, TenantId};
use serde_json::{Value, json};

use super::api::pace::quota_name;
use super::api::retry::ApiClient;
use super::api::{Call, pages, permissions};
use super::config::Config;
use super::position::Position;
use super::read::changes::ChangesReader;
use super::read::lists::ListReader;
use super::source::{Source, to_source_error};
use super::streams::Stream;
use crate::common::aws;

/// Builds `partner_central` connectors.
pub struct PartnerCentralKind;

#[async_trait]
impl ConnectorKind for PartnerCentralKind {
    fn name(&self) -> &'static str {
        SourceKind::PartnerCentral.name()
    }

    fn check(&self, config: &Value) -> Vec<String> {
        Config::parse(config).err().unwrap_or_default()
    }

    fn check_access(&self, config: &Value, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        Config::parse(config).map_or_else(|errors| errors, |c| c.check_access(tenant, reach))
    }

    fn secret_keys(&self) -> &'static [&'static str] {
        aws::SECRETS
    }

    /// Fetches the account ID from STS. It scopes keys and quotas, so a wrong ID could consume
    /// another tenant's quota.
    async fn complete(&self, config: Value, reach: &SourceReach) -> Result<Value, Error> {
        let invalid = |text: String| Error::new(ErrorCode::InvalidArgument, text);
        let parsed = Config::parse(&config).map_err(|errors| invalid(errors.join("; ")))?;
        let sdk = parsed.access.sdk_config(reach.network()).await;
        let account =
            match (parsed.access.account_id(&sdk, reach.network()).await, parsed.account_id) {
                (Ok(account), Some(configured)) if configured != account => {
                    return Err(invalid(aws::account_mismatch(&configured, &account)));
                }
                (Ok(account), _) => account,
                // The account is verified again before any read.
                (Err(_), Some(configured)) => configured,
                (Err(e), None) => {
                    let message = format!("cannot complete the connector configuration: {e}");
                    return Err(Error::new(ErrorCode::Unavailable, message));
                }
            };
        let mut config = config;
        if let Some(object) = config.as_object_mut() {
            object.insert("account_id".into(), json!(account));
            object.entry("key_scope").or_insert_with(|| json!(account));
        }
        Ok(config)
    }

    fn build(
        &self,
        config: &Value,
        host: Arc<dyn SourceHost>,
    ) -> Result<Box<dyn Connector>, Error> {
        let invalid = |text: String| {
            Error::new(ErrorCode::InvalidArgument, format!("partner_central: {text}"))
        };
        let parsed = Config::parse(config).map_err(|errors| invalid(errors.join("; ")))?;
        let account =
            parsed.account_id.clone().ok_or_else(|| invalid("account_id is missing".into()))?;
        let outer_scope =
            config.get("key_scope").and_then(Value::as_str).unwrap_or(&account).to_owned();
        let scope = parsed.scope(Some(&outer_scope));
        let config = Arc::new(parsed);
        let caller = Arc::new(ApiClient::new(Arc::clone(&config), &account, Arc::clone(&host)));
        Ok(Box::new(PartnerCentral {
            source: Arc::new(Source {
                config,
                caller,
                host,
                account,
                scope,
                outer_scope,
                events: OnceLock::new(),
            }),
        }))
    }
}

struct PartnerCentral {
    source: Arc<Source>,
}

impl PartnerCentral {
    fn stream(&self, name: &str) -> Result<Stream, SourceError> {
        let streams = &self.source.config.streams;
        Stream::named(name).filter(|s| streams.contains(s)).ok_or_else(|| {
            let available: Vec<_> = streams.iter().map(|s| s.name()).collect();
            SourceError::no_stream(name, &available)
        })
    }
}

#[async_trait]
impl Connector for PartnerCentral {
    async fn test(&self) -> Result<String, SourceError> {
        let source = &self.source;
        let call = Call::ListOpportunities { after: None, token: None };
        let response =
            source.caller.call(&call, QuotaClass::Live, 1).await.map_err(to_source_error)?;
        let page = pages::parse(Stream::Opportunity, &response.body).map_err(SourceError::fatal)?;
        Box::pin(permissions::check(&source.caller, &source.config.streams, &page)).await?;
        let some = if page.token.is_some() { "at least " } else { "" };
        let (tenant_calls, all) = source.host.quota_used(&quota_name(&source.account))?;
        Ok(format!(
            "account {} can be read in catalog {}: {some}{} opportunities; the quota is {} \
             calls per 24 hours, with {tenant_calls} used by this tenant and {} remaining",
            source.account,
            source.config.catalog,
            page.items.len(),
            source.config.reads_per_day,
            u64::from(source.config.reads_per_day).saturating_sub(all),
        ))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        Ok(self.source.config.streams.iter().map(|s| s.info()).collect())
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.stream(stream)?;
        let key = if scope == RunScope::Backfill { BACKFILL_SHARD } else { "0" };
        Ok(vec![SourceShard { key: key.to_owned(), parents: Vec::new() }])
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let stream = self.stream(&open.stream)?;
        let mut position = Position::decode(open.position.as_ref())?;
        if open.scope == RunScope::Backfill && position.scan != open.scan {
            position = Position { scan: open.scan, ..Position::default() };
        }
        let source = Arc::clone(&self.source);
        Ok(if stream.needs_full_listing() {
            Box::new(ListReader::new(source, stream, open.scope, open.scan, position))
        } else {
            Box::new(ChangesReader::new(source, stream, open.scope, open.scan, position))
        })
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        scope: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let requested = streams
            .iter()
            .map(|(name, position)| Ok((self.stream(name)?, Position::decode(position.as_ref())?)));
        super::plan::plan(&self.source, &requested.collect::<Result<Vec<_>, _>>()?, scope).await
    }

    fn streams_share_fate(&self) -> bool {
        false
    }
}
