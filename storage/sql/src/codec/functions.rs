//! Identifies functions by value, because several can have the same name.

use std::sync::{Arc, LazyLock};

use arrow_schema::Field;
use datafusion::common::internal_datafusion_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionStateDefaults, TaskContext};
use datafusion::logical_expr::{AggregateUDF, ScalarUDF, WindowUDF};
use datafusion_proto::protobuf;
use prost::Message as _;
use serde::{Deserialize, Serialize};

use super::{OtherFunctions, unsupported};
use crate::cancel::{CancelCheck, CancelToken};
use crate::dialect::aggregates::{Variant, Varied};
use crate::dialect::windows::evaluator::{Call, Kind};
use crate::dialect::windows::exclusion::Exclusion;
use crate::functions::time::midnight::{Midnight, midnight};
use crate::upstream::logical::maps::Broadcast;
use crate::{dialect, functions, rules, subqueries, upstream};

/// The functions that rewrites insert. DataFusion's own rewrites insert built-ins even if the
/// session has replaced them.
pub(super) static UNREGISTERED: LazyLock<Vec<Arc<ScalarUDF>>> = LazyLock::new(|| {
    SessionStateDefaults::default_scalar_functions()
        .into_iter()
        .chain(dialect::unregistered().map(Arc::new))
        .chain(functions::unregistered())
        .chain(rules::unregistered())
        .chain([subqueries::only_row::only_row(), Arc::new(upstream::logical::opaque::exactly())])
        .chain([Arc::new(upstream::logical::coalesce::first_known())])
        .collect()
});

#[derive(Serialize, Deserialize)]
pub(super) enum Scalar {
    Registered(String),
    /// A name, and the position among the unregistered functions of that name.
    Unregistered(String, usize),
    /// Holds the result field.
    Midnight(Vec<u8>),
    Broadcast(Box<Scalar>),
    CancelCheck,
    Other(String),
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) enum Aggregate {
    Registered(String),
    BuiltIn(String),
    /// The function after the optimizer has found that its input is sorted.
    Presorted(Box<Aggregate>),
    Varied(Variant, Box<Aggregate>),
}

#[derive(Serialize, Deserialize)]
pub(super) enum Window {
    Registered,
    Call { kind: Kind<Aggregate>, exclusion: Exclusion, result: Vec<u8> },
}

/// The functions that a session can send and receive.
#[derive(Clone)]
pub(super) struct Functions {
    pub(super) registry: Arc<TaskContext>,
    pub(super) cancel: CancelToken,
    pub(super) other: Option<Arc<dyn OtherFunctions>>,
}

impl Functions {
    pub(super) fn encode_scalar(&self, function: &ScalarUDF) -> DfResult<Scalar> {
        let name = function.name();
        let inner = function.inner();
        if let Some(text) = self.other.as_ref().map_or(Ok(None), |other| other.encode(function))? {
            Ok(Scalar::Other(text))
        } else if inner.is::<CancelCheck>() {
            Ok(Scalar::CancelCheck)
        } else if inner.is::<Midnight>() {
            encode_field(&Field::new(name, function.return_type(&[])?, true)).map(Scalar::Midnight)
        } else if let Some(Broadcast(wrapped)) = inner.downcast_ref::<Broadcast>() {
            Ok(Scalar::Broadcast(Box::new(self.encode_scalar(wrapped)?)))
        } else if self.registry.udf(name).is_ok_and(|f| *f == *function) {
            Ok(Scalar::Registered(name.to_owned()))
        } else {
            let position = unregistered(name).position(|listed| *listed == *function);
            position
                .map_or_else(|| unknown(name), |at| Ok(Scalar::Unregistered(name.to_owned(), at)))
        }
    }

