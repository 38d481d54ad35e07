//! Locates the values of a YAML document, which its deserializer does not do.

use std::collections::BTreeSet;
use std::iter::{Peekable, repeat_n};
use std::ops::Range;

use saphyr_parser::{Event, Marker, Parser, ScalarStyle, Span};

/// The spaces added to a line that the parser finds too little indented.
const PADDING: usize = 64;
/// Limits the text that is parsed again with such lines. A small file counts as 16 KiB.
const RETRY_BYTES: usize = 4 << 20;

/// A value in the text. An alias has no entries.
#[derive(Debug)]
pub struct Node {
    /// The line on which it starts, from 1.
    pub line: u32,
    /// Its bytes, without any anchor or trailing comment.
    pub span: Range<usize>,
    /// Its text, if it is a scalar.
    pub scalar: Option<String>,
    /// The items of a sequence, or the pairs of a mapping.
    pub entries: Vec<Entry>,
}

/// An item of a sequence or a pair of a mapping.
#[derive(Debug)]
pub struct Entry {
    /// The offset of its dash, its key or else its value.
    pub start: usize,
    /// Its key in a mapping.
    pub key: Option<Node>,
    /// Its value.
    pub value: Node,
}

impl Entry {
    /// Returns the line of its key, or else of its value.
    pub fn line(&self) -> u32 {
        self.key.as_ref().unwrap_or(&self.value).line
    }

    fn has_key(&self, name: &str) -> bool {
        self.key.as_ref().is_some_and(|key| key.scalar.as_deref() == Some(name))
    }
}

impl Node {
    /// Returns the root of the first document. After a syntax error, it lacks the later entries.
    pub fn parse(text: &str) -> Option<Self> {
        let mut padded = BTreeSet::new();
        let mut attempt = Attempt::new(text, &padded);
        for _ in 0..RETRY_BYTES / text.len().max(16 << 10) {
            let Some(line) = attempt.line_to_pad(text, &padded) else { break };
            padded.insert(line);
            attempt = Attempt::new(text, &padded);
        }
        let events = attempt
            .events
            .into_iter()
            .skip_while(|(event, _)| matches!(event, Event::StreamStart | Event::DocumentStart(_)));
        Reader { text, offsets: attempt.offsets, events: events.peekable(), consumed: 0 }.node()
    }

    /// Returns the value of a key.
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.entries.iter().find(|entry| entry.has_key(key)).map(|entry| &entry.value)
    }

    /// Returns an item of a sequence.
    pub fn item(&self, index: usize) -> Option<&Self> {
        self.entries.get(index).map(|entry| &entry.value)
    }

    /// Returns the first pair with this key, at any depth.
    pub fn search(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().find_map(|entry| {
            if entry.has_key(key) { Some(entry) } else { entry.value.search(key) }
        })
    }
}

/// Returns the line of the `name` of an item in a top-level list, or 0 if there is none.
pub(super) fn line_of_name(text: &str, name: &str) -> u32 {
    let Some(document) = Node::parse(text) else { return 0 };
    let items = document.entries.iter().flat_map(|list| &list.value.entries);
    let mut names = items.filter_map(|item| item.value.get("name"));
    names.find(|node| node.scalar.as_deref() == Some(name)).map_or(0, |node| node.line)
}

/// One run of the parser. Unlike the deserializer, it refuses some tabs, and a line within brackets
/// or quotes that is not indented beyond its key. It therefore reads a copy with more spaces.
struct Attempt {
    events: Vec<(Event<'static>, Span)>,
    /// The offset in the text of each character of the copy.
    offsets: Vec<usize>,
    error: Option<Marker>,
}

impl Attempt {
    /// `padded` has the offsets of the lines to indent.
    fn new(text: &str, padded: &BTreeSet<usize>) -> Self {
        let mut copy = Vec::new();
        for (offset, character) in text.char_indices() {
            if padded.contains(&offset) {
                copy.extend(repeat_n((offset, ' '), PADDING));
            }
            copy.push((offset, if character == '\t' { ' ' } else { character }));
        }
        let offsets = copy.iter().map(|(offset, _)| *offset).collect();
        let mut attempt = Self { events: Vec::new(), offsets, error: None };
        for parsed in Parser::new_from_iter(copy.into_iter().map(|(_, character)| character)) {
            match parsed {
                Ok(event) => attempt.events.push(event),
                Err(e) => return Self { error: Some(*e.marker()), ..attempt },
            }
        }
        attempt
    }

