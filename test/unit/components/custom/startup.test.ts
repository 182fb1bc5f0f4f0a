import type { V1ConfigMap, V1Job, V1NetworkPolicy, V1Role, V1Service } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { imagesOf } from "../../../../components/images.ts";
import { parseDeployedObjects } from "../../../../components/kubernetes/deployed.ts";
import { planDeployment } from "../../../../components/plan.ts";
import { experimentWith, files, groups, rendered } from "../../../support/custom-startup.ts";

const steps = [
  { image: "keys:1", command: ["keys", "{members[0].name}"], memory: "1Gi" },
  { command: ["sh", "/genesis.sh"] },
];
const afterStart = { image: "deploy:1", command: ["sh", "/deploy.sh", "{members[1].name}"] };

/** Returns the fields that would cause data loss if the network settings changed from `before` to `after`. */
async function lostFields(before: object, after: object, missingObject?: string) {
  const { objects } = await rendered(before);
  const present = objects.filter(({ metadata }) => (metadata as { name?: string })?.name !== (missingObject ?? ""));
  const traits = { name: "local", serviceCidr: "", apiServerCidr: "", pullsImages: false };
  const { changes } = planDeployment({ experiment: experimentWith(after) }, traits, parseDeployedObjects(present));
  return changes.filter(({ outcome }) => outcome === "lost").map(({ field }) => field);
}

const mounts = (container?: { volumeMounts?: { name: string }[] }) => container?.volumeMounts?.map(({ name }) => name);
const settingsOf = (container?: { args?: string[] }) => JSON.parse(container?.args?.[2] ?? "");

