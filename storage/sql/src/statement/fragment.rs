//! Composes queries from the engine's own text and from *parts*, which are subtrees of a client's
//! statement. A part is never parsed again.

use std::cell::RefCell;
use std::sync::Arc;

use datafusion::sql::sqlparser::ast::{Expr, Query, SelectItem, TableWithJoins};
use datafusion::sql::sqlparser::parser::Parser;

use super::bind::Values;
use super::parameters::{self, Marks, is_mark};
use super::{Source, Sql, print};
use crate::dialect::Original;

/// Replaces each `{}` of a template with a [`Fragment`], or with text that the engine has written.
#[macro_export]
macro_rules! compose {
    ($template:expr $(, $piece:expr)* $(,)?) => {
        $crate::statement::Fragment::compose(
            $template,
            vec![$($crate::statement::Fragment::from($piece)),*],
        )
    };
}

/// The syntax tree of a part.
#[derive(Clone)]
pub enum Node {
    /// An expression.
    Expr(Box<Expr>),
    /// A query.
    Query(Box<Query>),
    /// A select list.
    Items(Vec<SelectItem>),
    /// The items of a `FROM` clause.
    Tables(Vec<TableWithJoins>),
}

pub(super) struct Part {
    /// As it was written.
    text: String,
    pub(super) node: Node,
    /// The index of each `?` in the text.
    marks: Vec<Option<usize>>,
    parameter_count: usize,
}

#[derive(Clone)]
pub(super) enum Piece {
    Text(String),
    Part(Arc<Part>, Values),
}

/// A generated query, or a portion of one.
#[derive(Clone, Default)]
pub struct Fragment {
    pub(super) pieces: Vec<Piece>,
}

impl Fragment {
    /// See [`compose!`](crate::compose).
    pub fn compose(template: &str, inserted: Vec<Self>) -> Self {
        let mut pieces = Vec::new();
        let texts = template.splitn(inserted.len() + 1, "{}");
        let mut inserted = inserted.into_iter();
        for text in texts {
            pieces.extend((!text.is_empty()).then(|| Piece::Text(text.to_owned())));
            pieces.extend(inserted.next().into_iter().flat_map(|fragment| fragment.pieces));
        }
        Self { pieces }
    }

    /// Joins fragments with a separator.
    pub fn join(all: impl IntoIterator<Item = Self>, separator: &str) -> Self {
        let mut pieces = Vec::new();
        for (at, fragment) in all.into_iter().enumerate() {
            pieces.extend((at > 0).then(|| Piece::Text(separator.to_owned())));
            pieces.extend(fragment.pieces);
        }
        Self { pieces }
    }

    /// Returns whether it has no text.
    pub fn is_empty(&self) -> bool {
        self.pieces.is_empty()
    }

    /// Returns the text as written, without the values of its parameters.
    pub fn text(&self) -> String {
        let texts = self.pieces.iter().map(|piece| match piece {
            Piece::Text(text) => text.as_str(),
            Piece::Part(part, _) => part.text.as_str(),
        });
        texts.collect()
    }

    /// Returns the text with constants in place of the parameters, for a definition that is stored.
    pub fn printed(&self) -> String {
        let texts = self.pieces.iter().map(|piece| match piece {
            Piece::Text(text) => text.clone(),
            Piece::Part(part, _) if part.parameter_count == 0 => part.text.clone(),
            Piece::Part(part, values) => print::with_values(&part.text, &part.marks, values),
        });
        texts.collect()
    }

    /// Returns the statement that this fragment is.
    pub fn to_sql(&self) -> Sql {
        Sql::of(Source { text: self.text(), composed: Some(self.clone()), ..Source::default() })
    }

    /// Returns the syntax tree without values, if the fragment is one expression of a client.
    pub fn as_expr(&self) -> Option<&Expr> {
        let [Piece::Part(part, _)] = self.pieces.as_slice() else { return None };
        let Node::Expr(expr) = &part.node else { return None };
        Some(expr)
    }

    /// Returns the syntax tree without values, if the fragment is one query of a client.
    pub fn as_query(&self) -> Option<&Query> {
        let [Piece::Part(part, _)] = self.pieces.as_slice() else { return None };
        let Node::Query(query) = &part.node else { return None };
        Some(query)
    }

    /// Returns the highest number of a parameter.
    pub fn parameter_count(&self) -> usize {
        let counts = self.pieces.iter().map(|piece| match piece {
            Piece::Text(_) => 0,
            Piece::Part(part, _) => part.parameter_count,
        });
        counts.max().unwrap_or(0)
    }

    /// Gives the parameters their values.
    pub fn bind(&mut self, values: &Values) {
        for piece in &mut self.pieces {
            if let Piece::Part(_, bound) = piece {
                bound.clone_from(values);
            }
        }
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &Values> {
        self.pieces.iter().filter_map(|piece| match piece {
            Piece::Part(part, values) if part.parameter_count > 0 => Some(values),
            _ => None,
        })
    }
}

impl From<String> for Fragment {
    fn from(text: String) -> Self {
        Self { pieces: Vec::from_iter((!text.is_empty()).then_some(Piece::Text(text))) }
    }
}

impl From<&String> for Fragment {
    fn from(text: &String) -> Self {
        text.clone().into()
    }
}

impl From<&str> for Fragment {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl From<&Self> for Fragment {
    fn from(fragment: &Self) -> Self {
        fragment.clone()
    }
}

/// Keeps the parts of one statement, in the order in which a parser reads them.
pub struct Parts<'a> {
    /// The statement's text.
    pub original: &'a Original<'a>,
    marks: RefCell<Marks>,
}

impl<'a> Parts<'a> {
    /// Starts at the first token.
    pub fn new(original: &'a Original<'a>) -> Self {
        Self { original, marks: RefCell::default() }
    }

    /// Returns the part that the parser has consumed since its index was `start`.
    pub fn keep(&self, parser: &Parser<'_>, start: usize, node: Node) -> Fragment {
        self.keep_as(self.original.since(parser, start).to_owned(), parser, start, node)
    }

    /// Like [`Self::keep`], for a tree that has been changed. `text` has the same changes.
    pub fn keep_as(
        &self,
        text: String,
        parser: &Parser<'_>,
        start: usize,
        mut node: Node,
    ) -> Fragment {
        let tokens = || (start..parser.index()).map(|at| parser.token_at(at));
        let mut numbering = self.marks.borrow_mut();
        if tokens().any(|placed| is_mark(&placed.token)) {
            match &mut node {
                Node::Expr(expr) => numbering.number(expr.as_mut()),
                Node::Query(query) => numbering.number(query.as_mut()),
                Node::Items(items) => numbering.number(items),
                Node::Tables(tables) => numbering.number(tables),
            }
        }
        let marks = tokens().filter(|placed| is_mark(&placed.token));
        let marks: Vec<_> = marks.map(|mark| numbering.index_at(mark.span.start)).collect();
        let parameter_count = parameters::count(tokens().map(|placed| &placed.token), &marks);
        let part = Arc::new(Part { text, node, marks, parameter_count });
        Fragment { pieces: vec![Piece::Part(part, Values::default())] }
    }
}
