//! Sharing and saving a run: links, files, tests, pictures, clips.

pub mod caption;
pub mod clip;
mod embed_code;
pub mod export;
pub mod import;
pub mod moments;
pub mod picture;
mod plain_svg;
pub mod texts;
pub mod view;
