//! Power failures of a member that has a disk: a file system in a file, in namespaces of the test's own.

use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use crate::agent::{Agent, send};
use crate::network::uid;

/// A node with one member, which writes more and more and syncs none of it. All ends with its standard input.
struct Node {
    first: Child,
    folder: PathBuf,
}

const START: &str = r#"
disk=$1/disk volume="$1/pods/$2/volumes/kubernetes.io~csi/pvc-1/mount"
mkdir -p "$disk" "$volume" "$1/other"
truncate -s 32M "$1/image" && mkfs.ext4 -q "$1/image" && mount -o loop "$1/image" "$disk" && mount --bind "$disk" "$volume"
mount -t tmpfs run /run
echo kept > "$volume/synced" && sync "$volume/synced"
sh -c 'while sleep 0.01; do echo more >> "$0/unsynced"; done' "$volume" < /dev/null &
echo "0::/kubepods/pod$2/1" > "$1/cgroup" && mount --bind "$1/cgroup" "/proc/$!/cgroup" && echo "$!" > "$1/member"
cat
"#;

impl Node {
    fn start() -> Self {
        let folder = std::env::temp_dir().join(format!(
            "orrery-power-{}-{:?}",
            std::process::id(),
            thread::current().id()
        ));
        fs::create_dir_all(&folder).unwrap();
        let first = Command::new("unshare")
            .args([
                "--mount",
                "--pid",
                "--fork",
                "--kill-child",
                "--mount-proc",
                "--propagation",
                "private",
            ])
            .args(["sh", "-ec", START, "sh"])
            .args([folder.to_str().unwrap(), &uid(0)])
            .stdin(Stdio::piped())
            .spawn()
            .unwrap();
        let node = Self { first, folder };
        until("the member writes", || node.written() > 0);
        node
    }

    /// The first process inside, by its number outside.
    fn inside(&self) -> String {
        let id = self.first.id();
        fs::read_to_string(format!("/proc/{id}/task/{id}/children"))
            .unwrap()
            .trim()
            .to_owned()
    }

    fn file(&self, name: &str) -> PathBuf {
        let folder = self.folder.strip_prefix("/").unwrap();
        PathBuf::from(format!("/proc/{}/root", self.inside()))
            .join(folder)
            .join(name)
    }

    fn written(&self) -> u64 {
        fs::metadata(self.file("disk/unsynced")).map_or(0, |file| file.len())
    }

    fn agent(&self) -> Agent {
        let enter = ["nsenter", "--target", &self.inside(), "--mount", "--pid"].map(str::to_owned);
        Agent::start_by(&enter, &self.folder, None)
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        drop(self.first.stdin.take());
        let _ = self.first.wait();
        let _ = fs::remove_dir_all(&self.folder);
    }
}

fn until(what: &str, holds: impl Fn() -> bool) {
    for _ in 0..6_000 {
        if holds() {
            return;
        }
        thread::sleep(Duration::from_millis(10));
    }
    panic!("{what}: not within a minute");
}

fn cut(agent: &mut Agent) -> Value {
    agent.ask(json!({ "hit": { "uid": uid(0), "fault": "power" } }))["seen"].clone()
}

const CUT: &str = r#"{"volumes":[{"isCut":true,"name":"pvc-1"}]}"#;

#[test]
fn a_power_failure_takes_what_was_not_synced() {
    let node = Node::start();
    let mut agent = node.agent();
    let before = node.written();
    assert_eq!(cut(&mut agent).to_string(), CUT);
    assert_eq!(agent.ask(json!({ "release": true }))["seen"].to_string(), CUT);
    assert!(node.written() < before, "{} of {before} bytes", node.written());
    assert_eq!(fs::read_to_string(node.file("disk/synced")).unwrap(), "kept\n");
    // The pod was not deleted, so it has its volume back.
    fs::write(node.file("disk/new"), "").unwrap();
    assert!(
        node.file(&format!("pods/{}/volumes/kubernetes.io~csi/pvc-1/mount/new", uid(0)))
            .exists()
    );
}

#[test]
fn an_agent_ends_what_one_that_was_killed_has_begun() {
    let node = Node::start();
    let mut agent = node.agent();
    assert_eq!(cut(&mut agent).to_string(), CUT);
    assert!(fs::write(node.file("disk/new"), "").is_err());
    send(agent.worker(), libc::SIGKILL);
    agent.program.wait().unwrap();
    let _next = node.agent();
    until("the disk takes files again", || {
        fs::write(node.file("disk/new"), "").is_ok()
    });
}

#[test]
fn a_new_agent_leaves_the_power_failure_of_a_running_agent_alone() {
    let node = Node::start();
    let mut agent = node.agent();
    assert_eq!(cut(&mut agent).to_string(), CUT);
    let _other = node.agent();
    // An agent that took the failure over would wait 5 s for the kubelet before it mounts the disk.
    for _ in 0..7 {
        thread::sleep(Duration::from_secs(1));
        assert_eq!(agent.ask(json!({ "seen": true }))["seen"].to_string(), CUT);
        assert!(fs::write(node.file("disk/new"), "").is_err());
    }
    assert_eq!(agent.ask(json!({ "release": true }))["seen"].to_string(), CUT);
}
