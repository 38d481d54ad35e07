//! Flight actions for session options, cancellation and ticket renewal. The session messages are
//! defined here because arrow-flight lacks them.

use std::collections::HashMap;

use arrow_flight::{
    Action, ActionType, CancelFlightInfoRequest, CancelFlightInfoResult, CancelStatus,
    FlightEndpoint, RenewFlightEndpointRequest,
};
use lakewright_proto::{Error, ErrorCode};
use prost::Message;

use crate::session::options::SCHEMA;
use crate::session::store::Caller;
use crate::session::values::SetOptionError;
use crate::state::FlightState;

pub(crate) const CANCEL_FLIGHT_INFO: &str = "CancelFlightInfo";
pub(crate) const RENEW_FLIGHT_ENDPOINT: &str = "RenewFlightEndpoint";
pub(crate) const SET_SESSION_OPTIONS: &str = "SetSessionOptions";
pub(crate) const GET_SESSION_OPTIONS: &str = "GetSessionOptions";
pub(crate) const CLOSE_SESSION: &str = "CloseSession";
/// A standard Flight SQL action.
pub(crate) const CLOSE_PREPARED_STATEMENT: &str = "ClosePreparedStatement";

#[derive(Clone, PartialEq, Message)]
pub(crate) struct StringList {
    #[prost(string, repeated, tag = "1")]
    pub(crate) values: Vec<String>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
pub(crate) enum Value {
    #[prost(string, tag = "1")]
    Text(String),
    #[prost(bool, tag = "2")]
    Flag(bool),
    #[prost(sfixed64, tag = "3")]
    Whole(i64),
    #[prost(double, tag = "4")]
    Real(f64),
    #[prost(message, tag = "5")]
    List(StringList),
}

impl Value {
    fn text(self) -> String {
        match self {
            Self::Text(text) => text,
            Self::Flag(flag) => flag.to_string(),
            Self::Whole(number) => number.to_string(),
            Self::Real(number) => number.to_string(),
            Self::List(list) => list.values.join(","),
        }
    }
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct OptionValue {
    #[prost(oneof = "Value", tags = "1, 2, 3, 4, 5")]
    pub(crate) value: Option<Value>,
}

/// SetSessionOptionsRequest, and GetSessionOptionsResult, which has the same shape.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct SessionOptions {
    #[prost(map = "string, message", tag = "1")]
    pub(crate) options: HashMap<String, OptionValue>,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct OptionError {
    #[prost(int32, tag = "1")]
    pub(crate) value: i32,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct SetResult {
    #[prost(map = "string, message", tag = "1")]
    pub(crate) errors: HashMap<String, OptionError>,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct CloseResult {
    #[prost(int32, tag = "1")]
    pub(crate) status: i32,
}

const INVALID_NAME: i32 = 1;
const INVALID_VALUE: i32 = 2;
const CLOSED: i32 = 1;

fn decode_error(e: prost::DecodeError) -> Error {
    Error::new(ErrorCode::InvalidArgument, format!("invalid action body: {e}"))
}

impl FlightState {
    /// Executes an action and returns the body of its response.
    pub(crate) fn execute_action(&self, caller: &Caller, action: Action) -> Result<Vec<u8>, Error> {
        match action.r#type.as_str() {
            CANCEL_FLIGHT_INFO => {
                let request = CancelFlightInfoRequest::decode(action.body).map_err(decode_error)?;
                let info = request.info.ok_or_else(|| {
                    Error::new(ErrorCode::InvalidArgument, "no FlightInfo to cancel")
                })?;
                self.cancel_query(caller, &info)?;
                Ok(CancelFlightInfoResult::new(CancelStatus::Cancelled).encode_to_vec())
            }
            RENEW_FLIGHT_ENDPOINT => {
                let request =
                    RenewFlightEndpointRequest::decode(action.body).map_err(decode_error)?;
                let endpoint: FlightEndpoint = request.endpoint.ok_or_else(|| {
                    Error::new(ErrorCode::InvalidArgument, "no endpoint to renew")
                })?;
                Ok(self.renew_ticket(caller, endpoint)?.encode_to_vec())
            }
            SET_SESSION_OPTIONS => {
                let request = SessionOptions::decode(action.body).map_err(decode_error)?;
                self.set_options(caller, request)
            }
            GET_SESSION_OPTIONS => {
                let mut all = caller.state.options().all(&caller.slug);
                all.extend(self.current_schema(caller)?.map(|name| (SCHEMA.to_owned(), name)));
                let option = |(name, text)| (name, OptionValue { value: Some(Value::Text(text)) });
                let options = all.into_iter().map(option).collect();
                Ok(SessionOptions { options }.encode_to_vec())
            }
            CLOSE_SESSION => {
                self.transactions.close(caller);
                self.sessions.remove(caller);
                caller.state.close();
                Ok(CloseResult { status: CLOSED }.encode_to_vec())
            }
            other => {
                let message =
                    format!("unknown action {other:?}; call ListActions for the supported actions");
                Err(Error::new(ErrorCode::InvalidArgument, message))
            }
        }
    }

    /// Sets the valid options and returns an error for each invalid one. A missing schema fails the
    /// call instead, because only a status can say what was not found.
    fn set_options(&self, caller: &Caller, request: SessionOptions) -> Result<Vec<u8>, Error> {
        let as_text = |(name, option): (String, OptionValue)| (name, option.value.map(Value::text));
        let requested: Vec<_> = request.options.into_iter().map(as_text).collect();
        for (name, value) in &requested {
            if let Some(schema) = value.as_deref().filter(|_| name.eq_ignore_ascii_case(SCHEMA)) {
                self.require_schema(caller, schema)?;
            }
        }
        let mut errors = HashMap::new();
        let before = caller.state.options();
        for (name, value) in requested {
            let folded = name.to_ascii_lowercase();
            let done = caller.state.change(|o| o.set(&caller.slug, &folded, value.as_deref()));
            if let Err(fault) = done {
                let value = if matches!(fault, SetOptionError::Name(_)) {
                    INVALID_NAME
                } else {
                    INVALID_VALUE
                };
                errors.insert(name, OptionError { value });
            }
        }
        caller.state.require_lasting(&before)?;
        Ok(SetResult { errors }.encode_to_vec())
    }
}

/// Returns the descriptions for ListActions.
pub(crate) fn action_types() -> Vec<ActionType> {
    let action_type = |name: &str, what: &str| ActionType {
        r#type: name.to_owned(),
        description: what.to_owned(),
    };
    vec![
        action_type(CANCEL_FLIGHT_INFO, "Cancels the query of a FlightInfo."),
        action_type(RENEW_FLIGHT_ENDPOINT, "Renews a ticket for 15 minutes."),
        action_type(SET_SESSION_OPTIONS, "Sets session options, as SET does."),
        action_type(GET_SESSION_OPTIONS, "Returns the session options."),
        action_type(CLOSE_SESSION, "Ends the session."),
    ]
}
