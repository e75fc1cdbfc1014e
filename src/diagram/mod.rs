//! Colours and text layout for terminal output.

pub mod theme;
pub mod width;
pub mod wrap;
