//! `lakewright monitoring`.

use clap::Subcommand;
use lakewright_proto::Error;

use crate::Context;

const DASHBOARD: &[u8] =
    include_bytes!("../../../../packaging/monitoring/grafana/dashboards/lakewright.json");
const RULES: &[u8] = include_bytes!("../../../../packaging/monitoring/rules.yml");

#[derive(Clone, Copy, Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Print the Grafana dashboard as JSON.
    Dashboard,
    /// Print the Prometheus alert rules as YAML.
    Rules,
}

pub(crate) fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    ctx.out.bytes(match cmd {
        Cmd::Dashboard => DASHBOARD,
        Cmd::Rules => RULES,
    })
}
