//! The one runner of questions and reports, and the types in which its clients receive answers.
//!
//! A **question** asks for metrics of one model, by dimensions and under filters. A **report** is a
//! list of **blocks**, each of which is a question, query or table and the way to show it.
//!
//! A *reader* is the user whose rights apply. A *task* is a block of a report under a selection of
//! dates and filters. The *notes* of an answer say what its rows alone do not show.

pub mod answer;
pub mod closed;
pub mod look;
pub mod notes;
pub mod reader;
pub mod rows;
pub mod runner;
pub mod task;
pub mod wire;
pub mod workbook;
