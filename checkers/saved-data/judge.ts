import type { BuiltInJudgement, EvidenceGap, Violation } from "../../analysis/checkers/judgement.ts";
import { formatNameList } from "../../schema/errors.ts";
import type { SavedPlan, SavedSubject } from "../../schema/saved/sample.ts";
import { plural } from "../../schema/units.ts";
import { type Finding, findingsOf, readingsSchema, type SavedRun } from "./findings.ts";

const property = "saved-data";
const maxProofRows = 10;

const nouns: Readonly<Record<SavedSubject["kind"], string>> = {
  block: "block",
  transactions: "transaction list",
  state: "state",
  answer: "answer",
  write: "write",
};

export function judge(plan: SavedRun, observations: unknown): BuiltInJudgement {
  const findings = findingsOf(plan, readingsSchema.parse(observations));
  const {
    kept = [],
    changed = [],
    lost = [],
    pruned = [],
    skipped = [],
    unknown = [],
  } = Object.groupBy(findings, ({ outcome }) => outcome);
  const prunedHistory = pruned.filter(({ subject }) => subject.kind !== "state");
  const judgement = {
    metrics: {},
    coverage: `The sample of ${plan.savedAt} has ${countsOf(findings) || "no data"}.`,
    blindSpots: [
      ...(prunedHistory.length > 0
        ? [`saved data that counts as pruned at ${podsOf(pruned)}: ${countsOf(pruned)}`]
        : []),
      ...(prunedHistory.length === 0 && pruned.length > 0
        ? [`${countsOf(pruned)} of the saved chain, which only an archive must keep`]
        : []),
      ...(skipped.length > 0 ? [`saved data that could not be read at ${podsOf(skipped)}: ${countsOf(skipped)}`] : []),
    ],
  };
  if (changed.length + lost.length > 0) return { ...judgement, violations: [violationOf(plan, changed, lost)] };
  if (unknown.length > 0) return { ...judgement, unknown: gapsOf(unknown) };
  const why =
    findings.length === 0 ? "the file has no sample of blocks or writes" : "the members have pruned all sampled blocks";
  const evidence = `${countsOf(kept)} are as they were saved at ${plan.savedAt}, at ${podsOf(kept)}`;
  return {
    ...judgement,
    ...(kept.length === 0 ? { notChecked: { [property]: why } } : { held: { [property]: evidence } }),
    section: () => null,
  };
}

function gapsOf(unknown: readonly Finding[]): EvidenceGap[] {
  const { absent, unread } = Object.groupBy(unknown, ({ status }) => (status === "absent" ? "absent" : "unread"));
  const gaps: EvidenceGap[] = [];
  if (unread?.[0] !== undefined) {
    const [{ subject, pod, text }] = unread;
    gaps.push({
      text: `${countsOf(unread)} of the saved network could not be read, such as ${describe(subject)} at ${pod}: ${text}.`,
      fix: "Check that the members serve old data, with the requests of the experiment that was saved.",
    });
  }
  if (absent !== undefined) {
    gaps.push({
      text: `${podsOf(absent)} lacked ${countsOf(absent)}${rangeOf(absent)} of the saved network, including the newest. The chain has grown too little for pruning to explain that.`,
      fix: "Read the logs of these pods. If they now keep fewer blocks on purpose, add saved-data to `waive`.",
    });
  }
  return gaps;
}

function violationOf({ isArchive }: SavedPlan, changed: readonly Finding[], lost: readonly Finding[]): Violation {
  const clauses = Object.entries({ changed, lost }).flatMap(([verb, findings]) =>
    findings.length === 0 ? [] : `${podsOf(findings)} ${verb} ${countsOf(findings)}${rangeOf(findings)}`,
  );
  const cause = `${clauses.join(", and ")} of the saved network`;
  const mayPrune =
    isArchive === undefined && lost.some(({ subject, status }) => subject.kind !== "write" && status === "absent");
  const advice = mayPrune
    ? "; if the members prune or sync from snapshots on purpose, set network.chain.archive to false"
    : "";
  const items = [...Map.groupBy([...changed, ...lost], ({ item, text }) => `${item} ${text}`).values()];
  const rows = items.slice(0, maxProofRows).map((findings) => {
    const [{ subject, text = "" }] = findings as [Finding];
    return [describe(subject), podsOf(findings), text];
  });
  return {
    kind: "lost-saved-data",
    cause,
    text: `${cause}${advice}`,
    proof: { caption: "Saved data", heads: ["Data", "Pods", "Response"], rows },
  };
}

function describe(subject: SavedSubject): string {
  if (subject.kind === "write") return `the key ${subject.key}`;
  return `${subject.kind === "answer" ? subject.method : `the ${nouns[subject.kind]}`} at height ${subject.height}`;
}

const podsOf = (findings: readonly Finding[]): string =>
  formatNameList([...new Set(findings.map(({ pod }) => pod))].sort());

/** Counts the distinct items of each kind, as in `32 blocks and 200 writes`. */
function countsOf(findings: readonly Finding[]): string {
  const kinds = [...Map.groupBy(findings, ({ subject }) => subject.kind)];
  return new Intl.ListFormat("en-GB").format(
    kinds.map(([kind, some]) => plural(new Set(some.map(({ item }) => item)).size, nouns[kind])),
  );
}

function rangeOf(findings: readonly Finding[]): string {
  const heights = findings.flatMap(({ subject }) => ("height" in subject ? subject.height : []));
  if (heights.length === 0) return "";
  const [lowest, highest] = [Math.min(...heights), Math.max(...heights)];
  return lowest === highest ? ` at height ${lowest}` : ` at heights ${lowest} to ${highest}`;
}
