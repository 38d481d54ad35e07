//! Runs concurrent catalog clients and checks that their results are linearizable.
//!
//! `registers --token TOKEN [--seed N] [--clients N] --register SLUG... NODE=HOST:PORT...` uses the
//! names of these tenants, initially "0", as registers, with N admin API clients per node. It reads
//! commands from standard input until EOF and responds to each with a line of JSON:
//!
//! ```text
//! ages     per node, the seconds since its last acknowledged write started
//! check    {"linearizable": true, "acknowledged": N, "perhaps": N, "errors": {CODE: N}},
//!          with any violations in "wrong"
//! ```

mod check;
mod client;

use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::Arc;

use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::task::JoinSet;

use check::Verdict;
use client::{Client, Recorder};

/// A fatal error.
type Failure = Box<dyn std::error::Error>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Failure> {
    let mut token = String::new();
    let mut seed = 1u64;
    let mut clients = 2u64;
    let mut registers = Vec::new();
    let mut nodes = Vec::new();
    let mut arguments = std::env::args().skip(1);
    while let Some(argument) = arguments.next() {
        let mut value = || arguments.next().ok_or_else(|| format!("{argument} needs a value"));
        match argument.as_str() {
            "--token" => token = value()?,
            "--seed" => seed = value()?.parse()?,
            "--clients" => clients = value()?.parse()?,
            "--register" => registers.push(value()?),
            node => nodes.push(
                node.split_once('=')
                    .map(|(n, a)| (n.to_owned(), a.to_owned()))
                    .ok_or("expected NAME=HOST:PORT")?,
            ),
        }
    }
    if registers.is_empty() || nodes.is_empty() {
        return Err("at least one register and one node are required".into());
    }
    let seen = Arc::new(Recorder::new(&registers));
    let mut running = JoinSet::new();
    for (node, address) in &nodes {
        for _ in 0..clients {
            let seed = seed.wrapping_mul(1_000).wrapping_add(running.len() as u64);
            running.spawn(Client::new(node, address, &token, &registers, &seen, seed)?.run());
        }
    }
    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        let answer = match line.trim() {
            "ages" => serde_json::to_string(&seen.ages())?,
            "check" => validate(&seen).await?,
            other => return Err(format!("unknown command {other}; use ages or check").into()),
        };
        let mut out = std::io::stdout().lock();
        writeln!(out, "{answer}")?;
        out.flush()?;
    }
    Ok(())
}

/// Checks the histories so far while the clients keep running.
async fn validate(seen: &Recorder) -> Result<String, Failure> {
    let histories = seen.histories();
    let counts = seen.counts();
    let checked = tokio::task::spawn_blocking(move || {
        let validate = |(register, history): (String, Vec<check::Operation>)| match check::check(
            &history, 0,
        ) {
            Verdict::Linearizable => None,
            Verdict::Wrong(around) => Some((register, format!("not linearizable: {around:#?}"))),
            Verdict::Undecided => Some((register, "the search took too long".to_owned())),
        };
        histories.into_iter().filter_map(validate).collect::<BTreeMap<_, _>>()
    });
    let wrong = checked.await?;
    let answer = serde_json::json!({
        "linearizable": wrong.is_empty(),
        "acknowledged": counts.acknowledged,
        "perhaps": counts.perhaps,
        "errors": counts.errors,
        "wrong": wrong,
    });
    Ok(answer.to_string())
}
