//! Extracts the text of a Word file (Office Open XML), as it reads with all changes accepted.
//! Headers, footers and comments are omitted.

use std::collections::HashMap;
use std::io::{Cursor, Read as _};

use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;
use zip::result::ZipError;

use super::html;
use crate::common::text;

/// Maximum size of one XML part after decompression.
const MAX_PART_BYTES: u64 = 256 << 20;
/// The deepest nesting of Word files.
const MAX_FILE_DEPTH: usize = 4;
/// The longest chain of styles that is followed.
const MAX_STYLE_DEPTH: usize = 16;
/// The elements whose content a reader does not see: deletions, former formatting, copies for older
/// programs, and pronunciation guides.
const UNSEEN: [&str; 6] = ["del", "moveFrom", "pPrChange", "rPrChange", "Fallback", "rt"];

type Parsed<T> = Result<T, Box<dyn std::error::Error>>;

/// A Word file's parts.
struct Package<'a>(ZipArchive<Cursor<&'a [u8]>>);

impl Package<'_> {
    /// Returns a part's content, which is empty if the part does not exist.
    fn bytes(&mut self, name: &str) -> Parsed<Vec<u8>> {
        let file = match self.0.by_name(name) {
            Err(ZipError::FileNotFound) => return Ok(Vec::new()),
            file => file?,
        };
        let mut bytes = Vec::new();
        file.take(MAX_PART_BYTES + 1).read_to_end(&mut bytes)?;
        if bytes.len() as u64 > MAX_PART_BYTES {
            return Err(format!("{name} exceeds {} MiB", MAX_PART_BYTES >> 20).into());
        }
        Ok(bytes)
    }

    /// Returns a part's text, which is empty if the part does not exist.
    fn part(&mut self, name: &str) -> Parsed<String> {
        let bytes = self.bytes(name)?;
        let decoded = text::decode(&bytes, text::markup_encoding(&bytes));
        Ok(decoded.map_err(|e| format!("in {name}, {e}"))?)
    }

    /// Returns the text of each file that a part embeds as `altChunk`, by its relationship's ID.
    fn embedded(&mut self, part: &str, depth: usize) -> Parsed<HashMap<String, String>> {
        let (folder, file) = part.rsplit_once('/').unwrap_or(("", part));
        let mut targets = Vec::new();
        walk(&self.part(&format!("{folder}/_rels/{file}.rels"))?, |node| {
            if let Node::Start(tag) = node
                && attribute(tag, "Type").is_some_and(|kind| kind.ends_with("/aFChunk"))
            {
                targets.extend(attribute(tag, "Id").zip(attribute(tag, "Target")));
            }
        })?;
        let mut texts = HashMap::new();
        for (id, target) in targets {
            let absolute = target.strip_prefix('/').or_else(|| target.strip_prefix("../"));
            let name = absolute.map_or_else(|| format!("{folder}/{target}"), str::to_owned);
            texts.insert(id, self.embedded_text(&name, depth)?);
        }
        Ok(texts)
    }

    fn embedded_text(&mut self, name: &str, depth: usize) -> Parsed<String> {
        let bytes = self.bytes(name)?;
        if infer::archive::is_zip(&bytes) && depth < MAX_FILE_DEPTH {
            return Ok(read(&bytes, depth + 1)?.1);
        }
        let extension = name.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
        match (extension.as_str(), self.part(name)) {
            ("txt", text) => text,
            ("html" | "htm" | "xhtml", page) => Ok(html::text(page?.as_bytes())?),
            (_, Ok(page)) if page.trim_start().starts_with('<') => Ok(html::text(page.as_bytes())?),
            _ => Err(format!("it embeds {name} in an unsupported format; save it in Word").into()),
        }
    }

    /// Returns the name of the main part, which differs between versions of Word.
    fn main_part(&mut self) -> Parsed<String> {
        let mut name = String::new();
        walk(&self.part("_rels/.rels")?, |node| {
            if let Node::Start(tag) = node
                && attribute(tag, "Type").is_some_and(|kind| kind.ends_with("/officeDocument"))
            {
                name = attribute(tag, "Target").unwrap_or_default();
            }
        })?;
        let name = name.trim_start_matches('/');
        if !name.starts_with("word/") || self.0.index_for_name(name).is_none() {
            return Err("it has no document part".into());
        }
        Ok(name.to_owned())
    }
}

