//! The `salesforce` and `hubspot` connector kinds, which differ only in their API clients.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::http::RequestError;
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::{
    Connector, DeclaredColumn, KeyPath, OpenShard, RunPlan, ShardReader, SourceError, SourceHost,
    SourceShard, StreamInfo, StreamPlan, config_error,
};
use lakewright_proto::{Error, ErrorCode, SourcePosition, TenantId};
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::silver::rebuild::samples::shortened;
use serde_json::{Map, Value, json};

use super::Crm;
use super::hubspot::HubSpot;
use super::reader::{CrmReader, ReadOptions};
use super::salesforce::Salesforce;
use crate::common::rotation::Credentials;
use crate::common::{positions, settings};

/// Salesforce.
pub type SalesforceKind = Kind<CrmConfig<Salesforce>>;
/// HubSpot.
pub type HubSpotKind = Kind<CrmConfig<HubSpot>>;

/// The vendor-specific parts of a CRM connector kind.
pub trait Vendor: Crm + Sized {
    /// The kind's name, which is also the prefix of its stream names.
    const NAME: &'static str;
    /// Settings whose values are secrets.
    const SECRETS: &'static [&'static str];
    /// The field that identifies a record.
    const KEY: &'static str;
    /// The objects read by default.
    const OBJECTS: &'static [&'static str];
    /// The vendor's own settings.
    type Config: Send + Sync + 'static;

    /// Parses the vendor's settings. `others` lists the common settings, which were already
    /// removed.
    fn parse(config: Value, others: &[&str]) -> Result<Self::Config, Vec<String>>;
    /// Returns the name and value of the endpoint setting.
    fn endpoint(config: &Self::Config) -> (&'static str, &str);
    /// Creates the API client.
    fn new(
        config: Self::Config,
        network: NetworkPolicy,
        credentials: Credentials,
    ) -> Result<Self, Error>;
}

/// Settings of every CRM.
#[derive(Clone, Debug)]
struct Settings {
    objects: Vec<String>,
    poll: Duration,
    reconcile: Option<Duration>,
    account: Option<String>,
}

const SETTINGS: [&str; 5] = ["objects", "poll_seconds", "reconcile_hours", "account", "key_scope"];

impl Settings {
    fn take(config: &mut Map<String, Value>, objects: &[&str], errors: &mut Vec<String>) -> Self {
        let mut number = |key: &str, or: f64, min: f64, max: f64| {
            let setting = config.remove(key);
            let number = setting.as_ref().map_or(Some(or), Value::as_f64);
            let number = number.filter(|n| (min..=max).contains(n));
            if number.is_none() {
                errors.push(format!("{key}: must be between {min} and {max}"));
            }
            Duration::from_secs_f64(number.unwrap_or(or))
        };
        let poll = number("poll_seconds", 60.0, 0.1, 86_400.0);
        let hours = number("reconcile_hours", 168.0, 0.0, 8_760.0);
        let objects = match config.remove("objects").map(serde_json::from_value::<Vec<String>>) {
            None => objects.iter().map(|object| (*object).to_owned()).collect(),
            Some(Ok(named)) if !named.is_empty() && named.iter().all(|o| is_object(o)) => named,
            Some(_) => {
                errors.push("objects: must be a non-empty list of API object names".to_owned());
                Vec::new()
            }
        };
        let [account, _] = ["account", "key_scope"].map(|key| settings::text(config, key, errors));
        let reconcile = (!hours.is_zero()).then_some(hours * 3_600);
        Self { objects, poll, reconcile, account }
    }
}

/// Returns whether an object name is safe to use in URLs and queries.
fn is_object(name: &str) -> bool {
    let is_part = |b: u8| b.is_ascii_alphanumeric() || b == b'_' || b == b'-';
    !name.is_empty() && name.bytes().all(is_part)
}

/// The settings of a vendor's connector.
pub struct CrmConfig<V: Vendor> {
    common: Settings,
    vendor_settings: V::Config,
}

#[async_trait]
impl<V: Vendor> Configured for CrmConfig<V> {
    const NAME: &'static str = V::NAME;
    const SECRETS: &'static [&'static str] = V::SECRETS;
    const PREFIXES_STREAMS: bool = true;

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        let mut config = config.clone();
        let mut errors = Vec::new();
        let common = match config.as_object_mut() {
            Some(config) => Settings::take(config, V::OBJECTS, &mut errors),
            None => return Err(vec!["the configuration must be an object".to_owned()]),
        };
        match V::parse(config, &SETTINGS) {
            Ok(vendor_settings) if errors.is_empty() => Ok(Self { common, vendor_settings }),
            Ok(_) => Err(errors),
            Err(more) => Err([errors, more].concat()),
        }
    }

    fn access_violations(&self, _: TenantId, reach: &SourceReach) -> Vec<String> {
        let (key, url) = V::endpoint(&self.vendor_settings);
        reach.check_endpoint(key, url).into_iter().collect()
    }

    /// Fetches the account ID, which scopes the record keys.
    async fn complete(config: Value, reach: &SourceReach) -> Result<Value, Error> {
        let Self { common, vendor_settings } =
            Self::read(&config).map_err(|errors| config_error(V::NAME, &errors))?;
        let credentials = Credentials::default();
        let result = V::new(vendor_settings, reach.network(), credentials.clone())?.account().await;
        let account = match (result.map_err(RequestError::source_error), common.account) {
            (Ok(account), Some(configured)) if configured != account => {
                let message = format!(
                    "account: {configured} does not match the credentials, which belong to account \
                     {account}; create a separate connector for that account"
                );
                return Err(Error::new(ErrorCode::InvalidArgument, message));
            }
            (Ok(account), _) => account,
            // Keep the configured account, which existing records may already use.
            (Err(SourceError::Retry { .. } | SourceError::Persistent(_)), Some(configured)) => {
                configured
            }
            (Err(e), _) => {
                let message = format!("cannot look up the account: {e}");
                return Err(Error::new(ErrorCode::Unavailable, message));
            }
        };
        let mut config = config;
        if let Some(object) = config.as_object_mut() {
            object.insert("account".into(), json!(account));
            object.entry("key_scope").or_insert_with(|| json!(account));
            // The login may have replaced a single-use token.
            for field in V::SECRETS {
                if let Ok(Some(rotated)) = credentials.read(field) {
                    object.insert((*field).to_owned(), rotated.into());
                }
            }
        }
        Ok(config)
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        let crm = Arc::new(V::new(
            self.vendor_settings,
            host.reach().network(),
            Credentials::of(&*host),
        )?);
        Ok(Box::new(CrmConnector { name: V::NAME, key: V::KEY, crm, common: self.common }))
    }
}

