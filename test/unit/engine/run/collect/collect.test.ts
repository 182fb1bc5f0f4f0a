import { hash } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { Redaction } from "../../../../../engine/redaction/redacted-session.ts";
import { collect, type EndedRun } from "../../../../../engine/run/collect/collect.ts";
import { ConductorClient } from "../../../../../engine/run/load/conductor-client.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { environment } from "../../../../support/results/results.ts";
import { stubApiServer } from "../../../../support/stubs/https-server.ts";
import { temporaryFolder } from "../../../../support/toolchain.ts";

const secretImage = "registry.example.org/canary/node:1";
const experimentText = `schema: orrery/v1
name: store
network:
  system: custom
  image: example.org/store:1
  ports: {http: 80}
  connector: !file client.js
  operations: {ping: {call: ping}}
workload:
  arrival: {rate: 10/s}
  operations: {ping: 1}
  phases: {measure: 30s}
`;

test("a secret image stays redacted when the locations of a connector's exceptions are added to the environment", async () => {
  const results = await temporaryFolder();
  await writeFile(join(results, "client.js"), "export default () => ({ ping: () => 'pong' });\n");
  await writeFile(join(results, "store.yaml"), experimentText);
  const conductorFile = JSON.stringify({ connectorExceptions: [{ message: "bad", frames: ["1:1"], count: 1 }] });
  const containerStatuses = [{ name: "member", image: secretImage, imageID: "" }];
  const responses: Readonly<Record<string, unknown>> = {
    version: { gitVersion: "v1.34.2" },
    pods: { items: [{ status: { containerStatuses } }] },
    files: { files: [{ path: "conductor.json", bytes: conductorFile.length, sha256: hash("sha256", conductorFile) }] },
    "conductor.json": JSON.parse(conductorFile),
  };
  const config = await stubApiServer(({ url = "" }, response) => {
    const body = responses[url.split("/").findLast(Boolean) ?? ""] ?? { items: [] };
    response.setHeader("content-type", "application/json").end(JSON.stringify(body));
  });
  const connection = { kubeconfig: join(results, "kubeconfig"), context: config.getCurrentContext() };
  await writeFile(connection.kubeconfig, config.exportConfig());
  const { signal } = new AbortController();
  const secretImages = [secretImage];
  const request = {
    target: { connection },
    loaded: await loadExperiment(join(results, "store.yaml")),
    run: "r1",
    results,
    secretImages,
    redaction: new Redaction(async () => [], { secretImages }),
    reporter: createReporter(() => {}),
    signals: { command: signal, children: signal },
  } as unknown as Parameters<typeof collect>[0];
  const ended = {
    completed: { workers: [], startAtMs: 0, nowMs: 0 },
    nodes: { incidents: [] },
    description: { environment },
  } as unknown as EndedRun;
  const address = { namespace: "orrery-store", kind: "services", name: "conductor", port: 8080 } as const;
  const { folder } = await collect(request, new ConductorClient(config, address, { id: "r1", token: "token" }), ended);
  const stored = JSON.parse(await readFile(join(folder, "environment.json"), "utf8"));
  expect(Object.keys(stored.connectorLocations)).toEqual(["1:1"]);
  expect(stored.images).toMatchObject([{ image: expect.stringMatching(/^5ec2e7/) }]);
});
