import { type FaultKind, kindNeeds } from "../../schema/faults/faults.ts";
import { readBackLimitMs } from "../../schema/run/time-limits.ts";
import { readSavedNetwork } from "../../schema/saved/read-file.ts";
import { emptySample } from "../../schema/saved/sample.ts";
import type { BuiltInChecker } from "../checker.ts";
import { limits } from "../shared/liveness/limits.ts";

const emptiesVolumes = (kind: FaultKind): boolean => kindNeeds(kind, "volume-deletion");

/** Checks that a network still serves the sample in the file that it started from. */
export const savedData: BuiltInChecker = {
  name: "saved-data",
  title: "Saved data",
  check: { name: "saved-data", title: "Could the saved blocks and writes be read after the load?" },
  appliesTo: ({ startsFromSaved }) => startsFromSaved === true,
  isOptIn: true,
  properties: { "saved-data": { title: "The saved blocks and writes are still there" } },
  metrics: {},
  violations: { "lost-saved-data": { description: "Data of the saved network was lost or changed." } },
  plan: (experiment, system) => {
    const { network, waive } = experiment;
    const layout = system.savedLayout?.(network);
    if (layout?.from === undefined) return undefined;
    const { manifest } = readSavedNetwork(layout.from);
    const { savedAt, generation } = manifest;
    const { isArchive, settle = limits.settleMs } = system.finality?.(network) ?? {};
    const resumeLimitMs = layout.countsSlots ? 4 * settle : undefined;
    const sample = waive?.includes("saved-data") ? emptySample : manifest.sample;
    const saved = { savedAt, generation, sample, isArchive, resumeLimitMs };
    return { spec: { saved }, afterLoadMs: 3 * readBackLimitMs + (resumeLimitMs ?? 0) };
  },
  beforeJoin: async (worker) => {
    if (worker.spec.saved !== undefined)
      await (await import("./resumption.ts")).awaitResumption(worker, worker.spec.saved);
  },
  afterSave: async (worker) => await (await import("./after-save.ts")).checkSample(worker),
  record: async (worker) => {
    const { saved } = worker.spec;
    return saved && worker.index === 0 ? (await import("./record.ts")).record(worker, saved) : undefined;
  },
  judge: async ({ spec, faults, conductor, observations }) => {
    const wipes = faults.filter(({ kind }) => emptiesVolumes(kind));
    const wipedPods = conductor.emptiedPods ?? wipes.flatMap(({ members }) => members.map(({ pod }) => pod));
    return spec.saved && (await import("./judge.ts")).judge({ ...spec.saved, wipedPods }, observations[0]);
  },
};
