import { requireImages } from "../targets/images.ts";
import { ingressClass } from "../targets/ingress-class.ts";
import type { TargetProgram, TargetTraits } from "../targets/module.ts";
import { managedKubeconfigProvider } from "../targets/providers.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { kindOptionsOf } from "./options.ts";
import { connectionOf } from "./paths.ts";

const traits: TargetTraits = {
  name: "kind",
  ingressClass,
  storageClass: "standard",
  serviceCidr: "10.96.0.0/16",
  // Docker chooses the node network, so the range is unknown. NetworkPolicies still restrict the ports.
  apiServerCidr: "0.0.0.0/0",
  pullsImages: true,
};

/** The Pulumi side of the `kind` target, for a cluster in the user's Docker. */
export const kindProgram: TargetProgram = {
  traits: () => traits,
  hasFolderVolumes: true,
  create: async (settings, images, scope) => {
    const home = OrreryHome.fromEnvironment();
    return {
      ...traits,
      provider: await managedKubeconfigProvider(connectionOf(home, kindOptionsOf(settings).cluster), scope),
      images: await requireImages({ takesImages: true }, settings, images, home),
    };
  },
};
