//! Recognizes the statements that belong to this protocol: cursors, prepared statements and `COPY`.
//! The session classifies the others.

use lakewright_flight::{Command as Shared, SessionCommand, WRITES};
use lakewright_proto::{Advise as _, Step};
use lakewright_query::query_error;
use lakewright_query::tables::WriteStatement;
use lakewright_sql::dialect::Original;
use lakewright_sql::statement::Sql;
use pgwire::api::Type;
use sqlparser::ast::Expr;
use sqlparser::parser::Parser;

use super::copy::CopyFormat;
use super::template::type_name;
use super::tokens::Tokens;
use crate::error::{Result, SqlError, SqlState};

pub(crate) enum Command {
    Empty,
    /// `tag` is the first word of the completion message.
    Query {
        sql: Sql,
        tag: &'static str,
    },
    Copy {
        sql: Sql,
        format: CopyFormat,
    },
    CopyFrom(CopyFrom),
    /// `SHOW` of an option that the engine does not know.
    Show(String),
    Declare {
        name: String,
        sql: Sql,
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
        sql: Sql,
    },
    Execute {
        name: String,
        arguments: Vec<Argument>,
    },
    /// A missing name means `ALL`.
    Close(Option<String>),
    Deallocate(Option<String>),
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
    pub(crate) sql: Sql,
    pub(crate) format: CopyFormat,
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
    Expression(Box<Expr>),
}

impl Command {
    pub(crate) fn parse(sql: &Sql) -> Result<Self> {
        let mut t = Tokens::of(sql)?;
        let verb = t.peek().to_ascii_lowercase();
        t.eat(&verb);
        let query = |tag| Self::Query { sql: sql.clone(), tag };
        Ok(match verb.as_str() {
            "" => Self::Empty,
            "copy" => copy(t)?,
            "declare" => declare(t)?,
            "fetch" | "move" => fetch(t, verb == "move")?,
            "prepare" => prepare(t)?,
            "execute" => {
                let name = t.name()?;
                let arguments = t.list()?.into_iter().map(argument).collect::<Result<_>>()?;
                t.end()?;
                Self::Execute { name, arguments }
            }
            "close" => Self::Close(name_or_all(t)?),
            "deallocate" => {
                t.eat("prepare");
                Self::Deallocate(name_or_all(t)?)
            }
            "unlisten" if t.eat("*") || t.name().is_ok() => {
                t.end().map(|()| Self::Session(SessionCommand::NoEffect("UNLISTEN")))?
            }
            "listen" | "notify" | "do" | "call" => {
                return Err(SqlState::NOT_SUPPORTED
                    .error(format!("{} is not supported", verb.to_uppercase())));
            }
            verb => match Shared::parse(sql)? {
                Shared::Show(name) => Self::Show(name),
                Shared::Session(command) => Self::Session(command),
                Shared::Write(statement) => Self::Write(statement),
                Shared::Query if WRITES.contains(&verb) => {
                    return Err(read_only(&verb.to_uppercase()));
                }
                Shared::Query if verb == "explain" => query("EXPLAIN"),
                Shared::Query if verb == "show" => query("SHOW"),
                Shared::Query => query("SELECT"),
            },
        })
    }

    /// Returns the query that the command contains.
    pub(crate) fn query(&self) -> Option<&Sql> {
        match self {
            Self::Query { sql, .. } | Self::Copy { sql, .. } | Self::Declare { sql, .. } => {
                Some(sql)
            }
            _ => None,
        }
    }

    /// Returns whether the command is allowed in a failed transaction.
    pub(crate) fn recovers(&self) -> bool {
        matches!(self, Self::Empty) || matches!(self, Self::Session(command) if command.recovers())
    }
}

fn read_only(what: &str) -> SqlError {
    let hint = "SQL can create views and tables".advise(", and `{}` loads data", [Step::Load]);
    SqlState::READ_ONLY.error(format!("cannot execute {what}: {hint}"))
}

fn name_or_all(mut t: Tokens<'_>) -> Result<Option<String>> {
    let name = (!t.eat("all")).then(|| t.name()).transpose()?;
    t.end().map(|()| name)
}

fn argument(item: Tokens<'_>) -> Result<Argument> {
    if let Some(text) = { item }.string().ok().filter(|_| item.rest.len() == 1) {
        return Ok(Argument::Text(text));
    }
    let expression = |parser: &mut Parser<'_>, _: &Original<'_>| {
        let expr = parser.parse_expr()?;
        parser.expect_token(&sqlparser::tokenizer::Token::EOF).map(|_| expr)
    };
    let expr = item.to_sql().read(expression).map_err(|e| query_error(&e))?;
    Ok(Argument::Expression(Box::new(expr)))
}

fn copy(mut t: Tokens<'_>) -> Result<Command> {
    let sql = match t.group()? {
        Some(query) => query.to_sql(),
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
            let list = t.group()?.map_or("*", |list| list.text());
            let sql = t.sql.part(&format!("SELECT {list} FROM "), written.rest);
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
    let name = t.name()?;
    let mut is_binary = false;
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
    Ok(Command::Declare { name, sql: t.to_sql(), is_binary, is_held })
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
    let parse_type = |item: Tokens<'_>| match type_name(&mut { item }) {
        None => {
            Err(SqlState::UNDEFINED_OBJECT.error(format!("type {:?} does not exist", item.text())))
        }
        of => Ok(of),
    };
    let types = t.list()?.into_iter().map(parse_type).collect::<Result<_>>()?;
    t.require("as")?;
    match t.peek().to_ascii_lowercase().as_str() {
        "select" | "with" | "values" | "table" | "(" | "insert" | "update" | "delete" | "merge" => {
            Ok(Command::Prepare { name, types, sql: t.to_sql() })
        }
        verb if WRITES.contains(&verb) => Err(read_only(&verb.to_uppercase())),
        _ => Err(t.unexpected()),
    }
}
