//! Supervises the tasks on the request threads, which run until all background work has ended.

use std::future::Future;

use lakewright_actors::runtime::supervise::supervise;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::cluster::links::Links;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

pub(super) struct Tasks {
    pub(super) links: Links,
    pub(super) stop: CancellationToken,
}

impl Tasks {
    /// Runs a loop, which restarts with a new copy of `state` after a panic.
    pub(super) fn spawn_loop<S: Clone + Send + 'static, F: Future<Output = ()> + Send + 'static>(
        &self,
        name: &'static str,
        state: S,
        run: impl Fn(S, CancellationToken) -> F + Send + 'static,
    ) {
        let stop = self.stop.clone();
        tokio::spawn(supervise(name, move || run(state.clone(), stop.clone())));
    }

    /// Runs a listener. Its socket closes with it, so the node stops if it ends early.
    pub(super) fn spawn_listener(
        &self,
        name: &'static str,
        serve: impl Future<Output = ()> + Send + 'static,
    ) -> JoinHandle<()> {
        let task = tokio::spawn(serve);
        let links = self.links.clone();
        let stop = self.stop.clone();
        tokio::spawn(async move {
            // The task has logged its error or panic.
            let _ = task.await;
            if !stop.is_cancelled() {
                links.end(failed(name));
            }
        })
    }
}

/// Returns the error for a component that only a restart of the process can restore.
pub(super) fn failed(name: &str) -> Error {
    Error::new(ErrorCode::Internal, format!("the {name} stopped unexpectedly; restart the node"))
}
