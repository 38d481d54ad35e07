//! A local file that lists the inputs being decoded, and so outlives a crash of the process.
//!
//! It has fixed-size lines of JSON: a header, then one slot per input. It is never synced, because
//! the page cache survives the process, and a power failure says nothing about an input.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::sync::OnceLock;

use lakewright_catalog::records::SourceInput;
use lakewright_proto::TenantId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::fault;

const FILE_NAME: &str = "decoding";
const LINE_BYTES: usize = 256;

static TRAIL: OnceLock<Trail> = OnceLock::new();

#[derive(Serialize, Deserialize)]
struct Header {
    process: Uuid,
    /// The kernel's count of out-of-memory kills when the process started.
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
        let trail = Self { file: File::create(data_dir.join(FILE_NAME))?, slots: Mutex::default() };
        trail.write(0, Some(header))?;
        Ok(trail)
    }

    /// Replaces a line. Its first byte is left for [`fault::FLAG`].
    fn write(&self, line: usize, value: Option<&impl Serialize>) -> io::Result<()> {
        let mut bytes = [b' '; LINE_BYTES];
        bytes[LINE_BYTES - 1] = b'\n';
        if let Some(value) = value {
            serde_json::to_writer(&mut bytes[1..LINE_BYTES - 1], value)?;
        }
        self.file.write_all_at(&bytes, (line * LINE_BYTES) as u64)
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

/// Returns the crash of the previous process, if it faulted or may have run out of memory. Any other
/// kill is not the fault of an input.
pub fn last_crash(data_dir: &Path) -> Option<Crash> {
    parse(&std::fs::read(data_dir.join(FILE_NAME)).ok()?, oom_kills())
}

fn parse(trail: &[u8], oom_kills: u64) -> Option<Crash> {
    let mut lines = trail.chunks_exact(LINE_BYTES).map(|line| &line[1..]);
    let header: Header = serde_json::from_slice(lines.next()?).ok()?;
    let inputs = lines.filter_map(|line| serde_json::from_slice(line).ok()).collect();
    let has_crashed = trail[0] == fault::FLAG || oom_kills > header.oom_kills;
    has_crashed.then_some(Crash { process: header.process, inputs })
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
        let (dir, tenant) = (tempfile::tempdir().unwrap(), TenantId::generate());
        let header = Header { process: Uuid::new_v4(), oom_kills: 3 };
        let trail = Box::leak(Box::new(Trail::create(dir.path(), &header).unwrap()));
        let longest =
            SourceInput::Records { shard: ShardId(u64::MAX), from: u64::MAX, until: u64::MAX };
        let (finished, _open) =
            (trail.mark(tenant, SourceInput::File(1)), trail.mark(tenant, longest));
        drop(finished);
        let crash = Some(Crash { process: header.process, inputs: vec![(tenant, longest)] });

        let mut bytes = std::fs::read(dir.path().join(FILE_NAME)).unwrap();
        assert_eq!(parse(&bytes, 3), None);
        assert_eq!(parse(&bytes, 0), None, "the machine restarted");
        assert_eq!(parse(&bytes, 4), crash);
        bytes[0] = fault::FLAG;
        assert_eq!(parse(&bytes, 3), crash);
        assert_eq!(parse(&bytes[..10], 4), None);
    }
}
