import { z } from "zod";
import type { KindOptions } from "./options.ts";

/**
 * Returns the kind configuration (`kind.x-k8s.io/v1alpha4`) of the cluster. It can be written as JSON, which is valid
 * YAML.
 */
export function clusterConfig(options: KindOptions): object {
  const image = options["node-image"];
  const ports = [
    { containerPort: 80, hostPort: options["http-port"] },
    { containerPort: 443, hostPort: options["https-port"] },
  ].filter((port) => port.hostPort !== undefined);
  const controlPlane = {
    role: "control-plane",
    image,
    labels: { "ingress-ready": "true" },
    ...(ports.length === 0
      ? {}
      : { extraPortMappings: ports.map((port) => ({ ...port, listenAddress: "127.0.0.1", protocol: "TCP" })) }),
  };
  return {
    kind: "Cluster",
    apiVersion: "kind.x-k8s.io/v1alpha4",
    name: options.cluster,
    featureGates: { MaxUnavailableStatefulSet: true },
    networking: { apiServerAddress: "127.0.0.1", podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16" },
    nodes: [controlPlane, ...Array.from({ length: options.nodes - 1 }, () => ({ role: "worker", image }))],
  };
}

const nodeSchema = z.object({
  image: z.string(),
  extraPortMappings: z.array(z.object({ containerPort: z.number(), hostPort: z.number() })).default([]),
});
const storedConfigSchema = z.object({ nodes: z.tuple([nodeSchema], nodeSchema) });

/** Recovers the options from a {@link clusterConfig} result, as `--target-option` strings. */
export function optionsFromKindConfig(config: unknown): Readonly<Record<string, string>> {
  const { nodes } = storedConfigSchema.parse(config);
  const [{ image, extraPortMappings }] = nodes;
  const port = (of: number) => extraPortMappings.find(({ containerPort }) => containerPort === of)?.hostPort ?? "";
  return {
    nodes: String(nodes.length),
    "http-port": String(port(80)),
    "https-port": String(port(443)),
    "node-image": image,
  };
}
