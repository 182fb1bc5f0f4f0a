import { appendFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ownProgramsAt } from "../../../ci/own-programs.ts";
import { linkedProject } from "../../support/pulumi-project.ts";
import { commitBase, git, previewBranch } from "../../support/repository.ts";

/** Commits the template to a repository, and returns the preview of a branch that edits its files. */
async function previewOfEdit(edit: (project: string) => Promise<void>, targets: readonly string[]) {
  const project = await linkedProject();
  await writeFile(join(project, ".gitignore"), "node_modules\n");
  commitBase(project);
  await edit(project);
  git(project, "commit", "--quiet", "--all", "--message", "change");
  return await previewBranch(project, await ownProgramsAt(project, "HEAD"), targets);
}

test("a change to the settings of one stack of a user's program appears in that stack only", async () => {
  const { stacks, unchanged } = await previewOfEdit(
    (project) => appendFile(join(project, "Pulumi.kind.yaml"), "  testnet:replicas: 7\n"),
    ["kind", "eks"],
  );
  expect(unchanged).toEqual(["testnet/eks"]);
  expect(stacks).toMatchObject([{ stack: "testnet/kind", experiment: "Pulumi.yaml" }]);
  expect(stacks[0]?.changes.find(({ type }) => type.endsWith(":StatefulSet"))?.diff).toMatch(/^\+\s+replicas: 7$/m);
});

test("a change to the program that would lose data is reported as the stack's error", async () => {
  const { stacks } = await previewOfEdit(
    async (project) => {
      const program = await readFile(join(project, "index.mts"), "utf8");
      const smaller = 'file: "chain.yaml", set: { "network.volume.storage": "1Mi" },';
      // A fresh run discards the data anyway.
      const edited = program.replace('file: "chain.yaml",', smaller).replace("fresh: true", "fresh: false");
      await writeFile(join(project, "index.mts"), edited);
    },
    ["kind"],
  );
  expect(stacks[0]?.error).toContain("cannot shrink to 1Mi");
});
