//! The certificates with which nodes authenticate each other.

use lakewright_proto::Error;

use crate::config::Config;
use crate::tls::peers::{PeerFiles, PeerTls};

/// Loads the peer TLS certificates, if configured. Blocks on disk.
///
/// # Errors
/// Fails if they are unreadable or invalid.
pub fn certificates(config: &Config) -> Result<Option<PeerTls>, Error> {
    let c = &config.cluster;
    let (Some(cert), Some(key), Some(ca)) = (c.cert.clone(), c.key.clone(), c.ca.clone()) else {
        return Ok(None);
    };
    PeerTls::new(config.node.id, PeerFiles { cert, key, ca }).map(Some)
}
