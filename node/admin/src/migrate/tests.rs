//! Tests of the rewrites. The results of stored lakes are compared in `tests/python/upgrade`.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_schema::DataType;
use datafusion::sql::sqlparser::ast::Query;
use lakewright_storage::pack::Pack;

use super::operands::{self, Rules, Truncation};
use super::text::{for_review, parse, print, review_advice};
use super::types::{Type, Types};
use super::{patterns, syntax};

type Rewrite<'a> = &'a dyn Fn(&mut Query) -> Result<(), &'static str>;

/// Checks the rewrite of each query, and that a second rewrite changes nothing.
fn check(rewrite: Rewrite<'_>, cases: &[(&str, &str)]) {
    for (old, expected) in cases {
        let expected = parse(expected).unwrap().to_string();
        for text in [*old, expected.as_str()] {
            let mut query = parse(text).unwrap();
            rewrite(&mut query).unwrap();
            assert_eq!(query.to_string(), expected, "{text}");
        }
    }
}

fn check_unchanged(rewrite: Rewrite<'_>, queries: &[&str]) {
    check(rewrite, &Vec::from_iter(queries.iter().map(|query| (*query, *query))));
}

fn check_refused(rewrite: Rewrite<'_>, cases: &[(&str, &str)]) {
    for (old, advice) in cases {
        let refusal = rewrite(&mut parse(old).unwrap()).unwrap_err();
        assert!(refusal.contains(advice), "{old}: {refusal}");
    }
}

fn types(declarations: &[(&str, DataType)]) -> Types {
    let typed = declarations.iter().map(|(text, declared)| {
        let mut query = parse(&format!("SELECT 1 WHERE {text}")).unwrap();
        let expr = super::text::first_select(&mut query.body).unwrap().selection.take().unwrap();
        (expr, Type { declared: declared.clone(), is_real: *text == "rate" })
    });
    Types(typed.collect())
}

#[test]
fn syntax_keeps_its_meaning() {
    let rewrite = |query: &mut Query| syntax::rewrite(query, false);
    let cases = [
        ("SELECT t AT TIME ZONE '+02:00'", "SELECT t AT TIME ZONE 'UTC-02:00'"),
        ("SELECT timezone('-0530', t)", "SELECT timezone('UTC+05:30', t)"),
        ("SELECT date_trunc('day', t, '+02')", "SELECT date_trunc('day', t, 'UTC-02')"),
        (
            "SELECT user, (SELECT user) FROM t WHERE localtimestamp > t.user",
            r#"SELECT "user", (SELECT current_user AS "user") FROM t WHERE "localtimestamp" > t.user"#,
        ),
        ("SELECT s::char, s::char(3)", "SELECT s::text, s::varchar(3)"),
        ("SELECT s::bytea", "SELECT arrow_cast(s, 'Binary')"),
        ("SELECT t.a[-1], a[n][2]", "SELECT array_element(t.a, -1), (array_element(a, n))[2]"),
        ("SELECT a[-2:-1]", "SELECT array_slice(a, -2, -1)"),
        ("SELECT generate_series(1, 3)", "SELECT array_slice(generate_series(1, 3), 1, -1)"),
        ("SELECT json_object_keys(d)", "SELECT json_keys(d)"),
    ];
    check(&rewrite, &cases);
    let same = [
        "SELECT t AT TIME ZONE 'Europe/Berlin', t AT TIME ZONE '+00:00', a[1], a[1:2]",
        "SELECT unnest(generate_series(1, 3)), 'ab'::bytea FROM generate_series(1, 2)",
        "SELECT * FROM a JOIN b USING (id)",
        "SELECT generate_series(a, b, INTERVAL '1 day')::date, (d::jsonb)[-1]",
    ];
    check_unchanged(&rewrite, &same);
    let refused = [
        ("SELECT * FROM a JOIN b USING (id) ORDER BY 1", "name the columns"),
        ("SELECT array_dims(a)", "array_length"),
        ("SELECT * FROM a JOIN b USING (id) UNION SELECT * FROM c", "name the columns"),
    ];
    check_refused(&rewrite, &refused);
}

