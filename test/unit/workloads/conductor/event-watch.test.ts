import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { Progress } from "../../../../schema/run/conductor-api.ts";
import { afterLines, signal, watch } from "../../../support/event-watch.ts";

test("a write count trigger sums the successful writes of all workers", async () => {
  const workerProgress = [
    { succeeded: { put: 3, get: 90 } },
    { succeeded: { put: 4, delete: 2 } },
    {},
  ] as unknown as Progress[];
  const event = { operations: ["put", "delete"], succeeded: 9 };
  expect(await watch({ progress: () => workerProgress }).until(event, 0, 1_000, signal)).toBeUndefined();
  const missed = watch({ progress: () => workerProgress }).until({ ...event, succeeded: 10 }, 0, 1_000, signal);
  expect(await missed).toBe("it waited for 10 writes, and 9 had succeeded");
});

/** Evaluates a PromQL trigger against a stub Prometheus with this response. Returns the reason if it does not fire. */
async function evaluateTrigger(status: number, data: unknown) {
  const queries: (string | null)[] = [];
  const server = createServer(({ url = "" }, response) => {
    queries.push(new URL(url, "http://prometheus").searchParams.get("query"));
    response.writeHead(status).end(JSON.stringify({ data }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const prometheusUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const reason = await watch({ prometheusUrl }).until({ promql: "max(a) > 1", above: 5 }, 0, 1_000, signal);
  expect(queries).toEqual(["max(a) > 1"]);
  return reason;
}

const vector = (...values: string[]) => ({
  resultType: "vector",
  result: values.map((value) => ({ value: [1, value] })),
});

test("a PromQL trigger fires if any value is above the threshold", async () => {
  expect(await evaluateTrigger(200, vector("1", "7"))).toBeUndefined();
  expect(await evaluateTrigger(200, vector("+Inf"))).toBeUndefined();
  expect(await evaluateTrigger(200, { resultType: "scalar", result: [1, "6"] })).toBeUndefined();
});

test("a PromQL trigger that does not fire reports the last value or the Prometheus error", async () => {
  expect(await evaluateTrigger(200, vector("1", "5"))).toBe("it waited for more than 5, and max(a) > 1 was 5");
  expect(await evaluateTrigger(200, vector("NaN"))).toContain("was NaN");
  expect(await evaluateTrigger(200, vector())).toContain("had no value");
  expect(await evaluateTrigger(503, {})).toContain("Prometheus could not be queried: it returned 503");
});

test("a log trigger uses RE2 and ignores terminal escape codes, even after a very long line", async () => {
  expect(
    await afterLines("(?i).*saved snapshot$", "ab".repeat(50_000), "\x1b[1mSaved\x1b[0m snapshot\r"),
  ).toBeUndefined();
});
