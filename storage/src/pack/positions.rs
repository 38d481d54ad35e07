//! Locates the values of a YAML document, which its deserializer does not do.

use std::iter::Peekable;
use std::ops::Range;

use saphyr_parser::{Event, Marker, Parser, ScalarStyle, Span};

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
        let events = Parser::new_from_iter(text.chars()).map_while(Result::ok).fuse();
        let events = events
            .skip_while(|(event, _)| matches!(event, Event::StreamStart | Event::DocumentStart(_)));
        let offsets = text.char_indices().map(|(offset, _)| offset).collect();
        Reader { text, offsets, events: events.peekable(), consumed: 0 }.node()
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

/// Builds nodes from the parser's events.
struct Reader<'a, I: Iterator> {
    text: &'a str,
    /// The offset of each character, because the parser counts characters.
    offsets: Vec<usize>,
    events: Peekable<I>,
    /// The end of the last node.
    consumed: usize,
}

impl<'a, I: Iterator<Item = (Event<'a>, Span)>> Reader<'a, I> {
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
