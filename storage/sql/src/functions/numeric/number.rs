//! One decimal number of up to 76 digits. An operation returns `None` on overflow.

use std::sync::LazyLock;

use arrow::datatypes::i256;

/// The most decimal places of a computed value. It leaves 36 digits before the point.
pub(crate) const MAX_SCALE: i32 = 40;
/// The significant digits that PostgreSQL gives a quotient, at least.
const QUOTIENT_DIGITS: i32 = 16;

static POWERS: LazyLock<[i256; 77]> =
    LazyLock::new(|| std::array::from_fn(|n| i256::from_i128(10).wrapping_pow(n as u32)));

pub(super) fn power_of_ten(exponent: i32) -> Option<i256> {
    POWERS.get(usize::try_from(exponent).ok()?).copied()
}

fn div_rem(a: i256, b: i256) -> Option<(i256, i256)> {
    let quotient = match (a.to_i128(), b.to_i128()) {
        (Some(a), Some(b)) => i256::from_i128(a.checked_div(b)?),
        _ => a.checked_div(b)?,
    };
    Some((quotient, a.wrapping_sub(quotient.wrapping_mul(b))))
}

/// Returns `a * b / c`, rounded. The product may exceed 256 bits.
fn mul_div(a: i256, b: i256, c: i256) -> Option<i256> {
    if let Some(product) = a.checked_mul(b) {
        return Rounding::Nearest.divide(product, c);
    }
    let is_negative = a.is_negative() ^ b.is_negative() ^ c.is_negative();
    let [a, b, c] = [a, b, c].map(i256::wrapping_abs);
    let (whole, part) = div_rem(a, c)?;
    // Long division, which takes as many bits of `b` at a time as fit above the remainder.
    let step = c.leading_zeros().checked_sub(3)? as u8 + 1;
    let mut quotient = i256::ZERO;
    let mut rest = i256::ZERO;
    for shift in (0..u8::MAX).step_by(step.into()).rev() {
        let bits = (b >> shift) & ((i256::ONE << step) - i256::ONE);
        let (digit, remainder) = div_rem((rest << step) + part * bits, c)?;
        quotient = (quotient << step) + digit;
        rest = remainder;
    }
    let rounded = quotient + Rounding::Nearest.divide(rest, c)?;
    let magnitude = whole.checked_mul(b)?.checked_add(rounded)?;
    Some(if is_negative { magnitude.wrapping_neg() } else { magnitude })
}

#[derive(Clone, Copy)]
pub(super) enum Rounding {
    /// Ties round away from zero.
    Nearest,
    TowardZero,
    Down,
    Up,
}

impl Rounding {
    fn divide(self, a: i256, b: i256) -> Option<i256> {
        let (quotient, rest) = div_rem(a, b)?;
        let rest = rest.wrapping_abs();
        let is_negative = a.is_negative() != b.is_negative();
        let grows = match self {
            _ if rest == i256::ZERO => false,
            Self::Nearest => rest >= b.wrapping_abs().wrapping_sub(rest),
            Self::TowardZero => false,
            Self::Down => is_negative,
            Self::Up => !is_negative,
        };
        match grows {
            true => quotient.checked_add(if is_negative { i256::MINUS_ONE } else { i256::ONE }),
            false => Some(quotient),
        }
    }
}

/// The value `digits / 10^scale`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Number {
    pub(crate) digits: i256,
    pub(crate) scale: i32,
}

impl Number {
    const ONE: Self = Self { digits: i256::ONE, scale: 0 };

