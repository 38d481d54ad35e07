//! Errors and their SQLSTATE codes.

use arrow::error::ArrowError;
use lakewright_flight::SetOptionError;
use lakewright_flight::session::control;
use lakewright_proto::{Error, ErrorCode, reasons};
use lakewright_query::DATA_EXCEPTION;
use lakewright_query::tables::CONSTRAINT_REASONS;
use pgwire::error::PgWireError;

pub(crate) type Result<T> = std::result::Result<T, SqlError>;

/// A code from Appendix A of the PostgreSQL manual.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SqlState(&'static str);

impl SqlState {
    pub(crate) const SUCCESS: Self = Self("00000");
    pub(crate) const CONNECTION_FAILURE: Self = Self("08006");
    pub(crate) const PROTOCOL_VIOLATION: Self = Self("08P01");
    pub(crate) const NOT_SUPPORTED: Self = Self("0A000");
    pub(crate) const CARDINALITY_VIOLATION: Self = Self("21000");
    pub(crate) const DATA_EXCEPTION: Self = Self("22000");
    pub(crate) const TOO_LONG: Self = Self("22001");
    pub(crate) const OUT_OF_RANGE: Self = Self("22003");
    pub(crate) const SEQUENCE_EXHAUSTED: Self = Self("2200H");
    pub(crate) const INVALID_DATETIME: Self = Self("22007");
    pub(crate) const DIVISION_BY_ZERO: Self = Self("22012");
    pub(crate) const INVALID_REGEX: Self = Self("2201B");
    pub(crate) const INVALID_CHARACTER: Self = Self("22021");
    pub(crate) const INVALID_VALUE: Self = Self("22023");
    pub(crate) const INVALID_TEXT: Self = Self("22P02");
    pub(crate) const INVALID_BINARY: Self = Self("22P03");
    pub(crate) const BAD_COPY_FORMAT: Self = Self("22P04");
    pub(crate) const NOT_NULL_VIOLATION: Self = Self("23502");
    pub(crate) const FOREIGN_KEY_VIOLATION: Self = Self("23503");
    pub(crate) const UNIQUE_VIOLATION: Self = Self("23505");
    pub(crate) const CHECK_VIOLATION: Self = Self("23514");
    pub(crate) const ACTIVE_TRANSACTION: Self = Self("25001");
    pub(crate) const READ_ONLY: Self = Self("25006");
    pub(crate) const NO_TRANSACTION: Self = Self("25P01");
    pub(crate) const FAILED_TRANSACTION: Self = Self("25P02");
    pub(crate) const UNDEFINED_STATEMENT: Self = Self("26000");
    pub(crate) const INVALID_AUTHORIZATION: Self = Self("28000");
    pub(crate) const INVALID_PASSWORD: Self = Self("28P01");
    pub(crate) const DEPENDENT_OBJECTS: Self = Self("2BP01");
    pub(crate) const UNDEFINED_CURSOR: Self = Self("34000");
    pub(crate) const UNDEFINED_SAVEPOINT: Self = Self("3B001");
    pub(crate) const UNDEFINED_DATABASE: Self = Self("3D000");
    pub(crate) const SERIALIZATION_FAILURE: Self = Self("40001");
    pub(crate) const INVALID_STATEMENT: Self = Self("42000");
    pub(crate) const INSUFFICIENT_PRIVILEGE: Self = Self("42501");
    pub(crate) const SYNTAX_ERROR: Self = Self("42601");
    pub(crate) const AMBIGUOUS_COLUMN: Self = Self("42702");
    pub(crate) const UNDEFINED_COLUMN: Self = Self("42703");
    pub(crate) const UNDEFINED_OBJECT: Self = Self("42704");
    pub(crate) const DUPLICATE_OBJECT: Self = Self("42710");
    pub(crate) const DUPLICATE_TABLE: Self = Self("42P07");
    pub(crate) const GROUPING_ERROR: Self = Self("42803");
    pub(crate) const TYPE_MISMATCH: Self = Self("42804");
    pub(crate) const UNDEFINED_FUNCTION: Self = Self("42883");
    pub(crate) const GENERATED_ALWAYS: Self = Self("428C9");
    pub(crate) const UNDEFINED_TABLE: Self = Self("42P01");
    pub(crate) const UNDEFINED_PARAMETER: Self = Self("42P02");
    pub(crate) const DUPLICATE_CURSOR: Self = Self("42P03");
    pub(crate) const DUPLICATE_STATEMENT: Self = Self("42P05");
    pub(crate) const INSUFFICIENT_RESOURCES: Self = Self("53000");
    pub(crate) const OUT_OF_MEMORY: Self = Self("53200");
    pub(crate) const TOO_MANY_CONNECTIONS: Self = Self("53300");
    pub(crate) const LIMIT_EXCEEDED: Self = Self("54000");
    pub(crate) const PREREQUISITE_STATE: Self = Self("55000");
    pub(crate) const QUERY_CANCELED: Self = Self("57014");
    pub(crate) const SHUTDOWN: Self = Self("57P01");
    pub(crate) const SYSTEM_ERROR: Self = Self("58000");
    pub(crate) const INTERNAL: Self = Self("XX000");
    pub(crate) const DATA_CORRUPTED: Self = Self("XX001");

