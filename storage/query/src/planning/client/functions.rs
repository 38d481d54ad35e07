//! System information functions, such as `current_database()`, `has_table_privilege(...)` and
//! `format_type(...)`.

pub(crate) mod absent;
pub(crate) mod connection;
pub(crate) mod privileges;
pub(crate) mod values;

use std::ops::RangeInclusive;

use arrow_schema::DataType;
use datafusion::common::{ScalarValue, plan_err};
use datafusion::error::Result as DfResult;
use lakewright_proto::{invalid, reasons};

use super::evaluate::{CallContext, Evaluate, external_error};
use super::pg_catalog::keys::Key;
use super::pg_catalog::{self, constraints, indexes, policies, sequences, type_names};
use super::relations::{Relation, is_visible, path, schema_oid};
use super::rewrite::{REGCLASS, REGNAMESPACE, REGTYPE};
use super::{expressions, identifiers, names, types};
use crate::execution::failure::external;
use crate::relations::client::settings;
use crate::relations::views::names::TEMPORARY;

/// The definition of a system information function.
pub(super) struct Function {
    pub(super) name: &'static str,
    pub(super) arguments: RangeInclusive<usize>,
    pub(super) returns: DataType,
    pub(super) evaluate: Evaluate,
    /// An overload for integer arguments that maps an OID to its name.
    pub(super) names: Option<Evaluate>,
}

fn one(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    returns: DataType,
    evaluate: Evaluate,
) -> Function {
    Function { name, arguments, returns, evaluate, names: None }
}

/// Returns the value if it is an integer, which clients also send in quotes.
pub(super) fn as_integer(value: &ScalarValue) -> Option<i64> {
    match value.data_type().is_integer().then(|| value.cast_to(&DataType::Int64)) {
        Some(Ok(ScalarValue::Int64(n))) => n,
        _ => value.try_as_str()??.parse().ok(),
    }
}

pub(super) fn as_string(value: &ScalarValue) -> Option<String> {
    value.try_as_str().flatten().map(str::to_owned)
}

fn text(value: impl ToString) -> DfResult<ScalarValue> {
    maybe(Some(value))
}

fn maybe(value: Option<impl ToString>) -> DfResult<ScalarValue> {
    Ok(ScalarValue::Utf8(value.map(|v| v.to_string())))
}

fn flag(value: Option<bool>) -> DfResult<ScalarValue> {
    Ok(ScalarValue::Boolean(value))
}

fn number(value: Option<i64>) -> DfResult<ScalarValue> {
    Ok(ScalarValue::Int64(value))
}

fn first(args: &[ScalarValue]) -> &ScalarValue {
    args.first().unwrap_or(&ScalarValue::Null)
}

/// Returns whether the argument at this position is true.
fn is_true(args: &[ScalarValue], at: usize) -> bool {
    matches!(args.get(at), Some(ScalarValue::Boolean(Some(true))))
}

/// Returns whether an index's unqualified name resolves to it.
fn is_visible_index(context: &CallContext<'_>, key: &Key) -> DfResult<bool> {
    let index = context.index(&identifiers::quoted(&key.name).into())?;
    Ok(index.is_some_and(|index| index.oid == key.oid))
}

fn catalog(context: &CallContext<'_>, _: &[ScalarValue]) -> DfResult<ScalarValue> {
    text(&context.scope.slug)
}

fn user(context: &CallContext<'_>, _: &[ScalarValue]) -> DfResult<ScalarValue> {
    maybe(Some(&context.scope.session_settings.user).filter(|user| !user.is_empty()))
}

fn size(context: &CallContext<'_>, args: &[ScalarValue]) -> DfResult<ScalarValue> {
    number(context.relation(first(args))?.map(Relation::bytes))
}

fn total_size(context: &CallContext<'_>) -> DfResult<i64> {
    Ok(context.known()?.relations.iter().map(Relation::bytes).sum())
}

