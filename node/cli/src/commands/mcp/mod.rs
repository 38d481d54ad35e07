//! `lakewright mcp`: read-only tools for an assistant, with the user's own rights.

mod answers;
mod tools;

use std::time::Duration;

use answers::Assistant;
use futures::future::BoxFuture;
use futures::StreamExt as _;
use lakewright_proto::{Error, ErrorCode};
use serde_json::Value;
use tokio::sync::{mpsc, oneshot};

use crate::Context;

/// Calls that run at once, and calls that may wait.
const RUNNING: usize = 4;
const WAITING: usize = 64;
const TIMEOUT: Duration = Duration::from_secs(120);

/// A tool's name, its arguments and the channel for its answer.
pub type Call = (String, Value, oneshot::Sender<Result<Value, String>>);
/// Offers tools to a client and passes on its calls, until it disconnects.
pub type Serve = fn(Value, mpsc::Sender<Call>) -> BoxFuture<'static, Result<(), String>>;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Address of the console for links, if it is reached through a proxy or a forwarded port.
    #[arg(long, value_name = "URL")]
    console_url: Option<String>,
}

pub(crate) async fn run(ctx: &Context, args: Args, serve: Serve) -> Result<(), Error> {
    let assistant = &Assistant { ctx, console_url: args.console_url };
    let (sender, mut calls) = mpsc::channel::<Call>(WAITING);
    let calls = futures::stream::poll_fn(|cx| calls.poll_recv(cx));
    let answers = calls.for_each_concurrent(RUNNING, |(name, arguments, mut reply)| async move {
        let answer = tokio::select! {
            answer = Box::pin(assistant.answer(&name, &arguments)) => answer.map_err(|e| e.message),
            () = tokio::time::sleep(TIMEOUT) => Err(format!("no answer within {TIMEOUT:?}")),
            () = reply.closed() => return,
        };
        // The client may have cancelled the call meanwhile.
        let _ = reply.send(answer);
    });
    let (served, ()) = futures::future::join(serve(tools::list(), sender), answers).await;
    served
        .map_err(|why| Error::new(ErrorCode::Unavailable, format!("the MCP session failed: {why}")))
}
