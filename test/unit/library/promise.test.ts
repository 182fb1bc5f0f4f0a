import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { publicTypes } from "./public-types.ts";

/** The committed list of what the package exports. */
const list = "library/promise.txt";

test("programs that use the package go on working: no public name or type is gone", async () => {
  const now = publicTypes(
    ["index", "components", "connector", "system", "checker"].map((name) => `library/${name}.ts`),
  );
  const promised = (await readFile(list, "utf8")).trimEnd().split("\n");
  const broken = promised.filter((line) => !now.includes(line));
  expect(broken, `these would break programs of users; delete a line from ${list} only if its change cannot`).toEqual(
    [],
  );
  const added = now.filter((line) => !promised.includes(line));
  expect(added, `these are new: add them to ${list}, and they are promised from now on`).toEqual([]);
}, 600_000); // the types of all that Pulumi knows of Kubernetes are read
