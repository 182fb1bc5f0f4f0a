import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import type { LogLine } from "../../../../schema/logs/log-format.ts";
import type { PodRecord } from "../../../../schema/network/member-pods.ts";
import { MemberLogs, type MemberLogsDependencies } from "../../../../workloads/conductor/collect-member-logs.ts";
import { loggedLines } from "../../../../workloads/conductor/response-lines.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

const fromMs = Date.parse("2026-01-01T00:00:10.500Z");
/** Returns a log line in the kubelet's format, which starts with a timestamp. */
const line = (second: string, text: string) => `2026-01-01T00:00:${second}000000Z ${text}\n`;
const one = line("11.000", "one");
const two = line("12.000", "two");
const three = line("13.000", "three");
const end = { container: "member", atMs: fromMs, exitCode: 2, reason: "Error" };
const record = (changes: Partial<PodRecord> = {}) =>
  podRecord("member-0", { containers: [{ name: "member", image: "", digest: "sha", endedBefore: 0 }], ...changes });

/** The state of a container's log files at the time of one request, and the outcome of that request. */
interface Step {
  readonly log?: string;
  readonly previous?: string;
  /** The UID of the pod, if the original pod has been replaced. */
  readonly uid?: string;
  readonly stream?: "breaks" | "ends" | "stays open";
}

/**
 * Collects the log of one member. Each log request is answered from the next entry of `steps`. Collection ends when a
 * stream stays open or the last step is reached.
 */
async function collect(steps: readonly Step[], settings: Partial<MemberLogsDependencies> = {}, earlier?: string) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-logs-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "logs.jsonl");
  if (earlier !== undefined) await writeFile(file, earlier);
  const isOver = Promise.withResolvers<void>();
  let stepIndex = 0;
  const step = () => steps[Math.min(stepIndex, steps.length - 1)] ?? {};
  const logs = new MemberLogs(fromMs, {
    file,
    limitBytes: 10_000,
    pods: [record()],
    pauseMs: 1,
    notice: () => undefined,
    async uidOf() {
      if (stepIndex >= steps.length - 1) isOver.resolve();
      return step().uid ?? record().uid;
    },
    async *lines({ part, fromMs: sinceMs }, signal) {
      const { log, previous, stream = "stays open" } = step();
      if (part !== "previous") stepIndex += 1;
      const text = part === "previous" ? previous : log;
      if (text === undefined) throw new Error("the API server returned 500");
      const since = text.split(/(?<=\n)/).filter((entry) => !(Date.parse(`${entry.slice(0, 19)}Z`) < sinceMs - 999));
      yield* loggedLines(Readable.from(since.join("").match(/.{1,7}/gs) ?? []));
      if (part === "previous") return;
      if (stream === "breaks") throw new Error("other side closed");
      if (stream === "ends" || part === "current" || signal.aborted) return;
      isOver.resolve();
      await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    },
    ...settings,
  });
  await isOver.promise;
  const problem = await logs.end();
  const entries = (await readFile(file, "utf8")).split("\n").filter((entry) => entry !== "");
  return { problem, texts: entries.map((entry) => (JSON.parse(entry) as LogLine).text) };
}

const restarted = (times: number) => ({ pods: [record({ ends: Array(times).fill(end) })] });
const completeLog = { problem: undefined, texts: ["one", "two", "three"] };

