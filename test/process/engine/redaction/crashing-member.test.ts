import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createReporter } from "../../../../engine/events.ts";
import { withStartupWatch } from "../../../../engine/run/deploy/deploy.ts";
import { sessionOf } from "../../../../engine/session.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { orrery } from "../../../support/cli.ts";
import { stubApiServer } from "../../../support/stubs/https-server.ts";
import { writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

const secret = "Canary-wren-71";
const redactedLine = "cannot open the database with 5ec2e75ec2e75e";
const context = "stub";

/** Starts a cluster whose only member has crashed after it printed a Secret, and returns the path of its kubeconfig. */
async function clusterWithCrashingMember(folder: string): Promise<string> {
  const terminated = { exitCode: 1, reason: "Error", finishedAt: new Date(Date.now() + 1_000) };
  const state = { waiting: { reason: "CrashLoopBackOff" } };
  const pod = {
    metadata: { name: "member-0", namespace: "orrery-kv", uid: "u", creationTimestamp: new Date() },
    spec: { containers: [{ name: "member", image: "node:1" }] },
    status: { containerStatuses: [{ name: "member", restartCount: 1, state, lastState: { terminated } }] },
  };
  const probe = { type: "Warning", reason: "Unhealthy", message: `probe: ${secret}`, involvedObject: { uid: "u" } };
  const lists: Readonly<Record<string, object[]>> = {
    pods: [pod],
    events: [{ ...probe, metadata: {} }],
    secrets: [{ metadata: { name: "secret-0" }, data: { password: btoa(secret) } }],
  };
  const config = await stubApiServer(({ url = "" }, response) => {
    const resource = url.split("?")[0]?.split("/").at(-1) ?? "";
    response.setHeader("content-type", resource === "log" ? "text/plain" : "application/json");
    response.end(
      resource === "log"
        ? `cannot open the database with ${secret}\n`
        : JSON.stringify({ items: lists[resource] ?? [] }),
    );
  });
  return await writeKubeconfig(join(folder, "kubeconfig"), context, config.getCurrentCluster()?.server ?? "");
}

async function temporaryHome(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-redaction-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

test("the warning about a member that crashes at startup has its log without the Secret", async () => {
  const kubeconfig = await clusterWithCrashingMember(await temporaryHome());
  const warned = new AbortController();
  const session = sessionOf(createReporter((event) => event.type === "warning" && warned.abort(event.text)));
  const connection = { name: "context", kubeconfig, context } as const;
  const network = { ...session, connection, loaded: await loadExperiment("examples/kv.yaml") };
  await withStartupWatch(network, warned.signal, async () => void (await once(warned.signal, "abort")));
  expect(warned.signal.reason).toContain(redactedLine);
});

test("`orrery pods` prints that member's log and events without the Secret", async () => {
  const home = await temporaryHome();
  const environment = { ORRERY_HOME: home, KUBECONFIG: await clusterWithCrashingMember(home) };
  const { stdout, stderr } = await orrery(["pods", "member-0", "--context", context], environment);
  expect(stdout, stderr).toContain(redactedLine);
  expect(stdout).toContain("Unhealthy: probe: 5ec2e7");
  expect(stdout + stderr).not.toContain("Canary");
});
