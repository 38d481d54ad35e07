//! The pipe from a program. Taps flush each line, and waking a reader for each takes them as long
//! as making it: so the pipe is a large one, and is left to fill.

use std::os::fd::AsRawFd as _;
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream};
use tokio::process::ChildStdout;

/// What a pipe holds by itself, and what is asked for.
const USUAL: usize = 64 << 10;
const WIDE: usize = 512 << 10;
/// A pipe that had little is left alone for as long as so many bytes a millisecond take to fill it.
const FASTEST: usize = 128 << 10;

/// Passes a program's output on, to its end.
pub async fn read_ahead(mut output: ChildStdout, mut ahead: DuplexStream) -> std::io::Result<()> {
    let size = widen(&output);
    let filling = Duration::from_micros((size * 1_000 / FASTEST) as u64);
    let mut buffer = vec![0; size];
    loop {
        let read = output.read(&mut buffer).await?;
        if read == 0 {
            return Ok(());
        }
        ahead.write_all(&buffer[..read]).await?;
        if read < size / 2 {
            tokio::time::sleep(filling).await;
        }
    }
}

/// Answers what the pipe holds. Linux refuses once a user's pipes are too large together.
fn widen(pipe: &ChildStdout) -> usize {
    #[expect(unsafe_code, reason = "the standard library lacks the call; it takes numbers alone")]
    let size = unsafe {
        libc::fcntl(pipe.as_raw_fd(), libc::F_SETPIPE_SZ, WIDE as libc::c_int);
        libc::fcntl(pipe.as_raw_fd(), libc::F_GETPIPE_SZ)
    };
    usize::try_from(size).unwrap_or(USUAL)
}
