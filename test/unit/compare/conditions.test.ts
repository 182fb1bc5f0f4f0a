import { expect, test } from "vitest";
import { stringify } from "yaml";
import { experimentConditions, upgradeConditions } from "../../../analysis/compare/conditions.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { experiments } from "../schema/advice/mistakes.ts";

const conditionsOf = (written: object) =>
  experimentConditions(parseExperiment(stringify(written), "x.yaml").experiment);

/** The path of each setting that the file does not have, and so has its default. */
function defaultsOf(written: object, conditions: Readonly<Record<string, string>>): string[] {
  const isWritten = (path: string): boolean => {
    let value: unknown = written;
    for (const key of path.split(".")) value = (value as Record<string, unknown> | undefined)?.[key];
    return value !== undefined;
  };
  return Object.keys(conditions).filter((path) => !isWritten(path));
}

test.each(Object.entries(experiments))("a baseline of %s may lack any setting that has its default", (_, written) => {
  const conditions = conditionsOf(written);
  const defaults = defaultsOf(written, conditions);
  expect(defaults.length).toBeGreaterThan(5);
  for (const path of defaults) {
    const { [path]: _absent, ...stored } = conditions;
    expect(upgradeConditions(stored), path).toEqual(conditions);
  }
  const all = Object.entries(conditions).filter(([path]) => !defaults.includes(path));
  expect(upgradeConditions(Object.fromEntries(all))).toEqual(conditions);
});

test("the elements of lists may, too, and have the forms of before", () => {
  const target = { ordinals: [1] };
  const kv = { ...experiments.kv, faults: [{ at: "5s", for: "2s", kind: "pause", target }] };
  const older = conditionsOf(kv);
  const stored = { ...older, faults: older.faults?.replace('"ordinals":[1]', '"ordinal":1') ?? "" };
  expect(stored).not.toEqual(older);
  expect(upgradeConditions(stored)).toEqual(older);

  const ceramic = conditionsOf(experiments.ceramic);
  const groups: Record<string, unknown>[] = JSON.parse(ceramic["network.groups"] ?? "");
  const without = groups.map(({ weight: _weight, ...group }) => group);
  expect(upgradeConditions({ ...ceramic, "network.groups": JSON.stringify(without) })).toEqual(ceramic);
});

test("what another value was stored for stays another", () => {
  const conditions = conditionsOf(experiments.kv);
  expect(upgradeConditions({ ...conditions, "network.replicas": "5" })["network.replicas"]).toBe("5");
});
