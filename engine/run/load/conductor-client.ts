import { hash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { KubeConfig } from "@kubernetes/client-node";
import type { z } from "zod";
import { checksumFile, checksumText } from "../../../analysis/results/checksums.ts";
import { uncollectedSuffix } from "../../../analysis/results/run-folders.ts";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { conductorKey } from "../../../components/kubernetes/identity.ts";
import { conductorName, namespaceOf } from "../../../components/names.ts";
import { runToken } from "../../../schema/derived-keys.ts";
import { RunFailure } from "../../../schema/errors.ts";
import {
  type DiagnosticsRequest,
  fileListSchema,
  type RunStatus,
  runStatusSchema,
  runTokenHeader,
} from "../../../schema/run/conductor-api.ts";
import { type RunSpec, runSpecSchema } from "../../../schema/run/spec.ts";
import { coreApi, ifFound, kubeConfigOf } from "../../../targets/kube-client.ts";
import {
  conductorServicePort,
  type ProxiedPort,
  type ProxiedResponse,
  sendProxiedRequest,
} from "../../network/cluster/proxied-request.ts";
import { type ClusterRetryOptions, retryClusterRequest, ServiceUnreachable } from "../../network/cluster/retry.ts";
import type { RunPlace } from "../../network/cluster/run-objects.ts";
import { type FileFilter, specFile } from "../../redaction/run-folder.ts";

/** Returns a client for a run's conductor, authenticated with a token derived from the stack's root secret. */
export function createConductorClient(
  connection: TargetConnection,
  experiment: string,
  run: string,
  rootSecret: string,
): ConductorClient {
  const token = runToken(conductorKey(rootSecret), run);
  return new ConductorClient(kubeConfigOf(connection), conductorServicePort(namespaceOf(experiment)), {
    id: run,
    token,
  });
}

/** Returns a client with the key that the conductor itself uses, or undefined if the namespace has no conductor. */
export async function findConductor(
  { config, namespace }: RunPlace,
  run: string,
): Promise<ConductorClient | undefined> {
  const key = (await ifFound(coreApi(config).readNamespacedSecret({ namespace, name: conductorName })))?.data?.[
    "run-key"
  ];
  if (key === undefined) return undefined;
  return new ConductorClient(config, conductorServicePort(namespace), { id: run, token: runToken(atob(key), run) });
}

/** The engine's client for the conductor's HTTP API. */
export class ConductorClient {
  readonly #run: string;
  /** The checksums of the downloaded files, by path. */
  readonly #downloaded = new Map<string, string>();
  /** The checksums of the same files as they were stored. */
  readonly #stored = new Map<string, string>();
  readonly #request: (path: string, method?: string, body?: string) => Promise<ProxiedResponse>;

  constructor(config: KubeConfig, place: ProxiedPort, { id, token }: { readonly id: string; readonly token: string }) {
    const headers = { [runTokenHeader]: token };
    this.#run = id;
    this.#request = (path, method = "GET", body) =>
      sendProxiedRequest(config, place, { method, path: `/v1/runs/${id}/${path}`, headers, body });
  }

  /**
   * Returns the status of the run, or undefined if the run or the conductor does not exist.
   *
   * @throws ServiceUnreachable if the conductor does not respond, in which case the run may still exist
   */
  async status(): Promise<RunStatus | undefined> {
    const body = await this.#find("status?brief");
    return body && parse(runStatusSchema, body, "status");
  }

  /** Stops the run's faults immediately. Used when the run is abandoned. */
  async stop(): Promise<void> {
    await this.#request("stop", "POST");
  }

  /** Ends a run that is already invalid, if it is still warming up. Its results are kept. */
  async endInWarmUp(reason: string): Promise<void> {
    await this.#request("end", "POST", JSON.stringify({ reason }));
  }

  /** Returns the run's specification. Call this only after `status` has returned a value. */
  async spec(): Promise<RunSpec> {
    return parse(runSpecSchema, await this.#get("files/spec.json"), "spec.json");
  }

  /**
   * Downloads all files of the run into a folder, which is created atomically. Requests are retried while the conductor
   * is unreachable, since it keeps the files. The marker of the uncollected run is removed once the folder exists.
   *
   * @throws RunFailure if a file cannot be downloaded or does not match its checksum
   */
  async collect(
    folder: string,
    extra: Readonly<Record<string, string>>,
    retry: ClusterRetryOptions,
    filter: FileFilter,
  ): Promise<void> {
    const markerFolder = `${folder}${uncollectedSuffix}`;
    const stagingFolder = join(markerFolder, randomUUID());
    try {
      await mkdir(stagingFolder, { recursive: true });
      this.#downloaded.clear();
      await this.#fetchInto(stagingFolder, retry, filter);
      for (const [path, text] of Object.entries(extra))
        await this.#store(stagingFolder, path, Buffer.from(text), filter);
      await filter.complete(stagingFolder);
      await rename(stagingFolder, folder);
    } catch (error) {
      await rm(stagingFolder, { recursive: true, force: true });
      if (!existsSync(folder)) throw error; // If the folder exists, another command collected the run first.
    }
    await rm(markerFolder, { recursive: true, force: true });
  }

  /** Asks the conductor for the diagnostics of a run that did not pass, and adds them to the collected folder. */
  async collectDiagnostics(
    folder: string,
    request: DiagnosticsRequest,
    retry: ClusterRetryOptions,
    filter: FileFilter,
  ): Promise<void> {
    for (;;) {
      const send = () => this.#request("diagnostics", "POST", JSON.stringify(request));
      const { status, body } = await retryClusterRequest(send, retry);
      if (status === 204) return await this.#fetchInto(folder, retry, filter);
      if (status !== 202) throw new RunFailure(`the conductor answered ${status}: ${body.toString().slice(0, 300)}`);
    }
  }

  /** Downloads the files that are new or have changed. */
  async #fetchInto(folder: string, retry: ClusterRetryOptions, filter: FileFilter): Promise<void> {
    const get = (path: string) => retryClusterRequest(() => this.#get(path), retry);
    const list = parse(fileListSchema, await get("files"), "file list");
    const changed = list.files.filter(({ path, sha256 }) => this.#downloaded.get(path) !== sha256);
    for (const file of changed.sort((one, other) => Number(other.path === specFile) - Number(one.path === specFile))) {
      const body = await get(`files/${file.path}`);
      const digest = hash("sha256", body);
      if (digest !== file.sha256) {
        throw new RunFailure(
          `run ${this.#run}: ${file.path} was corrupted in transfer (sha256 ${digest}, expected ${file.sha256})`,
        );
      }
      const stored = await this.#store(folder, file.path, body, filter);
      if (stored !== undefined) this.#stored.set(file.path, stored === body ? digest : hash("sha256", stored));
      this.#downloaded.set(file.path, digest);
    }
    const checksums = [...this.#stored].map(([path, sha256]) => ({ path, sha256 }));
    await writeInto(folder, checksumFile, Buffer.from(checksumText(checksums)));
  }

  /** Writes a file through the filter, and returns what it has written. */
  async #store(folder: string, path: string, body: Buffer, filter: FileFilter): Promise<Buffer | undefined> {
    const content = await filter.file(path, body);
    if (content !== undefined) await writeInto(folder, path, content);
    return content;
  }

  async #get(path: string): Promise<Buffer> {
    const body = await this.#find(path);
    if (body !== undefined) return body;
    throw new RunFailure(`run ${this.#run}: the conductor does not have ${path}`);
  }

  /** Returns the response body for a path, or undefined for a 404. */
  async #find(path: string): Promise<Buffer | undefined> {
    const { status, body } = await this.#request(path);
    if (status === 404) return undefined;
    if (status !== 200) {
      // The API server responds in place of the conductor when it throttles requests or when a token has just expired.
      const isRejected = status === 429 || (status === 401 && /"kind": ?"Status"/.test(body.toString()));
      const Failure = status >= 500 || isRejected ? ServiceUnreachable : RunFailure;
      throw new Failure(
        `run ${this.#run}: the conductor answered ${status} for ${path}: ${body.toString().slice(0, 300)}`,
      );
    }
    return body;
  }
}

async function writeInto(folder: string, path: string, body: Buffer): Promise<void> {
  if (path.split("/").some((part) => part === "" || part === "..")) {
    throw new RunFailure(`the conductor named a file outside the run: ${path}`);
  }
  const target = join(folder, path);
  await mkdir(dirname(target), { recursive: true });
  await writeAtomically(target, body);
}

function parse<Schema extends z.ZodType>(schema: Schema, body: Buffer, what: string): z.output<Schema> {
  const result = schema.safeParse(JSON.parse(body.toString()));
  if (!result.success) {
    throw new RunFailure(`the conductor's ${what} has an unexpected format: ${result.error.message}`);
  }
  return result.data;
}
