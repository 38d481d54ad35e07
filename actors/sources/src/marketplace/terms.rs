//! Derives an agreement's end, prices and payment schedule from its accepted terms. Does no I/O.

use arrow::compute::kernels::cast_utils::parse_decimal;
use arrow_array::types::{Decimal128Type, DecimalType as _};
use chrono::{DateTime, Days, FixedOffset, Months, SecondsFormat, TimeDelta};
use serde_json::{Value, json};

/// The places of a contract's duration, in order of preference.
const DURATIONS: [&str; 4] = [
    "/validityTerm/agreementDuration",
    "/configurableUpfrontPricingTerm/configuration/selectorValue",
    "/fixedUpfrontPricingTerm/duration",
    "/freeTrialPricingTerm/duration",
];

/// The number of decimal places in a rate card.
const PRICE_SCALE: i8 = 8;

/// Adds `acceptedTerms` and `termSummary` to an agreement.
pub fn attach(agreement: &mut Value, terms: Vec<Value>) {
    let find = |at: &str| terms.iter().find_map(|term| term.pointer(at).filter(|v| !v.is_null()));
    let is_metered = find("/usageBasedPricingTerm").or(find("/recurringPaymentTerm")).is_some();
    let from_duration = || {
        // An agreement that is billed after its trial does not end with the trial.
        let places = &DURATIONS[..DURATIONS.len() - usize::from(is_metered)];
        let start = instant(&agreement["startTime"])?;
        let end = places.iter().find_map(|at| add(start, find(at)?.as_str()?))?;
        Some(json!(end.to_rfc3339_opts(SecondsFormat::AutoSi, true)))
    };
    // Once an agreement has stopped, `endTime` may be the time at which it stopped.
    let end =
        agreement.get("endTime").filter(|at| agreement["status"] == "ACTIVE" && !at.is_null());
    let end = end.or(find("/validityTerm/agreementEndDate")).cloned().or_else(from_duration);
    let price = find("/configurableUpfrontPricingTerm").and_then(|term| {
        term_price(term, instant(&agreement["startTime"])?, instant(end.as_ref()?)?)
    });
    let fee = find("/recurringPaymentTerm").filter(|term| term["billingPeriod"] == "Monthly");
    let schedule = find("/paymentScheduleTerm/schedule").and_then(Value::as_array);
    let instalment = |item: &Value| {
        let day = item["chargeDate"].as_str().and_then(day_of);
        json!({"day": day, "amount": item["chargeAmount"]})
    };
    let instalments: Option<Vec<Value>> = schedule.map(|all| all.iter().map(instalment).collect());
    let fee = fee.map(|term| &term["price"]);
    agreement["termSummary"] = json!({
        "agreedEnd": end,
        "monthlyFee": fee,
        "instalments": instalments,
        "termPrice": price,
        "variableCap": find("/variablePaymentTerm/maxTotalChargeAmount"),
    });
    // A pack's path cannot select from a list within a list.
    let templates = find("/renewalTerm/termTemplates").and_then(Value::as_array);
    let mut templates = templates.into_iter().flatten();
    if let Some(schedule) =
        templates.find_map(|t| t.pointer("/paymentScheduleTermTemplate/schedule"))
    {
        agreement["termSummary"]["renewalSchedule"] = schedule.clone();
    }
    agreement["acceptedTerms"] = terms.into();
}

fn instant(value: &Value) -> Option<DateTime<FixedOffset>> {
    DateTime::parse_from_rfc3339(value.as_str()?).ok()
}

/// Returns the price of the current quantities, if their rate card covers the whole agreement.
fn term_price(
    term: &Value,
    start: DateTime<FixedOffset>,
    end: DateTime<FixedOffset>,
) -> Option<String> {
    let duration = term["configuration"]["selectorValue"].as_str()?;
    if (add(start, duration)? - end).abs() > TimeDelta::days(1) {
        return None;
    }
    let card =
        term["rateCards"].as_array()?.iter().find(|card| card["selector"]["value"] == duration)?;
    let rates = card["rateCard"].as_array()?;
    let mut total = 0_i128;
    for bought in term["configuration"]["dimensions"].as_array()? {
        let rate = rates.iter().find(|rate| rate["dimensionKey"] == bought["dimensionKey"])?;
        let price =
            parse_decimal::<Decimal128Type>(rate["price"].as_str()?, 38, PRICE_SCALE).ok()?;
        let quantity = i128::from(bought["dimensionValue"].as_i64()?);
        total = total.checked_add(price.checked_mul(quantity)?)?;
    }
    Some(Decimal128Type::format_decimal(total, 38, PRICE_SCALE))
}