    /// Returns the state for a condition of the session.
    pub(crate) fn of_session(reason: &str) -> Option<Self> {
        Some(match reason {
            control::ACTIVE_TRANSACTION => Self::ACTIVE_TRANSACTION,
            control::FAILED_TRANSACTION => Self::FAILED_TRANSACTION,
            control::INVALID_SETTING => Self::INVALID_VALUE,
            control::NO_TRANSACTION => Self::NO_TRANSACTION,
            control::NOT_SUPPORTED => Self::NOT_SUPPORTED,
            control::UNDEFINED_SAVEPOINT => Self::UNDEFINED_SAVEPOINT,
            _ => return None,
        })
    }

    pub(crate) fn error(self, message: impl Into<String>) -> SqlError {
        SqlError {
            state: self,
            message: message.into(),
            is_fatal: false,
            routine: None,
            subject: None,
            position: None,
        }
    }

    pub(crate) fn fatal(self, message: impl Into<String>) -> SqlError {
        SqlError { is_fatal: true, ..self.error(message) }
    }
}

/// An error or notice for the client.
#[derive(Clone, Debug)]
pub(crate) struct SqlError {
    pub(crate) state: SqlState,
    pub(crate) message: String,
    /// Whether the connection must be closed.
    pub(crate) is_fatal: bool,
    /// The function of PostgreSQL that reports this error, if drivers check it.
    pub(crate) routine: Option<&'static str>,
    /// The name or value that the error is about.
    pub(crate) subject: Option<String>,
    /// The number of the character in the client's text at which the error occurs, from 1.
    pub(crate) position: Option<usize>,
}

impl SqlError {
    /// Drivers recognize this error and prepare the statement again.
    pub(crate) fn changed_result() -> Self {
        let error = SqlState::NOT_SUPPORTED.error("cached plan must not change result type");
        Self { routine: Some("RevalidateCachedQuery"), ..error }
    }

    /// Returns the error's category for the access log.
    pub(crate) fn category(&self) -> Error {
        let code = match self.state {
            SqlState::INSUFFICIENT_PRIVILEGE => ErrorCode::PermissionDenied,
            SqlState::INVALID_PASSWORD => ErrorCode::Unauthenticated,
            SqlState::QUERY_CANCELED | SqlState::CONNECTION_FAILURE => ErrorCode::Cancelled,
            state => {
                let reason = REASONS.iter().find(|(_, listed_state)| *listed_state == state);
                let name = reason.map_or_else(
                    || format!("sqlstate_{}", state.0.to_lowercase()),
                    |(name, _)| (*name).to_owned(),
                );
                return Error::new(ErrorCode::InvalidArgument, "").because(&name, &[]);
            }
        };
        Error::new(code, "")
    }

    /// Returns the fields of an `ErrorResponse` or `NoticeResponse`.
    pub(crate) fn fields(&self, severity: &str) -> Vec<(u8, String)> {
        let position = self.position.map(|at| at.to_string());
        let mut fields = vec![
            (b'S', severity),
            (b'V', severity),
            (b'C', self.state.0),
            (b'M', self.message.as_str()),
        ];
        fields.extend(position.as_deref().map(|at| (b'P', at)));
        fields.extend(self.routine.map(|routine| (b'R', routine)));
        fields.into_iter().map(|(kind, text)| (kind, text.replace('\0', "\\0"))).collect()
    }
}

