//! Arithmetic on floats that represent decimals.
//!
//! A decimal of up to 15 digits can be recovered from its nearest float. Each function computes with
//! the recovered digits and returns the float nearest to the result. With more digits, it falls back
//! to float arithmetic.

/// The powers of ten that a float represents exactly.
const POWERS: [f64; 23] = [
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22,
];
const LIMIT: f64 = 1e15;

/// Returns the largest scale at which a value has at most 15 digits.
fn scale_of(value: f64) -> Option<usize> {
    POWERS.partition_point(|power| value.abs() * power < LIMIT).checked_sub(1)
}

fn nearest(value: f64, scale: usize) -> i64 {
    (value * POWERS[scale] + 0.5_f64.copysign(value)) as i64
}

fn to_float(digits: i64, scale: usize) -> f64 {
    digits as f64 / POWERS[scale]
}

fn digits_at(value: f64, scale: usize) -> Option<i64> {
    Some(nearest(value, scale)).filter(|digits| to_float(*digits, scale) == value)
}

fn recover(value: f64) -> Option<(i128, usize)> {
    let scale = scale_of(value)?;
    Some((digits_at(value, scale)?.into(), scale))
}

/// Returns the digits of two values at a common scale.
fn aligned(a: f64, b: f64) -> Option<(i64, i64, usize)> {
    let scale = scale_of(a.abs().max(b.abs()))?;
    Some((digits_at(a, scale)?, digits_at(b, scale)?, scale))
}

pub(super) fn add(a: f64, b: f64) -> f64 {
    aligned(a, b).map_or(a + b, |(a, b, scale)| to_float(a + b, scale))
}

pub(super) fn multiply(a: f64, b: f64) -> f64 {
    let product = a * b;
    let exact = || {
        let ((a, of_a), (b, of_b), scale) = (recover(a)?, recover(b)?, scale_of(product)?);
        let digits = nearest(product, scale);
        let shift = 10_i128.checked_pow((of_a + of_b).checked_sub(scale)? as u32)?;
        (shift.checked_mul(digits.into())? == a * b).then(|| to_float(digits, scale))
    };
    // Decimals have no negative zero.
    exact().unwrap_or(product) + 0.0
}

pub(super) fn divide(a: f64, b: f64) -> f64 {
    aligned(a, b).map_or(a / b, |(a, b, _)| a as f64 / b as f64) + 0.0
}

pub(super) fn remainder(a: f64, b: f64) -> f64 {
    let exact = aligned(a, b).and_then(|(a, b, scale)| Some(to_float(a.checked_rem(b)?, scale)));
    exact.unwrap_or_else(|| a % b)
}

pub(super) fn power(base: f64, exponent: f64) -> f64 {
    let is_small = (0.0..=15.0).contains(&exponent) && exponent.fract() == 0.0;
    let step = |product, _| Some(multiply(product, base)).filter(|x| recover(*x).is_some());
    let exact = is_small.then(|| (0..exponent as u8).try_fold(1.0, step));
    exact.flatten().unwrap_or_else(|| base.powf(exponent))
}

/// Reduces a value to a number of decimal places with a function that returns an integer.
pub(super) fn to_places(value: f64, places: f64, whole: fn(f64) -> f64) -> f64 {
    let power = 10_f64.powi(places.abs().min(308.0) as i32);
    if places < 0.0 {
        whole(divide(value, power)) * power + 0.0
    } else if value.abs() * power < 9.0 * LIMIT {
        whole(multiply(value, power)) / power + 0.0
    } else {
        value
    }
}

/// Returns the digits of the shortest decimal that represents a float, rounded to a scale.
pub(super) fn to_decimal(value: f64, scale: i8) -> Option<i128> {
    let (digits, own) = match recover(value) {
        Some((digits, own)) => (digits, own as i32),
        None => {
            let text = format!("{value:e}");
            let (mantissa, exponent) = text.split_once('e')?;
            let places = mantissa.split_once('.').map_or(0, |(_, part)| part.len() as i32);
            (mantissa.replace('.', "").parse().ok()?, places - exponent.parse::<i32>().ok()?)
        }
    };
    let shift = i32::from(scale) - own;
    match 10_i128.checked_pow(shift.unsigned_abs()) {
        factor if shift >= 0 => digits.checked_mul(factor?),
        Some(divisor) => Some((digits + divisor / 2 * digits.signum()) / divisor),
        None => Some(0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_equal_integer_arithmetic() {
        for a in (-99_999..99_999).step_by(997) {
            for b in (-9_999..9_999).step_by(101) {
                let (x, y) = (to_float(a, 2), to_float(b, 3));
                assert_eq!(add(x, y), to_float(a * 10 + b, 3), "{x} + {y}");
                assert_eq!(multiply(x, y), to_float(a * b, 5), "{x} * {y}");
                assert_eq!(to_decimal(y, 2), Some(((b + 5 * b.signum()) / 10).into()), "{y}");
                if b != 0 {
                    assert_eq!(divide(to_float(a * b, 5), y), x, "{x} * {y} / {y}");
                    assert_eq!(remainder(x, y), to_float(a * 10 % b, 3), "{x} % {y}");
                }
            }
        }
    }

    #[test]
    fn other_values_use_float_arithmetic() {
        for x in [1.0 / 3.0, 1e300, -1e-300, f64::INFINITY] {
            assert_eq!((add(x, 0.1), multiply(x, 0.1)), (x + 0.1, x * 0.1));
        }
        assert!(add(f64::NAN, 1.0).is_nan());
        assert_eq!([1e300, f64::NAN, 1e-300].map(|x| to_decimal(x, 2)), [None, None, Some(0)]);
    }
}
