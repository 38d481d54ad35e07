//! Parses Markdown, HTML, PDF and Word. Headings start with `#` in every format, so that search can
//! split the text into chunks there.

use std::path::Path;

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};

use super::html::{self, WIDTH};
use super::{is_pdf, is_word, pdf, word};

/// The content extracted from a document.
#[derive(Debug, PartialEq, Eq)]
struct Extracted {
    title: Option<String>,
    text: String,
}

/// Returns a document's title and text, or the reason why it cannot be parsed.
pub(super) fn title_and_text(name: &str, bytes: &[u8]) -> Result<(String, String), String> {
    let path = Path::new(name);
    let ends = |extensions: &[&str]| {
        path.extension().is_some_and(|extension| {
            extensions.iter().any(|listed| extension.eq_ignore_ascii_case(listed))
        })
    };
    // Markdown may begin with a tag, too.
    let is_page =
        bytes.trim_ascii_start().starts_with(b"<") && !ends(&["md", "markdown", "mdx", "txt"]);
    let extracted = match bytes {
        _ if is_pdf(bytes) => Extracted { title: None, text: pdf::text(bytes)? },
        _ if is_word(name) && !is_page => {
            let (title, text) = word::title_and_text(bytes)?;
            Extracted { title: title.as_deref().and_then(one_line), text }
        }
        _ if ends(&["pdf"]) && !is_page => return Err("the file is not a PDF".to_owned()),
        _ if is_page || ends(&["html", "htm", "xhtml"]) => html(bytes)?,
        _ => markdown(std::str::from_utf8(bytes).map_err(|e| e.to_string())?),
    };
    let stem = path.file_stem().map(|stem| stem.to_string_lossy().into_owned());
    let title = extracted.title.or(stem).unwrap_or_default();
    Ok((title, extracted.text.trim().to_owned()))
}

/// Parses Markdown with optional front matter.
fn markdown(text: &str) -> Extracted {
    let text = text.replace("\r\n", "\n");
    let fenced = |fence: &str| text.strip_prefix(&fence[1..])?.split_once(fence);
    let yaml = fenced("\n---\n").filter(|(front, _)| is_front_matter(front));
    let (front, text) = yaml.or_else(|| fenced("\n+++\n")).unwrap_or(("", &text));
    Extracted {
        title: declared_title(front).or_else(|| first_heading(text)),
        text: text.to_owned(),
    }
}

/// Distinguishes YAML, which starts with a key, from prose between two horizontal rules.
fn is_front_matter(block: &str) -> bool {
    let first =
        block.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#'));
    let key = first.and_then(|line| line.split_once(':'));
    key.is_some_and(|(key, _)| key.split_whitespace().count() <= 2)
}

/// Collapses white space and removes a trailing permalink sign. Returns `None` for a blank title.
fn one_line(title: &str) -> Option<String> {
    let title = title.trim_end().trim_end_matches(['¶', '\u{200b}']);
    Some(title.split_whitespace().collect::<Vec<_>>().join(" ")).filter(|title| !title.is_empty())
}

/// Returns the title in YAML or TOML front matter.
fn declared_title(front: &str) -> Option<String> {
    let mut lines = front.lines();
    let first =
        lines.find_map(|line| line.strip_prefix("title")?.trim_start().strip_prefix([':', '=']))?;
    let first = Some(first.trim()).filter(|first| !matches!(*first, ">" | ">-" | "|" | "|-"));
    let value: String =
        first.into_iter().chain(lines.take_while(|line| line.starts_with(' '))).collect();
    let quoted = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    let double = quoted('"').map(|inner| inner.replace("\\\"", "\""));
    let unquoted = double.or_else(|| quoted('\'').map(|inner| inner.replace("''", "'")));
    one_line(unquoted.as_deref().unwrap_or(&value))
}

/// Returns the first top-level heading of a Markdown text, without markup or images.
fn first_heading(text: &str) -> Option<String> {
    let mut events = Parser::new_ext(text, Options::ENABLE_STRIKETHROUGH).into_offset_iter();
    loop {
        match events.next()? {
            (Event::Start(Tag::Heading { level: HeadingLevel::H1, .. }), _) => break,
            (Event::Start(Tag::HtmlBlock), range) => {
                if let Some(title) = element_text(text[range].as_bytes(), "h1") {
                    return Some(title);
                }
            }
            _ => {}
        }
    }
    let mut title = String::new();
    let mut is_image = false;
    for (event, _) in events {
        match event {
            Event::End(TagEnd::Heading(_)) => break,
            Event::Start(Tag::Image { .. }) => is_image = true,
            Event::End(TagEnd::Image) => is_image = false,
            Event::Text(part) | Event::Code(part) if !is_image => title.push_str(&part),
            Event::SoftBreak | Event::HardBreak => title.push(' '),
            _ => {}
        }
    }
    // The parser's option for attributes would also remove the end of `GET /users/{id}`.
    let is_attributes =
        |rest: &str| rest.trim_start().starts_with(['#', '.', ':']) && rest.ends_with('}');
    let bare = title.rsplit_once('{').filter(|(_, rest)| is_attributes(rest));
    one_line(bare.map_or(title.as_str(), |(bare, _)| bare))
}

