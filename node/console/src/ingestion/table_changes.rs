//! A Silver table's operations, and undoing, deleting and deciding about its files. Each
//! change is previewed first.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use tonic::{Code, Streaming};

use super::{table_alteration, table_files, view};
use crate::web::{Context, Error, Form, Params, Response, Result, fmt, segment};

#[derive(Template)]
#[template(path = "ingestion/table/changes.html")]
struct Changes<'a> {
    cx: &'a Context,
    history: pb::ListOperationsResponse,
    /// The files in effect, which a held one can replace.
    earlier_files: Vec<pb::TableFile>,
    /// The rules that the user can choose, if the table takes files.
    rules: Vec<String>,
    alter_forms: String,
}

impl Changes<'_> {
    /// Returns whether the user can upload a file in the place of another.
    fn can_replace(&self) -> bool {
        let has_exports = matches!(self.history.rule.as_str(), "folder" | "manifest");
        self.cx.can(Action::ManageConnectors) && !has_exports
    }
}

/// What a change does or would do.
#[derive(Default)]
struct Effect {
    action: String,
    button: &'static str,
    /// The operation or table that was previewed, in case another has taken its place.
    id: String,
    counts: Vec<(&'static str, String)>,
    notes: Vec<String>,
}

#[derive(Template)]
#[template(path = "ingestion/table/confirm.html")]
struct Confirm<'a> {
    effect: Effect,
    fields: Vec<(&'a str, &'a str)>,
    href: String,
}

fn href(cx: &Context) -> String {
    format!("/tables/{}", segment(cx.path("name")))
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    render(&cx, None).await
}

async fn render(cx: &Context, error: Option<Error>) -> Result<Response> {
    let table = cx.path("name").to_owned();
    let history = table_files::operations(cx, &table).await?.into_inner();
    let request = pb::DescribeTableRequest { tenant: cx.tenant(), table };
    let described = cx.admin().describe_table(request).await?.into_inner();
    let alter_forms = table_alteration::forms(cx).await?;
    let mut page = view::page("tables", "Undo or change").parent(cx.path("name"), href(cx));
    if let Some(error) = error {
        page = page.rejected(error);
    }
    let earlier_files = table_files::in_effect(&history.operations);
    let rules = table_files::other_rules(&history, &described.columns);
    cx.render(page, &Changes { cx, history, earlier_files, rules, alter_forms })
}

pub(super) async fn act(cx: Context, form: Form) -> Result<Response> {
    let is_preview = form.get("confirmed").is_empty();
    let user = cx.clone();
    let params = Params::clone(&form);
    // A change can rebuild the table, and closing the tab must not cancel it.
    let call = tokio::spawn(async move {
        match params.get("do") {
            "undo" | "redo" | "apply" | "replace" | "skip" => {
                Box::pin(undo(&user, &params, is_preview)).await
            }
            "rule" => Box::pin(confirm_rule(&user, &params, is_preview)).await,
            "delete" => Box::pin(delete(&user, &params, is_preview)).await,
            other => Err(Error::invalid(format!("unknown change {other:?}"))),
        }
    });
    match call.await.map_err(|e| Error::of_library("the change failed", &e))? {
        Err(e) if e.code == Code::PermissionDenied => Err(e),
        Err(e) => render(&cx, Some(e)).await,
        Ok(effect) if is_preview => {
            let page = view::page("tables", effect.button).parent(cx.path("name"), href(&cx));
            cx.render(page, &Confirm { effect, fields: form.iter().collect(), href: href(&cx) })
        }
        Ok(effect) => {
            let to = if form.get("do") == "delete" { "/tables".to_owned() } else { href(&cx) };
            Ok(cx.redirect(&to, &format!("Done: {}.", effect.action)))
        }
    }
}

/// Waits for the only message of a response.
async fn outcome<T>(response: tonic::Response<Streaming<T>>) -> Result<T> {
    let message = response.into_inner().message().await?;
    message.ok_or_else(|| Error::internal("the change ended without a result"))
}

