//! `lakewright cluster new-key` and `reseal`: cluster key rotation.

use std::path::PathBuf;

use clap::Subcommand;
use lakewright_api::admin::ResealSecretsRequest;
use lakewright_proto::Error;
use lakewright_server::secrets::new_key_file;
use serde_json::json;

use crate::client::explain;
use crate::Context;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Generate a cluster key file. Does not need a running node.
    NewKey {
        /// The file to write. An existing file is never replaced.
        file: PathBuf,
    },
    /// Re-encrypt all stored secrets with the current cluster key.
    Reseal,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::NewKey { file } => {
            let fingerprint = new_key_file(&file)?.fingerprint();
            let value = json!({ "file": file, "key_fingerprint": fingerprint });
            ctx.out
                .summary(&format!("created {} with key {fingerprint}", file.display()), &value)?;
            ctx.out.remark(
                "Copy the file to every node and set keys.other_key_file to its path. See \
                 docs/operations/security.md for the remaining steps.",
            );
            Ok(())
        }
        Cmd::Reseal => {
            let done = ctx
                .admin()
                .await?
                .reseal_secrets(ResealSecretsRequest {})
                .await
                .map_err(|s| explain(&s))?
                .into_inner();
            let value =
                json!({ "resealed": done.resealed, "key_fingerprint": done.key_fingerprint });
            ctx.out.summary(
                &format!(
                    "re-encrypted {} secrets; all secrets now use key {}",
                    done.resealed, done.key_fingerprint
                ),
                &value,
            )?;
            ctx.out.remark(
                "Remove the old key from the nodes, but keep a copy: it is needed to restore \
                 earlier backups.",
            );
            Ok(())
        }
    }
}
