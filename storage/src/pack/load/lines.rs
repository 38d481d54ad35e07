//! Finds the lines of an entity's settings and of exchange rates, for errors.

use std::ops::Range;

use crate::pack::positions::Node;

/// The lines of a file, and the positions of its values.
pub(crate) struct Lines<'a> {
    text: &'a str,
    lines: Vec<&'a str>,
    document: Option<Node>,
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

    /// Returns the text of those lines.
    pub(crate) fn entity(&self, entity: usize) -> &[&'a str] {
        &self.lines[self.entity_range(entity)]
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
