import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { InputError } from "../../../schema/errors.ts";
import {
  type Changes,
  defineExperiment,
  loadExperiment,
  nameOfExperiment,
  parseExperiment,
} from "../../../schema/load.ts";

const valid = `schema: orrery/v1
name: kv
network: {system: kv}
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 100/s}
  phases: {measure: 10s}
`;

/** An experiment that reuses parts through YAML anchors and merge keys. */
const withAnchors = `x-part: &part {measure: 10s, warmup: 3s}
${valid.replace("{measure: 10s}", "{<<: *part}")}faults:
  - &kill {at: 2s, kind: kill, target: {ordinals: [1]}}
  - {<<: *kill, at: 4s}
`;

/** Creates a temporary folder that is removed after the test. */
async function createFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-schema-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

test("accepts the legacy target `ordinal` as an alias of `ordinals`", () => {
  const [current, legacy] = ["{ordinals: [1]}", "{ordinal: 1}"].map(
    (target) => parseExperiment(`${valid}faults: [{at: 1s, kind: kill, target: ${target}}]\n`, "x.yaml").experiment,
  );
  expect(current?.faults).toMatchObject([{ target: { ordinals: [1] } }]);
  expect(legacy).toEqual(current);
});

function problemsOf(text: string): string[] {
  try {
    parseExperiment(text, "x.yaml");
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return String((error as InputError).message).split("\n");
  }
  return [];
}

