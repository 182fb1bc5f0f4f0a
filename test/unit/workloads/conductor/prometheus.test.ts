import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { checkPrometheus } from "../../../../workloads/conductor/prometheus.ts";
import { Stage } from "../support/processes.ts";

/** Starts a stub of Prometheus 2.42 that has scraped one more member each time it is asked, up to a limit. */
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

test("the load waits until every member has been scraped, but not forever", async () => {
  const all = await prometheus(9);
  expect(await checkPrometheus({ ...spec, prometheusUrl: all.url }, signal)).toBeUndefined();
  expect(all.scraped).toBe(3);
  const one = await prometheus(1);
  expect(await checkPrometheus({ ...spec, prometheusUrl: one.url }, signal, 10)).toBeUndefined();
});

test("a run whose expression the server rejects never starts", async () => {
  const stage = await Stage.set();
  onTestFinished(() => stage.clear());
  const { url } = await prometheus(9);
  const { run } = stage.publish({ workers: 1, prometheusUrl: url, expressions: ["a", "mad_over_time(a[1m])"] });
  await stage.startConductor();
  const joined = await stage.ask(run, "workers/0/join", {
    method: "POST",
    body: JSON.stringify({ pod: "p", node: "n" }),
  });
  expect(joined.status).toBe(410);
  expect(await stage.status(run)).toMatchObject({
    startAtMs: null,
    problem: expect.stringContaining("cannot evaluate mad_over_time(a[1m]): unknown function"),
  });
});
