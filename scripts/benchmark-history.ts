import { shortestProof } from "../checkers/linearizability/minimal-proof.ts";
import { initialValue, isLinearizable } from "../checkers/linearizability/search.ts";
import { type Register, simulateRegister } from "../test/support/results/register.ts";

/** The scenarios for which this script prints the CPU time of the linearizability check. */
const loads: readonly (readonly [name: string, keys: number, load: Omit<Register, "seed">])[] = [
  ["1,000 keys, two clients each", 1_000, { accesses: 1_500, clients: 2, values: "unique", deletes: 0 }],
  ["the same, with deletes", 1_000, { accesses: 1_500, clients: 2, values: "unique", deletes: 0.2 }],
  ["one key, 64 clients", 1, { accesses: 200_000, clients: 64, values: "unique", deletes: 0 }],
  [
    "one key, 1,000 clients held up together",
    1,
    { accesses: 200_000, clients: 1_000, values: "unique", deletes: 0, pause: { fromUs: 500, toUs: 1_000 } },
  ],
];

for (const [name, keys, load] of loads) {
  const histories = Array.from({ length: keys }, (_, seed) => simulateRegister({ ...load, seed }));
  const count = keys * load.accesses;
  const before = process.cpuUsage();
  const results = new Set(histories.map((one) => isLinearizable(one, initialValue(one), { steps: 1e9 })));
  const { user, system } = process.cpuUsage(before);
  console.log(`${name}: ${count} operations, ${[...results].join()}, ${((user + system) / 1e6).toFixed(2)} s`);
}

const stale = simulateRegister({ seed: 1, accesses: 100_000, clients: 2, values: "unique", deletes: 0, stale: 0.001 });
const before = process.cpuUsage();
const proof = shortestProof(stale, initialValue(stale), { steps: 1e9 });
const { user, system } = process.cpuUsage(before);
console.log(`the shortest proof among ${stale.length}: ${proof.length}, ${((user + system) / 1e6).toFixed(2)} s`);
