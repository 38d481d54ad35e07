//! Prevents root from creating files that the node's regular user could not open.

use std::fs::metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use lakewright_proto::{Error, ErrorCode};

/// Returns the process's user ID, if available.
pub(crate) fn uid() -> Option<u32> {
    metadata("/proc/self").ok().map(|m| m.uid())
}

/// Refuses to run as root in `data` if the existing path `of` belongs to another user.
///
/// # Errors
///
/// Returns `Conflict` with the possible remedies.
pub fn refuse_root(data: &Path, of: &Path) -> Result<(), Error> {
    match metadata(of) {
        Ok(metadata) => check(data, metadata.uid(), uid()),
        // A missing path has no owner to conflict with.
        Err(_) => Ok(()),
    }
}

fn check(data: &Path, owner: u32, me: Option<u32>) -> Result<(), Error> {
    if owner == 0 || me != Some(0) {
        return Ok(());
    }
    let data = data.display();
    let message = format!(
        "{data} belongs to user {owner}, who could not open files created by root; run as \
         that user (`sudo -u '#{owner}' lakewright ...`), or use `chown -R root {data}` if the \
         node should run as root"
    );
    Err(Error::new(ErrorCode::Conflict, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn root_is_rejected_in_another_users_directory() {
        let refused = |owner, me| check(Path::new("/data"), owner, me).is_err();
        assert!(refused(998, Some(0)));
        assert!(!refused(0, Some(0)) && !refused(998, Some(998)) && !refused(998, None));
        assert!(refuse_root(Path::new("/data"), Path::new("/there/is/nothing")).is_ok());
    }
}
