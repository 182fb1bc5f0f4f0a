import { type AddressInfo, createServer, type Socket } from "node:net";

/**
 * A stub HTTP server for benchmarking load generators, run as a separate process. It returns a short fixed response to
 * every GET, so that the generator is the bottleneck. In stall mode, it holds all responses during the first 100 ms of
 * each second. One in ten requests then waits up to 100 ms, and the p99 of evenly spaced requests is 90 ms.
 *
 * Each message from the parent process turns stall mode on or off. The reply contains the number of requests so far.
 */
const stallMs = 100;
const response = "HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\nvalue";

let requests = 0;
let stalls = false;
const heldReplies: (() => void)[] = [];

const isStalled = (): boolean => stalls && Date.now() % 1000 < stallMs;

function serve(socket: Socket): void {
  socket.setNoDelay(true);
  socket.on("error", () => socket.destroy()); // The load generator has exited.
  socket.on("data", (chunk) => {
    const count = chunk.toString("latin1").split("\r\n\r\n").length - 1;
    requests += count;
    const reply = () => socket.write(response.repeat(count));
    if (!isStalled()) reply();
    else if (heldReplies.push(reply) === 1) setTimeout(release, stallMs - (Date.now() % 1000));
  });
}

function release(): void {
  if (isStalled()) setTimeout(release, 1);
  else for (const reply of heldReplies.splice(0)) reply();
}

const server = createServer(serve).listen(0, "127.0.0.1", () => {
  process.send?.({ port: (server.address() as AddressInfo).port });
});
process.on("message", (message: { readonly stalls: boolean }) => {
  stalls = message.stalls;
  process.send?.({ requests });
});
process.on("disconnect", () => process.exit());
