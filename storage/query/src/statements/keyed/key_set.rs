//! A set of keys, and the predicate that selects their rows in a scan.

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use arrow::compute::{CastOptions, cast_with_options};
use arrow::row::{RowConverter, Rows, SortField};
use arrow_array::{Array as _, ArrayRef, BooleanArray};
use arrow_buffer::BooleanBuffer;
use arrow_schema::{ArrowError, DataType};
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};
use lakewright_sql::functions::numeric::convert;
use lakewright_storage::table::DataFile;
use parking_lot::Mutex;
use xxhash_rust::xxh3::xxh3_64;

use super::columns::is_text;
use crate::execution::table::prune::integer;

/// Keys of one or more columns. Nulls compare equal, as in GROUP BY.
pub struct KeySet {
    types: Vec<DataType>,
    converter: RowConverter,
    keys: HashSet<Box<[u8]>>,
    /// One bit per hash prefix. It rejects most rows without the set's slower, seeded hash.
    hints: Vec<u64>,
    /// The sets of some parts. Equal predicates let the references to a WITH query share its rows.
    projections: Mutex<HashMap<Vec<usize>, Arc<KeySet>>>,
}

/// Words in [`KeySet::hints`].
const HINTS: usize = 1 << 13;

fn hint(key: &[u8]) -> (usize, u64) {
    let hash = xxh3_64(key);
    ((hash >> 6) as usize % HINTS, 1 << (hash & 63))
}

impl KeySet {
    /// Creates an empty set. All values are cast to `types` before they are compared.
    pub(super) fn new(types: Vec<DataType>) -> Result<Self, ArrowError> {
        let converter = RowConverter::new(types.iter().cloned().map(SortField::new).collect())?;
        let keys = HashSet::new();
        let projections = Mutex::default();
        Ok(Self { types, converter, keys, hints: vec![0; HINTS], projections })
    }

