//! HTTP requests to running nodes.

use crate::error::{Error, reason};
use crate::nodes::client_tls;
use crate::nodes::config::Config;
use serde_json::Value;
use std::collections::BTreeMap;
use std::time::Duration;
use ureq::Agent;
use ureq::http::Response;

/// Time limit for connecting to a node, and then for each wait for more data.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Time limit for each node when all nodes are asked for their state.
const STATE_TIMEOUT: Duration = Duration::from_secs(2);

/// A client for the operator commands of a cluster.
pub(crate) struct Client<'a> {
    config: &'a Config,
    agent: Agent,
}

impl<'a> Client<'a> {
    pub(crate) fn new(config: &'a Config) -> Self {
        Self::with_timeout(config, TIMEOUT)
    }

    /// Creates a client that waits for answers up to `limit` instead of [`TIMEOUT`]. For example, saving a
    /// large snapshot takes longer.
    pub(crate) fn with_timeout(config: &'a Config, limit: Duration) -> Self {
        let settings = Agent::config_builder()
            .http_status_as_error(false)
            .max_redirects(0)
            .tls_config(client_tls::for_http(config))
            // Ignore the proxy in the environment variables. It is for websites, and usually cannot reach the
            // nodes.
            .proxy(None)
            .timeout_connect(Some(limit.min(TIMEOUT)))
            .timeout_per_read(Some(limit));
        Self {
            config,
            agent: settings.build().new_agent(),
        }
    }

    /// Sends a GET request to `node`. If it is `None`, tries the nodes in order until one can answer.
    pub(crate) fn get(&self, node: Option<u32>, path: &str) -> Result<Response<ureq::Body>, Error> {
        self.ask(node, |address| self.get_from(address, path))
    }

    pub(crate) fn get_from(&self, address: &str, path: &str) -> Result<Response<ureq::Body>, ureq::Error> {
        let request = self.agent.get(self.config.url(address, path));
        match self.config.authorization() {
            Some((name, value)) => request.header(name, value).call(),
            None => request.call(),
        }
    }

    /// Asks each member for the state of the cluster. Returns the answers, indexed by the member's number.
    /// Members that do not answer are missing.
    pub(crate) fn states(&self) -> Result<BTreeMap<u64, Value>, Error> {
        let first = json(self.get(None, "/v1/cluster")?)?;
        let quick = Client::with_timeout(self.config, STATE_TIMEOUT);
        let members = first["members"].as_array().into_iter().flatten();
        let state = |member: &Value| {
            let (node, address) = self.address_of(member)?;
            let response = quick.get_from(&address, "/v1/cluster").ok()?;
            Some((node, json(response).ok()?))
        };
        let mut states: BTreeMap<_, _> = members.filter_map(state).collect();
        states
            .entry(first["node"].as_u64().unwrap_or_default())
            .or_insert(first);
        Ok(states)
    }

    /// Returns the number and the HTTP address of each member that has such an address.
    pub(crate) fn members(&self) -> Result<Vec<(u64, String)>, Error> {
        let cluster = Self::latest(&self.states()?);
        let members = cluster["members"].as_array().into_iter().flatten();
        Ok(members.filter_map(|member| self.address_of(member)).collect())
    }

    /// Returns a member's number and its address for HTTP. If the member has not announced its address yet,
    /// the one in the config file is used.
    fn address_of(&self, member: &Value) -> Option<(u64, String)> {
        let node = member["node"].as_u64()?;
        let announced = member["http"].as_str().filter(|address| !address.is_empty());
        let configured = || self.config.node(u32::try_from(node).ok()?).ok()?.http.clone();
        Some((node, announced.map(str::to_owned).or_else(configured)?))
    }

    /// Returns the most recent of the states that the members report. A node that is paused, cut off or
    /// removed reports an old state. A node of another cluster can have any term, so a leader that a majority
    /// follows counts first.
    pub(crate) fn latest(states: &BTreeMap<u64, Value>) -> Value {
        let latest = states.values().max_by_key(|state| {
            let number = |key: &str| state[key].as_u64();
            let members = state["members"].as_array().into_iter().flatten();
            let voters = members.filter(|member| member["votes"] == true);
            let (followers, others): (Vec<_>, Vec<_>) = voters.partition(|voter| {
                let own = voter["node"].as_u64().and_then(|node| states.get(&node));
                own.is_some_and(|own| has_same_leader(own, state))
            });
            (
                followers.len() > others.len(),
                number("term"),
                number("committed"),
            )
        });
        latest.cloned().unwrap_or_default()
    }

