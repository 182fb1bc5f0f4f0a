import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { AppsV1Api } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import { createReporter } from "../../engine/events.ts";
import { waitForRollouts } from "../../engine/network/drift/rollouts.ts";
import { storedSettings } from "../../engine/network/pulumi/stack-file.ts";
import { strategicMerge } from "../../engine/save/volume-reader.ts";
import { sessionOf } from "../../engine/session.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { runUntil } from "../support/run-until.ts";
import { succeed, testNetwork } from "../support/saved-runs.ts";
import { temporaryFolder } from "../support/toolchain.ts";
import { expectVerdict } from "../support/verdict.ts";

const aging = "test/e2e/aging-chain.yaml";
const command = (...args: string[]) => orrery(args, cluster.environment());

describe.skipIf(!cluster.available)("a deployed network", () => {
  test("that was changed by hand runs only if the changes are allowed or restored", async () => {
    const { name, args, shell, folder } = await testNetwork(aging, "network.env.NOTE=planned");
    const run = (...flags: string[]) =>
      runExperiment([...args(), "--results", folder, ...flags], cluster.environment());
    const member = { namespace: namespaceOf(name), name: "member" };
    const core = coreApi(cluster.config());
    await succeed("up", ...args());
    await shell("echo kept > /data/mine");
    const changeContainers = async (...containers: object[]) => {
      const body = { spec: { template: { spec: { containers } } } };
      await cluster
        .config()
        .makeApiClient(AppsV1Api)
        .patchNamespacedStatefulSet({ ...member, body }, strategicMerge);
      await waitForRollouts(
        { config: cluster.config(), ...member },
        sessionOf(
          createReporter(() => undefined),
          AbortSignal.timeout(120_000),
        ),
      );
    };
    const setVariable = (variable: string, value: string) =>
      changeContainers({ name: "member", env: [{ name: variable, value }] });
    const readContainers = async () =>
      (await core.readNamespacedPod({ ...member, name: "member-0" })).spec?.containers ?? [];
    const deployed = await readContainers();

    await setVariable("EXTRA", "1");
    const allowed = await run("--drift", "allow");
    expectVerdict(allowed, "pass");
    expect(await succeed("report", name, "--results", folder)).toMatch(/differed\s+from\s+the\s+experiment.*EXTRA/s);

    await setVariable("NOTE", "other");
    const { image, securityContext, resources } = deployed.find((one) => one.name === "member") ?? {};
    const idle = "import signal, sys; signal.signal(signal.SIGTERM, lambda *_: sys.exit()); signal.pause()";
    await changeContainers(
      { name: "member", livenessProbe: { exec: { command: ["python3", "-c", "pass"] }, timeoutSeconds: 30 } },
      { name: "sidecar", image, securityContext, resources, command: ["python3", "-c", idle] },
    );
    await core.deleteNamespacedService(member);
    const settings = await storedSettings(`${name}-local`);
    const refused = await command("run", ...args("seed=7"), "--results", folder);
    expect(refused.code).toBe(3);
    for (const text of [refused.stderr, await succeed("preview", ...args("seed=7"))]) {
      expect(text).toContain('env[NOTE].value is "other" (planned: "planned")');
      expect(text).toContain("Service member is missing");
      expect(text).toContain("containers[sidecar] is {");
      expect(text).toContain("containers[member].livenessProbe");
    }
    expect(await storedSettings(`${name}-local`)).toEqual(settings);

    expectVerdict(await run("--drift", "restore"), "pass");
    expect(await shell("cat /data/mine")).toBe("kept\n");
    expect((await readContainers()).map(({ name, livenessProbe }) => ({ name, livenessProbe }))).toEqual(
      deployed.map(({ name, livenessProbe }) => ({ name, livenessProbe })),
    );
    const variables = await succeed(
      "exec",
      "-e",
      name,
      "member-0",
      "--container",
      "member",
      "--",
      "python3",
      "-c",
      "import os; print(os.environ)",
    );
    expect(variables).toContain("'NOTE': 'planned'");
    expect(variables).not.toContain("EXTRA");
  });

  test("gives its run to a colleague who has only a kubeconfig", async () => {
    const { name, args, folder } = await testNetwork(aging);
    await (await runUntil(["run", ...args(), "--results", folder], /driver workers have joined/))();
    const elsewhere = await temporaryFolder();
    const env = { ORRERY_HOME: join(elsewhere, "home"), KUBECONFIG: cluster.kubeconfig() };
    const flags = ["--context", cluster.config().getCurrentContext(), "--results", elsewhere, "--json"];
    const collected = await orrery(["collect", name, ...flags], env);
    expect(collected.stdout, collected.stderr).toContain("verdict");
    const { run, verdict, environment } = JSON.parse(collected.stdout);
    expect(environment).toMatchObject({ target: "local", versions: { pulumi: expect.any(String) } });
    expect(JSON.parse(await succeed("report", join(elsewhere, name, run), "--json"))).toMatchObject({ run, verdict });
    expect(existsSync(env.ORRERY_HOME)).toBe(false);
  });

  test("survives a resumed sweep with --destroy, if the user has deployed it in the meantime", async () => {
    const { name, args, shell, folder } = await testNetwork(aging);
    const file = join(folder, "sweep.yaml");
    await writeFile(
      file,
      JSON.stringify({ schema: "orrery/study/v1", experiment: resolve(aging), set: { name }, repeat: 1 }),
    );
    const sweep = ["study", file, "--destroy", "--results", folder];
    await (await runUntil(sweep, /driver workers have joined/))();
    await succeed("up", ...args());
    await shell("echo kept > /data/mine");
    expect((await command(...sweep)).stderr).toContain("is kept with its data");
    expect(await shell("cat /data/mine")).toBe("kept\n");
  });

  test("is not saved if its program keeps the data outside the volume", async () => {
    const script = "exec(open('/chain.py').read().replace('/data', '/tmp'))";
    const { name, run, shell, file } = await testNetwork(aging, `network.command=[python3, -c, "${script}"]`);
    expectVerdict(await run(), "pass");
    const readPod = () =>
      coreApi(cluster.config()).readNamespacedPod({ namespace: namespaceOf(name), name: "member-0" });
    const { metadata } = await readPod();
    expect(await command("save", name, file)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("hold no data"),
    });
    expect((await readPod()).metadata).toEqual(metadata);

    await shell("echo configuration > /data/unrelated");
    expect(await command("save", name, file)).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/after the members' restart.*lost/),
    });
    expect(existsSync(file)).toBe(false);
  });
});
