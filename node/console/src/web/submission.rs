//! The fields that every form sends besides its own. `server/forms.rs` acts on them.

use super::error::Error;

/// Identifies one use of a form.
pub(crate) const ACTION: &str = "form.id";
/// The address of the page that has the form.
pub(crate) const PAGE: &str = "form.page";
/// What the user changed in the form, as `forms.js` encodes it.
pub(crate) const TYPED: &str = "form.typed";

/// The cause of an error that reports an outdated etag.
const ETAG_OUTDATED: &str = "EtagOutdated";

/// The form that led to a request. Its fields are empty if there is none.
#[derive(Clone, Default)]
pub(crate) struct Submission {
    pub action: String,
    pub page: String,
    pub typed: String,
    /// Set while the form's page is shown again.
    pub error: Option<Error>,
}

impl Submission {
    /// Returns why the form was rejected, if it was.
    pub fn rejection(&self) -> Option<&Error> {
        self.error.as_ref()
    }

    /// Returns whether the form was rejected because its subject has changed.
    pub fn is_outdated(&self) -> bool {
        self.error.as_ref().is_some_and(|error| error.reason.as_deref() == Some(ETAG_OUTDATED))
    }
}

/// Gives a new ID to the forms of a page that can change something, apart from uploads.
pub(super) fn identify_forms(html: &str) -> String {
    const END: &str = "</form>";
    let id = rand::random::<u128>();
    let mut identified = String::with_capacity(html.len());
    for piece in html.split_inclusive(END) {
        let tag = piece.rsplit_once("<form ").and_then(|(_, rest)| rest.split('>').next());
        let is_posted =
            tag.is_some_and(|tag| tag.contains(r#"method="post""#) && !tag.contains("enctype="));
        match piece.strip_suffix(END).filter(|_| is_posted) {
            Some(form) => {
                let field = format!(r#"<input type="hidden" name="{ACTION}" value="{id:032x}">"#);
                identified.extend([form, field.as_str(), END]);
            }
            None => identified.push_str(piece),
        }
    }
    identified
}
