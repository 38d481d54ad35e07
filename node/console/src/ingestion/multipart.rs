//! Streams the files of a `multipart/form-data` body (RFC 7578).

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use axum::body::Body;
use bytes::Bytes;
use futures::{Stream, TryStreamExt as _, stream};
use tokio::io::{AsyncWrite, AsyncWriteExt as _};

use crate::web::{Error, Result};

/// The most that the parser may read without returning anything. It would keep any header whole.
const MAX_UNPARSED_BYTES: usize = 1 << 20;
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct Multipart {
    parser: multer::Multipart<'static>,
    current: Option<multer::Field<'static>>,
    unparsed_bytes: Arc<AtomicUsize>,
}

pub(super) fn write_error(e: &io::Error) -> Error {
    Error::of_library("cannot store the file in the lake", &e)
}

fn read_error(_: multer::Error) -> Error {
    Error::invalid("the upload was interrupted; choose the files again")
}

/// Returns the chunks of a body one per poll, because the parser buffers all that are ready.
fn chunks(body: Body, unparsed_bytes: Arc<AtomicUsize>) -> impl Stream<Item = io::Result<Bytes>> {
    stream::try_unfold((body.into_data_stream(), unparsed_bytes), |state| async move {
        let (mut body, unparsed_bytes) = state;
        tokio::task::yield_now().await;
        let next = tokio::time::timeout(IDLE_TIMEOUT, body.try_next()).await?;
        let Some(chunk) = next.map_err(io::Error::other)? else { return Ok(None) };
        if unparsed_bytes.fetch_add(chunk.len(), Ordering::Relaxed) > MAX_UNPARSED_BYTES {
            return Err(io::Error::from(io::ErrorKind::InvalidData));
        }
        Ok(Some((chunk, (body, unparsed_bytes))))
    })
}

impl Multipart {
    pub fn new(content_type: &str, body: Body) -> Result<Self> {
        let boundary = multer::parse_boundary(content_type)
            .map_err(|_| Error::invalid("send the files as multipart/form-data"))?;
        let unparsed_bytes = Arc::default();
        let parser = multer::Multipart::new(chunks(body, Arc::clone(&unparsed_bytes)), boundary);
        Ok(Self { parser, current: None, unparsed_bytes })
    }

    /// Copies the current file and returns its size.
    pub async fn copy(&mut self, to: &mut (impl AsyncWrite + Unpin)) -> Result<u64> {
        let Some(mut part) = self.current.take() else { return Ok(0) };
        let mut copied = 0;
        loop {
            self.unparsed_bytes.store(0, Ordering::Relaxed);
            let Some(chunk) = part.chunk().await.map_err(read_error)? else { break };
            copied += chunk.len() as u64;
            if let Err(e) = to.write_all(&chunk).await {
                self.current = Some(part);
                return Err(write_error(&e));
            }
        }
        to.flush().await.map_err(|e| write_error(&e))?;
        Ok(copied)
    }

    /// Skips to the next file, and returns its name.
    pub async fn next_file(&mut self) -> Result<Option<String>> {
        loop {
            self.copy(&mut tokio::io::sink()).await?;
            self.current = self.parser.next_field().await.map_err(read_error)?;
            let Some(part) = &self.current else { return Ok(None) };
            if let Some(name) = part.file_name().filter(|name| !name.is_empty()) {
                // Browsers write a quotation mark so.
                return Ok(Some(name.replace("%22", "\"")));
            }
        }
    }

    /// Reads the rest, because a browser shows no response to a request that it could not finish.
    pub async fn drain(&mut self) {
        while let Ok(Some(_)) = self.next_file().await {}
    }
}

#[cfg(test)]
mod tests {
    //! Tests with every chunk size and every truncation.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use futures::StreamExt as _;

    use super::*;

    const FORM: &str = "--xy\r\nContent-Disposition: form-data; name=\"other\"\r\n\r\n1\r\n\
        --xy\r\nContent-Disposition: form-data; name=\"f\"; filename=\"a.csv\"\r\n\r\n\
        id\r\n--x\r\n\r\n\
        --xy\r\nContent-Disposition: form-data; name=\"f\"; filename=\"b%22\"\r\n\r\n\r\n--xy--";

    async fn read(form: &'static str, chunk: usize) -> Result<Vec<String>> {
        let chunks = form.as_bytes().chunks(chunk).map(Ok::<_, std::io::Error>);
        let body = Body::from_stream(futures::stream::iter(chunks));
        let mut parts = Multipart::new("multipart/form-data; boundary=xy", body)?;
        let mut files = Vec::new();
        while let Some(name) = parts.next_file().await? {
            let mut content: Vec<u8> = Vec::new();
            parts.copy(&mut content).await?;
            files.extend([name, String::from_utf8(content).unwrap()]);
        }
        Ok(files)
    }

    #[tokio::test]
    async fn files_arrive_unchanged_or_not_at_all() {
        for n in 1..FORM.len() {
            assert_eq!(read(FORM, n).await.unwrap(), ["a.csv", "id\r\n--x\r\n", "b\"", ""]);
            assert!(read(&FORM[..n], 7).await.is_err(), "truncated to {n} bytes");
        }
    }

    #[tokio::test]
    async fn an_endless_header_is_refused() {
        let start = futures::stream::iter([Bytes::from("--xy\r\nContent-Disposition: ")]);
        let filler = Bytes::from(vec![b'a'; 64 << 10]);
        let chunks = start.chain(futures::stream::repeat(filler)).map(Ok::<_, io::Error>);
        let body = Body::from_stream(chunks);
        let mut parts = Multipart::new("multipart/form-data; boundary=xy", body).unwrap();
        assert!(parts.next_file().await.is_err());
    }
}
