//! Parses a metric's expression.
//!
//! ```text
//! expression = operand { ("+" | "-" | "*" | "/") operand }
//! operand    = number | [model "."] metric | "(" expression ")" | "-" operand | call | part
//! call       = (COALESCE|NULLIF|ROUND|ABS|LEAST|GREATEST) "(" expression { "," expression } ")"
//! part       = aggregate [WHERE condition]
//! aggregate  = (SUM|COUNT|AVG|MIN|MAX|MEDIAN) "(" ("*" | [DISTINCT] sql) ")"
//!            | PERCENTILE "(" sql "," fraction ")"
//! ```

use std::collections::BTreeSet;

use sqlparser::keywords::Keyword;
use sqlparser::tokenizer::Token;

use super::sql::{Sql, tokenize_limited};
use crate::formula::{Aggregate, Function, Operator};

/// The maximum number of operands in a metric, including those of the metrics that it uses.
pub(crate) const MAX_OPERANDS: usize = 64;

/// The operators, from lowest to highest precedence.
const PRECEDENCE: [[Operator; 2]; 2] =
    [[Operator::Add, Operator::Subtract], [Operator::Multiply, Operator::Divide]];

/// A syntax tree with unresolved names.
#[derive(Debug)]
pub(crate) enum Term {
    Number(String),
    /// A metric, after its model if that is given.
    Reference(Option<String>, String),
    Call(Function, Vec<Term>),
    Part {
        aggregate: Aggregate,
        distinct: bool,
        argument: Option<Sql>,
        filter: Option<Sql>,
    },
    Binary(Box<Term>, Operator, Box<Term>),
}

/// An expression and the names that it uses.
#[derive(Debug)]
pub(crate) struct Expression {
    pub(crate) text: String,
    pub(crate) term: Term,
    pub(crate) columns: BTreeSet<String>,
    /// The metrics that are written without a model.
    pub(crate) references: BTreeSet<String>,
    /// The first metric, if the expression has no aggregate of its own.
    pub(crate) leader: Option<(Option<String>, String)>,
}

impl Expression {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let tokens = tokenize_limited(text)?;
        let mut parser = Parser { rest: &tokens, ..Parser::default() };
        let term = parser.binary(0)?;
        if !parser.rest.is_empty() {
            return Err(parser.expected("an operator (+, -, * or /)"));
        }
        if !parser.has_part && parser.first.is_none() {
            return Err("it must contain an aggregate, such as COUNT(*), or a metric".to_owned());
        }
        let Parser { columns, references, first, has_part, .. } = parser;
        let leader = first.filter(|_| !has_part);
        Ok(Self { text: text.to_owned(), term, columns, references, leader })
    }
}

#[derive(Default)]
struct Parser<'a> {
    rest: &'a [Token],
    operands: usize,
    has_part: bool,
    first: Option<(Option<String>, String)>,
    columns: BTreeSet<String>,
    references: BTreeSet<String>,
}

