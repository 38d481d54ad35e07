//! Keeps the data directory and a local lake from the machine's other users.

use std::fs::{self, DirBuilder, Permissions};
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::Path;

use lakewright_proto::Error;
use rustix::fs::Mode;
use rustix::process::umask;

use super::startup_error;

const OTHERS: u32 = 0o007;
const GROUP: u32 = 0o070;
const STICKY: u32 = 0o1000;

/// Creates the data directory if it is missing, and restricts it and all later files of the process.
///
/// # Errors
/// Fails if it cannot be created.
pub fn create_data_dir(data: &Path) -> Result<(), Error> {
    let inherited = umask(Mode::RWXO);
    umask(inherited | Mode::RWXO);
    DirBuilder::new().recursive(true).mode(0o700).create(data).map_err(|e| {
        startup_error(&format!("creating the data directory {}", data.display()), e)
    })?;
    restrict(data);
    Ok(())
}

/// Leaves a directory that is open to everyone to its owner alone.
///
/// One that is open only to its group stays so, because an operator has chosen that. A directory
/// that is shared like `/tmp`, or another user's volume, is not the node's to change. The node's
/// umask protects what it creates there.
pub fn restrict(directory: &Path) {
    let restricted = fs::metadata(directory).and_then(|metadata| {
        let mode = metadata.permissions().mode();
        if mode & OTHERS == 0 || mode & STICKY != 0 {
            return Ok(());
        }
        fs::set_permissions(directory, Permissions::from_mode(mode & !(GROUP | OTHERS)))
    });
    if let Err(error) = restricted {
        tracing::warn!(%error, directory = %directory.display(), "cannot make a directory private");
    }
}
