//! Records that the process ended because of its own fault, such as a stack overflow or a failed
//! allocation. Nothing else can distinguish that from a kill after the process is gone.
#![expect(unsafe_code, reason = "the standard library cannot install a signal handler")]

use std::fs::File;
use std::os::fd::{AsRawFd as _, RawFd};
use std::sync::OnceLock;

use libc::{c_int, c_void};

/// The first byte of the file after a fault.
pub(super) const FLAG: u8 = b'!';
const SIGNALS: [c_int; 5] =
    [libc::SIGABRT, libc::SIGBUS, libc::SIGFPE, libc::SIGILL, libc::SIGSEGV];

struct Installed {
    file: RawFd,
    /// The earlier actions, of which the standard library's reports a stack overflow.
    previous: [libc::sigaction; SIGNALS.len()],
}

static INSTALLED: OnceLock<Installed> = OnceLock::new();

/// Writes [`FLAG`] to the start of `file` when the process faults. Only the first call has an effect.
pub(super) fn flag_in(file: &'static File) {
    // SAFETY: all-zero bytes are a valid `sigaction`, and every pointer refers to a local one.
    unsafe {
        let previous = SIGNALS.map(|signal| {
            let mut action: libc::sigaction = std::mem::zeroed();
            libc::sigaction(signal, std::ptr::null(), &raw mut action);
            action
        });
        if INSTALLED.set(Installed { file: file.as_raw_fd(), previous }).is_err() {
            return;
        }
        let mut action: libc::sigaction = std::mem::zeroed();
        action.sa_sigaction = on_fault as *const () as usize;
        // After a stack overflow, only the thread's alternate stack is usable.
        action.sa_flags = libc::SA_SIGINFO | libc::SA_ONSTACK;
        for signal in SIGNALS {
            libc::sigaction(signal, &raw const action, std::ptr::null_mut());
        }
    }
}

extern "C" fn on_fault(signal: c_int, info: *mut libc::siginfo_t, _: *mut c_void) {
    let Some(installed) = INSTALLED.get() else { return };
    let previous = SIGNALS.iter().zip(&installed.previous).find(|(handled, _)| **handled == signal);
    // SAFETY: the calls are async-signal-safe, the file is never closed, and the kernel passes a
    // valid `info` because of `SA_SIGINFO`.
    unsafe {
        libc::pwrite(installed.file, [FLAG].as_ptr().cast(), 1, 0);
        match previous {
            // The faulting instruction runs again, and then reaches the earlier action.
            Some((_, action)) if (*info).si_code > 0 => {
                libc::sigaction(signal, action, std::ptr::null_mut());
            }
            _ => {
                libc::signal(signal, libc::SIG_DFL);
                libc::raise(signal);
            }
        }
    }
}
