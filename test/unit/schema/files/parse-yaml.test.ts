import { rm, writeFile } from "node:fs/promises";
import { expect, onTestFinished, test } from "vitest";
import { storedSettings } from "../../../../engine/network/pulumi/stack-file.ts";
import { InputError } from "../../../../schema/errors.ts";
import { parseYaml, yamlValue } from "../../../../schema/files/parse-yaml.ts";
import { parseExperiment } from "../../../../schema/load.ts";

const long = (part: string) => part.repeat(600_000 / part.length);

function messageFor(text: string): string {
  try {
    parseExperiment(text, "x.yaml");
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
  throw new Error("the text was accepted");
}

test.each([
  ["colons", `a: ${long("b: ")}`],
  ["brackets", `a: ${long("]")}`],
  ["commas", `a: [${long(",")}]`],
  ["escapes", `a: "${long("\\q")}"`],
  ["anchors", `a: ${long("&a ")}b`],
  ["duplicate keys", long("a: 1\n")],
  ["documents", long("---\n]\n")],
  ["tabs", `a: ]\n${long("\t")}`],
  ["block scalar headers", `a: |${long("x")}`],
])("rejects a long file with malformed %s without parsing it to the end, and reports few errors", (_, text) => {
  expect(parseYaml(text).trees).toEqual([]);
  const lines = messageFor(text).split("\n");
  expect(new Set(lines).size).toBe(lines.length);
  expect(lines.join("").length).toBeLessThan(2_500);
});

const filler = "x".repeat(70_000);
test.each([
  ["a quoted string", `a: "${filler}"`],
  ["a block scalar", `a: |\n  ${filler}`],
  ["a comment in a flow sequence", `a: [1, {b: 2 # ${filler}\n  }]`],
  ["a comment in a top-level flow mapping", `{a: 1, # ${filler}\n b: 2}`],
  ["a comment after a directive", `%YAML 1.2\n# ${filler}\n---\na: 1`],
  ["a comment before a value", `a: !!int # ${filler}\n  1`],
  ["a comment after an explicit key", `? a # ${filler}\n: 1`],
  ["a comment after an anchor", `a: 1\nb: &b # ${filler}\n  c: 1`],
])("accepts a long valid file if the early syntax check of its first part stops in the middle of %s", (_, text) => {
  expect(parseYaml(text).errors).toEqual([]);
});

test("accepts a long valid file no matter at which character the early syntax check of its first part stops", () => {
  const entry = `- {"a": 'b', c: [1, &x 2, *x]}\n- key: "\\u00e9"\n  key2: >-\n    text\n`;
  for (let shift = 0; shift < entry.length; shift += 1) {
    const text = `- 1 # ${"x".repeat(16_384 - 7 - shift)}\n${entry}# ${filler}`;
    expect(parseYaml(text).errors, `shift ${shift}`).toEqual([]);
  }
});

test("detects syntax errors and duplicate keys at the end of a long file", () => {
  expect(() => yamlValue(`a: ${filler}\nb: ]`, "x.yaml")).toThrow("x.yaml:2: not valid YAML");
  expect(() => yamlValue(`a: ${filler}\nb: {c: 1,\n  c: 2}`, "x.yaml")).toThrow(/x.yaml:3: .*must be unique/);
});

test("lists only the first 50 problems of a file that has thousands", () => {
  const env = Array.from({ length: 3_000 }, (_, index) => `K${index}: []`);
  const lines = messageFor(`network: {system: custom, env: {${env.join(", ")}}}`).split("\n");
  expect(lines).toHaveLength(51);
  expect(lines.at(-1)).toMatch(/\d+ more problems are not shown/);
});

test.each([
  ["config: ]", /Pulumi\..*\.yaml:1: not valid YAML/],
  ["config: {orrery:set: '{'}", /Pulumi\..*\.yaml: not a valid stack configuration/],
])("rejects a Pulumi stack file with the content %j, and names the file in the error", async (text, message) => {
  const name = `malformed-${process.pid}`;
  await writeFile(`stacks/Pulumi.${name}.yaml`, text);
  onTestFinished(() => rm(`stacks/Pulumi.${name}.yaml`));
  await expect(storedSettings(name)).rejects.toThrow(message);
});
