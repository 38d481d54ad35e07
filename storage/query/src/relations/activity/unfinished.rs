//! The entries of running statements, which the next process records if this one is killed.
//!
//! Each has a slot in one sparse file. A slot holds one line, which is empty while it is free.

use std::fs::File;
use std::io::{self, Read as _};
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use lakewright_proto::TenantId;
use parking_lot::Mutex;

use super::entry::Entry;
use crate::execution::log;

const SLOT_BYTES: u64 = 64 << 10;

pub(super) struct Unfinished {
    file: File,
    slots: Mutex<Slots>,
}

#[derive(Default)]
struct Slots {
    free: Vec<u64>,
    count: u64,
}

impl Slots {
    fn take(&mut self) -> u64 {
        self.free.pop().unwrap_or_else(|| {
            self.count += 1;
            self.count - 1
        })
    }
}

impl Unfinished {
    /// Passes the entries of the previous process to `recover`, and frees their slots.
    pub(super) fn open(dir: &Path, mut recover: impl FnMut(TenantId, Entry)) -> io::Result<Self> {
        let path = dir.join("unfinished");
        let file =
            File::options().read(true).write(true).create(true).truncate(false).open(path)?;
        let mut slot = Vec::new();
        while (&file).take(SLOT_BYTES).read_to_end(&mut slot)? > 0 {
            let line = slot.split(|byte| *byte == b'\n').next().unwrap_or_default();
            if let Ok((tenant, entry)) = serde_json::from_slice::<(TenantId, Entry)>(line) {
                recover(tenant, entry);
            }
            slot.clear();
        }
        file.set_len(0)?;
        Ok(Self { file, slots: Mutex::default() })
    }

    /// Stores an entry in `slot`, which is assigned if necessary.
    pub(super) fn put(
        &self,
        slot: &mut Option<u64>,
        tenant: TenantId,
        entry: &Entry,
    ) -> io::Result<()> {
        let mut line = serde_json::to_vec(&(tenant, entry))?;
        line.push(b'\n');
        if line.len() as u64 > SLOT_BYTES {
            return Err(io::Error::other("the entry is too long"));
        }
        let slot = *slot.get_or_insert_with(|| self.slots.lock().take());
        self.file.write_all_at(&line, slot * SLOT_BYTES)
    }

    pub(super) fn free(&self, slot: u64) {
        if let Err(error) = self.file.write_all_at(b"\n", slot * SLOT_BYTES) {
            tracing::error!(target: log::ACTIVITY_UNFINISHED, %error, "cannot mark a statement of the access log as finished");
        }
        self.slots.lock().free.push(slot);
    }
}
