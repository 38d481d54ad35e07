//! Tests of inferred types and names, and of their widening.
#![expect(clippy::unwrap_used, reason = "tests")]

mod decisions;

use arrow_array::BinaryViewArray;
use lakewright_connector::csv::{Dialect, Quotes};
use lakewright_connector::{DeclaredColumn, DeclaredType, PayloadFormat, RawBatch};
use lakewright_proto::SourcePosition;
use lakewright_storage::pack::Pack;
use lakewright_storage::pack::draft::{Draft, ENTITIES};

use super::types::widen_columns;
use super::{
    Ambiguity, DayPosition, DecimalSeparator, Field, FormatHints, Inference, Table, column_name,
    table_name,
};

const NO_HINTS: FormatHints = FormatHints { days: None, points: None };
const HINTS: FormatHints =
    FormatHints { days: Some(DayPosition::Second), points: Some(DecimalSeparator::Comma) };

fn batch(format: PayloadFormat, lines: impl Iterator<Item = String>) -> RawBatch {
    RawBatch::new(format, BinaryViewArray::from_iter_values(lines), SourcePosition(String::new()))
}

/// Returns CSV records. `;` separates cells and `|` separates rows.
fn csv(header: &str, rows: &str) -> RawBatch {
    let format = PayloadFormat::Csv(Dialect { delimiter: b';', quotes: Quotes::Doubled });
    let csv_header = Some(header.split(';').map(str::to_owned).collect());
    RawBatch { csv_header, ..batch(format, rows.split('|').map(str::to_owned)) }
}

fn json(name: &str, values: &str) -> RawBatch {
    batch(PayloadFormat::Json, values.split('|').map(|value| format!("{{\"{name}\":{value}}}")))
}

fn declared(declared: DeclaredType, values: &str) -> RawBatch {
    let columns = vec![DeclaredColumn::new("ts".to_owned(), declared)];
    RawBatch { columns, ..json("ts", values) }
}

fn infer(batches: &[RawBatch], hints: FormatHints) -> Table {
    let mut inference = Inference::default();
    batches.iter().for_each(|batch| inference.take(batch));
    inference.finish("t", hints)
}

fn shown(field: &Field) -> String {
    format!("{} {}", field.kind, field.format.as_deref().unwrap_or("")).trim().to_owned()
}

fn type_of(batch: RawBatch) -> String {
    shown(&infer(&[batch], NO_HINTS).fields[0])
}

fn parse(text: &str) -> Pack {
    Pack::parse(&[("entities.yaml".to_owned(), text.as_bytes().to_vec())]).unwrap()
}

#[test]
fn untyped_text_gets_a_type_that_preserves_it() {
    for (values, expected) in [
        ("1|-20|NA", "int64"),
        ("9223372036854775807|1", "int64"),
        ("1000000000000000000|9223372036854775808", "decimal(23,0)"),
        ("12.50|7.5|0|0.00|+1.25", "decimal(18,2)"),
        ("19.990000000000002|5.25", "decimal(18,2)"),
        ("0.5|1.000000000000000001", "decimal(26,18)"),
        ("1e-10|1e-30", "float64"),
        ("1.200,50 €|980,50", "decimal(18,2) 1.234,56"),
        ("$5.00|($1,200.00)", "decimal(18,2) 1,234.56"),
        ("1,234,567|12", "int64 1,234.56"),
        ("Yes|no", "bool"),
        ("TRUE", "bool"),
        ("05.03.2026", "date %d.%m.%Y"),
        ("2026-03-05|2026-03-06 00:00:00", "date"),
        ("2026-03-05T00:00:00+01:00", "timestamp"),
        ("2026-03-05 17:15:00.123456000", "local_timestamp"),
        ("1.5|NaN|-inf", "float64"),
    ] {
        assert_eq!(type_of(csv("x", values)), expected, "{values}");
    }
}

#[test]
fn values_that_a_type_would_change_stay_text() {
    let placeholder = format!("{}pending", "17|".repeat(500));
    for values in [
        "+4930555010|+4930555011",
        "+1 555 010 222",
        "7|007",
        "-007",
        "01.10",
        "31E2|40",
        "2.2|2.3|2.20",
        "1.|2.",
        "41:30|08:15",
        "£5.00|$5.00",
        "5 USD|5 CAD",
        "50%|0.5",
        "(12,50)|(3,4)",
        "10.100.200.250",
        "3/25/61",
        "2026.1.5",
        "2026-02-28|2026-02-30",
        "2026-03-05T17:15:00.123456789Z",
        "2026-03-05T17:15:00Z|2026-03-05T17:15:00",
        "NO|NO",
        "ja|no",
        "yes|no|none",
        "1234567890123456789012345678901234567891",
        placeholder.as_str(),
    ] {
        assert_eq!(type_of(csv("x", values)), "string", "{values}");
    }
}

