//! The connector protocol, which Orrery's docs/guides/connectors.md specifies.

use std::collections::HashMap;
use std::io;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader, stdin};
use tokio::sync::oneshot;

/// A call from the driver. Declare further fields when you need them, such as `height`.
#[derive(Deserialize)]
pub struct Call {
    id: u64,
    #[serde(rename = "call")]
    pub function: String,
    #[serde(default)]
    pub key: String,
    #[serde(default)]
    pub value: String,
    /// The driver's probes have no member.
    pub member: Option<Member>,
}

#[derive(Clone, Deserialize, Eq, Hash, PartialEq)]
pub struct Member {
    pub host: String,
    pub port: u16,
}

/// The answer to a failed call. It counts against the network.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Failure {
    pub error: String,
    pub code: String,
    /// True if the call has certainly changed nothing, so that the driver may try another member.
    pub no_effect: bool,
}

impl Failure {
    pub fn new(code: &str, error: impl ToString) -> Self {
        Self {
            error: error.to_string(),
            code: code.to_owned(),
            no_effect: false,
        }
    }

    pub fn without_effect(self) -> Self {
        Self {
            no_effect: true,
            ..self
        }
    }
}

/// Answers calls concurrently until the driver closes the standard input. A cancellation drops the call's future.
pub async fn serve<Answer>(handle: impl Fn(Call) -> Answer) -> io::Result<()>
where
    Answer: Future<Output = Result<Value, Failure>> + Send + 'static,
{
    let mut running: HashMap<u64, oneshot::Sender<()>> = HashMap::new();
    let mut lines = BufReader::new(stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        let message: Value = serde_json::from_str(&line)?;
        if message.get("protocol").is_some() {
            println!("{}", json!({ "protocol": 1 }));
        } else if let Some(id) = message["cancel"].as_u64() {
            // Dropping the sender cancels the call.
            running.remove(&id);
        } else {
            let call: Call = serde_json::from_value(message)?;
            let (cancel, canceled) = oneshot::channel();
            running.retain(|_, cancel| !cancel.is_closed());
            running.insert(call.id, cancel);
            tokio::spawn(reply(call.id, handle(call), canceled));
        }
    }
    Ok(())
}

async fn reply(
    id: u64,
    answer: impl Future<Output = Result<Value, Failure>>,
    canceled: oneshot::Receiver<()>,
) {
    let outcome = tokio::select! {
        outcome = answer => outcome,
        _ = canceled => Err(Failure::new("canceled", "the driver canceled the call")),
    };
    let mut message = match outcome {
        Ok(result) => json!({ "result": result }),
        Err(failure) => json!(failure),
    };
    message["id"] = id.into();
    println!("{message}");
}
