//! Numbers the groups of an aggregate. Two common kinds of key avoid DataFusion's hash table:
//! one integer, and a few combinations of short values.

use arrow::compute::{cast, take_arrays};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, ArrayRef, UInt64Array};
use arrow_buffer::NullBuffer;
use arrow_schema::{DataType, Schema, SchemaRef};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::EmitTo;
use datafusion::physical_plan::aggregates::group_values::{GroupValues, new_group_values};
use datafusion::physical_plan::aggregates::order::GroupOrdering;

use super::blocks::{Column, divide};
use super::integers::Integers;
use super::text::first_word;

/// The size of the cache of short keys, and the most groups for which it is used.
const CACHE_BITS: u32 = 10;
const CACHED_GROUPS: usize = 256;
const NO_GROUP: usize = usize::MAX;

fn is_integer(key: &DataType) -> bool {
    matches!(key, DataType::Int32 | DataType::Int64 | DataType::Date32)
}

pub(super) fn is_one_integer(keys: &Schema) -> bool {
    keys.fields().len() == 1 && is_integer(keys.field(0).data_type())
}

/// The distinct keys of some rows. A shortcut is abandoned at the first batch that it does not fit.
pub(super) struct Groups {
    /// Holds all groups, if it is set.
    integers: Option<Integers>,
    cache: Option<ShortKeys>,
    hashed: Box<dyn GroupValues>,
}

impl Groups {
    pub fn new(keys: SchemaRef) -> DfResult<Self> {
        let integers =
            is_one_integer(&keys).then(|| Integers::new(keys.field(0).data_type().clone()));
        let cache = integers.is_none().then(ShortKeys::new);
        Ok(Self { integers, cache, hashed: new_group_values(keys, &GroupOrdering::None)? })
    }

    pub fn count(&self) -> usize {
        self.integers.as_ref().map_or(self.hashed.len(), Integers::count)
    }

    pub fn bytes(&self) -> usize {
        self.hashed.size() + self.integers.as_ref().map_or(0, Integers::bytes)
    }

    /// Replaces `groups` with the group of each row.
    pub fn assign(&mut self, keys: &[ArrayRef], groups: &mut Vec<usize>) -> DfResult<()> {
        if let Some(mut integers) = self.integers.take() {
            if integers.assign(cast(&keys[0], &DataType::Int64)?.as_primitive(), groups).is_some() {
                self.integers = Some(integers);
                return Ok(());
            }
            // The hash table of one column also numbers its keys in order of arrival.
            for block in integers.into_keys()? {
                self.hashed.intern(&[block], groups)?;
            }
        }
        if let Some(cache) = self.cache.as_mut().filter(|_| self.hashed.len() <= CACHED_GROUPS)
            && cache.pack(keys).is_some()
        {
            return cache.assign(keys, self.hashed.as_mut(), groups);
        }
        self.cache = None;
        self.hashed.intern(keys, groups)
    }

    /// Returns the key of each group.
    pub fn into_keys(mut self) -> DfResult<Vec<Column>> {
        match self.integers {
            Some(integers) => Ok(vec![integers.into_keys()?]),
            None => Ok(self.hashed.emit(EmitTo::All)?.iter().map(divide).collect()),
        }
    }
}

#[derive(Clone, Copy)]
struct Entry {
    key: u128,
    group: usize,
}

/// A cache in front of the hash table, for keys whose columns fit in one number.
struct ShortKeys {
    entries: Vec<Entry>,
    /// The keys of the current batch.
    packed: Vec<u128>,
}

impl ShortKeys {
    fn new() -> Self {
        let entries = vec![Entry { key: 0, group: NO_GROUP }; 1 << CACHE_BITS];
        Self { entries, packed: Vec::new() }
    }

    /// Gives each column an equal share of the bits. Returns `None` if a value needs more.
    fn pack(&mut self, keys: &[ArrayRef]) -> Option<()> {
        self.packed.clear();
        self.packed.resize(keys.first()?.len(), 0);
        let bits = (u128::BITS / keys.len() as u32).min(u64::BITS - 1);
        for column in keys {
            if let Some(texts) = column.as_string_opt::<i32>() {
                let bytes = texts.value_data();
                // A bit above the bytes marks their length.
                let codes = texts.value_offsets().windows(2).map(|ends| match ends[1] - ends[0] {
                    length @ 0..8 => {
                        let mark = 1_u64 << (8 * length);
                        mark | (first_word(&bytes[ends[0] as usize..]) & (mark - 1))
                    }
                    _ => u64::MAX,
                });
                self.append(codes, texts.nulls(), bits)?;
            } else if is_integer(column.data_type()) {
                let numbers = cast(column, &DataType::Int64).ok()?;
                let codes = numbers.as_primitive::<Int64Type>().values().iter();
                self.append(codes.map(|n| (*n as u64).saturating_add(1)), numbers.nulls(), bits)?;
            } else {
                return None;
            }
        }
        Some(())
    }

    /// Appends a column of positive codes. A null has the code zero.
    fn append(
        &mut self,
        codes: impl Iterator<Item = u64>,
        nulls: Option<&NullBuffer>,
        bits: u32,
    ) -> Option<()> {
        let mut all = 0_u64;
        for (row, (key, code)) in self.packed.iter_mut().zip(codes).enumerate() {
            let code = if nulls.is_some_and(|nulls| nulls.is_null(row)) { 0 } else { code };
            all |= code;
            *key = (*key << bits) | u128::from(code);
        }
        ((all >> bits) == 0).then_some(())
    }

    /// Returns a key's entry, by Fibonacci hashing.
    fn position(key: u128) -> usize {
        const GOLDEN: u64 = 0x9E37_79B9_7F4A_7C15;
        let folded = ((key >> 64) as u64).wrapping_mul(GOLDEN) ^ key as u64;
        (folded.wrapping_mul(GOLDEN) >> (u64::BITS - CACHE_BITS)) as usize
    }

    fn assign(
        &mut self,
        keys: &[ArrayRef],
        hashed: &mut dyn GroupValues,
        groups: &mut Vec<usize>,
    ) -> DfResult<()> {
        groups.resize(self.packed.len(), 0);
        let mut missed: Vec<u64> = Vec::new();
        for (row, (key, group)) in self.packed.iter().zip(groups.iter_mut()).enumerate() {
            let entry = &self.entries[Self::position(*key)];
            *group = entry.group;
            if entry.key != *key || entry.group == NO_GROUP {
                missed.push(row as u64);
            }
        }
        if missed.is_empty() {
            return Ok(());
        }
        let missed = UInt64Array::from(missed);
        let mut missed_groups = Vec::new();
        hashed.intern(&take_arrays(keys, &missed, None)?, &mut missed_groups)?;
        for (row, group) in missed.values().iter().zip(missed_groups) {
            let key = self.packed[*row as usize];
            groups[*row as usize] = group;
            self.entries[Self::position(key)] = Entry { key, group };
        }
        Ok(())
    }
}