    /// Returns the line that starts with the error, or else the next one of its scalar.
    fn line_to_pad(&self, text: &str, padded: &BTreeSet<usize>) -> Option<usize> {
        let error = *self.offsets.get(self.error?.index())?;
        let blanks = text[..error].trim_end_matches([' ', '\t']).len();
        let from = blanks.saturating_sub(1);
        let breaks = text.bytes().enumerate().skip(from).filter(|(_, byte)| *byte == b'\n');
        breaks.map(|(offset, _)| offset + 1).find(|line| !padded.contains(line))
    }
}

/// Builds nodes from the parser's events.
struct Reader<'a, I: Iterator> {
    text: &'a str,
    /// The offset of each character that the parser has counted.
    offsets: Vec<usize>,
    events: Peekable<I>,
    /// The end of the last node.
    consumed: usize,
}

impl<I: Iterator<Item = (Event<'static>, Span)>> Reader<'_, I> {
    fn offset(&self, marker: Marker) -> usize {
        self.offsets.get(marker.index()).copied().unwrap_or(self.text.len())
    }

    /// Returns the offset of the next of these indicators, for which the parser has no event.
    fn indicator(&self, any_of: [char; 2]) -> Option<usize> {
        self.text[self.consumed..].find(any_of).map(|length| self.consumed + length)
    }

    fn after_anchor(&self, start: usize) -> usize {
        let Some(anchored) = self.text[start..].strip_prefix('&') else { return start };
        let content = anchored.trim_start_matches(|c: char| !c.is_whitespace()).trim_start();
        self.text.len() - content.len()
    }

    /// Reads a node. Returns `None` at the end of a collection.
    fn node(&mut self) -> Option<Node> {
        let (event, span) = self
            .events
            .next_if(|(event, _)| !matches!(event, Event::SequenceEnd | Event::MappingEnd))?;
        let start = self.after_anchor(self.offset(span.start));
        let end = self.offset(span.end).max(start);
        let line = span.start.line() as u32;
        let mut node = Node { line, span: start..end, scalar: None, entries: Vec::new() };
        match event {
            Event::Scalar(value, style, ..) => {
                if matches!(style, ScalarStyle::Literal | ScalarStyle::Folded) {
                    let header = self.indicator(['|', '>'])?;
                    node.span = header..self.text[..end].trim_end().len().max(header);
                } else if style == ScalarStyle::Plain && value.is_empty() {
                    let after = self.indicator([':', '-']).map_or(self.consumed, |at| at + 1);
                    node.span = after..after;
                }
                node.scalar = Some(value.into_owned());
            }
            Event::SequenceStart(..) => self.sequence(&mut node),
            Event::MappingStart(..) => self.mapping(&mut node),
            Event::Alias(_) => {}
            _ => return None,
        }
        self.consumed = node.span.end;
        Some(node)
    }

    fn sequence(&mut self, node: &mut Node) {
        while let Some(first) = self.events.peek().map(|(_, span)| span.start) {
            let text = self.text;
            let dash = text[..self.offset(first)].trim_end().strip_suffix('-').map(str::len);
            let Some(value) = self.node() else { break };
            node.entries.push(Entry { start: dash.unwrap_or(value.span.start), key: None, value });
        }
        self.close(node);
    }

    fn mapping(&mut self, node: &mut Node) {
        while let Some(key) = self.node() {
            let Some(value) = self.node() else { break };
            node.entries.push(Entry { start: key.span.start, key: Some(key), value });
        }
        self.close(node);
    }

    /// Sets the span of a collection. Only one in brackets has text in its closing event.
    fn close(&mut self, node: &mut Node) {
        match self.events.next() {
            Some((_, bracket)) if !bracket.is_empty() => node.span.end = self.offset(bracket.end),
            Some(_) => {
                if let Some((first, last)) = node.entries.first().zip(node.entries.last()) {
                    node.span = first.start..last.value.span.end;
                }
            }
            None => node.span.end = self.text.len(),
        }
    }
}
