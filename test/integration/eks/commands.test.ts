import { existsSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { EmulatedAws, hasAwsEmulator } from "../../support/eks/emulated-aws.ts";
import { region } from "../../support/eks/stub-resources.ts";
import { requiredOptions as required, StubbedProject } from "../../support/eks/stubbed-project.ts";

/** The real Pulumi engine and the real AWS CLI run here, but stubs replace Pulumi's providers. The tests share one stack. */
describe.skipIf(!hasAwsEmulator)("orrery eks up and down", () => {
  let aws: EmulatedAws;
  let project: StubbedProject;

  beforeAll(async () => {
    aws = await EmulatedAws.start();
    project = await StubbedProject.create(aws);
  });
  afterAll(() => aws?.stop());

  const orrery = (...args: string[]) => project.orrery(args);
  const pulumi = (command: string) => project.pulumi(command);
  const settings = async () => parse(await readFile(project.stackFile, "utf8")).config?.["orrery-eks:cluster"];
  const resourceCount = async (): Promise<number> =>
    JSON.parse((await pulumi("stack export")).stdout).deployment.resources?.length ?? 0;

  test("up lists every invalid setting, and calls neither AWS nor Pulumi", async () => {
    const { code, stderr } = await orrery(
      "eks",
      "up",
      "--region",
      region,
      "--api-access",
      "0.0.0.0/00",
      "--set",
      "zones=a,a",
    );
    expect(stderr).toMatch(/zones: lists a zone twice.*owner: is required.*ttl: is required.*apiAccess.0: .*prefix/s);
    expect([code, aws.takeCalls(), existsSync(project.stackFile)]).toEqual([3, [], false]);
  });

  test("up shows the changes and the cost, and creates and stores nothing without approval", async () => {
    const { code, stderr } = await orrery("eks", "up", ...required);
    expect(stderr).toMatch(/account 123456789012:\n {2}create \d\d: .*\nestimate: \$0\.77 an hour.*add --yes/s);
    expect([code, await settings(), await resourceCount()]).toEqual([3, undefined, 0]);
  });

  test("up creates the cluster and publishes the images of an experiment, which then need no --image", async () => {
    const { code, stdout, stderr } = await orrery("eks", "up", "examples/kv.yaml", ...required, "--yes");
    expect(code, stderr).toBe(0);
    expect(stdout).toContain(`npx orrery run examples/kv.yaml --target eks -T region=${region}`);
    const manifests = await orrery("render", "examples/kv.yaml", "--target", "eks", "-T", `region=${region}`);
    expect(manifests.stdout, manifests.stderr).toMatch(/image: "?registry\.invalid\/orrery\/kv:\w+@sha256:/);
  });

  test("plain pulumi finds nothing to change, and up keeps a setting that pulumi has stored", async () => {
    const preview = await pulumi("preview --expect-no-changes");
    expect(preview.code, preview.stdout + preview.stderr).toBe(0);
    await pulumi("config set --path orrery-eks:cluster.nodes 5");
    const { code, stderr } = await orrery("eks", "up", "--ttl", "2d", "--yes");
    expect(code, stderr).toBe(0);
    expect(stderr).toContain("5 nodes");
    expect(await settings()).toMatchObject({ nodes: 5, ttl: "2d", owner: "networks" });
  });

  test("up restores the settings if the account does not offer what they ask for", async () => {
    const { code, stderr } = await orrery("eks", "up", "--set", "kubernetes=1.40", "--yes");
    expect([code, stderr]).toEqual([3, expect.stringContaining("EKS has no version 1.40")]);
    expect(await settings()).not.toHaveProperty("kubernetes");
  });

  test("volumes of the cluster block down, and block its replacement under a new name", async () => {
    const tags =
      "ResourceType=volume,Tags=[{Key=orrery.dev/cluster,Value=orrery},{Key=ebs.csi.aws.com/cluster,Value=true}]";
    const create = [
      "ec2",
      "create-volume",
      "--size",
      "1",
      "--availability-zone",
      `${region}a`,
      "--tag-specifications",
      tags,
    ];
    const volume = await aws.cli<string>(region, ...create, "--query", "VolumeId");
    const refusal = expect.stringContaining(`The cluster orrery still has volumes of experiments: ${volume}`);
    expect(await orrery("eks", "down", "--yes")).toMatchObject({ code: 3, stderr: refusal });
    expect(await orrery("eks", "up", "--set", "name=renamed", "--yes")).toMatchObject({ code: 3, stderr: refusal });
    await aws.cli(region, "ec2", "delete-volume", "--volume-id", volume);
  });

  test("down deletes every resource without the build contexts, but only with approval", async () => {
    await rm(join(project.folder, "eks/.contexts"), { recursive: true });
    expect(await orrery("eks", "down")).toMatchObject({ code: 3, stderr: expect.stringContaining("add --yes") });
    const { code, stderr } = await orrery("eks", "down", "--yes");
    expect([code, await resourceCount(), await project.resources()], stderr).toEqual([0, 0, []]);
    expect((await orrery("eks", "down", "--stack", "other", "--yes")).code).toBe(3);
  });
});