async fn undo(cx: &Context, form: &Params, dry_run: bool) -> Result<Effect> {
    let (button, verb, choice) = match form.get("do") {
        "undo" => ("Undo", "undo", ""),
        "redo" => ("Redo", "redo", ""),
        "skip" => ("Skip", "skip", "skip"),
        "replace" => ("Replace", "replace a file with", "apply"),
        _ => ("Apply", "apply", "apply"),
    };
    let replace_file = if form.get("do") == "replace" { form.get("replace_file") } else { "" };
    let request = pb::UndoOperationRequest {
        tenant: cx.tenant(),
        table: cx.path("name").to_owned(),
        id: form.get(if dry_run { "operation" } else { "confirmed" }).to_owned(),
        redo: form.get("do") == "redo",
        dry_run,
        choice: choice.to_owned(),
        replace_file: replace_file.to_owned(),
        ..Default::default()
    };
    let done = outcome(cx.admin().undo_operation(request).await?).await?;
    let operation = done.operation.unwrap_or_default();
    let title = if form.get("title").is_empty() { &operation.summary } else { form.get("title") };
    let counts = [
        ("Rows inserted", done.inserted),
        ("Updated", done.updated),
        ("Deleted", done.deleted),
        ("Unchanged", done.unchanged),
    ];
    Ok(Effect {
        action: format!("{verb} “{title}”"),
        button,
        id: operation.id,
        counts: counts.map(|(label, rows)| (label, fmt::count(rows))).into(),
        notes: done.notes,
    })
}

/// Confirms the table's rule, which applies its held files.
async fn confirm_rule(cx: &Context, form: &Params, is_preview: bool) -> Result<Effect> {
    let table = cx.path("name").to_owned();
    let name = table.strip_prefix("silver.").unwrap_or(&table).to_owned();
    let request =
        pb::ListOperationsRequest { tenant: cx.tenant(), table, limit: 1, ..Default::default() };
    let history = cx.admin().list_operations(request).await?.into_inner();
    let rule = form.get("answer");
    if rule.is_empty() {
        return Err(Error::invalid("choose a rule"));
    }
    if !is_preview {
        let is_mode = matches!(rule, "append" | "merge");
        let options = pb::LoadOptions {
            tenant: cx.tenant(),
            name: name.clone(),
            mode: if is_mode { rule } else { "" }.to_owned(),
            slice: if is_mode { "" } else { rule }.to_owned(),
            ..Default::default()
        };
        let request =
            pb::LoadFilesRequest { options: Some(options), end: true, ..Default::default() };
        let mut events =
            cx.admin().load_files(futures::stream::iter([request])).await?.into_inner();
        while events.message().await?.is_some() {}
    }
    let mut counts = Vec::new();
    if let Some(question) = &history.question {
        counts.push(("Held files", fmt::count(question.files)));
        counts.push(("Rows now", fmt::count(question.rows)));
        let answer = question.answers.iter().find(|answer| table_files::rule_of(answer) == rule);
        counts.extend(answer.map(|answer| ("Estimated rows afterwards", fmt::count(answer.rows))));
    }
    let mut notes = vec![format!(
        "{} The rule applies to all held and later files.",
        table_files::rule_help(rule)
    )];
    if history.has_key && !matches!(rule, "merge" | "table") {
        let note =
            "The table can lose its key. Records that the key has merged then become rows again.";
        notes.push(note.to_owned());
    }
    Ok(Effect {
        action: format!("set the rule “{}”", table_files::rule_name(rule)),
        button: "Confirm the rule",
        id: name,
        counts,
        notes,
    })
}

async fn delete(cx: &Context, form: &Params, plan: bool) -> Result<Effect> {
    let table = if plan { cx.path("name") } else { form.get("confirmed") }.to_owned();
    let what = Some(pb::delete_request::What::Table(table));
    let request = pb::DeleteRequest { tenant: cx.tenant(), what, plan, ..Default::default() };
    let done = cx.admin().delete(request).await?.into_inner();
    Ok(Effect {
        action: format!("delete {}", done.what),
        button: "Delete permanently after a day",
        id: done.id,
        notes: done.notes,
        ..Effect::default()
    })
}
