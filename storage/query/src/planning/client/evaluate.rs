//! Evaluates system information functions row by row against the session and its catalog.

use std::cell::OnceCell;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use arrow_array::ListArray;
use arrow_schema::DataType;
use datafusion::common::{ScalarValue, exec_datafusion_err, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{
    ColumnarValue, Expr, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};

use super::functions::{
    Function, absent, as_integer, as_string, catalog_functions, connection, oid_functions,
    privileges, session_functions, values,
};
use super::identifiers::parts;
use super::pg_catalog::keys::{Key, keys};
use super::relations::{Relation, SearchPath, find, relations, schema_oid, schemas};
use super::table::Metadata;
use crate::relations::client::session_settings::SessionExtension;
use crate::relations::scope::Scope;
use crate::relations::tables::sequences::same_schema;

/// Evaluates a function on the arguments of one row.
pub(crate) type Evaluate = fn(&CallContext<'_>, &[ScalarValue]) -> DfResult<ScalarValue>;

/// The session of a function call. Caches catalog reads across rows.
pub(crate) struct CallContext<'a> {
    pub(crate) scope: &'a Scope,
    known: OnceCell<Metadata<'a>>,
    keys: OnceCell<Vec<Key>>,
    pub(super) inquiries: privileges::Inquiries,
}

pub(super) fn external_error(e: lakewright_storage::error::StorageError) -> DataFusionError {
    DataFusionError::External(Box::new(e))
}

impl<'a> CallContext<'a> {
    pub(crate) fn known(&self) -> DfResult<&Metadata<'a>> {
        if self.known.get().is_none() {
            let metadata = Metadata {
                scope: self.scope,
                relations: relations(self.scope).map_err(external_error)?,
            };
            return Ok(self.known.get_or_init(|| metadata));
        }
        self.known.get().ok_or_else(|| exec_datafusion_err!("the catalog is not loaded"))
    }

    /// Looks up a relation by OID or name.
    pub(crate) fn relation(&self, value: &ScalarValue) -> DfResult<Option<&Relation>> {
        let all = &self.known()?.relations;
        Ok(match (as_integer(value), as_string(value)) {
            (Some(oid), _) => all.iter().find(|r| r.oid == oid),
            (None, Some(name)) => find(self.scope, all, &name),
            (None, None) => None,
        })
    }

    /// Looks up a schema by OID or name.
    pub(crate) fn schema(&self, value: &ScalarValue) -> DfResult<Option<String>> {
        let oid = as_integer(value);
        let name = as_string(value);
        let is_it = |s: &String| {
            Some(schema_oid(s)) == oid || name.iter().any(|n| n == s || parts(n) == [s.as_str()])
        };
        Ok(schemas(self.scope).map_err(external_error)?.into_iter().find(is_it))
    }

    pub(crate) fn keys(&self) -> DfResult<&[Key]> {
        if let Some(keys) = self.keys.get() {
            return Ok(keys);
        }
        let all = keys(self.known()?).map_err(external_error)?;
        Ok(self.keys.get_or_init(|| all))
    }

    /// Looks up a key by the OID or name of its index.
    pub(crate) fn index(&self, value: &ScalarValue) -> DfResult<Option<&Key>> {
        let oid = as_integer(value);
        let name = parts(&as_string(value).unwrap_or_default());
        let mut all = self.keys()?.iter().filter(|key| key.index.is_some());
        Ok(match name.as_slice() {
            _ if oid.is_some() => all.find(|key| key.index_oid() == oid),
            [.., schema, name] => {
                all.find(|key| key.name == *name && same_schema(&key.table.schema, schema))
            }
            [name] => {
                let path = SearchPath::of(self.scope);
                let named = all.filter(|k| k.name == *name);
                let ranked = named.filter_map(|key| Some((path.rank(&key.table.schema)?, key)));
                ranked.min_by_key(|(rank, _)| *rank).map(|(_, key)| key)
            }
            [] => None,
        })
    }

    /// Returns the OID of a relation or an index.
    pub(crate) fn class(&self, value: &ScalarValue) -> DfResult<Option<i64>> {
        match self.relation(value)? {
            Some(relation) => Ok(Some(relation.oid)),
            None => Ok(self.index(value)?.and_then(Key::index_oid)),
        }
    }
}

