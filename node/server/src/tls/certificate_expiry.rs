//! Certificate expiry metrics and warnings.

use std::collections::HashMap;
use std::path::PathBuf;
use std::time::{Duration, SystemTime};

use lakewright_proto::boxed;
use tokio_util::sync::CancellationToken;

use super::peers::PeerTls;
use crate::platform::metric_names::{CERTIFICATE_DAYS, CERTIFICATE_END};
use crate::tls::ClientTls;

/// The check interval.
const EVERY: Duration = Duration::from_secs(10);
/// Days before expiry at which daily warnings start.
const SOON: f64 = 14.0;
const DAY: f64 = 86_400.0;

/// A certificate in use.
pub struct MonitoredCertificate {
    file: PathBuf,
    ends: Box<dyn Fn() -> SystemTime + Send + Sync>,
}

/// Returns the configured client-facing and peer certificates.
pub fn used(clients: Option<ClientTls>, nodes: Option<PeerTls>) -> Vec<MonitoredCertificate> {
    let clients = clients.map(|tls| MonitoredCertificate {
        file: tls.file().to_owned(),
        ends: Box::new(move || tls.valid_until()),
    });
    let nodes = nodes.map(|tls| MonitoredCertificate {
        file: tls.file().to_owned(),
        ends: Box::new(move || tls.valid_until()),
    });
    clients.into_iter().chain(nodes).collect()
}

/// Reports certificate expiry until shutdown.
#[boxed]
pub async fn watch(used: Vec<MonitoredCertificate>, stop: CancellationToken) {
    let mut reported = HashMap::new();
    while !used.is_empty() {
        for certificate in &used {
            let ends = tokio::task::block_in_place(|| (certificate.ends)());
            let left = days_left(ends, SystemTime::now());
            let file = certificate.file.display().to_string();
            publish_expiry(&file, ends, left);
            let day = left.floor() as i64;
            if left < SOON && reported.insert(file.clone(), day) != Some(day) {
                tracing::warn!(
                    file,
                    days_left = day,
                    "a certificate expires soon; replace the file (no restart is needed)"
                );
            }
        }
        tokio::select! {
            () = tokio::time::sleep(EVERY) => {}
            () = stop.cancelled() => return,
        }
    }
}

fn publish_expiry(file: &str, ends: SystemTime, days_left: f64) {
    let second = ends.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs_f64();
    metrics::gauge!(CERTIFICATE_END, "file" => file.to_owned()).set(second);
    metrics::gauge!(CERTIFICATE_DAYS, "file" => file.to_owned()).set(days_left);
}

/// Returns the days until expiry, which is negative afterwards.
fn days_left(ends: SystemTime, now: SystemTime) -> f64 {
    match ends.duration_since(now) {
        Ok(left) => left.as_secs_f64() / DAY,
        Err(past) => -past.duration().as_secs_f64() / DAY,
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::path::Path;

    use super::*;
    use crate::config::TlsSection;

    #[test]
    fn days_left_is_negative_after_expiry() {
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1_750_000_000);
        assert_eq!(days_left(now + Duration::from_secs(3 * 86_400 + 43_200), now), 3.5);
        assert_eq!(days_left(now - Duration::from_secs(86_400), now), -1.0);
    }

    #[test]
    fn expiry_is_published_in_seconds_and_days() {
        let recorder = metrics_exporter_prometheus::PrometheusBuilder::new().build_recorder();
        let ends = SystemTime::UNIX_EPOCH + Duration::from_secs(1_750_000_000);
        metrics::with_local_recorder(&recorder, || publish_expiry("a.pem", ends, 3.5));
        let text = recorder.handle().render();
        for line in [
            "lakewright_certificate_expiration_timestamp_seconds{file=\"a.pem\"} 1750000000",
            "lakewright_certificate_days_left{file=\"a.pem\"} 3.5",
        ] {
            assert!(text.lines().any(|l| l == line), "{text}");
        }
    }

    #[test]
    fn client_facing_certificate_is_monitored() {
        let file = |name: &str| {
            Some(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/fixtures").join(name))
        };
        let clients = TlsSection {
            cert: file("tls-cert.pem"),
            key: file("tls-key.pem"),
            ca: None,
            insecure: false,
        };
        let certificates = used(ClientTls::new(&clients).unwrap(), None);
        assert_eq!(certificates.len(), 1);
        assert_eq!(Some(&certificates[0].file), clients.cert.as_ref());
        assert!(
            (certificates[0].ends)() > SystemTime::UNIX_EPOCH + Duration::from_secs(1_700_000_000)
        );
        assert!(used(None, None).is_empty());
    }
}
