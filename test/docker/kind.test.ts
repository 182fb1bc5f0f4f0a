import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { connectionOf } from "../../kind/paths.ts";
import { memberFaultKinds } from "../../schema/faults/faults.ts";
import { linkFaultKinds } from "../../schema/faults/link-faults.ts";
import { parseExperiment } from "../../schema/load.ts";
import { zoneLabel } from "../../schema/placement/zones.ts";
import { expectGatedChart } from "../support/example-chart.ts";
import { expectNewRunForNewCandidate, expectNoReleaseOfSkippedSteps, openGatedStore } from "../support/gated-store.ts";
import { expectExecAndOpen } from "../support/member-access.ts";
import { linkedProject, openPulumiStack } from "../support/pulumi-project.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";
import {
  type DockerFixture,
  describeWithDocker,
  domain,
  expectKilledLeader,
  expectSetupWithoutDocker,
  expectTemplatePasses,
  home,
  pageStatus,
  startFixture,
} from "./fixture.ts";
import { allFaults, kv, rewiredMesh } from "./kind-experiments.ts";

/** The cluster has three nodes in three zones. The last test stops one node permanently. */
const cluster = `trial-${process.pid}`;
const options = ["--target", "kind", "-T", `cluster=${cluster}`, "nodes=3"];
const controlPlane = `${cluster}-control-plane`;
const worker = `${cluster}-worker`;
const worker2 = `${cluster}-worker2`;
const zones = { [controlPlane]: "a", [worker]: "b", [worker2]: "c" };
const cometbft = resolve("examples/cometbft.yaml");
const evmStack = resolve("examples/evm-stack.yaml");
const loadStartText = "driver workers have joined";

const fixtureOptions = {
  name: "kind-trial",
  tools: ["kind", "kubectl", "helm"],
  images: ["fault-agent", "mesh"],
  files: [cometbft, evmStack, resolve("examples/chart/chain.yaml")],
} as const;

test("the setup steps of this suite that do not need Docker succeed", async () => {
  await expectSetupWithoutDocker(fixtureOptions, options);
  const experiments = [allFaults, rewiredMesh].map((text) => parseExperiment(text, "experiment.yaml").experiment);
  expect(experiments.map(({ network }) => network.system)).toEqual(["kv", "mesh"]);
});

