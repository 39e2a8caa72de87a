//! Tests which ports open without encryption.

use crate::port::Port;
use crate::server::{ServeError, Settings};
#[cfg(feature = "grpc")]
use crate::transport::Grpc;
#[cfg(feature = "zeromq")]
use crate::transport::ZeroMq;
use crate::transport::{Tcp, TransportError};

/// No machine has this address, so whatever may listen there fails for that reason.
const FOREIGN: &str = "192.0.2.1:0";

fn settings(http: &str) -> Settings {
    Settings {
        http: Some(http.to_owned()),
        password: Some("secret".to_owned()),
        ..Settings::default()
    }
}

#[track_caller]
fn assert_needs_trust<T>(plain: Result<T, TransportError>, trusted: Result<T, TransportError>) {
    let error = plain.err().unwrap().to_string();
    assert!(
        error.contains("`listen_encrypted`") && error.contains("`listen_on_trusted_network`"),
        "{error}"
    );
    let error = trusted.err().unwrap();
    assert!(matches!(error, TransportError::Listen { .. }), "{error}");
}

#[test]
fn all_interfaces_are_beyond_loopback() {
    let is_beyond = |address| Port::resolve(address).unwrap().beyond_loopback().is_some();
    for address in ["0.0.0.0:1", "[::]:1", "[fd00::1]:1", "[::ffff:192.0.2.1]:1"] {
        assert!(is_beyond(address), "{address}");
    }
    for address in ["localhost:1", "127.0.1.1:1", "[::1]:1", "[::ffff:127.0.0.1]:1"] {
        assert!(!is_beyond(address), "{address}");
    }
}

#[test]
fn transport_without_encryption_needs_a_trusted_network_beyond_loopback() {
    assert_needs_trust(Tcp::listen(FOREIGN), Tcp::listen_on_trusted_network(FOREIGN));
    #[cfg(feature = "grpc")]
    assert_needs_trust(Grpc::listen(FOREIGN), Grpc::listen_on_trusted_network(FOREIGN));
    #[cfg(feature = "zeromq")]
    {
        assert_needs_trust(
            ZeroMq::listen(FOREIGN),
            ZeroMq::listen_on_trusted_network(FOREIGN),
        );
        let plain = ZeroMq::listen("127.0.0.1:0").unwrap();
        let trusted = ZeroMq::listen_on_trusted_network("127.0.0.1:0").unwrap();
        assert_needs_trust(plain.with_fan_out(FOREIGN), trusted.with_fan_out(FOREIGN));
    }
}

#[test]
fn server_without_tls_needs_a_trusted_network_and_a_password_beyond_loopback() {
    let mut settings = settings(FOREIGN);
    let error = settings.check().unwrap_err().to_string();
    assert!(
        error.contains("`Settings::tls`") && error.contains("`Settings::trusted_network`"),
        "{error}"
    );
    settings.trusted_network = true;
    assert!(matches!(settings.check(), Err(ServeError::Listen { .. })));
    settings.password = None;
    assert!(matches!(settings.check(), Err(ServeError::NeedsPassword { .. })));
}

#[test]
fn error_does_not_repeat_a_password_in_the_address() {
    let url = "redis://:hunter@127.0.0.1";
    for error in [
        Tcp::listen(url).unwrap_err().to_string(),
        settings(url).check().unwrap_err().to_string(),
    ] {
        assert!(error.starts_with("cannot listen on ...@127.0.0.1: "), "{error}");
    }
}
