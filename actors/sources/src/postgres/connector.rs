//! The connector kind `postgres`, and its settings.

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::aws::identity::Identity;
use lakewright_connector::aws::{self, Access};
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::postgres::{self, Verify};
use lakewright_connector::{
    Connector, DeclaredColumn, KeyPath, OpenShard, RunPlan, ShardReader, SourceError, SourceHost,
    SourceShard, StreamInfo, StreamPlan,
};
use lakewright_proto::{Error, SourceKind, SourcePosition, TenantId};
use serde::Deserialize;
use serde_json::Value;
use tokio::sync::Mutex;

use super::position::Position;
use super::publication::Publication;
use super::reader::TableReader;
use super::server::Server;
use super::session::Session;
use super::table::Table;
use crate::common::positions;

/// How many tables a test names if none can be read, which usually has a single cause.
const REPORTED_REFUSALS: usize = 3;

/// Builds `postgres` connectors.
pub type PostgresKind = Kind<Config>;

/// A validated configuration.
pub struct Config {
    server: tokio_postgres::Config,
    verify: Verify,
    /// The identity for IAM authentication to RDS.
    iam: Option<Access>,
    publication: String,
    /// The streams to offer, or `None` for all.
    streams: Option<Vec<String>>,
    /// The polling interval for an idle table in a streaming run.
    poll: Duration,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Raw {
    #[serde(default)]
    url: String,
    password: Option<String>,
    sslrootcert: Option<String>,
    publication: Option<String>,
    streams: Option<Vec<String>>,
    poll_seconds: Option<f64>,
    #[expect(dead_code, reason = "the pipeline reads it")]
    key_scope: Option<String>,
}

impl Configured for Config {
    const NAME: &'static str = SourceKind::Postgres.name();
    const SECRETS: &'static [&'static str] =
        &["password", "secret_access_key", "session_token", "external_id"];

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        let mut config = config.clone();
        let mut errors = Vec::new();
        let uses_iam = aws::SETTINGS.iter().any(|key| !config[*key].is_null());
        let iam = config.as_object_mut().and_then(|settings| {
            settings
                .retain(|key, value| !(value.is_null() && aws::SETTINGS.contains(&key.as_str())));
            uses_iam.then(|| Access::take_regional(settings, &mut errors))
        });
        let raw: Raw = aws::rest(config)?;
        let parsed = postgres::parse_url(&raw.url, raw.sslrootcert.as_deref());
        let (mut server, verify) = parsed.map_err(|fault| vec![fault])?;
        let poll = raw.poll_seconds.unwrap_or(1.0);
        let publication = raw.publication.unwrap_or_else(|| "lakewright".to_owned());
        let checks = [
            (
                uses_iam && raw.password.is_some(),
                "password: AWS settings select IAM authentication; remove them or the password",
            ),
            (
                server.get_password().is_some(),
                "url: must not contain a password, because other users can see it; set \
                 `password` instead",
            ),
            (!(0.1..=3_600.0).contains(&poll), "poll_seconds: must be between 0.1 and 3600"),
        ];
        errors.extend(checks.iter().filter(|f| f.0).map(|f| f.1.to_owned()));
        if !errors.is_empty() {
            return Err(errors);
        }
        if let Some(password) = raw.password {
            server.password(password);
        }
        Ok(Self {
            server,
            verify,
            iam,
            publication,
            streams: raw.streams,
            poll: Duration::from_secs_f64(poll),
        })
    }

    fn access_violations(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        self.iam.iter().flat_map(|access| access.check_access(tenant, reach, false)).collect()
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        let reach = host.reach().network();
        let iam = self.iam.clone().map(|access| Identity::new(access, reach));
        let config = self.server.clone();
        let verify = self.verify.clone();
        Ok(Box::new(Database {
            server: Arc::new(Server { config, verify, iam }),
            config: self,
            host,
            session: Mutex::default(),
            avoids_copy: Arc::default(),
        }))
    }
}

struct Database {
    config: Config,
    server: Arc<Server>,
    host: Arc<dyn SourceHost>,
    /// The readers' connection, which closes with the last of them.
    session: Mutex<Weak<Session>>,
    /// Outlives the session, because a rejected `COPY` may close the connection.
    avoids_copy: Arc<AtomicBool>,
}

impl Database {
    async fn session(&self) -> Result<Arc<Session>, SourceError> {
        let mut shared = self.session.lock().await;
        if let Some(session) = shared.upgrade().filter(|session| !session.client.is_closed()) {
            return Ok(session);
        }
        let host = Arc::clone(&self.host);
        let publication = self.config.publication.clone();
        let server = Arc::clone(&self.server);
        let avoids_copy = Arc::clone(&self.avoids_copy);
        let session = Arc::new(Session::open(server, host, publication, avoids_copy).await?);
        *shared = Arc::downgrade(&session);
        Ok(session)
    }

