import { z } from "zod";
import type { TargetConnection } from "../../components/cluster-target.ts";
import { imagesNotLoadableError } from "../images.ts";
import { kubeConfigOf, serverVersion } from "../kube-client.ts";
import { defaultKubeconfig } from "../kubeconfig.ts";
import type { TargetModule, TargetSettings } from "../module.ts";
import { clusterOptions } from "../options.ts";
import { contextPreflight } from "./doctor.ts";

/** The CLI side of the `context` target. It uses the existing cluster of a kubeconfig context and creates nothing. */
export const contextModule: TargetModule = {
  takesImages: false,
  options: z.strictObject(clusterOptions),
  managesContext: false,
  missing: ({ context }) =>
    context === undefined
      ? [{ path: "--target", rule: "target context needs a context.", fix: "Add --context <name>." }]
      : [],
  complete: (settings) => settings,
  find: async (settings) => {
    const connection = connectionOf(settings);
    kubeConfigOf(connection);
    return connection;
  },
  prepare: async (settings) => {
    const connection = connectionOf(settings);
    await serverVersion(kubeConfigOf(connection));
    return { connection, networkPolicyEnforced: false, versions: {} };
  },
  load: async (_settings, names) => {
    throw imagesNotLoadableError(names);
  },
  preflight: contextPreflight,
};

function connectionOf({ context }: TargetSettings): TargetConnection {
  return { name: "context", kubeconfig: defaultKubeconfig(), context: context ?? "" };
}
