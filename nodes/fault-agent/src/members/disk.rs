//! Has the disks of members fail, fill up, answer late or not at all.
//!
//! All system calls of the member's threads stop here. One that syncs or writes a file on one of its volumes is answered in
//! the kernel's place, or held. When this program ends, the kernel lets all of them go on.

mod call;
mod crash_point;
mod operations;
mod startup;
mod tracer;

use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;

use super::{Hit, processes::Member};
use crate::pulse::Pulses;
use crash_point::CrashPoint;
use tracer::{Shared, Tracer};

/// Longest time in which the threads of a member are found.
const LONGEST: Duration = Duration::from_secs(8);

/// The trouble that a call runs into.
#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Trouble {
    Fails,
    Full,
    Hangs,
    #[serde(untagged)]
    Late(f64),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Wanted {
    /// Of syncs and of writes; numbers are milliseconds that they take longer.
    sync: Option<Trouble>,
    writes: Option<Trouble>,
    #[serde(default)]
    hangs: bool,
    /// From this operation on, all disk operations block, so that the files do not change until the member crashes.
    crash_point: Option<CrashPoint>,
    /// The containers of a new pod, to trace from their start. Its other containers are not traced.
    #[serde(default)]
    starting: Vec<String>,
}

pub fn hit(member: Member, wanted: Wanted, pulses: &Pulses) -> Result<Box<dyn Hit>, String> {
    let (shared, pulse) = (Arc::new(Shared::default()), pulses.watch());
    let tracer = Tracer::new(member, wanted, Arc::clone(&shared));
    let (begun, begins) = channel();
    let work = move || tracer.trace(&pulse, || _ = begun.send(()));
    let thread = thread::Builder::new().name("disk".into()).spawn(work);
    let thread = thread.map_err(|error| format!("it has no thread for the member's calls: {error}"))?;
    let mut fault = DiskFault {
        shared,
        thread: Some(thread),
    };
    match begins.recv_timeout(LONGEST) {
        Ok(()) => Ok(Box::new(fault)),
        Err(RecvTimeoutError::Timeout) => Err("the member's threads could not be traced in time".into()),
        Err(RecvTimeoutError::Disconnected) => Err(fault.end().err().unwrap_or_else(|| "the tracer ended".into())),
    }
}

struct DiskFault {
    shared: Arc<Shared>,
    thread: Option<JoinHandle<Result<(), String>>>,
}

impl DiskFault {
    fn end(&mut self) -> Result<(), String> {
        self.shared.end();
        let thread = self.thread.take();
        thread.map_or(Ok(()), |thread| thread.join().expect("the tracer does not panic"))
    }
}

impl Hit for DiskFault {
    fn seen(&mut self) -> Result<Value, String> {
        if self.thread.as_ref().is_some_and(JoinHandle::is_finished) {
            self.end()?;
        }
        Ok(self.shared.report())
    }

    fn release(mut self: Box<Self>) -> Result<Value, String> {
        self.end()?;
        self.seen()
    }
}

impl Drop for DiskFault {
    fn drop(&mut self) {
        let _ = self.end(); // nobody asks any more
    }
}
