import * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget } from "../components/cluster-target.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { requireImages } from "../targets/images.ts";
import { ingressClass } from "../targets/ingress-class.ts";
import type { TargetProgram, TargetTraits } from "../targets/module.ts";
import { clusterProvider } from "../targets/providers.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { localNodesCidr } from "../toolchain/proxy.ts";
import { serviceCidr } from "./cluster/addresses.ts";
import { storageClassName } from "./cluster/config.ts";
import { awaitClusterStatus } from "./cluster/index.ts";

const traits: TargetTraits = {
  name: "local",
  ingressClass,
  storageClass: storageClassName,
  serviceCidr,
  apiServerCidr: localNodesCidr,
  pullsImages: false,
};

/** The Pulumi side of the `local` target, for this machine's embedded cluster. */
export const localProgram: TargetProgram = {
  traits: () => traits,
  create: async (settings, images, scope): Promise<ClusterTarget> => {
    const home = OrreryHome.fromEnvironment();
    const cluster = await awaitClusterStatus(home);
    // A preview changes nothing, so it is also allowed on a cluster that an earlier Orrery version started.
    if (cluster.state !== "running" && !(cluster.state === "outdated" && pulumi.runtime.isDryRun())) {
      throw new EnvironmentError(
        `The local cluster ${cluster.name} of ${home.root} is ${cluster.state}.`,
        "Start it with `npx orrery local up`.",
      );
    }
    return {
      ...traits,
      provider: clusterProvider(cluster.context, cluster.kubeconfigPath, scope),
      images: await requireImages({ takesImages: true }, settings, images, home),
    };
  },
};
