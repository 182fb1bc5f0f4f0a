import { requireImages } from "../targets/images.ts";
import type { TargetProgram, TargetTraits } from "../targets/module.ts";
import { checkedProvider, factsOf } from "../targets/program-parts.ts";

const traits: TargetTraits = {
  name: "minikube",
  ingressClass: "nginx",
  storageClass: "standard",
  serviceCidr: "10.96.0.0/12",
  apiServerCidr: "0.0.0.0/0", // Docker chooses the nodes' network; the ports in the policies still hold
  pullsImages: true,
};

/** A minikube profile, whose name is its kubeconfig context. */
export const minikubeProgram: TargetProgram = {
  traits: () => traits,
  hasFolderVolumes: true,
  create: async ({ context = "orrery", ...settings }, images) => ({
    ...traits,
    provider: await checkedProvider(context),
    ...(await factsOf(context)),
    images: await requireImages({ takesImages: true }, settings, images),
  }),
};
