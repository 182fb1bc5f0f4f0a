//! Faults of members: of their clocks, disks, memory and power. Each connection holds one, which ends with it.

#[cfg_attr(not(target_arch = "x86_64"), path = "elsewhere.rs")]
mod clock;
#[cfg_attr(not(target_arch = "x86_64"), path = "elsewhere.rs")]
mod disk;
mod memory;
mod mounts;
mod node;
mod power;
mod processes;
#[cfg(target_arch = "x86_64")]
mod threads;
mod volumes;

use std::path::Path;

use serde::Deserialize;
use serde_json::Value;

use crate::pulse::Pulses;
use processes::Member;

/// A fault that is asked for.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    /// UID of the member's pod.
    uid: String,
    /// The name of the only container to hit. Without it, the fault hits all containers of the member.
    container: Option<String>,
    /// True if the pod has no processes yet.
    #[serde(default, rename = "isStarting")]
    is_starting: bool,
    fault: Fault,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Fault {
    Clock(clock::Wanted),
    Disk(disk::Wanted),
    Memory,
    Power,
    Sync,
}

/// A fault that a member has. It ends when this is dropped.
pub trait Hit {
    /// Tells the effects seen up to now.
    fn seen(&mut self) -> Result<Value, String>;

    /// Ends it, and tells what was seen of it in all.
    fn release(self: Box<Self>) -> Result<Value, String>;
}

/// A fault that was over at once, with what was seen of it.
struct Done(Value);

impl Hit for Done {
    fn seen(&mut self) -> Result<Value, String> {
        Ok(self.0.clone())
    }

    fn release(self: Box<Self>) -> Result<Value, String> {
        Ok(self.0)
    }
}

/// Ends what an agent has begun that was killed.
pub fn finish(processes: &Path) {
    power::finish(processes);
}

/// Gives a member the fault.
pub fn hit(processes: &Path, wanted: Wanted, pulses: &Pulses) -> Result<Box<dyn Hit>, String> {
    let member = if wanted.is_starting {
        Member {
            processes: processes.to_owned(),
            uid: wanted.uid,
            container: wanted.container,
        }
    } else {
        Member::find(processes, wanted.uid, wanted.container)?
    };
    match wanted.fault {
        Fault::Clock(settings) => clock::hit(member, settings, pulses),
        Fault::Disk(settings) => disk::hit(member, settings, pulses),
        Fault::Memory => memory::hit(member),
        Fault::Power => power::hit(member),
        Fault::Sync => power::sync(member),
    }
}