#[test]
fn a_model_already_followed_postgresql() {
    let rewrite = |query: &mut Query| syntax::rewrite(query, true);
    let same = ["SELECT t AT TIME ZONE '+02:00', user, a[-1], s::char, generate_series(1, 3)"];
    check_unchanged(&rewrite, &same);
    let rewrite = |query: &mut Query| patterns::rewrite(query, true, None);
    check_unchanged(&rewrite, &[r"SELECT s ~ '\b'"]);
    let cases = [
        ("SELECT regexp_replace(s, 'a', '$0')", r"SELECT regexp_replace(s, 'a', '\&')"),
        ("SELECT s ~ p", "SELECT s ~ rust_pattern(p)"),
    ];
    check(&rewrite, &cases);
}

#[test]
fn patterns_and_replacements_keep_their_meaning() {
    let rewrite = |query: &mut Query| patterns::rewrite(query, false, None);
    let cases = [
        (r"SELECT s !~ '\bwon\B\\b', s ~ $$\ba$$", r"SELECT s !~ '\ywon\Y\\b', s ~ '\ya'"),
        (r"SELECT s ~ ('\b' || word)", r"SELECT s ~ (rust_pattern('\b' || word))"),
        (r"SELECT s ~ ANY(ARRAY['\b', p])", r"SELECT s ~ ANY(ARRAY['\y', rust_pattern(p)])"),
        (
            "SELECT substring(s FROM '^' || p)",
            "SELECT (regexp_match(s, rust_pattern('^' || p)))[1]",
        ),
        (
            r"SELECT regexp_replace(s, '\b(a)', '<$1>')",
            r"SELECT regexp_replace(s, '\y(a)', '<\1>')",
        ),
        (
            "SELECT regexp_replace(s, p, '$1')",
            "SELECT regexp_replace(s, rust_pattern(p), rust_replacement('$1', p))",
        ),
        (
            "SELECT regexp_replace(s, '(a)', r), regexp_replace(s, '(a)', r, 2)",
            "SELECT regexp_replace(s, '(a)', rust_replacement(r, '(a)')), \
                regexp_replace(s, '(a)', rust_replacement(r), 2)",
        ),
        (
            "SELECT regexp_replace(s, '(a)', '$1 $$1')",
            "SELECT regexp_replace(s, '(a)', rust_replacement('$1 $$1', '(a)'))",
        ),
    ];
    check(&rewrite, &cases);
    let same = [
        "SELECT regexp_replace(s, 'a', '$5'), regexp_replace(s, '(a)', '$1', 2)",
        "SELECT substring(s FROM n)",
    ];
    check_unchanged(&rewrite, &same);
    let refused = [
        ("SELECT regexp_replace(s, '(a)(a)(a)(a)(a)(a)(a)(a)(a)(a)', '$10')", "ordinary character"),
        ("SELECT s ~ ANY(SELECT p FROM t)", "word boundaries"),
    ];
    check_refused(&rewrite, &refused);
}

