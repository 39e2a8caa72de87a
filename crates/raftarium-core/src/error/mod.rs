//! Error types. Their messages say what was wrong and, if possible, how to fix it.

mod request;
mod startup;

pub use request::{ChangeError, InputError, ProposeError, ReadError, TransferError};
pub use startup::{ConfigError, ConfigWarning, ConfigurationError, RecoverError};
