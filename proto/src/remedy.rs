//! What a reader can do about a problem, as data.
//!
//! A *remedy* is a [`Step`] on a resource. A message ends with a *clause* that spells its remedies as
//! commands, for the CLI, SQL clients and webhooks. [`Advice`] records that clause with its remedies,
//! so that the console can omit it and show buttons.

mod steps;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use steps::Step;

use crate::quote::shell_word;

/// A step, and what it applies to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remedy {
    /// What to do.
    pub step: Step,
    /// The name of the resource, followed by any other values that the step needs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arguments: Vec<String>,
}

impl Step {
    /// Applies the step to a resource.
    pub fn on(self, resource: impl fmt::Display) -> Remedy {
        Remedy::from(self).with(resource)
    }
}

impl From<Step> for Remedy {
    fn from(step: Step) -> Self {
        Self { step, arguments: Vec::new() }
    }
}

impl Remedy {
    /// Adds an argument.
    #[must_use]
    pub fn with(mut self, argument: impl fmt::Display) -> Self {
        self.arguments.push(argument.to_string());
        self
    }

    /// Returns the name of the resource, if the remedy has one.
    pub fn resource(&self) -> Option<&str> {
        self.arguments.first().map(String::as_str)
    }

    /// Returns the command, or the option to add to the command that failed. It ends before the
    /// first argument that the remedy lacks.
    pub fn command(&self) -> String {
        let program = if self.step.is_option() { "" } else { "lakewright " };
        let arguments = self.arguments.iter().map(|argument| shell_word(argument));
        let mut parts = self.step.spelling().split("{}");
        let mut command = format!("{program}{}", parts.next().unwrap_or_default());
        for (literal, argument) in parts.zip(arguments) {
            command.extend([argument.as_str(), literal]);
        }
        command.trim_end().to_owned()
    }
}

/// A clause of a message, and the remedies that it spells.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advice {
    /// The clause, exactly as the message has it.
    pub clause: String,
    /// The remedies, of which the reader needs one.
    pub remedies: Vec<Remedy>,
}

impl Advice {
    /// Replaces each `{}` of `wording` with the command of the next remedy.
    pub fn new<R: Into<Remedy>>(wording: &str, remedies: impl IntoIterator<Item = R>) -> Self {
        let remedies: Vec<Remedy> = remedies.into_iter().map(Into::into).collect();
        let commands = remedies.iter().map(Remedy::command).chain(std::iter::repeat(String::new()));
        let mut parts = wording.split("{}");
        let mut clause = parts.next().unwrap_or_default().to_owned();
        for (literal, command) in parts.zip(commands) {
            clause.extend([command.as_str(), literal]);
        }
        Self { clause, remedies }
    }
}

/// A text for users, with the advice that it contains.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredMessage", into = "StoredMessage")]
pub struct Message {
    /// The whole text, including the clauses of `advice`.
    pub text: String,
    /// The clauses that spell remedies.
    pub advice: Vec<Advice>,
}

/// Without advice, a message is stored as a string, which is all that releases before 2.0 know.
#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum StoredMessage {
    Text(String),
    Advised { text: String, advice: Vec<Advice> },
}

impl From<Message> for StoredMessage {
    fn from(Message { text, advice }: Message) -> Self {
        if advice.is_empty() { Self::Text(text) } else { Self::Advised { text, advice } }
    }
}

impl From<StoredMessage> for Message {
    fn from(stored: StoredMessage) -> Self {
        match stored {
            StoredMessage::Text(text) => text.into(),
            StoredMessage::Advised { text, advice } => Self { text, advice },
        }
    }
}

impl Message {
    /// Pairs a text with the advice whose clauses it contains, and ignores the rest. One list of
    /// advice can therefore serve all texts of a response.
    pub fn of(text: impl Into<String>, advice: &[Advice]) -> Self {
        let text = text.into();
        let mut contained: Vec<Advice> = Vec::new();
        for advice in advice {
            if text.contains(&advice.clause) && !contained.contains(advice) {
                contained.push(advice.clone());
            }
        }
        Self { text, advice: contained }
    }

