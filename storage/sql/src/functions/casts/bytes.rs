//! The input formats and the length of `bytea`.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::kernels::length::length;
use arrow_array::BinaryArray;
use arrow_schema::DataType::{Binary, Int32, Utf8};
use datafusion::common::exec_err;
use datafusion::error::Result as DfResult;

use crate::scalar::{Fails, ResultType, Scalar, expect_arguments};

/// The cast of a string to `bytea`.
pub(crate) const PARSE_BYTES: Scalar = Scalar {
    name: "byteain",
    coerce: |types| expect_arguments("byteain", types, 1, &[Utf8]),
    returns: |_| Binary,
    sql_type: ResultType::OfResult,
    fails: Fails::ForAny,
    work: |columns, _| {
        let values = columns[0].as_string::<i32>().iter().map(|text| text.map(read).transpose());
        Ok(Arc::new(values.collect::<DfResult<BinaryArray>>()?))
    },
};

/// Replaces DataFusion's function, which accepts only strings.
pub(crate) const OCTET_LENGTH: Scalar = Scalar {
    name: "octet_length",
    coerce: |types| {
        let of = if types.iter().any(|data_type| data_type.is_binary()) { Binary } else { Utf8 };
        expect_arguments("octet_length", types, 1, &[of])
    },
    returns: |_| Int32,
    sql_type: ResultType::Integer,
    fails: Fails::Never,
    work: |columns, _| Ok(length(columns[0].as_ref())?),
};

fn read(text: &str) -> DfResult<Vec<u8>> {
    match parse_bytea(text) {
        Some(bytes) => Ok(bytes),
        None => exec_err!("invalid input syntax for type bytea: {text:?}"),
    }
}

/// Parses the hex format or the escape format.
pub fn parse_bytea(text: &str) -> Option<Vec<u8>> {
    if let Some(digits) = text.strip_prefix("\\x") {
        let digit = |c: &u8| char::from(*c).to_digit(16).map(|value| value as u8);
        let pairs = digits.split_ascii_whitespace().flat_map(|part| part.as_bytes().chunks(2));
        return pairs.map(|pair| Some(digit(&pair[0])? * 16 + digit(pair.get(1)?)?)).collect();
    }
    let mut bytes = Vec::new();
    let mut rest = text;
    while let Some((plain, escaped)) = rest.split_once('\\') {
        let (byte, length) = match escaped.starts_with('\\') {
            true => (b'\\', 1),
            false => (u8::from_str_radix(escaped.get(..3)?, 8).ok()?, 3),
        };
        bytes.extend(plain.bytes().chain([byte]));
        rest = &escaped[length..];
    }
    bytes.extend(rest.bytes());
    Some(bytes)
}