    pub(super) fn decode_scalar(&self, encoded: Scalar) -> DfResult<Arc<ScalarUDF>> {
        match encoded {
            Scalar::Registered(name) => self.registry.udf(&name),
            Scalar::Unregistered(name, at) => {
                let function = unregistered(&name).nth(at);
                function.map_or_else(|| unknown(&name), Ok)
            }
            Scalar::Midnight(field) => Ok(Arc::new(midnight(decode_field(&field)?.data_type()))),
            Scalar::Broadcast(inner) => Ok(Arc::new(Broadcast(self.decode_scalar(*inner)?).into())),
            Scalar::CancelCheck => Ok(self.cancel.check()),
            Scalar::Other(text) => {
                self.other.as_ref().map_or_else(|| unknown(&text), |other| other.decode(&text))
            }
        }
    }

    pub(super) fn encode_aggregate(&self, function: &AggregateUDF) -> DfResult<Aggregate> {
        if let Some(Varied { inner, variant }) = function.inner().downcast_ref::<Varied>() {
            return Ok(Aggregate::Varied(*variant, Box::new(self.encode_aggregate(inner)?)));
        }
        let name = function.name();
        [Aggregate::Registered(name.to_owned()), Aggregate::BuiltIn(name.to_owned())]
            .into_iter()
            .flat_map(|plain| [plain.clone(), Aggregate::Presorted(Box::new(plain))])
            .find(|form| self.decode_aggregate(form.clone()).is_ok_and(|f| *f == *function))
            .map_or_else(|| unknown(name), Ok)
    }

    pub(super) fn decode_aggregate(&self, encoded: Aggregate) -> DfResult<Arc<AggregateUDF>> {
        match encoded {
            Aggregate::Registered(name) => self.registry.udaf(&name),
            Aggregate::BuiltIn(name) => SessionStateDefaults::default_aggregate_functions()
                .into_iter()
                .find(|function| function.name() == name)
                .map_or_else(|| unknown(&name), Ok),
            Aggregate::Presorted(inner) => {
                let plain = self.decode_aggregate(*inner)?;
                let sorted = plain.as_ref().clone().with_beneficial_ordering(true)?;
                sorted.map_or_else(|| unknown(plain.name()), |sorted| Ok(Arc::new(sorted)))
            }
            Aggregate::Varied(variant, inner) => Ok(variant.of(&self.decode_aggregate(*inner)?)),
        }
    }

    pub(super) fn encode_window(&self, function: &WindowUDF) -> DfResult<Window> {
        if let Some(call) = function.inner().downcast_ref::<Call>() {
            let kind = call.kind.try_map(|aggregate| self.encode_aggregate(aggregate))?;
            Ok(Window::Call {
                kind,
                exclusion: call.exclusion,
                result: encode_field(&call.result)?,
            })
        } else if self
            .registry
            .udwf(function.name())
            .is_ok_and(|registered| *registered == *function)
        {
            Ok(Window::Registered)
        } else {
            unknown(function.name())
        }
    }

    pub(super) fn decode_window(&self, name: &str, encoded: Window) -> DfResult<Arc<WindowUDF>> {
        match encoded {
            Window::Registered => self.registry.udwf(name),
            Window::Call { kind, exclusion, result } => {
                let kind = kind.try_map(|aggregate| self.decode_aggregate(aggregate.clone()))?;
                let result = Arc::new(decode_field(&result)?);
                Ok(Arc::new(Call::new(name, kind, exclusion, result).into()))
            }
        }
    }
}

fn unregistered(name: &str) -> impl Iterator<Item = Arc<ScalarUDF>> + '_ {
    UNREGISTERED.iter().filter(move |function| function.name() == name).cloned()
}

fn unknown<T>(name: &str) -> DfResult<T> {
    unsupported(&format!("function {name}"))
}

fn encode_field(field: &Field) -> DfResult<Vec<u8>> {
    Ok(protobuf::Field::try_from(field)?.encode_to_vec())
}

fn decode_field(encoded: &[u8]) -> DfResult<Field> {
    let field = protobuf::Field::decode(encoded)
        .map_err(|e| internal_datafusion_err!("cannot decode a field: {e}"))?;
    Ok(Field::try_from(&field)?)
}
