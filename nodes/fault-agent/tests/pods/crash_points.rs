//! Tests that a program stops at its crash point, with exactly the earlier operations done.

use std::fs;
use std::process::Command;
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use crate::agent::Agent;
use crate::disks::mount_of;
use crate::members::{Program, compile_c, hit, join};
use crate::network::{Network, uid};

/// Starts replace.c in the container `node`, with the network's folder as its volume.
fn start(network: &Network) -> Program {
    let mut command = Command::new(compile_c(network, "replace.c", &[]));
    command.current_dir(&network.processes);
    let program = Program::start(command);
    join(network, program.id());
    let path = network.processes.join(program.id().to_string()).join("mountinfo");
    let volume = format!(
        "{} 1 0:1 /data {} rw - ext4 /dev/sda rw",
        mount_of(&program, 3),
        network.processes.display()
    );
    let log = format!("0 1 0:1 /{}/containers/node/1 /dev/termination-log rw", uid(0));
    fs::remove_file(&path).unwrap();
    fs::write(path, format!("{volume}\n{log}\n")).unwrap();
    program
}

#[test]
fn a_program_stops_at_the_nth_matching_call() {
    for (when, call, file, temporary, state) in [
        ("before", "write", "1.tmp", Some(""), "old\n"),
        ("after", "write", "1.tmp", Some("new\n"), "old\n"),
        ("before", "sync", "1.tmp", Some("new\n"), "old\n"),
        ("before", "rename", "state", Some("new\n"), "old\n"),
        ("after", "rename", "state", None, "new\n"),
    ] {
        let network = Network::new(0);
        let mut agent = Agent::start(&network);
        let mut program = start(&network);
        let point = json!({ "when": when, "call": call, "file": file, "nth": 2 });
        hit(&mut agent, json!({ "disk": { "crashPoint": point } }));
        let mut reached = || agent.ask(json!({ "seen": true }))["seen"]["reached"].take();
        assert_eq!(program.ask("old"), "done");
        assert_eq!(reached(), Value::Null);
        let second = thread::spawn(move || program.ask("new"));
        while reached().is_null() {
            assert!(!second.is_finished(), "it did not stop {when} the {call}");
            thread::sleep(Duration::from_millis(1));
        }
        assert_eq!(reached(), json!(network.processes.join(file)));
        let read = |name| fs::read_to_string(network.processes.join(name)).ok();
        assert_eq!(read("1.tmp").as_deref(), temporary);
        assert_eq!(read("state").as_deref(), Some(state));
        assert!(!second.is_finished());
        agent.ask(json!({ "release": true }));
        assert_eq!(second.join().unwrap(), "done");
    }
}

#[test]
fn operations_are_reported_by_file_pattern() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    let mut program = start(&network);
    hit(&mut agent, json!({ "disk": { "writes": 1 } }));
    program.ask("one");
    program.ask("two");
    let answer = agent.ask(json!({ "release": true }));
    let operations = answer["seen"]["operations"].as_array().unwrap();
    for (call, end) in [("write", "/*.tmp"), ("sync", "/*.tmp"), ("rename", "/state")] {
        let is_match = |one: &&Value| one["call"] == call && one["file"].as_str().unwrap().ends_with(end);
        assert_eq!(operations.iter().find(is_match).unwrap()["count"], 2);
    }
}

#[test]
fn a_running_container_cannot_be_traced_from_its_start() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    let _program = start(&network);
    let answer = hit(&mut agent, json!({ "disk": { "starting": ["node"] } }));
    assert_eq!(answer["error"], "container node started before it could be traced");
}
