//! The conductor's connection: one JSON request a line, one JSON answer a line. When it ends, all pods are released.

use std::hint::black_box;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::thread;
use std::time::{Duration, Instant};

use serde::Deserialize;
use serde_json::{Value, json};

use crate::agent::{Agent, Reports};
use crate::log;
use crate::members::{self, Hit};
use crate::pulse::{INTERVAL, Pulse, Pulses};
use crate::wanted::Wanted;

/// A client that says nothing for longer is gone.
const SILENCE: Duration = Duration::from_secs(10);
/// Longest request, in bytes: some 100,000 links.
const LONGEST: usize = 32 << 20;
/// Longest first request, from a client that nobody knows yet.
const LONGEST_HELLO: usize = 4096;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Request {
    id: u64,
    hello: Option<Hello>,
    set: Option<Wanted>,
    report: Option<bool>,
    /// Leaves the counts of single links out of a report.
    #[serde(default)]
    brief: bool,
    beat: Option<bool>,
    hit: Option<members::Wanted>,
    seen: Option<bool>,
    release: Option<bool>,
}

#[derive(Deserialize)]
struct Hello {
    token: String,
    /// This connection is for a fault of one member, not for links.
    #[serde(default)]
    member: bool,
}

pub struct Control {
    pub node: String,
    /// The kernel's folder of processes.
    pub processes: PathBuf,
    pub token: String,
    pub agent: Mutex<Agent>,
    pub pulses: Pulses,
    /// A conductor is connected.
    pub taken: AtomicBool,
    /// This program is to end.
    pub ending: AtomicBool,
    /// Held by all who serve a fault of a member.
    pub members: RwLock<()>,
}

impl Control {
    /// Serves clients for ever, each in a thread of its own, so that nobody can keep the conductor out.
    pub fn listen(self: &Arc<Self>, listener: &TcpListener) {
        for stream in listener.incoming() {
            if let Err(error) = stream.and_then(|stream| self.begin(stream)) {
                log::error("a connection was not served", json!({ "reason": error.to_string() }));
                thread::sleep(Duration::from_millis(100)); // the machine may be out of threads or descriptors
            }
        }
    }

    fn begin(self: &Arc<Self>, stream: TcpStream) -> io::Result<()> {
        let (control, mut connection) = (Arc::clone(self), Connection::new(stream)?);
        thread::Builder::new().name("control".into()).spawn(move || {
            if let Err(error) = control.greet(&mut connection) {
                log::error("a connection was closed", json!({ "reason": error.to_string() }));
            }
        })?;
        Ok(())
    }

    fn greet(&self, connection: &mut Connection) -> io::Result<()> {
        // Whoever only looks whether the port is open says nothing.
        let Some(line) = connection.read_line(LONGEST_HELLO, || Ok(()))? else {
            return Ok(());
        };
        let refusal = match serde_json::from_slice(&line) {
            Ok(Request { hello: Some(hello), .. }) if !is_same(&hello.token, &self.token) => {
                "the token is wrong: send what is in the agent's --token-file"
            }
            Ok(Request {
                hello: Some(Hello { member: true, .. }),
                id,
                ..
            }) => return self.serve_member(connection, id),
            Ok(Request { hello: Some(_), .. }) if self.taken.swap(true, SeqCst) => {
                "busy: another conductor is connected; try again when it has ended"
            }
            Ok(Request { hello: Some(_), id, .. }) => return self.serve(connection, id),
            _ => "the first line must be {\"id\":0,\"hello\":{\"token\":\"...\"}}",
        };
        connection.write_line(&json!({ "id": 0, "error": refusal }))?;
        Err(io::Error::other(refusal))
    }

    /// Serves the conductor. Then the links are as they were, before the next one has its first answer.
    fn serve(&self, connection: &mut Connection, hello: u64) -> io::Result<()> {
        let mut agent = self.agent.lock().unwrap_or_else(PoisonError::into_inner);
        let pulse = self.pulses.watch();
        log::info("a conductor is connected", json!({}));
        let result = self.answer_all(connection, hello, &mut agent, &pulse);
        self.taken.store(false, SeqCst);
        let released = agent.set(Vec::new(), &self.pulses, &pulse);
        match released.map(|outcome| outcome.problems) {
            Ok(problems) if problems.is_empty() => {
                log::info("the conductor is gone; all links are released", json!({}))
            }
            problems => log::error(
                "the conductor is gone; not all links were released in order",
                json!(problems),
            ),
        }
        result
    }

    /// Serves a connection that is for a fault of one member, which ends with it.
    fn serve_member(&self, connection: &mut Connection, hello: u64) -> io::Result<()> {
        let _serving = self.members.read();
        connection.write_line(&json!({ "id": hello, "node": self.node, "problem": null }))?;
        let alive = || match self.ending.load(SeqCst) {
            true => Err(io::Error::other("the agent ends")),
            false => Ok(()),
        };
        let mut held = None;
        while let Some(line) = connection.read_line(LONGEST_HELLO, alive)? {
            let answer = match serde_json::from_slice(&line) {
                Ok(request) => self.answer_member(request, &mut held),
                Err(error) => {
                    json!({ "error": format!("the request is not understood: {error}; see the agent's README") })
                }
            };
            connection.write_line(&answer)?;
        }
        Ok(())
    }

