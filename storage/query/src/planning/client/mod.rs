//! Introspection and session support for editors, BI tools and drivers: `pg_catalog`,
//! `information_schema`, system information functions and time zones.

mod evaluate;
mod expressions;
mod functions;
mod identifiers;
mod information;
mod names;
mod pg_catalog;
pub(crate) mod relations;
mod rewrite;
pub(crate) mod row_order;
pub(crate) mod sequences;
pub(crate) mod table;
mod types;
mod zone;

use std::sync::Arc;

use datafusion::catalog::{SchemaProvider, TableProvider};
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use lakewright_proto::async_impl;

use crate::relations::client::session_settings;
use crate::relations::client::settings::{POSTGRES_VERSION, posix_zone, setting};
use crate::relations::scope::Scope;

pub(crate) use evaluate::InfoFunction;
pub(crate) use names::{qualify, system_columns, visit_tables};
pub(crate) use rewrite::result::ResultColumns;
pub(crate) use rewrite::rewrite;
pub(crate) use types::pg_type_name;
pub use types::{pg_field_type, pg_type, pg_type_named};
pub(crate) use zone::LocalTime;
pub use zone::time_zone;

/// Adds the functions to a tenant's sessions.
pub(super) fn register(state: &mut SessionState) -> DfResult<()> {
    for function in evaluate::functions() {
        state.register_udf(Arc::new(function))?;
    }
    state.register_function_rewrite(Arc::new(zone::ApplySessionZone))
}

/// Applies the user and their settings to a session.
pub(super) fn begin(state: &mut SessionState, scope: &Scope) {
    let options = state.config_mut().options_mut();
    options.extensions.insert(session_settings::SessionExtension(Arc::new(scope.clone())));
    if !scope.session_settings.is_on("optional_optimizations") {
        lakewright_sql::upstream::disable_optional(options);
    }
    let style = scope.session_settings.settings.get("datestyle");
    if let Some(style) = style.filter(|style| !style.ends_with("MDY")) {
        lakewright_sql::dialect::set_date_order(options, style.ends_with("YMD"));
    }
    let Some(zone) = &scope.session_settings.zone else { return };
    options.execution.time_zone = Some(zone.to_string());
    state.add_analyzer_rule(Arc::new(zone::CastToLocalTime::default()));
    // Some functions cache the time zone and must be recreated.
    let options = Arc::clone(state.config().options());
    let changed: Vec<_> = state
        .scalar_functions()
        .values()
        .filter_map(|f| f.inner().with_updated_config(&options))
        .collect();
    for function in changed {
        // Only a registry that is read-only fails, and a session's is not.
        _ = state.register_udf(Arc::new(function));
    }
}

/// Looks up a table in `pg_catalog` or `information_schema`.
pub(super) async fn table(
    scope: &Scope,
    schema: &str,
    name: &str,
) -> DfResult<Option<Arc<dyn TableProvider>>> {
    let table = table::table(schema, name).filter(|table| table.exists(scope));
    if schema == information::NAME {
        let standard = table.map(|table| table.arrow_schema(scope));
        if let Some(provider) = information::of_engine(name, standard).await? {
            return Ok(Some(provider));
        }
    }
    let Some(table) = table else { return Ok(None) };
    Ok(Some(Arc::new(table::MetaProvider { table, scope: scope.clone() })))
}

/// Looks up `pg_catalog` or `information_schema`, ignoring case.
pub(super) fn schema(scope: &Scope, name: &str) -> Option<Arc<dyn SchemaProvider>> {
    let name =
        table::SCHEMAS.into_iter().find(|schema_name| schema_name.eq_ignore_ascii_case(name))?;
    Some(Arc::new(MetaSchema { scope: scope.clone(), name }))
}

/// A metadata schema bound to a session.
#[derive(Debug)]
struct MetaSchema {
    scope: Scope,
    name: &'static str,
}

#[async_impl]
impl SchemaProvider for MetaSchema {
    fn table_names(&self) -> Vec<String> {
        let of_engine =
            information::ENGINE_TABLES.into_iter().filter(|_| self.name == information::NAME);
        let tables =
            table::TABLES.iter().filter(|t| t.schema == self.name && t.exists(&self.scope));
        tables.map(|t| t.name).chain(of_engine).map(str::to_owned).collect()
    }

    async fn table(&self, name: &str) -> DfResult<Option<Arc<dyn TableProvider>>> {
        table(&self.scope, self.name, name).await
    }

    fn table_exist(&self, name: &str) -> bool {
        self.table_names().iter().any(|table_name| table_name.eq_ignore_ascii_case(name))
    }
}

/// Returns the session's value of a setting, or `None` if the name is unknown.
pub(super) fn setting_value(scope: &Scope, name: &str) -> Option<String> {
    let session = &scope.session_settings;
    let Some(definition) = setting(name) else {
        return session.settings.get(&name.to_lowercase()).cloned();
    };
    let now = match definition.name {
        "search_path" => Some(relations::path(scope).join(", ")),
        "session_authorization" => Some(session.user.clone()),
        "ssl" => session.backend.as_ref().filter(|b| b.is_encrypted).map(|_| "on".to_owned()),
        "port" => session.backend.as_ref().map(|backend| backend.server.port().to_string()),
        "timezone" => session.zone.as_deref().map(posix_zone),
        "server_version" if scope.session_settings.is_postgres => Some(POSTGRES_VERSION.to_owned()),
        name => scope.session_settings.settings.get(name).cloned(),
    };
    Some(now.unwrap_or_else(|| definition.default.to_owned()))
}
