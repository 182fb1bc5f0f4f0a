import { globSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { FaultTraits } from "../../../../schema/faults/definition.ts";
import {
  commonFaultKinds,
  faultKinds,
  faultTraits,
  kindNeeds,
  memberFaultKinds,
  volumeFaultKinds,
} from "../../../../schema/faults/faults.ts";
import { systemNames } from "../../../../schema/systems/index.ts";

const name = `"(?:${faultKinds.join("|")})"`;
const hardCodedKind = new RegExp(
  [
    `[kK]ind [!=]== ${name}|${name} [!=]== [\\w.]*[kK]ind\\b`,
    `switch \\([\\w.]*[kK]ind\\) \\{[\\s\\S]*?case ${name}`,
    `\\[\\s*${name}(?:,\\s*${name})+,?\\s*\\]`,
    `(?:faults|[kK]inds)\\.(?:includes|has)\\(${name}`,
    `(?:faultTraits|memberFaults|linkFaults)(?:\\.(?:${faultKinds.join("|")})\\b|\\[${name})`,
  ].join("|"),
  "g",
);

test.each([
  'fault.kind !== "pause"',
  '"power" === kind',
  'switch (kind) {\n  case "delay":',
  'const risky = [\n  "kill",\n  "wipe",\n];',
  'system.faults.includes("wipe")',
  "faultTraits.clock.needs",
])("the regular expression that detects hard-coded fault kinds matches the code %j", (code) => {
  expect(code.match(hardCodedKind)).not.toBeNull();
});

test("shared code does not hard-code any fault kind", () => {
  // Code that belongs to one system, including a checker that only that system uses, may name fault kinds.
  const systemSpecific = new RegExp(`^(schema/systems|checkers/delivery|[a-z]+/(${systemNames().join("|")}))/`);
  const files = globSync("{analysis,checkers,cli,components,library,schema,stacks,targets,workloads}/**/*.ts").filter(
    (file) => !systemSpecific.test(file),
  );
  expect(files.length).toBeGreaterThan(200);
  const found = files.flatMap((file) => {
    const code = readFileSync(file, "utf8").replaceAll(/\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$|examples: \[.*\]/gm, "");
    return (code.match(hardCodedKind) ?? []).map((match) => `${file}: ${match}`);
  });
  expect(found).toEqual([]);
});

const planned = ["rolling-restart", "stop", "evict"];

test("every fault definition must declare whether the fault can lose data", () => {
  // @ts-expect-error canLoseData is required
  ({ done: "stopped", state: "down", back: "up" }) satisfies FaultTraits;
  expect(faultKinds.filter((kind) => faultTraits[kind].canLoseData).sort()).toEqual(
    [
      "clock",
      "corrupt",
      "disk",
      "kill",
      "memory",
      "partition",
      "pause",
      "power",
      "upgrade",
      "wipe",
      "chart-upgrade",
      ...planned,
    ].sort(),
  );
  expect(faultKinds.filter((kind) => faultTraits[kind].erases && !faultTraits[kind].canLoseData)).toEqual([]);
});

test("derives the lists of fault kinds, such as those that need a volume, from the requirements that each kind declares", () => {
  expect(commonFaultKinds).toEqual(["kill", "pause", "slow", "clock", "memory", "start", ...planned]);
  expect(volumeFaultKinds).toEqual(["wipe", "power", "disk", "corrupt"]);
  expect(faultKinds.filter((kind) => kindNeeds(kind, "agents"))).toEqual(["power", "clock", "disk", "memory"]);
  expect(faultKinds.filter((kind) => kindNeeds(kind, "privileged-agents"))).toEqual(["power", "memory"]);
  expect(faultKinds.filter((kind) => kindNeeds(kind, "x86-64"))).toEqual(["clock", "disk"]);
});

test("each member fault stores all its parameters, and fault kinds use the same schema for parameters of the same name", () => {
  for (const kind of memberFaultKinds) {
    const { fields, stored = {}, plan } = faultTraits[kind];
    const parameters = Object.keys(fields).filter((field) => field !== "for" && field !== "until");
    if (plan === undefined) expect(Object.keys(stored), kind).toEqual(parameters);
  }
  const parameters = memberFaultKinds.flatMap((kind) => Object.entries(faultTraits[kind].stored ?? {}));
  const merged = Object.fromEntries(parameters);
  for (const [field, schema] of parameters) expect(merged[field], field).toBe(schema);
});
