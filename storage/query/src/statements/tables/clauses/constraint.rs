//! Parses `PRIMARY KEY`, `UNIQUE`, `CHECK` and `REFERENCES`.

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::Error;

use super::unsupported;
use crate::relations::tables::definition::{ConstraintOptions, ReferentialAction, Timing};
use crate::relations::views::invalid;
use crate::relations::views::tokens::is_keyword;
use crate::statements::syntax::Syntax;
use crate::statements::tables::definition::{NewConstraint, Rule};

/// The words that start a table constraint.
pub(super) const FIRST_WORDS: [&str; 5] =
    ["constraint", "primary key", "unique", "check", "foreign key"];

/// Parses a constraint, which applies to `default_columns` unless it lists others.
pub(super) fn parse(
    s: &mut Syntax<'_, '_>,
    name: Option<String>,
    default_columns: &[String],
) -> Result<NewConstraint, Error> {
    let mut options = ConstraintOptions::default();
    let mut columns = default_columns.to_vec();
    let is_primary = s.follows("primary key");
    let is_unique = s.follows("unique");
    if s.any(&["primary key", "unique", "foreign key"]) {
        nulls(s)?;
        if s.follows("using index") && default_columns.is_empty() {
            return Err(unsupported("USING INDEX"));
        } else if *s.peek(0) == Token::LParen {
            columns = s.enclosed_list(key_part)?;
        } else if default_columns.is_empty() {
            return Err(s.expected("("));
        }
    }
    let rule = if is_primary || is_unique {
        s.skip_list("include")?;
        s.skip_list("with")?;
        s.words("using index tablespace pg_default");
        if is_primary { Rule::Primary } else { Rule::Unique }
    } else if s.words("references") {
        let table = s.name()?;
        let referenced = s.enclosed_list(key_part)?;
        options = actions(s)?;
        Rule::Foreign { table, referenced }
    } else if s.words("check") {
        Rule::Check(s.enclosed()?.to_owned())
    } else if let Token::Word(word) = s.peek(0) {
        return Err(invalid(format!(
            "{word} is not supported; a table can have NOT NULL, CHECK, UNIQUE, PRIMARY KEY and REFERENCES"
        )));
    } else {
        return Err(s.expected("a constraint"));
    };
    options.timing = timing(s, &rule)?;
    Ok(NewConstraint { name, columns, rule, options })
}

/// Parses the clause that says whether nulls collide in a key.
pub(super) fn nulls(s: &mut Syntax<'_, '_>) -> Result<(), Error> {
    s.words("nulls distinct");
    match s.follows("nulls not distinct") {
        true => Err(unsupported("NULLS NOT DISTINCT")),
        false => Ok(()),
    }
}

/// Parses a column or an expression of a key.
pub(super) fn key_part(s: &mut Syntax<'_, '_>) -> Result<String, Error> {
    let start = s.mark();
    let next = s.peek(1);
    // A column can have the name of a keyword that starts an expression.
    let is_column = matches!(next, Token::Comma | Token::RParen)
        || ["asc", "collate", "desc", "nulls"].iter().any(|word| is_keyword(next, word));
    match is_column && matches!(s.peek(0), Token::Word(_)) {
        true => s.identifier().map(|_| s.since(start).to_owned()),
        false => s.expression(),
    }
}

fn actions(s: &mut Syntax<'_, '_>) -> Result<ConstraintOptions, Error> {
    let mut options = ConstraintOptions::default();
    loop {
        if s.words("on delete") {
            options.on_delete = action(s)?;
        } else if s.words("on update") {
            options.on_update = action(s)?;
        } else if s.words("match full") {
            options.is_full = true;
        } else if s.follows("match partial") {
            return Err(unsupported("MATCH PARTIAL"));
        } else if !s.words("match simple") {
            return Ok(options);
        }
    }
}

fn action(s: &mut Syntax<'_, '_>) -> Result<ReferentialAction, Error> {
    let parsed = ReferentialAction::ALL.into_iter().find(|action| s.words(action.keywords()));
    match (parsed, s.peek(0)) {
        (None, _) => Err(s.expected("NO ACTION, RESTRICT, CASCADE, SET NULL or SET DEFAULT")),
        (_, Token::LParen) => Err(unsupported("a list of columns in a referential action")),
        (Some(action), _) => Ok(action),
    }
}

/// Parses the attributes that end a constraint. Existing rows are checked in spite of `NOT VALID`.
fn timing(s: &mut Syntax<'_, '_>, rule: &Rule) -> Result<Timing, Error> {
    let mut is_deferrable = None;
    let mut is_deferred = false;
    loop {
        if s.words("deferrable") {
            is_deferrable = Some(true);
        } else if s.words("not deferrable") {
            is_deferrable = Some(false);
        } else if s.words("initially deferred") {
            is_deferred = true;
        } else if !s.any(&["initially immediate", "not valid", "no inherit"]) {
            break;
        }
    }
    match (rule, is_deferrable, is_deferred) {
        (_, None | Some(false), false) => Ok(Timing::Immediate),
        (_, Some(false), true) => Err(invalid("a deferred constraint must be DEFERRABLE")),
        (Rule::Check(_), ..) => Err(invalid("a CHECK constraint cannot be DEFERRABLE")),
        (_, Some(true), false) => Ok(Timing::Deferrable),
        (Rule::Foreign { .. }, _, true) => Ok(Timing::Deferred),
        (_, _, true) => Err(unsupported("INITIALLY DEFERRED for a unique key")),
    }
}