/// Returns the text of the first HTML element with this name.
fn element_text(bytes: &[u8], name: &str) -> Option<String> {
    let lower = bytes.to_ascii_lowercase();
    let find = |from: usize, what: &str| {
        Some(from + memchr::memmem::find(&lower[from..], what.as_bytes())?)
    };
    let start = find(find(0, &format!("<{name}"))?, ">")? + 1;
    let paragraph = [b"<p>", &bytes[start..find(start, &format!("</{name}"))?]].concat();
    let renderer = html2text::config::with_decorator(html2text::render::TrivialDecorator::new());
    one_line(&renderer.string_from_read(paragraph.as_slice(), WIDTH).ok()?)
}

fn html(bytes: &[u8]) -> Result<Extracted, String> {
    let text = html::text(bytes)?;
    Ok(Extracted {
        title: element_text(bytes, "title").or_else(|| element_text(bytes, "h1")),
        text,
    })
}

#[cfg(test)]
mod tests {
    //! Tests text extraction.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::cast::AsArray as _;

    use crate::common::document::record;

    fn read(name: &str, text: &str) -> [String; 3] {
        let record = record(name, text.as_bytes(), None).unwrap();
        [0, 1, 2].map(|i| record.column(i).as_string::<i32>().value(0).to_owned())
    }

    #[test]
    fn titles_and_headings_are_kept() {
        let [path, title, text] = read("a/share.md", "# Sharing\n\nPress *Share*.\n\n## Later\nx");
        assert_eq!([path.as_str(), &title], ["a/share.md", "Sharing"]);
        assert!(text.contains("\n## Later"));
        let [_, title, text] = read("b.md", "---\ntitle: \"Told\"\ntags: [a]\n---\nBody");
        assert_eq!([title, text], ["Told", "Body"]);
        let ruled = "---\n# Notice\n\nThe office is closed.\n\n---\nRest";
        assert_eq!(read("c.md", ruled), ["c.md", "Notice", ruled]);
        assert_eq!(read("plain notes.txt", "just words")[1], "plain notes");
    }

    #[test]
    fn titles_have_no_markup() {
        for (name, text, title) in [
            (
                "a.md",
                "# <a id='x'></a>**Fast** [`max_rows`](b.md) ![badge](c.svg) #",
                "Fast max_rows",
            ),
            ("a.md", "# Q&amp;A for C\\# {#questions}", "Q&A for C#"),
            ("a.md", "# GET /users/{id}", "GET /users/{id}"),
            ("a.md", "```sh\n# a comment\n```\n\nSetup\n=====", "Setup"),
            ("a.md", "<h1 align=center>\nTools\n</h1>\n\n# Later", "Tools"),
            ("a.md", "---\ntitle: 'What''s new'\n---\n# Other", "What's new"),
            ("a.md", "---\ntitle: >-\n  Two\n  lines\nx: y\n---\n", "Two lines"),
            ("a.md", "+++\ntitle = \"Prices\"\n+++\nBody", "Prices"),
            (
                "a.html",
                "<h1><a href=x>Terms</a> of <em>use</em><a href=y>¶</a></h1>",
                "Terms of use",
            ),
        ] {
            assert_eq!(read(name, text)[1], title);
        }
    }

    #[test]
    fn html_is_converted_to_text() {
        let page = "<!DOCTYPE html><html><head><title>Leads &amp; more</title><style>p {color: red}</style></head>\
            <body><h2>First</h2><p>Accept the <b>invitation</b>.</p><script>let x = 1;</script></body></html>";
        let [_, title, text] = read("page.html", page);
        assert_eq!(title, "Leads & more");
        assert!(text.contains("## First") && text.contains("Accept the invitation."), "{text}");
        assert!(!text.contains("color") && !text.contains("let x"), "{text}");
        let [.., text] = read("table.html", "<table><tr><td>one<br>two<td>three</table>");
        assert_eq!(text.split_whitespace().collect::<Vec<_>>(), ["one", "two", "three"]);
    }

    #[test]
    fn corrupt_pdf_is_an_error() {
        let error = record("a.pdf", b"%PDF-1.7 nothing", None).unwrap_err();
        assert!(error.to_string().contains("cannot parse the document"), "{error:?}");
    }
}
