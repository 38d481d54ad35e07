//! `lakewright model`.

use std::io::Read as _;
use std::path::{Path, PathBuf};

use clap::Subcommand;
use futures::stream;
use lakewright_api::admin::{ListModelsRequest, UploadFileRequest};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_search::encoder::{CONFIG, OPTIONAL, TOKENIZER, WEIGHTS, check};
use lakewright_storage::network::NetworkPolicy;
use reqwest::{Client, Response, StatusCode};
use serde_json::{Value, json};

use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::confirm::confirm;
use crate::client::lists::Listed;
use crate::client::{Admin, explain, pages};

/// Default model hub, overridden by `HF_ENDPOINT`.
const HUB: &str = "https://huggingface.co";
/// Bytes per upload message.
const CHUNK_BYTES: usize = 1 << 20;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Add an embedding model from a directory or from Hugging Face.
    Add {
        /// Directory or OWNER/NAME[@REVISION], such as sentence-transformers/all-MiniLM-L6-v2.
        model: String,
        /// Name that packs use for the model. Defaults to the last component of MODEL.
        #[arg(long)]
        name: Option<String>,
    },
    /// Turn on semantic search and similarity for the pinned built-in packs.
    Enable {
        /// Name of a model in the lake or the embedding service, or a directory or OWNER/NAME to add.
        #[arg(default_value = "sentence-transformers/all-MiniLM-L6-v2")]
        model: String,
    },
    /// List the models that the tenant may use.
    List(LimitArgs),
    /// Delete a model. Indexes that use it fall back to keyword search.
    Remove {
        /// Model name.
        name: String,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
}

/// The location of a model's files.
enum Origin {
    Folder(PathBuf),
    Hub { client: Client, url: String, token: Option<String> },
}

/// The contents of a file being uploaded.
enum Content {
    File(std::fs::File),
    Download(Response),
    Buffered(Vec<u8>),
}

impl Content {
    /// Returns the next chunk, which is empty at end of file.
    async fn next(&mut self) -> Result<Vec<u8>, Error> {
        match self {
            Self::File(file) => {
                let mut piece = Vec::new();
                let read = file.take(CHUNK_BYTES as u64).read_to_end(&mut piece);
                read.map_err(|e| invalid(format!("cannot read model file: {e}")))?;
                Ok(piece)
            }
            Self::Download(response) => {
                let piece = response.chunk().await.map_err(|e| download_error(&e))?;
                Ok(piece.unwrap_or_default().to_vec())
            }
            Self::Buffered(content) => Ok(std::mem::take(content)),
        }
    }
}

fn download_error(e: &reqwest::Error) -> Error {
    let cause = std::error::Error::source(e).map_or_else(String::new, |cause| format!(": {cause}"));
    Error::new(ErrorCode::Unavailable, format!("{e}{cause}"))
}

impl Origin {
    fn of(model: &str) -> Result<Self, Error> {
        let folder = Path::new(model);
        if folder.is_dir() {
            return Ok(Self::Folder(folder.to_owned()));
        }
        let (name, revision) = model.split_once('@').unwrap_or((model, "main"));
        if name.split('/').count() != 2 || name.starts_with(['.', '/']) {
            return Err(invalid(format!(
                "{model:?} is neither a directory nor a model name such as \
                 sentence-transformers/all-MiniLM-L6-v2"
            )));
        }
        let var = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
        let hub = var("HF_ENDPOINT").unwrap_or_else(|| HUB.to_owned());
        let client = NetworkPolicy::Private.client().build().map_err(|e| download_error(&e))?;
        let url = format!("{}/{name}/resolve/{revision}", hub.trim_end_matches('/'));
        Ok(Self::Hub { client, url, token: var("HF_TOKEN") })
    }

    /// Opens a model file, or returns `None` if it does not exist.
    async fn file(&self, name: &str) -> Result<Option<Content>, Error> {
        match self {
            Self::Folder(folder) => match std::fs::File::open(folder.join(name)) {
                Ok(file) => Ok(Some(Content::File(file))),
                Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(None),
                Err(e) => Err(invalid(format!("{}: {e}", folder.join(name).display()))),
            },
            Self::Hub { client, url, token } => {
                let mut request = client.get(format!("{url}/{name}"));
                if let Some(token) = token {
                    request = request.bearer_auth(token);
                }
                let response = request.send().await.map_err(|e| download_error(&e))?;
                match response.status() {
                    StatusCode::NOT_FOUND => Ok(None),
                    status if status.is_success() => Ok(Some(Content::Download(response))),
                    status => Err(Error::new(
                        ErrorCode::Unavailable,
                        format!("{url}/{name} returned {status}"),
                    )),
                }
            }
        }
    }
}

