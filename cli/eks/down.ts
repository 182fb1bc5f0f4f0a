import { callerIdentity, requireNoVolumes } from "../../eks/aws.ts";
import { forgetPublishedImages } from "../../eks/published-images.ts";
import { parseClusterSettings } from "../../eks/settings.ts";
import { fileInputError } from "../../schema/errors.ts";
import { pulumiFolder } from "../pulumi/project.ts";
import { preparePulumi } from "../stages/prepare/target.ts";
import type { Session } from "../terminal/session.ts";
import { type EksOptions, requireApproval } from "./approval.ts";
import { ClusterStack } from "./cluster-stack.ts";
import { SettingsFile } from "./settings-file.ts";

/** Deletes a cluster with its network and repositories. The settings stay, so that `orrery eks up` can create it again. */
export async function eksDown(options: EksOptions, session: Session): Promise<void> {
  const folder = await pulumiFolder("orrery-eks");
  const stack = new ClusterStack(options.stack, { ...(await preparePulumi(session)), folder }, session);
  const written = await new SettingsFile(folder, stack.name).read();
  const resources = await stack.resourceCount();
  // Reporting success here would hide a cluster that keeps costing money.
  if (written === undefined || resources === undefined) {
    const rule = `there is no cluster stack ${stack.name} with settings in ${folder}.`;
    throw fileInputError("--stack", rule, "Use the stack name, project and ORRERY_HOME that created the cluster.");
  }
  const { name, region } = parseClusterSettings(written);
  if (resources > 0) {
    const { account } = await callerIdentity(region, session.signals.command);
    // The program's hook would notice volumes only after other resources, such as the repositories, are gone.
    await requireNoVolumes(name, region);
    const question = `Delete the cluster ${name} in ${region}, account ${account}, with its network and images?`;
    await requireApproval(question, options, session);
    await stack.destroy();
  }
  await forgetPublishedImages({ options: { cluster: name, region } });
  const text = resources > 0 ? `the cluster ${name} is deleted` : `the stack ${stack.name} has no resources`;
  session.console.result(text, { stack: stack.name, cluster: name, region, state: "absent" });
}
