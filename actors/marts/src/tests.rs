//! Tests mart scheduling and builds.

mod build;
mod loading;
mod plan;
mod schedule;
