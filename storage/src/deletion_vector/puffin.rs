//! The bytes of a Puffin file with one deletion vector.

use roaring::RoaringTreemap;

use crate::error::{Result, StorageError};

const PUFFIN: &[u8; 4] = b"PFA1";
const VECTOR: [u8; 4] = [0xD1, 0xD3, 0x39, 0x64];
/// Iceberg's reserved id of the row position column.
const ROW_POSITION: i64 = 2_147_483_645;

/// A Puffin file, and where its blob is.
pub struct Encoded {
    /// The file contents.
    pub bytes: Vec<u8>,
    /// Where the blob begins.
    pub offset: u64,
    /// The blob's length.
    pub length: u64,
}

/// Encodes the blob of deleted rows.
pub fn encode_blob(rows: &RoaringTreemap) -> Result<Vec<u8>> {
    let mut blob = vec![0; 4];
    blob.extend_from_slice(&VECTOR);
    rows.serialize_into(&mut blob)
        .map_err(|e| StorageError::io("encoding a deletion vector", e))?;
    let length = blob.len() as u32 - 4;
    blob[..4].copy_from_slice(&length.to_be_bytes());
    let checksum = crc32fast::hash(&blob[4..]);
    blob.extend_from_slice(&checksum.to_be_bytes());
    Ok(blob)
}

/// Encodes a Puffin file. Other engines match `data_file` exactly, so it must be the full URL.
/// Older vectors contain only the object key, but stay readable because the catalog links them to
/// their data file.
pub fn encode_file(rows: &RoaringTreemap, data_file: &str) -> Result<Encoded> {
    let blob = encode_blob(rows)?;
    let mut bytes = PUFFIN.to_vec();
    bytes.extend_from_slice(&blob);
    let offset = PUFFIN.len() as u64;
    let length = blob.len() as u64;
    let footer = serde_json::json!({
        "blobs": [{
            "type": "deletion-vector-v1",
            "fields": [ROW_POSITION],
            "snapshot-id": -1,
            "sequence-number": -1,
            "offset": offset,
            "length": length,
            "properties": {"cardinality": rows.len().to_string(), "referenced-data-file": data_file},
        }],
        "properties": {"created-by": concat!("lakewright ", lakewright_proto::version!())},
    })
    .to_string();
    bytes.extend_from_slice(PUFFIN);
    bytes.extend_from_slice(footer.as_bytes());
    bytes.extend_from_slice(&(footer.len() as u32).to_le_bytes());
    bytes.extend_from_slice(&[0; 4]);
    bytes.extend_from_slice(PUFFIN);
    Ok(Encoded { bytes, offset, length })
}

/// Decodes a blob.
pub fn decode_blob(path: &str, blob: &[u8]) -> Result<RoaringTreemap> {
    let bad = |why: &str| StorageError::corrupt(path, why);
    let (length, rest) =
        blob.split_first_chunk::<4>().ok_or_else(|| bad("the deletion vector is truncated"))?;
    let length = u32::from_be_bytes(*length) as usize;
    if rest.len() != length + 4 || length < VECTOR.len() {
        return Err(bad("the vector's length does not match"));
    }
    let (body, checksum) = rest.split_at(length);
    if checksum != crc32fast::hash(body).to_be_bytes() {
        return Err(bad("the vector's checksum does not match"));
    }
    let bitmap = body.strip_prefix(&VECTOR).ok_or_else(|| bad("invalid deletion vector header"))?;
    RoaringTreemap::deserialize_from(bitmap).map_err(|e| bad(&e.to_string()))
}
