//! What the kinds of resource share: the caller, a change and the step that makes it.

use std::collections::BTreeMap;
use std::future::Future;

use futures::future::BoxFuture;
use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{AccessRules, AppliedNames, User};
use lakewright_proto::{Error, TenantId, UserId};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, Principal};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tonic::Request;

use super::ConfigurationHandler;
use super::files::{Files, yaml};
use super::ownership::Ownership;
use crate::access::Caller;

/// One export or application.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    pub handler: &'a ConfigurationHandler,
    pub caller: &'a Caller,
    /// Where the call came from.
    pub client: Client,
    /// Whether the resources that only earlier files have declared are deleted.
    pub prunes: bool,
    pub ownership: &'a Ownership,
    /// The values of the secrets that the caller gave.
    pub secrets: &'a BTreeMap<String, String>,
}

impl Context<'_> {
    pub(super) fn id(&self) -> TenantId {
        self.caller.tenant.id
    }

    /// Returns the tenant as a request names it.
    pub(super) fn tenant(&self) -> String {
        self.id().to_string()
    }

    /// Returns a request of the caller, so that a handler checks and audits it as usual.
    pub(super) fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        request.extensions_mut().insert(self.caller.principal.clone());
        request.extensions_mut().insert(self.client);
        request
    }

    pub(super) fn permit(&self, action: Action) -> Result<(), Error> {
        self.handler.base.permit(&self.caller.principal, action, self.id())
    }

    /// Takes a file of resources by name. Returns `None` if the kind is to be left alone.
    pub(super) fn declared<T: DeserializeOwned>(
        &self,
        files: &mut Files,
        path: &str,
    ) -> Result<Option<BTreeMap<String, T>>, Error> {
        Ok(files.take_named(path)?.or(self.prunes.then(BTreeMap::new)))
    }

    /// Notes the resources that the files declare, if the caller may change them.
    pub(super) fn declare<'n>(
        &self,
        kind: &str,
        writes: Action,
        names: impl IntoIterator<Item = &'n String>,
    ) {
        self.declare_owned(kind, writes, names.into_iter().map(|n| (n.clone(), None)).collect());
    }

    /// Like [`Self::declare`], for relations with their owners.
    pub(super) fn declare_owned(&self, kind: &str, writes: Action, names: AppliedNames) {
        if self.caller.can(writes) {
            self.ownership.declare(kind, names);
        }
    }

    /// Returns whether a resource that the files omit is to be deleted.
    pub(super) fn is_pruned(&self, kind: &str, name: &str) -> bool {
        self.prunes && self.ownership.releases(kind, name, None)
    }

    /// Like [`Self::is_pruned`], for a view or table.
    pub(super) fn is_pruned_relation(&self, kind: &str, key: &str, owner: UserId) -> bool {
        self.prunes && self.ownership.releases(kind, key, Some(owner))
    }

    /// Returns those of the omitted resources that are to be deleted.
    pub(super) fn pruned<T>(
        &self,
        kind: &str,
        mut omitted: BTreeMap<String, T>,
    ) -> BTreeMap<String, T> {
        omitted.retain(|name, _| self.is_pruned(kind, name));
        omitted
    }
}

/// A change to one resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Change {
    pub kind: &'static str,
    /// Empty if a tenant has only one of the kind.
    pub name: String,
    /// Its text, unless it is created.
    pub before: Option<String>,
    /// Its text, unless it is deleted.
    pub after: Option<String>,
    /// What the texts do not show.
    pub notes: Vec<String>,
}

impl Change {
    /// Returns `None` if the texts are equal.
    pub(super) fn between(
        kind: &'static str,
        name: impl Into<String>,
        before: Option<String>,
        after: Option<String>,
    ) -> Option<Self> {
        (before != after).then(|| Self {
            kind,
            name: name.into(),
            before,
            after,
            notes: Vec::new(),
        })
    }

    /// Compares two definitions. With notes, there is a change even if they are equal.
    pub(super) fn of<T: Serialize>(
        kind: &'static str,
        name: &str,
        [before, after]: [Option<&T>; 2],
        notes: Vec<String>,
    ) -> Result<Option<Self>, Error> {
        let before = before.map(yaml).transpose()?;
        let after = after.map(yaml).transpose()?;
        let differs = before != after || !notes.is_empty();
        Ok(differs.then(|| Self { kind, name: name.to_owned(), before, after, notes }))
    }

    pub(super) fn title(&self) -> String {
        format!("{} {}", self.kind, self.name).trim_end().to_owned()
    }

    pub(super) fn message(&self) -> pb::ConfigurationChange {
        let action = match (&self.before, &self.after) {
            (None, _) => pb::ConfigurationAction::Create,
            (_, None) => pb::ConfigurationAction::Delete,
            _ => pb::ConfigurationAction::Update,
        };
        pb::ConfigurationChange {
            kind: self.kind.to_owned(),
            name: self.name.clone(),
            action: action.into(),
            before: self.before.clone().unwrap_or_default(),
            after: self.after.clone().unwrap_or_default(),
            notes: self.notes.clone(),
        }
    }
}

/// The rules and users before and after a configuration is applied.
pub(super) struct AccessChange {
    pub old: AccessRules,
    pub new: AccessRules,
    pub old_users: Vec<User>,
    pub new_users: Vec<User>,
}

/// When a step runs, relative to the definitions and the access rules.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Phase {
    /// What they need, and what must not see their effect.
    Before,
    /// What needs them.
    After,
    /// The deletions that the other steps have made possible.
    Last,
}

/// A checked change, and the calls that make it.
pub(super) struct Step<'a> {
    pub phase: Phase,
    /// `None` if it prepares a later step.
    pub change: Option<Change>,
    pub run: BoxFuture<'a, Result<(), Error>>,
    /// The commands by which it creates or deletes something that a limit counts.
    pub commands: Vec<Command>,
}

/// The steps of a plan, in their order within each phase.
#[derive(Default)]
pub(super) struct Steps<'a> {
    pub all: Vec<Step<'a>>,
    pub warnings: Vec<String>,
}

impl<'a> Steps<'a> {
    /// Adds a step. `run` is not polled before the whole plan is valid.
    pub(super) fn add<T>(
        &mut self,
        phase: Phase,
        change: impl Into<Option<Change>>,
        run: impl Future<Output = Result<T, Error>> + Send + 'a,
    ) {
        let run = Box::pin(run);
        let run = Box::pin(async move { run.await.map(drop) });
        self.all.push(Step { phase, change: change.into(), run, commands: Vec::new() });
    }

    /// Adds a command that stands for the last step when the plan is rehearsed.
    pub(super) fn rehearse(&mut self, command: Command) {
        if let Some(step) = self.all.last_mut() {
            step.commands.push(command);
        }
    }
}

/// Returns the caller with the permissions that the configuration of their tenant needs.
pub(super) fn configuring(caller: &Caller) -> Caller {
    let principal = Principal { configures: Some(caller.tenant.id), ..caller.principal.clone() };
    Caller { principal, tenant: caller.tenant.clone() }
}
