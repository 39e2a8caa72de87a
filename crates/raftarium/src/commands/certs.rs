//! `raftarium certs`: makes the certificates with which the nodes of a cluster identify themselves.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::arguments::values::number;
use crate::error::{Error, reason};
use crate::nodes::certificate_files::{Files, expires_soon};
use crate::nodes::client_tls;
use crate::nodes::config::{Config, NodeConfig, host_of, is_loopback};
use crate::output::date::Date;
use crate::output::terminal::{note, say};
use raft_node::NodeId;
use raft_node::transport::certificate_name;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose, date_time_ymd,
};
use std::fs::{self, OpenOptions};
use std::io::Write;
use std::path::Path;
use std::time::{Duration, SystemTime};

/// The directory for the certificates if the config file names none. It is next to that file.
pub(crate) const DEFAULT_DIRECTORY: &str = "certs";
/// Days for which the certificate of a node is valid.
pub(crate) const VALIDITY_DAYS: u64 = 365;
/// Days for which the certificate of the authority is valid.
const AUTHORITY_VALIDITY_DAYS: u64 = 3_650;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    /// Validity of the nodes' certificates, in days.
    #[arg(long, value_name = "N", default_value_t = VALIDITY_DAYS, value_parser = number(1..=AUTHORITY_VALIDITY_DAYS))]
    days: u64,
}

pub(crate) fn run(args: &Args) -> Result<Outcome, Error> {
    let path = &args.cluster.path;
    let config = Config::read(path)?;
    if path
        .extension()
        .is_some_and(|extension| extension.eq_ignore_ascii_case("ini"))
    {
        return Err(Error::Usage(format!(
            "{} cannot name certificates: describe the cluster in a file cluster.toml",
            path.display()
        )));
    }
    let directory = config
        .certificates
        .clone()
        .unwrap_or_else(|| path.with_file_name(DEFAULT_DIRECTORY));
    let created = create_certificates(&config, &directory, args.days)?;
    let display_path = directory.display();
    if created.is_empty() {
        say!("Every node has a certificate in {display_path}.");
    } else {
        say!(
            "{display_path} has new certificates for node {}.",
            created.join(", node ")
        );
        say!(
            "Copy authority.pem, and node-N.pem and node-N.key of each node, to the same directory on its machine."
        );
        if config.client_tls || has_remote_clients(&config) {
            say!("Clients need only authority.pem.");
        }
        say!("Keep authority.key secret: whoever has it can add nodes.");
        say!(
            "The certificates are valid for {} days. In the last 30 days, this command replaces them.",
            args.days
        );
    }
    if config.certificates.is_none() {
        note(&format!(
            "the nodes do not use the certificates yet: write certificates = \"{DEFAULT_DIRECTORY}\" at the top of {}, then restart all nodes",
            path.display()
        ));
    }
    if !config.client_tls && has_remote_clients(&config) {
        note(&format!(
            "the connections of clients are not encrypted yet: write client_tls = true at the top of {}. The nodes then accept only clients that use TLS",
            path.display()
        ));
    }
    Ok(Outcome::Success)
}

fn has_remote_clients(config: &Config) -> bool {
    let is_open = |node: &NodeConfig| {
        let mut addresses = node.redis.iter().chain(&node.http);
        addresses.any(|address| !is_loopback(host_of(&node.bind_address(address))))
    };
    config.nodes.values().any(is_open)
}

/// Makes the certificates that are missing, have no key, expire soon, or lack a name that clients need. Returns
/// the numbers of their nodes.
pub(crate) fn create_certificates(
    config: &Config,
    directory: &Path,
    days: u64,
) -> Result<Vec<String>, Error> {
    fs::create_dir_all(directory).map_err(|error| failed(directory, &reason(&error)))?;
    let authority = read_authority(directory)?;
    let mut created = Vec::new();
    for (node, addresses) in config.nodes_by_number() {
        let files = Files::of_node(directory, node);
        let names = client_tls::names(config, addresses);
        let has_name = |name: &String| client_tls::is_valid_for(&files.certificate, name);
        let has_names = !config.client_tls || names.iter().all(has_name);
        if files.certificate.exists() && files.key.exists() && !expires_soon(&files.certificate) && has_names
        {
            continue;
        }
        let name = certificate_name(NodeId(node));
        let names: Vec<_> = std::iter::once(name.clone()).chain(names).collect();
        let signed = CertificateParams::new(names).and_then(|mut params| {
            params.distinguished_name = distinguished_name(&name);
            expire_in(&mut params, days);
            // Python 3.13 refuses a certificate without it.
            params.use_authority_key_identifier_extension = true;
            params.extended_key_usages = vec![
                ExtendedKeyUsagePurpose::ServerAuth,
                ExtendedKeyUsagePurpose::ClientAuth,
            ];
            let key = KeyPair::generate()?;
            let certificate = params.signed_by(&key, &authority)?;
            Ok((key, certificate))
        });
        let (key, certificate) = signed.map_err(|error| failed(&files.certificate, &error.to_string()))?;
        write(&files.key, &key.serialize_pem())?;
        write(&files.certificate, &certificate.pem())?;
        created.push(node.to_string());
    }
    Ok(created)
}

/// Reads the key of the cluster's certificate authority. Creates the authority if it is missing.
fn read_authority(directory: &Path) -> Result<Issuer<'static, KeyPair>, Error> {
    let files = Files::of_authority(directory);
    let mut params = CertificateParams::default();
    params.distinguished_name = distinguished_name("raftarium");
    expire_in(&mut params, AUTHORITY_VALIDITY_DAYS);
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    let to_error = |error: rcgen::Error| failed(&files.certificate, &error.to_string());
    let key = if files.key.exists() {
        let text = fs::read_to_string(&files.key).map_err(Error::read(&files.key))?;
        KeyPair::from_pem(&text).map_err(|error| Error::Results {
            path: files.key.clone(),
            problem: format!("it is not a private key: {error}"),
        })?
    } else if files.certificate.exists() {
        return Err(Error::Node(format!(
            "{} is missing, and only with it can new certificates be made: copy it from the machine that made {}",
            files.key.display(),
            files.certificate.display()
        )));
    } else {
        let key = KeyPair::generate().map_err(to_error)?;
        write(&files.key, &key.serialize_pem())?;
        key
    };
    if !files.certificate.exists() || expires_soon(&files.certificate) {
        write(
            &files.certificate,
            &params.self_signed(&key).map_err(to_error)?.pem(),
        )?;
    }
    Ok(Issuer::new(params, key))
}

#[allow(
    clippy::arithmetic_side_effects,
    reason = "a `Date` ends in the same year as rcgen's dates"
)]
fn expire_in(params: &mut CertificateParams, days: u64) {
    let now = Date::of(SystemTime::now()).unix_time();
    let end = Date::from_unix_time(now.saturating_add(Duration::from_secs(days * 24 * 3_600)));
    params.not_after = date_time_ymd(1970, 1, 1) + end.unix_time();
}

fn distinguished_name(name: &str) -> DistinguishedName {
    let mut full = DistinguishedName::new();
    full.push(DnType::CommonName, name);
    full
}

/// Writes a file that only its owner can read.
fn write(path: &Path, text: &str) -> Result<(), Error> {
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let written = options
        .open(path)
        .and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|error| failed(path, &reason(&error)))
}

fn failed(path: &Path, why: &str) -> Error {
    Error::Write {
        to: path.display().to_string(),
        why: why.to_owned(),
    }
}
