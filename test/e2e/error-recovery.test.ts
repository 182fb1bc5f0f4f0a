import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CoreV1Api, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { checkout } from "../support/checkout.ts";
import { execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { podProcesses } from "../support/pod-processes.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** A failure must end with a clear error and leave no partially created resources. */
const name = `recovery-${process.pid}`;
const experiment = (network: string, measure = "2s") => `schema: orrery/v1
name: ${name}
network: ${network}
workload:
  workers: 2
  operations: {put: 1}
  arrival: {users: 2}
  phases: {warmup: 1s, measure: ${measure}}
objectives:
  - {metric: lost_writes, max: 0}
`;

const webServers = `schema: orrery/v1
name: ${name}
network:
  system: custom
  image: {packages: [busybox]}
  replicas: 2
  cpu: 50m
  command: [busybox, httpd, -f, -p, "8080", -h, /www]
  files: {/www/index.html: hello}
  ports: {http: 8080}
  operations: {page: {get: /index.html}}
workload: {operations: {page: 1}, arrival: {rate: 10/s}, phases: {warmup: 1s, measure: 3s}}
objectives: [{metric: success_ratio, min: 0.9}]
`;

describe.skipIf(!cluster.available)("error recovery on the local cluster", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-recovery-"));
  });
  afterAll(async () => {
    if (folder !== undefined) {
      await rm(folder, { recursive: true, force: true });
    }
  });

  const namespaces = async () => {
    const config = cluster.config();
    const { items } = await config.makeApiClient(CoreV1Api).listNamespace();
    return items.map((item) => item.metadata?.name);
  };
  const writeExperiment = async (network: string, measure?: string) => {
    const file = join(folder, "experiment.yaml");
    await writeFile(file, experiment(network, measure));
    return file;
  };

  test("reports an image that cannot be pulled before it creates any resource", async () => {
    const file = await writeExperiment("{system: kv, image: '127.0.0.1:1/kv:none'}");
    const outcome = await orrery(["run", file], env);
    expect(outcome.stderr).toMatch(/image 127\.0\.0\.1:1\/kv:none cannot be pulled: .*connection refused/);
    expect(outcome.code).toBe(3);
    expect(await namespaces()).not.toContain(`orrery-${name}`);
  });

  const network = "{system: kv, replicas: 3, storage: 64Mi, cpu: 100m, memory: 128Mi}";

  /** Starts a command in a new process group. */
  const start = (...args: string[]) => {
    const child = spawn(process.execPath, [resolve("cli/orrery.js"), ...args], {
      env: { ...process.env, ...env },
      stdio: ["ignore", "ignore", "pipe"],
      detached: true,
    });
    const output = { stderr: "" };
    child.stderr.on("data", (chunk: Buffer) => {
      output.stderr += chunk.toString();
    });
    const exited = new Promise<number | null>((done) => child.on("close", done));
    return { child, ended: exited, output };
  };

  /** Starts `orrery up` and returns when its namespace exists. */
  const startDeployment = async (file: string) => {
    const { child, ended: exited, output } = start("up", file);
    while (child.exitCode === null && !(await namespaces()).includes(`orrery-${name}`)) {
      await delay(50);
    }
    return { child, ended: exited, output };
  };

  /** Starts `orrery run` and returns when the load has started. */
  const startRun = async (file: string) => {
    const { child, ended: exited, output } = start("run", file, "--results", join(folder, "results"));
    while (child.exitCode === null && !output.stderr.includes("driver workers have joined")) await delay(50);
    await delay(5_000); // Gives the drivers time to produce results.
    return { child, ended: exited, output };
  };

  test("an interrupt during deployment exits with code 130 and leaves a stack that destroy can remove", async () => {
    const file = await writeExperiment(network);
    const { child, ended: exited, output } = await startDeployment(file);
    child.kill("SIGINT");
    expect(await exited, output.stderr).toBe(130);
    expect(output.stderr).toMatch(/interrupted; `orrery destroy <experiment>`/);

    await removeStack(file, env);
    expect(await namespaces()).not.toContain(`orrery-${name}`);
  });

  test("the next `up` completes a deployment whose command was killed, and `up` from another checkout is rejected", async () => {
    const file = await writeExperiment(network);
    const { child, ended: exited, output } = await startDeployment(file);
    expect(child.exitCode, output.stderr).toBeNull();
    process.kill(-(child.pid ?? Number.NaN), "SIGKILL");
    await exited;

    const again = await orrery(["up", file], env);
    expect(again.code, again.stderr).toBe(0);
    expect(again.stderr).toMatch(/was left locked by an interrupted command/);

    const otherCheckout = await checkout(join(folder, "checkout"));
    const refused = await execute(process.execPath, [join(otherCheckout, "cli", "orrery.js"), "up", file], { env });
    expect(refused.code, refused.stderr).toBe(3);
    expect(refused.stderr).toMatch(/is deployed, but its settings file, .*, is not in this project/);

    await removeStack(file, env);
    expect(await namespaces()).not.toContain(`orrery-${name}`);
  });

  test("`run --destroy` removes a network whose first deployment had failed", async () => {
    const file = join(folder, "web.yaml");
    await writeFile(file, webServers);
    const failed = await orrery(["up", file, "--set", "network.command=[busybox, 'false']"], env);
    expect(failed.code, failed.stderr).toBe(4);
    expect(await namespaces()).toContain(`orrery-${name}`);

    expectVerdict(await runExperiment([file, "--results", join(folder, "results"), "--destroy"], env), "pass");
    expect(await namespaces()).not.toContain(`orrery-${name}`);
    await removeStack(file, env);
  });

  test("`orrery destroy` and `pulumi destroy` both fail without losing data if the cluster is unreachable", async () => {
    const file = await writeExperiment(network);
    const deployed = await orrery(["up", file], env);
    expect(deployed.code, deployed.stderr).toBe(0);
    expect((await orrery(["kv", name, "put", "kept", "yes"], env)).code).toBe(0);

    const unreachableKubeconfig = join(folder, "kubeconfig");
    await writeFile(
      unreachableKubeconfig,
      (await readFile(cluster.kubeconfig(), "utf8")).replace(/https:[^"]+/, "https://127.0.0.1:9"),
    );
    // Replaces the kubeconfig only inside a private mount namespace, because other suites are reading the real file.
    const mountScript = 'mount --bind "$0" "$1" && shift && exec "$@"';
    const unshareArgs = ["--mount", "sh", "-c", mountScript, unreachableKubeconfig, cluster.kubeconfig()];
    const refused = await execute("unshare", [...unshareArgs, process.execPath, "cli/orrery.js", "destroy", name], {
      env,
    });
    expect(refused.code, refused.stderr).toBe(3);
    expect(refused.stderr).toMatch(/nothing was changed/);
    const destroy = ["pulumi", "destroy", "--stack", `${name}-local`, "--yes", "--skip-preview", "--non-interactive"];
    const pulumi = JSON.parse((await orrery(["env", "--json"], env)).stdout);
    const failed = await execute("unshare", [...unshareArgs, ...destroy], { env: pulumi });
    expect(failed.code).not.toBe(0);
    expect(failed.stderr + failed.stdout).toContain("127.0.0.1:9");

    const again = await orrery(["up", file], env);
    expect(again.code, again.stderr).toBe(0);
    expect((await orrery(["kv", `${name}-local`, "get", "kept"], env)).stdout).toContain("yes");
    await removeStack(file, env);
  });

  test("`gc` deletes an expired network with data only if --volumes is given, and the stack can be deployed again", async () => {
    const file = await writeExperiment(network);
    const namespaceRef = { name: `orrery-${name}` };
    const core = cluster.config().makeApiClient(CoreV1Api);
    expect((await orrery(["up", file, "--set", "ttl=8h"], env)).code).toBe(0);
    const collect = async (...options: string[]) => {
      const { code, stdout, stderr } = await orrery(["gc", "--target", "local", "--json", ...options], env);
      expect(code, stderr).toBe(0);
      const { found, deleted } = JSON.parse(stdout) as {
        found: { experiment: string; stays?: string }[];
        deleted: string[];
      };
      return { found: found.find(({ experiment }) => experiment === name), deleted };
    };
    expect(await collect("--volumes", "--yes")).toEqual({ found: undefined, deleted: [] });

    const annotations = { "orrery.dev/expires": new Date(Date.now() - 1_000).toISOString() };
    const asMerge = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
    await core.patchNamespace({ ...namespaceRef, body: { metadata: { annotations } } }, asMerge);
    expect(await collect("--yes")).toMatchObject({
      found: { stays: expect.stringContaining("--volumes") },
      deleted: [],
    });
    expect(await collect("--volumes", "--dry-run")).toMatchObject({ found: { volumes: 4 }, deleted: [] });
    expect(await collect("--volumes", "--yes")).toMatchObject({ deleted: [name] });
    expect(await namespaces()).not.toContain(namespaceRef.name);

    const again = await orrery(["up", file], env);
    expect(again.code, again.stderr).toBe(0);
    expect((await core.readNamespace(namespaceRef)).metadata?.annotations?.["orrery.dev/expires"]).toBeUndefined();
    await removeStack(file, env);
  });

  test("a run that is interrupted or loses a driver stops all its drivers and does not affect the next run", async () => {
    const api = cluster.config().makeApiClient(CoreV1Api);
    const driverQuery = { namespace: `orrery-${name}`, labelSelector: "app.kubernetes.io/name=driver" };
    const drivers = async () => {
      const { items } = await api.listNamespacedPod(driverQuery);
      return items.filter(({ status }) => status?.phase === "Running").map(({ metadata }) => metadata?.uid ?? "");
    };
    const long = await writeExperiment(network, "10m");
    const interrupted = await startRun(long);
    expect((await orrery(["destroy", long], env)).stderr).toMatch(/is locked by process \d+/);
    expect(await drivers()).toHaveLength(2);
    interrupted.child.kill("SIGINT");
    expect(await interrupted.ended, interrupted.output.stderr).toBe(130);
    await expect.poll(drivers, { timeout: 60_000, interval: 500 }).toEqual([]);

    const runWithLostDriver = await startRun(long);
    const [lost = "none"] = await drivers();
    for (const folder of await podProcesses(lost)) process.kill(Number(basename(folder)), "SIGKILL");
    expect(await runWithLostDriver.ended, runWithLostDriver.output.stderr).toBe(2);
    expect(runWithLostDriver.output.stderr).toMatch(/judging the partial results of its drivers/);

    const next = await runExperiment([await writeExperiment(network), "--results", join(folder, "results")], env);
    await removeStack(long, env);
    expectVerdict(next, "pass");
  });
});
