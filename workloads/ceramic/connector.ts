import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { setUpLimitMs } from "../../schema/run/time-limits.ts";
import { ceramicParameters } from "../../schema/systems/ceramic-workload.ts";
import type { ConnectOptions, Connector, Member } from "../core/connector.ts";
import { measureAnchors } from "./anchors.ts";
import { AuthorPool } from "./authors.ts";
import { BlockOperations } from "./block-operations.ts";
import { Signer } from "./did.ts";
import { DocumentOperations } from "./document-operations.ts";
import { firstToken, followDocuments, isAlive } from "./feed.ts";
import { measureMemberRate } from "./member-rate.ts";
import { CeramicPeer } from "./peer.ts";
import { storedEvents } from "./recon.ts";
import { prepareAuthors, readSecret, type SetupContext } from "./setup.ts";
import { WriteOrder } from "./write-order.ts";

/** The operations that are sent to IPFS. All others are sent to js-ceramic. */
const ipfsOperationNames = ["ipfs_put", "ipfs_get", "recon_event"];

/**
 * Connects one worker to a Ceramic network. It creates the worker's authors, their models and initial documents, and
 * makes every peer index the models. Each author always uses the same peer, and failed requests are not retried on
 * another, so failures are attributed to the right peer.
 *
 * @throws Error that states what could not be created, on which peer and why
 */
export async function connect(spec: RunSpec, { worker, credentials }: ConnectOptions): Promise<Connector> {
  const untilMs = performance.now() + setUpLimitMs;
  const parameters = ceramicParameters.parse(spec.parameters);
  const { anchors } = parameters;
  const names = Object.keys(spec.operations);
  const secret = await readSecret(credentials);
  const peers = spec.endpoints.map((endpoint) => new CeramicPeer(endpoint));
  const first = firstToken(Date.now());
  const usesDocuments = names.some((name) => !ipfsOperationNames.includes(name));
  const setup = { spec, worker, parameters, peers, admin: new Signer(secret), secret, untilMs };
  const order = new WriteOrder();
  const pool = usesDocuments ? new AuthorPool(await prepareAuthors(setup)) : undefined;
  const documents = pool === undefined ? undefined : new DocumentOperations(setup, pool, order);
  const blocks = names.some((name) => ipfsOperationNames.includes(name))
    ? await BlockOperations.prepare(setup)
    : undefined;
  return {
    operations: { ...documents?.operations, ...blocks?.operations },
    requests: {
      create: { method: "POST", path: "/api/v0/streams" },
      update: { method: "POST", path: "/api/v0/commits" },
      read: { method: "GET", path: "/api/v0/streams/{id}" },
      query: { method: "POST", path: "/api/v0/collection" },
      index_model: { method: "POST", path: "/api/v0/admin/modelData" },
      ipfs_put: { method: "POST", path: "/api/v0/block/put" },
      ipfs_get: { method: "POST", path: "/api/v0/dag/get" },
      recon_event: { method: "POST", path: "/ceramic/events" },
    },
    readBack: async (key) => {
      const block = await blocks?.readBack(key);
      return block === undefined ? ((await documents?.readBack(key)) ?? null) : block;
    },
    observe: (feed, signal) => followDocuments(feed, order, first, signal),
    ...memberRateOf(setup, documents),
    ...(documents !== undefined &&
      anchors !== undefined && {
        measureAfter: (stop: AbortSignal) =>
          measureAnchors(documents.created, peers, { waitMs: anchors.wait * 1000, seed: spec.seed, stop }),
      }),
    close: async () => {
      await Promise.all([...peers.map((peer) => peer.close()), blocks?.close()]);
    },
  };
}

/**
 * Sets up the `member_rate` measurement, which counts new documents in js-ceramic's index or events in a ceramic-one
 * counter. The first worker does the counting. If each author has its own models, every worker counts its own authors'
 * documents.
 */
function memberRateOf(
  { spec, worker, parameters }: SetupContext & { readonly spec: RunSpec },
  documents: DocumentOperations | undefined,
): Pick<Connector, "measureDuring"> {
  const { create, recon_event } = spec.operations;
  const created = create === undefined ? undefined : documents;
  if ((created ?? recon_event) === undefined) return {}; // Updates add nothing that can be counted.
  // The first worker does the counting.
  if (worker > 0 && (created === undefined || parameters.model === "shared")) return {};
  const count = created === undefined ? storedEvents : ({ ordinal }: Endpoint) => created.countDocuments(ordinal);
  return { measureDuring: (phase) => measureMemberRate(count, spec.endpoints, phase) };
}

/** The timeout for a role query. It is enough for a healthy peer, and a hung peer is treated as down. */
const roleLimitMs = 250;

/** Returns the role of a peer, or undefined if it does not respond within 250 ms. All peers have the same role. */
export async function role({ pod, ordinal, url }: Endpoint): Promise<Member | undefined> {
  const alive = await isAlive(url, new AbortController().signal, roleLimitMs);
  return alive ? { pod, ordinal, role: "peer" } : undefined;
}
