//! Loads, creates and validates the cluster key.

use std::fmt;
use std::fs;
use std::io::Write as _;
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;
use std::process::{Command, Stdio};

use lakewright_proto::{Error, ErrorCode};
use rand::Rng as _;
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

use crate::config::Config;

/// The key format is this prefix, 64 hex digits, `:` and the key's CRC-32 as 8 hex digits.
const PREFIX: &str = "lwk1:";

/// A random 256-bit key that encrypts the data keys of secrets.
#[derive(Clone)]
pub struct ClusterKey(Zeroizing<[u8; 32]>);

impl ClusterKey {
    /// Generates a random key.
    pub fn generate() -> Self {
        let mut bytes = Zeroizing::new([0; 32]);
        rand::rng().fill_bytes(&mut *bytes);
        Self(bytes)
    }

    /// Parses the text format. Errors never include the input.
    pub fn parse(text: &str) -> Result<Self, String> {
        let wanted =
            || format!("is not a cluster key ({PREFIX}<64 hexadecimal digits>:<checksum>)");
        let (digits, sum) = text
            .trim()
            .strip_prefix(PREFIX)
            .and_then(|rest| rest.split_once(':'))
            .ok_or_else(wanted)?;
        let mut bytes = Zeroizing::new([0; 32]);
        hex::decode_to_slice(digits, &mut *bytes).map_err(|_| wanted())?;
        let sum = u32::from_str_radix(sum, 16).map_err(|_| wanted())?;
        if crc32fast::hash(&*bytes) != sum {
            return Err("is damaged: its checksum does not match".to_owned());
        }
        Ok(Self(bytes))
    }

    /// Returns the secret text format, for the key file.
    pub fn to_text(&self) -> Zeroizing<String> {
        Zeroizing::new(format!(
            "{PREFIX}{}:{:08x}\n",
            *Zeroizing::new(hex::encode(*self.0)),
            crc32fast::hash(&*self.0)
        ))
    }

    /// Returns an identifier that does not reveal the key.
    pub(super) fn fingerprint_bytes(&self) -> [u8; 16] {
        let digest = Sha256::new()
            .chain_update(b"lakewright cluster key fingerprint v1")
            .chain_update(*self.0)
            .finalize();
        let mut out = [0; 16];
        out.copy_from_slice(&digest[..16]);
        out
    }

    /// Returns the hex fingerprint stored in the catalog.
    pub fn fingerprint(&self) -> String {
        hex::encode(self.fingerprint_bytes())
    }

    /// Derives the credential that authenticates nodes to each other without revealing the key.
    pub fn proof(&self) -> String {
        hex::encode(
            Sha256::new()
                .chain_update(b"lakewright proof between nodes v1")
                .chain_update(*self.0)
                .finalize(),
        )
    }

    /// Returns a keyed hash, so that secrets in `parts` cannot be guessed without the key.
    pub fn mark(&self, parts: &[&[u8]]) -> [u8; 32] {
        let mut digest =
            Sha256::new().chain_update(b"lakewright mark of a request v1").chain_update(*self.0);
        for part in parts {
            digest.update((part.len() as u64).to_be_bytes());
            digest.update(part);
        }
        digest.finalize().into()
    }

    pub(super) fn bytes(&self) -> &[u8; 32] {
        &self.0
    }

    #[cfg(test)]
    pub(super) fn from_bytes(bytes: [u8; 32]) -> Self {
        Self(Zeroizing::new(bytes))
    }
}

impl fmt::Debug for ClusterKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ClusterKey({})", self.fingerprint())
    }
}

impl PartialEq for ClusterKey {
    fn eq(&self, other: &Self) -> bool {
        self.0.ct_eq(&*other.0).into()
    }
}

/// The current key and, during rotation, a second key.
#[derive(Clone, Debug)]
pub struct KeyRing {
    /// Used for encryption and decryption.
    pub current: ClusterKey,
    /// The next or previous key, used only for decryption.
    pub other: Option<ClusterKey>,
}

impl KeyRing {
    /// Checks that either key matches the catalog's fingerprint. During rotation, the catalog keeps
    /// the old fingerprint until all secrets are re-encrypted.
    pub fn check(&self, recorded: &str) -> Result<(), Error> {
        let is_known = self.keys().any(|k| k.fingerprint() == recorded);
        if is_known {
            return Ok(());
        }
        Err(key_error(format!(
            "the configured cluster key has fingerprint {}, but the catalog's secrets are \
             encrypted with {recorded}; give this node the cluster's own key (see [keys] in \
             the configuration)",
            self.current.fingerprint()
        )))
    }

    /// Returns the peer credentials to accept.
    pub fn proofs(&self) -> impl Iterator<Item = String> + '_ {
        self.keys().map(ClusterKey::proof)
    }

    pub(super) fn by_fingerprint(&self, fingerprint: &[u8]) -> Option<&ClusterKey> {
        self.keys().find(|k| k.fingerprint_bytes() == fingerprint)
    }

    fn keys(&self) -> impl Iterator<Item = &ClusterKey> {
        std::iter::once(&self.current).chain(&self.other)
    }
}

