import { randomBytes } from "node:crypto";
import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { selectorOf } from "../../components/kubernetes/labels.ts";
import { namespaceOf } from "../../components/names.ts";
import { planRun } from "../../components/workload/run-spec.ts";
import { runToken } from "../../schema/derived-keys.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { runStatusSchema, runTokenHeader } from "../../schema/run/conductor-api.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { freePorts } from "../../test/support/ports.ts";
import type { FakeCluster } from "../../test/support/stubs/fake-nodes.ts";
import { SimulatedAgents } from "../../test/support/stubs/simulated-agents.ts";
import { startKubeletProxy, startSharedStore } from "../../test/support/stubs/simulated-members.ts";
import { type ProcessUsage, spawnMeasured } from "./measure.ts";

export const simulatedRunId = "20260115-120000";

/** Runs the real conductor and driver against a network on fake nodes, and stores the results in `runFolder`. */
export async function simulateRun(
  { experiment, source }: LoadedExperiment,
  cluster: FakeCluster,
  { folder, runFolder, memberPort }: { folder: string; runFolder: string; memberPort: number },
): Promise<Record<"conductor" | "driver", ProcessUsage>> {
  const agents = new SimulatedAgents();
  const [store, proxy, [port]] = await Promise.all([
    startSharedStore(memberPort),
    startKubeletProxy(cluster.server),
    freePorts(1),
    agents.start(cluster.nodes),
  ]);
  const namespace = namespaceOf(experiment.name);
  const key = randomBytes(32).toString("hex");
  const spec = planRun(experiment, simulatedRunId, {
    namespace,
    endpoints: Array.from({ length: systemOf(experiment.network).members(experiment.network) }, (_, ordinal) => {
      return { group: "member", ordinal, pod: `member-${ordinal}`, url: store.url };
    }),
    podSelector: selectorOf({ instance: experiment.name, name: "custom", component: "network" }),
    conductorUrl: `http://127.0.0.1:${port}`,
    linkAgents: { host: "agents", port: agents.port },
  });
  const files = { "spec.json": JSON.stringify(spec), key, token: runToken(key, simulatedRunId) };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const configMap = { metadata: { name: `run-${simulatedRunId}` }, data: { "spec.json": files["spec.json"] } };
  await cluster.server.send("POST", `/api/v1/namespaces/${namespace}/configmaps`, configMap);

  const conductor = spawnMeasured(["workloads/conductor.ts"], {
    ORRERY_DATA_DIR: folder,
    ORRERY_RUN_KEY_FILE: join(folder, "key"),
    ORRERY_NAMESPACE: namespace,
    ORRERY_KUBERNETES_URL: proxy.url,
    ORRERY_KUBERNETES_TOKEN_FILE: join(folder, "token"),
    ORRERY_HTTP_HOST: "127.0.0.1",
    ORRERY_HTTP_PORT: String(port),
    BENCHMARK_AGENTS: agents.addresses.join(),
  });
  const driver = spawnMeasured(["workloads/driver.ts"], {
    ORRERY_RUN_SPEC: join(folder, "spec.json"),
    ORRERY_RUN_TOKEN_FILE: join(folder, "token"),
    JOB_COMPLETION_INDEX: "0",
    POD_NAME: "driver",
    NODE_NAME: "node-0",
  });
  const over = new AbortController();
  // The CLI polls the status at this rate, so the polling is part of the conductor's load.
  const pollStatus = async () => {
    const headers = { [runTokenHeader]: files.token };
    for (let state = ""; state !== "complete" && !over.signal.aborted; await delay(500)) {
      const response = await fetch(`${spec.conductorUrl}/v1/runs/${simulatedRunId}/status?brief`, { headers }).catch(
        () => undefined,
      ); // The conductor may still be starting.
      if (response?.ok) state = runStatusSchema.parse(await response.json()).state;
    }
    conductor.stop();
  };
  try {
    const [conductorUsage, driverUsage] = await Promise.all([conductor.usage, driver.usage, pollStatus()]);
    await cp(join(folder, "runs", simulatedRunId, "files"), runFolder, { recursive: true });
    await writeFile(join(runFolder, "experiment.yaml"), source);
    return { conductor: conductorUsage, driver: driverUsage };
  } finally {
    over.abort();
    for (const part of [conductor, driver, store, proxy, agents]) part.stop();
  }
}
