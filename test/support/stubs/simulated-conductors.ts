import { hash } from "node:crypto";
import { once } from "node:events";
import { glob, readFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { V1PodList } from "@kubernetes/client-node";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { BareApiServer } from "./api-server.ts";
import { forwardTo } from "./simulated-members.ts";

export interface SimulatedLoad {
  readonly namespace: string;
  readonly fromMs: number;
  readonly toMs: number;
}

const conductorPath = /^\/api\/v1\/namespaces\/([^/]+)\/services\/conductor:\d+\/proxy\/v1\/runs\/([^/]+)\/([^?]*)/;

/**
 * A proxy for an API server with fake nodes that answers in place of every conductor. A run starts when its driver pods are
 * running, lasts as long as its phases, and returns the files of a prepared run folder.
 */
export class SimulatedConductors {
  readonly loads = new Map<string, SimulatedLoad>();
  readonly #api: BareApiServer;
  readonly #files: ReadonlyMap<string, Buffer>;
  readonly #spec: RunSpec;

  private constructor(api: BareApiServer, files: ReadonlyMap<string, Buffer>) {
    this.#api = api;
    this.#files = files;
    this.#spec = JSON.parse(String(files.get("spec.json")));
  }

  static async start(api: BareApiServer, runFolder: string) {
    const files = new Map<string, Buffer>();
    for await (const path of glob(["{spec,conductor}.json", "workers/*/*"], { cwd: runFolder }))
      files.set(path, await readFile(join(runFolder, path)));
    const conductors = new SimulatedConductors(api, files);
    const forward = forwardTo(api);
    const server = createServer(await api.serverIdentity(), async (incoming, response) => {
      const [, namespace, run = "", path = ""] = conductorPath.exec(incoming.url ?? "") ?? [];
      if (namespace === undefined) return forward(incoming, response);
      const body = await conductors.#answer(namespace, run, path);
      response.writeHead(body === undefined ? 404 : 200).end(body);
    });
    server.keepAliveTimeout = 0;
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    return {
      loads: conductors.loads,
      kubeconfig: api.kubeconfig().replace(/127\.0\.0\.1:\d+/, `127.0.0.1:${port}`),
      stop: () => server.close().closeAllConnections(),
    };
  }

  async #answer(namespace: string, run: string, path: string): Promise<string | Buffer | undefined> {
    if (path === "status") return JSON.stringify(await this.#status(namespace, run));
    const renamed = [...this.#files].map(([file, body]) => {
      if (!file.endsWith(".json")) return { file, body };
      const names = { run, ...(file === "spec.json" && { experiment: namespace.replace(/^orrery-/, "") }) };
      return { file, body: Buffer.from(JSON.stringify({ ...JSON.parse(String(body)), ...names })) };
    });
    if (path !== "files") return renamed.find(({ file }) => path === `files/${file}`)?.body;
    const files = renamed.map(({ file, body }) => ({ path: file, bytes: body.length, sha256: hash("sha256", body) }));
    return JSON.stringify({ files });
  }

  async #status(namespace: string, run: string): Promise<RunStatus | undefined> {
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const listDrivers = async () =>
      ((await this.#api.send("GET", `${pods}?labelSelector=orrery.dev/run-id=${run}`)).body as V1PodList).items;
    if (!this.loads.has(run) && (await listDrivers()).some(({ status }) => status?.phase === "Running")) {
      const { warmupMs, measureMs } = this.#spec.phases;
      this.loads.set(run, { namespace, fromMs: Date.now(), toMs: Date.now() + warmupMs + measureMs });
    }
    const load = this.loads.get(run);
    if (load === undefined) return undefined;
    const nowMs = Date.now();
    const isOver = nowMs >= load.toMs;
    for (const { metadata } of isOver ? await listDrivers() : []) {
      const patch = { status: { phase: "Succeeded" } };
      await this.#api.send("PATCH", `${pods}/${metadata?.name}/status`, patch, "application/merge-patch+json");
    }
    const times = { joinedAtMs: load.fromMs, lastSeenAtMs: nowMs, doneAtMs: isOver ? load.toMs : null };
    const workers = [{ index: 0, ...times, progress: null }];
    return { run, state: isOver ? "complete" : "running", startAtMs: load.fromMs, nowMs, workers, faults: [] };
  }
}