/// Returns the UTC date one second later, as the revenue mart does for every instant.
fn day_of(instant: &str) -> Option<String> {
    let at = DateTime::parse_from_rfc3339(instant).ok()?.to_utc();
    Some((at + TimeDelta::seconds(1)).date_naive().to_string())
}

/// Adds an ISO 8601 duration of years, months, weeks and days.
fn add(start: DateTime<FixedOffset>, duration: &str) -> Option<DateTime<FixedOffset>> {
    let parts = duration.strip_prefix('P').filter(|parts| !parts.is_empty())?;
    parts.split_inclusive(char::is_alphabetic).try_fold(start, |at, part| {
        let count: u16 = part.trim_end_matches(char::is_alphabetic).parse().ok()?;
        match part.chars().last()? {
            'Y' => at.checked_add_months(Months::new(12 * u32::from(count))),
            'M' => at.checked_add_months(Months::new(count.into())),
            'W' => at.checked_add_days(Days::new(7 * u64::from(count))),
            'D' => at.checked_add_days(Days::new(count.into())),
            _ => None,
        }
    })
}

#[cfg(test)]
mod tests {
    //! Tests of the agreed end and the term price.

    use super::*;

    #[test]
    fn last_second_of_a_day_belongs_to_the_next() {
        assert_eq!(day_of("2026-03-31T23:59:59.999Z").as_deref(), Some("2026-04-01"));
        assert_eq!(day_of("2026-03-31T23:59:58Z").as_deref(), Some("2026-03-31"));
    }

    #[test]
    fn rate_card_prices_only_a_term_of_its_duration() {
        let card = |duration: &str, price: &str| {
            let rates = json!([{"dimensionKey": "users", "price": price}]);
            json!({"selector": {"value": duration}, "rateCard": rates})
        };
        let bought = json!([{"dimensionKey": "users", "dimensionValue": 3}]);
        let term = json!({"configurableUpfrontPricingTerm": {
            "rateCards": [card("P1M", "1"), card("P12M", "10.125")],
            "configuration": {"selectorValue": "P12M", "dimensions": bought},
        }});
        let start = "2026-01-01T00:00:00Z";
        let july = "2026-07-01T00:00:00Z";
        for (end, agreed, price) in
            [(None, "2027-01-01T00:00:00Z", Some("30.37500000")), (Some(july), july, None)]
        {
            let mut agreement = json!({"status": "ACTIVE", "startTime": start, "endTime": end});
            attach(&mut agreement, vec![term.clone()]);
            assert_eq!(agreement["termSummary"]["agreedEnd"], agreed);
            assert_eq!(agreement["termSummary"]["termPrice"].as_str(), price);
        }
    }

    #[test]
    fn stopped_agreement_has_the_end_of_its_terms() {
        let lasts = |duration: &str| json!({"validityTerm": {"agreementDuration": duration}});
        let trial = json!({"freeTrialPricingTerm": {"duration": "P2W"}});
        for (status, terms, end) in [
            ("ACTIVE", vec![lasts("P1Y")], Some("2026-02-03")),
            ("REPLACED", vec![lasts("P1Y1M")], Some("2027-02-28")),
            ("CANCELLED", vec![lasts("P30D")], Some("2026-03-02")),
            ("CANCELLED", vec![lasts("PT5M")], None),
            ("CANCELLED", vec![trial.clone()], Some("2026-02-14")),
            ("CANCELLED", vec![trial, json!({"usageBasedPricingTerm": {}})], None),
        ] {
            let from = "2026-01-31T00:00:00Z";
            let to = "2026-02-03T00:00:00Z";
            let mut agreement = json!({"status": status, "startTime": from, "endTime": to});
            attach(&mut agreement, terms);
            let agreed_end = agreement["termSummary"]["agreedEnd"].as_str();
            assert_eq!(agreed_end.map(|at| &at[..10]), end, "{agreement}");
        }
    }
}
