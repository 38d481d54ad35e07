//! `lakewright load`: loads files into tables.

pub(crate) mod console;
mod documents;
mod examine;
mod groups;
mod ingest;
mod input;
mod overwrite;
mod packs;
mod plan;
mod preview;
mod progress;
mod search;
mod summary;
mod upload;

use clap::{Args, ValueEnum};
use lakewright_actors::packs::infer::keys::{Choice, Load};
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::packs::infer::{DayPosition, DecimalSeparator, FormatHints, Table};
use lakewright_api::admin::GetTenantRequest;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::paths::validate_table;
use serde_json::{json, Value};

use crate::cli::client::{explain, Admin};
use crate::cli::output::Format;
use crate::cli::{local, Context};
use documents::Collection;
use examine::EarlyUpload;
use groups::Group;
use ingest::{ingest_file, Destination};
use input::{legacy_encoding, Input, Spooled};
use packs::{pin_files, stored_pack};
use plan::Plan;

#[derive(Debug, Args)]
pub(crate) struct LoadArgs {
    /// Files, directories, s3://bucket/prefix, or - for standard input. Without files, --name and
    /// --key change a table's key and rebuild it from every record loaded so far.
    #[arg(required_unless_present_all = ["name", "key"], value_name = "FILE")]
    pub files: Vec<String>,
    #[command(flatten)]
    pub hints: Hints,
    /// Add the records as new rows, without updating or deleting any row.
    #[arg(long, conflicts_with_all = ["key", "replace"])]
    pub append: bool,
    /// Replace all rows of the table with these records.
    #[arg(long, requires = "files")]
    pub replace: bool,
    #[command(flatten)]
    pub search: search::SearchArgs,
}

