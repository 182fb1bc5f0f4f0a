import type { V1Node } from "@kubernetes/client-node";
import { isAmd64Upstream, onlyArchitectureOf } from "../../images/image-architectures.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { tolerationsOf } from "../../schema/placement/declared-zones.ts";
import type { Check } from "../../toolchain/doctor.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { usableNodes } from "./free-capacity.ts";

export const architectureCheckName = "image architecture";

interface Cluster {
  readonly nodes: readonly V1Node[];
  /** True if the nodes are containers on this machine. */
  readonly isLocal: boolean;
}

/**
 * Reports each image that is known to require an architecture that no usable node has. One matching node is enough,
 * because network.nodeSelectorTerms can select it. Docker on a workstation may emulate the image, so a mismatch there
 * is only a warning.
 */
export async function imageArchitectureChecks(
  experiment: Experiment,
  images: readonly string[],
  { nodes, isLocal }: Cluster,
  home: OrreryHome = OrreryHome.fromEnvironment(),
): Promise<Check[]> {
  const usable = usableNodes(nodes, tolerationsOf(experiment));
  const systems = usable.flatMap(({ status }) => status?.nodeInfo ?? []);
  const found = [...new Set(systems.map(({ architecture }) => architecture))];
  if (found.length === 0) return [];
  const mayEmulate = isLocal || systems.some(({ kernelVersion }) => /linuxkit|orbstack/.test(kernelVersion));
  const checks: Check[] = [];
  for (const image of images) {
    const needed = await onlyArchitectureOf(home, image);
    if (needed === undefined || found.includes(needed)) continue;
    const isEmulated = mayEmulate && !isAmd64Upstream(image);
    const push = `\`npx orrery images push --platform linux/${found[0]}\` publishes the images that Orrery builds`;
    checks.push({
      name: architectureCheckName,
      status: isEmulated ? "warn" : "fail",
      found: `${image} has only ${needed} programs, and the nodes are ${found.join(", ")}`,
      needed: `an image for ${found[0]}${isEmulated ? ", because emulation distorts all timing" : ""}`,
      fix: `Name another image in the experiment or with --image, or use another cluster. ${push}.`,
    });
  }
  return checks;
}
