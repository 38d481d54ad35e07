//! Prioritized thread pools. Short requests run ahead of long work, and a busy tenant cannot starve
//! others. The OS scheduler gives threads with a higher nice value less CPU under contention.

use std::num::NonZeroUsize;

use lakewright_actors::runtime::workers::Lanes;
use lakewright_proto::Error;
use tokio::runtime::{Builder, Handle, Runtime};

use crate::platform::startup_error;

/// Threads per pool for encoding, validation and disk I/O.
const BLOCKING_THREADS: usize = 64;
/// Thread stack size. Query planning recurses through nested operators; unused stack takes no
/// memory.
pub const STACK: usize = 16 << 20;
/// Nice value for ingestion, merges and maintenance.
const WORK: i32 = 5;
/// Nice value for large queries and marts.
const LONG: i32 = 15;
/// Replaces [`WORK`] for tenants over their CPU share. It is no higher because they hold shared
/// locks.
const THROTTLED: i32 = 15;
/// Time slice of the two lowest-priority pools. Since Linux 6.12, waking threads with shorter
/// slices preempt them; otherwise each step of a small query waits for a slice to end.
#[cfg(target_os = "linux")]
const LONG_SLICE_NS: u64 = 20_000_000;

/// All pools except the one that handles requests.
pub struct Pools {
    work: Runtime,
    behind: Runtime,
    queries: Runtime,
    long: Runtime,
}

/// Handles to the pools.
#[derive(Clone, Debug)]
pub struct Threads {
    /// Background work.
    pub work: Lanes,
    /// Queries.
    pub queries: Handle,
    /// Large queries.
    pub long: Handle,
}

impl Pools {
    /// Starts the pools. Each has several threads per core, since CPU-bound work can occupy one per
    /// core without yielding.
    ///
    /// # Errors
    /// Fails if threads cannot be created.
    pub fn new() -> Result<Self, Error> {
        let cores = std::thread::available_parallelism().map_or(2, NonZeroUsize::get);
        let pool = |name: &str, behind: i32| {
            let mut pool = Builder::new_multi_thread();
            pool.thread_name(name)
                .worker_threads((4 * cores).max(8))
                .max_blocking_threads(BLOCKING_THREADS)
                .thread_stack_size(STACK);
            pool.on_thread_start(move || lower_priority(behind)).enable_all();
            pool.build().map_err(|e| startup_error("starting threads", e))
        };
        Ok(Self {
            work: pool("work", WORK)?,
            behind: pool("busy work", THROTTLED)?,
            queries: pool("query", 0)?,
            long: pool("long query", LONG)?,
        })
    }

    /// Returns handles to the pools.
    pub fn threads(&self) -> Threads {
        let handle = |pool: &Runtime| pool.handle().clone();
        Threads {
            work: Lanes { work: handle(&self.work), behind: handle(&self.behind) },
            queries: handle(&self.queries),
            long: handle(&self.long),
        }
    }

    /// Shuts down the pools without waiting for running work.
    pub fn end(self) {
        let pools = [self.work, self.behind, self.queries, self.long];
        pools.into_iter().for_each(Runtime::shutdown_background);
    }
}

/// Creates the runtime for request handling and for CLI commands that act as a node.
pub fn serving() -> Result<Runtime, Error> {
    let mut pool = Builder::new_multi_thread();
    pool.enable_all().max_blocking_threads(BLOCKING_THREADS).thread_stack_size(STACK);
    pool.build().map_err(|e| startup_error("starting the runtime", e))
}

/// Sets the current thread's nice value.
fn lower_priority(by: i32) {
    #[cfg(target_os = "linux")]
    if by > 0 {
        let attributes = libc::sched_attr {
            size: size_of::<libc::sched_attr>() as u32,
            sched_policy: 0,
            sched_flags: libc::SCHED_FLAG_KEEP_POLICY as u64,
            sched_nice: by,
            sched_priority: 0,
            sched_runtime: if by >= THROTTLED { LONG_SLICE_NS } else { 0 },
            sched_deadline: 0,
            sched_period: 0,
        };
        // On Linux, `setpriority` applies to the calling thread. It is the fallback for sandboxes
        // that block `sched_setattr`. If both fail, all threads have equal priority.
        #[expect(unsafe_code, reason = "the standard library has neither call; both only read")]
        unsafe {
            if libc::syscall(libc::SYS_sched_setattr, 0, &raw const attributes, 0) != 0 {
                libc::setpriority(libc::PRIO_PROCESS, 0, by);
            }
        }
    }
}
