//! The processes of a member.

use std::fs;
use std::path::{Path, PathBuf};

/// Programs in a member's pod that are there for Kubernetes and for faults, by the names that the kernel has for them.
const HELPERS: [&str; 3] = ["pause", "busybox", "orrery-fault-ag"];
/// The sidecar that mounts the member's volumes too.
const SHELL: &str = "shell";

/// A member, by its pod.
pub struct Member {
    /// The kernel's folder of processes.
    pub processes: PathBuf,
    pub uid: String,
    /// The name of the only container whose processes count.
    pub container: Option<String>,
}

impl Member {
    /// # Errors
    /// When no process of it is found.
    pub fn find(processes: &Path, uid: String, container: Option<String>) -> Result<Self, String> {
        let member = Self {
            processes: processes.to_owned(),
            uid,
            container,
        };
        if member.pids()?.is_empty() {
            let (uid, container) = (member.uid, member.container);
            let part = container.map_or_else(String::new, |name| format!("container {name} of "));
            return Err(format!("this node has no process of {part}a pod with UID {uid}"));
        }
        Ok(member)
    }

    /// Its processes as they are now, those for faults left out.
    pub fn pids(&self) -> Result<Vec<i32>, String> {
        Ok(self.node_pids()?.into_iter().filter(|pid| self.has(*pid)).collect())
    }

    /// Lists the processes that keep its volumes mounted: its own and those of the shell sidecar.
    pub fn volume_users(&self) -> Result<Vec<i32>, String> {
        let uses_volumes = |pid: &i32| self.is_in_pod(*pid) && (self.has(*pid) || self.is_in(*pid, SHELL));
        Ok(self.node_pids()?.into_iter().filter(uses_volumes).collect())
    }

    /// Lists all processes of the node.
    pub fn node_pids(&self) -> Result<Vec<i32>, String> {
        let entries = fs::read_dir(&self.processes)
            .map_err(|error| format!("cannot look for processes in {}: {error}", self.processes.display()))?;
        let pids = entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok());
        Ok(pids.collect())
    }

    /// The file of one of its processes in the kernel's folder.
    pub fn file(&self, pid: i32, name: &str) -> PathBuf {
        self.processes.join(pid.to_string()).join(name)
    }

    /// The name that the kernel has for the program of one of its processes.
    pub fn name(&self, pid: i32) -> String {
        self.read(pid, "comm").trim_end().to_owned()
    }

    fn is_in_pod(&self, pid: i32) -> bool {
        // The systemd driver writes UIDs with underscores.
        self.read(pid, "cgroup").replace('_', "-").contains(&self.uid)
    }

    pub fn has(&self, pid: i32) -> bool {
        self.is_in_pod(pid)
            && !HELPERS.contains(&self.name(pid).as_str())
            && self.container.as_ref().is_none_or(|name| self.is_in(pid, name))
    }

    /// The kubelet mounts each container's termination log from a folder that has the container's name. Unlike the
    /// container's ID, this path stays the same across restarts.
    pub fn is_in(&self, pid: i32, container: &str) -> bool {
        let folder = format!("/{}/containers/{container}/", self.uid);
        self.read(pid, "mountinfo").contains(&folder)
    }

    fn read(&self, pid: i32, name: &str) -> String {
        fs::read_to_string(self.file(pid, name)).unwrap_or_default() // processes end meanwhile
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shell_uses_the_volumes_but_is_no_process_of_the_member() {
        let processes = std::env::temp_dir().join(format!("orrery-volume-users-{}", std::process::id()));
        for (pid, container, name) in [("7", "node", "geth"), ("8", "shell", "busybox"), ("9", "", "pause")] {
            let folder = processes.join(pid);
            fs::create_dir_all(&folder).unwrap();
            fs::write(folder.join("comm"), name).unwrap();
            fs::write(folder.join("cgroup"), "0::/kubepods-poda_b.slice/1f.scope").unwrap();
            fs::write(folder.join("mountinfo"), format!("/pods/a-b/containers/{container}/1f")).unwrap();
        }
        let member = Member::find(&processes, "a-b".into(), None).unwrap();
        let own = member.pids().unwrap();
        let mut users = member.volume_users().unwrap();
        fs::remove_dir_all(&processes).unwrap();
        users.sort_unstable();
        assert_eq!(own, [7]);
        assert_eq!(users, [7, 8]);
    }

    #[test]
    fn a_container_has_only_the_processes_that_mount_its_termination_log() {
        let processes = std::env::temp_dir().join(format!("orrery-processes-{}", std::process::id()));
        for (pid, container) in [("7", "node"), ("8", "node-2")] {
            let folder = processes.join(pid);
            let mount = format!("9 1 8:1 /kubelet/pods/a-b/containers/{container}/1f /dev/termination-log rw");
            fs::create_dir_all(&folder).unwrap();
            fs::write(folder.join("cgroup"), "0::/kubepods-poda_b.slice/1f.scope").unwrap();
            fs::write(folder.join("mountinfo"), mount).unwrap();
        }
        let pids = |name: Option<&str>| Member::find(&processes, "a-b".into(), name.map(Into::into))?.pids();
        let found = [pids(None), pids(Some("node")), pids(Some("other"))];
        fs::remove_dir_all(&processes).unwrap();
        let [all, node, other] = found;
        assert_eq!(all.unwrap().len(), 2);
        assert_eq!(node.unwrap(), [7]);
        assert!(other.unwrap_err().contains("no process of container other"));
    }
}