impl Parser<'_> {
    fn binary(&mut self, level: usize) -> Result<Term, String> {
        let Some(operators) = PRECEDENCE.get(level) else { return self.operand() };
        let mut left = self.binary(level + 1)?;
        while let Some(op) = self.rest.first().and_then(operator).filter(|o| operators.contains(o))
        {
            self.rest = &self.rest[1..];
            left = Term::Binary(Box::new(left), op, Box::new(self.binary(level + 1)?));
        }
        Ok(left)
    }

    fn operand(&mut self) -> Result<Term, String> {
        self.operands += 1;
        if self.operands > MAX_OPERANDS {
            return Err(format!("it has more than {MAX_OPERANDS} operands"));
        }
        if let Some(aggregate) = aggregate(self.rest) {
            self.rest = &self.rest[2..];
            return self.part(aggregate);
        }
        if let Some(function) = function(self.rest) {
            self.rest = &self.rest[2..];
            return self.call(function);
        }
        match self.rest {
            [Token::Number(number, false), rest @ ..] => {
                self.rest = rest;
                match number.parse().is_ok_and(f64::is_finite) {
                    true => Ok(Term::Number(number.clone())),
                    false => Err(format!("number {number} is out of range")),
                }
            }
            [Token::Minus, rest @ ..] => {
                self.rest = rest;
                let zero = Box::new(Term::Number("0".to_owned()));
                Ok(Term::Binary(zero, Operator::Subtract, Box::new(self.operand()?)))
            }
            [Token::LParen, rest @ ..] => {
                self.rest = rest;
                let inner = self.binary(0)?;
                self.close()?;
                Ok(inner)
            }
            [Token::Word(word), Token::LParen, ..] => Err(format!(
                "{word} is not a supported aggregate; use SUM, COUNT, AVG, MIN, MAX, MEDIAN or \
                 PERCENTILE(x, 0.9). Only COALESCE, NULLIF, ROUND, ABS, LEAST and GREATEST can \
                 enclose an aggregate"
            )),
            [Token::Word(model), Token::Period, Token::Word(metric), rest @ ..] => {
                self.rest = rest;
                Ok(self.reference(Some(model.value.to_ascii_lowercase()), &metric.value))
            }
            [Token::Word(word), rest @ ..] => {
                self.rest = rest;
                self.references.insert(word.value.to_ascii_lowercase());
                Ok(self.reference(None, &word.value))
            }
            _ => Err(self.expected("an aggregate, a metric or a number")),
        }
    }

    fn reference(&mut self, model: Option<String>, metric: &str) -> Term {
        let metric = metric.to_ascii_lowercase();
        self.first.get_or_insert_with(|| (model.clone(), metric.clone()));
        Term::Reference(model, metric)
    }

    /// Parses a call after its opening parenthesis.
    fn call(&mut self, function: Function) -> Result<Term, String> {
        let mut operands = vec![self.binary(0)?];
        while self.token(&Token::Comma) {
            operands.push(match function {
                Function::Round => self.places()?,
                _ => self.binary(0)?,
            });
        }
        self.close()?;
        let (fits, expected) = match function {
            Function::Abs => (operands.len() == 1, "one argument"),
            Function::Round => (operands.len() <= 2, "one or two arguments"),
            Function::NullIf => (operands.len() == 2, "two arguments"),
            _ => (operands.len() >= 2, "at least two arguments"),
        };
        match fits {
            true => Ok(Term::Call(function, operands)),
            false => Err(format!("{} takes {expected}", function.name().to_uppercase())),
        }
    }

    fn places(&mut self) -> Result<Term, String> {
        let sign = if self.token(&Token::Minus) { "-" } else { "" };
        let places = self.number().and_then(|text| text.parse::<u8>().ok()).filter(|n| *n <= 18);
        let places = places.ok_or("ROUND requires a whole number of places from -18 to 18")?;
        Ok(Term::Number(format!("{sign}{places}")))
    }

    /// Parses the second argument of `PERCENTILE`, and returns it in millionths.
    fn fraction(&mut self) -> Result<u32, String> {
        let text = if self.token(&Token::Comma) { self.number() } else { None };
        let scaled = text.and_then(|text| text.parse::<f64>().ok()).map(|of| of * 1e6);
        let scaled = scaled.filter(|n| *n <= 1e6 && (n - n.round()).abs() < 1e-6).ok_or(
            "PERCENTILE requires a fraction from 0 to 1 with at most six places, as in \
             PERCENTILE(x, 0.9)",
        )?;
        Ok(scaled.round() as u32)
    }

    fn number(&mut self) -> Option<String> {
        let [Token::Number(number, false), rest @ ..] = self.rest else { return None };
        self.rest = rest;
        Some(number.clone())
    }

    fn token(&mut self, token: &Token) -> bool {
        let is_next = self.rest.first() == Some(token);
        self.rest = &self.rest[usize::from(is_next)..];
        is_next
    }

    /// Parses a part after its opening parenthesis.
    fn part(&mut self, mut aggregate: Aggregate) -> Result<Term, String> {
        self.has_part = true;
        let distinct = self.keyword(Keyword::DISTINCT);
        let argument = match self.rest {
            [Token::Mul, rest @ ..] if aggregate == Aggregate::Count && !distinct => {
                self.rest = rest;
                None
            }
            [Token::Mul, ..] => return Err("`*` is allowed only in COUNT(*)".to_owned()),
            _ => Some(self.sql("an argument", false)?),
        };
        if let Aggregate::Percentile(fraction) = &mut aggregate {
            if distinct {
                return Err("PERCENTILE does not allow DISTINCT".to_owned());
            }
            *fraction = self.fraction()?;
        } else if self.token(&Token::Comma) {
            return Err(format!(
                "unexpected `,`; {} takes one argument",
                aggregate.name().to_uppercase()
            ));
        }
        self.close()?;
        let filter = self.keyword(Keyword::WHERE).then(|| self.condition()).transpose()?;
        Ok(Term::Part { aggregate, distinct, argument, filter })
    }

    fn condition(&mut self) -> Result<Sql, String> {
        let condition = self.sql("a condition after WHERE", true)?;
        let Some(op) = self.rest.first().and_then(operator) else { return Ok(condition) };
        let mut next = &self.rest[1..];
        while next.first() == Some(&Token::LParen) || function(next).is_some() {
            next = &next[1..];
        }
        let is_qualified = matches!(next, [Token::Word(_), Token::Period, ..]);
        if self.rest.len() == 1 || aggregate(next).is_some() || is_qualified {
            return Ok(condition);
        }
        let text = condition.text;
        let op = op.symbol();
        Err(format!(
            "`{op}` after `WHERE {text}` is ambiguous; add parentheses: `WHERE ({text} {op} ...)` \
             continues the condition, and `(... WHERE {text}) {op} ...` applies to the aggregate"
        ))
    }

    /// Reads SQL up to a comma, an unmatched bracket or, optionally, an operator outside brackets.
    fn sql(&mut self, what: &str, stop_at_operator: bool) -> Result<Sql, String> {
        let mut depth = 0_usize;
        let mut end = 0_usize;
        for token in self.rest {
            match token {
                Token::LParen | Token::LBracket => depth += 1,
                Token::RParen | Token::RBracket | Token::Comma if depth == 0 => break,
                Token::RParen | Token::RBracket => depth -= 1,
                Token::Plus | Token::Minus if self.rest[..end].last().is_none_or(precedes_sign) => {
                }
                _ if stop_at_operator && depth == 0 && operator(token).is_some() => break,
                _ => {}
            }
            end += 1;
        }
        if end == 0 {
            return Err(self.expected(what));
        }
        let sql = Sql::from_tokens(&self.rest[..end])?;
        self.rest = &self.rest[end..];
        self.columns.extend(sql.columns.iter().cloned());
        Ok(sql)
    }

    fn keyword(&mut self, keyword: Keyword) -> bool {
        let is_next = matches!(self.rest, [Token::Word(word), ..] if word.keyword == keyword);
        self.rest = &self.rest[usize::from(is_next)..];
        is_next
    }

    fn close(&mut self) -> Result<(), String> {
        let [Token::RParen, rest @ ..] = self.rest else { return Err(self.expected("`)`")) };
        self.rest = rest;
        Ok(())
    }

    fn expected(&self, what: &str) -> String {
        match self.rest.first() {
            Some(Token::Word(word)) if matches!(word.keyword, Keyword::FILTER | Keyword::WHERE) => {
                format!("unexpected {word}; write a condition as `SUM(column) WHERE condition`")
            }
            Some(token) => format!("expected {what}, found `{token}`"),
            None => format!("expected {what} at the end"),
        }
    }
}

