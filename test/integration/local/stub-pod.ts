/** A port of an example experiment, as declared in a pod specification. */
export interface Port {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

/** An address and a port that a stub pod tries to connect to. */
export interface Attempt extends Port {
  readonly address: string;
}

/** The port on which a stub pod accepts a list of connection attempts and returns the attempts that succeeded. */
export const controlPort = 2_000;

/**
 * Returns the script of a stub pod that replaces an experiment's program. The stub responds on every given port, and
 * connects to the ports of other pods on request.
 */
export const stubPodScript = (ports: readonly Port[]): string => `
const net = require("node:net");
const dgram = require("node:dgram");

for (const { protocol, port } of ${JSON.stringify(ports)}) {
  if (protocol === "tcp") {
    net.createServer((socket) => socket.on("error", () => {}).end()).listen(port);
  } else {
    const socket = dgram.createSocket("udp4", (message, from) => socket.send(message, from.port, from.address));
    socket.bind(port);
  }
}

const attempts = {
  tcp: (address, port) => new Promise((done) => {
    const socket = net.connect({ host: address, port, timeout: 5000 });
    const end = (answered) => () => { socket.destroy(); done(answered); };
    socket.once("connect", end(true)).once("timeout", end(false)).on("error", end(false));
  }),
  udp: (address, port) => new Promise((done) => {
    const socket = dgram.createSocket("udp4");
    let tries = 0;
    const end = (answered) => { clearInterval(timer); socket.close(); done(answered); };
    const timer = setInterval(() => { if (++tries > 10) end(false); else socket.send("?", () => {}); }, 200);
    socket.once("message", () => end(true)).on("error", () => {});
    socket.connect(port, address);
  }),
};

require("node:http").createServer(async (request, answer) => {
  let text = "";
  for await (const part of request) text += part;
  const wanted = JSON.parse(text);
  const answered = await Promise.all(wanted.map(({ protocol, address, port }) => attempts[protocol](address, port)));
  answer.end(JSON.stringify(wanted.filter((_, index) => answered[index])));
}).listen(${controlPort});
`;
