import { createHash } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { retryClusterRequest } from "../../../../cli/cluster/retry.ts";
import { ConductorClient } from "../../../../cli/stages/load/conductor-client.ts";
import { coreApi } from "../../../../targets/kube-client.ts";
import { stubApiServer } from "../../../support/stubs/https-server.ts";

const place = { namespace: "orrery-kv", kind: "services", name: "conductor", port: 8080 } as const;
const signal = new AbortController().signal;

/** Troubles a request can meet on its way to a conductor that is well. */
const troubles: Readonly<Record<string, (response: ServerResponse) => void>> = {
  "a reset": (response) => response.destroy(),
  "a reset in the middle": (response) => {
    response.writeHead(200, { "content-length": 1000 });
    response.write("{", () => response.destroy());
  },
  "an answer of the proxy": (response) => response.writeHead(502).end("bad gateway"),
};

/** A conductor with one file, and every question of it fails at first. */
async function conductor(trouble: (response: ServerResponse) => void) {
  const file = Buffer.from('{"ok":true}');
  const sha256 = createHash("sha256").update(file).digest("hex");
  const list = JSON.stringify({ files: [{ path: "worker-0/summary.json", bytes: file.length, sha256 }] });
  const asked = new Set<string>();
  const config = await stubApiServer(({ url = "" }, response) => {
    if (!asked.has(url)) {
      asked.add(url);
      trouble(response);
    } else if (url.endsWith("/v1/runs/r1/files")) response.end(list);
    else if (url.endsWith("/files/worker-0/summary.json")) response.end(file);
    else response.writeHead(404).end("no such file");
  });
  return new ConductorClient(config, place, { id: "r1", token: "token" });
}

async function runFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-collect-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return join(folder, "r1");
}

test.each(Object.entries(troubles))("%s does not lose the results of a run", async (_what, trouble) => {
  const client = await conductor(trouble);
  const folder = await runFolder();
  const warnings: string[] = [];
  await client.collect(
    folder,
    { "experiment.yaml": "name: kv" },
    { signal, warn: (text) => warnings.push(text), pauseMs: 5 },
  );
  expect(await readFile(join(folder, "worker-0/summary.json"), "utf8")).toBe('{"ok":true}');
  expect(await readFile(join(folder, "experiment.yaml"), "utf8")).toBe("name: kv");
  expect(warnings).toEqual(Array(2).fill(expect.stringMatching(/retrying for up to 5 min$/)));
});

test("a refusal is not asked again, and a conductor that stays away is an error in the end", async () => {
  let asked = 0;
  const config = await stubApiServer((_request, response) => {
    asked += 1;
    response.writeHead(403).end("forbidden");
  });
  const refused = new ConductorClient(config, place, { id: "r1", token: "wrong" });
  const patience = { signal, warn: () => {}, pauseMs: 5 };
  await expect(refused.collect(await runFolder(), {}, patience)).rejects.toThrow(/answered 403 for files: forbidden/);
  expect(asked).toBe(1);
  const away = new ConductorClient(await stubApiServer((_request, response) => response.destroy()), place, {
    id: "r1",
    token: "token",
  });
  const short = { ...patience, forMs: 50 };
  await expect(away.collect(await runFolder(), {}, short)).rejects.toThrow(/conductor in orrery-kv cannot be reached/);
});

test("questions to the API server itself are asked again too", async () => {
  let asked = 0;
  const config = await stubApiServer((_request, response) => {
    asked += 1;
    if (asked === 1) response.destroy();
    else if (asked === 2) response.writeHead(503).end("{}");
    else response.setHeader("content-type", "application/json").end(JSON.stringify({ items: [] }));
  });
  const nodes = await retryClusterRequest(() => coreApi(config).listNode(), { signal, warn: () => {}, pauseMs: 5 });
  expect(nodes.items).toEqual([]);
  expect(asked).toBe(3);
});
