//! Compiles the protobuf definitions with protox, so `protoc` is not required.

use std::env;
use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;

use prost::Message as _;

/// The number of that type in `descriptor.proto`.
const TYPE_BOOL: i32 = 8;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed=../v1");
    let admin = protox::compile(["../v1/admin.proto"], ["../v1"])?;
    let out = PathBuf::from(env::var("OUT_DIR")?);
    fs::write(out.join("admin.bin"), admin.encode_to_vec())?;
    // Implement `CallRequest` for the request of every call.
    let mut implementations = String::new();
    for file in &admin.file {
        let methods = Vec::from_iter(file.service.iter().flat_map(|service| &service.method));
        for message in &file.message_type {
            let name = message.name();
            let suffix = format!(".{}", message.name());
            if !methods.iter().any(|method| method.input_type().ends_with(&suffix)) {
                continue;
            }
            let id = match message.field.iter().any(|field| field.name() == "request_id") {
                true => "Some(&mut self.request_id)",
                false => "None",
            };
            let mut body =
                format!("fn request_id_mut(&mut self) -> Option<&mut String> {{ {id} }}");
            let flags = message.field.iter().filter(|field| field.r#type() as i32 == TYPE_BOOL);
            let mut names = flags.map(|field| field.name());
            if let Some(flag) = names.find(|name| ["dry_run", "plan"].contains(name)) {
                write!(body, "fn confirms_change(&self) -> bool {{ !self.{flag} }}")?;
            }
            writeln!(implementations, "impl crate::CallRequest for {name} {{ {body} }}")?;
        }
    }
    fs::write(out.join("requests.rs"), implementations)?;
    // Ordered maps give equal requests equal bytes, by which a retry is recognized.
    tonic_prost_build::configure().btree_map(".").compile_fds(admin)?;
    // Use `Bytes` fields so that forwarded payloads are not copied.
    let cluster = protox::compile(["../v1/cluster.proto"], ["../v1"])?;
    tonic_prost_build::configure().bytes(".").compile_fds(cluster)?;
    Ok(())
}
