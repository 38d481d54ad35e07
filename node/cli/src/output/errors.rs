//! Prints the error that ends a command.

use std::ffi::OsString;
use std::io::Write as _;

use clap::ValueEnum;
use lakewright_proto::Error;
use lakewright_server::platform::terminal::printable;
use serde_json::json;

/// The variable that sets `--errors`.
pub(crate) const VARIABLE: &str = "LAKEWRIGHT_ERRORS";

/// The form of an error on standard error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ErrorFormat {
    Text,
    Json,
}

impl ErrorFormat {
    /// Finds the choice on a command line that cannot be parsed.
    pub(crate) fn of_invalid(arguments: &[OsString]) -> Self {
        let options = Vec::from_iter(arguments.iter().take_while(|word| *word != "--"));
        let requested =
            options.iter().enumerate().rev().find_map(|(at, word)| match word.to_str()? {
                "--errors" => options.get(at + 1)?.to_str(),
                word => word.strip_prefix("--errors="),
            });
        match requested.map(str::to_owned).or_else(|| std::env::var(VARIABLE).ok()).as_deref() {
            Some("json") => Self::Json,
            _ => Self::Text,
        }
    }

    /// Prints an error. In JSON, it is one line.
    pub(crate) fn print(self, error: &Error) {
        let line = match self {
            Self::Text => format!("error: {}", printable(&error.message)),
            Self::Json => {
                let code = error.code.name();
                let cause = error.reason.as_ref().map(|r| &r.name);
                let message = printable(&error.message);
                json!({"error": {"code": code, "cause": cause, "message": message}}).to_string()
            }
        };
        // A closed standard error leaves only the exit status.
        let _ = writeln!(std::io::stderr().lock(), "{line}");
    }
}
