//! The program in real network namespaces, measured with packets of the test's own. Needs root, `ip` and `unshare`.

mod agent;
mod clocks;
mod crash_points;
mod disks;
mod endings;
mod faults;
mod flow;
mod members;
mod network;
mod power;
mod protocol;