    /// Puts the text into a longer one, and keeps the advice.
    #[must_use]
    pub fn within(self, longer: impl FnOnce(String) -> String) -> Self {
        Self { text: longer(self.text), advice: self.advice }
    }

    /// Returns the text, and moves the advice to the list of a response.
    pub fn into_text(self, advice: &mut Vec<Advice>) -> String {
        advice.extend(self.advice);
        self.text
    }

    /// Returns the text without its commands.
    pub fn problem(&self) -> String {
        // A clause can begin with another, so the longest goes first.
        let mut clauses: Vec<&str> = self.advice.iter().map(|a| a.clause.as_str()).collect();
        clauses.sort_by_key(|clause| std::cmp::Reverse(clause.len()));
        clauses.into_iter().fold(self.text.clone(), |text, clause| text.replace(clause, ""))
    }

    /// Returns the remedies of all clauses.
    pub fn remedies(&self) -> impl Iterator<Item = &Remedy> {
        self.advice.iter().flat_map(|advice| &advice.remedies)
    }
}

impl<T: Into<String>> From<T> for Message {
    fn from(text: T) -> Self {
        Self { text: text.into(), advice: Vec::new() }
    }
}

impl std::ops::Deref for Message {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// Adds remedies to a text or a message.
pub trait Advise: Into<Message> {
    /// Appends `wording`, in which each `{}` is the command of the next remedy. The console omits the
    /// whole clause, so the text before it must be complete.
    fn advise<R: Into<Remedy>>(
        self,
        wording: &str,
        remedies: impl IntoIterator<Item = R>,
    ) -> Message {
        let mut message: Message = self.into();
        let advice = Advice::new(wording, remedies);
        message.text.push_str(&advice.clause);
        message.advice.push(advice);
        message
    }

    /// Marks the ID that the text has after a noun, as in `run ID failed`. The console omits it, and
    /// offers the step that opens the resource.
    fn identifying(self, open: Step, id: impl fmt::Display) -> Message {
        let mut message: Message = self.into();
        let clause = format!(" {id}");
        if message.text.contains(&clause) {
            message.advice.push(Advice { clause, remedies: vec![open.on(id)] });
        }
        message
    }
}

impl Advise for &str {}
impl Advise for String {}
impl Advise for Message {}

#[cfg(test)]
mod tests {
    use super::{Advise as _, Message, Remedy, Step};
    use crate::error_code::advice_of;
    use crate::invalid;

    #[test]
    fn a_terminal_gets_the_command_and_the_console_the_remedy() {
        let resume = Step::ResumeConnector.on("a{}");
        let message = "it is paused".advise("; run `{}`", [resume.clone()]);
        let message = message.within(|text| format!("no run: {text}."));
        assert_eq!(message.text, "no run: it is paused; run `lakewright connector resume 'a{}'`.");
        assert_eq!(message.problem(), "no run: it is paused.");
        assert_eq!(Vec::from_iter(message.remedies()), [&resume]);
    }

    #[test]
    fn a_command_ends_before_a_missing_argument() {
        assert_eq!(Remedy::from(Step::RetypeColumn).command(), "lakewright table retype-column");
        let whole = Step::RetypeColumn.on("t").with("c").with("TYPE");
        assert_eq!(whole.command(), "lakewright table retype-column t c TYPE");
        assert_eq!(Remedy::from(Step::DayFirst).command(), "--dates day-first");
    }

    #[test]
    fn each_argument_is_one_word_of_a_shell() {
        let retype = Step::RetypeColumn.on("t").with("it's $5 net").with("");
        assert_eq!(retype.command(), r"lakewright table retype-column t 'it'\''s $5 net' ''");
    }

    #[test]
    fn a_value_that_looks_like_a_command_is_no_remedy() {
        let advice = "a".advise("; see `{}`", [Step::ListRuns]).advice;
        let message = Message::of("bad value: run `lakewright tenant delete`", &advice);
        assert_eq!(message.problem(), message.text);
        assert_eq!(message.remedies().count(), 0);
    }

    #[test]
    fn advice_survives_a_call() {
        let error = invalid("ä is ambiguous").advise("; use {}", [Step::DayFirst]);
        assert_eq!(advice_of(&error.clone().into()), error.advice);
    }
}
