//! Parses a column with its type and constraints.

use datafusion::sql::sqlparser::ast::{CharacterLength, ColumnOption, DataType, Expr, Value};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, quote, reasons};

use super::{constraint, unsupported};
use crate::relations::tables::constraints::column_named;
use crate::relations::tables::definition::Constraint;
use crate::relations::views::invalid;
use crate::statements::syntax::{Syntax, unparsable};
use crate::statements::tables::definition::{Column, Columns, Rule};
use crate::statements::tables::sequences::parse::{Generation, identity};

const SERIALS: [(&str, &str); 6] = [
    ("smallserial", "smallint"),
    ("serial2", "smallint"),
    ("serial", "integer"),
    ("serial4", "integer"),
    ("bigserial", "bigint"),
    ("serial8", "bigint"),
];
/// The collations that order text as all queries do.
const COLLATIONS: [&str; 4] = ["default", "C", "POSIX", "ucs_basic"];

/// Parses a column or a table constraint.
pub(super) fn element(s: &mut Syntax<'_, '_>, all: &mut Columns) -> Result<(), Error> {
    let mut column = None;
    if s.follows("exclude using") || s.follows("exclude") && *s.peek(1) == Token::LParen {
        return Err(unsupported("EXCLUDE"));
    } else if !constraint::FIRST_WORDS.iter().any(|words| s.follows(words)) {
        let name = s.identifier()?;
        if !matches!(s.peek(0), Token::Word(_)) {
            let message = format!("syntax error: a type must follow the column name {name}");
            return Err(invalid(message).because(reasons::SYNTAX, &[]));
        }
        column = Some(typed(s, name, &mut all.constraints)?);
    }
    let column_names =
        Vec::from_iter(column.as_ref().map(|column| quote::identifier(&column.name)));
    while matches!(s.peek(0), Token::Word(_)) {
        let name = s.words("constraint").then(|| s.identifier()).transpose()?;
        if let Some(column) = &mut column
            && option(s, column, &mut all.constraints)?
        {
            continue;
        }
        let new = constraint::parse(s, name, &column_names)?;
        if matches!(new.rule, Rule::Primary) {
            let quoted = |sql: &String| column_named(sql).map(|name| quote::identifier(&name));
            let parts = new.columns.iter().map(|sql| quoted(sql).unwrap_or_else(|| sql.clone()));
            all.constraints.extend(parts.map(|part| Constraint::not_null(&part)));
        }
        all.named.push(new);
    }
    all.all.extend(column);
    Ok(())
}

/// Parses a column's type, and adds the constraints that it implies.
pub(super) fn typed(
    s: &mut Syntax<'_, '_>,
    name: String,
    implied: &mut Vec<Constraint>,
) -> Result<Column, Error> {
    use DataType::{Char, CharVarying, Character, CharacterVarying, Varchar};
    let (parsed, written) = s.data_type()?;
    let serial = SERIALS.iter().find(|(word, _)| written.eq_ignore_ascii_case(word));
    let declared = serial.map_or(written, |(_, stored)| (*stored).to_owned());
    let limited = match parsed {
        Some(Varchar(limit) | CharacterVarying(limit) | CharVarying(limit)) => {
            limit.zip(Some("text"))
        }
        Some(Char(limit) | Character(limit)) => limit.zip(Some("bpchar")),
        _ => None,
    };
    let mut cast = declared.clone();
    if let Some((CharacterLength::IntegerLength { length, .. }, unlimited)) = limited {
        implied.push(Constraint::length(&name, &length.to_string()));
        unlimited.clone_into(&mut cast);
    }
    implied.extend(serial.map(|_| Constraint::not_null(&quote::identifier(&name))));
    let generation = serial.map(|_| Generation::default());
    Ok(Column { name, declared, cast, default: None, generation })
}

/// Parses a clause that only a column can have. Returns whether one came next.
fn option(
    s: &mut Syntax<'_, '_>,
    column: &mut Column,
    implied: &mut Vec<Constraint>,
) -> Result<bool, Error> {
    let not_null = || Constraint::not_null(&quote::identifier(&column.name));
    if s.words("not null") {
        implied.push(not_null());
    } else if s.follows("default") {
        column.default = default(s)?;
    } else if let Some(generation) = identity(s)? {
        implied.push(not_null());
        if column.generation.replace(generation).is_some() {
            return Err(invalid(format!("column {} has more than one sequence", column.name)));
        }
    } else if s.follows("generated") {
        return Err(unsupported("a generated column"));
    } else if s.words("compression") {
        s.identifier()?;
    } else {
        return Ok(collation(s)? || s.words("null"));
    }
    Ok(true)
}

/// Parses `DEFAULT value`. Returns `None` for a null.
fn default(s: &mut Syntax<'_, '_>) -> Result<Option<String>, Error> {
    let start = s.mark();
    // Unlike an expression in a query, this ends before `NOT NULL` and `COLLATE`.
    let Some(ColumnOption::Default(value)) =
        s.parser.parse_optional_column_option().map_err(unparsable)?
    else {
        return Err(s.expected("an expression"));
    };
    let uncast = if let Expr::Cast { expr, .. } = &value { expr.as_ref() } else { &value };
    let is_null = matches!(uncast, Expr::Value(literal) if literal.value == Value::Null);
    Ok((!is_null).then(|| s.since(start + 1).to_owned()))
}

/// Parses `COLLATE name`. Returns whether it came next.
pub(super) fn collation(s: &mut Syntax<'_, '_>) -> Result<bool, Error> {
    if !s.words("collate") {
        return Ok(false);
    }
    match s.name()?.0.pop().unwrap_or_default() {
        name if COLLATIONS.contains(&name.as_str()) => Ok(true),
        name => Err(invalid(format!(
            "collation {name} is not supported; text is ordered by its bytes, as with \"C\""
        ))),
    }
}
