//! Loading files: choose, preview and confirm.

use std::time::Duration;

use askama::Template;
use axum::body::Body;
use axum::http::HeaderMap;
use lakewright_api::admin as pb;
use lakewright_proto::Step as RemedyStep;

use super::correction::Correction;
use super::load_notices::{Notices, take_step};
use super::loader::LoadOptions;
use super::multipart::Multipart;
use super::upload_state::{State, Step};
use super::uploads::{MAX_UPLOAD_BYTES, Upload};
use super::{dead_letters, entries, table_files, view};
use crate::web::{self, Context, Error, Form, Response, Result, fmt, url};

/// Work that takes longer is followed on a progress page.
const PATIENCE: Duration = Duration::from_secs(2);

#[derive(Template)]
#[template(path = "ingestion/load/choose.html")]
struct Choose {
    /// The ID and file names of each unfinished upload.
    pending: Vec<(String, String)>,
    has_templates: bool,
    /// The table and the file that the upload is to replace.
    replaced: Option<(String, pb::TableFile)>,
    action: String,
}

#[derive(Template)]
#[template(path = "ingestion/load/upload.html")]
struct Show<'a> {
    cx: &'a Context,
    state: &'a State,
    files: String,
    is_loading: bool,
    is_loaded: bool,
    notices: Notices<'a>,
    /// The files that the upload can replace.
    earlier_files: Vec<pb::TableFile>,
}

impl Show<'_> {
    /// Returns the name that loads the upload into similar tables, and those tables.
    fn similar(&self) -> Option<(&str, Vec<&str>)> {
        let tables = self.state.report.tables.iter().filter(|table| !table.similar_name.is_empty());
        let name = tables.clone().next()?.similar_name.as_str();
        let reached = tables.filter(|table| table.similar_name == name);
        Some((name, reached.map(|table| table.similar_table.as_str()).collect()))
    }
}

/// Returns how many rows of a keyed table's earlier file the upload cannot have a record for.
fn missing_rows(table: &pb::LoadedTable) -> u64 {
    let earlier = table.earlier_file.as_ref().map_or(0, |earlier| earlier.rows);
    earlier.saturating_sub(table.read.saturating_sub(table.inserted))
}

/// Asks the API whether the user may upload. A request without a file stores nothing.
async fn authorize(cx: &Context) -> Result<()> {
    let request = pb::UploadFileRequest {
        tenant: cx.tenant(),
        upload: "console".to_owned(),
        ..Default::default()
    };
    cx.admin().upload_file(futures::stream::iter([request])).await?;
    Ok(())
}

fn file_list(state: &State) -> String {
    match state.files.as_slice() {
        [first, rest @ ..] if rest.len() > 3 => format!("{first} and {} more files", rest.len()),
        all => all.join(", "),
    }
}

fn explorer(table: &pb::LoadedTable) -> String {
    crate::analysis::explore_table(&format!("silver.{}", table.table))
}

pub(super) async fn choose(cx: Context) -> Result<Response> {
    authorize(&cx).await?;
    let describe = |upload: &Upload| (upload.id.clone(), file_list(upload.state()));
    let pending = Upload::pending(&cx).await?.iter().map(describe).collect();
    let has_templates = entries::takes_direct_sales(&cx).await?;
    let table = cx.param("table");
    let id = cx.param("replace");
    let mut replaced = None;
    if !id.is_empty() {
        let mut files = table_files::replaceable(&cx, table).await?.into_iter();
        let gone = || Error::not_found(format!("{table} no longer has the file to replace"));
        replaced = Some((table.to_owned(), files.find(|file| file.id == id).ok_or_else(gone)?));
    }
    let action = url("/load", &[("table", table), ("replace", id)]);
    cx.render(
        view::page("load", "Load files"),
        &Choose { pending, has_templates, replaced, action },
    )
}

pub(super) async fn receive(cx: Context, headers: HeaderMap, body: Body) -> Result<Response> {
    let header = |name: &str| headers.get(name).and_then(|v| v.to_str().ok()).unwrap_or_default();
    let mut form = Multipart::new(header("content-type"), body)?;
    // The HTTP server enforces the declared length unless the body is chunked.
    let length = header("content-length")
        .parse::<u64>()
        .ok()
        .filter(|_| header("transfer-encoding").is_empty());
    let length =
        length.ok_or_else(|| Error::invalid("the upload needs a Content-Length header"))?;
    if let Err(refusal) = admit(&cx, length).await {
        form.drain().await;
        return Err(refusal);
    }
    // A task of its own deletes the stored part if the browser disconnects.
    let receiver = cx.clone();
    let stored = tokio::spawn(async move {
        let stored = Upload::receive(&receiver, length, &mut form).await;
        form.drain().await;
        stored
    });
    let options = LoadOptions {
        name: cx.param("table").to_owned(),
        replace_file: cx.param("replace").to_owned(),
        ..LoadOptions::default()
    };
    proceed(&cx, stored.await.map_err(stopped)??, Step::Previewing, options).await
}

async fn admit(cx: &Context, length: u64) -> Result<()> {
    authorize(cx).await?;
    if length > MAX_UPLOAD_BYTES {
        let limit = fmt::bytes(MAX_UPLOAD_BYTES);
        return Err(Error::invalid(format!(
            "the files exceed {limit}; put them in a folder or bucket and connect that"
        )));
    }
    Ok(())
}

