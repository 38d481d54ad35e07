//! The interactive SQL prompt, with line editing, history, backslash commands and cancellation.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use arrow_array::cast::AsArray;
use arrow_flight::{Action, CancelFlightInfoRequest, FlightInfo};
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode, quote};
use prost::Message as _;
use rustyline::error::ReadlineError;
use rustyline::history::FileHistory;
use rustyline::{CompletionType, Config, Editor};
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::{Client, begin, explain_flight, show};
use crate::commands::prompt_input::{Command, Input, command, statements};
use crate::output::Output;

const PROMPT: &str = "lakewright> ";
/// Timeout for a cancellation request.
const CANCEL: Duration = Duration::from_secs(2);
/// Maximum number of history entries.
const HISTORY: usize = 1_000;
const HELP: &str = "\
End a statement with `;` or an empty line. Ctrl-C cancels a statement and Ctrl-D exits.
  \\d            list tables
  \\d NAME       list a table's columns
  \\dn           list schemas
  \\timing       toggle statement timing
  \\passport     show freshness, quality and dead letters for the last query's tables
  \\options      show session options; change them with SET require_quality = 0.98;
                SET require_freshness = '1h'; or RESET NAME;
  \\q            quit";

type Line = Editor<Input, FileHistory>;

/// Reads and runs statements until the end of input.
pub(crate) async fn run(mut client: Client, out: Output, max_rows: usize) -> Result<(), Error> {
    let tables = names(&mut client).await?;
    begin(&mut client, "SET select_extra = off".to_owned()).await?;
    let mut line = editor(tables)?;
    let history = history_file();
    if let Some(file) = &history {
        // The file does not exist on first use.
        let _ = line.load_history(file);
    }
    out.line("Lakewright SQL. End a statement with `;` or an empty line. Type \\help for help.")?;
    // Install the handler now so that Ctrl-C between editing and execution does not exit.
    let mut interrupt = signal(SignalKind::interrupt()).map_err(|e| prompt_error(&e))?;
    let mut timing = true;
    loop {
        // Read on a blocking thread so that the runtime can keep the connection alive.
        let reading = tokio::task::spawn_blocking(move || {
            let read = line.readline(PROMPT);
            (line, read)
        });
        let (back, read) = reading.await.map_err(|e| prompt_error(&e))?;
        line = back;
        let text = match read {
            Ok(text) => text,
            Err(ReadlineError::Interrupted) => continue,
            Err(ReadlineError::Eof) => break,
            Err(e) => return Err(prompt_error(&e)),
        };
        if text.trim().is_empty() {
            continue;
        }
        // Saving history is best effort.
        let _ = line.add_history_entry(text.trim());
        if let Some(file) = &history {
            let _ = line.save_history(file);
        }
        match command(&text) {
            Some(Command::Quit) => break,
            Some(Command::Timing) => {
                timing = !timing;
                out.line(if timing { "timing is on" } else { "timing is off" })?;
            }
            Some(Command::Help) => out.line(HELP)?,
            Some(Command::Unknown(c)) => {
                out.line(&format!("unknown command \\{c}; type \\help for a list"))?
            }
            Some(c) => {
                for sql in command_sql(c) {
                    run_statement(&mut client, &mut interrupt, &sql, out, max_rows, false).await?;
                }
            }
            None => {
                let (whole, rest) = statements(&text);
                for sql in whole.into_iter().chain(Some(rest).filter(|r| !r.is_empty())) {
                    if !run_statement(&mut client, &mut interrupt, sql, out, max_rows, timing)
                        .await?
                    {
                        break;
                    }
                }
            }
        }
    }
    Ok(())
}

/// Returns the SQL statements that implement a backslash command.
fn command_sql(c: Command) -> Vec<String> {
    match c {
        Command::Describe(None) => vec![
            "SELECT table_schema AS schema, table_name AS table FROM information_schema.tables WHERE table_schema <> 'information_schema' ORDER BY 1, 2".into(),
        ],
        Command::Describe(Some(name)) => {
            let (schema, table) = name.rsplit_once('.').map_or((None, name.as_str()), |(s, t)| (Some(s.rsplit('.').next().unwrap_or(s)), t));
            let of_schema = schema.map(|s| format!(" AND table_schema = {}", quote::literal(s))).unwrap_or_default();
            vec![format!(
                "SELECT table_schema AS schema, column_name AS column, data_type AS type FROM information_schema.columns WHERE table_name = {}{of_schema} ORDER BY table_schema, ordinal_position",
                quote::literal(table)
            )]
        }
        Command::Schemas => vec!["SELECT DISTINCT table_schema AS schema FROM information_schema.tables ORDER BY 1".into()],
        Command::Passport => vec!["SELECT schema || '.' || \"table\" AS \"table\", fresh_as_of, age_seconds, quality_score, open_dead_letters, snapshot FROM system.passport".into()],
        Command::Options => ["schema", "fresh", "require_quality", "require_freshness"].map(|o| format!("SHOW {o}")).into(),
        _ => Vec::new(),
    }
}

