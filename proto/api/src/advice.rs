//! Converts remedies to and from their messages in the admin API.

use lakewright_proto::{Advice, Message, Remedy, Step};

use crate::admin;

/// Returns advice as a response has it.
pub fn encode(advice: &[Advice]) -> Vec<admin::Advice> {
    let encode_remedy = |remedy: &Remedy| admin::Remedy {
        step: remedy.step.name().to_owned(),
        arguments: remedy.arguments.clone(),
        command: remedy.command(),
        permission: remedy.step.action().name().to_owned(),
    };
    let encode_clause = |advice: &Advice| admin::Advice {
        clause: advice.clause.clone(),
        remedies: advice.remedies.iter().map(encode_remedy).collect(),
    };
    advice.iter().map(encode_clause).collect()
}

/// Returns the advice of a response, without the steps that only a later release knows.
pub fn decode(advice: &[admin::Advice]) -> Vec<Advice> {
    let decode_remedy = |remedy: &admin::Remedy| {
        Some(Remedy { step: Step::named(&remedy.step)?, arguments: remedy.arguments.clone() })
    };
    let decode_clause = |advice: &admin::Advice| Advice {
        clause: advice.clause.clone(),
        remedies: advice.remedies.iter().filter_map(decode_remedy).collect(),
    };
    advice.iter().map(decode_clause).collect()
}

/// Returns the text of a message for a response, and adds its advice to that of the response.
pub fn text(message: impl Into<Message>, advice: &mut Vec<admin::Advice>) -> String {
    let message = message.into();
    advice.extend(encode(&message.advice));
    message.text
}

/// Pairs a text of a response with the advice that it contains.
pub fn message(text: &str, advice: &[admin::Advice]) -> Message {
    Message::of(text, &decode(advice))
}
