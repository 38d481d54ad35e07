//! AST rewrites that make DataFusion plan statements with PostgreSQL's semantics.

pub(crate) mod constant_keys;
pub(crate) mod from_clause;
pub mod limits;
pub mod names;
pub mod precedence;
pub mod read_only;
pub mod relations;
pub(crate) mod row_values;
pub mod syntax;
