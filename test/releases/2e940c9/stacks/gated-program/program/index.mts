import * as pulumi from "@pulumi/pulumi";
import * as orrery from "orrery/components";

const network = new orrery.Network("gated-program", { file: "store.yaml" });
const passed = new orrery.Run("passed", { network });
const objectives = [{ metric: "put.rate", min: "9000/s" }];
const failed = new orrery.Run("failed", { network, objectives, requirePass: false }, { dependsOn: passed });
new pulumi.ComponentResource("team:index:Release", "release", {}, { dependsOn: passed });

export const { namespace, members } = network;
export const verdicts = [passed.verdict, failed.verdict];
