//! The start of a connection: TLS negotiation, authentication and startup options.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;

use lakewright_flight::session::auth::Account;
use lakewright_flight::{Options, SqlService, SqlSession};
use lakewright_proto::{Error, invalid};
use lakewright_query::Backend;
use lakewright_query::activity::Client;
use parking_lot::Mutex;
use pgwire::messages::startup::{
    Authentication, GssEncRequest, NegotiateProtocolVersion, SslRequest,
};
use pgwire::messages::{PgWireFrontendMessage as Frontend, ProtocolVersion};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use crate::connection::settings::UserControl;
use crate::error::{Result, SqlError, SqlState};
use crate::registry::{Limits, Registration, Registry};
use crate::scram;
use crate::transport::{Reader, Tls, Writer, split};

/// The user name that matches the owner of any token.
const ANY_USER: &str = "token";
/// The database name that matches any tenant.
const ANY_DATABASE: &str = "postgres";
/// The first byte from a client with `sslnegotiation=direct`.
const TLS_HANDSHAKE: u8 = 0x16;
const EXTENSION_PREFIX: &str = "_pq_.";

/// The state that all connections share.
pub(crate) struct Listener {
    pub(crate) sql: SqlService,
    pub(crate) tls: Option<Box<dyn Tls>>,
    pub(crate) limits: Limits,
    pub(crate) registry: Registry,
    /// In microseconds since 1970.
    pub(crate) started_at: i64,
}

/// How a client is connected.
pub(crate) struct Channel {
    server: SocketAddr,
    client: SocketAddr,
    is_encrypted: bool,
    /// The certificate's hash for channel binding.
    end_point: Option<Vec<u8>>,
}

impl Listener {
    /// Handles encryption requests.
    pub(crate) async fn negotiate(&self, mut tcp: TcpStream) -> Result<(Reader, Writer, Channel)> {
        let server = tcp.local_addr()?;
        let client = tcp.peer_addr()?;
        let plain = Channel { server, client, is_encrypted: false, end_point: None };
        let mut head = [0; 8];
        tcp.peek(&mut head).await?;
        let direct = self.tls.as_ref().filter(|_| head[0] == TLS_HANDSHAKE);
        let tls = loop {
            if let Some(tls) = direct {
                break tls;
            }
            // Reading no further keeps unencrypted bytes out of an encrypted session.
            tcp.read_exact(&mut head).await?;
            let wants_tls = SslRequest::is_ssl_request_packet(&head);
            if let Some(tls) = self.tls.as_ref().filter(|_| wants_tls) {
                tcp.write_all(b"S").await?;
                break tls;
            }
            if !wants_tls && !GssEncRequest::is_gss_enc_request_packet(&head) {
                let (reader, writer) = split(Box::new(tcp), &head, self.limits.query_timeout);
                return Ok((reader, writer, plain));
            }
            tcp.write_all(b"N").await?;
        };
        let (socket, end_point) = tls.upgrade(tcp).await?;
        let (reader, writer) = split(socket, &[], self.limits.query_timeout);
        Ok((reader, writer, Channel { is_encrypted: true, end_point, ..plain }))
    }

    /// Returns the parameters of the startup message, or `None` after a cancel request.
    pub(crate) async fn read_startup(
        &self,
        reader: &mut Reader,
        writer: &mut Writer,
        channel: &Channel,
    ) -> Result<Option<BTreeMap<String, String>>> {
        let startup = match reader.next().await?.message {
            Frontend::Startup(startup) => startup,
            // Most drivers send this without TLS.
            Frontend::CancelRequest(request) => {
                if let Some(secret) = request.secret_key.as_i32() {
                    self.sql.cancel_backend(request.pid, secret).await;
                }
                return Ok(None);
            }
            _ => return Err(SqlState::PROTOCOL_VIOLATION.fatal("expected a startup message")),
        };
        if self.tls.is_some() && !channel.is_encrypted {
            return Err(SqlState::INVALID_AUTHORIZATION
                .fatal("this server requires TLS; connect with sslmode=verify-full"));
        }
        let (extensions, parameters): (BTreeMap<_, _>, BTreeMap<_, _>) = startup
            .parameters
            .into_iter()
            .partition(|(name, _)| name.starts_with(EXTENSION_PREFIX));
        if startup.protocol_number_minor > 0 || !extensions.is_empty() {
            let version = ProtocolVersion::PROTOCOL3_0.into();
            writer
                .send(&NegotiateProtocolVersion::new(version, extensions.into_keys().collect()))?;
        }
        Ok(Some(parameters))
    }

