//! Reads the history of the European Central Bank's euro reference rates.
//!
//! Only the closing rate of each month is used, because a change of rates stores a pack version and
//! rebuilds the tables that convert amounts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, Datelike as _, NaiveDate, Weekday};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::pack::RateSheet;
use quick_xml::events::{BytesStart, Event};
use tokio::sync::Mutex;

const TIMEOUT: Duration = Duration::from_secs(60);
const MAX_BYTES: usize = 64 << 20;
/// The age at which the history is outdated. The longest regular pause is that of Easter.
const MAX_AGE_DAYS: i64 = 7;

/// Units of each currency per euro.
type Quotes = BTreeMap<String, i128>;

/// The published rates, as of one day.
#[derive(Default)]
pub(crate) struct History {
    today: NaiveDate,
    /// The last quotes of each month, including the current one.
    closing: Vec<(NaiveDate, Quotes)>,
}

/// Downloads the history once a day, unless it is outdated.
pub(crate) struct Ecb {
    url: Option<String>,
    last: Mutex<Arc<History>>,
}

fn unavailable(why: impl std::fmt::Display) -> Error {
    let message = format!("the rates of the European Central Bank cannot be read: {why}");
    Error::new(ErrorCode::Unavailable, message)
}

impl Ecb {
    pub(crate) fn new(url: Option<String>) -> Self {
        Self { url, last: Mutex::default() }
    }

    pub(crate) async fn history(&self) -> Result<Arc<History>, Error> {
        let today = DateTime::from_timestamp_micros(cluster_us()).unwrap_or_default().date_naive();
        let mut last = self.last.lock().await;
        if last.today != today || last.require_recent().is_err() {
            let xml = self.download().await?;
            let parsed = tokio::task::spawn_blocking(move || History::parse(&xml, today)).await;
            *last = Arc::new(parsed.map_err(unavailable)??);
        }
        Ok(Arc::clone(&last))
    }

    async fn download(&self) -> Result<Vec<u8>, Error> {
        let url = self.url.as_deref().ok_or_else(|| unavailable("network.ecb_url is empty"))?;
        // The address is the operator's, and may contain the credentials of a mirror.
        let failed = |e: reqwest::Error| unavailable(e.without_url());
        let client = NetworkPolicy::Private.client().timeout(TIMEOUT).build().map_err(failed)?;
        let response = client.get(url).send().await.map_err(failed)?;
        let mut response = response.error_for_status().map_err(failed)?;
        let mut xml = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(failed)? {
            xml.extend_from_slice(&chunk);
            if xml.len() > MAX_BYTES {
                return Err(unavailable("the file is too large"));
            }
        }
        Ok(xml)
    }
}

fn attribute(element: &BytesStart<'_>, name: &str) -> Result<Option<String>, Error> {
    let attribute = element.try_get_attribute(name).map_err(unavailable)?;
    Ok(attribute.map(|attribute| attribute.value.into_owned()))
}

impl History {
    /// Parses `<Cube time="DAY">` elements that contain `<Cube currency="CODE" rate="RATE"/>`.
    fn parse(xml: &[u8], today: NaiveDate) -> Result<Self, Error> {
        let mut months: BTreeMap<(i32, u32), (NaiveDate, Quotes)> = BTreeMap::new();
        let mut reader = quick_xml::Reader::from_reader(xml);
        let mut day = NaiveDate::MAX;
        loop {
            let cube = match reader.read_event().map_err(unavailable)? {
                Event::Start(element) | Event::Empty(element) => element,
                Event::End(element) if element.local_name().as_ref() == "Envelope" => break,
                Event::Eof => {
                    return Err(unavailable("the file is incomplete or has another format"));
                }
                _ => continue,
            };
            if let Some(time) = attribute(&cube, "time")? {
                day = time.parse::<NaiveDate>().map_err(unavailable)?;
            }
            let Some(code) = attribute(&cube, "currency")?.filter(|_| day <= today) else {
                continue;
            };
            let (last, quotes) = months.entry((day.year(), day.month())).or_default();
            if *last < day {
                *last = day;
                *quotes = Quotes::from([("EUR".to_owned(), RateSheet::ONE)]);
            }
            let text = attribute(&cube, "rate")?.unwrap_or_default();
            if *last == day && text != "N/A" {
                let wrong = || unavailable(format!("the rate of {code} on {day} is invalid"));
                let rate = RateSheet::parse_rate(&text).ok_or_else(wrong)?;
                quotes.insert(code, rate);
            }
        }
        Ok(Self { today, closing: months.into_values().collect() })
    }

    /// Fails if the file is no longer updated.
    pub(crate) fn require_recent(&self) -> Result<(), Error> {
        match self.closing.last() {
            Some((day, _)) if (self.today - *day).num_days() <= MAX_AGE_DAYS => Ok(()),
            _ => Err(unavailable(format!("the file has none of the last {MAX_AGE_DAYS} days"))),
        }
    }

    /// Returns whether no later rate can be published in the month of a day.
    fn is_closed(&self, day: NaiveDate) -> bool {
        let mut rest = day.iter_days().skip(1).take_while(|later| later.month() == day.month());
        self.closing.last().is_some_and(|(last, _)| *last > day)
            || rest.all(|later| matches!(later.weekday(), Weekday::Sat | Weekday::Sun))
    }

    /// Fails unless the bank still quotes these currencies.
    pub(crate) fn require(&self, codes: &[String]) -> Result<(), Error> {
        for code in codes {
            if self.closing.last().is_none_or(|(_, quotes)| !quotes.contains_key(code)) {
                return Err(invalid(format!(
                    "the European Central Bank publishes no current rate for {code}"
                )));
            }
        }
        Ok(())
    }

    /// Adds the closing rate of each month in which no rate of the currency starts.
    pub(crate) fn extend(&self, sheet: &mut RateSheet, codes: &[String]) -> Result<(), Error> {
        let base = sheet.base().to_owned();
        for code in codes {
            if *code == base {
                return Err(invalid(format!(
                    "amounts are converted to {base}, so it needs no rate"
                )));
            }
            self.require(std::slice::from_ref(&base))?;
            let rates = sheet.rates.get(code).into_iter().flatten();
            let covered_months: BTreeSet<_> = rates.map(|(day, _)| day.with_day(1)).collect();
            for (day, quotes) in &self.closing {
                let (Some(to), Some(from)) = (quotes.get(&base), quotes.get(code)) else {
                    continue;
                };
                if self.is_closed(*day) && !covered_months.contains(&day.with_day(1)) {
                    let rate = (to * RateSheet::ONE + from / 2) / from;
                    sheet.rates.entry(code.clone()).or_default().insert(*day, rate);
                }
            }
        }
        Ok(())
    }
}