/// Returns the functions that describe the session.
pub(super) fn session_functions() -> Vec<Function> {
    use DataType::{Boolean, Utf8};
    vec![
        one("current_database", 0..=0, Utf8, catalog),
        one("current_catalog", 0..=0, Utf8, catalog),
        one("current_schema", 0..=0, Utf8, |a, _| maybe(path(a.scope).first())),
        one("current_schemas", 1..=1, DataType::new_list(Utf8, true), |a, args| {
            let implied = is_true(args, 0).then_some("pg_catalog");
            let path = implied.into_iter().chain(path(a.scope));
            Ok(ScalarValue::List(ScalarValue::new_list_nullable(
                &path.map(ScalarValue::from).collect::<Vec<_>>(),
                &Utf8,
            )))
        }),
        one("current_user", 0..=0, Utf8, user),
        one("session_user", 0..=0, Utf8, user),
        one("current_role", 0..=0, Utf8, user),
        one("version", 0..=0, Utf8, |a, _| {
            let product = concat!("Lakewright ", lakewright_proto::version!());
            match a.scope.session_settings.is_postgres {
                true => text(format!("PostgreSQL {} ({product})", settings::POSTGRES_VERSION)),
                false => text(product),
            }
        }),
        one("pg_backend_pid", 0..=0, DataType::Int32, |a, _| {
            Ok(ScalarValue::Int32(
                a.scope.session_settings.backend.as_ref().map(|backend| backend.pid),
            ))
        }),
        one("getdatabaseencoding", 0..=0, Utf8, |_, _| text("UTF8")),
        one("pg_client_encoding", 0..=0, Utf8, |_, _| text("UTF8")),
        one("pg_char_to_encoding", 1..=1, DataType::Int64, |_, args| {
            number(
                as_string(first(args)).map(
                    |name| {
                        if name.eq_ignore_ascii_case("UTF8") { 6 } else { -1 }
                    },
                ),
            )
        }),
        one("current_setting", 1..=2, Utf8, |a, args| {
            let name = as_string(first(args)).unwrap_or_default();
            match super::setting_value(a.scope, &name) {
                Some(value) => match settings::setting(&name) {
                    Some(setting) => text(setting.display(value)),
                    None => text(value),
                },
                None if is_true(args, 1) => maybe(None::<String>),
                None => {
                    let message =
                        format!("unrecognized configuration parameter {name:?}; see pg_settings");
                    Err(external(invalid(message).because(reasons::UNDEFINED_SETTING, &[&name])))
                }
            }
        }),
        one("pg_is_in_recovery", 0..=0, Boolean, |_, _| flag(Some(false))),
        one("pg_encoding_to_char", 1..=1, Utf8, |_, _| text("UTF8")),
        one("pg_get_userbyid", 1..=1, Utf8, |a, args| match as_integer(first(args)) {
            Some(pg_catalog::OWNER) => user(a, args),
            Some(other) => {
                let name = policies::roles(a.scope).map_err(external_error)?.remove(&other);
                text(name.unwrap_or_else(|| format!("unknown (OID={other})")))
            }
            None => maybe(None::<String>),
        }),
        one("pg_get_expr", 1..=3, Utf8, |_, args| match as_string(first(args)) {
            Some(sql) if is_true(args, 2) => text(expressions::bare(&sql)),
            sql => maybe(sql),
        }),
        one("pg_my_temp_schema", 0..=0, DataType::Int64, |a, _| {
            number(Some(a.schema(&TEMPORARY.into())?.as_deref().map_or(0, schema_oid)))
        }),
        // Equal to `relacl`, so that a dump contains no grants.
        one("acldefault", 2..=2, DataType::new_list(Utf8, true), |a, _| {
            let item = ScalarValue::from(format!("{0}=r/{0}", a.scope.session_settings.user));
            Ok(ScalarValue::List(ScalarValue::new_list_nullable(&[item], &Utf8)))
        }),
        one("quote_ident", 1..=1, Utf8, |_, args| {
            maybe(as_string(first(args)).map(|name| identifiers::quoted(&name)))
        }),
    ]
}

