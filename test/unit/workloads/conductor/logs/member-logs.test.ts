import { Readable } from "node:stream";
import { describe, expect, test } from "vitest";
import type { PodRecord } from "../../../../../schema/network/member-pods.ts";
import type { LogRequest } from "../../../../../workloads/conductor/kubernetes-objects.ts";
import { MemberLogs, type MemberLogsDependencies } from "../../../../../workloads/conductor/logs/member-logs.ts";
import { loggedLines } from "../../../../../workloads/conductor/response-lines.ts";
import { podRecord } from "../../../../support/results/conductor-results.ts";

const fromMs = Date.parse("2026-01-01T00:00:10.500Z");
/** Returns a log line in the kubelet's format, which starts with a timestamp. */
const line = (second: string, text: string) => `2026-01-01T00:00:${second}000000Z ${text}\n`;
const one = line("11.000", "one");
const two = line("12.000", "two");
const three = line("13.000", "three");
const end = { container: "member", atMs: fromMs, exitCode: 2, reason: "Error" };
const record = (changes: Partial<PodRecord> = {}) =>
  podRecord("member-0", {
    containers: [{ name: "member", image: "", digest: "sha", endedBefore: 0 }],
    seenAtMs: fromMs + 1,
    ...changes,
  });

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
async function collect(steps: readonly Step[], settings: Partial<MemberLogsDependencies> = {}) {
  const texts: string[] = [];
  const isOver = Promise.withResolvers<void>();
  let stepIndex = 0;
  const step = () => steps[Math.min(stepIndex, steps.length - 1)] ?? {};
  const logs = new MemberLogs(fromMs, {
    spool: { add: ({ text }) => texts.push(text), markExit: () => undefined },
    isStreamed: () => true,
    isBestEffort: false,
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
  return { problem, texts };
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
  [
    "the kubelet has no inotify instance for a stream, and a later request fails for another reason",
    [{ log: `${one}failed to create fsnotify watcher: too many open files` }, {}, { uid: "replaced" }],
    "too many open files",
    {},
  ],
])("reports that lines may be missing if %s", async (_, steps, problem, settings) => {
  expect((await collect(steps, settings)).problem).toContain(problem);
});

test("the start of an older container's log is stored, but triggers no fault", async () => {
  const log = line("01.000", "version 1") + one;
  const noticed: string[] = [];
  const pods = [record({ seenAtMs: fromMs - 1 })];
  const { texts } = await collect([{ log }], { pods, notice: ({ text }) => noticed.push(text) });
  expect(texts).toEqual(["version 1", "one"]);
  expect(noticed).toEqual(["one"]);
});

test("an exit is marked after the last line of the instance, also if the stream had broken", async () => {
  const events: string[] = [];
  const steps: Step[] = [
    { log: one, stream: "breaks" },
    { log: three, previous: one + two },
  ];
  await collect(steps, {
    ...restarted(1),
    spool: { add: ({ text }) => events.push(text), markExit: () => events.push("exit") },
  });
  expect(events).toEqual(["one", "two", "exit", "three"]);
});

test("the log of a pod that is not streamed is read at the end", async () => {
  const pods = [record(), record({ pod: "member-1", uid: "second" })];
  const requests: string[] = [];
  const logs = new MemberLogs(fromMs, {
    pods,
    isStreamed: () => false,
    isBestEffort: true,
    pauseMs: 1,
    spool: { add: ({ pod, text }) => requests.push(`${pod} ${text}`), markExit: () => undefined },
    notice: () => undefined,
    uidOf: async (name) => pods.find(({ pod }) => pod === name)?.uid,
    lines: ({ part }) => loggedLines(Readable.from(part === "previous" ? [] : [line("11.000", part)])),
  });
  expect(await logs.end()).toBeUndefined();
  expect(requests).toEqual(["member-0 current", "member-1 current"]);
});

/** Follows a log with the given responses until a second stream is requested. */
async function followLagging(pod: PodRecord, respond: (request: LogRequest) => Promise<string>) {
  const texts: string[] = [];
  const isOver = Promise.withResolvers<void>();
  let streams = 0;
  const logs = new MemberLogs(fromMs, {
    pods: [pod],
    isStreamed: () => true,
    isBestEffort: false,
    pauseMs: 1,
    spool: { add: ({ text }) => texts.push(text), markExit: () => undefined },
    notice: () => undefined,
    uidOf: async () => pod.uid,
    async *lines(request) {
      if (request.part === "follow") streams += 1;
      if (streams > 1) isOver.resolve();
      yield* loggedLines(Readable.from([await respond(request)]));
    },
  });
  await isOver.promise;
  return { problem: await logs.end(), texts, unread: logs.unread };
}

test("the lines before an exit are kept if the kubelet deletes the log while the stream is behind", async () => {
  const pod = record();
  const tailIsRead = Promise.withResolvers<void>();
  const { problem, texts, unread } = await followLagging(pod, async ({ part, tailLines }) => {
    if (tailLines !== undefined && part === "previous") tailIsRead.resolve();
    if (part === "previous") return "";
    if (tailLines !== undefined) return line("12.000", "panic");
    if (pod.ends.length > 0) return three;
    pod.ends.push(end, end);
    await tailIsRead.promise;
    return one;
  });
  expect(texts).toEqual(["one", "panic", "three"]);
  expect(unread).toMatchObject([{ fromMs: fromMs + 500, toMs: fromMs + 1_500, lines: null }]);
  expect(problem).toContain("before it was read to its end");
});

test.each([
  ["a flood", 5_000_000, expect.stringContaining("rotated")],
  ["a few lines", 5_000, undefined],
])(
  "a jump in the time of a lagging stream counts as a skipped file only after a flood: %s",
  async (_, length, problem) => {
    const log = one + line("12.000", "a".repeat(length)) + line("22.000", "later");
    const followed = await followLagging(record(), async ({ part }) => (part === "previous" ? "" : log));
    expect(followed.problem).toEqual(problem);
  },
);
