/** The stub for the load. It decides the verdict from what runs in the simulated cluster, and reports that content. */

import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { requireAllowedDrift } from "../../../engine/network/drift/find-drift.ts";
import type { RunHost } from "../../../engine/run/deploy/run-deployment.ts";
import type { HostedRun } from "../../../engine/run/execute.ts";
import { describeRun, storeDescription } from "../../../engine/run/journal/description.ts";
import { judgeRun } from "../../../engine/run/judge/judge.ts";
import { placeOf } from "../../../engine/run/request.ts";
import { RunFailure } from "../../../schema/errors.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { templateOf } from "../../../workloads/conductor/upgrades/pod-template.ts";
import { shortRun } from "../results/analysed-run.ts";
import { makeRunFolder } from "../results/results.ts";
import { type Json, merged } from "./managed-object.ts";
import type { Step } from "./steps.ts";
import { cluster, folder, members } from "./world.ts";

/** The content that a run has found. A value that was changed in the cluster is `by-hand`. */
export interface Observed {
  readonly build: string;
  readonly candidate: string;
  readonly file: string;
  readonly checker: string;
  readonly rate: number;
  readonly hasVariableByHand: boolean;
  /** Identifies the volume. */
  readonly volume: string;
  /** True if the volume has seen neither another build nor any load. */
  readonly hasNewData: boolean;
}

export interface Load {
  readonly observed: Observed;
  readonly verdict: Summary["verdict"] | "error";
}

/** Connects the stub to the current step. */
export const loadControl = {
  /** Called when the load starts. It returns the outcome that the step forces, if any. */
  onStart: async (): Promise<Step["load"]> => undefined,
  onEnd: (_load: Load): void => undefined,
};

async function outcomeWith(objectives: Record<string, string>[]) {
  const path = join(folder, `sample-${objectives.length}`);
  await makeRunFolder(path, { ...shortRun, objectives });
  return await judgeRun(path);
}

const passed = await outcomeWith([]);
const failed = await outcomeWith([{ metric: "put.rate", min: "100000/s" }]);
assert.deepEqual([passed.summary.verdict, failed.summary.verdict], ["pass", "fail"]);

export async function executeOnHost(host: RunHost, request: HostedRun) {
  const { loaded, run, results, signals, journal } = request;
  try {
    await host.rootSecret();
    const { objects } = await host.prepare(false, signals, new Set());
    requireAllowedDrift(loaded.experiment.name, await host.drift(), request.drift);
    await storeDescription(placeOf(request), run, describeRun(loaded, request.target, { ...request.verified }));
    const verdict = await sendLoad(objects);
    const sample = verdict === "pass" ? passed : failed;
    const path = join(results, loaded.experiment.name, run);
    mkdirSync(path, { recursive: true });
    const reports = { ...sample.reports, html: join(path, "report.html") };
    return { ...sample, summary: { ...sample.summary, run, verdict }, folder: path, reports };
  } finally {
    journal.close();
  }
}

const versionIn = (name: string, texts: readonly unknown[]) =>
  new RegExp(`${name}=([\\w-]+);`).exec(texts.join())?.[1] ?? "missing";

async function sendLoad(objects: readonly Json[]): Promise<Summary["verdict"]> {
  const forced = await loadControl.onStart();
  const set = members();
  const [pod] = set === undefined ? [] : cluster.podsOf(set);
  const { build, files = [], variables = [], volume } = cluster.processes.get(pod?.metadata.uid) ?? {};
  if (build === undefined || volume === undefined) throw new RunFailure("no member is running");
  const { data } = objects.find(({ kind }) => kind === "ConfigMap");
  const spec = JSON.parse(data["spec.json"]);
  const upgrade = spec.faults.find(({ program }: Json) => program !== undefined);
  const observed: Observed = {
    build,
    candidate: upgrade === undefined ? "none" : (cluster.pull(upgrade.program.image)?.build ?? "missing"),
    file: versionIn("file", files),
    checker: versionIn("checker", Object.values(data)),
    rate: spec.arrival.ratePerSecond,
    hasVariableByHand: variables.includes("BY_HAND"),
    volume: volume.id,
    hasNewData: volume.loads === 0 && volume.builds.every((one) => one === build),
  };
  const hasBadData = (volume.isDamaged && build !== "damages") || volume.builds[0] === "no-install";
  // The variable hides every defect, so a run that ignores it passes a bad build.
  const isSound = observed.hasVariableByHand || !(hasBadData || hasDefect(observed));
  volume.loads += 1;
  volume.isDamaged ||= build === "damages";
  if (upgrade !== undefined) upgradeMembers(set, upgrade);
  const verdict = forced ?? (isSound ? "pass" : "fail");
  loadControl.onEnd({ observed, verdict });
  if (verdict === "error") throw new RunFailure("a driver has failed");
  return verdict;
}

const hasDefect = (content: Observed): boolean =>
  [content.build, content.candidate, content.file, content.checker].includes("bad") || content.rate >= 30;

/** Leaves the members as the conductor does after an upgrade. */
function upgradeMembers(set: Json, upgrade: Json): void {
  let changed = set;
  for (const patch of templateOf(set, { upgrades: [upgrade.index] }, [upgrade]).patches)
    changed = merged(changed, patch, true);
  // The conductor opens the scheduling gate of each pod, which this cluster does not simulate.
  delete changed.spec.template.spec.schedulingGates;
  for (const pod of cluster.podsOf(cluster.put("pulumi-kubernetes", changed))) cluster.delete(pod);
}
