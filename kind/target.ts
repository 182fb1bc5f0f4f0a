import { requireImages } from "../targets/images.ts";
import { ingressClass } from "../targets/ingress-class.ts";
import type { TargetProgram, TargetTraits } from "../targets/module.ts";
import { keptProvider } from "../targets/program-parts.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { kindOptionsOf } from "./options.ts";
import { connectionOf } from "./paths.ts";

const traits: TargetTraits = {
  name: "kind",
  ingressClass,
  storageClass: "standard",
  serviceCidr: "10.96.0.0/16",
  apiServerCidr: "0.0.0.0/0", // Docker picks the nodes' network; the ports in the policies still hold
  pullsImages: true,
};

/** A cluster of the user's Docker, made by kind. */
export const kindProgram: TargetProgram = {
  traits: () => traits,
  hasFolderVolumes: true,
  create: async (settings, images) => {
    const home = OrreryHome.fromEnvironment();
    return {
      ...traits,
      provider: await keptProvider(connectionOf(home, kindOptionsOf(settings).cluster)),
      images: await requireImages({ takesImages: true }, settings, images, home),
    };
  },
};
