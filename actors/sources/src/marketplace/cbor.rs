//! Converts CBOR to JSON, keeping all fields. Timestamps become strings.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use chrono::{DateTime, SecondsFormat};
use minicbor::data::{Tag, Type};
use minicbor::decode::{Decoder, Error};
use serde_json::{Map, Number, Value};

/// Maximum nesting depth.
const DEPTH: usize = 100;
/// Seconds since 1970.
const EPOCH: Tag = Tag::new(1);

/// Converts a CBOR message to JSON.
///
/// # Errors
/// Fails if the bytes are not valid CBOR.
pub fn to_json(bytes: &[u8]) -> Result<Value, Error> {
    value(&mut Decoder::new(bytes), DEPTH)
}

fn value(from: &mut Decoder<'_>, depth: usize) -> Result<Value, Error> {
    let depth = depth.checked_sub(1).ok_or_else(|| Error::message("nesting is too deep"))?;
    Ok(match from.datatype()? {
        Type::Bool => from.bool()?.into(),
        Type::U8 | Type::U16 | Type::U32 | Type::U64 => from.u64()?.into(),
        Type::I8 | Type::I16 | Type::I32 | Type::I64 => from.i64()?.into(),
        Type::F16 => number(f64::from(from.f16()?)),
        Type::F32 => number(f64::from(from.f32()?)),
        Type::F64 => number(from.f64()?),
        Type::String => from.str()?.into(),
        Type::StringIndef => from.str_iter()?.collect::<Result<String, Error>>()?.into(),
        Type::Bytes => BASE64_STANDARD.encode(from.bytes()?).into(),
        Type::Array | Type::ArrayIndef => {
            let length = from.array()?;
            let mut values = Vec::new();
            while has_next(from, length, values.len())? {
                values.push(value(from, depth)?);
            }
            values.into()
        }
        Type::Map | Type::MapIndef => {
            let length = from.map()?;
            let mut members = Map::new();
            let mut read = 0;
            while has_next(from, length, read)? {
                let Value::String(name) = value(from, depth)? else {
                    return Err(Error::message("map key is not a string"));
                };
                members.insert(name, value(from, depth)?);
                read += 1;
            }
            members.into()
        }
        Type::Tag if from.tag()? == EPOCH => parse_timestamp(&value(from, depth)?),
        Type::Tag => value(from, depth)?,
        _ => {
            from.skip()?;
            Value::Null
        }
    })
}

/// Returns whether an array or map has another entry. Indefinite lengths end with a break marker.
fn has_next(from: &mut Decoder<'_>, length: Option<u64>, read: usize) -> Result<bool, Error> {
    match length {
        Some(length) => Ok((read as u64) < length),
        None if from.datatype()? == Type::Break => from.skip().map(|()| false),
        None => Ok(true),
    }
}

fn number(value: f64) -> Value {
    Number::from_f64(value).map_or(Value::Null, Value::Number)
}

fn parse_timestamp(seconds: &Value) -> Value {
    let millis = seconds.as_f64().map(|s| (s * 1_000.0).round() as i64);
    let at = millis.and_then(DateTime::from_timestamp_millis);
    at.map_or(Value::Null, |at| at.to_rfc3339_opts(SecondsFormat::Millis, true).into())
}

#[cfg(test)]
mod tests {
    //! Tests definite-length and indefinite-length messages.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::to_json;

    #[test]
    fn conversion_keeps_all_fields() {
        let mut bytes = Vec::new();
        let mut to = minicbor::Encoder::new(&mut bytes);
        to.begin_map().unwrap();
        to.str("at")
            .unwrap()
            .tag(minicbor::data::Tag::new(1))
            .unwrap()
            .f64(1_762_808_083.232)
            .unwrap();
        to.str("list")
            .unwrap()
            .array(3)
            .unwrap()
            .i64(-5)
            .unwrap()
            .null()
            .unwrap()
            .bool(true)
            .unwrap();
        to.str("more").unwrap().map(1).unwrap().str("value").unwrap().f64(1.5).unwrap();
        to.end().unwrap();
        assert_eq!(
            to_json(&bytes).unwrap().to_string(),
            r#"{"at":"2025-11-10T20:54:43.232Z","list":[-5,null,true],"more":{"value":1.5}}"#
        );
        assert!(to_json(&bytes[..bytes.len() - 3]).is_err());
        assert!(to_json(&[0x81; 1_000]).is_err(), "nesting depth is limited");
    }
}
