//! The server's side of a SCRAM-SHA-256 exchange (RFC 5802), with optional channel binding.

use base64::prelude::{BASE64_STANDARD as BASE64, Engine as _};
use lakewright_flight::SqlService;
use lakewright_flight::session::auth::{Account, SCRAM_ITERATIONS, SCRAM_SALT};
use pgwire::messages::PgWireFrontendMessage as Frontend;
use pgwire::messages::startup::{Authentication, PasswordMessageFamily};

use crate::error::{Result, SqlError, SqlState};
use crate::transport::{Reader, Writer};

const PLAIN: &str = "SCRAM-SHA-256";
const BOUND: &str = "SCRAM-SHA-256-PLUS";
/// Bounds the text that is hashed once for each candidate token.
const MAX_MESSAGE_BYTES: usize = 1_024;

/// Sends an authentication request and returns the response.
pub(crate) async fn ask(
    reader: &mut Reader,
    writer: &mut Writer,
    request: Authentication,
) -> Result<PasswordMessageFamily> {
    writer.send(&request)?;
    writer.flush().await?;
    match reader.next().await?.message {
        Frontend::PasswordMessageFamily(message) => Ok(message),
        _ => Err(SqlState::PROTOCOL_VIOLATION.fatal("expected a password")),
    }
}

fn malformed() -> SqlError {
    SqlState::PROTOCOL_VIOLATION.fatal("malformed SCRAM message")
}

fn text(bytes: &[u8]) -> Result<&str> {
    str::from_utf8(bytes).ok().filter(|text| text.len() <= MAX_MESSAGE_BYTES).ok_or_else(malformed)
}

/// Returns a credential for the client's token, or `None` if its password is wrong. `end_point` is
/// the hash of the server's certificate.
pub(crate) async fn exchange(
    sql: &SqlService,
    reader: &mut Reader,
    writer: &mut Writer,
    account: Account,
    end_point: Option<&[u8]>,
) -> Result<Option<String>> {
    let offered: Vec<String> =
        end_point.map(|_| BOUND).into_iter().chain([PLAIN]).map(str::to_owned).collect();
    let initial =
        ask(reader, writer, Authentication::SASL(offered)).await?.into_sasl_initial_response()?;
    let (flag, first) = text(initial.data.as_deref().unwrap_or_default())?
        .split_once(",,")
        .ok_or_else(malformed)?;
    let unbound = || SqlState::INVALID_AUTHORIZATION.fatal("SCRAM channel binding failed");
    let binding: &[u8] = match (initial.auth_method.as_str(), flag, end_point) {
        (BOUND, "p=tls-server-end-point", Some(hash)) => hash,
        // `y` says that binding was not offered, so an offer must not have been removed in transit.
        (PLAIN, "n", _) | (PLAIN, "y", None) => &[],
        _ => return Err(unbound()),
    };
    let client_nonce =
        first.split(',').nth(1).filter(|nonce| nonce.starts_with("r=")).ok_or_else(malformed)?;
    let nonce = format!("{client_nonce}{}", BASE64.encode(rand::random::<[u8; 18]>()));
    let challenge = format!("{nonce},s={},i={SCRAM_ITERATIONS}", BASE64.encode(SCRAM_SALT));
    let request = Authentication::SASLContinue(challenge.clone().into());
    let response = ask(reader, writer, request).await?.into_sasl_response()?;
    let (last, proof) = text(&response.data)?.rsplit_once(",p=").ok_or_else(malformed)?;
    let proof = BASE64
        .decode(proof)
        .ok()
        .and_then(|p| <[u8; 32]>::try_from(p).ok())
        .ok_or_else(malformed)?;
    let channel =
        format!("c={}", BASE64.encode([flag.as_bytes(), b",,".as_slice(), binding].concat()));
    if !last.split(',').take(2).eq([channel.as_str(), nonce.as_str()]) {
        return Err(unbound());
    }
    let message = format!("{first},{challenge},{last}");
    let Some(proven) = sql.verify_scram(account, message, proof).await? else { return Ok(None) };
    writer.send(&Authentication::SASLFinal(
        format!("v={}", BASE64.encode(proven.signature)).into(),
    ))?;
    Ok(Some(proven.credential))
}
