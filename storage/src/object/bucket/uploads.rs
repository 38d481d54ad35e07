//! Aborts multipart uploads left by crashes. Their parts are billed but not shown in listings.

use std::sync::Arc;

use aws_sdk_s3::Client;
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use futures::stream::{self, StreamExt as _};
use lakewright_proto::{Error, ErrorCode};
use object_store::aws::AmazonS3;

use super::{cause, s3};
use crate::error::Result;
use crate::object::config::StoreConfig;

/// Uploads that are listed at a time.
const PAGE: i32 = 100;
/// Maximum pages per pass. The next pass handles the rest.
const PAGES: usize = 1_000;
/// Uploads aborted at a time.
const AT_ONCE: usize = 8;

/// A bucket's multipart uploads under a prefix.
pub(crate) struct Uploads {
    pub config: StoreConfig,
    pub s3: Arc<AmazonS3>,
    pub bucket: String,
    pub prefix: String,
}

impl Uploads {
    /// Aborts the uploads that the predicate selects by relative key, and returns their count.
    pub async fn abort(&self, is_abandoned: impl Fn(&str) -> bool) -> Result<u64> {
        let client = s3::client(&self.config, &self.bucket, &self.s3).await?;
        let below =
            if self.prefix.is_empty() { String::new() } else { format!("{}/", self.prefix) };
        let mut aborted = 0;
        let mut after = (None, None);
        for _ in 0..PAGES {
            let (key, id) = after;
            let list = client
                .list_multipart_uploads()
                .bucket(&self.bucket)
                .prefix(&below)
                .max_uploads(PAGE);
            let listed = list.set_key_marker(key).set_upload_id_marker(id).send().await;
            let page = listed.map_err(|e| self.upload_error("cannot be listed", &e))?;
            let uploads = page
                .uploads()
                .iter()
                .filter_map(|u| Some((u.key()?.to_owned(), u.upload_id()?.to_owned())));
            let due: Vec<(String, String)> = uploads
                .filter(|(key, _)| key.strip_prefix(&below).is_some_and(&is_abandoned))
                .collect();
            let outcomes = stream::iter(due)
                .map(|(key, id)| self.abort_one(&client, key, id))
                .buffer_unordered(AT_ONCE);
            // Attempt the whole page even if one abort fails.
            let outcomes: Vec<Result<()>> = outcomes.collect().await;
            let count = outcomes.len() as u64;
            outcomes.into_iter().collect::<Result<()>>()?;
            aborted += count;
            if page.is_truncated() != Some(true) {
                break;
            }
            after = match page.next_key_marker().filter(|key| !key.is_empty()) {
                Some(key) => {
                    (Some(key.to_owned()), page.next_upload_id_marker().map(str::to_owned))
                }
                // SeaweedFS returns no page marker, so restart the listing while it makes progress.
                None if count > 0 => (None, None),
                None => break,
            };
        }
        Ok(aborted)
    }

    async fn abort_one(&self, client: &Client, key: String, id: String) -> Result<()> {
        match client
            .abort_multipart_upload()
            .bucket(&self.bucket)
            .key(key)
            .upload_id(id)
            .send()
            .await
        {
            Ok(_) => Ok(()),
            // Completed or aborted in between.
            Err(e) if e.code() == Some("NoSuchUpload") => Ok(()),
            Err(e) => Err(self.upload_error("cannot be aborted", &e).into()),
        }
    }

    fn upload_error<E, R>(&self, what: &str, e: &SdkError<E, R>) -> Error
    where
        E: ProvideErrorMetadata + std::error::Error + 'static,
        R: std::fmt::Debug,
    {
        let why = e.code().map_or_else(|| cause::root_cause(e), str::to_owned);
        Error::new(
            ErrorCode::Unavailable,
            format!(
                "incomplete multipart uploads in bucket {} {what} ({why}) and may incur \
                 storage costs; grant s3:ListBucketMultipartUploads and \
                 s3:AbortMultipartUpload, or add a lifecycle rule with \
                 AbortIncompleteMultipartUpload",
                self.bucket
            ),
        )
    }
}
