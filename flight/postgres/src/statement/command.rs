//! Recognizes a statement by its first keywords. Queries are left to the engine.

use lakewright_flight::{setting, Setting};
use lakewright_proto::quote;
use lakewright_query::tables::WriteStatement;
use pgwire::api::Type;

use super::copy::CopyFormat;
use super::template::type_name;
use super::tokens::{tokenize, Tokens};
use crate::error::{Result, SqlError, SqlState};

const WRITES: [&str; 17] = [
    "alter", "analyze", "cluster", "comment", "create", "delete", "drop", "grant", "import",
    "insert", "merge", "refresh", "reindex", "revoke", "truncate", "update", "vacuum",
];

pub(crate) enum Command {
    Empty,
    /// `tag` is the first word of the completion message.
    Query {
        sql: String,
        tag: &'static str,
    },
    Copy {
        sql: String,
        format: CopyFormat,
    },
    CopyFrom(CopyFrom),
    /// `SHOW` of an option that the engine does not know.
    Show(String),
    Declare {
        name: String,
        sql: String,
        is_binary: bool,
        is_held: bool,
    },
    Fetch {
        name: String,
        direction: Direction,
        is_move: bool,
    },
    Prepare {
        name: String,
        types: Vec<Option<Type>>,
        sql: String,
    },
    Execute {
        name: String,
        arguments: Vec<Argument>,
    },
    Session(SessionCommand),
    Write(Box<WriteStatement>),
}

/// `COPY ... FROM STDIN`.
pub(crate) struct CopyFrom {
    /// The parts of the table's name.
    pub(crate) table: Vec<String>,
    /// Empty for all columns.
    pub(crate) columns: Vec<String>,
    /// The query that returns these columns.
    pub(crate) sql: String,
    pub(crate) format: CopyFormat,
}

