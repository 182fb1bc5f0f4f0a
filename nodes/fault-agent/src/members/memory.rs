//! A member that is killed for the memory it uses.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::json;

use super::mounts::{Mount, parse};
use super::node::{in_node, take_memory};
use super::{Done, Hit, processes::Member};

/// A member that asks for no memory in this time is not killed.
const PATIENCE: Duration = Duration::from_secs(8);
const PAUSE: Duration = Duration::from_millis(20);

/// The memory of a container, in the files of the kernel's control groups.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
struct Group {
    limit: PathBuf,
    used: PathBuf,
    processes: PathBuf,
}

/// Lowers the limits of the member's containers to what they use, until the kernel has killed their processes. Containers
/// that Kubernetes starts in their place have limits of their own again.
pub fn hit(member: Member) -> Result<Box<dyn Hit>, String> {
    let victims = member.pids()?;
    let problem = |error: io::Error| format!("the limit of its memory could not be lowered: {error}");
    let oom_kills = in_node(&member.processes, || {
        let groups = groups_of(&member, &victims)?;
        let kills = || {
            let of_pod = groups.first().and_then(Group::oom_kills_of_pod);
            of_pod.or_else(|| oom_kills_in(&member.processes.join("vmstat")))
        };
        let kills_before = kills();
        let before = groups
            .iter()
            .map(|group| fs::read_to_string(&group.limit))
            .collect::<io::Result<Vec<_>>>()?;
        // The kernel ends the process with the highest score: none that only takes the last memory.
        let scores = victims.iter().map(|pid| member.file(*pid, "oom_score_adj"));
        let scores: Vec<_> = scores
            .filter_map(|file| Some((fs::read_to_string(&file).ok()?, file)))
            .collect();
        for (_, file) in &scores {
            let _ = fs::write(file, "1000"); // it may have ended
        }
        let end = Instant::now() + PATIENCE;
        while member
            .pids()
            .map_err(io::Error::other)?
            .iter()
            .any(|pid| victims.contains(pid))
        {
            if Instant::now() > end {
                for (group, limit) in groups.iter().zip(before) {
                    fs::write(&group.limit, limit)?;
                }
                for (score, file) in scores {
                    let _ = fs::write(file, score); // the same
                }
                return Err(io::Error::other("the kernel killed others in its place"));
            }
            for group in &groups {
                group.lower();
                take_memory(&group.processes)?;
            }
            sleep(PAUSE);
        }
        Ok(kills()
            .zip(kills_before)
            .map(|(now, before)| now.saturating_sub(before)))
    })
    .map_err(problem)?;
    Ok(Box::new(Done(
        json!({ "killed": victims.len(), "oomKills": oom_kills }),
    )))
}

/// Reads the number of OOM kills from a cgroup's `memory.events`, or from the node's `vmstat`.
fn oom_kills_in(file: &Path) -> Option<u64> {
    fs::read_to_string(file)
        .ok()?
        .lines()
        .find_map(|line| line.strip_prefix("oom_kill ")?.parse().ok())
}

impl Group {
    /// The OOM kills in the pod's group, which outlives the groups of its containers. Only cgroup v2 counts them there.
    fn oom_kills_of_pod(&self) -> Option<u64> {
        oom_kills_in(&self.limit.parent()?.parent()?.join("memory.events"))
    }

    /// The old version of control groups refuses limits below what is used: then it is tried again.
    fn lower(&self) {
        let used = fs::read_to_string(&self.used).unwrap_or_default(); // the group goes with its last process
        let _ = fs::write(&self.limit, used);
    }
}

fn groups_of(member: &Member, pids: &[i32]) -> io::Result<BTreeSet<Group>> {
    let mounts = fs::read_to_string(member.file(1, "mountinfo"))?;
    let found = pids
        .iter()
        .filter_map(|pid| group_of(&fs::read_to_string(member.file(*pid, "cgroup")).ok()?, &mounts));
    Ok(found.collect())
}

/// Finds the files of a process's group from the kernel's lists of its groups and of mounts.
fn group_of(groups: &str, mounts: &str) -> Option<Group> {
    let path = |mark: &str| {
        groups
            .lines()
            .find_map(|line| line.split_once(mark).map(|(_, path)| path))
    };
    let inside = |mount: Mount, path: &str| {
        let below = path.strip_prefix(mount.root).unwrap_or(path);
        Path::new(mount.place).join(below.trim_start_matches('/'))
    };
    let is_for_memory = |mount: &Mount| mount.shared_options.split(',').any(|option| option == "memory");
    let old = parse(mounts).find(|mount| mount.file_system == "cgroup" && is_for_memory(mount));
    if let (Some(path), Some(mount)) = (path(":memory:"), old) {
        let folder = inside(mount, path);
        return Some(Group {
            limit: folder.join("memory.limit_in_bytes"),
            used: folder.join("memory.usage_in_bytes"),
            processes: folder.join("cgroup.procs"),
        });
    }
    let new = parse(mounts).find(|mount| mount.file_system == "cgroup2")?;
    let folder = inside(new, path("0::")?);
    Some(Group {
        limit: folder.join("memory.max"),
        used: folder.join("memory.current"),
        processes: folder.join("cgroup.procs"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oom_kills_are_read_from_the_pod_after_the_container_is_gone() {
        let pod = std::env::temp_dir().join(format!("orrery-oom-{}", std::process::id()));
        let mount = format!("31 25 0:27 / {} rw - cgroup2 cgroup2 rw", pod.display());
        let group = group_of("0::/container", &mount).unwrap();
        assert_eq!(group.oom_kills_of_pod(), None);
        fs::create_dir(&pod).unwrap();
        fs::write(
            pod.join("memory.events"),
            "max 9\noom 3\noom_kill 2\noom_group_kill 1\n",
        )
        .unwrap();
        let kills = group.oom_kills_of_pod();
        fs::remove_dir_all(&pod).unwrap();
        assert_eq!(kills, Some(2));
    }

    #[test]
    fn groups_of_both_versions_are_found() {
        let old = "\
30 25 0:26 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu,cpuacct
31 25 0:27 / /sys/fs/cgroup/memory rw shared:9 - cgroup cgroup rw,memory";
        let group = group_of("5:memory:/orrery/pod-a/b\n0::/x", old).unwrap();
        assert_eq!(
            group.limit,
            Path::new("/sys/fs/cgroup/memory/orrery/pod-a/b/memory.limit_in_bytes")
        );
        let new = "31 25 0:27 /kind /sys/fs/cgroup rw shared:9 - cgroup2 cgroup2 rw,nsdelegate";
        let group = group_of("0::/kind/kubepods/pod-a/b", new).unwrap();
        assert_eq!(group.used, Path::new("/sys/fs/cgroup/kubepods/pod-a/b/memory.current"));
    }
}
