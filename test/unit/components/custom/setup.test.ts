import type { V1Job, V1NetworkPolicy, V1Service, V1StatefulSet } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { setupInputs } from "../../../../components/custom/setup-inputs.ts";
import { imagesOf } from "../../../../components/images.ts";
import { parseDeployedObjects } from "../../../../components/kubernetes/deployed.ts";
import { dataLossProblems } from "../../../../components/kubernetes/stored-data.ts";
import { planDeployment } from "../../../../components/plan.ts";
import type { WrittenExperiment } from "../../../../schema/experiment.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { systemOf } from "../../../../schema/systems/index.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";

const files = {
  "/setup.sh": "tool init --id $CHAIN /etc/genesis.tpl",
  "/etc/genesis.tpl": "{}",
  "/etc/node.conf": "a",
};
const env = { CHAIN: "one", LOG: "info", ID: "{ordinal}" };
const setup = { command: ["sh", "/setup.sh", "{members[1].name}"], copyTo: "/data" };
const groups = { boot: { ports: { discovery: "30301/udp" } } };

const experimentWith = (network: object = {}) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    network: {
      system: "custom",
      image: "node:1",
      replicas: 2,
      ports: { rpc: 80 },
      volume: { path: "/data" },
      operations: { get: { get: "/" } },
      files,
      env,
      setup,
      ...network,
    },
    workload: { operations: { get: 1 }, arrival: { rate: "1/s" }, phases: { measure: "5s" } },
  } as WrittenExperiment);

async function rendered(network: object = {}) {
  const objects = (await sampleGraph(experimentWith(network))).map(({ inputs }) => inputs);
  const find = <Type>(kind: string, name: string) =>
    objects.find((one) => one.kind === kind && (one.metadata as { name?: string }).name === name) as Type;
  const pod = (name: string) => find<V1StatefulSet>("StatefulSet", name).spec?.template.spec;
  return { objects, find, pod };
}
const mounts = (container?: { volumeMounts?: { name: string }[] }) => container?.volumeMounts?.map(({ name }) => name);

