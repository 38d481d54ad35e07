//! A reader of a large value and a range of keys, which runs beside commits and compactions.

use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

use lakewright_catalog::keyspace::{Packs, Tables};
use lakewright_catalog::{CatalogStore, Read as _};

use crate::Fallible;
use crate::stream::{pack_content, pack_hash};

/// A compaction takes many times as long.
const PAUSE: Duration = Duration::from_millis(20);

/// Reads until the sender of `stop` is dropped, and returns the number of reads.
pub fn run(store: &CatalogStore, stop: &Receiver<()>) -> Fallible<u64> {
    let expected = pack_content();
    let mut reads = 0;
    while stop.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
        let view = store.view();
        let pack = view.get::<Packs>(&pack_hash())?.ok_or("the pack is missing")?;
        if pack.files[0].content != expected || view.all::<Tables>()?.len() < 2 {
            return Err("a concurrent read returned a wrong result".into());
        }
        reads += 1;
    }
    Ok(reads)
}
