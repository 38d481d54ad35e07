//! A local file that lists the inputs being decoded, and so outlives a crash of the process.
//!
//! It has a byte for [`fault::FLAG`], then fixed-size lines of JSON: a header, and one slot per input.
//! It is never synced, because the page cache survives the process, and a power failure says nothing
//! about an input.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use lakewright_catalog::records::SourceInput;
use lakewright_proto::TenantId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::fault;

const FILE_NAME: &str = "decoding";
const LINE_BYTES: usize = 256;
/// The age at which the header is written again, so that an earlier kill of another process does
/// not count.
const HEADER_AGE: Duration = Duration::from_secs(1);

static TRAIL: OnceLock<Trail> = OnceLock::new();

#[derive(Serialize, Deserialize)]
struct Header {
    process: Uuid,
    /// The kernel's count of out-of-memory kills shortly before the newest input.
    oom_kills: u64,
}

/// A crash of this node's previous process.
#[derive(Debug, PartialEq, Eq)]
pub struct Crash {
    /// Identifies the process, so that a repeated report counts once.
    pub process: Uuid,
    /// What it was decoding.
    pub inputs: Vec<(TenantId, SourceInput)>,
}

struct Trail {
    file: File,
    process: Uuid,
    header_written: Mutex<Instant>,
    /// Whether each slot is in use.
    slots: Mutex<Vec<bool>>,
}

/// An input's slot in the trail, which is cleared on drop.
pub(super) struct Mark {
    trail: &'static Trail,
    slot: usize,
}

impl Trail {
    fn create(data_dir: &Path, header: &Header) -> io::Result<Self> {
        let trail = Self {
            file: File::create(data_dir.join(FILE_NAME))?,
            process: header.process,
            header_written: Mutex::new(Instant::now()),
            slots: Mutex::default(),
        };
        trail.write(0, Some(header))?;
        Ok(trail)
    }

    /// Replaces a line.
    fn write(&self, line: usize, value: Option<&impl Serialize>) -> io::Result<()> {
        let mut bytes = [b' '; LINE_BYTES];
        bytes[LINE_BYTES - 1] = b'\n';
        if let Some(value) = value {
            serde_json::to_writer(&mut bytes[..LINE_BYTES - 1], value)?;
        }
        self.file.write_all_at(&bytes, (1 + line * LINE_BYTES) as u64)
    }

    fn mark(&'static self, tenant: TenantId, input: SourceInput) -> Mark {
        let slot = {
            let mut slots = self.slots.lock();
            let free = slots.iter().position(|is_used| !is_used).unwrap_or(slots.len());
            if free == slots.len() {
                slots.push(true);
            }
            slots[free] = true;
            free
        };
        // A full disk must not stop reading. It only leaves a crash unexplained.
        let _ = self.write(1 + slot, Some(&(tenant, input)));
        if let Some(mut at) = self.header_written.try_lock().filter(|at| at.elapsed() > HEADER_AGE)
        {
            *at = Instant::now();
            let _ = self.write(0, Some(&Header { process: self.process, oom_kills: oom_kills() }));
        }
        Mark { trail: self, slot }
    }
}

impl Drop for Mark {
    fn drop(&mut self) {
        let _ = self.trail.write(1 + self.slot, None::<&()>);
        self.trail.slots.lock()[self.slot] = false;
    }
}

/// Notes an input. Returns `None` in a process that is not a node.
pub(super) fn mark(tenant: TenantId, input: SourceInput) -> Option<Mark> {
    TRAIL.get().map(|trail| trail.mark(tenant, input))
}

/// Starts this process's trail, which replaces that of the previous one.
///
/// # Errors
/// Returns the error of creating the file.
pub fn start(data_dir: &Path) -> io::Result<()> {
    let header = Header { process: Uuid::new_v4(), oom_kills: oom_kills() };
    let trail = Trail::create(data_dir, &header)?;
    fault::flag_in(&TRAIL.get_or_init(|| trail).file);
    Ok(())
}

/// Returns the crash of the previous process, if it faulted or may have run out of memory while it
/// was decoding. Any other kill is not the fault of an input.
pub fn last_crash(data_dir: &Path) -> Option<Crash> {
    parse(&std::fs::read(data_dir.join(FILE_NAME)).ok()?, oom_kills())
}

fn parse(trail: &[u8], oom_kills: u64) -> Option<Crash> {
    let (flag, lines) = trail.split_first()?;
    let mut lines = lines.as_chunks::<LINE_BYTES>().0.iter();
    let header: Header = serde_json::from_slice(lines.next()?).ok()?;
    let inputs: Vec<_> = lines.filter_map(|line| serde_json::from_slice(line).ok()).collect();
    let has_crashed = *flag == fault::FLAG || oom_kills > header.oom_kills;
    (has_crashed && !inputs.is_empty()).then_some(Crash { process: header.process, inputs })
}

/// Returns the machine's out-of-memory kills since it booted, including those within cgroups.
fn oom_kills() -> u64 {
    let counters = std::fs::read_to_string("/proc/vmstat").unwrap_or_default();
    counters.lines().find_map(|line| line.strip_prefix("oom_kill ")?.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    //! Tests which ends of a process implicate which inputs.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::ShardId;

    use super::*;

    #[test]
    fn only_a_fault_or_lack_of_memory_implicates_the_open_inputs() {
        let dir = tempfile::tempdir().unwrap();
        let tenant = TenantId::generate();
        let kills = oom_kills();
        let header = Header { process: Uuid::new_v4(), oom_kills: kills };
        let trail = Box::leak(Box::new(Trail::create(dir.path(), &header).unwrap()));
        let longest =
            SourceInput::Records { shard: ShardId(u64::MAX), from: u64::MAX, until: u64::MAX };
        let finished = trail.mark(tenant, SourceInput::File(1));
        let _open = trail.mark(tenant, longest);
        drop(finished);
        let crash = Some(Crash { process: header.process, inputs: vec![(tenant, longest)] });

        let mut bytes = std::fs::read(dir.path().join(FILE_NAME)).unwrap();
        assert_eq!(parse(&bytes, kills), None);
        assert_eq!(parse(&bytes, u64::MAX), crash);
        bytes[0] = fault::FLAG;
        assert_eq!(parse(&bytes, kills), crash);
        assert_eq!(parse(&bytes[..10], u64::MAX), None);
    }
}