const REASONS: &[(&str, SqlState)] = &[
    (reasons::SYNTAX, SqlState::SYNTAX_ERROR),
    (reasons::READ_ONLY, SqlState::READ_ONLY),
    (reasons::UNDEFINED_COLUMN, SqlState::UNDEFINED_COLUMN),
    (reasons::UNDEFINED_TABLE, SqlState::UNDEFINED_TABLE),
    (reasons::UNDEFINED_SETTING, SqlState::UNDEFINED_OBJECT),
    (reasons::QUERY_TIMEOUT, SqlState::QUERY_CANCELED),
    (reasons::QUERY_MEMORY, SqlState::OUT_OF_MEMORY),
    (reasons::STATEMENT_LIMIT, SqlState::LIMIT_EXCEEDED),
    (reasons::SEQUENCE_EXHAUSTED, SqlState::SEQUENCE_EXHAUSTED),
    (reasons::GENERATED_ALWAYS, SqlState::GENERATED_ALWAYS),
    (reasons::INVALID_OPTION, SqlState::INVALID_VALUE),
    (CONSTRAINT_REASONS[0], SqlState::NOT_NULL_VIOLATION),
    (CONSTRAINT_REASONS[1], SqlState::UNIQUE_VIOLATION),
    (CONSTRAINT_REASONS[2], SqlState::CHECK_VIOLATION),
    (CONSTRAINT_REASONS[3], SqlState::FOREIGN_KEY_VIOLATION),
    (CONSTRAINT_REASONS[4], SqlState::DEPENDENT_OBJECTS),
];

/// Errors that DataFusion and Arrow raise or pass on have only a text. The first entry whose phrases
/// all occur applies.
const PHRASES: &[(&[&str], SqlState)] = &[
    (&["value too long for type"], SqlState::TOO_LONG),
    (&["invalid input syntax for type date"], SqlState::INVALID_DATETIME),
    (&["invalid input syntax for type interval"], SqlState::INVALID_DATETIME),
    (&["invalid input syntax for type time"], SqlState::INVALID_DATETIME),
    (&["error parsing timestamp"], SqlState::INVALID_DATETIME),
    (&["cannot cast string"], SqlState::INVALID_TEXT),
    (&["invalid input syntax"], SqlState::INVALID_TEXT),
    (&["column ", " does not exist"], SqlState::UNDEFINED_COLUMN),
    (&["table function", "not found"], SqlState::UNDEFINED_FUNCTION),
    (&["table ", "not found"], SqlState::UNDEFINED_TABLE),
    (&["table ", " does not exist"], SqlState::UNDEFINED_TABLE),
    (&["relation ", " does not exist"], SqlState::UNDEFINED_TABLE),
    (&["failed to resolve schema"], SqlState::UNDEFINED_TABLE),
    (&["failed to resolve catalog"], SqlState::UNDEFINED_TABLE),
    (&["invalid function"], SqlState::UNDEFINED_FUNCTION),
    (&["no function matches"], SqlState::UNDEFINED_FUNCTION),
    (&["cannot coerce"], SqlState::UNDEFINED_FUNCTION),
    (&["cannot infer common"], SqlState::UNDEFINED_FUNCTION),
    (&["incompatible inputs"], SqlState::TYPE_MISMATCH),
    (&["non-boolean"], SqlState::TYPE_MISMATCH),
    (&["ambiguous"], SqlState::AMBIGUOUS_COLUMN),
    (&["must", "group by"], SqlState::GROUPING_ERROR),
    (&["more than one row"], SqlState::CARDINALITY_VIOLATION),
    (&["by zero"], SqlState::DIVISION_BY_ZERO),
    (&["overflow"], SqlState::OUT_OF_RANGE),
    (&["out of range"], SqlState::OUT_OF_RANGE),
    (&["can't cast value"], SqlState::OUT_OF_RANGE),
    (&["to store in a decimal"], SqlState::OUT_OF_RANGE),
    (&["regex parse error"], SqlState::INVALID_REGEX),
    (&["regular expression"], SqlState::INVALID_REGEX),
    (&["is not a variable"], SqlState::UNDEFINED_OBJECT),
    (&["unsupported sql type"], SqlState::UNDEFINED_OBJECT),
    (&["not supported: sql type"], SqlState::UNDEFINED_OBJECT),
    (&["not implemented"], SqlState::NOT_SUPPORTED),
    (&["not supported"], SqlState::NOT_SUPPORTED),
];

