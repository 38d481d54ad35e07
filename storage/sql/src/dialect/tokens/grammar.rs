//! The parser's generic dialect with PostgreSQL's operators and their precedence.

use std::any::TypeId;

use datafusion::sql::sqlparser::ast::{BinaryOperator, Expr, UnaryOperator};
use datafusion::sql::sqlparser::dialect::{Dialect, GenericDialect};
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::parser::{Parser, ParserError};
use datafusion::sql::sqlparser::tokenizer::Token;

use crate::functions::forms::from_template;
use crate::rewrite::precedence::call;

/// The precedence of `||`, `->` and similar operators: between comparison and addition.
const OTHER: u8 = 25;
/// The precedence of `^`: above multiplication.
const POWER: u8 = 41;

type Parsed = Result<Expr, ParserError>;

#[derive(Debug)]
pub(super) struct Grammar {
    /// Whether a join without a condition encloses the next, as in `a JOIN b JOIN c ON … ON …`.
    pub(super) nests_joins: bool,
}

macro_rules! as_generic {
    ($($feature:ident)*) => {
        $(fn $feature(&self) -> bool {
            GenericDialect.$feature()
        })*
    };
}

impl Dialect for Grammar {
    as_generic! {
        supports_unicode_string_literal supports_partition_by_after_order_by
        supports_array_join_syntax supports_group_by_expr supports_group_by_with_modifier
        supports_connect_by supports_match_recognize
        supports_pipe_operator supports_start_transaction_modifier
        supports_window_function_null_treatment_arg supports_dictionary_syntax
        supports_window_clause_named_window_reference supports_parenthesized_set_variables
        supports_select_wildcard_except support_map_literal_syntax allow_extract_custom
        allow_extract_single_quotes supports_extract_comma_syntax
        supports_create_view_comment_syntax supports_parens_around_table_factor
        supports_values_as_table_factor supports_create_index_with_clause
        supports_explain_with_utility_options supports_limit_comma supports_update_order_by
        supports_from_first_select supports_projection_trailing_commas
        supports_asc_desc_in_column_definition supports_try_convert
        supports_bitwise_shift_operators supports_comment_on supports_load_extension
        supports_named_fn_args_with_assignment_operator supports_struct_literal
        supports_empty_projections supports_nested_comments supports_multiline_comment_hints
        supports_user_host_grantee supports_string_escape_constant
        supports_array_typedef_with_brackets supports_match_against supports_set_names
        supports_comma_separated_set_assignments supports_filter_during_aggregation
        supports_select_wildcard_exclude supports_data_type_signed_suffix supports_interval_options
        supports_quote_delimited_string supports_select_wildcard_replace
        supports_select_wildcard_ilike supports_select_wildcard_rename supports_optimize_table
        supports_install supports_detach supports_prewhere supports_with_fill supports_limit_by
        supports_interpolate supports_settings supports_select_format
        supports_comment_optimizer_hint supports_constraint_keyword_without_name
        supports_key_column_option supports_comma_separated_trim supports_cte_without_as
        supports_select_item_multi_column_alias supports_xml_expressions
    }

    fn supports_left_associative_joins_without_parens(&self) -> bool {
        !self.nests_joins
    }

    fn dialect(&self) -> TypeId {
        GenericDialect.dialect()
    }

    fn is_identifier_start(&self, ch: char) -> bool {
        GenericDialect.is_identifier_start(ch)
    }

    fn is_identifier_part(&self, ch: char) -> bool {
        GenericDialect.is_identifier_part(ch)
    }

    fn is_column_alias(&self, word: &Keyword, parser: &mut Parser<'_>) -> bool {
        let starts_upsert = *word == Keyword::ON && parser.peek_keyword(Keyword::CONFLICT);
        is_name(*word, parser) || !starts_upsert && GenericDialect.is_column_alias(word, parser)
    }

    fn is_table_alias(&self, word: &Keyword, parser: &mut Parser<'_>) -> bool {
        is_name(*word, parser) || GenericDialect.is_table_alias(word, parser)
    }

    fn get_next_precedence(&self, parser: &Parser<'_>) -> Option<Result<u8, ParserError>> {
        use Token::*;
        Some(Ok(match &parser.peek_token_ref().token {
            Caret => POWER,
            Ampersand | Arrow | ArrowAt | AtArrow | CaretAt | HashArrow | HashLongArrow
            | HashMinus | LongArrow | Overlap | Pipe | Sharp | ShiftLeft | ShiftRight
            | StringConcat => OTHER,
            // A parameter cannot follow an operand.
            Placeholder(sign) if sign == "?" => OTHER,
            _ => return None,
        }))
    }

    fn parse_prefix(&self, parser: &mut Parser<'_>) -> Option<Parsed> {
        if parser.consume_token(&Token::Minus) {
            let negate = |value| Expr::UnaryOp { op: UnaryOperator::Minus, expr: Box::new(value) };
            return Some(parser.parse_subexpr(POWER).map(negate));
        }
        let function = match () {
            () if parser.consume_token(&Token::PGSquareRoot) => "sqrt",
            () if parser.consume_token(&Token::PGCubeRoot) => "cbrt",
            () if parser.consume_token(&Token::AtSign) => "abs",
            () => return None,
        };
        Some(parser.parse_subexpr(OTHER).map(|value| call(function, vec![value])))
    }

    fn parse_infix(&self, parser: &mut Parser<'_>, left: &Expr, precedence: u8) -> Option<Parsed> {
        let symmetric = [Keyword::NOT, Keyword::BETWEEN, Keyword::SYMMETRIC];
        let is_negated = parser.parse_keywords(&symmetric);
        if is_negated || parser.parse_keywords(&symmetric[1..]) {
            return Some(between_symmetric(parser, left, is_negated));
        }
        let op = match () {
            () if parser.consume_token(&Token::Sharp) => BinaryOperator::PGBitwiseXor,
            () if !parser.consume_token(&Token::Placeholder("?".into())) => return None,
            () if parser.consume_token(&Token::Pipe) => BinaryOperator::QuestionPipe,
            () if parser.consume_token(&Token::Ampersand) => BinaryOperator::QuestionAnd,
            () => BinaryOperator::Question,
        };
        let right = parser.parse_subexpr(precedence).map(Box::new);
        Some(right.map(|right| Expr::BinaryOp { left: Box::new(left.clone()), op, right }))
    }
}

/// Returns whether a word that only other dialects reserve does not start their clause.
fn is_name(word: Keyword, parser: &Parser<'_>) -> bool {
    use Keyword::{BY, CLUSTER, FORMAT, GLOBAL, OPEN, OUTPUT, SAMPLE, SETTINGS, SORT, START, VIEW};
    [CLUSTER, FORMAT, GLOBAL, OPEN, OUTPUT, SAMPLE, SETTINGS, SORT, START, VIEW].contains(&word)
        && match &parser.peek_token_ref().token {
            Token::Word(next) => next.keyword != BY,
            next => !matches!(next, Token::LParen | Token::Number(..)),
        }
}

fn between_symmetric(parser: &mut Parser<'_>, value: &Expr, is_negated: bool) -> Parsed {
    let low = parser.parse_subexpr(OTHER - 1)?;
    parser.expect_keyword_is(Keyword::AND)?;
    let operands = vec![value.clone(), low, parser.parse_subexpr(OTHER - 1)?];
    let not = if is_negated { "NOT" } else { "" };
    from_template(&format!("({not} ($1 BETWEEN $2 AND $3 OR $1 BETWEEN $3 AND $2))"), operands)
        .ok_or(ParserError::RecursionLimitExceeded)
}