    fn answer_member(&self, request: Request, held: &mut Option<Box<dyn Hit>>) -> Value {
        let id = request.id;
        let result = match (request, held.take()) {
            (Request { hit: Some(wanted), .. }, None) => {
                members::hit(&self.processes, wanted, &self.pulses).and_then(|mut hit| {
                    let seen = hit.seen();
                    *held = Some(hit);
                    seen
                })
            }
            (
                Request {
                    release: Some(true), ..
                },
                Some(hit),
            ) => hit.release(),
            (request, hit) => {
                *held = hit;
                match (request, held) {
                    (Request { seen: Some(true), .. }, Some(hit)) => hit.seen(),
                    (Request { beat: Some(true), .. }, _) => Ok(Value::Null),
                    _ => Err("send \"hit\" once, then \"seen\", \"beat\" or \"release\"".into()),
                }
            }
        };
        match result {
            Ok(seen) => json!({ "id": id, "seen": seen }),
            Err(error) => json!({ "id": id, "error": error }),
        }
    }

    fn answer_all(&self, connection: &mut Connection, hello: u64, agent: &mut Agent, pulse: &Pulse) -> io::Result<()> {
        connection.write_line(&json!({ "id": hello, "node": self.node, "problem": agent.handover.as_ref().err() }))?;
        let alive = || {
            pulse.beat();
            if self.ending.load(SeqCst) {
                Err(io::Error::other("the agent ends"))
            } else {
                Ok(())
            }
        };
        while let Some(line) = connection.read_line(LONGEST, alive)? {
            connection.write_line(&self.answer(&line, agent, pulse))?;
        }
        Ok(())
    }

    fn answer(&self, line: &[u8], agent: &mut Agent, pulse: &Pulse) -> Value {
        let request: Request = match serde_json::from_slice(line) {
            Ok(request) => request,
            Err(error) => {
                let id = serde_json::from_slice(line)
                    .ok()
                    .and_then(|value: Value| value.get("id").cloned());
                return json!({ "id": id, "error": format!("the request is not understood: {error}; see the agent's README") });
            }
        };
        let id = request.id;
        match request {
            Request { set: Some(wanted), .. } => {
                match wanted.pods().and_then(|pods| agent.set(pods, &self.pulses, pulse)) {
                    Ok(outcome) => json!({ "id": id, "problems": outcome.problems, "codes": outcome.codes }),
                    Err(error) => json!({ "id": id, "error": error }),
                }
            }
            Request {
                report: Some(true),
                brief,
                ..
            } => {
                let Reports {
                    cpu_ms,
                    mut pods,
                    problems,
                } = agent.report(pulse);
                if brief {
                    pods.values_mut().for_each(|report| report.links.clear());
                }
                json!({ "id": id, "cpuMs": cpu_ms, "pods": pods, "problems": problems })
            }
            Request { beat: Some(true), .. } => json!({ "id": id }),
            _ => json!({ "id": id, "error": "the request asks for nothing: send \"set\", \"report\" or \"beat\"" }),
        }
    }
}

/// Compares in a time that says nothing about where the texts differ.
fn is_same(given: &str, expected: &str) -> bool {
    let differences = given
        .bytes()
        .zip(expected.bytes())
        .fold(0, |all, (a, b)| black_box(all | (a ^ b)));
    given.len() == expected.len() && differences == 0
}

struct Connection {
    reader: BufReader<TcpStream>,
}

impl Connection {
    fn new(stream: TcpStream) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(INTERVAL))?;
        stream.set_write_timeout(Some(SILENCE))?;
        Ok(Self {
            reader: BufReader::new(stream),
        })
    }

    /// Reads a line, and calls `alive` again and again meanwhile; `None` when the other side has closed.
    fn read_line(&mut self, longest: usize, alive: impl Fn() -> io::Result<()>) -> io::Result<Option<Vec<u8>>> {
        let (mut line, end) = (Vec::new(), Instant::now() + SILENCE);
        while !line.ends_with(b"\n") {
            alive()?;
            if Instant::now() > end {
                return Err(io::Error::other(format!("no request came for {} s", SILENCE.as_secs())));
            }
            let room = (longest - line.len()) as u64;
            match self.reader.by_ref().take(room).read_until(b'\n', &mut line) {
                Ok(0) if line.len() == longest => return Err(io::Error::other("a line is too long")),
                Ok(0) => return Ok(None),
                Err(error) if !matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted) => {
                    return Err(error);
                }
                _ => (),
            }
        }
        Ok(Some(line))
    }

    fn write_line(&mut self, answer: &Value) -> io::Result<()> {
        self.reader.get_mut().write_all(format!("{answer}\n").as_bytes())
    }
}
