import { execFileSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { planGroups } from "../../../components/custom/custom-plan.ts";
import { InputError } from "../../../schema/errors.ts";
import type { ExperimentOf } from "../../../schema/experiment.ts";
import { defineExperiment, type LoadedExperiment, loadExperiment, parseExperiment } from "../../../schema/load.ts";

const experimentWith = (network: string, more = ""): string => `schema: orrery/v1
name: shop
${more}network:
  system: custom
  image: registry.example/node:1
  ports: {http: 8080}
  operations: {get: {get: "/{key}"}}
  ${network.trim().replaceAll("\n", "\n  ")}
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {measure: 10s}}
`;

/** What the programs of the members are given. */
function givenBy({ experiment }: Pick<LoadedExperiment, "experiment">) {
  const [members] = planGroups((experiment as ExperimentOf<"custom">).network, "n", () => "");
  return { command: members?.command, args: members?.args, env: members?.env };
}

const read = (network: string, more = "") => parseExperiment(experimentWith(network, more), "shop.yaml");

/** The texts that one argument becomes, and what is warned of or refused. */
function argument(
  text: string,
  field: "args" | "script" | "env" = "args",
): { readonly got?: unknown; readonly said: string } {
  const fields = { args: { args: [text] }, script: { command: ["sh", "-c", text] }, env: { env: { A: text } } }[field];
  try {
    const loaded = read(stringify(fields, { lineWidth: 0 }));
    const { args, command, env } = givenBy(loaded);
    const said = loaded.warnings.map(({ rule, fix }) => `${rule} ${fix}`).join("\n");
    return { got: args?.[0] ?? command?.[2] ?? env?.A, said };
  } catch (error) {
    if (error instanceof InputError) return { said: error.message };
    throw error;
  }
}

test("numbers, booleans and dates are the texts that were written", () => {
  const written = [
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
  const { env, args, command } = givenBy(
    read(`env: {${written.map((text, index) => `V${index}: ${text}`).join(", ")}}
args: [${written.join(", ")}]
command: [node, 08 # its own comment
]`),
  );
  expect(Object.values(env ?? {})).toEqual(written);
  expect(args).toEqual(written);
  expect(command).toEqual(["node", "08"]);
});

test("an anchor that is a port and a variable is a number and a text; merged variables are texts", () => {
  const shared = "x-port: &port 0x1F90\nx-env: &env {ZIP: 0123, LEVEL: info}\n";
  const loaded = read("ports: {http: *port}\nenv: {<<: *env, PORT: *port}".replace(/^ports.*\n/, ""), shared);
  expect(givenBy(loaded).env).toEqual({ ZIP: "0123", LEVEL: "info", PORT: "0x1F90" });
  expect(givenBy(loaded)).toEqual(givenBy(parseExperiment(loaded.source, "again.yaml", { recorded: true })));
});

test("so they are from --set, from a recorded file with changes, and from TypeScript", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-texts-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "shop.yaml");
  await writeFile(file, experimentWith("env: {ZIP: 01234, RATIO: 0.50, BIG: 1e3}\nargs: [a]"));
  const loaded = await loadExperiment(file, { "network.env.PORT": "0080", "network.args[0]": "1.10" });
  const expected = { args: ["1.10"], env: { ZIP: "01234", RATIO: "0.50", BIG: "1e3", PORT: "0080" } };
  expect(givenBy(loaded)).toMatchObject(expected);
  expect(givenBy(parseExperiment(loaded.source, "experiment.yaml", { recorded: true }))).toMatchObject(expected);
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
  expect(givenBy({ experiment })).toMatchObject({ args: ["--port", "8080"], env: { PORT: "8080", DEBUG: "true" } });
});

test("a variable without a value is not set, and an argument without one is refused", () => {
  const loaded = read('env: {EMPTY: , NOTHING: null, TEXT: ""}');
  expect(givenBy(loaded).env).toEqual({ TEXT: "" });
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
  ['{{"a": {{"b": 1}}}}', '{"a": {"b": 1}}'], // as files of released versions have it
  ["{{{name}}}", "{$(ORRERY_POD)}"],
  ["a{{1,2}}", "a{1,2}"],
  ["--id={ordinal}", "--id=$(ORRERY_ORDINAL)"],
  ["{members.map(m, '{name}@' + m.name).join(',')}", /^\$\(ORRERY_POD\)@member-0,/],
])("%s in an argument reaches the program whole, with values where they are asked for", (text, got = text) => {
  const found = argument(text);
  if (got instanceof RegExp) expect(found.got).toMatch(got);
  else expect(found).toEqual({ got, said: "" });
});

test.each([
  `exec node --name="\${HOSTNAME}" --id=\${HOSTNAME##*-} --addr=$HOSTNAME`,
  `\${1:-a} \${#list} \${!name} \${OPTIONS:-\${OTHER:-{}}} \${hosts[0]} $(hostname) $?`,
])("a shell's variables are left to it: %s", (text) => {
  expect(argument(text, "script")).toEqual({ got: text, said: "" });
});

