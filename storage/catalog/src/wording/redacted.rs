//! The form of an alert for readers to whom no mask or row policy applies, such as webhooks.

use lakewright_proto::{Advise as _, Message, Step, quote};

use crate::records::Alert;

impl Alert {
    /// The kinds whose messages can have the values of stored rows in any form.
    pub const QUOTING: [&str; 4] =
        ["embedding_refused", "mart_differs", "mart_failed", "metric_check_failed"];

    /// Returns the alert without the values of records and the figures of metrics.
    #[must_use]
    pub fn redacted(&self) -> Self {
        let kind = self.kind.as_str();
        let has_values = matches!(kind, "metric_restated" | "sink_failed");
        let message = if Self::QUOTING.contains(&kind) || has_values {
            "the details may quote data"
                .advise("; an analyst or engineer can read them with `{}`", [Step::ListAlerts])
        } else {
            let whole = self.to_message();
            Message::of(
                quote::redact(&whole, &Vec::from_iter(self.subject.split('/'))),
                &whole.advice,
            )
        };
        Self { message: message.text, advice: message.advice, ..self.clone() }
    }
}

#[cfg(test)]
mod tests {
    use lakewright_proto::TenantId;

    use super::*;

    fn redacted(kind: &str, message: &str) -> String {
        Alert::new(TenantId::generate(), kind, "hr/pay", message).redacted().message
    }

    #[test]
    fn the_error_of_a_query_or_a_sink_is_withheld_entirely() {
        assert!(!redacted("mart_failed", "cannot cast 91000 gross").contains("91000"));
        assert!(!redacted("sink_failed", "Failing row contains (91000)").contains("91000"));
    }

    #[test]
    fn other_kinds_keep_only_the_quoted_names_of_their_subject() {
        assert_eq!(
            redacted("anomaly_values", r#"stream "pay" has grade = "B2""#),
            r#"stream "pay" has grade = "...""#
        );
    }
}
