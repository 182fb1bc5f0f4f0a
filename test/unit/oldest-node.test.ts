import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { sourceFiles } from "../support/source-files.ts";

/**
 * The type checker accepts `using` for every compilation target, so this test searches the source text instead.
 * test/integration/oldest-node.test.ts runs the code on Node.js 22.
 */
test("no source file declares a variable with `using`, which Node.js 22 cannot parse", () => {
  const files = sourceFiles("**/*.{ts,js}");
  const sources = files.filter((file) => !file.startsWith("test/"));
  const declaration = /^\s*(for (await )?\()?(await )?using \w+( =| of|:)/m;
  expect(sources).toContain("cli/main.ts");
  expect(sources.filter((file) => declaration.test(readFileSync(file, "utf8")))).toEqual([]);
});
