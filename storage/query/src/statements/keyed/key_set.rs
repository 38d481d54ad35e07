//! A set of keys, and the predicate that selects their rows in a scan.

use std::collections::HashSet;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use arrow::compute::cast;
use arrow::row::{RowConverter, Rows, SortField};
use arrow_array::{ArrayRef, BooleanArray};
use arrow_buffer::BooleanBuffer;
use arrow_schema::{ArrowError, DataType};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};
use lakewright_sql::functions::numeric::convert;
use xxhash_rust::xxh3::xxh3_64;

/// Keys of one or more columns. Nulls compare equal, as in GROUP BY.
pub struct KeySet {
    types: Vec<DataType>,
    converter: RowConverter,
    keys: HashSet<Box<[u8]>>,
    /// One bit per hash prefix. It rejects most rows without the set's slower, seeded hash.
    hints: Vec<u64>,
}

/// Words in [`KeySet::hints`].
const HINTS: usize = 1 << 13;

fn hint(key: &[u8]) -> (usize, u64) {
    let hash = xxh3_64(key);
    ((hash >> 6) as usize % HINTS, 1 << (hash & 63))
}

impl KeySet {
    /// Creates an empty set. All values are cast to `types` before they are compared.
    pub fn new(types: Vec<DataType>) -> Result<Self, ArrowError> {
        let converter = RowConverter::new(types.iter().cloned().map(SortField::new).collect())?;
        Ok(Self { types, converter, keys: HashSet::new(), hints: vec![0; HINTS] })
    }

    /// Returns the number of keys.
    pub fn count(&self) -> u64 {
        self.keys.len() as u64
    }

    fn rows(&self, columns: &[ArrayRef]) -> Result<Rows, ArrowError> {
        let columns = columns.iter().zip(&self.types).map(|(column, to)| match to.is_floating() {
            // A key that is computed as a decimal must equal the float that the query returns.
            true => convert(column, to, false).map_err(ArrowError::from),
            false => cast(column, to),
        });
        self.converter.convert_columns(&columns.collect::<Result<Vec<_>, _>>()?)
    }

    /// Adds the key of each row.
    pub(crate) fn insert(&mut self, columns: &[ArrayRef]) -> Result<(), ArrowError> {
        for row in &self.rows(columns)? {
            let (word, bit) = hint(row.data());
            self.hints[word] |= bit;
            self.keys.insert(row.data().into());
        }
        Ok(())
    }

    /// Returns whether each row's key is in the set.
    pub fn contains(&self, columns: &[ArrayRef]) -> Result<BooleanArray, ArrowError> {
        let rows = self.rows(columns)?;
        let found = BooleanBuffer::collect_bool(rows.num_rows(), |row| {
            let key = rows.row(row).data();
            let (word, bit) = hint(key);
            self.hints[word] & bit != 0 && self.keys.contains(key)
        });
        Ok(BooleanArray::new(found, None))
    }

    /// Returns a predicate on `key`. Unlike an IN list, its planning time is independent of the
    /// number of keys.
    pub(crate) fn predicate(self: &Arc<Self>, key: &[Expr]) -> Expr {
        let signature = Signature::variadic_any(Volatility::Immutable);
        ScalarUDF::from(HasKey { keys: Arc::clone(self), signature }).call(key.to_vec())
    }
}

impl fmt::Debug for KeySet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} keys", self.count())
    }
}

#[derive(Debug)]
struct HasKey {
    keys: Arc<KeySet>,
    signature: Signature,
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
        "has_changed_key"
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Boolean)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let columns = args.args.iter().map(|arg| arg.to_array(args.number_rows));
        let found = self.keys.contains(&columns.collect::<DfResult<Vec<_>>>()?)?;
        Ok(ColumnarValue::Array(Arc::new(found)))
    }
}
