//! Reserves ports for nodes that run as other processes.
//!
//! Binding port 0 and closing it again is not enough: until the node listens, and whenever it is down, the system
//! can give that port to another test or to an outgoing connection.

use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::time::{Duration, Instant};

/// The number of ports in a row that [`reserve_ports`] reserves.
pub const RESERVED_PORTS: u16 = 23;
/// `raftarium cluster up` and old config files derive ports at these distances from a given one.
const PORT_OFFSETS: [u16; 3] = [0, 1_000, 2_000];
const CLOSE_TIMEOUT: Duration = Duration::from_secs(30);

/// Returns the first of [`RESERVED_PORTS`] free ports in a row on 127.0.0.1. The ports that are 1,000 and 2,000
/// higher are reserved, too. No other caller gets them until this process ends.
pub fn reserve_ports() -> io::Result<u16> {
    // Each reservation keeps a socket open, and some tests connect hundreds of clients.
    crate::open_files::raise_limit();
    let listen = |port| TcpListener::bind((Ipv4Addr::LOCALHOST, port));
    let is_free = |port| listen(port).is_ok() && UdpSocket::bind((Ipv4Addr::LOCALHOST, port)).is_ok();
    let mut blocks: Vec<u16> = blocks().collect();
    // So that late messages of one cluster do not reach the next one.
    fastrand::shuffle(&mut blocks);
    for first in blocks {
        let mut ports =
            (first..first + RESERVED_PORTS).flat_map(|port| PORT_OFFSETS.map(|offset| port + offset));
        if let Ok(claim) = listen(first + RESERVED_PORTS)
            && ports.all(is_free)
        {
            // A block belongs to the process that listens on the port right after it.
            std::mem::forget(claim);
            return Ok(first);
        }
    }
    Err(io::Error::new(ErrorKind::AddrInUse, "no block of ports is free"))
}

/// Listens on a reserved port of 127.0.0.1, once the sockets that this process had on it are closed.
///
/// While another thread starts a program, the child has a copy of every socket until its `exec`. So a port can
/// stay in use for a moment after its listener was dropped, even that of [`reserve_ports`].
pub fn listen_on(port: u16) -> io::Result<TcpListener> {
    let deadline = Instant::now() + CLOSE_TIMEOUT;
    loop {
        match TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
            Err(error) if error.kind() == ErrorKind::AddrInUse && Instant::now() < deadline => {
                std::thread::sleep(Duration::from_millis(5));
            }
            result => return result,
        }
    }
}

/// Returns the first port of each block. All lie below 32768, where the ports begin that Linux chooses by itself.
fn blocks() -> impl Iterator<Item = u16> {
    let step = usize::from(RESERVED_PORTS + 1);
    let thousands = (10_000..30_000).step_by(3_000);
    thousands.flat_map(move |start| (start..start + 1_000 - RESERVED_PORTS).step_by(step))
}

#[cfg(test)]
mod tests {
    use super::{PORT_OFFSETS, RESERVED_PORTS, listen_on, reserve_ports};
    use std::collections::BTreeSet;

    #[test]
    fn listener_waits_for_a_copy_of_the_previous_one_to_close() {
        let port = reserve_ports().unwrap();
        let copy = listen_on(port).unwrap().try_clone().unwrap();
        let next = std::thread::spawn(move || listen_on(port));
        std::thread::sleep(std::time::Duration::from_millis(100));
        drop(copy);
        next.join().unwrap().unwrap();
    }

    #[test]
    fn reserved_ports_are_not_handed_out_again_while_nothing_listens_on_them() {
        let mut seen = BTreeSet::new();
        for _ in 0..100 {
            let first = reserve_ports().unwrap();
            for port in
                (first..first + RESERVED_PORTS).flat_map(|port| PORT_OFFSETS.map(|offset| port + offset))
            {
                assert!(seen.insert(port) && port < 32_768, "{port}");
            }
        }
    }
}
