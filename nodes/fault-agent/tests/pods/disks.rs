use std::fs;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::agent::{Agent, send};
use crate::members::{Program, compile_c, hit, join};
use crate::network::Network;

/// A program that writes to a file in the folder of the network, on a mount that counts as a volume of its member.
fn on_volume(network: &Network) -> Program {
    on_mount(network, "/data")
}

/// The same for a folder of the node.
fn on_mount(network: &Network, folder: &str) -> Program {
    let mut command = Command::new(compile_c(network, "disk.c", &[]));
    let program = Program::start({
        command.arg(network.processes.join("data"));
        command
    });
    join(network, program.id());
    let mounts = network.processes.join(program.id().to_string()).join("mountinfo");
    fs::remove_file(&mounts).unwrap();
    fs::write(
        mounts,
        format!("{} 1 0:1 {folder} /data rw - ext4 /dev/sda rw\n", mount_of(&program, 3)),
    )
    .unwrap();
    program
}

/// Number of the mount that a program's file is on.
pub fn mount_of(program: &Program, file: i32) -> String {
    let facts = fs::read_to_string(format!("/proc/{}/fdinfo/{file}", program.id())).unwrap();
    facts
        .lines()
        .find_map(|line| line.strip_prefix("mnt_id:"))
        .unwrap()
        .trim()
        .to_owned()
}

fn calls(answer: &Value) -> u64 {
    assert_eq!(answer["error"], Value::Null);
    answer["seen"]["calls"].as_u64().unwrap()
}

#[test]
fn calls_to_a_volume_fail_and_work_again_afterwards() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    let mut program = on_volume(&network);
    for (disk, expected, hits) in [
        (json!({ "sync": "fails" }), "write 0 sync 5", 1),
        (json!({ "writes": "fails" }), "write 5 sync 0", 1),
        (json!({ "writes": "full" }), "write 28 sync 0", 1),
        (json!({ "writes": "full", "sync": "fails" }), "write 28 sync 5", 2),
    ] {
        assert_eq!(calls(&hit(&mut agent, json!({ "disk": disk }))), 0);
        assert_eq!(program.ask(""), expected);
        assert_eq!(
            calls(&agent.ask(json!({ "seen": true }))),
            hits,
            "its output is no file on a volume"
        );
        assert_eq!(calls(&agent.ask(json!({ "release": true }))), hits);
        assert_eq!(program.ask(""), "write 0 sync 0");
    }
}

#[test]
fn folders_that_go_with_a_pod_are_no_disk() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    let folder = "/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/tmp";
    let mut program = on_mount(&network, folder);
    hit(&mut agent, json!({ "disk": { "writes": "full" } }));
    assert_eq!(program.ask(""), "write 0 sync 0");
    assert_eq!(calls(&agent.ask(json!({ "release": true }))), 0);
}

#[test]
fn calls_take_longer() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    let mut program = on_volume(&network);
    hit(&mut agent, json!({ "disk": { "sync": 50, "writes": 100 } }));
    let begin = Instant::now();
    assert_eq!(program.ask(""), "write 0 sync 0");
    assert!(begin.elapsed() >= Duration::from_millis(150));
    assert_eq!(calls(&agent.ask(json!({ "release": true }))), 2);
}

#[test]
fn a_disk_hangs_until_the_fault_or_the_agent_ends() {
    for signal in [None, Some(libc::SIGTERM), Some(libc::SIGKILL)] {
        let network = Network::new(0);
        let mut agent = Agent::start(&network);
        let mut program = on_volume(&network);
        hit(&mut agent, json!({ "disk": { "hangs": true } }));
        let asked = thread::spawn(move || program.ask(""));
        while calls(&agent.ask(json!({ "seen": true }))) == 0 {
            thread::sleep(Duration::from_millis(1));
        }
        thread::sleep(Duration::from_millis(300));
        assert!(!asked.is_finished());
        match signal {
            None => assert_eq!(calls(&agent.ask(json!({ "release": true }))), 1),
            // The supervisor ends its worker, or is gone, which ends the worker as well.
            Some(signal) => _ = agent.end(signal),
        }
        assert_eq!(asked.join().unwrap(), "write 0 sync 0");
    }
}

#[test]
fn new_threads_and_processes_are_hit_and_a_stopped_one_stays_stopped() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    let mut program = on_volume(&network);
    hit(&mut agent, json!({ "disk": { "sync": "fails" } }));
    send(program.id(), libc::SIGSTOP);
    let state = |program: &Program| fs::read_to_string(format!("/proc/{}/stat", program.id())).unwrap();
    while !state(&program).contains(") t ") && !state(&program).contains(") T ") {
        thread::sleep(Duration::from_millis(1));
    }
    send(program.id(), libc::SIGCONT);
    assert_eq!(program.ask(""), "write 0 sync 5");
    let mut other = on_volume(&network);
    while other.ask("") != "write 0 sync 5" {
        thread::sleep(Duration::from_millis(10));
    }
    agent.ask(json!({ "release": true }));
    assert_eq!(program.ask(""), "write 0 sync 0");
    assert_eq!(other.ask(""), "write 0 sync 0");
}
