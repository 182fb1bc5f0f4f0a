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
  const source = witnesses.length === 0 ? "the transactions imply" : `${formatNames(witnesses)} served`;
  const clauses = [
    `at height ${height}, ${pod} served ${served} as ${subject}, but ${source} ${expected}`,
    `they first differ at height ${formatFirstHeight(earliest)}`,
    ...caveatsOf(sorted, circumstances),
  ];
  return {
    kind,
    cause: circumstances.isDisputed
      ? `members served different ${values}`
      : `${formatNames(differences.map((one) => one.pod).sort())} served wrong ${values}`,
    text: clauses.join("; "),
    atMs: Math.round(Math.min(...differences.map(({ atMs }) => atMs)) - circumstances.measureFromMs),
    proof: {
      caption: `${upperFirst(values)}: the first difference at each member`,
      heads: ["member", "height:", "value", "served", "expected", "first differs at"],
      rows: sorted
        .slice(0, maxProofRows)
        .map((one) => [one.pod, String(one.height), one.subject, one.served, one.expected, formatFirstHeight(one)]),
    },
  };
}

function caveatsOf(differences: readonly Difference[], { memberCount, isDisputed }: Circumstances): string[] {
  if (isDisputed) return ["no answer had a majority, so the other members may be the wrong ones"];
  if (differences.length < memberCount || differences[0]?.property !== "balances") return [];
  return ["every member differs, so check whether the chain has fees or rewards that its receipts do not show"];
}
