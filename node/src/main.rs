//! The `lakewright` executable.

use std::process::ExitCode;

fn main() -> ExitCode {
    lakewright_cli::main(
        std::env::args_os(),
        lakewright_node::process::serve::run,
        lakewright_mcp::serve,
    )
}
