//! Parses the statements for sequences and the clauses for identity columns. The parser's own
//! grammar lacks most of them, and accepts the options in only one order.

use std::mem::discriminant;

use datafusion::error::DataFusionError;
use datafusion::sql::sqlparser::parser::{Parser, ParserError};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{reasons, Error};

use crate::execution::failure::query_error;
use crate::relations::names::normalized;
use crate::relations::tables::sequences::{Identity, IntegerType};
use crate::relations::views::invalid;
use crate::statements::views::statement::ViewName;

#[derive(Clone, Debug)]
pub(crate) enum SequenceOption {
    Type(IntegerType),
    Increment(i64),
    /// `None` selects the default.
    Min(Option<i64>),
    Max(Option<i64>),
    Start(i64),
    /// `None` selects the start value.
    Restart(Option<i64>),
    Cache(i64),
    Cycle(bool),
    /// The table and its column, or `None` for no owner.
    OwnedBy(Option<(ViewName, String)>),
    /// The name of an identity column's sequence.
    Name(ViewName),
}

pub(crate) enum SequenceStatement {
    Create { name: ViewName, if_not_exists: bool, options: Vec<SequenceOption> },
    Alter { name: ViewName, if_exists: bool, change: SequenceChange },
    Drop { names: Vec<ViewName>, if_exists: bool, cascade: bool },
}

pub(crate) enum SequenceChange {
    Options(Vec<SequenceOption>),
    Rename(String),
    Schema(String),
    /// Every engineer can change every sequence, so it records no owner.
    Owner,
}

/// How a column gets its values. The default is that of a `serial` column.
#[derive(Clone, Debug, Default)]
pub(crate) struct Generation {
    pub identity: Option<Identity>,
    pub options: Vec<SequenceOption>,
}

/// An action of `ALTER COLUMN`.
#[derive(Clone, Debug)]
pub(crate) enum IdentityChange {
    Add(Generation),
    Set(Generation),
    Drop { if_exists: bool },
}

impl SequenceStatement {
    /// Returns the statement for `ALTER TABLE name OWNER TO`, as `pg_dump` writes it for a sequence.
    pub fn owner(name: ViewName) -> Self {
        Self::Alter { name, if_exists: false, change: SequenceChange::Owner }
    }

    pub fn tag(&self) -> &'static str {
        match self {
            Self::Create { .. } => "CREATE SEQUENCE",
            Self::Alter { .. } => "ALTER SEQUENCE",
            Self::Drop { .. } => "DROP SEQUENCE",
        }
    }

    pub fn cascades(&self) -> bool {
        matches!(self, Self::Drop { cascade: true, .. })
    }
}

fn syntax(e: ParserError) -> Error {
    query_error(&DataFusionError::from(e))
}

fn expected<T>(parser: &Parser<'_>, what: &str) -> Result<T, Error> {
    parser.expected(what, parser.peek_token()).map_err(syntax)
}

/// Returns whether these words come next. Not all of them are keywords of the parser.
fn follows(parser: &Parser<'_>, words: &str) -> bool {
    words.split(' ').enumerate().all(|(at, word)| {
        matches!(&parser.peek_nth_token_ref(at).token,
            Token::Word(own) if own.quote_style.is_none() && own.value.eq_ignore_ascii_case(word))
    })
}

/// Consumes the words if they all come next.
fn words(parser: &mut Parser<'_>, words: &str) -> bool {
    let are_next = follows(parser, words);
    for _ in words.split(' ').filter(|_| are_next) {
        parser.advance_token();
    }
    are_next
}

fn identifier(parser: &mut Parser<'_>) -> Result<String, Error> {
    Ok(normalized(&parser.parse_identifier().map_err(syntax)?))
}

fn name(parser: &mut Parser<'_>) -> Result<ViewName, Error> {
    let mut parts = vec![identifier(parser)?];
    while parser.consume_token(&Token::Period) {
        parts.push(identifier(parser)?);
    }
    Ok(ViewName(parts))
}

fn number(parser: &mut Parser<'_>) -> Result<i64, Error> {
    let is_negative = !parser.consume_token(&Token::Plus) && parser.consume_token(&Token::Minus);
    let Token::Number(digits, _) = parser.peek_token().token else {
        return expected(parser, "a number");
    };
    parser.advance_token();
    let text = if is_negative { format!("-{digits}") } else { digits };
    text.parse().map_err(|_| invalid(format!("value {text} is out of range for type bigint")))
}

fn integer_type(parser: &mut Parser<'_>) -> Result<IntegerType, Error> {
    match name(parser)?.0.last().map_or("", String::as_str) {
        "smallint" | "int2" => Ok(IntegerType::Small),
        "integer" | "int" | "int4" => Ok(IntegerType::Integer),
        "bigint" | "int8" => Ok(IntegerType::Big),
        _ => Err(invalid("the type of a sequence must be smallint, integer or bigint")
            .because(reasons::INVALID_OPTION, &[])),
    }
}