#[test]
fn name_hints_match_whole_words() {
    for (name, expected) in [
        ("createdAt", "timestamp"),
        ("event_time_utc", "timestamp"),
        ("mandate", "int64"),
        ("net_cents", "int64"),
        ("updated_by", "int64"),
        ("date_id", "int64"),
        ("zipped", "int64"),
        ("phone_calls", "int64"),
        ("Phone Number 2", "string"),
    ] {
        assert_eq!(type_of(csv(name, "1772730900")), expected, "{name}");
    }
    assert_eq!(type_of(csv("app_version", "1.9|1.10")), "string");
    assert_eq!(type_of(csv("conversion", "1.9|1.10")), "decimal(18,2)");
    assert_eq!(type_of(csv("unit_price", "1.1|1.10")), "decimal(18,2)");
}

#[test]
fn reports_ambiguous_formats() {
    let types = |rows, hints| {
        let table = infer(&[csv("a;b", rows)], hints);
        (table.fields.iter().map(shown).collect::<Vec<_>>().join(", "), table.ambiguities)
    };
    let ambiguities = vec![
        Ambiguity::DayPosition("a".into(), "03/04/2026".into()),
        Ambiguity::DecimalSeparator("b".into(), "$12.500".into()),
    ];
    assert_eq!(types("03/04/2026;$12.500", NO_HINTS), ("string, string".into(), ambiguities));
    assert_eq!(types("03/04/2026;12.500", HINTS).0, "date %m/%d/%Y, int64 1.234,56");
    // Another column resolves the ambiguity, unless it is text.
    assert_eq!(types("03/04/2026;30/04/2026", NO_HINTS).0, "date %d/%m/%Y, date %d/%m/%Y");
    assert_eq!(types("1.250;7,5", NO_HINTS).0, "int64 1.234,56, decimal(18,1) 1.234,56");
    assert_eq!(types("1.250;(7,5)", NO_HINTS).1.len(), 1);
}

