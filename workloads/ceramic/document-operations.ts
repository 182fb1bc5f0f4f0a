import { isDeepStrictEqual } from "node:util";
import { type Connector, type OperationContext, type Outcome, overruled } from "../core/connector.ts";
import type { Random } from "../core/random.ts";
import type { CreatedDocument } from "./anchors.ts";
import type { Author, AuthoredDocument, AuthorPool } from "./authors.ts";
import { type Content, indexedFields, modelDefinition, patchOf, randomChange } from "./documents.ts";
import { type CallOptions, type CeramicPeer, outcomeOf, type Reply, type StreamState } from "./peer.ts";
import { newDocument, type SetupContext } from "./setup.ts";
import { commitId, documentChange, modelGenesis, streamId, streamTypes } from "./streams.ts";
import type { WriteOrder } from "./write-order.ts";

/** The minimum remaining time for a retry. */
const minAttemptMs = 20;
const readBackLimitMs = 5_000;
const countLimitMs = 5_000;
/**
 * The maximum number of documents that an author keeps for later operations. Further documents are created but not
 * reused.
 */
const maxDocumentsPerAuthor = 1_000;

/** The document operations of one worker's authors. */
export class DocumentOperations {
  readonly operations: Connector["operations"];
  readonly #setup: SetupContext;
  readonly #order: WriteOrder;
  /** For each document, the peer that received its last write and the last acknowledged update. */
  readonly #lastWrites = new Map<string, { readonly peer: CeramicPeer; readonly last?: Change }>();
  /** Whether created documents are kept for later operations. */
  readonly #keepsDocuments: boolean;
  readonly #models: ReadonlySet<string>;
  readonly #created: CreatedDocument[] = [];

