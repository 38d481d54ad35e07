//! Finds the lines of a file's settings and its comments.

use std::ops::Range;

use crate::pack::positions::Node;

/// The lines of a file, and the positions of its values.
pub(crate) struct Lines<'a> {
    text: &'a str,
    lines: Vec<&'a str>,
    document: Option<Node>,
}

/// A line and its comment.
#[derive(Clone, Copy)]
pub(crate) struct Line<'a> {
    /// The whole line.
    pub text: &'a str,
    /// Its comment from the `#`, or nothing.
    pub comment: &'a str,
}

/// Adds the spans of the keys and values below a node, in the order of the text.
fn add_scalars(node: &Node, spans: &mut Vec<Range<usize>>) {
    spans.extend(node.scalar.as_ref().map(|_| node.span.clone()));
    for entry in &node.entries {
        entry.key.iter().chain([&entry.value]).for_each(|child| add_scalars(child, spans));
    }
}

/// The section name for an entity's top-level keys.
pub(crate) const HEAD: &str = "";

impl<'a> Lines<'a> {
    pub(crate) fn new(text: &'a str) -> Self {
        Self { text, lines: text.lines().collect(), document: Node::parse(text) }
    }

    fn entities(&self) -> Option<&Node> {
        self.document.as_ref()?.get("entities")
    }

    /// Returns the 1-based line of `near` in an entry of an entity's section, or else the entry's
    /// first line. Searches the whole file if the entry is only reached through an alias.
    pub(crate) fn find(&self, entity: usize, section: &str, entry: usize, near: &str) -> u32 {
        let entity = self.entities().and_then(|all| all.item(entity));
        let node = match section {
            HEAD => entity,
            _ => entity.and_then(|entity| entity.get(section)?.item(entry)),
        };
        node.map_or_else(
            || self.anywhere(near),
            |node| self.within(node.line, node.span.clone(), near),
        )
    }

    /// Returns the line of `near` in a span that starts on `line`, or else that line.
    fn within(&self, line: u32, span: Range<usize>, near: &str) -> u32 {
        let mut lines = self.text.get(span).unwrap_or_default().lines();
        line + lines.position(|text| text.contains(near)).unwrap_or_default() as u32
    }

    /// Returns the 0-based lines of an entity, with the comments that follow it.
    pub(crate) fn entity_range(&self, entity: usize) -> Range<usize> {
        let Some((document, entities)) = self.document.as_ref().zip(self.entities()) else {
            return 0..0;
        };
        let Some(first) = entities.item(entity).map(|node| node.line) else { return 0..0 };
        let next_key = document.entries.iter().map(|entry| entry.line()).find(|line| *line > first);
        let next = entities.item(entity + 1).map(|node| node.line).or(next_key);
        let index = |line: u32| (line as usize).saturating_sub(1).min(self.lines.len());
        index(first)..next.map_or(self.lines.len(), index)
    }

    /// Returns all lines with their comments. A `#` within a key or a value starts none.
    pub(crate) fn with_comments(&self) -> Vec<Line<'a>> {
        let mut scalars = Vec::new();
        self.document.iter().for_each(|document| add_scalars(document, &mut scalars));
        let is_in_scalar = |offset: usize| {
            let next = scalars.partition_point(|span| span.end <= offset);
            scalars.get(next).is_some_and(|span| span.contains(&offset))
        };
        let mut start = 0;
        let mut lines = Vec::new();
        for (&text, terminated) in self.lines.iter().zip(self.text.split_inclusive('\n')) {
            let sign = text.match_indices('#').find(|(at, _)| !is_in_scalar(start + at));
            lines.push(Line { text, comment: sign.map_or("", |(at, _)| &text[at..]) });
            start += terminated.len();
        }
        lines
    }

    /// Returns the 1-based line of the first `near` under `key`, or else the line of `key`.
    pub(crate) fn below(&self, key: &str, near: &str) -> u32 {
        match self.document.as_ref().and_then(|document| document.search(key)) {
            Some(entry) => self.within(entry.line(), entry.start..entry.value.span.end, near),
            None => self.anywhere(near),
        }
    }

    /// Returns the 1-based line of the first `near`, or 0 if there is none.
    pub(crate) fn anywhere(&self, near: &str) -> u32 {
        if near.is_empty() {
            return 0;
        }
        self.lines.iter().position(|line| line.contains(near)).map_or(0, |index| index as u32 + 1)
    }
}
