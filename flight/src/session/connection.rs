//! Connection-scoped sessions for clients without cookies.

use std::collections::HashMap;
use std::io::{IoSlice, Result};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use lakewright_proto::{NodeId, TenantId, UserId};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tonic::transport::server::Connected;

use super::auth::SqlUser;
use super::located::id_on;
use super::options::Options;
use super::store::Session;

/// Maximum number of sessions on one connection, such as a proxy's. Further users get a new session
/// on each call.
const MAX_USERS: usize = 64;

type Users = HashMap<(TenantId, UserId), Arc<Session>>;

/// The sessions of one connection, by user.
#[derive(Clone, Default)]
pub(crate) struct Connection {
    users: Arc<Mutex<Users>>,
    pub(crate) address: Option<SocketAddr>,
    pub(crate) is_console: bool,
}

impl Connection {
    pub(crate) fn of_console() -> Self {
        Self { is_console: true, ..Self::default() }
    }

    /// Returns the connection of a call that another node has forwarded.
    pub(crate) fn from_address(address: Option<SocketAddr>) -> Self {
        Self { address, ..Self::default() }
    }

    /// Returns or creates a user's session.
    pub(crate) fn session(&self, who: &SqlUser, node: NodeId) -> Arc<Session> {
        let mut users = self.users.lock();
        let key = (who.tenant_id, who.user_id);
        users.retain(|_, session| !session.is_closed());
        if let Some(existing) = users.get(&key) {
            return Arc::clone(existing);
        }
        let new = Arc::new(Session::new(id_on(node), Options::default()));
        if users.len() < MAX_USERS {
            users.insert(key, Arc::clone(&new));
        }
        new
    }
}

/// A plain or TLS stream.
pub(crate) trait Socket: AsyncRead + AsyncWrite + Unpin + Send {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> Socket for S {}

/// An accepted stream with its sessions.
pub(crate) struct Conn {
    stream: Box<dyn Socket>,
    connection: Connection,
}

impl Conn {
    pub(crate) fn new(stream: impl Socket + Connected + 'static) -> Self {
        // tonic finds the address of both plain and TLS streams.
        let mut probe = tonic::Request::new(());
        probe.extensions_mut().insert(stream.connect_info());
        Self {
            stream: Box::new(stream),
            connection: Connection { address: probe.remote_addr(), ..Connection::default() },
        }
    }
}

impl Connected for Conn {
    type ConnectInfo = Connection;
    fn connect_info(&self) -> Connection {
        self.connection.clone()
    }
}

impl AsyncRead for Conn {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl AsyncWrite for Conn {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }
    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[IoSlice<'_>],
    ) -> Poll<Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, bufs)
    }
    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }
    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }
    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
