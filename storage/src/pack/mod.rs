//! Packs, the declarative models of source data. A pack defines entities, each with its fields,
//! their paths in a record, and validation rules. The engine has no other domain knowledge.
//!
//! A **child entity** has a row for each element of a list in the records of its **parent**. An
//! entity that **follows** its source gets new pack versions automatically as its records change.

mod adaptation;
mod calendar;
mod change;
mod currencies;
mod decisions;
mod definition;
pub mod draft;
pub mod edit;
mod entity;
mod fault;
mod fields;
pub(crate) mod format;
mod key;
mod key_details;
mod lists;
pub(crate) mod load;
mod lookups;
pub mod marks;
mod marts;
pub mod origin;
mod path;
mod platinum;
pub mod positions;
mod rates;
mod rules;
mod search_index;
mod setting_types;
mod settings;
mod types;

pub use adaptation::{ADAPTATION, Adaptation};
pub use calendar::{CALENDAR, ChosenCalendar};
pub use change::EntityChange;
pub use currencies::is_currency_code;
pub use decisions::{KeyOrigin, Nested, TypeOrigin};
pub use definition::definition;
pub use entity::{
    Choice, Comparison, CurrencyRates, Entity, FLOAT_RULE_SCALE, FieldDef, FieldSource, FieldType,
    FirstOf, KeyScope, List, Lookup, LookupStep, OF_RECORD, OnError, Only, Operation, Rule,
    RuleCheck, RuleKind, Times, Transform, VersionType,
};
pub use fault::{PackFault, PackFaults};
pub use format::{ARRAY_FORMAT, FORMAT_SEPARATOR, Format, ISO_FORMAT, NANOSECOND_FORMAT};
pub use key_details::{KEY_REPAIRS, KeyRepair};
pub use lists::{Link, MAX_LIST_DEPTH, PARENT_KEY};
pub use load::Pack;
pub use marts::{Days, Lock, MARTS, Mart};
pub use path::{Path, Segment, step};
pub use platinum::{PLATINUM, is_dataset_column};
pub use rates::{FOLLOWED_RATES, RATES, RateSheet};
pub use search_index::{Chunking, Clustering, Model, SearchIndex, TextColumn};
pub use settings::{EMBEDDING_MODEL, SETTINGS, Settings};
pub use types::{Element, field_type};

#[cfg(test)]
mod tests;
