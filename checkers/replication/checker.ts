import { resizeActions } from "../../schema/actions/actions.ts";
import { collectFindings } from "../../schema/advice/fixes.ts";
import type { FaultTraits } from "../../schema/faults/definition.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { anyPercentile, splitMetric } from "../../schema/objectives/metric-names.ts";
import type { BuiltInChecker } from "../checker.ts";
import { replicationColumns } from "./columns.ts";
import type { TrackedWrites } from "./read.ts";

const settingPath = "observe.replication";

/** Tracks every acknowledged write through the members' event feeds, if the experiment sets `observe.replication`. */
export const replication: BuiltInChecker<TrackedWrites | null> = {
  name: "replication",
  title: "Replication",
  check: { name: "replication", title: "Was every acknowledged write tracked to every member?" },
  // Only objectives define how much replication is enough, so this checker has no properties.
  properties: {},
  metrics: {
    persisted_ratio: {
      kind: "ratio",
      text: "acknowledged writes that appeared at the member that acknowledged them / all acknowledged writes; `writes.persisted_ratio` divides by all answered writes",
    },
    replicated_ratio: {
      kind: "ratio",
      text: "acknowledged writes that every member had by the deadline / all acknowledged writes",
    },
  },
  metricFamily: {
    parse: (name) => {
      const metric = splitMetric(name);
      const { subject, member, measure, percentile } = metric;
      const networkMeasures = member === undefined ? [subject === "writes" ? "balance" : "majority"] : [];
      const writeMeasures =
        percentile === undefined ? ["rate", "success_ratio", "persisted_ratio", ...networkMeasures] : ["latency"];
      if (subject === "writes") return writeMeasures.includes(measure) ? metric : undefined;
      return subject === "replication" && percentile !== undefined && ["", ...networkMeasures].includes(measure)
        ? metric
        : undefined;
    },
    forms: [
      `replication[.<majority|ordinal>].${anyPercentile}`,
      `writes[.<ordinal>].<rate|success_ratio|persisted_ratio|latency.${anyPercentile}>`,
      "writes.balance",
    ],
    texts: {
      "replication.<percentile>":
        "time from the acknowledgement until all members had the write; `replication.majority` for a majority, `replication.<member>` for one member, over the writes that other members acknowledged",
      "writes[.<member>].…":
        "rate, success ratio and latency of all writes together, or of the writes that one member answered",
      "writes.balance": "lowest write rate of a member / the highest",
    },
  },
  tables: {
    replication: {
      description: "One row for each acknowledged write and member; empty if replication was not observed.",
      columns: replicationColumns,
    },
  },
  judgedOperations: ({ subject, measure }, { writes, judged }) =>
    subject === "writes" && measure !== "persisted_ratio" ? writes : (judged?.replication ?? writes),
  // Records have the number of samples of each member only since its own writes are excluded.
  whyOutdated: ({ subject, member }, samples) =>
    subject === "replication" && member !== undefined && samples[`replication.${member}`] === undefined
      ? "a member's replication time included the writes that it acknowledged itself"
      : undefined,
  objectiveProblem: (metric, place, { observe, actions }, system) => {
    if (observe.replication !== undefined || replication.judgedOperations?.(metric, system)?.length === 0)
      return undefined;
    const enable = resizeActions(actions).length > 0 ? [] : [{ [settingPath]: { deadline: "10s" } }];
    return {
      rule: "replication is not observed, so the metric would have no value.",
      fix: [...enable, { [place]: null }],
    };
  },
  problems: ({ observe, faults, actions }, system) => {
    if (observe.replication === undefined) return [];
    const fix = { [settingPath]: null };
    return collectFindings(
      ...faults.map(
        ({ kind }, index) =>
          faultTraits[kind].shiftsClocks === true && {
            path: `faults[${index}]`,
            rule: "members use their own clocks to report when a write reached them, which observe.replication relies on.",
            fix: [{ [`faults[${index}]`]: null }, "observe replication in a separate run"],
          },
      ),
      resizeActions(actions).length > 0 && {
        path: settingPath,
        fix,
        rule: "it is measured at all members for the whole run, and actions change the set of members.",
      },
      system.judged?.replication?.length === 0 && {
        path: settingPath,
        fix,
        rule: `members of a ${system.title} do not report the writes they receive, so replication cannot be observed.`,
      },
    );
  },
  scenarioSettings: ({ observe: { replication: settings } }, kind, measureMs) => {
    const { shiftsClocks, erases, startsLate }: Partial<FaultTraits> = kind === undefined ? {} : faultTraits[kind];
    // A member with an empty disk can restore a snapshot, whose writes never appear in its feed.
    if (settings === undefined || shiftsClocks || erases === "volumes" || startsLate) return null;
    return { [settingPath]: `{deadline: ${Math.ceil((settings.deadline + measureMs) / 1000)}s}` };
  },
  plan: ({ observe: { replication: settings } }) =>
    settings && { spec: { replication: { deadlineMs: settings.deadline } }, afterLoadMs: settings.deadline },
  record: async (worker) =>
    worker.spec.replication && (await import("./record.ts")).record(worker, worker.spec.replication),
  read: async (files) => (await import("./read.ts")).readTrackedWrites(files),
  judge: async (run) =>
    run.spec.replication && (await import("./judge.ts")).judge(run, run.spec.replication.deadlineMs),
};