#[test]
fn a_setting_keeps_its_meaning_as_a_pattern() {
    let file = r"
pack: p
settings: {word: '\bwon', plain: won, group: '$1', n: 2}
entities:
  - {name: t, table: t, streams: [t], key: {path: $.id}, fields: [{name: id, type: string, from: $.id}]}";
    let pack = Pack::parse(&[("entities.yaml".to_owned(), file.as_bytes().to_vec())]).unwrap();
    let rewrite = |query: &mut Query| patterns::rewrite(query, false, Some(pack.settings()));
    let cases = [
        (
            r#"SELECT s ~ "${word}""#,
            r#"SELECT s ~ replace(replace(replace("${word}", '\\', '\x5c'), '\b', '\y'), '\B', '\Y')"#,
        ),
        (
            r#"SELECT regexp_replace(s, '(a)', "${group}")"#,
            r#"SELECT regexp_replace(s, '(a)', rust_replacement("${group}", '(a)'))"#,
        ),
    ];
    check(&rewrite, &cases);
    let same = [r#"SELECT regexp_replace(s, "${plain}", "${plain}"), substring(s FROM "${n}")"#];
    check_unchanged(&rewrite, &same);
}

#[test]
fn conditions_and_reals_keep_their_values() {
    let rules = Rules { tolerates_zero: true, has_real: true, ..Rules::default() };
    let operands = types(&[
        ("rate", DataType::Float64),
        ("price", DataType::Float64),
        ("(d + INTERVAL '1 day')", DataType::Date32),
    ]);
    let quotients = types(&[("n / m", DataType::Int64)]);
    let rewrite = |query: &mut Query| operands::rewrite(query, rules, &operands, &quotients);
    let cases = [
        ("SELECT 1 WHERE NOT (a / b > 1)", "SELECT 1 WHERE NOT (a / nullif(b, 0) > 1)"),
        ("SELECT 1 FROM t JOIN u ON a % b = 0", "SELECT 1 FROM t JOIN u ON a % nullif(b, 0) = 0"),
        (
            "SELECT t AT TIME ZONE z",
            r"SELECT t AT TIME ZONE regexp_replace(regexp_replace(z, '^\+', 'UTC-'), '^-', 'UTC+')",
        ),
        ("SELECT 1 WHERE mod(a, b) = 0", "SELECT 1 WHERE mod(a, nullif(b, 0)) = 0"),
        (
            "WITH s AS (SELECT a / b AS q) SELECT 1 FROM s, (SELECT c / d AS r) AS t WHERE q > r",
            "WITH s AS (SELECT a / nullif(b, 0) AS q) \
                SELECT 1 FROM s, (SELECT c / nullif(d, 0) AS r) AS t WHERE q > r",
        ),
        ("SELECT won OR a / b > 1", "SELECT won OR a / nullif(b, 0) > 1"),
        ("SELECT sum(a / b) FILTER (WHERE won)", "SELECT sum(a / nullif(b, 0)) FILTER (WHERE won)"),
        (
            "SELECT a / b GROUP BY a / b HAVING a / b > 1",
            "SELECT a / nullif(b, 0) GROUP BY a / nullif(b, 0) HAVING a / nullif(b, 0) > 1",
        ),
        ("SELECT rate > 0.1", "SELECT CAST(CAST(rate AS TEXT) AS DOUBLE PRECISION) > 0.1"),
        ("SELECT (d + INTERVAL '1 day') - e", "SELECT CAST((d + INTERVAL '1 day') AS DATE) - e"),
    ];
    check(&rewrite, &cases);
    check_unchanged(&rewrite, &["SELECT a / b, price > 0.1 WHERE a / 2 > 1 AND n / m > 1"]);
}

#[test]
fn expressions_of_the_first_releases_keep_their_values() {
    let truncation = Truncation::Always;
    let rules =
        Rules { is_before_0_4: true, truncation, keeps_fractions: true, ..Rules::default() };
    let list = DataType::new_list(DataType::Int64, true);
    let operands = types(&[
        ("sum(n)", DataType::Int64),
        ("count(*)", DataType::Int64),
        ("x", DataType::Float64),
        ("won", DataType::Boolean),
        ("nested", DataType::new_list(list.clone(), true)),
        ("numbers", list),
    ]);
    let quotients = types(&[
        ("sum(n) / count(*)", DataType::Float64),
        ("extract(year FROM d) / 10", DataType::Int32),
    ]);
    let rewrite = |query: &mut Query| operands::rewrite(query, rules, &operands, &quotients);
    let cases = [
        ("SELECT sum(n) / count(*)", "SELECT sum(n) * 1.0 / count(*)"),
        ("SELECT extract(year FROM d) / 10", "SELECT CAST(extract(year FROM d) AS BIGINT) / 10"),
        ("SELECT round(x)", "SELECT CAST(round(CAST(x AS NUMERIC)) AS DOUBLE PRECISION)"),
        ("SELECT x::int, s::jsonb", "SELECT CAST(x AS NUMERIC)::int, s::json"),
        ("SELECT concat(s, won)", "SELECT concat(s, CAST(won AS TEXT))"),
    ];
    check(&rewrite, &cases);
    check_unchanged(&rewrite, &["SELECT x / 2, round(x, 1), x::text, x::double precision::int"]);
    let refused = [
        ("SELECT numbers::text", "array_to_string"),
        ("SELECT unnest(nested)", "all dimensions"),
        ("SELECT pg_typeof(1)", "pg_typeof"),
    ];
    check_refused(&rewrite, &refused);
}

#[test]
fn printing_keeps_the_lines_of_a_string() {
    let query = parse("SELECT 'one\ntwo' AS lines FROM (SELECT 'a\n' AS b) AS t").unwrap();
    assert_eq!(parse(&print(&query)).unwrap(), query);
}

#[test]
fn a_disabled_query_keeps_its_text() {
    let disabled = for_review("SELECT 1", "use another function");
    assert_eq!(review_advice(&disabled), Some("use another function"));
    assert_eq!(parse(&disabled), parse("SELECT 1"));
}
