//! Statement size limits. Planning is recursive, so a long operator chain could overflow the stack
//! and abort the process.

use datafusion::sql::sqlparser::ast::Statement;
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, ErrorCode, reasons};

use crate::lexer::{self, Lexeme};
use crate::walk::visit_relations;

/// Maximum statement length in bytes.
const MAX_SQL: usize = 1 << 20;
/// Maximum operators per statement. The stacks of planner threads can hold many times more.
const MAX_OPERATORS: usize = 1_000;
/// Maximum nesting. The parser's own, lower limit does not apply to types, intervals or `EXPLAIN`.
const MAX_NESTING: usize = 256;
/// Maximum table references per statement.
const MAX_RELATIONS: usize = 200;

fn too_large(what: String) -> Error {
    Error::new(ErrorCode::InvalidArgument, what)
}

/// Checks the length, nesting and operator count of a text before it is stored or parsed.
pub fn check_text(sql: &str) -> Result<(), Error> {
    check_statement(sql, || lexer::lexemes(sql).ok())
}

/// Like [`check_text`], for a statement that may already have its tokens.
pub(crate) fn check_statement<L: AsRef<[Lexeme]>>(
    sql: &str,
    lexemes: impl FnOnce() -> Option<L>,
) -> Result<(), Error> {
    if sql.len() > MAX_SQL {
        return Err(too_large(format!(
            "the statement is {} bytes long; the limit is {MAX_SQL}",
            sql.len()
        ))
        .because(reasons::STATEMENT_LIMIT, &[]));
    }
    // Each operator takes at least one byte.
    if sql.len() <= MAX_OPERATORS {
        return Ok(());
    }
    // The parser reports tokenizer errors before it builds an AST.
    let Some(lexemes) = lexemes() else { return Ok(()) };
    let tokens: Vec<&Token> = lexemes.as_ref().iter().map(|(token, _)| token).collect();
    check_counts(nesting(tokens.iter().copied()), count_operators(&tokens))
}

/// Checks a string that `arrow_cast` may parse as a type.
pub(crate) fn check_type_name(text: &str) -> Result<(), Error> {
    check_counts(parentheses(text), 0)
}

pub(crate) fn is_arrow_cast(function: &str) -> bool {
    ["arrow_cast", "arrow_try_cast"].iter().any(|name| function.eq_ignore_ascii_case(name))
}

/// Checks a statement whose lists may have any length, and whose parts are planned separately.
pub(crate) fn check_depth(lexemes: &[Lexeme]) -> Result<(), Error> {
    let tokens = lexemes.iter().map(|(token, _)| token);
    // Planning counts more leniently in places, and applies the exact limit.
    let operators = Some(longest_chain(tokens.clone())).filter(|count| *count > 2 * MAX_OPERATORS);
    check_counts(nesting(tokens), operators.unwrap_or(0))
}

/// Returns the most operators that can lie on one path through the syntax tree.
fn longest_chain<'a>(tokens: impl Iterator<Item = &'a Token>) -> usize {
    /// The content of a pair of brackets.
    #[derive(Default)]
    struct List {
        /// The operators that join queries, whose commas they span.
        unions: usize,
        /// The longest chain in the earlier items.
        earlier: usize,
        /// The operators of the last item, and the longest chain in its brackets.
        operators: usize,
        inner: usize,
    }
    let length = |list: &List| list.unions + list.earlier.max(list.operators + list.inner);
    let enclose =
        |inner: List, outer: List| List { inner: outer.inner.max(length(&inner)), ..outer };
    let unions = [Keyword::UNION, Keyword::EXCEPT, Keyword::MINUS, Keyword::INTERSECT];
    let mut list = List::default();
    let mut outer = Vec::new();
    for token in tokens {
        match token {
            Token::Word(word) if unions.contains(&word.keyword) => list.unions += 1,
            // These can be types or queries with commas of their own.
            Token::Lt | Token::VerticalBarRightAngleBracket => list.unions += 1,
            Token::Comma => {
                list.earlier = list.earlier.max(list.operators + list.inner);
                list.operators = 0;
                list.inner = 0;
            }
            Token::LParen | Token::LBracket | Token::LBrace => {
                list.operators += usize::from(is_operator(token));
                outer.push(std::mem::take(&mut list));
            }
            Token::RParen | Token::RBracket | Token::RBrace => {
                list = enclose(list, outer.pop().unwrap_or_default());
            }
            _ => list.operators += usize::from(is_operator(token)),
        }
    }
    length(&outer.into_iter().rev().fold(list, enclose))
}

