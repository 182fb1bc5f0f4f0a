import * as pulumi from "@pulumi/pulumi";
import * as orrery from "orrery/components";

const config = new pulumi.Config();

// The stack's setting orrery:target selects the cluster. Pass `{ provider }` as the third argument to use your own.
const chain = new orrery.Network("testnet", {
  file: "chain.yaml",
  image: config.get("image"),
  replicas: config.getNumber("replicas"),
});

// Each run starts on a new network, and any verdict but a pass fails the update.
const run = new orrery.Run("faults", { network: chain, fresh: true, triggers: [config.get("attempt")] });

export const { namespace, urls } = chain;
export const { verdict, conclusion, report } = run;

// Release these images, or pass any other value through run.gate(value). Neither has a value without a pass.
export const { testedImages } = run;
