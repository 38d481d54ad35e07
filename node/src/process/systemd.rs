//! The readiness notification of `sd_notify(3)`.

use std::io;
use std::os::unix::net::{SocketAddr, UnixDatagram};

/// Notifies systemd, if it started this process, that the node serves clients.
pub(super) fn notify_ready() {
    let Ok(socket) = std::env::var("NOTIFY_SOCKET") else { return };
    let send = || UnixDatagram::unbound()?.send_to_addr(b"READY=1", &address(&socket)?);
    if let Err(e) = send() {
        tracing::warn!(error = %e, "failed to notify systemd");
    }
}

fn address(socket: &str) -> io::Result<SocketAddr> {
    #[cfg(target_os = "linux")]
    if let Some(name) = socket.strip_prefix('@') {
        use std::os::linux::net::SocketAddrExt as _;
        return SocketAddr::from_abstract_name(name);
    }
    SocketAddr::from_pathname(socket)
}
