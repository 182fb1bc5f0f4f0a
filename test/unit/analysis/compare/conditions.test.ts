import { expect, test } from "vitest";
import { stringify } from "yaml";
import { experimentConditions, upgradeConditions } from "../../../../analysis/compare/conditions.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { experiments } from "../../../support/mistakes.ts";

const conditionsOf = (written: object) =>
  experimentConditions(parseExperiment(stringify(written), "x.yaml").experiment);

/** Returns the paths of the settings that the experiment file omits, and that therefore have default values. */
function defaultsOf(written: object, conditions: Readonly<Record<string, string>>): string[] {
  const isWritten = (path: string): boolean => {
    let value: unknown = written;
    for (const key of path.split(".")) value = (value as Record<string, unknown> | undefined)?.[key];
    return value !== undefined;
  };
  return Object.keys(conditions).filter((path) => !isWritten(path));
}

test.each(Object.entries(experiments))(
  "fills in the default of any setting that a stored %s baseline lacks",
  (_, written) => {
    const conditions = conditionsOf(written);
    const defaults = defaultsOf(written, conditions);
    expect(defaults.length).toBeGreaterThan(5);
    for (const path of defaults) {
      const { [path]: _absent, ...stored } = conditions;
      expect(upgradeConditions(stored), path).toEqual(conditions);
    }
    const explicit = Object.entries(conditions).filter(([path]) => !defaults.includes(path));
    expect(upgradeConditions(Object.fromEntries(explicit))).toEqual(conditions);
  },
);

test("converts old field formats and fills in defaults inside list elements", () => {
  const target = { ordinals: [1] };
  const kv = { ...experiments.kv, faults: [{ at: "5s", for: "2s", kind: "pause", target }] };
  const current = conditionsOf(kv);
  const stored = { ...current, faults: current.faults?.replace('"ordinals":[1]', '"ordinal":1') ?? "" };
  expect(stored).not.toEqual(current);
  expect(upgradeConditions(stored)).toEqual(current);

  const ceramic = conditionsOf(experiments.ceramic);
  const groups: Record<string, unknown>[] = JSON.parse(ceramic["network.groups"] ?? "");
  const without = groups.map(({ weight: _weight, ...group }) => group);
  expect(upgradeConditions({ ...ceramic, "network.groups": JSON.stringify(without) })).toEqual(ceramic);
});

test("keeps a stored value that differs from the default", () => {
  const conditions = conditionsOf(experiments.kv);
  expect(upgradeConditions({ ...conditions, "network.replicas": "5" })["network.replicas"]).toBe("5");
});
