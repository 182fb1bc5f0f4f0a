import { z } from "zod";
import type { TargetSettings } from "../targets/module.ts";
import { numberOption } from "../targets/options.ts";

const size = /^[1-9]\d*(m|mb|g|gb)$/;

/** The `--target-option` values for minikube. The default sizes are those that Kaleido used for its Quorum network. */
export const minikubeOptions = z.strictObject({
  profile: z
    .string()
    .regex(/^[a-zA-Z0-9][a-zA-Z0-9-]+$/, "is not a profile name; use letters, digits and -")
    .default("orrery")
    .describe("profile name, also used as the kubeconfig context (default: orrery)"),
  cpus: numberOption(999).prefault("4").describe("CPUs per node (default: 4)"),
  memory: z
    .string()
    .regex(size, "is not an amount of memory, e.g. 4096mb or 4g")
    .default("4096mb")
    .describe("memory per node (default: 4096mb)"),
  disk: z
    .string()
    .regex(size, "is not a disk size, e.g. 64g")
    .default("64g")
    .describe("disk size per node (default: 64g)"),
  nodes: numberOption(99).prefault("1").describe("number of nodes (default: 1); new clusters are created with one"),
  kubernetes: z
    .string()
    .regex(/^v\d+\.\d+\.\d+$/, "is not a version, e.g. v1.34.2")
    .optional()
    .describe("Kubernetes version (default: chosen by minikube)"),
  cni: z
    .enum(["auto", "bridge", "calico", "cilium", "flannel", "kindnet"], "is not one of minikube's network plugins")
    .default("auto")
    .describe("network plugin (default: chosen by minikube); calico, cilium and kindnet enforce NetworkPolicies"),
  mount: z
    .string()
    .regex(/^[^:]+:\/[^:]+$/, "is not <host folder>:<absolute node folder>")
    .optional()
    .describe("host folder to mount into the nodes, as /host/path:/node/path"),
});

export type MinikubeOptions = z.output<typeof minikubeOptions>;

/**
 * Returns the minikube options of validated target settings. `--context` also selects the profile, because minikube
 * gives both the same name.
 */
export function minikubeOptionsOf({ options, context }: TargetSettings): MinikubeOptions {
  const read = minikubeOptions.parse(options);
  return { ...read, profile: context || read.profile };
}

/** Converts a size such as `4096mb` or `4g` to megabytes. As in minikube, 1g is 1024m. */
export function megabytes(text: string): number {
  return Number.parseInt(text, 10) * (/gb?$/.test(text) ? 1024 : 1);
}

/** Converts the size options to megabytes, the unit that minikube reports. */
export function inMegabytes(options: TargetSettings["options"]): TargetSettings["options"] {
  const sizes = ["memory", "disk"].flatMap((key) =>
    options[key] === undefined ? [] : [[key, `${megabytes(options[key])}mb`]],
  );
  return { ...options, ...Object.fromEntries(sizes) };
}
