//! The rule for every port: beyond loopback it is encrypted, unless the network is trusted.

#[cfg(all(test, feature = "server"))]
mod tests;

use std::io;
use std::net::{SocketAddr, ToSocketAddrs};

/// What keeps strangers from reading the traffic of a port.
#[derive(Clone, Copy)]
pub(crate) enum Guard {
    None,
    #[cfg(feature = "tls")]
    Encryption,
    TrustedNetwork,
}

/// A port that is not open yet. Its host is resolved only once, so that the address that is checked is also the one
/// that is bound.
pub(crate) struct Port(Vec<SocketAddr>);

impl Port {
    pub(crate) fn resolve(address: &str) -> io::Result<Self> {
        Ok(Self(address.to_socket_addrs()?.collect()))
    }

    /// Returns an address of the port that other machines can reach.
    pub(crate) fn beyond_loopback(&self) -> Option<SocketAddr> {
        let mut addresses = self.0.iter().copied();
        addresses.find(|address| !address.ip().to_canonical().is_loopback())
    }

    /// Returns the addresses to bind, or else the one that needs a guard.
    pub(crate) fn check(self, guard: Guard) -> Result<Vec<SocketAddr>, SocketAddr> {
        match (guard, self.beyond_loopback()) {
            (Guard::None, Some(address)) => Err(address),
            _ => Ok(self.0),
        }
    }
}

/// Returns an address for a message. What stands before an `@` may be a password.
pub(crate) fn without_password(address: &str) -> String {
    match address.rsplit_once('@') {
        Some((_, rest)) => format!("...@{rest}"),
        None => address.to_owned(),
    }
}
