import type { BuiltInJudgement, EvidenceGap, Violation } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatCount, formatNames, plural } from "../../analysis/report/format.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { comparedPods } from "../../schema/network/groups.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { measureBlockUsage, sumOf } from "./block-usage.ts";
import { compareAnswers } from "./compare-answers.ts";
import {
  type Comparison,
  coversLoad,
  type Difference,
  hasDifferentValues,
  observationsSchema,
  type StateObservations,
} from "./observations.ts";
import { isLedgerProperty, propertyNames, type StateProperty, stateProperties } from "./properties.ts";
import { stateSection } from "./report-section.ts";
import { violationOf } from "./violations.ts";

type JudgedRun = Pick<AnalyzedRun, "spec" | "faults" | "measureFromMs" | "observations">;

/** Evaluates each property. It holds only if every member was compared after the load, at a height that includes the load. */
export function judge(run: JudgedRun, settings: NonNullable<RunSpec["state"]>): BuiltInJudgement {
  const observed = observationsSchema.parse(run.observations[0]);
  const pods = comparedPods(run.spec.endpoints).map(({ pod }) => pod);
  const answers = compareAnswers(observed.answers);
  const properties = propertyNames.filter((name) => settings.properties.includes(name));
  const held: Record<string, string> = {};
  const notChecked: Record<string, string> = {};
  const unknown: EvidenceGap[] = [];
  const warnings: EvidenceGap[] = [];
  const violations: Violation[] = [];
  for (const property of properties) {
    const source = property === "state" ? answers : observed;
    const comparisons = source.comparisons.filter((one) => one.property === property);
    const differences = firstOfEachPod(source.differences.filter((one) => one.property === property));
    const gap = ledgerGap(property, observed) ?? memberGap(property, observed, comparisons, pods);
    if (property === "balances" && observed.feeMismatch !== undefined)
      unknown.push({ ...feeGap(observed.feeMismatch), property });
    else if (differences.length > 0)
      violations.push(violationOf(differences, { ...run, memberCount: pods.length, isDisputed: source.isDisputed }));
    else if (["state", "answers"].includes(property) && pods.length === 1)
      notChecked[property] = "there is no second member to compare with";
    else if (gap !== undefined) unknown.push({ ...gap, property });
    else held[property] = evidenceOf(property, observed, comparisons) + restartClause(run, comparisons, pods);
    if (property in held) warnings.push(...lateWarnings(property, observed, comparisons, pods));
  }
  if ("state" in held) warnings.push(...constantStateWarnings(observed));
  if ("balances" in held) warnings.push(...priceWarnings(observed));
  warnings.push(...raisedGasWarnings(observed));
  unknown.push(...raisedPriceGaps(observed));
  const { rejectedForms = [] } = observed;
  const usage = measureBlockUsage(observed, run);
  const all = [...answers.comparisons, ...observed.comparisons];
  const coverage = `${plural(sumOf(all, "values"), "value")} at ${formatHeights(all)} were compared.`;
  return {
    metrics: usage.metrics,
    held,
    notChecked,
    notApplicable: propertyNames.filter((name) => !properties.includes(name)),
    violations,
    unknown,
    warnings,
    blindSpots:
      rejectedForms.length === 0 ? [] : [`transactions that the chain did not accept: ${rejectedForms.join(", ")}`],
    coverage,
    tables: usage.tables,
    explain: (metric) => (metric in usage.metrics ? undefined : "the final blocks of the measure phase were not read"),
    section: (summary) => stateSection(run, observed, { violations, coverage, tables: usage.tables }, summary),
  };
}

const firstOfEachPod = (differences: readonly Difference[]): Difference[] =>
  [
    ...Map.groupBy(
      differences.toSorted((one, other) => one.height - other.height),
      ({ pod }) => pod,
    ).values(),
  ].flatMap(([first]) => first ?? []);

const feeGap = (mismatch: string): EvidenceGap => ({
  text: `the chain's fees differ from those that Orrery knows, so the expected balances are unknown: before the load, ${mismatch} at every member.`,
  fix: "If the chain has fees or refunds that its receipts do not show, add balances to `waive`.",
});

function priceWarnings({ pricesAboveHeader }: StateObservations): EvidenceGap[] {
  if (pricesAboveHeader === undefined) return [];
  return [
    {
      text: `The price in ${plural(pricesAboveHeader, "receipt")} is above the block's base fee plus the tip, so it was checked only against the signed maximum.`,
      fix: "That is normal if a header shows the base fee of the next block, as on Frontier.",
    },
  ];
}

/** Clients estimate their gas, so a higher limit does not stop them. */
const raisedGasWarnings = ({ costIncreases }: StateObservations): EvidenceGap[] =>
  (costIncreases?.gas ?? []).map(({ operation, from, to }) => ({
    text: `The load had to raise the gas limit of ${operation} from ${from} to ${to} during the run.`,
    fix: "Check whether an upgrade or a fork was meant to change this cost.",
  }));

/** Clients with a fixed price would have been locked out. Only the user knows whether the chain has a fee market. */
function raisedPriceGaps({ costIncreases }: StateObservations): EvidenceGap[] {
  if (costIncreases?.price === undefined) return [];
  const { from, to } = costIncreases.price;
  return [
    {
      text: `the load had to raise its gas price from ${from} to ${to} during the run, which can be a fee market or a defect.`,
      fix: "Set network.chain.gasPrice to the highest price that clients should have to pay.",
    },
  ];
}

