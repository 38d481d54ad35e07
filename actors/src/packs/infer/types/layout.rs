//! Classifies the most common values, so that a column examines only the first of each class.

/// The number of layouts.
pub const LAYOUTS: usize = 2_048;
/// The indexes of short numbers and of dates are below this one.
const FIRST_TIME: usize = 1_536;
const FIRST_LONG: usize = 1_792;
/// A longer number may have more digits than a float preserves.
const SHORT_BYTES: usize = 15;
/// The digits of the largest 64-bit integer without a sign.
const LONG_DIGITS: usize = 20;
/// The usual ways to end a time.
const ZONES: [&[u8]; 4] = [b"", b"Z", b"+00", b"+00:00"];
const MICROSECOND_DIGITS: usize = 6;

/// Values with the same pattern of digits, which the same types and formats read.
pub struct Layout {
    /// A number below [`LAYOUTS`] that identifies it.
    pub index: usize,
    pub kind: LayoutKind,
}

/// What the values of one layout can still differ in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LayoutKind {
    /// Nothing.
    Plain,
    /// Their trailing zeros.
    Fraction,
    /// Whether a float preserves them.
    LongInteger,
}

fn are_digits(part: &[u8]) -> bool {
    part.iter().all(u8::is_ascii_digit)
}

fn is_up_to(pair: [u8; 2], last: [u8; 2]) -> bool {
    are_digits(&pair) && pair <= last
}

/// Returns whether a month has a day in every year.
fn is_day(month: [u8; 2], day: [u8; 2]) -> bool {
    let last = match &month {
        b"00" => return false,
        b"02" => *b"28",
        b"04" | b"06" | b"09" | b"11" => *b"30",
        _ => *b"31",
    };
    is_up_to(month, *b"12") && is_up_to(day, last) && day != *b"00"
}

/// Numbers the layouts of what follows the date in an ISO timestamp.
fn time_index(time: &[u8]) -> Option<usize> {
    let [separator @ (b'T' | b' '), h0, h1, b':', m0, m1, b':', s0, s1, ref rest @ ..] = *time
    else {
        return None;
    };
    let places = match rest {
        [b'.', fraction @ ..] => fraction.iter().take_while(|b| b.is_ascii_digit()).count(),
        _ => 0,
    };
    let zone = if places == 0 { rest } else { &rest[places + 1..] };
    let zone = ZONES.iter().position(|usual| *usual == zone)?;
    let is_valid = is_up_to([h0, h1], *b"23")
        && is_up_to([m0, m1], *b"59")
        && is_up_to([s0, s1], *b"59")
        && places <= MICROSECOND_DIGITS;
    let is_midnight = time[1..].iter().all(|b| matches!(b, b'0' | b':' | b'.'));
    let index = (places * ZONES.len() + zone) * 2 + usize::from(separator == b'T');
    is_valid.then_some(index * 2 + usize::from(is_midnight))
}

impl Layout {
    /// Returns that of an integer, a short fraction, or an ISO date or timestamp.
    pub fn of(text: &str) -> Option<Self> {
        let digits = text.strip_prefix('-').unwrap_or(text).as_bytes();
        let first = digits.first().filter(|b| b.is_ascii_digit())?;
        let first = usize::from(first - b'0').min(2);
        let sign = text.len() - digits.len();
        let whole = digits.iter().take_while(|b| b.is_ascii_digit()).count();
        let is_short = text.len() <= SHORT_BYTES;
        let short_index = || ((whole * 16 + digits.len()) * 2 + sign) * 3 + first;
        let plain = |index: usize| Some(Self { index, kind: LayoutKind::Plain });
        match digits[whole..] {
            [] if is_short => plain(short_index()),
            [] if whole <= LONG_DIGITS => {
                let shape = ((whole - SHORT_BYTES) * 2 + sign) * 3 + first;
                let index = FIRST_LONG + shape * 2 + usize::from(text.parse::<i64>().is_ok());
                Some(Self { index, kind: LayoutKind::LongInteger })
            }
            [b'.', ref places @ ..] if is_short && are_digits(places) => {
                Some(Self { index: short_index(), kind: LayoutKind::Fraction })
            }
            [b'-', m0, m1, b'-', d0, d1, ref time @ ..]
                if whole == 4 && sign == 0 && first > 0 && is_day([m0, m1], [d0, d1]) =>
            {
                match time {
                    // No number has these indexes, because it has at least one digit.
                    [] => plain(first),
                    _ => plain(FIRST_TIME + time_index(time)? * 2 + first - 1),
                }
            }
            _ => None,
        }
    }
}
