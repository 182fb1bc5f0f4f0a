import { describe, expect, test } from "vitest";
import { parseExperiment } from "../../../../schema/load.ts";

const experiment = (network: string, parameters: string): string => `schema: orrery/v1
name: kv
network: {system: kv, ${network}}
workload:
  operations: {put: 1}
  arrival: {rate: 500/s}
  phases: {measure: 60s}
  parameters: {${parameters}}
`;

describe("the kv storage capacity warning", () => {
  test.each([
    [
      "the data far exceeds the memory but fits the volume",
      "memory: 64Mi, storage: 10Gi",
      "keys: 10000, valueSize: 100Ki",
    ],
    ["the data fills almost 40 percent of the volume", "storage: 64Mi", "keys: 100000, valueSize: 128B"],
  ])("is not reported if %s", (_, network, parameters) => {
    expect(parseExperiment(experiment(network, parameters), "x.yaml").warnings).toEqual([]);
  });

  test.each([
    [
      "the data exceeds the volume",
      "storage: 64Mi",
      "keys: 100, valueSize: 1Mi",
      /^Write 900Mi or more, or .*keys: 8 or/,
    ],
    [
      "the data exceeds 40 percent of the volume",
      "storage: 1Gi",
      "keys: 4000, valueSize: 128Ki",
      /keys: 1092 or fewer/,
    ],
    [
      "the data slightly exceeds that share, which earlier releases accepted",
      "storage: 256Mi",
      "keys: 30000, valueSize: 4Ki",
      /keys: 8738 or fewer/,
    ],
  ])("is reported if %s", (_, network, parameters, advice) => {
    const [warning] = parseExperiment(experiment(network, parameters), "x.yaml").warnings;
    expect(warning).toMatchObject({ at: "x.yaml:3", path: "network.storage" });
    expect(warning?.rule).toMatch(/^about \d+ values of \d+.i would be written and take/);
    expect(warning?.fix).toMatch(advice);
  });
});
