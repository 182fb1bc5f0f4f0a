import { mkdir, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import type { LogLine } from "../../../../../schema/logs/log-format.ts";
import { judgedLineFilter } from "../../../../../workloads/conductor/logs/judged-lines.ts";
import { LogSpool, type SpoolOptions } from "../../../../../workloads/conductor/logs/log-spool.ts";

const limitBytes = 20_000;
const source = { pod: "member-0", container: "member" };

async function createSpool(options: Partial<SpoolOptions> = {}) {
  const root = await mkdtemp(join(tmpdir(), "orrery-spool-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const folder = join(root, "spool");
  await mkdir(folder);
  const limits = { diskBytes: 2 ** 30, segmentBytes: 700, limitBytes, containerLimitBytes: limitBytes };
  const spool = new LogSpool({ folder, ...limits, judged: judgedLineFilter([]), ...options });
  return {
    spool,
    folder,
    /** Adds one line for each millisecond of a range. */
    async add(fromMs: number, toMs: number, pod = source.pod) {
      for (let atMs = fromMs; atMs < toMs; atMs += 1) {
        spool.add({ ...source, pod, atMs, text: `line ${atMs}` });
        await yieldToEventLoop();
      }
    },
    async select() {
      const omitted = await spool.writeTo(join(root, "logs.jsonl"));
      const text = await readFile(join(root, "logs.jsonl"), "utf8");
      const lines = text.split("\n").flatMap((entry) => (entry === "" ? [] : (JSON.parse(entry) as LogLine)));
      return { omitted, lines, times: lines.map(({ atMs }) => atMs), bytes: text.length };
    },
  };
}

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);

test("a log within the limit is kept completely", async () => {
  const { add, select } = await createSpool();
  await add(0, 200);
  expect(await select()).toMatchObject({ times: range(0, 200), omitted: [] });
});

describe.each([
  ["fits on the disk", 2 ** 30],
  ["overflows the disk", 60 * 4096],
])("of a long log that %s", (_, diskBytes) => {
  test("the beginning, the end and the lines before an exit are kept, and all others are counted", async () => {
    const { spool, folder, add, select } = await createSpool({ diskBytes });
    await add(0, 1_000);
    spool.markExit(source);
    await add(1_000, 3_000);
    const { times, omitted, bytes } = await select();
    expect(times).toEqual(expect.arrayContaining([...range(0, 20), ...range(950, 1_010), ...range(2_950, 3_000)]));
    expect(bytes).toBeLessThanOrEqual(limitBytes);
    expect(omitted.reduce((sum, { lines }) => sum + (lines ?? 0), times.length)).toBe(3_000);
    expect((await readdir(folder)).length).toBeLessThanOrEqual(diskBytes / 4096);
  });

  test("every line that an objective counts is kept, and so is a shell's report of a crash", async () => {
    const { spool, add, select } = await createSpool({ diskBytes, judged: judgedLineFilter(["77$"]) });
    await add(0, 1_000);
    spool.add({ ...source, atMs: 1_000, text: "Segmentation fault" });
    await add(1_001, 3_000);
    const { times } = await select();
    expect(times.filter((atMs) => atMs % 100 === 77)).toHaveLength(30);
    expect(times).toContain(1_000);
    expect(spool.problem).toBeUndefined();
  });
});

test("a second selection has the lines before a violation that only the analysis found", async () => {
  const { spool, add, select } = await createSpool();
  await add(0, 3_000);
  expect((await select()).times).not.toContain(1_500);
  spool.momentsMs.push(1_500);
  expect((await select()).times).toEqual(expect.arrayContaining(range(1_450, 1_501)));
});

test("a crash loop displaces neither the first crash nor the end", async () => {
  const { spool, add, select } = await createSpool();
  for (let exit = 0; exit < 100; exit += 1) {
    await add(30 * exit, 30 * exit + 30);
    spool.markExit(source);
  }
  await add(3_000, 3_100);
  expect((await select()).times).toEqual(expect.arrayContaining([0, 29, 3_099]));
});

test("a noisy container takes no lines from a quiet one, and gets the rest of the run's limit", async () => {
  const { add, select } = await createSpool();
  await add(0, 3_000);
  await add(0, 50, "quiet");
  const { lines, bytes } = await select();
  expect(lines.filter(({ pod }) => pod === "quiet")).toHaveLength(50);
  expect(bytes).toBeGreaterThan(0.9 * limitBytes);
  expect(bytes).toBeLessThanOrEqual(limitBytes);
});

test("reports a problem if the lines that objectives count exceed the limit", async () => {
  const { spool, add, select } = await createSpool({ judged: judgedLineFilter(["line"]) });
  await add(0, 1_000);
  await select();
  expect(spool.problem).toContain("could not be counted");
});

test("reports a problem instead of throwing if the disk refuses a write", async () => {
  const { spool, folder, add, select } = await createSpool();
  await rm(folder, { recursive: true });
  await add(0, 100);
  expect((await select()).omitted).toMatchObject([{ lines: 100 }]);
  expect(spool.problem).toContain("could not be stored");
});
