/** Changes of a program and flags of `pulumi up` that must not cost a network its data. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { AppsV1Api } from "@kubernetes/client-node";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import { deploy } from "../../library/index.ts";
import { coreApi, ifFound } from "../../targets/kube-client.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { agingChain, linkedProject, openPulumiStack } from "../support/pulumi-project.ts";
import { succeed, testNetwork } from "../support/saved-runs.ts";

const environment = () => ({ ...cluster.environment(), KUBECONFIG: cluster.kubeconfig() });
const statefulSet = (network: string, name = "member") =>
  cluster
    .config()
    .makeApiClient(AppsV1Api)
    .readNamespacedStatefulSet({ namespace: namespaceOf(network), name });

const inMember = (network: string, ...command: string[]) =>
  succeed("exec", "-e", network, "member-0", "--", ...command);

/** Opens a stack whose program deploys the network `name`, and stores a file on its volume. */
async function deployWithData(name: string, program: string, variables: NodeJS.ProcessEnv = {}) {
  const stack = await openPulumiStack(await linkedProject(program), "local", { ...environment(), ...variables });
  await stack.up();
  await inMember(name, "touch", "/data/mine");
  const urnOf = async (suffix: string): Promise<string> => {
    const { resources } = JSON.parse(await stack.pulumi("stack", "export")).deployment;
    return resources.find(({ urn }: { urn: string }) => urn.endsWith(suffix)).urn;
  };
  const expectData = async () => expect(await inMember(name, "ls", "/data")).toContain("mine");
  return { ...stack, urnOf, expectData };
}

const refusal = (text: RegExp) => ({ code: expect.toSatisfy((code) => code !== 0), text: expect.stringMatching(text) });

