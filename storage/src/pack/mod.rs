//! Packs, the declarative models of source data. A pack defines entities, each with its fields,
//! their paths in a record, and validation rules. The engine has no other domain knowledge.

mod adaptation;
mod calendar;
mod change;
mod definition;
pub mod draft;
pub mod edit;
mod entity;
mod fields;
pub(crate) mod format;
mod key;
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
mod setting_types;
mod settings;
mod types;

pub use adaptation::{ADAPTATION, Adaptation};
pub use calendar::{CALENDAR, ChosenCalendar};
pub use change::EntityChange;
pub use definition::definition;
pub use entity::{
    Choice, Comparison, CurrencyRates, Entity, FLOAT_RULE_SCALE, FieldDef, FieldSource, FieldType,
    FirstOf, KeyScope, Lookup, LookupStep, OF_RECORD, OnError, Only, Operation, Rule, RuleCheck,
    RuleKind, Times, Transform, VersionType,
};
pub use format::{ARRAY_FORMAT, FORMAT_SEPARATOR, Format, ISO_FORMAT, NANOSECOND_FORMAT};
pub use key::{KEY_REPAIRS, KeyOrigin, KeyRepair};
pub use lists::{Link, List, MAX_LIST_DEPTH, Nested, PARENT_KEY};
pub use load::{Pack, PackFault, PackFaults};
pub use marts::{Days, Lock, MARTS, Mart};
pub use origin::TypeOrigin;
pub use path::{Path, Segment, step};
pub use platinum::{
    Chunking, Clustering, Model, PLATINUM, SearchIndex, TextColumn, is_dataset_column,
};
pub use rates::{FOLLOWED_RATES, RATES, RateSheet};
pub use settings::{EMBEDDING_MODEL, SETTINGS, Settings};
pub use types::{Element, field_type};

#[cfg(test)]
mod tests;
