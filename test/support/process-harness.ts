import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parquetReadObjects } from "hyparquet";
import { runToken } from "../../schema/derived-keys.ts";
import {
  type ConductorResult,
  conductorResultSchema,
  type WorkerResult,
  workerResultSchema,
} from "../../schema/results/run-files.ts";
import { type RunStatus, runStatusSchema, runTokenHeader } from "../../schema/run/conductor-api.ts";
import { pipesVariable, supervisorScript } from "../../schema/run/connector-protocol.ts";
import { type RunSpec, runSpecSchema, runSpecVersion } from "../../schema/run/spec.ts";
import { parseRunKey } from "../../workloads/conductor/token.ts";
import { FakeKubernetes } from "./stubs/fake-kubernetes.ts";
import { type StubMember, startStubNetwork } from "./stubs/stub-kv.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
export const runKeyHex = "0123456789abcdef".repeat(4);
export const tokenOf = (run: string): string => runToken(parseRunKey(runKeyHex), run);

/** A program from workloads/ that runs as a child process. */
export class Program {
  readonly #child: ChildProcess;
  output = "";

  /** @param checkout The project's root folder. */
  constructor(file: string, environment: Readonly<Record<string, string>>, checkout: string) {
    this.#child = spawn(process.execPath, [join(checkout, "workloads", file)], {
      env: { PATH: process.env.PATH ?? "", NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE, ...environment },
      stdio: ["ignore", "pipe", "pipe"],
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on("data", (chunk: Buffer) => {
        this.output += chunk.toString();
      });
    }
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  async exitCode(): Promise<number | null> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      await once(this.#child, "exit");
    }
    return this.#child.exitCode;
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    this.#child.kill(signal);
    await this.exitCode();
  }
}

/**
 * A test harness with stub members, a fake API server that lists their pods, and a temporary folder. It starts the real
 * conductor and driver on demand. The conductor keeps its port across restarts.
 */
export class ProcessHarness {
  readonly folder: string;
  readonly port: number;
  readonly kubernetes: FakeKubernetes;
  readonly members: readonly StubMember[];
  readonly #programs: Program[] = [];
  readonly #supervisors: ChildProcess[] = [];
  readonly #checkout: string;

  private constructor(
    folder: string,
    port: number,
    kubernetes: FakeKubernetes,
    members: readonly StubMember[],
    checkout: string,
  ) {
    this.#checkout = checkout;
    this.folder = folder;
    this.port = port;
    this.kubernetes = kubernetes;
    this.members = members;
  }