describeWithDocker("kind", () => {
  let fixture: DockerFixture;

  const succeed = async (args: readonly string[], program?: string): Promise<string> => {
    const { code, stdout, stderr } = await fixture.run(args, program);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const kubectl = (...args: string[]) => {
    const { kubeconfig } = connectionOf(home, cluster);
    return succeed(["--kubeconfig", kubeconfig, ...args], fixture.tools.path("kubectl"));
  };
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(fixture.folder, `${name}.yaml`), text);
    return join(fixture.folder, `${name}.yaml`);
  };
  const destroy = (file: string) => succeed(["destroy", file, "--target", "kind", "--remove"]);
  const destroyAfterTest = (file: string) => onTestFinished(async () => void (await destroy(file)), 600_000);

  /** Runs a command, and calls `act` as soon as the command prints `text`. */
  const reactingTo = async (args: readonly string[], text: string, act?: () => Promise<unknown>) => {
    let acted: Promise<unknown> | undefined;
    const outcome = await fixture.run(args, undefined, (line) => {
      if (line.includes(text)) acted ??= act?.();
    });
    await acted;
    return outcome;
  };
  const run = async (file: string, onLoad?: () => Promise<unknown>, ...more: string[]) => {
    const args = ["run", file, "--results", join(fixture.folder, "results"), "--json", ...more, ...options];
    return parseRun(await reactingTo(args, loadStartText, onLoad));
  };
  const membersOf = async (file: string): Promise<{ ordinal: number; node: string; zone: string }[]> =>
    JSON.parse(await succeed(["status", file, "--target", "kind", "--json"])).members;

  beforeAll(async () => {
    fixture = await startFixture(fixtureOptions);
    await succeed(["up", fixture.file, ...options]);
    for (const [node, zone] of Object.entries(zones)) await kubectl("label", "node", node, `${zoneLabel}=${zone}`);
    // The tests freeze and stop the workers. Without the cluster's DNS, the drivers could not deliver their results.
    const pinned = { spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": controlPlane } } } } };
    await kubectl("--namespace=kube-system", "patch", "deployment/coredns", "--patch", JSON.stringify(pinned));
    await kubectl("--namespace=kube-system", "rollout", "status", "deployment/coredns", "--timeout=180s");
  });

  afterAll(async () => {
    if (fixture === undefined) return;
    const down = await fixture.run(["kind", "down", "--name", cluster]);
    await fixture.stop();
    expect(down.code, down.stderr).toBe(0);
  });

  test("exec and open reach a member's volume and port", async () => {
    await expectExecAndOpen({
      member: "kv-0",
      path: "/readyz",
      options: ["-e", fixture.file, "--target", "kind"],
      env: { ORRERY_HOME: home.root, ORRERY_CACHE: home.cache, ...fixture.engine.env },
      enter: fixture.engine.enter,
    });
  });

  test("a run loses no write when the leader is killed, and Prometheus is reachable through the Ingress", async () => {
    destroyAfterTest(fixture.file);
    await expectKilledLeader(fixture, "kind", options);
    expect(await pageStatus(fixture, controlPlane, `prometheus.${domain}`)).toBe("200");
    expect(await pageStatus(fixture, controlPlane, `unknown.${domain}`)).toBe("404");
  });

  test("the Pulumi template passes with plain `pulumi up`", async () => {
    await expectTemplatePasses(fixture, "kind", { cluster, nodes: "3" });
  });

  test.for([
    ["releases nothing if a flag skips the members or the run", expectNoReleaseOfSkippedSteps],
    ["tests a rebuilt upgrade candidate", expectNewRunForNewCandidate],
  ] as const)("a Run as the gate %s", async ([, expectGate]) => {
    const store = await openGatedStore("kind", fixture.env, fixture.engine.enter);
    for (const [name, value] of Object.entries({ cluster, nodes: "3" }))
      await store.pulumi("config", "set", "--path", `orrery:options.${name}`, value);
    await expectGate(store);
  });

  test("the example chart gates a release through `pulumi up`", async () => {
    const { env, engine } = fixture;
    await expectGatedChart("kind", env, { enter: engine.enter, options: { cluster, nodes: "3" } });
  });

  test("evm-stack.yaml passes with plain `pulumi up`, and the URL in its outputs leads to the web app", async () => {
    const project = await linkedProject();
    await writeFile(join(project, "chain.yaml"), `extends: ${evmStack}\n`);
    const { pulumi, up, outputs } = await openPulumiStack(project, "kind", fixture.env, fixture.engine.enter);
    for (const [name, value] of Object.entries({ cluster, nodes: "3" }))
      await pulumi("config", "set", "--path", `orrery:options.${name}`, value);
    await up();
    const { verdict, urls } = await outputs();
    expect(verdict).toBe("pass");
    const request = `fetch("${urls["web-http"]}api/state").then((response) => response.text()).then(console.log)`;
    expect(JSON.parse(await succeed(["-e", request], process.execPath)).nodes).toMatchObject([{ up: true, peers: 3 }]);
  });

  test("a network that was saved on the embedded cluster passes, and can be saved again", async () => {
    const file = await write("moved", kv("moved", { measure: "20s" }));
    destroyAfterTest(file);
    const from = `network.from=${resolve("test/fixtures/saved/kv-format-1.orrery")}`;
    const outcome = await measure(() => run(file, undefined, "--set", from));
    expectVerdict(outcome, "pass");
    expect(outcome.summary.properties?.find(({ name }) => name === "saved-data")?.text).toContain("198 writes");
    expect(new Set((await membersOf(file)).map(({ node }) => node)).size).toBeGreaterThan(1);
    expect(await succeed(["save", file, join(fixture.folder, "again.orrery"), "--target", "kind"])).toContain(
      "saved 3 volumes",
    );
  });

  test("a report card passes in two slots, and skips the power failure because the volumes are folders", async () => {
    const file = await write("card", kv("card", { measure: "20s" }));
    const results = join(fixture.folder, "results");
    const rows = ["--only", "restart-one,minority-partition,restart-all,power-failure", "--parallel", "2"];
    const card = await succeed(["check", file, ...rows, "--results", results, ...options]);
    expect(card).toContain("shared the cluster with up to 1 other network");
    expect(await kubectl("get", "namespaces")).not.toContain("orrery-card");
    expect(card.replaceAll(/\s+/g, " ")).toMatch(/skipped power-failure .*volumes of \S+ are folders/);
  });

  test("every kind of fault except a power failure is applied, and faults can select members by zone and by node", async () => {
    const file = await write("all", allFaults);
    const mesh = await write("mesh", rewiredMesh);
    destroyAfterTest(mesh);
    const outcome = await measure(() => run(file));
    const members = await membersOf(file);
    await destroy(file);
    expectVerdict(outcome, "pass");
    const rewired = await measure(() => run(mesh));
    expectVerdict(rewired, "pass");
    // Power failures cannot be simulated on kind, because its volumes are plain folders. Charts have their own test.
    const kinds = new Set([...outcome.summary.faults, ...rewired.summary.faults].map(({ kind }) => kind));
    expect(new Set([...kinds, "power", "chart-upgrade"])).toEqual(new Set([...memberFaultKinds, ...linkFaultKinds]));

    expect(members.map(({ zone }) => zone)).toEqual(members.map(({ node }) => zones[node]));
    const { choice, links = [] } = outcome.summary.faults.find(({ kind }) => kind === "partition") ?? {};
    const inZone = members.filter(({ zone }) => zone === "b").map(({ ordinal }) => ordinal);
    expect(choice).toEqual({ isolate: { ordinals: inZone, place: "zone b" } });
    expect(links).toHaveLength(2 * inZone.length * (members.length - inZone.length));

    const { target, members: killed = [] } = rewired.summary.faults.find(({ kind }) => kind === "kill") ?? {};
    const pods = rewired.summary.members?.pods.slice(0, 7).filter(({ pod }) => /^mesh-\d$/.test(pod)) ?? [];
    const node = pods.find(({ pod }) => pod === "mesh-0")?.node;
    expect(target).toMatchObject({ place: `node ${node}` });
    expect(killed.map(({ pod }) => pod)).toEqual(pods.filter((pod) => pod.node === node).map(({ pod }) => pod));
    expect(killed.length).toBeGreaterThan(1);
  });

  test("a run of a CometBFT chain that has a setup command passes with its pods spread over several nodes", async () => {
    destroyAfterTest(cometbft);
    const outcome = await measure(() => run(cometbft));
    expectVerdict(outcome, "pass");
    expect(new Set(outcome.summary.members?.pods.map(({ node }) => node)).size).toBeGreaterThan(1);
  });

  test("faults start on time although an unused node is frozen, and a node tainted after deployment still gets a fault agent", async () => {
    const faults = `
  - {at: 2s, for: 5s, kind: partition, links: {isolate: {ordinals: [0]}}}
  - {at: 9s, for: 3s, kind: clock, offset: -5m, target: {share: 1}}`;
    const file = await write("idle", kv("idle", { measure: "16s", faults }));
    await kubectl("cordon", worker2);
    await succeed(["up", await write("calm", kv("idle", { measure: "16s" })), ...options]);
    await kubectl("taint", "node", worker, "late=true:NoSchedule");
    onTestFinished(async () => {
      await succeed(["unpause", worker2], "docker");
      await kubectl("uncordon", worker2);
      await kubectl("taint", "node", worker, "late-");
      await destroy(file);
    }, 600_000);
    const { summary } = await run(file, () => succeed(["pause", worker2], "docker"));
    expect(summary.faults).toMatchObject([{ applied: true }, { applied: true }]);
    expect(summary.reasons.filter(({ machine }) => !machine)).toEqual([]);
    const warnings = summary.warnings.map(({ text }) => text).join(" ");
    expect(warnings).not.toContain("after the planned time");
    expect(warnings).toMatch(/[23] of 3 members share node/);
  });

  describe("with a worker node that runs a member, but neither the conductor nor a driver", () => {
    let victim: { ordinal: number; node: string };
    const inNamespace = (...args: string[]) => kubectl("--namespace", "orrery-nodes", ...args);
    const untilReady = () =>
      inNamespace("wait", "--for=jsonpath={.status.readyReplicas}=3", "statefulset/kv", "--timeout=180s");

    beforeAll(async () => {
      const file = await write("nodes", kv("nodes", { measure: "10s" }));
      await kubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=120s");
      await succeed(["up", file, ...options]);
      const conductor = await inNamespace(
        "get",
        "pods",
        "-lapp.kubernetes.io/name=conductor",
        "-ojsonpath={..nodeName}",
      );
      victim =
        (await membersOf(file)).find(({ node }) => node !== controlPlane && node !== conductor) ??
        expect.fail("no such worker");
    });

    test("deleting a pod during the warm-up ends the run early as invalid", async () => {
      const file = await write("nodes", kv("nodes", { warmup: "1h", measure: "10s" }));
      const { summary } = await run(file, () => inNamespace("delete", "pod", "kv-0"));
      await untilReady();
      expect(summary.reasons.map(({ text }) => text)).toEqual([
        expect.stringMatching(/^Pod kv-0: deleted/),
        "The run was ended during the warm-up, because it was already invalid.",
      ]);
    });

    test("a replacement pod that cannot be scheduled is reported with the scheduler's reason", async () => {
      const faults = `[{at: 5s, kind: kill, target: {ordinals: [${victim.ordinal}]}}]`;
      await kubectl("cordon", victim.node);
      const { summary, stderr } = await run(await write("nodes", kv("nodes", { measure: "20s", faults })));
      await kubectl("uncordon", victim.node);
      await untilReady();
      expect(stderr).toMatch(new RegExp(`pod kv-${victim.ordinal}: cannot be scheduled .*unschedulable`));
      expect(summary.reasons[0]?.text).toMatch(/could not be scheduled .*unschedulable/);
    });

    test("a node that stops mid-run is reported immediately and in the verdict, and `destroy` lists the pods stuck on that node", async () => {
      const file = await write("nodes", kv("nodes", { warmup: "1s", measure: "70s" }));
      await kubectl("cordon", victim.node);
      const { summary, stderr } = await run(file, () => succeed(["kill", victim.node], "docker"));
      const named = `node ${victim.node}, which runs kv-${victim.ordinal}`;
      expect(stderr).toContain(`${named}, stopped responding`);
      expect(summary.verdict).toBe("invalid");
      expect(summary.reasons[0]?.text.toLowerCase()).toContain(`${named}, became notready (nodestatusunknown`);

      const remedy = [
        "delete",
        "pods",
        "-n",
        "orrery-nodes",
        "--field-selector",
        `spec.nodeName=${victim.node}`,
        "--force",
      ];
      const args = ["destroy", file, "--target", "kind", "--remove"];
      const destroyed = await reactingTo(args, `\`kubectl ${remedy.join(" ")}\``, () => kubectl(...remedy));
      expect(destroyed.stderr).toContain(
        `waiting for the pods kv-${victim.ordinal} on node ${victim.node}, which became NotReady`,
      );
      expect(destroyed.code, destroyed.stderr).toBe(0);
    });
  });
});
