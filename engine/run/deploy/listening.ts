/** Matches the sockets in /proc/net/tcp whose state is `0A` (LISTEN). */
const listeningSocketPattern = /^ *\d+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) \S+ 0A /gm;
/** Matches 127.x.x.x and ::1. The kernel prints each four bytes of an address as a little-endian number. */
const loopbackPattern = /^(.{6}7F|0{24}01000000|0{16}FFFF0000.{6}7F)$/;

/** Explains why the readiness probe on a port fails, based on the addresses that the pod's programs listen on. */
export function listeningProblem(sockets: string, port: number): string {
  const listeners = [...sockets.matchAll(listeningSocketPattern)].map(([, address = "", number = ""]) => {
    // A loopback address is reachable only from the same pod.
    return { port: Number.parseInt(number, 16), isLocal: loopbackPattern.test(address) };
  });
  const here = listeners.filter((listener) => listener.port === port);
  if (here.length > 0 && here.every(({ isLocal }) => isLocal)) {
    return `It listens on port ${port} of 127.0.0.1 only, which other pods cannot reach: make it listen on 0.0.0.0.`;
  }
  if (here.length > 0) return `It listens on port ${port}: fix \`ready\`, or check what the program is waiting for.`;
  const others = [...new Set(listeners.map((listener) => listener.port))].toSorted((a, b) => a - b);
  return others.length === 0
    ? `It listens on no port: make it listen on ${port}, or check what it is waiting for.`
    : `It listens on ${others.join(" and ")}, not on ${port}: fix \`ports\` or the program's port setting.`;
}
