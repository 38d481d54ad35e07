//! `lakewright load`: loads files into tables.

mod call;
mod progress;
mod report;

use std::io::IsTerminal as _;

use clap::{Args, ValueEnum};
use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::{LoadFilesResponse, LoadOptions, LoadResult};
use lakewright_load::{Client, Found};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_storage::paths::validate_table;

use super::model;
use crate::output::Format;
use crate::{Context, local};
pub(crate) use call::confirm_rule;
use progress::Progress;

/// The most files that a suggested command lists.
const MAX_ARGUMENTS: usize = 20;

#[derive(Debug, Args)]
pub(crate) struct LoadArgs {
    /// Files, directories, s3://bucket/prefix, or - for standard input. Without files, --name and
    /// --key change a table's key and rebuild it from every record loaded so far.
    #[arg(required_unless_present_all = ["name", "key"], required_unless_present_any = ["mode", "slice", "records_path"], value_name = "FILE")]
    pub files: Vec<String>,
    #[command(flatten)]
    pub hints: Hints,
    /// Add the records as new rows, without updating or deleting any row.
    #[arg(long, conflicts_with_all = ["key", "replace"])]
    pub append: bool,
    /// Replace all rows of the table with these records.
    #[arg(long, requires = "files")]
    pub replace: bool,
    /// Replace only the rows of one earlier file, given by its name or by its ID from
    /// `undo --list --files`.
    #[arg(long, value_name = "FILE", requires = "files", conflicts_with_all = ["append", "replace", "mode", "slice"])]
    pub replace_file: Option<String>,
    /// Confirm the table's rule: what this and every later file means, also in its watched folder.
    /// Needs no files.
    #[arg(long, value_enum, conflicts_with_all = ["append", "replace"])]
    pub mode: Option<Mode>,
    /// Confirm the rule that each delivery replaces these rows: table, manifest, folder, file or
    /// column:NAME. Needs no files.
    #[arg(long, value_name = "SLICE", conflicts_with_all = ["append", "replace", "mode"])]
    pub slice: Option<String>,
    /// Report what the load would do, without changing anything.
    #[arg(long, requires = "files")]
    pub dry_run: bool,
    /// Reject records with values such as TBD, instead of changing their columns to text. With
    /// --replace, also allow the rows of rejected records to be deleted.
    #[arg(long, requires = "files")]
    pub reject_invalid: bool,
    /// Also load files that repeat earlier ones, or that are older than those in the table.
    #[arg(long)]
    pub reload: bool,
    /// Read the Word files (.docx) in directories too. One that is an argument is always read.
    #[arg(long)]
    pub word: bool,
    /// Text columns to make searchable, as the index TABLE_text. Documents are indexed by default.
    #[arg(long = "search", value_name = "COLUMN", value_delimiter = ',')]
    pub search_columns: Vec<String>,
    /// Embedding model for semantic search: a model in the lake or the embedding service, or a
    /// path or OWNER/NAME to add, such as sentence-transformers/all-MiniLM-L6-v2.
    #[arg(long, value_name = "NAME")]
    pub model: Option<String>,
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
    /// Character encoding, such as windows-1252, also for later loads into the table.
    /// By default, text is UTF-8 unless it has a byte order mark.
    #[arg(long, value_name = "NAME")]
    pub encoding: Option<String>,
    /// What to do with a last row that is labelled as a total but is not the sum.
    #[arg(long, value_enum)]
    pub total_row: Option<TotalRow>,
    /// Read the quotes in CSV files as ordinary characters.
    #[arg(long)]
    pub no_quotes: bool,
    /// Read every binary value as hexadecimal, also in later loads into the table.
    #[arg(long)]
    pub binary_hex: bool,
    /// Record where JSON documents have their records: a path such as result.items, $ for one
    /// record, or * for a table for each list. Detected by default. Needs no files.
    #[arg(long, value_name = "PATH")]
    pub records_path: Option<String>,
    /// What objects and lists become, also in later loads into the table.
    #[arg(long, value_enum)]
    pub nested: Option<Nested>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Nested {
    /// Only jsonb columns, which is the default.
    Json,
    /// Also a column for each field of an object.
    Columns,
    /// Also those columns, and a child table for each list.
    Tables,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Mode {
    /// Update the rows with the same key.
    Merge,
    /// Add rows.
    Append,
    /// Keep only the rows of the latest export, as --slice table does.
    Replace,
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

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum TotalRow {
    /// It is a total.
    Skip,
    /// It is a record.
    Keep,
}

pub(super) fn value_name(choice: Option<impl ValueEnum>) -> String {
    let value = choice.and_then(|choice| choice.to_possible_value());
    value.map(|value| value.get_name().to_owned()).unwrap_or_default()
}

impl Hints {
    fn options(&self, discovered: &Found) -> LoadOptions {
        LoadOptions {
            name: self.name.clone().unwrap_or_default(),
            key: self.key.clone(),
            header: self.header.clone().unwrap_or_default(),
            dates: value_name(self.dates),
            decimals: value_name(self.decimals),
            encoding: self.encoding.clone().unwrap_or_default(),
            total_row: value_name(self.total_row),
            no_quotes: self.no_quotes,
            binary_hex: self.binary_hex,
            records_path: self.records_path.clone().unwrap_or_default(),
            nested: value_name(self.nested),
            keep_order: discovered.keep_order,
            ..LoadOptions::default()
        }
    }
}

/// Prints an inferred pack without loading the files (`lakewright pack infer`).
pub(crate) async fn infer(ctx: &Context, files: &[String], hints: &Hints) -> Result<(), Error> {
    let discovered = lakewright_load::find(files, lakewright_load::Documents::None)?;
    discovered.unreadable.iter().for_each(|why| ctx.out.remark(why));
    let options = hints.options(&discovered);
    let (client, mut events) = Client::local();
    let print = async {
        let mut progress = Progress::new(ctx.out);
        while let Some(Ok(LoadFilesResponse { event: Some(event) })) = events.recv().await {
            progress.follow(&event);
            if let Event::Notice(notice) = event {
                ctx.out.remark(&notice);
            }
        }
    };
    let (pack, ()) =
        tokio::join!(Box::pin(lakewright_load::infer(client, &discovered.files, &options)), print);
    ctx.out.bytes(pack?.as_bytes())
}

/// `lakewright load`.
pub(crate) async fn run(ctx: &Context, args: LoadArgs) -> Result<(), Error> {
    args.hints.name.as_deref().map(validate_table).transpose()?;
    let documents = match args.word {
        true => lakewright_load::Documents::WithWord,
        false => lakewright_load::Documents::Default,
    };
    let discovered = lakewright_load::find(&args.files, documents)?;
    let is_replacement = args.replace || args.replace_file.is_some();
    if let Some(why) = discovered.unreadable.first().filter(|_| is_replacement) {
        return Err(lakewright_load::incomplete_replacement(why));
    }
    discovered
        .notices
        .iter()
        .chain(&discovered.unreadable)
        .for_each(|notice| ctx.out.remark(notice));
    let (ctx, is_new) = local::ready(ctx).await?;
    let ctx = &ctx;
    let admin = ctx.admin().await?;
    let model = match args.model.as_ref().filter(|_| !args.dry_run) {
        Some(model) => Box::pin(model::ensure(ctx, model)).await?,
        None => String::new(),
    };
    let options = LoadOptions {
        tenant: ctx.tenant(),
        append: args.append,
        replace: args.replace,
        replace_file: args.replace_file.unwrap_or_default(),
        unreadable: discovered.unreadable.iter().take(1).cloned().collect(),
        mode: value_name(args.mode),
        slice: args.slice.unwrap_or_default(),
        dry_run: args.dry_run,
        reject_invalid: args.reject_invalid,
        reload: args.reload,
        search: args.search_columns,
        // A shell pattern can expand to more than a message should show.
        arguments: if args.files.len() <= MAX_ARGUMENTS { args.files } else { Vec::new() },
        model,
        interactive: std::io::stdin().is_terminal() && ctx.out.format() == Format::Table,
        ..args.hints.options(&discovered)
    };
    let mut is_planned = false;
    let result =
        Box::pin(call::load(ctx.out, admin.clone(), options, &discovered.files, &mut is_planned))
            .await;
    let is_refused = result.as_ref().is_err_and(|e| e.code == ErrorCode::InvalidArgument);
    if is_refused && is_new && !is_planned {
        local::end(ctx).await?;
    }
    let LoadResult { tables, mut skipped, .. } = result?;
    skipped.extend(discovered.unreadable);
    let failure = tables.iter().find(|table| !table.error.is_empty());
    if !args.dry_run {
        Box::pin(local::publish(ctx, admin)).await;
        let search = tables.iter().find(|table| !table.index.is_empty()).map(|table| {
            format!(
                "SELECT _source_key, passage FROM search('{}', 'your question', 5)",
                table.index
            )
        });
        let first = tables.first().map(|first| format!("SELECT * FROM {} LIMIT 10", first.table));
        if let Some(query) = search.or(first).filter(|_| failure.is_none()) {
            ctx.out.hint(&format!("\nnext: lakewright sql \"{query}\""));
        }
    }
    if is_new {
        ctx.out.hint(
            "the node is running in the background; stop it with `lakewright stop` and restart it \
             with `lakewright start`",
        );
    }
    if ctx.out.format() == Format::Json {
        ctx.out
            .json(&tables.iter().map(|t| report::to_json(t, &skipped, args.dry_run)).collect())?;
    }
    failure.map_or(Ok(()), |table| Err(invalid(&table.error)))
}