/// Overrides for schema inference.
#[derive(Clone, Debug, Args)]
pub(crate) struct Hints {
    /// Table name. Defaults to the file name.
    #[arg(long, value_name = "TABLE")]
    pub name: Option<String>,
    /// Comma-separated columns that identify a row, or `none` to keep every record.
    #[arg(long, value_name = "COLUMNS", value_delimiter = ',')]
    pub key: Vec<String>,
    /// Header line, such as 3, lines, such as 3-4, or `none`. Detected by default.
    #[arg(long, value_name = "LINES")]
    pub header: Option<String>,
    /// Order of day and month in ambiguous dates such as 03/04/2026.
    #[arg(long, value_enum)]
    pub dates: Option<DateOrder>,
    /// Decimal separator in ambiguous numbers such as 1,234.
    #[arg(long, value_enum)]
    pub decimals: Option<DecimalMark>,
    /// Character encoding, such as windows-1252. Detected by default.
    #[arg(long, value_name = "NAME")]
    pub encoding: Option<String>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum DateOrder {
    /// Read 03/04 as 3 April.
    DayFirst,
    /// Read 03/04 as 4 March.
    MonthFirst,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum DecimalMark {
    /// 1,234.56
    Point,
    /// 1.234,56
    Comma,
}

impl Hints {
    fn choice(&self) -> Choice {
        match self.key.as_slice() {
            [] => Choice::Automatic,
            [only] if only == "none" => Choice::Key(Vec::new()),
            columns => Choice::Key(columns.iter().map(|name| name.trim().to_owned()).collect()),
        }
    }

    fn answers(&self) -> FormatHints {
        let days = self.dates.map(|order| match order {
            DateOrder::DayFirst => DayPosition::First,
            DateOrder::MonthFirst => DayPosition::Second,
        });
        let points = self.decimals.map(|mark| match mark {
            DecimalMark::Point => DecimalSeparator::Point,
            DecimalMark::Comma => DecimalSeparator::Comma,
        });
        FormatHints { days, points }
    }
}

pub(crate) fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

fn no_records(files: &[String], skipped: &[String]) -> Error {
    match skipped {
        [] => invalid(format!("no records found in {}", files.join(", "))),
        reasons => invalid(reasons.join("; ")),
    }
}

/// Prints an inferred pack without loading the files (`lakewright pack infer`).
pub(crate) async fn infer(ctx: &Context, files: &[String], hints: &Hints) -> Result<(), Error> {
    let (groups, skipped) = groups::find(ctx, files, hints, false).await?;
    let Some(first) = groups.first() else { return Err(no_records(files, &skipped)) };
    let (choice, mut notices, mut tables) = (hints.choice(), skipped, Vec::new());
    for group in &groups {
        let load = Load { choice: &choice, stored: None, replaces: false };
        let mut found = plan::examine(None, ctx.out, group, hints, load).await?;
        notices.extend(preview::ambiguity_messages(&found.table));
        notices.extend(found.notices);
        notices.extend(found.table.guessed_key().filter(|_| choice == Choice::Automatic));
        if let Some(sheet) = group.sheet() {
            sheet.clone_into(&mut found.table.stream);
        }
        tables.push(found.table);
    }
    notices.iter().for_each(|notice| ctx.out.remark(notice));
    ctx.out.bytes(Table::pack(&first.name, &tables).as_bytes())
}

/// `lakewright load`.
pub(crate) async fn run(ctx: &Context, args: LoadArgs) -> Result<(), Error> {
    let (documents, groups, skipped) = Box::pin(find(ctx, &args)).await?;
    skipped.iter().for_each(|why| ctx.out.remark(why));
    let (ctx, is_new) = local::ready(ctx).await?;
    let (ctx, admin) = (&ctx, &ctx.admin().await?);
    let tenant = &tenant_slug(ctx, admin).await?;
    let planned = Box::pin(plan_all(ctx, admin, tenant, &args, groups)).await;
    if planned.is_err() && is_new {
        local::end(ctx).await?;
    }
    let mut loaded =
        Box::pin(load_all(ctx, admin, tenant, &args, planned?, &documents, &skipped)).await?;
    let failure = loaded.iter().find_map(total_rejection);
    let next = Box::pin(search::enable(ctx, admin, tenant, &args.search, &mut loaded)).await?;
    Box::pin(local::publish(ctx, admin.clone())).await;
    let first = loaded.first().and_then(|summary| summary["table"].as_str());
    let next = next.or_else(|| first.map(|table| format!("SELECT * FROM {table} LIMIT 10")));
    if let Some(query) = next.filter(|_| failure.is_none()) {
        ctx.out.remark(&format!("\nnext: lakewright sql \"{query}\""));
    }
    if is_new {
        ctx.out.remark(
            "the node is running in the background; stop it with `lakewright stop` and restart it \
             with `lakewright start`",
        );
    }
    if ctx.out.format() == Format::Json {
        ctx.out.json(&Value::from(loaded))?;
    }
    failure.map_or(Ok(()), Err)
}

/// Returns the documents and tables in the files, and the reasons why others are skipped.
async fn find(
    ctx: &Context,
    args: &LoadArgs,
) -> Result<(Vec<Collection>, Vec<Group>, Vec<String>), Error> {
    args.hints.name.as_deref().map(validate_table).transpose()?;
    let (documents, rest) = documents::find(ctx, &args.files, &args.hints)?;
    let (groups, skipped) = groups::find(ctx, &rest, &args.hints, args.replace).await?;
    if groups.is_empty() && documents.is_empty() && !args.files.is_empty() {
        return Err(no_records(&args.files, &skipped));
    }
    Ok((documents, groups, skipped))
}

/// Loads the planned tables and the documents, and returns a summary for each table.
async fn load_all(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    args: &LoadArgs,
    plans: Vec<Plan>,
    documents: &[Collection],
    skipped: &[String],
) -> Result<Vec<Value>, Error> {
    let (mut loaded, mut taken) = (Vec::new(), Vec::new());
    for plan in plans {
        let destination = Destination { ctx, admin, tenant, table: &plan.group.name };
        let outcome = Box::pin(destination.load(&plan, args.replace)).await;
        if let Some(sent) = plan.sent.as_ref().filter(|_| outcome.is_err()) {
            // An upload that cannot be deleted expires.
            let _ = Box::pin(upload::clear(admin, tenant, &sent.upload)).await;
        }
        let mut summary = outcome?;
        summary["skipped"] = json!(skipped);
        loaded.push(summary);
        taken.push(plan.group.name);
    }
    if let (true, Some(table), Choice::Key(key)) =
        (args.files.is_empty(), &args.hints.name, args.hints.choice())
    {
        loaded.push(Box::pin(change_key(&Destination { ctx, admin, tenant, table }, &key)).await?);
    }
    for collection in documents {
        loaded
            .extend(Box::pin(documents::load(ctx, admin, tenant, collection, &taken, args)).await?);
    }
    Ok(loaded)
}

/// Returns the error for a table that accepted none of its records.
fn total_rejection(summary: &Value) -> Option<Error> {
    let (read, rejected) = (summary["read"].as_u64()?, summary["rejected"].as_u64()?);
    let table = summary["table"].as_str()?;
    (rejected > 0 && rejected >= read).then(|| {
        invalid(format!(
            "all {rejected} records for {table} were rejected; see `lakewright deadletter list`"
        ))
    })
}

async fn tenant_slug(ctx: &Context, admin: &Admin) -> Result<String, Error> {
    let request = GetTenantRequest { tenant: ctx.tenant() };
    let tenant =
        admin.clone().get_tenant(request).await.map_err(|s| explain(&s))?.into_inner().slug;
    if tenant == "system" {
        return Err(invalid(
            "cannot load data into the system tenant; select another tenant with --tenant, or \
             create one with `lakewright tenant create`",
        ));
    }
    Ok(tenant)
}

/// Returns the existing table, if any. `is_chosen` is true if the user named it as the destination.
async fn stored(
    to: &Destination<'_>,
    input: Option<&Input>,
    is_chosen: bool,
) -> Result<Option<Stored>, Error> {
    let row_keys = to.row_keys(input).await?;
    let files = match is_chosen {
        true => packs::chosen_pack(to.admin, to.tenant, to.table).await?,
        false => stored_pack(to.admin, to.tenant, to.table).await?,
    };
    (!files.is_empty()).then(|| Stored::new(files, to.table, row_keys)).transpose()
}

/// Plans every table first, so that a refusal changes none of them.
async fn plan_all(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    args: &LoadArgs,
    groups: Vec<Group>,
) -> Result<Vec<Plan>, Error> {
    let mut plans = Vec::new();
    // The console also plans for previews, and another table could be refused after the upload.
    let uploads_early = groups.len() == 1 && !ctx.is_embedded();
    let stems: Vec<String> =
        groups.iter().map(|g| g.short_name().unwrap_or_else(|| g.name.clone())).collect();
    for mut group in groups {
        // As in earlier releases, `a.b.csv` loads into `a`, unless other files use that name.
        if let Some(short) = group.short_name().filter(|_| args.hints.name.is_none()) {
            let to = Destination { ctx, admin, tenant, table: &short };
            let is_own = match stored(&to, group.inputs.first(), false).await {
                Ok(None) => stems.iter().filter(|stem| **stem == short).count() == 1,
                Ok(Some(_)) => group.continues(ctx, tenant, &short).await?,
                Err(e) if e.code == ErrorCode::InvalidArgument => false,
                Err(e) => return Err(e),
            };
            if is_own && stored_pack(admin, tenant, &group.name).await?.is_empty() {
                group.name = short;
            }
        }
        let destination = Destination { ctx, admin, tenant, table: &group.name };
        let is_chosen = args.hints.name.as_ref() == Some(&group.name);
        let existing = stored(&destination, group.inputs.first(), is_chosen).await?;
        if existing.is_none() {
            Box::pin(super::demo::check_new_table(admin, tenant, &group.name)).await?;
        }
        let early = match uploads_early {
            true => Box::pin(EarlyUpload::of(&group, args, existing.as_ref())).await,
            false => None,
        };
        let planning = Box::pin(plan::plan(ctx, tenant, args, group, existing));
        plans.push(match early {
            Some(upload) => Box::pin(upload.during(ctx.out, admin, tenant, planning)).await?,
            None => planning.await?,
        });
    }
    Ok(plans)
}

/// Changes a table's key and waits for its rebuild from Bronze.
async fn change_key(to: &Destination<'_>, columns: &[String]) -> Result<Value, Error> {
    let table = to.table;
    let Some(mut target) = stored(to, None, false).await? else {
        return Err(invalid(format!("table {table} does not exist; specify the files to load")));
    };
    let before = to.rebuilt().await?;
    target.declare_key(columns)?;
    let key = target.key_columns();
    pin_files(to.admin, to.tenant, table, target.files).await?;
    let rows = to.rebuilt().await?;
    if to.ctx.out.format() != Format::Json {
        let shown = if key.is_empty() { "none".to_owned() } else { key.join(",") };
        to.ctx.out.line(&format!("{table}: key {shown}, {rows} rows (previously {before})"))?;
    }
    Ok(json!({ "table": table, "key": key, "rows": rows, "previous_rows": before }))
}
