import { spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { OrreryHome } from "../../../toolchain/home.ts";
import { resolveTools } from "../../../toolchain/toolchain.ts";
import { freePorts } from "../ports.ts";

const startTimeoutMs = 180_000;

/** The response to an API request. `body` is the parsed JSON. */
export interface ApiResponse {
  readonly status: number;
  readonly body: unknown;
}

/**
 * A Kubernetes API server without nodes that starts in seconds and does not need root. It validates and stores objects.
 * With `controllers`, the objects are also reconciled, so pods are created, but they are never scheduled.
 */
export class BareApiServer {
  readonly #folder: string;
  readonly #port: number;
  readonly #token: string;
  readonly #stop: () => Promise<void>;
  #certificate = "";

  private constructor(folder: string, port: number, token: string, stop: () => Promise<void>) {
    this.#folder = folder;
    this.#port = port;
    this.#token = token;
    this.#stop = stop;
  }

  /** Starts etcd and kube-apiserver from the tool cache, with all built-in Kubernetes APIs enabled. */
  static async start(home: OrreryHome, options: { readonly controllers?: boolean } = {}): Promise<BareApiServer> {
    const tools = await resolveTools(home, ["kubernetes", "etcd"]);
    const folder = await mkdtemp(join(tmpdir(), "orrery-api-server-"));
    const [client, peer, port] = (await freePorts(3)) as [number, number, number];
    const token = randomUUID();
    const key = generateKeyPairSync("rsa", {
      modulusLength: 2048,
      publicKeyEncoding: { type: "spki", format: "pem" },
      privateKeyEncoding: { type: "pkcs1", format: "pem" },
    });
    await writeFile(join(folder, "accounts.key"), key.privateKey, { mode: 0o600 });
    await writeFile(join(folder, "tokens.csv"), `${token},admin,admin,system:masters\n`, { mode: 0o600 });
    const urlOf = (listenPort: number) => `http://127.0.0.1:${listenPort}`;
    const etcd = runInBackground(tools.path("etcd"), [
      ...["--data-dir", join(folder, "etcd"), "--unsafe-no-fsync"],
      ...["--listen-client-urls", urlOf(client), "--advertise-client-urls", urlOf(client)],
      ...["--listen-peer-urls", urlOf(peer), "--initial-advertise-peer-urls", urlOf(peer)],
      ...["--initial-cluster", `default=${urlOf(peer)}`],
    ]);
    const server = runInBackground(tools.path("kube-apiserver"), [
      ...["--etcd-servers", urlOf(client), "--bind-address", "127.0.0.1", "--secure-port", String(port)],
      ...["--cert-dir", folder, "--token-auth-file", join(folder, "tokens.csv")],
      ...["--service-account-issuer", "https://orrery.test", "--service-cluster-ip-range", "10.0.0.0/16"],
      ...["--service-account-key-file", join(folder, "accounts.key")],
      ...["--service-account-signing-key-file", join(folder, "accounts.key")],
      ...["--runtime-config", "api/all=true", "--disable-admission-plugins", "ServiceAccount"],
      // WatchList is disabled because it makes kwok's watches fail if etcd is too old to send progress notifications.
      "--feature-gates=WatchList=false",
    ]);
    let controllers: ReturnType<typeof runInBackground> | undefined;
    const stop = async () => {
      await controllers?.stop();
      await server.stop();
      await etcd.stop();
      await rm(folder, { recursive: true, force: true });
    };
    const started = new BareApiServer(folder, port, token, stop);
    try {
      await started.#untilReady(() => server.failure() ?? etcd.failure());
      if (options.controllers === true) {
        const kubeconfig = join(folder, "kubeconfig");
        await writeFile(kubeconfig, started.kubeconfig(), { mode: 0o600 });
        const controllerArgs = ["--kubeconfig", kubeconfig, "--leader-elect=false", "--secure-port=0"];
        const accountArgs = ["--service-account-private-key-file", join(folder, "accounts.key")];
        controllers = runInBackground(tools.path("kube-controller-manager"), [...controllerArgs, ...accountArgs]);
      }
    } catch (error) {
      await stop();
      throw error;
    }
    return started;
  }

  async #untilReady(failure: () => string | undefined): Promise<void> {
    const deadline = Date.now() + startTimeoutMs;
    for (;;) {
      const startError = failure();
      if (startError !== undefined || Date.now() > deadline)
        throw new Error(`the API server did not start: ${startError ?? ""}`);
      this.#certificate = await readFile(join(this.#folder, "apiserver.crt"), "utf8").catch(() => "");
      if (this.#certificate !== "" && (await this.#isReady())) return;
      await delay(100);
    }
  }

  /** Also checks for the default `kubernetes` Service, which is created shortly after `/readyz` succeeds. */
  async #isReady(): Promise<boolean> {
    for (const path of ["/readyz", "/api/v1/namespaces/default/services/kubernetes"]) {
      const response = await this.send("GET", path).catch(() => undefined);
      if (response?.status !== 200) return false;
    }
    return true;
  }

  /** Returns the content of a kubeconfig for this server, as JSON. */
  kubeconfig(): string {
    const cluster = {
      server: `https://127.0.0.1:${this.#port}`,
      "certificate-authority-data": Buffer.from(this.#certificate).toString("base64"),
    };
    return JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      "current-context": "bare",
      clusters: [{ name: "bare", cluster }],
      users: [{ name: "admin", user: { token: this.#token } }],
      contexts: [{ name: "bare", context: { cluster: "bare", user: "admin" } }],
    });
  }

  /** Returns the TLS certificate and key, with which a proxy can take this server's place. */
  async serverIdentity() {
    return { cert: this.#certificate, key: await readFile(join(this.#folder, "apiserver.key")) };
  }

  /** Sends one request. An HTTP error status is returned, not thrown. */
  async send(method: string, path: string, body?: unknown, type = "application/json"): Promise<ApiResponse> {
    return await new Promise((resolve, reject) => {
      const options = {
        method,
        path,
        host: "127.0.0.1",
        port: this.#port,
        ca: this.#certificate,
        headers: { authorization: `Bearer ${this.#token}`, "content-type": type },
      };
      const outgoing = request(options, (response) => {
        let text = "";
        response.setEncoding("utf8");
        response.on("data", (chunk: string) => {
          text += chunk;
        });
        response.once("error", reject);
        response.once("end", () => {
          const isJson = response.headers["content-type"]?.startsWith("application/json") === true;
          resolve({ status: response.statusCode ?? 0, body: isJson ? JSON.parse(text) : text });
        });
      });
      outgoing.once("error", reject);
      const content = body === undefined ? undefined : JSON.stringify(body);
      // Node.js does not set Content-Length automatically for a DELETE request.
      if (content !== undefined) outgoing.setHeader("content-length", Buffer.byteLength(content));
      outgoing.end(content);
    });
  }

  async stop(): Promise<void> {
    await this.#stop();
  }
}

/** Runs a program in the background. If the program exits, `failure()` returns its exit code and the end of stderr. */
export function runInBackground(program: string, args: readonly string[]) {
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"] });
  const closed = once(child, "close");
  let tail = "";
  let error: string | undefined;
  child.stderr.on("data", (chunk: Buffer) => {
    tail = (tail + chunk.toString()).slice(-2_000);
  });
  child.once("error", ({ message }) => {
    error = message;
  });
  return {
    failure: () => error ?? (child.exitCode === null ? undefined : `${program} ended with ${child.exitCode}\n${tail}`),
    async stop() {
      if (child.exitCode === null && child.kill("SIGTERM")) await closed;
    },
  };
}
