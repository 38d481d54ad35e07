//! Small pieces of HTML that are built outside templates.

/// HTML that templates insert without escaping.
#[derive(Clone, Debug, Default)]
pub(crate) struct Markup(pub(super) String);

impl Markup {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl std::fmt::Display for Markup {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl askama::filters::HtmlSafe for Markup {}

/// Escapes text for an element or a quoted attribute.
pub(super) fn escape(text: &str) -> String {
    let Ok(escaped) = askama::filters::escape(text, askama::filters::Html);
    escaped.0.to_string()
}

/// Returns a decorative icon from `icons.svg`.
pub(crate) fn icon(name: &str) -> Markup {
    let name = escape(name);
    Markup(format!(
        r#"<svg class="icon" aria-hidden="true"><use href="/assets/icons.svg#{name}"/></svg>"#
    ))
}
