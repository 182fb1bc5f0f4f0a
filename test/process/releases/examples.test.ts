import { readdir, readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { parseExperiment } from "../../../schema/load.ts";
import { recordedPath, releases } from "../../support/releases.ts";

// Some examples have connectors, which are bundled in a child process.
test.each(releases)("the examples of release %s load without warnings", async (release) => {
  const folder = recordedPath(release, "examples");
  for (const name of (await readdir(folder)).filter((file) => file.endsWith(".yaml"))) {
    const { warnings } = parseExperiment(await readFile(`${folder}/${name}`, "utf8"), `${folder}/${name}`);
    expect(warnings).toEqual([]);
  }
});
