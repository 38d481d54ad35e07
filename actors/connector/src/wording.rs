//! Recognizes the errors that a service or library distinguishes only by their text. Check the
//! error's code first, and use the rest of the message only to show it.

/// A cause that has no code of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Kinesis was given a sequence number of another stream.
    ForeignSequence,
    /// Partner Central rejects a page token.
    InvalidPageToken,
    /// Salesforce refuses a login for now.
    LoginThrottled,
    /// A Pinecone index accepts only the documents API.
    DocumentIndex,
    /// Serde found a field that the type lacks.
    UnknownField,
}

impl Cause {
    /// Returns whether a message reports this cause.
    pub fn is_in(self, message: &str) -> bool {
        let message = message.to_lowercase();
        match self {
            Self::ForeignSequence => message.contains("did not come from this stream"),
            Self::InvalidPageToken => message.contains("token"),
            Self::LoginThrottled => {
                message.contains("retry your request") || message.contains("rate exceeded")
            }
            Self::DocumentIndex => message.contains("document"),
            Self::UnknownField => message.starts_with("unknown field"),
        }
    }
}

/// Returns the code and message in an S3 error, as a suffix for another message. The rest of the
/// response is omitted, because it can repeat the request's session token.
pub fn s3_reason(error: &str) -> String {
    let element = |name: &str| {
        let (_, rest) = error.split_once(&format!("<{name}>"))?;
        Some(rest.split_once('<')?.0)
    };
    let code_and_message = element("Code").zip(element("Message"));
    code_and_message.map(|(code, message)| format!(" ({code}: {message})")).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::Cause;

    #[test]
    fn each_message_has_one_cause() {
        let unknown: serde_json::Error = serde::de::Error::unknown_field("a", &["b"]);
        let messages = [
            (
                Cause::ForeignSequence,
                "StartingSequenceNumber 1 is invalid because it did not come from this stream.",
            ),
            (Cause::InvalidPageToken, "Invalid NextToken"),
            (Cause::LoginThrottled, "unknown_error retry your request"),
            (Cause::LoginThrottled, "invalid_grant Login Rate Exceeded"),
            (Cause::DocumentIndex, "This index has a document schema"),
            (Cause::UnknownField, &unknown.to_string()),
        ];
        for (cause, _) in messages {
            for (expected, message) in messages {
                assert_eq!(cause.is_in(message), cause == expected, "{cause:?} in {message}");
            }
        }
    }
}
