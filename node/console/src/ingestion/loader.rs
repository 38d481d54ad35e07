//! The interface through which the node provides `lakewright load`.

use std::path::{Path, PathBuf};

use futures::future::BoxFuture;
use lakewright_proto::{Error, TenantId};

/// The options of `lakewright load`, as typed into a form. An empty value selects the default.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LoadOptions {
    /// The table's name.
    pub name: String,
    /// Comma-separated key columns, or `none`.
    pub key: String,
    /// `append` or `replace`.
    pub mode: String,
    /// The header's lines, or `none`.
    pub header: String,
    /// `day-first` or `month-first`.
    pub dates: String,
    /// `point` or `comma`.
    pub decimals: String,
    /// The character encoding.
    pub encoding: String,
    /// Comma-separated columns to index for search.
    pub search: String,
}

/// Files to preview or load.
pub struct LoadRequest {
    /// The user's token, which authorizes every step.
    pub token: String,
    /// The tenant that receives the rows.
    pub tenant: TenantId,
    /// Files below [`Loader::staging`], with their original names.
    pub files: Vec<PathBuf>,
    /// The user's choices.
    pub options: LoadOptions,
    /// Whether to plan the tables without changing anything.
    pub is_preview: bool,
}

/// Loads files into tables.
pub trait Loader: Send + Sync {
    /// Returns the directory for files that await loading.
    fn staging(&self) -> &Path;

    /// Returns `tables`, in the JSON format of `lakewright load`, and the `skipped` files.
    fn load(&self, request: LoadRequest) -> BoxFuture<'_, Result<serde_json::Value, Error>>;
}
