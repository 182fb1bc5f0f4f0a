import { requireImages } from "../targets/images.ts";
import type { TargetProgram, TargetTraits } from "../targets/module.ts";
import { traitsFromOptions } from "../targets/options.ts";
import { managedKubeconfigProvider } from "../targets/providers.ts";
import { apiServerRange, controlPlaneCidr } from "./addresses.ts";
import { stackCost } from "./cost.ts";
import { eksLocationOf, withoutProfile } from "./location.ts";
import { withPublishedImages } from "./published-images.ts";

const traits: TargetProgram["traits"] = (options): TargetTraits => ({
  name: "eks",
  storageClass: "gp3",
  serviceCidr: "172.20.0.0/16",
  apiServerCidr: controlPlaneCidr,
  pullsImages: true,
  ...traitsFromOptions(options),
});

/** The Pulumi side of the `eks` target, for a cluster that the stack in this folder created. */
export const eksProgram: TargetProgram = {
  traits,
  costPerHour: stackCost,
  create: async (settings, names, scope) => {
    const { connection } = eksLocationOf(settings);
    const provider = await managedKubeconfigProvider(connection, scope, withoutProfile);
    // The import is lazy because the Kubernetes client is slow to load.
    const { apiServerAddresses } = await import("../targets/api-server.ts");
    return {
      ...traits(settings.options),
      // In clusters created by earlier Orrery versions, the API server shares subnets with the pods.
      apiServerCidr: apiServerRange(await apiServerAddresses(connection)),
      provider,
      images: await requireImages({ takesImages: false }, withPublishedImages(settings), names),
    };
  },
};