#[test]
fn json_keeps_its_own_types() {
    for (values, expected) in [
        ("10115|2", "int64"),
        ("1.125|2.250", "decimal(18,3)"),
        ("true|null", "bool"),
        ("null", "string"),
        (r#""12"|"13""#, "string"),
        (r#""true""#, "string"),
        (r#"1|"n/a""#, "string"),
        ("1|true", "string"),
        (r#""05.03.2026""#, "string"),
        (r#""2026-03-05""#, "date"),
        (r#""2026-03-05T00:00:00""#, "local_timestamp"),
        (r#""x"|{"a":1}|2"#, "jsonb"),
    ] {
        assert_eq!(type_of(json("zip", values)), expected, "{values}");
    }
}

#[test]
fn declared_types_are_not_guessed() {
    for (kind, values, expected) in [
        (DeclaredType::Text, r#""2026-03-05""#, "string"),
        (DeclaredType::Integer, "1772730900", "int64"),
        (DeclaredType::Integer, "99999999999999999999", "decimal(38,0)"),
        (DeclaredType::Decimal(Some((9, 3))), r#""9.500""#, "decimal(9,3)"),
        (DeclaredType::Decimal(Some((78, 0))), "1", "string"),
        (DeclaredType::Decimal(None), r#"70|"NaN""#, "decimal(38,20)"),
        (DeclaredType::Number, "0.3333333333333333", "float64"),
        (DeclaredType::Float, "1", "float64"),
        (DeclaredType::Date, "null", "date"),
        (DeclaredType::Json, "7", "jsonb"),
    ] {
        assert_eq!(type_of(declared(kind, values)), expected, "{kind:?}");
    }
    for (other, expected) in [
        (declared(DeclaredType::Float, "0.5"), "decimal(18,1)"),
        (declared(DeclaredType::Text, r#""2""#), "string"),
        (csv("ts", "x"), "string"),
    ] {
        let table = infer(&[declared(DeclaredType::Integer, "1"), other], NO_HINTS);
        assert_eq!(shown(&table.fields[0]), expected);
    }
}

#[test]
fn sampled_numbers_are_floats_only_when_lossless() {
    for (values, expected) in [
        ("12.5|0.000001", "decimal(38,6)"),
        ("0.5|0.3333333333333333", "float64"),
        ("1.5e-30|NaN", "float64"),
        ("0.1234567|1.000000000000000001", "decimal(38,18)"),
    ] {
        let mut field = infer(&[json("x", values)], NO_HINTS).fields.remove(0);
        field.allow_for_unsampled();
        assert_eq!(shown(&field), expected, "{values}");
    }
}

/// Returns the new type of the column `x`, or the value that it would misread.
fn widened(pack: &str, later: RawBatch) -> String {
    let mut draft = Draft::read(&[(ENTITIES.to_owned(), pack.into())]).unwrap();
    let table = infer(&[later], HINTS);
    match widen_columns(&mut draft.entities[0], &table, &parse(pack).entities()[0]) {
        Ok(notices) => {
            parse(&draft.render().unwrap());
            let changes = notices.into_iter().filter(|text| !text.starts_with("in x, every"));
            changes.collect::<String>().replace("widened x to ", "")
        }
        Err((refusal, _)) => format!("misreads {}", refusal.split('"').nth(1).unwrap()),
    }
}

#[test]
fn later_files_widen_a_column_unless_it_would_misread_them() {
    for (first, later, expected) in [
        ("7", "8|NA", ""),
        ("7", "0.25", "decimal(21,2)"),
        ("7", "9223372036854775808", "decimal(19,0)"),
        ("7", "007", "string"),
        ("12.50", "123456789012345678", "decimal(20,2)"),
        ("12.50", "19.990000000000002", ""),
        ("12.50", "1e-30", "string"),
        ("12.50", "1.234,50|7,5", ""),
        ("12.50", "5%", "string"),
        ("12.50", "12.500", "misreads 12.500"),
        ("1.234,50", "12.500|7", ""),
        ("1'234.50", "open", "string"),
        ("$1.50", "$2.50|3", ""),
        ("$1.50", "€2.50", "string"),
        ("1e-30", "9007199254740993", "string"),
        ("yes|no", "no", ""),
        ("yes|no", "no|perhaps", "string"),
        ("2026-01-31", "2026-02-01 10:00", "local_timestamp"),
        ("2026-01-31 10:00", "2026-02-01T10:00:00Z", "string"),
        ("2026-01-31", "2026-02-01T10:00:00Z", "timestamp"),
        ("2026-01-31", "2026-02-27|2026-02-30", "string"),
        ("2026-01-31 10:00", "never", "string"),
        ("31.01.2026", "2026-01-31", "string"),
        ("01/31/2026", "01/02/2026", ""),
        ("31/01/2026", "01/01/2026", "misreads 03/04/2026"),
        ("soon", "12.500", ""),
    ] {
        let pack = Table::pack("t", &[infer(&[csv("x", first)], NO_HINTS)]).render().unwrap();
        assert_eq!(widened(&pack, csv("x", later)), expected, "{first}, then {later}");
        assert_eq!(widened(&pack, json("x", "[1]")), "jsonb", "{first}");
    }
}

#[test]
fn types_that_the_user_chose_are_kept() {
    let pack = Table::pack("t", &[infer(&[csv("x", "31.01.2026")], NO_HINTS)]).render().unwrap();
    assert_eq!(widened(&pack.replace("%Y", "%y"), csv("x", "28.02.26")), "");
    assert_eq!(widened(&pack.replace(", on_error: null_and_flag", ""), csv("x", "soon")), "");
}

#[test]
fn any_name_gives_a_valid_pack() {
    for (name, expected) in [
        ("Größe closeDate", "grosse_close_date"),
        ("Новый Клиент", "новый_клиент"),
        ("ﾃﾞｰﾀ（円）", "データ_円"),
        ("고객 이름", "고객_이름"),
        ("ग्राहक", "ग्राहक"),
        ("2026年", "c_2026年"),
        ("?", "column"),
    ] {
        assert_eq!(column_name(name), expected);
    }
    let long = "売".repeat(30);
    assert_ne!(table_name(&format!("{long}東.csv")), table_name(&format!("{long}西.csv")));
    let header = format!("null;True;a | b;name;Name;1{long};1{long}上");
    let table = infer(&[csv(&header, "1;2;3;4;5;6;7")], NO_HINTS);
    assert_eq!(
        parse(&Table::pack("t", &[table]).render().unwrap()).entities()[0].fields().len(),
        7
    );
}
