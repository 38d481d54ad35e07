//! `lakewright undo`: shows the effect of taking back an operation, and then does so.
//! `lakewright resolve` answers the question about a table's held files, or decides about one.

use clap::Args;
use lakewright_api::admin::{
    ListOperationsRequest, LoadOptions, TableOperation, UndoOperationRequest, UndoOperationResponse,
};
use lakewright_proto::{Error, invalid};
use serde_json::{Value, json};

use crate::client::confirm::confirm;
use crate::client::lists::notice_limit;
use crate::client::{Admin, change_interrupted, explain, explain_change};
use crate::output::{Format, derived};
use crate::{Context, local};

#[derive(Debug, Args)]
pub(crate) struct UndoArgs {
    /// Silver table.
    table: String,
    /// ID of the load, run, delivery or column change. Defaults to the last one.
    #[arg(long, value_name = "ID")]
    run: Option<String>,
    /// Take back only the last delivery of this file.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["run", "list"])]
    file: Option<String>,
    /// Reverse an undo, by default the last one.
    #[arg(long)]
    redo: bool,
    /// List the table's recent operations.
    #[arg(long, conflicts_with_all = ["run", "redo", "dry_run", "yes"])]
    list: bool,
    /// With --list, also list each file.
    #[arg(long, requires = "list")]
    files: bool,
    /// With --list, the maximum number of operations. Defaults to 100.
    #[arg(long, value_name = "N", requires = "list", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
    /// Show the effect without changing the table.
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long, short)]
    yes: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ResolveArgs {
    /// Silver table.
    table: String,
    /// The table's rule, which applies to all held and later files, or `apply` or `skip` for one
    /// file. Omit it to see the question and the held files.
    #[arg(value_parser = ["append", "merge", "replace", "apply", "skip"])]
    choice: Option<String>,
    /// With `replace`, the rows that each export replaces: table, which is the default, manifest,
    /// folder, file or column:NAME.
    #[arg(long, value_name = "SLICE", requires = "choice")]
    slice: Option<String>,
    /// With `merge`, the comma-separated key columns, if the table lacks the right key.
    #[arg(long, value_name = "COLUMNS", value_delimiter = ',', requires = "choice")]
    key: Vec<String>,
    /// The file to apply or skip, if several are held, or a skipped one to apply.
    #[arg(long, value_name = "NAME", requires = "choice")]
    file: Option<String>,
    /// Its ID, if several versions are held.
    #[arg(long, value_name = "ID", requires = "choice", conflicts_with = "file")]
    delivery: Option<String>,
    /// With `apply`, the name or ID of the earlier file whose rows it replaces.
    #[arg(long, value_name = "FILE", requires = "choice")]
    replace_file: Option<String>,
    /// Show the effect without changing the table.
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long, short)]
    yes: bool,
}

pub(crate) async fn run(ctx: &Context, args: UndoArgs) -> Result<(), Error> {
    let UndoArgs { table, run, file, redo, list, files, limit, dry_run, yes } = args;
    let admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    if list {
        let limit = limit.unwrap_or(100);
        let request = ListOperationsRequest { tenant, table, files, limit, ..Default::default() };
        let response = lakewright_api::whole_list!(admin, list_operations, operations, request)
            .map_err(|s| explain(&s))?;
        let rows = derived::rows(&response.get_ref().operations);
        let columns = [
            ("ID", "id"),
            ("STARTED", "started_at"),
            ("KIND", "kind"),
            ("STATE", "state"),
            ("RECORDS", "records"),
            ("WITHDRAWN", "withdrawn"),
            ("SUMMARY", "summary"),
        ];
        ctx.out.list(&rows, &columns, "no operations")?;
        if response.get_ref().truncated {
            notice_limit(rows.len());
        }
        return Ok(());
    }
    let id = run.unwrap_or_default();
    let file = file.unwrap_or_default();
    let choice = String::new();
    let request = UndoOperationRequest {
        tenant,
        table,
        id,
        redo,
        dry_run,
        file,
        choice,
        ..Default::default()
    };
    apply(ctx, admin, request, yes).await
}

/// Prints a table's question and its held files.
async fn list_held(ctx: &Context, admin: Admin, table: String) -> Result<(), Error> {
    // The limit does not apply to held deliveries.
    let request =
        ListOperationsRequest { tenant: ctx.tenant(), table, limit: 1, ..Default::default() };
    let listing = lakewright_api::whole_list!(admin, list_operations, operations, request)
        .map_err(|s| explain(&s))?
        .into_inner();
    let question = listing.question.unwrap_or_default();
    let mut rows: Vec<Value> =
        listing.operations.iter().filter(|of| of.state == "held").map(derived::json).collect();
    rows.iter_mut().for_each(|row| row["answers"] = derived::json(&question.answers));
    let columns =
        [("ID", "id"), ("FILE", "summary"), ("RECORDS", "records"), ("REASON", "question")];
    ctx.out.list(&rows, &columns, "no held deliveries")?;
    if ctx.out.format() == Format::Table {
        question.text.lines().try_for_each(|line| ctx.out.line(line))?;
    }
    Ok(())
}

