import { anyPercentile, splitMetric } from "../../schema/objectives/metric-names.ts";
import type { BuiltInChecker } from "../checker.ts";
import { limits } from "../shared/liveness/limits.ts";
import { finishLimitMs } from "./poll-timing.ts";
import type { ChainObservations } from "./read-observations.ts";
import { chainSettingsOf, transactionOperationsOf } from "./settings.ts";
import { chainTables } from "./tables.ts";
import { chainTerms, propertyTitles } from "./terms.ts";

const countMetric = (text: string) => ({ kind: "count", text, includesWarmup: true }) as const;

/** Compares the blocks of all members during the whole run, and looks up every transaction in the final chain. */
export const chain: BuiltInChecker<ChainObservations | null> = {
  name: "chain",
  title: "Chain",
  check: { name: "chain", title: "Were enough blocks and transactions read to judge the chain?" },
  isShownFirst: true,
  baselineFigures: { block_time: "Block time" },
  appliesTo: ({ hasBlocks }) => hasBlocks === true,
  properties: Object.fromEntries(Object.entries(propertyTitles(chainTerms)).map(([name, title]) => [name, { title }])),
  metrics: {
    forked_heights: countMetric("heights at which two members had different final blocks, or only one had a block"),
    changed_final_blocks: countMetric("heights at which a member replaced a final block, or all members lost it"),
    stuck_members: countMetric("members that did not catch up after the load"),
    duplicate_transactions: countMetric("transactions that are in the final chain more often than they were sent"),
    lost_transactions: {
      ...countMetric("acknowledged transactions that are not in the final chain"),
      keyFigure: { name: "transactions lost" },
    },
    lost_entries: countMetric("acknowledged entries that are not in a replicated log after the load"),
    reorgs: { kind: "count", text: "largest number of times that one member replaced its latest blocks" },
    reorg_depth: { kind: "count", text: "largest number of blocks that a member replaced at once" },
    finality_gap: {
      kind: "duration",
      text: "longest time without a new final block at any member",
      floor: 500,
      keyFigure: { name: "longest halt or block interval" },
    },
    quorum_gap: {
      kind: "duration",
      text: "longest time without a new final block during which one quorum had no fault",
      floor: 500,
      holdsDuringFaults: true,
    },
    block_time: { kind: "duration", text: "mean time between blocks" },
    catch_up_time: {
      kind: "duration",
      text: "longest time that a member stayed behind while no fault held it back; `catch_up_time.<member>` for one member",
      floor: 1_000,
    },
    block_lag: {
      kind: "count",
      text: "most blocks that a member lacked a second after another had them; `block_lag.<member>` for one member",
    },
  },
  violations: {
    "forked-chain": {
      description: "Members finalized different blocks.",
      property: "agreement",
      metric: "forked_heights",
      max: 0,
      strict: true,
    },
    "changed-final-block": {
      description: "A block that counted as final was replaced or lost.",
      property: "retention",
      metric: "changed_final_blocks",
      max: 0,
      strict: true,
    },
    "stalled-chain": {
      description: "The chain stopped finalizing blocks.",
      property: "recovery",
      needsHealthyCluster: true,
    },
    "silent-validator": {
      description: "A validator stopped taking part.",
      property: "participation",
      isOfMember: true,
      sharesName: true,
      needsHealthyCluster: true,
    },
    "double-signing": {
      description: "An honest validator signed conflicting votes.",
      property: "equivocation",
      sharesName: true,
    },
    "different-blocks": {
      description: "Members returned blocks that contradict each other.",
      property: "agreement",
      sharesName: true,
    },
    "vanished-blocks": { description: "A member lost final blocks.", property: "retention", sharesName: true },
    "stuck-member": {
      description: "A member did not catch up.",
      property: "catch-up",
      metric: "stuck_members",
      max: 0,
      needsHealthyCluster: true,
    },
    "lost-entries": {
      description: "The log lost acknowledged entries.",
      property: "inclusion",
      metric: "lost_entries",
      max: 0,
    },
    "lost-transactions": {
      description: "Acknowledged transactions are not in the final chain.",
      property: "inclusion",
      metric: "lost_transactions",
      max: 0,
      needsHealthyCluster: true,
    },
    "duplicate-transaction": {
      description: "A transaction that was sent once is in the final chain twice.",
      property: "uniqueness",
      metric: "duplicate_transactions",
      max: 0,
    },
  },
  metricFamily: {
    parse: (name, system) => {
      const metric = splitMetric(name);
      const { subject, member, measure, percentile } = metric;
      if (member !== undefined) {
        const kind = subject === "block_lag" ? "count" : "duration";
        return /^(block_lag|catch_up_time)\.\d+$/.test(name) ? { ...metric, kind } : undefined;
      }
      const isTime = ["inclusion", "finality"].includes(measure) && !system.times[measure]?.includes(subject);
      return isTime && percentile !== undefined && transactionOperationsOf(system).includes(subject)
        ? metric
        : undefined;
    },
    forms: [`<transaction>.<inclusion|finality>.${anyPercentile}`],
    texts: { "<operation>.finality": "time from when the operation was due until its block was final at some member" },
  },
  tables: chainTables,
  stall: {
    waitMs: ({ network }, system) => system.finality?.(network).settle ?? limits.settleMs,
    metric: "finality_gap",
  },
  waivedInSearch: ({ validators }, faults) =>
    validators?.twins.length && faults.every(({ links }) => links !== "twins") ? ["twins"] : [],
  whyNotCompared: ({ definition }) =>
    definition?.includesWarmup ? undefined : "it is measured by polling; name it with --metric to judge it",
  judgedOperations: ({ subject, percentile }, system) => {
    if (subject === "lost_entries") return system.judged?.lost_entries ?? [];
    return percentile !== undefined
      ? [subject]
      : subject.endsWith("_transactions")
        ? transactionOperationsOf(system)
        : undefined;
  },
  objectiveProblem: (metric, place, _, system) =>
    chain.judgedOperations?.(metric, system)?.length === 0
      ? {
          rule: `${metric.subject} needs an operation that submits transactions${metric.subject === "lost_entries" ? ", and `entry` in network.chain.block" : ""}.`,
          fix: [{ [place]: null }, "add `transaction` to that operation"],
        }
      : undefined,
  problems: ({ objectives }) =>
    objectives.flatMap(({ metric, min = 0, max = 0 }, index) => {
      const isStrict = Object.values(chain.violations ?? {}).some((kind) => kind.strict && kind.metric === metric);
      const rule = `any ${metric} fail the run; an objective cannot allow them.`;
      return isStrict && min + max > 0
        ? { path: `objectives[${index}]`, rule, fix: { [`objectives[${index}]`]: null } }
        : [];
    }),
  plan: (experiment, system) => {
    const settings = chainSettingsOf(experiment, system);
    return { spec: { chain: settings }, afterLoadMs: settings.settleMs + finishLimitMs };
  },
  record: async (worker) => {
    const { chain: settings, system, parameters } = worker.spec;
    if (settings === undefined) return undefined;
    const reader = worker.system.blocks?.(parameters);
    if (reader === undefined)
      throw new Error(`the system ${system} sets hasBlocks, but its connector exports no blocks().`);
    return (await import("./record/record.ts")).record(worker, settings, reader);
  },
  read: async (files) => (await import("./read-observations.ts")).readChainObservations(files),
  judge: async (run) => run.spec.chain && (await import("./judge/judge.ts")).judge(run, run.spec.chain),
};
