//! The `lakewright` executable.

use std::process::ExitCode;

use lakewright_sources::document;

fn main() -> ExitCode {
    if std::env::args_os().skip(1).eq([document::ARGUMENT]) {
        return document::serve();
    }
    document::isolate();
    lakewright_cli::main(
        std::env::args_os(),
        lakewright_node::process::serve::run,
        lakewright_mcp::serve,
    )
}
