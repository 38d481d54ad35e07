//! `lakewright sink`.

use std::path::{Path, PathBuf};

use clap::{Subcommand, ValueEnum};
use lakewright_api::admin::{CreateSinkRequest, DeleteSinkRequest, ListSinksRequest, SinkKind};
use lakewright_proto::{Error, ErrorCode};
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::output::derived;

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Kind {
    /// A PostgreSQL table with pgvector.
    Pgvector,
    /// An OpenSearch index.
    Opensearch,
    /// A namespace in a Pinecone serverless index.
    Pinecone,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a sink that continuously syncs a search index to a vector store.
    Create {
        /// Sink name, unique within the tenant.
        name: String,
        /// Search index to sync.
        #[arg(long)]
        index: String,
        /// Type of vector store.
        #[arg(long)]
        kind: Kind,
        /// Store URL without a password, such as postgresql://user@host/database or
        /// https://user@host.
        #[arg(long)]
        url: String,
        /// Target table, index or namespace. Defaults to the name of the search index.
        #[arg(long)]
        target: Option<String>,
        /// File containing the password, API key or AWS settings. Use /dev/stdin to read from a
        /// pipe.
        #[arg(long)]
        secret_file: Option<PathBuf>,
    },
    /// List sinks and their sync status.
    List,
    /// Delete a sink. Data in the vector store is kept.
    Delete {
        /// Sink name.
        name: String,
    },
}

pub(super) fn secret_in(file: &Path) -> Result<String, Error> {
    let failed = |e| Error::new(ErrorCode::InvalidArgument, format!("{}: {e}", file.display()));
    let text = std::fs::read_to_string(file).map_err(failed)?;
    Ok(text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']).to_owned())
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Create { name, index, kind, url, target, secret_file } => {
            let kind = match kind {
                Kind::Pgvector => SinkKind::Pgvector,
                Kind::Opensearch => SinkKind::Opensearch,
                Kind::Pinecone => SinkKind::Pinecone,
            };
            let request = CreateSinkRequest {
                tenant,
                name,
                index,
                kind: kind.into(),
                url,
                target: target.unwrap_or_default(),
                secret: secret_file.as_deref().map(secret_in).transpose()?.unwrap_or_default(),
                request_id: String::new(),
            };
            let sink = admin.create_sink(request).await.map_err(|s| explain(&s))?.into_inner();
            let text = format!(
                "created sink {} for index {}; check progress with `lakewright sink list`",
                sink.name, sink.index
            );
            ctx.out.summary(&text, &derived::json(&sink))
        }
        Cmd::List => {
            let request = ListSinksRequest { tenant, ..Default::default() };
            let response = lakewright_api::whole_list!(admin, list_sinks, sinks, request)
                .map_err(|s| explain(&s))?;
            let rows = derived::rows(&response.get_ref().sinks);
            let columns = [
                ("NAME", "name"),
                ("INDEX", "index"),
                ("KIND", "kind"),
                ("TARGET", "target"),
                ("ROWS", "rows"),
                ("SYNCED", "synced_at"),
                ("LAST ERROR", "last_error"),
            ];
            ctx.out.list(&rows, &columns, "no sinks; create one with `lakewright sink create`")
        }
        Cmd::Delete { name } => {
            let request = DeleteSinkRequest { tenant, name: name.clone(), ..Default::default() };
            admin.delete_sink(request).await.map_err(|s| explain(&s))?;
            let text = format!("deleted sink {name}; its rows remain in the vector store");
            ctx.out.summary(&text, &json!({ "name": name, "deleted": true }))
        }
    }
}
