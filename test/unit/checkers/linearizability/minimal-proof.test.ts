import fc from "fast-check";
import { expect, test } from "vitest";
import { shortestProof } from "../../../../checkers/linearizability/minimal-proof.ts";
import { initialValue, isLinearizable, type KeyAccess } from "../../../../checkers/linearizability/search.ts";
import { type ClientAccess, simulateRegister } from "../../../support/results/register.ts";

const largeBudget = () => ({ steps: 1e8 });

test("the proof of a stale read among 5,000 accesses consists of the read and two writes", () => {
  const served = simulateRegister({ seed: 5, accesses: 5_000, clients: 8, values: "unique", deletes: 0 });
  const reads = served.filter(({ kind, value }) => kind === "read" && value !== null);
  const late = reads.at(-20);
  const early = reads[1_000];
  const accesses: ClientAccess[] = served.map((access) =>
    access === late ? { ...access, value: early?.value ?? null } : access,
  );
  expect(isLinearizable(accesses, null, largeBudget())).toBe(false);
  const proof = shortestProof(accesses, null, largeBudget());
  expect(proof.map(({ kind }) => kind).sort()).toEqual(["read", "write", "write"]);
  expect(proof.at(-1)).toMatchObject({ startUs: late?.startUs, value: early?.value });
});

test("the proof of a violation has fewer than 12 accesses and is itself not linearizable", () => {
  let violations = 0;
  fc.assert(
    fc.property(fc.integer(), fc.integer({ min: 1, max: 5 }), (seed, stale) => {
      const accesses: KeyAccess[] = simulateRegister({
        seed,
        accesses: 60,
        clients: 5,
        values: 4,
        deletes: 0.3,
        stale: stale / 20,
      });
      const initial = initialValue(accesses);
      if (isLinearizable(accesses, initial, largeBudget()) !== false) return;
      violations += 1;
      const proof = shortestProof(accesses, initial, largeBudget());
      expect(isLinearizable(proof, initial, largeBudget())).toBe(false);
      expect(proof.length).toBeLessThan(12);
    }),
    { numRuns: 300 },
  );
  expect(violations).toBeGreaterThan(50);
});