    /// Authenticates the client.
    pub(crate) async fn login(
        &self,
        reader: &mut Reader,
        writer: &mut Writer,
        channel: &Channel,
        mut parameters: BTreeMap<String, String>,
    ) -> Result<(SqlSession, Registration)> {
        let user = parameters.remove("user").unwrap_or_default();
        let database = parameters.remove("database").unwrap_or_default();
        let mut session = self.authenticate(reader, writer, channel, &user, &database).await?;
        let admitted = self.admit(&mut session, channel, &user, database, parameters);
        session.record_login(admitted.as_ref().err().map(|e| invalid(e.message.as_str())).as_ref());
        let registration = admitted?;
        writer.send(&Authentication::Ok)?;
        Ok((session, registration))
    }

    /// Registers an authenticated connection and applies its startup options.
    fn admit(
        &self,
        session: &mut SqlSession,
        channel: &Channel,
        user: &str,
        database: String,
        mut parameters: BTreeMap<String, String>,
    ) -> Result<Registration> {
        let who = session.user().clone();
        let slug = who.slug.as_str();
        // Clients default to the user name.
        if ![slug, ANY_DATABASE, user, ""].contains(&database.as_str()) {
            return Err(SqlState::UNDEFINED_DATABASE.fatal(format!(
                "database {database:?} does not exist; this token can access only {slug:?}"
            )));
        }
        let registration = self.registry.admit(session, &self.limits)?;
        let mut options = Options::postgres(Arc::new(Backend {
            pid: registration.pid,
            may_write: who.may_write,
            database_alias: Some(database).filter(|name| !name.is_empty() && name != slug),
            server: channel.server,
            client: channel.client,
            is_encrypted: channel.is_encrypted,
            listening_since: self.started_at,
            connected_at: chrono::Utc::now().timestamp_micros(),
            control: Box::new(UserControl { user: who.clone() }),
            effects: Mutex::default(),
        }));
        let switches = parse_switches(&parameters.remove("options").unwrap_or_default())?;
        for (name, value) in switches.into_iter().chain(parameters) {
            options.set(slug, &name.to_lowercase(), Some(&value))?;
        }
        session.set_defaults(options);
        Ok(registration)
    }

    async fn authenticate(
        &self,
        reader: &mut Reader,
        writer: &mut Writer,
        channel: &Channel,
        user: &str,
        database: &str,
    ) -> Result<SqlSession> {
        let failed = |why: &str| {
            SqlState::INVALID_PASSWORD.fatal(format!(
                "password authentication failed: {why} (the password is an API token, and the user \
                 is its owner's e-mail address or {ANY_USER:?})"
            ))
        };
        let client =
            Client { protocol: "postgres", address: Some(channel.client), ..Client::default() };
        let record = |token: &str, why: &Error| {
            self.sql.record_refusal(client, account(user, database).as_ref(), token, why)
        };
        let token = match account(user, database) {
            Some(account) if self.sql.offers_scram(account.clone()).await? => {
                let end_point = channel.end_point.as_deref();
                let proven = scram::exchange(&self.sql, reader, writer, account, end_point).await?;
                proven.ok_or_else(|| {
                    let why = "invalid token or user name, or wrong database";
                    record("", &invalid(why));
                    failed(why)
                })?
            }
            _ => {
                scram::ask(reader, writer, Authentication::CleartextPassword)
                    .await?
                    .into_password()?
                    .password
            }
        };
        let session = self.sql.connect(client, (user != ANY_USER).then_some(user), &token).await;
        session.inspect_err(|e| record(&token, e)).map_err(|e| match SqlError::from(e) {
            e if e.state == SqlState::INVALID_PASSWORD => failed(&e.message),
            e => e,
        })
    }
}

/// Returns what a login says about its token's owner, if anything.
fn account(user: &str, database: &str) -> Option<Account> {
    let (tenant, email) = user.split_once('/').unwrap_or((database, user));
    let tenant = (![ANY_DATABASE, user, ""].contains(&tenant)).then(|| tenant.to_owned());
    let email = (user != ANY_USER).then(|| email.to_owned());
    (tenant.is_some() || email.is_some()).then_some(Account { tenant, email })
}

/// Parses `-c name=value` and `--name=value`. A backslash escapes the next character.
fn parse_switches(text: &str) -> Result<Vec<(String, String)>> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' => word.extend(chars.next()),
            c if c.is_whitespace() => words.push(std::mem::take(&mut word)),
            c => word.push(c),
        }
    }
    words.push(word);
    let parse = |word: &String| {
        let pair = word.strip_prefix("--").or_else(|| word.strip_prefix("-c")).unwrap_or(word);
        let (name, value) = pair.split_once('=').ok_or_else(|| {
            SqlState::SYNTAX_ERROR.fatal(format!("invalid option {word:?}; use -c name=value"))
        })?;
        Ok((name.replace('-', "_"), value.to_owned()))
    };
    words.iter().filter(|word| !word.is_empty() && *word != "-c").map(parse).collect()
}
