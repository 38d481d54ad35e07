//! The binary format of `numeric`: a digit count, weight, sign and scale, then base-10,000 digits.

use bigdecimal::BigDecimal;
use bytes::{Buf as _, BufMut as _};

const NEGATIVE: u16 = 0x4000;
const SPECIAL: [(u16, &str); 3] = [(0xC000, "NaN"), (0xD000, "Infinity"), (0xF000, "-Infinity")];

/// Converts the text of a number.
pub(super) fn to_binary(text: &str, out: &mut Vec<u8>) -> Option<()> {
    if let Some((sign, _)) = SPECIAL.iter().find(|(_, name)| *name == text) {
        out.extend([0, 0, *sign, 0].into_iter().flat_map(u16::to_be_bytes));
        return Some(());
    }
    if text.contains('e') {
        return to_binary(&text.parse::<BigDecimal>().ok()?.to_plain_string(), out);
    }
    let (sign, text) = text.strip_prefix('-').map_or((0, text), |rest| (NEGATIVE, rest));
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let value = |group: &[u8]| group.iter().fold(0, |sum, c| sum * 10 + u16::from(c & 0xF));
    let padded = |group: &[u8]| value(group) * 10u16.pow(4 - group.len() as u32);
    let digits = whole.as_bytes().rchunks(4).rev().map(value);
    let digits = digits.chain(fraction.as_bytes().chunks(4).map(padded));
    let zeros = digits.clone().position(|digit| digit != 0);
    let end = digits.clone().rev().skip_while(|digit| *digit == 0).count();
    let start = zeros.unwrap_or(0);
    out.put_u16((end - start) as u16);
    out.put_i16(zeros.map_or(0, |zeros| whole.len().div_ceil(4) as i16 - 1 - zeros as i16));
    out.put_u16(zeros.map_or(0, |_| sign));
    out.put_u16(fraction.len() as u16);
    digits.take(end).skip(start).for_each(|digit| out.put_u16(digit));
    Some(())
}

/// Returns the text of a binary number, in scientific notation with the number's scale.
pub(super) fn to_text(mut bytes: &[u8]) -> Option<String> {
    let count = bytes.try_get_u16().ok()?;
    let weight = bytes.try_get_i16().ok()?;
    let sign = bytes.try_get_u16().ok()?;
    let scale = bytes.try_get_u16().ok()?;
    let mut text = match sign {
        0 => "0".to_owned(),
        NEGATIVE => "-0".to_owned(),
        _ => {
            return SPECIAL
                .iter()
                .find(|(code, _)| *code == sign)
                .map(|(_, name)| (*name).to_owned());
        }
    };
    for _ in 0..count {
        text += &format!("{:04}", bytes.try_get_u16().ok().filter(|digit| *digit < 10_000)?);
    }
    let mut exponent = 4 * (i32::from(weight) + 1 - i32::from(count));
    while exponent < -i32::from(scale) && count > 0 && text.ends_with('0') && text.len() > 2 {
        text.pop();
        exponent += 1;
    }
    // More zeros than this exceed every supported precision.
    let zeros = (exponent + i32::from(scale)).clamp(0, 100);
    bytes.is_empty().then(|| format!("{text}{}e{}", "0".repeat(zeros as usize), exponent - zeros))
}
