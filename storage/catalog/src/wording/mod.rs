//! Converts the messages that `apply` stores to the text that users see.
//!
//! New rejections are declared in [`rejections`] and stored without text. Older messages are part of
//! the replicated state, so every release must produce the same bytes. To reword one, add it to
//! [`templates`]. The audit log shows their stored text, unless it spells a command.

mod redacted;
pub(crate) mod rejections;
mod templates;

use lakewright_proto::{Advise as _, Error, Message, Remedy, Step};

use super::records::{Alert, AuditEntry};

/// Returns a rejected command's error as it is shown to the caller.
pub(super) fn display_rejection(error: Error) -> Error {
    let Message { text, advice } = display(templates::REJECTIONS, &error.message);
    with_message(Error { message: text, advice, ..error })
}

/// Adds the text of a rejection that was stored as a name with arguments.
fn with_message(mut error: Error) -> Error {
    for (name, _, text) in rejections::ALL {
        if let Some(arguments) = error.arguments(name) {
            let message = fill(text, &arguments.iter().map(String::as_str).collect::<Vec<_>>());
            error.message = message;
            if let Some((wording, step)) = rejections::remedy(name) {
                error = error.advise(wording, [step]);
            }
        }
    }
    error
}

impl AuditEntry {
    /// Returns why the command was rejected, if it was. A log has no use for the remedy.
    pub fn refusal(&self) -> Option<String> {
        let error = with_message(self.refused.clone()?);
        Some(display(&[], &error.to_message().problem()).problem())
    }
}

impl Alert {
    /// Returns the message as it is shown to users.
    pub fn display_message(&self) -> String {
        self.to_message().text
    }

    /// Returns that message with its remedies.
    pub fn to_message(&self) -> Message {
        let mut message = display(templates::ALERTS, &self.message);
        message.advice.extend_from_slice(&self.advice);
        match self.run {
            Some(run) => message.identifying(Step::ShowRun, run),
            None => message,
        }
    }
}

/// Returns a message that `apply` has stored, with the remedies that its text spells.
fn display(templates: &[(&str, &str)], message: &str) -> Message {
    for (stored, problem, wording, steps) in templates::ADVISED {
        let Some(values) = arguments(stored, message) else { continue };
        let (used, unused) = values.split_at(problem.matches("{}").count());
        let resources = Vec::from_iter(unused.iter().map(ToString::to_string));
        let remedies =
            steps.iter().map(|step| Remedy { step: *step, arguments: resources.clone() });
        return fill(problem, used).advise(wording, remedies);
    }
    reword(templates, message).into()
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
    use super::templates::{ADVISED, ALERTS, REJECTIONS};
    use super::{display, fill, reword};

    #[test]
    fn a_stored_command_becomes_a_remedy() {
        for (stored, problem, _, steps) in ADVISED {
            let arguments = &["ä1", "b2", "c3"][..stored.matches("{}").count()];
            let shown = display(&[], &fill(stored, arguments));
            assert_eq!(Vec::from_iter(shown.remedies().map(|remedy| remedy.step)), *steps);
            assert_eq!(shown.problem(), fill(problem, &arguments[..problem.matches("{}").count()]));
        }
    }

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
    fn a_rejection_is_stored_without_its_text() {
        let rejection = super::rejections::Rejection::BuildInFuture;
        let Err(crate::ApplyError::Refused(stored)) = rejection.refuse::<()>(&[&"a{}"]) else {
            unreachable!()
        };
        assert_eq!(stored.message, "");
        let shown = super::display_rejection(stored);
        assert!(rejection.caused(&shown));
        assert!(shown.message.starts_with("the build of a{} is dated"), "{shown}");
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
