//! TLS for clients.

use crate::server::{ServeError, close};
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use std::fmt::Display;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

/// The first byte that a TLS client sends.
pub(super) const TLS_HANDSHAKE: u8 = 22;

/// The certificate that a server shows its clients, with the private key. Clients need no certificate.
#[derive(Clone, Debug)]
pub struct Certificate(Arc<ServerConfig>);

impl Certificate {
    /// Reads two PEM files: the certificate, followed by any intermediate ones, and its private key.
    ///
    /// # Errors
    /// A file cannot be read, or the key is not that of the certificate.
    pub fn read(certificate: &Path, key: &Path) -> Result<Self, ServeError> {
        let unusable = |path: &Path, problem: &dyn Display| ServeError::Certificate {
            path: path.to_owned(),
            problem: problem.to_string(),
        };
        let chain = CertificateDer::pem_file_iter(certificate).and_then(Iterator::collect);
        let chain = chain.map_err(|error| unusable(certificate, &error))?;
        let key = PrivateKeyDer::from_pem_file(key).map_err(|error| unusable(key, &error))?;
        #[allow(deprecated, reason = "the alternative compiles a C library for minutes")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .and_then(|config| config.with_no_client_auth().with_single_cert(chain, key));
        let config = config.map_err(|error| unusable(certificate, &error))?;
        Ok(Self(Arc::new(config)))
    }

    /// Runs the handshake with a new client. A client that does not use TLS is sent `refusal`. TLS runs on
    /// what `wrap` makes of the stream.
    pub(super) async fn accept<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        mut stream: TcpStream,
        timeout: Duration,
        refusal: &[u8],
        wrap: impl FnOnce(TcpStream) -> S,
    ) -> io::Result<TlsStream<S>> {
        let handshake = async {
            let mut first = [0];
            if stream.peek(&mut first).await? == 1 && first != [TLS_HANDSHAKE] {
                stream.write_all(refusal).await?;
                close(stream).await?;
                return Err(io::Error::other("it does not use TLS"));
            }
            TlsAcceptor::from(self.0.clone()).accept(wrap(stream)).await
        };
        tokio::time::timeout(timeout, handshake).await?
    }
}
