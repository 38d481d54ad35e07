//! The functions that test memberships and privileges.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;

use arrow_schema::DataType::Boolean;
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use lakewright_proto::{Error, ErrorCode, invalid};

use super::{Function, as_integer, as_string, first, flag, from_end, one};
use crate::execution::failure::external;
use crate::planning::client::evaluate::{CallContext, external_error};
use crate::planning::client::pg_catalog::{OWNER, policies};
use crate::planning::client::relations::{Relation, find, relations};
use crate::relations::access::privileges::WRITE_PRIVILEGES;
use crate::relations::access::{Address, Holder};

/// What the rows of one call have looked up.
#[derive(Default)]
pub(in crate::planning::client) struct Inquiries {
    /// By name, or `None` for the session's user.
    holders: RefCell<HashMap<Option<String>, Option<Rc<Holder>>>>,
    /// Includes those that a viewer cannot read.
    relations: OnceCell<Vec<Relation>>,
}

impl CallContext<'_> {
    fn holder(&self, name: Option<String>) -> DfResult<Option<Rc<Holder>>> {
        let mut holders = self.inquiries.holders.borrow_mut();
        if let Some(holder) = holders.get(&name) {
            return Ok(holder.clone());
        }
        let loaded = match &name {
            Some(name) => self.scope.holder(name),
            None => self.scope.own_holder().map(Some),
        };
        Ok(holders.entry(name).or_insert(loaded.map_err(external)?.map(Rc::new)).clone())
    }

    /// Returns whether an argument is the session's user, by OID or by a name for logging in.
    fn is_self(&self, value: &ScalarValue) -> bool {
        let user = &self.scope.session_settings.user;
        let logins = [user.clone(), format!("{}/{user}", self.scope.slug)];
        as_integer(value) == Some(OWNER)
            || as_string(value).is_some_and(|name| logins.contains(&name))
    }

    /// Fails for an unknown name, except in a policy, where the error would depend on hidden rows,
    /// and while a stored definition is planned or built.
    fn role(&self, value: &ScalarValue) -> DfResult<Option<Rc<Holder>>> {
        let listed = match as_integer(value) {
            Some(oid) => policies::roles(self.scope).map_err(external_error)?.remove(&oid),
            None => None,
        };
        let Some(name) = listed.or_else(|| as_string(value)) else { return Ok(None) };
        let is_stored =
            self.scope.access.subject.is_some() || self.scope.session_settings.user.is_empty();
        match self.holder(Some(name.clone()))? {
            None if name == "token" && !is_stored => self.holder(None),
            None if !is_stored && as_integer(value).is_none() => {
                Err(external(invalid(format!("role {name:?} does not exist"))))
            }
            resolved => Ok(resolved),
        }
    }

    /// Returns whom a call asks about. Its full form has `count` arguments.
    fn asked(&self, args: &[ScalarValue], count: usize) -> DfResult<Option<Rc<Holder>>> {
        let caller = self.holder(None)?;
        if args.len() < count || self.is_self(first(args)) {
            return Ok(caller);
        }
        let other = self.role(first(args))?;
        let is_foreign =
            caller.zip(other.as_ref()).is_some_and(|(caller, other)| !caller.belongs_to(other));
        if is_foreign && self.scope.access.rights.is_some() {
            let message = "viewers can test only their own privileges and those of their groups";
            return Err(external(Error::new(ErrorCode::PermissionDenied, message)));
        }
        Ok(other)
    }

    /// Finds a relation, even if the user cannot read it.
    fn any_relation(&self, value: &ScalarValue) -> DfResult<Option<&Relation>> {
        let all = match self.inquiries.relations.get() {
            Some(all) => all,
            None => {
                let all = relations(&self.scope.unrestricted()).map_err(external_error)?;
                self.inquiries.relations.get_or_init(|| all)
            }
        };
        Ok(match as_integer(value) {
            Some(oid) => all.iter().find(|r| r.oid == oid),
            None => as_string(value).and_then(|name| {
                // History is not listed, and has the rules of its table.
                find(self.scope, all, &name)
                    .or_else(|| find(self.scope, all, name.strip_suffix("__history")?))
            }),
        })
    }

    fn address(&self, value: &ScalarValue) -> DfResult<Option<Address>> {
        let relation = self.any_relation(value)?;
        let address =
            relation.map(|r| self.scope.address_of(r.stored.as_ref(), &r.schema, &r.name));
        address.transpose().map_err(external)
    }
}

