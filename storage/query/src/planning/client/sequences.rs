//! `nextval`, `currval`, `lastval` and `setval`, and a sequence as a relation.

use std::future::Future;
use std::ops::ControlFlow;
use std::sync::Arc;

use arrow_array::{ArrayRef, BooleanArray, Int64Array, RecordBatch};
use arrow_schema::DataType;
use datafusion::catalog::TableProvider;
use datafusion::common::{ScalarValue, exec_datafusion_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::functions::math::expr_fn::random;
use datafusion::logical_expr::simplify::{ExprSimplifyResult, SimplifyContext};
use datafusion::logical_expr::{
    ColumnarValue, Expr as LogicalExpr, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
    Volatility,
};
use datafusion::sql::sqlparser::ast::{
    DataType as SqlType, Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments, Statement,
};
use lakewright_catalog::records::SequencePosition;
use lakewright_proto::{Error, ErrorCode};
use lakewright_sql::walk::visit_expressions_mut;
use tokio::runtime::{Handle, RuntimeFlavor};
use uuid::Uuid;

use super::identifiers::parts;
use super::relations::relations;
use super::rewrite::last;
use crate::execution::failure::{external, query_error};
use crate::relations::client::session_settings::SessionExtension;
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;
use crate::relations::tables::files::failed;
use crate::relations::tables::sequences::{Placed, is_id, no_sequence};
use crate::relations::views::names::TEMPORARY;
use crate::relations::views::{Views, invalid};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Kind {
    Next,
    Current,
    Last,
    Set,
}

const FUNCTIONS: [(&str, Kind); 4] = [
    ("nextval", Kind::Next),
    ("currval", Kind::Current),
    ("lastval", Kind::Last),
    ("setval", Kind::Set),
];

/// The functions that return the value that the session has last taken or set.
pub(super) const READERS: [&str; 2] = ["currval", "lastval"];
/// The functions that change that value.
pub(super) const CHANGERS: [&str; 2] = ["nextval", "setval"];

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct SequenceFunction {
    name: &'static str,
    kind: Kind,
    signature: Signature,
    /// Whether the last argument is the `random()` that [`ScalarUDFImpl::simplify`] adds.
    has_marker: bool,
}

pub(crate) fn register(state: &mut SessionState) -> DfResult<()> {
    for (name, kind) in FUNCTIONS {
        let signature = match kind {
            Kind::Last => Signature::nullary(Volatility::Volatile),
            _ => Signature::variadic_any(Volatility::Volatile),
        };
        let function = SequenceFunction { name, kind, signature, has_marker: false };
        state.register_udf(Arc::new(function.into()))?;
    }
    Ok(())
}

/// Returns whether a statement may call one of the functions, without parsing it.
pub fn may_use_sequences(sql: &str) -> bool {
    let sql = sql.to_ascii_lowercase();
    FUNCTIONS.iter().any(|(name, _)| sql.contains(name))
}

/// Returns whether a text may call `currval` or `lastval`, without parsing it.
pub(crate) fn may_read_sequences(sql: &str) -> bool {
    let has = |name: &&str| {
        sql.as_bytes().windows(name.len()).any(|part| part.eq_ignore_ascii_case(name.as_bytes()))
    };
    READERS.iter().any(has)
}

/// Leaves the names of sequences to the functions. A cast to `regclass` would list all relations,
/// and would lack the session's search path in the queries of a write.
pub(crate) fn remove_casts(statement: &mut Statement, sql: &str) {
    if may_use_sequences(sql) {
        let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
            if let Expr::Function(call) = expr {
                sequence_argument(call);
            }
            ControlFlow::Continue(())
        });
    }
}

