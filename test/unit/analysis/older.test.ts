import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readRunRecord } from "../../../analysis/compare/runs.ts";
import { writeReports } from "../../../analysis/report/write-reports.ts";
import { readRun } from "../../../analysis/results/read-run.ts";
import { analyse } from "../../../analysis/summary.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { cutFile, editJson, makeRunFolder, type RunOptions } from "../../support/results/results.ts";
import { shortRun, temporaryFolder } from "./run.ts";

async function made(options: RunOptions = {}): Promise<string> {
  const folder = await temporaryFolder();
  await makeRunFolder(folder, { ...shortRun, ...options });
  return folder;
}

/** Files of the folder whose bytes reading it must not change. */
const bytesOf = (folder: string) =>
  Promise.all(["summary.json", "report.html", "report.md"].map((file) => readFile(join(folder, file), "utf8")));

describe("the files of an earlier version are read whole", () => {
  test("spec.json with the commands for faults", async () => {
    const command = { container: "kv", command: ["/usr/local/bin/orrery-crash", "orrery-kv"] };
    const folder = await made({
      editSpec: (spec) => ({ ...spec, pods: { ...spec.pods, crash: command, pause: command } }),
    });
    expect((await readRun(folder)).damage).toEqual([]);
  });

  test.each([
    ["a pause of under 2 s", { faults: [{ at: "4s", for: "500ms", kind: "pause", target: { ordinal: 0 } }] }],
    ["an objective on a metric that is no more", { objectives: [{ metric: "get.inclusion.p99", max: "5s" }] }],
    ["an objective that no value can meet", { objectives: [{ metric: "get.latency.p99", min: "5s", max: "1s" }] }],
  ])("experiment.yaml with %s", async (_, older) => {
    const folder = await made({ editExperiment: (written) => ({ ...written, ...older }) });
    expect((await readRun(folder)).damage).toEqual([]);
  });
});

describe("the verdict that a run got", () => {
  test("stands when its results can no longer be read, and so do its reports", async () => {
    const folder = await made();
    await writeReports(folder, await analyse(folder));
    const before = await bytesOf(folder);
    await cutFile(folder, "spec.json");
    const analysis = await analyse(folder);
    await writeReports(folder, analysis);
    expect(analysis).toMatchObject({ summary: { verdict: "pass" }, recomputed: { verdict: "invalid" } });
    expect(await bytesOf(folder)).toEqual(before);
  });

  test("stands when today's analysis would give another; its run can still be compared", async () => {
    const folder = await made({ latenessMs: () => 500 });
    const { summary } = await analyse(folder);
    expect(summary.verdict).toBe("invalid");
    await rm(join(folder, "summary.json"));
    const earlier: Summary = { ...summary, verdict: "pass", valid: true, reasons: [] };
    await writeFile(join(folder, "summary.json"), JSON.stringify(earlier));
    expect(await analyse(folder)).toMatchObject({ summary: earlier, recomputed: summary });
    expect(JSON.parse(await readFile(join(folder, "summary.json"), "utf8"))).toEqual(earlier);
    expect((await readRunRecord(folder)).against).toEqual([]);
  });

  test("is given anew when damaged results were collected again, or other objectives are asked for", async () => {
    const folder = await made();
    const whole = await readFile(join(folder, "spec.json"));
    await cutFile(folder, "spec.json");
    expect((await analyse(folder)).summary.verdict).toBe("invalid");
    await writeFile(join(folder, "spec.json"), whole);
    expect((await analyse(folder)).summary.verdict).toBe("pass");
    const experiment = await readFile(join(folder, "experiment.yaml"), "utf8");
    await writeFile(join(folder, "experiment.yaml"), experiment.replace("min: 0.9", "min: 1\n    max: 0"));
    await analyse(folder);
    await editJson(folder, "summary.json", (written) => {
      expect(written).toMatchObject({ verdict: "fail", objectives: [{ min: 1, max: 0 }, {}] });
      return written;
    });
  });
});
