import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { requireNoVolumes } from "../../../eks/aws.ts";
import { eksModule } from "../../../eks/connection.ts";
import { refuseWhileVolumesExist } from "../../../eks/deletion-guard.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import { loadExperiment } from "../../../schema/load.ts";
import type { TargetSettings } from "../../../targets/module.ts";
import { settingsProblems } from "../../../targets/options.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import { type CommandOutput, fakeTool } from "../../support/stubs/fake-tool.ts";

/** Responses of the AWS CLI, written from its documentation. */
const answers = JSON.parse(await readFile("test/fixtures/aws/answers.json", "utf8")) as Record<string, CommandOutput>;
const { experiment } = await loadExperiment("examples/kv.yaml");
const images = { kv: "123456789012.dkr.ecr.eu-west-1.amazonaws.com/orrery/kv@sha256:0", driver: "x@sha256:1" };
const settings: TargetSettings = { images, options: { region: "eu-west-1" } };
const prepareOptions = { progress: silentProgress, signal: new AbortController().signal };
const deployment = { experiment, images: ["kv", "driver"], hasPages: false };

let folder: string;
const path = process.env.PATH;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-aws-"));
  process.env.PATH = `${folder}${delimiter}/usr/bin${delimiter}/bin`;
});
afterEach(async () => {
  Object.assign(process.env, { PATH: path });
  await rm(folder, { recursive: true, force: true });
});

async function fakeAws(identity: string, cluster: string, vcpus = "quota-enough"): Promise<() => Promise<string[]>> {
  const script = (pattern: string, name: string) => {
    const answer = answers[name];
    if (answer === undefined) throw new Error(`no fixture ${name}`);
    return { pattern, answers: [answer] };
  };
  return await fakeTool(folder, "aws", [
    script("sts *", identity),
    script("eks describe-cluster *", cluster),
    { pattern: "eks update-kubeconfig *", answers: [{ code: 0, stdout: "", stderr: "" }] },
    script("service-quotas * L-1216C47A *", vcpus),
    script("service-quotas *", "quota-enough"),
  ]);
}

describe("the eks target fails early with a clear error", () => {
  test.each<[string, string, string, RegExp]>([
    ["expired credentials", "identity-expired", "cluster-active", /AWS credentials have expired.*aws sso login/s],
    ["an expired SSO login", "identity-sso-expired", "cluster-active", /AWS credentials have expired/],
    ["a missing SSO login", "identity-sso-none", "cluster-active", /No AWS login was found.*aws sso login/s],
    ["missing credentials", "identity-none", "cluster-active", /There are no AWS credentials.*AWS_PROFILE/s],
    [
      "rejected credentials",
      "identity-invalid",
      "cluster-active",
      /AWS rejected the credentials: .*InvalidClientTokenId/,
    ],
    ["a missing cluster", "identity", "cluster-none", /cluster orrery in eu-west-1 does not exist.*orrery eks up/s],
    ["a cluster that is not ready", "identity", "cluster-creating", /is CREATING.*ACTIVE/s],
  ])("reports %s", async (_, identity, cluster, message) => {
    const calls = await fakeAws(identity, cluster);
    const attempt = eksModule.prepare(settings, deployment, prepareOptions);
    await expect(attempt).rejects.toThrow(message);
    await expect(attempt).rejects.toBeInstanceOf(EnvironmentError);
    expect((await calls()).filter((call) => call.includes("update-kubeconfig"))).toEqual([]);
  });

  test("rejects images that exist only on this machine, without calling AWS", async () => {
    const calls = await fakeAws("identity", "cluster-active");
    const attempt = eksModule.prepare({ ...settings, images: {} }, deployment, prepareOptions);
    await expect(attempt).rejects.toThrow(/images of this machine: kv, driver.*--image kv=<reference>/s);
    const pulled = { experiment, images: ["goquorum", "tessera", "driver"], hasPages: false };
    const secondAttempt = eksModule.prepare({ ...settings, images: {} }, pulled, prepareOptions);
    await expect(secondAttempt).rejects.toThrow(/images of this machine: driver\.$/m);
    expect(await calls()).toEqual([]);
  });

  test("refuses to load images into the cluster and suggests pushing them to a registry", async () => {
    const calls = await fakeAws("identity", "cluster-active");
    await expect(eksModule.load(settings, ["kv"], prepareOptions)).rejects.toThrow(
      /pulls its images.*orrery images push <registry> kv\).*--image kv=<reference>/s,
    );
    expect(await calls()).toEqual([]);
  });

  test("reports missing and unknown options", () => {
    const invalidSettings = { context: "other", images: {}, options: { zone: "a" } };
    const problems = [
      ...settingsProblems("eks", eksModule, invalidSettings),
      ...(eksModule.missing?.(invalidSettings) ?? []),
    ];
    expect(problems.map(({ rule }) => rule)).toEqual([
      "target eks uses its own context.",
      "target eks has no option zone.",
      "eks needs a region.",
    ]);
  });
});

