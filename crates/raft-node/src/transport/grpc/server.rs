//! Answers the gRPC calls of other nodes.

use crate::transport::grpc::codec::RawBytesCodec;
use crate::transport::grpc::{IDENTIFY, SEND, SEND_SNAPSHOT};
use crate::transport::rpc::{
    ANSWER_TIMEOUT, CHUNK_TIMEOUT, Chunk, Download, Identity, PING_EVERY, deliver, invalid,
};
use crate::transport::tcp::{check_certificate, explain};
use crate::transport::warnings::Warnings;
use crate::transport::{CONNECTIONS_MAX, Inbox, MESSAGE_BYTES_MAX, Tls};
use bytes::Bytes;
use hyper::body::Incoming;
use hyper::server::conn::http2::Builder;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use prost::Message;
use raft::{Envelope, NodeId};
use rustls::pki_types::CertificateDer;
use std::convert::Infallible;
use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;
use tonic::body::Body;
use tonic::{Request, Response, Status, Streaming};

/// The maximum number of open calls on a connection. A node makes one at a time.
const CALLS_MAX: u32 = 4;

pub(super) async fn serve(listener: TcpListener, tls: Option<Tls>, inbox: Inbox) {
    let (slots, warnings) = (
        Arc::new(Semaphore::new(CONNECTIONS_MAX)),
        Arc::<Warnings>::default(),
    );
    loop {
        let accepted = listener.accept().await.and_then(|accepted| {
            let slot = slots.clone().try_acquire_owned();
            let full = |_| io::Error::other(format!("{CONNECTIONS_MAX} connections are open"));
            Ok((accepted, slot.map_err(full)?))
        });
        match accepted {
            Ok(((stream, from), slot)) => {
                let (tls, inbox, warnings) = (tls.clone(), inbox.clone(), warnings.clone());
                tokio::spawn(async move {
                    match accept(stream, tls, inbox).await {
                        Err(error) if error.kind() == ErrorKind::PermissionDenied => {
                            warnings.warn(format!("a connection from {} was refused: {error}", from.ip()));
                        }
                        Err(error) => log::debug!("a connection from {} ended: {error}", from.ip()),
                        Ok(()) => {}
                    }
                    drop(slot);
                });
            }
            Err(error) => {
                // There may be too many open files, so wait until some are closed.
                warnings.warn(format!("cannot accept a connection: {error}"));
                sleep(Duration::from_millis(50)).await;
            }
        }
    }
}

async fn accept(stream: TcpStream, tls: Option<Tls>, inbox: Inbox) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let Some(tls) = tls else {
        // Every HTTP/2 connection starts with "PRI".
        let mut first = [0];
        if timeout(ANSWER_TIMEOUT, stream.peek(&mut first)).await?? == 1 && first != *b"P" {
            let text = "the caller does not speak plain gRPC: give all nodes the same transport, and all or none a certificate";
            return Err(io::Error::new(ErrorKind::PermissionDenied, text));
        }
        return Caller::new(inbox, None).serve(stream).await;
    };
    let accepted = timeout(ANSWER_TIMEOUT, TlsAcceptor::from(tls.server).accept(stream)).await?;
    let stream = accepted.map_err(|error| explain(error, "the caller"))?;
    let certificates = stream
        .get_ref()
        .1
        .peer_certificates()
        .unwrap_or_default()
        .to_vec();
    Caller::new(inbox, Some(certificates)).serve(stream).await
}

struct Caller {
    inbox: Inbox,
    /// `None` without TLS.
    certificates: Option<Vec<CertificateDer<'static>>>,
    has_called: AtomicBool,
}

impl Caller {
    fn new(inbox: Inbox, certificates: Option<Vec<CertificateDer<'static>>>) -> Arc<Self> {
        Arc::new(Self {
            inbox,
            certificates,
            has_called: AtomicBool::new(false),
        })
    }

    async fn serve(
        self: Arc<Self>,
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    ) -> io::Result<()> {
        let mut http = Builder::new(TokioExecutor::new());
        http.timer(TokioTimer::new())
            .max_concurrent_streams(CALLS_MAX)
            .keep_alive_interval(PING_EVERY)
            .keep_alive_timeout(ANSWER_TIMEOUT);
        let service = hyper::service::service_fn(|request| self.clone().route(request));
        let mut connection = std::pin::pin!(http.serve_connection(TokioIo::new(stream), service));
        let ended = match timeout(ANSWER_TIMEOUT, &mut connection).await {
            Ok(ended) => ended,
            Err(_) if self.has_called.load(Ordering::Relaxed) => connection.await,
            Err(elapsed) => return Err(elapsed.into()),
        };
        ended.map_err(io::Error::other)
    }

    async fn route(
        self: Arc<Self>,
        request: hyper::Request<Incoming>,
    ) -> Result<hyper::Response<Body>, Infallible> {
        self.has_called.store(true, Ordering::Relaxed);
        let path = request.uri().path().to_owned();
        // On the wire, a call with one message is a stream of one message.
        let service = tower::service_fn(|request: Request<Streaming<Bytes>>| {
            let (caller, path) = (self.clone(), path.clone());
            async move {
                let reply = match &*path {
                    IDENTIFY => Ok(Identity::of(&caller.inbox).encode_to_vec()),
                    SEND => caller.receive(request.into_inner()).await,
                    SEND_SNAPSHOT => caller.receive_snapshot(request.into_inner()).await,
                    _ => return Err(Status::unimplemented("this port serves only raft.v1.Transport")),
                };
                reply.map(Response::new).map_err(|error| match error.kind() {
                    ErrorKind::InvalidData => Status::invalid_argument(error.to_string()),
                    _ => error.into(),
                })
            }
        });
        let mut server = tonic::server::Grpc::new(RawBytesCodec).max_decoding_message_size(MESSAGE_BYTES_MAX);
        Ok(server.client_streaming(service, request).await)
    }

    fn check(&self, node: NodeId) -> io::Result<()> {
        let checked = (self.certificates.as_ref()).map_or(Ok(()), |chain| check_certificate(chain, node));
        checked.map_err(|text| io::Error::new(ErrorKind::PermissionDenied, text))
    }

    async fn receive(&self, mut messages: Streaming<Bytes>) -> io::Result<Vec<u8>> {
        let mut checked = None;
        while let Some(bytes) = messages.message().await.map_err(io::Error::other)? {
            let envelope = Envelope::decode(&bytes).map_err(invalid)?;
            if checked.replace(envelope.from) != Some(envelope.from) {
                self.check(envelope.from)?;
            }
            deliver(&self.inbox, envelope).await;
        }
        Ok(Vec::new())
    }

    async fn receive_snapshot(&self, mut chunks: Streaming<Bytes>) -> io::Result<Vec<u8>> {
        let first = next_chunk(&mut chunks).await?;
        self.check(first.envelope()?.from)?;
        let mut download = Download::begin(self.inbox.clone(), first).await?;
        while let Some(incomplete) = download {
            download = incomplete.add(next_chunk(&mut chunks).await?).await?;
        }
        Ok(Vec::new())
    }
}

async fn next_chunk(chunks: &mut Streaming<Bytes>) -> io::Result<Chunk> {
    let bytes = timeout(CHUNK_TIMEOUT, chunks.message()).await?;
    let bytes = bytes.map_err(io::Error::other)?;
    Chunk::read(&bytes.ok_or_else(|| invalid("the snapshot is shorter than announced"))?)
}
