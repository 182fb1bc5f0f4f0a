import { createHash } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { retryClusterRequest } from "../../../../../engine/network/cluster/retry.ts";
import { ConductorClient } from "../../../../../engine/run/load/conductor-client.ts";
import { coreApi } from "../../../../../targets/kube-client.ts";
import { unfiltered } from "../../../../support/results/file-filter.ts";
import { stubApiServer } from "../../../../support/stubs/https-server.ts";

const address = { namespace: "orrery-kv", kind: "services", name: "conductor", port: 8080 } as const;
const signal = new AbortController().signal;

/** Transient failures of a request to a healthy conductor. */
const failures: Readonly<Record<string, (response: ServerResponse) => void>> = {
  "a connection reset": (response) => response.destroy(),
  "a connection reset during the response": (response) => {
    response.writeHead(200, { "content-length": 1000 });
    response.write("{", () => response.destroy());
  },
  "a 502 response from the proxy": (response) => response.writeHead(502).end("bad gateway"),
};

/** Returns a client for a stub conductor that serves one file and fails the first request for each URL. */
async function conductor(fail: (response: ServerResponse) => void) {
  const file = Buffer.from('{"ok":true}');
  const sha256 = createHash("sha256").update(file).digest("hex");
  const list = JSON.stringify({ files: [{ path: "worker-0/summary.json", bytes: file.length, sha256 }] });
  const requestedUrls = new Set<string>();
  const config = await stubApiServer(({ url = "" }, response) => {
    if (!requestedUrls.has(url)) {
      requestedUrls.add(url);
      fail(response);
    } else if (url.endsWith("/v1/runs/r1/files")) response.end(list);
    else if (url.endsWith("/files/worker-0/summary.json")) response.end(file);
    else response.writeHead(404).end("no such file");
  });
  return new ConductorClient(config, address, { id: "r1", token: "token" });
}

async function runFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-collect-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return join(folder, "r1");
}

test.each(Object.entries(failures))("retries after %s and collects the results", async (_name, fail) => {
  const client = await conductor(fail);
  const folder = await runFolder();
  const warnings: string[] = [];
  await client.collect(
    folder,
    { "experiment.yaml": "name: kv" },
    { signal, warn: (text) => warnings.push(text), pauseMs: 5 },
    unfiltered,
  );
  expect(await readFile(join(folder, "worker-0/summary.json"), "utf8")).toBe('{"ok":true}');
  expect(await readFile(join(folder, "experiment.yaml"), "utf8")).toBe("name: kv");
  expect(warnings).toEqual(Array(2).fill(expect.stringMatching(/retrying for up to 5 min$/)));
});

test("does not retry a 403 response, and fails after the time limit if the conductor stays unreachable", async () => {
  let requestCount = 0;
  const config = await stubApiServer((_request, response) => {
    requestCount += 1;
    response.writeHead(403).end("forbidden");
  });
  const forbidden = new ConductorClient(config, address, { id: "r1", token: "wrong" });
  const retryOptions = { signal, warn: () => {}, pauseMs: 5 };
  await expect(forbidden.collect(await runFolder(), {}, retryOptions, unfiltered)).rejects.toThrow(
    /answered 403 for files: forbidden/,
  );
  expect(requestCount).toBe(1);
  const unreachable = new ConductorClient(await stubApiServer((_request, response) => response.destroy()), address, {
    id: "r1",
    token: "token",
  });
  const shortLimit = { ...retryOptions, forMs: 50 };
  await expect(unreachable.collect(await runFolder(), {}, shortLimit, unfiltered)).rejects.toThrow(
    /conductor in orrery-kv cannot be reached/,
  );
});

test("retries requests to the Kubernetes API server after a connection reset or a 503 response", async () => {
  let requestCount = 0;
  const config = await stubApiServer((_request, response) => {
    requestCount += 1;
    if (requestCount === 1) response.destroy();
    else if (requestCount === 2) response.writeHead(503).end("{}");
    else response.setHeader("content-type", "application/json").end(JSON.stringify({ items: [] }));
  });
  const nodes = await retryClusterRequest(() => coreApi(config).listNode(), { signal, warn: () => {}, pauseMs: 5 });
  expect(nodes.items).toEqual([]);
  expect(requestCount).toBe(3);
});
