//! TLS between clients and nodes, which `client_tls = true` switches on.

use crate::error::Error;
use crate::nodes::certificate_files::Files;
use crate::nodes::config::{Config, NodeConfig, host_of};
use raft_node::server::Certificate;
use rustls::client::verify_server_name;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, ClientConfig, RootCertStore};
use std::collections::BTreeSet;
use std::io;
use std::path::Path;
use std::sync::Arc;
use ureq::tls::{RootCerts, TlsConfig};

/// Returns the directory with the certificates, or `None` if clients do not use TLS.
fn directory(config: &Config) -> Result<Option<&Path>, Error> {
    match (config.client_tls, &config.certificates) {
        (false, _) => Ok(None),
        (true, Some(directory)) => Ok(Some(directory)),
        (true, None) => Err(Error::Node(
            "client_tls needs certificates: run `raftarium certs`, and add certificates = \"certs\" to the config file"
                .to_owned(),
        )),
    }
}

/// Returns the hosts of a node's addresses for clients. No certificate helps with a malformed one, so that is left out.
fn hosts(node: &NodeConfig) -> impl Iterator<Item = &str> {
    let addresses = node.redis.iter().chain(&node.http);
    let hosts = addresses.filter_map(|address| Some(address.rsplit_once(':')?.0));
    hosts.filter(|host| !host.contains(['/', ' ']))
}

/// Returns the names and IP addresses that a node's certificate needs for clients.
pub(crate) fn names(config: &Config, node: &NodeConfig) -> BTreeSet<String> {
    let extra_names = config.names.iter().map(String::as_str);
    let announced = node.announced_redis();
    let all = hosts(node)
        .chain(announced.as_deref().map(host_of))
        .chain(extra_names)
        .chain(["localhost", "127.0.0.1", "::1"]);
    all.map(|name| name.trim_matches(['[', ']']).to_ascii_lowercase())
        // Names such as `node-2.raft` identify a node to its peers, so no other node may have them.
        .filter(|name| !(name.starts_with("node-") && name.ends_with(".raft")))
        .filter(|name| ServerName::try_from(name.as_str()).is_ok())
        .collect()
}

/// Returns whether clients that call a node by `host` accept the name in this certificate.
pub(crate) fn is_valid_for(certificate: &Path, host: &str) -> bool {
    let check = || {
        let certificate = CertificateDer::from_pem_file(certificate).ok()?;
        let name = ServerName::try_from(host.trim_matches(['[', ']'])).ok()?;
        verify_server_name(&ParsedCertificate::try_from(&certificate).ok()?, &name).ok()
    };
    check().is_some()
}

/// Reads the certificate that a node shows its clients.
pub(crate) fn certificate(config: &Config, node: u32) -> Result<Option<Certificate>, Error> {
    let Some(directory) = directory(config)? else {
        return Ok(None);
    };
    let files = Files::of_node(directory, node);
    let certificate = Certificate::read(&files.certificate, &files.key);
    let certificate = certificate.map_err(|error| Error::Node(error.to_string()))?;
    // Earlier versions made certificates without this name, and a node must still start with those.
    if let Some(announced) = config.node(node)?.announced_redis()
        && !is_valid_for(&files.certificate, host_of(&announced))
    {
        log::warn!(
            "{} is not valid for {announced}, which Sentinel names: run `raftarium certs` again",
            files.certificate.display()
        );
    }
    match hosts(config.node(node)?).find(|host| !is_valid_for(&files.certificate, host)) {
        Some(host) => Err(Error::Node(format!(
            "{} is not valid for {host}, so clients would refuse it: run `raftarium certs` again, and copy the new files to \
             this node",
            files.certificate.display()
        ))),
        None => Ok(Some(certificate)),
    }
}

/// Reads the certificates that clients trust. Returns `None` if they do not use TLS.
pub(crate) fn authority(config: &Config) -> Result<Option<Vec<CertificateDer<'static>>>, Error> {
    let Some(directory) = directory(config)? else {
        return Ok(None);
    };
    let path = Files::of_authority(directory).certificate;
    let pem = std::fs::read(&path).map_err(Error::read(&path))?;
    match CertificateDer::pem_slice_iter(&pem).collect::<Result<Vec<_>, _>>() {
        Ok(certificates) if !certificates.is_empty() => Ok(Some(certificates)),
        _ => Err(Error::Node(format!(
            "{} has no certificate: copy it again from the machine that ran `raftarium certs`",
            path.display()
        ))),
    }
}

fn provider() -> Arc<CryptoProvider> {
    #[allow(deprecated, reason = "the alternative compiles a C library for minutes")]
    Arc::new(rustls::crypto::ring::default_provider())
}

/// Returns the settings for HTTP. They trust no node if [`authority`] fails.
pub(crate) fn for_http(config: &Config) -> TlsConfig {
    let trusted = authority(config).ok().flatten().unwrap_or_default();
    let trusted = trusted
        .iter()
        .map(|der| ureq::tls::Certificate::from_der(der).to_owned());
    TlsConfig::builder()
        .root_certs(RootCerts::new_with_certs(&trusted.collect::<Vec<_>>()))
        .unversioned_rustls_crypto_provider(provider())
        .build()
}

/// Returns the settings for the Redis port, or `None` if clients do not use TLS.
pub(crate) fn for_redis(config: &Config) -> Result<Option<Arc<ClientConfig>>, Error> {
    let Some(trusted) = authority(config)? else {
        return Ok(None);
    };
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(trusted);
    let builder = ClientConfig::builder_with_provider(provider()).with_safe_default_protocol_versions();
    let builder = builder.map_err(|error| Error::Node(error.to_string()))?;
    Ok(Some(Arc::new(
        builder.with_root_certificates(roots).with_no_client_auth(),
    )))
}

/// Describes why a TLS connection to a node failed. Returns `None` for other errors.
pub(crate) fn problem(error: &io::Error) -> Option<String> {
    use CertificateError::{BadSignature, ExpiredContext, UnknownIssuer};
    Some(match error.get_ref()?.downcast_ref()? {
        rustls::Error::InvalidCertificate(UnknownIssuer | BadSignature) => {
            "its certificate is not signed by authority.pem".to_owned()
        }
        rustls::Error::InvalidCertificate(ExpiredContext { .. }) => "its certificate has expired".to_owned(),
        rustls::Error::InvalidMessage(_) => {
            "it does not use TLS, although the config file has client_tls".to_owned()
        }
        error => format!("TLS failed: {error}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn certificate_never_gets_the_name_that_identifies_another_node() {
        let text =
            "names = [\"NODE-2.raft\", \"a.example\"]\n[nodes.1]\nraft = \"r:1\"\nhttp = \"[fd00::1]:2\"";
        let config: Config = toml::from_str(text).unwrap();
        let names = Vec::from_iter(names(&config, config.node(1).unwrap()));
        assert_eq!(names, ["127.0.0.1", "::1", "a.example", "fd00::1", "localhost"]);
    }
}