/// Returns the privileges that the last argument lists. Any of them suffices.
fn wanted(args: &[ScalarValue]) -> Vec<String> {
    let list = as_string(from_end(args, 1)).unwrap_or_default().to_lowercase();
    list.split(',').map(|keyword| keyword.trim().to_owned()).collect()
}

fn has_role(context: &CallContext<'_>, args: &[ScalarValue]) -> DfResult<ScalarValue> {
    let role = from_end(args, 2);
    let is_undecidable = context.scope.access.is_undecidable(as_string(role).as_deref())
        && as_integer(role).is_none();
    let Some(member) = context.asked(args, 3)?.filter(|_| !is_undecidable) else {
        return flag(None);
    };
    let role = if context.is_self(role) { context.holder(None)? } else { context.role(role)? };
    flag(Some(role.is_some_and(|role| Rc::ptr_eq(&member, &role) || member.belongs_to(&role))))
}

fn has_on_table(
    context: &CallContext<'_>,
    args: &[ScalarValue],
    count: usize,
) -> DfResult<ScalarValue> {
    let holder = context.asked(args, count)?;
    let named = from_end(args, count - 1);
    let Some((holder, table)) = holder.zip(context.address(named)?) else { return flag(None) };
    let can_write =
        holder.can_write() && context.any_relation(named)?.is_some_and(|r| r.sql_table().is_some());
    for keyword in wanted(args) {
        let writes =
            WRITE_PRIVILEGES.iter().any(|privilege| privilege.eq_ignore_ascii_case(&keyword));
        if writes && can_write
            || context.scope.has_on_table(&holder, &table, &keyword).map_err(external)?
        {
            return flag(Some(true));
        }
    }
    flag(Some(false))
}

fn has_on_sequence(context: &CallContext<'_>, args: &[ScalarValue]) -> DfResult<ScalarValue> {
    let sequence = context.any_relation(from_end(args, 2))?.and_then(Relation::sequence);
    let Some(holder) = context.asked(args, 3)?.filter(|_| sequence.is_some()) else {
        return flag(None);
    };
    flag(Some(wanted(args).iter().any(|keyword| match keyword.as_str() {
        "select" => holder.reads_all(),
        "update" | "usage" => holder.can_write(),
        _ => false,
    })))
}

pub(in crate::planning::client) fn functions() -> Vec<Function> {
    vec![
        one("pg_has_role", 2..=3, Boolean, has_role),
        one("has_table_privilege", 2..=3, Boolean, |a, args| has_on_table(a, args, 3)),
        one("has_any_column_privilege", 2..=3, Boolean, |a, args| has_on_table(a, args, 3)),
        one("has_column_privilege", 3..=4, Boolean, |a, args| has_on_table(a, args, 4)),
        one("has_sequence_privilege", 2..=3, Boolean, has_on_sequence),
        one("has_schema_privilege", 2..=3, Boolean, |a, args| {
            let both = a.asked(args, 3)?.zip(a.schema(from_end(args, 2))?);
            flag(
                both.map(|(who, schema)| {
                    wanted(args).iter().any(|w| who.has_on_schema(&schema, w))
                }),
            )
        }),
        one("has_database_privilege", 2..=3, Boolean, |a, args| {
            flag(a.asked(args, 3)?.map(|who| wanted(args).iter().any(|w| who.has_on_database(w))))
        }),
        one("has_function_privilege", 2..=3, Boolean, |a, args| {
            let executes = wanted(args).iter().any(|keyword| keyword == "execute");
            flag(a.asked(args, 3)?.map(|who| executes && who.can_query()))
        }),
        one("row_security_active", 1..=1, Boolean, |a, args| {
            flag(Some(
                a.address(first(args))?
                    .is_some_and(|address| a.scope.is_row_security_active(&address)),
            ))
        }),
    ]
}
