//! Parses the statements that change groups, grants and row policies.

use datafusion::sql::sqlparser::tokenizer::{Token, TokenWithSpan};
use lakewright_catalog::records::Privilege;
use lakewright_proto::{invalid, Error};

use crate::relations::access::privileges::PRIVILEGES;
use crate::relations::views::tokens::{tokenize, Tokens};
use crate::statements::views::statement::ViewName;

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
    /// Returns whether it grants or revokes privileges.
    pub(crate) fn changes_privileges(&self) -> bool {
        matches!(self.step, Step::Privileges { .. })
    }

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
    pub fn parse(sql: &str) -> Result<Option<Vec<Self>>, Error> {
        tokenize(sql).map_or(Ok(None), |tokens| Self::of(&tokens, sql))
    }

    pub(crate) fn of(tokens: &[TokenWithSpan], sql: &str) -> Result<Option<Vec<Self>>, Error> {
        let mut all = Vec::new();
        for own in tokens.split(|t| t.token == Token::SemiColon).filter(|own| !own.is_empty()) {
            let mut rest = Tokens(own);
            let (step, tag) = match step(&mut rest, sql)? {
                Some(found) => found,
                None if all.is_empty() => return Ok(None),
                None => return Err(Tokens(own).expected("a statement that changes access")),
            };
            rest.end()?;
            let head = Tokens(own).until(|mut rest| rest.words("using")).text(sql);
            // Spaces can matter in a policy's condition.
            let condition = Tokens(own).text(sql).strip_prefix(head).unwrap_or_default();
            let summary = Vec::from_iter(head.split_whitespace()).join(" ") + condition;
            all.push(Self { step, tag, summary });
        }
        Ok((!all.is_empty()).then_some(all))
    }
}

fn names(t: &mut Tokens<'_>) -> Result<Vec<String>, Error> {
    t.list(&Token::Comma, Tokens::identifier)
}

fn grantees(t: &mut Tokens<'_>) -> Result<Vec<String>, Error> {
    t.words("group");
    let all = names(t)?;
    if t.symbol(&Token::Period) {
        return Err(invalid("write an email address in double quotes"));
    }
    Ok(all)
}

fn step(t: &mut Tokens<'_>, sql: &str) -> Result<Option<(Step, &'static str)>, Error> {
    Ok(Some(if t.words("grant") {
        grant(t, true, None)?
    } else if t.words("revoke") {
        grant(t, false, None)?
    } else if t.words("alter default privileges") {
        t.require("in schema")?;
        let (schemas, adds) = (names(t)?, !t.words("revoke"));
        if adds {
            t.require("grant")?;
        }
        (grant(t, adds, Some(schemas))?.0, "ALTER DEFAULT PRIVILEGES")
    } else if t.any(&["create group", "create role"]) {
        let name = t.identifier()?;
        t.words("with");
        t.words("nologin");
        if t.any(&["login", "password"]) {
            return Err(invalid("SQL creates only groups; use `lakewright user create`"));
        }
        let members = if t.any(&["user", "role"]) { grantees(t)? } else { Vec::new() };
        (Step::CreateGroup { name, members }, "CREATE ROLE")
    } else if t.any(&["drop group", "drop role"]) {
        (Step::DropGroups { if_exists: t.words("if exists"), names: names(t)? }, "DROP ROLE")
    } else if t.words("alter group") {
        let (groups, adds) = (vec![t.identifier()?], !t.words("drop user"));
        if adds {
            t.require("add user")?;
        }
        (Step::Members { adds, groups, members: grantees(t)? }, "ALTER ROLE")
    } else if let Some(tag) =
        ["CREATE POLICY", "ALTER POLICY", "DROP POLICY"].into_iter().find(|tag| t.words(tag))
    {
        (policy(t, tag, sql)?, tag)
    } else if let Some(step) = mask(t) {
        (step, "ALTER TABLE")
    } else if t.any(&["alter table", "alter materialized view"])
        && t.last_words("row level security")
    {
        t.words("only");
        let (table, is_enabled) = (t.name()?, !t.words("disable"));
        if t.words("force") {
            return Err(invalid("FORCE is not supported; policies apply only to viewers"));
        } else if is_enabled {
            t.require("enable")?;
        }
        (Step::RowSecurity { table, is_enabled }, "ALTER TABLE")
    } else {
        return Ok(None);
    }))
}

/// Parses `ALTER TABLE t ALTER COLUMN c SET MASK` or `DROP MASK`, and consumes nothing else.
fn mask(t: &mut Tokens<'_>) -> Option<Step> {
    let mut rest = Tokens(t.0);
    rest.words("alter table").then_some(())?;
    let table = rest.name().ok()?;
    rest.any(&["alter column", "alter"]).then_some(())?;
    let (column, is_masked) = (rest.identifier().ok()?, rest.words("set mask"));
    (is_masked || rest.words("drop mask")).then(|| {
        *t = rest;
        Step::Mask { table, column, is_masked }
    })
}

/// Parses the rest of `GRANT` or `REVOKE`, which may concern the future tables of some schemas.
fn grant(
    t: &mut Tokens<'_>,
    adds: bool,
    future: Option<Vec<String>>,
) -> Result<(Step, &'static str), Error> {
    let (preposition, tags) = match adds {
        true => ("to", ["GRANT", "GRANT ROLE"]),
        false => ("from", ["REVOKE", "REVOKE ROLE"]),
    };
    let listed = if t.any(&["all privileges", "all"]) { Vec::new() } else { names(t)? };
    if t.group().is_some() {
        return Err(invalid(
            "column privileges are not supported; mark the other columns as pii, or grant a view",
        ));
    } else if t.last_words("with grant option") || t.last_words("with admin option") {
        return Err(invalid("delegation is not supported; only administrators change access"));
    }
    if !adds && !t.last_words("cascade") {
        t.last_words("restrict");
    }
    if future.is_none() && !listed.is_empty() && t.words(preposition) {
        return Ok((Step::Members { adds, groups: listed, members: grantees(t)? }, tags[1]));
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
        Target::Tables(t.list(&Token::Comma, Tokens::name)?)
    };
    t.require(preposition)?;
    let privilege = |name: &String| {
        let found = PRIVILEGES.iter().find(|(word, _)| word.eq_ignore_ascii_case(name));
        found.map(|(_, privilege)| *privilege).ok_or_else(|| {
            let known = PRIVILEGES.map(|(word, _)| word).join(", ");
            invalid(format!(
                "unrecognized privilege: {name} is not supported; the privileges are {known}"
            ))
        })
    };
    let privileges = listed.iter().map(privilege).collect::<Result<_, _>>()?;
    Ok((Step::Privileges { adds, privileges, on, to: grantees(t)? }, tags[0]))
}

fn policy(t: &mut Tokens<'_>, tag: &str, sql: &str) -> Result<Step, Error> {
    let (is_new, is_drop) = (tag == "CREATE POLICY", tag == "DROP POLICY");
    let (if_exists, name) = (is_drop && t.words("if exists"), t.identifier()?);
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
        let condition = t.words("using").then(|| t.group().ok_or_else(|| t.expected("(")));
        let mut condition = condition.transpose()?.map(|group| group.text(sql).to_owned());
        // Viewers cannot write, so the check never applies. Alone, it neither adds nor hides rows.
        if t.words("with check") {
            t.group().ok_or_else(|| t.expected("("))?;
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
