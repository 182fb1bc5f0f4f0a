import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import type { PodRecord } from "../../../../schema/network/member-pods.ts";
import type { Environment } from "../../../../schema/results/environment.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import { editJson, makeRunFolder, type RunOptions } from "../../../support/results/results.ts";

interface Scenario {
  readonly nodes?: readonly string[];
  readonly more?: readonly PodRecord[];
  readonly conductor?: object;
  readonly environment?: Partial<Environment>;
}

/** Analyses a run without faults, with three members on a cluster of three nodes in two zones. */
async function analyseScenario(
  { nodes = ["n0", "n1", "n2"], more: extraPods = [], conductor, environment }: Scenario,
  options: RunOptions = {},
) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-nodes-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const pods = [...nodes.map((node, ordinal) => podRecord(`kv-${ordinal}`, { node })), ...extraPods];
  await makeRunFolder(folder, {
    killAtMs: null,
    editConductor: (original) => ({ ...original, members: { pods }, ...conductor }),
    ...options,
  });
  const clusterNodes = ["a", "b", "b"].map((zone, index) => ({
    name: `n${index}`,
    zone,
    cpu: "2",
    memory: "",
    kernel: "",
    os: "",
    runtime: "",
  }));
  await editJson(folder, "environment.json", (original) => ({ ...original, nodes: clusterNodes, ...environment }));
  return await analyseRun(folder);
}

const incident = {
  node: "n1",
  what: "became NotReady (NodeStatusUnknown)",
  fromAtMs: startAtMs + 12_300,
  pods: ["kv-1"],
};

test("the summary has a warning if the cluster's nodes could not be monitored", async () => {
  const { summary } = await analyseScenario({ environment: { nodeWatchProblem: "connection refused" } });
  expect(summary.verdict).toBe("pass");
  expect(summary.warnings.map(({ text }) => text).join()).toMatch(/nodes could not be watched.*: connection refused\./);
});

test("a node failure makes the run invalid even if the objectives were met, and the conclusion names the node", async () => {
  const { summary } = await analyseScenario({ environment: { nodeIncidents: [incident] } });
  expect(summary.verdict).toBe("invalid");
  const busy = { check: "machine-starved", text: "Slow.", fix: "", machine: true as const };
  const text = conclusion({ ...summary, reasons: [busy, ...summary.reasons] });
  expect(text).toContain(
    "Node n1, which runs kv-1, became NotReady (NodeStatusUnknown), about 7 s into the measure phase.",
  );
  expect(text).not.toContain("busy");
});

test("an outage after a node failure makes the run invalid, and the same outage without one fails it", async () => {
  const outage: RunOptions = {
    killAtMs: 4_000,
    measureMs: 45_000,
    ratePerSecond: 40,
    outage: { fromMs: 4_000, forMs: 600_000, manner: "refused" },
  };
  const serviceOf = async (environment: Partial<Environment>) => {
    const { verdict, properties } = (await analyseScenario({ environment }, outage)).summary;
    return { verdict, ...properties?.find(({ name }) => name === "service") };
  };
  expect(await serviceOf({})).toMatchObject({ verdict: "fail", state: "violated" });
  expect(await serviceOf({ nodeIncidents: [incident] })).toMatchObject({
    verdict: "invalid",
    state: "unknown",
    text: expect.stringContaining(", but node n1, which runs kv-1, became NotReady"),
  });
});

test("a run that was aborted during the warm-up reports only the cause and has no metrics", async () => {
  const { summary } = await analyseScenario(
    { conductor: { endedInWarmUp: "node n1 failed", faults: [] } },
    { killAtMs: 15_000 },
  );
  expect(summary).toMatchObject({
    verdict: "invalid",
    reasons: [{ text: "The run was ended during the warm-up: node n1 failed." }],
  });
  expect(summary.metrics).toEqual({});
});

test("a pod that is never scheduled makes the run invalid, and a long scheduling delay causes a warning", async () => {
  const reason = "0/3 nodes are available: 1 node(s) were unschedulable";
  const waiting = (untilMs: number | null) => ({
    more: [podRecord("kv-3", { seenAtMs: startAtMs, readyAtMs: startAtMs, unschedulable: { reason, untilMs } })],
  });
  expect((await analyseScenario(waiting(null))).summary.reasons).toMatchObject([
    { text: expect.stringContaining(reason), fix: expect.stringContaining("Uncordon") },
  ]);
  const { summary } = await analyseScenario(waiting(startAtMs + 20_000));
  expect(summary).toMatchObject({
    verdict: "pass",
    warnings: [{ text: `Pod kv-3 waited 20 s for a node (${reason}).` }],
  });
});

test("the summary warns if most members run on the same node, unless the cluster has no other node", async () => {
  const warningsOf = async (scenario: Scenario) =>
    (await analyseScenario(scenario)).summary.warnings.map(({ text }) => text);
  expect(await warningsOf({})).toEqual([]);
  expect(await warningsOf({ nodes: ["n1", "n0", "n1"] })).toEqual([
    expect.stringContaining("2 of 3 members share node n1 (kv-0, kv-2)"),
  ]);
  expect(await warningsOf({ nodes: ["n1", "n1", "n1"], environment: { nodes: [] } })).toEqual([]);
});

test("the report shows the zone and node of the members", async () => {
  expect(
    renderReport(await analyseScenario({}))
      .replace(/<[^>]+>\s*/g, "|")
      .replace(/\|+/g, "|"),
  ).toContain("|a|n0|1|kv-0|b|n1|1|kv-1|b|n2|1|kv-2|");
});