/// Uploads a file and returns its size.
async fn send(admin: &Admin, first: UploadFileRequest, content: Content) -> Result<u64, Error> {
    let (error_sender, mut why) = tokio::sync::oneshot::channel();
    let pieces = stream::unfold(
        (content, Some(first), Some(error_sender)),
        |(mut content, first, mut error_sender)| async move {
            let data = match content.next().await {
                Ok(data) => data,
                Err(e) => {
                    // End the upload and pass the error to the caller.
                    error_sender.take().map(|error_sender| error_sender.send(e));
                    return None;
                }
            };
            let is_over = data.is_empty() && first.is_none();
            let message = UploadFileRequest { data, ..first.unwrap_or_default() };
            (!is_over).then_some((message, (content, None, error_sender)))
        },
    );
    let sent = admin.clone().upload_file(pieces).await.map_err(|s| explain(&s))?.into_inner();
    match why.try_recv() {
        Ok(e) => Err(e),
        Err(_) => Ok(sent.bytes),
    }
}

/// Returns the last component of a directory or hub name, without the revision.
fn default_name(model: &str) -> &str {
    let repository = model.trim_end_matches('/').split('@').next().unwrap_or_default();
    repository.rsplit('/').next().unwrap_or_default()
}

async fn list(
    ctx: &Context,
    limit: Option<usize>,
) -> Result<Listed<lakewright_api::admin::Model>, Error> {
    let admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    pages!(admin, limit, list_models, ListModelsRequest { tenant: tenant }, models)
        .map_err(|s| explain(&s))
}

/// Returns the name that packs use for a model. A path or hub name is added if the lake lacks it.
pub(super) async fn ensure(ctx: &Context, model: &str) -> Result<String, Error> {
    if !model.contains('/') {
        return Ok(model.to_owned());
    }
    let name = default_name(model);
    if !list(ctx, None).await?.iter().any(|installed| installed.name == name) {
        ctx.out.hint(&format!("adding model {model}"));
        upload(ctx, model, name).await?;
    }
    Ok(name.to_owned())
}

/// Stores a model in the lake and returns its size.
async fn upload(ctx: &Context, model: &str, name: &str) -> Result<u64, Error> {
    let origin = Origin::of(model)?;
    let missing =
        |file: &str| invalid(format!("model {model} is missing the required file {file}"));
    let mut config = Vec::new();
    let mut file = origin.file(CONFIG).await?.ok_or_else(|| missing(CONFIG))?;
    loop {
        let piece = file.next().await?;
        if piece.is_empty() {
            break;
        }
        config.extend(piece);
    }
    check(&config)?;
    let admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let mut bytes = 0;
    // Upload the configuration last, because it marks the model as complete.
    for file in [TOKENIZER, OPTIONAL[0], OPTIONAL[1], WEIGHTS, CONFIG] {
        let content = match file {
            CONFIG => Content::Buffered(std::mem::take(&mut config)),
            _ => match origin.file(file).await? {
                Some(content) => content,
                None if OPTIONAL.contains(&file) => continue,
                None => return Err(missing(file)),
            },
        };
        let first = UploadFileRequest {
            tenant: tenant.clone(),
            upload: name.to_owned(),
            file: file.to_owned(),
            model: true,
            ..Default::default()
        };
        bytes += send(&admin, first, content).await?;
    }
    Ok(bytes)
}

async fn add(ctx: &Context, model: &str, name: Option<String>) -> Result<(), Error> {
    let name = name.unwrap_or_else(|| default_name(model).to_owned());
    let bytes = upload(ctx, model, &name).await?;
    ctx.out.summary(
        &format!(
            "added model {name} ({} MB); to use it, pass `--model {name}` to `lakewright load`, or \
             set `model: {name}` in a pack's platinum.yaml",
            bytes / 1_000_000
        ),
        &json!({ "name": name, "bytes": bytes }),
    )
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::Add { model, name } => add(ctx, &model, name).await,
        Cmd::Enable { model } => {
            super::pack::settings::enable_model(ctx, Box::pin(ensure(ctx, &model))).await
        }
        Cmd::List(limit) => {
            let models = list(ctx, limit.limit).await?;
            let row = |m: &lakewright_api::admin::Model| -> Value {
                json!({ "name": m.name, "bytes": m.bytes, "of": if m.common { "all tenants" } else { "the tenant" } })
            };
            let rows: Vec<Value> = models.iter().map(row).collect();
            let columns = [("NAME", "name"), ("BYTES", "bytes"), ("OF", "of")];
            let none = "no models; add one with `lakewright model add \
             sentence-transformers/all-MiniLM-L6-v2`";
            ctx.out.list(&rows, &columns, none)
        }
        Cmd::Remove { name, yes } => {
            if !yes {
                let what = format!(
                    "Model {name} will be deleted. Indexes that use it will support only keyword \
                     search."
                );
                confirm(&what, "Delete it?")?;
            }
            let request = UploadFileRequest {
                tenant: ctx.tenant(),
                upload: name.clone(),
                model: true,
                clear: true,
                ..Default::default()
            };
            let admin = ctx.admin().await?;
            let cleared = admin.clone().upload_file(stream::iter([request])).await;
            cleared.map_err(|s| explain(&s))?;
            let text = format!("deleted model {name}");
            ctx.out.summary(&text, &json!({ "name": name, "deleted": true }))
        }
    }
}
