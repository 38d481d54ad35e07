//! The gRPC messages, clients and servers generated from `proto/v1`.

pub mod advice;
mod pages;
pub mod rpc;

/// The admin API, `lakewright.admin.v1`, and its descriptors for server reflection.
#[expect(
    missing_docs,
    clippy::allow_attributes,
    reason = "generated from v1/admin.proto, where each field is documented"
)]
pub mod admin {
    tonic::include_proto!("lakewright.admin.v1");
    include!(concat!(env!("OUT_DIR"), "/requests.rs"));

    /// The encoded file descriptor set, for server reflection.
    pub const FILE_DESCRIPTOR_SET: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/admin.bin"));
}

/// The internal node-to-node API, `lakewright.cluster.v1`.
#[expect(
    missing_docs,
    clippy::allow_attributes,
    reason = "generated from v1/cluster.proto, where each field is documented"
)]
pub mod cluster {
    tonic::include_proto!("lakewright.cluster.v1");
}

/// The request of an admin call.
pub trait CallRequest: prost::Message {
    /// Returns the field `request_id`, if the message has it.
    fn request_id_mut(&mut self) -> Option<&mut String>;

    /// Returns whether the message can ask for a preview, and does not.
    fn confirms_change(&self) -> bool {
        false
    }

    /// Removes and returns `request_id`. It is empty if the message has no such field.
    fn take_request_id(&mut self) -> String {
        self.request_id_mut().map(std::mem::take).unwrap_or_default()
    }
}

/// The metadata that identifies one action of a user, from which its calls derive their request IDs.
pub const ACTION_METADATA: &str = "lakewright-action";

/// Converts microseconds since the Unix epoch to a timestamp.
pub fn time(us: i64) -> prost_types::Timestamp {
    prost_types::Timestamp {
        seconds: us.div_euclid(1_000_000),
        nanos: (us.rem_euclid(1_000_000) * 1_000) as i32,
    }
}
