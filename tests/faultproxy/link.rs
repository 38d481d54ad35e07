//! A proxied link and its injected faults.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

/// The chunk size in bytes.
const PIECE: usize = 16 << 10;
/// Maximum chunks in flight per direction, simulating network buffers.
const MAX_IN_FLIGHT: usize = 256;
/// The first retransmission timeout.
const TIMEOUT: Duration = Duration::from_millis(200);

/// A traffic direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// From the client to the target.
    Up,
    /// From the target to the client.
    Down,
}

#[derive(Clone, Debug, Default)]
struct Fault {
    cut_up: bool,
    cut_down: bool,
    delay: Duration,
    /// The percentage of lost chunks.
    loss: u64,
    /// Connections of an earlier generation are closed.
    generation: u64,
}

impl Fault {
    fn cuts(&self, direction: Direction) -> bool {
        match direction {
            Direction::Up => self.cut_up,
            Direction::Down => self.cut_down,
        }
    }
}

/// A link of the proxy.
pub struct Link {
    address: SocketAddr,
    fault: watch::Sender<Fault>,
}

impl Link {
    /// Listens on a free port and forwards to `target`.
    pub async fn start(target: SocketAddr, seed: u64) -> io::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?;
        let (fault, seen) = watch::channel(Fault::default());
        let rng = Arc::new(SplitMix(AtomicU64::new(seed)));
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(connection(client, target, seen.clone(), Arc::clone(&rng)));
            }
        });
        Ok(Self { address, fault })
    }

    /// Returns the listening address.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Blocks traffic in the given directions.
    pub fn cut(&self, directions: &[Direction]) {
        self.fault.send_modify(|f| {
            f.cut_up |= directions.contains(&Direction::Up);
            f.cut_down |= directions.contains(&Direction::Down);
        });
    }

    /// Delays each chunk by `ms` milliseconds.
    pub fn delay(&self, ms: u64) {
        self.fault.send_modify(|f| f.delay = Duration::from_millis(ms));
    }

    /// Simulates the loss and retransmission of a percentage of chunks.
    pub fn lose(&self, percent: u64) {
        self.fault.send_modify(|f| f.loss = percent.min(100));
    }

    /// Closes all open connections.
    pub fn reset(&self) {
        self.fault.send_modify(|f| f.generation += 1);
    }

    /// Removes all faults.
    pub fn heal(&self) {
        self.fault.send_modify(|f| *f = Fault { generation: f.generation, ..Fault::default() });
    }
}

/// A seeded pseudorandom generator (splitmix64).
struct SplitMix(AtomicU64);

impl SplitMix {
    fn percent(&self) -> u64 {
        let mut z = self.0.fetch_add(0x9e37_79b9_7f4a_7c15, Ordering::Relaxed);
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % 100
    }
}

async fn connection(
    client: TcpStream,
    target: SocketAddr,
    fault: watch::Receiver<Fault>,
    rng: Arc<SplitMix>,
) {
    let mut watched = fault.clone();
    let began = watched.borrow().generation;
    let work = async {
        // A blocked link also delays new connections.
        passable(&mut fault.clone(), Direction::Up).await;
        let server = TcpStream::connect(target).await?;
        client.set_nodelay(true)?;
        server.set_nodelay(true)?;
        let (from_client, to_client) = client.into_split();
        let (from_server, to_server) = server.into_split();
        let up = pump(from_client, to_server, Direction::Up, fault.clone(), Arc::clone(&rng));
        let down = pump(from_server, to_client, Direction::Down, fault.clone(), rng);
        tokio::try_join!(up, down).map(drop)
    };
    tokio::select! {
        // Closing either side closes both.
        _ = work => {}
        _ = watched.wait_for(|f| f.generation != began) => {}
    }
}

/// Waits until the direction is unblocked or the proxy stops.
async fn passable(fault: &mut watch::Receiver<Fault>, direction: Direction) {
    let _ = fault.wait_for(|f| !f.cuts(direction)).await;
}

async fn pump(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    direction: Direction,
    mut fault: watch::Receiver<Fault>,
    rng: Arc<SplitMix>,
) -> io::Result<()> {
    let (send, mut receive) = mpsc::channel::<(Instant, Vec<u8>)>(MAX_IN_FLIGHT);
    let seen = fault.clone();
    let reading = async move {
        loop {
            let mut piece = vec![0; PIECE];
            let n = from.read(&mut piece).await?;
            piece.truncate(n);
            let (delay, loss) = {
                let now = seen.borrow();
                (now.delay, now.loss)
            };
            let mut late = Duration::ZERO;
            let mut timeout = TIMEOUT;
            while n > 0 && rng.percent() < loss && late < Duration::from_secs(10) {
                late += timeout;
                timeout *= 2;
            }
            if send.send((Instant::now() + delay + late, piece)).await.is_err() || n == 0 {
                return Ok::<(), io::Error>(());
            }
        }
    };
    let writing = async move {
        while let Some((due, piece)) = receive.recv().await {
            tokio::time::sleep_until(due).await;
            passable(&mut fault, direction).await;
            if piece.is_empty() {
                return to.shutdown().await;
            }
            to.write_all(&piece).await?;
        }
        Ok(())
    };
    tokio::try_join!(reading, writing).map(drop)
}