enum Node<'a> {
    Start(&'a BytesStart<'a>),
    End(&'a str),
    /// The content of a `t` or `title` element.
    Text(&'a str),
}

/// Visits the elements that a reader sees.
fn walk(xml: &str, mut visit: impl FnMut(Node<'_>)) -> Parsed<()> {
    let mut reader = Reader::from_str(xml);
    let mut depth = 0;
    reader.config_mut().expand_empty_elements = true;
    loop {
        match reader.read_event()? {
            Event::Start(tag) => match tag.local_name().into_inner() {
                "t" | "title" => visit(Node::Text(&content(&mut reader)?)),
                name if UNSEEN.contains(&name) => {
                    reader.read_to_end(tag.name())?;
                }
                _ => {
                    depth += 1;
                    visit(Node::Start(&tag));
                }
            },
            Event::End(tag) => {
                depth -= 1;
                visit(Node::End(tag.local_name().into_inner()));
            }
            Event::Eof if depth > 0 => return Err("its XML is truncated".into()),
            Event::Eof => return Ok(()),
            _ => {}
        }
    }
}

/// Returns the text up to the end of the current element.
fn content(reader: &mut Reader<&[u8]>) -> Parsed<String> {
    let mut text = String::new();
    let mut depth = 0;
    loop {
        match reader.read_event()? {
            Event::Text(part) => text.push_str(&part),
            Event::CData(part) => text.push_str(&part),
            Event::GeneralRef(name) => text.push_str(&unescape(&format!("&{};", &*name))?),
            Event::Start(_) => depth += 1,
            Event::End(_) if depth == 0 => return Ok(text),
            Event::End(_) => depth -= 1,
            Event::Eof => return Err("its XML is truncated".into()),
            _ => {}
        }
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let mut all = tag.attributes().flatten();
    all.find(|attribute| attribute.key.local_name().into_inner() == name)
        .map(|attribute| attribute.value.into_owned())
}

/// What a paragraph is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Body,
    Item,
    Title,
    /// A heading of this level, from 1.
    Heading(usize),
}

impl Role {
    /// Returns the role that a paragraph property gives.
    fn of(tag: &BytesStart<'_>) -> Option<Self> {
        let number = || attribute(tag, "val")?.parse::<usize>().ok();
        match tag.local_name().into_inner() {
            "outlineLvl" => number().map(|n| if n < 9 { Self::Heading(n + 1) } else { Self::Body }),
            "numId" => number().filter(|list| *list > 0).map(|_| Self::Item),
            _ => None,
        }
    }

    /// Returns the role of a built-in style. Its name is English in every language, unlike its ID.
    fn named(name: &str) -> Option<Self> {
        match name.to_ascii_lowercase().as_str() {
            "title" => Some(Self::Title),
            name => {
                let level = name.strip_prefix("heading ")?.parse().ok();
                level.filter(|level| (1..=9).contains(level)).map(Self::Heading)
            }
        }
    }

    /// Applies a property. A numbered heading stays a heading.
    fn with(current: Option<Self>, new: Option<Self>) -> Option<Self> {
        match current {
            Some(Self::Title) => current,
            Some(Self::Heading(_)) if new == Some(Self::Item) => current,
            _ => new.or(current),
        }
    }
}

#[derive(Default)]
struct Style {
    role: Option<Role>,
    parent: Option<String>,
}

/// Styles by ID.
struct Styles(HashMap<String, Style>);

impl Styles {
    fn read(xml: &str) -> Parsed<Self> {
        let mut all = HashMap::new();
        let mut open = None;
        walk(xml, |node| match node {
            Node::Start(tag) => match (tag.local_name().into_inner(), &mut open) {
                ("style", _) => open = attribute(tag, "styleId").map(|id| (id, Style::default())),
                ("basedOn", Some((_, style))) => style.parent = attribute(tag, "val"),
                ("name", Some((_, style))) => {
                    style.role = attribute(tag, "val").and_then(|name| Role::named(&name));
                }
                (_, Some((_, style))) => style.role = Role::with(style.role, Role::of(tag)),
                _ => {}
            },
            Node::End("style") => all.extend(open.take()),
            _ => {}
        })?;
        Ok(Self(all))
    }

    fn role(&self, id: &str) -> Option<Role> {
        let parent = |style: &&Style| self.0.get(style.parent.as_ref()?);
        std::iter::successors(self.0.get(id), parent)
            .take(MAX_STYLE_DEPTH)
            .find_map(|style| style.role)
    }
}

/// An element whose text is being collected. They nest in tables and text boxes.
enum Block {
    Paragraph(Option<Role>, String),
    Row(Vec<String>),
    Cell(Vec<String>),
}

/// The text of a document, with a heading as in Markdown and a table row on one line.
struct Writer {
    styles: Styles,
    /// The texts of the files that the current part embeds.
    embedded: HashMap<String, String>,
    open: Vec<Block>,
    text: String,
    /// The first paragraph in the title style, and the first top-level heading.
    title: Option<String>,
    heading: Option<String>,
    /// Whether the current run is hidden text.
    is_hidden: bool,
    /// Whether the current element is among a paragraph's properties, where `tab` is a tab stop.
    is_property: bool,
}

impl Writer {
    fn visit(&mut self, node: Node<'_>) {
        match node {
            Node::Start(tag) => match tag.local_name().into_inner() {
                "p" => self.open.push(Block::Paragraph(None, String::new())),
                "tr" => self.open.push(Block::Row(Vec::new())),
                "tc" => self.open.push(Block::Cell(Vec::new())),
                "pPr" => self.is_property = true,
                "altChunk" => {
                    let text = attribute(tag, "id").and_then(|id| self.embedded.get(&id).cloned());
                    self.open.push(Block::Paragraph(None, text.unwrap_or_default()));
                    self.close();
                }
                name if self.is_property => {
                    let style = attribute(tag, "val").filter(|_| name == "pStyle");
                    let new = style.map_or_else(|| Role::of(tag), |id| self.styles.role(&id));
                    if let Some(Block::Paragraph(role, _)) = self.open.last_mut() {
                        *role = Role::with(*role, new);
                    }
                }
                "vanish" => {
                    let value = attribute(tag, "val");
                    self.is_hidden = !matches!(value.as_deref(), Some("0" | "false" | "off"));
                }
                "tab" | "ptab" => self.push("\t"),
                "br" | "cr" => self.push("\n"),
                "noBreakHyphen" => self.push("-"),
                _ => {}
            },
            Node::Text(text) => self.push(text),
            Node::End("pPr") => self.is_property = false,
            Node::End("r") => self.is_hidden = false,
            Node::End("p" | "tr" | "tc") => self.close(),
            Node::End(_) => {}
        }
    }

    fn push(&mut self, part: &str) {
        if let (Some(Block::Paragraph(_, text)), false) = (self.open.last_mut(), self.is_hidden) {
            text.push_str(part);
        }
    }

    fn close(&mut self) {
        let (role, text) = match self.open.pop() {
            Some(Block::Paragraph(role, text)) => (role, text),
            Some(Block::Row(cells)) if cells.iter().any(|cell| !cell.is_empty()) => {
                (None, cells.join(" | "))
            }
            Some(Block::Cell(parts)) => {
                if let Some(Block::Row(cells)) = self.open.last_mut() {
                    cells.push(parts.join(" "));
                }
                return;
            }
            _ => return,
        };
        let text = text.trim();
        if text.is_empty() {
            return;
        }
        let marker = match role {
            Some(Role::Title) => {
                self.title.get_or_insert_with(|| text.to_owned());
                "# ".to_owned()
            }
            Some(Role::Heading(level)) => {
                if level == 1 {
                    self.heading.get_or_insert_with(|| text.to_owned());
                }
                "#".repeat(level) + " "
            }
            Some(Role::Item) => "- ".to_owned(),
            Some(Role::Body) | None => String::new(),
        };
        match self.open.last_mut() {
            Some(Block::Cell(parts)) => parts.push(text.replace('\n', " ")),
            _ => self.text.extend([marker.as_str(), text, "\n\n"]),
        }
    }
}

fn read(bytes: &[u8], depth: usize) -> Parsed<(Option<String>, String)> {
    let mut package = Package(ZipArchive::new(Cursor::new(bytes))?);
    let mut writer = Writer {
        styles: Styles::read(&package.part("word/styles.xml")?)?,
        embedded: HashMap::new(),
        open: Vec::new(),
        text: String::new(),
        title: None,
        heading: None,
        is_hidden: false,
        is_property: false,
    };
    for part in [package.main_part()?.as_str(), "word/footnotes.xml", "word/endnotes.xml"] {
        writer.embedded = package.embedded(part, depth)?;
        walk(&package.part(part)?, |node| writer.visit(node))?;
    }
    let mut declared = None;
    walk(&package.part("docProps/core.xml")?, |node| match node {
        Node::Text(title) if !title.trim().is_empty() => declared = Some(title.to_owned()),
        _ => {}
    })?;
    // The property is often left over from the template or from a copied file.
    Ok((writer.title.or(declared).or(writer.heading), writer.text))
}

/// Returns a Word file's title, if it has one, and its text.
pub(super) fn title_and_text(bytes: &[u8]) -> Result<(Option<String>, String), String> {
    if infer::doc::is_doc(bytes) {
        return Err("the Word file is password-protected or in the format of Word 2003".to_owned());
    }
    read(bytes, 0).map_err(|e| format!("the file is not a valid Word document: {e}"))
}
