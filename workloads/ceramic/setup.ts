import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { z } from "zod";
import type { RunSpec } from "../../schema/run/spec.ts";
import { setUpLimitMs } from "../../schema/run/time-limits.ts";
import type { ceramicParameters, DocumentShape } from "../../schema/systems/ceramic-workload.ts";
import { mapLimited } from "../core/map-limited.ts";
import { hashText, type Random, seededRandom } from "../core/random.ts";
import type { Author, AuthoredDocument } from "./authors.ts";
import { derivedSeed, Signer } from "./did.ts";
import { indexedFields, modelDefinition, newContent } from "./documents.ts";
import type { CeramicPeer, Reply } from "./peer.ts";
import { documentGenesis, modelGenesis, streamId, streamTypes } from "./streams.ts";

export type CeramicParameters = z.output<typeof ceramicParameters>;

/** The inputs for one worker's setup before the load. */
export interface SetupContext {
  readonly spec: Pick<RunSpec, "run" | "seed" | "operations">;
  readonly worker: number;
  readonly parameters: CeramicParameters;
  readonly peers: readonly CeramicPeer[];
  /** An identity that is an admin on every peer. */
  readonly admin: Signer;
  /** The secret that authors' keys are derived from. */
  readonly secret: Uint8Array;
  /** The deadline for the setup, on the `performance.now` clock. */
  readonly untilMs: number;
}

const requestLimitMs = 30_000;
const retryDelayMs = 500;

/**
 * Reads the admin's 32-byte private key.
 *
 * @throws Error if the network provides no credentials, or the key is invalid
 */
export async function readSecret(credentials: string | undefined): Promise<Uint8Array> {
  if (credentials === undefined) {
    throw new Error("the network provides no credentials; a Ceramic network must provide admin-seed");
  }
  const text = (await readFile(join(credentials, "admin-seed"), "utf8")).trim();
  if (!/^[0-9a-f]{64}$/i.test(text)) {
    throw new Error("admin-seed of the network's credentials is not 32 bytes in hex");
  }
  return Buffer.from(text, "hex");
}

/** Creates one worker's authors with their models and initial documents, and makes every peer index the models. */
export async function prepareAuthors(place: SetupContext): Promise<Author[]> {
  const { parameters, worker, peers } = place;
  const signers = Array.from({ length: parameters.authors }, (_, index) => signerOf(place, index));
  const hasModelPerAuthor = parameters.model === "author";
  const modelOwners = hasModelPerAuthor ? signers : [place.admin];
  const models = await mapLimited(modelOwners, (signer, index) =>
    createModels(place, signer, hasModelPerAuthor ? `${worker}-${index}` : "shared"),
  );
  const authors = signers.map((signer, index) => ({
    index,
    signer,
    peer: peerOf(place, peers, worker, index),
    models: models[hasModelPerAuthor ? index : 0] ?? {},
    documents: [] as AuthoredDocument[],
  }));
  await indexEverywhere(place, models);
  await mapLimited(authors, (author) => createDocuments(place, author));
  return authors;
}

/** The stream ID of the model for each document shape. */
type Models = Partial<Record<DocumentShape, string>>;

function signerOf({ spec, parameters, admin, secret, worker }: SetupContext, index: number): Signer {
  return parameters.did === "shared"
    ? admin
    : new Signer(derivedSeed(secret, `orrery/ceramic/${spec.run}/${spec.seed}/${worker}/${index}`));
}

/** Returns the peer that an author of a worker always uses. */
export function peerOf<Peer>(
  { parameters }: SetupContext,
  peers: readonly Peer[],
  worker: number,
  author: number,
): Peer {
  const place = { first: 0, worker, spread: worker + author }[parameters.peers];
  return peers[place % peers.length] as Peer;
}

/**
 * Creates one model per document shape. The names are unique to the run, so that documents of other runs are never
 * counted.
 */
async function createModels(place: SetupContext, signer: Signer, owner: string): Promise<Models> {
  const { parameters, peers, worker, spec } = place;
  const peer = peerOf(place, peers, worker, 0);
  const models: Models = {};
  for (const shape of parameters.shapes) {
    const genesis = modelGenesis(signer, modelDefinition(`orrery-${shape}-${spec.run}-${owner}`, shape));
    await retryUntil(place, `a model could not be created at ${peer.endpoint.pod}`, (limitMs) =>
      peer.create(streamTypes.model, genesis, { limitMs }),
    );
    models[shape] = streamId(streamTypes.model, genesis.cid);
  }
  return models;
}

async function indexEverywhere(place: SetupContext, models: readonly Models[]): Promise<void> {
  const wanted = models.flatMap((byShape) =>
    Object.entries(byShape).map(([shape, streamID]) => ({
      streamID,
      indices: indexedFields(shape as DocumentShape),
    })),
  );
  await mapLimited(place.peers, (peer) =>
    retryUntil(place, `${peer.endpoint.pod} did not index the models`, (limitMs) =>
      peer.index(wanted, place.admin, { limitMs }),
    ),
  );
}

async function createDocuments(place: SetupContext, author: Author): Promise<void> {
  const { parameters, spec, worker } = place;
  const random = seededRandom(spec.seed, worker, author.index, hashText("documents"));
  for (const shape of parameters.shapes) {
    for (let index = 0; index < parameters.documents; index += 1) {
      const name = `${spec.run}/${worker}/${author.index}/${shape}/${index}`;
      const { document, genesis } = newDocument(author, shape, { index, name, random });
      const value = await retryUntil(
        place,
        `a document could not be created at ${author.peer.endpoint.pod}`,
        (limitMs) => author.peer.create(streamTypes.document, genesis, { limitMs }),
      );
      author.documents.push({ ...document, state: value });
    }
  }
}

/**
 * Builds a document without sending it. `name` must be unique, because documents with the same name, author and content
 * are identical.
 */
export function newDocument(
  { models, signer }: Author,
  shape: DocumentShape,
  { index, name, random }: { readonly index: number; readonly name: string; readonly random: Random },
) {
  const content = newContent(shape, signer.did, index, random);
  const unique = createHash("sha256").update(name).digest().subarray(0, 12);
  const genesis = documentGenesis(signer, models[shape] as string, content, new Uint8Array(unique));
  const document: AuthoredDocument = {
    streamId: streamId(streamTypes.document, genesis.cid),
    genesis: genesis.cid,
    shape,
    state: undefined,
  };
  return { document, genesis, content };
}

/**
 * Retries a request until it succeeds or the setup deadline passes.
 *
 * @throws Error that states what failed, with the last error
 */
export async function retryUntil<T>(
  { untilMs }: SetupContext,
  what: string,
  request: (limitMs: number) => Promise<Reply<T>>,
): Promise<T> {
  for (;;) {
    const leftMs = untilMs - performance.now();
    const reply = await request(Math.min(requestLimitMs, Math.max(1, leftMs)));
    if (reply.ok) {
      return reply.value;
    }
    if (leftMs <= retryDelayMs) {
      throw new Error(`${what} within ${setUpLimitMs / 1000} s; the last answer was ${reply.code}: ${reply.why}`);
    }
    await sleep(retryDelayMs);
  }
}