/// A statement that only changes the session. A missing name means `ALL`.
pub(crate) enum SessionCommand {
    Set(Vec<Assignment>, &'static str),
    ResetAll,
    Begin(Setting, &'static str),
    SetTransaction(Setting),
    End {
        commits: bool,
        chains: bool,
    },
    Savepoint(String),
    Release(String),
    RollbackTo(String),
    Close(Option<String>),
    Deallocate(Option<String>),
    DiscardAll,
    DiscardTemporary,
    /// Resets state that a session never has. Connection pools send these.
    NoEffect(&'static str),
}

pub(crate) struct Assignment {
    pub(crate) name: String,
    /// `None` selects the default.
    pub(crate) value: Option<String>,
    pub(crate) is_local: bool,
}

#[derive(Clone, Copy)]
pub(crate) enum Direction {
    Forward(usize),
    Relative(usize),
    Absolute(usize),
    Backward,
}

pub(crate) enum Argument {
    Text(String),
    Expression(String),
}

impl Command {
    pub(crate) fn parse(sql: &str) -> Result<Self> {
        let lexemes = tokenize(sql)?;
        let whole = Tokens { sql, rest: &lexemes };
        let (mut t, verb) = (whole, whole.peek().to_ascii_lowercase());
        t.eat(&verb);
        let query = |tag| Self::Query { sql: sql.to_owned(), tag };
        Ok(match verb.as_str() {
            "" => Self::Empty,
            "select" | "with" if may_write(whole) => match WriteStatement::parse(sql)? {
                Some(statement) => Self::Write(Box::new(statement)),
                None => query("SELECT"),
            },
            "select" => query("SELECT"),
            "explain" => query("EXPLAIN"),
            "show" => match setting(sql)? {
                Some(Setting::Show(name)) => Self::Show(name),
                _ => query("SHOW"),
            },
            "copy" => copy(t)?,
            "declare" => declare(t)?,
            "fetch" | "move" => fetch(t, verb == "move")?,
            "prepare" => prepare(t)?,
            "execute" => {
                let (name, arguments) = (t.name()?, t.list()?.into_iter().map(argument).collect());
                t.end()?;
                Self::Execute { name, arguments }
            }
            "set" | "reset" | "begin" | "start" => Self::Session(change_setting(whole)?),
            "lock" => Self::Session(lock(t)?),
            "listen" | "notify" | "do" | "call" => {
                return Err(SqlState::NOT_SUPPORTED
                    .error(format!("{} is not supported", verb.to_uppercase())))
            }
            verb if WRITES.contains(&verb) => {
                let statement = WriteStatement::parse(sql)?;
                Self::Write(Box::new(statement.ok_or_else(|| read_only(&verb.to_uppercase()))?))
            }
            verb => session_command(verb, t)?.map_or_else(|| query("SELECT"), Self::Session),
        })
    }

    /// Returns the query that the command contains.
    pub(crate) fn query(&self) -> Option<&str> {
        match self {
            Self::Query { sql, .. } | Self::Copy { sql, .. } | Self::Declare { sql, .. } => {
                Some(sql)
            }
            _ => None,
        }
    }

    /// Returns whether the command is allowed in a failed transaction.
    pub(crate) fn recovers(&self) -> bool {
        use SessionCommand::{End, RollbackTo};
        matches!(self, Self::Empty | Self::Session(End { .. } | RollbackTo(_)))
    }
}

/// Spares ordinary queries the parser of writes.
fn may_write(t: Tokens<'_>) -> bool {
    (0..t.rest.len())
        .any(|at| Tokens { rest: &t.rest[at..], ..t }.eat_any(&["into", "update", "delete"]))
}

fn read_only(what: &str) -> SqlError {
    let hint = "SQL can create views and tables, and `lakewright load` loads data";
    SqlState::READ_ONLY.error(format!("cannot execute {what}: {hint}"))
}

fn session_command(verb: &str, mut t: Tokens<'_>) -> Result<Option<SessionCommand>> {
    let name_or_all = |t: &mut Tokens<'_>| (!t.eat("all")).then(|| t.name()).transpose();
    let command = match verb {
        "commit" | "end" | "rollback" | "abort" => {
            t.eat_any(&["work", "transaction"]);
            if verb == "rollback" && t.eat_any(&["to savepoint", "to"]) {
                SessionCommand::RollbackTo(t.name()?)
            } else {
                let chains = !t.eat("and no chain") && t.eat("and chain");
                SessionCommand::End { commits: matches!(verb, "commit" | "end"), chains }
            }
        }
        "savepoint" => SessionCommand::Savepoint(t.name()?),
        "release" => {
            t.eat("savepoint");
            SessionCommand::Release(t.name()?)
        }
        "close" => SessionCommand::Close(name_or_all(&mut t)?),
        "deallocate" => {
            t.eat("prepare");
            SessionCommand::Deallocate(name_or_all(&mut t)?)
        }
        "discard" if t.eat("all") => SessionCommand::DiscardAll,
        "discard" if t.eat("plans") => SessionCommand::NoEffect("DISCARD PLANS"),
        "discard" if t.eat("sequences") => SessionCommand::NoEffect("DISCARD SEQUENCES"),
        "discard" if t.eat_any(&["temp", "temporary"]) => SessionCommand::DiscardTemporary,
        "unlisten" if t.eat("*") || t.name().is_ok() => SessionCommand::NoEffect("UNLISTEN"),
        _ => return Ok(None),
    };
    t.end().map(|()| Some(command))
}

/// Parses the statements that Flight SQL also has.
fn change_setting(whole: Tokens<'_>) -> Result<SessionCommand> {
    let starts = |choices: &[&str]| { whole }.eat_any(choices);
    let tag = if starts(&["reset"]) { "RESET" } else { "SET" };
    if starts(&[
        "set session authorization default",
        "reset session authorization",
        "set role none",
        "reset role",
    ]) {
        return Ok(SessionCommand::NoEffect(tag));
    }
    if starts(&["set session authorization", "set role", "set local role"]) {
        return Err(SqlState::INSUFFICIENT_PRIVILEGE
            .error("a session cannot change its user; connect with that user's token"));
    }
    // That parser knows neither inner comments nor other forms of strings.
    let (mut text, mut end) = (String::new(), 0);
    for (at, (_, range)) in whole.rest.iter().enumerate() {
        let mut token = Tokens { rest: &whole.rest[at..], ..whole };
        text.extend((range.start > end).then_some(' '));
        text += &token
            .string()
            .map_or_else(|_| whole.sql[range.clone()].to_owned(), |s| quote::literal(&s));
        end = range.end;
    }
    match setting(&text).map_err(|e| SqlState::SYNTAX_ERROR.error(e.message))? {
        Some(Setting::Set(name, value)) => Ok(SessionCommand::Set(
            vec![Assignment { name, value, is_local: starts(&["set local"]) }],
            tag,
        )),
        Some(Setting::Several(all)) => {
            let all =
                all.into_iter().map(|(name, value)| Assignment { name, value, is_local: false });
            Ok(SessionCommand::Set(all.collect(), tag))
        }
        Some(Setting::Reset) => Ok(SessionCommand::ResetAll),
        Some(begin @ Setting::Begin(_)) => Ok(SessionCommand::Begin(
            begin,
            if starts(&["start"]) { "START TRANSACTION" } else { "BEGIN" },
        )),
        Some(modes @ Setting::Transaction(_)) => Ok(SessionCommand::SetTransaction(modes)),
        _ => Err(whole.unexpected()),
    }
}

/// Accepts the lock that `pg_dump` takes. A snapshot keeps its rows without one.
fn lock(mut t: Tokens<'_>) -> Result<SessionCommand> {
    while !t.eat("in access share mode") {
        if !t.eat_any(&[".", ","]) && t.name().is_err() {
            return Err(SqlState::NOT_SUPPORTED.error("LOCK supports only ACCESS SHARE MODE"));
        }
    }
    t.eat("nowait");
    t.end().map(|()| SessionCommand::NoEffect("LOCK TABLE"))
}

fn argument(item: Tokens<'_>) -> Argument {
    match { item }.string() {
        Ok(text) if item.rest.len() == 1 => Argument::Text(text),
        _ => Argument::Expression(item.text().to_owned()),
    }
}

fn copy(mut t: Tokens<'_>) -> Result<Command> {
    let sql = match t.group()? {
        Some(query) => query.text().to_owned(),
        None => {
            let start = t;
            let mut table = vec![t.name()?];
            while t.eat(".") {
                table.push(t.name()?);
            }
            let column =
                |mut item: Tokens<'_>| item.name().and_then(|name| item.end().map(|()| name));
            let columns = { t }.list()?.into_iter().map(column).collect::<Result<Vec<_>>>();
            let written = Tokens { rest: &start.rest[..start.rest.len() - t.rest.len()], ..start };
            let sql = format!(
                "SELECT {} FROM {}",
                t.group()?.map_or("*", |list| list.text()),
                written.text()
            );
            if t.eat("from stdin") {
                let format = CopyFormat::parse(t, true)?;
                return Ok(Command::CopyFrom(CopyFrom { table, columns: columns?, sql, format }));
            } else if t.eat("from") {
                return Err(SqlState::INSUFFICIENT_PRIVILEGE
                    .error("COPY cannot read on the server; use FROM STDIN or psql's \\copy"));
            }
            sql
        }
    };
    t.require("to")?;
    if !t.eat("stdout") {
        return Err(SqlState::INSUFFICIENT_PRIVILEGE
            .error("COPY cannot write on the server; use TO STDOUT or psql's \\copy"));
    }
    Ok(Command::Copy { sql, format: CopyFormat::parse(t, false)? })
}

fn declare(mut t: Tokens<'_>) -> Result<Command> {
    let (name, mut is_binary) = (t.name()?, false);
    while !t.eat("cursor") {
        if t.eat("binary") {
            is_binary = true;
        } else if !t.eat_any(&["asensitive", "insensitive", "no scroll", "scroll"]) {
            return Err(t.unexpected());
        }
    }
    let is_held = !t.eat("without hold") && t.eat("with hold");
    t.require("for")?;
    let (query, rest) = t.rest.split_at(t.rest.len().saturating_sub(3));
    if (Tokens { rest, ..t }).eat("for read only") {
        t.rest = query;
    }
    Ok(Command::Declare { name, sql: t.text().to_owned(), is_binary, is_held })
}

fn fetch(mut t: Tokens<'_>, is_move: bool) -> Result<Command> {
    let backward =
        ["prior", "last", "backward all", "backward", "-", "forward -", "relative -", "absolute -"];
    let direction = if t.rest.len() == 1 {
        Direction::Forward(1)
    } else if t.eat_any(&backward) {
        let _ = t.number();
        Direction::Backward
    } else if t.eat("first") {
        Direction::Absolute(1)
    } else if t.eat("absolute") {
        Direction::Absolute(t.number()?)
    } else if t.eat("relative") {
        Direction::Relative(t.number()?)
    } else {
        t.eat_any(&["forward", "next"]);
        Direction::Forward(if t.eat("all") { usize::MAX } else { t.number().unwrap_or(1) })
    };
    t.eat_any(&["from", "in"]);
    let name = t.name()?;
    t.end().map(|()| Command::Fetch { name, direction, is_move })
}

fn prepare(mut t: Tokens<'_>) -> Result<Command> {
    let name = t.name()?;
    let known = |item: Tokens<'_>| match type_name(&mut { item }) {
        None => {
            Err(SqlState::UNDEFINED_OBJECT.error(format!("type {:?} does not exist", item.text())))
        }
        of => Ok(of),
    };
    let types = t.list()?.into_iter().map(known).collect::<Result<_>>()?;
    t.require("as")?;
    match t.peek().to_ascii_lowercase().as_str() {
        "select" | "with" | "values" | "table" | "(" | "insert" | "update" | "delete" | "merge" => {
            Ok(Command::Prepare { name, types, sql: t.text().to_owned() })
        }
        verb if WRITES.contains(&verb) => Err(read_only(&verb.to_uppercase())),
        _ => Err(t.unexpected()),
    }
}
