//! Invalid definitions are reported with their line and cause.

use super::{file_with, load, merge, source};

fn assert_errors<'a>(cases: impl IntoIterator<Item = (String, u32, &'a str)>) {
    let mut wrong = Vec::new();
    for (yaml, line, cause) in cases {
        let faults: Vec<_> = load(&yaml).faults.iter().map(ToString::to_string).collect();
        let place = format!("sales/metrics.yaml:{line}:");
        if !faults.iter().any(|fault| fault.starts_with(&place) && fault.contains(cause)) {
            wrong.push((line, cause, faults.into_iter().next()));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn rejects_invalid_expressions() {
    let cases = [
        ("SUM(x) WHERE y > 10 * 2", "ambiguous; add parentheses"),
        ("SUM(x) WHERE y - x > 0", "ambiguous; add parentheses"),
        ("SUM(x) WHERE", "expected a condition"),
        ("SUM(x) /", "at the end"),
        ("SUM(x", "expected `)`"),
        ("SUM(x))", "found `)`"),
        ("SUM()", "expected an argument"),
        ("SUM(*)", "only in COUNT(*)"),
        ("SUM(x, y)", "unexpected `,`"),
        ("SUM(x) WHERE done; SELECT 1", "unexpected `;`"),
        ("SUM(x) WHERE note = 'a", "Unterminated"),
        ("SUM(x) FILTER (WHERE done)", "write a condition as"),
        ("STDDEV(x)", "not a supported aggregate"),
        ("PERCENTILE(x, 90)", "a fraction from 0 to 1"),
        ("PERCENTILE(x)", "a fraction from 0 to 1"),
        ("ROUND(SUM(x), 1.5)", "whole number of places"),
        ("COALESCE(SUM(x))", "at least two arguments"),
        ("SUM(x) WHERE y > 2 * abs(x)", "ambiguous; add parentheses"),
        ("dealz.n", "did you mean deals"),
        ("SUM(x) / owners.n", "does not exist in model owners"),
        ("SUM(MAX(x))", "cannot be nested"),
        ("SUM(lag(x) OVER ())", "window functions"),
        ("SUM((SELECT 1))", "subqueries"),
        ("SUM(deal.x)", "without its table"),
        ("SUM($1)", "parameter"),
        ("1 + 2", "must contain an aggregate"),
        ("x", "as in SUM(x)"),
        ("absent * 2", "metric absent does not exist"),
        ("m + 1", "cycle: m -> m"),
        ("COUNT(stago)", "did you mean stage"),
        ("COUNT(*)", "one of deals, owners"),
        ("SUM(x) / COUNT(title)", "cannot span models"),
        ("SUM(x) WHERE stage = 'open'", "available: new, won, closed"),
        ("SUM(x) WHERE stage IN ('new', 'Won')", "'Won' is neither"),
        ("SUM(x) WHERE lower(stage) != 'closed'", "compare it directly"),
        ("SUM(CASE stage WHEN 'closed' THEN 1 END)", "compare it directly"),
    ];
    assert_errors(cases.map(|(text, cause)| (file_with(text), 3, cause)));
}

#[test]
fn rejects_invalid_metric_keys() {
    let cases = [
        ("dimension: [stage]", 4, "did you mean dimensions"),
        ("dimensions: stage", 4, "must be a list"),
        ("dimensions:\n      - stage\n      - day", 6, "day is not a dimension"),
        ("expression: SUM(y)", 4, "appears twice"),
        ("model: dealz", 4, "did you mean deals"),
        ("format: money", 4, "use integer, number"),
        ("order: up", 4, "asc or desc"),
        ("window: week_to_date", 4, "multiple of the model's step"),
        ("\n  - {extends: m, dimensions: [y]}", 5, "y is not a dimension"),
        ("\n  - {extends: absent}", 5, "metric absent does not exist"),
        ("at: middle", 4, "first or last"),
        ("ago: 0 months", 4, "from `1 day`"),
        ("window: 101 years", 4, "to `100 years`"),
        ("window: 30 days", 4, "multiple of the model's step"),
        ("at: last\n    ago: 1 year", 5, "only one of"),
        ("at: last\n  - {name: n, expression: m, window: all}", 5, "cannot be applied to m"),
        ("dimensions: []\n  - {name: n, expression: m, dimensions: [stage]}", 5, "does not apply"),
        ("\n  - {name: m, expression: SUM(y)}", 5, "defined twice; see sales/metrics.yaml:2"),
        ("\n  - {name: stage, expression: SUM(y)}", 5, "dimension with the same name"),
        ("\n  - {name: month, expression: SUM(y)}", 5, "reserved"),
        ("\n  - {name: m__missing, expression: SUM(y)}", 5, "is invalid"),
        ("\n  - {name: n}", 5, "`expression` is required"),
        ("\n  - {name: n, expression: COUNT(title), at: last}", 5, "to have `time`"),
        (
            "\n  - {name: a, model: deals, expression: b}\n  - {name: b, model: deals, expression: a}",
            5,
            "a -> b -> a",
        ),
        ("description: a: b", 4, "invalid YAML"),
    ];
    let metric = file_with("SUM(x)");
    assert_errors(cases.map(|(text, line, cause)| (format!("{metric}    {text}\n"), line, cause)));
}

#[test]
fn rejects_invalid_models_and_calendars() {
    let cases = [
        ("    time: opened", "column opened does not exist in deal"),
        ("    step: month", "requires `time`"),
        ("    until: today", "requires `time`"),
        ("    dimensions: [{name: x, expression: y}]", "already has a column x"),
        ("    dimensions: [{name: big, expression: z > 1}]", "column z"),
        ("    dimensions: [x, {name: x}]", "lists x twice"),
        ("    dimensions: [{name: x, order: []}]", "1 to 200 values"),
        ("dates: [deal.z]", "column z"),
        ("dates: [closes]", "expected TABLE.COLUMN"),
        ("    key: [z]", "column z"),
        ("    where: stage = 'lost'", "'lost' is neither"),
        ("    words: {stage: {closed: z}}", "column z"),
        ("    missing: {z: [x]}", "column z"),
        ("    joins: [{table: owner, take: {t: title}}]", "requires `on"),
        ("    joins: [{table: owner, on: {owner_id: code}, take: {t: title}}]", "has the form"),
        ("    joins: [{table: owner, on: {code: owner_id}, take: {x: title}}]", "already has"),
        ("  - {name: other, table: metrics.deals}", "cannot read another model"),
        ("  - {name: extra, table: owner}", "defined twice"),
        ("calendar: {zone: Mars/Olympus}", "unknown time zone"),
        ("calendar: {fiscal_year_starts: 13}", "from 1 to 12"),
        ("metric: []", "did you mean metrics"),
    ];
    let model = "models:\n  - name: extra\n    table: deal\n";
    assert_errors(cases.map(|(text, cause)| (format!("{model}{text}\n"), 4, cause)));
}

#[test]
fn reports_every_invalid_metric_in_a_file_with_a_bom_and_crlf() {
    let yaml = "\u{feff}# 売上\nmetrics:\n  - name: a\n    description: é\n    expression: >\n      \
                SUM(z)\n  - {name: b, expression: a * 2}\n  - {name: c, expression: SUM(}\n";
    let faults = load(&yaml.replace('\n', "\r\n")).faults;
    assert_eq!(faults.iter().map(|f| f.origin.line).collect::<Vec<_>>(), [5, 8], "{faults:?}");
}

#[test]
fn enforces_limits() {
    let chain = |length: u32, step: &str| {
        let link = |n: u32| {
            let expression = step.replace('m', &format!("m{}", n - 1));
            format!("  - {{name: m{n}, expression: {expression}}}\n")
        };
        let links: String = (1..=length).map(link).collect();
        format!("metrics:\n  - {{name: m0, expression: SUM(x)}}\n{links}")
    };
    let aliases = format!("[&a [{}], {}]", "x,".repeat(2000), "*a,".repeat(2000));
    assert_errors([
        (file_with(&"(".repeat(4000)), 3, "more than 64 operands"),
        (file_with(&format!("SUM({})", "(".repeat(4000))), 3, "invalid SQL"),
        (file_with(&"x".repeat(5000)), 3, "the limit is 4096"),
        (chain(40, "m + m"), 9, "more than 64 operands"),
        (chain(40, "m"), 18, "nested more than 16"),
        (chain(1000, "m"), 1002, "at most 1000 metrics"),
        ("#".repeat(300_000), 1, "split it"),
        (aliases, 1, "aliases"),
    ]);
    assert_eq!(load(&file_with(&format!("SUM({}x)", "x+".repeat(2000)))).faults, []);
}

#[test]
fn a_model_cannot_add_up_the_days_of_a_mart() {
    let faults = |days: &str, keys: &str| {
        let marts = format!("marts: [{{name: totals, description: d, sql: t.sql, days: {days}}}]");
        let models = format!("models: [{{name: totals, {keys}}}]");
        let files =
            [("marts.yaml", &*marts), ("t.sql", "SELECT x FROM deal"), ("metrics.yaml", &*models)];
        merge(&[source("sales", &files)]).faults
    };
    assert_eq!(faults("all", "table: totals"), []);
    assert!(faults("latest", "table: totals__days")[0].message.contains("add up all days"));
    assert_eq!(faults("all", "table: totals__days, time: as_of_date"), []);
    assert_eq!(faults("latest", "table: gold.totals"), []);
}
