//! Nodes that run as processes: their files, the code that runs one, and a client for operator commands.

pub(crate) mod backup_file;
pub(crate) mod certificate_files;
pub(crate) mod client;
pub(crate) mod client_tls;
pub(crate) mod config;
pub(crate) mod data_directory;
mod founding;
pub(crate) mod logger;
pub(crate) mod process;
pub(crate) mod removed;
mod unencrypted_port;