fn option(parser: &mut Parser<'_>) -> Result<Option<SequenceOption>, Error> {
    Ok(Some(if words(parser, "as") {
        SequenceOption::Type(integer_type(parser)?)
    } else if words(parser, "increment by") || words(parser, "increment") {
        SequenceOption::Increment(number(parser)?)
    } else if words(parser, "minvalue") {
        SequenceOption::Min(Some(number(parser)?))
    } else if words(parser, "no minvalue") {
        SequenceOption::Min(None)
    } else if words(parser, "maxvalue") {
        SequenceOption::Max(Some(number(parser)?))
    } else if words(parser, "no maxvalue") {
        SequenceOption::Max(None)
    } else if words(parser, "start with") || words(parser, "start") {
        SequenceOption::Start(number(parser)?)
    } else if words(parser, "restart") {
        let has_value = words(parser, "with")
            || matches!(parser.peek_token().token, Token::Number(..) | Token::Plus | Token::Minus);
        SequenceOption::Restart(has_value.then(|| number(parser)).transpose()?)
    } else if words(parser, "cache") {
        SequenceOption::Cache(number(parser)?)
    } else if words(parser, "cycle") {
        SequenceOption::Cycle(true)
    } else if words(parser, "no cycle") {
        SequenceOption::Cycle(false)
    } else if words(parser, "owned by") {
        let mut table = name(parser)?;
        match table.0.pop() {
            Some(column) if !table.0.is_empty() => SequenceOption::OwnedBy(Some((table, column))),
            Some(word) if word == "none" => SequenceOption::OwnedBy(None),
            _ => return expected(parser, "table.column or NONE"),
        }
    } else if words(parser, "sequence name") {
        SequenceOption::Name(name(parser)?)
    } else {
        return Ok(None);
    }))
}

fn add(all: &mut Vec<SequenceOption>, new: SequenceOption) -> Result<(), Error> {
    if all.iter().any(|own| discriminant(own) == discriminant(&new)) {
        let message = "an option of the sequence is specified more than once";
        return Err(invalid(message).because(reasons::SYNTAX, &[]));
    }
    all.push(new);
    Ok(())
}

fn options(parser: &mut Parser<'_>) -> Result<Vec<SequenceOption>, Error> {
    let mut all = Vec::new();
    while let Some(new) = option(parser)? {
        add(&mut all, new)?;
    }
    Ok(all)
}

/// Parses `CREATE`, `ALTER` or `DROP SEQUENCE`. Consumes nothing if the statement is another.
pub(crate) fn statement(parser: &mut Parser<'_>) -> Result<Option<SequenceStatement>, Error> {
    if follows(parser, "create temp sequence") || follows(parser, "create temporary sequence") {
        return Err(invalid(
            "a temporary sequence is not supported; use a serial column of a temporary table",
        ));
    }
    Ok(Some(if words(parser, "create sequence") || words(parser, "create unlogged sequence") {
        let (if_not_exists, name) = (words(parser, "if not exists"), name(parser)?);
        SequenceStatement::Create { name, if_not_exists, options: options(parser)? }
    } else if words(parser, "alter sequence") {
        let (if_exists, name) = (words(parser, "if exists"), name(parser)?);
        SequenceStatement::Alter { name, if_exists, change: change(parser)? }
    } else if words(parser, "drop sequence") {
        let (if_exists, mut names) = (words(parser, "if exists"), vec![name(parser)?]);
        while parser.consume_token(&Token::Comma) {
            names.push(name(parser)?);
        }
        let cascade = !words(parser, "restrict") && words(parser, "cascade");
        SequenceStatement::Drop { names, if_exists, cascade }
    } else {
        return Ok(None);
    }))
}

fn change(parser: &mut Parser<'_>) -> Result<SequenceChange, Error> {
    if words(parser, "rename to") {
        return identifier(parser).map(SequenceChange::Rename);
    } else if words(parser, "set schema") {
        return identifier(parser).map(SequenceChange::Schema);
    } else if words(parser, "owner to") {
        return identifier(parser).map(|_| SequenceChange::Owner);
    }
    match options(parser)? {
        all if all.is_empty() => expected(parser, "an option of the sequence"),
        all => Ok(SequenceChange::Options(all)),
    }
}

/// Parses `GENERATED ... AS IDENTITY`. Consumes nothing if another clause follows.
pub(crate) fn identity(parser: &mut Parser<'_>) -> Result<Option<Generation>, Error> {
    let identity = if words(parser, "generated always as identity") {
        Identity::Always
    } else if words(parser, "generated by default as identity") {
        Identity::ByDefault
    } else {
        return Ok(None);
    };
    let mut generation = Generation { identity: Some(identity), options: Vec::new() };
    if parser.consume_token(&Token::LParen) {
        generation.options = options(parser)?;
        parser.expect_token(&Token::RParen).map_err(syntax)?;
    }
    Ok(Some(generation))
}

/// Parses what follows `ALTER COLUMN name`. Consumes nothing unless it concerns an identity.
pub(crate) fn identity_change(parser: &mut Parser<'_>) -> Result<Option<IdentityChange>, Error> {
    if words(parser, "drop identity") {
        return Ok(Some(IdentityChange::Drop { if_exists: words(parser, "if exists") }));
    } else if words(parser, "add") {
        return match identity(parser)? {
            Some(generation) => Ok(Some(IdentityChange::Add(generation))),
            None => expected(parser, "GENERATED ALWAYS or BY DEFAULT AS IDENTITY"),
        };
    }
    let mut new = Generation::default();
    loop {
        if words(parser, "set generated always") {
            new.identity = Some(Identity::Always);
        } else if words(parser, "set generated by default") {
            new.identity = Some(Identity::ByDefault);
        } else if follows(parser, "restart") || words(parser, "set") {
            let Some(option) = option(parser)? else {
                // This is `SET DEFAULT` or the like.
                parser.prev_token();
                break;
            };
            add(&mut new.options, option)?;
        } else {
            break;
        }
    }
    Ok((new.identity.is_some() || !new.options.is_empty()).then_some(IdentityChange::Set(new)))
}
