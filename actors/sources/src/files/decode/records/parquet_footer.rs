//! Reads the footer of a Parquet file. The library converts its schema recursively and trusts its
//! counts, so the Thrift encoding is checked first.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use parquet::arrow::arrow_reader::{ArrowReaderMetadata, ArrowReaderOptions};
use parquet::basic::Type as PhysicalType;
use parquet::errors::ParquetError;
use parquet::file::metadata::{
    ColumnChunkMetaData, ParquetMetaData, ParquetMetaDataOptions, ParquetMetaDataReader,
};
use parquet::schema::types::{SchemaDescPtr, SchemaDescriptor, Type, TypePtr};

use crate::files::find::source::{FileError, SourceFile, check_columns};

/// Maximum depth of a Parquet schema. A list or map takes two levels.
const MAX_DEPTH: usize = 64;
/// Maximum depth of a Thrift value, which does not depend on the schema.
const THRIFT_DEPTH: usize = 32;
/// The footer's length and the signature.
const TAIL_BYTES: u64 = 8;
const SIGNATURE: &[u8] = b"PAR1";
/// The ID of the schema in `FileMetaData`, and of the number of children in `SchemaElement`.
const SCHEMA: i64 = 2;
const CHILDREN: i64 = 5;
/// The header of the field [`SCHEMA`] at the start of a struct.
const SCHEMA_HEADER: u8 = 0x29;

fn damaged() -> FileError {
    let why = "the footer is missing or invalid; the file is damaged or incomplete";
    FileError::Bad("bad_parquet", why.to_owned())
}

/// A decoded footer.
pub struct Footer {
    /// The file as it describes itself.
    pub declared: ArrowReaderMetadata,
    /// The same with INT96 timestamps as bytes. The library would wrap them around after 2262.
    pub readable: ArrowReaderMetadata,
}

/// Returns [`Footer::readable`].
pub fn metadata(file: &SourceFile) -> Result<ArrowReaderMetadata, FileError> {
    read(file).map(|footer| footer.readable)
}

/// Replaces INT96 with 12 bytes, which have the same encodings.
fn without_int96(field: &TypePtr) -> TypePtr {
    let mut copy = Type::clone(field);
    match &mut copy {
        Type::GroupType { fields, .. } => *fields = fields.iter().map(without_int96).collect(),
        Type::PrimitiveType { physical_type, type_length, .. } => {
            if *physical_type == PhysicalType::INT96 {
                *physical_type = PhysicalType::FIXED_LEN_BYTE_ARRAY;
                *type_length = 12;
            }
        }
    }
    Arc::new(copy)
}

/// Reads the footer and checks its schema against the limits.
pub fn read(file: &SourceFile) -> Result<Footer, FileError> {
    let end = file.size.checked_sub(TAIL_BYTES).ok_or_else(damaged)?;
    let tail = file.read_at(end, TAIL_BYTES as usize)?;
    let length = match *tail {
        [a, b, c, d, b'P', b'A', b'R', b'1'] => u32::from_le_bytes([a, b, c, d]),
        [.., b'P', b'A', b'R', b'E'] => {
            return Err(FileError::Bad("bad_parquet", "the file is encrypted".to_owned()));
        }
        _ => return Err(damaged()),
    };
    let start = end.checked_sub(length.into()).ok_or_else(damaged)?;
    let footer = file.read_at(start, length as usize)?;
    let schema = [&[SCHEMA_HEADER], Thrift(&footer).checked_schema()?].concat();
    let with_schema = |schema: SchemaDescPtr| -> Result<ArrowReaderMetadata, ParquetError> {
        // With this option, the library converts no schema but the one that was checked.
        let options = ParquetMetaDataOptions::new().with_schema(schema);
        let metadata =
            ParquetMetaDataReader::decode_metadata_with_options(&footer, Some(&options))?;
        ArrowReaderMetadata::try_new(Arc::new(metadata), ArrowReaderOptions::new())
    };
    let decode = || -> Result<Footer, ParquetError> {
        let schema = ParquetMetaDataReader::decode_schema(&schema)?;
        let root = without_int96(&schema.root_schema_ptr());
        let has_int96 = *root != *schema.root_schema();
        let declared = with_schema(schema)?;
        let readable = match has_int96 {
            true => with_schema(Arc::new(SchemaDescriptor::new(root)))?,
            false => declared.clone(),
        };
        Ok(Footer { declared, readable })
    };
    let decoded = catch_unwind(AssertUnwindSafe(decode)).map_err(|_| damaged())?;
    let decoded = decoded.map_err(|e| FileError::from_parquet(&e))?;
    check_columns(decoded.declared.parquet_schema().num_columns())?;
    require_one_file(file, decoded.declared.metadata(), start)?;
    Ok(decoded)
}