describe.skipIf(!cluster.available)("a network in a Pulumi program", () => {
  const movable = `
    const parent = env.PARENT ? new pulumi.ComponentResource("team:index:" + env.PARENT, "testnet") : undefined;
    new orrery.Network("moved", { file: "chain.yaml", replicas: Number(env.REPLICAS ?? 1) }, { parent });`;

  test("keeps its data under another parent, and refuses the replacement of its namespace", async () => {
    const { env, up, attempt, urnOf, expectData } = await deployWithData("moved", movable);
    const { uid } = (await statefulSet("moved")).metadata ?? {};
    env.PARENT = "Testnet";
    await up();
    const replace = ["--replace", await urnOf("Namespace::moved-namespace")];
    expect(await attempt("up", "--yes", "--skip-preview", ...replace)).toMatchObject(
      refusal(/Namespace orrery-moved cannot be replaced/),
    );
    expect((await statefulSet("moved")).metadata).toMatchObject({ uid });
    await expectData();
  });

  describeExtended("in further cases", () => {
    test("survives the replacement of any child, and is deployed again after its namespace was deleted", async () => {
      const { env, up, pulumi, attempt, urnOf, expectData } = await deployWithData("moved", movable);
      for (const child of ["Namespace::moved-namespace", "::moved-root-secret", "::moved-conductor-results"]) {
        const outcome = await attempt("preview", "--replace", await urnOf(child));
        expect(outcome, child).toMatchObject(refusal(/cannot be replaced, because the network would lose its data/));
      }
      const everything = await attempt("up", "--yes", "--skip-preview", "--continue-on-error", "--replace", "**");
      expect(everything).toMatchObject(refusal(/cannot be replaced/));
      await expectData();
      await up();
      for (const child of ["StatefulSet::moved-network-member", "Service::moved-network-member-service"])
        await up("--replace", await urnOf(child));
      await expectData();
      await pulumi("preview", "--refresh", "--expect-no-changes");

      env.REPLICAS = "200";
      expect(await attempt("preview")).toMatchObject(refusal(/failed the preflight checks.*room/s));
      env.REPLICAS = "1";
      const core = coreApi(cluster.config());
      await core.deleteNamespace({ name: "orrery-moved" });
      const remaining = () => core.listNamespace({ fieldSelector: "metadata.name=orrery-moved" });
      await eventually("the namespace is deleted", remaining, ({ items }) => items.length === 0);
      await up("--refresh");
      expect((await statefulSet("moved")).status?.readyReplicas).toBe(1);
    });

    test("is adopted with its data and keys after a deletion with retainOnDelete, but only on request", async () => {
      const program = `
        const setup = { command: ["sh", "-c", "date > /setup/shared/genesis"] };
        const set = { "network.volume.storage": env.STORAGE ?? "64Mi", "network.setup": setup };
        const args = { file: "chain.yaml", set, env: { EDIT: env.EDIT ?? "0" }, adopt: !!env.ADOPT };
        const network = new orrery.Network("retained", args, { retainOnDelete: !env.ADOPT });
        export const conclusion = env.ADOPT && new orrery.Run("smoke", { network }).conclusion;`;
      const core = coreApi(cluster.config());
      onTestFinished(async () => void (await ifFound(core.deleteNamespace({ name: "orrery-retained" }))));
      const { env, up, pulumi, attempt, outputs, expectData } = await deployWithData("retained", program);
      const rootSecret = async () =>
        (await core.readNamespacedSecret({ namespace: "orrery-retained", name: "root-secret" })).data;
      const before = await rootSecret();
      await pulumi("destroy", "--yes", "--skip-preview");
      expect(await attempt("up", "--yes", "--skip-preview")).toMatchObject(refusal(/did not create.*adopt: true/s));
      Object.assign(env, { ADOPT: "yes", STORAGE: "32Mi" });
      expect(await attempt("preview")).toMatchObject(refusal(/cannot shrink to 32Mi/));

      Object.assign(env, { STORAGE: "64Mi", EDIT: "1" });
      await pulumi("preview");
      await up();
      expect((await outputs()).conclusion).toContain("data from before this run");
      await pulumi("preview", "--expect-no-changes");
      env.EDIT = "2";
      await up();
      const [container] = (await statefulSet("retained")).spec?.template.spec?.containers ?? [];
      expect(container?.env).toContainEqual({ name: "EDIT", value: "2" });
      expect(await rootSecret()).toEqual(before);
      await expectData();
    });

    test("keeps its data when a Network replaces a Simulation, unless it lacks the root secret", async () => {
      const images: { name: string; reference: string }[] = JSON.parse(
        await succeed("images", "load", "driver", "shell", "--json"),
      );
      const byName = Object.fromEntries(images.map(({ name, reference }) => [name, reference]));
      const program = `
        import { defineExperiment } from "orrery";
        const images = ${JSON.stringify(byName)};
        const experiment = defineExperiment({
          schema: "orrery/v1",
          name: "swapped",
          network: {
            system: "custom",
            image: images.shell,
            replicas: 1,
            command: ["/bin/busybox", "sh", "-c", "trap exit TERM; httpd -f -p 8080 & wait"],
            ports: { http: 8080 },
            volume: { path: "/data", storage: "64Mi" },
            operations: { read: { get: "/" } },
          },
          workload: { operations: { read: 1 }, arrival: { rate: "5/s" }, phases: { measure: "5s" } },
        });
        const provider = new k8s.Provider("cluster", {});
        const rootSecret = pulumi.secret("5a".repeat(32));
        const target = orrery.clusterTarget({ provider, images });
        if (env.NETWORK === undefined) new orrery.Simulation("swapped", { experiment, rootSecret, target });
        else new orrery.Network("swapped", { experiment, ...(env.NETWORK === "with the secret" && { rootSecret }) });`;
      const { env, up, attempt, expectData } = await deployWithData("swapped", program);
      const { uid } = (await statefulSet("swapped")).metadata ?? {};
      env.NETWORK = "without the secret";
      expect(await attempt("up", "--yes", "--skip-preview")).toMatchObject(refusal(/lacks the root secret/));
      env.NETWORK = "with the secret";
      await up();
      expect((await statefulSet("swapped")).metadata).toMatchObject({ uid });
      await expectData();
    });

    test("refuses to remove so many Quorum nodes that the chain would halt", async () => {
      const experiment = {
        schema: "orrery/v1",
        name: "quorum",
        network: { system: "quorum", consensus: "raft", bootnode: true, layout: "set-per-node", cpu: "20m" },
        workload: { operations: { transfer: 1 }, arrival: { rate: "5/s" }, phases: { measure: "5s" } },
      };
      const folder = await linkedProject(`
        const set = { "network.nodes": Number(env.NODES) };
        new orrery.Network("shrunk", { experiment: ${JSON.stringify(experiment)}, set });`);
      const { env, up, attempt } = await openPulumiStack(folder, "local", { ...environment(), NODES: "6" });
      await up();
      env.NODES = "2";
      const halts = refusal(/6 validators are deployed, and with only 2 of them the chain would halt permanently/);
      expect(await attempt("preview")).toMatchObject(halts);
      expect(await attempt("up", "--yes", "--skip-preview")).toMatchObject(halts);
      expect((await statefulSet("shrunk", "node-set-6")).status?.readyReplicas).toBe(1);
    });

    test("is not replaced by deploy() if its members became ready after its first deployment had failed", async () => {
      const late = '[sh, -c, "touch /data/mine; sleep 20; exec python3 /chain.py"]';
      const { name, args } = await testNetwork(agingChain, `network.command=${late}`);
      const env = { ...process.env, ...cluster.environment() };
      const first = spawn(process.execPath, ["cli/orrery.js", "up", ...args()], { env, stdio: "ignore" });
      const exited = once(first, "exit");
      await eventually(
        "a member",
        () => statefulSet(name),
        ({ status }) => status?.replicas === 1,
      );
      first.kill("SIGINT");
      expect(await exited).toEqual([130, null]);
      await eventually(
        "a ready member",
        () => statefulSet(name),
        ({ status }) => status?.readyReplicas === 1,
      );
      for (const [variable, value] of Object.entries(cluster.environment())) vi.stubEnv(variable, value);
      onTestFinished(() => void vi.unstubAllEnvs());
      await expect(deploy(agingChain, { set: { name } })).rejects.toThrow(/already deployed, and keeps its data/);
      expect(await inMember(name, "ls", "/data")).toContain("mine");
    });
  });
});
