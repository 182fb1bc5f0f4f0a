import { z } from "zod";
import { maxMemberPods } from "./member-pods.ts";
import { honestMembers } from "./validators.ts";

/** A named set of pods in addition to the members, such as sentries, full nodes or a database. */
export interface PodGroup {
  readonly name: string;
  readonly replicas: number;
  /** True if the pods' blocks are compared with those of the members. */
  readonly followsChain: boolean;
  /** True if an operation is sent to the group. */
  readonly receivesLoad: boolean;
  /** True if a `ready` request or the check of an exposed port tests the pods. */
  readonly isRequested?: boolean;
  /** True if the pods carry traffic between other pods. Undefined if the experiment does not say. */
  readonly relays: boolean | undefined;
  readonly hasVolume: boolean;
  /** The highest CPU limit of a pod's containers, in cores. */
  readonly cpuLimit: number;
  /** The settings that the connector needs to call the pods. The connector finds them in `parameters.groups`. */
  readonly client: Readonly<Record<string, unknown>>;
}

/** A group whose pods are endpoints of a run. Their ordinals follow those of the members and the twins. */
export interface EndpointGroup extends PodGroup {
  readonly ordinals: readonly number[];
}

/** Selects the pods of a group: all of them, some by their ordinals within the group, or a number of them. */
export const groupSelectorSchema = z
  .strictObject({
    group: z
      .string()
      .min(1)
      .meta({ description: "Name of a group in `network.groups`.", examples: ["sentry"] }),
    ordinals: z
      .array(z.int().min(0).max(9_999))
      .min(1)
      .max(maxMemberPods)
      .optional()
      .meta({ description: "Pods by their ordinals within the group. Default: all its pods.", examples: [[0]] }),
    count: z.int().min(1).max(maxMemberPods).optional().meta({
      description: "Number of the group's pods, chosen by the experiment's seed. Default: all its pods.",
      unit: "pods",
    }),
  })
  .meta({ description: "Pods of a group." });
export type GroupSelector = z.output<typeof groupSelectorSchema>;

export const isGroupSelector = (selection: unknown): selection is GroupSelector =>
  typeof selection === "object" && selection !== null && "group" in selection;

/** The fields of an endpoint that distinguish members, twins and the pods of groups. */
interface EndpointKind {
  readonly twin?: number | undefined;
  readonly removed?: true | undefined;
  readonly groupOrdinal?: number | undefined;
  readonly followsChain?: true | undefined;
}

/** Returns true for a pod of a group. Such a pod has no vote and no role, and gets load only if an operation names it. */
export const isGroupPod = ({ groupOrdinal }: EndpointKind): boolean => groupOrdinal !== undefined;

/** Returns the members and their twins. */
export const withoutGroupPods = <Pod extends EndpointKind>(endpoints: readonly Pod[]): Pod[] =>
  endpoints.filter((endpoint) => !isGroupPod(endpoint));

/** Returns the pods that have a chain: the members, their twins, and the pods of groups that follow the chain. */
export const podsWithChain = <Pod extends EndpointKind>(endpoints: readonly Pod[]): Pod[] =>
  endpoints.filter((endpoint) => !isGroupPod(endpoint) || endpoint.followsChain);

/** Returns the pods whose chains must agree and keep up: the honest members, then the groups that follow the chain. */
export const comparedPods = <Pod extends EndpointKind>(endpoints: readonly Pod[]): Pod[] => [
  ...honestMembers(endpoints),
  ...endpoints.filter(({ followsChain }) => followsChain),
];
