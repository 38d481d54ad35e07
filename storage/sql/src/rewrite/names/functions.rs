//! Adapts function calls to match PostgreSQL and DuckDB.
//!
//! - `to_date` and `to_timestamp` accept PostgreSQL patterns (`YYYY-MM-DD`) as well as `%`
//!   patterns.
//! - `power` returns a float. A decimal result would be limited to the scale of the base.
//! - `encode(x, 'base64')` pads with `=`, and `variance` is the sample variance.
//!
//! ```text
//! Before: to_date(day, 'YYYY-MM-DD')
//! After:  to_date(day, '%Y-%m-%d')
//! ```

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, CastKind, DataType, Expr, Function, FunctionArg, FunctionArgExpr,
    FunctionArguments, Ident, ObjectName, Value,
};

use crate::rewrite::syntax::take_expr;

/// Pattern keywords and their `strftime` equivalents. Each must precede any keyword that is its
/// prefix.
const PARTS: [(&str, &str); 37] = [
    ("TZH:TZM", "%:z"),
    ("SSSSS", NONE),
    ("SSSS", NONE),
    ("IYYY", "%G"),
    ("YYYY", "%Y"),
    ("HH24", "%H"),
    ("HH12", "%I"),
    ("MONTH", "%B"),
    ("YYY", NONE),
    ("IYY", NONE),
    ("DDD", "%j"),
    ("DAY", "%A"),
    ("MON", "%b"),
    ("YY", "%y"),
    ("MM", "%m"),
    ("DD", "%d"),
    ("DY", "%a"),
    ("HH", "%I"),
    ("MI", "%M"),
    ("SS", "%S"),
    ("MS", "%3f"),
    ("US", "%6f"),
    ("IW", "%V"),
    ("AM", "%p"),
    ("PM", "%p"),
    ("TZ", "%Z"),
    ("OF", "%:z"),
    ("ID", "%u"),
    ("WW", NONE),
    ("CC", NONE),
    ("IY", NONE),
    ("J", NONE),
    ("Q", "%q"),
    ("Y", NONE),
    ("D", NONE),
    ("W", NONE),
    ("I", NONE),
];

/// An invalid specifier that fails the query, used for unsupported keywords.
const NONE: &str = "%!";

/// Normalizes a function call.
pub(crate) fn normalize(call: &mut Function) {
    let name = call.name.to_string().to_lowercase();
    let FunctionArguments::List(list) = &mut call.args else { return };
    let values = list.args.iter_mut().filter_map(|arg| match arg {
        FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) => Some(value),
        _ => None,
    });
    match name.as_str() {
        "variance" => call.name = ObjectName::from(vec![Ident::new("var_samp")]),
        "encode" => {
            for value in values {
                let Expr::Value(literal) = value else { continue };
                if matches!(&literal.value, Value::SingleQuotedString(format) if format.eq_ignore_ascii_case("base64"))
                {
                    literal.value = Value::SingleQuotedString("base64pad".to_owned());
                }
            }
        }
        "power" | "pow" => values.for_each(|value| *value = cast_to_double(take_expr(value))),
        "to_date" | "to_timestamp" => {
            let mut values: Vec<&mut Expr> = values.collect();
            let Some((read_from, patterns)) = values.split_first_mut() else { return };
            for value in &mut *patterns {
                let Expr::Value(literal) = &mut **value else { continue };
                let Value::SingleQuotedString(pattern) = &mut literal.value else { continue };
                if let Some(read) = read(pattern) {
                    *pattern = read;
                }
            }
            if let [pattern] = patterns {
                fill_missing_fields(read_from, pattern);
            }
        }
        _ => {}
    }
}

/// Defaults a missing month or day to 1 by extending both the value and the pattern.
fn fill_missing_fields(value: &mut Expr, pattern: &mut Expr) {
    let Expr::Value(literal) = pattern else { return };
    let Value::SingleQuotedString(pattern) = &mut literal.value else { return };
    let has = |parts: &[&str]| parts.iter().any(|part| pattern.contains(part));
    let missing = match (
        has(&["%Y", "%y"]),
        has(&["%m", "%b", "%B"]),
        has(&["%d", "%e", "%j", "%-d", "%F", "%D", "%s"]),
    ) {
        (true, true, false) => (" 01", " %d"),
        (true, false, false) if !has(&["%V", "%U", "%W", "%q"]) => (" 01 01", " %m %d"),
        _ => return,
    };
    pattern.push_str(missing.1);
    let more = Expr::Value(Value::SingleQuotedString(missing.0.to_owned()).into());
    let joined = Expr::BinaryOp {
        left: Box::new(take_expr(value)),
        op: BinaryOperator::StringConcat,
        right: Box::new(more),
    };
    *value = Expr::Nested(Box::new(joined));
}

fn cast_to_double(value: Expr) -> Expr {
    Expr::Cast {
        kind: CastKind::Cast,
        expr: Box::new(value),
        data_type: DataType::DoublePrecision,
        array: false,
        format: None,
    }
}

/// Converts a PostgreSQL pattern to `strftime`. Returns `None` if it already uses `%` or has no
/// date or time fields.
fn read(pattern: &str) -> Option<String> {
    if pattern.contains('%') {
        return None;
    }
    let mut out = String::new();
    let mut rest = pattern;
    let mut has_part = false;
    while let Some(next) = rest.chars().next() {
        if let Some((text, after)) =
            rest.strip_prefix('"').and_then(|quoted| quoted.split_once('"'))
        {
            out.push_str(text);
            rest = after;
            continue;
        }
        // `FM` suppresses zero padding.
        let (short, part) = match rest.get(..2).filter(|p| p.eq_ignore_ascii_case("FM")) {
            Some(_) => (true, &rest[2..]),
            None => (false, rest),
        };
        let matched_part = PARTS
            .iter()
            .find(|(name, _)| part.get(..name.len()).is_some_and(|p| p.eq_ignore_ascii_case(name)));
        match matched_part {
            Some((name, word)) => {
                has_part = true;
                let is_number =
                    matches!(*word, "%m" | "%d" | "%H" | "%I" | "%M" | "%S" | "%j" | "%V");
                out.push_str(&if short && is_number {
                    word.replace('%', "%-")
                } else {
                    (*word).to_owned()
                });
                rest = &part[name.len()..];
            }
            None => {
                out.push(next);
                rest = &rest[next.len_utf8()..];
            }
        }
    }
    has_part.then_some(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn postgres_patterns_convert_to_strftime() {
        for (pattern, read_as) in [
            ("YYYY-MM-DD", "%Y-%m-%d"),
            ("dd.mm.yyyy HH24:MI:SS.MS", "%d.%m.%Y %H:%M:%S.%3f"),
            ("YYYY-\"Q\"Q", "%Y-Q%q"),
            ("FMDD. FMMonth", "%-d. %B"),
            ("YYYY-MM-DDTHH24:MI", "%Y-%m-%dT%H:%M"),
        ] {
            assert_eq!(read(pattern).as_deref(), Some(read_as), "{pattern}");
        }
        for without_a_word in ["D", "YYY-MM", "W/MM", "MM-Y"] {
            assert!(read(without_a_word).is_some_and(|p| p.contains(NONE)), "{without_a_word}");
        }
        assert_eq!((read("%Y-%m"), read("9,999.99"), read("")), (None, None, None));
    }
}
