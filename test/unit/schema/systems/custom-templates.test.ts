import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { InputError } from "../../../../schema/errors.ts";
import { defineExperiment, loadExperiment, parseExperiment } from "../../../../schema/load.ts";
import { containerOf, experimentWith, others, read } from "../../../support/custom-templates.ts";

/** Uses `text` as an argument, script or variable, and returns the value the container gets and any messages. */
function argument(
  text: string,
  field: "args" | "script" | "env" = "args",
): { readonly value?: unknown; readonly messages: string } {
  const fields = { args: { args: [text] }, script: { command: ["sh", "-c", text] }, env: { env: { A: text } } }[field];
  try {
    const loaded = read(stringify(fields, { lineWidth: 0 }));
    const { args, command, env } = containerOf(loaded);
    const messages = loaded.warnings.map(({ rule, fix }) => `${rule} ${fix}`).join("\n");
    return { value: args?.[0] ?? command?.[2] ?? env?.A, messages };
  } catch (error) {
    if (error instanceof InputError) return { messages: error.message };
    throw error;
  }
}

test("passes numbers, booleans and dates in env, args and command as the literal strings in the file", () => {
  const literals = [
    "8080",
    "true",
    "True",
    "0.50",
    "01234",
    "2024-01-01",
    "1e3",
    "0x1F",
    "0o17",
    "+1",
    "-0",
    ".5",
    "12:30",
    "1_000",
    "yes",
  ];
  const { env, args, command } = containerOf(
    read(`env: {${literals.map((text, index) => `V${index}: ${text}`).join(", ")}}
args: [${literals.join(", ")}]
command: [node, 08 # its own comment
]`),
  );
  expect(Object.values(env ?? {})).toEqual(literals);
  expect(args).toEqual(literals);
  expect(command).toEqual(["node", "08"]);
});

test("keeps the literal strings of variables that come from YAML aliases and merge keys", () => {
  const shared = "x-port: &port 0x1F90\nx-env: &env {ZIP: 0123, LEVEL: info}\n";
  const loaded = read("env: {<<: *env, PORT: *port}", shared);
  expect(containerOf(loaded).env).toEqual({ ZIP: "0123", LEVEL: "info", PORT: "0x1F90" });
  expect(containerOf(loaded)).toEqual(containerOf(parseExperiment(loaded.source, "again.yaml", { recorded: true })));
});

test("variables and arguments become strings whether they come from --set, a recorded experiment or a TypeScript module", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-texts-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "shop.yaml");
  await writeFile(file, experimentWith("env: {ZIP: 01234, RATIO: 0.50, BIG: 1e3}\nargs: [a]"));
  const loaded = await loadExperiment(file, { "network.env.PORT": "0080", "network.args[0]": "1.10" });
  const expected = { args: ["1.10"], env: { ZIP: "01234", RATIO: "0.50", BIG: "1e3", PORT: "0080" } };
  expect(containerOf(loaded)).toMatchObject(expected);
  expect(containerOf(parseExperiment(loaded.source, "experiment.yaml", { recorded: true }))).toMatchObject(expected);
  const { workload } = loaded.experiment;
  const experiment = defineExperiment({
    schema: "orrery/v1",
    name: "shop",
    network: {
      system: "custom",
      image: "registry.example/node:1",
      ports: { http: 8080 },
      env: { PORT: 8080, DEBUG: true },
      args: ["--port", 8080],
      operations: { get: { get: "/{key}" } },
    },
    workload: { operations: workload.operations, arrival: { rate: "10/s" }, phases: { measure: "10s" } },
  });
  expect(containerOf({ experiment })).toMatchObject({ args: ["--port", "8080"], env: { PORT: "8080", DEBUG: "true" } });
});

test("omits a variable that has no value with a warning, and rejects an argument that has no value", () => {
  const loaded = read('env: {EMPTY: , NOTHING: null, TEXT: ""}');
  expect(containerOf(loaded).env).toEqual({ TEXT: "" });
  expect(loaded.warnings.map(({ path, fix }) => `${path} ${fix}`)).toEqual([
    expect.stringMatching(/^network\.env\.EMPTY Write "" .*--set network\.env\.EMPTY="\$EMPTY"/),
    expect.stringMatching(/^network\.env\.NOTHING /),
  ]);
  expect(() => read("args: [--name, null]")).toThrow(/args\[1\]: it is empty\. Write "" for an empty string/);
});

test.each([
  ['{"port": 8080, "on": {"tls": {}}}', undefined],
  ['{"id": "{members[0].name}"}', '{"id": "member-0"}'],
  ['[{ "id": "{name}" }]', '[{ "id": "$(ORRERY_POD)" }]'],
  ["find . -exec cat {} +", undefined],
  ['{{"a": {{"b": 1}}}}', '{"a": {"b": 1}}'], // Files for earlier releases escape braces in this way.
  ["{{{name}}}", "{$(ORRERY_POD)}"],
  ["a{{1,2}}", "a{1,2}"],
  ["--id={ordinal}", "--id=$(ORRERY_ORDINAL)"],
  ["{members.map(m, '{name}@' + m.name).join(',')}", /^\$\(ORRERY_POD\)@member-0,/],
])("expands only the placeholders and escaped braces in the argument %s", (text, value = text) => {
  const result = argument(text);
  if (value instanceof RegExp) expect(result.value).toMatch(value);
  else expect(result).toEqual({ value, messages: "" });
});

