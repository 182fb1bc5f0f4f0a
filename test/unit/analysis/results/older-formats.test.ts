import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readRunRecord } from "../../../../analysis/compare/runs.ts";
import { writeReports } from "../../../../analysis/report/write-reports.ts";
import { readRun } from "../../../../analysis/results/read-run.ts";
import { analyse } from "../../../../analysis/summary.ts";
import type { Summary } from "../../../../schema/results/summary.ts";
import { shortRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import { editJson, makeRunFolder, type RunOptions, truncateFile } from "../../../support/results/results.ts";

async function createRun(options: RunOptions = {}): Promise<string> {
  const folder = await temporaryFolder();
  await makeRunFolder(folder, { ...shortRun, ...options });
  return folder;
}

/** Returns the contents of the summary and the reports, which a repeated analysis must not change. */
const readReports = (folder: string) =>
  Promise.all(["summary.json", "report.html", "report.md"].map((file) => readFile(join(folder, file), "utf8")));

describe("files from an older release are read without errors", () => {
  test("reads a spec.json that has the legacy crash and pause commands", async () => {
    const command = { container: "kv", command: ["/usr/local/bin/orrery-crash", "orrery-kv"] };
    const folder = await createRun({
      editSpec: (spec) => ({ ...spec, pods: { ...spec.pods, crash: command, pause: command } }),
    });
    expect((await readRun(folder)).damage).toEqual([]);
  });

  test.each([
    ["a pause shorter than 2 s", { faults: [{ at: "4s", for: "500ms", kind: "pause", target: { ordinal: 0 } }] }],
    ["an objective on a removed metric", { objectives: [{ metric: "get.inclusion.p99", max: "5s" }] }],
    ["an objective that no value can meet", { objectives: [{ metric: "get.latency.p99", min: "5s", max: "1s" }] }],
  ])("reads an experiment.yaml that has %s", async (_, older) => {
    const folder = await createRun({ editExperiment: (document) => ({ ...document, ...older }) });
    expect((await readRun(folder)).damage).toEqual([]);
  });
});

describe("the stored verdict of a run", () => {
  test("is kept, along with the reports, if the raw results become unreadable", async () => {
    const folder = await createRun();
    await writeReports(folder, await analyse(folder));
    const before = await readReports(folder);
    await truncateFile(folder, "spec.json");
    const analysis = await analyse(folder);
    await writeReports(folder, analysis);
    expect(analysis).toMatchObject({ summary: { verdict: "pass" }, recomputed: { verdict: "invalid" } });
    expect(await readReports(folder)).toEqual(before);
  });

  test("is kept if the current analysis disagrees, and the run can still be compared", async () => {
    const folder = await createRun({ latenessMs: () => 500 });
    const { summary } = await analyse(folder);
    expect(summary.verdict).toBe("invalid");
    await rm(join(folder, "summary.json"));
    const earlier: Summary = { ...summary, verdict: "pass", valid: true, reasons: [] };
    await writeFile(join(folder, "summary.json"), JSON.stringify(earlier));
    expect(await analyse(folder)).toMatchObject({ summary: earlier, recomputed: summary });
    expect(JSON.parse(await readFile(join(folder, "summary.json"), "utf8"))).toEqual(earlier);
    expect((await readRunRecord(folder)).against).toEqual([]);
  });

  test("is recomputed if damaged results are collected again or the objectives change", async () => {
    const folder = await createRun();
    const intact = await readFile(join(folder, "spec.json"));
    await truncateFile(folder, "spec.json");
    expect((await analyse(folder)).summary.verdict).toBe("invalid");
    await writeFile(join(folder, "spec.json"), intact);
    expect((await analyse(folder)).summary.verdict).toBe("pass");
    const experiment = await readFile(join(folder, "experiment.yaml"), "utf8");
    await writeFile(join(folder, "experiment.yaml"), experiment.replace("min: 0.9", "min: 1\n    max: 0"));
    await analyse(folder);
    await editJson(folder, "summary.json", (document) => {
      expect(document).toMatchObject({ verdict: "fail", objectives: [{ min: 1, max: 0 }, {}] });
      return document;
    });
  });
});
