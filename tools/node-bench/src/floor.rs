//! Minimal servers that sync each request to disk before they answer it. Their latency is the lower limit for
//! a durable write.

use crate::Error;
use crate::client::request_bytes;
use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::sync::mpsc::channel;
use std::thread;

/// The file gets this size before the measurement. A sync of a growing file would also write metadata, which
/// takes longer.
const FILE_BYTES: usize = 8 << 20;
const FOLLOWERS: usize = 2;
const OK: &[u8] = b"+OK\r\n";

/// Starts a server that writes each request to a file, syncs it, and answers.
pub(crate) fn start(directory: &Path) -> Result<SocketAddr, Error> {
    let mut file = SyncedFile::create(&directory.join("floor"))?;
    serve(move |request| file.write(request))
}

/// Starts a server that also sends each request to two others. It answers when it and at least one of them have
/// synced the request. This is the least work that copies a write to a majority, without elections or retries.
pub(crate) fn start_replicated(directory: &Path) -> Result<SocketAddr, Error> {
    let (sender, answers) = channel();
    let mut followers = Vec::new();
    for follower in 0..FOLLOWERS {
        let mut file = SyncedFile::create(&directory.join(format!("follower-{follower}")))?;
        let stream = TcpStream::connect(serve(move |request| file.write(request))?)?;
        stream.set_nodelay(true)?;
        let (mut incoming, sender) = (stream.try_clone()?, sender.clone());
        thread::spawn(move || {
            let mut answer = [0; OK.len()];
            while incoming.read_exact(&mut answer).is_ok() && sender.send(follower).is_ok() {}
        });
        followers.push(stream);
    }
    let mut file = SyncedFile::create(&directory.join("leader"))?;
    let (mut requests, mut answered) = (0_u64, [0; FOLLOWERS]);
    serve(move |request| {
        for follower in &mut followers {
            follower.write_all(request)?;
        }
        requests += 1;
        file.write(request)?;
        while !answered.contains(&requests) {
            answered[answers.recv().map_err(io::Error::other)?] += 1;
        }
        Ok(())
    })
}

/// Accepts connections, and answers each request after `handle` returns.
fn serve(mut handle: impl FnMut(&[u8]) -> io::Result<()> + Send + 'static) -> Result<SocketAddr, Error> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let address = listener.local_addr()?;
    thread::spawn(move || {
        while let Ok((mut stream, _)) = listener.accept() {
            let mut request = vec![0; request_bytes()];
            let _ = stream.set_nodelay(true);
            while stream.read_exact(&mut request).is_ok() {
                if handle(&request).and_then(|()| stream.write_all(OK)).is_err() {
                    break;
                }
            }
        }
    });
    Ok(address)
}

/// A file that is synced after each write.
struct SyncedFile(File);

impl SyncedFile {
    fn create(path: &Path) -> io::Result<Self> {
        let mut file = File::create(path)?;
        file.write_all(&vec![0; FILE_BYTES])?;
        file.sync_all()?;
        file.rewind()?;
        Ok(Self(file))
    }

    fn write(&mut self, request: &[u8]) -> io::Result<()> {
        if self.0.stream_position()? + request.len() as u64 > FILE_BYTES as u64 {
            self.0.rewind()?;
        }
        self.0.write_all(request)?;
        self.0.sync_data()
    }
}
