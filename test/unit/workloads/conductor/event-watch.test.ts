import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { Progress } from "../../../../schema/run/spec.ts";
import { type EventSources, EventWatch } from "../../../../workloads/conductor/event-watch.ts";

const { signal } = new AbortController();
const watch = (sources: Partial<EventSources>) =>
  new EventWatch({ now: () => 1_000, progress: () => [], prometheusUrl: undefined, ...sources });

test("a line counts from the given moment on", async () => {
  let nowMs = 1_000;
  const events = watch({ now: () => nowMs });
  const written = (atMs: number, text: string) => events.notice({ atMs, pod: "member-0", container: "member", text });
  const found = events.until({ log: "snap(shot)?" }, 1_000, 60_000, signal);
  written(900, "snapshot");
  written(1_100, "compaction");
  expect(await Promise.race([found, new Promise((resolve) => setTimeout(resolve, 50, "waiting"))])).toBe("waiting");
  written(1_200, "snapshot 7");
  expect(await found).toBeUndefined();
  nowMs = 60_000;
  expect(await events.until({ log: "snapshot" }, 1_000, 60_000, signal)).toContain("no member logged the line");
});

test("writes of all drivers count together", async () => {
  const told = [{ succeeded: { put: 3, get: 90 } }, { succeeded: { put: 4, delete: 2 } }, {}] as unknown as Progress[];
  const event = { operations: ["put", "delete"], succeeded: 9 };
  expect(await watch({ progress: () => told }).until(event, 0, 1_000, signal)).toBeUndefined();
  const missed = watch({ progress: () => told }).until({ ...event, succeeded: 10 }, 0, 1_000, signal);
  expect(await missed).toBe("it waited for 10 writes, and 9 had succeeded");
});

/** Asks a stand-in of Prometheus that answers this. */
async function asked(status: number, data: unknown) {
  const queries: (string | null)[] = [];
  const server = createServer(({ url = "" }, response) => {
    queries.push(new URL(url, "http://prometheus").searchParams.get("query"));
    response.writeHead(status).end(JSON.stringify({ data }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const prometheusUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const why = await watch({ prometheusUrl }).until({ promql: "max(a) > 1", above: 5 }, 0, 1_000, signal);
  expect(queries).toEqual(["max(a) > 1"]);
  return why;
}

const vector = (...values: string[]) => ({
  resultType: "vector",
  result: values.map((value) => ({ value: [1, value] })),
});

test("an expression has come when any of its values is above the limit", async () => {
  expect(await asked(200, vector("1", "7"))).toBeUndefined();
  expect(await asked(200, vector("+Inf"))).toBeUndefined();
  expect(await asked(200, { resultType: "scalar", result: [1, "6"] })).toBeUndefined();
});

test("an expression that has not come is told with its value, and so is a Prometheus that does not answer", async () => {
  expect(await asked(200, vector("1", "5"))).toBe("it waited for more than 5, and max(a) > 1 was 5");
  expect(await asked(200, vector("NaN"))).toContain("was NaN");
  expect(await asked(200, vector())).toContain("had no value");
  expect(await asked(503, {})).toContain("Prometheus could not be queried: it returned 503");
});

/** Returns why a fault that waits for a pattern does not start after these lines. */
function afterLines(log: string, ...texts: string[]) {
  const events = watch({});
  const found = events.until({ log }, 1_000, 1_000, signal);
  for (const text of texts) events.notice({ atMs: 1_000, pod: "member-0", container: "member", text });
  return found;
}

test("a trigger matches the visible text with RE2, also after a long line", async () => {
  expect(
    await afterLines("(?i).*saved snapshot$", "ab".repeat(50_000), "\x1b[1mSaved\x1b[0m snapshot\r"),
  ).toBeUndefined();
});

test("a trigger that reaches its time limit says so, and ignores later lines", async () => {
  expect(await afterLines("^(?=a)(a+)+$", `${"a".repeat(100)}!`, "aa")).toContain("time limit");
});
