//! Metrics that are read from the catalog and the operating system during a scrape. Unlike recorded
//! metrics, they survive a restart and disappear with the object that they describe.

mod collector;
mod history;
mod process;
mod samples;
mod tenant;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use cpu_time::ThreadTime;
use lakewright_actors::services::Services;
use lakewright_server::config::Config;
use lakewright_server::platform::telemetry::{Probes, serve_metrics};
use metrics_exporter_prometheus::PrometheusHandle;
use parking_lot::Mutex;
use tokio::net::TcpListener;
use tokio::task::spawn_blocking;
use tokio_util::sync::CancellationToken;

use collector::Collector;
use process::Process;

/// How long a scrape waits for a collection before it returns the previous one.
const COLLECT_WITHIN: Duration = Duration::from_secs(3);
/// A collection is reused for this multiple of its CPU time, which limits it to 2% of a core.
const REUSE_FACTOR: u32 = 50;
const MAX_REUSE: Duration = Duration::from_secs(120);

/// Serves the recorded and the collected metrics.
pub(crate) struct Exporter {
    services: Arc<Services>,
    process: Process,
    /// The collector and the earliest time of its next run.
    collector: Mutex<(Collector, Instant)>,
    collected: Mutex<String>,
}

impl Exporter {
    pub(crate) fn new(services: Arc<Services>, config: &Config) -> Self {
        Self {
            collector: Mutex::new((Collector::new(&services), Instant::now())),
            services,
            process: Process::new(config),
            collected: Mutex::default(),
        }
    }

    /// Serves `GET /metrics` until `stop` is cancelled.
    pub(crate) async fn serve(
        self,
        listener: TcpListener,
        recorded: PrometheusHandle,
        probes: Probes,
        stop: CancellationToken,
    ) {
        let exporter = Arc::new(self);
        let scrape = move |recorded| Arc::clone(&exporter).scrape(recorded);
        serve_metrics(listener, recorded, scrape, probes, stop).await;
    }

    async fn scrape(self: Arc<Self>, recorded: PrometheusHandle) -> std::io::Result<String> {
        let exporter = Arc::clone(&self);
        let collection = self
            .services
            .work
            .spawn(async move { spawn_blocking(move || exporter.collect()).await });
        // A slow collection continues in the background.
        let _ = tokio::time::timeout(COLLECT_WITHIN, collection).await;
        spawn_blocking(move || self.render(&recorded)).await.map_err(std::io::Error::other)
    }

    fn collect(&self) {
        let Some(mut guard) = self.collector.try_lock() else { return };
        let (collector, due) = &mut *guard;
        if Instant::now() < *due {
            return;
        }
        let started = ThreadTime::now();
        let text = collector.collect(&self.services).map(|samples| samples.render());
        *self.collected.lock() = text.unwrap_or_else(|e| {
            tracing::warn!(error = %e, "cannot read metrics from the catalog; will retry");
            String::new()
        });
        *due = Instant::now() + (started.elapsed() * REUSE_FACTOR).min(MAX_REUSE);
    }

    fn render(&self, recorded: &PrometheusHandle) -> String {
        let recorded = recorded.render();
        let mut deleted = HashMap::new();
        let mut text = self.process.samples().render();
        // The recorder cannot remove a counter, so those of deleted tenants are filtered here.
        for line in recorded.split_inclusive('\n') {
            let tenant = line.split_once("tenant=\"").and_then(|(_, rest)| rest.split('"').next());
            let is_deleted = tenant.is_some_and(|slug| {
                *deleted.entry(slug).or_insert_with(|| {
                    matches!(self.services.catalog.view().tenant_by_slug(slug), Ok(None))
                })
            });
            if !is_deleted {
                text.push_str(line);
            }
        }
        text.push_str(&self.collected.lock());
        text
    }
}
