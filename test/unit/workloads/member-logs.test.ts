import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { PodRecord } from "../../../schema/member-pods.ts";
import type { LoggedLine } from "../../../workloads/conductor/kubernetes-objects.ts";
import { MemberLogs, type MemberLogsDependencies } from "../../../workloads/conductor/member-logs.ts";

const beganMs = Date.parse("2026-01-01T00:00:10.500Z");
const line = (second: string, text: string): LoggedLine => ({ at: `2026-01-01T00:00:${second}000000Z`, text });
const pod = (name: string) => ({ pod: name, containers: [{ name: "member" }] }) as unknown as PodRecord;

/** Follows one member whose containers wrote this one after the other, as the API server tells it. */
async function kept(containers: readonly (readonly LoggedLine[])[], settings: Partial<MemberLogsDependencies> = {}) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-logs-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "logs.jsonl");
  let asked = 0;
  const logs = new MemberLogs(beganMs, {
    file,
    limitBytes: 10_000,
    pods: [pod("member-0")],
    notice: () => undefined,
    async *lines(_, signal) {
      const lines = containers[asked];
      asked += 1;
      if (lines !== undefined) yield* lines;
      else await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    },
    ...settings,
  });
  const problem = await logs.end();
  const texts = (await readFile(file, "utf8")).split("\n").filter((one) => one !== "");
  return { file, problem, texts: texts.map((one) => (JSON.parse(one) as { text: string }).text) };
}

test("every line of the run is kept once, of a container that was killed and of the next one", async () => {
  const killed = [line("10.100", "before"), line("11.200", "one"), line("12.300", "two")];
  const next = [line("12.300", "two"), line("12.400", "three")];
  expect(await kept([killed, next])).toMatchObject({ problem: undefined, texts: ["one", "two", "three"] });
});

test("says that lines may be missing past the limit, without any answer, and after a restart", async () => {
  const long = await kept([[line("11.000", "short"), line("12.000", "a".repeat(10_000)), line("13.000", "short")]]);
  expect(long.texts).toEqual(["short"]);
  expect(long.problem).toContain("wrote more than");
  const refused = await kept([], {
    lines: () => {
      throw new Error("it is forbidden");
    },
  });
  expect(refused.problem).toBe("those of member-0 could not be read: it is forbidden");
  const again = new MemberLogs(beganMs, {
    file: long.file,
    limitBytes: 10_000,
    pods: [],
    notice: () => undefined,
    lines: () => expect.unreachable(),
  });
  expect(await again.end()).toBe("the conductor was started again while the run lasted");
});
