//! A web server for a directory of static files, for this machine only.
//!
//! Like most static hosts, it sends no `Content-Security-Policy` header, so that the page is tested with only
//! the policy in index.html.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use crate::args::Args;
use crate::failure::Failure;
use crate::root;

/// A directory, and the path under which it is served.
pub(crate) struct Site {
    directory: PathBuf,
    base: String,
}

#[derive(Debug, PartialEq, Eq)]
enum Answer {
    File(PathBuf),
    /// A redirect to the same address with a slash at its end, so that relative links work.
    Moved(String),
    Missing,
    NotAllowed,
}

impl Site {
    /// Creates a site. `base` is a path, with or without slashes at its beginning and end.
    pub(crate) fn new(directory: PathBuf, base: &str) -> Self {
        let inner = base.trim_matches('/');
        let base = if inner.is_empty() {
            String::from("/")
        } else {
            format!("/{inner}/")
        };
        Self { directory, base }
    }

    fn answer(&self, method: &str, target: &str) -> Answer {
        if !matches!(method, "GET" | "HEAD") {
            return Answer::NotAllowed;
        }
        let end = target.find(['?', '#']).unwrap_or(target.len());
        let (path, query) = target.split_at(end);
        if format!("{path}/") == self.base {
            return Answer::Moved(format!("{}{query}", self.base));
        }
        let Some(path) = path.strip_prefix(&self.base).and_then(decode) else {
            return Answer::Missing;
        };
        let relative = Path::new(&path);
        // Rejects `..`, absolute paths and drive letters.
        if !relative
            .components()
            .all(|part| matches!(part, Component::Normal(_)))
            || path.contains('\\')
        {
            return Answer::Missing;
        }
        let file = self.directory.join(relative);
        let file = if file.is_dir() {
            file.join("index.html")
        } else {
            file
        };
        if file.is_file() {
            Answer::File(file)
        } else {
            Answer::Missing
        }
    }

    fn talk(&self, stream: TcpStream) -> io::Result<()> {
        stream.set_read_timeout(Some(Duration::from_secs(10)))?;
        let mut out = stream.try_clone()?;
        // Read the lines as bytes, because request headers may contain invalid UTF-8, for example in a cookie
        // that another server on this machine has set.
        let mut lines = BufReader::new(io::Read::take(stream, 64 * 1024)).split(b'\n');
        let Some(request) = lines.next() else {
            return Ok(());
        };
        let request = request?;
        let request = String::from_utf8_lossy(request.trim_ascii_end());
        for line in lines {
            if line?.trim_ascii_end().is_empty() {
                break;
            }
        }
        let mut words = request.split(' ');
        let (method, target) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        let (status, kind, body, extra) = match self.answer(method, target) {
            Answer::File(file) => ("200 OK", kind_of(&file), std::fs::read(&file)?, String::new()),
            Answer::Moved(to) => (
                "308 Permanent Redirect",
                TEXT,
                Vec::new(),
                format!("Location: {to}\r\n"),
            ),
            Answer::Missing => (
                "404 Not Found",
                TEXT,
                b"There is no such file.\n".to_vec(),
                String::new(),
            ),
            Answer::NotAllowed => (
                "405 Method Not Allowed",
                TEXT,
                Vec::new(),
                String::from("Allow: GET, HEAD\r\n"),
            ),
        };
        write!(
            out,
            "HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {}\r\nCache-Control: no-cache\r\n\
             X-Content-Type-Options: nosniff\r\n{extra}Connection: close\r\n\r\n",
            body.len()
        )?;
        if method != "HEAD" {
            out.write_all(&body)?;
        }
        out.flush()
    }

    /// Answers requests until the process ends.
    pub(crate) fn serve(self, listener: &TcpListener) {
        let site = Arc::new(self);
        for stream in listener.incoming().flatten() {
            let site = Arc::clone(&site);
            // Ignores errors, because browsers close some connections early.
            thread::spawn(move || site.talk(stream).ok());
        }
    }

    pub(crate) fn serve_in_background(self, listener: TcpListener) {
        thread::spawn(move || self.serve(&listener));
    }
}

const TEXT: &str = "text/plain; charset=utf-8";

/// Browsers can compile a program during its download only if its type is `application/wasm`.
fn kind_of(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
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
        Some("txt" | "md") => TEXT,
        _ => "application/octet-stream",
    }
}

