//! `lakewright sql`: runs statements over Flight SQL.

mod prompt;

use std::io::{IsTerminal as _, Read as _};
use std::path::{Path, PathBuf};

use arrow::util::display::array_value_to_string;
use arrow_array::RecordBatch;
use arrow_flight::error::FlightError;
use arrow_flight::sql::client::FlightSqlServiceClient;
use arrow_flight::{Action, FlightInfo};
use arrow_schema::ArrowError;
use clap::Args;
use futures::TryStreamExt as _;
use lakewright_api::admin::{RevokeTokenRequest, StartPreviewRequest};
use lakewright_proto::{Error, ErrorCode, invalid, quote};
use lakewright_query::access::AccessStatement;
use lakewright_query::statement::Sql;
use lakewright_query::tables::WriteStatement;

use crate::Context;
use crate::client::args::Globals;
use crate::client::cookies::WithCookies;
use crate::client::explain;
use crate::output::sql::Printer;
use crate::output::{Format, Output};

#[derive(Debug, Args)]
pub(crate) struct SqlArgs {
    /// SQL statements, or - for standard input. If omitted, opens a prompt on a terminal and otherwise
    /// reads standard input.
    #[arg(group = "statement")]
    query: Option<String>,
    /// Read the statements from a file.
    #[arg(long, short, value_name = "FILE", group = "statement")]
    file: Option<PathBuf>,
    /// Maximum number of rows in table output. JSON and CSV output is not limited.
    #[arg(long, default_value_t = 1000)]
    max_rows: usize,
    /// Set a session option first, such as timezone=Europe/Berlin. Can be repeated.
    #[arg(long, value_name = "NAME=VALUE", value_parser = set_statement, requires = "statement")]
    set: Vec<String>,
    /// Preview the result as another user, read-only and logged. For administrators.
    #[arg(long = "as", value_name = "EMAIL")]
    as_user: Option<String>,
}

fn set_statement(option: &str) -> Result<String, &'static str> {
    let (name, value) = option.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok(format!("SET {name} = {}", quote::literal(value)))
}

pub(crate) type Client = FlightSqlServiceClient<WithCookies>;

pub(crate) async fn run(ctx: &Context, args: SqlArgs) -> Result<(), Error> {
    let Some(user) = args.as_user.clone() else { return Box::pin(execute(ctx, args)).await };
    let mut admin = ctx.admin().await?;
    let request = StartPreviewRequest { tenant: ctx.tenant(), user, ..Default::default() };
    let preview = admin.start_preview(request).await.map_err(|s| explain(&s))?.into_inner();
    let globals =
        Globals { token: Some(preview.secret), tenant: String::new(), ..ctx.globals.clone() };
    let result = Box::pin(execute(&Context { globals, out: ctx.out }, args)).await;
    let id = preview.token.unwrap_or_default().id;
    let request = RevokeTokenRequest { tenant: ctx.tenant(), id, ..Default::default() };
    result.and(admin.revoke_token(request).await.map(drop).map_err(|s| explain(&s)))
}

async fn execute(ctx: &Context, args: SqlArgs) -> Result<(), Error> {
    let terminal = std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    let query = match (args.query.as_deref(), args.file.as_deref()) {
        (Some(q), _) if q != "-" => Some(q.to_owned()),
        (_, Some(file)) if file != Path::new("-") => Some(read_file(file)?),
        (None, None) if terminal => None,
        _ => Some(read_stdin()?),
    };
    // The server reports a text that cannot be split, and changes access rules in one step.
    let whole = query.as_deref().unwrap_or_default();
    let script = Sql::new(whole).split().unwrap_or_default();
    let script: Vec<&str> = script.iter().map(|(sql, _)| sql.text()).collect();
    let is_access = changes_only_access(whole, &script)?;
    if is_access && args.set.is_empty() {
        return Box::pin(super::access::change(ctx, whole)).await;
    }
    let mut client = connect_to_tenant(ctx).await?;
    for statement in &args.set {
        print_notices(&Box::pin(begin(&mut client, statement.clone())).await?, ctx.out);
    }
    if script.len() > 1 && !is_access {
        return Box::pin(run_script(&mut client, &script, ctx.out, args.max_rows)).await;
    }
    match query {
        Some(query) => {
            let info = begin(&mut client, query).await?;
            show(&mut client, info, ctx.out, args.max_rows).await
        }
        None => Box::pin(prompt::run(client, ctx.out, args.max_rows)).await,
    }
}

