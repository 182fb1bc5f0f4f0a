//! A peer's answer to who asks what it has measured.

use serde::Serialize;

use crate::measure::{FromWriter, Outage, Slot};
use crate::usage::LinkUse;

/// An update that was sent to a peer over a new link, because it had been away or is a new neighbour.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CatchUp {
    pub neighbour: String,
    pub at_ms: f64,
    pub sent_bytes: usize,
    /// Length of the whole document then.
    pub whole_bytes: usize,
}

/// A peer's measurements since it has its plan.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub name: String,
    pub plan: Option<String>,
    /// It was started after the plan was, and knows nothing of what it measured before.
    pub restarted: bool,
    pub neighbours: Vec<String>,
    /// Own writes in the measured time, and the longest time between two of them.
    pub written: u64,
    pub longest_gap_ms: f64,
    pub received: Vec<FromWriter>,
    pub timeline: Vec<Slot>,
    pub outages: Vec<Outage>,
    pub catch_ups: Vec<CatchUp>,
    pub links: Vec<LinkUse>,
}