/// Refuses concatenated files, whose last footer would be applied to the first file's data.
fn require_one_file(
    file: &SourceFile,
    metadata: &ParquetMetaData,
    footer_start: u64,
) -> Result<(), FileError> {
    let chunks = metadata.row_groups().iter().flat_map(|group| group.columns());
    let signature = SIGNATURE.len() as u64;
    let data_end = chunks.map(end_of).max().unwrap_or(signature);
    let Some(seam) = footer_start.checked_sub(data_end.saturating_add(signature)) else {
        return Ok(());
    };
    if file.read_at(seam, 2 * SIGNATURE.len())? != SIGNATURE.repeat(2) {
        return Ok(());
    }
    let why = "the file consists of several Parquet files; provide them separately";
    Err(FileError::Bad("bad_parquet", why.to_owned()))
}

/// Returns the end of a column chunk's pages and indexes.
fn end_of(chunk: &ColumnChunkMetaData) -> u64 {
    let pages = chunk.dictionary_page_offset().unwrap_or(chunk.data_page_offset());
    let indexes = [
        (chunk.column_index_offset(), chunk.column_index_length()),
        (chunk.offset_index_offset(), chunk.offset_index_length()),
        (chunk.bloom_filter_offset(), chunk.bloom_filter_length()),
    ];
    let ends = indexes.into_iter().filter_map(|(at, length)| at?.checked_add(length?.into()));
    u64::try_from(ends.fold(pages.saturating_add(chunk.compressed_size()), i64::max)).unwrap_or(0)
}

/// The encodings of Thrift's compact protocol that Parquet uses.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wire {
    Bool,
    Byte,
    Integer,
    Double,
    Binary,
    List,
    Struct,
}

impl Wire {
    fn of(header: u8) -> Result<Self, FileError> {
        Ok(match header & 0x0f {
            1 | 2 => Self::Bool,
            3 => Self::Byte,
            4..=6 => Self::Integer,
            7 => Self::Double,
            8 => Self::Binary,
            9 => Self::List,
            12 => Self::Struct,
            _ => return Err(damaged()),
        })
    }

    /// Returns the encoding of a field of `SchemaElement`, given the IDs that lead to it. The
    /// library reads these fields whatever their headers say, so both must agree.
    fn in_schema(path: &[i64]) -> Option<Self> {
        Some(match path {
            [4] | [10, 17 | 18, 1] => Self::Binary,
            [1..=9] | [10, 5, 1 | 2] | [10, 18, 2] => Self::Integer,
            [10] | [10, _] | [10, 7 | 8, 2] | [10, 7 | 8, 2, _] => Self::Struct,
            [10, 7 | 8, 1] | [10, 10, 2] => Self::Bool,
            [10, 10 | 16, 1] => Self::Byte,
            _ => return None,
        })
    }
}

/// The unread bytes of a footer.
struct Thrift<'a>(&'a [u8]);