describe("per-pod setup folders of a group", () => {
  const plain = { command: ["keys"], copyTo: "/data" };
  const setup = { ...plain, groups: { "full-node": { copyTo: "/var/node/home" } } };

  test("are created and stored by the setup Job, which receives the group's host names", async () => {
    const job = (await rendered({ setup })).job("setup");
    const [folders, command] = job?.initContainers ?? [];
    expect(folders?.command?.slice(-2)).toEqual(["/setup/full-node/0", "/setup/full-node/1"]);
    const hosts = [0, 1].map((ordinal) => `member-full-node-${ordinal}.member-full-node.orrery-x.svc.cluster.local`);
    expect(command?.env).toContainEqual({ name: "ORRERY_GROUP_FULL_NODE", value: hosts.join(" ") });
    expect(settingsOf(job?.containers[0]).groups).toEqual({ "full-node": 2 });
  });

  test("are unpacked by the pods of that group, and change no other pod", async () => {
    const { pod } = await rendered({ setup });
    const [start] = pod("member-full-node")?.initContainers ?? [];
    expect(settingsOf(start).setup).toMatchObject({
      group: "full-node",
      ordinal: "$(ORRERY_ORDINAL)",
      copyTo: "/var/node/home",
    });
    expect(start?.volumeMounts).toContainEqual({ name: "data", mountPath: "/var/node" });
    const without = await rendered({ setup: plain });
    for (const set of ["member", "member-shared"]) expect(pod(set)).toEqual(without.pod(set));
    expect(mounts(pod("member-shared")?.initContainers?.[0])).not.toContain("data");
  });

  test("cause data loss to be reported if that group is resized, but not if another group is resized", async () => {
    const resized = Object.fromEntries(Object.entries(groups).map(([name, one]) => [name, { ...one, replicas: 3 }]));
    expect(await lostFields({ setup }, { setup, groups: resized })).toEqual(["network.groups.full-node.replicas"]);
  });

  test.each([
    [{ shared: {} }, /all pods read \/setup\/shared/],
    [{ member: {} }, /has no group "member"/],
    [{ constructor: {} }, /has no group "constructor"/],
    [{ "full-node": { copyTo: "/data" } }, /not in the group's volume/],
  ])("cannot be configured as %j", (listed, message) => {
    expect(() => experimentWith({ setup: { ...plain, groups: listed } })).toThrow(message);
  });
});

describe("setup steps", () => {
  test("run in order in separate images, share /setup and /tmp, and have no service account token", async () => {
    const containers = (await rendered({ setup: { steps } })).job("setup")?.initContainers?.slice(1);
    expect(containers).toMatchObject([
      { image: "keys:1", command: ["keys", "member-0"], resources: { limits: { memory: "1024Mi" } } },
      { image: "node:1", command: ["sh", "/genesis.sh"], resources: { limits: { memory: "256Mi" } } },
    ]);
    for (const container of containers ?? []) {
      expect(new Set(mounts(container))).toEqual(new Set(["tmp", "data", "files", "setup"]));
    }
  });

  test("have their images added to the list of images to build, and so does the afterStart command", () => {
    const [first, second] = ["openssl", "curl"].map((name) => ({ image: { packages: [name] }, command: [name] }));
    const experiment = experimentWith({ setup: { steps: [first] }, afterStart: second });
    expect(imagesOf(experiment, false)).toEqual(expect.arrayContaining(["packages__openssl", "packages__curl"]));
  });

  test.each([
    [{ files: { ...files, "/node.conf": "b" } }, []],
    [{ files: { ...files, "/genesis.sh": "other" } }, ["network.files./genesis.sh"]],
    [{ setup: { steps: [...steps, { command: ["more"] }] } }, ["network.setup.steps[2].command"]],
    [{ setup: { steps, startsIn: "20s" } }, ["network.setup.startsIn"]],
  ])("changing the network settings to %j is reported as data loss caused by the fields %j", async (after, fields) => {
    expect(await lostFields({ setup: { steps } }, { setup: { steps }, ...after })).toEqual(fields);
  });
});

describe("the start time", () => {
  const envFrom = [{ secretRef: { name: "setup-start-time" } }];

  test("is chosen once before the setup steps, and is passed to all user containers", async () => {
    const { job, pod, find } = await rendered({ setup: { steps, startsIn: "90s" }, afterStart });
    const [, clock, verify, ...rest] = job("setup")?.initContainers ?? [];
    expect(settingsOf(clock)).toMatchObject({ startsInSeconds: 90 });
    const others = [job("after-start"), pod("member"), pod("member-shared")].map((spec) => spec?.containers[0]);
    for (const container of [verify, ...rest, ...others]) expect(container?.envFrom).toEqual(envFrom);
    expect(find<V1Role>("Role", "setup")?.rules?.[0]?.resourceNames).toContain("setup-start-time");
  });

  test("is a deadline by which the members and the pods of every group must be running", async () => {
    const { job } = await rendered({ setup: { command: ["keys"], startsIn: "90s" } });
    expect(settingsOf(job("start-time")?.containers[0]).sets).toEqual({
      member: 2,
      "member-full-node": 2,
      "member-shared": 1,
    });
  });

  test.each([
    [{ setup: { steps } }, undefined],
    [{ setup: { steps }, files: { "/genesis.sh": "date -d @$ORRERY_START_TIME" } }, 60],
    [{ setup: { steps }, args: ["--genesis=$(ORRERY_START_TIME)"] }, 60],
    [{ setup: { command: ["keys", "$(ORRERY_START_TIME)"] } }, undefined],
  ])(
    "with the network settings %j, is %s seconds after setup begins (undefined means no start time)",
    async (network, seconds) => {
      const check = (await rendered(network)).job("start-time")?.containers[0];
      expect(check && settingsOf(check).startsInSeconds).toBe(seconds);
    },
  );

  test("is expanded in a per-pod command that runs through a shell", async () => {
    const command = ["node", "{int(ordinal) + 1}", "$(ORRERY_START_TIME)"];
    const { pod } = await rendered({ setup: { steps }, command });
    expect(pod("member")?.containers[0]?.command?.[2]).toContain('"$$ORRERY_START_TIME"');
  });
});

describe("afterStart", () => {
  const setup = { command: ["keys"], copyTo: "/data" };

  test("can read the shared setup folder, but not a member's private folder or the archive of all setup output", async () => {
    const job = (await rendered({ setup, afterStart })).job("after-start");
    expect(job?.containers).toMatchObject([{ image: "deploy:1", command: ["sh", "/deploy.sh", "member-1"] }]);
    expect(new Set(mounts(job?.containers[0]))).toEqual(new Set(["tmp", "data", "files", "setup"]));
    expect(job?.initContainers?.map((start) => Object.keys(settingsOf(start).setup))).toEqual([["archive"]]);
    expect(job?.automountServiceAccountToken).toBe(false);
  });

  test("can reach the network's pods and DNS, but does not have the network's pod labels", async () => {
    const { objects, find } = await rendered({ afterStart });
    const policies = (objects as V1NetworkPolicy[]).filter(({ kind }) => kind === "NetworkPolicy");
    const [network, job] = ["custom", "after-start"].map((name) => ({
      matchLabels: { "app.kubernetes.io/name": name, "app.kubernetes.io/instance": "x" },
    }));
    expect(find<V1Job>("Job", "after-start")?.spec?.template.metadata?.labels).toMatchObject(job?.matchLabels ?? {});
    expect(policies.map(({ spec }) => spec)).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ podSelector: job, egress: [expect.anything(), { to: [{ podSelector: network }] }] }),
        expect.objectContaining({ podSelector: network, ingress: [{ from: [{ podSelector: job }] }] }),
      ]),
    );
  });

  test("does not run again after its completion is recorded, even if its Job was deleted", async () => {
    const first = await rendered({ afterStart });
    expect(first.resource("Job", "after-start")?.kept).toBeUndefined();
    const { resource, job, find } = await rendered({ afterStart }, parseDeployedObjects(first.objects));
    expect(resource("Job", "after-start")?.kept).toEqual(["spec"]);
    expect(job("after-start")?.containers.map(({ name }) => name)).toEqual(["orrery-verify-record"]);
    expect(find<V1ConfigMap>("ConfigMap", "after-start")).toEqual(first.find("ConfigMap", "after-start"));
  });

  test.each([
    [{ files: { ...files, "/node.conf": "b" }, replicas: 3, afterStart: { ...afterStart, timeout: "20m" } }, []],
    [{ files: { ...files, "/deploy.sh": "other" } }, ["network.files./deploy.sh"]],
    [{ afterStart: undefined }, ["network.afterStart"]],
  ])("changing the network settings to %j is reported as data loss caused by the fields %j", async (after, fields) => {
    expect(await lostFields({ afterStart }, { afterStart, ...after })).toEqual(fields);
  });

  test("can be added to a deployed network, or changed after a failure, without data loss", async () => {
    expect(await lostFields({ setup }, { setup, afterStart })).toEqual([]);
    expect(await lostFields({ afterStart }, { afterStart: { command: ["fixed"] } }, "after-start")).toEqual([]);
  });
});

