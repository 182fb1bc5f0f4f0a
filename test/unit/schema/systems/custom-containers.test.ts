import { expect, test } from "vitest";
import { stringify } from "yaml";
import { InputError } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { systemOf } from "../../../../schema/systems/index.ts";
import { experiments, withOverrides } from "../../../support/mistakes.ts";

function load(network: object, overrides: Record<string, unknown> = {}) {
  const fields = Object.entries(network).map(([field, value]) => [`network.${field}`, value]);
  return parseExperiment(
    stringify(withOverrides(experiments.custom, { ...Object.fromEntries(fields), ...overrides })),
    "x.yaml",
  );
}

function problemsOf(...args: Parameters<typeof load>): string[] {
  try {
    load(...args);
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.problems.map(({ path, rule }) => `${path}: ${rule}`);
  }
}

const side = (fields: object) => ({ containers: { side: fields } });
const halfOfLimit = { "/a": "x".repeat(600_000) };

test.each<readonly [network: object, problem: string]>([
  ...["shell", "link-probes", "orrery-start", "orrery-hold", "init-0"].flatMap((name) => [
    [{ containers: { [name]: {} } }, `network.containers.${name}: the name ${name} is reserved`] as const,
    [{ containerName: name }, `network.containerName: the name ${name} is reserved`] as const,
  ]),
  [
    { groups: { boot: { ports: { a: 1 }, containers: { boot: {} } } } },
    "network.groups.boot.containers.boot: the pod's",
  ],
  [
    side({ ports: { http: 1 } }),
    "network.containers.side.ports.http: container member of the same pod already has a port named http.",
  ],
  [
    side({ ports: { api: 8080 } }),
    "network.containers.side.ports.api: container member of the same pod already has port 8080.",
  ],
  [
    side({ ready: { get: "/" } }),
    "network.containers.side.ready: it needs a TCP port, and the container has no ports.",
  ],
  [
    side({ ports: { api: 1 }, ready: { get: "/", port: "http" } }),
    "network.containers.side.ready.port: there is no port",
  ],
  [side({ metrics: {} }), "network.containers.side.metrics: it needs a TCP port"],
  [side({ cpuLimit: "100m" }), "network.containers.side.cpuLimit: the limit"],
  [side({ volume: { path: "/data" } }), "network.containers.side.volume: the pod has no volume"],
  [
    { ...side({ files: { "/setup/a": "a" } }), setup: { command: ["keys"] } },
    "network.containers.side.files: /setup/a collides",
  ],
])("rejects %j", (network, problem) => {
  expect(problemsOf(network)).toEqual([expect.stringContaining(problem)]);
});

test("applies one size limit to the files of all containers in a pod", () => {
  expect(problemsOf(side({ files: halfOfLimit }))).toEqual([]);
  expect(problemsOf({ ...side({ files: halfOfLimit }), files: halfOfLimit })).toEqual([
    expect.stringContaining("the files total 1200000 bytes"),
  ]);
});

test("allows a request to use any container's port, and allows TCP and UDP ports with the same number", () => {
  expect(problemsOf(side({ ports: { api: 1, gossip: "8080/udp" } }), { "network.operations.get.port": "api" })).toEqual(
    [],
  );
});

test("warnings about suspicious commands, variables and files also cover additional containers and init containers", () => {
  const { warnings } = load({
    ...side({ args: ["$HOME"], env: { EMPTY: null }, files: { "/run.sh": "#!/bin/sh\r\n" } }),
    init: [{ command: ["echo", "$HOME"] }],
  });
  expect(warnings.map(({ path }) => path)).toEqual(
    expect.arrayContaining([
      "network.containers.side.env.EMPTY",
      "network.containers.side.args[0]",
      "network.containers.side.files./run.sh",
      "network.init[0].command[1]",
    ]),
  );
});

test("the custom system's definition takes all containers into account for container names, CPU limit, images and Secrets", () => {
  const { network } = load({
    ...side({ image: { packages: ["nginx"] }, cpuLimit: "3", env: { KEY: { secret: "default/side", key: "k" } } }),
    init: [{ image: { packages: ["jq"] }, command: ["jq"] }],
    groups: { boot: { ports: { peer: 1 }, containers: { relay: {} } } },
    pullSecret: "default/registry",
  }).experiment;
  const system = systemOf(network);
  expect([undefined, "boot", "unknown"].map((group) => system.containers?.(network, group))).toEqual([
    ["member", "side"],
    ["boot", "relay"],
    [],
  ]);
  expect(system.cpuLimit(network)).toBe(3);
  expect(system.images(network, true)).toEqual([expect.stringContaining("nginx"), expect.stringContaining("jq")]);
  const [variable, pull] = system.secrets?.(network) ?? [];
  expect(variable).toMatchObject({ setting: "containers.side.env.KEY", path: "default/side" });
  expect(pull).toMatchObject({ setting: "pullSecret", path: "default/registry" });
  expect([pull?.isUsable({ ".dockerconfigjson": "e30=" }), pull?.isUsable({ token: "e30=" })]).toEqual([true, false]);
});

test("rejects an upgrade that names an unknown container or changes nothing", () => {
  const upgrades = (...changes: object[]) =>
    problemsOf(side({}), { actions: changes.map((upgrade, index) => ({ at: `${5 + index}s`, upgrade })) });
  const sideUpgrade = { container: "side", image: "side:2" };
  expect(upgrades({ container: "member", image: "store:2" }, sideUpgrade)).toEqual([]);
  expect(upgrades({ image: "store:2", members: 1 }, { ...sideUpgrade, members: 1 })).toEqual([]);
  expect(upgrades({ ...sideUpgrade, container: "shell" })).toEqual([expect.stringContaining("no container shell")]);
  expect(upgrades({ container: "side" })).toEqual([expect.stringContaining("already run this version")]);
  expect(upgrades({ image: "store:2", members: 1 }, sideUpgrade)).toEqual([]);
});
