//! Tests of delivery order, signatures, retries and filters against a mock server.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::atomic::{AtomicU16, Ordering};

use lakewright_catalog::records::SealedSecret;
use parking_lot::Mutex;
use proptest::prelude::*;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;

use super::*;
use crate::testing::lake::Lake;

/// A received request's lower-cased headers and body.
type ReceivedRequest = (Vec<(String, String)>, Vec<u8>);

/// A mock server that records requests and returns a configurable status.
struct MockReceiver {
    url: String,
    status: Arc<AtomicU16>,
    /// Additional response headers.
    extra_headers: Arc<Mutex<&'static str>>,
    received: Arc<Mutex<Vec<ReceivedRequest>>>,
}

impl MockReceiver {
    async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/alerts", listener.local_addr().unwrap());
        let status = Arc::new(AtomicU16::new(204));
        let received = Arc::new(Mutex::new(Vec::new()));
        let extra_headers = Arc::new(Mutex::new(""));
        let answers = Arc::clone(&status);
        let more = Arc::clone(&extra_headers);
        let put = Arc::clone(&received);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let mut stream = BufReader::new(stream);
                let mut headers = Vec::new();
                let mut line = String::new();
                while stream.read_line(&mut line).await.unwrap() > 2 {
                    if let Some((name, value)) = line.trim().split_once(": ") {
                        headers.push((name.to_lowercase(), value.to_owned()));
                    }
                    line.clear();
                }
                let length = header(&headers, "content-length").parse().unwrap();
                let mut body = vec![0; length];
                stream.read_exact(&mut body).await.unwrap();
                put.lock().push((headers, body));
                let status = answers.load(Ordering::SeqCst);
                let more = *more.lock();
                let response = format!(
                    "HTTP/1.1 {status} x\r\ncontent-length: 0\r\nconnection: close\r\n{more}\r\n"
                );
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        });
        Self { url, status, extra_headers, received }
    }

    fn subjects(&self) -> Vec<String> {
        let subject = |body: &[u8]| {
            serde_json::from_slice::<serde_json::Value>(body).unwrap()["data"]["subject"]
                .as_str()
                .unwrap()
                .to_owned()
        };
        self.received.lock().iter().map(|(_, body)| subject(body)).collect()
    }
}

fn header<'a>(headers: &'a [(String, String)], name: &str) -> &'a str {
    headers.iter().find(|(n, _)| n == name).map_or("", |(_, v)| v)
}

const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

async fn hook(lake: &Lake, tenant: TenantId, name: &str, url: &str, kinds: &[&str]) {
    let webhook = Webhook {
        tenant_id: tenant,
        name: name.into(),
        url: url.into(),
        kinds: kinds.iter().map(|k| (*k).to_owned()).collect(),
        secret: SealedSecret { sealed: SECRET.as_bytes().to_vec(), version: 1 },
        created_at: 0,
        next: 0,
        attempts: 0,
        retry_at: 0,
        last_error: None,
        delivered: 0,
        given_up: 0,
        format: Default::default(),
    };
    lake.propose(Command::CreateWebhook(webhook)).await;
}

async fn raise(lake: &Lake, tenant: TenantId, kind: &str, subject: &str) {
    lake.propose(Command::RaiseAlert(Alert::new(tenant, kind, subject, "m"))).await;
}

fn read(lake: &Lake, tenant: TenantId, name: &str) -> Webhook {
    lake.services.catalog.view().get::<Webhooks>(&(tenant, name.to_owned())).unwrap().unwrap()
}

#[tokio::test]
async fn delivers_signed_alerts_once_and_in_order() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let receiver = MockReceiver::start().await;
    let sender = Sender::new(NetworkPolicy::Private).unwrap();
    raise(&lake, tenant, "k", "before").await;
    hook(&lake, tenant, "all", &receiver.url, &[]).await;
    hook(&lake, tenant, "some", &receiver.url, &["freshness"]).await;
    for n in 0..3 {
        raise(&lake, tenant, "k", &n.to_string()).await;
    }
    let now = now_us();
    assert_eq!(deliver_due(&lake.services, &sender, &|| now).await.unwrap(), 3);
    assert_eq!(deliver_due(&lake.services, &sender, &|| now).await.unwrap(), 0);
    assert_eq!(receiver.subjects(), ["0", "1", "2"]);
    assert_eq!(
        (read(&lake, tenant, "all").delivered, read(&lake, tenant, "some").delivered),
        (3, 0)
    );
    let received = receiver.received.lock();
    let (headers, body) = &received[0];
    let id = header(headers, "webhook-id");
    let seconds = header(headers, "webhook-timestamp");
    assert_eq!(
        header(headers, "webhook-signature"),
        sign(SECRET, id, seconds.parse().unwrap(), body).unwrap()
    );
    let reported: serde_json::Value = serde_json::from_slice(body).unwrap();
    assert_eq!(
        (&reported["type"], &reported["data"]["tenant_id"]),
        (&"alert.k".into(), &tenant.to_string().into())
    );
}

