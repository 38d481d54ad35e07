//! Changes the storage class of objects by copying them onto themselves.

use aws_sdk_s3::Client;
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_s3::operation::head_object::HeadObjectOutput;
use aws_sdk_s3::types::MetadataDirective;
use lakewright_proto::{Error, ErrorCode, Step, boxed};

use super::lifecycle::{Lake, versioning_warning};
use super::uploads::Uploads;
use super::{cause, s3};

/// A client for one batch of moves. Its credentials are not renewed.
pub struct Classes {
    client: Client,
    bucket: String,
    root: String,
}

impl Classes {
    /// Fails if the bucket would keep the original of each copy.
    pub(crate) async fn open(at: &Uploads) -> Result<Self, Error> {
        let client = s3::client(&at.config, &at.bucket, &at.s3).await?;
        let lake = Lake { bucket: &at.bucket, prefix: &at.prefix };
        // A denied check is reported at startup, and does not stop tiering.
        match versioning_warning(&client, &lake).await.unwrap_or_default() {
            Some(warning) => Err(Error::new(ErrorCode::InvalidArgument, warning)),
            None => Ok(Self { client, bucket: at.bucket.clone(), root: lake.root() }),
        }
    }

    /// Moves an object to `class` if it is in one of `from`, and returns its resulting class. The
    /// check matters after a crash or a restore, as a second copy incurs an early-deletion fee.
    #[boxed]
    pub async fn change(&self, key: &str, from: &[&str], class: &str) -> Result<String, Error> {
        let key = format!("{}{key}", self.root);
        let head = self.head(&key).await?;
        if !from.contains(&class_of(&head)) {
            return Ok(class_of(&head).to_owned());
        }
        self.client
            .copy_object()
            .bucket(&self.bucket)
            .key(&key)
            .copy_source(escape(&format!("{}/{key}", self.bucket)))
            .storage_class(class.into())
            // Some compatible servers accept a copy onto itself only with this directive.
            .metadata_directive(MetadataDirective::Replace)
            .set_metadata(head.metadata)
            .set_content_type(head.content_type)
            .set_server_side_encryption(head.server_side_encryption)
            .set_ssekms_key_id(head.ssekms_key_id)
            .set_bucket_key_enabled(head.bucket_key_enabled)
            .send()
            .await
            .map_err(|e| failure(&key, &cause(&e)))?;
        match class_of(&self.head(&key).await?) == class {
            true => Ok(class.to_owned()),
            false => Err(failure(&key, &format!("the server ignored {class}"))),
        }
    }

    async fn head(&self, key: &str) -> Result<HeadObjectOutput, Error> {
        let head = self.client.head_object().bucket(&self.bucket).key(key).send().await;
        head.map_err(|e| failure(key, &cause(&e)))
    }
}

/// S3 omits the header for Standard.
fn class_of(head: &HeadObjectOutput) -> &str {
    head.storage_class().map_or("STANDARD", |class| class.as_str())
}

fn escape(path: &str) -> String {
    let escaped = path.bytes().map(|b| match b.is_ascii_alphanumeric() || b"/-_.~".contains(&b) {
        true => char::from(b).to_string(),
        false => format!("%{b:02X}"),
    });
    escaped.collect()
}

fn cause<E: ProvideErrorMetadata + std::error::Error + 'static>(e: &SdkError<E>) -> String {
    e.code().map_or_else(|| cause::root_cause(e), str::to_owned)
}

fn failure(key: &str, why: &str) -> Error {
    let message = format!("cannot change the storage class of {key} ({why})");
    Error::new(ErrorCode::Unavailable, message)
        .advise("; if the store has no storage classes, run `{}`", [Step::StopTiering])
}
