import { chmod, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { changesSince } from "../../../ci/changes.ts";
import { commitBase, git, previewBranch } from "../../support/repository.ts";

/** An experiment with a custom program whose image is built from a folder. The connector imports a package. */
const experiment = `schema: orrery/v1
name: own
network:
  system: custom
  image: {build: ./node}
  ports: {http: 8080}
  connector: !file connector.ts
  operations: {get: {call: get}}
workload: {operations: {get: 1}, arrival: {rate: 1/s}, phases: {measure: 5s}}
`;
const files = {
  ".gitignore": "node_modules\ndist\n",
  "package.json": '{"type": "module"}',
  "package-lock.json": "damaged",
  "networks/own.yaml": experiment,
  "networks/connector.ts": 'import { greet } from "greeting";\nexport const connect = () => ({ get: greet });\n',
  "networks/node/Dockerfile": "FROM scratch\nCOPY . /\n",
  "networks/node/.dockerignore": "notes\n",
  "networks/node/main": "one",
  "node_modules/greeting/package.json": '{"name": "greeting", "type": "module", "exports": "./index.js"}',
  "node_modules/greeting/index.js": 'export const greet = () => "hello";\n',
};
let project: string;

async function write(changed: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(changed)) {
    await mkdir(dirname(join(project, name)), { recursive: true });
    await writeFile(join(project, name), text);
  }
}

beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), "orrery-own-program-"));
  await write(files);
  commitBase(project);
});
afterEach(() => rm(project, { recursive: true, force: true }));

async function previewOfChange(changed: Readonly<Record<string, string>>) {
  await write(changed);
  git(project, "add", "--all");
  git(project, "commit", "--quiet", "--message", "change");
  return await previewBranch(project, ["networks/own.yaml"], ["local", "eks"]);
}

test("editing files that are not in the image changes no stack, even if the base commit's checkout has no node_modules", async () => {
  await chmod(join(project, "networks/node/main"), 0o600);
  const preview = await previewOfChange({
    "README.md": "new",
    "networks/node/notes": "new",
    "networks/node/dist/a": "1",
  });
  expect(preview).toMatchObject({ stacks: [], unchanged: ["own-local", "own-eks"] });
});

test("a change in the build folder updates the members' image", async () => {
  const { stacks } = await previewOfChange({ "networks/node/main": "two" });
  expect(stacks).toHaveLength(2);
  for (const { changes } of stacks) {
    expect(changes.map(({ kind, name }) => `${kind} ${name}`)).toEqual([expect.stringMatching(/^update .*member$/)]);
    expect(changes[0]?.diff).toMatch(
      /^-.* image: orrery\.dev\/folder__node-.*\n\+.* image: orrery\.dev\/folder__node-/m,
    );
  }
});

test("a base commit that cannot be rendered is reported as an error, and its stacks are not shown as new", async () => {
  const { stacks } = await previewOfChange({ "package-lock.json": '{"other": "packages"}' });
  expect(stacks.map(({ changes, error }) => [changes, error])).toEqual(
    Array(2).fill([
      [],
      expect.stringMatching(
        /^Nothing to compare with: it cannot be rendered at the base commit \w{10}:\nnetworks\/own.yaml:7: .*'greeting' cannot be found[\s\S]*npm ci/,
      ),
    ]),
  );
});

test("a git error includes a suggested fix, unless git already prints its own", async () => {
  await expect(changesSince(project, "origin/nowhere")).rejects.toThrow(/Check out the whole history/);
  await expect(changesSince(tmpdir(), "main")).rejects.toThrow(
    /not a git repository[\s\S]*Run the command in a git repo/,
  );
  process.env.GIT_TEST_ASSUME_DIFFERENT_OWNER = "1"; // Git's test suite uses this variable to simulate another owner.
  try {
    await expect(changesSince(project, "main")).rejects.toThrow(
      /git config --global --add safe\.directory \S+\n {2}Fix/,
    );
  } finally {
    delete process.env.GIT_TEST_ASSUME_DIFFERENT_OWNER;
  }
});
