/** Listens on the address and port that are given as arguments, and hands the socket over to the parent process. */
import { createServer } from "node:net";

const [host, port] = process.argv.slice(2);
const server = createServer();
server.listen(Number(port), host, () => process.send?.("listening", server));
