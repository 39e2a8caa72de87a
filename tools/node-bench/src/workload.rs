//! Clients that send requests in a loop, and their latencies.

use crate::Error;
use crate::client::Client;
use std::time::{Duration, Instant};
use tokio::task::LocalSet;

/// The number of different keys that the clients write.
pub(crate) const KEYS: u64 = 100_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    Write,
    Read,
    /// The script of a rate limiter.
    Script,
}

/// A benchmark, limited by time and by the number of requests.
#[derive(Clone, Copy)]
pub(crate) struct Workload {
    pub(crate) action: Action,
    /// The number of different keys.
    pub(crate) keys: u64,
    pub(crate) limit: Duration,
    /// Maximum number of requests of all clients.
    pub(crate) requests: u64,
    /// Number of requests that a client sends before it waits for the answers.
    pub(crate) pipeline_depth: u64,
}

pub(crate) struct Measurement {
    pub(crate) requests: u64,
    pub(crate) elapsed: Duration,
    /// Sorted, shortest first.
    latencies: Vec<Duration>,
}

impl Measurement {
    pub(crate) fn per_second(&self) -> f64 {
        self.requests as f64 / self.elapsed.as_secs_f64()
    }

    /// Returns the latency that `percent` percent of the requests do not exceed. 50 gives the median.
    pub(crate) fn latency(&self, percent: usize) -> Duration {
        let position = (self.latencies.len() * percent / 100).min(self.latencies.len().saturating_sub(1));
        self.latencies.get(position).copied().unwrap_or_default()
    }
}

impl Workload {
    /// Runs all clients until `limit` or the number of requests is reached.
    pub(crate) async fn run(&self, clients: Vec<Client>) -> Result<Measurement, Error> {
        let count = clients.len() as u64;
        let started = Instant::now();
        let local = LocalSet::new();
        let tasks = clients.into_iter().zip(0_u64..).map(|(mut client, number)| {
            let Self {
                limit,
                pipeline_depth,
                action,
                keys,
                ..
            } = *self;
            let requests = (self.requests / pipeline_depth).div_ceil(count);
            local.spawn_local(async move {
                let mut latencies = Vec::new();
                for request in 0..requests {
                    // The factor 7,919 distributes the writes evenly over all keys, but not in order.
                    let first = (request * count + number) * pipeline_depth;
                    let keys: Vec<_> = (first..first + pipeline_depth)
                        .map(|write| write * 7_919 % keys)
                        .collect();
                    let sent = Instant::now();
                    let done = match action {
                        Action::Write => client.put(&keys).await,
                        Action::Read => client.get(&keys).await,
                        Action::Script => client.count(&keys).await,
                    };
                    done.map_err(|error| error.to_string())?;
                    latencies.push(sent.elapsed());
                    if started.elapsed() > limit {
                        break;
                    }
                }
                Ok::<_, String>(latencies)
            })
        });
        let tasks: Vec<_> = tasks.collect();
        let mut latencies = Vec::new();
        local
            .run_until(async {
                for task in tasks {
                    latencies.extend(task.await??);
                }
                Ok::<_, Error>(())
            })
            .await?;
        let elapsed = started.elapsed();
        latencies.sort_unstable();
        Ok(Measurement {
            requests: latencies.len() as u64 * self.pipeline_depth,
            elapsed,
            latencies,
        })
    }
}