    /// Sends a command to `node`, or to any node if `node` is `None`. If the node answers with the address of
    /// the leader, sends the command to the leader.
    pub(crate) fn post(&self, node: Option<u32>, path: &str, body: &Value) -> Result<(), Error> {
        check(self.send(node, path, body)?).map(drop)
    }

    /// Like [`Client::post`], but returns a refusal as a response, not as an error. Status 503 means that the
    /// command can succeed later.
    pub(crate) fn send(
        &self,
        node: Option<u32>,
        path: &str,
        body: &Value,
    ) -> Result<Response<ureq::Body>, Error> {
        let send = |address: &str| {
            let request = self
                .agent
                .post(self.config.url(address, path))
                .header("Content-Type", "application/json");
            match self.config.authorization() {
                Some((name, value)) => request.header(name, value).send(body.to_string()),
                None => request.send(body.to_string()),
            }
        };
        let response = self.ask(node, send)?;
        // A follower answers with the address of the leader, so repeat the request there.
        let location = response
            .headers()
            .get("Location")
            .and_then(|location| location.to_str().ok());
        let leader = location
            .and_then(|location| location.split_once("://")?.1.strip_suffix(path))
            .map(str::to_owned);
        match leader {
            Some(address) => send(&address).map_err(|error| {
                Error::Node(format!(
                    "the leader at {address} does not answer: {}",
                    problem(error)
                ))
            }),
            None => Ok(response),
        }
    }

    fn ask(
        &self,
        node: Option<u32>,
        send: impl Fn(&str) -> Result<Response<ureq::Body>, ureq::Error>,
    ) -> Result<Response<ureq::Body>, Error> {
        client_tls::authority(self.config)?;
        let (mut problems, mut unavailable) = (Vec::new(), None);
        for (number, addresses) in self.config.nodes_by_number() {
            let (true, Some(address)) = (node.is_none_or(|node| node == number), &addresses.http) else {
                continue;
            };
            match send(address) {
                // This node is paused or has no leader, so try the next one.
                Ok(response) if node.is_none() && response.status().as_u16() == 503 => {
                    unavailable = Some(response);
                }
                Ok(response) => return Ok(response),
                Err(error) => problems.push(format!("node {number} at {address}: {}", problem(error))),
            }
        }
        if let Some(response) = unavailable {
            return Ok(response);
        }
        let problems = problems.join("; ");
        Err(Error::Node(match node {
            _ if problems.is_empty() => {
                "the config file has no address for HTTP there: add `http = \"HOST:PORT\"` to the node"
                    .to_owned()
            }
            Some(node) => format!(
                "node {node} does not answer ({problems}). Start it with `raftarium node -n {node} -c` and the file that describes the \
                 cluster"
            ),
            None => format!(
                "no node answers ({problems}). Start the cluster with `raftarium cluster up`, or name its config file with -c"
            ),
        }))
    }
}

/// Returns whether two states of the cluster name the same leader, in the same term.
pub(crate) fn has_same_leader(state: &Value, other: &Value) -> bool {
    !state["leader"].is_null() && state["leader"] == other["leader"] && state["term"] == other["term"]
}

/// Returns the cause of a failed request.
pub(crate) fn problem(error: ureq::Error) -> String {
    match error {
        ureq::Error::Io(error) => client_tls::problem(&error).unwrap_or_else(|| reason(&error)),
        ureq::Error::Timeout(_) => "no answer in time".to_owned(),
        ureq::Error::Protocol(_) => "it does not speak HTTP".to_owned(),
        error => error.to_string(),
    }
}

/// Turns a refusal into an error with the node's explanation.
pub(crate) fn check(response: Response<ureq::Body>) -> Result<Response<ureq::Body>, Error> {
    if response.status().is_success() {
        return Ok(response);
    }
    Err(Error::Node(refusal(response)))
}

/// Returns the node's explanation of a refusal.
pub(crate) fn refusal(mut response: Response<ureq::Body>) -> String {
    if response.status().as_u16() == 401 {
        return "the node needs another `password` than the config file has: use the file of the nodes"
            .to_owned();
    }
    let text = response.body_mut().read_to_string().unwrap_or_default();
    let message = serde_json::from_str::<Value>(&text)
        .ok()
        .and_then(|value| value["error"].as_str().map(str::to_owned));
    message.unwrap_or_else(|| format!("the node answered {}", response.status()))
}

pub(crate) fn json(response: Response<ureq::Body>) -> Result<Value, Error> {
    let text = check(response)?.body_mut().read_to_string().unwrap_or_default();
    serde_json::from_str(&text)
        .map_err(|error| Error::Node(format!("the node's answer is not JSON: {error}")))
}
