import { describe, expect, test } from "vitest";
import { type Defect, defects, plainShape, randomShape } from "../../../support/chains/chain-shapes.ts";
import {
  judgeNetwork,
  judgeShape,
  observeShape,
  shapeFor,
  withLossObjective,
} from "../../../support/chains/judge-shapes.ts";
import { judgeObserved } from "../../../support/chains/simulated-chain.ts";
import { caseCount } from "../../../support/slice.ts";

const kinds = [undefined, ...(Object.keys(defects) as Defect[])];

const combinations = caseCount({ full: 2_800, slice: 70 });

test(`no defective chain passes and no correct chain fails in ${combinations} combinations of chain designs and defects`, async () => {
  const counts = { correct: 0, correctPassed: 0, defective: 0, detected: 0 };
  for (let seed = 0; seed < combinations; seed += 1) {
    const defect = kinds[seed % kinds.length];
    const shape = shapeFor(defect, seed);
    const { verdict, states, texts } = await judgeNetwork(shape, defect, seed);
    const label = `seed ${seed}, ${defect ?? "correct"}: ${JSON.stringify({ shape, texts })}`;
    expect(verdict, label).not.toBe(defect === undefined ? "fail" : "pass");
    if (defect === undefined) {
      counts.correct += 1;
      counts.correctPassed += Number(verdict === "pass");
    } else {
      counts.defective += 1;
      counts.detected += Number(states[defects[defect]] === "violated");
    }
  }
  expect(counts.detected / counts.defective).toBeGreaterThanOrEqual(0.95);
  // Some correct chains get the verdict invalid instead of pass: their last block becomes readable only when another
  // block follows it, and no further block is produced.
  expect(counts.correctPassed / counts.correct).toBeGreaterThanOrEqual(0.85);
}, 3_600_000);

test("a reorg deeper than the finality depth invalidates the run, even if the replaced blocks were not read as final", async () => {
  const { verdict, texts } = await judgeShape(randomShape(362), "healed fork", 362);
  expect(verdict).toBe("invalid");
  expect(texts.retention).toMatch(/replaced \d\d blocks from height \d+ on, more than the depth of 1 allows/);
});

test("a correct chain passes because its first height without a block is not counted as confirming earlier blocks", async () => {
  expect((await judgeShape(randomShape(1_512), undefined, 1_512)).verdict).toBe("pass");
});

describe("heights without a block", () => {
  const slots = { ...plainShape, emptyHeights: "absent" } as const;

  test.each(["absent", "previous"] as const)(
    "are compared between members but not counted as blocks (members respond to such a height with: %s)",
    async (emptyHeights) => {
      const { verdict, metrics, texts } = await judgeShape({ ...slots, emptyHeights }, undefined, 1);
      expect(verdict).toBe("pass");
      expect(Number(/^\d+/.exec(texts.agreement ?? "")?.[0])).toBeGreaterThanOrEqual(36);
      expect(metrics.block_time).toBeGreaterThan(1.1 * slots.slotMs);
    },
  );

  test("make the run invalid if members return an error for them, unless the blocks include parent hashes", async () => {
    const errors = { ...slots, emptyHeights: "error" } as const;
    const { verdict, unknown = [] } = await judgeShape(errors, undefined, 1);
    expect([verdict, unknown[0]?.fix]).toEqual(["invalid", expect.stringContaining("add `parent` or `absent`")]);
    expect((await judgeShape({ ...errors, hasParents: true }, undefined, 1)).verdict).toBe("pass");
  });

  test("are distinguished from a gap in the storage of one member, which only a fault can explain", async () => {
    const { spec, observations } = await observeShape(slots, undefined, 1, (member, _, height) =>
      member === 1 && height !== undefined && height >= 18 && height <= 23 ? "absent" : undefined,
    );
    const hole = /member-1 returned no block at heights 1\d to 2\d/;
    expect(judgeObserved(spec, observations, withLossObjective)).toMatchObject({
      verdict: "invalid",
      texts: { retention: expect.stringMatching(hole) },
    });
    const faults = [
      {
        kind: "partition" as const,
        links: [{ from: "member-0", to: "member-1" }],
        actedAtMs: 3_000,
        healedAtMs: 6_000,
      },
    ];
    expect(judgeObserved(spec, observations, { ...withLossObjective, faults })).toMatchObject({
      verdict: "pass",
      texts: { agreement: expect.stringMatching(hole) },
    });
  });
});

test("with finality by depth, the load continues until the last transactions of a chain without empty blocks are final", async () => {
  const { verdict, texts, metrics } = await judgeShape(
    { ...plainShape, hasEmptyBlocks: false, depth: 3 },
    undefined,
    1,
  );
  expect(verdict).toBe("pass");
  expect(texts.inclusion).toContain("none was lost");
  expect(metrics["send.finality.max"]).toBeLessThan(3_000);
});

test("a chain that starts at a large height at the moment the load begins is not reported as having lagging members", async () => {
  const { verdict, metrics } = await judgeShape(
    { ...plainShape, firstHeight: 5_000_000, startsWithLoad: true },
    undefined,
    1,
  );
  expect([verdict, metrics.block_lag]).toEqual(["pass", 0]);
  expect(metrics.block_time).toBeCloseTo(500, -2);
});

test("a rate limit that rejects requests half of the time does not prevent a pass", async () => {
  const { verdict } = await judgeShape(plainShape, undefined, 1, (_, ms) =>
    ms % 5_000 > 2_500 ? "refused" : undefined,
  );
  expect(verdict).toBe("pass");
});
