import { type Comparison, type Difference, rankAnswers, type StateAnswer } from "./observations.ts";

/**
 * Compares the answers to `chain.state` for each block. Answers for different blocks at one height are not compared,
 * because the chain checker reports that fork.
 */
export function compareAnswers(answers: readonly StateAnswer[]) {
  const comparisons: Comparison[] = [];
  const differences = new Map<string, Difference>();
  const agreed = new Set<string>();
  let isDisputed = false;
  const ascending = answers.toSorted((one, other) => one.height - other.height || one.atMs - other.atMs);
  for (const ofBlock of Map.groupBy(ascending, ({ height, block, part }) => `${height} ${block} ${part}`).values()) {
    const votes = [...new Map(ofBlock.map((answer) => [`${answer.pod} ${answer.value}`, answer])).values()];
    const [majority = [], runnerUp = []] = rankAnswers(votes, ({ value }) => value);
    const expected = majority[0]?.value ?? "";
    const witnesses = majority.map(({ pod }) => pod).sort();
    for (const { pod, height, atMs, value, part } of ofBlock) {
      const reading = { property: "state", pod, height, atMs } as const;
      if (value === expected && witnesses.length > 1) {
        if (part === undefined) comparisons.push({ ...reading, values: 1 });
        agreed.add(`${pod} ${height} ${part}`);
      }
      if (value === expected || differences.has(pod)) continue;
      isDisputed ||= runnerUp.length === majority.length && !witnesses.includes(pod);
      const first = { height, isExact: agreed.has(`${pod} ${height - 1} ${part}`) };
      differences.set(pod, { ...reading, subject: "the state", served: value, expected, witnesses, first });
    }
  }
  return { comparisons, differences: [...differences.values()], isDisputed };
}