async fn connect(ctx: &Context) -> Result<Client, Error> {
    let (channel, token) = Box::pin(ctx.flight()).await?;
    let mut client = FlightSqlServiceClient::new(WithCookies::new(channel));
    client.set_token(token.trim().to_owned());
    Ok(client)
}

/// Connects, and fails if `--tenant` differs from the token's tenant, which queries always use.
pub(super) async fn connect_to_tenant(ctx: &Context) -> Result<Client, Error> {
    let mut client = connect(ctx).await?;
    let wanted = ctx.tenant();
    if wanted.is_empty() {
        return Ok(client);
    }
    let name = wanted.parse::<uuid::Uuid>().map_or_else(|_| wanted.clone(), |id| id.to_string());
    let query = "SELECT slug, tenant_id FROM system.tenants".to_owned();
    let tenant_names = fetch_text(&mut client, query).await?.pop().unwrap_or_default();
    if tenant_names.contains(&name) {
        return Ok(client);
    }
    let message = format!(
        "the token can only query tenant {:?}; use a token for {wanted:?} or omit --tenant",
        tenant_names.first().map_or("", String::as_str)
    );
    Err(Error::new(ErrorCode::InvalidArgument, message))
}

/// The first words of queries and of the statements of a session. A parenthesis leaves none.
const OTHER_STATEMENTS: [&str; 13] = [
    "", "begin", "commit", "describe", "explain", "reset", "rollback", "select", "set", "show",
    "table", "values", "with",
];

/// Returns whether a script consists of access statements. If one of those has a mistake, the
/// earlier ones must not run either.
fn changes_only_access(whole: &str, statements: &[&str]) -> Result<bool, Error> {
    let is_other = |sql: &&str| {
        matches!(WriteStatement::parse(*sql), Ok(Some(statement)) if !statement.changes_access())
            || words_of(sql).first().is_some_and(|word| {
                let word = word.split(|c: char| !c.is_ascii_alphabetic()).next();
                word.is_some_and(|word| OTHER_STATEMENTS.contains(&word))
            })
    };
    match AccessStatement::parse(whole) {
        Err(_) if statements.iter().any(is_other) => Ok(false),
        parsed => Ok(parsed?.is_some()),
    }
}

/// Runs statements in order until one fails.
async fn run_script(
    client: &mut Client,
    statements: &[&str],
    out: Output,
    max_rows: usize,
) -> Result<(), Error> {
    let mut is_open = false;
    for (number, sql) in (1..).zip(statements) {
        let words = words_of(sql);
        let has = |word: &str| words.iter().any(|written| written == word);
        let run = async {
            let info = begin(client, (*sql).to_owned()).await?;
            match words.first().map_or("", String::as_str) {
                "begin" | "start" => is_open = true,
                "commit" | "end" | "rollback" | "abort" => {
                    is_open = has("to") || has("chain") && !has("no");
                }
                "set" | "reset" | "savepoint" | "release" => {}
                _ => return show(client, info, out, max_rows).await,
            }
            print_notices(&info, out);
            Ok(())
        };
        if let Err(mut e) = Box::pin(run).await {
            e.message = format!("statement {number}: {}", e.message);
            close_session(client).await;
            return Err(e);
        }
    }
    close_session(client).await;
    match is_open {
        true => Err(invalid("the script has no COMMIT, so its last transaction was discarded")),
        false => Ok(()),
    }
}

/// Returns the first words of a statement, in lower case.
fn words_of(sql: &str) -> Vec<String> {
    let text = Sql::new(sql).simplified().unwrap_or_default();
    text.split([' ', ';']).take(5).map(str::to_ascii_lowercase).collect()
}

/// Frees uncommitted changes, which would otherwise expire.
async fn close_session(client: &mut Client) {
    let _ = Box::pin(client.do_action(Action::new("CloseSession", Vec::new()))).await;
}

/// Plans a statement, retrying once if the connection was closed. A write takes effect in this
/// call, so it is not repeated if it may have run.
pub(crate) async fn begin(client: &mut Client, query: String) -> Result<FlightInfo, Error> {
    let verb = words_of(&query).into_iter().next().unwrap_or_default();
    let error = match client.execute(query.clone(), None).await.map_err(|e| explain_flight(&e)) {
        Err(e) if matches!(e.code, ErrorCode::Unavailable | ErrorCode::UnknownOutcome) => e,
        planned => return planned,
    };
    let may_repeat = match WriteStatement::parse(&query) {
        Ok(Some(write)) => write.as_view().is_some() && error.code == ErrorCode::Unavailable,
        _ => !matches!(verb.as_str(), "commit" | "end"),
    };
    if !may_repeat {
        return Err(error);
    }
    client.execute(query, None).await.map_err(|e| explain_flight(&e))
}

