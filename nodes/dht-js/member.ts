import { createHash } from "node:crypto";
import { setMaxListeners } from "node:events";
import { isIPv4, isIPv6 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { identify } from "@libp2p/identify";
import type { PeerId } from "@libp2p/interface";
import { type KadDHT, kadDHT, passthroughMapper } from "@libp2p/kad-dht";
import { ping } from "@libp2p/ping";
import { tcp } from "@libp2p/tcp";
import { multiaddr } from "@multiformats/multiaddr";
import { createLibp2p } from "libp2p";
import type { CID } from "multiformats/cid";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import type { DhtOperationResult, DhtOperations } from "./api.ts";
import { memberId, memberKey } from "./identity.ts";
import { LookupTracker } from "./lookup-tracker.ts";
import type { BootstrapPeer, DhtMemberSettings } from "./settings.ts";

const provideTimeoutMs = 180_000;
const findTimeoutMs = 60_000;
const connectTimeoutMs = 10_000;
const firstRetryMs = 500;
const maxRetryMs = 10_000;
/**
 * The lifetime of provider records in js-libp2p. Provider addresses are kept just as long, because the records are
 * useless without them.
 */
const recordLifetimeMs = 48 * 3_600_000;

/** Adds the routing table, which the published `KadDHT` type omits. */
interface Dht extends KadDHT {
  readonly routingTable: {
    readonly size: number;
    closestPeers(kadId: Uint8Array, options: { readonly count: number }): PeerId[];
  };
}

/** One peer of the DHT network. */
export class Member implements DhtOperations {
  readonly #settings: DhtMemberSettings;
  readonly #node: Awaited<ReturnType<typeof createNode>>;
  readonly #stop = new AbortController();

  private constructor(settings: DhtMemberSettings, node: Awaited<ReturnType<typeof createNode>>) {
    this.#settings = settings;
    this.#node = node;
  }

  /** Listens for peers, and joins the network through the bootstrap peers in the background. */
  static async start(settings: DhtMemberSettings): Promise<Member> {
    const member = new Member(settings, await createNode(settings));
    for (const peer of settings.bootstrap) void member.#stayConnected(peer);
    return member;
  }

  get id(): string {
    return this.#node.peerId.toString();
  }

  get tableSize(): number {
    return this.#dht.routingTable.size;
  }

  /** The reason why this member cannot serve requests yet, or undefined if it is ready. */
  get unready(): string | undefined {
    const { readyPeers } = this.#settings;
    return this.tableSize < readyPeers ? `the routing table has ${this.tableSize} of ${readyPeers} peers` : undefined;
  }

  get description() {
    return {
      id: this.id,
      fleet: this.#settings.fleet,
      client: "js",
      routingTableSize: this.tableSize,
      addresses: this.#node.getMultiaddrs().map((address) => String(address).replace(/\/p2p\/.*/, "")),
    };
  }

  /**
   * Publishes a provider record. js-libp2p sometimes reports success although too few peers stored the record, so the
   * record is republished for as long as each attempt reaches more peers.
   */
  async provide(content: CID): Promise<DhtOperationResult> {
    const route = this.#routeTo(content);
    const signal = timeoutSignal(provideTimeoutMs);
    const start = performance.now();
    let failure = "";
    try {
      if (this.tableSize === 0) throw new Error("the routing table has no peers");
      let stored = await this.#publish(content, route, signal);
      for (let before = 0; stored > before && stored < Math.min(this.#settings.bucketSize, this.tableSize);) {
        before = stored;
        stored = Math.max(stored, await this.#publish(content, route, signal));
      }
      if (stored === 0) throw new Error("no peer took the record");
    } catch (error) {
      failure = messageOf(error);
    }
    return {
      durationMs: performance.now() - start,
      failure,
      peersAsked: route.peersQueried,
      hops: route.hops,
      records: 0,
    };
  }

  /** Publishes the record once and returns the number of peers that stored it. */
  async #publish(content: CID, route: LookupTracker, signal: AbortSignal): Promise<number> {
    let stored = 0;
    for await (const event of this.#dht.provide(content, { signal })) {
      route.add(event);
      if (event.name === "PEER_RESPONSE" && event.messageName === "ADD_PROVIDER") stored += 1;
    }
    return stored;
  }

  /** Looks up the providers of the content and stops at the first record. */
  async find(content: CID, caller: AbortSignal): Promise<DhtOperationResult> {
    const route = this.#routeTo(content);
    const signal = AbortSignal.any([caller, timeoutSignal(findTimeoutMs)]);
    setMaxListeners(0, signal);
    const start = performance.now();
    let durationMs: number | undefined;
    let provider: PeerId | undefined;
    let failure = "not found";
    try {
      if (this.tableSize === 0) throw new Error("the routing table has no peers");
      for await (const event of this.#dht.findProviders(content, { signal })) {
        route.add(event);
        // PROVIDER events omit providers that this member already has a record of, even if it has lost their addresses.
        provider = event.name === "PEER_RESPONSE" ? event.providers[0]?.id : undefined;
        if (provider === undefined) continue;
        durationMs = performance.now() - start;
        failure = "";
        break;
      }
    } catch (error) {
      if (!signal.aborted) failure = messageOf(error);
    }
    durationMs ??= performance.now() - start;
    const outcome = { durationMs, failure, peersAsked: route.peersQueried, hops: route.hops };
    if (provider === undefined) return { ...outcome, records: 0 };
    await this.#disconnectFrom(provider);
    return { ...outcome, records: 1, provider: provider.toString() };
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#node.stop();
  }

  get #dht(): Dht {
    return this.#node.services.dht;
  }

  /** Creates a tracker for a lookup, starting from the closest peers in the routing table. */
  #routeTo(content: CID): LookupTracker {
    const kadId = createHash("sha256").update(content.multihash.bytes).digest();
    return new LookupTracker(this.#dht.routingTable.closestPeers(kadId, { count: this.#settings.bucketSize }));
  }

  /** Closes the connection to a provider, so that the next lookup cannot reuse it. */
  async #disconnectFrom(provider: PeerId): Promise<void> {
    if (provider.equals(this.#node.peerId)) return;
    await this.#node.hangUp(provider).catch(() => undefined); // The connection is already closed.
  }

  /** Redials a bootstrap peer whenever the connection is lost, so that the member rejoins after a partition. */
  async #stayConnected({ podName, host, port }: BootstrapPeer): Promise<void> {
    const { signal } = this.#stop;
    const id = await memberId(this.#settings.groupKey, podName);
    const kind = isIPv4(host) ? "ip4" : isIPv6(host) ? "ip6" : "dns";
    const address = multiaddr(`/${kind}/${host}/tcp/${port}/p2p/${id}`);
    for (let retryMs = firstRetryMs, failed = false; !signal.aborted;) {
      let waitMs = maxRetryMs;
      if (this.#node.getConnections(id).length === 0) {
        try {
          await this.#node.dial(address, { signal: AbortSignal.any([signal, timeoutSignal(connectTimeoutMs)]) });
          log("info", "connected to bootstrap peer", { peer: podName });
          if (failed) await this.#dht.refreshRoutingTable();
          [retryMs, failed] = [firstRetryMs, false];
        } catch (error) {
          if (signal.aborted) return;
          const fields = { peer: podName, address: String(address), error: messageOf(error) };
          if (!failed) log("warn", "bootstrap peer cannot be reached; trying again until it can", fields);
          failed = true;
          waitMs = retryMs;
          retryMs = Math.min(2 * retryMs, maxRetryMs);
        }
      }
      await sleep(waitMs, undefined, { signal }).catch(() => undefined); // `stop()` aborts the sleep.
    }
  }
}

/**
 * Creates the libp2p node. The network is private, so all address types are accepted and the connection limits are
 * raised.
 */
async function createNode(settings: DhtMemberSettings) {
  const { address, peerPort, bucketSize, concurrency, protocol } = settings;
  return await createLibp2p({
    privateKey: await memberKey(settings.groupKey, settings.podName),
    nodeInfo: { name: "orrery-dht-js" },
    addresses: { listen: [`/${isIPv6(address) ? "ip6" : "ip4"}/${address}/tcp/${peerPort}`] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionManager: {
      maxConnections: 2_000,
      inboundConnectionThreshold: 1_000,
      maxIncomingPendingConnections: 1_000,
    },
    peerStore: { maxAddressAge: recordLifetimeMs, maxPeerAge: recordLifetimeMs },
    services: {
      identify: identify(),
      ping: ping(),
      dht: (components: Parameters<ReturnType<typeof kadDHT>>[0]) =>
        kadDHT({
          protocol,
          clientMode: false,
          peerInfoMapper: passthroughMapper,
          kBucketSize: bucketSize,
          alpha: concurrency,
          disjointPaths: 1, // Each path queries `alpha` peers at a time.
          querySelfInterval: 30_000, // The default of 5 minutes leaves the routing tables of a new network sparse.
          networkDialTimeout: { minTimeout: 30_000 }, // Shorter timeouts lose records on a busy machine.
        })(components) as Dht,
    },
  });
}

/**
 * Returns a timeout signal without a listener limit. Each request of a lookup adds a listener, and Node.js warns of a
 * leak above ten.
 */
function timeoutSignal(ms: number): AbortSignal {
  const signal = AbortSignal.timeout(ms);
  setMaxListeners(0, signal);
  return signal;
}
