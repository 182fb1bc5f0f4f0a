import { cpSync, globSync, readFileSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { analyseRun } from "../../analysis/summary.ts";
import { cargoBuild } from "../../images/cargo.ts";
import { AnchorQueue } from "../../nodes/cas/queue.ts";
import { createAnchorApp } from "../../nodes/cas/server.ts";
import { createDhtApi } from "../../nodes/dht-js/api.ts";
import { createClientApi, createNodeApi, createPeerApi } from "../../nodes/ptm/api.ts";
import { memberKeys, toBase64 } from "../../nodes/ptm/keys.ts";
import { Manager } from "../../nodes/ptm/manager.ts";
import { Metrics } from "../../nodes/ptm/metrics.ts";
import { Peers } from "../../nodes/ptm/peers.ts";
import { PayloadStore } from "../../nodes/ptm/store.ts";
import type { RaceController } from "../../nodes/racecourse/course.ts";
import { startServer } from "../../nodes/racecourse/server.ts";
import { runToken } from "../../schema/derived-keys.ts";
import { InputError } from "../../schema/errors.ts";
import { loadExperiment, parseExperiment } from "../../schema/load.ts";
import { runTokenHeader } from "../../schema/run/conductor-api.ts";
import { loadStudy } from "../../schema/study/load.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { RequestError } from "../../workloads/conductor/request-error.ts";
import { Runs } from "../../workloads/conductor/runs.ts";
import type { RunDependencies } from "../../workloads/conductor/scheduled-faults.ts";
import { createServer as createConductor } from "../../workloads/conductor/server.ts";
import { examples } from "../support/examples.ts";
import { makeRunFolder } from "../support/results/results.ts";
import { kvMembers, type Members, meshMembers } from "./members.ts";
import { malformed } from "./mutations.ts";

/** A fuzz target: a component that parses external input. */
interface Reader {
  /** Valid inputs to mutate. */
  readonly examples: readonly string[];
  /** Reads malformed input, and throws unless the input is accepted or cleanly rejected. */
  readonly read: (text: string, seed: number) => Promise<void>;
  readonly close?: () => Promise<unknown>;
}

const readFiles = (pattern: string): string[] =>
  globSync(pattern)
    .sort()
    .map((file) => readFileSync(file, "utf8"));
const experiments = examples
  .filter((file) => file.endsWith("yaml"))
  .map((file) => readFileSync(`examples/${file}`, "utf8"));
const createTempFolder = async (): Promise<string> => await mkdtemp(join(tmpdir(), "orrery-fuzz-"));

/** Calls `read` and ignores an InputError, which is a clean rejection. */
async function ignoreInputError(read: () => unknown): Promise<void> {
  try {
    await read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
  }
}

/**
 * Returns a reader that sends each input to a server. The first line has the method and path, and the rest is the body.
 *
 * @param send Returns the server's response to a request.
 */
const requests = (
  validRequests: readonly string[],
  send: (request: Request) => Response | Promise<Response>,
  headers: Readonly<Record<string, string>> = {},
  close?: Reader["close"],
): Reader => ({
  examples: validRequests,
  read: async (text) => {
    const [first = "", ...body] = text.split("\n");
    const [, method = "POST", path = ""] = /^(?:(POST|PUT|DELETE) )?(.*)$/.exec(first.toWellFormed()) ?? [];
    const url = new URL(`http://127.0.0.1/${encodeURI(path).replace(/^\/+/, "")}`);
    const allHeaders = { "content-type": "application/json", ...headers };
    const response = await send(new Request(url, { method, headers: allHeaders, body: body.join("\n") }));
    const responseText = await response.text();
    if (response.status >= 500) throw new Error(`${method} ${url.pathname}: ${response.status} ${responseText}`);
  },
  ...(close && { close }),
});

/** Returns a function that sends requests to a server on the loopback interface. */
const sendToPort = (port: number) => async (request: Request) => {
  const { pathname, search } = new URL(request.url);
  const { method, headers } = request;
  return await fetch(`http://127.0.0.1:${port}${pathname}${search}`, { method, headers, body: await request.text() });
};

/**
 * Returns a fuzz target that sends its input to a running member. Status 503 is not a failure, because the member may
 * still be busy with an earlier input that it accepted.
 */
const toMember = ({ port, close }: Members, validRequests: readonly string[]): Reader => {
  const send = sendToPort(port);
  const sendAllowingBusy = async (request: Request) => {
    const response = await send(request);
    return response.status === 503 ? new Response() : response;
  };
  return requests(validRequests, sendAllowingBusy, {}, close);
};

/** Compiles a program of a crate and returns its path. */
const compiled = (crate: string, program: string): Promise<string> =>
  cargoBuild(crate, program, { home: OrreryHome.fromEnvironment() });

/** All fuzz targets, by name. */
export const readers = {
  experiment: async (): Promise<Reader> => ({
    examples: experiments,
    read: (text) => ignoreInputError(() => parseExperiment(text, "nowhere/fuzz.yaml")),
  }),

  keramik: async (): Promise<Reader> => ({
    examples: readFiles("test/fixtures/keramik/*.yaml"),
    read: (text) => ignoreInputError(() => parseExperiment(text, "nowhere/fuzz.yaml")),
  }),

  study: async (): Promise<Reader> => {
    const folder = await createTempFolder();
    cpSync("examples", folder, { recursive: true });
    const file = join(folder, "fuzz.yaml");
    return {
      examples: readFiles("examples/{study,capacity}-*.yaml"),
      read: async (text) => {
        await writeFile(file, text);
        await ignoreInputError(() => loadStudy(file));
      },
      close: () => rm(folder, { recursive: true }),
    };
  },

  /** Parses `--set <path>=<value>`. */
  override: async (): Promise<Reader> => ({
    examples: [
      "network.replicas=5",
      "workload.arrival.rate=100/s",
      "workload.phases={warmup: 1s, measure: 5s}",
      "objectives[0].min=0.5",
      "faults=[{at: 5s, kind: kill, target: {role: leader}}]",
      "observe.replication.deadline=10s",
    ],
    read: async (text) => {
      const [path = "", ...value] = text.split("=");
      await ignoreInputError(() => loadExperiment("examples/kv.yaml", { [path]: value.join("=") }));
    },
  }),

  results: async (): Promise<Reader> => {
    const folder = await createTempFolder();
    await makeRunFolder(folder, { ratePerSecond: 20, warmupMs: 1_000, measureMs: 6_000, killAtMs: 2_000, workers: 1 });
    const files = ["spec.json", "experiment.yaml", "conductor.json", "environment.json", "workers/0/worker.json"];
    const paths = [...files, "workers/0/events.parquet"].map((file) => join(folder, file));
    const originals = new Map(
      await Promise.all(paths.map(async (file) => [file, await readFile(file, "latin1")] as const)),
    );
    return {
      examples: [""],
      read: async (_, seed) => {
        const file = paths[seed % paths.length] as string;
        const content = originals.get(file) as string;
        await writeFile(file, malformed([content], seed), "latin1");
        await analyseRun(folder).finally(() => writeFile(file, content, "latin1"));
      },
      close: () => rm(folder, { recursive: true }),
    };
  },

  conductor: async (): Promise<Reader> => {
    const folder = await createTempFolder();
    await makeRunFolder(folder, { workers: 100, run: "one", ratePerSecond: 20 });
    const spec = await readFile(join(folder, "spec.json"), "utf8");
    const runKey = "5e".repeat(32);
    const now = () => 1_000;
    const kubernetes = {
      configMapValue: async () => spec,
      kubelets: async () => [],
    } as unknown as RunDependencies["kubernetes"];
    const runs = new Runs(folder, "nowhere", {
      runKey,
      kubernetes,
      connector: async () => refuse("no connector"),
      now,
    });
    const members = { state: async () => ({}), resize: async () => refuse("no such number") } as never;
    const app = createConductor({ runs, members, runKey, kubernetes, now, joinPollMs: 0 });
    const worker = "v1/runs/one/workers";
    return requests(
      [
        `POST ${worker}/0/join\n{"pod":"driver-0","node":"one"}`,
        `POST ${worker}/1/progress\n{"phase":"measure","offered":2,"completed":2,"failed":0,"inFlight":1,"ratePerSecond":2,"p99Ms":2.5}`,
        `PUT ${worker}/2/files/worker.json\n{}`,
        `POST ${worker}/3/done\n`,
        'POST members\n{"replicas":5}',
      ],
      (request) => app.fetch(request),
      { [runTokenHeader]: runToken(runKey, "one"), "x-orrery-sha256": "0".repeat(64) },
      () => rm(folder, { recursive: true }),
    );
  },

  racecourse: async (): Promise<Reader> => {
    const course = { ready: true, text: "{}", act: async () => ({}), listen: () => () => {} };
    const server = await startServer(course as unknown as RaceController, 0);
    const validRequests = ['POST api/bets\n{"player":1,"horse":2,"amount":10}', 'POST api/ready\n{"player":1}'];
    return requests(validRequests, sendToPort(server.port), {}, () => server.close());
  },

  "private-transactions": async (): Promise<Reader> => {
    const folder = await createTempFolder();
    const keys = memberKeys("5e".repeat(32), 0);
    const metrics = new Metrics();
    const peersFile = join(folder, "peers.json");
    const publicKey = Buffer.from(keys.publicKey).toString("hex");
    await writeFile(peersFile, JSON.stringify({ peers: [{ ordinal: 0, url: "http://127.0.0.1:9", publicKey }] }));
    const store = await PayloadStore.open(folder);
    const key = toBase64(keys.publicKey);
    const known = [{ ordinal: 0, url: "http://127.0.0.1:9", publicKey: key }];
    const manager = new Manager(keys, store, new Peers(peersFile, known, keys, 1, metrics), metrics);
    const parts = { manager, metrics, mode: "tessera", store } as const;
    const apis = {
      peer: createPeerApi(parts),
      client: createClientApi(parts, { obstacle: undefined }),
      node: createNodeApi(parts),
    };
    const payload = Buffer.from("secret").toString("base64");
    const envelope = JSON.stringify({ from: key, to: key, nonce: payload, box: payload });
    return requests(
      [
        `POST v1/push\n${envelope}`,
        `POST send\n{"payload":"${payload}","from":"${key}","to":["${key}"]}`,
        `POST storeraw\n{"payload":"${payload}"}`,
        "POST sendsignedtx\nhash",
        "POST sendraw\npayload",
      ],
      async (request) => {
        const responses = await Promise.all(Object.values(apis).map((api) => api.fetch(request.clone())));
        return responses.find(({ status }) => status >= 500) ?? (responses[0] as Response);
      },
      {},
      () => rm(folder, { recursive: true }),
    );
  },

  "anchor-service": async (): Promise<Reader> => {
    const folder = await createTempFolder();
    const queue = await AnchorQueue.open(folder);
    const app = createAnchorApp(queue, { id: async () => "eip155:1337" } as never);
    const cid = "bagcqcerakszw2vsovxznyp5gfnpdj4cqm2xiv76yd24wkjewhhykovorwo6a";
    const streamId = "kjzl6cwe1jw145cjbeko9kil8g9bxszjhyde21ob8epxuxkaon1izyqsu8wgcic";
    return requests(
      [`POST api/v0/requests\n{"streamId":"${streamId}","cid":"${cid}","timestamp":"2026-01-01T00:00:00Z"}`],
      (request) => app.fetch(request),
      {},
      async () => {
        await queue.close();
        await rm(folder, { recursive: true });
      },
    );
  },

  "dht-member": async (): Promise<Reader> => {
    const outcome = async () => ({ durationMs: 1, failure: "", peersAsked: 1, hops: 1, records: 0 });
    const lookups = { provide: outcome, find: outcome, tableSize: 1, description: {} };
    const server = createServer(createDhtApi(lookups, () => undefined));
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const cid = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
    return requests(
      ['POST provide\n{"Content":"aGVsbG8="}', 'POST provide\n{"Content":[1,2,3]}', `POST retrieve/${cid}\n{}`],
      sendToPort((server.address() as AddressInfo).port),
      {},
      () => new Promise((done) => server.close(done)),
    );
  },

  "kv-member": async (): Promise<Reader> =>
    toMember(await kvMembers(await compiled("nodes/kv", "orrery-kv")), [
      "PUT kv/key\nvalue",
      "kv/a%2Fb?local=true\n",
      "debug/log?from=1&limit=2\n",
      "feed?after=1&prefix=a\n",
    ]),

  "mesh-peer": async (): Promise<Reader> => {
    const plan = { id: "1", startAtMs: 1e3, untilMs: 5e3, intervalMs: 1e3, peers: 2, valueBytes: 16 };
    const body = JSON.stringify({ plan: { ...plan, measure: { fromMs: 1e3, toMs: 2e3 } }, still: [64, 64] });
    const members = await meshMembers(await compiled("nodes/mesh", "orrery-mesh"));
    return toMember(members, [`PUT plan\n${body}`, "PUT entries/greeting\nhello"]);
  },
} as const satisfies Readonly<Record<string, () => Promise<Reader>>>;

export type ReaderName = keyof typeof readers;

function refuse(message: string): never {
  throw new RequestError(400, message);
}
