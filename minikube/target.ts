import { requireImages } from "../targets/images.ts";
import type { TargetProgram, TargetTraits } from "../targets/module.ts";
import { checkedProvider, queryClusterTraits } from "../targets/providers.ts";

const traits: TargetTraits = {
  name: "minikube",
  ingressClass: "nginx",
  storageClass: "standard",
  serviceCidr: "10.96.0.0/12",
  // Docker chooses the node network, so the range is unknown. NetworkPolicies still restrict the ports.
  apiServerCidr: "0.0.0.0/0",
  pullsImages: true,
};

/** The Pulumi side of the `minikube` target. The profile name is also the kubeconfig context. */
export const minikubeProgram: TargetProgram = {
  traits: () => traits,
  hasFolderVolumes: true,
  create: async ({ context = "orrery", ...settings }, images, scope) => ({
    ...traits,
    provider: await checkedProvider(context, scope),
    ...(await queryClusterTraits(context)),
    images: await requireImages({ takesImages: true }, settings, images),
  }),
};
