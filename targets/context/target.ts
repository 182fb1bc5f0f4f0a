import { EnvironmentError } from "../../schema/errors.ts";
import { requireImages } from "../images.ts";
import type { TargetProgram, TargetTraits } from "../module.ts";
import { traitsFromOptions } from "../options.ts";
import { checkedProvider, inClusterProvider, queryClusterTraits } from "../providers.ts";

const traits: TargetProgram["traits"] = (options): TargetTraits => ({
  name: "context",
  serviceCidr: "0.0.0.0/0", // The ranges of an external cluster are unknown. NetworkPolicies still restrict the ports.
  apiServerCidr: "0.0.0.0/0",
  pullsImages: true,
  ...traitsFromOptions(options),
});

/**
 * The Pulumi side of the `context` target. Without a context, it uses the cluster in which this program runs, as under
 * the Pulumi Kubernetes Operator. The cluster must be able to pull all images.
 */
export const contextProgram: TargetProgram = {
  traits,
  create: async (settings, names, scope) => {
    const { context, options } = settings;
    if (context === undefined && process.env.KUBERNETES_SERVICE_HOST === undefined) {
      throw new EnvironmentError(
        "Target context needs the name of a kubeconfig context.",
        "Set it: pulumi config set orrery:context <name>, or --context <name>.",
      );
    }
    return {
      ...traits(options),
      provider: context === undefined ? inClusterProvider(scope) : await checkedProvider(context, scope),
      ...(context === undefined ? {} : await queryClusterTraits(context)),
      images: await requireImages({ takesImages: false }, settings, names),
    };
  },
};
