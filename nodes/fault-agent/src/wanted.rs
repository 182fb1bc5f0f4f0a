//! The `set` request. It describes links by groups of senders, so that its size grows with the pods and not with the links.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use serde::Deserialize;
use serde_json::{Map, Value, json};

use crate::disturber::PodSettings;
use crate::packet_fate::LinkSettings;
use crate::probes::ProbeSettings;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    pods: Vec<WantedPod>,
    /// The addresses of each group of senders.
    #[serde(default)]
    groups: Vec<Vec<Ipv4Addr>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WantedPod {
    pod: String,
    uid: String,
    address: Ipv4Addr,
    #[serde(default)]
    groups: Vec<GroupLink>,
    /// These take precedence over the groups.
    links: Vec<LinkSettings>,
    probes: Option<ProbeSettings>,
}

/// The fields of a link, with the index of a group in place of `from`.
#[derive(Deserialize)]
struct GroupLink {
    group: usize,
    #[serde(flatten)]
    shape: Map<String, Value>,
}

impl Wanted {
    /// Returns the pods with one link for each sender.
    pub fn pods(self) -> Result<Vec<PodSettings>, String> {
        self.pods.into_iter().map(|pod| pod.expand(&self.groups)).collect()
    }
}

impl WantedPod {
    fn expand(self, groups: &[Vec<Ipv4Addr>]) -> Result<PodSettings, String> {
        let mut links = BTreeMap::new();
        for GroupLink { group, mut shape } in self.groups {
            let problem = |what: String| format!("group {group} of pod {}: {what}", self.pod);
            let senders = groups
                .get(group)
                .ok_or_else(|| problem("there is no such group".into()))?;
            shape.insert("from".into(), json!(self.address));
            let link: LinkSettings =
                serde_json::from_value(Value::Object(shape)).map_err(|error| problem(error.to_string()))?;
            let others = senders.iter().filter(|&&from| from != self.address);
            links.extend(others.map(|&from| (from, LinkSettings { from, ..link.clone() })));
        }
        links.extend(self.links.into_iter().map(|link| (link.from, link)));
        Ok(PodSettings {
            pod: self.pod,
            uid: self.uid,
            address: self.address,
            links: links.into_values().collect(),
            probes: self.probes,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link(key: &str, sender: Value, cut: bool) -> Value {
        json!({
            key: sender, "delayMs": 0, "jitterMs": 0, "inOrder": false, "loss": 0, "duplicate": 0, "reorder": 0,
            "reorderMs": 0, "bitsPerSecond": null, "cut": cut,
        })
    }

    fn pods(group: usize) -> Result<Vec<PodSettings>, String> {
        let pod = json!({
            "pod": "a", "uid": "1", "address": "10.0.0.1", "probes": null,
            "groups": [link("group", json!(group), true)], "links": [link("from", json!("10.0.0.3"), false)],
        });
        let groups = json!([["10.0.0.9"], ["10.0.0.1", "10.0.0.2", "10.0.0.3"]]);
        serde_json::from_value::<Wanted>(json!({ "pods": [pod], "groups": groups }))
            .unwrap()
            .pods()
    }

    #[test]
    fn a_group_applies_to_all_other_senders_without_a_link_of_their_own() {
        let found = pods(1).unwrap();
        let links: Vec<_> = found[0]
            .links
            .iter()
            .map(|link| (link.from.octets()[3], link.cut))
            .collect();
        assert_eq!(links, [(2, true), (3, false)]);
    }

    #[test]
    fn an_unknown_group_is_refused() {
        assert_eq!(pods(2).unwrap_err(), "group 2 of pod a: there is no such group");
    }
}
