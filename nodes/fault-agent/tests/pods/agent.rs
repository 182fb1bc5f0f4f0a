use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::os::fd::AsRawFd;
use std::path::Path;
use std::process::{Child, Command, ExitStatus};
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::network::{Network, address, uid};

/// A test fails if the agent does not accept a connection or answer a request within this time.
const ANSWER_LIMIT: Duration = Duration::from_secs(60);

/// An undisturbed link from a pod, with some fields changed.
pub fn link(from: usize, changes: Value) -> Value {
    let mut link = json!({
        "from": address(from), "delayMs": 0, "jitterMs": 0, "inOrder": false, "loss": 0, "duplicate": 0,
        "reorder": 0, "reorderMs": 0, "bitsPerSecond": null, "cut": false,
    });
    link.as_object_mut()
        .unwrap()
        .extend(changes.as_object().unwrap().clone());
    link
}

/// The program and a connection to it.
pub struct Agent {
    pub program: Child,
    pub port: u16,
    connection: BufReader<TcpStream>,
    requests: u64,
}

impl Agent {
    pub fn start(network: &Network) -> Self {
        Self::start_by(&[], &network.processes, Some(&network.processes))
    }

    /// Starts it by another program, for a fault of a member unless it is given a folder of processes.
    pub fn start_by(by: &[String], folder: &Path, processes: Option<&Path>) -> Self {
        let token = folder.join("token");
        fs::write(&token, "secret\n").unwrap();
        let port = free_port();
        let words = by
            .iter()
            .map(String::as_str)
            .chain([env!("CARGO_BIN_EXE_orrery-fault-agent")]);
        let words: Vec<_> = words.collect();
        let program = Command::new(words[0])
            .args(&words[1..])
            .args(["--node", "n1", "--port", &port.to_string(), "--token-file"])
            .arg(token)
            .arg("--processes")
            .arg(processes.unwrap_or(Path::new("/proc")))
            .spawn()
            .unwrap();
        let mut agent = Self {
            program,
            port,
            connection: connect(port),
            requests: 0,
        };
        let hello = json!({ "token": "secret", "member": processes.is_none() });
        assert_eq!(agent.ask(json!({ "hello": hello }))["problem"], Value::Null);
        agent
    }

    /// The program in a pod, without any capability: it can measure and nothing else.
    pub fn without_rights(network: &Network, pod: usize) -> Self {
        let token = network.processes.join("token");
        fs::write(&token, "secret\n").unwrap();
        let start = move || {
            let port = 8075;
            let program = Command::new("setpriv")
                .args(["--bounding-set=-all", "--inh-caps=-all", "--no-new-privs"])
                .arg(env!("CARGO_BIN_EXE_orrery-fault-agent"))
                .args(["--node", "n1", "--only", "probes", "--token-file"])
                .arg(token)
                .spawn()
                .unwrap();
            let connection = connect(port);
            Self {
                program,
                port,
                connection,
                requests: 0,
            }
        };
        let mut agent = network.inside(pod, start).join().unwrap();
        let hello = agent.ask(json!({ "hello": { "token": "secret" } }));
        assert_eq!(hello["problem"], Value::Null);
        agent
    }

    pub fn reconnect(&mut self) -> Value {
        self.connection = connect(self.port);
        self.ask(json!({ "hello": { "token": "secret" } }))
    }

    /// A new connection, for a fault of a member; what the last one held ends.
    pub fn connect_for_member(&mut self) {
        self.connection = connect(self.port);
        let hello = self.ask(json!({ "hello": { "token": "secret", "member": true } }));
        assert_eq!(hello["problem"], Value::Null);
    }

    /// Sends a request and returns its answer, or null when the agent has closed the connection.
    pub fn ask(&mut self, mut request: Value) -> Value {
        self.requests += 1;
        request["id"] = self.requests.into();
        self.connection
            .get_mut()
            .write_all(format!("{request}\n").as_bytes())
            .unwrap();
        let mut answer = String::new();
        self.connection.read_line(&mut answer).unwrap();
        let answer: Value = serde_json::from_str(&answer).unwrap_or_default();
        assert!(
            answer.is_null() || answer["id"] == request["id"] || answer["id"] == 0,
            "{answer}"
        );
        answer
    }

    /// Asks for links to some pods and none to the others; returns the problems.
    pub fn set(&mut self, pods: &[(usize, Vec<Value>)]) -> Value {
        let pods = pods.iter().map(|(pod, links)| {
            json!({ "pod": format!("kv-{pod}"), "uid": uid(*pod), "address": address(*pod), "links": links, "probes": null })
        });
        self.ask(json!({ "set": { "pods": pods.collect::<Vec<_>>() } }))["problems"].clone()
    }

    pub fn close(&mut self) {
        self.connection.get_mut().shutdown(std::net::Shutdown::Both).unwrap();
    }

    /// The process that does the work.
    pub fn worker(&self) -> i32 {
        let id = self.program.id();
        let children = fs::read_to_string(format!("/proc/{id}/task/{id}/children")).unwrap();
        children.trim().parse().unwrap()
    }

    pub fn end(&mut self, signal: i32) -> ExitStatus {
        send(self.program.id() as i32, signal);
        self.program.wait().unwrap()
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.program.kill();
        let _ = self.program.wait();
    }
}

pub fn send(process: i32, signal: i32) {
    // SAFETY: no memory is involved.
    assert_eq!(unsafe { libc::kill(process, signal) }, 0);
}

/// Returns a port on which nothing listens, and that no other test is about to use.
fn free_port() -> u16 {
    static RETURNED: Mutex<Vec<u16>> = Mutex::new(Vec::new());
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    // Closing is not enough: if another test has just forked, its child keeps the socket listening until it calls exec.
    // SAFETY: the descriptor is open, and no memory is involved.
    assert_eq!(unsafe { libc::shutdown(listener.as_raw_fd(), libc::SHUT_RDWR) }, 0);
    let mut returned = RETURNED.lock().unwrap();
    if returned.contains(&port) {
        drop(returned);
        return free_port();
    }
    returned.push(port);
    port
}

fn connect(port: u16) -> BufReader<TcpStream> {
    let deadline = Instant::now() + ANSWER_LIMIT;
    loop {
        match TcpStream::connect(("127.0.0.1", port)) {
            Ok(stream) => {
                stream.set_read_timeout(Some(ANSWER_LIMIT)).unwrap();
                return BufReader::new(stream);
            }
            Err(error) if Instant::now() > deadline => panic!("no agent listens on port {port}: {error}"),
            Err(_) => thread::sleep(Duration::from_millis(5)),
        }
    }
}