fn check_counts(depth: usize, operators: usize) -> Result<(), Error> {
    if operators > MAX_OPERATORS {
        let hint = "for a long list of values, use `IN (...)`, `VALUES` or a join";
        return Err(too_large(format!(
            "the statement has {operators} operators; the limit is {MAX_OPERATORS} ({hint})"
        ))
        .because(reasons::STATEMENT_LIMIT, &[]));
    }
    if depth > MAX_NESTING {
        return Err(too_large(format!(
            "the statement is nested too deeply: it has {depth} levels, and the limit is \
             {MAX_NESTING}"
        ))
        .because(reasons::STATEMENT_LIMIT, &[]));
    }
    Ok(())
}

/// Returns the greatest depth of parentheses, `EXPLAIN` and successive `INTERVAL` keywords.
fn nesting<'a>(tokens: impl IntoIterator<Item = &'a Token>) -> usize {
    // The last argument of `arrow_cast` is a type in a string, which is also parsed recursively.
    let mut open = 0_usize;
    let mut intervals = 0;
    let mut deepest = 0;
    let mut has_cast = false;
    let mut explains = 0;
    for token in tokens {
        match token {
            Token::SemiColon => explains = 0,
            Token::Word(word) if word.keyword == Keyword::EXPLAIN => explains += 1,
            Token::Word(word) if word.keyword == Keyword::INTERVAL => {
                intervals += 1;
                deepest = deepest.max(intervals);
                continue;
            }
            Token::Word(word) => has_cast |= is_arrow_cast(&word.value),
            Token::LParen => open += 1,
            Token::RParen => open = open.saturating_sub(1),
            other if has_cast => deepest = deepest.max(parentheses(&other.to_string())),
            _ => {}
        }
        intervals = 0;
        deepest = deepest.max(open).max(explains);
    }
    deepest
}

/// Returns the greatest depth of the parentheses in a text.
fn parentheses(text: &str) -> usize {
    let depths = text.bytes().scan(0_usize, |open, byte| {
        *open = (*open + usize::from(byte == b'(')).saturating_sub(usize::from(byte == b')'));
        Some(*open)
    });
    depths.max().unwrap_or(0)
}

/// Counts operators, except in short alternatives such as `OR (a = 1 AND b = 2)`. BI tools send
/// hundreds of these, and each adds only one level.
fn count_operators(tokens: &[&Token]) -> usize {
    const SHORT: usize = 64;
    let is = |token: &Token, keyword| matches!(token, Token::Word(word) if word.keyword == keyword);
    let mut count = 0;
    let mut rest = tokens;
    while let Some((&token, after)) = rest.split_first() {
        count += usize::from(is_operator(token));
        rest = after;
        if is(token, Keyword::OR) {
            let mut depth = 0;
            let mut plain = rest.iter().copied().take(SHORT).take_while(|t| {
                !is(t, Keyword::OR) && !is(t, Keyword::NOT) && !is(t, Keyword::SELECT)
            });
            let end = plain.position(|t| {
                depth += i32::from(*t == Token::LParen) - i32::from(*t == Token::RParen);
                depth <= 0
            });
            rest = &rest[end.unwrap_or(0)..];
        }
    }
    count
}