test.each([
  `exec node --name="\${HOSTNAME}" --id=\${HOSTNAME##*-} --addr=$HOSTNAME`,
  `\${1:-a} \${#list} \${!name} \${OPTIONS:-\${OTHER:-{}}} \${hosts[0]} $(hostname) $?`,
])("leaves shell variables in a script unchanged: %s", (text) => {
  expect(argument(text, "script")).toEqual({ value: text, messages: "" });
});

test("warns about Go template, shell or Docker Compose syntax that Orrery or Kubernetes would interpret differently", () => {
  const consul = argument('-bind={{ GetInterfaceIP "eth0" }}');
  // Despite the warning, the value stays the same as in earlier releases.
  expect(consul.value).toBe('-bind={ GetInterfaceIP "eth0" }');
  const [, suggestion = ""] = /Write '([^']+)' for double ones/.exec(consul.messages) ?? [];
  expect(argument(suggestion)).toEqual({ value: '-bind={{ GetInterfaceIP "eth0" }}', messages: "" });
  expect(argument("-hcl=performance {{ raft_multiplier = 1 }}").messages).toBe("");

  const collision = argument(`echo \${name}`, "script");
  expect(collision).toMatchObject({
    value: "echo $(ORRERY_POD)",
    messages: expect.stringMatching(/echo \$\{\{name\}\}"? for a var/),
  });
  expect(argument(`echo \${{name}}`, "script")).toEqual({ value: `echo \${name}`, messages: "" });

  expect(argument("echo $$ > /tmp/pid", "script").messages).toMatch(
    /replaces \$\$ with \$\. Write echo \$\$\$\$ > \/tmp\/pid/,
  );
  expect(argument("echo $$$$ > /tmp/pid", "script").messages).toBe("");

  for (const field of ["args", "env"] as const) {
    const unexpanded = argument(`--id=\${HOSTNAME}`, field);
    expect(unexpanded).toMatchObject({
      value: `--id=\${HOSTNAME}`,
      messages: expect.stringContaining("Write $(HOSTNAME)"),
    });
    expect(argument(`--id=$\${HOSTNAME}`, field).messages).toBe("");
  }
});

test("rejects braces that are neither a placeholder nor JSON, and suggests the escaped form", () => {
  for (const [text, escaped] of [
    ["awk '{print $1}'", "awk '{{print $1}}'"],
    ["f() { echo", "f() {{ echo"],
    ["a } b", "a }} b"],
  ] as const) {
    for (const field of ["args", "script", "env"] as const) {
      const { messages } = argument(text, field);
      expect(messages).toContain(escaped);
      expect(argument(escaped, field).value).toBe(text);
    }
  }
});

describe("expressions that depend on per-pod values", () => {
  test("may use a loop variable in map() that has the same name as a per-pod value, such as `host`", () => {
    expect(argument("{members.map(host, host.ordinal).join('')}").value).toBe("012");
  });

  test.each([
    [{ args: [others] }, /network\.args\[0\] = .*Set network\.command to the image's entrypoint/],
    [{ command: ["{members[int(ordinal) + 1].host}"] }, /network\.command\[0\] = .*cannot be evaluated for member-2/],
    [
      { command: ["{int(ordinal)}", others], replicas: 200 },
      /command\[1\] = .*values for all 200 pods take 128 KiB or more/,
    ],
  ])("are rejected if they cannot be evaluated or passed to the container: %j", (fields, message) => {
    expect(() => containerOf(read(stringify(fields, { lineWidth: 0 })))).toThrow(message);
  });
});

test.each([
  ["{ordinl}", 'Unknown variable: ordinl (did you mean "ordinal"?)'],
  ["{memebrs[0].host}", 'Unknown variable: memebrs (did you mean "members"?)'],
  ["{ordinal + 1}", "(convert the string with int(),"],
  ["{balance}", "Unknown variable: balance (available here"],
])("the error for the invalid placeholder %s suggests a correction if there is a likely one", (text, message) => {
  expect(argument(text).messages).toContain(message);
});

test.each([
  ["sucess_ratio", ' (did you mean "success_ratio"?)'],
  ["get.latncy.p99", ' (did you mean "get.latency.p99"?)'],
  ["throughput", ", only "],
])("the error for the unknown metric %s suggests a similar metric name if one exists", (metric, message) => {
  expect(() => read("replicas: 3", `objectives: [{metric: ${metric}, min: 0}]\n`)).toThrow(
    `no metric "${metric}"${message}`,
  );
});
