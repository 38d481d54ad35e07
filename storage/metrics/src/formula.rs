//! A metric's formula: arithmetic over aggregates.

use std::fmt;

use crate::calendar::Span;

/// An expression in which references to other metrics have been expanded.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Formula {
    /// An unsigned SQL number. `-x` is stored as `0 - x`.
    Number(String),
    /// An aggregate.
    Part(Part),
    /// An arithmetic operation.
    Binary(Box<Formula>, Operator, Box<Formula>),
}

impl Formula {
    /// Returns the distinct aggregates, from left to right.
    pub fn parts(&self) -> Vec<&Part> {
        match self {
            Self::Number(_) => Vec::new(),
            Self::Part(part) => vec![part],
            Self::Binary(left, _, right) => {
                let mut parts = left.parts();
                for part in right.parts() {
                    if !parts.contains(&part) {
                        parts.push(part);
                    }
                }
                parts
            }
        }
    }
}

/// An arithmetic operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Operator {
    /// Addition.
    Add,
    /// Subtraction.
    Subtract,
    /// Multiplication.
    Multiply,
    /// Division without truncation. Division by zero returns null.
    Divide,
}

impl Operator {
    /// Returns the SQL symbol.
    pub fn symbol(self) -> &'static str {
        match self {
            Self::Add => "+",
            Self::Subtract => "-",
            Self::Multiply => "*",
            Self::Divide => "/",
        }
    }
}

/// An aggregate function.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Aggregate {
    /// `SUM`.
    Sum,
    /// `COUNT`.
    Count,
    /// `AVG`.
    Avg,
    /// `MIN`.
    Min,
    /// `MAX`.
    Max,
    /// `MEDIAN`.
    Median,
}

impl Aggregate {
    /// Returns the SQL function name, in lower case.
    pub fn name(self) -> &'static str {
        match self {
            Self::Sum => "sum",
            Self::Count => "count",
            Self::Avg => "avg",
            Self::Min => "min",
            Self::Max => "max",
            Self::Median => "median",
        }
    }
}

/// One aggregate over a model's rows.
///
/// Its SQL is scalar, has no subqueries or words, and uses unqualified column names.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Part {
    /// The function.
    pub aggregate: Aggregate,
    /// Whether duplicate values are removed first.
    pub distinct: bool,
    /// The SQL argument, or `None` for `COUNT(*)`.
    pub argument: Option<String>,
    /// The SQL condition.
    pub filter: Option<String>,
    /// The rows that belong to a period.
    pub timing: Timing,
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let distinct = if self.distinct { "DISTINCT " } else { "" };
        let argument = self.argument.as_deref().unwrap_or("*");
        write!(f, "{}({distinct}{argument})", self.aggregate.name().to_uppercase())?;
        if let Some(filter) = &self.filter {
            write!(f, " WHERE {filter}")?;
        }
        match self.timing.is_plain() {
            true => Ok(()),
            false => write!(f, " [{}]", self.timing),
        }
    }
}

/// Selects the rows of a period. `at` and `window` are never both set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Timing {
    /// Uses only one step of the period.
    pub at: Option<At>,
    /// Uses a range that ends with the period.
    pub window: Option<Window>,
    /// Moves the period back before `at` or `window` applies.
    pub ago: Option<Span>,
}

impl Timing {
    /// Returns whether a period uses exactly its own rows.
    pub fn is_plain(&self) -> bool {
        *self == Self::default()
    }
}

impl fmt::Display for Timing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at = self.at.map(|at| match at {
            At::First => "at: first".to_owned(),
            At::Last => "at: last".to_owned(),
        });
        let window = self.window.map(|window| match window {
            Window::Rolling(span) => format!("window: {span}"),
            Window::YearToDate => "window: year_to_date".to_owned(),
            Window::All => "window: all".to_owned(),
        });
        let ago = self.ago.map(|span| format!("ago: {span}"));
        f.write_str(&[at, window, ago].into_iter().flatten().collect::<Vec<_>>().join(", "))
    }
}

/// The step at which a balance is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum At {
    /// The model's first step in the period.
    First,
    /// The model's last step in the period.
    Last,
}

/// A range of time that ends with the period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Window {
    /// A fixed length.
    Rolling(Span),
    /// From the start of the year.
    YearToDate,
    /// From the first row.
    All,
}