/// Returns the functions that describe tables, types and keys.
pub(super) fn catalog_functions() -> Vec<Function> {
    use DataType::{Boolean, Int64, Utf8};
    vec![
        one("pg_table_is_visible", 1..=1, Boolean, |a, args| match a.relation(first(args))? {
            Some(r) => flag(Some(is_visible(a.scope, &a.known()?.relations, r))),
            None => flag(a.index(first(args))?.map(|key| is_visible_index(a, key)).transpose()?),
        }),
        one("pg_type_is_visible", 1..=1, Boolean, |_, args| {
            flag(as_integer(first(args)).and_then(types::name).map(|_| true))
        }),
        one("format_type", 2..=2, Utf8, |_, args| {
            maybe(
                as_integer(first(args))
                    .map(|oid| types::sql_name(oid, args.get(1).and_then(as_integer))),
            )
        }),
        one("col_description", 2..=2, Utf8, |a, args| {
            let (Some(r), Some(at)) = (a.relation(first(args))?, args.get(1).and_then(as_integer))
            else {
                return maybe(None::<String>);
            };
            let columns = r.columns(a.scope).map_err(external_error)?;
            let column = usize::try_from(at - 1).ok().and_then(|at| columns.fields().get(at));
            maybe(column.and_then(|f| f.metadata().get("description")))
        }),
        one("obj_description", 1..=2, Utf8, |a, args| {
            let catalog = args.get(1).and_then(as_string);
            let is_in =
                |name: &str| catalog.as_ref().is_none_or(|catalog_name| catalog_name == name);
            if let Some(r) = a.relation(first(args))?.filter(|_| is_in("pg_class")) {
                return maybe(r.description(a.scope).map_err(external_error)?);
            }
            let oid = as_integer(first(args));
            let is_it = |key: &&Key| is_in(key.address().0) && Some(key.address().1) == oid;
            maybe(a.keys()?.iter().find(is_it).and_then(|key| key.comment.as_ref()))
        }),
        one("pg_get_viewdef", 1..=2, Utf8, |a, args| {
            let Some(view) = a.relation(first(args))?.and_then(Relation::query) else {
                return maybe(None::<String>);
            };
            if !path(a.scope).is_empty() {
                return text(&view.sql);
            }
            let qualified = names::qualified_query(a.scope, &a.known()?.relations, &view.sql);
            // `pg_dump` removes the last character.
            text(format!("{};", qualified.as_ref().unwrap_or(&view.sql)))
        }),
        one("pg_get_constraintdef", 1..=2, Utf8, |a, args| {
            let metadata = a.known()?;
            let oid = as_integer(first(args));
            let key = a.keys()?.iter().find(|key| Some(key.oid) == oid);
            maybe(key.and_then(|key| constraints::definition(metadata, key, is_true(args, 1))))
        }),
        one("pg_get_indexdef", 1..=3, Utf8, |a, args| {
            let Some(key) = a.index(first(args))? else {
                return maybe(None::<String>);
            };
            maybe(match args.get(1).and_then(as_integer).map(usize::try_from) {
                Some(Ok(at @ 1..)) => indexes::part_definition(key, at, is_true(args, 2)),
                _ => indexes::definition(key, is_true(args, 2)),
            })
        }),
        one("pg_get_serial_sequence", 2..=2, Utf8, |a, args| {
            let table = a.relation(first(args))?.and_then(Relation::sql_table);
            let Some((table, column)) = table.zip(args.get(1).and_then(as_string)) else {
                return maybe(None::<String>);
            };
            let serial =
                a.known()?.relations.iter().filter_map(Relation::sequence).find(|placed| {
                    placed.table.as_deref() == Some(table)
                        && placed.sequence.column.as_ref() == Some(&column)
                });
            maybe(
                serial.map(|placed| identifiers::qualified(&placed.schema, &placed.sequence.name)),
            )
        }),
        one("pg_sequence_last_value", 1..=1, Int64, |a, args| {
            match a.relation(first(args))?.and_then(Relation::sequence) {
                Some(placed) => number(
                    sequences::last_value(a.scope, &placed.sequence).map_err(external_error)?,
                ),
                None => number(None),
            }
        }),
        one("pg_relation_size", 1..=2, Int64, size),
        one("pg_table_size", 1..=1, Int64, size),
        one("pg_total_relation_size", 1..=1, Int64, size),
        one("pg_database_size", 1..=1, Int64, |a, args| {
            let is_own = as_integer(first(args)) == Some(pg_catalog::DATABASE)
                || as_string(first(args)).as_ref() == Some(&a.scope.slug);
            number(is_own.then_some(total_size(a)?))
        }),
        one("pg_tablespace_size", 1..=1, Int64, |a, _| number(Some(total_size(a)?))),
        one("pg_function_is_visible", 1..=1, Boolean, |_, args| {
            flag(as_integer(first(args)).map(|_| true))
        }),
    ]
}

