//! Chooses column types. A declared type is used as it is (`declared`), any other type must
//! preserve every value (`guess`), and a stored column widens to fit later values (`widen`).

mod arrow;
mod column;
mod columns;
mod declared;
mod established;
mod field;
mod guess;
mod kind;
mod layout;
mod matching;
mod money;
mod numbers;
mod numeric_size;
mod rows;
mod times;
mod widen;

pub use columns::{Columns, Growth, Members};
pub use field::{Ambiguity, Field, FormatHints};
pub use kind::{FLOAT_DIGITS, Kind};
pub use matching::field_of;
pub use numbers::DecimalSeparator;
pub use numeric_size::Sizes;
pub use rows::{Relevant, is_flat, text_lengths};
pub use times::DayPosition;
pub use widen::{widen_columns, widen_matching};

/// The maximum number of columns. Further ones are stored in `_extra`.
pub const COLUMNS: usize = 2_000;
