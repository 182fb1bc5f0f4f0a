/** Forwards a loopback port of this network namespace to a Unix socket. Usage: node relay.ts <port> <socket> */
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";

const [port, socket = ""] = process.argv.slice(2);

const server = createServer({ allowHalfOpen: true }, (client) => {
  // A broken connection closes both sides, and the client then reports the error.
  pipeline(client, connect({ path: socket, allowHalfOpen: true }), client, () => client.destroy());
});
server.listen(Number(port), "127.0.0.1", () => process.stdout.write("listening\n"));
