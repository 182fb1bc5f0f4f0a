import { describe, expect, test } from "vitest";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { linkProfileSchema, unshapedLink } from "../../../../schema/links/links.ts";
import { planProfile, profileNames } from "../../../../schema/links/profiles.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { runSpecSchema } from "../../../../schema/run/spec.ts";

const pods = (count: number): string[] => Array.from({ length: count }, (_, index) => `kv-${index}`);

describe.each(profileNames)("the link profile %s", (name) => {
  const { regions, shapes } = linkProfileSchema.parse(planProfile(name, pods(30)));
  const used = [...new Set(Object.values(regions))];

  test("defines a symmetric link shape for every pair of regions", () => {
    for (const from of used) {
      expect(Object.keys(shapes[from] ?? {}).sort()).toEqual([...used].sort());
      for (const to of used) expect(shapes[from]?.[to]).toEqual(shapes[to]?.[from]);
    }
  });

  test("adds delay, and keeps jitter and bandwidth within the fault agent's limits", () => {
    const allShapes = used.flatMap((from) => used.map((to) => shapes[from]?.[to] ?? unshapedLink));
    expect(Math.max(...allShapes.map(({ delayMs }) => delayMs))).toBeGreaterThan(0);
    for (const { delayMs, jitterMs, bitsPerSecond } of allShapes) {
      expect(jitterMs).toBeLessThanOrEqual(delayMs);
      expect(bitsPerSecond ?? 0).toBeLessThanOrEqual(200e6);
    }
  });

  test("leaves existing members in the same regions when more members are added", () => {
    const fewer = planProfile(name, pods(3));
    expect(regions).toMatchObject(fewer.regions);
    for (const [from, to] of Object.entries(fewer.shapes)) expect(shapes[from]).toMatchObject(to);
  });
});

test("in the world profile, no indirect route is much faster than the direct link", () => {
  const { shapes } = planProfile("world", pods(10));
  const delay = (from: string, to: string): number => shapes[from]?.[to]?.delayMs ?? Number.NaN;
  const regions = Object.keys(shapes);
  expect(regions).toHaveLength(10);
  for (const from of regions) {
    expect(delay(from, from)).toBe(0);
    for (const to of regions.filter((region) => region !== from)) {
      expect(delay(from, to)).toBeGreaterThan(10);
      for (const via of regions) expect(delay(from, via) + delay(via, to)).toBeGreaterThan(0.95 * delay(from, to));
    }
  }
});

test("the run specification contains the link shapes of the network's profile", () => {
  const { experiment } = parseExperiment(
    "schema: orrery/v1\nname: kv\nnetwork: {system: kv, replicas: 3, links: {profile: world}}\nworkload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {measure: 10s}}\n",
    "world.yaml",
  );
  const endpoints = pods(3).map((pod, ordinal) => ({ group: "replica", ordinal, pod, url: `http://${pod}:8080` }));
  const deployment = { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://conductor:8080" };
  const spec = planRun(experiment, "r", { ...deployment, linkAgents: { host: "agents", port: 1 } });
  expect(runSpecSchema.parse(spec).linkAgents?.profile).toMatchObject({
    name: "world",
    regions: { "kv-0": "virginia", "kv-1": "netherlands", "kv-2": "singapore" },
    shapes: {
      virginia: { netherlands: { delayMs: 43 }, singapore: { delayMs: 118 } },
      netherlands: { singapore: { delayMs: 86.5 } },
    },
  });
});
