import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cliCommandNames } from "../../cli/command-list.ts";
import { exampleNames } from "../../cli/examples.ts";
import { sourceFiles } from "../support/source-files.ts";

const guides = [...sourceFiles("docs/guides/**/*.md"), "docs/getting-started/first-experiment.md"];

/** Returns the lines of a page's code blocks, and its inline code outside the text of links. */
function codeOf(page: string): string[] {
  const pieces = page.matchAll(/^ *```\w*\n(.*?)^ *```$|\[`[^`]+`\]\(|`([^`]+)`/gms);
  return [...pieces].flatMap(([, block, inline]) => block?.split("\n") ?? inline?.replaceAll("\n", " ") ?? []);
}

/** Returns the code of a page that cannot work in a project that `orrery new` created, each with the reason. */
function problemsIn(page: string): string[] {
  const code = codeOf(page);
  const copied = code.flatMap((line) =>
    [...line.matchAll(/orrery new ([a-z][\w-]*)(?=\s|$)/g)].map(([, name = ""]) => name),
  );
  const cloneOnly = /(?<![\w/-])(\.\/)?examples\/|\bnpm (run|start|test)\b|\bnode scripts\//;
  const unknownCommands = code
    .flatMap((line) => [...line.matchAll(/npx orrery ([a-z]+)/g)].map(([, name = ""]) => name))
    .filter((name) => !cliCommandNames.includes(name));
  return [
    ...code.filter((line) => cloneOnly.test(line)).map((line) => `needs a clone of Orrery: ${line}`),
    ...copied.filter((name) => !exampleNames.includes(name)).map((name) => `there is no example ${name}`),
    ...unknownCommands.map((name) => `there is no command ${name}`),
  ];
}

test.each(guides)("the commands of %s need only a project that orrery new created", (guide) => {
  expect(problemsIn(readFileSync(guide, "utf8"))).toEqual([]);
});

test.each([
  ["npx orrery study examples/study-kv.yaml", "needs a clone"],
  ["npx orrery run \\\n  ./examples/kv.yaml", "needs a clone"],
  ["npm run test:kind", "needs a clone"],
  ["node scripts/power.ts", "needs a clone"],
  ["npx orrery new study-etcd", "no example study-etcd"],
  ["npx orrery deploy kv.yaml", "no command deploy"],
])("detects the problem of %s", (command, problem) => {
  for (const page of [`\`\`\`sh\n${command}\n\`\`\``, `Run \`${command}\`.`]) {
    expect(problemsIn(page)).toEqual([expect.stringContaining(problem)]);
  }
});

test("accepts a link to an example, and a copy of one", () => {
  const page = "Copy [`examples/kv.yaml`](../../examples/kv.yaml) with `npx orrery new kv && npx orrery run kv.yaml`.";
  expect(problemsIn(page)).toEqual([]);
});

test("the reference has a row for every command", () => {
  const [tables = ""] = readFileSync("docs/reference/commands.md", "utf8").split("## Exit codes");
  const listed = [...tables.matchAll(/^\| `([a-z]+)/gm)].map(([, name]) => name);
  expect(cliCommandNames.filter((name) => !listed.includes(name))).toEqual([]);
});
