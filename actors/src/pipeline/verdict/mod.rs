//! Record validation: rules, flags, rejections and their output rows.

mod currency;
pub mod ids;
pub mod marks;
pub mod missing_columns;
pub mod outputs;
pub mod profile;
pub mod record_identity;
pub mod reject;
pub mod row_state;
pub mod rules;
