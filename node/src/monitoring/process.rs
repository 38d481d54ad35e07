//! Metrics of the node's process, disk and settings.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use cpu_time::ProcessTime;
use lakewright_server::config::Config;
use lakewright_server::platform::{memory, metric_names as names};
use lakewright_storage::clock::now_us;

use super::samples::{Samples, seconds};

pub(super) struct Process {
    started_at: i64,
    data_dir: PathBuf,
    max_queries: u32,
    backup_every: Duration,
}

impl Process {
    pub fn new(config: &Config) -> Self {
        Self {
            started_at: now_us(),
            data_dir: config.node.data_dir.clone(),
            max_queries: config.flight.max_queries,
            backup_every: config.catalog.backup_every,
        }
    }

    /// Reads the current values. Those that the operating system does not provide are left out.
    pub fn samples(&self) -> Samples {
        let if_measured = |bytes: u64| (bytes > 0).then_some(bytes as f64);
        let cpu = ProcessTime::try_now().ok().map(|time| time.as_duration().as_secs_f64());
        let disk = rustix::fs::statvfs(self.data_dir.as_path()).ok();
        let mut out = Samples::default();
        out.add(names::BUILD_INFO, &[("version", lakewright_proto::version!())], 1.0);
        for (name, value) in [
            (names::PROCESS_START, Some(seconds(self.started_at))),
            (names::PROCESS_CPU, cpu),
            (names::PROCESS_MEMORY, if_measured(memory::resident_bytes())),
            (names::MEMORY_LIMIT, if_measured(memory::limit_bytes())),
            (names::PROCESS_FILES, fs::read_dir("/proc/self/fd").ok().map(|d| d.count() as f64)),
            (names::PROCESS_MAX_FILES, max_open_files()),
            (names::DISK_FREE, disk.as_ref().map(|d| d.f_bavail as f64 * d.f_frsize as f64)),
            (names::DISK_SIZE, disk.as_ref().map(|d| d.f_blocks as f64 * d.f_frsize as f64)),
            (names::QUERIES_LIMIT, Some(f64::from(self.max_queries))),
            (names::CATALOG_BACKUP_INTERVAL, Some(self.backup_every.as_secs_f64())),
        ] {
            out.add(name, &[], value);
        }
        out
    }
}

fn max_open_files() -> Option<f64> {
    let limits = fs::read_to_string("/proc/self/limits").ok()?;
    let values = limits.lines().find_map(|line| line.strip_prefix("Max open files"))?;
    values.split_whitespace().next()?.parse().ok()
}
