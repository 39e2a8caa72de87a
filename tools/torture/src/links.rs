//! Forwards traffic between nodes that each have their own network namespace. Each direction of a link can be
//! cut.

use crate::host::Host;
use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddrV4, TcpListener, TcpStream, UdpSocket};
use std::sync::{Arc, PoisonError, RwLock};
use std::thread::{self, sleep};
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The effect of a cut on connections. Datagrams are lost in both cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cut {
    /// Data waits until the cut ends, as if the network lost all packets and TCP sent them again.
    Silent,
    /// Closes the connection as soon as data arrives, as some firewalls do.
    Closing,
}

/// One end of a link: a node, its network, and the port on which it listens in this network.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Endpoint<'a> {
    pub(crate) node: u32,
    pub(crate) host: &'a Arc<Host>,
    pub(crate) port: u16,
}

impl Endpoint<'_> {
    const fn address(self) -> SocketAddrV4 {
        SocketAddrV4::new(Ipv4Addr::LOCALHOST, self.port)
    }
}

/// The directions that are cut, each as the numbers of the sending and the receiving node.
#[derive(Clone, Debug, Default)]
pub(crate) struct Links(Arc<RwLock<BTreeMap<(u32, u32), Cut>>>);

impl Links {
    pub(crate) fn cut(&self, from: u32, to: u32, cut: Cut) {
        let mut cuts = self.0.write().unwrap_or_else(PoisonError::into_inner);
        cuts.insert((from, to), cut);
    }

    pub(crate) fn heal(&self) {
        self.0.write().unwrap_or_else(PoisonError::into_inner).clear();
    }

    /// Waits while a [`Cut::Silent`] blocks this direction, and then returns true. Returns false if the
    /// connection must be closed because of a [`Cut::Closing`].
    fn wait(&self, from: u32, to: u32) -> bool {
        loop {
            let cuts = self.0.read().unwrap_or_else(PoisonError::into_inner);
            match cuts.get(&(from, to)) {
                None => return true,
                Some(Cut::Closing) => return false,
                Some(Cut::Silent) => {}
            }
            drop(cuts);
            sleep(POLL_INTERVAL);
        }
    }

    /// Connects two nodes. In the network of each node, this process listens on the port of the other node,
    /// and passes the data on.
    pub(crate) fn join(&self, one: Endpoint<'_>, other: Endpoint<'_>) -> io::Result<()> {
        for (from, to) in [(one, other), (other, one)] {
            let listener = from.host.within(|| TcpListener::bind(to.address()))?;
            let (links, pair) = (self.clone(), (from.node, to.node));
            let (host, address) = (Arc::clone(to.host), to.address());
            thread::spawn(move || {
                for downstream in listener.incoming().flatten() {
                    let (links, host) = (links.clone(), Arc::clone(&host));
                    thread::spawn(move || {
                        if links.wait(pair.0, pair.1)
                            && let Ok(upstream) = host.within(|| TcpStream::connect(address))
                        {
                            let _ = links.connect(&downstream, &upstream, pair);
                        }
                    });
                }
            });
        }
        let sockets = [
            one.host.within(|| UdpSocket::bind(other.address()))?,
            other.host.within(|| UdpSocket::bind(one.address()))?,
        ];
        for (from, to, sockets) in [
            (one, other, [&sockets[0], &sockets[1]]),
            (other, one, [&sockets[1], &sockets[0]]),
        ] {
            let sockets = [sockets[0].try_clone()?, sockets[1].try_clone()?];
            let (links, pair, address) = (self.clone(), (from.node, to.node), to.address());
            thread::spawn(move || links.forward_datagrams(&sockets, pair, address));
        }
        Ok(())
    }

    /// Passes datagrams on, but loses, duplicates or delays some of them at random, as a real network does.
    fn forward_datagrams(&self, [from, to]: &[UdpSocket; 2], pair: (u32, u32), address: SocketAddrV4) {
        let (mut buffer, mut late) = (vec![0; 64 << 10], None);
        loop {
            let Ok(length) = from.recv(&mut buffer) else {
                // Receiving fails while the node is not running, because its port is closed.
                sleep(POLL_INTERVAL);
                continue;
            };
            let cuts = self.0.read().unwrap_or_else(PoisonError::into_inner);
            if cuts.contains_key(&pair) {
                continue;
            }
            drop(cuts);
            let copies = match fastrand::u32(..100) {
                0 => 0,
                1 => 2,
                2 if late.is_none() => {
                    late = Some(buffer[..length].to_vec());
                    0
                }
                _ => 1,
            };
            for _ in 0..copies {
                let _ = to.send_to(&buffer[..length], address);
            }
            if let Some(late) = late.take_if(|_| copies > 0) {
                let _ = to.send_to(&late, address);
            }
        }
    }

    /// Passes data on in both directions until one side closes the connection.
    fn connect(&self, caller: &TcpStream, called: &TcpStream, pair: (u32, u32)) -> io::Result<()> {
        caller.set_nodelay(true)?;
        called.set_nodelay(true)?;
        thread::scope(|scope| {
            scope.spawn(|| self.forward_stream(called, caller, (pair.1, pair.0)));
            self.forward_stream(caller, called, pair);
        });
        Ok(())
    }

    fn forward_stream(&self, mut from: &TcpStream, mut to: &TcpStream, pair: (u32, u32)) {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            if !self.wait(pair.0, pair.1) || to.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        let _ = from.shutdown(Shutdown::Both);
        let _ = to.shutdown(Shutdown::Both);
    }
}