describe("every log line is collected exactly once", () => {
  const late = [line("12.000", "one"), line("11.900", "two"), line("11.950", "three")];
  const burst = ["one", "two", "three"].map((text) => line("12.000", text));
  const interleaved = [line("12.000", "one"), line("12.001", "two"), line("12.000", "three")];
  describe.each([
    ["stdout and stderr are out of order", late],
    ["several lines have the same timestamp", burst],
    ["a timestamp recurs", interleaved],
  ])("when %s", (_, lines) => {
    test.each([0, 1, 2, 3])("and the stream breaks after %i lines", async (count) => {
      const steps = [{ log: lines.slice(0, count).join(""), stream: "breaks" }, { log: lines.join("") }] as const;
      expect(await collect(steps)).toEqual(completeLog);
    });
  });

  test.each<[string, Step[], Partial<MemberLogsDependencies>?]>([
    ["except lines from before the run", [{ log: line("10.100", "before") + one + two + three }]],
    ["when the last line has no newline", [{ log: one + two + three.trimEnd(), stream: "ends" }]],
    [
      "when a proxy ends the response within a line",
      [{ log: one + two.slice(0, -2), stream: "ends" }, { log: one + two + three }],
    ],
    ["when the stream stalls", [{ log: one }, { log: one + two + three }]],
    ["when the log is rotated after its last line", [{ log: one + two + three }, { log: "" }]],
    [
      "across a container restart",
      [
        { log: one + two, stream: "ends" },
        { log: three, previous: one + two },
      ],
      restarted(1),
    ],
    [
      "across a container restart that loses the previous log",
      [{ log: one + two, stream: "ends" }, { log: three }],
      restarted(1),
    ],
    [
      "across a container restart while the stream is disconnected",
      [
        { log: one, stream: "breaks" },
        { log: three, previous: one + two },
      ],
      restarted(1),
    ],
    ["when the container restarted before the first request", [{ log: three, previous: one + two }], restarted(1)],
    [
      "when the container is in a crash loop",
      [{ log: one + two + three, previous: one + two + three, stream: "ends" }],
      restarted(1),
    ],
    [
      "when the pod is killed",
      [{ log: `${one}${two}${three}rpc error: code = NotFound desc = no container`, stream: "ends" }],
      { pods: [record({ goneAtMs: fromMs })] },
    ],
  ])("%s", async (_, steps, settings) => {
    expect(await collect(steps, settings)).toEqual(completeLog);
  });

  test("when a replacement pod has the same name as the old pod", async () => {
    const pods = [
      record({ readyAtMs: null, containers: [{ name: "member", image: "", digest: null, endedBefore: 0 }] }),
      record({ uid: "next" }),
    ];
    expect(await collect([{ log: one + two + three, uid: "next" }], { pods })).toEqual(completeLog);
  });
});

test.each<[string, Step[], string, Partial<MemberLogsDependencies>?]>([
  [
    "no request succeeds",
    [{}],
    "container member of member-0 could not be read to its end: the API server returned 500",
  ],
  ["the stream fails permanently after a line", [{ log: one, stream: "breaks" }, {}], "could not be read to its end"],
  ["the stream stalls, and no later request succeeds", [{ log: one }, {}], "could not be read to its end"],
  [
    "the kubelet sends an error as the log",
    [{ log: "unable to retrieve container logs", stream: "ends" }],
    "unable to retrieve",
  ],
  ["the pod is replaced while disconnected", [{ log: one, stream: "breaks" }, { uid: "next" }], "other side closed"],
  ["the pod is gone before the first request", [{ uid: "next" }], "gone before"],
  ["the log is rotated while disconnected", [{ log: one, stream: "breaks" }, { log: three }], "rotated"],
  ["the log is rotated while disconnected, and stays empty", [{ log: one, stream: "breaks" }, { log: "" }], "rotated"],
  ["the log is rotated after a proxy ended the stream", [{ log: one, stream: "ends" }, { log: three }], "rotated"],
  ["the log is rotated while the stream stalls", [{ log: one }, { log: three }], "rotated"],
  [
    "the log is rotated while disconnected, and the pod is killed",
    [
      { log: one, stream: "breaks" },
      { log: "", stream: "ends" },
    ],
    "rotated",
    { pods: [record({ goneAtMs: fromMs })] },
  ],
  [
    "the container restarts twice while disconnected",
    [
      { log: one, stream: "breaks" },
      { log: three, previous: two },
    ],
    "replaced",
    restarted(2),
  ],
  ["members exceed the log size limit", [{ log: one + line("12.000", "a".repeat(10_000)) }], "wrote more than"],
])("reports that lines may be missing if %s", async (_, steps, problem, settings) => {
  expect((await collect(steps, settings)).problem).toContain(problem);
});

test("reports that lines may be missing after a conductor restart, even if the earlier log file is empty", async () => {
  expect((await collect([{ log: one }], {}, "")).problem).toBe("the conductor restarted during the run");
});