impl<'a> Thrift<'a> {
    /// Checks the whole footer, and returns the encoded list of schema elements.
    fn checked_schema(mut self) -> Result<&'a [u8], FileError> {
        let mut id = 0;
        let mut schema = None;
        while let Some(wire) = self.field(&mut id)? {
            let rest = self.0;
            if id == SCHEMA && schema.is_none() {
                self.check_elements()?;
                schema = Some(&rest[..rest.len() - self.0.len()]);
            } else {
                self.skip(wire, THRIFT_DEPTH)?;
            }
        }
        schema.ok_or_else(damaged)
    }

    /// Checks the depth of the schema, whose elements are listed depth first.
    fn check_elements(&mut self) -> Result<(), FileError> {
        // The number of children still to come, for each enclosing group.
        let mut groups: Vec<u64> = Vec::new();
        for remaining in (0..self.list()?.1).rev() {
            if groups.len() > MAX_DEPTH {
                return Err(FileError::beyond_limit(format!(
                    "columns are nested beyond the limit of {MAX_DEPTH} levels; flatten them"
                )));
            }
            let children = u64::try_from(self.element(&mut Vec::new())?).ok();
            if let Some(siblings) = groups.last_mut() {
                *siblings -= 1;
            }
            groups.push(children.filter(|count| *count <= remaining).ok_or_else(damaged)?);
            while groups.last() == Some(&0) {
                groups.pop();
            }
        }
        Ok(())
    }

    /// Reads a schema element, or the struct at `path` in one. Returns its number of children.
    fn element(&mut self, path: &mut Vec<i64>) -> Result<i64, FileError> {
        let mut id = 0;
        let mut children = 0;
        while let Some(wire) = self.field(&mut id)? {
            path.push(id);
            match Wire::in_schema(path) {
                Some(expected) if expected != wire => return Err(damaged()),
                Some(Wire::Struct) => {
                    self.element(path)?;
                }
                _ if *path == [CHILDREN] => children = self.signed()?,
                _ => self.skip(wire, THRIFT_DEPTH)?,
            }
            path.pop();
        }
        Ok(children)
    }

    fn skip(&mut self, wire: Wire, depth: usize) -> Result<(), FileError> {
        let depth = depth.checked_sub(1).ok_or_else(damaged)?;
        let length = match wire {
            Wire::Bool => 0,
            Wire::Byte => 1,
            Wire::Double => 8,
            Wire::Binary => self.unsigned()?,
            Wire::Integer => return self.unsigned().map(|_| ()),
            Wire::List => {
                return match self.list()? {
                    // No footer has these, and the library skips them wrongly.
                    (Wire::Bool, 1..) => Err(damaged()),
                    (wire, count) => (0..count).try_for_each(|_| self.skip(wire, depth)),
                };
            }
            Wire::Struct => {
                let mut id = 0;
                while let Some(wire) = self.field(&mut id)? {
                    self.skip(wire, depth)?;
                }
                0
            }
        };
        self.0 = usize::try_from(length).ok().and_then(|n| self.0.get(n..)).ok_or_else(damaged)?;
        Ok(())
    }

    /// Reads the header of the field after `id`, and updates `id`. Returns `None` at a struct's end.
    fn field(&mut self, id: &mut i64) -> Result<Option<Wire>, FileError> {
        let header = self.byte()?;
        if header & 0x0f == 0 {
            return Ok(None);
        }
        *id = match header >> 4 {
            0 => self.signed()?,
            delta => *id + i64::from(delta),
        };
        i16::try_from(*id).map_err(|_| damaged())?;
        Wire::of(header).map(Some)
    }

    /// Reads the encoding and number of a list's elements.
    fn list(&mut self) -> Result<(Wire, u64), FileError> {
        Ok(match self.byte()? {
            0 => (Wire::Byte, 0),
            header @ 0xf0.. => (Wire::of(header)?, self.unsigned()?),
            header => (Wire::of(header)?, u64::from(header >> 4)),
        })
    }

    fn byte(&mut self) -> Result<u8, FileError> {
        let (first, rest) = self.0.split_first().ok_or_else(damaged)?;
        self.0 = rest;
        Ok(*first)
    }

    fn unsigned(&mut self) -> Result<u64, FileError> {
        let mut value = 0;
        for shift in (0..u64::BITS).step_by(7) {
            let byte = self.byte()?;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(value);
            }
        }
        Err(damaged())
    }

    fn signed(&mut self) -> Result<i64, FileError> {
        self.unsigned().map(|zigzag| (zigzag >> 1) as i64 ^ -((zigzag & 1) as i64))
    }
}
