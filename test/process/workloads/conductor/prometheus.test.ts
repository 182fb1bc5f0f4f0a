import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { checkPrometheus } from "../../../../workloads/conductor/prometheus.ts";
import { ProcessHarness } from "../../../support/process-harness.ts";

/** Starts a stub of Prometheus 2.42 that reports one more scraped member on each query, up to a limit. */
async function prometheus(limit: number) {
  const state = { scraped: 0, url: "" };
  const server = createServer(({ url = "" }, response) => {
    if (url.includes("mad_over_time")) {
      response.writeHead(400).end(JSON.stringify({ error: 'unknown function with name "mad_over_time"' }));
      return;
    }
    if (url.startsWith("/api/v1/query?")) state.scraped = Math.min(limit, state.scraped + 1);
    const result = Array.from({ length: state.scraped }, () => ({ value: [1, "1"] }));
    response.end(JSON.stringify({ data: { resultType: "vector", result } }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  state.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return state;
}

const spec = { run: "r", system: "kv", endpoints: [], members: 3, expressions: ["a"] };
const { signal } = new AbortController();

test("waits until Prometheus has scraped every member, up to a time limit", async () => {
  const complete = await prometheus(9);
  expect(await checkPrometheus({ ...spec, prometheusUrl: complete.url }, signal)).toBeUndefined();
  expect(complete.scraped).toBe(3);
  const incomplete = await prometheus(1);
  expect(await checkPrometheus({ ...spec, prometheusUrl: incomplete.url }, signal, 10)).toBeUndefined();
});

test("does not start a run if Prometheus rejects one of its expressions", async () => {
  const stage = await ProcessHarness.create();
  onTestFinished(() => stage.destroy());
  const { url } = await prometheus(9);
  const { run } = stage.publish({ workers: 1, prometheusUrl: url, expressions: ["a", "mad_over_time(a[1m])"] });
  await stage.startConductor();
  const joined = await stage.request(run, "workers/0/join", {
    method: "POST",
    body: JSON.stringify({ pod: "p", node: "n" }),
  });
  expect(joined.status).toBe(410);
  expect(await stage.status(run)).toMatchObject({
    startAtMs: null,
    problem: expect.stringContaining("cannot evaluate mad_over_time(a[1m]): unknown function"),
  });
});