  constructor(place: SetupContext, pool: AuthorPool, order: WriteOrder) {
    this.#setup = place;
    this.#order = order;
    this.#keepsDocuments = Object.keys(place.spec.operations).some((name) =>
      ["update", "read", "query"].includes(name),
    );
    this.#models = new Set(pool.authors.flatMap(({ models }) => Object.values(models)));
    const asAuthor =
      (work: (author: Author, context: OperationContext) => Promise<Outcome>) =>
      async (context: OperationContext): Promise<Outcome> =>
        (await pool.withAuthor(context.random, context.remainingMs(), (author) => work(author, context))) ?? {
          ok: false,
          code: "no_author",
          endpoint: -1,
          attempts: 0,
        };
    this.operations = {
      create: asAuthor((author, context) => this.#create(author, context)),
      update: asAuthor((author, context) => this.#update(author, context)),
      read: asAuthor((author, context) => this.#read(author, context)),
      query: asAuthor((author, context) => this.#query(author, context)),
      index_model: asAuthor((author, context) => this.#indexModel(author, context)),
    };
  }

  /**
   * Counts the documents of this worker's models in a peer's index. The first worker is responsible for shared models.
   *
   * @throws Error if the peer does not return a count
   */
  async countDocuments(ordinal: number): Promise<number> {
    const peer = this.#setup.peers.find(({ endpoint }) => endpoint.ordinal === ordinal);
    let sum = 0;
    for (const model of this.#models) {
      const reply = await peer?.count(model, { limitMs: countLimitMs });
      if (reply?.ok !== true) {
        throw new Error(reply?.why ?? `there is no peer ${ordinal}`);
      }
      sum += reply.value;
    }
    return sum;
  }

  /** The documents whose creation was acknowledged. */
  get created(): readonly CreatedDocument[] {
    return this.#created;
  }

  /** Reads a document's content from the peer that received its last write. */
  async readBack(key: string): Promise<string | typeof overruled> {
    const { peer, last } = this.#lastWrites.get(key) ?? {};
    const reply = await peer?.read(key, { limitMs: readBackLimitMs });
    if (reply?.ok !== true) {
      throw new Error(reply?.code ?? "nobody acknowledged it");
    }
    return last !== undefined && isOverruled(last, reply.value.log) ? overruled : serializeContent(reply.value.content);
  }

  async #create(author: Author, context: OperationContext): Promise<Outcome> {
    const shape = pickRandom(this.#setup.parameters.shapes, context.random);
    const name = `${this.#setup.spec.run}/${this.#setup.worker}/${context.sequence}`;
    const created = newDocument(author, shape, { index: author.documents.length, name, random: context.random });
    const { document, genesis, content } = created;
    const event = commitId(streamTypes.document, document.genesis, genesis.cid);
    this.#order.add(document.streamId, event);
    const reply = await author.peer.create(streamTypes.document, genesis, callOptionsOf(context));
    this.#lastWrites.set(document.streamId, { peer: author.peer });
    const write = { key: document.streamId, value: serializeContent(content), lingering: false };
    if (reply.ok && this.#setup.parameters.anchors !== undefined) {
      this.#created.push({ id: document.streamId, peer: author.peer });
    }
    if (reply.ok && this.#keepsDocuments && author.documents.length < maxDocumentsPerAuthor) {
      author.documents.push({ ...document, state: reply.value });
    }
    return { ...outcomeOf(author.peer, reply), write, ...(reply.ok ? { event } : {}) };
  }

  /**
   * Updates a document. A rejected update is retried once, because the peer may have a newer commit, such as an anchor.
   */
  async #update(author: Author, context: OperationContext): Promise<Outcome> {
    const document = pickRandom(author.documents, context.random);
    for (let attempts = 1; ; attempts += 1) {
      const before = await this.#stateOf(author, document, context);
      if (!before.ok) {
        return outcomeOf(author.peer, before, attempts);
      }
      const fields = randomChange(document.shape, before.value.content, context.random);
      const { genesis, streamId: stream } = document;
      const commit = documentChange(author.signer, genesis, before.value.tip, patchOf(fields));
      const event = commitId(streamTypes.document, genesis, commit.cid);
      this.#order.add(stream, event);
      document.state = undefined;
      const reply = await author.peer.change(stream, commit, callOptionsOf(context));
      const value = serializeContent({ ...before.value.content, ...fields });
      const write = { key: stream, value, lingering: attempts > 1, cumulative: true } as const;
      this.#lastWrites.set(stream, { ...this.#lastWrites.get(stream), peer: author.peer });
      if (reply.ok) {
        document.state = reply.value;
        const isApplied = reply.value.tip.equals(commit.cid);
        if (isApplied) {
          const last = { commit: commit.cid.toString(), after: before.value.tip.toString() };
          this.#lastWrites.set(stream, { peer: author.peer, last });
        }
        return isApplied
          ? { ...outcomeOf(author.peer, reply, attempts), write, event }
          : { ...outcomeOf(author.peer, failure("conflict"), attempts), write };
      }
      if (reply.status === undefined || attempts > 1 || context.remainingMs() < minAttemptMs) {
        return { ...outcomeOf(author.peer, reply, attempts), write };
      }
    }
  }

  async #read(author: Author, context: OperationContext): Promise<Outcome> {
    const document = pickRandom(author.documents, context.random);
    const known = document.state;
    const reply = await author.peer.read(document.streamId, callOptionsOf(context));
    if (!reply.ok) {
      return outcomeOf(author.peer, reply);
    }
    document.state = reply.value;
    return known === undefined || isDeepStrictEqual(known.content, reply.value.content)
      ? outcomeOf(author.peer, reply)
      : outcomeOf(author.peer, failure("stale"));
  }

  /**
   * Queries one of the author's documents by its name and one other field. The index must return the current content.
   */
  async #query(author: Author, context: OperationContext): Promise<Outcome> {
    const { random } = context;
    const document = pickRandom(
      author.documents.filter(({ shape }) => shape !== "small"),
      random,
    );
    const state = await this.#stateOf(author, document, context);
    if (!state.ok) {
      return outcomeOf(author.peer, state);
    }
    const { content } = state.value;
    const field = pickRandom(["tpe", "description"], random);
    const model = author.models[document.shape];
    if (content.name === undefined || content[field] === undefined || model === undefined) {
      return outcomeOf(author.peer, failure("malformed"));
    }
    const reply = await author.peer.query(
      model,
      { name: content.name, [field]: content[field] },
      callOptionsOf(context),
    );
    const found = reply.ok && reply.value.some((one) => isDeepStrictEqual(one, content));
    return reply.ok && !found ? outcomeOf(author.peer, failure("wrong_answer")) : outcomeOf(author.peer, reply);
  }

  async #indexModel(author: Author, context: OperationContext): Promise<Outcome> {
    const { spec, worker, parameters, admin } = this.#setup;
    const shape = pickRandom(parameters.shapes, context.random);
    const name = `orrery-${shape}-${spec.run}-${worker}-new-${context.sequence}`;
    const genesis = modelGenesis(author.signer, modelDefinition(name, shape));
    const created = await author.peer.create(streamTypes.model, genesis, callOptionsOf(context));
    if (!created.ok) {
      return outcomeOf(author.peer, created);
    }
    const model = { streamID: streamId(streamTypes.model, genesis.cid), indices: indexedFields(shape) };
    return outcomeOf(author.peer, await author.peer.index([model], admin, callOptionsOf(context)));
  }

  async #stateOf(author: Author, document: AuthoredDocument, context: OperationContext) {
    if (document.state !== undefined) {
      return { ok: true, value: document.state } as const;
    }
    const reply = await author.peer.read(document.streamId, callOptionsOf(context));
    document.state = reply.ok ? reply.value : undefined;
    return reply;
  }
}

/** A commit and its predecessor. */
interface Change {
  readonly commit: string;
  readonly after: string;
}

/** The type code of an anchor commit in a stream's log. */
const anchorCommitType = 2;

/**
 * Returns true if an anchor commit displaced an update. An anchor of the previous state conflicts with the update, and
 * js-ceramic keeps the anchored branch.
 */
function isOverruled({ commit, after }: Change, log: StreamState["log"]): boolean {
  const place = log.findIndex(({ cid }) => cid === after) + 1;
  return log[place]?.type === anchorCommitType && log.every(({ cid }) => cid !== commit);
}

const callOptionsOf = ({ headers, remainingMs }: OperationContext): CallOptions => ({
  headers,
  limitMs: remainingMs(),
});

/**
 * Picks a random item. The list is never empty, because parameters that would leave an author without documents are
 * rejected.
 */
const pickRandom = <T>(list: readonly T[], random: Random): T => list[random.below(list.length)] as T;

const failure = (code: string): Reply<never> => ({ ok: false, code, why: code });

/** Serializes content in a canonical form that does not depend on field order. */
function serializeContent(content: Content): string {
  return JSON.stringify(Object.entries(content).sort(([a], [b]) => (a < b ? -1 : 1)));
}
