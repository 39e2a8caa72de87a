//! A gRPC connection to another node.

use crate::transport::Tls;
use crate::transport::grpc::codec::RawBytesCodec;
use crate::transport::grpc::{IDENTIFY, SEND, SEND_SNAPSHOT};
use crate::transport::rpc::{ANSWER_TIMEOUT, Chunks, Client, Identity, PING_EVERY, Queue, invalid};
use crate::transport::tcp::{explain, server_name};
use async_stream::stream;
use bytes::Bytes;
use futures_core::Stream;
use hyper::client::conn::http2::{Builder, SendRequest};
use hyper::http::uri::{PathAndQuery, Uri};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use prost::Message;
use raft::NodeId;
use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio_rustls::TlsConnector;
use tonic::body::Body;
use tonic::{Code, Request};

pub(super) struct Connection {
    sender: SendRequest<Body>,
    origin: Uri,
    /// Drives the connection, and ends it when dropped.
    _task: JoinSet<hyper::Result<()>>,
}

impl Connection {
    async fn from_stream(
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
        origin: String,
    ) -> io::Result<Self> {
        let mut http = Builder::new(TokioExecutor::new());
        http.timer(TokioTimer::new())
            .keep_alive_interval(PING_EVERY)
            .keep_alive_timeout(ANSWER_TIMEOUT);
        let (sender, connection) = (http.handshake(TokioIo::new(stream)).await).map_err(io::Error::other)?;
        let mut task = JoinSet::new();
        task.spawn(connection);
        Ok(Self {
            sender,
            origin: origin.parse().map_err(invalid)?,
            _task: task,
        })
    }

    async fn call(
        &mut self,
        path: &'static str,
        messages: impl Stream<Item = Vec<u8>> + Send + 'static,
    ) -> io::Result<Bytes> {
        let service = tower::service_fn(|request| self.sender.send_request(request));
        let mut client = tonic::client::Grpc::with_origin(service, self.origin.clone());
        let reply = client.client_streaming(
            Request::new(messages),
            PathAndQuery::from_static(path),
            RawBytesCodec,
        );
        reply.await.map(tonic::Response::into_inner).map_err(|status| {
            let kind = match status.code() {
                Code::PermissionDenied => ErrorKind::PermissionDenied,
                _ => ErrorKind::Other,
            };
            let causes = std::iter::successors(std::error::Error::source(&status), |cause| cause.source());
            let text = causes
                .last()
                .map_or_else(|| status.message().to_owned(), ToString::to_string);
            // HTTP/2 reads the answer of any other protocol as a huge frame.
            if text.contains("frame with invalid size") {
                let text = "it does not answer in gRPC: give all nodes the same transport, and all or none a certificate";
                return io::Error::new(ErrorKind::PermissionDenied, text);
            }
            io::Error::new(kind, text.replace(char::is_control, " "))
        })
    }
}

impl Client for Connection {
    type Settings = Option<Tls>;
    const PROTOCOL: &str = "gRPC";

    async fn connect(
        tls: &Option<Tls>,
        to: NodeId,
        address: &str,
        unacknowledged_max: Option<Duration>,
    ) -> io::Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        #[cfg(target_os = "linux")]
        socket2::SockRef::from(&stream).set_tcp_user_timeout(unacknowledged_max)?;
        #[cfg(not(target_os = "linux"))]
        let _ = unacknowledged_max;
        let Some(tls) = tls else {
            return Self::from_stream(stream, format!("http://{address}")).await;
        };
        let connected = TlsConnector::from(tls.client.clone()).connect(server_name(to)?, stream);
        let stream = (connected.await).map_err(|error| explain(error, &format!("node {to}")))?;
        Self::from_stream(stream, format!("https://{address}")).await
    }

    async fn identify(&mut self) -> io::Result<Identity> {
        Identity::decode(self.call(IDENTIFY, stream! { yield Vec::new() }).await?).map_err(invalid)
    }

    async fn send(mut self, queue: Arc<Queue>) -> io::Error {
        let ended = self
            .call(SEND, stream! { loop { yield queue.pop().await } })
            .await;
        ended.err().unwrap_or_else(|| ErrorKind::ConnectionAborted.into())
    }

    async fn send_snapshot(mut self, mut chunks: Chunks) -> io::Result<()> {
        let chunks = stream! {
            while let Some(chunk) = chunks.recv().await {
                yield chunk;
            }
        };
        self.call(SEND_SNAPSHOT, chunks).await.map(drop)
    }
}
