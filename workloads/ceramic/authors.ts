import type { CID } from "multiformats/cid";
import type { DocumentShape } from "../../schema/systems/ceramic-workload.ts";
import type { Random } from "../core/random.ts";
import type { Signer } from "./did.ts";
import type { CeramicPeer, StreamState } from "./peer.ts";

/** A document that belongs to an author, with its last known state on the author's peer. */
export interface AuthoredDocument {
  readonly streamId: string;
  readonly genesis: CID;
  readonly shape: DocumentShape;
  /** Undefined if an update had an unknown outcome. The state is then read again before the next update. */
  state: Pick<StreamState, "content" | "tip"> | undefined;
}

/** A simulated user, with a signing key, an assigned peer and a list of documents. */
export interface Author {
  readonly index: number;
  readonly signer: Signer;
  readonly peer: CeramicPeer;
  /** The stream ID of the model for each document shape. */
  readonly models: Readonly<Partial<Record<DocumentShape, string>>>;
  readonly documents: AuthoredDocument[];
}

/**
 * A pool of authors in which each performs one operation at a time. Concurrent updates of a document would conflict,
 * and Ceramic would drop one of them.
 */
export class AuthorPool {
  readonly authors: readonly Author[];
  readonly #busy = new Set<Author>();
  /** The callers that are waiting for a free author, in arrival order. */
  readonly #waiting = new Set<(author?: Author) => void>();

  constructor(authors: readonly Author[]) {
    this.authors = authors;
  }

  /**
   * Runs `work` with a free author, searching from a random position. Waits if all authors are busy.
   *
   * @returns undefined if no author became free within the time limit
   */
  async withAuthor<T>(random: Random, limitMs: number, work: (author: Author) => Promise<T>): Promise<T | undefined> {
    const first = random.below(this.authors.length);
    const isFree = (author: Author) => !this.#busy.has(author);
    const free = this.authors.slice(first).find(isFree) ?? this.authors.find(isFree);
    const author = free ?? (await this.#wait(limitMs));
    if (author === undefined) return undefined;
    this.#busy.add(author);
    try {
      return await work(author);
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#busy.delete(author);
      else next(author);
    }
  }

  #wait(limitMs: number): Promise<Author | undefined> {
    return new Promise((resolve) => {
      const serve = (author?: Author): void => {
        clearTimeout(timer);
        this.#waiting.delete(serve);
        resolve(author);
      };
      const timer = setTimeout(serve, Math.max(0, limitMs));
      this.#waiting.add(serve);
    });
  }
}