/// Runs one statement. Returns false on failure or cancellation, so that the caller skips the
/// remaining statements.
async fn run_statement(
    client: &mut Client,
    interrupt: &mut Signal,
    sql: &str,
    out: Output,
    max_rows: usize,
    timing: bool,
) -> Result<bool, Error> {
    // Discard earlier interrupts.
    tokio::task::yield_now().await;
    while interrupt.recv().now_or_never().is_some() {}
    let began = Instant::now();
    let mut planned: Option<FlightInfo> = None;
    let run = async {
        let info = begin(client, sql.to_owned()).await?;
        planned = Some(info.clone());
        show(client, info, out, max_rows).await
    };
    let done = tokio::select! {
        done = run => done,
        _ = interrupt.recv() => {
            if let Some(info) = planned {
                cancel(client, info).await;
            }
            Err(Error::new(ErrorCode::Cancelled, "cancelled"))
        }
    };
    match done {
        Ok(()) => {
            if timing {
                out.line(&format!("{:.3} s", began.elapsed().as_secs_f64()))?;
            }
            Ok(true)
        }
        Err(e) => {
            out.line(&format!("error: {e}"))?;
            Ok(false)
        }
    }
}

/// Cancels the query, ignoring errors because it may already have finished.
async fn cancel(client: &mut Client, info: FlightInfo) {
    let body = CancelFlightInfoRequest { info: Some(info) }.encode_to_vec();
    let mut request = tonic::Request::new(Action::new("CancelFlightInfo", body));
    if let Some(value) = client.token().and_then(|t| format!("Bearer {t}").parse().ok()) {
        request.metadata_mut().insert("authorization", value);
    }
    // Dropping the stream also cancels the query, so there is no need to wait for a busy node.
    let _ = tokio::time::timeout(CANCEL, client.inner_mut().do_action(request)).await;
}

/// Returns qualified and unqualified table names for completion.
async fn names(client: &mut Client) -> Result<Vec<String>, Error> {
    let sql = "SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema <> 'information_schema'";
    let info = begin(client, sql.to_owned()).await?;
    let Some(ticket) = info.endpoint.into_iter().next().and_then(|e| e.ticket) else {
        return Ok(Vec::new());
    };
    let unreadable = |e: arrow_flight::error::FlightError| explain_flight(&e);
    let batches: Vec<_> =
        client.do_get(ticket).await.map_err(unreadable)?.try_collect().await.map_err(unreadable)?;
    let mut names = Vec::new();
    for b in &batches {
        for (schema, table) in
            b.column(0).as_string::<i32>().iter().zip(b.column(1).as_string::<i32>())
        {
            let (Some(schema), Some(table)) = (schema, table) else { continue };
            names.extend([table.to_owned(), format!("{schema}.{table}")]);
        }
    }
    names.sort();
    names.dedup();
    Ok(names)
}

fn editor(tables: Vec<String>) -> Result<Line, Error> {
    let config = Config::builder()
        .max_history_size(HISTORY)
        .map_err(|e| prompt_error(&e))?
        .completion_type(CompletionType::List)
        .build();
    let mut line = Line::with_config(config).map_err(|e| prompt_error(&e))?;
    line.set_helper(Some(Input::new(tables)));
    Ok(line)
}

/// Returns `$XDG_STATE_HOME/lakewright/sql_history`, creating its directory.
fn history_file() -> Option<PathBuf> {
    let state = std::env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|p| p.is_absolute());
    let dir = state
        .or_else(|| std::env::var_os("HOME").map(|h| PathBuf::from(h).join(".local/state")))?
        .join("lakewright");
    std::fs::create_dir_all(&dir).ok()?;
    Some(dir.join("sql_history"))
}

fn prompt_error(e: &dyn std::error::Error) -> Error {
    Error::new(ErrorCode::Internal, format!("the prompt failed: {e}"))
}
