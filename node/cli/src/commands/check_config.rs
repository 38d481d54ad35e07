//! `lakewright check-config`.

use lakewright_proto::{Error, ErrorCode};
use lakewright_server::config::{self, default_toml};
use serde_json::json;

use crate::client::args::CheckConfigArgs;
use crate::output::{Format, Output};

pub(crate) fn run(out: &Output, args: &CheckConfigArgs) -> Result<(), Error> {
    if args.print_defaults {
        return out.text(&default_toml());
    }
    let sources = args.config.sources();
    let read =
        sources.file.as_ref().map_or_else(|| "no file".to_owned(), |f| f.display().to_string());
    match config::load(&sources) {
        Ok(_) if out.format() == Format::Json => out.json(&json!({ "file": read, "faults": [] })),
        Ok(_) => out.line(&format!("the configuration is valid ({read}, environment, flags)")),
        Err(e) if out.format() == Format::Json => {
            let faults: Vec<_> = e
                .faults
                .iter()
                .map(|f| json!({ "file": f.file, "key": f.key, "reason": f.reason }))
                .collect();
            out.json(&json!({ "file": read, "faults": faults }))?;
            Err(Error::new(
                ErrorCode::InvalidArgument,
                format!("the configuration has {} errors", e.faults.len()),
            ))
        }
        Err(e) => Err(e.into()),
    }
}
