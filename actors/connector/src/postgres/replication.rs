//! A logical replication connection, which tokio-postgres cannot open.

use std::io;
use std::net::SocketAddr;

use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use lakewright_proto::boxed;
use lakewright_storage::network::NetworkPolicy;
use postgres_protocol::authentication::md5_hash;
use postgres_protocol::authentication::sasl::{ChannelBinding, SCRAM_SHA_256, ScramSha256};
use postgres_protocol::message::frontend;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_postgres::Config;
use tokio_postgres::config::{self, SslMode};
use tokio_postgres::tls::{MakeTlsConnect, TlsConnect as _};

use super::{CONNECT_TIMEOUT, Login, Verify, look_up};
use crate::aws::identity::Identity;

/// The server cannot send a longer message.
const MAX_MESSAGE: usize = 1 << 30;
const READ_BYTES: usize = 64 << 10;

trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Socket for T {}

/// A message of the replication stream.
#[derive(Debug)]
pub enum Event {
    /// A message of the output plugin.
    Data(Bytes),
    /// The server has sent every transaction that committed before `lsn`.
    Keepalive {
        /// The end of the WAL that it has decoded.
        lsn: u64,
        /// Whether it disconnects unless it gets a status soon.
        wants_status: bool,
    },
}

/// A connection to a WAL sender.
pub struct Replication {
    socket: Box<dyn Socket>,
    received: BytesMut,
}

fn unexpected(what: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("the server sent {what}"))
}

fn unsupported(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::Unsupported, why)
}

async fn open_socket(login: &Login, address: SocketAddr) -> io::Result<Box<dyn Socket>> {
    let mut socket = TcpStream::connect(address).await?;
    socket.set_nodelay(true)?;
    let mode = login.config.get_ssl_mode();
    if mode == SslMode::Disable {
        return Ok(Box::new(socket));
    }
    let mut request = BytesMut::new();
    frontend::ssl_request(&mut request);
    socket.write_all(&request).await?;
    match socket.read_u8().await? {
        b'S' => {
            let mut tls = login.tls.clone();
            let tls = MakeTlsConnect::<TcpStream>::make_tls_connect(&mut tls, &login.host);
            Ok(Box::new(tls.map_err(io::Error::other)?.connect(socket).await?))
        }
        b'N' if mode == SslMode::Prefer => Ok(Box::new(socket)),
        _ => Err(unsupported("the server does not support TLS")),
    }
}

impl Replication {
    /// Connects as [`connect`](super::connect) does, but without channel binding.
    #[boxed]
    pub async fn connect(
        config: &Config,
        verify: &Verify,
        iam: Option<&Identity>,
        reach: NetworkPolicy,
    ) -> io::Result<Self> {
        if config.get_channel_binding() == config::ChannelBinding::Require {
            return Err(unsupported("the URL requires channel binding"));
        }
        let failed = |e: crate::SourceError| io::Error::other(e.to_string());
        let login = Login::new(config, verify, iam).await.map_err(failed)?;
        let mut failure = unsupported("the host has no allowed address");
        for address in look_up(&login.host, reach).await.map_err(failed)? {
            let attempt = async {
                let socket = open_socket(&login, SocketAddr::new(address, login.port)).await?;
                let mut connection = Self { socket, received: BytesMut::new() };
                connection.log_in(&login).await.map(|()| connection)
            };
            failure = match tokio::time::timeout(CONNECT_TIMEOUT, attempt).await {
                Ok(Ok(connection)) => return Ok(connection),
                Ok(Err(e)) => e,
                Err(elapsed) => elapsed.into(),
            };
        }
        Err(failure)
    }