/// Returns the argument that names the sequence of a call, after removing its cast to `regclass`.
pub(crate) fn sequence_argument(call: &mut Function) -> Option<&mut Expr> {
    let called = last(&call.name);
    let is_known = FUNCTIONS.iter().any(|(name, _)| *name == called);
    let FunctionArguments::List(list) = &mut call.args else { return None };
    let FunctionArg::Unnamed(FunctionArgExpr::Expr(argument)) =
        list.args.first_mut().filter(|_| is_known)?
    else {
        return None;
    };
    loop {
        let inner = match &*argument {
            Expr::Nested(inner) | Expr::Cast { expr: inner, data_type: SqlType::Regclass, .. } => {
                inner
            }
            Expr::Cast { expr: inner, data_type: SqlType::Custom(name, _), .. }
                if last(name) == "regclass" =>
            {
                inner
            }
            Expr::Cast { expr: inner, data_type: SqlType::Text, .. }
                if matches!(**inner, Expr::Value(_)) =>
            {
                inner
            }
            _ => return Some(argument),
        };
        *argument = Expr::clone(inner);
    }
}

/// Finds the sequence that a text names, as in `nextval('sales.ticket_seq')`.
pub(crate) fn find_sequence(scope: &Scope, views: &Views, text: &str) -> Result<Placed, Error> {
    if is_id(text) {
        let placed = views.sequence_with_id(text);
        return placed.ok_or_else(|| invalid("the sequence of a column's default was dropped"));
    }
    let placed = match parts(text).as_slice() {
        [name] => views.sequence_named(scope, None, name),
        [schema, name] => views.sequence_named(scope, Some(schema), name),
        [database, schema, name] if *database == scope.slug => {
            views.sequence_named(scope, Some(schema), name)
        }
        _ => None,
    };
    placed.ok_or_else(|| no_sequence(text))
}

fn named_by(scope: &Scope, views: &Views, value: &ScalarValue) -> Result<Placed, Error> {
    if let Some(text) = value.try_as_str().flatten() {
        return find_sequence(scope, views, text);
    }
    let oid = integer(value)?;
    let all = relations(scope)?;
    let relation = all.iter().find(|relation| Some(relation.oid) == oid);
    let placed = relation.and_then(|relation| views.sequence_at(&relation.schema, &relation.name));
    placed.ok_or_else(|| no_sequence(&value.to_string()))
}

fn integer(value: &ScalarValue) -> Result<Option<i64>, Error> {
    let value = value.cast_to(&DataType::Int64).map_err(|e| query_error(&e))?;
    Ok(if let ScalarValue::Int64(number) = value { number } else { None })
}

/// Waits for the catalog, because a function cannot await.
fn wait<T>(work: impl Future<Output = T>) -> T {
    let wait = || futures::executor::block_on(tokio::task::coop::unconstrained(work));
    match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(wait),
        _ => wait(),
    }
}

fn undefined(what: &str) -> Error {
    Error::new(ErrorCode::Unmet, format!("{what} is not yet defined in this session"))
}

impl SequenceFunction {
    /// Evaluates `count` calls that have the same arguments.
    fn call(
        &self,
        scope: &Scope,
        arguments: &[ScalarValue],
        count: usize,
    ) -> Result<Vec<Option<i64>>, Error> {
        if count == 0 || arguments.iter().any(ScalarValue::is_null) {
            return Ok(vec![None; count]);
        }
        let views = scope.saved_views()?;
        let access = &scope.session_settings.sequences;
        // Lineage runs a table's query again, and recognizes generated columns by their new values.
        if views.provenance.is_some() {
            let invented = |_| Some((Uuid::new_v4().as_u128() % 32_767) as i64);
            return Ok((0..count).map(invented).collect());
        } else if scope.session_settings.user.is_empty() {
            return Err(invalid(format!("a stored query cannot call {}()", self.name)));
        }
        let Some(name) = arguments.first() else {
            let last = access.values.last().filter(|id| views.sequence_with_id(id).is_some());
            let value = last.and_then(|id| access.values.current(&id));
            return Ok(vec![Some(value.ok_or_else(|| undefined("lastval"))?); count]);
        };
        let Placed { schema, sequence, .. } = named_by(scope, &views, name)?;
        if self.kind == Kind::Current {
            let value = access.values.current(&sequence.id);
            let what = || undefined(&format!("currval of sequence {}", sequence.name));
            return Ok(vec![Some(value.ok_or_else(what)?); count]);
        }
        access.require_writable(self.name, schema == TEMPORARY)?;
        let Some(value) = arguments.get(1).map(integer).transpose()?.flatten() else {
            return Ok(wait(sequence.take(scope, count))?.into_iter().map(Some).collect());
        };
        let flag = arguments.get(2).map(|flag| flag.cast_to(&DataType::Boolean)).transpose();
        let is_called = flag.map_err(|e| query_error(&e))? != Some(false.into());
        wait(sequence.set(scope, SequencePosition { value, is_called }))?;
        Ok(vec![Some(value); count])
    }
}