describe("loading an experiment file", () => {
  test("applies the defaults and converts quantities to numbers", () => {
    expect(parseExperiment(valid, "x.yaml").experiment).toMatchObject({
      seed: 1,
      network: { system: "kv", replicas: 3, storage: 2 ** 30, electionTimeout: 500 },
      workload: {
        workers: 1,
        arrival: { rate: 100, process: "uniform" },
        phases: { warmup: 5_000, measure: 10_000, cooldown: 2_000 },
        parameters: { keys: 1_000, valueSize: 128, distribution: "uniform" },
      },
      faults: [],
      objectives: [],
    });
  });

  test("accepts objectives on replication metrics if `observe.replication` is set", () => {
    const { experiment } = parseExperiment(
      `${valid}observe: {replication: {deadline: 3s}}
objectives: [{metric: replicated_ratio, min: 1}, {metric: replication.2.p50, max: 1s}, {metric: replication.majority.p50, max: 5ms}]
`,
      "x.yaml",
    );
    expect(experiment.observe.replication).toEqual({ deadline: 3_000 });
    expect(experiment.objectives.map(({ kind }) => kind)).toEqual(["ratio", "duration", "duration"]);
  });

  test("reports every problem at once, each with line and path", () => {
    const problems = problemsOf(`schema: orrery/v1
name: Upper
network:
  system: kv
  replica: 5
  replicas: 0
workload:
  operations: {put: 1}
  arrival: {rate: fast}
  phases: {measure: 10s}
  workers: 100000
`);
    expect(problems).toEqual([
      expect.stringMatching(/^x\.yaml:2 name: /),
      expect.stringMatching(/^x\.yaml:6 network\.replicas: 0 is out of range\. Write 2 to 9/),
      expect.stringMatching(/^x\.yaml:5 network\.replica: unknown key "replica"\. Write one of .*replicas/),
      expect.stringMatching(/^x\.yaml:9 workload\.arrival\.rate: "fast" is not a rate\. Write something like 500\/s/),
      expect.stringMatching(/^x\.yaml:11 workload\.workers: 100000 is out of range\. Write 1 to 100/),
    ]);
  });

  test.each([
    ["invalid YAML", "a: [1", /not valid YAML/],
    [
      "two experiments",
      `${valid}---\n${valid}`,
      /x\.yaml:9: the file has a second YAML document here\. Put each experiment into its own file/,
    ],
    [
      "two experiments without a document separator",
      valid + valid,
      /x\.yaml:8: a second document starts inside the first/,
    ],
    [
      "flow sequences that are nested too deeply",
      `${valid}x-a: ${"[".repeat(600)}`,
      "lists and mappings are nested more than 500 levels deep",
    ],
    [
      "block sequences that are nested too deeply",
      `${valid}x-a:\n  ${"- ".repeat(600)}`,
      "lists and mappings are nested more than 500 levels deep",
    ],
    ["an unresolved alias", valid.replace("{system: kv}", "*net"), /not valid YAML: Unresolved alias .*net/],
    ["an unquoted glob pattern", `${valid}x-file: *.wal`, "starts with *, put it in quotes"],
    ["a duplicate key", `${valid}name: other\n`, /not valid YAML: .*unique/],
    ["a document that is not a mapping", "- 1\n", /is a mapping/],
    [
      "a network without a system",
      valid.replace("{system: kv}", "{}"),
      /x\.yaml:3 network\.system: no system is named/,
    ],
    ["an unknown system", valid.replace("system: kv", "system: etcd"), /no system "etcd".*Write one of .*\bkv/],
    ["a newer schema version", valid.replace("orrery/v1", "orrery/v9"), /"orrery\/v9" is not a version/],
    ["an unknown operation", valid.replace("put: 1", "push: 1"), /unknown key "push"|push/],
    ["an empty set of operations", valid.replace("{put: 1, get: 9}", "{}"), /name at least one operation/],
    [
      "an arrival with both rate and users",
      valid.replace("{rate: 100/s}", "{rate: 100/s, users: 3}"),
      /arrival is open|unknown key/,
    ],
    [
      "a replication objective if replication is not observed",
      `${valid}objectives: [{metric: replicated_ratio, min: 1}]\n`,
      /replication is not observed/,
    ],
    [
      "an objective on a member that does not exist",
      `${valid}observe: {replication: {}}\nobjectives: [{metric: replication.3.p99, max: 1s}]\n`,
      /there is no member 3 among 3/,
    ],
    [
      "an unknown replication metric",
      `${valid}observe: {replication: {}}\nobjectives: [{metric: replication.all.p99, max: 1s}]\n`,
      /no metric "replication\.all\.p99"/,
    ],
    [
      "a fault that starts at the end of the measure phase",
      `${valid}faults: [{at: 10s, kind: kill, target: {role: leader}}]\n`,
      /faults\[0\]\.at/,
    ],
    [
      "a pause that lasts until the end of the measure phase",
      `${valid}faults: [{at: 4s, for: 6s, kind: pause, target: {role: leader}}]\n`,
      /faults\[0\]\.for.*nothing would be measured after/s,
    ],
    [
      "a pause without a duration",
      `${valid}faults: [{at: 1s, kind: pause, target: {role: leader}}]\n`,
      /faults\[0\]\.for/,
    ],
    [
      "a pause that is too short to verify",
      `${valid}faults: [{at: 1s, for: 1s, kind: pause, target: {role: leader}}]\n`,
      /faults\[0\]\.for: a pause of 1000 ms .*Write 2s or more/,
    ],
    [
      "a fault on a member that does not exist",
      `${valid}faults: [{at: 1s, kind: kill, target: {ordinals: [3]}}]\n`,
      /no member 3 among 3/,
    ],
    ["an unknown role", `${valid}faults: [{at: 1s, kind: kill, target: {role: king}}]\n`, /faults\[0\]\.target/],
    [
      "a target count above the number of members",
      `${valid}faults: [{at: 1s, kind: kill, target: {role: follower, count: 4}}]\n`,
      /4 members cannot be hit/,
    ],
    [
      "a metric of another system",
      `${valid}objectives: [{metric: bad_anchors, max: 0}]\n`,
      /no metric "bad_anchors", only (?!.*anchored_ratio)/,
    ],
    [
      "a metric whose workload parameter is not set",
      `${valid.replace("{system: kv}", "{system: quorum}").replace("{put: 1, get: 9}", "{transfer: 1}")}objectives: [{metric: reference_ratio, min: 1}]\n`,
      /Write workload\.parameters\.reference/,
    ],
    [
      "a name that is a number",
      valid.replace("name: kv", "name: 007"),
      /name: 7 is not a text\. Write something like kv/,
    ],
    ["an empty name", valid.replace("name: kv", "name:"), /name: it is empty\. Write something like kv\.$/],
    [
      "false for a field that accepts only true",
      `${valid}faults: [{at: 1s, for: 5s, kind: disk, sync: fails, hangs: false, target: {role: leader}}]\n`,
      /hangs: false is the default, and only true can be written\. Leave it out/,
    ],
    ["yes as a boolean", `${valid}observe: {prometheus: yes}\n`, /"yes" is not true or false\. Write true/],
    [
      "a list whose entries are all commented out",
      `${valid}objectives:\n  # - {metric: success_ratio, min: 1}\n`,
      /objectives: it is empty\. Write something like \[\{metric: success_ratio, min: 0\.999\}\], or leave it out/,
    ],
    [
      "an unexpanded shell variable",
      valid.replace("{system: kv}", "\n  system: kv\n  replicas: $" + "{N}"),
      /contains a variable.* --set network\.replicas=3/,
    ],
    ["an unknown metric", `${valid}objectives: [{metric: speed, min: 1}]\n`, /no metric "speed"/],
    ["an objective without bounds", `${valid}objectives: [{metric: success_ratio}]\n`, /needs at least one bound/],
    ["a bound in the wrong unit", `${valid}objectives: [{metric: get.latency.p99, max: 5}]\n`, /is not a valid bound/],
    [
      "an objective on an operation that the workload does not send",
      `${valid}objectives: [{metric: delete.rate, min: 1/s}]\n`,
      /no "delete"/,
    ],
    [
      "a failover objective without a fault",
      `${valid}objectives: [{metric: failover, max: 1s}]\n`,
      /no fault is planned/,
    ],
  ])("rejects %s", (_, text, message) => {
    expect(problemsOf(text).join("\n")).toMatch(message);
  });

  test("accepts an even number of members with a warning", () => {
    const { warnings } = parseExperiment(valid.replace("{system: kv}", "{system: kv, replicas: 4}"), "x.yaml");
    expect(warnings).toEqual([expect.objectContaining({ path: "network.replicas", at: "x.yaml:3" })]);
  });

  test("produces the same experiment from a TypeScript module as from YAML", async () => {
    const folder = await createFolder();
    const file = join(folder, "experiment.ts");
    const object = {
      schema: "orrery/v1",
      name: "kv",
      network: { system: "kv" },
      workload: { operations: { put: 1, get: 9 }, arrival: { rate: "100/s" }, phases: { measure: "10s" } },
    } as const;
    await writeFile(file, `export const experiment = ${JSON.stringify(object)};\n`);
    expect((await loadExperiment(file)).experiment).toEqual(parseExperiment(valid, "x.yaml").experiment);
    expect(defineExperiment(object)).toEqual(parseExperiment(valid, "x.yaml").experiment);
  });

  test("applies overrides and keeps the file's comments", async () => {
    const folder = await createFolder();
    const yaml = join(folder, "x.yaml");
    await writeFile(yaml, `# why\n${valid}`);
    const changes = { "network.replicas": "5", "objectives[0]": "{metric: success_ratio, min: 1}" };
    const { experiment, source } = await loadExperiment(yaml, changes);
    expect(experiment).toMatchObject({ network: { replicas: 5 }, objectives: [{ metric: "success_ratio" }] });
    expect(source).toMatch(/^# why\n(.*\n)*.*replicas: 5/);
    const module = join(folder, "x.mjs");
    await writeFile(module, `export const experiment = ${JSON.stringify(parse(valid))};\n`);
    const fromModule = await loadExperiment(module, changes);
    expect(fromModule.experiment).toEqual(experiment);
    // The analysis later parses `source`, so it must include the overrides.
    expect(parseExperiment(fromModule.source, "x.yaml").experiment).toEqual(experiment);
    await expect(loadExperiment(yaml, { "network.replicas": "99" })).rejects.toThrow(/network\.replicas.*99/);
    await expect(loadExperiment(yaml, { "network.system.x": "1" })).rejects.toThrow(
      /network\.system\.x: it cannot be set/,
    );
  });

  test.each([
    ["network.cpu", "2", { network: { cpu: 2 } }],
    ["network.cpu", '"2"', { network: { cpu: 2 } }],
    ["x-part.measure", "20s", { workload: { phases: { measure: 20_000 } } }],
    ["workload.phases.measure", "20s", { workload: { phases: { warmup: 3_000, measure: 20_000 } } }],
    [
      "faults[1].target.ordinals",
      "[2]",
      { faults: [{ target: { ordinals: [1] } }, { at: 4_000, target: { ordinals: [2] } }] },
    ],
    ["faults[0].target.ordinals", "[0]", { faults: [{ target: { ordinals: [0] } }, { target: { ordinals: [0] } }] }],
  ])("treats --set %s=%s like the same edit in the file", async (path, text, expected) => {
    const file = join(await createFolder(), "x.yaml");
    await writeFile(file, withAnchors);
    expect((await loadExperiment(file, { [path]: text })).experiment).toMatchObject(expected);
  });

  test.each<[Changes, RegExp]>([
    [{ "x-other": "1" }, /^--set x-other: nothing in the file refers to it/],
    [{ "network.speed": "1" }, /^--set network\.speed: unknown key/],
    [{ "faults[3]": "{at: 5s, kind: kill}" }, /faults\[2\]: it is missing/],
    [{ "network.replicas": "[" }, /^--set network\.replicas: it cannot be set to "\["/],
  ])("rejects the override %j", async (changes, message) => {
    const file = join(await createFolder(), "x.yaml");
    await writeFile(file, withAnchors);
    await expect(loadExperiment(file, changes)).rejects.toThrow(message);
  });

  test.each([
    ["accepts a trailing document separator", `${valid}---\n`],
    ["accepts a document that contains only comments", `---\n# one\n---\n${valid}...\n`],
    ["accepts byte order marks at the start of each document", `\ufeff---\n\ufeff${valid}\ufeff---\n`],
  ])("%s", async (_, text) => {
    const file = join(await createFolder(), "x.yaml");
    await writeFile(file, text);
    expect((await loadExperiment(file)).experiment).toEqual(parseExperiment(valid, "x.yaml").experiment);
  });

  test("resolves aliases and merge keys", () => {
    expect(parseExperiment(withAnchors, "x.yaml").experiment).toMatchObject({
      workload: { phases: { warmup: 3_000, measure: 10_000 } },
      faults: [
        { at: 2_000, kind: "kill" },
        { at: 4_000, kind: "kill", target: { ordinals: [1] } },
      ],
    });
  });

  test.each([
    ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${valid}`)],
    ["UTF-16LE encoding", Buffer.from(`\ufeff${valid}`, "utf16le")],
    ["UTF-16BE encoding", Buffer.from(`\ufeff${valid}`, "utf16le").swap16()],
    ["CRLF line endings", Buffer.from(valid.replaceAll("\n", "\r\n"))],
    ["CR line endings", Buffer.from(valid.replaceAll("\n", "\r"))],
  ])("accepts %s", async (_, bytes) => {
    const file = join(await createFolder(), "x.yaml");
    await writeFile(file, bytes);
    expect((await loadExperiment(file)).experiment).toEqual(parseExperiment(valid, "x.yaml").experiment);
  });

  test.each([
    [
      "Latin-1 encoding",
      Buffer.from(`${valid}# caf\xe9`, "latin1"),
      /x\.yaml: it is not encoded in UTF-8\. Save it as/,
    ],
    ["tab indentation", Buffer.from(valid.replace("  arrival", "\tarrival")), /x\.yaml:6: .*tab\. Indent with spaces/],
    [
      "a non-breaking space",
      Buffer.from(valid.replace("name: kv", "name:\u00a0kv")),
      /x\.yaml:2: .*non-standard space/,
    ],
    ["a Markdown code fence", Buffer.from(`\`\`\`yaml\n${valid}\`\`\`\n`), /x\.yaml:1: .*Delete the lines/],
    [
      "a quoted number",
      Buffer.from(`${valid}  workers: "2"\n`),
      /workload\.workers: "2" is a string\. Write 2 without quotes/,
    ],
  ])("rejects %s and suggests a fix", async (_, bytes, message) => {
    const file = join(await createFolder(), "x.yaml");
    await writeFile(file, bytes);
    await expect(loadExperiment(file)).rejects.toThrow(message);
  });

  test("reports a clear error for a missing or oversized file", async () => {
    await expect(loadExperiment("nowhere.yaml")).rejects.toThrow(/nowhere\.yaml: there is no such file/);
    await expect(loadExperiment("/dev/zero")).rejects.toThrow("/dev/zero: it is larger than 16 MiB.");
  });
});

test("nameOfExperiment reads the name from an otherwise invalid file, and throws if the name is missing", async () => {
  const file = join(await createFolder(), "experiment.yaml");
  await writeFile(file, "name: fine\nnetwork: {system: nothing}\n");
  await expect(loadExperiment(file)).rejects.toThrow(/no system/);
  expect(await nameOfExperiment(file)).toBe("fine");
  await writeFile(file, "kind: Cluster\nname: other\n---\nkind: Network\nmetadata: {name: fine}\nspec: {replica: 1}\n");
  expect(await nameOfExperiment(file)).toBe("fine");
  await writeFile(file, "network: {system: kv}\n");
  await expect(nameOfExperiment(file)).rejects.toThrow(InputError);
});
