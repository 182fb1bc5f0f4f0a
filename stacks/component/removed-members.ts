import * as pulumi from "@pulumi/pulumi";
import { awaitedRollout, awaitedRolloutOrNoPods } from "../../components/kubernetes/await.ts";
import { withAnnotation } from "./with-annotation.ts";

const waitFor = "pulumi.com/waitFor";

/**
 * A run can scale the members to zero after its pass. A later update must neither start them again nor wait for them.
 *
 * @param keepsData False if the update creates or replaces the network, whose members must then start
 */
export const allowRemovedMembers =
  (keepsData: boolean): pulumi.ResourceTransformation =>
  ({ type, props, opts }) => {
    if (!/:(StatefulSet|Deployment)$/.test(type)) return undefined;
    const awaitsPods = props.metadata?.annotations?.[waitFor] === awaitedRollout[waitFor];
    return {
      props: awaitsPods ? withAnnotation(props, waitFor, awaitedRolloutOrNoPods[waitFor]) : props,
      opts: keepsData ? pulumi.mergeOptions(opts, { ignoreChanges: ["spec.replicas"] }) : opts,
    };
  };