describe("stable addresses", () => {
  const stableAddresses = true;

  test("use one Service per pod, which also forwards link probes and ignores readiness", async () => {
    const { find } = await rendered({ stableAddresses, ports: { rpc: 80, discovery: "90/udp" } });
    expect(find<V1Service>("Service", "address-member-1")?.spec).toMatchObject({
      selector: { "statefulset.kubernetes.io/pod-name": "member-1" },
      publishNotReadyAddresses: true,
      ports: [{ port: 80 }, { port: 90, protocol: "UDP" }, { port: 8076, protocol: "UDP" }],
    });
    expect(Object.keys(find<V1ConfigMap>("ConfigMap", "member-addresses")?.data ?? {}).toSorted()).toEqual(
      ["0", "1", "FULL_NODE_0", "FULL_NODE_1", "SHARED_0"].map((pod) => `ORRERY_ADDRESS_MEMBER_${pod}`),
    );
  });

  test("are passed to the members and the setup Job as environment variables, without wrapping the command in a shell", async () => {
    const args = ["{members.map(m, m.address).join(',')}"];
    const { pod, job } = await rendered({ stableAddresses, args, setup: { command: ["keys", ...args] } });
    const list = "$(ORRERY_ADDRESS_MEMBER_0),$(ORRERY_ADDRESS_MEMBER_1)";
    const envFrom = [{ configMapRef: { name: "member-addresses" } }];
    expect(pod("member")?.containers[0]).toMatchObject({ args: [list], envFrom });
    expect(job("setup")?.initContainers?.at(-1)).toMatchObject({ command: ["keys", list], envFrom });
  });

  test.each([
    [{ command: ["node", "{address}"] }],
    [{ args: ["{members[0].address}"] }],
    [{ setup: { command: ["{members[0].address}"] } }],
  ])("must be enabled to use the network settings %j", async (network) => {
    await expect(rendered(network)).rejects.toThrow(/address if network\.stableAddresses is true/);
  });

  test("cannot be disabled without data loss if the network has a setup", async () => {
    const setup = { command: ["keys"] };
    expect(await lostFields({ setup, stableAddresses }, { setup })).toEqual(["network.stableAddresses"]);
  });
});