    async fn log_in(&mut self, Login { config, user, .. }: &Login) -> io::Result<()> {
        let mut parameters =
            vec![("user", user.as_str()), ("client_encoding", "UTF8"), ("replication", "database")];
        parameters.extend(config.get_dbname().map(|name| ("database", name)));
        parameters.extend(config.get_options().map(|options| ("options", options)));
        let mut reply = BytesMut::new();
        let mut scram = None;
        frontend::startup_message(parameters, &mut reply)?;
        let password = || config.get_password().ok_or_else(|| unsupported("no password is set"));
        loop {
            self.send(&reply.split()).await?;
            let (tag, mut body) = self.message().await?;
            if tag != b'R' || body.len() < 4 {
                return Err(unexpected("no authentication request"));
            }
            // The numbers are those of the protocol's authentication messages.
            match (body.get_u32(), scram.take()) {
                (0, None) => return self.skip_to(b'Z').await,
                (3, None) => frontend::password_message(password()?, &mut reply)?,
                (5, None) => {
                    let salt = body.first_chunk().ok_or_else(|| unexpected("no salt"))?;
                    let hash = md5_hash(user.as_bytes(), password()?, *salt);
                    frontend::password_message(hash.as_bytes(), &mut reply)?;
                }
                (10, None) => {
                    let first = ScramSha256::new(password()?, ChannelBinding::unsupported());
                    frontend::sasl_initial_response(SCRAM_SHA_256, first.message(), &mut reply)?;
                    scram = Some(first);
                }
                (11, Some(mut exchange)) => {
                    exchange.update(&body)?;
                    frontend::sasl_response(exchange.message(), &mut reply)?;
                    scram = Some(exchange);
                }
                (12, Some(mut exchange)) => exchange.finish(&body)?,
                _ => return Err(unexpected("an unsupported authentication request")),
            }
        }
    }

    async fn send(&mut self, message: &[u8]) -> io::Result<()> {
        self.socket.write_all(message).await?;
        self.socket.flush().await
    }

    /// Returns the type and body of the next message. It is cancellation-safe.
    async fn message(&mut self) -> io::Result<(u8, Bytes)> {
        loop {
            if let Some(&[tag, a, b, c, d]) = self.received.first_chunk() {
                let length = u32::from_be_bytes([a, b, c, d]) as usize;
                if !(4..=MAX_MESSAGE).contains(&length) {
                    return Err(unexpected("an invalid message length"));
                }
                if self.received.len() > length {
                    let body = self.received.split_to(1 + length).freeze().slice(5..);
                    match tag {
                        b'E' => {
                            let mut fields = body.split(|byte| *byte == 0);
                            let text = fields.find_map(|field| field.strip_prefix(b"M"));
                            let text = String::from_utf8_lossy(text.unwrap_or_default());
                            return Err(io::Error::other(text.into_owned()));
                        }
                        // Notices and changed settings can arrive at any time.
                        b'N' | b'S' => continue,
                        _ => return Ok((tag, body)),
                    }
                }
            }
            self.received.reserve(READ_BYTES);
            if self.socket.read_buf(&mut self.received).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
    }

    async fn skip_to(&mut self, wanted: u8) -> io::Result<()> {
        while self.message().await?.0 != wanted {}
        Ok(())
    }

    /// Runs the SQL `settings` and then a `START_REPLICATION` command.
    #[boxed]
    pub async fn start(&mut self, settings: &str, command: &str) -> io::Result<()> {
        for (text, last_message) in [(settings, b'Z'), (command, b'W')] {
            let mut query = BytesMut::new();
            frontend::query(text, &mut query)?;
            self.send(&query).await?;
            tokio::time::timeout(CONNECT_TIMEOUT, self.skip_to(last_message)).await??;
        }
        Ok(())
    }

    /// Waits for the next message of the stream. It is cancellation-safe.
    pub async fn next(&mut self) -> io::Result<Event> {
        let (tag, body) = self.message().await?;
        match (tag, body.first()) {
            // The header has two LSNs and a time.
            (b'd', Some(b'w')) if body.len() > 25 => Ok(Event::Data(body.slice(25..))),
            (b'd', Some(b'k')) if body.len() >= 18 => {
                Ok(Event::Keepalive { lsn: body.slice(1..).get_u64(), wants_status: body[17] != 0 })
            }
            _ => Err(unexpected("the end of the replication stream")),
        }
    }

    /// Lets the server discard the WAL before `confirmed`, unless that is 0, and asks for a keepalive.
    #[boxed]
    pub async fn report(&mut self, confirmed: u64) -> io::Result<()> {
        let mut status = BytesMut::from(&b"r"[..]);
        let mut message = BytesMut::new();
        // The written, flushed and applied LSNs, and a time that the server only displays.
        for field in [confirmed, confirmed, confirmed, 0] {
            status.put_u64(field);
        }
        status.put_u8(1);
        frontend::CopyData::new(status)?.write(&mut message);
        self.send(&message).await
    }

    /// Returns once the server has closed the connection, and so has released the slot.
    #[boxed]
    pub async fn close(mut self) -> io::Result<()> {
        let mut message = BytesMut::new();
        frontend::terminate(&mut message);
        self.send(&message).await?;
        tokio::io::copy(&mut self.socket, &mut tokio::io::sink()).await.map(drop)
    }
}
