//! A connection to the Redis port of one node.

use crate::error::{Error, reason};
use crate::nodes::client_tls;
use crate::nodes::config::Config;
use redis::{Cmd, Parser, RedisError, Value};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use std::io::{self, ErrorKind, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::time::Duration;

/// Timeout for connecting to a node and for its first answer. A process that hangs accepts connections, but
/// does not answer.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for an answer. It is longer than the four seconds after which a node gives up on a request.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(7);

/// What a client needs to connect to any node of a cluster.
pub(super) struct Connector {
    password: Option<String>,
    tls: Option<Arc<ClientConfig>>,
}

/// The `redis` crate's own connection would bring in the system's certificate store for TLS.
pub(super) struct Connection {
    stream: Box<dyn Stream>,
    parser: Parser,
}

trait Stream: Read + Write + Send {
    fn socket(&self) -> &TcpStream;
}

impl Stream for TcpStream {
    fn socket(&self) -> &TcpStream {
        self
    }
}

impl Stream for StreamOwned<ClientConnection, TcpStream> {
    fn socket(&self) -> &TcpStream {
        &self.sock
    }
}

impl Connector {
    pub(super) fn new(config: &Config) -> Result<Self, Error> {
        Ok(Self {
            password: config.password.clone(),
            tls: client_tls::for_redis(config)?,
        })
    }

    /// Connects to a node, and checks that it answers.
    pub(super) fn connect(&self, address: &str) -> Result<Connection, String> {
        let (host, port) = address
            .rsplit_once(':')
            .and_then(|(host, port)| Some((host.trim_matches(['[', ']']), port.parse().ok()?)))
            .ok_or_else(|| format!("{address} is not an address such as 127.0.0.1:7001"))?;
        let connect = || {
            let failed = |error| client_tls::problem(&error).unwrap_or_else(|| io_problem(&error));
            let mut connection = Connection {
                stream: self.open(host, port).map_err(failed)?,
                parser: Parser::new(),
            };
            self.log_in(&mut connection)?;
            set_timeout(connection.stream.socket(), ANSWER_TIMEOUT).map_err(failed)?;
            Ok(connection)
        };
        connect().map_err(|problem: String| format!("{problem} at {address}"))
    }

    fn open(&self, host: &str, port: u16) -> io::Result<Box<dyn Stream>> {
        let mut socket = Err(ErrorKind::AddrNotAvailable.into());
        for address in (host, port).to_socket_addrs()? {
            socket = socket.or_else(|_| TcpStream::connect_timeout(&address, CONNECT_TIMEOUT));
        }
        let mut socket = socket?;
        socket.set_nodelay(true)?;
        set_timeout(&socket, CONNECT_TIMEOUT)?;
        let Some(tls) = &self.tls else {
            return Ok(Box::new(socket));
        };
        let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        let mut connection = ClientConnection::new(tls.clone(), name).map_err(io::Error::other)?;
        while connection.is_handshaking() {
            connection.complete_io(&mut socket)?;
        }
        Ok(Box::new(StreamOwned::new(connection, socket)))
    }

    fn log_in(&self, connection: &mut Connection) -> Result<(), String> {
        let mut command = Cmd::new();
        match &self.password {
            Some(password) => command.arg("AUTH").arg(password),
            None => command.arg("PING"),
        };
        let Value::ServerError(error) = connection.ask(&command)? else {
            return Ok(());
        };
        match (error.code(), error.details().unwrap_or_default()) {
            ("WRONGPASS", _) => Err("refuses the password in the config file".to_owned()),
            ("ERR", details) => Err(details.to_owned()),
            // For example, the node is paused. The user's command will get this error, too.
            _ => Ok(()),
        }
    }
}

impl Connection {
    /// Sends a command, and returns the node's answer, which may be an error reply.
    pub(super) fn ask(&mut self, command: &Cmd) -> Result<Value, String> {
        let sent = self.stream.write_all(&command.get_packed_command());
        sent.and_then(|()| self.stream.flush())
            .map_err(|error| io_problem(&error))?;
        self.parser
            .parse_value(&mut self.stream)
            .map_err(|error| problem(&error))
    }
}

fn set_timeout(socket: &TcpStream, timeout: Duration) -> io::Result<()> {
    socket.set_read_timeout(Some(timeout))?;
    socket.set_write_timeout(Some(timeout))
}

const TIMED_OUT: &str = "no answer in time";
const CONNECTION_LOST: &str = "the connection was lost";

fn io_problem(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::TimedOut | ErrorKind::WouldBlock => TIMED_OUT.to_owned(),
        ErrorKind::ConnectionRefused => "connection refused".to_owned(),
        ErrorKind::BrokenPipe | ErrorKind::ConnectionReset | ErrorKind::UnexpectedEof => {
            CONNECTION_LOST.to_owned()
        }
        _ => reason(error),
    }
}

fn problem(error: &RedisError) -> String {
    if error.is_timeout() {
        TIMED_OUT.to_owned()
    } else if error.is_connection_dropped() {
        CONNECTION_LOST.to_owned()
    } else {
        error.to_string()
    }
}
