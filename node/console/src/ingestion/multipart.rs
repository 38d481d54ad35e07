//! Streams the files of a `multipart/form-data` body (RFC 7578).

use std::time::Duration;

use axum::body::{Body, BodyDataStream};
use bytes::{Buf as _, BytesMut};
use futures::StreamExt as _;
use tokio::io::{AsyncWrite, AsyncWriteExt as _};

use crate::web::{Error, Result};

const MAX_HEADER_BYTES: u64 = 8 << 10;
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct Multipart {
    body: BodyDataStream,
    buffer: BytesMut,
    delimiter: String,
    is_started: bool,
}

pub(super) fn write_error(e: &std::io::Error) -> Error {
    Error::internal(format!("cannot store the file in the lake: {e}"))
}

impl Multipart {
    pub fn new(content_type: &str, body: Body) -> Result<Self> {
        let boundary = content_type.split(';').find_map(|p| p.trim().strip_prefix("boundary="));
        let boundary =
            boundary.ok_or_else(|| Error::invalid("send the files as multipart/form-data"))?;
        Ok(Self {
            body: body.into_data_stream(),
            // Only the first delimiter has no preceding line break.
            buffer: BytesMut::from("\r\n"),
            delimiter: format!("\r\n--{}", boundary.trim_matches('"')),
            is_started: false,
        })
    }

    async fn fill(&mut self) -> Result<()> {
        let Ok(Some(Ok(chunk))) = tokio::time::timeout(IDLE_TIMEOUT, self.body.next()).await else {
            return Err(Error::invalid("the upload was interrupted; choose the files again"));
        };
        self.buffer.extend_from_slice(&chunk);
        Ok(())
    }

    /// Copies the bytes before `end`, skips `end` and returns their number.
    async fn copy_until(
        &mut self,
        end: &[u8],
        limit: u64,
        to: &mut (impl AsyncWrite + Unpin),
    ) -> Result<u64> {
        let mut copied = 0;
        loop {
            let found = self.buffer.windows(end.len()).position(|w| w[0] == end[0] && w == end);
            // The tail may be the beginning of `end`.
            let ready = found.unwrap_or(self.buffer.len().saturating_sub(end.len()));
            copied += ready as u64;
            if copied > limit {
                return Err(Error::invalid("the headers of an uploaded file are too long"));
            }
            to.write_all(&self.buffer.split_to(ready)).await.map_err(|e| write_error(&e))?;
            if found.is_some() {
                self.buffer.advance(end.len());
                to.flush().await.map_err(|e| write_error(&e))?;
                return Ok(copied);
            }
            self.fill().await?;
        }
    }

    /// Copies the current file and returns its size.
    pub async fn copy(&mut self, to: &mut (impl AsyncWrite + Unpin)) -> Result<u64> {
        let delimiter = self.delimiter.clone();
        self.copy_until(delimiter.as_bytes(), u64::MAX, to).await
    }

    /// Returns the name of the next file, which the caller must then copy.
    pub async fn next_file(&mut self) -> Result<Option<String>> {
        if !std::mem::replace(&mut self.is_started, true) {
            self.copy(&mut tokio::io::sink()).await?;
        }
        loop {
            while self.buffer.len() < 2 {
                self.fill().await?;
            }
            if self.buffer.starts_with(b"--") {
                return Ok(None);
            }
            let mut headers: Vec<u8> = Vec::new();
            self.copy_until(b"\r\n\r\n", MAX_HEADER_BYTES, &mut headers).await?;
            if let Some(name) = file_name(&String::from_utf8_lossy(&headers)) {
                return Ok(Some(name));
            }
            self.copy(&mut tokio::io::sink()).await?;
        }
    }

    /// Reads the rest, because a browser shows no response to a request that it could not finish.
    pub async fn drain(&mut self) {
        while self.fill().await.is_ok() {
            self.buffer.clear();
        }
    }
}

fn file_name(headers: &str) -> Option<String> {
    let (name, _) = headers.split_once("filename=\"")?.1.split_once('"')?;
    (!name.is_empty()).then(|| name.replace("%22", "\""))
}

#[cfg(test)]
mod tests {
    //! Tests with every chunk size and every truncation.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    const FORM: &str = "--xy\r\nContent-Disposition: form-data; name=\"other\"\r\n\r\n1\r\n\
        --xy\r\nContent-Disposition: form-data; name=\"f\"; filename=\"a.csv\"\r\n\r\n\
        id\r\n--x\r\n\r\n\
        --xy\r\nContent-Disposition: form-data; name=\"f\"; filename=\"b%22\"\r\n\r\n\r\n--xy--";

    async fn read(form: &'static str, chunk: usize) -> Result<Vec<String>> {
        let chunks = form.as_bytes().chunks(chunk).map(Ok::<_, std::io::Error>);
        let body = Body::from_stream(futures::stream::iter(chunks));
        let mut parts = Multipart::new("multipart/form-data; boundary=xy", body)?;
        let mut found = Vec::new();
        while let Some(name) = parts.next_file().await? {
            let mut content: Vec<u8> = Vec::new();
            parts.copy(&mut content).await?;
            found.extend([name, String::from_utf8(content).unwrap()]);
        }
        Ok(found)
    }

    #[tokio::test]
    async fn files_arrive_unchanged_or_not_at_all() {
        for n in 1..FORM.len() {
            assert_eq!(read(FORM, n).await.unwrap(), ["a.csv", "id\r\n--x\r\n", "b\"", ""]);
            assert!(read(&FORM[..n], 7).await.is_err(), "truncated to {n} bytes");
        }
    }
}
