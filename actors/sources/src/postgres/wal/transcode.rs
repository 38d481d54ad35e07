//! Converts the names and values in `pgoutput` messages to UTF-8.

use std::collections::{HashSet, VecDeque};
use std::ops::Range;

use bytes::Bytes;
use lakewright_connector::SourceError;
use lakewright_connector::postgres::retry;
use tokio_postgres::Client;

use crate::postgres::encoding::Encoding;

/// The length of a message's type and relation ID.
const HEADER: usize = 5;

/// Converts messages in place. A value with a character that Unicode lacks is left invalid.
pub async fn transcode(
    messages: &mut VecDeque<Bytes>,
    encoding: &Encoding,
    client: &Client,
) -> Result<(), SourceError> {
    if !encoding.needs_conversion() {
        return Ok(());
    }
    let mut unknown = HashSet::new();
    for message in messages.iter() {
        for range in texts(message)? {
            encoding.find_unknown(&message[range], &mut unknown);
        }
    }
    encoding.learn(client, unknown).await?;
    for message in messages.iter_mut() {
        *message = rewritten(message, encoding)?;
    }
    Ok(())
}

fn rewritten(message: &[u8], encoding: &Encoding) -> Result<Bytes, SourceError> {
    let mut out = Vec::with_capacity(message.len());
    let mut copied = 0;
    for range in texts(message)? {
        out.extend_from_slice(&message[copied..range.start]);
        copied = range.end;
        let text = encoding.convert_known(&message[range]);
        // A value follows its length, whereas a name ends with a zero byte.
        if !message.starts_with(b"R") {
            out.truncate(out.len() - 4);
            out.extend((text.len() as u32).to_be_bytes());
        }
        out.extend(text);
    }
    out.extend_from_slice(&message[copied..]);
    Ok(Bytes::from(out))
}

/// Locates the text in a message.
fn texts(message: &[u8]) -> Result<Vec<Range<usize>>, SourceError> {
    let text_ranges = match message.first() {
        Some(b'R') => names(message),
        Some(b'I' | b'U' | b'D') => values(message),
        _ => Some(Vec::new()),
    };
    text_ranges.ok_or_else(|| retry("pgoutput: a message is truncated".to_owned()))
}

fn names(message: &[u8]) -> Option<Vec<Range<usize>>> {
    let name = |at: usize| Some(at..at + memchr::memchr(0, message.get(at..)?)?);
    let schema = name(HEADER)?;
    let table = name(schema.end + 1)?;
    // The zero byte precedes the replica identity and the number of columns.
    let mut at = table.end + 4;
    let mut ranges = vec![schema, table];
    while at < message.len() {
        // A column has flags, a name, a type and a modifier.
        let column = name(at + 1)?;
        at = column.end + 9;
        ranges.push(column);
    }
    Some(ranges)
}

fn values(message: &[u8]) -> Option<Vec<Range<usize>>> {
    let mut ranges = Vec::new();
    let mut at = HEADER;
    while at < message.len() {
        // A row has a mark for old or new, and the number of its values.
        let count = u16::from_be_bytes(*message.get(at + 1..)?.first_chunk::<2>()?);
        at += 3;
        for _ in 0..count {
            let is_text = *message.get(at)? == b't';
            at += 1;
            if is_text {
                let length = u32::from_be_bytes(*message.get(at..)?.first_chunk::<4>()?);
                let start = at + 4;
                at = start + length as usize;
                ranges.push(start..at);
            }
        }
    }
    (at == message.len()).then_some(ranges)
}

#[cfg(test)]
mod tests {
    //! Tests with messages built from the protocol documentation.

    use super::*;

    fn text_parts(message: &[u8]) -> Option<Vec<&[u8]>> {
        Some(texts(message).ok()?.into_iter().map(|range| &message[range]).collect())
    }

    #[test]
    fn only_names_and_values_are_text() {
        let relation = b"R\0\0\0\xe9s\0t\0d\0\x02\x01a\0\0\0\0\xe9\0\0\0\0\0bc\0\0\0\0\0\0\0\0\0";
        assert_eq!(text_parts(relation), Some(vec![&b"s"[..], b"t", b"a", b"bc"]));
        let update = b"U\0\0\0\xe9K\0\x02t\0\0\0\x01anN\0\x02ut\0\0\0\x02\xe9t";
        assert_eq!(text_parts(update), Some(vec![&b"a"[..], b"\xe9t"]));
        assert_eq!(text_parts(&update[..update.len() - 1]), None);
    }
}
