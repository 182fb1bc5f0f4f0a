/** Connects the Pulumi program with the code that fills volumes. That code loads slowly, so it is imported on demand. */

import type { KubeConfig } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import type { DeploymentPlan } from "../../components/plan.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import { messageOf } from "../../schema/errors.ts";
import type { TransferOptions } from "../restore/transfer-progress.ts";

const pulumiOptions: TransferOptions = {
  report: (text) => void pulumi.log.info(text),
  signal: new AbortController().signal,
};

/** Returns the function that fills the volumes of a StatefulSet with the network's initial data. */
export function volumeFiller(
  plan: DeploymentPlan,
  connect: () => Promise<KubeConfig | undefined>,
  options = pulumiOptions,
): (statefulSet: object) => Promise<void> {
  if (isMocked()) return async () => undefined;
  return async (statefulSet) => {
    const { fillVolumes } = await import("../restore/fill-volumes.ts");
    const config = await connect();
    if (config === undefined) throw new pulumi.RunError("a provider that only renders manifests cannot fill volumes");
    await fillVolumes(config, plan, statefulSet, options).catch((error: unknown) => {
      throw new pulumi.RunError(
        `the volumes were not filled: ${messageOf(error)}. No pod has started on them; the next deployment fills them again.`,
      );
    });
  };
}
