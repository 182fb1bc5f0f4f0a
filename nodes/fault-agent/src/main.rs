//! Disturbs the network links of pods on one Kubernetes node, or only measures those of its own pod; see README.md.

mod agent;
mod control;
mod disturber;
mod log;
mod members;
mod namespace;
mod netlink;
mod nftables;
mod packet_fate;
mod pod;
mod probes;
mod pulse;
mod queue;
mod settings;
mod supervisor;
mod sys;
mod wanted;

use std::io::{self, Write};
use std::net::{Ipv4Addr, TcpListener};
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::thread;

use serde_json::json;

use agent::Agent;
use control::Control;
use pulse::{INTERVAL, Pulses};
use settings::Settings;

/// First argument of the process that does the work.
const WORKER: &str = "worker";
/// Exit code for wrong settings; nothing was changed.
const WRONG_SETTINGS: u8 = 3;

fn main() -> ExitCode {
    let mut arguments: Vec<_> = std::env::args().skip(1).collect();
    let works = arguments.first().is_some_and(|first| first == WORKER);
    if works {
        arguments.remove(0);
    }
    let settings = match Settings::read(&arguments) {
        Ok(settings) => settings,
        Err(problem) => {
            eprintln!("orrery-fault-agent: {problem}");
            return ExitCode::from(WRONG_SETTINGS);
        }
    };
    let result = if works {
        work(settings).map(|()| ExitCode::SUCCESS)
    } else {
        supervisor::supervise(&arguments, settings.only_probes)
    };
    result.unwrap_or_else(|error| {
        log::error("the agent cannot go on", json!({ "reason": error.to_string() }));
        ExitCode::FAILURE
    })
}

/// Serves conductors and shows the supervisor that all threads live, until the supervisor wants an end or has ended.
fn work(settings: Settings) -> io::Result<()> {
    sys::end_with_parent()?;
    let mut supervisor = UnixStream::from(io::stdin().as_fd().try_clone_to_owned()?);
    let session = probes::session(&settings.token);
    let control = Arc::new(Control {
        agent: Mutex::new(Agent::new(&settings, session)),
        node: settings.node,
        processes: settings.processes,
        token: settings.token,
        pulses: Pulses::default(),
        taken: AtomicBool::new(false),
        ending: AtomicBool::new(false),
        members: RwLock::new(()),
    });
    let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, settings.port))?;
    log::info(
        "the agent listens",
        json!({ "address": listener.local_addr()?.to_string(), "node": control.node }),
    );
    let beginning = Arc::clone(&control);
    thread::spawn(move || members::finish(&beginning.processes));
    let listening = Arc::clone(&control);
    thread::spawn(move || listening.listen(&listener));
    while !sys::wait([supervisor.as_fd()], INTERVAL)?[0] {
        if control.pulses.are_regular() {
            supervisor.write_all(&[0])?;
        }
    }
    // The conductors' threads release all pods before they leave the locks.
    control.ending.store(true, SeqCst);
    drop(control.members.write());
    drop(control.agent.lock().unwrap_or_else(PoisonError::into_inner));
    Ok(())
}
