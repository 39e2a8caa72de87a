//! The files with the certificates of a cluster's nodes. `raftarium certs` makes them.

use crate::error::Error;
use crate::nodes::config::Config;
use crate::output::date::Date;
use raft_node::transport::{Tls, certificate_end};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, SystemTime};

const DAY: Duration = Duration::from_secs(24 * 3_600);
/// If a certificate expires within this time, its node logs warnings, and `raftarium certs` replaces it.
const RENEWAL_WINDOW: Duration = Duration::from_secs(30 * 24 * 3_600);

/// Paths of the certificate and the private key of a node, or of the authority that signs the certificates.
pub(crate) struct Files {
    pub(crate) certificate: PathBuf,
    pub(crate) key: PathBuf,
}

impl Files {
    fn new(directory: &Path, name: &str) -> Self {
        Self {
            certificate: directory.join(format!("{name}.pem")),
            key: directory.join(format!("{name}.key")),
        }
    }

    pub(crate) fn of_authority(directory: &Path) -> Self {
        Self::new(directory, "authority")
    }

    pub(crate) fn of_node(directory: &Path, node: u32) -> Self {
        Self::new(directory, &format!("node-{node}"))
    }
}

/// Returns true if a certificate has expired or expires within [`RENEWAL_WINDOW`]. Returns false if it cannot
/// be read.
pub(crate) fn expires_soon(certificate: &Path) -> bool {
    certificate_end(certificate).is_ok_and(is_soon)
}

fn is_soon(end: SystemTime) -> bool {
    end.duration_since(SystemTime::now()).unwrap_or_default() < RENEWAL_WINDOW
}

/// Returns when a node's certificate expires, or that of the authority if it expires first.
pub(crate) fn end(config: &Config, node: u32) -> Option<SystemTime> {
    let directory = config.certificates.as_ref()?;
    let files = [Files::of_node(directory, node), Files::of_authority(directory)];
    files
        .iter()
        .filter_map(|files| certificate_end(&files.certificate).ok())
        .min()
}

/// Logs a warning every day, starting [`RENEWAL_WINDOW`] before a certificate expires.
fn warn_before_expiry(certificate: &Path, end: SystemTime) {
    let date = Date::of(end).with_seconds();
    let text = format!(
        "{} is valid until {}: run `raftarium certs` again, copy the new files to this directory, and restart this node",
        certificate.display(),
        date.get(..10).unwrap_or(&date)
    );
    thread::spawn(move || {
        loop {
            if is_soon(end) {
                log::warn!("{text}");
            }
            thread::sleep(DAY);
        }
    });
}

/// Reads the certificate of a node, and starts a thread that logs warnings before it expires. Returns `None`
/// if the nodes of the cluster have no certificates.
pub(crate) fn read(config: &Config, node: u32) -> Result<Option<Tls>, Error> {
    let Some(directory) = &config.certificates else {
        return Ok(None);
    };
    let (authority, own) = (Files::of_authority(directory), Files::of_node(directory, node));
    let needed = [&authority.certificate, &own.certificate, &own.key];
    if let Some(missing) = needed.into_iter().find(|path| !path.exists()) {
        return Err(Error::Node(format!(
            "{} is missing: make the certificates with `raftarium certs`, and copy those of node {node} to its machine",
            missing.display()
        )));
    }
    let tls = Tls::read(&authority.certificate, &own.certificate, &own.key)
        .and_then(|tls| Ok((tls, certificate_end(&own.certificate)?)));
    let (tls, end) = tls.map_err(|error| Error::Node(error.to_string()))?;
    warn_before_expiry(&own.certificate, end);
    Ok(Some(tls))
}
