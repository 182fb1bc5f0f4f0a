import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { coreApi, readKubeconfig, withClusterErrors } from "../../../targets/kube-client.ts";
import { Kubernetes } from "../../../workloads/conductor/kubernetes.ts";

/** Starts a stub API server. `statusOf` chooses the status from the bearer token and the number of earlier requests. */
async function apiServer(statusOf: (token: string, earlier: number) => number) {
  const tokens: string[] = [];
  const server = createServer(({ headers, url = "" }, response) => {
    if (url.includes("watch=true") && url.includes("hanging")) return response.flushHeaders();
    const token = headers.authorization?.replace("Bearer ", "") ?? "";
    const code = statusOf(token, tokens.push(token) - 1);
    response.writeHead(code, { "content-type": "application/json", ...(code === 429 && { "retry-after": "1" }) });
    response.end(JSON.stringify(code === 200 ? { items: [] } : { kind: "Status", code }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const folder = await mkdtemp(join(tmpdir(), "orrery-rejected-"));
  onTestFinished(async () => {
    server.closeAllConnections();
    server.close();
    await rm(folder, { recursive: true });
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    tokens,
    tokenFile: join(folder, "token"),
  };
}

describe("the conductor's Kubernetes client", () => {
  const connect = async (access: { url: string; tokenFile: string }) => {
    await writeFile(access.tokenFile, "first");
    const kubernetes = new Kubernetes(access);
    onTestFinished(() => kubernetes.close());
    return kubernetes;
  };

  test("retries a throttled write request", async () => {
    const api = await apiServer((_, earlier) => (earlier === 0 ? 429 : 200));
    await (await connect(api)).deleteClaim("test", "data");
    expect(api.tokens).toHaveLength(2);
  });

  test("retries an unauthorized request only if the kubelet has rotated the token", async () => {
    const api = await apiServer((token, earlier) => {
      writeFileSync(api.tokenFile, "second");
      return token === "second" && earlier === 1 ? 200 : 401;
    });
    const kubernetes = await connect(api);
    await kubernetes.zones();
    await expect(kubernetes.zones()).rejects.toThrow("401");
    expect(api.tokens).toEqual(["first", "second", "second"]);
  });

  test("can still send requests while it watches many killed pods", async () => {
    const kubernetes = await connect(await apiServer(() => 200));
    const controller = new AbortController();
    const watches = Array.from({ length: 20 }, () => kubernetes.podChanges("hanging", "1", controller.signal).next());
    await new Promise(setImmediate);
    expect(await kubernetes.zones()).toEqual(new Map());
    controller.abort();
    await Promise.allSettled(watches);
  });
});

describe("the CLI's Kubernetes client", () => {
  /** Returns a config with a credential plugin, like `aws eks get-token`, whose numbered tokens expire at this time. */
  const configOf = async ({ url, tokenFile }: { url: string; tokenFile: string }, expirationTimestamp: string) => {
    await writeFile(tokenFile, "");
    const status = `{token: "t" + fs.readFileSync(file).length, expirationTimestamp: "${expirationTimestamp}"}`;
    const plugin = `const file = process.argv[1]; fs.appendFileSync(file, "x"); console.log(JSON.stringify({status: ${status}}))`;
    const exec = {
      apiVersion: "client.authentication.k8s.io/v1",
      command: process.execPath,
      args: ["-e", plugin, tokenFile],
    };
    const kubeconfig = {
      apiVersion: "v1",
      kind: "Config",
      "current-context": "it",
      clusters: [{ name: "it", cluster: { server: url, "insecure-skip-tls-verify": true } }],
      users: [{ name: "me", user: { exec } }],
      contexts: [{ name: "it", context: { cluster: "it", user: "me" } }],
    };
    await writeFile(`${tokenFile}.kubeconfig`, JSON.stringify(kubeconfig));
    return readKubeconfig(`${tokenFile}.kubeconfig`);
  };

  test("retries a throttled request with the same token if the token is still valid", async () => {
    const api = await apiServer((_, earlier) => (earlier === 0 ? 429 : 200));
    expect((await coreApi(await configOf(api, "2999-01-01T00:00:00Z")).listNode()).items).toEqual([]);
    expect([api.tokens, await readFile(api.tokenFile, "utf8")]).toEqual([["t1", "t1"], "x"]);
  });

  test("refreshes an expired token, including a token that expires while the request is in flight", async () => {
    const api = await apiServer((token) => (token === "t2" ? 401 : 200));
    const client = coreApi(await configOf(api, "2001-01-01T00:00:00Z"));
    await client.listNode();
    await client.listNode();
    expect(api.tokens).toEqual(["t1", "t2", "t3"]);
  });

  test("reports an error if a refreshed token is rejected too", async () => {
    const api = await apiServer(() => 401);
    const config = await configOf(api, "2001-01-01T00:00:00Z");
    await expect(withClusterErrors(config, () => coreApi(config).listNode())).rejects.toThrow(
      "rejected the kubeconfig's credentials",
    );
    expect(api.tokens).toHaveLength(2);
  });
});
