import * as pulumi from "@pulumi/pulumi";
import * as orrery from "orrery/components";

const config = new pulumi.Config();

// The stack's setting orrery:target selects the cluster. Pass `{ provider }` as the third argument to use your own.
const chain = new orrery.Network("testnet", {
  file: "chain.yaml",
  image: config.get("image"),
  replicas: config.getNumber("replicas"),
});

// Any verdict but a pass fails the update. Give a resource `{ dependsOn: run }` to deploy it only after a pass.
const run = new orrery.Run("faults", { network: chain, triggers: [config.get("attempt")] });

export const { namespace, urls } = chain;
export const { verdict, conclusion, report } = run;
