//! Keeps the tail of a program's standard error, with secrets redacted.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::io::{AsyncBufRead, AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, BufReader};

use super::rewrites::Rewrites;

/// The number of lines reported on failure, followed by their maximum length.
const LINES: usize = 8;
const LINE: usize = 500;
/// Maximum bytes read from one line.
const HEAD: u64 = 64 << 10;
/// Characters dropped before a truncation point, because a partial secret cannot be redacted.
const BEFORE_CUT: usize = 16 << 10;

/// The last lines.
pub type Log = Arc<Mutex<VecDeque<String>>>;

/// Returns the start of the next line, or `None` at the end. Progress bars print unbounded lines.
async fn next_line(from: &mut (impl AsyncBufRead + Unpin)) -> Option<Vec<u8>> {
    let mut head = Vec::new();
    from.take(HEAD).read_until(b'\n', &mut head).await.ok().filter(|read| *read > 0)?;
    let mut rest = Vec::new();
    let mut is_whole = head.ends_with(b"\n");
    while !is_whole {
        rest.clear();
        let read = from.take(HEAD).read_until(b'\n', &mut rest).await.ok()?;
        is_whole = read == 0 || rest.ends_with(b"\n");
    }
    Some(head)
}

/// Logs each line and retains the last few in `log`.
pub async fn follow(errors: impl AsyncRead + Unpin, rewrites: Arc<Rewrites>, log: Log) {
    let mut errors = BufReader::new(errors);
    while let Some(line) = next_line(&mut errors).await {
        let withheld = if line.len() as u64 == HEAD { BEFORE_CUT } else { 0 };
        let line = String::from_utf8_lossy(&line);
        let hidden = rewrites.redact(&line);
        let reported = LINE.min(hidden.trim().chars().count().saturating_sub(withheld));
        let line: String = hidden.trim().chars().take(reported).collect();
        if line.is_empty() {
            continue;
        }
        // Even a warning can quote a record, so the default filter must not log it.
        tracing::debug!(line, "tap stderr");
        let mut log = log.lock();
        log.push_back(line);
        if log.len() > LINES {
            log.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests that long lines use bounded memory.

    use super::*;

    #[tokio::test]
    async fn long_lines_are_truncated() {
        let text = format!("{}\nnext\nlast", "#".repeat(1 << 20));
        let mut from = text.as_bytes();
        let mut lengths = Vec::new();
        while let Some(line) = next_line(&mut from).await {
            lengths.push(line.len() as u64);
        }
        assert_eq!(lengths, [HEAD, 5, 4]);
    }
}
