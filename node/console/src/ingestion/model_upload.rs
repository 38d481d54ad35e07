//! Passes the folder of an embedding model from the browser to the admin API.

use axum::body::Body;
use axum::http::HeaderMap;
use futures::SinkExt as _;
use futures::channel::mpsc;
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use tokio::io::{AsyncRead, AsyncReadExt as _};

use super::multipart::{Multipart, write_error};
use crate::web::{Context, Error, Response, Result};

/// It marks a model as complete, so it is stored last.
const CONFIG: &str = "config.json";
const REQUIRED: [&str; 2] = ["tokenizer.json", "model.safetensors"];
const OPTIONAL: [&str; 2] = ["sentence_bert_config.json", "1_Pooling/config.json"];
const MAX_CONFIG_BYTES: usize = 1 << 20;
const CHUNK_BYTES: usize = 1 << 20;

pub(super) async fn receive(cx: Context, headers: HeaderMap, body: Body) -> Result<Response> {
    if !cx.can(Action::ManageModels) {
        return Err(Error::denied("your role cannot add models"));
    }
    let kind = headers.get("content-type").and_then(|v| v.to_str().ok()).unwrap_or_default();
    let mut form = Multipart::new(kind, body)?;
    let stored = Box::pin(store(&cx, &mut form)).await;
    form.drain().await;
    Ok(cx.redirect("/settings", &format!("Added {}. Choose it under Semantic search.", stored?)))
}

/// Returns the model's name, which is that of its folder.
async fn store(cx: &Context, form: &mut Multipart) -> Result<String> {
    let mut model = None::<String>;
    let mut config = Vec::new();
    let mut missing = Vec::from(REQUIRED);
    while let Some(path) = form.next_file().await? {
        let (folder, file) = path.split_once('/').unwrap_or_default();
        if folder.is_empty() || model.get_or_insert_with(|| folder.to_owned()) != folder {
            return Err(Error::invalid("choose the folder of one model"));
        }
        if file == CONFIG {
            config = vec![0; MAX_CONFIG_BYTES];
            let length = form.copy(&mut std::io::Cursor::new(config.as_mut_slice())).await?;
            config.truncate(length as usize);
            check(&config)?;
        } else if REQUIRED.contains(&file) || OPTIONAL.contains(&file) {
            let (mut writer, reader) = tokio::io::duplex(CHUNK_BYTES);
            // Dropping the writer ends the file.
            let copy = async {
                let copied = form.copy(&mut writer).await;
                drop(writer);
                copied
            };
            tokio::try_join!(send(cx, folder, file, reader), copy)?;
            missing.retain(|name| *name != file);
        } else {
            form.copy(&mut tokio::io::sink()).await?;
        }
    }
    missing.extend(config.is_empty().then_some(CONFIG));
    let Some(model) = model.filter(|_| missing.is_empty()) else {
        return Err(Error::invalid(format!("the folder lacks {}", missing.join(" and "))));
    };
    send(cx, &model, CONFIG, std::io::Cursor::new(config)).await?;
    Ok(model)
}

fn check(config: &[u8]) -> Result<()> {
    let parsed: serde_json::Value = serde_json::from_slice(config)
        .map_err(|e| Error::invalid(format!("{CONFIG} is not valid JSON: {e}")))?;
    match parsed["model_type"].as_str() {
        Some("bert") => Ok(()),
        _ => Err(Error::invalid(format!("{CONFIG} must describe a model of type bert"))),
    }
}

async fn send(
    cx: &Context,
    model: &str,
    file: &str,
    mut content: impl AsyncRead + Unpin,
) -> Result<()> {
    let first = pb::UploadFileRequest {
        tenant: cx.tenant(),
        upload: model.to_owned(),
        file: file.to_owned(),
        model: true,
        ..Default::default()
    };
    let (mut sender, pieces) = mpsc::channel(1);
    let feed = async move {
        let mut piece = first;
        // If the call has ended early, its result says why.
        while sender.send(piece).await.is_ok() {
            let mut data = Vec::with_capacity(CHUNK_BYTES);
            if content.read_buf(&mut data).await.map_err(|e| write_error(&e))? == 0 {
                break;
            }
            piece = pb::UploadFileRequest { data, ..Default::default() };
        }
        Ok::<(), Error>(())
    };
    let mut admin = cx.admin();
    let call = async move { admin.upload_file(pieces).await.map_err(Error::from) };
    tokio::try_join!(call, feed).map(drop)
}
