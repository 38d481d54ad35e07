//! Describes statements. Many drivers ask for that before each execution, so a session keeps the
//! descriptions until the catalog, its options or its user's rights change.

use std::collections::HashMap;
use std::future::Future;

use arrow_schema::{Field, SchemaRef};
use lakewright_proto::{Error, boxed};
use lakewright_query::statement::{Sql, StatementKey};
use lakewright_query::{Planned, QuerySession};
use parking_lot::Mutex;

use super::SqlSession;
use crate::execution::plan_cache::is_reusable;
use crate::execution::ticket::Use;
use crate::session::auth::SqlUser;
use crate::session::options::Options;

/// Bounds on the statements that are kept.
const MAX_STATEMENTS: usize = 64;
const MAX_SQL_BYTES: usize = 4 << 10;

type Parameters = Vec<(String, Option<Field>)>;

/// What a description depends on, apart from the statement.
#[derive(PartialEq)]
struct Context {
    version: u64,
    options: Options,
    user: SqlUser,
}

struct Described<T> {
    context: Context,
    by_sql: HashMap<StatementKey, T>,
}

type Kept<T> = Mutex<Option<Described<T>>>;

#[derive(Default)]
pub(super) struct Descriptions {
    parameters: Kept<Parameters>,
    columns: Kept<SchemaRef>,
}

fn find<T: Clone>(kept: &Kept<T>, context: &Context, sql: &Sql) -> Option<T> {
    kept.lock().as_ref().filter(|all| all.context == *context)?.by_sql.get(&sql.key()).cloned()
}

fn keep<T>(kept: &Kept<T>, context: Context, sql: &Sql, description: T) {
    let mut kept = kept.lock();
    kept.take_if(|all| all.context != context || all.by_sql.len() >= MAX_STATEMENTS);
    let all = kept.get_or_insert_with(|| Described { context, by_sql: HashMap::new() });
    all.by_sql.insert(sql.key(), description);
}

impl SqlSession {
    /// Returns the names of a query's parameters and the types that can be inferred.
    #[boxed]
    pub async fn parameters(&self, sql: &Sql) -> Result<Parameters, Error> {
        let derive =
            |_: QuerySession, planned: Planned| std::future::ready(planned.typed_parameters());
        self.description(&self.descriptions.parameters, sql, derive).await
    }

    /// Returns the columns of a query, which may have unbound parameters.
    #[boxed]
    pub async fn describe(&self, sql: &Sql) -> Result<SchemaRef, Error> {
        let derive = |query: QuerySession, planned: Planned| async move {
            query.schema_with_origins(&planned).await
        };
        self.description(&self.descriptions.columns, sql, derive).await
    }

    async fn description<T: Clone, F: Future<Output = Result<T, Error>>>(
        &self,
        kept: &Kept<T>,
        sql: &Sql,
        derive: impl FnOnce(QuerySession, Planned) -> F,
    ) -> Result<T, Error> {
        let caller = self.current_caller()?;
        let claims = self.service.new_claims(&caller, Use::Handle, sql, None, None);
        let options = claims.options.clone();
        let may_keep = sql.len() <= MAX_SQL_BYTES
            && self.draft().is_transparent()
            && options.settings.get("optional_optimizations").is_none_or(|value| value == "on");
        // Read first, so that a description is never older than its version.
        let version = self.service.engine.version()?;
        let context = Context { version, options, user: caller.who.clone() };
        if let Some(cached) = find(kept, &context, sql).filter(|_| may_keep) {
            return Ok(cached);
        }
        self.service.await_first_builds(&caller, &claims).await?;
        let query = self.service.open_session(&caller, &claims, None, None)?;
        let planned = query.plan_statement(sql).await;
        self.service
            .note_refusal(&caller, self.statement.as_ref(), sql, planned.as_ref().err())
            .await;
        let planned = planned?;
        let may_keep = may_keep && is_reusable(sql, &planned)?;
        let description = derive(query, planned).await?;
        if may_keep {
            keep(kept, context, sql, description.clone());
        }
        Ok(description)
    }
}
