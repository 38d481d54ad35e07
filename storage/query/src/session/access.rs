//! The methods of a session that check, change and explain access.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::future::BoxFuture;
use lakewright_catalog::records::{AccessRules, Privilege, Table, User};
use lakewright_proto::{Error, Layer, boxed};
use lakewright_sql::statement::Sql;
use lakewright_storage::pack::Pack;

use crate::planning::access::applied::TableAccess;
use crate::planning::access::binding::nulls;
use crate::planning::planned::Planned;
use crate::relations::access::Rights;
use crate::session::QuerySession;
use crate::statements::access::change::{self, RuleChange};
use crate::statements::access::declared;
use crate::statements::access::dependents::{self, BrokenPolicy, PolicyReview};
use crate::statements::access::document::{self, AccessDocument};
use crate::statements::access::effects::AccessState;
use crate::statements::access::presets::{self, PresetChoice};
use crate::statements::access::statement::AccessStatement;
use crate::statements::access::{attribution, duties, effects, report};
use crate::statements::tables::commit::rules;

impl QuerySession {
    /// Returns the tables and views that a query reads, as `schema.name`. History, earlier days and
    /// search indexes also count as their table.
    #[boxed]
    pub async fn relations_read(
        &self,
        sql: &Sql,
        planned: &Planned,
    ) -> Result<BTreeSet<String>, Error> {
        attribution::relations_read(&self.planner, sql, planned).await
    }

    /// Like `relations_read`, for a query that has no plan yet, or that the user may not run.
    #[boxed]
    pub async fn relations_of(&self, sql: &str) -> Result<BTreeSet<String>, Error> {
        attribution::relations_of(&self.planner.scope, sql).await
    }

