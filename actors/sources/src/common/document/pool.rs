//! Starts parser processes, reuses them, and explains why one ended.

use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::{CommandExt as _, ExitStatusExt as _};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::thread::JoinHandle;

use parking_lot::{Condvar, Mutex};
use rustix::process::{Pid, Signal, kill_process};

use super::DocumentError;
use super::child::{ARGUMENT, MEMORY_BYTES, PARSED, read_frame, time_limit, write_frames};

/// The running executable, even if an upgrade has replaced its file.
const PROGRAM: &str = "/proc/self/exe";
/// A parser that gets no CPU time is stopped after this multiple of its time limit.
const PATIENCE: u32 = 30;

static POOL: OnceLock<Pool> = OnceLock::new();

/// Parses all later documents in child processes. The executable must call [`serve`](super::serve)
/// when it is given [`ARGUMENT`].
pub fn isolate() {
    POOL.get_or_init(|| {
        let parsers = std::thread::available_parallelism().map_or(1, usize::from).clamp(2, 8);
        Pool { free: Mutex::new((0..parsers).map(|_| None).collect()), freed: Condvar::new() }
    });
}

pub(super) fn installed() -> Option<&'static Pool> {
    POOL.get()
}

pub(super) struct Pool {
    /// The unused places, each with its idle parser if it has one.
    free: Mutex<Vec<Option<Parser>>>,
    freed: Condvar,
}

impl Pool {
    /// Returns a document's title and text.
    pub fn parse(&self, name: &str, bytes: &[u8]) -> Result<(String, String), DocumentError> {
        let mut place = {
            let mut free = self.free.lock();
            self.freed.wait_while(&mut free, |free| free.is_empty());
            free.pop().flatten()
        };
        let parsed = parse_in(&mut place, name, bytes);
        self.free.lock().push(place);
        self.freed.notify_one();
        parsed
    }
}

fn parse_in(
    place: &mut Option<Parser>,
    name: &str,
    bytes: &[u8],
) -> Result<(String, String), DocumentError> {
    let mut kills = 0;
    loop {
        let is_reused = place.is_some();
        let parser = place.take().map_or_else(Parser::start, Ok);
        let parser = parser.map_err(DocumentError::Unavailable)?;
        let error = match parser.exchange(name, bytes) {
            Ok(parsed) => {
                *place = Some(parser);
                return parsed.map_err(DocumentError::Bad);
            }
            Err(e) => e,
        };
        let status = parser.end(&error).map_err(DocumentError::Unavailable)?;
        let why = match status.signal() {
            _ if error.kind() == io::ErrorKind::FileTooLarge => "its text is too long".to_owned(),
            Some(libc::SIGXCPU) => {
                format!(
                    "it exceeds the limit of {} s of CPU time",
                    time_limit(bytes.len()).as_secs()
                )
            }
            // The parser was idle for too long, or earlier documents used up its address space.
            _ if is_reused => continue,
            Some(libc::SIGABRT | libc::SIGSEGV | libc::SIGBUS | libc::SIGILL) => format!(
                "it is nested too deeply or exceeds the limit of {} GiB of memory",
                MEMORY_BYTES >> 30
            ),
            Some(libc::SIGKILL) if error.kind() != io::ErrorKind::WouldBlock => {
                kills += 1;
                if kills == 1 {
                    continue;
                }
                "the parser was killed twice, probably for lack of memory".to_owned()
            }
            _ => return Err(DocumentError::Unavailable(io::Error::other(status.to_string()))),
        };
        return Err(DocumentError::Bad(why));
    }
}

/// A child process.
struct Parser {
    socket: UnixStream,
    pid: Pid,
    /// Reaps the process, which exits by itself when it is idle.
    exit: JoinHandle<io::Result<ExitStatus>>,
}

impl Parser {
    fn start() -> io::Result<Self> {
        let (socket, of_child) = UnixStream::pair()?;
        // The environment can hold secrets, and a parser's output could quote a document.
        let mut child = Command::new(PROGRAM)
            .arg0("lakewright")
            .arg(ARGUMENT)
            .env_clear()
            .envs(std::env::var_os("LD_LIBRARY_PATH").map(|path| ("LD_LIBRARY_PATH", path)))
            .process_group(0)
            .stdin(OwnedFd::from(of_child))
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        let pid = Pid::from_child(&child);
        let exit = std::thread::Builder::new().name("parser".into()).spawn(move || child.wait())?;
        Ok(Self { socket, pid, exit })
    }

    /// Returns the title and text, or the parser's error message.
    fn exchange(&self, name: &str, bytes: &[u8]) -> io::Result<Result<(String, String), String>> {
        let timeout = Some(time_limit(bytes.len()) * PATIENCE);
        self.socket.set_read_timeout(timeout)?;
        self.socket.set_write_timeout(timeout)?;
        write_frames(&self.socket, &[name.as_bytes(), bytes])?;
        let read_text = || String::from_utf8(read_frame(&self.socket)?).map_err(io::Error::other);
        let status = read_frame(&self.socket)?;
        let title = read_text()?;
        let text = read_text()?;
        Ok(if status == PARSED { Ok((title, text)) } else { Err(text) })
    }

    /// Waits for the end of a parser whose exchange failed with `error`.
    fn end(self, error: &io::Error) -> io::Result<ExitStatus> {
        // After any other error, the process has ended or ends when its socket closes.
        if error.kind() == io::ErrorKind::WouldBlock && !self.exit.is_finished() {
            kill_process(self.pid, Signal::KILL)?;
        }
        drop(self.socket);
        self.exit.join().map_err(|_| io::Error::other("the parser's exit status was lost"))?
    }
}
