import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { isEmptyState } from "../../../engine/network/pulumi/stack-recovery.ts";
import { EmulatedAws, hasAwsEmulator } from "../../support/eks/emulated-aws.ts";
import { region } from "../../support/eks/stub-resources.ts";
import { requiredOptions, StubbedProject } from "../../support/eks/stubbed-project.ts";

const up = ["eks", "up", ...requiredOptions, "--set", "ingressAccess=203.0.113.0/24", "--yes"];
const down = ["eks", "down", "--yes", "--json"];

describe.skipIf(!hasAwsEmulator)("a partial cluster stack", () => {
  let aws: EmulatedAws;
  let project: StubbedProject;

  beforeEach(async () => {
    aws = await EmulatedAws.start();
    project = await StubbedProject.create(aws);
  });
  afterEach(() => aws?.stop());

  const checkpoint = () => join(aws.folder, "orrery/state/.pulumi/stacks/orrery-eks/orrery.json");

  async function failAt(args: readonly string[], resource: string): Promise<void> {
    const result = await project.orrery(args, { STUB_FAIL: resource });
    expect(result).toMatchObject({ code: 4, stderr: expect.stringContaining(`planted failure of ${resource}`) });
    expect(await project.resources()).toContainEqual(expect.stringMatching(/^NatGateway /));
  }

  async function expectCompleteDeletion(env: NodeJS.ProcessEnv = {}): Promise<void> {
    const { code, stdout, stderr } = await project.orrery(down, env);
    expect([code, await project.resources()], stderr).toEqual([0, []]);
    expect(JSON.parse(stdout)).toMatchObject({ stack: "orrery", cluster: "orrery", region, state: "absent" });
    expect(isEmptyState(JSON.parse(await readFile(checkpoint(), "utf8")).checkpoint.latest)).toBe(true);
  }

  test.each([
    ["the VPC", ["network-vpc", "cluster-role", "cluster-nodes-template", "cluster-image-kv"]],
    ["the NAT gateway", ["network-nat", "network-control-a", "network-public-routes", "network-private-routes"]],
    ["the nodes", ["cluster-nodes", "cluster-oidc"]],
  ])("is deleted after up was killed while it created %s", async (_, names) => {
    await project.killWhileCreating(up, names);
    await expectCompleteDeletion();
  });

  test("is left alone while up creates the control plane, and is deleted once up is killed", async () => {
    await project.killWhileCreating(up, ["cluster"], async () => {
      expect(await project.orrery(down)).toMatchObject({ code: 4, stderr: expect.stringContaining("is locked by") });
      expect(await project.resources()).toContain("Cluster orrery");
    });
    await expectCompleteDeletion();
  });

  test("is deleted by plain pulumi after up failed at the control plane", async () => {
    await failAt(up, "cluster");
    const { code, stdout, stderr } = await project.pulumi("destroy --run-program --yes");
    expect([code, await project.resources()], stdout + stderr).toEqual([0, []]);
  });

  test("is deleted after down failed halfway, whatever the settings say", async () => {
    await failAt(up, "cluster-storage");
    const settings = await readFile(project.stackFile, "utf8");
    await writeFile(
      project.stackFile,
      settings.replace(/( +)region: .*/, "$1region: us-east-2\n$1name: renamed\n$1contexts: gone"),
    );
    aws.takeCalls();
    await failAt(down, "cluster-nodes");
    expect(aws.takeCalls()).toContainEqual({ service: "ec2", region, operation: "DescribeVolumes" });
    await writeFile(project.stackFile, "config: [");
    await failAt(down, "network-nat");
    await rm(project.stackFile);
    await expectCompleteDeletion();
    expect((await project.orrery(down)).code).toBe(0);
  });

  test("is deleted despite a hook, an empty checkpoint and failing Kubernetes objects, but only in its account", async () => {
    await failAt(up, "cluster-ingress-balancer");
    const state = JSON.parse(await readFile(checkpoint(), "utf8"));
    await writeFile(checkpoint(), JSON.stringify(state).replaceAll("123456789012", "210987654321"));
    expect(await project.orrery(down)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("account 210987654321"),
    });

    // Every release stores this hook on an add-on, unless its Pulumi was built from source.
    const addon = state.checkpoint.latest.resources.findLast(({ type }: { type: string }) => type.endsWith(":Addon"));
    addon.resourceHooks = { BeforeDelete: ["no-volumes-left"] };
    await writeFile(`${checkpoint()}.bak`, JSON.stringify({ ...state, version: 4, features: ["hooks"] }));
    await writeFile(checkpoint(), "");
    await expectCompleteDeletion({ STUB_FAIL: "cluster-storage,cluster-ingress-namespace" });
  });

  test("is not reported as deleted if only the record of a pending creation is left", async () => {
    await project.killWhileCreating(up, ["network-vpc"]);
    await project.pulumi("cancel --yes");
    await project.pulumi("destroy --yes --skip-preview");
    expect(await project.orrery(down)).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/still cost money: .*network-vpc/),
    });
  });
});