describe("the setup Job", () => {
  test("runs in the members' image with their files and common environment variables, but without a service account token", async () => {
    const pod = (await rendered()).find<V1Job>("Job", "setup").spec?.template.spec;
    const hosts = [0, 1].map((ordinal) => `member-${ordinal}.member.orrery-x.svc.cluster.local`);
    const command = pod?.initContainers?.at(-1);
    expect(command).toMatchObject({ image: "node:1", command: ["sh", "/setup.sh", "member-1"] });
    expect(command?.env).toEqual([
      { name: "ORRERY_MEMBERS", value: hosts.join(" ") },
      { name: "ORRERY_TWINS", value: "" },
      { name: "ORRERY_WEIGHTS", value: "1 1" },
      { name: "CHAIN", value: "one" },
      { name: "LOG", value: "info" },
    ]);
    expect(pod?.automountServiceAccountToken).toBe(false);
    expect(mounts(command)).toEqual(["tmp", "data", "files", "files", "files", "setup"]);
    expect(mounts(pod?.containers[0])).toContain("token");
  });

  test.each([
    ["tools:1", "tools:1"],
    [{ packages: ["openssl"] }, "orrery.dev/packages__openssl:0123456789ab"],
  ])("can run in the separate image %j without changing the members' pods", async (image, reference) => {
    const { find, pod } = await rendered({ setup: { ...setup, image } });
    expect(find<V1Job>("Job", "setup").spec?.template.spec?.initContainers?.at(-1)?.image).toBe(reference);
    expect(pod("member")).toEqual((await rendered()).pod("member"));
  });

  test("adds its image to the list of images to build", () => {
    const experiment = experimentWith({ setup: { ...setup, image: { packages: ["openssl"] } } });
    expect(imagesOf(experiment, false)).toContain("packages__openssl");
  });

  test("stores its output in an archive that only init containers mount; pods of groups do not unpack the members' folders", async () => {
    const { pod } = await rendered({ groups });
    for (const set of ["member", "member-boot"]) {
      expect(pod(set)?.automountServiceAccountToken).toBe(false);
      expect(pod(set)?.containers.flatMap(mounts)).not.toContain("archive");
      expect(pod(set)?.containers[0]?.volumeMounts).toContainEqual({
        name: "setup",
        mountPath: "/setup",
        readOnly: true,
      });
    }
    const step = (set: string) => JSON.parse(pod(set)?.initContainers?.[0]?.args?.[2] ?? "");
    expect(step("member").setup).toMatchObject({ ordinal: "$(ORRERY_ORDINAL)", copyTo: "/data" });
    expect(Object.keys(step("member-boot").setup)).toEqual(["archive"]);
    expect(Object.values(step("member").services)).toEqual([2, 1]);
  });

  test("is not updated by later deployments once its output has been stored", async () => {
    const deployed = parseDeployedObjects((await rendered()).objects);
    const keptFields = async (settings: object) =>
      (await sampleGraph(experimentWith(), settings)).find(({ inputs }) => inputs.kind === "Job")?.kept;
    expect(await keptFields({ deployed })).toEqual(["spec"]);
    expect(await keptFields({})).toBeUndefined();
  });

  test.each([
    [{ setup: { command: ["tool", "{ordinal}"] } }, /network\.setup\.command\[1\].*ordinal/s],
    [{ setup: { ...setup, copyTo: "/database" } }, /copyTo.*not in the members' volume/s],
    [{ setup: { ...setup, copyTo: "/data/../tmp" } }, /copyTo.*not in the members' volume/s],
    [{ files: { "/setup/run.sh": "a" } }, /collides with the result of setup/],
  ])("rejects the network settings %j", (network, message) => {
    expect(() => experimentWith(network)).toThrow(message);
  });
});

test("members wait for each other's DNS names only if the network has a `setup` or `chain` section", async () => {
  const chain = {
    head: { get: "/", height: "json.height" },
    block: { get: "/{height}", hash: "json.hash" },
    final: "head",
  };
  expect((await rendered({ setup: undefined })).pod("member")?.initContainers).toBeUndefined();
  const { pod, find } = await rendered({ setup: undefined, chain });
  expect(pod("member")?.initContainers?.map(mounts)).toEqual([["started"]]);
  expect(find("ConfigMap", "members-started")).toBeDefined();
  expect(find("Job", "setup")).toBeUndefined();
});

test("any other network waits for the names of its peers if it asks to", async () => {
  const { pod } = await rendered({ setup: undefined, waitForPeers: true });
  expect(pod("member")?.initContainers?.map(({ name }) => name)).toEqual(["orrery-start"]);
});

describe("a change to a deployed network", () => {
  async function dataChanges(before: object, after: object, isDeployed = (_: Record<string, unknown>) => true) {
    const deployed = parseDeployedObjects((await rendered(before)).objects.filter(isDeployed));
    const traits = { name: "local", serviceCidr: "", apiServerCidr: "", pullsImages: false };
    return planDeployment({ experiment: experimentWith(after) }, traits, deployed).changes;
  }

  test.each([
    [{ image: "node:2", cpu: "2", args: ["--fast"], groups, ports: { rpc: 81 } }, []],
    [{ files: { ...files, "/etc/node.conf": "b", "/more": "c" }, env: { ...env, LOG: "debug" } }, []],
    [{ replicas: 3 }, ["network.replicas"]],
    [{ setup: { command: [...setup.command, "-v"] } }, ["network.setup.command"]],
    [{ files: { ...files, "/setup.sh": `${files["/setup.sh"]} -v` } }, ["network.files./setup.sh"]],
    [{ files: { ...files, "/etc/genesis.tpl": "[]" } }, ["network.files./etc/genesis.tpl"]],
    [{ env: { ...env, CHAIN: "two" } }, ["network.env.CHAIN"]],
    [{ env: { LOG: "info" } }, ["network.env.CHAIN"]],
    [{ setup: undefined }, ["network.setup"]],
  ])("with the new settings %j is reported as data loss caused by the fields %j", async (after, fields) => {
    expect((await dataChanges({}, after)).map(({ field, outcome }) => [field, outcome])).toEqual(
      fields.map((field) => [field, "lost"]),
    );
  });

  test("is rejected with the way back if it would lose data", async () => {
    const changes = await dataChanges({}, { replicas: 3 });
    expect(dataLossProblems(changes, "start again")).toMatchObject([{ fix: "Write 2 again, or start again." }]);
  });

  test("can add a setup without data loss only if the members have no volumes yet", async () => {
    expect(await dataChanges({ setup: undefined }, {})).toMatchObject([{ field: "network.setup", outcome: "lost" }]);
    expect(await dataChanges({ setup: undefined, volume: undefined }, {})).toEqual([]);
  });

  test("causes no data loss if the earlier setup failed", async () => {
    const precedesJob = ({ kind, metadata }: Record<string, unknown>) =>
      kind !== "StatefulSet" && (metadata as { name?: string } | undefined)?.name !== "stored-setup";
    expect(await dataChanges({}, { replicas: 3, files: { "/setup.sh": "fixed" } }, precedesJob)).toEqual([]);
  });
});

test.each([
  ["sh /app/lib.sh", "/app/lib.sh", true],
  ["sh lib.sh", "/lib.sh", true],
  [". ./lib.sh", "/app/lib.sh", true],
  [". $(dirname $0)/lib.sh", "/app/lib.sh", true],
  ["cp -r /etc/chain/ .", "/etc/chain/keys/a.json", true],
  ["cat /etc/chain/*.json", "/etc/chain/a.json", true],
  ["from base import *", "/app/base.py", true],
  ["--template=/genesis.json", "/genesis.json", true],
  ["sed -i s/a/b/ /setup/0/config/config.toml", "/config.toml", false],
  ["cat /etc/chain/a.json", "/etc/chain/b.json", false],
  ["cat /node.conf.old", "/node.conf", false],
  ["tool node init", "/node.py", false],
])("the setup command %j is detected as depending on the file %s: %s", (text, path, isInput) => {
  const inputs = setupInputs({ field: "command", command: [text], files: { [path]: "" }, env: {} });
  expect(`network.files.${path}` in inputs).toBe(isInput);
});

describe("UDP ports", () => {
  const ports = { discovery: "30303/udp", rpc: 80, peer: 30303 };

  test("are declared in containers and Services, and are open only within the network", async () => {
    const { objects, find, pod } = await rendered({ ports, groups });
    expect(find<V1Service>("Service", "member").spec?.ports).toEqual([
      { name: "rpc", port: 80 },
      { name: "peer", port: 30303 },
      { name: "discovery", port: 30303, protocol: "UDP" },
    ]);
    expect(pod("member")?.containers[0]?.readinessProbe?.tcpSocket).toEqual({ port: 80 });
    const [boot] = pod("member-boot")?.containers ?? [];
    expect(boot?.ports).toEqual([{ name: "discovery", containerPort: 30301, protocol: "UDP" }]);
    expect(boot?.readinessProbe).toBeUndefined();
    const { spec } = objects.find(
      (one) => one.kind === "NetworkPolicy" && JSON.stringify(one).includes("30301"),
    ) as V1NetworkPolicy;
    const udp = [30303, 30301].map((port) => ({ protocol: "UDP", port }));
    expect(spec?.ingress?.[1]).toEqual({ from: [{ podSelector: spec?.podSelector }], ports: udp });
    expect(spec?.egress?.[1]?.ports).toEqual(expect.arrayContaining(udp));
  });

  test("are not passed to drivers", () => {
    const { network } = experimentWith({ ports });
    expect(systemOf(network).client?.(network)).toHaveProperty("ports", { rpc: 80, peer: 30303 });
  });

  test.each([
    [{ operations: { get: { get: "/", port: "discovery" } } }, /operations\.get\.port.*is a UDP port/s],
    [{ ready: { get: "/", port: "discovery" } }, /ready\.port.*is a UDP port/s],
    [{ metrics: { port: "discovery" } }, /metrics\.port.*is a UDP port/s],
    [{ role: { get: "/", leader: "true", port: "discovery" } }, /role\.port.*is a UDP port/s],
    [
      {
        chain: {
          head: { get: "/", height: "body", port: "discovery" },
          block: { get: "/{height}", hash: "body" },
          final: "head",
        },
      },
      /head\.port.*is a UDP port/s,
    ],
    [{ ports: { discovery: "1/udp" } }, /all ports are UDP/],
    [{ ports: { rpc: 80, discovery: "65536/udp" } }, /65535/],
    [{ ports: { rpc: 80, discovery: "1/sctp" } }, /a number with \/udp/],
  ])("cause a validation error in the network settings %j", (network, message) => {
    expect(() => experimentWith({ ports, ...network })).toThrow(message);
  });
});
