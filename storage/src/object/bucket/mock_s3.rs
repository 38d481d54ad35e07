//! A minimal mock S3 server with scripted responses.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::object::StoreConfig;

/// Returns settings for a local server with a four-second retry timeout.
pub(crate) fn at(port: u16) -> StoreConfig {
    StoreConfig {
        url: "s3://b".into(),
        endpoint: Some(format!("http://127.0.0.1:{port}")),
        access_key_id: Some("k".into()),
        secret_access_key: Some("s".into()),
        allow_http: true,
        retry_timeout_s: 4,
        ..StoreConfig::default()
    }
}

/// Maps a request line to a status and body.
type Responder = Box<dyn Fn(&str) -> (u16, String) + Send + Sync>;

/// Returns an S3 error response.
pub(crate) fn fault(status: u16, code: &str) -> (u16, String) {
    (
        status,
        format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?><Error><Code>{code}</Code><Message>no</Message></Error>"
        ),
    )
}

/// A running mock server and the request lines that it received.
pub(crate) struct MockS3 {
    pub config: StoreConfig,
    pub requests: Arc<Mutex<Vec<String>>>,
}

impl MockS3 {
    pub async fn start(respond: impl Fn(&str) -> (u16, String) + Send + Sync + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let config = at(listener.local_addr().unwrap().port());
        let requests = Arc::new(Mutex::new(Vec::new()));
        let respond: Arc<Responder> = Arc::new(Box::new(respond));
        let seen = Arc::clone(&requests);
        tokio::spawn(async move {
            while let Ok((connection, _)) = listener.accept().await {
                tokio::spawn(serve(connection, Arc::clone(&seen), Arc::clone(&respond)));
            }
        });
        Self { config, requests }
    }
}

async fn serve(connection: TcpStream, requests: Arc<Mutex<Vec<String>>>, respond: Arc<Responder>) {
    let mut connection = BufReader::new(connection);
    loop {
        let mut first = String::new();
        let mut length = 0;
        if connection.read_line(&mut first).await.unwrap_or(0) == 0 {
            return;
        }
        loop {
            let mut header = String::new();
            connection.read_line(&mut header).await.unwrap();
            match header.trim().to_ascii_lowercase().split_once(':') {
                Some(("content-length", n)) => length = n.trim().parse().unwrap(),
                Some(_) => {}
                None => break,
            }
        }
        connection.read_exact(&mut vec![0; length]).await.unwrap();
        let first = first.trim().to_owned();
        let (status, mut body) = respond(&first);
        // Opening a store lists one key.
        if body.is_empty() && first.contains("list-type=2") {
            body.push_str("<ListBucketResult></ListBucketResult>");
        }
        requests.lock().push(first);
        let head = format!(
            "HTTP/1.1 {status} Mock\r\netag: \"e\"\r\ncontent-type: application/xml\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        connection.write_all(format!("{head}{body}").as_bytes()).await.unwrap();
    }
}