    /// Reads a number such as `-1.50` or `15e-1`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, part) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let all = [whole.strip_prefix(['-', '+']).unwrap_or(whole), part].concat();
        if all.is_empty() || !all.bytes().all(|c| c.is_ascii_digit()) {
            return None;
        }
        let significant = all.trim_start_matches('0');
        let digits = match significant.len() {
            0 => i256::ZERO,
            1..=76 => i256::from_string(significant)?,
            _ => return None,
        };
        let places = i16::try_from(part.len()).ok()?;
        Some(Self {
            digits: if whole.starts_with('-') { digits.wrapping_neg() } else { digits },
            scale: i32::from(places) - i32::from(exponent.parse::<i16>().ok()?),
        })
    }

    /// Converts a finite float to so many significant digits, or to the fewest that identify it.
    pub(crate) fn from_float(value: f64, digits: Option<usize>) -> Option<Self> {
        // Most values have few places, and need no formatting.
        let millionths = (value * 1e6).round();
        let limit = digits.map_or(4e15, |digits| 10_f64.powi(digits as i32));
        if millionths.abs() < limit && millionths / 1e6 == value {
            return Some(Self { digits: i256::from(millionths as i64), scale: 6 });
        }
        Self::parse(&match digits {
            Some(digits) => format!("{value:.*e}", digits - 1),
            None => format!("{value:e}"),
        })
    }

    /// Returns the nearest float. Arrow's cast rounds twice.
    pub(super) fn to_float(self) -> f64 {
        let excess = if self.digits.to_i128().is_some() { 0 } else { self.length() - 37 };
        let short = self.round(self.scale - excess, Rounding::Nearest).unwrap_or(self);
        match (short.digits.as_i128(), power_of_ten(short.scale)) {
            // Both are exact as floats.
            (digits, Some(unit)) if digits.unsigned_abs() < 1 << 53 && short.scale <= 22 => {
                digits as i64 as f64 / unit.as_i128() as f64
            }
            (digits, _) => format!("{digits}e{}", -short.scale).parse().unwrap_or(f64::NAN),
        }
    }

    /// Returns the number of digits, which is 0 for zero.
    pub(crate) fn length(self) -> i32 {
        let magnitude = self.digits.wrapping_abs();
        POWERS.partition_point(|power| *power <= magnitude) as i32
    }

    pub(super) fn is_zero(self) -> bool {
        self.digits == i256::ZERO
    }

    /// Returns the digits at another scale, rounded if it is smaller.
    pub(crate) fn at(self, scale: i32) -> Option<i256> {
        match scale - self.scale {
            _ if self.is_zero() => Some(self.digits),
            more @ 1.. => self.digits.checked_mul(power_of_ten(more)?),
            _ => Some(self.round(scale, Rounding::Nearest)?.digits),
        }
    }

    /// Reduces the scale to at most `places`, which may be negative.
    pub(super) fn round(self, places: i32, rounding: Rounding) -> Option<Self> {
        if places >= self.scale {
            return Some(self);
        }
        let unit = power_of_ten(self.scale - places).unwrap_or(i256::MAX);
        Some(Self { digits: rounding.divide(self.digits, unit)?, scale: places })
    }

    /// Returns whether the value has no digits beyond so many places.
    pub(crate) fn ends_within(self, places: i32) -> bool {
        places >= self.scale
            || power_of_ten(self.scale - places)
                .and_then(|unit| div_rem(self.digits, unit))
                .is_some_and(|(_, rest)| rest == i256::ZERO)
    }

    pub(super) fn multiply(self, other: Self) -> Option<Self> {
        let scale = self.scale + other.scale;
        let digits = match scale - MAX_SCALE {
            excess @ 1.. => mul_div(self.digits, other.digits, power_of_ten(excess)?),
            _ => self.digits.checked_mul(other.digits),
        };
        Some(Self { digits: digits?, scale: scale.min(MAX_SCALE) })
    }

    /// Returns the position and value of the first digit in base 10,000.
    fn leading(self) -> Option<(i32, i256)> {
        let weight =
            if self.is_zero() { 0 } else { (self.length() - 1 - self.scale).div_euclid(4) };
        Some((
            weight,
            self.round(-4 * weight, Rounding::TowardZero)?.at(-4 * weight)?.wrapping_abs(),
        ))
    }

    /// Divides with the scale that PostgreSQL's `select_div_scale` chooses for these values.
    pub(super) fn divide(self, other: Self) -> Option<Self> {
        let (above, first) = self.leading()?;
        let (below, second) = other.leading()?;
        let mut scale = (QUOTIENT_DIGITS - 4 * (above - below - i32::from(first <= second))).max(0);
        for operand in [self, other] {
            // A larger scale is that of an unconstrained column, whose values have their own.
            if operand.scale <= QUOTIENT_DIGITS {
                scale = scale.max(operand.scale);
            }
            while !operand.ends_within(scale) {
                scale += 1;
            }
        }
        self.divide_at(other, scale.min(MAX_SCALE))
    }

    fn divide_at(self, other: Self, scale: i32) -> Option<Self> {
        let shift = scale - self.scale + other.scale;
        let dividend = self.at(self.scale + (shift - 76).max(0))?;
        let divisor = other.at(other.scale - shift.min(0))?;
        Some(Self { digits: mul_div(dividend, power_of_ten(shift.clamp(0, 76))?, divisor)?, scale })
    }

    pub(super) fn remainder(self, other: Self) -> Option<Self> {
        let scale = self.scale.max(other.scale);
        Some(Self { digits: div_rem(self.at(scale)?, other.at(scale)?)?.1, scale })
    }

    pub(crate) fn power(self, exponent: i16) -> Option<Self> {
        let base = if exponent < 0 { Self::ONE.divide_at(self, MAX_SCALE)? } else { self };
        let count = exponent.unsigned_abs();
        (0..u16::BITS - count.leading_zeros()).try_rfold(Self::ONE, |result, bit| {
            result.multiply(result)?.multiply(if (count >> bit) & 1 == 1 {
                base
            } else {
                Self::ONE
            })
        })
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn intermediate_results_can_exceed_256_bits() {
        let [a, b, product, quotient] = [
            "-98765432109876.5432109876543210987654321098765432109875",
            "12345678901234567.8900000000000000000000000000000000000001",
            "-1219326311370217952249657064224.9657064224965706422496551689027758736790",
            "-0.0080000000729000006634700060375780549420",
        ]
        .map(|text| {
            let number = Number::parse(text).unwrap();
            assert_eq!(number.to_float(), text.parse::<f64>().unwrap());
            number
        });
        assert_eq!(a.multiply(b).unwrap().digits, product.digits);
        assert_eq!(a.divide(b).unwrap().digits, quotient.digits);
        assert!(product.multiply(b).is_none());
    }

    #[test]
    fn invalid_text_is_rejected() {
        for text in ["", ".", "-", "1e", "1.-2", "NaN", "1e99999", &"9".repeat(77)] {
            assert!(Number::parse(text).is_none(), "{text}");
        }
    }
}