    /// Returns the tables that the configuration selects.
    fn selected<'a>(&self, publication: &'a Publication) -> Vec<&'a Table> {
        let streams = self.config.streams.as_ref();
        publication
            .offered()
            .filter(|table| streams.is_none_or(|s| s.contains(&table.stream)))
            .collect()
    }

    /// Returns the position at which a reader starts. After a reset, the versions continue, because
    /// the rows in Silver can have commit times that are ahead of the server's clock.
    fn first_position(&self, open: &OpenShard) -> Result<Position, SourceError> {
        let mut position: Position = positions::decode(open.position.as_ref())?;
        if open.position.is_none() && !open.is_sample() {
            let former = self.host.former_position(&open.stream, &open.shard.key)?;
            // A reset is also the remedy for an unreadable position.
            let former: Position = positions::decode(former.as_ref()).unwrap_or_default();
            position.place.version = former.place.version;
        }
        Ok(position)
    }

    async fn publication(&self) -> Result<Publication, SourceError> {
        self.session().await?.describe().await
    }
}

#[async_trait]
impl Connector for Database {
    async fn test(&self) -> Result<String, SourceError> {
        let session = self.session().await?;
        session.slots().check().await?;
        let publication = session.describe().await?;
        for stream in self.config.streams.iter().flatten() {
            publication.find(stream)?;
        }
        let tables = self.selected(&publication);
        let name = &self.config.publication;
        let count = publication.offered().count();
        let mut summary = vec![format!(
            "publication {name} has {count} tables, which share one replication slot"
        )];
        let mut refusals = Vec::new();
        for table in &tables {
            let probed = match table.check() {
                Ok(()) => table.probe(&session.client).await,
                refused => refused,
            };
            match probed {
                Ok(()) => summary.extend(table.omission()),
                Err(SourceError::Fatal(why)) => {
                    refusals.push(format!("stream {} cannot be read: {why}", table.stream));
                }
                Err(SourceError::Retry { after: Some(_), .. }) => {
                    summary.push(format!("table {} is locked, and was not tested", table.sql()));
                }
                Err(failure) => return Err(failure),
            }
        }
        // One table does not fail the others.
        if !tables.is_empty() && refusals.len() == tables.len() {
            refusals.truncate(REPORTED_REFUSALS);
            return Err(SourceError::fatal(refusals.join("; ")));
        }
        summary.extend(refusals);
        Ok(summary.join("; "))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let info = |table: &Table| StreamInfo {
            name: table.stream.clone(),
            description: match table.check() {
                Ok(()) => {
                    let omission = table.omission().map(|o| format!("; {o}")).unwrap_or_default();
                    let key = match table.is_keyless() {
                        true => "without a key".to_owned(),
                        false => format!("keyed by {}", table.key.join(", ")),
                    };
                    format!("table {}, {key}{omission}", table.sql())
                }
                Err(why) => why.to_string(),
            },
            estimate: table.rows.map(|rows| (rows, table.bytes)),
        };
        let publication = self.publication().await?;
        Ok(self.selected(&publication).into_iter().map(info).collect())
    }

    async fn columns(&self, stream: &str) -> Result<Vec<DeclaredColumn>, SourceError> {
        let table = self.publication().await?.definition(stream)?;
        Ok(table.columns.iter().map(|column| column.declared()).collect())
    }

    async fn key(&self, stream: &str) -> Result<Vec<KeyPath>, SourceError> {
        let table = self.publication().await?.definition(stream)?;
        Ok(table.key.iter().map(|column| vec![column.clone()]).collect())
    }

    async fn shards(&self, _: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        match scope {
            RunScope::Backfill => Err(SourceError::no_backfill("PostgreSQL")),
            _ => Ok(vec![SourceShard::only()]),
        }
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let poll = self.config.poll;
        let limit = self.host.reach().record_bytes;
        let position = self.first_position(&open)?;
        Ok(Box::new(TableReader::new(self.session().await?, &open, position, poll, limit)))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        scope: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let publication = self.publication().await?;
        let plan = |(stream, position): &(String, Option<SourcePosition>)| {
            let table = publication.find(stream)?;
            if let Err(SourceError::Fatal(detail)) = table.check() {
                let detail = detail.text;
                return Ok(StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() });
            }
            let (records, detail) = match position {
                Some(_) if scope != RunScope::Full => (None, "the changes since the last run"),
                _ => {
                    (table.rows, "a snapshot of the table; the row count is PostgreSQL's estimate")
                }
            };
            let stream = stream.clone();
            let detail = detail.to_owned();
            Ok(StreamPlan { stream, records, detail, ..StreamPlan::default() })
        };
        let streams = streams.iter().map(plan).collect::<Result<_, SourceError>>()?;
        Ok(RunPlan { streams, total: None })
    }

    async fn release(&self) -> Result<(), SourceError> {
        let session = self.session().await?;
        session.slots().drop_all().await
    }

    async fn check_key(&self, stream: &str) -> Result<(), SourceError> {
        let table = self.publication().await?.table(stream)?;
        match table.is_keyless() {
            true => Ok(()),
            false => table.check_key(&self.session().await?.connect().await?, None).await,
        }
    }

    fn can_recopy(&self) -> bool {
        true
    }

    fn keys_every_record(&self) -> bool {
        true
    }

    fn streams_share_fate(&self) -> bool {
        false
    }
}
