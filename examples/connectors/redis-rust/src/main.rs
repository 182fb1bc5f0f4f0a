//! A connector that calls Redis with the `redis` crate.

mod protocol;

use std::collections::HashMap;
use std::sync::{LazyLock, Mutex};

use protocol::{Call, Failure, Member};
use redis::aio::MultiplexedConnection;
use redis::{AsyncConnectionConfig, Client, Cmd, RedisResult};
use serde_json::Value;

/// The connections that no call is using. A call that fails or is canceled does not return its connection.
static IDLE: LazyLock<Mutex<HashMap<Member, Vec<MultiplexedConnection>>>> =
    LazyLock::new(Mutex::default);

#[tokio::main(flavor = "current_thread")]
async fn main() -> std::io::Result<()> {
    protocol::serve(handle).await
}

async fn handle(call: Call) -> Result<Value, Failure> {
    match (call.function.as_str(), call.member) {
        ("set", Some(member)) => query(member, Cmd::set(call.key, call.value)).await,
        ("get", Some(member)) => query(member, Cmd::get(call.key)).await,
        _ => Err(Failure::new("unknown_function", "unknown function")),
    }
}

/// Sends a command once, and only to the called member. Returns null for a key without a value.
async fn query(member: Member, command: Cmd) -> Result<Value, Failure> {
    let mut connection = connection_to(&member)
        .await
        .map_err(|error| Failure::new("unreachable", error).without_effect())?;
    let reply: Option<String> = command
        .query_async(&mut connection)
        .await
        .map_err(|error| Failure::new(error.code().unwrap_or("disconnected"), &error))?;
    IDLE.lock()
        .unwrap()
        .entry(member)
        .or_default()
        .push(connection);
    Ok(reply.into())
}

async fn connection_to(member: &Member) -> RedisResult<MultiplexedConnection> {
    if let Some(connection) = IDLE.lock().unwrap().get_mut(member).and_then(Vec::pop) {
        return Ok(connection);
    }
    // The driver decides when a call has timed out, and then cancels it.
    let config = AsyncConnectionConfig::new().set_response_timeout(None);
    let client = Client::open((member.host.as_str(), member.port))?;
    client
        .get_multiplexed_async_connection_with_config(&config)
        .await
}