impl ScalarUDFImpl for SequenceFunction {
    fn name(&self) -> &str {
        self.name
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        match (self.kind, types.len().saturating_sub(self.has_marker.into())) {
            (Kind::Last, 0) | (Kind::Next | Kind::Current, 1) | (Kind::Set, 2 | 3) => {
                Ok(DataType::Int64)
            }
            (_, count) => plan_err!("no function matches {} with {count} arguments", self.name),
        }
    }

    /// The physical optimizer takes any function of constants for a constant, even a volatile one,
    /// and would then omit sorts by it. A call without arguments is never constant.
    fn simplify(
        &self,
        mut args: Vec<LogicalExpr>,
        _: &SimplifyContext,
    ) -> DfResult<ExprSimplifyResult> {
        if !matches!(self.kind, Kind::Next | Kind::Current) || self.has_marker {
            return Ok(ExprSimplifyResult::Original(args));
        }
        args.push(random());
        let marked = ScalarUDF::from(Self { has_marker: true, ..self.clone() });
        Ok(ExprSimplifyResult::Simplified(marked.call(args)))
    }

    fn invoke_with_args(&self, mut args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        if self.has_marker {
            args.args.pop();
        }
        let session = args.config_options.extensions.get::<SessionExtension>();
        let SessionExtension(scope) = session.ok_or_else(|| {
            exec_datafusion_err!("{} cannot be called outside a session", self.name)
        })?;
        let row = |at: usize| {
            let value = |argument: &ColumnarValue| match argument {
                ColumnarValue::Scalar(value) => Ok(value.clone()),
                ColumnarValue::Array(values) => ScalarValue::try_from_array(values, at),
            };
            args.args.iter().map(value).collect::<DfResult<Vec<_>>>()
        };
        let is_constant =
            args.args.iter().all(|argument| matches!(argument, ColumnarValue::Scalar(_)));
        let mut values = Vec::with_capacity(args.number_rows);
        while values.len() < args.number_rows {
            let arguments = row(values.len())?;
            let mut end = values.len() + 1;
            while end < args.number_rows && (is_constant || row(end)? == arguments) {
                end += 1;
            }
            values.extend(self.call(scope, &arguments, end - values.len()).map_err(external)?);
        }
        Ok(ColumnarValue::Array(Arc::new(Int64Array::from(values))))
    }
}

/// Returns the one row of a sequence, if a name refers to a sequence and to no table.
pub(crate) fn sequence_rows(
    scope: &Scope,
    views: &Views,
    schema: Option<&str>,
    name: &str,
) -> Result<Option<Arc<dyn TableProvider>>, Error> {
    let Some(Placed { sequence, .. }) = views.sequence_named(scope, schema, name) else {
        return Ok(None);
    };
    let view_state = &scope.views;
    if scope.locate(&scope.search, name)?.is_some() {
        return Ok(None);
    } else if view_state.is_writing
        || !view_state.enclosing.is_empty()
        || scope.overlay.is_in_mart()
    {
        return Err(invalid(format!("reading sequence {name} in a stored query is not supported")));
    } else if scope.access.rights.is_some() {
        // No grant covers a sequence, whose position reveals the size of its table.
        let message = format!("permission denied for sequence {name}");
        return Err(Error::new(ErrorCode::PermissionDenied, message));
    }
    let SequencePosition { value, is_called } = sequence.position(scope)?;
    let columns: [(&str, ArrayRef); 3] = [
        ("last_value", Arc::new(Int64Array::from(vec![value]))),
        ("log_cnt", Arc::new(Int64Array::from(vec![0]))),
        ("is_called", Arc::new(BooleanArray::from(vec![is_called]))),
    ];
    let row = RecordBatch::try_from_iter(columns).map_err(failed)?;
    Ok(Some(Relation::from_batches(row.schema(), vec![row])?.provider()))
}
