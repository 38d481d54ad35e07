//! Parses the statements that change groups, grants and row policies.

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_catalog::records::Privilege;
use lakewright_proto::{Error, invalid};
use lakewright_sql::statement::Sql;

use crate::relations::access::privileges::PRIVILEGES;
use crate::relations::views::tokens::is_keyword;
use crate::statements::syntax::{self, Syntax, ViewName};

/// The objects of `GRANT` or `REVOKE`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    Database(String),
    Schemas(Vec<String>),
    AllTables(Vec<String>),
    NewTables(Vec<String>),
    Tables(Vec<ViewName>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    CreateGroup {
        name: String,
        members: Vec<String>,
    },
    DropGroups {
        names: Vec<String>,
        if_exists: bool,
    },
    Members {
        adds: bool,
        groups: Vec<String>,
        members: Vec<String>,
    },
    /// No privileges mean `ALL`.
    Privileges {
        adds: bool,
        privileges: Vec<Privilege>,
        on: Target,
        to: Vec<String>,
    },
    RowSecurity {
        table: ViewName,
        is_enabled: bool,
    },
    Mask {
        table: ViewName,
        column: String,
        is_masked: bool,
    },
    Policy {
        table: ViewName,
        name: String,
        edit: PolicyEdit,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PolicyEdit {
    Create { is_restrictive: bool, to: Vec<String>, condition: String },
    Alter { to: Option<Vec<String>>, condition: Option<String> },
    Rename(String),
    Drop { if_exists: bool },
}

/// A statement that changes the access rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessStatement {
    pub(crate) step: Step,
    /// PostgreSQL's completion tag.
    pub(crate) tag: &'static str,
    /// The text for the audit log.
    pub(crate) summary: String,
}

impl AccessStatement {
    /// Returns the relations on which it grants `SELECT`, and the grantees.
    pub(crate) fn granted(&self) -> Option<(&[ViewName], &[String])> {
        let Step::Privileges { adds: true, privileges, on: Target::Tables(names), to } = &self.step
        else {
            return None;
        };
        (privileges.is_empty() || privileges.contains(&Privilege::Select))
            .then_some((names.as_slice(), to.as_slice()))
    }

    /// Parses statements that semicolons separate. Returns `None` if the first is of another kind.
    pub fn parse(sql: impl Into<Sql>) -> Result<Option<Vec<Self>>, Error> {
        let sql: &Sql = &sql.into();
        match ["alter", "create", "drop", "grant", "revoke"].contains(&&*sql.verb()) {
            true => syntax::read(sql, Self::read),
            false => Ok(None),
        }
    }

    /// Consumes only semicolons if the first statement is of another kind.
    pub(crate) fn read(t: &mut Syntax<'_, '_>) -> Result<Option<Vec<Self>>, Error> {
        let mut all = Vec::new();
        loop {
            while t.symbol(&Token::SemiColon) {}
            if t.is_at_end() {
                return Ok((!all.is_empty()).then_some(all));
            }
            let start = t.mark();
            let (step, tag) = match step(t)? {
                Some(parsed) => parsed,
                None if all.is_empty() => return Ok(None),
                None => return Err(t.expected("a statement that changes access")),
            };
            if !t.is_at_end() {
                return Err(t.expected("the end of the statement"));
            }
            let end = t.mark();
            let using = (start..end).find(|at| is_keyword(&t.parser.token_at(*at).token, "using"));
            let head = t.text(start..using.unwrap_or(end));
            // Spaces can matter in a policy's condition.
            let condition = t.since(start).strip_prefix(head).unwrap_or_default();
            let summary = Vec::from_iter(head.split_whitespace()).join(" ") + condition;
            all.push(Self { step, tag, summary });
        }
    }
}

fn names(t: &mut Syntax<'_, '_>) -> Result<Vec<String>, Error> {
    t.list(Syntax::identifier)
}

fn grantees(t: &mut Syntax<'_, '_>) -> Result<Vec<String>, Error> {
    t.words("group");
    let all = names(t)?;
    if t.symbol(&Token::Period) {
        return Err(invalid("write an email address in double quotes"));
    }
    Ok(all)
}

fn step(t: &mut Syntax<'_, '_>) -> Result<Option<(Step, &'static str)>, Error> {
    Ok(Some(if t.words("grant") {
        grant(t, true, None)?
    } else if t.words("revoke") {
        grant(t, false, None)?
    } else if t.words("alter default privileges") {
        t.require("in schema")?;
        let schemas = names(t)?;
        let adds = !t.words("revoke");
        if adds {
            t.require("grant")?;
        }
        (grant(t, adds, Some(schemas))?.0, "ALTER DEFAULT PRIVILEGES")
    } else if t.any(&["create group", "create role"]) {
        let name = t.identifier()?;
        t.words("with");
        t.words("nologin");
        if t.any(&["login", "password"]) {
            return Err(invalid("SQL creates only groups")
                .advise("; use `{}`", [lakewright_proto::Step::CreateUser]));
        }
        let members = if t.any(&["user", "role"]) { grantees(t)? } else { Vec::new() };
        (Step::CreateGroup { name, members }, "CREATE ROLE")
    } else if t.any(&["drop group", "drop role"]) {
        (Step::DropGroups { if_exists: t.words("if exists"), names: names(t)? }, "DROP ROLE")
    } else if t.words("alter group") {
        let groups = vec![t.identifier()?];
        let adds = !t.words("drop user");
        if adds {
            t.require("add user")?;
        }
        (Step::Members { adds, groups, members: grantees(t)? }, "ALTER ROLE")
    } else if let Some(tag) =
        ["CREATE POLICY", "ALTER POLICY", "DROP POLICY"].into_iter().find(|tag| t.words(tag))
    {
        (policy(t, tag)?, tag)
    } else {
        let start = t.mark();
        let step = table_rule(t)?;
        if step.is_none() {
            t.rewind(start);
        }
        return Ok(step.map(|step| (step, "ALTER TABLE")));
    }))
}

/// Parses an `ALTER TABLE` that changes a mask or row security.
fn table_rule(t: &mut Syntax<'_, '_>) -> Result<Option<Step>, Error> {
    if !t.any(&["alter table", "alter materialized view"]) {
        return Ok(None);
    }
    t.words("only");
    let Ok(table) = t.name() else { return Ok(None) };
    if t.any(&["force row level security", "no force row level security"]) {
        return Err(invalid("FORCE is not supported; policies apply only to viewers"));
    } else if t.words("enable row level security") {
        return Ok(Some(Step::RowSecurity { table, is_enabled: true }));
    } else if t.words("disable row level security") {
        return Ok(Some(Step::RowSecurity { table, is_enabled: false }));
    } else if !t.any(&["alter column", "alter"]) {
        return Ok(None);
    }
    let column = t.identifier()?;
    let is_masked = t.words("set mask");
    Ok((is_masked || t.words("drop mask")).then_some(Step::Mask { table, column, is_masked }))
}

/// Parses the rest of `GRANT` or `REVOKE`, which may concern the future tables of some schemas.
fn grant(
    t: &mut Syntax<'_, '_>,
    adds: bool,
    future: Option<Vec<String>>,
) -> Result<(Step, &'static str), Error> {
    let (preposition, tags) = match adds {
        true => ("to", ["GRANT", "GRANT ROLE"]),
        false => ("from", ["REVOKE", "REVOKE ROLE"]),
    };
    let listed = if t.any(&["all privileges", "all"]) { Vec::new() } else { names(t)? };
    if t.symbol(&Token::LParen) {
        return Err(invalid(
            "column privileges are not supported; mark the other columns as pii, or grant a view",
        ));
    }
    if future.is_none() && !listed.is_empty() && t.words(preposition) {
        return Ok((
            Step::Members { adds, groups: listed, members: recipients(t, adds)? },
            tags[1],
        ));
    }
    t.require("on")?;
    let on = if let Some(schemas) = future {
        t.require("tables")?;
        Target::NewTables(schemas)
    } else if t.words("all tables in schema") {
        Target::AllTables(names(t)?)
    } else if t.words("schema") {
        Target::Schemas(names(t)?)
    } else if t.words("database") {
        Target::Database(t.identifier()?)
    } else {
        t.words("table");
        Target::Tables(t.list(Syntax::name)?)
    };
    t.require(preposition)?;
    let privilege = |name: &String| {
        let entry = PRIVILEGES.iter().find(|(word, _)| word.eq_ignore_ascii_case(name));
        entry.map(|(_, privilege)| *privilege).ok_or_else(|| {
            let supported = PRIVILEGES.map(|(word, _)| word).join(", ");
            invalid(format!(
                "unrecognized privilege: {name} is not supported; the privileges are {supported}"
            ))
        })
    };
    let to = recipients(t, adds)?;
    let privileges = listed.iter().map(privilege).collect::<Result<_, _>>()?;
    Ok((Step::Privileges { adds, privileges, on, to }, tags[0]))
}

/// Parses the grantees and the options that end `GRANT` or `REVOKE`.
fn recipients(t: &mut Syntax<'_, '_>, adds: bool) -> Result<Vec<String>, Error> {
    let all = grantees(t)?;
    if t.any(&["with grant option", "with admin option"]) {
        return Err(invalid("delegation is not supported; only administrators change access"));
    } else if !adds {
        t.cascade();
    }
    Ok(all)
}

fn policy(t: &mut Syntax<'_, '_>, tag: &str) -> Result<Step, Error> {
    let is_new = tag == "CREATE POLICY";
    let is_drop = tag == "DROP POLICY";
    let if_exists = is_drop && t.words("if exists");
    let name = t.identifier()?;
    t.require("on")?;
    let table = t.name()?;
    let edit = if is_drop {
        t.any(&["cascade", "restrict"]);
        PolicyEdit::Drop { if_exists }
    } else if !is_new && t.words("rename to") {
        PolicyEdit::Rename(t.identifier()?)
    } else {
        let is_restrictive = is_new && !t.words("as permissive") && t.words("as restrictive");
        let is_select = t.words("for select");
        if t.words("for") && !t.words("all") {
            return Err(t.expected("SELECT or ALL"));
        }
        let to = t.words("to").then(|| grantees(t)).transpose()?;
        let mut condition = t.words("using").then(|| t.enclosed()).transpose()?.map(str::to_owned);
        // Viewers cannot write, so the check never applies. Alone, it neither adds nor hides rows.
        if t.words("with check") {
            t.enclosed()?;
            if is_select {
                return Err(invalid("WITH CHECK cannot be applied to SELECT"));
            }
            condition = condition.or_else(|| is_new.then(|| is_restrictive.to_string()));
        }
        match is_new {
            true => PolicyEdit::Create {
                is_restrictive,
                to: to.unwrap_or_else(|| vec!["public".to_owned()]),
                condition: condition.ok_or_else(|| t.expected("USING"))?,
            },
            false => PolicyEdit::Alter { to, condition },
        }
    };
    Ok(Step::Policy { table, name, edit })
}

pub(super) fn keywords(privileges: &[Privilege]) -> String {
    let entries = PRIVILEGES.iter().filter(|(_, privilege)| privileges.contains(privilege));
    Vec::from_iter(entries.map(|(word, _)| *word)).join(", ")
}
