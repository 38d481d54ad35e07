//! Confirmation prompts for irreversible actions.

use std::io::{self, IsTerminal as _, Write as _};

use lakewright_proto::{Error, ErrorCode};
use lakewright_server::platform::terminal::printable;

/// Prompts for confirmation. Fails if standard input is not a terminal.
pub(crate) fn confirm(what: &str, question: &str) -> Result<(), Error> {
    let refused =
        |why: &str| Error::new(ErrorCode::Cancelled, format!("nothing was changed: {why}"));
    if !io::stdin().is_terminal() {
        return Err(refused(&format!("confirmation is required; add --yes. {what}")));
    }
    let what = printable(what);
    let question = printable(question);
    let prompted = write!(io::stderr().lock(), "{what}\n{question} Type yes to confirm: ");
    let mut input = String::new();
    prompted
        .and_then(|()| io::stdin().read_line(&mut input))
        .map_err(|e| refused(&e.to_string()))?;
    if input.trim() == "yes" { Ok(()) } else { Err(refused("the action was not confirmed")) }
}
