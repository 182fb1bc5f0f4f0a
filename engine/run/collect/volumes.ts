import { join, relative } from "node:path";
import { messageOf } from "../../../schema/errors.ts";
import { findDescribedNetwork } from "../../network/cluster/network-description.ts";
import { findStack } from "../../network/pulumi/find-stack.ts";
import type { RunContext } from "../request.ts";

/** Saves the network of a failed run in the run's folder. A failure causes only a warning. */
export async function captureVolumes(request: RunContext, folder: string): Promise<void> {
  const { loaded, target, reporter } = request;
  const path = relative(process.cwd(), join(folder, "network.orrery"));
  reporter.info("saving the members' volumes, because the run failed");
  try {
    const { captureNetwork } = await import("../../save/save-network.ts");
    const { name, context } = target.connection;
    const described = await findDescribedNetwork(target.connection, loaded.experiment.name);
    const stack = described?.stack ?? (await findStack(loaded.experiment.name, { target: name, context }, request));
    await captureNetwork({ ...request, stack, experiment: loaded.experiment, connection: target.connection, path });
    reporter.info(`the failed network and its keys are in ${path}; open it with tar, or name it in network.from`);
  } catch (error) {
    reporter.warn(`the members' volumes could not be saved: ${messageOf(error)}`);
  }
}
