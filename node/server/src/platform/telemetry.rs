//! Logs on standard error, and metrics for Prometheus.

use std::future::Future;
use std::io::{self, IsTerminal as _};
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode};
use metrics::{Recorder as _, SharedString};
use metrics_exporter_prometheus::{
    Matcher, PrometheusBuilder, PrometheusHandle, PrometheusRecorder,
};
use metrics_util::MetricKindMask;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tonic::codegen::http::StatusCode;
use tracing::field::Field;
use tracing_subscriber::EnvFilter;
use tracing_subscriber::field::MakeExt as _;
use tracing_subscriber::fmt::format::{Writer, debug_fn};

use super::metric_names::{Kind, METRICS};
use crate::config::{LogFormat, LogSection};
use crate::platform::terminal::printable;

/// Histogram bucket bounds, in seconds.
const BUCKETS: [f64; 14] =
    [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 60.0];
/// Maximum concurrent scrapes. Further connections wait.
const MAX_SCRAPES: usize = 8;
/// Maximum size of the request headers.
const MAX_HEAD: usize = 8 << 10;
/// Timeout for one scrape.
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(10);

/// Gauges expire after this long without an update, which removes those of reassigned work. Live
/// gauges must be updated more often.
const IDLE: Duration = Duration::from_secs(900);

/// Writes one field of a log line. Fields can quote source data.
fn write_field(
    out: &mut Writer<'_>,
    field: &Field,
    value: &dyn std::fmt::Debug,
) -> std::fmt::Result {
    let value = format!("{value:?}");
    match field.name() {
        "message" => out.write_str(&printable(&value)),
        // The origin of a `log` record, which the line already shows.
        name if name.starts_with("log.") => Ok(()),
        name => write!(out, "{name}={}", printable(&value)),
    }
}

/// Initializes logging. Call once per process.
pub fn init_logs(config: &LogSection) -> Result<(), Error> {
    let filter = EnvFilter::try_new(&config.filter)
        .map_err(|e| Error::new(ErrorCode::InvalidArgument, format!("log.filter: {e}")))?;
    let colours = io::stderr().is_terminal();
    let builder = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(io::stderr)
        .with_ansi(colours);
    // Reporting a failed log write, such as on a full disk, would also fail and then panic.
    let builder = builder.log_internal_errors(false);
    let started = match config.format {
        LogFormat::Text => builder.fmt_fields(debug_fn(write_field).delimited(" ")).try_init(),
        LogFormat::Json => builder.json().flatten_event(true).try_init(),
    };
    started.map_err(|e| Error::new(ErrorCode::Internal, format!("cannot initialize logging: {e}")))
}

/// Initializes metrics. Call once per process.
pub fn init_metrics() -> Result<PrometheusHandle, Error> {
    let recorder = recorder(IDLE)?;
    let handle = recorder.handle();
    metrics::set_global_recorder(recorder)
        .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot initialize metrics: {e}")))?;
    Ok(handle)
}

/// Builds a recorder with help texts and an idle timeout for gauges.
fn recorder(idle: Duration) -> Result<PrometheusRecorder, Error> {
    let mut builder = PrometheusBuilder::new().idle_timeout(MetricKindMask::GAUGE, Some(idle));
    for m in METRICS.iter().filter(|m| m.kind == Kind::Histogram) {
        builder =
            builder.set_buckets_for_metric(Matcher::Full(m.name.to_owned()), &BUCKETS).map_err(
                |e| Error::new(ErrorCode::Internal, format!("cannot initialize metrics: {e}")),
            )?;
    }
    let recorder = builder.build_recorder();
    for m in METRICS {
        let name = m.name.into();
        let help = SharedString::from(m.help.trim());
        match m.kind {
            Kind::Counter => recorder.describe_counter(name, None, help),
            Kind::Gauge => recorder.describe_gauge(name, None, help),
            Kind::Histogram => recorder.describe_histogram(name, None, help),
        }
    }
    Ok(recorder)
}

/// Returns the response to a health check, or `None` for any other path.
pub type Probes = Arc<dyn Fn(&str) -> Option<(StatusCode, String)> + Send + Sync>;

/// Serves `GET /metrics` and `probes` until `stop` is cancelled. Also drains histogram buffers
/// between scrapes.
pub async fn serve_metrics<F>(
    listener: TcpListener,
    handle: PrometheusHandle,
    render: impl Fn(PrometheusHandle) -> F,
    probes: Probes,
    stop: CancellationToken,
) where
    F: Future<Output = io::Result<String>> + Send + 'static,
{
    let permits = Arc::new(Semaphore::new(MAX_SCRAPES));
    let mut upkeep = tokio::time::interval(Duration::from_secs(5));
    upkeep.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        let accepted = tokio::select! {
            () = stop.cancelled() => return,
            _ = upkeep.tick() => {
                handle.run_upkeep();
                continue;
            }
            accepted = async {
                let permit = Arc::clone(&permits).acquire_owned().await;
                (permit, listener.accept().await)
            } => accepted,
        };
        let (Ok(permit), Ok((stream, _))) = accepted else {
            // Wait for the next tick to avoid spinning, for example when out of file descriptors.
            upkeep.tick().await;
            continue;
        };
        let metrics = render(handle.clone());
        let probes = Arc::clone(&probes);
        tokio::spawn(async move {
            // Ignore disconnects and timeouts.
            let _ = tokio::time::timeout(SCRAPE_TIMEOUT, respond(stream, metrics, probes)).await;
            drop(permit);
        });
    }
}

