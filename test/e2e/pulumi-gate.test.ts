/** The ways in which an untested build could get past a `Run`. The suite `gate-model` combines them at random. */

import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { AppsV1Api } from "@kubernetes/client-node";
import { describe, expect, onTestFinished, test } from "vitest";
import { coreApi } from "../../targets/kube-client.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { expectNewRunForNewCandidate, expectNoReleaseOfSkippedSteps, openGatedStore } from "../support/gated-store.ts";
import { startRegistry } from "../support/loopback-registry.ts";
import { succeed } from "../support/saved-runs.ts";
import { temporaryFolder } from "../support/toolchain.ts";

const namespace = "orrery-gated-store";
const openStore = () => openGatedStore("local", { ...cluster.environment(), KUBECONFIG: cluster.kubeconfig() });

describe.skipIf(!cluster.available)("a Run as the gate of a release", () => {
  test("releases nothing if a flag skips the members or the run, or after a failure", async () => {
    const store = await openStore();
    const { env, pulumi, attempt, outputs, runCount, expectHeldBack } = store;
    await expectNoReleaseOfSkippedSteps(store);
    expect(await outputs()).toMatchObject({ verdict: "invalid", namespace });

    await expectHeldBack("good", /error: run smoke: FAIL: the run failed because/);
    expect(await outputs()).toMatchObject({ verdict: "fail", released: "good" });
    const runs = await runCount();
    env.RUN_NAME = "renamed";
    await expectHeldBack("good", /error: run renamed: FAIL/, "--continue-on-error");
    expect(await attempt("preview")).toMatchObject({ code: 1, text: expect.stringContaining("FAIL") });

    await store.build("good again");
    await pulumi("refresh", "--yes", "--run-program");
    await pulumi("destroy", "--yes", "--run-program");
    expect(await runCount()).toBe(runs);
  });

  test("tests a rebuilt upgrade candidate, on members whose earlier upgrade it has undone", async () => {
    await expectNewRunForNewCandidate(await openStore());
  });

  test("tests the new content of a moved tag, and outputs its digest", async () => {
    const { env, folder, up, build, outputs, expectHeldBack } = await openStore();
    const home = OrreryHome.fromEnvironment({ ...process.env, ...cluster.environment() });
    const registry = await startRegistry(home, await temporaryFolder());
    onTestFinished(registry.stop);
    /** Pushes the current build under a fixed tag, and returns its reference by digest. */
    const push = async (): Promise<string> => {
      const printed = await succeed("images", "push", registry.address, join(folder, "store.yaml"), "--insecure");
      const [, name, digest] = /\/(custom\S+)@(sha256:\w+)/.exec(printed) ?? expect.fail(printed);
      const manifests = `http://${registry.address}/v2/${name}/manifests`;
      const accept = "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json";
      const manifest = await fetch(`${manifests}/${digest}`, { headers: { accept } });
      const headers = { "content-type": String(manifest.headers.get("content-type")) };
      await fetch(`${manifests}/main`, { method: "PUT", headers, body: await manifest.text() });
      env.IMAGE = `${registry.address}/${name}:main`;
      return `${env.IMAGE}@${digest}`;
    };
    const good = await push();
    await up();
    expect((await outputs()).testedImages).toEqual({ network: good });
    await build("refuses-writes");
    await push();
    await expectHeldBack("good", /FAIL: the run failed/);
    expect((await outputs()).testedImages).toEqual({ network: good });
  });

  test("states that it ran on older data, and starts on a new network with `fresh`", async () => {
    const { env, up, pulumi, build, outputs, runCount, expectReleased, expectHeldBack } = await openStore();
    await up();
    expect((await outputs()).conclusion).not.toMatch(/data from before|Resource options/);
    Object.assign(env, { PROTECT: "yes", TOKEN: "second-token" });
    await build("cannot-initialize");
    const [, report = ""] = /data from before this run\. See (\S+)/.exec(await up()) ?? expect.fail("no caveat");
    expect(JSON.parse(await readFile(join(dirname(report), "environment.json"), "utf8"))).toMatchObject({
      data: "kept",
      tested: { fresh: false, programs: { "image network": expect.any(String) } },
    });
    env.PROTECT = "";
    await up();
    expect((await outputs()).conclusion).not.toContain("Resource options");

    env.RUN = JSON.stringify({ fresh: true, removeAfterPass: true });
    await pulumi("preview");
    await expectHeldBack("cannot-initialize", /FAIL: the run failed/);
    await build("good");
    await up();
    await expectReleased("good");
    const runs = await runCount();
    await pulumi("up", "--yes", "--expect-no-changes");
    await up("--refresh");
    env.TEAM = "storage";
    await up();
    expect(await runCount()).toBe(runs);
    const apps = cluster.config().makeApiClient(AppsV1Api);
    expect((await apps.readNamespacedStatefulSet({ namespace, name: "member" })).spec?.replicas).toBe(0);
    const { items } = await coreApi(cluster.config()).listNamespacedPersistentVolumeClaim({ namespace });
    expect(items.map(({ metadata }) => metadata?.name)).toEqual([expect.not.stringContaining("member")]);
  });

  test("ends an inline program of the Automation API when it closes", async () => {
    const { env, folder, build } = await openStore();
    await build("refuses-writes");
    const script = `
        import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
        const program = async () => ({ ...(await import("./index.mts")) });
        const stack = await LocalWorkspace.selectStack({ projectName: "testnet", stackName: "local", program }, { workDir: "." });
        await stack.up().then(() => console.log("released"), (error) => console.log(String(error)));`;
    const { code, stdout, stderr } = await execute(process.execPath, ["--input-type=module", "--eval", script], {
      cwd: folder,
      env,
    });
    expect(stdout, stderr).toContain("FAIL: the run failed");
    expect(code).toBe(0);
  });
});
