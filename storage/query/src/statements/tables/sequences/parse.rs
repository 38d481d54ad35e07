//! Parses the statements for sequences and the clauses for identity columns. The parser's own
//! grammar lacks most of them, and accepts the options in only one order.

use std::mem::discriminant;

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, reasons};

use crate::relations::tables::sequences::{Identity, IntegerType};
use crate::relations::views::invalid;
use crate::statements::syntax::{Syntax, ViewName};
use crate::statements::tables::clauses::alter::owner;
use crate::statements::tables::definition::Owner;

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
    Owner(Owner),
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

fn number(s: &mut Syntax<'_, '_>) -> Result<i64, Error> {
    let is_negative = !s.symbol(&Token::Plus) && s.symbol(&Token::Minus);
    let Token::Number(digits, _) = s.peek(0).clone() else {
        return Err(s.expected("a number"));
    };
    s.parser.advance_token();
    let text = if is_negative { format!("-{digits}") } else { digits };
    text.parse().map_err(|_| invalid(format!("value {text} is out of range for type bigint")))
}

fn integer_type(s: &mut Syntax<'_, '_>) -> Result<IntegerType, Error> {
    match s.name()?.0.last().map_or("", String::as_str) {
        "smallint" | "int2" => Ok(IntegerType::Small),
        "integer" | "int" | "int4" => Ok(IntegerType::Integer),
        "bigint" | "int8" => Ok(IntegerType::Big),
        _ => Err(invalid("the type of a sequence must be smallint, integer or bigint")
            .because(reasons::INVALID_OPTION, &[])),
    }
}

fn option(s: &mut Syntax<'_, '_>) -> Result<Option<SequenceOption>, Error> {
    Ok(Some(if s.words("as") {
        SequenceOption::Type(integer_type(s)?)
    } else if s.words("increment by") || s.words("increment") {
        SequenceOption::Increment(number(s)?)
    } else if s.words("minvalue") {
        SequenceOption::Min(Some(number(s)?))
    } else if s.words("no minvalue") {
        SequenceOption::Min(None)
    } else if s.words("maxvalue") {
        SequenceOption::Max(Some(number(s)?))
    } else if s.words("no maxvalue") {
        SequenceOption::Max(None)
    } else if s.words("start with") || s.words("start") {
        SequenceOption::Start(number(s)?)
    } else if s.words("restart") {
        let has_value =
            s.words("with") || matches!(s.peek(0), Token::Number(..) | Token::Plus | Token::Minus);
        SequenceOption::Restart(has_value.then(|| number(s)).transpose()?)
    } else if s.words("cache") {
        SequenceOption::Cache(number(s)?)
    } else if s.words("cycle") {
        SequenceOption::Cycle(true)
    } else if s.words("no cycle") {
        SequenceOption::Cycle(false)
    } else if s.words("owned by") {
        let mut table = s.name()?;
        match table.0.pop() {
            Some(column) if !table.0.is_empty() => SequenceOption::OwnedBy(Some((table, column))),
            Some(word) if word == "none" => SequenceOption::OwnedBy(None),
            _ => return Err(s.expected("table.column or NONE")),
        }
    } else if s.words("sequence name") {
        SequenceOption::Name(s.name()?)
    } else {
        return Ok(None);
    }))
}

fn add(all: &mut Vec<SequenceOption>, new: SequenceOption) -> Result<(), Error> {
    if all.iter().any(|option| discriminant(option) == discriminant(&new)) {
        let message = "an option of the sequence is specified more than once";
        return Err(invalid(message).because(reasons::SYNTAX, &[]));
    }
    all.push(new);
    Ok(())
}

fn options(s: &mut Syntax<'_, '_>) -> Result<Vec<SequenceOption>, Error> {
    let mut all = Vec::new();
    while let Some(new) = option(s)? {
        add(&mut all, new)?;
    }
    Ok(all)
}

/// Parses `CREATE`, `ALTER` or `DROP SEQUENCE`. Consumes nothing if the statement is another.
pub(crate) fn statement(s: &mut Syntax<'_, '_>) -> Result<Option<SequenceStatement>, Error> {
    if s.follows("create temp sequence") || s.follows("create temporary sequence") {
        return Err(invalid(
            "a temporary sequence is not supported; use a serial column of a temporary table",
        ));
    }
    Ok(Some(if s.words("create sequence") || s.words("create unlogged sequence") {
        let if_not_exists = s.words("if not exists");
        let name = s.name()?;
        SequenceStatement::Create { name, if_not_exists, options: options(s)? }
    } else if s.words("alter sequence") {
        let if_exists = s.words("if exists");
        let name = s.name()?;
        SequenceStatement::Alter { name, if_exists, change: change(s)? }
    } else if s.words("drop sequence") {
        let if_exists = s.words("if exists");
        let names = s.list(Syntax::name)?;
        let cascade = !s.words("restrict") && s.words("cascade");
        SequenceStatement::Drop { names, if_exists, cascade }
    } else {
        return Ok(None);
    }))
}

fn change(s: &mut Syntax<'_, '_>) -> Result<SequenceChange, Error> {
    if s.words("rename to") {
        return s.identifier().map(SequenceChange::Rename);
    } else if s.words("set schema") {
        return s.identifier().map(SequenceChange::Schema);
    } else if s.words("owner to") {
        return owner(s).map(SequenceChange::Owner);
    }
    match options(s)? {
        all if all.is_empty() => Err(s.expected("an option of the sequence")),
        all => Ok(SequenceChange::Options(all)),
    }
}

/// Parses `GENERATED ... AS IDENTITY`. Consumes nothing if another clause follows.
pub(crate) fn identity(s: &mut Syntax<'_, '_>) -> Result<Option<Generation>, Error> {
    let identity = if s.words("generated always as identity") {
        Identity::Always
    } else if s.words("generated by default as identity") {
        Identity::ByDefault
    } else {
        return Ok(None);
    };
    let mut generation = Generation { identity: Some(identity), options: Vec::new() };
    if s.symbol(&Token::LParen) {
        generation.options = options(s)?;
        s.require_symbol(&Token::RParen)?;
    }
    Ok(Some(generation))
}

/// Parses what follows `ALTER COLUMN name`. Consumes nothing unless it concerns an identity.
pub(crate) fn identity_change(s: &mut Syntax<'_, '_>) -> Result<Option<IdentityChange>, Error> {
    if s.words("drop identity") {
        return Ok(Some(IdentityChange::Drop { if_exists: s.words("if exists") }));
    } else if s.words("add") {
        return match identity(s)? {
            Some(generation) => Ok(Some(IdentityChange::Add(generation))),
            None => Err(s.expected("GENERATED ALWAYS or BY DEFAULT AS IDENTITY")),
        };
    }
    let mut new = Generation::default();
    loop {
        if s.words("set generated always") {
            new.identity = Some(Identity::Always);
        } else if s.words("set generated by default") {
            new.identity = Some(Identity::ByDefault);
        } else if s.follows("restart") || s.words("set") {
            let Some(option) = option(s)? else {
                // This is `SET DEFAULT` or the like.
                s.parser.prev_token();
                break;
            };
            add(&mut new.options, option)?;
        } else {
            break;
        }
    }
    Ok((new.identity.is_some() || !new.options.is_empty()).then_some(IdentityChange::Set(new)))
}
