//! Finds the processes of a new pod early enough to trace their first disk operations.
//!
//! A container runtime creates a container and starts its program in two steps. The process waits in between, which is
//! when a frequent poll finds it.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use crate::members::processes::Member;

/// The interval between polls while a container has not been created.
pub const POLL_INTERVAL: Duration = Duration::from_millis(3);

/// The containers of a pod that have no process yet.
pub struct Startup {
    pending: Vec<String>,
    /// The processes that the node had before. Skipping them keeps the polls cheap.
    earlier: BTreeSet<i32>,
    polled: Instant,
}

impl Startup {
    /// # Errors
    /// If one of the containers already has a process, whose operations may have been missed.
    pub fn new(member: &Member, containers: &[String]) -> Result<Self, String> {
        let earlier = BTreeSet::from_iter(member.node_pids()?);
        let running = member.pids()?;
        let has_started = |name: &&String| running.iter().any(|pid| member.is_in(*pid, name));
        if let Some(name) = containers.iter().find(has_started) {
            return Err(format!("container {name} started before it could be traced"));
        }
        Ok(Self {
            pending: containers.to_vec(),
            earlier,
            polled: Instant::now(),
        })
    }

    pub fn is_pending(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Returns the processes of the containers that were created since the last poll.
    pub fn poll(&mut self, member: &Member) -> Result<Vec<i32>, String> {
        if !self.is_pending() || self.polled.elapsed() < POLL_INTERVAL {
            return Ok(Vec::new());
        }
        self.polled = Instant::now();
        let mut found = member.node_pids()?;
        found.retain(|pid| !self.earlier.contains(pid) && member.has(*pid));
        found.retain(|pid| self.pending.iter().any(|name| member.is_in(*pid, name)));
        self.pending
            .retain(|name| !found.iter().any(|pid| member.is_in(*pid, name)));
        Ok(found)
    }
}
