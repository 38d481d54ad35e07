//! Validates and applies the rates that a user enters or uploads.

use std::collections::BTreeMap;

use chrono::{Datelike as _, NaiveDate};
use lakewright_api::admin as pb;
use lakewright_proto::{Error, invalid};
use lakewright_storage::pack::{RateSheet, is_currency_code};

/// The accepted names of each column of a file.
const COLUMNS: [&[&str]; 3] = [&["currency"], &["from", "valid_from", "date"], &["rate"]];

/// New rates by currency and first day.
type Entered = BTreeMap<(String, NaiveDate), i128>;

pub(super) fn currency(text: &str) -> Result<String, Error> {
    let code = text.trim().to_ascii_uppercase();
    if code.len() != 3 || !code.bytes().all(|b| b.is_ascii_uppercase()) {
        return Err(invalid(format!("{text:?} is not a currency; use three letters, such as EUR")));
    }
    Ok(code)
}

fn day(text: &str) -> Result<NaiveDate, Error> {
    let day = text.trim().parse::<NaiveDate>().ok().filter(|d| (1900..9999).contains(&d.year()));
    day.ok_or_else(|| invalid(format!("{text:?} is not a date; use the form 2026-01-31")))
}

fn add(all: &mut Entered, code: &str, from: &str, text: &str) -> Result<(), Error> {
    let key = (currency(code)?, day(from)?);
    let rate = RateSheet::parse_rate(text.trim()).ok_or_else(|| {
        invalid(format!(
            "{text:?} is not a rate; use a positive number with up to 8 decimal places"
        ))
    })?;
    if all.insert(key, rate).is_some_and(|other| other != rate) {
        return Err(invalid(format!("{code} has two different rates from {from}")));
    }
    Ok(())
}

/// Reads CSV. Spreadsheets that write decimal commas separate the values with semicolons.
fn read_file(all: &mut Entered, file: &[u8]) -> Result<(), Error> {
    let has_semicolons = file.iter().take_while(|b| **b != b'\n').any(|b| *b == b';');
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(if has_semicolons { b';' } else { b',' })
        .trim(csv::Trim::All)
        .from_reader(file);
    let unreadable = |e: csv::Error| invalid(format!("the file cannot be read: {e}"));
    let header = reader.headers().map_err(unreadable)?.clone();
    let find = |names: &[&str]| {
        header
            .iter()
            .position(|heading| names.iter().any(|name| heading.eq_ignore_ascii_case(name)))
    };
    let [Some(code), Some(from), Some(rate)] = COLUMNS.map(find) else {
        return Err(invalid("the first line must name the columns currency, from and rate"));
    };
    for record in reader.records() {
        let record = record.map_err(unreadable)?;
        if record.iter().all(str::is_empty) {
            continue;
        }
        let line = record.position().map_or(0, csv::Position::line);
        let rate = record[rate].replacen(',', ".", usize::from(has_semicolons));
        add(all, &record[code], &record[from], &rate)
            .map_err(|e| invalid(format!("line {line}: {}", e.message)))?;
    }
    if all.is_empty() {
        return Err(invalid("the file has no rates"));
    }
    Ok(())
}

/// Applies all changes of a request that need no published rates.
pub(super) fn apply(sheet: &mut RateSheet, r: &pb::ConfigureRatesRequest) -> Result<(), Error> {
    let base = sheet.base().to_owned();
    for removed in &r.remove {
        let dated = sheet.rates.entry(currency(&removed.currency)?).or_default();
        if removed.valid_from.is_empty() {
            dated.clear();
        } else {
            dated.remove(&day(&removed.valid_from)?);
        }
    }
    sheet.rates.retain(|_, dated| !dated.is_empty());
    let mut entered = Entered::new();
    for new in &r.set {
        add(&mut entered, &new.currency, &new.valid_from, &new.rate)?;
    }
    if !r.csv.is_empty() {
        read_file(&mut entered, &r.csv)?;
    }
    for ((code, from), rate) in entered {
        // A pack's files can introduce any code, and private ones start with X.
        if !(sheet.rates.contains_key(&code) || code.starts_with('X') || is_currency_code(&code)) {
            return Err(invalid(format!(
                "{code} is not the code of a currency; use one of ISO 4217, such as EUR"
            )));
        }
        if code == base && rate != RateSheet::ONE {
            return Err(invalid(format!(
                "amounts are converted to {base}, so its rate is always 1"
            )));
        }
        // Another currency with the rate 1 must not be taken for the base.
        if rate == RateSheet::ONE {
            sheet
                .rates
                .entry(base.clone())
                .or_insert_with(|| [(NaiveDate::default(), rate)].into());
        }
        sheet.rates.entry(code).or_default().insert(from, rate);
    }
    for code in &r.unfollow {
        sheet.followed.remove(&currency(code)?);
    }
    Ok(())
}
