import { describe, expect, test } from "vitest";
import type { ChainObservations } from "../../../../checkers/chain/read-observations.ts";
import { type ChainTableName, chainTables } from "../../../../checkers/chain/tables.ts";
import { type Defect, defects, plainShape, type Shape } from "../../../support/chains/chain-shapes.ts";
import { type Disturbance, judgeShape, observeShape, withLossObjective } from "../../../support/chains/judge-shapes.ts";
import { judgeObserved } from "../../../support/chains/simulated-chain.ts";
import { sliceOf } from "../../../support/slice.ts";

const shapes: Shape[] = [
  { ...plainShape, names: "signers" },
  { ...plainShape, names: "proposer", emptyHeights: "absent", depth: 2 },
];
const chainDefects = (Object.keys(defects) as Defect[]).filter((defect) => defect !== "hung container");
const cases = shapes.flatMap((shape, shapeIndex) => chainDefects.map((defect) => ({ shape, shapeIndex, defect })));
const members = [0, 1, 2];

type Removal = (row: { readonly member: number | undefined; readonly atMs: number | undefined }) => boolean;

/** Returns a worker's observations without the rows that `isRemoved` selects. */
function without(observed: ChainObservations, isRemoved: Removal): ChainObservations {
  const tables = (Object.keys(chainTables) as ChainTableName[]).map((name) => {
    const { rows, texts } = observed[name];
    const data: Readonly<Record<string, Float64Array | Int32Array | Int16Array | Int8Array>> = observed[name].data;
    const timesUs = data.time_us ?? data.intended_us;
    const isKept = (row: number) =>
      !isRemoved({ member: data.member?.[row], atMs: timesUs && (timesUs[row] ?? 0) / 1000 });
    const kept = Array.from({ length: rows }, (_, row) => row).filter(isKept);
    const columns = Object.entries(data).map(([column, values]) => [
      column,
      Float64Array.from(kept, (row) => values[row] ?? 0),
    ]);
    return [name, { rows: kept.length, data: Object.fromEntries(columns), texts }];
  });
  return { ...observed, ...Object.fromEntries(tables) };
}

describe.each(sliceOf(cases, 3))(
  "simulated chain design number $shapeIndex with the defect $defect",
  ({ shape, defect }) => {
    test("does not pass even if some or all of the recorded observations are removed", async () => {
      const { spec, observations } = await observeShape(shape, defect, 3);
      expect(judgeObserved(spec, observations, withLossObjective).states[defects[defect]]).toBe("violated");
      const removals: Removal[] = [
        () => true,
        ...members.map(
          (one): Removal =>
            (row) =>
              row.member === one,
        ),
        ...[0, 3_000, 6_000, 9_000, 12_000].map(
          (fromMs): Removal =>
            ({ atMs = -1 }) =>
              atMs >= fromMs && atMs < fromMs + 4_000,
        ),
        ({ atMs = -1 }) => atMs >= 3_000,
      ];
      for (const [index, removal] of removals.entries()) {
        const rest = observations.map((one) => without(one, removal));
        const { verdict, states } = judgeObserved(spec, rest, withLossObjective);
        expect(verdict, `removal ${index}`).not.toBe("pass");
        expect(states[defects[defect]], `removal ${index}`).not.toBe("held");
      }
    });

    test("does not pass if one or all members are unreachable, throughout the run or during the defect", async () => {
      const isDuring = (ms: number) => ms >= 2_000 && ms < 14_000;
      const disturbances: Disturbance[] = [
        () => "silent",
        (_, ms) => (isDuring(ms) ? "silent" : undefined),
        (_, ms) => (ms >= 2_000 ? "silent" : undefined),
        (_, ms, height) => (isDuring(ms) && height !== undefined ? "refused" : undefined),
        ...members.flatMap((one): Disturbance[] => [
          (member) => (member === one ? "silent" : undefined),
          (member, ms) => (member === one && isDuring(ms) ? "silent" : undefined),
          (member, ms, height) => (member === one && isDuring(ms) && height !== undefined ? "absent" : undefined),
        ]),
      ];
      for (const [index, disturbance] of disturbances.entries()) {
        const { verdict, texts } = await judgeShape(shape, defect, 3, disturbance);
        expect(verdict, `disturbance ${index}: ${JSON.stringify(texts)}`).not.toBe("pass");
      }
    });
  },
);
