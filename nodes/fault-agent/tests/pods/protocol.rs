use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

use serde_json::{Value, json};

use crate::agent::{Agent, link};
use crate::network::{Network, address, uid};

/// The answer to the first line of another client.
fn greet(agent: &Agent, line: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", agent.port)).unwrap();
    stream.write_all(line.as_bytes()).unwrap();
    let mut answer = String::new();
    BufReader::new(stream).read_line(&mut answer).unwrap();
    answer
}

#[test]
fn one_client_with_the_token_is_served() {
    let network = Network::new(0);
    let mut agent = Agent::start(&network);
    assert!(greet(&agent, "{\"id\":0,\"hello\":{\"token\":\"secreT\"}}\n").contains("token is wrong"));
    assert!(greet(&agent, "{\"id\":0,\"hello\":{\"token\":\"secret\"}}\n").contains("busy"));
    assert!(greet(&agent, "GET / HTTP/1.1\r\n").contains("first line"));
    assert_eq!(agent.ask(json!({ "beat": true })), json!({ "id": 2 }));
    assert!(
        agent.ask(json!({ "bet": true }))["error"]
            .as_str()
            .unwrap()
            .contains("unknown field `bet`")
    );
}

#[test]
fn a_pod_that_cannot_be_disturbed_is_named_and_the_others_are() {
    let network = Network::new(2);
    let [mut agent, mut second] = [Agent::start(&network), Agent::start(&network)];
    assert_eq!(agent.set(&[(0, vec![link(1, json!({}))])]), json!({}));
    let wrong = link(0, json!({ "loss": 2 }));
    let problems = agent.set(&[(0, vec![link(1, json!({}))]), (1, vec![wrong]), (7, vec![])]);
    let says =
        |problems: &Value, pod: &str, text: &str| problems[pod].as_str().is_some_and(|problem| problem.contains(text));
    assert!(
        says(&problems, "kv-1", "loss") && says(&problems, "kv-7", "no sandbox"),
        "{problems}"
    );
    assert_eq!(problems["kv-0"], json!(null));
    let problems = second.set(&[(0, vec![])]);
    assert!(says(&problems, "kv-0", "port 8076"), "{problems}");
}

#[test]
fn probes_show_their_way() {
    let network = Network::new(2);
    let mut agent = Agent::start(&network);
    let pods = [0, 1].map(|pod: usize| {
        let (address, other) = (crate::network::address(pod), crate::network::address(1 - pod));
        let links = if pod == 0 { vec![link(1, json!({ "delayMs": 100 }))] } else { vec![] };
        let probes = json!({ "period": 3, "perSecond": 100, "to": [{ "address": other, "trainBytes": 28_000 }] });
        json!({ "pod": format!("kv-{pod}"), "uid": crate::network::uid(pod), "address": address, "links": links, "probes": probes })
    });
    assert_eq!(agent.ask(json!({ "set": { "pods": pods } }))["problems"], json!({}));
    std::thread::sleep(std::time::Duration::from_millis(1500));
    let report = agent.ask(json!({ "report": true }));
    for (pod, expected) in [("kv-0", 100_000..150_000), ("kv-1", 0..50_000)] {
        let received = &report["pods"][pod]["received"][0];
        let mut times: Vec<_> = received["us"]
            .as_array()
            .unwrap()
            .iter()
            .map(|us| us.as_i64().unwrap())
            .collect();
        times.sort();
        assert!(
            times.len() > 50 && expected.contains(&times[times.len() / 2]),
            "{pod}: {times:?}"
        );
        assert_eq!((&received["period"], &received["sequence"][9]), (&json!(3), &json!(9)));
        assert_eq!(report["pods"][pod]["trains"][0]["packets"], 20, "{report}");
    }
    assert!(
        report["pods"]["kv-0"]["sent"]["10.77.0.2"]["3"].as_u64() > Some(50),
        "{report}"
    );
}

#[test]
fn a_program_without_rights_measures_its_own_pod() {
    let network = Network::new(2);
    let mut agents = [0, 1].map(|pod| Agent::without_rights(&network, pod));
    let state = |pod: usize, links: Vec<Value>| {
        let probes =
            json!({ "period": 1, "perSecond": 100, "to": [{ "address": address(1 - pod), "trainBytes": 250_000 }] });
        json!({ "pod": format!("kv-{pod}"), "uid": uid(pod), "address": address(pod), "links": links, "probes": probes })
    };
    let cut = state(0, vec![link(1, json!({ "cut": true }))]);
    let answer = agents[0].ask(json!({ "set": { "pods": [cut] } }));
    assert_eq!(answer["codes"], json!({ "kv-0": "probes-only" }));
    let problems = &answer["problems"];
    assert!(
        problems["kv-0"].as_str().unwrap().contains("not to change them"),
        "{problems}"
    );
    for (pod, agent) in agents.iter_mut().enumerate() {
        let answer = agent.ask(json!({ "set": { "pods": [state(pod, vec![])] } }));
        assert_eq!(answer["problems"], json!({}));
    }
    std::thread::sleep(std::time::Duration::from_millis(1500));
    for (pod, agent) in agents.iter_mut().enumerate() {
        let report = &agent.ask(json!({ "report": true }))["pods"][format!("kv-{pod}")];
        assert!(report["received"][0]["us"].as_array().unwrap().len() > 50, "{report}");
        assert_eq!(report["trains"][0]["packets"], 179, "{report}");
    }
}
