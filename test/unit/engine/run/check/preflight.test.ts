import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";
import { expect, onTestFinished, test } from "vitest";
import { secretChecks } from "../../../../../engine/run/check/preflight.ts";
import { systems } from "../../../../../schema/systems/index.ts";
import { loadExample } from "../../../../support/experiments.ts";

const experiment = await loadExample("ceramic", "ceramic.yaml");

/** Runs the Secret check against a stub API server. The Secret contains `key`, or is missing if `key` is undefined. */
async function checkSecret(key: string | undefined) {
  const items = key === undefined ? [] : [{ data: { key: Buffer.from(key).toString("base64") } }];
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(request.url ?? "");
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ items }));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  onTestFinished(() => new Promise<void>((done) => server.close(() => done())));
  const config = new KubeConfig();
  const { port } = server.address() as AddressInfo;
  config.loadFromClusterAndUser(
    { name: "it", server: `http://127.0.0.1:${port}`, skipTLSVerify: true },
    { name: "me" },
  );
  const network = systems.ceramic.network.parse({ system: "ceramic", privateKeySecret: "keramik/admin" });
  const checks = await secretChecks(config, { ...experiment, network });
  expect(requests).toEqual(["/api/v1/namespaces/keramik/secrets?fieldSelector=metadata.name%3Dadmin"]);
  return checks.map(({ status, found }) => `${status}: ${found}`);
}

test("checks that the Ceramic admin Secret exists and contains a valid private key", async () => {
  expect(await checkSecret("ab".repeat(32))).toEqual(["ok: a key"]);
  expect(await checkSecret("secret")).toEqual(["fail: other content"]);
  expect(await checkSecret(undefined)).toEqual(["fail: none"]);
});
