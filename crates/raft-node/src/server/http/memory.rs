//! Limits the memory that large bodies take, for all HTTP clients together.

use crate::StateMachine;
use crate::server::http::monitor::MonitorState;
use crate::server::http::{ApiState, Failure, bad_request};
use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{FromRequest, Request, State};
use axum::http::header::EXPECT;
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::Response;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout};

/// Maximum size of a value.
const VALUE_BYTES_MAX: usize = 16 << 20;
/// Bodies up to this size need no reservation, so that large ones cannot delay them.
pub(super) const SMALL_BYTES: usize = 16 << 10;
/// Bodies up to this size have a pool of their own, which a few large ones cannot exhaust.
const MEDIUM_BYTES: usize = 1 << 20;
const MEDIUM_POOL_BYTES: u32 = 16 << 20;
const LARGE_POOL_BYTES: u32 = 64 << 20;
/// A client that sends a body has the HTTP timeout, and one more second for each time it sends this much.
const UPLOAD_BYTES_PER_SECOND_MIN: usize = 64 << 10;

/// Memory for the bodies of requests, or for those of responses.
#[derive(Clone)]
pub(super) struct Budget {
    medium: Arc<Semaphore>,
    large: Arc<Semaphore>,
    timeout: Duration,
}

/// A part of a [`Budget`], released on drop.
pub(super) struct Reservation {
    _permit: Option<OwnedSemaphorePermit>,
}

impl Budget {
    pub(super) fn new(timeout: Duration) -> Self {
        Self {
            medium: Arc::new(Semaphore::new(MEDIUM_POOL_BYTES as usize)),
            large: Arc::new(Semaphore::new(LARGE_POOL_BYTES as usize)),
            timeout,
        }
    }

    /// Waits until there is room for a body, or until the timeout has passed.
    pub(super) async fn reserve(&self, bytes: usize) -> Result<Reservation, Failure> {
        if bytes <= SMALL_BYTES {
            return Ok(Reservation { _permit: None });
        }
        let pool = if bytes <= MEDIUM_BYTES {
            &self.medium
        } else {
            &self.large
        };
        let bytes = u32::try_from(bytes)
            .unwrap_or(LARGE_POOL_BYTES)
            .min(LARGE_POOL_BYTES);
        let acquired = timeout(self.timeout, pool.clone().acquire_many_owned(bytes)).await;
        let Ok(Ok(permit)) = acquired else {
            let text =
                "other clients are transferring too many large values: use another node, or try again later";
            return Err(Failure(StatusCode::SERVICE_UNAVAILABLE, text.to_owned()));
        };
        Ok(Reservation {
            _permit: Some(permit),
        })
    }
}

impl Reservation {
    /// Keeps the reservation until `data` is sent or dropped.
    pub(super) fn attach(self, data: impl AsRef<[u8]> + Send + 'static) -> Bytes {
        struct WithReservation<T> {
            data: T,
            _reservation: Reservation,
        }
        impl<T: AsRef<[u8]>> AsRef<[u8]> for WithReservation<T> {
            fn as_ref(&self) -> &[u8] {
                self.data.as_ref()
            }
        }
        Bytes::from_owner(WithReservation {
            data,
            _reservation: self,
        })
    }
}

/// Extracts the body of a request within the limits of time and memory.
pub(super) struct Upload(pub(super) Bytes);

impl FromRequest<ApiState> for Upload {
    type Rejection = Failure;

    async fn from_request(request: Request, api: &ApiState) -> Result<Self, Failure> {
        let expects_continue = request.headers().contains_key(EXPECT);
        let mut reader = Reader::new(request.into_body(), api.settings.http_timeout);
        let read = reader.read_all(&api.uploads).await;
        // Most clients read the response only after they have sent the whole request.
        if read.is_err() && !expects_continue {
            while reader.received <= VALUE_BYTES_MAX && matches!(reader.next().await, Ok(Some(_))) {}
        }
        read.map(Self)
    }
}

/// Reads the body of a POST request, so that the JSON of operators has the same timeouts as a value.
pub(super) async fn read_posted<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
    request: Request,
    next: Next,
) -> Result<Response, Failure> {
    if request.method() != Method::POST {
        return Ok(next.run(request).await);
    }
    let (head, body) = request.into_parts();
    let mut reader = Reader::new(body, monitor.settings.http_timeout);
    let body = reader.read_all(&monitor.uploads).await?;
    Ok(next.run(Request::from_parts(head, body.into())).await)
}

struct Reader {
    body: Body,
    received: usize,
    started: Instant,
    timeout: Duration,
    has_timed_out: bool,
}

impl Reader {
    fn new(body: Body, timeout: Duration) -> Self {
        Self {
            body,
            received: 0,
            started: Instant::now(),
            timeout,
            has_timed_out: false,
        }
    }

    async fn read_all(&mut self, budget: &Budget) -> Result<Bytes, Failure> {
        let announced = self.body.size_hint().exact().unwrap_or(0);
        let mut room = usize::try_from(announced).unwrap_or(usize::MAX);
        check_length(room)?;
        let mut reservation = budget.reserve(room).await?;
        self.started = Instant::now();
        let mut value = Vec::with_capacity(room);
        while let Some(chunk) = self.next().await? {
            check_length(self.received)?;
            // The length of a chunked body is known only at its end.
            if self.received > room.max(SMALL_BYTES) {
                room = if self.received <= MEDIUM_BYTES {
                    MEDIUM_BYTES
                } else {
                    VALUE_BYTES_MAX
                };
                reservation = budget.reserve(room).await?;
            }
            value.extend_from_slice(&chunk);
        }
        Ok(reservation.attach(value))
    }

    async fn next(&mut self) -> Result<Option<Bytes>, Failure> {
        let time_credit = Duration::from_secs((self.received / UPLOAD_BYTES_PER_SECOND_MIN) as u64);
        let late = self.started.elapsed().saturating_sub(time_credit);
        let frame = poll_fn(|context| Pin::new(&mut self.body).poll_frame(context));
        if !self.has_timed_out
            && let Ok(frame) = timeout(self.timeout.saturating_sub(late), frame).await
        {
            let frame = frame.transpose();
            let frame = frame.map_err(|error| bad_request(format!("cannot read the body: {error}")))?;
            let chunk = frame.map(|frame| frame.into_data().unwrap_or_default());
            self.received += chunk.as_ref().map_or(0, Bytes::len);
            return Ok(chunk);
        }
        self.has_timed_out = true;
        let text = "the body arrived too slowly: send the request again".to_owned();
        Err(Failure(StatusCode::REQUEST_TIMEOUT, text))
    }
}

fn check_length(bytes: usize) -> Result<(), Failure> {
    if bytes > VALUE_BYTES_MAX {
        let text = format!("a value can have up to {} MiB", VALUE_BYTES_MAX >> 20);
        return Err(Failure(StatusCode::PAYLOAD_TOO_LARGE, text));
    }
    Ok(())
}
