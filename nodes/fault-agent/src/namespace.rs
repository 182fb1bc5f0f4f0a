//! Finds the network namespaces of pods.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The network namespace of a pod, and a process that shows whether it is still the pod's.
#[derive(Clone, Debug, PartialEq)]
pub struct Namespace {
    path: PathBuf,
    inode: u64,
}

impl Namespace {
    fn of(process: &Path) -> io::Result<Self> {
        let path = process.join("ns/net");
        let inode = fs::metadata(&path)?.ino();
        Ok(Self { path, inode })
    }

    /// That of this program.
    pub fn own() -> io::Result<Self> {
        Self::of(Path::new("/proc/self"))
    }

    /// True while the process lives that the pod was found by.
    pub fn is_there(&self) -> bool {
        fs::metadata(&self.path).is_ok_and(|found| found.ino() == self.inode)
    }

    pub fn is_same(&self, other: &Self) -> bool {
        self.inode == other.inode
    }

    pub fn open(&self) -> io::Result<File> {
        File::open(&self.path)
    }
}

/// Finds the pods of these UIDs by the control groups of all processes. Pods without a sandbox, and those that use the
/// node's network, are left out.
///
/// With cgroup v2, an unprivileged container sees the paths of control groups relative to its own. The paths in its own
/// pod then lack the UID, so the caller must name that pod.
pub fn find(processes: &Path, uids: &[&str], own_pod: Option<&str>) -> io::Result<BTreeMap<String, Namespace>> {
    let mut found = BTreeMap::new();
    if uids.is_empty() {
        return Ok(found);
    }
    if let Some(uid) = own_pod.filter(|uid| uids.contains(uid)) {
        found.insert(uid.to_owned(), Namespace::own()?);
    }
    // Where a sandbox hides the first process, pods that use the node's network are not noticed.
    let node = Namespace::of(&processes.join("1")).ok();
    for entry in fs::read_dir(processes)? {
        let process = entry?.path();
        // Processes end while this goes on, and some entries are none.
        let Ok(groups) = fs::read_to_string(process.join("cgroup")) else {
            continue;
        };
        // The systemd driver writes UIDs with underscores.
        let groups = groups.replace('_', "-");
        let Some(uid) = uids.iter().find(|uid| groups.contains(**uid)) else {
            continue;
        };
        let namespace = match Namespace::of(&process) {
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => return Err(error),
            Err(_) => continue,
            Ok(namespace) => namespace,
        };
        if node.as_ref().is_none_or(|node| !namespace.is_same(node)) {
            found.entry((*uid).to_owned()).or_insert(namespace);
        }
    }
    Ok(found)
}
