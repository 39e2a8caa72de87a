//! A web server for static files, for this machine only. A stock one would delay `cargo xtask run` by its build.
//!
//! Like most static hosts, it sends no `Content-Security-Policy` header, so that the page is tested with only
//! the policy in index.html.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};

use crate::flags::Serve;
use crate::page_archive::Files;
use crate::shell::root;

/// Returns the content of the file with this name.
type ReadFile = dyn Fn(&str) -> Option<Vec<u8>> + Send + Sync;

pub(crate) struct Site {
    /// The path under which the files are served, with a slash at both ends.
    base: String,
    read: Box<ReadFile>,
}

impl Site {
    pub(crate) fn of_files(files: Files) -> Self {
        let read = Box::new(move |name: &str| files.get(name).cloned());
        Self {
            base: "/".to_owned(),
            read,
        }
    }

    pub(crate) fn of_directory(directory: PathBuf, base: &str) -> Self {
        let read = Box::new(move |name: &str| {
            // Rejects `..`, absolute paths and drive letters.
            let is_plain = |part: &str| !part.is_empty() && part != ".." && !part.contains(['\\', ':']);
            name.split('/')
                .all(is_plain)
                .then(|| std::fs::read(directory.join(name)).ok())?
        });
        let base = format!("/{}/", base.trim_matches('/')).replace("//", "/");
        Self { base, read }
    }

    /// Returns the status, one header, and the body.
    fn answer(&self, method: &str, target: &str) -> (&'static str, String, Vec<u8>) {
        if !matches!(method, "GET" | "HEAD") {
            return (
                "405 Method Not Allowed",
                "Allow: GET, HEAD".to_owned(),
                Vec::new(),
            );
        }
        let (path, query) = target.split_at(target.find(['?', '#']).unwrap_or(target.len()));
        // Relative links need the slash.
        if format!("{path}/") == self.base {
            return (
                "308 Permanent Redirect",
                format!("Location: {}{query}", self.base),
                Vec::new(),
            );
        }
        let index = if path.ends_with('/') { "index.html" } else { "" };
        let name = path
            .strip_prefix(&self.base)
            .and_then(decode)
            .map(|name| name + index);
        match name.and_then(|name| Some(((self.read)(&name)?, content_type(&name)))) {
            Some((content, kind)) => ("200 OK", format!("Content-Type: {kind}"), content),
            None => (
                "404 Not Found",
                format!("Content-Type: {PLAIN_TEXT_TYPE}"),
                b"There is no such file.\n".to_vec(),
            ),
        }
    }

    fn handle_connection(&self, mut stream: &TcpStream) -> io::Result<()> {
        stream.set_read_timeout(Some(Duration::from_secs(10)))?;
        // Bytes, because a cookie of another server on this machine may not be UTF-8.
        let mut lines = BufReader::new(stream.take(64 * 1024)).split(b'\n');
        let request = lines.next().ok_or(io::ErrorKind::UnexpectedEof)??;
        while lines
            .next()
            .transpose()?
            .is_some_and(|line| !line.trim_ascii().is_empty())
        {}
        let request = String::from_utf8_lossy(&request);
        let mut words = request.split_whitespace();
        let (method, target) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        let (status, header, body) = self.answer(method, target);
        let head = format!(
            "HTTP/1.1 {status}\r\n{header}\r\nContent-Length: {}\r\nCache-Control: no-cache\r\n\
             X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n",
            body.len()
        );
        stream.write_all(&[head.as_bytes(), if method == "HEAD" { &[] } else { &body }].concat())
    }

    /// Answers requests until the process ends.
    pub(crate) fn serve(&self, listener: &TcpListener) {
        thread::scope(|scope| {
            for stream in listener.incoming().flatten() {
                // Ignores errors, because browsers close some connections early.
                scope.spawn(move || self.handle_connection(&stream).ok());
            }
        });
    }

    /// Serves on a free port until the process ends, and returns the site's address.
    pub(crate) fn serve_in_background(self) -> Result<String> {
        let listener = listen(Some(0))?;
        let address = format!("http://{}{}", listener.local_addr()?, self.base);
        thread::spawn(move || self.serve(&listener));
        Ok(address)
    }
}

const PLAIN_TEXT_TYPE: &str = "text/plain; charset=utf-8";

