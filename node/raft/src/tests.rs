//! Raft integration tests: catch-up, crashes and system call traces.

mod catch_up;
mod crash;
mod trace;