    /// Combines sets, without the keys that are null in a `required` part.
    pub(super) fn union<'a>(
        types: &[DataType],
        sets: impl Iterator<Item = &'a Self>,
        required: &[usize],
    ) -> Result<Self, ArrowError> {
        let mut all = Self::new(types.to_vec())?;
        for set in sets {
            all.insert(&set.columns()?, required)?;
        }
        Ok(all)
    }

    /// Returns the keys as one column for each part.
    pub(super) fn columns(&self) -> Result<Vec<ArrayRef>, ArrowError> {
        let parser = self.converter.parser();
        self.converter.convert_rows(self.keys.iter().map(|key| parser.parse(key)))
    }

    /// Returns the set of some parts, given in ascending order.
    pub(super) fn project(self: &Arc<Self>, parts: &[usize]) -> Result<Arc<Self>, ArrowError> {
        if parts.len() == self.types.len() {
            return Ok(Arc::clone(self));
        }
        let mut projections = self.projections.lock();
        if let Some(set) = projections.get(parts) {
            return Ok(Arc::clone(set));
        }
        let mut set = Self::new(parts.iter().map(|at| self.types[*at].clone()).collect())?;
        let columns = self.columns()?;
        set.insert(&Vec::from_iter(parts.iter().map(|at| Arc::clone(&columns[*at]))), &[])?;
        Ok(Arc::clone(projections.entry(parts.to_vec()).or_insert(Arc::new(set))))
    }

    /// Returns the least and greatest value of the first part, unless there are none or one is null.
    pub(super) fn range(&self) -> DfResult<Option<[ScalarValue; 2]>> {
        let Some((low, high)) = self.keys.iter().min().zip(self.keys.iter().max()) else {
            return Ok(None);
        };
        // Encoded keys have the order of their values, with nulls first.
        let parser = self.converter.parser();
        let ends = self.converter.convert_rows([parser.parse(low), parser.parse(high)])?;
        let [low, high] = [0, 1].map(|row| ScalarValue::try_from_array(&ends[0], row));
        Ok(Some([low?, high?]).filter(|[low, _]| !low.is_null()))
    }

    /// Returns whether a part is null in any key.
    pub(super) fn has_null(self: &Arc<Self>, part: usize) -> DfResult<bool> {
        Ok(self.count() > 0 && self.project(&[part])?.range()?.is_none())
    }

    /// Returns whether a file's statistics allow it to have a key in these columns.
    pub fn may_be_in(self: &Arc<Self>, file: &DataFile, columns: &[String]) -> bool {
        columns.iter().enumerate().all(|(at, name)| {
            let overlaps = || {
                let (first, last) = file.summary(name)?.bounds_as(&self.types[at])?;
                let [low, high] = self.project(&[at]).ok()?.range().ok()??;
                Some(integer(&low)? <= last && integer(&high)? >= first)
            };
            overlaps().unwrap_or(true)
        })
    }

    /// Returns the number of keys.
    pub fn count(&self) -> u64 {
        self.keys.len() as u64
    }

    fn rows(&self, columns: &[ArrayRef]) -> Result<Rows, ArrowError> {
        // A value that became null would be mistaken for one.
        let strict = CastOptions { safe: false, ..CastOptions::default() };
        let columns = columns.iter().zip(&self.types).map(|(column, to)| match to.is_floating() {
            // A key that is computed as a decimal must equal the float that the query returns.
            true => convert(column, to, false).map_err(ArrowError::from),
            false => cast_with_options(column, to, &strict),
        });
        self.converter.convert_columns(&columns.collect::<Result<Vec<_>, _>>()?)
    }

    /// Adds the key of each row that is not null in a `required` part.
    pub(super) fn insert(
        &mut self,
        columns: &[ArrayRef],
        required: &[usize],
    ) -> Result<(), ArrowError> {
        let nulls = Vec::from_iter(required.iter().filter_map(|at| columns[*at].logical_nulls()));
        for (at, row) in self.rows(columns)?.iter().enumerate() {
            if nulls.iter().any(|nulls| nulls.is_null(at)) {
                continue;
            }
            let (word, bit) = hint(row.data());
            self.hints[word] |= bit;
            self.keys.insert(row.data().into());
        }
        Ok(())
    }

    /// Returns whether each row's key is in the set.
    pub fn contains(&self, columns: &[ArrayRef]) -> Result<BooleanArray, ArrowError> {
        let rows = self.rows(columns)?;
        let is_member = BooleanBuffer::collect_bool(rows.num_rows(), |row| {
            let key = rows.row(row).data();
            let (word, bit) = hint(key);
            self.hints[word] & bit != 0 && self.keys.contains(key)
        });
        Ok(BooleanArray::new(is_member, None))
    }

    /// Returns a predicate on `key`. Unlike an IN list, its planning time is independent of the
    /// number of keys.
    pub(super) fn predicate(self: &Arc<Self>, key: &[Expr]) -> Expr {
        ScalarUDF::from(HasKey::new(Arc::clone(self))).call(key.to_vec())
    }
}

impl fmt::Debug for KeySet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} keys", self.count())
    }
}

/// The name of every function of keys. The optimizer knows by it that they never fail.
pub(super) const HAS_KEY: &str = "has_changed_key";

/// The function that tests whether its arguments are one of the keys.
#[derive(Debug)]
pub(super) struct HasKey {
    pub keys: Arc<KeySet>,
    signature: Signature,
}

impl HasKey {
    pub fn new(keys: Arc<KeySet>) -> Self {
        Self { keys, signature: Signature::variadic_any(Volatility::Immutable) }
    }

    /// Returns the result for arguments that are all text constants.
    pub fn of_constants(&self, key: &[Expr]) -> Option<bool> {
        let column = |part: &Expr| {
            part.as_literal().filter(|value| is_text(&value.data_type()))?.to_array().ok()
        };
        let columns: Vec<ArrayRef> = key.iter().map(column).collect::<Option<_>>()?;
        Some(self.keys.contains(&columns).ok()?.true_count() > 0)
    }
}

impl PartialEq for HasKey {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.keys, &other.keys)
    }
}

impl Eq for HasKey {}

impl Hash for HasKey {
    fn hash<H: Hasher>(&self, state: &mut H) {
        Arc::as_ptr(&self.keys).hash(state);
    }
}

impl ScalarUDFImpl for HasKey {
    fn name(&self) -> &'static str {
        HAS_KEY
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Boolean)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let columns = args.args.iter().map(|arg| arg.to_array(args.number_rows));
        let is_member = self.keys.contains(&columns.collect::<DfResult<Vec<_>>>()?)?;
        Ok(ColumnarValue::Array(Arc::new(is_member)))
    }
}
