import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CoreV1Api, StorageV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildImages, toolsForImages } from "../../../images/build.ts";
import { storageClassName } from "../../../local/cluster/config.ts";
import { importImages } from "../../../local/cluster/index.ts";
import type { Check } from "../../../toolchain/doctor.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { imageTools, resolveTools } from "../../../toolchain/toolchain.ts";
import { cluster } from "../../support/cluster.ts";
import { serveApiEndpoint } from "../../support/eks/api-endpoint.ts";
import { EmulatedAws, hasAwsEmulator } from "../../support/eks/emulated-aws.ts";
import { parseRun } from "../../support/run-experiment.ts";
import { expectVerdict, measure } from "../../support/verdict.ts";

const region = "us-gov-west-1";
const name = `eks-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload: {operations: {put: 1, get: 1}, arrival: {rate: 20/s}, phases: {warmup: 1s, measure: 15s}}
faults: [{at: 2s, kind: kill, target: {role: follower}}]
`;

/** Loads images into the embedded cluster, which stands for pulling them from ECR, and returns the options that name them. */
async function loadImages(): Promise<string[]> {
  const home = new OrreryHome({ root: cluster.home(), cache: cluster.environment().ORRERY_CACHE ?? "" });
  const names = ["kv", "driver", "shell"] as const;
  const built = await buildImages(home, await resolveTools(home, [...imageTools, ...toolsForImages(names)]), names);
  await importImages(home, built);
  return built.flatMap((image) => ["--image", `${image.name}=${image.reference}`]);
}

/** The real AWS CLI finds an emulated cluster, whose endpoint leads to the embedded cluster. */
describe.skipIf(!hasAwsEmulator || !cluster.available)("the eks target", () => {
  let aws: EmulatedAws;
  let endpoint: Awaited<ReturnType<typeof serveApiEndpoint>>;
  let images: string[];
  let file: string;
  const storage = () => cluster.config().makeApiClient(StorageV1Api);

  beforeAll(async () => {
    aws = await EmulatedAws.start();
    endpoint = await serveApiEndpoint(aws, cluster.config());
    images = await loadImages();
    file = join(aws.folder, "experiment.yaml");
    await writeFile(file, experiment);
    const local = await storage().readStorageClass({ name: storageClassName });
    await storage().createStorageClass({ body: { ...local, metadata: { name: "gp3" } } });
  });
  afterAll(async () => {
    endpoint?.close();
    await aws?.stop();
    await storage().deleteStorageClass({ name: "gp3" });
  });

  const orrery = async (...args: string[]) => {
    const { code, ...output } = await aws.run("node", [
      "cli/orrery.js",
      ...args,
      "--target",
      "eks",
      "-T",
      `region=${region}`,
    ]);
    return { code: code ?? -1, ...output };
  };
  const doctor = async (...args: string[]): Promise<Record<string, Check>> => {
    const checks: Check[] = JSON.parse((await orrery("doctor", ...args, "--json")).stdout);
    return Object.fromEntries(checks.map((check) => [check.name, check]));
  };
  const namespaces = async () =>
    (await cluster.config().makeApiClient(CoreV1Api).listNamespace()).items.map(({ metadata }) => metadata?.name);

  test("doctor checks the credentials and the quotas in the given region while there is no cluster", async () => {
    expect(await doctor()).toMatchObject({
      credentials: { status: "ok", found: expect.stringContaining("arn:aws-us-gov:") },
      cluster: { status: "fail", fix: expect.stringContaining("orrery eks up") },
      "quota of VPCs": { found: expect.any(String) },
    });
    expect(new Set(aws.takeCalls().map((call) => call.region))).toEqual(new Set([region]));
  });

  test("doctor and gc reach a cluster that is being updated", async () => {
    const role = ["--role-arn", "arn:aws-us-gov:iam::123456789012:role/cluster"];
    await aws.cli(region, "eks", "create-cluster", "--name", "orrery", ...role, "--resources-vpc-config", "{}");
    const certificate_authority = { data: endpoint.certificateAuthority };
    await aws.set(region, "clusters/orrery", { status: "UPDATING", certificate_authority });
    const checks = await doctor(file, ...images);
    expect(Object.values(checks).filter(({ status }) => status === "fail")).toEqual([]);
    expect(checks).toMatchObject({ storage: { status: "ok" }, permissions: { status: "ok" } });
    expect((await orrery("gc", "--dry-run")).stdout).toMatch(/no expired or orphaned networks found|deleted: nothing/);
    await aws.set(region, "clusters/orrery", { status: "ACTIVE" });
  });

  test("a run passes with tokens from the AWS CLI, and destroy removes its network", async () => {
    const result = await measure(async () =>
      parseRun(await orrery("run", file, ...images, "--results", aws.folder, "--json")),
    );
    expect(await namespaces()).toContain(`orrery-${name}`);
    const destroyed = await orrery("destroy", file, "--remove");
    expect(destroyed.code, destroyed.stderr).toBe(0);
    expect(await namespaces()).not.toContain(`orrery-${name}`);
    expect(endpoint.connections.accepted).toBeGreaterThan(0);
    expect(endpoint.connections.rejected).toBe(0);
    expectVerdict(result, "pass");
  });
});