/** Explains why the expected state does not cover the load. */
function ledgerGap(
  property: StateProperty,
  { blocks, end, ledgerProblem }: StateObservations,
): EvidenceGap | undefined {
  if (end === undefined)
    return { text: "the run ended before the last comparison of the state.", fix: "Run the experiment again." };
  if (!isLedgerProperty(property)) return undefined;
  const reached = blocks.at(-1)?.height;
  if (reached === undefined ? ledgerProblem !== undefined : reached < end.height) {
    const reason = ledgerProblem ?? `the driver had read the blocks only up to ${reached}`;
    return {
      text: `the expected ${stateProperties[property].values} at final height ${end.height} are unknown: ${reason}.`,
      fix: keepStateFix(property),
    };
  }
  if (sumOf(blocks, property === "tokens" ? "tokenTransfers" : "sent") > 0) return undefined;
  return {
    text: `the ${stateProperties[property].values} prove nothing, because no final block had a ${property === "tokens" ? "token transfer" : "transaction"} of the load.`,
    fix: "Check why the operations failed, or increase network.chain.settle if finality takes longer than the wait.",
  };
}

const keepStateFix = (property: StateProperty): string =>
  `Let members keep the state and the results of their latest final blocks, and let faults end before the load does. Otherwise, add ${property} to \`waive\`.`;

/** Names the members that were not compared after the load. */
function memberGap(
  property: StateProperty,
  { end, problems }: StateObservations,
  comparisons: readonly Comparison[],
  pods: readonly string[],
): EvidenceGap | undefined {
  const compared = new Set(comparisons.filter((one) => coversLoad(one, end)).map(({ pod }) => pod));
  const missing = pods.filter((pod) => !compared.has(pod));
  if (missing.length === 0) return undefined;
  const failed = missing.find((pod) => problems[pod]?.[property] !== undefined);
  const reason = failed === undefined ? "" : ` (${failed}: ${problems[failed]?.[property]})`;
  return {
    text: `the ${stateProperties[property].values} of ${formatNames(missing)} could not be compared after the load, at final height ${end?.height} or above${reason}.`,
    fix:
      property === "state" && comparisons.length === 0
        ? `Check the request against one node with \`orrery conformance\`. ${keepStateFix(property)}`
        : keepStateFix(property),
  };
}

/** Warns about the members that were compared only after the load, if others were compared during it. */
function lateWarnings(
  property: StateProperty,
  { end }: StateObservations,
  comparisons: readonly Comparison[],
  pods: readonly string[],
): EvidenceGap[] {
  const during = comparisons.filter(({ atMs }) => atMs < (end?.atMs ?? 0));
  const late = pods.filter((pod) => !during.some((one) => one.pod === pod));
  // A single round may not have reached all members.
  if (late.length === 0 || new Set(during.map(({ height }) => height)).size < 3) return [];
  const text = `The ${stateProperties[property].values} of ${formatNames(late)} could be compared only after the load.`;
  return [{ text, fix: "If no fault explains that, read the logs of these members." }];
}

const formatHeights = (comparisons: readonly Comparison[]): string =>
  plural(new Set(comparisons.map(({ height }) => height)).size, "final height");

function evidenceOf(
  property: StateProperty,
  { blocks }: StateObservations,
  comparisons: readonly Comparison[],
): string {
  const pods = plural(new Set(comparisons.map(({ pod }) => pod)).size, "pod");
  const values = sumOf(comparisons, "values");
  const sent = plural(sumOf(blocks, "sent"), "transaction");
  if (property === "state") return `${pods} agreed at ${formatHeights(comparisons)}`;
  if (property === "answers") {
    const blocks = [...Map.groupBy(comparisons, ({ pod }) => pod).values()].map((own) =>
      own.reduce((sum, one) => sum + (one.blocks ?? 0), 0),
    );
    return `${pods} agreed on ${plural(values, "answer")} about ${plural(Math.max(...blocks), "final block")}`;
  }
  if (property === "tags") {
    const tags = [...new Set(comparisons.flatMap(({ tags }) => tags ?? []))];
    return `${plural(values, "value")} from ${pods} at ${formatNames(tags)} match a recent height`;
  }
  if (property === "history") return `${pods} still returned ${plural(values, "sampled state")} after the load`;
  if (property === "receipts") return `${plural(values, "receipt")} from ${pods} match ${sent}`;
  const applied = property === "tokens" ? plural(sumOf(blocks, "tokenTransfers"), "token transfer") : sent;
  return `${plural(values, "value")} from ${pods} at ${formatHeights(comparisons)} match ${applied}`;
}

/** States how many restarts were followed by a comparison before the member's next restart. */
function restartClause({ faults }: JudgedRun, comparisons: readonly Comparison[], pods: readonly string[]): string {
  const restarts = faults
    .filter(
      ({ kind, applied }) =>
        applied && (faultTraits[kind].erases !== undefined || faultTraits[kind].changes === "version"),
    )
    .flatMap(({ members, actedAtMs }) =>
      members.map(({ pod, goneAtMs }) => ({ pod, atMs: goneAtMs ?? actedAtMs ?? 0 })),
    )
    .filter(({ pod }) => pods.includes(pod));
  const checked = restarts.filter(({ pod, atMs }) => {
    const nextMs = Math.min(...restarts.filter((one) => one.pod === pod && one.atMs > atMs).map((one) => one.atMs));
    return comparisons.some((one) => one.pod === pod && one.atMs > atMs && one.atMs < nextMs);
  });
  return restarts.length === 0
    ? ""
    : `, also after ${formatCount(checked.length)} of ${plural(restarts.length, "restart")}`;
}

/** A constant, such as a supply, is a valid value, but an expression that reads the wrong field gives one too. */
function constantStateWarnings({ answers }: StateObservations): EvidenceGap[] {
  if (hasDifferentValues(answers)) return [];
  return [
    {
      text: `The state was ${answers[0]?.value} at every sampled height, so a member with stale state would not have been detected.`,
      fix: "Let network.chain.state read a value that the load changes.",
    },
  ];
}
