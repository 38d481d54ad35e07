//! Uploads local files to the object store, where every node can read them.

use std::io::{BufRead as _, BufReader, Read as _};
use std::path::Path;

use futures::stream;
use indicatif::ProgressBar;
use lakewright_api::admin::UploadFileRequest;
use lakewright_connector::names::sanitize;
use lakewright_proto::Error;
use sha2::{Digest as _, Sha256};
use tokio_util::sync::CancellationToken;

use super::input::{read_error, Input};
use super::{invalid, progress};
use crate::cli::client::{explain, Admin};
use crate::cli::Context;

/// Bytes per upload message.
const CHUNK_BYTES: usize = 1 << 20;

/// A local file and its name in an upload.
pub(super) struct Named<'a> {
    pub name: String,
    pub path: &'a Path,
    pub input: &'a Input,
}

/// A file that is already uploaded.
pub(super) struct Sent {
    pub upload: String,
    pub file: String,
}

/// Returns a new upload name, which keeps concurrent loads of the same table separate.
pub(super) fn unique(table: &str) -> String {
    format!("{}-{}", sanitize(table), uuid::Uuid::new_v4().simple())
}

fn size(file: &Path) -> u64 {
    std::fs::metadata(file).map_or(0, |m| m.len())
}

/// Returns the prefix that makes a file name unique across directories.
pub(super) fn path_tag(path: &Path) -> String {
    hex::encode(&Sha256::digest(path.as_os_str().as_encoded_bytes())[..4])
}

/// Names the local files of these inputs. Rows without a key are identified by this name, so it
/// includes a checksum unless a changed file should replace its rows (`by_path`).
pub(super) fn names(inputs: &[Input], by_path: bool) -> Result<Vec<Named<'_>>, Error> {
    let mut files: Vec<Named<'_>> = Vec::new();
    for input in inputs {
        let is_new = |path: &&Path| files.last().is_none_or(|last| last.path != *path);
        let Some(path) = input.path.as_deref().filter(is_new) else { continue };
        let own = path.file_name().and_then(|n| n.to_str()).unwrap_or("data");
        let tag = path_tag(input.origin().unwrap_or(path));
        let name = if input.spooled.is_some() {
            format!("{}-{}", digest(path)?, input.shown)
        } else if by_path {
            format!("{tag}-{own}")
        } else {
            let checksum = checksum(path).map_err(|e| read_error(path, &e))?;
            format!("{tag}{checksum:08x}-{own}")
        };
        files.push(Named { name, path, input });
    }
    Ok(files)
}

fn checksum(path: &Path) -> std::io::Result<u32> {
    let mut file = BufReader::with_capacity(CHUNK_BYTES, std::fs::File::open(path)?);
    let mut crc = crc32fast::Hasher::new();
    while !file.fill_buf()?.is_empty() {
        crc.update(file.buffer());
        file.consume(file.buffer().len());
    }
    Ok(crc.finalize())
}

/// Stores files in the upload `name`.
pub(super) async fn send(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    name: &str,
    files: &[Named<'_>],
) -> Result<(), Error> {
    let (bar, never) = (ProgressBar::hidden(), CancellationToken::new());
    progress::uploading(ctx.out, &bar, files.iter().map(|file| size(file.path)).sum());
    for file in files {
        send_file(admin, tenant, name, file, &bar, &never).await?;
    }
    bar.finish_and_clear();
    Ok(())
}

/// Stores one file in the upload `name`. After `stop`, it ends the file early and fails.
pub(super) async fn send_file(
    admin: &Admin,
    tenant: &str,
    name: &str,
    named: &Named<'_>,
    bar: &ProgressBar,
    stop: &CancellationToken,
) -> Result<(), Error> {
    let path = named.path;
    let file = std::fs::File::open(path).map_err(|e| read_error(path, &e))?;
    let first = UploadFileRequest {
        tenant: tenant.to_owned(),
        upload: name.to_owned(),
        file: named.name.clone(),
        ..Default::default()
    };
    let (shown, stop) = (bar.clone(), stop.clone());
    let pieces = stream::unfold((file, Some(first)), move |(mut file, first)| {
        let mut data = vec![0; CHUNK_BYTES];
        let mut n = 0;
        while n < data.len() && !stop.is_cancelled() {
            match file.read(&mut data[n..]) {
                Ok(0) | Err(_) => break,
                Ok(k) => n += k,
            }
        }
        data.truncate(n);
        shown.inc(n as u64);
        let is_over = n == 0 && first.is_none();
        let message = UploadFileRequest { data, ..first.unwrap_or_default() };
        async move { (!is_over).then_some((message, (file, None))) }
    });
    let sent = admin.clone().upload_file(pieces).await.map_err(|s| explain(&s))?.into_inner();
    if sent.bytes != size(path) {
        return Err(invalid(format!(
            "{} changed during the upload; load it again",
            path.display()
        )));
    }
    Ok(())
}

fn digest(path: &Path) -> Result<String, Error> {
    let mut file = std::fs::File::open(path).map_err(|e| read_error(path, &e))?;
    let mut sha = Sha256::new();
    std::io::copy(&mut file, &mut sha).map_err(|e| read_error(path, &e))?;
    Ok(hex::encode(sha.finalize())[..16].to_owned())
}

/// Deletes the files of an upload.
pub(super) async fn clear(admin: &Admin, tenant: &str, name: &str) -> Result<(), Error> {
    let request = UploadFileRequest {
        tenant: tenant.to_owned(),
        upload: name.to_owned(),
        clear: true,
        ..Default::default()
    };
    let cleared = admin.clone().upload_file(stream::iter([request])).await;
    cleared.map(|_| ()).map_err(|s| explain(&s))
}
