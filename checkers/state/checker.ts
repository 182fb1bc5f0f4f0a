import type { MeasuredSystem } from "../../schema/checkers/measured-system.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { BuiltInChecker } from "../checker.ts";
import { finishLimitMs, lastCheckLimitMs, propertyNames, type StateProperty, stateProperties } from "./properties.ts";

/** Returns the properties that an experiment's requests and workload can show. */
function applicableProperties({ workload }: Experiment, { servesState }: MeasuredSystem): StateProperty[] {
  const sends = (operations: readonly string[] = []) => operations.some((name) => name in workload.operations);
  const hasReceipts = sends(servesState?.ledgerOperations) && !servesState?.hasStateRules;
  const applies = {
    state: servesState?.hasRequest,
    balances: sends(servesState?.ledgerOperations),
    receipts: hasReceipts,
    tokens: sends(servesState?.tokenOperations),
    answers: servesState?.hasWholeAnswers,
    tags: hasReceipts || (servesState?.hasLatestState && sends(servesState.ledgerOperations)),
    history: servesState?.isArchive && (servesState.hasRequest || sends(servesState.ledgerOperations)),
  };
  return propertyNames.filter((name) => applies[name]);
}

/** Compares the state that members serve at final heights with each other, and with the included transactions. */
export const state: BuiltInChecker = {
  name: "state",
  title: "State",
  check: { name: "state", title: "Did every member serve enough state to judge it?" },
  appliesTo: ({ servesState }) => servesState !== undefined,
  isOptIn: true,
  properties: stateProperties,
  metrics: {
    finalized_rate: {
      kind: "rate",
      text: "successful transactions of a preset's load in the final blocks of the measure phase, per second",
    },
    transactions_per_block: {
      kind: "count",
      text: "mean number of all transactions in the final blocks of the measure phase, with a preset's load",
    },
    gas_per_block: {
      kind: "count",
      text: "mean gas used by the final blocks of the measure phase, with a preset's load",
    },
  },
  violations: Object.fromEntries(
    Object.entries(stateProperties).map(([property, { violation, description }]) => [
      violation,
      { description, property },
    ]),
  ),
  whyNotCompared: () => "it depends on which blocks fall into the measure phase; name it with --metric to judge it",
  judgedOperations: (_, { servesState }) => servesState?.ledgerOperations ?? [],
  objectiveProblem: ({ subject }, place, _, { servesState }) =>
    servesState?.ledgerOperations.length
      ? undefined
      : { rule: `${subject} needs the signed operations of a preset.`, fix: { [place]: null } },
  plan: (experiment, system) => {
    const properties = applicableProperties(experiment, system);
    if (properties.length === 0) return undefined;
    const waived = properties.filter((name) => experiment.waive?.includes(name));
    return { spec: { state: { properties, waived } }, afterLoadMs: lastCheckLimitMs + finishLimitMs };
  },
  record: async (worker) => {
    const { state: settings, system, parameters } = worker.spec;
    if (settings === undefined || worker.index !== 0) return undefined;
    const reader = worker.system.blocks?.(parameters);
    if (reader === undefined)
      throw new Error(`the system ${system} sets servesState, but its connector exports no blocks().`);
    return (await import("./record.ts")).record(worker, settings, reader);
  },
  judge: async (run) => run.spec.state && (await import("./judge.ts")).judge(run, run.spec.state),
};
