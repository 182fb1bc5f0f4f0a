use std::env;
use std::fs;
use std::path::PathBuf;
use std::str::FromStr;

const USAGE: &str = "usage: orrery-fault-agent --node <name> --token-file <path> [--port 8075] [--probe-port 8076] \
    [--processes /proc] [--only probes]; --node is the environment variable ORRERY_NODE otherwise";

/// Options of the command line.
pub struct Settings {
    pub node: String,
    /// The UID of the pod in which the agent runs, if it is known.
    pub own_pod: Option<String>,
    pub token: String,
    pub port: u16,
    pub probe_port: u16,
    pub processes: PathBuf,
    /// It runs in a pod, measures the links of that one, and changes none.
    pub only_probes: bool,
}

impl Settings {
    pub fn read(arguments: &[String]) -> Result<Self, String> {
        let (mut node, mut token_file) = (env::var("ORRERY_NODE").ok(), None);
        let (mut port, mut probe_port, mut processes) = (8075, 8076, PathBuf::from("/proc"));
        let mut only_probes = false;
        for pair in arguments.chunks(2) {
            let [name, value] = pair else {
                return Err(format!("{} needs a value; {USAGE}", pair[0]));
            };
            match name.as_str() {
                "--node" => node = Some(value.clone()),
                "--token-file" => token_file = Some(value),
                "--port" => port = number(name, value)?,
                "--probe-port" => probe_port = number(name, value)?,
                "--processes" => processes = value.into(),
                "--only" if value == "probes" => only_probes = true,
                _ => return Err(format!("{name} is no option; {USAGE}")),
            }
        }
        let node = node.ok_or_else(|| format!("the node's name is missing; {USAGE}"))?;
        let token_file = token_file.ok_or_else(|| format!("--token-file is missing; {USAGE}"))?;
        let token = fs::read_to_string(token_file).map_err(|error| format!("cannot read {token_file}: {error}"))?;
        let token = token.trim().to_owned();
        if token.is_empty() {
            return Err(format!(
                "{token_file} is empty: it must hold the token that the conductor sends"
            ));
        }
        Ok(Self {
            node,
            own_pod: env::var("ORRERY_POD_UID").ok(),
            token,
            port,
            probe_port,
            processes,
            only_probes,
        })
    }
}

fn number<T: FromStr>(name: &str, value: &str) -> Result<T, String> {
    value
        .parse()
        .map_err(|_| format!("{name} must be a port, not {value:?}"))
}
