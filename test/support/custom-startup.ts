import type { V1Job, V1StatefulSet } from "@kubernetes/client-node";
import { type Deployed, nothingDeployed } from "../../components/kubernetes/deployed.ts";
import type { WrittenExperiment } from "../../schema/experiment.ts";
import { defineExperiment } from "../../schema/load.ts";
import { sampleGraph } from "../../stacks/sample.ts";

export const groups = {
  "full-node": { replicas: 2, ports: { peer: 90 }, volume: { path: "/var/node" } },
  shared: { ports: { peer: 90 }, volume: { path: "/data" } },
};
export const files = { "/genesis.sh": "genesis", "/deploy.sh": "deploy", "/node.conf": "a" };

/** Returns an experiment with a custom network that has two pod groups. `network` overrides its settings. */
export const experimentWith = (network: object) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    network: {
      system: "custom",
      image: "node:1",
      replicas: 2,
      ports: { rpc: 80 },
      volume: { path: "/data" },
      operations: { get: { get: "/" } },
      files,
      groups,
      ...network,
    },
    workload: { operations: { get: 1 }, arrival: { rate: "1/s" }, phases: { measure: "5s" } },
  } as WrittenExperiment);

/** Renders that experiment, and returns its objects and functions that look them up. */
export async function rendered(network: object, deployed: Deployed = nothingDeployed, run?: string) {
  const graph = await sampleGraph(experimentWith(network), { deployed, ...(run && { run }) });
  const resource = (kind: string, name: string) =>
    graph.find(({ inputs }) => inputs.kind === kind && (inputs.metadata as { name?: string }).name === name);
  const find = <Type>(kind: string, name: string) => resource(kind, name)?.inputs as Type | undefined;
  return {
    objects: graph.map(({ inputs }) => inputs),
    resource,
    find,
    pod: (name: string) => find<V1StatefulSet>("StatefulSet", name)?.spec?.template.spec,
    job: (name: string) => find<V1Job>("Job", name)?.spec?.template.spec,
  };
}
