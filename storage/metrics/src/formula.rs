//! A metric's formula: arithmetic over aggregates.

use std::fmt;

use crate::calendar::{Grain, Span};

/// An expression in which references to other metrics have been expanded.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Formula {
    /// An unsigned SQL number. `-x` is stored as `0 - x`.
    Number(String),
    /// An aggregate.
    Part(Part),
    /// An arithmetic operation.
    Binary(Box<Formula>, Operator, Box<Formula>),
    /// A scalar function of its operands.
    Call(Function, Vec<Formula>),
}

impl Formula {
    /// Returns the distinct aggregates, from left to right.
    pub fn parts(&self) -> Vec<&Part> {
        if let Self::Part(part) = self {
            return vec![part];
        }
        let mut parts = Vec::new();
        for part in self.operands().into_iter().flat_map(Self::parts) {
            if !parts.contains(&part) {
                parts.push(part);
            }
        }
        parts
    }

    /// Returns the operands of the outermost operator or function.
    pub fn operands(&self) -> Vec<&Self> {
        match self {
            Self::Number(_) | Self::Part(_) => Vec::new(),
            Self::Binary(left, _, right) => vec![left.as_ref(), right.as_ref()],
            Self::Call(_, operands) => operands.iter().collect(),
        }
    }

    /// Returns whether this is the number 0.
    pub fn is_zero(&self) -> bool {
        matches!(self, Self::Number(text) if text.parse() == Ok(0.0))
    }

    /// Returns whether the values of the groups within one period add up to its total.
    pub fn is_sum(&self) -> bool {
        match self {
            Self::Number(_) => self.is_zero(),
            Self::Part(part) => {
                matches!(part.aggregate, Aggregate::Sum | Aggregate::Count) && !part.distinct
            }
            Self::Binary(left, Operator::Add | Operator::Subtract, right) => {
                left.is_sum() && right.is_sum()
            }
            Self::Binary(left, Operator::Multiply, right) if left.parts().is_empty() => {
                right.is_sum()
            }
            Self::Binary(left, _, right) => right.parts().is_empty() && left.is_sum(),
            Self::Call(function, operands) => {
                *function == Function::Coalesce
                    && matches!(&operands[..], [value, other] if value.is_sum() && other.is_zero())
            }
        }
    }

    /// Returns whether the values of periods add up too.
    pub fn is_additive(&self) -> bool {
        self.is_sum() && self.parts().iter().all(|part| part.timing.is_plain())
    }

    /// Returns whether the formula divides by an aggregate.
    pub fn is_quotient(&self) -> bool {
        match self {
            Self::Part(part) => part.aggregate == Aggregate::Avg,
            Self::Binary(_, Operator::Divide, right) if !right.parts().is_empty() => true,
            _ => self.operands().into_iter().any(Self::is_quotient),
        }
    }

    /// Returns the SQL aggregate that a query builder can write in place of `MEASURE`.
    pub fn builder_aggregate(&self) -> &'static str {
        match self {
            _ if self.is_quotient() => "avg",
            Self::Part(part) if matches!(part.aggregate, Aggregate::Min | Aggregate::Max) => {
                part.aggregate.name()
            }
            Self::Part(Part {
                aggregate: Aggregate::Median | Aggregate::Percentile(_), ..
            }) => "avg",
            Self::Call(_, operands) => operands.first().map_or("sum", Self::builder_aggregate),
            _ => "sum",
        }
    }
}

/// A scalar function that can be applied to aggregates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Function {
    /// `COALESCE`.
    Coalesce,
    /// `NULLIF`.
    NullIf,
    /// `ROUND`. Its second operand, if any, is a whole number, which may be signed.
    Round,
    /// `ABS`.
    Abs,
    /// `LEAST`.
    Least,
    /// `GREATEST`.
    Greatest,
}

impl Function {
    /// Returns the SQL function name, in lower case.
    pub fn name(self) -> &'static str {
        match self {
            Self::Coalesce => "coalesce",
            Self::NullIf => "nullif",
            Self::Round => "round",
            Self::Abs => "abs",
            Self::Least => "least",
            Self::Greatest => "greatest",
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
    /// `PERCENTILE`, with its fraction in millionths.
    Percentile(u32),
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
            Self::Percentile(_) => "percentile",
        }
    }

    /// Returns the fraction of a percentile.
    pub fn fraction(self) -> Option<f64> {
        let Self::Percentile(millionths) = self else { return None };
        Some(f64::from(millionths) / 1e6)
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
    /// The model whose rows it reads, unless that is the metric's own.
    pub model: Option<String>,
    /// Set if the argument is a value of a joined row, which must count only once.
    pub joined: Option<Box<Joined>>,
}

/// The joined row that an argument comes from.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Joined {
    /// The joined table.
    pub table: String,
    /// The model's columns that identify the row.
    pub key: Vec<String>,
}

impl Joined {
    /// Returns the ways to state which aggregate is meant.
    pub fn advice(&self) -> String {
        format!(
            "Define it in a model of {} and use it as MODEL.METRIC, or enclose the argument in \
             plain(...) to count it for every row",
            self.table
        )
    }
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let distinct = if self.distinct { "DISTINCT " } else { "" };
        let argument = self.argument.as_deref().unwrap_or("*");
        let fraction = self.aggregate.fraction().map(|of| format!(", {of}")).unwrap_or_default();
        write!(f, "{}({distinct}{argument}{fraction})", self.aggregate.name().to_uppercase())?;
        if let Some(model) = &self.model {
            write!(f, " FROM {model}")?;
        }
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
            Window::ToDate(grain) => {
                format!("window: {}_to_date", grain.name().trim_start_matches("fiscal_"))
            }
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
    /// From the start of the week, month, fiscal quarter or fiscal year.
    ToDate(Grain),
    /// From the first row.
    All,
}
