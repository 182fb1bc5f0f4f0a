import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { containerOf, podOf, readOnlyMounts } from "../kubernetes/pod.ts";
import { bootstrapVariables, resourcesOrDefaults } from "./pod.ts";
import { bootstrapSelector } from "./policies.ts";
import type { CeramicScope } from "./scope.ts";

/** The maximum time for the peers to respond and connect to each other, in seconds. */
const deadlineSeconds = 300;
const peersPath = "/keramik-peers";

/**
 * Creates the Job that connects the peers. Its name contains a hash of the peers and the method, so changing either
 * creates a new Job.
 *
 * @returns the Job, which completes when every peer has at least one connection, or undefined if no bootstrap is
 * planned
 */
export function createBootstrap(
  { name, args, plan, peers: { labels }, parent }: CeramicScope,
  list: pulumi.Output<string>,
  sets: readonly pulumi.Resource[],
): k8s.batch.v1.Job | undefined {
  const { bootstrap } = plan;
  if (bootstrap === undefined) return undefined;
  const { network } = args.experiment;
  const { image, imagePullPolicy } = network.bootstrap;
  const jobLabels = { ...labels, ...bootstrapSelector(args.experiment.name) };
  return new k8s.batch.v1.Job(
    `${name}-bootstrap`,
    {
      metadata: {
        name: bootstrap.name,
        namespace: args.namespace.created,
        labels: jobLabels,
        // A failed Job never recovers, so the next update must replace it.
        annotations: { "pulumi.com/replaceUnready": "true" },
      },
      spec: {
        backoffLimit: 4,
        activeDeadlineSeconds: deadlineSeconds,
        template: {
          metadata: { labels: jobLabels },
          spec: podOf({
            restartPolicy: "Never",
            containers: [
              containerOf({
                name: "bootstrap",
                image: image ?? args.target.images("ceramic"),
                imagePullPolicy,
                // A custom image must be Keramik's runner or accept the same arguments.
                ...(image === undefined
                  ? { command: ["/usr/local/bin/node", "nodes/ceramic/bootstrap.ts"] }
                  : { args: ["bootstrap"] }),
                env: [
                  ...bootstrapVariables(bootstrap),
                  { name: "BOOTSTRAP_PEERS_PATH", value: `${peersPath}/peers.json` },
                ],
                resources: resourcesOrDefaults({}, { cpu: 0.05, memory: 128 * 2 ** 20 }, network.devMode),
                volumeMounts: readOnlyMounts({ peers: peersPath }),
              }),
            ],
            volumes: [{ name: "peers", configMap: { name: list } }],
          }),
        },
      },
    },
    { parent, dependsOn: [...sets], customTimeouts: { create: `${deadlineSeconds + 60}s` } },
  );
}