#[tokio::test]
async fn failed_delivery_blocks_later_alerts_until_attempts_are_exhausted() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let receiver = MockReceiver::start().await;
    let sender = Sender::new(NetworkPolicy::Private).unwrap();
    hook(&lake, tenant, "all", &receiver.url, &[]).await;
    raise(&lake, tenant, "k", "first").await;
    raise(&lake, tenant, "k", "second").await;
    receiver.status.store(503, Ordering::SeqCst);
    let mut now = now_us();
    for attempt in 1..ATTEMPTS {
        assert_eq!(deliver_due(&lake.services, &sender, &|| now).await.unwrap(), 0);
        let w = read(&lake, tenant, "all");
        assert_eq!(
            (w.attempts, w.last_error.as_deref()),
            (attempt, Some("the endpoint returned 503 Service Unavailable"))
        );
        assert!(w.retry_at > now);
        deliver_due(&lake.services, &sender, &|| w.retry_at - 1).await.unwrap();
        assert_eq!(read(&lake, tenant, "all").attempts, attempt, "no retry before it is due");
        now = w.retry_at;
    }
    deliver_due(&lake.services, &sender, &|| now).await.unwrap();
    assert_eq!(read(&lake, tenant, "all").given_up, 1);
    assert_eq!(receiver.subjects().iter().filter(|s| *s == "first").count(), ATTEMPTS as usize);
    // A redirect is a failure, because following it could bypass the address restrictions.
    receiver.status.store(302, Ordering::SeqCst);
    let due = read(&lake, tenant, "all").retry_at;
    deliver_due(&lake.services, &sender, &|| due).await.unwrap();
    receiver.status.store(200, Ordering::SeqCst);
    let due = read(&lake, tenant, "all").retry_at;
    deliver_due(&lake.services, &sender, &|| due).await.unwrap();
    let w = read(&lake, tenant, "all");
    assert_eq!((w.delivered, w.attempts, w.last_error), (1, 0, None));
    assert_eq!(receiver.subjects().last().unwrap(), "second");
}

#[tokio::test]
async fn honours_retry_after() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let receiver = MockReceiver::start().await;
    let sender = Sender::new(NetworkPolicy::Private).unwrap();
    hook(&lake, tenant, "all", &receiver.url, &[]).await;
    raise(&lake, tenant, "k", "first").await;
    receiver.status.store(429, Ordering::SeqCst);
    *receiver.extra_headers.lock() = "retry-after: 3600\r\n";
    let now = now_us();
    deliver_due(&lake.services, &sender, &|| now).await.unwrap();
    assert_eq!(read(&lake, tenant, "all").retry_at, now + 3_600_000_000);
    // `Retry-After` cannot shorten the backoff.
    *receiver.extra_headers.lock() = "retry-after: 1\r\n";
    let now = read(&lake, tenant, "all").retry_at;
    deliver_due(&lake.services, &sender, &|| now).await.unwrap();
    assert!(read(&lake, tenant, "all").retry_at >= now + 30_000_000);
}

#[tokio::test]
async fn status_410_disables_the_webhook_and_raises_an_alert() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let gone = MockReceiver::start().await;
    let there = MockReceiver::start().await;
    let sender = Sender::new(NetworkPolicy::Private).unwrap();
    hook(&lake, tenant, "gone", &gone.url, &[]).await;
    hook(&lake, tenant, "there", &there.url, &[]).await;
    raise(&lake, tenant, "k", "first").await;
    raise(&lake, tenant, "k", "second").await;
    gone.status.store(410, Ordering::SeqCst);
    for day in 0..3 {
        deliver_due(&lake.services, &sender, &|| now_us() + day * 86_400_000_000).await.unwrap();
    }
    assert_eq!(gone.subjects(), ["first"]);
    let reported = read(&lake, tenant, "gone").last_error.unwrap();
    assert!(
        reported.starts_with("the endpoint returned 410 Gone")
            && reported.ends_with("the webhook gone is disabled"),
        "{reported}"
    );
    assert_eq!(there.subjects(), ["first", "second", "gone"]);
    let (_, body) = there.received.lock()[2].clone();
    let alert: serde_json::Value = serde_json::from_slice(&body).unwrap();
    assert_eq!(alert["type"], "alert.webhook_gone");
    let remedy = "; run `lakewright webhook delete gone`, then recreate it if needed";
    assert_eq!(alert["data"]["message"], reported + remedy);
}

#[tokio::test]
async fn failing_webhook_does_not_block_other_tenants() {
    let lake = Lake::new().await;
    let acme = lake.stream("acme").await.tenant;
    let other = lake.stream("globex").await.tenant;
    let receiver = MockReceiver::start().await;
    let sender = Sender::new(NetworkPolicy::Private).unwrap();
    // Dropping the listener closes the port.
    let gone = TcpListener::bind("127.0.0.1:0").await.unwrap().local_addr().unwrap();
    hook(&lake, acme, "gone", &format!("http://{gone}/"), &[]).await;
    hook(&lake, other, "there", &receiver.url, &[]).await;
    raise(&lake, acme, "k", "of one").await;
    raise(&lake, other, "k", "of the other").await;
    assert_eq!(deliver_due(&lake.services, &sender, &now_us).await.unwrap(), 1);
    assert_eq!(receiver.subjects(), ["of the other"]);
    assert!(read(&lake, acme, "gone").last_error.unwrap().contains("refused"));
}

proptest! {
    #[test]
    fn attempts_end_within_two_days_and_wait_longer_each_time(salt: u64) {
        let mut now = 0;
        let mut last = 0;
        for failed in 0..ATTEMPTS - 1 {
            let next = next_attempt(failed, now, salt, Duration::ZERO).unwrap();
            prop_assert!(next - now > last);
            last = next - now;
            now = next;
        }
        prop_assert_eq!(next_attempt(ATTEMPTS - 1, now, salt, Duration::MAX), None);
        prop_assert!((24..48).contains(&(now / 3_600_000_000)));
    }
}
