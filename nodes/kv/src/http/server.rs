//! Connections of clients: so many at a time, each with small buffers, and none for ever on which nothing moves.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use hyper::StatusCode;
use hyper::header::{CONNECTION, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use socket2::SockRef;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::time::sleep;
use tracing::{debug, warn};

use super::{App, answer, failure, text};

/// Bytes that a connection reads or writes at a time.
pub const BUFFER: usize = 16 << 10;
/// A connection ends when nothing has moved on it for so long. Clients close idle ones earlier (the driver after 60 s, Go
/// after 90 s), so that none sends a request just when its connection ends here.
pub const SILENCE: Duration = Duration::from_secs(120);

/// Serves clients until `stop`, and then finishes open requests. Until there is an `app`, the node waits for its data file.
/// The kernel keeps connections waiting beyond `most`. Those on which nothing moves for `silence` end.
/// The last eighth of `most` is not available for keep-alive: idle connections of a driver must not lock out readiness probes.
pub async fn serve(
    listener: TcpListener,
    app: Arc<OnceLock<App>>,
    mut stop: watch::Receiver<bool>,
    most: usize,
    silence: Duration,
) {
    let slots = Arc::new(Semaphore::new(most));
    loop {
        let accept = async {
            let slot = slots.clone().acquire_owned().await;
            (slot, listener.accept().await)
        };
        let (slot, accepted) = tokio::select! {
            accepted = accept => accepted,
            () = is_true(&mut stop) => break,
        };
        match accepted {
            Ok((stream, _)) => {
                let (app, stop, slots) = (app.clone(), stop.clone(), slots.clone());
                let is_crowded = move || slots.available_permits() < most / 8;
                tokio::spawn(async move {
                    serve_one(stream, app, stop, silence, is_crowded).await;
                    drop(slot);
                });
            }
            Err(error) => {
                warn!(%error, "cannot accept a connection");
                sleep(Duration::from_millis(100)).await;
            }
        }
    }
    // All are free when the last connection has ended; this semaphore is never closed.
    let _all = slots.acquire_many(most as u32).await;
}

async fn serve_one(
    stream: TcpStream,
    app: Arc<OnceLock<App>>,
    mut stop: watch::Receiver<bool>,
    silence: Duration,
    is_crowded: impl Fn() -> bool + Clone,
) {
    // The kernel ends connections whose clients do not take what they are sent.
    let timed = SockRef::from(&stream).set_tcp_user_timeout(Some(silence));
    if let Err(error) = timed.and_then(|()| stream.set_nodelay(true)) {
        debug!(%error, "cannot set up a connection");
        return;
    }
    let service = service_fn(|request| {
        let (app, is_crowded) = (app.clone(), is_crowded.clone());
        async move {
            let mut response = match app.get() {
                Some(app) => answer(app, request).await,
                None if request.uri().path() == "/healthz" => text("waiting for the data file\n"),
                None => {
                    let reason = "the data file is not open; another process may have it, and then has to end first";
                    failure(StatusCode::SERVICE_UNAVAILABLE, "not_ready", reason)
                }
            };
            // Announcing the close in a response cannot race with the client's next request, as closing an idle connection can.
            if is_crowded() {
                let close = HeaderValue::from_static("close");
                response.headers_mut().insert(CONNECTION, close);
            }
            Ok::<_, Infallible>(response)
        }
    });
    let mut builder = http1::Builder::new();
    builder
        .timer(TokioTimer::new())
        .header_read_timeout(silence)
        .max_buf_size(BUFFER);
    let mut connection = pin!(builder.serve_connection(TokioIo::new(stream), service));
    let ended = tokio::select! {
        ended = connection.as_mut() => ended,
        () = is_true(&mut stop) => {
            connection.as_mut().graceful_shutdown();
            connection.await
        }
    };
    if let Err(error) = ended {
        debug!(%error, "a connection ends");
    }
}

async fn is_true(stop: &mut watch::Receiver<bool>) {
    // An error means that the sender is gone, which says the same.
    let _gone = stop.wait_for(|stop| *stop).await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    async fn ask(client: &mut TcpStream) -> String {
        client
            .write_all(b"GET /healthz HTTP/1.1\r\nhost: kv\r\n\r\n")
            .await
            .unwrap();
        let mut answer = [0; 12];
        client.read_exact(&mut answer).await.unwrap();
        String::from_utf8_lossy(&answer).into_owned()
    }

    #[tokio::test]
    async fn a_connection_that_stands_still_makes_room_for_another() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (_running, stop) = watch::channel(false);
        tokio::spawn(serve(listener, Arc::default(), stop, 1, Duration::from_millis(200)));
        let mut first = TcpStream::connect(address).await.unwrap();
        assert_eq!(ask(&mut first).await, "HTTP/1.1 200");
        let mut next = TcpStream::connect(address).await.unwrap();
        assert_eq!(ask(&mut next).await, "HTTP/1.1 200");
        let mut rest = Vec::new();
        first.read_to_end(&mut rest).await.unwrap(); // the first one has ended
    }

    #[tokio::test]
    async fn idle_connections_do_not_lock_out_new_clients() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (_running, stop) = watch::channel(false);
        tokio::spawn(serve(listener, Arc::default(), stop, 16, SILENCE));
        let mut idle = Vec::new();
        for _ in 0..32 {
            let mut client = TcpStream::connect(address).await.unwrap();
            let answer = tokio::time::timeout(SILENCE / 4, ask(&mut client)).await;
            assert_eq!(answer.expect("the client was accepted"), "HTTP/1.1 200");
            idle.push(client);
        }
        // A connection that was accepted before the limit was near is kept alive.
        let mut rest = [0; 512];
        let length = idle[0].read(&mut rest).await.unwrap();
        assert!(!String::from_utf8_lossy(&rest[..length]).contains("connection: close"));
        assert_eq!(ask(&mut idle[0]).await, "HTTP/1.1 200");
    }
}
