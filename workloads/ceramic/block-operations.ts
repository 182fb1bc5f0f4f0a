import { encodeCar } from "../../nodes/shared/car.ts";
import type { Connector, OperationContext, Outcome } from "../core/connector.ts";
import { mapLimited } from "../core/map-limited.ts";
import { derivedSeed, Signer } from "./did.ts";
import { modelDefinition, newContent } from "./documents.ts";
import { createBlock, type IpfsBlock, IpfsPeer } from "./ipfs.ts";
import { outcomeOf } from "./peer.ts";
import { peerOf, retryUntil, type SetupContext } from "./setup.ts";
import { documentGenesis, modelGenesis, streamId, streamTypes } from "./streams.ts";

const readBackLimitMs = 15_000;

/** The operations that one worker sends directly to IPFS, bypassing js-ceramic. */
export class BlockOperations {
  readonly operations: Connector["operations"];
  readonly #setup: SetupContext;
  readonly #peers: readonly IpfsPeer[];
  readonly #signer: Signer;
  /** The blocks stored during the load, by CID, each with the peer that stored it. */
  readonly #stored = new Map<string, { readonly block: IpfsBlock; readonly peer: IpfsPeer }>();

  private constructor(setup: SetupContext, peers: readonly IpfsPeer[]) {
    this.#setup = setup;
    this.#peers = peers;
    this.#signer = new Signer(derivedSeed(setup.secret, `orrery/ceramic/${setup.spec.run}/${setup.worker}/events`));
    this.operations = {
      ipfs_put: (context) => this.#put(context),
      ipfs_get: (context) => this.#get(context),
      recon_event: (context) => this.#event(context),
    };
  }

  /**
   * Prepares what the workload's operations need: stores one block per author for `ipfs_get`, and registers every
   * ceramic-one peer's interest in the run's model for `recon_event`.
   */
  static async prepare(setup: SetupContext): Promise<BlockOperations> {
    const peers = setup.peers.map(({ endpoint }) => new IpfsPeer(endpoint));
    const self = new BlockOperations(setup, peers);
    const { operations } = setup.spec;
    if (operations.ipfs_get !== undefined && setup.worker === 0) {
      await mapLimited(Array.from({ length: setup.parameters.authors }), async (_, author) => {
        const peer = self.#peerOf(author, 0);
        await retryUntil(setup, `a block could not be stored at ${peer.endpoint.pod}`, (limitMs) =>
          peer.put(self.#blockOf(author), { limitMs }),
        );
      });
    }
    if (operations.recon_event !== undefined) {
      await mapLimited(peers, (peer) =>
        retryUntil(setup, `${peer.endpoint.pod} did not accept an interest`, (limitMs) =>
          peer.registerInterest(self.#model(), { limitMs }),
        ),
      );
    }
    return self;
  }

  /**
   * Reads a block back from the peer that stored it. Returns its CID if the content matches, null if it does not, and
   * undefined if the key is not one of this worker's blocks.
   */
  async readBack(key: string): Promise<string | null | undefined> {
    const stored = this.#stored.get(key);
    if (stored === undefined) {
      return undefined;
    }
    const reply = await stored.peer.get(stored.block, { limitMs: readBackLimitMs });
    if (!reply.ok && reply.code !== "malformed") {
      throw new Error(reply.code);
    }
    return reply.ok ? key : null;
  }

  async close(): Promise<void> {
    await Promise.all(this.#peers.map((peer) => peer.close()));
  }

  async #put({ sequence, random, headers, remainingMs }: OperationContext): Promise<Outcome> {
    const { spec, worker, parameters } = this.#setup;
    const author = random.below(parameters.authors);
    const peer = this.#peerOf(author, worker);
    const block = createBlock(`${spec.run}/${worker}/${sequence}`, author);
    const key = block.cid.toString();
    this.#stored.set(key, { block, peer });
    const reply = await peer.put(block, { headers, limitMs: remainingMs() });
    return { ...outcomeOf(peer, reply), write: { key, value: key, lingering: false } };
  }

  /** Reads a block that the first worker stored during setup. Any other peer has to fetch it over the network. */
  async #get({ random, headers, remainingMs }: OperationContext): Promise<Outcome> {
    const { worker, parameters } = this.#setup;
    const author = random.below(parameters.authors);
    const peer = this.#peerOf(author, worker);
    return outcomeOf(peer, await peer.get(this.#blockOf(author), { headers, limitMs: remainingMs() }));
  }

  async #event({ sequence, random, headers, remainingMs }: OperationContext): Promise<Outcome> {
    const { spec, worker } = this.#setup;
    const peer = this.#peerOf(random.below(this.#setup.parameters.authors), worker);
    const content = newContent("kilobyte", this.#signer.did, sequence, random);
    const unique = new TextEncoder().encode(`${spec.run}/${worker}/${sequence}`);
    const { blocks } = documentGenesis(this.#signer, this.#model(), content, unique);
    return outcomeOf(peer, await peer.submitEvent(encodeCar(blocks), { headers, limitMs: remainingMs() }));
  }

  #blockOf(author: number): IpfsBlock {
    return createBlock(this.#setup.spec.run, author);
  }

  /** Returns the ID of the run's model, which is shared by all workers and unique to the run. */
  #model(): string {
    const { admin, spec } = this.#setup;
    return streamId(
      streamTypes.model,
      modelGenesis(admin, modelDefinition(`orrery-events-${spec.run}`, "kilobyte")).cid,
    );
  }

  #peerOf(author: number, worker: number): IpfsPeer {
    return peerOf(this.#setup, this.#peers, worker, author);
  }
}