/// Returns the aggregate if the tokens start with a call to one.
fn aggregate(tokens: &[Token]) -> Option<Aggregate> {
    use Aggregate::{Avg, Count, Max, Median, Min, Percentile, Sum};
    let [Token::Word(word), Token::LParen, ..] = tokens else { return None };
    [Sum, Count, Avg, Min, Max, Median, Percentile(0)]
        .into_iter()
        .find(|a| word.value.eq_ignore_ascii_case(a.name()))
}

/// Returns the scalar function if the tokens start with a call to one.
fn function(tokens: &[Token]) -> Option<Function> {
    use Function::{Abs, Coalesce, Greatest, Least, NullIf, Round};
    let [Token::Word(word), Token::LParen, ..] = tokens else { return None };
    [Coalesce, NullIf, Round, Abs, Least, Greatest]
        .into_iter()
        .find(|f| word.value.eq_ignore_ascii_case(f.name()))
}

fn operator(token: &Token) -> Option<Operator> {
    match token {
        Token::Plus => Some(Operator::Add),
        Token::Minus => Some(Operator::Subtract),
        Token::Mul => Some(Operator::Multiply),
        Token::Div => Some(Operator::Divide),
        _ => None,
    }
}

/// Returns whether a `+` or `-` after this token is a sign rather than an operator.
fn precedes_sign(token: &Token) -> bool {
    use Keyword::{AND, BETWEEN, ELSE, FROM, NOT, OR, THEN, WHEN};
    match token {
        Token::Word(word) => {
            [AND, BETWEEN, ELSE, FROM, NOT, OR, THEN, WHEN].contains(&word.keyword)
        }
        Token::Eq | Token::Neq | Token::Lt | Token::LtEq | Token::Gt | Token::GtEq => true,
        _ => false,
    }
}
