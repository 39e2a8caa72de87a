//! The connections of HTTP clients, with their timeouts.

use crate::server::clients::{Activity, BusyGuard, Clients};
use crate::server::http::write_timeout::WriteTimeout;
use crate::server::http::{Failure, too_many_clients};
use crate::server::presence::{Input, Presence};
use crate::server::requests::Requests;
use crate::server::{Settings, close, tls};
use axum::Router;
use axum::body::{Body, Bytes, HttpBody};
use axum::response::IntoResponse;
use hyper::body::{Frame, Incoming, SizeHint};
use hyper::server::conn::http1;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use std::convert::Infallible;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// Size of a connection's buffers, and the maximum size of a request's line and headers.
const BUFFER_BYTES: usize = 32 << 10;
/// The largest part of a response that is queued at once.
const CHUNK: usize = 256 << 10;

const TOO_MANY_CLIENTS_REPLY: &[u8] =
    b"HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Type: application/json\r\n\r\n\
    {\"error\":\"too many clients are connected to this node: use another node, or try again later\"}";
const NEEDS_TLS_REPLY: &[u8] =
    b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: application/json\r\n\r\n\
    {\"error\":\"this port needs TLS: use https://\"}";
const NOT_REDIS_REPLY: &[u8] = b"-ERR this port speaks HTTP: Redis clients have another port\r\n";
const NOT_TLS_REPLY: &[u8] = b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n";

pub(super) async fn serve(
    mut listener: TcpListener,
    clients: Arc<Clients>,
    router: Router,
    settings: Arc<Settings>,
    requests: Option<Requests>,
) {
    loop {
        let (stream, from) = axum::serve::Listener::accept(&mut listener).await;
        let Some((stream, slot)) = clients.admit(stream, 0, TOO_MANY_CLIENTS_REPLY).await else {
            continue;
        };
        // Send each event of a watch immediately, without waiting until the client has acknowledged the
        // previous one.
        let _ = stream.set_nodelay(true);
        let connection = Connection {
            router: router.clone(),
            settings: settings.clone(),
            activity: Activity::new(clients.clone()),
            // Hyper drops a request when the client closes the connection, unless it has sent a further one.
            presence: (requests.as_ref()).map(|requests| Arc::new(requests.presence(|| Input::Open))),
        };
        tokio::spawn(async move {
            tokio::select! {
                () = connection.activity.evicted() => {}
                ended = connection.start(stream) => if let Err(error) = ended {
                    log::debug!("the HTTP client {from} is gone: {error}");
                }
            }
            drop((connection, slot));
        });
    }
}

struct Connection {
    router: Router,
    settings: Arc<Settings>,
    activity: Arc<Activity>,
    /// An extension of each request, for the routes that write.
    presence: Option<Arc<Presence>>,
}

impl Connection {
    /// Serves a new client, or tells it that it uses the wrong protocol.
    async fn start(&self, mut stream: TcpStream) -> io::Result<()> {
        let timeout = self.settings.http_timeout;
        if let Some(certificate) = &self.settings.tls {
            let stream = certificate
                .accept(stream, timeout, NEEDS_TLS_REPLY, |stream| stream)
                .await?;
            return self.run(stream).await;
        }
        let mut first = [0];
        tokio::time::timeout(timeout, stream.peek(&mut first)).await??;
        let refusal = match first {
            [b'*'] => NOT_REDIS_REPLY,
            [tls::TLS_HANDSHAKE] => NOT_TLS_REPLY,
            _ => return self.run(stream).await,
        };
        stream.write_all(refusal).await?;
        close(stream).await
    }

    async fn run(&self, stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
        let timeout = self.settings.http_timeout;
        let mut stream = WriteTimeout::new(stream, timeout);
        let router = TowerToHyperService::new(self.router.clone());
        let service = service_fn(|mut request: hyper::Request<Incoming>| {
            if let Some(presence) = &self.presence {
                request.extensions_mut().insert(presence.clone());
            }
            let started = self.activity.begin().map(|busy| (busy, router.call(request)));
            async move {
                let (busy, response) = match started {
                    Some((busy, response)) => (Some(busy), response.await?),
                    None => (None, Failure::into_response(too_many_clients())),
                };
                Ok::<_, Infallible>(response.map(|body| Sending {
                    body,
                    rest: Bytes::new(),
                    _busy: busy,
                }))
            }
        });
        let result = http1::Builder::new()
            .timer(TokioTimer::new())
            // This timer also runs while a connection is idle.
            .header_read_timeout(timeout)
            .max_buf_size(BUFFER_BYTES)
            // One read can take the buffer beyond its size.
            .max_header_size(BUFFER_BYTES)
            .serve_connection(TokioIo::new(&mut stream), service)
            .await;
        match result {
            Err(error) if !error.is_parse() => Err(io::Error::other(error)),
            // The last response may be a refusal of a request that the client is still sending.
            _ => close(stream).await,
        }
    }
}

/// A response's body, which keeps its connection busy. hyper regards a connection as idle once it has queued
/// the last chunk, so a large body must not be one chunk.
struct Sending {
    body: Body,
    rest: Bytes,
    _busy: Option<BusyGuard>,
}

impl HttpBody for Sending {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        if self.rest.is_empty() {
            match ready!(Pin::new(&mut self.body).poll_frame(context)) {
                Some(Ok(frame)) if frame.is_data() => self.rest = frame.into_data().unwrap_or_default(),
                other => return Poll::Ready(other),
            }
        }
        let length = self.rest.len().min(CHUNK);
        Poll::Ready(Some(Ok(Frame::data(self.rest.split_to(length)))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        let length = self.body.size_hint().exact();
        length.map_or_else(SizeHint::new, |length| {
            SizeHint::with_exact(length + self.rest.len() as u64)
        })
    }
}