fn is_operator(token: &Token) -> bool {
    match token {
        // This is not a keyword of the parser.
        Token::Word(word) if word.value.eq_ignore_ascii_case("ISNULL") => true,
        Token::Word(word) => matches!(
            word.keyword,
            Keyword::AND
                | Keyword::OR
                | Keyword::XOR
                | Keyword::NOT
                | Keyword::IS
                | Keyword::IN
                | Keyword::NOTNULL
                | Keyword::OVERLAPS
                | Keyword::OF
                | Keyword::BETWEEN
                | Keyword::LIKE
                | Keyword::ILIKE
                | Keyword::SIMILAR
                | Keyword::RLIKE
                | Keyword::REGEXP
                | Keyword::COLLATE
                | Keyword::AT
                | Keyword::DIV
                | Keyword::UNION
                | Keyword::EXCEPT
                | Keyword::MINUS
                | Keyword::INTERSECT
                | Keyword::JOIN
        ),
        Token::Comma
        | Token::LParen
        | Token::RParen
        | Token::Period
        | Token::SemiColon
        | Token::EOF => false,
        Token::Whitespace(_) | Token::Number(..) | Token::Char(_) | Token::Placeholder(_) => false,
        Token::SingleQuotedString(_)
        | Token::DoubleQuotedString(_)
        | Token::NationalStringLiteral(_) => false,
        Token::EscapedStringLiteral(_)
        | Token::UnicodeStringLiteral(_)
        | Token::HexStringLiteral(_) => false,
        Token::DollarQuotedString(_)
        | Token::SingleQuotedByteStringLiteral(_)
        | Token::DoubleQuotedByteStringLiteral(_) => false,
        _ => true,
    }
}

/// Checks the number of table references, each of which adds a level to the join tree.
pub fn check_relations(statement: &Statement) -> Result<(), Error> {
    let mut relations = 0;
    let _ = visit_relations(statement, |_| {
        relations += 1;
        std::ops::ControlFlow::<()>::Continue(())
    });
    if relations > MAX_RELATIONS {
        return Err(too_large(format!(
            "the statement references {relations} tables; the limit is {MAX_RELATIONS}"
        ))
        .because(reasons::STATEMENT_LIMIT, &[]));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    //! Tests that oversized statements are rejected before they can overflow the stack.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use datafusion::sql::sqlparser::dialect::PostgreSqlDialect;
    use datafusion::sql::sqlparser::parser::Parser;

    use super::{check_relations, check_text};

    fn refused(sql: &str) -> Option<String> {
        check_text(sql).err().map(|e| e.message)
    }

    #[test]
    fn chains_of_any_operator_are_counted() {
        for link in [
            " OR 1=2",
            " AND a",
            "+1",
            "||'x'",
            "::int",
            "[1]",
            " UNION SELECT 1",
            " IS NULL",
            " ISNULL",
            " NOTNULL",
            " OVERLAPS a",
            " MEMBER OF (a)",
            " COLLATE c",
            " -1",
            "->'k'",
            " AT TIME ZONE 'UTC'",
            " JOIN t USING (a)",
        ] {
            let sql = format!("SELECT 1 {}", link.repeat(100_000 / link.len()));
            assert!(refused(&sql).unwrap().contains("operators; the limit is 1000"), "{link}");
        }
        assert!(refused(&format!("SELECT {}1", "NOT ".repeat(5_000))).is_some());
        assert!(refused(&"x".repeat(2 << 20)).unwrap().contains("bytes long"));
    }

    #[test]
    fn long_lists_and_strings_are_accepted() {
        let values: Vec<String> = (0..50_000).map(|i| i.to_string()).collect();
        assert_eq!(refused(&format!("SELECT a FROM t WHERE a IN ({})", values.join(", "))), None);
        assert_eq!(
            refused(&format!("SELECT '{}' AS \"and or not\"", " OR 1=1".repeat(10_000))),
            None
        );
        let columns: Vec<String> = (0..600).map(|i| format!("t.c{i} AS d{i}")).collect();
        assert_eq!(
            refused(&format!("SELECT {} FROM t WHERE a = 1 AND b < 2", columns.join(", "))),
            None
        );
    }

    #[test]
    fn comma_joined_tables_are_counted() {
        let parsed = |n: usize| {
            let tables: Vec<String> = (0..n).map(|i| format!("t AS t{i}")).collect();
            Parser::parse_sql(
                &PostgreSqlDialect {},
                &format!("SELECT 1 FROM {}", tables.join(", ")),
            )
            .unwrap()
        };
        assert!(check_relations(&parsed(5_000)[0]).is_err());
        assert!(check_relations(&parsed(100)[0]).is_ok());
    }
}