test("finds an ACTIVE cluster but not one that is being created, and writes a separate kubeconfig for it", async () => {
  const calls = await fakeAws("identity", "cluster-active");
  const found = await eksModule.find(settings);
  const kubeconfig = join(OrreryHome.fromEnvironment().root, "eks/eu-west-1/orrery/kubeconfig");
  expect(found).toEqual({ name: "eks", context: "eks-orrery", kubeconfig });
  expect((await calls()).at(-1)).toBe(
    `eks update-kubeconfig --name orrery --region eu-west-1 --alias eks-orrery --kubeconfig ${kubeconfig}`,
  );
  await fakeAws("identity", "cluster-creating");
  expect(await eksModule.find(settings)).toBeUndefined();
});

describe("the status of a cluster", () => {
  const clusterCheck = async () => (await eksModule.preflight(settings)).find(({ name }) => name === "cluster");

  test("UPDATING is usable", async () => {
    await fakeAws("identity", "cluster-updating");
    expect(await eksModule.find(settings)).toMatchObject({ context: "eks-orrery" });
    expect(await clusterCheck()).toMatchObject({ status: "ok" });
  });

  test("FAILED is an error, because the cluster may still hold networks", async () => {
    await fakeAws("identity", "cluster-failed");
    await expect(eksModule.find(settings)).rejects.toThrow(/is FAILED.*describe-cluster/s);
  });

  test("CREATING makes doctor advise to wait, not to create a cluster", async () => {
    await fakeAws("identity", "cluster-creating");
    expect(await clusterCheck()).toMatchObject({ status: "fail", fix: "Wait until it is ACTIVE." });
  });
});

test("every AWS call names the region", async () => {
  const calls = await fakeAws("identity", "cluster-none");
  await eksModule.find(settings);
  await eksModule.preflight(settings);
  expect((await calls()).filter((call) => !call.includes("--region eu-west-1"))).toEqual([]);
});

test.each([
  [{ region: "eu-west" }, '"eu-west" is not an AWS region, such as eu-west-1.'],
  [{ region: "eu-west-1", cluster: "../other" }, '"../other" is not the name of an EKS cluster.'],
])("the options %o are rejected without calling AWS", (options, rule) => {
  expect(settingsProblems("eks", eksModule, { images: {}, options })).toMatchObject([{ rule }]);
});

test("the deletion hook checks the cluster and the region of the deleted add-on", async () => {
  const pattern = "ec2 describe-volumes --region us-east-2 --filters Name=tag:orrery.dev/cluster,Values=old *";
  await fakeTool(folder, "aws", [{ pattern, answers: [{ code: 0, stdout: '["vol-1"]', stderr: "" }] }]);
  const oldOutputs = { arn: "arn:aws:eks:us-east-2:123456789012:addon/old/aws-ebs-csi-driver/1" };
  await expect(refuseWhileVolumesExist({ urn: "", id: "", name: "driver", type: "", oldOutputs })).rejects.toThrow(
    "The cluster old still has volumes",
  );
});

test("refuses to delete a cluster that still has volumes of experiments", async () => {
  const describeVolumes = (ids: readonly string[]) => ({
    pattern: "ec2 describe-volumes --region eu-west-1 --filters Name=tag:orrery.dev/cluster,Values=orrery *",
    answers: [{ code: 0, stdout: JSON.stringify(ids), stderr: "" }],
  });
  await fakeTool(folder, "aws", [describeVolumes(["vol-1", "vol-2"])]);
  await expect(requireNoVolumes("orrery", "eu-west-1")).rejects.toThrow(/volumes.*vol-1, vol-2.*orrery destroy/s);
  await fakeTool(folder, "aws", [describeVolumes([])]);
  await requireNoVolumes("orrery", "eu-west-1");
});

describe("the doctor's check of AWS account quotas before a cluster is created", () => {
  const quotas = async () => (await eksModule.preflight(settings)).filter(({ name }) => name.startsWith("quota"));

  test("fails if a quota is too small, and prints the command that raises the quota", async () => {
    await fakeAws("identity", "cluster-none", "quota-small");
    const checks = await quotas();
    expect(checks.map(({ name, status }) => `${name}: ${status}`)).toEqual([
      "quota of vCPUs: fail",
      "quota of elastic IPs: ok",
      "quota of VPCs: ok",
    ]);
    expect(checks[0]).toMatchObject({
      found: "5 in eu-west-1",
      fix: expect.stringContaining("--quota-code L-1216C47A"),
    });
  });

  test("only warns if access to a quota is denied", async () => {
    await fakeAws("identity", "cluster-none", "quota-denied");
    expect(await quotas()).toMatchObject([{ status: "warn" }, { status: "ok" }, { status: "ok" }]);
  });

  test("does not query quotas if the cluster already exists", async () => {
    const calls = await fakeAws("identity", "cluster-active", "quota-small");
    expect(await quotas()).toEqual([]);
    expect((await calls()).filter((call) => call.startsWith("service-quotas"))).toEqual([]);
  });
});