    /// Binds the policies that have no binding, and checks all.
    pub fn review_policies(&self) -> BoxFuture<'_, Result<PolicyReview, Error>> {
        dependents::review_policies(&self.planner)
    }

    /// Returns the policies that work in this session but not in `after`, where derived relations
    /// and the Silver tables in `changed` may differ.
    pub fn policies_broken_in<'a>(
        &'a self,
        after: &'a Self,
        changed: &'a BTreeSet<String>,
    ) -> BoxFuture<'a, Result<Vec<BrokenPolicy>, Error>> {
        dependents::policies_broken_in(&self.planner, &after.planner, changed)
    }

    /// Returns the columns of a Silver table in which a null may make a policy admit more rows,
    /// each with the title of such a policy.
    pub fn policy_inputs<'a>(
        &'a self,
        table: &'a str,
    ) -> BoxFuture<'a, Result<BTreeMap<String, String>, Error>> {
        nulls::policy_inputs(&self.planner, table)
    }

    /// Returns the tenant's rules after some statements, whose names this session resolves.
    pub fn change_access<'a>(
        &'a self,
        statements: &'a [AccessStatement],
    ) -> BoxFuture<'a, Result<RuleChange, Error>> {
        change::change_access(&self.planner, statements, BTreeSet::new())
    }

    /// Qualifies a statement's table names, so that it no longer depends on the search path.
    pub fn qualify_access(&self, statement: &AccessStatement) -> Result<AccessStatement, Error> {
        change::qualify_access(&self.planner.scope, statement)
    }

    /// Fails unless the user may trace the rows of a stored table.
    pub fn require_trace(&self, layer: Layer, name: &str) -> Result<(), Error> {
        duties::require_trace(&self.planner.scope, layer, name)
    }

    /// Fails unless the user has `COMPARE`, `TRACE` or `CLOSE` on every model that a metric reads.
    pub fn require_for_metric(&self, duty: Privilege, metric: &str) -> Result<(), Error> {
        duties::require_for_metric(&self.planner.scope, duty, metric)
    }

    /// Returns whether the user's monthly totals of `MODEL.METRIC` are those of the whole tenant.
    #[boxed]
    pub async fn reads_whole_metric(&self, metric: &str) -> Result<bool, Error> {
        duties::reads_whole_metric(&self.planner, metric).await
    }

    /// Fails if a viewer's conditions on a metric read other rows, to which `TRACE` does not extend.
    #[boxed]
    pub async fn require_own_rows(&self, metric: &str, filters: &[String]) -> Result<(), Error> {
        duties::require_own_rows(&self.planner, metric, filters).await
    }

    /// Returns whether the user may trace the result of a query.
    pub fn is_traceable(&self, planned: &Planned) -> Result<bool, Error> {
        duties::is_traceable(&self.planner, planned)
    }

    /// Describes who gains and who loses what under new rules.
    pub fn access_effects<'a>(
        &'a self,
        old: &'a AccessRules,
        new: &'a AccessRules,
    ) -> BoxFuture<'a, Result<Vec<String>, Error>> {
        effects::access_effects(&self.planner, old, new)
    }

    /// Like [`Self::access_effects`] for a change that has committed, which a failure must not hide.
    #[boxed]
    pub async fn committed_effects(&self, old: &AccessRules, new: &AccessRules) -> Vec<String> {
        rules::effects(&self.planner, old, new).await
    }

    /// Like [`Self::access_effects`], but the users change too, and the relations become those of
    /// `after`, if it is given.
    pub fn configuration_effects<'a>(
        &'a self,
        after: Option<&'a Self>,
        states: [AccessState<'a>; 2],
    ) -> BoxFuture<'a, Result<Vec<String>, Error>> {
        effects::configuration_effects(&self.planner, after.map(|session| &session.planner), states)
    }

    /// Describes the masks that the tables keep although a new version of their pack lacks them.
    pub fn kept_masks(&self, new: &Pack) -> Result<Vec<String>, Error> {
        self.planner.scope.kept_masks(new)
    }

    /// Returns the user's rights, if the session is restricted.
    pub fn rights(&self) -> Option<&Arc<Rights>> {
        self.planner.scope.access.rights.as_ref()
    }

    /// Returns whether a grant covers a table or view.
    pub fn is_granted(&self, layer: Layer, name: &str) -> bool {
        self.planner.scope.is_granted(layer, name)
    }

    /// Fails unless a grant covers a metric model.
    pub fn require_model(&self, name: &str) -> Result<(), Error> {
        self.planner.scope.require_model(name)
    }

    /// Returns the tenant's access rules as they are stored.
    pub fn stored_rules(&self) -> Result<AccessRules, Error> {
        self.planner.scope.stored_rules()
    }

    /// Returns the tenant's rules with a preset, or `None` if they would not change.
    pub fn apply_preset<'a>(
        &'a self,
        choice: &'a PresetChoice,
    ) -> BoxFuture<'a, Result<Option<RuleChange>, Error>> {
        presets::apply_preset(&self.planner, choice)
    }

    /// Names the SQL tables that were built from a Silver table, and its policies that read a column.
    pub fn column_dependents(&self, table: &Table, column: &str) -> Result<Vec<String>, Error> {
        self.planner.scope.column_dependents(table, column)
    }

    /// Describes rules whose grantees are among `users`.
    pub fn access_document(
        &self,
        rules: &AccessRules,
        users: &[User],
    ) -> Result<AccessDocument, Error> {
        document::describe(&self.planner.scope, rules, users)
    }

    /// Returns the rules that a document describes, whose names this session resolves.
    pub fn declare_access<'a>(
        &'a self,
        document: &'a AccessDocument,
        users: &'a [User],
    ) -> BoxFuture<'a, Result<RuleChange, Error>> {
        declared::declare(&self.planner, document, users)
    }

    /// Returns a session in which these are the stored rules.
    #[must_use]
    pub fn with_stored_rules(&self, rules: AccessRules) -> Self {
        let mut planner = self.planner.clone();
        planner.scope.access.unsaved = Some(Arc::new(rules));
        Self::new(planner)
    }

    /// Returns the tenant's rules as statements.
    pub fn access_rules(&self) -> Result<Vec<String>, Error> {
        report::access_rules(&self.planner.scope)
    }

    /// Returns the grants of raw data and files that a user has.
    pub fn special_grants(&self, rights: &Rights) -> Result<Vec<String>, Error> {
        report::special_grants(&self.planner.scope, rights)
    }

    /// Lists what the session can read, by planning a query of each relation. `with_others` adds the
    /// relations that no grant covers.
    pub fn table_access(
        &self,
        with_others: bool,
    ) -> BoxFuture<'_, Result<Vec<TableAccess>, Error>> {
        report::table_access(&self.planner, with_others)
    }
}