/// Returns the name or value in an error of DataFusion or Arrow.
fn subject_in(message: &str, state: SqlState) -> Option<&str> {
    match state {
        SqlState::AMBIGUOUS_COLUMN | SqlState::UNDEFINED_OBJECT => message.rsplit(' ').next(),
        SqlState::UNDEFINED_FUNCTION
        | SqlState::UNDEFINED_TABLE
        | SqlState::GROUPING_ERROR
        | SqlState::INVALID_TEXT
        | SqlState::INVALID_DATETIME => message.split(['"', '\'']).nth(1),
        _ => None,
    }
}

/// Returns the line and column, from 0, in an error of the parser. The end of the input has none.
pub(crate) fn location_in(message: &str) -> Option<(usize, usize)> {
    let (_, location) = message.rsplit_once(" at Line: ")?;
    let mut numbers = location
        .split(|c: char| !c.is_ascii_digit())
        .filter_map(|n| n.parse::<usize>().ok()?.checked_sub(1));
    numbers.next().zip(numbers.next())
}

impl From<Error> for SqlError {
    fn from(e: Error) -> Self {
        if let Some(state) = e.reason.as_ref().and_then(|reason| SqlState::of_session(&reason.name))
        {
            return state.error(e.message);
        }
        let text = e.message.to_lowercase();
        let by_phrase =
            PHRASES.iter().find(|(all, _)| all.iter().all(|phrase| text.contains(phrase)));
        let by_reason = REASONS.iter().find(|(reason, _)| e.is(reason)).map(|(_, state)| *state);
        let refine = |general| by_reason.or(by_phrase.map(|(_, state)| *state)).unwrap_or(general);
        let state = match e.code {
            ErrorCode::Unauthenticated => return SqlState::INVALID_PASSWORD.fatal(e.message),
            ErrorCode::InvalidArgument if e.is(DATA_EXCEPTION) => refine(SqlState::DATA_EXCEPTION),
            ErrorCode::InvalidArgument => refine(SqlState::INVALID_STATEMENT),
            ErrorCode::NotFound => refine(SqlState::UNDEFINED_OBJECT),
            ErrorCode::ResourceExhausted => refine(SqlState::INSUFFICIENT_RESOURCES),
            ErrorCode::AlreadyExists if text.starts_with("relation ") => SqlState::DUPLICATE_TABLE,
            ErrorCode::AlreadyExists => SqlState::DUPLICATE_OBJECT,
            ErrorCode::Conflict | ErrorCode::Fenced => SqlState::SERIALIZATION_FAILURE,
            ErrorCode::Unmet => SqlState::PREREQUISITE_STATE,
            ErrorCode::PermissionDenied => SqlState::INSUFFICIENT_PRIVILEGE,
            ErrorCode::Unavailable | ErrorCode::UnknownOutcome => SqlState::SYSTEM_ERROR,
            ErrorCode::Cancelled => SqlState::QUERY_CANCELED,
            ErrorCode::DataLoss => SqlState::DATA_CORRUPTED,
            ErrorCode::Internal => SqlState::INTERNAL,
        };
        let name = e.arguments(reasons::UNDEFINED_COLUMN).or(e.arguments(reasons::UNDEFINED_TABLE));
        let subject = name
            .or(e.arguments(reasons::SYNTAX))
            .and_then(|name| name.first().cloned())
            .or_else(|| subject_in(&e.message, state).map(str::to_owned));
        Self { subject, ..state.error(e.message) }
    }
}

impl From<SetOptionError> for SqlError {
    fn from(e: SetOptionError) -> Self {
        match e {
            SetOptionError::Name(message) => SqlState::UNDEFINED_OBJECT.error(message),
            SetOptionError::Value(message) => SqlState::INVALID_VALUE.error(message),
        }
    }
}

impl From<ArrowError> for SqlError {
    fn from(e: ArrowError) -> Self {
        SqlState::DATA_EXCEPTION.error(format!("cannot encode the result: {e}"))
    }
}

impl From<PgWireError> for SqlError {
    fn from(e: PgWireError) -> Self {
        SqlState::PROTOCOL_VIOLATION.fatal(e.to_string())
    }
}

impl From<std::io::Error> for SqlError {
    fn from(e: std::io::Error) -> Self {
        SqlState::CONNECTION_FAILURE.fatal(e.to_string())
    }
}
