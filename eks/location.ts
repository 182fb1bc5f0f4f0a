import { join } from "node:path";
import { parse, stringify } from "yaml";
import { z } from "zod";
import type { TargetConnection } from "../components/cluster-target.ts";
import type { TargetSettings } from "../targets/module.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { defaultClusterName } from "./settings.ts";

/**
 * The EKS cluster that the target settings select, and Orrery's kubeconfig for it. The user's kubeconfig is not
 * modified.
 */
export interface EksLocation {
  readonly cluster: string;
  readonly region: string;
  readonly connection: TargetConnection;
}

const kubeconfigSchema = z.looseObject({
  users: z.array(
    z.looseObject({ user: z.looseObject({ exec: z.looseObject({ env: z.unknown().optional() }).optional() }) }),
  ),
});

/**
 * Removes the AWS profile from a kubeconfig, so that the AWS CLI issues tokens with the credentials of the current
 * user.
 */
export function withoutProfile(text: string): string {
  const config = kubeconfigSchema.parse(parse(text));
  for (const { user } of config.users) delete user.exec?.env;
  return stringify(config);
}

export function eksLocationOf({ options }: Pick<TargetSettings, "options">): EksLocation {
  const { cluster = defaultClusterName, region = "" } = options;
  const kubeconfig = join(OrreryHome.fromEnvironment().root, "eks", region, cluster, "kubeconfig");
  return { cluster, region, connection: { name: "eks", kubeconfig, context: `eks-${cluster}` } };
}