/// Loads the configured keys, blocking on files or a command.
///
/// A missing key file is created only on `first_start`, since a new key cannot decrypt existing
/// secrets.
pub fn load_key_ring(config: &Config, first_start: bool) -> Result<KeyRing, Error> {
    let keys = &config.keys;
    let current = if let Some(name) = &keys.cluster_key_env {
        let text = std::env::var(name).map(Zeroizing::new).map_err(|e| {
            key_error(format!("the environment variable {name} (keys.cluster_key_env): {e}"))
        })?;
        ClusterKey::parse(&text).map_err(|why| {
            key_error(format!("the environment variable {name} (keys.cluster_key_env) {why}"))
        })?
    } else if let Some(command) = &keys.cluster_key_command {
        from_command(command)?
    } else {
        let path = config.cluster_key_file();
        match path.try_exists() {
            Ok(false) if first_start => create_key_file(&path)?,
            _ => read_file(&path)?,
        }
    };
    let other = keys.other_key_file.as_deref().map(read_file).transpose()?;
    Ok(KeyRing { current, other })
}

/// Reads a key file that only its owner can read.
fn read_file(path: &Path) -> Result<ClusterKey, Error> {
    let shown = path.display();
    let meta = fs::metadata(path).map_err(|e| match e.kind() {
        std::io::ErrorKind::NotFound => key_error(format!(
            "the cluster key file {shown} is missing and is required to decrypt secrets; \
             restore it from a backup or copy it from another node"
        )),
        _ => key_error(format!("the cluster key file {shown} cannot be read: {e}")),
    })?;
    let mode = meta.permissions().mode() & 0o777;
    if mode & 0o077 != 0 {
        return Err(key_error(format!(
            "the cluster key file {shown} is accessible to other users (mode {mode:03o}); run \
             `chmod 600 {shown}`"
        )));
    }
    let text = Zeroizing::new(
        fs::read_to_string(path)
            .map_err(|e| key_error(format!("the cluster key file {shown} cannot be read: {e}")))?,
    );
    ClusterKey::parse(&text).map_err(|why| {
        key_error(format!("the cluster key file {shown} {why}; restore it from a backup"))
    })
}

/// Creates a durable key file with mode 0600. Fails if it exists.
pub fn new_key_file(path: &Path) -> Result<ClusterKey, Error> {
    let key = ClusterKey::generate();
    write_private(path, key.to_text().as_bytes()).map_err(|e| {
        key_error(format!("cannot create the cluster key file {}: {e}", path.display()))
    })?;
    Ok(key)
}

fn create_key_file(path: &Path) -> Result<ClusterKey, Error> {
    let key = new_key_file(path)?;
    tracing::warn!(path = %path.display(), fingerprint = key.fingerprint(), "created the cluster key; back up this file, because secrets cannot be decrypted without it");
    Ok(key)
}

/// Writes a new file that only its owner can read. An existing file is an error.
pub fn write_private(path: &Path, bytes: &[u8]) -> std::io::Result<()> {
    write_new(path, bytes, 0o600)
}

/// Writes a new file, and fsyncs it and its directory. An existing file is an error.
///
/// A half-written file never has the final name.
pub(crate) fn write_new(path: &Path, bytes: &[u8], mode: u32) -> std::io::Result<()> {
    let dir = path.parent().filter(|d| !d.as_os_str().is_empty()).unwrap_or(Path::new("."));
    fs::create_dir_all(dir)?;
    let mut draft = path.as_os_str().to_owned();
    draft.push(format!(".{}.new", std::process::id()));
    let written = (|| {
        let mut file = fs::OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(true)
            .mode(mode)
            .open(&draft)?;
        file.write_all(bytes)?;
        file.sync_all()?;
        // Unlike a rename, a link fails if the file was created concurrently.
        fs::hard_link(&draft, path)
    })();
    // Remove the temporary file in either case.
    let removed = fs::remove_file(&draft);
    written.and(removed)?;
    fs::File::open(dir)?.sync_all()
}

fn from_command(command: &str) -> Result<ClusterKey, Error> {
    let key_error = |why: String| key_error(format!("keys.cluster_key_command {why}"));
    let out = Command::new("sh")
        .args(["-c", command])
        .stdin(Stdio::null())
        .stderr(Stdio::inherit())
        .output()
        .map_err(|e| key_error(format!("cannot be run: {e}")))?;
    let stdout = Zeroizing::new(out.stdout);
    if !out.status.success() {
        return Err(key_error(format!("failed with {}", out.status)));
    }
    let text =
        std::str::from_utf8(&stdout).map_err(|_| key_error("printed invalid UTF-8".to_owned()))?;
    ClusterKey::parse(text).map_err(|why| key_error(format!("printed a value that {why}")))
}

fn key_error(message: String) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}
