//! TLS connections, on which both sides authenticate with a certificate.
//!
//! The certificate of node 2 has the DNS name `node-2.raft`, wherever the node runs. So a node can move to
//! another machine, but cannot impersonate another node.

use crate::port::Guard;
use crate::transport::tcp::handshake::{self, TLS_HANDSHAKE};
use crate::transport::tcp::stream::{Connect, NonBlocking, Stream, linger_until_closed, prepare};
use crate::transport::{Inbox, Tcp, TransportError};
use raft::NodeId;
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::{
    AlertDescription, CertificateError, ClientConfig, ClientConnection, ConnectionCommon, Error,
    RootCertStore, ServerConfig, ServerConnection, StreamOwned,
};
use std::io::{self, Write};
use std::net::TcpStream;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The certificates of a node: its own, and that of the authority that signs the certificates of all nodes. Requires
/// the feature `tls`.
#[derive(Clone, Debug)]
pub struct Tls {
    pub(in crate::transport) client: Arc<ClientConfig>,
    pub(in crate::transport) server: Arc<ServerConfig>,
}

const SAME_AUTHORITY_HINT: &str = "the same authority must sign the certificates of all nodes";

/// Returns the DNS name in the certificate of a node. Requires the feature `tls`.
#[must_use]
pub fn certificate_name(node: NodeId) -> String {
    format!("node-{node}.raft")
}

/// Returns the time at which the first certificate in a PEM file expires. Requires the feature `tls`.
///
/// # Errors
/// The file cannot be read, or has no valid certificate.
pub fn certificate_end(path: &Path) -> Result<SystemTime, TransportError> {
    let file_error = |error: &dyn std::fmt::Display| {
        TransportError::Settings(format!("cannot use {}: {error}", path.display()))
    };
    let certificate = CertificateDer::from_pem_file(path).map_err(|error| file_error(&error))?;
    let parsed = ParsedCertificate::try_from(&certificate).map_err(|error| file_error(&error))?;
    // rustls returns the end date of a certificate only in the error for an expired one. So verify the
    // certificate with a current time in the distant future.
    let far_future = UnixTime::since_unix_epoch(Duration::from_secs(u64::MAX));
    match verify_server_cert_signed_by_trust_anchor(&parsed, &RootCertStore::empty(), &[], far_future, &[]) {
        Err(Error::InvalidCertificate(CertificateError::ExpiredContext { not_after, .. })) => {
            let end = UNIX_EPOCH.checked_add(Duration::from_secs(not_after.as_secs()));
            end.ok_or_else(|| file_error(&"its end is later than this system can represent"))
        }
        _ => Err(file_error(&"its end cannot be read")),
    }
}

pub(in crate::transport) fn server_name(node: NodeId) -> io::Result<ServerName<'static>> {
    ServerName::try_from(certificate_name(node)).map_err(io::Error::other)
}

impl Tls {
    /// Reads PEM files: the authority's certificate, this node's certificate and its key. The node's
    /// certificate must have the name that [`certificate_name`] returns.
    ///
    /// # Errors
    /// A file cannot be read, or has the wrong content.
    pub fn read(authority: &Path, certificate: &Path, key: &Path) -> Result<Self, TransportError> {
        let file_error = |path: &Path| {
            let path = path.display().to_string();
            move |error: &dyn std::fmt::Display| {
                TransportError::Settings(format!("cannot use {path}: {error}"))
            }
        };
        let certificates = |path: &Path| {
            let read = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
            read.map_err(|error| file_error(path)(&error))
        };
        let mut roots = RootCertStore::empty();
        for root in certificates(authority)? {
            roots.add(root).map_err(|error| file_error(authority)(&error))?;
        }
        let (roots, chain) = (Arc::new(roots), certificates(certificate)?);
        let private = PrivateKeyDer::from_pem_file(key).map_err(|error| file_error(key)(&error))?;
        #[allow(deprecated, reason = "the alternative compiles a C library for minutes")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone()).build();
        let verifier = verifier.map_err(|error| file_error(authority)(&error))?;
        let failed = |error: Error| file_error(certificate)(&error);
        let server = ServerConfig::builder_with_provider(provider.clone())
            .with_safe_default_protocol_versions()
            .map_err(failed)?
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain.clone(), private.clone_key())
            .map_err(failed)?;
        let client = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .map_err(failed)?
            .with_root_certificates(roots)
            .with_client_auth_cert(chain, private)
            .map_err(failed)?;
        Ok(Self {
            client: Arc::new(client),
            server: Arc::new(server),
        })
    }

    /// Announces HTTP/2 in the TLS handshake, as gRPC requires.
    #[cfg(feature = "grpc")]
    pub(in crate::transport) fn for_http2(mut self) -> Self {
        Arc::make_mut(&mut self.client).alpn_protocols = vec![b"h2".to_vec()];
        Arc::make_mut(&mut self.server).alpn_protocols = vec![b"h2".to_vec()];
        self
    }
}