/// Decodes percent-encoded text. Returns `None` if an escape such as `%2F` is incomplete or invalid, or if
/// the result is invalid UTF-8 or contains a NUL character.
fn decode(text: &str) -> Option<String> {
    let mut bytes = Vec::new();
    let mut rest = text.bytes();
    while let Some(byte) = rest.next() {
        if byte == b'%' {
            let digits = [rest.next()?, rest.next()?];
            bytes.push(u8::from_str_radix(std::str::from_utf8(&digits).ok()?, 16).ok()?);
        } else {
            bytes.push(byte);
        }
    }
    String::from_utf8(bytes).ok().filter(|path| !path.contains('\0'))
}

/// Opens `port` on the loopback address.
pub(crate) fn listen(port: u16) -> Result<TcpListener, Failure> {
    match TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
        Ok(listener) => Ok(listener),
        Err(source) if source.kind() == io::ErrorKind::AddrInUse => {
            let free = (1..=100)
                .filter_map(|step| port.checked_add(step))
                .find(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok());
            Err(Failure::PortTaken { port, free })
        }
        Err(source) => Err(Failure::missing(
            format!("port {port} could not be opened: {source}"),
            "Try another one with `--port N`. Ports below 1024 need root.",
        )),
    }
}

/// Returns the port of the listener. If port 0 was requested, this is the port that the system chose.
pub(crate) fn port_of(listener: &TcpListener) -> u16 {
    listener.local_addr().map_or(0, |address| address.port())
}

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let directory = args
        .value("--dir")?
        .map_or_else(root::dist, |directory| root::root().join(directory));
    let base = args.value("--base")?.unwrap_or_else(|| String::from("/"));
    let port = args.port()?.unwrap_or(8080);
    args.finish()?;
    if !directory.join("index.html").is_file() {
        return Err(Failure::missing(
            format!("there is no page in {}", root::shown(&directory)),
            "`cargo xtask dist` builds one.",
        ));
    }
    let listener = listen(port)?;
    let site = Site::new(directory, &base);
    println!(
        "Serving {} at http://127.0.0.1:{}{}",
        root::shown(&site.directory),
        port_of(&listener),
        site.base
    );
    site.serve(&listener);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{Answer, Site, decode, kind_of};
    use std::io::{Read, Write};
    use std::net::{Ipv4Addr, TcpListener, TcpStream};
    use std::path::Path;

    fn site() -> Site {
        Site::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("src"), "/some/where")
    }

    #[test]
    fn server_serves_files_under_the_base_path() {
        assert!(matches!(
            site().answer("GET", "/some/where/main.rs?seed=1"),
            Answer::File(_)
        ));
        assert!(matches!(
            site().answer("HEAD", "/some/where/tools/jobs.rs"),
            Answer::File(_)
        ));
        assert_eq!(site().answer("GET", "/main.rs"), Answer::Missing);
    }

    #[test]
    fn request_for_base_path_without_slash_is_redirected() {
        assert_eq!(
            site().answer("GET", "/some/where"),
            Answer::Moved(String::from("/some/where/"))
        );
        assert_eq!(
            site().answer("GET", "/some/where?seed=7"),
            Answer::Moved(String::from("/some/where/?seed=7"))
        );
    }

    #[test]
    fn request_with_invalid_headers_is_answered() -> std::io::Result<()> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let address = listener.local_addr()?;
        site().serve_in_background(listener);
        for header in [&b"Cookie: name=\xfc\xff"[..], b"X-Empty:"] {
            let mut stream = TcpStream::connect(address)?;
            stream.write_all(b"GET /some/where/main.rs HTTP/1.1\r\n")?;
            stream.write_all(header)?;
            stream.write_all(b"\r\n\r\n")?;
            let mut answer = String::new();
            stream.read_to_string(&mut answer)?;
            assert!(answer.starts_with("HTTP/1.1 200 OK"), "{answer}");
        }
        Ok(())
    }

    #[test]
    fn server_serves_no_file_outside_its_folder() {
        for path in [
            "../Cargo.toml",
            "%2e%2e/Cargo.toml",
            "tools/../../Cargo.toml",
            "..%5cCargo.toml",
            "/etc/passwd",
        ] {
            assert_eq!(
                site().answer("GET", &format!("/some/where/{path}")),
                Answer::Missing,
                "{path}"
            );
        }
        assert_eq!(site().answer("POST", "/some/where/main.rs"), Answer::NotAllowed);
    }

    #[test]
    fn invalid_percent_encoding_in_a_path_is_rejected() {
        assert_eq!(decode("a%20b").as_deref(), Some("a b"));
        for odd in ["%", "%2", "%zz", "%ff", "%00"] {
            assert_eq!(decode(odd), None, "{odd}");
        }
    }

    #[test]
    fn wasm_files_are_served_with_their_content_type() {
        assert_eq!(kind_of(Path::new("a_bg.wasm")), "application/wasm");
    }
}
