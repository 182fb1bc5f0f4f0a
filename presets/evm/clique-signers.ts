/** Derives the signers of a Clique chain from its last checkpoint and the votes since then (EIP-225). */

/** The effect of one block on the signers. */
export interface CliqueStep {
  readonly hash: string;
  readonly parent: string;
  readonly height: number;
  /** The signers that the genesis or a checkpoint lists. */
  readonly checkpoint?: readonly string[];
  readonly vote?: Vote;
}

interface Vote {
  readonly voter: string;
  readonly candidate: string;
  readonly adds: boolean;
}

interface Snapshot {
  readonly signers: readonly string[];
  readonly votes: readonly Vote[];
}

/** One block waits for at most this many of its ancestors. Later blocks continue the search for the checkpoint. */
const maxReadsPerBlock = 64;

/** Tracks the signers by block hash, so that each branch of a fork has its own. */
export class CliqueSigners {
  readonly #snapshots = new Map<string, Snapshot>();
  /** The blocks whose ancestors are not all known yet. */
  readonly #steps = new Map<string, CliqueStep>();
  readonly #reads = new Map<string, Promise<CliqueStep | undefined>>();

  get isEmpty(): boolean {
    return this.#snapshots.size + this.#steps.size === 0;
  }

  /** Returns the signers that may seal a child of a block, if they are known. */
  after(hash: string): readonly string[] | undefined {
    return this.#snapshots.get(hash)?.signers;
  }

  /** Adds a block, and reads the ancestors that decide who may seal it. */
  async add(block: CliqueStep, read: (height: number) => Promise<CliqueStep | undefined>): Promise<void> {
    const path = [block];
    let reads = 0;
    for (let step = block; step.height > 0 && !this.#snapshots.has(step.parent);) {
      this.#steps.set(step.hash, step);
      if (step !== block && step.checkpoint !== undefined) break;
      if (!this.#steps.has(step.parent) && ++reads > maxReadsPerBlock) return;
      const parent = this.#steps.get(step.parent) ?? (await this.#readParent(step, read));
      if (parent?.hash !== step.parent) return;
      path.push(parent);
      step = parent;
    }
    for (const { hash, parent, checkpoint, vote } of path.reverse()) {
      const before = checkpoint === undefined ? this.#snapshots.get(parent) : { signers: checkpoint, votes: [] };
      if (before !== undefined) this.#snapshots.set(hash, vote === undefined ? before : applyVote(before, vote));
      this.#steps.delete(hash);
    }
  }

  /** Concurrent searches share their requests. */
  #readParent({ parent, height }: CliqueStep, read: (height: number) => Promise<CliqueStep | undefined>) {
    const reading = this.#reads.get(parent) ?? read(height - 1).finally(() => this.#reads.delete(parent));
    this.#reads.set(parent, reading);
    return reading;
  }
}

function applyVote({ signers, votes: earlier }: Snapshot, vote: Vote): Snapshot {
  const { voter, candidate, adds } = vote;
  const isSigner = signers.includes(candidate);
  const votes = earlier.filter((one) => one.voter !== voter || one.candidate !== candidate);
  if (adds !== isSigner) votes.push(vote);
  if (2 * votes.filter((one) => one.candidate === candidate).length <= signers.length) return { signers, votes };
  return {
    signers: isSigner ? signers.filter((signer) => signer !== candidate) : [...signers, candidate].sort(),
    votes: votes.filter((one) => one.candidate !== candidate && one.voter !== candidate),
  };
}
