//! Integers of variable length: seven bits per byte, lowest first.

#[inline]
pub(super) fn put(mut value: u64, out: &mut Vec<u8>) {
    while value >= 0x80 {
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}

#[inline]
pub(super) fn take(rest: &mut &[u8]) -> Option<u64> {
    let mut value = 0;
    let mut shift = 0;
    loop {
        let byte = *rest.split_off_first()?;
        value |= u64::from(byte & 0x7f).checked_shl(shift)?;
        if byte < 0x80 {
            return Some(value);
        }
        shift += 7;
    }
}

/// Appends the zigzag-encoded difference from `last`, which becomes `value`.
#[inline]
pub(super) fn put_next(value: u64, last: &mut u64, out: &mut Vec<u8>) {
    let difference = value.wrapping_sub(std::mem::replace(last, value)) as i64;
    put(((difference << 1) ^ (difference >> 63)) as u64, out);
}

/// Reverses [`put_next`].
#[inline]
pub(super) fn take_next(last: &mut u64, rest: &mut &[u8]) -> Option<u64> {
    let zigzag = take(rest)?;
    *last = last.wrapping_add((zigzag >> 1) ^ (zigzag & 1).wrapping_neg());
    Some(*last)
}
