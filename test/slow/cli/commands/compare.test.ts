import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { loadCommand } from "../../../../cli/command-list.ts";
import { InputError } from "../../../../schema/errors.ts";
import { comparisonSchema } from "../../../../schema/results/comparison.ts";
import { ids, makeRuns } from "../../../support/compared-runs.ts";
import { truncateFile } from "../../../support/results/results.ts";

const program = new Command().exitOverride();
for (const name of ["compare", "baseline"]) program.addCommand(await loadCommand(name));

const folder = await mkdtemp(join(tmpdir(), "orrery-compare-"));
const results = join(folder, "results");
const baselines = join(folder, "baselines");
const folderOptions = ["--results", results, "--baselines", baselines];
const metrics = ["--metric", "get.latency.p50,achieved_ratio,lost_writes"];

const before = ids(10);
const same = ids(11);
const slow = ids(12);
const damaged = "20260113-120000";
const withMoreWorkers = "20260114-120000";

beforeAll(async () => {
  await makeRuns(results, before, 1);
  await makeRuns(results, same, 1.001);
  await makeRuns(results, slow, 1.3);
  await makeRuns(results, [damaged], 1);
  await truncateFile(join(results, "kv", damaged), "workers/0/worker.json");
  await makeRuns(results, [withMoreWorkers], 1, { workers: 3 });
}, 120_000);
afterAll(() => rm(folder, { recursive: true, force: true }));

/** Runs a command in this process. Returns its output and its exit code, which is 3 if it rejects the input. */
async function call(...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  const written = { stdout: "", stderr: "" };
  const spies = (["stdout", "stderr"] as const).map((name) =>
    vi.spyOn(process[name], "write").mockImplementation((text) => {
      written[name] += String(text);
      return true;
    }),
  );
  const before = process.exitCode;
  process.exitCode = 0;
  try {
    await program.parseAsync([...args, ...folderOptions.slice(args[0] === "baseline" ? 2 : 0)], { from: "user" });
    return { code: Number(process.exitCode), stdout: written.stdout, stderr: written.stderr };
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return { code: 3, stdout: written.stdout, stderr: String((error as InputError).message) };
  } finally {
    process.exitCode = before;
    for (const spy of spies) spy.mockRestore();
  }
}

const compare = (...args: string[]) => call("compare", ...args);

describe("orrery compare", () => {
  test("exits with code 0 for equivalent runs, and writes comparison.json to the candidate's newest run", async () => {
    const outcome = await compare(before.join(), same.map((run) => `kv/${run}`).join(), ...metrics, "--json");
    expect(outcome.code, outcome.stderr).toBe(0);
    const comparison = comparisonSchema.parse(JSON.parse(outcome.stdout));
    expect(comparison.outcome).toBe("pass");
    const written = await readFile(join(results, "kv", same.at(-1) ?? "", "comparison.json"), "utf8");
    expect(JSON.parse(written)).toEqual(comparison);
  });

  test("exits with code 5 and suggests more runs if the result is inconclusive", async () => {
    const outcome = await compare(before[0] ?? "", slow[0] ?? "", ...metrics);
    expect(outcome.code, outcome.stderr).toBe(5);
    expect(outcome.stdout).toMatch(/^INCONCLUSIVE/);
    expect(outcome.stdout).toMatch(/About \d+ more runs per side would probably settle it/);
  });

  test("exits with code 2 for invalid runs, unless --leave-out-invalid is set", async () => {
    const candidate = [...same, damaged].join();
    const refused = await compare(before.join(), candidate, ...metrics);
    expect(refused.code, refused.stderr).toBe(2);
    expect(refused.stdout).toContain(`kv/${damaged} of the candidate is not used: results-damaged`);
    const without = await compare(before.join(), candidate, ...metrics, "--leave-out-invalid", "--json");
    expect(without.code, without.stderr).toBe(0);
    expect(comparisonSchema.parse(JSON.parse(without.stdout)).left_out).toMatchObject([{ run: damaged }]);
  });

  test.each<[string, string[], RegExp]>([
    ["a run that does not exist", ["20260101-000000", same[0] ?? ""], /there is no such run/],
    ["a single argument", [same[0] ?? ""], /expected two arguments, baseline and candidate, but got 1/],
    [
      "runs with different settings",
      [before[0] ?? "", withMoreWorkers],
      /workload\.workers: the runs differ in this setting: 2 in .*, 3 in/,
    ],
    [
      "a threshold without a unit",
      [before[0] ?? "", same[0] ?? "", "--threshold", "get.rate=5"],
      /changes of get\.rate are written "2%", not "2"/,
    ],
  ])("rejects %s", async (_, args, message) => {
    const outcome = await compare(...args);
    expect(outcome.stderr).toMatch(message);
    expect(outcome.code).toBe(3);
  });
});

describe("orrery baseline", () => {
  const baseline = (...args: string[]) => call("baseline", ...args);

  test("stores, lists and removes a baseline, which stays usable after its run folders are deleted", async () => {
    const deletedRuns = ids(15);
    await makeRuns(results, deletedRuns, 1.002);
    const set = await baseline("set", "main", ...deletedRuns, "--results", results);
    expect(set.code, set.stderr).toBe(0);
    await Promise.all(deletedRuns.map((run) => rm(join(results, "kv", run), { recursive: true })));
    expect((await baseline("ls")).stdout).toMatch(/^main {2}kv {2}6 runs/);
    const outcome = await compare("--baseline", "main", ...slow);
    expect(outcome.code, outcome.stderr).toBe(1);
    expect(outcome.stdout).toContain("baseline  main, 6 runs");
    expect((await baseline("rm", "main")).code).toBe(0);
    expect((await baseline("ls")).stdout).toMatch(/no baselines yet/);
    expect((await baseline("rm", "main")).code).toBe(3);
  });

  test("rejects invalid runs, runs with different settings, and a name that looks like a run ID", async () => {
    const set = (...args: string[]) => baseline("set", ...args, "--results", results);
    expect((await set("other", damaged)).code).toBe(2);
    expect((await set("other", before[0] ?? "", withMoreWorkers)).code).toBe(3);
    const named = await set("2026", before[0] ?? "");
    expect(named.code).toBe(3);
    expect(named.stderr).toMatch(/this is not a valid baseline name/);
    expect((await baseline("ls")).stdout).toMatch(/no baselines yet/);
  });
});
