//! Answers to requests. A thread can wait for one, and async code can await it.

use crate::RequestError;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

/// A pending answer. Dropping it does not cancel the request.
#[derive(Debug)]
#[must_use = "the request runs all the same, but its outcome stays unknown"]
pub struct Answer<T>(oneshot::Receiver<Result<T, RequestError>>);

/// The sending side of an [`Answer`].
pub(crate) type Sender<T> = oneshot::Sender<Result<T, RequestError>>;

impl<T> Answer<T> {
    pub(crate) fn channel() -> (Sender<T>, Self) {
        let (sender, receiver) = oneshot::channel();
        (sender, Self(receiver))
    }

    pub(crate) fn failed(error: RequestError) -> Self {
        let (sender, answer) = Self::channel();
        drop(sender.send(Err(error)));
        answer
    }

    pub(crate) fn has_arrived(&self) -> bool {
        self.0.has_message() || self.0.is_closed()
    }

    /// Blocks the current thread until the answer arrives.
    ///
    /// # Errors
    /// See [`RequestError`].
    pub fn wait(self) -> Result<T, RequestError> {
        self.0.recv().unwrap_or(Err(RequestError::Stopped))
    }

    /// Waits for the answer for at most `limit`.
    ///
    /// # Errors
    /// See [`RequestError`]. If no answer arrives within `limit`, the error is [`RequestError::Unknown`],
    /// because the command may still be applied.
    pub fn wait_for(self, limit: Duration) -> Result<T, RequestError> {
        match self.0.recv_timeout(limit) {
            Ok(answer) => answer,
            Err(oneshot::RecvTimeoutError::Timeout) => Err(RequestError::Unknown),
            Err(oneshot::RecvTimeoutError::Disconnected) => Err(RequestError::Stopped),
        }
    }
}

impl<T> IntoFuture for Answer<T> {
    type Output = Result<T, RequestError>;
    type IntoFuture = AnswerFuture<T>;

    fn into_future(self) -> AnswerFuture<T> {
        AnswerFuture(self.0.into_future())
    }
}

/// The [`Future`] that async code gets when it awaits an [`Answer`].
#[derive(Debug)]
pub struct AnswerFuture<T>(oneshot::AsyncReceiver<Result<T, RequestError>>);

impl<T> Future for AnswerFuture<T> {
    type Output = Result<T, RequestError>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let answer = Pin::new(&mut self.0).poll(context);
        answer.map(|answer| answer.unwrap_or(Err(RequestError::Stopped)))
    }
}