/// Previews the load of a corrected dead letter.
pub(super) async fn correct(cx: Context, form: Form) -> Result<Response> {
    authorize(&cx).await?;
    let letter = dead_letters::selected(&cx).await?;
    let correction = Correction::of(&cx, &letter).await?.ok_or_else(|| {
        Error::invalid("only an open dead letter of an uploaded file can be corrected")
    })?;
    let (extension, text) = correction.file(&form.all("value"))?;
    let name = format!("correction-{}.{extension}", letter.address.replace('/', "-"));
    // A byte order mark takes precedence over the encoding that the table remembers.
    let text = if text.is_ascii() { text } else { format!("\u{feff}{text}") };
    let upload = Upload::correct(&cx, name, text, letter.address).await?;
    let options = LoadOptions {
        name: correction.table,
        // Two corrections can have the same contents.
        mode: "reload".to_owned(),
        header: if extension == "csv" { "1" } else { "" }.to_owned(),
        rejects_invalid: true,
        ..LoadOptions::default()
    };
    proceed(&cx, upload, Step::Previewing, options).await
}

fn stopped(e: tokio::task::JoinError) -> Error {
    Error::of_library("the upload failed", &e)
}

async fn proceed(
    cx: &Context,
    upload: Upload,
    step: Step,
    options: LoadOptions,
) -> Result<Response> {
    let page = format!("/load/{}", upload.id);
    if let Some(work) = upload.start(cx, step, options).await.map_err(stopped)?? {
        let _ = tokio::time::timeout(PATIENCE, work).await;
    }
    Ok(cx.redirect(&page, ""))
}

/// Returns the files that an upload can replace: those of its first existing table.
async fn earlier_files(cx: &Context, state: &State) -> Result<Vec<pb::TableFile>> {
    let existing = state.report.tables.iter().find(|table| !table.is_new && table.documents == 0);
    let table = match (existing, &state.report.question) {
        (Some(existing), _) => existing.table.as_str(),
        (None, Some(question)) => question.table.as_str(),
        (None, None) if state.report.tables.is_empty() => state.options.name.trim(),
        (None, None) => "",
    };
    if table.is_empty() || state.step() != Step::Ready || state.corrects.is_some() {
        return Ok(Vec::new());
    }
    let mut files = table_files::replaceable(cx, table).await?;
    // The chosen file may be older than these, or have the ID that it has in another table.
    let chosen = existing.and_then(|table| table.earlier_file.as_ref()?.file.clone());
    if let Some(chosen) = chosen.filter(|_| !state.options.replace_file.is_empty()) {
        let at = files.iter().position(|file| file.id == chosen.id).unwrap_or(files.len());
        files.retain(|file| file.id != chosen.id);
        files.insert(at, pb::TableFile { id: state.options.replace_file.clone(), ..chosen });
    }
    Ok(files)
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let upload = Upload::get(&cx).await?;
    let state = upload.state();
    let is_loaded = state.step() == Step::Loaded;
    let body = Show {
        cx: &cx,
        state,
        files: file_list(state),
        is_loading: state.step() == Step::Loading,
        is_loaded,
        notices: Notices { cx: &cx, report: &state.report, is_preview: !is_loaded },
        earlier_files: earlier_files(&cx, state).await?,
    };
    cx.render(view::page("load", &body.files).parent("Load files", "/load"), &body)
}

/// Returns the options of a form, as changed by the button that has sent it.
fn options_of(form: &Form, previewed: &LoadOptions) -> Result<LoadOptions> {
    let mode = form.get("mode");
    if !["", "append", "replace", "reload"].contains(&mode) {
        return Err(Error::invalid(format!(
            "unknown mode {mode:?}; use append, replace or reload"
        )));
    }
    // The button of an answer has a mode or a slice.
    let (rule, slice) = match form.get("answer") {
        "" => (form.get("rule"), form.get("slice")),
        rule @ ("append" | "merge") => (rule, ""),
        slice => ("", slice),
    };
    let button_or = |button: &str, field: &str| {
        form.get(if form.get(button).is_empty() { field } else { button }).to_owned()
    };
    let mut options = LoadOptions {
        name: button_or("into", "name"),
        replace_file: button_or("instead", "replace_file"),
        key: form.get("key").to_owned(),
        mode: mode.to_owned(),
        rule: rule.to_owned(),
        header: form.get("header").to_owned(),
        dates: form.get("dates").to_owned(),
        decimals: form.get("decimals").to_owned(),
        encoding: form.get("encoding").to_owned(),
        total_row: form.get("total_row").to_owned(),
        search: form.get("search").to_owned(),
        slice: slice.to_owned(),
        nested: form.get("nested").to_owned(),
        records_path: form.get("records_path").to_owned(),
        rejects_invalid: form.get("invalid") == "reject" || form.get("do") == "reject",
        no_quotes: !form.get("no_quotes").is_empty(),
        binary_hex: !form.get("binary_hex").is_empty(),
    };
    if let Some(step) = RemedyStep::named(form.get("step")) {
        take_step(&mut options, step);
    }
    // A replacement excludes the other meanings of an upload, so the latest choice stands.
    let is_exception = matches!(options.mode.as_str(), "append" | "replace");
    if !options.replace_file.is_empty() && options.replace_file != previewed.replace_file {
        options.rule.clear();
        options.slice.clear();
        if is_exception {
            options.mode.clear();
        }
    } else if is_exception || !options.rule.is_empty() || !options.slice.is_empty() {
        options.replace_file.clear();
    }
    Ok(options)
}

pub(super) async fn act(cx: Context, form: Form) -> Result<Response> {
    let upload = Upload::get(&cx).await?;
    let options = options_of(&form, &upload.state().options)?;
    // A load must do what its preview showed.
    let is_previewed = upload.state().options == options;
    let step = match form.get("do") {
        "discard" => {
            return Ok(match upload.discard().await? {
                true => cx.redirect("/load", "Discarded the upload."),
                false => cx.redirect(&format!("/load/{}", cx.path("id")), ""),
            });
        }
        "load" if is_previewed => Step::Loading,
        _ => Step::Previewing,
    };
    proceed(&cx, upload, step, options).await
}
