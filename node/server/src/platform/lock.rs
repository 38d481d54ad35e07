//! Ensures that only one process uses a data directory.

use lakewright_proto::{Error, ErrorCode};

use super::own_user::refuse_root;
use super::startup_error;

/// Acquires an exclusive lock on the data directory.
pub fn lock(data: &std::path::Path) -> Result<std::fs::File, Error> {
    let path = data.join("LOCK");
    refuse_root(data, &path)?;
    let file = std::fs::File::create(&path)
        .map_err(|e| startup_error(&format!("creating {}", path.display()), e))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(_) => Err(Error::new(
            ErrorCode::Unavailable,
            format!(
                "another lakewright process is using the data directory {}; stop it or change \
                 node.data_dir",
                data.display()
            ),
        )),
    }
}
