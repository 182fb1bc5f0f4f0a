import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isLinearizable } from "../../checkers/linearizability/search.ts";
import { execute } from "../support/cli.ts";
import { goEnvironment } from "../support/go.ts";
import { type Register, simulateRegister } from "../support/results/register.ts";

const kinds: readonly Omit<Register, "seed">[] = [
  { accesses: 200, clients: 4, values: "unique", deletes: 0 },
  { accesses: 200, clients: 4, values: "unique", deletes: 0, stale: 0.01 },
  { accesses: 100, clients: 6, values: "unique", deletes: 0.3, stale: 0.02 },
  { accesses: 60, clients: 5, values: 3, deletes: 0.2, stale: 0.05 },
  { accesses: 60, clients: 4, values: "unique", deletes: 0.3, unanswered: 0.1, stale: 0.03 },
  { accesses: 60, clients: 8, values: "unique", deletes: 0.1, stale: 0.02, pause: { fromUs: 200, toUs: 600 } },
];

test("the linearizability checker agrees with Porcupine on random valid and invalid histories", async () => {
  const histories = Array.from({ length: 600 }, (_, seed) => {
    const kind = kinds[seed % kinds.length];
    if (kind === undefined) throw new Error("no history kind was selected");
    return simulateRegister({ ...kind, seed });
  });
  const lines = histories.map((accesses) =>
    JSON.stringify(
      accesses.map(({ client, kind, value, startUs, endUs }) => ({
        Client: client,
        Write: kind === "write",
        Value: value ?? 0,
        Start: startUs,
        End: Number.isFinite(endUs) ? endUs : -1,
      })),
    ),
  );
  const folder = await mkdtemp(join(tmpdir(), "orrery-porcupine-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, "histories");
  await writeFile(file, lines.join("\n"));
  const options = { cwd: "test/tools", env: goEnvironment };
  const { code, stdout, stderr } = await execute("go", ["run", "./porcupine", file], options);
  expect(code, stderr).toBe(0);
  const porcupineResults = stdout.trim().split("\n");
  const checkerResults = histories.map((accesses) => String(isLinearizable(accesses, null, { steps: 1e7 })));
  expect(checkerResults).toEqual(porcupineResults);
  expect(porcupineResults.filter((result) => result === "true").length).toBeGreaterThan(100);
  expect(porcupineResults.filter((result) => result === "false").length).toBeGreaterThan(100);
});
