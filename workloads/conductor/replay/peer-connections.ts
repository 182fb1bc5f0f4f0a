import { BlockList, isIPv6 } from "node:net";
import { comparedPods } from "../../../schema/network/groups.ts";
import { type Endpoint, listSockets } from "../../../schema/run/spec.ts";
import type { VersionContext } from "../upgrades/context.ts";
import { type ChainAccess, hasSuccessor, ifAnswered } from "./witnesses.ts";

const sampleEveryMs = 3_000;
/**
 * Matches the remote address of a socket in /proc/net/tcp whose handshake has completed. That includes the closing
 * states, because a node may hang up at once on a peer with another chain.
 */
const connectedSocketPattern = /^ *\d+: \S+ ([0-9A-F]{8}|[0-9A-F]{32}):[0-9A-F]{4} 0[145689B] /gm;

/** Follows the TCP connections between a node without blocks and the pods that could send it the first one. */
export class PeerConnections {
  /** The time at which a connection was first seen, or 0. */
  firstAtMs = 0;
  readonly #context: VersionContext & ChainAccess;
  readonly #node: Endpoint;
  readonly #lastSeenAtMs = new Map<string, number>();
  #dueAtMs = 0;

  constructor(context: VersionContext & ChainAccess, node: Endpoint) {
    this.#context = context;
    this.#node = node;
  }

  /** The peers of the second half of a stall. A node that lost its peers early has had no chance to sync. */
  get recentPeers(): string[] {
    const fromMs = this.#context.now() - this.#context.settings.stallMs / 2;
    return [...this.#lastSeenAtMs].flatMap(([pod, atMs]) => (atMs >= fromMs ? pod : []));
  }

  /** Reads the node's sockets, unless that was done recently. A failed read is no evidence of a connection. */
  async sample(): Promise<void> {
    const { spec, kubernetes, now } = this.#context;
    if (now() < this.#dueAtMs) return;
    this.#dueAtMs = now() + sampleEveryMs;
    const { namespace } = spec.pods;
    const { output = "" } = (await ifAnswered(kubernetes.exec(namespace, this.#node.pod, listSockets))) ?? {};
    const { pods = [] } = (await ifAnswered(kubernetes.pods(namespace))) ?? {};
    const remotes = remoteAddresses(output);
    for (const peer of comparedPods(spec.endpoints).filter(({ pod }) => pod !== this.#node.pod)) {
      const address = pods.find(({ metadata }) => metadata.name === peer.pod)?.status?.podIP;
      if (address === undefined || !remotes.check(address, isIPv6(address) ? "ipv6" : "ipv4")) continue;
      if (!this.#lastSeenAtMs.has(peer.pod) && !(await hasSuccessor(this.#context, peer, 0))) continue;
      this.#lastSeenAtMs.set(peer.pod, now());
      this.firstAtMs ||= now();
    }
  }
}

function remoteAddresses(sockets: string): BlockList {
  const addresses = new BlockList();
  for (const [, hex = ""] of sockets.matchAll(connectedSocketPattern)) {
    // The kernel prints each four bytes of an address as a little-endian number.
    const bytes = Buffer.from(hex, "hex").swap32();
    if (bytes.length === 4) addresses.addAddress(bytes.join("."));
    else addresses.addAddress(bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:"), "ipv6");
  }
  return addresses;
}
