//! The address of the Raftarium page, which links point to.

#[cfg(debug_assertions)]
mod directory;
pub(crate) mod files;

use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::terminal::note;
use std::io::Read;
use std::net::{IpAddr, TcpStream, ToSocketAddrs};
use std::time::Duration;

/// The default port of `raftarium open`. `cargo xtask run` uses it, too.
pub(crate) const DEFAULT_PORT: u16 = 8080;
/// The address of the page on [`DEFAULT_PORT`].
pub(crate) const LOCAL_URL: &str = "http://127.0.0.1:8080/";
/// Time limit for connecting to a server on this machine.
const TIMEOUT: Duration = Duration::from_secs(1);
/// Time limit for a server on this machine to send its front page.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// Distinguishes the page's `index.html` from other sites.
const TITLE_PREFIX: &str = "<title>Raftarium:";

/// Returns the address of a page on a port of this machine.
pub(crate) fn url_on_port(port: u16) -> String {
    format!("http://127.0.0.1:{port}/")
}

/// Starts the browser with an address.
pub(crate) fn browse(address: &str) -> Result<(), Error> {
    open::that_detached(address).map_err(|_| Error::Browser)
}

/// Says how to make a link work if it points to the default address, where nothing may be running.
pub(crate) fn note_if_local(page: &str) {
    if page == LOCAL_URL {
        note("the link works while `raftarium open` serves the page; --page chooses a published page");
    }
}

/// Returns whether the server on a port of this machine serves the Raftarium page.
pub(crate) fn is_served_on(port: u16, stop: &Stop) -> Result<bool, Error> {
    let ask = move || {
        let config = ureq::Agent::config_builder()
            .proxy(None)
            .max_redirects(0)
            .timeout_global(Some(ANSWER_TIMEOUT));
        let Ok(response) = config.build().new_agent().get(url_on_port(port)).call() else {
            return false;
        };
        let mut head = Vec::new();
        // What arrived before an error is enough if it has the title.
        let _ = response
            .into_body()
            .into_reader()
            .take(64 << 10)
            .read_to_end(&mut head);
        String::from_utf8_lossy(&head).contains(TITLE_PREFIX)
    };
    stop.wait_for(ask).ok_or(Error::Interrupted)
}

/// Parses an address. The scheme is optional: `127.0.0.1:8080` means `http://127.0.0.1:8080`. An empty
/// address, for example from an empty environment variable, means the local page.
pub(crate) fn address(text: &str) -> Result<String, String> {
    let text = text.trim();
    if text.contains(|character: char| character.is_whitespace() || character.is_control()) {
        return Err("an address cannot contain spaces".to_owned());
    }
    Ok(match text {
        "" => LOCAL_URL.to_owned(),
        _ if text.contains("://") => text.to_owned(),
        _ => format!("http://{text}"),
    })
}

/// Checks that a server accepts connections at the page's address, if the address is on this machine. Does
/// not check other machines, because the browser may reach them through a proxy. If it cannot, it shows an
/// error.
pub(crate) fn check_served(page: &str, stop: &Stop) -> Result<(), Error> {
    let Some(local) = local(page) else { return Ok(()) };
    let answers = move || {
        let mut addresses = local.to_socket_addrs().into_iter().flatten();
        addresses.any(|address| TcpStream::connect_timeout(&address, TIMEOUT).is_ok())
    };
    match stop.wait_for(answers) {
        Some(true) => Ok(()),
        Some(false) => Err(Error::Page(page.to_owned())),
        None => Err(Error::Interrupted),
    }
}

/// Returns the host and port, if the address is on this machine.
fn local(page: &str) -> Option<(String, u16)> {
    let (scheme, rest) = page.split_once("://")?;
    let usual = match scheme.to_ascii_lowercase().as_str() {
        "http" => 80,
        "https" => 443,
        _ => return None,
    };
    let authority = rest.split(['/', '?', '#']).next()?;
    let (host, port) = match authority.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => (host, port.parse().ok()?),
        _ => (authority, usual),
    };
    let host = host.trim_matches(['[', ']']);
    let is_local = match host.parse::<IpAddr>() {
        Ok(address) => address.is_loopback(),
        Err(_) => host.eq_ignore_ascii_case("localhost"),
    };
    is_local.then(|| (host.to_owned(), port))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_address_without_a_scheme_gets_http() {
        assert_eq!(address("127.0.0.1:8080").unwrap(), "http://127.0.0.1:8080");
        assert_eq!(
            address("https://example.org/lab/").unwrap(),
            "https://example.org/lab/"
        );
        assert_eq!(address("").unwrap(), url_on_port(DEFAULT_PORT));
        assert!(address("my page").is_err());
    }

    #[test]
    fn host_and_port_are_returned_only_for_local_page_addresses() {
        let at = |host: &str, port| Some((host.to_owned(), port));
        assert_eq!(local(LOCAL_URL), at("127.0.0.1", 8080));
        assert_eq!(local("http://localhost/lab/#run=x:1"), at("localhost", 80));
        assert_eq!(local("https://[::1]"), at("::1", 443));
        assert_eq!(local("http://[::1]:81/?a=b"), at("::1", 81));
        for other in [
            "https://example.org/",
            "http://10.0.0.1:8080/",
            "file:///tmp/index.html",
        ] {
            assert_eq!(local(other), None, "{other}");
        }
    }
}