/// Prints the notices of a planned statement, and returns its passport.
fn print_notices(info: &FlightInfo, out: Output) -> serde_json::Value {
    let passport: serde_json::Value =
        serde_json::from_slice(&info.app_metadata).unwrap_or_default();
    for notice in passport["notices"].as_array().into_iter().flatten().filter_map(|n| n.as_str()) {
        out.notice(notice);
    }
    passport
}

/// Fetches the rows of a planned statement and shows them.
pub(crate) async fn show(
    client: &mut Client,
    info: FlightInfo,
    out: Output,
    max_rows: usize,
) -> Result<(), Error> {
    let passport = print_notices(&info, out);
    // Only the passport of a query lists tables.
    if passport["tables"].is_null()
        && info.clone().try_decode_schema().is_ok_and(|s| s.fields().is_empty())
    {
        match info.total_records {
            1 => out.hint("OK, 1 row"),
            rows @ 0.. => out.hint(&format!("OK, {rows} rows")),
            _ => out.hint("OK"),
        }
        return Ok(());
    }
    let mut printer =
        Printer::new(out, if out.format() == Format::Table { max_rows } else { usize::MAX })
            .with_masked(serde_json::from_value(passport["masked"].clone()).unwrap_or_default());
    for endpoint in info.endpoint {
        let Some(ticket) = endpoint.ticket else { continue };
        let mut batches = client.do_get(ticket).await.map_err(|e| explain_flight(&e))?;
        while let Some(batch) = batches.try_next().await.map_err(|e| explain_flight(&e))? {
            if !printer.write(&batch)? {
                return printer.finish();
            }
        }
        if let Some(schema) = batches.schema() {
            printer.schema(&RecordBatch::new_empty(schema.clone()))?;
        }
    }
    printer.finish()
}

/// Runs a query and returns its values as text. Nulls become empty strings.
pub(super) async fn text_rows(ctx: &Context, query: String) -> Result<Vec<Vec<String>>, Error> {
    fetch_text(&mut connect(ctx).await?, query).await
}

async fn fetch_text(client: &mut Client, query: String) -> Result<Vec<Vec<String>>, Error> {
    let mut rows = Vec::new();
    for endpoint in begin(client, query).await?.endpoint {
        let Some(ticket) = endpoint.ticket else { continue };
        let mut batches = client.do_get(ticket).await.map_err(|e| explain_flight(&e))?;
        while let Some(batch) = batches.try_next().await.map_err(|e| explain_flight(&e))? {
            for row in 0..batch.num_rows() {
                let values = batch.columns().iter().map(|c| array_value_to_string(c, row));
                let values: Result<Vec<String>, ArrowError> = values.collect();
                rows.push(values.map_err(|e| explain_flight(&e.into()))?);
            }
        }
    }
    Ok(rows)
}

fn read_file(file: &Path) -> Result<String, Error> {
    let text = std::fs::read_to_string(file).map_err(|e| {
        Error::new(ErrorCode::InvalidArgument, format!("cannot read {}: {e}", file.display()))
    })?;
    Ok(text.trim_start_matches('\u{feff}').to_owned())
}

fn read_stdin() -> Result<String, Error> {
    let mut stdin = std::io::stdin();
    if stdin.is_terminal() {
        return Err(Error::new(
            ErrorCode::InvalidArgument,
            "no query given; pass it as an argument or on standard input",
        ));
    }
    let mut query = String::new();
    stdin
        .read_to_string(&mut query)
        .map_err(|e| Error::new(ErrorCode::InvalidArgument, format!("standard input: {e}")))?;
    Ok(query)
}

/// Converts a Flight error, extracting the server's status from its causes.
pub(crate) fn explain_flight(e: &FlightError) -> Error {
    let mut cause: Option<&(dyn std::error::Error + 'static)> = Some(e);
    while let Some(at) = cause {
        if let Some(status) = at.downcast_ref::<tonic::Status>() {
            return explain(status);
        }
        if let Some(FlightError::Tonic(status)) = at.downcast_ref::<FlightError>() {
            return explain(status);
        }
        cause = match at.downcast_ref::<ArrowError>() {
            Some(ArrowError::ExternalError(inner)) => Some(inner.as_ref()),
            _ => at.source(),
        };
    }
    Error::new(ErrorCode::Internal, format!("cannot read the query result: {e}"))
}
