//! Functions that describe or change a connection of the PostgreSQL listener.

use std::time::Duration;

use arrow_schema::DataType::{Boolean, Float64, Int32, Int64, Utf8};
use arrow_schema::{DataType, TimeUnit};
use datafusion::common::{ScalarValue, exec_datafusion_err};
use datafusion::error::Result as DfResult;
use lakewright_proto::{Error, ErrorCode, invalid, reasons};

use super::{Function, as_integer, as_string, first, from_end, number, one, text};
use crate::execution::failure::external;
use crate::planning::client::evaluate::CallContext;
use crate::relations::activity::{Request, Target};
use crate::relations::client::backend::Backend;

/// The functions with side effects, which must run once for each row.
pub(in crate::planning::client) const VOLATILE: [&str; 3] =
    ["pg_cancel_backend", "pg_sleep", "set_config"];
/// Bounds the names and values that are waiting to be assigned.
const MAX_PENDING_BYTES: usize = 64 << 10;

fn backend<'a>(context: &CallContext<'a>) -> DfResult<&'a Backend> {
    let backend = context.scope.session_settings.backend.as_deref();
    backend.ok_or_else(|| {
        exec_datafusion_err!("this function requires a connection to the PostgreSQL listener")
    })
}

fn timestamp(micros: i64) -> DfResult<ScalarValue> {
    Ok(ScalarValue::TimestampMicrosecond(Some(micros), Some("UTC".into())))
}

pub(in crate::planning::client) fn functions() -> Vec<Function> {
    let time = DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()));
    vec![
        one("set_config", 3..=3, Utf8, set_config),
        one("pg_sleep", 1..=1, Utf8, |a, args| {
            if let ScalarValue::Float64(Some(seconds @ 0.0..)) = first(args).cast_to(&Float64)? {
                let time = Duration::try_from_secs_f64(seconds).unwrap_or(Duration::MAX);
                let mut effects = backend(a)?.effects.lock();
                effects.sleep = effects.sleep.saturating_add(time);
            }
            text("")
        }),
        one("pg_cancel_backend", 1..=1, Boolean, cancel_backend),
        one("pg_postmaster_start_time", 0..=0, time.clone(), |a, _| {
            timestamp(backend(a)?.listening_since)
        }),
        one("pg_stat_get_snapshot_timestamp", 0..=0, time, |_, _| {
            timestamp(lakewright_storage::clock::now_us())
        }),
        one("inet_server_addr", 0..=0, Utf8, |a, _| text(backend(a)?.server.ip())),
        one("inet_client_addr", 0..=0, Utf8, |a, _| text(backend(a)?.client.ip())),
        one("inet_server_port", 0..=0, Int32, |a, _| {
            Ok(i32::from(backend(a)?.server.port()).into())
        }),
        one("inet_client_port", 0..=0, Int32, |a, _| {
            Ok(i32::from(backend(a)?.client.port()).into())
        }),
        one("txid_current", 0..=0, Int64, |a, _| number(a.scope.version.try_into().ok())),
    ]
}

fn cancel_backend(context: &CallContext<'_>, args: &[ScalarValue]) -> DfResult<ScalarValue> {
    let scope = context.scope;
    if scope.session_settings.user.is_empty() {
        return Err(exec_datafusion_err!("a stored query cannot cancel queries"));
    } else if scope.session_settings.is_preview {
        let message = "a preview is read-only, and cannot cancel queries";
        return Err(external(Error::new(ErrorCode::PermissionDenied, message)));
    }
    let Some(pid) = as_integer(first(args)) else { return Ok(ScalarValue::Boolean(None)) };
    let Ok(target) = i32::try_from(pid).map(Target::Backend) else { return Ok(false.into()) };
    let activity = scope.resources.activity();
    let user = scope.own_queries();
    if activity.cancel(scope.tenant, user.as_deref(), target) {
        return Ok(true.into());
    }
    let done = activity.ask_blocking(scope.tenant, Request::Cancel(user, target));
    Ok(done.map_err(external)?.is_cancelled.into())
}

fn set_config(context: &CallContext<'_>, args: &[ScalarValue]) -> DfResult<ScalarValue> {
    let backend = backend(context)?;
    let name = as_string(first(args)).unwrap_or_default().to_lowercase();
    let value = as_string(&from_end(args, 2).cast_to(&Utf8)?);
    let is_local = from_end(args, 1).cast_to(&Boolean)? == ScalarValue::from(true);
    let shown = backend.control.check(&name, value.as_deref()).map_err(external)?;
    let mut effects = backend.effects.lock();
    let pending = &mut effects.assignments;
    pending.retain(|earlier| earlier.0 != name || earlier.2 != is_local);
    pending.push((name, value, is_local));
    let sizes =
        pending.iter().map(|(name, value, _)| name.len() + value.as_ref().map_or(0, String::len));
    if sizes.sum::<usize>() > MAX_PENDING_BYTES {
        let message =
            format!("the values of set_config exceed the limit of {MAX_PENDING_BYTES} bytes");
        return Err(external(invalid(message).because(reasons::STATEMENT_LIMIT, &[])));
    }
    text(shown)
}
