//! A peer's HTTP interface, for applications beside it and for who measures.

use std::borrow::Cow;
use std::sync::Arc;

use axum::extract::{Path, RawQuery, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::peer::Peer;
use crate::plan::{LONGEST_VALUE, Plan};
use crate::report::Report;

type Refusal = (StatusCode, Cow<'static, str>);
type Shared = State<Arc<Peer>>;

/// A plan, and entries that nobody changes afterwards, by their length in bytes.
#[derive(Deserialize)]
struct Publication {
    plan: Plan,
    #[serde(default)]
    still: Vec<u64>,
}

/// Most entries of a plan, as experiments may ask for.
const MOST_ENTRIES: usize = 10_000;

impl Publication {
    fn problem(&self) -> Option<&'static str> {
        let longest = LONGEST_VALUE as u64;
        if self.still.len() > MOST_ENTRIES || self.still.iter().any(|&bytes| bytes > longest) {
            return Some("still must have at most 10000 entries, of at most 65536 bytes each");
        }
        self.plan.problem()
    }
}

pub fn router(peer: Arc<Peer>) -> Router {
    Router::new()
        .route("/healthz", get(|| async { "ok" }))
        .route("/readyz", get(ready))
        .route("/neighbours", get(neighbours))
        .route("/move", post(move_away))
        .route("/entries/{key}", get(read).put(write))
        .route(
            "/plan",
            get(|State(peer): Shared| async move { Json(peer.plan()) }).put(publish),
        )
        .route("/report", get(report))
        // The whole document as an update of yjs.
        .route("/document", get(|State(peer): Shared| async move { peer.document() }))
        .route("/metrics", get(metrics))
        .with_state(peer)
}

fn joined(peer: &Peer) -> Result<(), Refusal> {
    if peer.has_joined() {
        return Ok(());
    }
    let reason = match peer.coordinator_problem() {
        Some(problem) => format!("it has no neighbours yet: {problem}").into(),
        None => "no neighbour has been reached yet".into(),
    };
    Err((StatusCode::SERVICE_UNAVAILABLE, reason))
}

async fn ready(State(peer): Shared) -> Result<&'static str, Refusal> {
    joined(&peer).map(|()| "ok")
}

async fn neighbours(State(peer): Shared) -> Json<Value> {
    Json(json!({ "name": peer.name, "neighbours": peer.neighbours() }))
}

async fn move_away(State(peer): Shared) -> Json<Value> {
    peer.move_away().await;
    neighbours(State(peer)).await
}

async fn read(State(peer): Shared, Path(key): Path<String>) -> Result<String, Refusal> {
    joined(&peer)?;
    peer.read(&key)
        .ok_or((StatusCode::NOT_FOUND, "there is no such entry".into()))
}

async fn write(State(peer): Shared, Path(key): Path<String>, value: String) -> Result<StatusCode, Refusal> {
    joined(&peer)?;
    peer.write(&key, &value);
    Ok(StatusCode::NO_CONTENT)
}

async fn publish(State(peer): Shared, Json(publication): Json<Publication>) -> Result<StatusCode, Refusal> {
    joined(&peer)?;
    if let Some(problem) = publication.problem() {
        return Err((StatusCode::BAD_REQUEST, problem.into()));
    }
    peer.publish(&publication.plan, &publication.still);
    Ok(StatusCode::NO_CONTENT)
}

/// With `?writers=a,b`, the report has the latencies of only these writers.
async fn report(State(peer): Shared, RawQuery(query): RawQuery) -> Json<Report> {
    let mut report = peer.report();
    if let Some(writers) = query.as_deref().and_then(|query| query.strip_prefix("writers=")) {
        report
            .received
            .retain(|from| writers.split(',').any(|name| *name == *from.writer));
    }
    Json(report)
}

async fn metrics(State(peer): Shared) -> String {
    let figures = [
        ("traffic_bytes_total", peer.traffic() as f64), // over links, headers included
        ("links", peer.neighbours().len() as f64),
        ("oldest_write_seconds", peer.oldest_ms() / 1000.0), // of the peer that was heard of longest ago
        ("document_bytes", peer.document().len() as f64),
    ];
    figures
        .map(|(name, value)| format!("orrery_mesh_{name} {value}\n"))
        .concat()
}