  /** @param checkout The project folder whose programs are run. Defaults to the current checkout. */
  static async create(checkout = root): Promise<ProcessHarness> {
    const kubernetes = new FakeKubernetes();
    await kubernetes.start();
    const members = await startStubNetwork(3);
    for (const { endpoint } of members) {
      kubernetes.create(endpoint.pod, true);
    }
    const folder = await mkdtemp(join(tmpdir(), "orrery-workloads-"));
    await writeFile(join(folder, "run-key"), runKeyHex);
    await writeFile(join(folder, "account-token"), kubernetes.token);
    return new ProcessHarness(folder, await freePort(), kubernetes, members, checkout);
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Returns the specification of a small kv run with the given overrides, and stores it in the run's ConfigMap. */
  publish(changes: Partial<RunSpec> = {}): RunSpec {
    const spec = runSpecSchema.parse({
      schema: runSpecVersion,
      run: "test-1",
      experiment: "kv",
      system: "kv",
      seed: 7,
      workers: 1,
      operations: { put: 1, get: 1 },
      arrival: { kind: "open", ratePerSecond: 200, process: "uniform" },
      phases: { warmupMs: 500, measureMs: 2000, cooldownMs: 200 },
      timeoutMs: 2000,
      parameters: { keys: 20, valueSize: 32, distribution: "uniform" },
      endpoints: this.members.map(({ endpoint }) => endpoint),
      pods: { namespace: "test", selector: { app: "kv" } },
      faults: [],
      conductorUrl: this.url,
      ...changes,
    });
    this.kubernetes.configMaps.set(`run-${spec.run}`, { "spec.json": JSON.stringify(spec) });
    return spec;
  }

  async startConductor(environment: Readonly<Record<string, string>> = {}): Promise<Program> {
    const conductor = this.#start("conductor.ts", {
      ORRERY_DATA_DIR: join(this.folder, "data"),
      ORRERY_RUN_KEY_FILE: join(this.folder, "run-key"),
      ORRERY_NAMESPACE: "test",
      ORRERY_HTTP_PORT: String(this.port),
      ORRERY_KUBERNETES_URL: this.kubernetes.url,
      ORRERY_KUBERNETES_TOKEN_FILE: join(this.folder, "account-token"),
      ...environment,
    });
    await until(
      async () => (await fetch(`${this.url}/readyz`)).ok,
      () => conductor.output,
    );
    return conductor;
  }

  async startDriver(
    spec: RunSpec,
    worker = 0,
    token = tokenOf(spec.run),
    environment: Readonly<Record<string, string>> = {},
  ): Promise<Program> {
    const specFile = join(this.folder, `${spec.run}.json`);
    const tokenFile = join(this.folder, `${spec.run}.token`);
    await writeFile(specFile, JSON.stringify(spec));
    await writeFile(tokenFile, `${token}\n`);
    return this.#start("driver.ts", {
      ORRERY_RUN_SPEC: specFile,
      ORRERY_RUN_TOKEN_FILE: tokenFile,
      JOB_COMPLETION_INDEX: String(worker),
      POD_NAME: `run-${spec.run}-${worker}`,
      NODE_NAME: "node-a",
      ...environment,
    });
  }

  /** Starts what a connector's container runs, and returns the variables that lead a driver or a conductor to it. */
  async startConnector(command: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Record<string, string>> {
    const pipes = await mkdtemp(join(this.folder, "pipes-"));
    const args = ["-c", supervisorScript, "connector", pipes, "env", ...command];
    this.#supervisors.push(spawn("sh", args, { detached: true, stdio: "ignore", env: { ...process.env, ...env } }));
    return { [pipesVariable]: pipes };
  }

  /** Sends a request about a run to the conductor, authenticated with the run's token. */
  async request(run: string, path: string, request: RequestInit = {}): Promise<Response> {
    const headers = { [runTokenHeader]: tokenOf(run), ...request.headers };
    return await fetch(`${this.url}/v1/runs/${run}/${path}`, { ...request, headers });
  }

  async file(run: string, path: string): Promise<Buffer> {
    const response = await this.request(run, `files/${path}`);
    if (!response.ok) {
      throw new Error(`${path}: ${response.status} ${await response.text()}`);
    }
    return Buffer.from(await response.arrayBuffer());
  }

  async status(run: string): Promise<RunStatus> {
    return runStatusSchema.parse(await (await this.request(run, "status")).json());
  }

  async untilComplete(run: string, conductor: Program): Promise<ConductorResult> {
    await until(
      async () => (await this.status(run)).state === "complete",
      () => conductor.output,
    );
    return conductorResultSchema.parse(JSON.parse((await this.file(run, "conductor.json")).toString()));
  }

  async workerResult(run: string, worker = 0): Promise<WorkerResult> {
    return workerResultSchema.parse(JSON.parse((await this.file(run, `workers/${worker}/worker.json`)).toString()));
  }

  async events(run: string, worker = 0): Promise<Record<string, unknown>[]> {
    return await this.rows(run, "events.parquet", worker);
  }

  /** Returns the rows of a Parquet file that a worker uploaded. */
  async rows(run: string, file: string, worker = 0): Promise<Record<string, unknown>[]> {
    const { buffer, byteOffset, byteLength } = await this.file(run, `workers/${worker}/${file}`);
    return await parquetReadObjects({ file: buffer.slice(byteOffset, byteOffset + byteLength) as ArrayBuffer });
  }

  async destroy(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.end("SIGKILL")));
    await Promise.all(this.members.map((member) => member.stop()));
    await this.kubernetes.stop();
    // A connector has its own process group, and ends when its input closes.
    for (const { pid } of this.#supervisors) if (pid !== undefined) process.kill(-pid, "SIGKILL");
    await rm(this.folder, { recursive: true, force: true });
  }

  #start(file: string, environment: Readonly<Record<string, string>>): Program {
    const program = new Program(file, environment, this.#checkout);
    this.#programs.push(program);
    return program;
  }
}

/** Polls until the condition is true. An error, such as a refused connection, counts as false. */
export async function until(
  condition: () => Promise<boolean> | boolean,
  explain: () => string = () => "",
  limitMs = 20_000,
): Promise<void> {
  const endMs = Date.now() + limitMs;
  let lastError: unknown;
  while (Date.now() < endMs) {
    try {
      if (await condition()) {
        return;
      }
    } catch (error) {
      lastError = error;
    }
    await sleep(25);
  }
  throw new Error(`the condition was not met within ${limitMs} ms: ${String(lastError)}\n${explain()}`);
}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  if (address === null || typeof address === "string") {
    throw new Error("no free port");
  }
  return address.port;
}
