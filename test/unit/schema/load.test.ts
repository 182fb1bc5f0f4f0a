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

const good = `schema: orrery/v1
name: kv
network: {system: kv}
workload:
  operations: {put: 1, get: 9}
  arrival: {rate: 100/s}
  phases: {measure: 10s}
`;

/** With parts that are written once and stand in several places. */
const shared = `x-part: &part {measure: 10s, warmup: 3s}
${good.replace("{measure: 10s}", "{<<: *part}")}faults:
  - &kill {at: 2s, kind: kill, target: {ordinals: [1]}}
  - {<<: *kill, at: 4s}
`;

/** A folder that is gone after the test. */
async function makeFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-schema-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

test("one member can be named as in older files", () => {
  const [now, before] = ["{ordinals: [1]}", "{ordinal: 1}"].map(
    (target) => parseExperiment(`${good}faults: [{at: 1s, kind: kill, target: ${target}}]\n`, "x.yaml").experiment,
  );
  expect(now?.faults).toMatchObject([{ target: { ordinals: [1] } }]);
  expect(before).toEqual(now);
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

describe("an experiment file", () => {
  test("gets every default, and quantities become numbers", () => {
    expect(parseExperiment(good, "x.yaml").experiment).toMatchObject({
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

  test("takes objectives on replication where it is observed", () => {
    const { experiment } = parseExperiment(
      `${good}observe: {replication: {deadline: 3s}}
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
    ["not YAML", "a: [1", /not valid YAML/],
    [
      "two experiments",
      `${good}---\n${good}`,
      /x\.yaml:9: the file has a second YAML document here\. Put each experiment into its own file/,
    ],
    ["two experiments without a line between", good + good, /x\.yaml:8: a second document starts inside the first/],
    ["too many brackets", `${good}x-a: ${"[".repeat(600)}`, "lists and mappings are nested more than 500 levels deep"],
    [
      "too many dashes",
      `${good}x-a:\n  ${"- ".repeat(600)}`,
      "lists and mappings are nested more than 500 levels deep",
    ],
    ["an alias of nothing", good.replace("{system: kv}", "*net"), /not valid YAML: Unresolved alias .*net/],
    ["a pattern without quotes", `${good}x-file: *.wal`, "starts with *, put it in quotes"],
    ["a key twice", `${good}name: other\n`, /not valid YAML: .*unique/],
    ["no mapping", "- 1\n", /is a mapping/],
    ["no system", good.replace("{system: kv}", "{}"), /x\.yaml:3 network\.system: no system is named/],
    ["a system nobody knows", good.replace("system: kv", "system: etcd"), /no system "etcd".*Write one of .*\bkv/],
    ["a newer version", good.replace("orrery/v1", "orrery/v9"), /"orrery\/v9" is not a version/],
    ["an unknown operation", good.replace("put: 1", "push: 1"), /unknown key "push"|push/],
    ["no operation", good.replace("{put: 1, get: 9}", "{}"), /name at least one operation/],
    ["both arrivals", good.replace("{rate: 100/s}", "{rate: 100/s, users: 3}"), /arrival is open|unknown key/],
    [
      "replication judged and not observed",
      `${good}objectives: [{metric: replicated_ratio, min: 1}]\n`,
      /replication is not observed/,
    ],
    [
      "a member that is not there",
      `${good}observe: {replication: {}}\nobjectives: [{metric: replication.3.p99, max: 1s}]\n`,
      /there is no member 3 among 3/,
    ],
    [
      "a share of replication that is none",
      `${good}observe: {replication: {}}\nobjectives: [{metric: replication.all.p99, max: 1s}]\n`,
      /no metric "replication\.all\.p99"/,
    ],
    ["a fault past the end", `${good}faults: [{at: 10s, kind: kill, target: {role: leader}}]\n`, /faults\[0\]\.at/],
    [
      "a pause past the end",
      `${good}faults: [{at: 4s, for: 6s, kind: pause, target: {role: leader}}]\n`,
      /faults\[0\]\.for.*nothing would be measured after/s,
    ],
    [
      "a pause without a length",
      `${good}faults: [{at: 1s, kind: pause, target: {role: leader}}]\n`,
      /faults\[0\]\.for/,
    ],
    [
      "a pause too short to be seen",
      `${good}faults: [{at: 1s, for: 1s, kind: pause, target: {role: leader}}]\n`,
      /faults\[0\]\.for: a pause of 1000 ms .*Write 2s or more/,
    ],
    ["a fault on nobody", `${good}faults: [{at: 1s, kind: kill, target: {ordinals: [3]}}]\n`, /no member 3 among 3/],
    ["a role nobody holds", `${good}faults: [{at: 1s, kind: kill, target: {role: king}}]\n`, /faults\[0\]\.target/],
    [
      "too many victims",
      `${good}faults: [{at: 1s, kind: kill, target: {role: follower, count: 4}}]\n`,
      /4 members cannot be hit/,
    ],
    [
      "a metric of another system",
      `${good}objectives: [{metric: bad_anchors, max: 0}]\n`,
      /no metric "bad_anchors", only (?!.*anchored_ratio)/,
    ],
    [
      "a metric that nothing asks for",
      `${good.replace("{system: kv}", "{system: quorum}").replace("{put: 1, get: 9}", "{transfer: 1}")}objectives: [{metric: reference_ratio, min: 1}]\n`,
      /Write workload\.parameters\.reference/,
    ],
    [
      "a name that is a number",
      good.replace("name: kv", "name: 007"),
      /name: 7 is not a text\. Write something like kv/,
    ],
    ["no name behind its key", good.replace("name: kv", "name:"), /name: it is empty\. Write something like kv\.$/],
    ["another word for true", `${good}observe: {prometheus: yes}\n`, /"yes" is not true or false\. Write true/],
    [
      "a list whose entries are comments",
      `${good}objectives:\n  # - {metric: success_ratio, min: 1}\n`,
      /objectives: it is empty\. Write something like \[\{metric: success_ratio, min: 0\.999\}\], or leave it out/,
    ],
    [
      "a variable of a shell",
      good.replace("{system: kv}", "\n  system: kv\n  replicas: $" + "{N}"),
      /contains a variable.* --set network\.replicas=3/,
    ],
    ["an unknown metric", `${good}objectives: [{metric: speed, min: 1}]\n`, /no metric "speed"/],
    ["an objective without bounds", `${good}objectives: [{metric: success_ratio}]\n`, /needs at least one bound/],
    ["a bound of the wrong kind", `${good}objectives: [{metric: get.latency.p99, max: 5}]\n`, /is not a valid bound/],
    ["an objective on an absent operation", `${good}objectives: [{metric: delete.rate, min: 1/s}]\n`, /no "delete"/],
    ["failover without a fault", `${good}objectives: [{metric: failover, max: 1s}]\n`, /no fault is planned/],
  ])("refuses %s", (_, text, message) => {
    expect(problemsOf(text).join("\n")).toMatch(message);
  });

  test("an even number of members only warns", () => {
    const { warnings } = parseExperiment(good.replace("{system: kv}", "{system: kv, replicas: 4}"), "x.yaml");
    expect(warnings).toEqual([expect.objectContaining({ path: "network.replicas", at: "x.yaml:3" })]);
  });

  test("may be a TypeScript module, with the same result", async () => {
    const folder = await makeFolder();
    const file = join(folder, "experiment.ts");
    const object = {
      schema: "orrery/v1",
      name: "kv",
      network: { system: "kv" },
      workload: { operations: { put: 1, get: 9 }, arrival: { rate: "100/s" }, phases: { measure: "10s" } },
    } as const;
    await writeFile(file, `export const experiment = ${JSON.stringify(object)};\n`);
    expect((await loadExperiment(file)).experiment).toEqual(parseExperiment(good, "x.yaml").experiment);
    expect(defineExperiment(object)).toEqual(parseExperiment(good, "x.yaml").experiment);
  });

  test("may have other values than its file says, and keeps its comments", async () => {
    const folder = await makeFolder();
    const yaml = join(folder, "x.yaml");
    await writeFile(yaml, `# why\n${good}`);
    const changes = { "network.replicas": "5", "objectives[0]": "{metric: success_ratio, min: 1}" };
    const { experiment, source } = await loadExperiment(yaml, changes);
    expect(experiment).toMatchObject({ network: { replicas: 5 }, objectives: [{ metric: "success_ratio" }] });
    expect(source).toMatch(/^# why\n(.*\n)*.*replicas: 5/);
    const module = join(folder, "x.mjs");
    await writeFile(module, `export const experiment = ${JSON.stringify(parse(good))};\n`);
    const ofModule = await loadExperiment(module, changes);
    expect(ofModule.experiment).toEqual(experiment);
    expect(parseExperiment(ofModule.source, "x.yaml").experiment).toEqual(experiment); // results are judged by it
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
  ])("means by %s=%s what the same text means in the file", async (path, text, expected) => {
    const file = join(await makeFolder(), "x.yaml");
    await writeFile(file, shared);
    expect((await loadExperiment(file, { [path]: text })).experiment).toMatchObject(expected);
  });

  test.each<[Changes, RegExp]>([
    [{ "x-other": "1" }, /^--set x-other: nothing in the file refers to it/],
    [{ "network.speed": "1" }, /^--set network\.speed: unknown key/],
    [{ "faults[3]": "{at: 5s, kind: kill}" }, /faults\[2\]: it is missing/],
    [{ "network.replicas": "[" }, /^--set network\.replicas: it cannot be set to "\["/],
  ])("has no room for %j", async (changes, message) => {
    const file = join(await makeFolder(), "x.yaml");
    await writeFile(file, shared);
    await expect(loadExperiment(file, changes)).rejects.toThrow(message);
  });

  test.each([
    ["ends with a line of dashes", `${good}---\n`],
    ["has comments between lines of dashes", `---\n# one\n---\n${good}...\n`],
    ["has byte-order marks", `\ufeff---\n\ufeff${good}\ufeff---\n`],
  ])("%s", async (_, text) => {
    const file = join(await makeFolder(), "x.yaml");
    await writeFile(file, text);
    expect((await loadExperiment(file)).experiment).toEqual(parseExperiment(good, "x.yaml").experiment);
  });

  test("repeats parts of itself by aliases and merge keys", () => {
    expect(parseExperiment(shared, "x.yaml").experiment).toMatchObject({
      workload: { phases: { warmup: 3_000, measure: 10_000 } },
      faults: [
        { at: 2_000, kind: "kill" },
        { at: 4_000, kind: "kill", target: { ordinals: [1] } },
      ],
    });
  });

  test.each([
    ["UTF-8 with a byte-order mark", Buffer.from(`\ufeff${good}`)],
    ["UTF-16, as Windows saves it", Buffer.from(`\ufeff${good}`, "utf16le")],
    ["UTF-16 in the other order", Buffer.from(`\ufeff${good}`, "utf16le").swap16()],
    ["lines that end as on Windows", Buffer.from(good.replaceAll("\n", "\r\n"))],
    ["lines that end as on old Macs", Buffer.from(good.replaceAll("\n", "\r"))],
  ])("may be written in %s", async (_, bytes) => {
    const file = join(await makeFolder(), "x.yaml");
    await writeFile(file, bytes);
    expect((await loadExperiment(file)).experiment).toEqual(parseExperiment(good, "x.yaml").experiment);
  });

  test.each([
    ["another encoding", Buffer.from(`${good}# caf\xe9`, "latin1"), /x\.yaml: it is not encoded in UTF-8\. Save it as/],
    ["a tab", Buffer.from(good.replace("  arrival", "\tarrival")), /x\.yaml:6: .*tab\. Indent with spaces/],
    ["a special space", Buffer.from(good.replace("name: kv", "name:\u00a0kv")), /x\.yaml:2: .*non-standard space/],
    ["the fence around an example", Buffer.from(`\`\`\`yaml\n${good}\`\`\`\n`), /x\.yaml:1: .*Delete the lines/],
    [
      "a number as text",
      Buffer.from(`${good}  workers: "2"\n`),
      /workload\.workers: "2" is a text\. Write 2 without quotes/,
    ],
  ])("with %s is refused, with the remedy", async (_, bytes, message) => {
    const file = join(await makeFolder(), "x.yaml");
    await writeFile(file, bytes);
    await expect(loadExperiment(file)).rejects.toThrow(message);
  });

  test("that is not there is one clear error", async () => {
    await expect(loadExperiment("nowhere.yaml")).rejects.toThrow(/nowhere\.yaml: there is no such file/);
    await expect(loadExperiment("/dev/zero")).rejects.toThrow("/dev/zero: it is larger than 16 MiB.");
  });
});

test("the name is read from a file that is wrong otherwise, or right only with changes", async () => {
  const file = join(await makeFolder(), "experiment.yaml");
  await writeFile(file, "name: fine\nnetwork: {system: nothing}\n");
  await expect(loadExperiment(file)).rejects.toThrow(/no system/);
  expect(await nameOfExperiment(file)).toBe("fine");
  await writeFile(file, "kind: Cluster\nname: other\n---\nkind: Network\nmetadata: {name: fine}\nspec: {replica: 1}\n");
  expect(await nameOfExperiment(file)).toBe("fine");
  await writeFile(file, "network: {system: kv}\n");
  await expect(nameOfExperiment(file)).rejects.toThrow(InputError);
});
