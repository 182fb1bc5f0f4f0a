//! Peers and their coordinator in one process, over loopback.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::ops::Range;
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use orrery_mesh::coordinator::Coordinator;
use orrery_mesh::graph::{Graph, Kind, Shape};
use orrery_mesh::http::router;
use orrery_mesh::link::listen;
use orrery_mesh::meeting::follow_coordinator;
use orrery_mesh::peer::Peer;
use orrery_mesh::plan::{Plan, Window};
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;

const LONGEST_WAIT: Duration = Duration::from_secs(60);

/// Threads of one program; it ends with them.
fn program() -> Runtime {
    Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .unwrap()
}

fn bind(program: &Runtime, address: SocketAddr) -> (TcpListener, SocketAddr) {
    let listener = program.block_on(TcpListener::bind(address)).unwrap();
    let address = listener.local_addr().unwrap();
    (listener, address)
}

/// Returns the JSON body of a peer's answer to a GET request.
pub fn get(peer: &Arc<Peer>, path: &str) -> serde_json::Value {
    let program = program();
    let (listener, address) = bind(&program, (Ipv4Addr::LOCALHOST, 0).into());
    program.spawn(axum::serve(listener, router(peer.clone())).into_future());
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET {path} HTTP/1.0\r\n\r\n").unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    serde_json::from_str(answer.split_once("\r\n\r\n").unwrap().1).unwrap()
}

fn coordinator(shape: Shape, address: SocketAddr) -> (Runtime, SocketAddr) {
    let program = program();
    let (listener, address) = bind(&program, address);
    program.spawn(Coordinator::new(shape).meet(listener));
    (program, address)
}

pub struct Mesh {
    pub coordinator: Option<Runtime>,
    shape: Option<Shape>,
    /// The only address that peers are told.
    address: SocketAddr,
    pub peers: Vec<Arc<Peer>>,
    pub programs: Vec<Option<Runtime>>,
}

impl Mesh {
    /// Without peers, and with an address where nobody listens.
    pub fn without_coordinator() -> Mesh {
        let (_, address) = bind(&program(), (Ipv4Addr::LOCALHOST, 0).into());
        Mesh {
            coordinator: None,
            shape: None,
            address,
            peers: vec![],
            programs: vec![],
        }
    }

    pub fn start(kind: Kind, size: u64) -> Mesh {
        let mut mesh = Mesh::begin(kind, size);
        mesh.add_peers(0..size);
        mesh.until("all have joined", |mesh| {
            mesh.peers.iter().all(|peer| peer.has_joined())
        });
        mesh
    }

    /// A coordinator that waits for so many peers.
    pub fn begin(kind: Kind, size: u64) -> Mesh {
        let shape = Shape {
            kind,
            peers: size,
            degree: 3,
            seed: 1,
        };
        let (program, address) = coordinator(shape, (Ipv4Addr::LOCALHOST, 0).into());
        Mesh {
            coordinator: Some(program),
            shape: Some(shape),
            address,
            peers: vec![],
            programs: vec![],
        }
    }

    pub fn add_peers(&mut self, ordinals: Range<u64>) {
        for ordinal in ordinals {
            let (peer, program) = self.add(ordinal);
            self.peers.push(peer);
            self.programs.push(Some(program));
        }
    }

    pub fn add(&self, ordinal: u64) -> (Arc<Peer>, Runtime) {
        let program = program();
        let peer = Arc::new(Peer::new(format!("peer-{ordinal}")).unwrap());
        let (listener, own) = bind(&program, (Ipv4Addr::LOCALHOST, 0).into());
        program.spawn(listen(Arc::clone(&peer), listener));
        program.spawn(follow_coordinator(
            Arc::clone(&peer),
            self.address.to_string(),
            own.port(),
        ));
        let plans = Arc::clone(&peer);
        program.spawn(async move { plans.carry_out_plans().await });
        (peer, program)
    }

    /// Kills the coordinator, and starts another one in its place, for so many peers, once all know.
    pub fn replace_coordinator(&mut self, peers: u64) {
        self.shape.as_mut().unwrap().peers = peers;
        drop(self.coordinator.take());
        let knows = |peer: &Arc<Peer>| peer.coordinator_problem().is_some();
        self.until("all miss the coordinator", |mesh| mesh.peers.iter().all(knows));
        self.coordinator = Some(coordinator(self.shape.unwrap(), self.address).0);
        self.until("all have met the new one", |mesh| !mesh.peers.iter().any(knows));
    }

    pub fn kill(&mut self, ordinal: usize) {
        drop(self.programs[ordinal].take());
    }

    pub fn move_away(&self, ordinal: usize) {
        let program = self.programs[ordinal].as_ref().unwrap();
        let peer = &self.peers[ordinal];
        let moved = program.block_on(async { timeout(LONGEST_WAIT, peer.move_away()).await });
        moved.unwrap_or_else(|_| panic!("peer {ordinal} has not moved after {LONGEST_WAIT:?}"));
    }

    /// Waits until each link of the graph is there, and no other.
    pub fn all_linked(&self) {
        let all = 2 * Graph::new(self.shape.unwrap()).len();
        self.until("all links are there", |mesh| {
            mesh.peers.iter().map(|peer| peer.neighbours().len()).sum::<usize>() == all
        });
    }

    pub fn until(&self, what: &str, is_so: impl Fn(&Mesh) -> bool) {
        let begun = Instant::now();
        while !is_so(self) {
            assert!(begun.elapsed() < LONGEST_WAIT, "{what}: not after {LONGEST_WAIT:?}");
            sleep(Duration::from_millis(5));
        }
    }

    pub fn all_read(&self, key: &str, value: &str) {
        let has = |peer: &Arc<Peer>| peer.read(key).as_deref() == Some(value);
        self.until(&format!("all have {key}: {value}"), |mesh| mesh.peers.iter().all(has));
    }
}

pub fn plan(from_ms: f64, peers: u64) -> Plan {
    Plan {
        id: format!("from {from_ms}"),
        start_at_ms: from_ms,
        until_ms: from_ms + 1000.0,
        interval_ms: 100.0,
        peers,
        value_bytes: 16,
        measure: Some(Window {
            from_ms,
            to_ms: from_ms + 1000.0,
        }),
    }
}