/// Browsers can compile a program during its download only if its type is `application/wasm`.
fn content_type(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("js" | "mjs") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("json" | "map") => "application/json",
        Some("webmanifest") => "application/manifest+json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("ico") => "image/x-icon",
        Some("woff2") => "font/woff2",
        Some("txt" | "md") => PLAIN_TEXT_TYPE,
        _ => "application/octet-stream",
    }
}

/// Decodes percent-encoded text. Returns `None` if the result is invalid UTF-8 or contains a NUL character.
fn decode(text: &str) -> Option<String> {
    let path = percent_encoding::percent_decode_str(text).decode_utf8().ok()?;
    (!path.contains('\0')).then(|| path.into_owned())
}

/// Opens `port`, or else 8080, on the loopback address.
pub(crate) fn listen(port: Option<u16>) -> Result<TcpListener> {
    let (port, bind) = (port.unwrap_or(8080), |port| {
        TcpListener::bind((Ipv4Addr::LOCALHOST, port))
    });
    let listener = bind(port);
    if listener
        .as_ref()
        .is_err_and(|error| error.kind() == io::ErrorKind::AddrInUse)
        && let Some(free) = (port..=u16::MAX).find(|port| bind(*port).is_ok())
    {
        bail!("port {port} is in use by another program. Try `--port {free}`, which is free");
    }
    listener.with_context(|| format!("cannot open port {port}. Try another one with `--port N`"))
}

pub(crate) fn run(flags: Serve) -> Result<()> {
    let directory = root().join(flags.dir.unwrap_or_else(|| "dist".into()));
    let shown = directory.display().to_string();
    ensure!(
        directory.join("index.html").is_file(),
        "there is no page in {shown}. `cargo xtask dist` builds one"
    );
    let listener = listen(flags.port)?;
    let site = Site::of_directory(directory, &flags.base.unwrap_or_default());
    println!(
        "Serving {shown} at http://{}{}",
        listener.local_addr()?,
        site.base
    );
    site.serve(&listener);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn site() -> Site {
        Site::of_directory(root().join("tools/xtask/src"), "/some/where")
    }

    fn status(method: &str, target: &str) -> &'static str {
        &site().answer(method, target).0[..3]
    }

    #[test]
    fn server_serves_files_under_the_base_path() {
        assert_eq!(status("GET", "/some/where/main.rs?seed=1"), "200");
        assert_eq!(status("HEAD", "/some/where/tools/system.rs"), "200");
        assert_eq!(status("GET", "/main.rs"), "404");
    }

    #[test]
    fn request_for_base_path_without_slash_is_redirected() {
        assert_eq!(site().answer("GET", "/some/where").1, "Location: /some/where/");
        assert_eq!(
            site().answer("GET", "/some/where?seed=7").1,
            "Location: /some/where/?seed=7"
        );
    }

    #[test]
    fn request_with_invalid_headers_is_answered() -> Result<()> {
        let address = site().serve_in_background()?;
        for header in [&b"Cookie: name=\xfc\xff"[..], b"X-Empty:"] {
            let mut stream = TcpStream::connect(address.split('/').nth(2).unwrap())?;
            stream.write_all(&[b"GET /some/where/main.rs HTTP/1.1\r\n", header, b"\r\n\r\n"].concat())?;
            let answer = io::read_to_string(stream)?;
            assert!(answer.starts_with("HTTP/1.1 200 OK"), "{answer}");
        }
        Ok(())
    }

    #[test]
    fn server_serves_no_file_outside_its_directory() {
        let absolute = root().join("Cargo.toml").display().to_string();
        for path in [
            "../Cargo.toml",
            "%2e%2e/Cargo.toml",
            "tools/../../Cargo.toml",
            "..%5cCargo.toml",
            &absolute,
        ] {
            assert_eq!(status("GET", &format!("/some/where/{path}")), "404", "{path}");
        }
        assert_eq!(status("POST", "/some/where/main.rs"), "405");
    }

    #[test]
    fn invalid_percent_encoding_in_a_path_is_rejected() {
        assert_eq!(decode("a%20b").as_deref(), Some("a b"));
        for invalid in ["%ff", "%00"] {
            assert_eq!(decode(invalid), None, "{invalid}");
        }
    }

    #[test]
    fn wasm_files_are_served_with_their_content_type() {
        assert_eq!(content_type("a_bg.wasm"), "application/wasm");
    }
}