impl Tcp {
    /// Like [`Tcp::listen`], but on any address. Encrypts all messages, and accepts only nodes with their own
    /// certificate from the same authority. Requires the feature `tls`.
    ///
    /// # Errors
    /// The address cannot be used.
    pub fn listen_encrypted(address: &str, tls: Tls) -> Result<Self, TransportError> {
        Self::listen_with(address, Arc::new(tls), Guard::Encryption)
    }
}

impl Connect for Tls {
    fn connect(&self, to: NodeId, stream: TcpStream) -> io::Result<Box<dyn Stream>> {
        let connection =
            ClientConnection::new(self.client.clone(), server_name(to)?).map_err(io::Error::other)?;
        Ok(Box::new(StreamOwned::new(connection, stream)))
    }

    fn accept(&self, mut stream: TcpStream, inbox: &Inbox) -> io::Result<Box<dyn Stream>> {
        prepare(&stream)?;
        let mut first = [0];
        if stream.peek(&mut first)? == 1 && first != [TLS_HANDSHAKE] {
            let own = inbox.own().node;
            return Err(handshake::refuse(&mut stream, |from| {
                format!(
                    "node {own} accepts only encrypted messages, and node {from} has no certificate: {SAME_AUTHORITY_HINT}"
                )
            }));
        }
        let mut connection = ServerConnection::new(self.server.clone()).map_err(io::Error::other)?;
        if let Err(error) = connection.complete_io(&mut stream) {
            linger_until_closed(&stream);
            return Err(explain(error, "the caller"));
        }
        Ok(Box::new(StreamOwned::new(connection, stream)))
    }

    fn explain(&self, error: io::Error, to: NodeId) -> io::Error {
        explain(error, &format!("node {to}"))
    }
}

/// Encrypts the bytes, and sends as many of them as possible without waiting. See [`Stream::send_now`].
fn send_now<Data>(
    connection: &mut ConnectionCommon<Data>,
    socket: &TcpStream,
    bytes: &mut Vec<u8>,
) -> io::Result<bool> {
    let encrypted = connection.writer().write(bytes)?;
    bytes.drain(..encrypted);
    while connection.wants_write() {
        match connection.write_tls(&mut NonBlocking(socket)) {
            Ok(_) => {}
            // `flush` sends the rest.
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(false),
            Err(error) => return Err(error),
        }
    }
    Ok(bytes.is_empty())
}

impl Stream for StreamOwned<ClientConnection, TcpStream> {
    fn socket(&self) -> &TcpStream {
        &self.sock
    }

    fn send_now(&mut self, bytes: &mut Vec<u8>) -> io::Result<bool> {
        send_now(&mut self.conn, &self.sock, bytes)
    }
}

impl Stream for StreamOwned<ServerConnection, TcpStream> {
    fn socket(&self) -> &TcpStream {
        &self.sock
    }

    fn send_now(&mut self, bytes: &mut Vec<u8>) -> io::Result<bool> {
        send_now(&mut self.conn, &self.sock, bytes)
    }

    fn check_caller(&self, node: NodeId) -> Result<(), String> {
        check_certificate(self.conn.peer_certificates().unwrap_or_default(), node)
    }
}

/// Checks that a caller's verified certificate belongs to `node`. The error is the reason for a refusal.
pub(in crate::transport) fn check_certificate(
    chain: &[CertificateDer<'_>],
    node: NodeId,
) -> Result<(), String> {
    let is_owner = chain.first().is_some_and(|certificate| {
        let name = server_name(node);
        ParsedCertificate::try_from(certificate)
            .is_ok_and(|parsed| name.is_ok_and(|name| verify_server_name(&parsed, &name).is_ok()))
    });
    if is_owner {
        return Ok(());
    }
    Err(format!(
        "node {node} uses the certificate of another node: start it with its own, which has the name {}",
        certificate_name(node)
    ))
}

/// Describes a TLS error, and how to fix it.
pub(in crate::transport) fn explain(error: io::Error, other: &str) -> io::Error {
    let Some(cause) = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) else {
        return error;
    };
    let text = match cause {
        Error::InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::BadSignature) => {
            format!("the certificate of {other} is from another authority: {SAME_AUTHORITY_HINT}")
        }
        Error::InvalidCertificate(
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
        ) => format!(
            "the node at the address of {other} has the certificate of another node: check its address and its certificate"
        ),
        Error::InvalidCertificate(CertificateError::Expired | CertificateError::ExpiredContext { .. }) => {
            format!("the certificate of {other} has expired: replace it, then restart that node")
        }
        Error::AlertReceived(AlertDescription::CertificateExpired) => {
            format!(
                "{other} refuses this node's certificate, which has expired: replace it, then restart this node"
            )
        }
        Error::NoCertificatesPresented => format!("{other} has no certificate: {SAME_AUTHORITY_HINT}"),
        Error::InvalidMessage(_) => format!("{other} does not encrypt its messages: {SAME_AUTHORITY_HINT}"),
        Error::AlertReceived(
            AlertDescription::UnknownCA | AlertDescription::DecryptError | AlertDescription::BadCertificate,
        ) => format!("{other} does not accept this node's certificate: {SAME_AUTHORITY_HINT}"),
        cause => format!("cannot agree with {other} on encryption: {cause}"),
    };
    io::Error::new(io::ErrorKind::PermissionDenied, text)
}
