//! Peers and their coordinator in one process, over loopback.

use std::thread::sleep;
use std::time::Duration;

use orrery_mesh::graph::Kind;
use orrery_mesh::plan::{Plan, now_ms};
use orrery_mesh::report::Report;

#[allow(dead_code)]
mod support;
use support::{Mesh, get, plan};

fn sorted(mut names: Vec<String>) -> Vec<String> {
    names.sort();
    names
}

#[test]
fn peers_pass_on_what_they_receive() {
    let mesh = Mesh::start(Kind::Tree, 8);
    for (ordinal, peer) in mesh.peers.iter().enumerate() {
        peer.write("last", &ordinal.to_string());
        mesh.all_read("last", &ordinal.to_string());
    }
}

#[test]
fn peers_go_on_without_the_coordinator() {
    let mut mesh = Mesh::start(Kind::Ring, 4);
    drop(mesh.coordinator.take());
    mesh.peers[0].write("alone", "yes");
    mesh.all_read("alone", "yes");
}

#[test]
fn a_new_coordinator_leaves_all_links_as_they_are() {
    let mut mesh = Mesh::start(Kind::Random, 10);
    let beginning = now_ms();
    let until_ms = beginning + 1e6;
    mesh.peers[0].publish(
        &Plan {
            until_ms,
            interval_ms: 1e6,
            ..plan(beginning, 10)
        },
        &[],
    );
    mesh.until("all have the plan", |mesh| {
        mesh.peers.iter().all(|peer| peer.plan().is_some())
    });
    for peer in [3, 7] {
        mesh.move_away(peer);
    }
    let made = |mesh: &Mesh| {
        let reports = mesh.peers.iter().map(|peer| peer.report());
        reports
            .map(|report| (sorted(report.neighbours), report.catch_ups.len()))
            .collect::<Vec<_>>()
    };
    mesh.all_linked();
    sleep(Duration::from_millis(500)); // The catch-up on a new link is recorded after the link exists.
    let before = made(&mesh);
    mesh.replace_coordinator(10);
    sleep(Duration::from_millis(500)); // for links that would end
    assert_eq!(made(&mesh), before);
    let neighbours = sorted(mesh.peers[5].neighbours());
    mesh.move_away(5);
    assert_ne!(sorted(mesh.peers[5].neighbours()), neighbours);
}

#[test]
fn a_peer_that_comes_after_another_coordinator_has_its_place() {
    let mut mesh = Mesh::begin(Kind::Ring, 4);
    mesh.add_peers(0..3);
    mesh.until("the others are linked", |mesh| {
        mesh.peers.iter().map(|peer| peer.neighbours().len()).sum::<usize>() == 4
    });
    mesh.replace_coordinator(4);
    mesh.add_peers(3..4);
    mesh.all_linked();
    mesh.until("it has joined", |mesh| mesh.peers[3].has_joined());
}

#[test]
fn a_mesh_grows_when_its_coordinator_is_told_to() {
    let mut mesh = Mesh::start(Kind::Tree, 4);
    mesh.replace_coordinator(12);
    mesh.add_peers(4..12);
    mesh.all_linked();
    mesh.peers[11].write("from", "the new one");
    mesh.all_read("from", "the new one");
}

#[test]
fn a_peer_without_a_coordinator_says_so() {
    let mut mesh = Mesh::without_coordinator();
    let (peer, program) = mesh.add(0);
    mesh.programs.push(Some(program));
    let is_told = || {
        peer.coordinator_problem()
            .is_some_and(|problem| problem.contains("refused"))
    };
    mesh.until("it says so", |_| is_told());
    assert!(!peer.has_joined());
}

#[test]
fn all_carry_out_a_plan_that_one_was_given_and_measure_every_write() {
    let mesh = Mesh::start(Kind::Random, 6);
    let plan = plan(now_ms().round() + 500.0, 6);
    mesh.peers[3].publish(&plan, &[]);
    mesh.until("all have the plan", |mesh| {
        mesh.peers.iter().all(|peer| peer.plan() == Some(plan.clone()))
    });
    let reports = |mesh: &Mesh| mesh.peers.iter().map(|peer| peer.report()).collect::<Vec<_>>();
    mesh.until("every write of the plan has come to every peer", |mesh| {
        let reports = reports(mesh);
        let written = |writer: &str| reports.iter().find(|report| report.name == writer).unwrap().written;
        let all_came = |report: &Report| {
            report.received.len() == 5
                && report.received.iter().all(|from| {
                    let came: u32 = from.latency.iter().map(|(_, count)| count).sum();
                    u64::from(came) == written(&from.writer)
                })
        };
        now_ms() > plan.until_ms && reports.iter().all(all_came)
    });
    assert!(reports(&mesh).iter().all(|report| report.written > 0));

    let received = |path: &str| get(&mesh.peers[0], path)["received"].as_array().unwrap().clone();
    let all = received("/report");
    assert_eq!(all.len(), 5);
    let name = |index: usize| all[index]["writer"].as_str().unwrap();
    let some = received(&format!("/report?writers={},{}", name(1), name(3)));
    assert_eq!(some, [all[1].clone(), all[3].clone()]);
}

#[test]
fn a_peer_that_comes_again_gets_everything_and_its_writes_count_again() {
    let mut mesh = Mesh::start(Kind::Full, 3);
    mesh.peers[2].write("key", "old");
    mesh.all_read("key", "old");
    mesh.kill(2);
    let (again, program) = mesh.add(2);
    (mesh.peers[2], mesh.programs[2]) = (again, Some(program));
    mesh.until("it has joined", |mesh| mesh.peers[2].has_joined());
    assert_eq!(mesh.peers[2].read("key").as_deref(), Some("old"));
    mesh.peers[2].write("key", "new");
    mesh.all_read("key", "new");
}

#[test]
fn a_peer_that_moves_gets_other_neighbours_and_only_what_it_lacks() {
    let mesh = Mesh::start(Kind::Ring, 8);
    mesh.peers[0].publish(
        &Plan {
            until_ms: now_ms() + 1e6,
            interval_ms: 1e6,
            ..plan(now_ms(), 8)
        },
        &[64; 300],
    );
    mesh.until("all have the plan", |mesh| {
        mesh.peers.iter().all(|peer| peer.plan().is_some())
    });
    let before = sorted(mesh.peers[5].neighbours());
    mesh.move_away(5);
    assert_ne!(sorted(mesh.peers[5].neighbours()), before);
    mesh.peers[5].write("from", "elsewhere");
    mesh.all_read("from", "elsewhere");
    let caught_up = mesh.peers.iter().flat_map(|peer| peer.report().catch_ups);
    let (sent, whole) = caught_up.fold((0, 0), |(sent, whole), one| {
        (sent + one.sent_bytes, whole + one.whole_bytes)
    });
    assert!(whole > 300 * 64 && sent < whole / 10, "{sent} of {whole} bytes");
}
