import type { Violation } from "../../analysis/checkers/judgement.ts";
import { formatNames, upperFirst } from "../../analysis/report/format.ts";
import type { Difference } from "./observations.ts";
import { stateProperties } from "./properties.ts";

const maxProofRows = 10;

interface Circumstances {
  readonly measureFromMs: number;
  readonly memberCount: number;
  readonly isDisputed: boolean;
}

const formatFirstHeight = ({ first }: Difference): string => `${first.height}${first.isExact ? "" : " or earlier"}`;

/** Describes the differences of one property. There is at least one, and at most one for each member. */
export function violationOf(differences: readonly Difference[], circumstances: Circumstances): Violation {
  const sorted = differences.toSorted((one, other) => one.first.height - other.first.height);
  const [earliest] = sorted as [Difference];
  const { property, pod, height, subject, served, expected, witnesses } = earliest;
  const { violation: kind, values } = stateProperties[property];
  if (property === "history") {
    const cause = `${formatNames(differences.map((one) => one.pod).sort())} lost earlier state`;
    return { kind, cause, text: `${cause}; for height ${height}, ${pod} answers: ${served}` };
  }
  if (property === "tags") {
    const cause = `${formatNames(differences.map((one) => one.pod).sort())} served wrong ${values}`;
    return {
      kind,
      cause,
      text: `${pod} served ${served} as ${subject}, but ${expected}`,
      atMs: timeOf(differences, circumstances),
    };
  }
  if (earliest.isContradiction) {
    const cause = `${formatNames(differences.map((one) => one.pod).sort())} served contradictory ${values}`;
    return { kind, cause, text: `at height ${height} of ${pod}, ${served}`, atMs: timeOf(differences, circumstances) };
  }
  const { lookedUpField: field } = earliest;
  if (
    field !== undefined &&
    differences.length === circumstances.memberCount &&
    differences.every((one) => one.lookedUpField === field)
  ) {
    const cause = `every member contradicts itself about ${field}`;
    const answers = `eth_getTransactionReceipt gives ${served} as ${subject}, and eth_getBlockReceipts gives ${expected}`;
    return {
      kind,
      cause,
      text: `${cause}: ${answers}. To accept this defect of the API, add ${field} to network.chain.mayDiffer`,
    };
  }
  const isDisputed = property === "answers" ? earliest.isDisputed === true : circumstances.isDisputed;
  const source = witnesses.length === 0 ? "the transactions imply" : `${formatNames(witnesses)} served`;
  const clauses = [
    `at height ${height}, ${pod} served ${served} as ${subject}, but ${source} ${expected}`,
    `they first differ at height ${formatFirstHeight(earliest)}`,
    ...caveatsOf(sorted, { ...circumstances, isDisputed }),
    ...transactionClauses(earliest),
  ];
  return {
    kind,
    cause: causeOf(earliest, differences, isDisputed),
    text: clauses.join("; "),
    atMs: timeOf(differences, circumstances),
    proof: {
      caption: `${upperFirst(values)}: the first difference at each member`,
      heads: ["member", "height:", "value", "served", "expected", "first differs at"],
      rows: sorted
        .slice(0, maxProofRows)
        .map((one) => [one.pod, String(one.height), one.subject, one.served, one.expected, formatFirstHeight(one)]),
    },
  };
}

/** Names the members that differ, and the block or the transaction on which they first do. */
function causeOf(earliest: Difference, differences: readonly Difference[], isDisputed: boolean): string {
  const { property, transaction, height, witnesses } = earliest;
  const { values } = stateProperties[property];
  const alike = differences.filter((one) => transaction === undefined || one.transaction?.hash === transaction.hash);
  const pods = formatNames(alike.map(({ pod }) => pod).sort());
  const subject = transaction && `transaction ${transaction.hash} of block ${height}`;
  if (isDisputed && subject !== undefined && witnesses.length > 0)
    return `${pods} disagreed with ${formatNames(witnesses)} on ${subject}`;
  const place = subject === undefined ? `from height ${formatFirstHeight(earliest)}` : `about ${subject}`;
  return `${isDisputed ? "members served different" : `${pods} served wrong`} ${values} ${place}`;
}

const timeOf = (differences: readonly Difference[], { measureFromMs }: Circumstances): number =>
  Math.round(Math.min(...differences.map(({ atMs }) => atMs)) - measureFromMs);

function transactionClauses({ transaction }: Difference): string[] {
  if (transaction === undefined) return [];
  const again = transaction.request === undefined ? "" : `, which this request executes again: ${transaction.request}`;
  return [`the transaction is ${transaction.hash}${again}`];
}

function caveatsOf(differences: readonly Difference[], { memberCount, isDisputed }: Circumstances): string[] {
  if (isDisputed)
    return [
      differences[0]?.property === "answers"
        ? "either side may be the wrong one"
        : "no answer had a majority, so the other members may be the wrong ones",
    ];
  if (differences.length < memberCount || differences[0]?.property !== "balances") return [];
  return ["every member differs, so check whether the chain has rewards or fees that a plain transfer does not show"];
}
