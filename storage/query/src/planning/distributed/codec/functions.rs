//! Encodes this crate's scalar functions that sessions do not register by name.

use std::any::Any;
use std::sync::Arc;

use datafusion::common::not_impl_err;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::ScalarUDF;
use lakewright_metrics::Grain;
use lakewright_sql::codec::OtherFunctions;
use serde::{Deserialize, Serialize};

use super::invalid;
use crate::planning::client::sequences::SequenceFunction;
use crate::planning::client::{InfoFunction, LocalTime};
use crate::planning::metrics::{PeriodStart, SingleMatch};

#[derive(Serialize, Deserialize)]
enum Function {
    LocalTime,
    SingleMatch { message: String },
    PeriodStart { grain: String, fiscal_year_starts: u32, zone: Option<Arc<str>> },
}

#[derive(Debug)]
pub(super) struct Functions;

impl OtherFunctions for Functions {
    fn encode(&self, function: &ScalarUDF) -> DfResult<Option<String>> {
        let inner: &dyn Any = function.inner().as_ref();
        let described = if inner.is::<InfoFunction>() || inner.is::<SequenceFunction>() {
            return not_impl_err!("{} reads the state of the session", function.name());
        } else if inner.is::<LocalTime>() {
            Function::LocalTime
        } else if let Some(single) = inner.downcast_ref::<SingleMatch>() {
            Function::SingleMatch { message: single.message.clone() }
        } else if let Some(start) = inner.downcast_ref::<PeriodStart>() {
            let (grain, fiscal_year_starts, zone) = start.parts();
            Function::PeriodStart { grain: grain.name().to_owned(), fiscal_year_starts, zone }
        } else {
            return Ok(None);
        };
        serde_json::to_string(&described).map(Some).map_err(invalid)
    }

    fn decode(&self, text: &str) -> DfResult<Arc<ScalarUDF>> {
        Ok(Arc::new(match serde_json::from_str(text).map_err(invalid)? {
            Function::LocalTime => LocalTime::default().into(),
            Function::SingleMatch { message } => SingleMatch::new(message).into(),
            Function::PeriodStart { grain, fiscal_year_starts, zone } => {
                let grain = Grain::by_name(&grain).ok_or_else(|| invalid(&grain))?;
                PeriodStart::new(grain, fiscal_year_starts, zone).into()
            }
        }))
    }
}
