//! Tests of a question's address, words, periods and conditions.
#![expect(clippy::unwrap_used, reason = "tests")]

use super::{Bound, Dates, Measure, Outline, Period, Question};
use crate::Calendar;

fn bind(query: &str) -> Bound {
    let measure = |name: &str, dimensions: &str| Measure {
        name: name.to_owned(),
        dimensions: dimensions.split(' ').map(str::to_owned).collect(),
        ..Measure::default()
    };
    let metrics =
        vec![measure("net_sales", "buyer day month quarter year"), measure("stock", "buyer month")];
    let outline = Outline {
        model: "shop".to_owned(),
        metrics,
        time: Some("sold_on".to_owned()),
        ..Outline::default()
    };
    Question::parse(&format!("/metrics?metric={query}")).unwrap().bind(outline).unwrap()
}

#[test]
fn an_address_preserves_the_question() {
    let values = ["buyer=A&B = 100% +é", "buyer=", "buyer", "buyer= "];
    for query in [
        "net_sales&also=stock&split=buyer&range=last_year",
        "stock&by=(total)&to=2026-01-05&where=1+%3D+1&known_at=2026",
    ] {
        let ask = bind(query).with(|question| question.filtered(values)).unwrap();
        for question in [ask.compared("2026-05-20".parse().unwrap()).unwrap(), ask.question] {
            assert_eq!(Question::parse(&question.address()), Some(question));
        }
    }
    assert_eq!(Question::parse("/sql?q=1"), None);
}

#[test]
fn the_words_name_every_part() {
    assert_eq!(
        bind("net_sales&also=stock&from=2026-01-05&f=buyer%3DAda&f=buyer&where=1<2&known_at=2026-03-01").words(),
        "Net sales and Stock by Month, from 1 January 2026, \
         where Buyer is Ada or not set, and 1<2, as known at 2026-03-01"
    );
}

#[test]
fn a_comparison_starts_from_the_chosen_period() {
    for (query, expected) in [
        ("net_sales", ""),
        ("net_sales&from=2024-02-01&to=2024-02-29", "2024-02"),
        ("net_sales&from=2024-02-03&to=2024-03-09", "2024-02-03..2024-03-09"),
        ("stock&from=2024-02-03&to=2024-03-09", "2024-02..2024-03"),
        ("net_sales&range=last_quarter", "2026-Q1"),
        ("stock&range=last_year", "2025-01..2025-12"),
        ("net_sales&range=next_90_days", "2026-05-20..2026-08-17"),
        ("net_sales&f=year%3D2023-01-01", "2023"),
    ] {
        let compared = bind(query).compared("2026-05-20".parse().unwrap()).unwrap();
        assert_eq!(
            (compared.comparison.unwrap().to.as_str(), compared.filters.len()),
            (expected, 0)
        );
    }
}

#[test]
fn the_words_name_the_days_that_are_read() {
    for (query, expected) in [
        ("net_sales&from=2025-11-20&to=2025-12-05", "from 20 November 2025 up to 5 December 2025"),
        ("stock&from=2025-11-20&to=2025-12-05", "November 2025 to December 2025"),
        ("stock&from=2025-11&to=2025-12", "from November 2025 up to December 2025"),
        ("stock&to=2025-02-03", "up to 28 February 2025"),
    ] {
        assert!(bind(query).words().ends_with(&format!("Month, {expected}")), "{query}");
    }
    let reversed = bind("net_sales&from=2025-12-05&to=2025-11").conditions().unwrap_err();
    assert!(reversed.message.ends_with("after it ends on 30 November 2025"));
}

#[test]
fn a_fiscal_year_has_the_number_of_its_end() {
    for (starts, today, range, label, first, last) in [
        (4, "2026-04-01", "this_fiscal_quarter", "FY2027 Q1", "2026-04-01", "2026-06-30"),
        (4, "2026-05-31", "last_fiscal_quarter", "FY2026 Q4", "2026-01-01", "2026-03-31"),
        (2, "2027-01-31", "this_fiscal_quarter", "FY2027 Q4", "2026-11-01", "2027-01-31"),
        (12, "2026-12-01", "last_fiscal_year", "FY2026", "2025-12-01", "2026-11-30"),
        (1, "2026-12-31", "this_fiscal_year", "FY2026", "2026-01-01", "2026-12-31"),
    ] {
        let calendar = Calendar { fiscal_year_starts: starts, ..Calendar::default() };
        let dates = Dates { range: range.to_owned(), ..Dates::default() };
        let days = [first, last].map(|day| day.parse().unwrap());
        assert_eq!(dates.bounds(&calendar, today.parse().unwrap()), Some(days.map(Some)));
        let named = Period::parse(&label.replace(' ', "-"), &calendar).unwrap();
        assert_eq!((named.days(), named.label().as_str()), (days, label));
        assert_eq!(Period::around(named.grain, days[1], &calendar), named);
    }
    assert!(Period::parse("FY2026-03", &Calendar::default()).is_err());
}

#[test]
fn a_period_stands_for_its_first_day() {
    let ask = bind("net_sales&f=quarter%3D2026-Q2&where=month>='2026-05' and Buyer in ('2026')");
    let expected =
        ["(\"quarter\" = '2026-04-01')", "(month >= '2026-05-01' AND Buyer IN ('2026'))"];
    assert_eq!(ask.conditions().unwrap(), expected);
    assert_eq!(
        Vec::from_iter(ask.named_values().into_iter().map(|f| f.dimension)),
        ["quarter", "buyer"]
    );
    assert!(bind("net_sales&where=month='2026-Q2'").conditions().is_err());
}