/// The maximum length of a list of fields, in characters.
const MAX_LISTED_CHARS: usize = 300;

struct CrmConnector {
    name: &'static str,
    key: &'static str,
    crm: Arc<dyn Crm>,
    common: Settings,
}

impl CrmConnector {
    fn stream(&self, object: &str) -> String {
        format!("{}_{}", self.name, object.to_ascii_lowercase())
    }

    /// Describes how old the values of the objects' formula fields can be, if they have any.
    async fn formula_age(&self) -> Result<Option<String>, RequestError> {
        let mut names = Vec::new();
        for object in &self.common.objects {
            let fields = self.crm.formulas(object).await?;
            names.extend(fields.iter().map(|field| format!("{object}.{field}")));
        }
        let age = match self.common.reconcile {
            Some(every) => format!("up to {} hours old; lower", every.as_secs_f64() / 3_600.0),
            None => "of any age; set".to_owned(),
        };
        Ok((!names.is_empty()).then(|| {
            format!(
                "formula fields ({}) change without a modification time, so they can be {age} \
                 reconcile_hours to read them sooner",
                shortened(&names.join(", "), MAX_LISTED_CHARS)
            )
        }))
    }

    fn object(&self, stream: &str) -> Result<&str, SourceError> {
        let mut objects = self.common.objects.iter();
        objects.find(|object| self.stream(object) == stream).map(String::as_str).ok_or_else(|| {
            let available: Vec<String> =
                self.common.objects.iter().map(|o| self.stream(o)).collect();
            SourceError::no_stream(
                stream,
                &available.iter().map(String::as_str).collect::<Vec<_>>(),
            )
        })
    }
}

#[async_trait]
impl Connector for CrmConnector {
    async fn test(&self) -> Result<String, SourceError> {
        let account = self.crm.account().await.map_err(RequestError::source_error)?;
        for object in &self.common.objects {
            let now = lakewright_storage::clock::now_us();
            let newest = super::Cursor { at: now, id: None };
            let result = self.crm.changed(object, &newest, &|_, _| false).await;
            result.map_err(RequestError::source_error)?;
            self.crm.probe(object).await.map_err(RequestError::source_error)?;
        }
        let mut summary =
            vec![format!("account {account} can be read: {}", self.common.objects.join(", "))];
        summary.extend(self.formula_age().await.map_err(RequestError::source_error)?);
        Ok(summary.join("; "))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let info = |object: &String| StreamInfo {
            name: self.stream(object),
            description: format!("{object}: initial snapshot, then incremental changes"),
            estimate: None,
        };
        Ok(self.common.objects.iter().map(info).collect())
    }

    async fn columns(&self, stream: &str) -> Result<Vec<DeclaredColumn>, SourceError> {
        self.crm.columns(self.object(stream)?).await.map_err(RequestError::source_error)
    }

    async fn key(&self, _: &str) -> Result<Vec<KeyPath>, SourceError> {
        Ok(vec![vec![self.key.to_owned()]])
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.object(stream)?;
        if scope == RunScope::Backfill {
            return Err(SourceError::no_backfill(self.name));
        }
        Ok(vec![SourceShard::only()])
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let reading = ReadOptions {
            object: self.object(&open.stream)?.to_owned(),
            poll: self.common.poll,
            reconcile: self.common.reconcile,
            scope: open.scope,
            scan: open.scan,
        };
        let position = positions::decode(open.position.as_ref())?;
        Ok(Box::new(CrmReader::new(Arc::clone(&self.crm), reading, position)))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let plan = |(stream, position): &(String, Option<SourcePosition>)| {
            self.object(stream)?;
            let what = if position.is_some() { "changed records" } else { "all records" };
            let stream = stream.clone();
            let detail = what.to_owned();
            Ok(StreamPlan { stream, detail, ..StreamPlan::default() })
        };
        let streams = streams.iter().map(plan).collect::<Result<_, SourceError>>()?;
        Ok(RunPlan { streams, total: None })
    }

    fn streams_share_fate(&self) -> bool {
        false
    }
}
