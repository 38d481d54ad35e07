//! Generates `ToJson` for the API messages in `build/messages.rs`, from their definitions.
//!
//! `src/output/derived.rs` states the conventions. Generated code needs no descriptors at run time.

#[path = "build/messages.rs"]
mod messages;

use std::error::Error;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::{env, fs};

use messages::{ADJUSTED, HIDDEN, PLAIN, Rule};
use protox::Compiler;
use protox::prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

const DEFINITIONS: &str = "../../proto/v1";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={DEFINITIONS}/admin.proto");
    let pool = Compiler::new([DEFINITIONS])?.open_file("admin.proto")?.descriptor_pool();
    let mut code = String::new();
    let plain = PLAIN.split_whitespace().map(|name| (name, [].as_slice()));
    for (name, rules) in plain.chain(ADJUSTED.iter().copied()) {
        let message = pool.get_message_by_name(&format!("lakewright.admin.v1.{name}"));
        let body = body(&message.ok_or(format!("the API has no message {name}"))?, rules)?;
        writeln!(
            code,
            "impl ToJson for api::{name} {{ fn to_json(&self) -> Value {{ {body} }} }}"
        )?;
    }
    Ok(fs::write(PathBuf::from(env::var("OUT_DIR")?).join("derived.rs"), code)?)
}

/// Returns the expression that converts a message.
fn body(message: &MessageDescriptor, rules: &[Rule]) -> Result<String, String> {
    let mut named = rules.iter().flat_map(Rule::fields);
    if let Some(field) = named.find(|field| message.get_field_by_name(field).is_none()) {
        return Err(format!("{} has no field {field}", message.name()));
    }
    let mut entries = Vec::new();
    let mut merged = Vec::new();
    'fields: for field in message.fields() {
        let name = field.name();
        let mut key = name;
        let mut value = value(&field);
        let mut is_shown = !HIDDEN.contains(&name) && field.kind() != Kind::Bytes;
        for rule in rules.iter().filter(|rule| rule.fields().any(|named| named == name)) {
            match rule {
                Rule::Null(_) => value = format!("unless_default(&self.r#{name})"),
                Rule::Parse(_) => value = format!("embedded(&self.r#{name})"),
                Rule::Rename(_, new_name) => key = new_name,
                Rule::Show(_) => is_shown = true,
                Rule::Omit(_) => is_shown = false,
                Rule::Flatten(_) => {
                    merged.push(format!("self.r#{name}.unwrap_or_default().to_json()"));
                    continue 'fields;
                }
                Rule::Compute => {}
            }
        }
        if is_shown {
            entries.push(format!("({key:?}, {value})"));
        }
    }
    if rules.iter().any(|rule| matches!(rule, Rule::Compute)) {
        merged.push("computed::Computed::computed(self)".to_owned());
    }
    let object = format!("object(&mut [{}])", entries.join(", "));
    Ok(merged.iter().fold(object, |object, more| format!("merge({object}, {more})")))
}

/// Returns the expression that converts a field by the conventions.
fn value(field: &FieldDescriptor) -> String {
    let name = field.name();
    match field.kind() {
        Kind::Enum(values) => {
            // The values of `RunStatus` begin with `RUN_STATUS_`.
            let words = values.name().matches(char::is_uppercase).count();
            let prefix: String =
                values.default_value().name().split_inclusive('_').take(words).collect();
            let word = format!("Value::from(word(value.as_str_name(), {prefix:?}))");
            match (field.is_list(), field.supports_presence()) {
                (true, _) => format!("self.r#{name}().map(|value| {word}).collect()"),
                (_, true) => format!("compile_error!(\"{name} is an optional enum\")"),
                _ => format!("{{ let value = self.r#{name}(); {word} }}"),
            }
        }
        Kind::Message(_) if !field.is_map() => format!("self.r#{name}.to_json()"),
        _ => format!("json!(self.r#{name})"),
    }
}