/// Handles one HTTP request and closes the connection.
async fn respond(
    mut stream: TcpStream,
    metrics: impl Future<Output = io::Result<String>>,
    probes: Probes,
) -> io::Result<()> {
    let mut head = Vec::with_capacity(1024);
    while !head.windows(4).any(|w| w == b"\r\n\r\n") {
        if head.len() >= MAX_HEAD || stream.read_buf(&mut head).await? == 0 {
            return Ok(());
        }
    }
    let line = head.split(|b| *b == b'\r').next().unwrap_or_default();
    let (status, body) = match line.split(|b| *b == b' ').collect::<Vec<_>>()[..] {
        [b"GET", b"/metrics", ..] => (StatusCode::OK, metrics.await?),
        [b"GET", path, ..] => probes(&String::from_utf8_lossy(path))
            .unwrap_or_else(|| (StatusCode::NOT_FOUND, "metrics are at /metrics\n".to_owned())),
        _ => (StatusCode::METHOD_NOT_ALLOWED, "only GET\n".to_owned()),
    };
    let head = format!(
        "HTTP/1.1 {status}\r\ncontent-type: text/plain; version=0.0.4; charset=utf-8\r\ncontent-length: {}\r\nconnection: close\r\n\r\n",
        body.len()
    );
    stream.write_all(head.as_bytes()).await?;
    stream.write_all(body.as_bytes()).await?;
    stream.shutdown().await
}

#[cfg(test)]
mod tests {
    //! Tests of the metrics endpoint.

    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::platform::metric_names::{COMMIT_SECONDS, RECORDS, SILVER_LAG_COMMITS};

    async fn ask(addr: std::net::SocketAddr, request: &str) -> String {
        let mut stream = TcpStream::connect(addr).await.unwrap();
        stream.write_all(request.as_bytes()).await.unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).await.unwrap();
        answer
    }

    #[test]
    fn idle_gauges_expire_but_counters_remain() {
        let recorder = recorder(Duration::ZERO).unwrap();
        let set_gauge = |table: &'static str| {
            metrics::with_local_recorder(&recorder, || {
                metrics::gauge!(SILVER_LAG_COMMITS, "table" => table).set(1)
            })
        };
        metrics::with_local_recorder(&recorder, || metrics::counter!(RECORDS).increment(5));
        set_gauge("here");
        set_gauge("moved");
        let handle = recorder.handle();
        assert!(handle.render().contains("moved"));
        set_gauge("here");
        let text = handle.render();
        assert!(
            text.contains("here")
                && !text.contains("moved")
                && text.contains("lakewright_records_total 5"),
            "{text}"
        );
    }

    #[tokio::test]
    async fn metrics_are_served_with_help_and_labels() {
        let recorder = recorder(IDLE).unwrap();
        let handle = recorder.handle();
        metrics::with_local_recorder(&recorder, || {
            metrics::counter!(RECORDS, "tenant" => "acme", "connector" => "opps").increment(5);
            metrics::histogram!(COMMIT_SECONDS, "tenant" => "acme", "connector" => "opps")
                .record(0.004);
        });
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let addr = listener.local_addr().unwrap();
        let stop = CancellationToken::new();
        let render = |handle: PrometheusHandle| async move { Ok(handle.render()) };
        let served =
            tokio::spawn(serve_metrics(listener, handle, render, Arc::new(|_| None), stop.clone()));

        let text = ask(addr, "GET /metrics HTTP/1.1\r\nhost: x\r\n\r\n").await;
        assert!(text.starts_with("HTTP/1.1 200 OK\r\n"), "{text}");
        assert!(
            text.contains("# HELP lakewright_records_total Records committed to Bronze."),
            "{text}"
        );
        assert!(
            text.contains(r#"lakewright_records_total{tenant="acme",connector="opps"} 5"#),
            "{text}"
        );
        assert!(
            text.contains(
                r#"lakewright_commit_seconds_bucket{tenant="acme",connector="opps",le="0.005"} 1"#
            ),
            "{text}"
        );
        assert!(ask(addr, "GET / HTTP/1.1\r\n\r\n").await.starts_with("HTTP/1.1 404"));
        assert!(ask(addr, "POST /metrics HTTP/1.1\r\n\r\n").await.starts_with("HTTP/1.1 405"));
        // Oversized headers close the connection, with a reset if data was still in flight.
        let mut endless = TcpStream::connect(addr).await.unwrap();
        endless.write_all(&vec![b'x'; MAX_HEAD + 1]).await.unwrap();
        assert!(matches!(endless.read(&mut [0; 16]).await, Ok(0) | Err(_)));

        stop.cancel();
        served.await.unwrap();
        assert!(TcpStream::connect(addr).await.is_err(), "the listener is closed");
    }
}
