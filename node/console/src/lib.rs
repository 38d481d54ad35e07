//! The server-rendered web console.
//!
//! It is an ordinary client of the admin API and Flight SQL, so those services authorize and audit
//! everything that it does.

mod analysis;
mod ingestion;
mod management;
mod server;
mod web;

// Templates name it as `crate::Action`.
use lakewright_proto::Action;

pub use analysis::{
    as_text, bind_question, compare_question, currencies_without_rates, only_statement, to_csv,
};
pub use server::serve;
pub use web::backend::{Backend, Connect, Connections, Grpc, ServeAssistant, Transport};
