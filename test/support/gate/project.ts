/** The user's project: its files in two checkouts, and its Pulumi program. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { Network } from "../../../library/pulumi/network.ts";
import { Run } from "../../../library/pulumi/run.ts";
import type { Settings, Step } from "./steps.ts";
import { ignoredFields } from "./steps.ts";
import { addresses, cluster, folder, networkName } from "./world.ts";

export const releaseKinds = ["resource", "child", "gate", "apply"] as const;

const checkerOf = (version: string) => `export default {
  name: "rule",
  title: "Rule",
  metrics: { rule_violations: { kind: "count", text: "violations of the rule" } },
  violations: { "rule-violation": { description: "A member broke the rule.", metric: "rule_violations", max: 0 } },
  record: () => ({ finish: () => ({ observations: "checker=${version};" }) }),
  judge: () => ({ metrics: { rule_violations: 0 }, violations: [], coverage: "" }),
};
`;

function experimentOf({ source, candidate, rate }: Settings): string {
  const imageOf = (name: string) =>
    source === "tag" ? `${addresses.registry}/store:${name}` : `{files: {/app/build: ../app/${name}}}`;
  return `schema: orrery/v1
name: ${networkName}
network:
  system: custom
  image: ${imageOf("build")}
  replicas: 1
  command: [/app/build]
  files: {/etc/store.conf: !file store.conf}
  ports: {http: 8080}
  volume: {path: /data, storage: 64Mi}
  operations:
    put: {put: "/kv/{key}", body: "{value}", writes: true}
    get: {get: "/kv/{key}", reads: body}
workload: {operations: {put: 1, get: 1}, arrival: {rate: ${rate}/s}, phases: {warmup: 1s, measure: 60s}, workers: 1}
actions: ${candidate === "none" ? "[]" : `[{at: 2s, upgrade: {image: ${imageOf("candidate")}}}]`}
objectives: [{metric: success_ratio, min: 0.95}]
`;
}

/**
 * Writes the checkout and pushes the tags. The files of the images are outside the folder of the program. A process registers
 * a checker only once, so the checkouts share its file.
 *
 * @returns the folder of the program
 */
export function checkOut(settings: Settings): string {
  const { checkout, build, candidate, file, checker } = settings;
  const files = {
    "rule.js": checkerOf(checker),
    "orrery.config.js": 'export default { checkers: [new URL("./rule.js", import.meta.url)] };\n',
    "package.json": '{ "type": "module" }\n',
    [`${checkout}/app/build`]: build,
    [`${checkout}/app/candidate`]: candidate,
    [`${checkout}/infra/Pulumi.yaml`]: "name: shop\nruntime: nodejs\n",
    [`${checkout}/infra/store.conf`]: `file=${file};`,
    [`${checkout}/infra/store.yaml`]: experimentOf(settings),
  };
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  cluster.registry.push("build", build);
  cluster.registry.push("candidate", candidate);
  return join(folder, checkout, "infra");
}

/** Declares a network, a run, and one release of `content` for each way of depending on the run. */
export function program(settings: Settings, content: string, { mistake, ignore }: Step) {
  const { drift, fresh, discardData, removeAfterPass, trigger } = settings;
  const misspelled: object = { trigers: [] };
  const ignoreChanges: pulumi.ResourceTransformation = ({ props, opts }) =>
    ignore !== undefined && props.kind === ignoredFields[ignore].kind
      ? { props, opts: pulumi.mergeOptions(opts, { ignoreChanges: [ignoredFields[ignore].path] }) }
      : undefined;
  const network = new Network(
    networkName,
    { file: "store.yaml", adopt: true, discardData, ...(mistake === "network" && misspelled) },
    { transformations: [ignoreChanges] },
  );
  const run = new Run("smoke", {
    network,
    triggers: [trigger],
    ...(drift !== "refuse" && { drift }),
    ...(fresh && { fresh, removeAfterPass }),
    ...(mistake === "run" && misspelled),
  });
  const provider = new k8s.Provider("production", { kubeconfig: addresses.kubeconfig, enableConfigMapMutable: true });
  const release = (kind: (typeof releaseKinds)[number], value: pulumi.Input<string>, opts = {}) => {
    const metadata = { name: `release-${kind}`, namespace: "default" };
    return new k8s.core.v1.ConfigMap(metadata.name, { metadata, data: { content: value } }, { provider, ...opts });
  };
  release("resource", content, { dependsOn: run });
  const parent = new pulumi.ComponentResource("shop:index:Release", "release-component", {}, { dependsOn: run });
  release("child", content, { parent });
  release("gate", run.gate(content));
  run.verdict.apply(() => void release("apply", content));
  return { content, verdict: run.verdict, approved: run.gate(content), testedImages: run.testedImages };
}
