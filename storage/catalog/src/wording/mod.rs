//! Converts the messages that `apply` stores to the text that users see.
//!
//! Stored messages are part of the replicated state, so every release must produce the same bytes.
//! To reword one, add it to [`templates`]. The audit log always shows the stored text.

mod templates;

use lakewright_proto::Error;

use super::records::Alert;

/// Returns a rejected command's error as it is shown to the caller.
pub(super) fn display_rejection(error: Error) -> Error {
    Error::new(error.code, reword(templates::REJECTIONS, &error.message))
}

impl Alert {
    /// Returns the message as it is shown to users and sent to webhooks.
    pub fn display_message(&self) -> String {
        reword(templates::ALERTS, &self.message)
    }
}

fn reword(templates: &[(&str, &str)], message: &str) -> String {
    templates
        .iter()
        .find_map(|(stored, displayed)| Some(fill(displayed, &arguments(stored, message)?)))
        .unwrap_or_else(|| message.to_owned())
}

/// Returns the arguments of `message` if the whole message matches `template`.
fn arguments<'a>(template: &str, message: &'a str) -> Option<Vec<&'a str>> {
    let parts: Vec<&str> = template.split("{}").collect();
    let [prefix, literals @ .., suffix] = parts.as_slice() else {
        return (message == template).then(Vec::new);
    };
    let mut rest = message.strip_prefix(prefix)?.strip_suffix(suffix)?;
    let mut arguments = Vec::new();
    for literal in literals {
        let (argument, after) = rest.split_once(literal)?;
        arguments.push(argument);
        rest = after;
    }
    arguments.push(rest);
    Some(arguments)
}

fn fill(template: &str, arguments: &[&str]) -> String {
    let arguments = arguments.iter().copied().chain([""]);
    template.split("{}").zip(arguments).flat_map(<[&str; 2]>::from).collect()
}

#[cfg(test)]
mod tests {
    use super::templates::{ALERTS, REJECTIONS};
    use super::{fill, reword};

    #[test]
    fn every_template_is_reachable_and_keeps_its_arguments() {
        for templates in [REJECTIONS, ALERTS] {
            for (stored, displayed) in templates {
                let count = stored.matches("{}").count();
                assert_eq!(displayed.matches("{}").count(), count, "{displayed}");
                let arguments = &["ä1", "b2", "c3", "d4", "e5"][..count];
                assert_eq!(reword(templates, &fill(stored, arguments)), fill(displayed, arguments));
            }
        }
    }

    #[test]
    fn arguments_are_copied_verbatim() {
        assert_eq!(
            reword(ALERTS, r#"sink "a" fails and is tried again: 500: {} and {"b": 1}"#),
            r#"sink "a" failed and will be retried: 500: {} and {"b": 1}"#
        );
    }

    #[test]
    fn other_messages_are_unchanged() {
        for message in ["", "there is a sink already", "node 2 takes no work now or later"] {
            assert_eq!(reword(REJECTIONS, message), message);
        }
    }
}
