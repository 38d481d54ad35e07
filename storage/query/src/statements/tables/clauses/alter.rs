//! Parses `ALTER TABLE` and `ALTER VIEW`.

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, quote};

use super::column;
use super::table::only_name;
use crate::relations::tables::constraints::canonical;
use crate::relations::tables::definition::Constraint;
use crate::relations::views::invalid;
use crate::statements::syntax::Syntax;
use crate::statements::tables::definition::{Alteration, Column, Columns, Owner};
use crate::statements::tables::parse::Write;
use crate::statements::tables::sequences::parse::identity_change;

/// Parses what follows `ALTER TABLE` or `ALTER VIEW`.
pub(crate) fn relation(s: &mut Syntax<'_, '_>, is_view: bool) -> Result<Write, Error> {
    let if_exists = s.words("if exists");
    let name = only_name(s)?;
    Ok(Write::Alter { name, if_exists, is_view, actions: s.list(action)? })
}

/// Parses what follows `OWNER TO`.
pub(crate) fn owner(s: &mut Syntax<'_, '_>) -> Result<Owner, Error> {
    match s.any(&["current_role", "current_user", "session_user"]) {
        true => Ok(Owner::CurrentUser),
        false => s.identifier().map(Owner::Named),
    }
}

fn action(s: &mut Syntax<'_, '_>) -> Result<Alteration, Error> {
    Ok(if s.words("rename to") {
        Alteration::Rename(s.identifier()?)
    } else if s.words("set schema") {
        Alteration::Schema(s.identifier()?)
    } else if s.words("owner to") {
        Alteration::Owner(owner(s)?)
    } else if s.words("rename") {
        let is_constraint = !s.words("column") && s.words("constraint");
        let old = s.identifier()?;
        s.require("to")?;
        match is_constraint {
            true => Alteration::RenameConstraint(old, s.identifier()?),
            false => Alteration::RenameColumn(old, s.identifier()?),
        }
    } else if s.words("validate constraint") {
        Alteration::Validate(s.identifier()?)
    } else if s.words("drop constraint") {
        let if_exists = s.words("if exists");
        let name = s.identifier()?;
        Alteration::DropConstraint { name, if_exists, cascade: s.cascade() }
    } else if s.any(&["add column", "add"]) {
        let if_not_exists = s.words("if not exists");
        let mut columns = Columns::default();
        column::element(s, &mut columns)?;
        Alteration::Add { columns, if_not_exists }
    } else if s.any(&["drop column", "drop"]) {
        let if_exists = s.words("if exists");
        let column = s.identifier()?;
        Alteration::Drop { column, if_exists, cascade: s.cascade() }
    } else if s.any(&["alter column", "alter"]) {
        column_action(s)?
    } else if s.any(&["cluster on", "replica identity using index", "replica identity"]) {
        s.identifier()?;
        Alteration::Storage
    } else if s.any(&["set logged", "set unlogged", "set without cluster", "set without oids"])
        || s.skip_list("set")?
        || s.skip_list("reset")?
    {
        Alteration::Storage
    } else {
        return Err(invalid(
            "this form of ALTER is not supported, only RENAME, ADD, DROP, ALTER COLUMN, \
             SET SCHEMA and OWNER TO",
        ));
    })
}

fn column_action(s: &mut Syntax<'_, '_>) -> Result<Alteration, Error> {
    let column = s.identifier()?;
    let mut columns = Columns::default();
    if let Some(change) = identity_change(s)? {
        return Ok(Alteration::Identity(column, change));
    } else if s.words("set default") {
        return Ok(Alteration::Default(column, Some(s.expression()?)));
    } else if s.words("drop default") {
        return Ok(Alteration::Default(column, None));
    } else if s.words("drop not null") {
        return Ok(Alteration::DropNotNull(column));
    } else if s.words("set not null") {
        columns.constraints.push(Constraint::not_null(&quote::identifier(&column)));
        return Ok(Alteration::Add { columns, if_not_exists: false });
    } else if s.any(&["set storage", "set compression"]) {
        return s.identifier().map(|_| Alteration::Storage);
    } else if s.words("set statistics") {
        return s.expression().map(|_| Alteration::Storage);
    } else if s.skip_list("set")? || s.skip_list("reset")? {
        return Ok(Alteration::Storage);
    }
    s.words("set data");
    s.require("type")?;
    let typed = column::typed(s, column.clone(), &mut columns.constraints)?;
    column::collation(s)?;
    let has_value = s.words("using") && !skip_cast(s, &typed);
    let using = has_value.then(|| s.expression()).transpose()?;
    columns.all.push(typed);
    Ok(Alteration::Retype { column, typed: columns, using })
}

/// Consumes `column::type` if it is the whole value of `USING`, because that is the default.
fn skip_cast(s: &mut Syntax<'_, '_>, column: &Column) -> bool {
    let start = s.mark();
    let is_cast = s.identifier().is_ok_and(|name| name == column.name)
        && s.symbol(&Token::DoubleColon)
        && s.data_type().is_ok_and(|(_, of)| canonical(&of) == canonical(&column.declared))
        && (s.is_at_end() || *s.peek(0) == Token::Comma);
    if !is_cast {
        s.rewind(start);
    }
    is_cast
}
