//! `lakewright cluster init-ca` and `issue`: an offline certificate authority for a cluster.

use std::path::PathBuf;

use clap::Subcommand;
use lakewright_proto::Error;
use lakewright_server::tls::peers::ca::{self, IssuedCertificate};
use serde_json::json;

use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a private certificate authority (ca.pem and ca.key) in DIR.
    InitCa {
        /// Output directory. Created if it does not exist.
        dir: PathBuf,
    },
    /// Create a node certificate and key (node-N.pem and node-N.key) in DIR, signed by the CA
    /// there.
    Issue {
        /// Directory containing ca.pem and ca.key.
        dir: PathBuf,
        /// Node ID (node.id).
        #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
        node: u64,
        /// Validity period in days.
        #[arg(long, default_value_t = 825, value_parser = clap::value_parser!(u32).range(1..))]
        days: u32,
        /// Host name or IP address that clients use to reach the node. Can be repeated.
        #[arg(long = "address", value_name = "HOST")]
        addresses: Vec<String>,
    },
}

pub(crate) fn run(out: &Output, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::InitCa { dir } => {
            let created = ca::init(&dir)?;
            let next = format!(
                "Back up the key and keep it off the nodes: anyone who has it can issue node \
                 certificates.\nNext, for each node: lakewright cluster issue {} --node N \
                 --address HOST",
                dir.display()
            );
            print_created(out, &created, &next)
        }
        Cmd::Issue { dir, node, days, addresses } => {
            let created = ca::issue(&dir, node, days, &addresses)?;
            let clients = match &addresses[..] {
                [] => "To use the certificate in [tls] too, issue it with --address HOST for each \
                 name that clients connect to."
                    .to_owned(),
                host_names => format!(
                    "You can also use this certificate and key in [tls]. Clients must connect \
                     to {} with --ca ca.pem.",
                    host_names.join(", ")
                ),
            };
            let next = format!(
                "Copy both files and {} to node {node}, and add them to its \
                 cluster.toml:\n\n[cluster]\ncert = \"/path/to/node-{node}.pem\"\nkey = \
                 \"/path/to/node-{node}.key\"\nca = \"/path/to/ca.pem\"\n\n{clients}",
                dir.join("ca.pem").display()
            );
            print_created(out, &created, &next)
        }
    }
}

fn print_created(out: &Output, created: &IssuedCertificate, next: &str) -> Result<(), Error> {
    let IssuedCertificate { cert, key, valid_until } = created;
    let value = json!({ "cert": cert, "key": key, "valid_until": valid_until });
    out.summary(
        &format!("created {} and {}, valid until {valid_until}", cert.display(), key.display()),
        &value,
    )?;
    out.hint(next);
    Ok(())
}
