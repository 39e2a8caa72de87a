//! Lets a program choose its transport at run time.

use crate::transport::{Inbox, Transport, TransportError};
use raft::Envelope;
use std::io::{self, Read};
use std::sync::Arc;

// Not for any `Box<T>`: that would conflict with a program's own implementation for a box of its type.
macro_rules! forward {
    ($pointer:ty) => {
        impl Transport for $pointer {
            fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
                (**self).start(inbox)
            }

            fn send(&self, envelope: Envelope) {
                (**self).send(envelope);
            }

            fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
                (**self).send_snapshot(envelope, length, data)
            }

            fn stop(&self) {
                (**self).stop();
            }
        }
    };
}

forward!(Box<dyn Transport>);
forward!(Arc<dyn Transport>);