test("what another template language, a shell or docker compose would do with a text is warned of", () => {
  const consul = argument('-bind={{ GetInterfaceIP "eth0" }}');
  expect(consul.got).toBe('-bind={ GetInterfaceIP "eth0" }'); // as in released versions
  const [, spelling = ""] = /Write '([^']+)' for double ones/.exec(consul.said) ?? [];
  expect(argument(spelling)).toEqual({ got: '-bind={{ GetInterfaceIP "eth0" }}', said: "" });

  const own = argument(`echo \${name}`, "script");
  expect(own).toMatchObject({
    got: "echo $(ORRERY_POD)",
    said: expect.stringMatching(/echo \$\{\{name\}\}"? for a var/),
  });
  expect(argument(`echo \${{name}}`, "script")).toEqual({ got: `echo \${name}`, said: "" });

  expect(argument("echo $$ > /tmp/pid", "script").said).toMatch(
    /replaces \$\$ with \$\. Write echo \$\$\$\$ > \/tmp\/pid/,
  );
  expect(argument("echo $$$$ > /tmp/pid", "script").said).toBe("");

  for (const field of ["args", "env"] as const) {
    const unread = argument(`--id=\${HOSTNAME}`, field);
    expect(unread).toMatchObject({ got: `--id=\${HOSTNAME}`, said: expect.stringContaining("Write $(HOSTNAME)") });
    expect(argument(`--id=$\${HOSTNAME}`, field).said).toBe("");
  }
});

test("braces that are neither are refused with the way to write them", () => {
  for (const [text, meant] of [
    ["awk '{print $1}'", "awk '{{print $1}}'"],
    ["f() { echo", "f() {{ echo"],
    ["a } b", "a }} b"],
  ] as const) {
    for (const field of ["args", "script", "env"] as const) {
      const { said } = argument(text, field);
      expect(said).toContain(meant);
      expect(argument(meant, field).got).toBe(text);
    }
  }
});

describe("texts that are computed from the pod's own values", () => {
  const others = "{members.filter(m, m.ordinal != ordinal).map(m, m.name).join(',')}";

  /** Runs the members' command as the kubelet would for one pod, and returns its output. */
  function outputOf(fields: object, ordinal: number): string {
    const { command = [], env } = givenBy(read(stringify(fields, { lineWidth: 0 })));
    const [program = "", ...words] = command.map((word) => word.replaceAll("$$", "$"));
    const variables = {
      ...env,
      PATH: process.env.PATH,
      ORRERY_ORDINAL: String(ordinal),
      ORRERY_POD: `member-${ordinal}`,
    };
    return execFileSync(program, words, { env: variables as NodeJS.ProcessEnv, encoding: "utf8" });
  }

  test("each pod gets the list of the others, in arguments and in variables", () => {
    const fields = { command: ["sh", "-c", 'echo "$0 $PEERS"'], args: [`--peers=${others}`], env: { PEERS: others } };
    expect(outputOf(fields, 0)).toBe("--peers=member-1,member-2 member-1,member-2\n");
    expect(outputOf(fields, 1)).toBe("--peers=member-0,member-2 member-0,member-2\n");
  });

  test("all other words reach the program as they would without the shell", () => {
    const args = ["{int(ordinal) + 1}", "", "it's $HOME `id` *\\", "$$(ID)", "$(ID)-$(NONE)-$(QUOTE)", "{name}"];
    const env = { ID: "{int(ordinal) * 10}", QUOTE: "'; exit 1" };
    expect(outputOf({ command: ["printf", "[%s]"], args, env }, 2)).toBe(
      "[3][][it's $HOME `id` *\\][$(ID)][20-$(NONE)-'; exit 1][member-2]",
    );
  });

  test("a variable of a comprehension can have the name of a pod's value", () => {
    expect(argument("{members.map(host, host.ordinal).join('')}").got).toBe("012");
  });

  test.each([
    [{ args: [others] }, /network\.args\[0\] = .*Set network\.command to the image's entrypoint/],
    [{ command: ["{members[int(ordinal) + 1].host}"] }, /network\.command\[0\] = .*cannot be evaluated for member-2/],
    [
      { command: ["{int(ordinal)}", others], replicas: 200 },
      /command\[1\] = .*values for all 200 pods take 128 KiB or more/,
    ],
  ])("%j is refused", (fields, message) => {
    expect(() => givenBy(read(stringify(fields, { lineWidth: 0 })))).toThrow(message);
  });
});

test.each([
  ["{ordinl}", 'Unknown variable: ordinl (did you mean "ordinal"?)'],
  ["{memebrs[0].host}", 'Unknown variable: memebrs (did you mean "members"?)'],
  ["{ordinal + 1}", "(convert the string with int(),"],
  ["{balance}", "Unknown variable: balance (available here"],
])("the misspelled placeholder %s gets a suggestion if a name is close", (text, message) => {
  expect(argument(text).said).toContain(message);
});

test.each([
  ["sucess_ratio", ' (did you mean "success_ratio"?)'],
  ["get.latncy.p99", ' (did you mean "get.latency.p99"?)'],
  ["throughput", ", only "],
])("the misspelled metric %s gets a suggestion if a name is close", (metric, message) => {
  expect(() => read("replicas: 3", `objectives: [{metric: ${metric}, min: 0}]\n`)).toThrow(
    `no metric "${metric}"${message}`,
  );
});
