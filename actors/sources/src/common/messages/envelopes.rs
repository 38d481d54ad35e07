//! Extracts records from the envelopes of SNS and CloudWatch Logs. Values are copied verbatim.

use std::collections::BTreeMap;

use memchr::memmem;
use serde_json::Value;
use serde_json::value::RawValue;

use super::split;

/// The members of a JSON object.
pub type Members<'a> = BTreeMap<String, &'a RawValue>;

/// Parses a record, or returns `None` if it is not an object.
pub fn members(record: &[u8]) -> Option<Members<'_>> {
    serde_json::from_slice(record).ok()
}

fn text(members: &Members<'_>, name: &str) -> Option<String> {
    serde_json::from_str(members.get(name)?.get()).ok()
}

/// Appends a member to the text of an object, which must end with its closing brace.
pub fn append(object: &mut Vec<u8>, name: &str, value: &[u8]) {
    object.pop();
    if !object.trim_ascii_end().ends_with(b"{") {
        object.push(b',');
    }
    object.extend_from_slice(format!("{}:", Value::from(name)).as_bytes());
    object.extend_from_slice(value);
    object.push(b'}');
}

/// Records that share the members of an envelope.
pub struct Envelope<'a> {
    shared: Members<'a>,
    /// The JSON text of the records.
    content: String,
    /// Whether the envelope's value is kept when a record has a member of the same name.
    has_priority: bool,
}

impl<'a> Envelope<'a> {
    /// Recognizes an SNS notification of JSON objects. The envelope has priority, so that its
    /// paths have the same meaning whatever the message contains.
    pub fn sns(record: &'a [u8]) -> Option<Self> {
        memmem::find(record, b"\"TopicArn\"")?;
        let shared = members(record)?;
        let content = text(&shared, "Message")?;
        let records = split::values(content.as_bytes())?;
        let is_envelope = text(&shared, "Type")? == "Notification"
            && shared.contains_key("TopicArn")
            && !records.is_empty()
            && records.iter().all(|record| record.starts_with(b"{"));
        is_envelope.then_some(Self { shared, content, has_priority: true })
    }

    /// Recognizes a delivery of a CloudWatch Logs subscription.
    pub fn logs(record: &'a [u8]) -> Option<Self> {
        let mut shared = members(record)?;
        let events = shared.remove("logEvents")?.get();
        let content = match text(&shared, "messageType")?.as_str() {
            "DATA_MESSAGE" => events.to_owned(),
            // This only checks that the destination is reachable.
            "CONTROL_MESSAGE" => String::new(),
            _ => return None,
        };
        Some(Self { shared, content, has_priority: false })
    }

    /// Returns the enclosed records.
    pub fn records(&self) -> Vec<&[u8]> {
        split::values(self.content.as_bytes()).unwrap_or_default()
    }

    /// Returns the approximate number of bytes that [`Self::merge`] adds to a record.
    pub fn overhead(&self) -> usize {
        self.shared.iter().map(|(name, value)| name.len() + value.get().len() + 4).sum()
    }

    /// Stops copying the text of an SNS message into each of its records.
    pub fn omit_message(&mut self) {
        self.shared.remove("Message");
    }

    /// Returns a record with the envelope's members, and whether they hide any of its own.
    pub fn merge(&self, record: &[u8]) -> (Vec<u8>, bool) {
        let Some(record_members) = members(record) else { return (record.to_vec(), false) };
        let hides =
            self.has_priority && record_members.keys().any(|name| self.shared.contains_key(name));
        let mut merged = record.to_vec();
        let mut copied = self.shared.clone();
        if hides {
            merged = b"{}".to_vec();
            copied = record_members.into_iter().chain(copied).collect();
        } else {
            copied.retain(|name, _| !record_members.contains_key(name));
        }
        for (name, value) in copied {
            append(&mut merged, &name, value.get().as_bytes());
        }
        (merged, hides)
    }
}
