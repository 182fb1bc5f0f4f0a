import { expect, test } from "vitest";
import { execute } from "../../support/cli.ts";

/** Imports a module in a new process, and prints the names of the checkers that are then registered. */
async function checkersAfterImporting(file: string) {
  const program = `await import("./${file}");
    const { allCheckers } = await import("./schema/checkers/registry.ts");
    console.log(allCheckers().map(({ name }) => name).join());`;
  return await execute(process.execPath, ["--input-type=module", "--eval", program]);
}

test.each(["library/index.ts", "library/components.ts"])("%s registers the built-in checkers", async (file) => {
  expect((await checkersAfterImporting(file)).stdout).toMatch(/^chain,state,history-replay,durability,/);
});

test("a program that registers no checkers fails instead of checking nothing", async () => {
  const { code, stderr } = await checkersAfterImporting("analysis/summary.ts");
  expect(code).toBe(1);
  expect(stderr).toContain("no checkers are registered");
});