/// Returns the functions that convert between names and OIDs.
pub(super) fn oid_functions() -> Vec<Function> {
    use DataType::Int64;
    vec![
        one("to_regclass", 1..=1, Int64, |a, args| number(a.class(first(args))?)),
        one("to_regtype", 1..=1, Int64, |_, args| {
            number(as_integer(first(args)).or_else(|| types::by_name(&as_string(first(args))?)))
        }),
        one("to_regnamespace", 1..=1, Int64, |a, args| {
            number(as_integer(first(args)).or(a.schema(first(args))?.as_deref().map(schema_oid)))
        }),
        one("to_regproc", 1..=1, Int64, |_, args| {
            number(as_string(first(args)).and_then(|name| type_names::procedure_oid(&name)))
        }),
        // `'sale'::regclass` returns an OID, and `oid::regclass` returns a name.
        Function {
            names: Some(|a, args| {
                let Some(r) = a.relation(first(args))? else {
                    return match a.index(first(args))? {
                        Some(key) if is_visible_index(a, key)? => {
                            text(identifiers::quoted(&key.name))
                        }
                        Some(key) => text(identifiers::qualified(&key.table.schema, &key.name)),
                        None => maybe(as_integer(first(args))),
                    };
                };
                text(match is_visible(a.scope, &a.known()?.relations, r) {
                    true => identifiers::quoted(&r.name),
                    false => identifiers::qualified(&r.schema, &r.name),
                })
            }),
            ..one(REGCLASS, 1..=1, Int64, |a, args| {
                match (a.class(first(args))?, as_string(first(args))) {
                    (Some(oid), _) => number(Some(oid)),
                    (None, None) => number(None),
                    (None, Some(name)) => plan_err!("table '{name}' not found"),
                }
            })
        },
        Function {
            names: Some(|_, args| {
                maybe(as_integer(first(args)).map(|oid| types::sql_name(oid, None)))
            }),
            ..one(REGTYPE, 1..=1, Int64, |_, args| {
                match as_string(first(args)).map(|name| (types::by_name(&name), name)) {
                    Some((None, name)) => plan_err!("type {name:?} does not exist"),
                    resolved => number(resolved.and_then(|(oid, _)| oid)),
                }
            })
        },
        Function {
            names: Some(|a, args| maybe(a.schema(first(args))?)),
            ..one(REGNAMESPACE, 1..=1, Int64, |a, args| {
                match (a.schema(first(args))?, as_string(first(args))) {
                    (None, Some(name)) => plan_err!("schema {name:?} does not exist"),
                    (resolved, _) => number(resolved.as_deref().map(schema_oid)),
                }
            })
        },
    ]
}

/// Returns the `n`th argument from the end, because the leading user argument is optional.
fn from_end(args: &[ScalarValue], n: usize) -> &ScalarValue {
    args.len().checked_sub(n).and_then(|at| args.get(at)).unwrap_or(&ScalarValue::Null)
}
