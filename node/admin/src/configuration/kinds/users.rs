//! Users and their roles. Their credentials are not configuration.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::ExternalAccounts;
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{Role, Status, User, is_same_address};
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};

use super::is_default;
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::convert;
use crate::identity::accounts::new_user;

const FILE: &str = "users.yaml";
const KIND: &str = "user";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Account {
    /// If it is omitted, a user keeps their name.
    name: Option<String>,
    roles: Vec<Role>,
    #[serde(default, skip_serializing_if = "is_default")]
    suspended: bool,
}

/// Returns roles without repeats, in a fixed order.
pub(super) fn ordered(mut roles: Vec<Role>) -> Vec<Role> {
    roles.sort_by_key(|role| convert::role(*role));
    roles.dedup();
    roles
}

pub(super) fn codes(roles: &[Role]) -> Vec<i32> {
    roles.iter().map(|role| convert::role(*role).into()).collect()
}

fn describe(user: &User) -> Account {
    let name = Some(user.display_name.clone());
    let roles = ordered(user.roles.clone());
    Account { name, roles, suspended: user.status != Status::Active }
}

pub(super) fn read(cx: Context<'_>) -> Result<Vec<User>, Error> {
    Ok(users::all(&cx.handler.base.services().catalog.view(), cx.id())?)
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    cx.permit(Action::ReadUsers)?;
    let all = read(cx)?;
    files.put_yaml(FILE, &BTreeMap::from_iter(all.iter().map(|user| (&user.email, describe(user)))))
}

/// Returns the users as they will be.
pub(crate) fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<Vec<User>, Error> {
    let old = read(cx)?;
    let Some(declared) = cx.declared::<Account>(files, FILE)? else { return Ok(old) };
    cx.permit(Action::ReadUsers)?;
    let mut all = old.clone();
    let mut listed = BTreeSet::new();
    for (email, account) in declared {
        let fault = |e| within(&format!("user {email}"), e);
        let exact = all.iter().position(|user| user.email == email);
        let at = match exact.or(all.iter().position(|user| is_same_address(&user.email, &email))) {
            Some(at) => at,
            None => {
                all.push(new_user(cx.id(), &email, "", Vec::new()).map_err(fault)?);
                all.len() - 1
            }
        };
        let user = &mut all[at];
        if !listed.insert(user.id) {
            return Err(fault(invalid("the address is listed twice")));
        } else if account.roles.is_empty() && old.get(at).is_none_or(|was| !was.roles.is_empty()) {
            return Err(fault(invalid("a user needs a role")));
        }
        if let Some(name) = account.name {
            user.display_name = name;
        }
        user.roles = ordered(account.roles);
        user.status = if account.suspended { Status::Suspended } else { Status::Active };
    }
    cx.declare(KIND, Action::ManageUsers, &Vec::from_iter(listed.iter().map(ToString::to_string)));
    // Deleting a user would delete their saved questions, so an omitted one is suspended.
    let is_pruned =
        |user: &User| !listed.contains(&user.id) && cx.is_pruned(KIND, &user.id.to_string());
    for user in all.iter_mut().filter(|user| is_pruned(user)) {
        if user.id == cx.caller.principal.user_id {
            steps
                .warnings
                .push(format!("{FILE} omits {}, who stays active as the caller", user.email));
        } else if cx
            .handler
            .base
            .services()
            .catalog
            .view()
            .get::<ExternalAccounts>(&(cx.id(), user.id))?
            .is_none()
        {
            user.status = Status::Suspended;
        }
    }
    for (at, user) in all.iter().enumerate() {
        plan_one(cx, old.get(at), user, steps)?;
    }
    Ok(all)
}

fn plan_one<'a>(
    cx: Context<'a>,
    old: Option<&User>,
    new: &User,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let before = old.map(describe);
    let after = describe(new);
    let Some(change) = Change::of(KIND, &new.email, [before.as_ref(), Some(&after)], Vec::new())?
    else {
        return Ok(());
    };
    cx.permit(Action::ManageUsers)?;
    // The caller is an administrator with a credential, so the tenant keeps one.
    if new.id == cx.caller.principal.user_id && !new.is_active_admin() {
        return Err(invalid(format!(
            "user {}: the caller must remain an active administrator; let another apply this",
            new.email
        )));
    }
    // A viewer reads what the rules allow, so they must never have the old ones by mistake.
    let is_viewer = new.status == Status::Active && new.roles.contains(&Role::Viewer);
    let create =
        |user| cx.handler.base.propose(&cx.caller.principal, "", Command::CreateUser(user));
    match old {
        None if is_viewer => {
            steps.add(
                Phase::Before,
                None,
                create(User { status: Status::Suspended, ..new.clone() }),
            );
            steps.rehearse(Command::CreateUser(new.clone()));
        }
        None => {
            steps.add(Phase::Before, change, create(new.clone()));
            steps.rehearse(Command::CreateUser(new.clone()));
            return Ok(());
        }
        Some(_) => {}
    }
    let status = if after.suspended { pb::UserStatus::Suspended } else { pb::UserStatus::Active };
    let r = pb::UpdateUserRequest {
        tenant: cx.tenant(),
        user: new.id.to_string(),
        display_name: after.name,
        roles: codes(&after.roles),
        status: status.into(),
        ..Default::default()
    };
    let phase = if is_viewer { Phase::After } else { Phase::Before };
    steps.add(phase, change, cx.handler.users.update_user(cx.request(r)));
    Ok(())
}