pub(crate) async fn resolve(ctx: &Context, args: ResolveArgs) -> Result<(), Error> {
    let ResolveArgs { table, choice, slice, key, file, delivery, replace_file, dry_run, yes } =
        args;
    let admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let Some(choice) = choice else { return Box::pin(list_held(ctx, admin, table)).await };
    if replace_file.is_some() && choice != "apply" {
        return Err(invalid("--replace-file belongs to the choice apply"));
    }
    if !matches!(choice.as_str(), "apply" | "skip") {
        if file.is_some() || delivery.is_some() {
            return Err(invalid(format!(
                "{choice} is a rule for all files of {table}; omit the file, or choose apply or skip"
            )));
        }
        if dry_run {
            return Box::pin(list_held(ctx, admin, table)).await;
        }
        let options = LoadOptions {
            tenant,
            name: table.strip_prefix("silver.").unwrap_or(&table).to_owned(),
            mode: choice,
            slice: slice.unwrap_or_default(),
            key,
            ..LoadOptions::default()
        };
        return Box::pin(super::load::confirm_rule(ctx, options)).await;
    }
    if slice.is_some() || !key.is_empty() {
        return Err(invalid("--slice and --key belong to the choices replace and merge"));
    }
    let id = delivery.unwrap_or_default();
    let file = file.unwrap_or_default();
    let request = UndoOperationRequest {
        tenant,
        table,
        id,
        redo: false,
        replace_file: replace_file.unwrap_or_default(),
        dry_run,
        file,
        choice,
        ..Default::default()
    };
    apply(ctx, admin, request, yes).await
}

async fn apply(
    ctx: &Context,
    mut admin: Admin,
    mut request: UndoOperationRequest,
    yes: bool,
) -> Result<(), Error> {
    let dry_run = request.dry_run;
    request.dry_run |= !yes;
    let mut done = call(ctx, &mut admin, &request).await?;
    if request.dry_run && !dry_run {
        confirm(&describe(&request, &done), "Continue?")?;
        // Another load may have become the last one.
        request.id = done.operation.unwrap_or_default().id;
        request.dry_run = false;
        done = call(ctx, &mut admin, &request).await?;
    }
    let value = derived::json_with(&done, json!({ "table": request.table, "dry_run": dry_run }));
    if !dry_run {
        Box::pin(local::publish(ctx, admin)).await;
    }
    ctx.out.summary(&describe(&request, &done), &value)?;
    if !dry_run && !request.redo && request.choice.is_empty() {
        ctx.out.hint(&format!("to reverse this: lakewright undo {} --redo", request.table));
    }
    Ok(())
}

async fn call(
    ctx: &Context,
    admin: &mut Admin,
    request: &UndoOperationRequest,
) -> Result<UndoOperationResponse, Error> {
    let answer = async {
        let mut stream = admin
            .undo_operation(request.clone())
            .await
            .map_err(|s| explain_change(&s))?
            .into_inner();
        stream.message().await.map_err(|s| explain_change(&s))?.ok_or_else(change_interrupted)
    };
    ctx.with_status(&format!("rebuilding {} from Bronze", request.table), Box::pin(answer)).await
}

fn describe(request: &UndoOperationRequest, done: &UndoOperationResponse) -> String {
    let TableOperation { id, kind, summary, .. } = done.operation.clone().unwrap_or_default();
    let chosen = format!(
        "{} {} for",
        if request.dry_run { "would choose" } else { "chose" },
        request.choice
    );
    let verb = match (request.dry_run, request.redo) {
        _ if !request.choice.is_empty() => chosen.as_str(),
        (true, false) => "would undo",
        (true, true) => "would redo",
        (false, false) => "undid",
        (false, true) => "redid",
    };
    let UndoOperationResponse { inserted, updated, deleted, unchanged, notes, .. } = done;
    let rows = format!(
        "{inserted} rows inserted, {updated} updated, {deleted} deleted, {unchanged} unchanged"
    );
    format!(
        "{}: {verb} {kind} {id} ({summary}): {}",
        request.table,
        [&[rows], &notes[..]].concat().join("; ")
    )
}