/// Returns the system information functions.
pub(super) fn functions() -> impl Iterator<Item = ScalarUDF> {
    let all = [
        session_functions(),
        catalog_functions(),
        oid_functions(),
        absent::functions(),
        connection::functions(),
        values::functions(),
        privileges::functions(),
    ];
    all.into_iter().flatten().map(|function| {
        // Not immutable, because results depend on the user and the catalog version.
        let signature = match *function.arguments.end() {
            _ if connection::VOLATILE.contains(&function.name) => {
                Signature::variadic_any(Volatility::Volatile)
            }
            0 => Signature::nullary(Volatility::Stable),
            _ => Signature::variadic_any(Volatility::Stable),
        };
        InfoFunction { function: Arc::new(function), signature }.into()
    })
}

/// The UDF adapter for a system information function.
pub(crate) struct InfoFunction {
    function: Arc<Function>,
    signature: Signature,
}

impl InfoFunction {
    /// Selects the return type and implementation by the type of the first argument.
    fn overload(&self, argument: Option<&DataType>) -> (DataType, Evaluate) {
        match (self.function.names, argument) {
            (Some(_), Some(DataType::List(item))) => {
                let (element, evaluate) = self.overload(Some(item.data_type()));
                (DataType::new_list(element, true), evaluate)
            }
            (Some(names), Some(of)) if of.is_integer() => (DataType::Utf8, names),
            _ => (self.function.returns.clone(), self.function.evaluate),
        }
    }
}

/// Applies a cast to an OID type to the elements of an array.
fn each_element(
    list: &ListArray,
    to: &DataType,
    evaluate: impl Fn(ScalarValue) -> DfResult<ScalarValue>,
) -> DfResult<ScalarValue> {
    let Some(items) = list.iter().next().flatten() else {
        return Ok(ScalarValue::new_null_list(to.clone(), true, 1));
    };
    let values = (0..items.len()).map(|at| evaluate(ScalarValue::try_from_array(&items, at)?));
    Ok(ScalarValue::List(ScalarValue::new_list_nullable(
        &values.collect::<DfResult<Vec<_>>>()?,
        to,
    )))
}

impl std::fmt::Debug for InfoFunction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.function.name)
    }
}

impl PartialEq for InfoFunction {
    fn eq(&self, other: &Self) -> bool {
        self.function.name == other.function.name
    }
}

impl Eq for InfoFunction {}

impl Hash for InfoFunction {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.function.name.hash(state);
    }
}

impl ScalarUDFImpl for InfoFunction {
    fn name(&self) -> &str {
        self.function.name
    }

    /// Names a call without arguments after the function, as PostgreSQL does.
    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        let args: Vec<String> = args.iter().map(|a| a.schema_name().to_string()).collect();
        Ok(if args.is_empty() {
            self.name().to_owned()
        } else {
            format!("{}({})", self.name(), args.join(","))
        })
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        let min_args = self.function.arguments.start();
        let max_args = self.function.arguments.end();
        if !self.function.arguments.contains(&types.len()) {
            let wanted = if min_args == max_args {
                min_args.to_string()
            } else {
                format!("{min_args} to {max_args}")
            };
            return plan_err!(
                "{} requires {wanted} arguments, but got {}",
                self.name(),
                types.len()
            );
        }
        Ok(self.overload(types.first()).0)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let facts = args.config_options.extensions.get::<SessionExtension>();
        let SessionExtension(scope) = facts.ok_or_else(|| {
            exec_datafusion_err!("{} cannot be called outside a session", self.name())
        })?;
        let context = CallContext {
            scope,
            known: OnceCell::new(),
            keys: OnceCell::new(),
            inquiries: Default::default(),
        };
        let (returns, evaluate) =
            self.overload(args.args.first().map(ColumnarValue::data_type).as_ref());
        let row = |at: usize| {
            let value = |arg: &ColumnarValue| match arg {
                ColumnarValue::Scalar(value) => Ok(value.clone()),
                ColumnarValue::Array(values) => ScalarValue::try_from_array(values, at),
            };
            let values = args.args.iter().map(value).collect::<DfResult<Vec<_>>>()?;
            match (values.as_slice(), &returns) {
                ([ScalarValue::List(list)], DataType::List(item))
                    if self.function.names.is_some() =>
                {
                    each_element(list, item.data_type(), |element| evaluate(&context, &[element]))
                }
                _ => evaluate(&context, &values),
            }
        };
        let is_stable = self.signature.volatility == Volatility::Stable;
        if is_stable && args.args.iter().all(|arg| matches!(arg, ColumnarValue::Scalar(_))) {
            return Ok(ColumnarValue::Scalar(row(0)?));
        }
        if args.number_rows == 0 {
            return Ok(ColumnarValue::Array(arrow_array::new_empty_array(&returns)));
        }
        let rows: Vec<ScalarValue> = (0..args.number_rows).map(row).collect::<DfResult<_>>()?;
        Ok(ColumnarValue::Array(ScalarValue::iter_to_array(rows)?))
    }
}
