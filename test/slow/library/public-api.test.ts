import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { publicTypes } from "./public-types.ts";

/** The committed list of the package's public API. */
const list = "library/promise.txt";

test("the exported names and types match the committed public API list", async () => {
  const current = publicTypes(
    ["index", "components", "connector", "system", "checker"].map((name) => `library/${name}.ts`),
  );
  const committed = (await readFile(list, "utf8")).trimEnd().split("\n");
  const removed = committed.filter((line) => !current.includes(line));
  expect(removed, `these changes break users' programs; remove a line from ${list} only if that is safe`).toEqual([]);
  const added = current.filter((line) => !committed.includes(line));
  expect(added, `these exports are new: add them to ${list} to make them part of the stable API`).toEqual([]);
}, 600_000); // The compiler has to load all of Pulumi's Kubernetes types.
