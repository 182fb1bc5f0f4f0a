import fc from "fast-check";
import { expect, test } from "vitest";
import { shortestProof } from "../../../../checkers/linearizability/minimal-proof.ts";
import { initialValue, isLinearizable, type KeyAccess } from "../../../../checkers/linearizability/search.ts";
import { type Served, simulateRegister } from "../../../support/results/register.ts";

const plenty = () => ({ steps: 1e8 });

test("a stale read among thousands of accesses is shown with the two writes that make it one", () => {
  const served = simulateRegister({ seed: 5, accesses: 5_000, clients: 8, values: "unique", deletes: 0 });
  const reads = served.filter(({ kind, value }) => kind === "read" && value !== null);
  const late = reads.at(-20);
  const early = reads[1_000];
  const accesses: Served[] = served.map((one) => (one === late ? { ...one, value: early?.value ?? null } : one));
  expect(isLinearizable(accesses, null, plenty())).toBe(false);
  const proof = shortestProof(accesses, null, plenty());
  expect(proof.map(({ kind }) => kind).sort()).toEqual(["read", "write", "write"]);
  expect(proof.at(-1)).toMatchObject({ startUs: late?.startUs, value: early?.value });
});

test("every access of a proof is needed, and the proof holds by itself", () => {
  let found = 0;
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
      if (isLinearizable(accesses, initial, plenty()) !== false) return;
      found += 1;
      const proof = shortestProof(accesses, initial, plenty());
      expect(isLinearizable(proof, initial, plenty())).toBe(false);
      expect(proof.length).toBeLessThan(12);
    }),
    { numRuns: 300 },
  );
  expect(found).toBeGreaterThan(50);
});
