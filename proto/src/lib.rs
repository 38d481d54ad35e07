//! Types that every crate shares: validated ids, layers, source positions and error codes.

pub mod action;
pub mod duration;
pub mod error_code;
pub mod feature;
pub mod format;
pub mod grpc;
pub mod ids;
pub mod interval;
pub mod layer;
pub mod operation;
pub mod pages;
pub mod position;
pub mod quote;
pub mod reasons;
pub mod remedy;
pub mod sign_in;
pub mod source_kind;
pub mod sql_type;
pub mod time;
pub mod upload;

pub use action::Action;
pub use error_code::{Error, ErrorCode, invalid};
pub use feature::Feature;
pub use ids::{
    ClusterId, CommandId, CommitSeq, ConnectorId, FileId, NodeId, RecordAddress, RunId, ShardEpoch,
    ShardId, TableId, TenantId, TokenId, UserId,
};
pub use lakewright_macros::{async_impl, boxed};
pub use layer::Layer;
pub use operation::RecordOperation;
pub use position::SourcePosition;
pub use remedy::{Advice, Advise, Message, Remedy, Step};
pub use source_kind::SourceKind;

/// Expands to the product's version, as a literal that `concat!` accepts.
#[macro_export]
macro_rules! version {
    () => {
        "2.0.0"
    };
}
