import { z } from "zod";
import { nodeIncidentSchema } from "./node-incidents.ts";

export const projectCommitSchema = z.strictObject({
  id: z.string(),
  /** True if the working tree had modified files, or new files that Git does not ignore. */
  hasChanges: z.boolean(),
});
export type ProjectCommit = z.output<typeof projectCommitSchema>;

/** A program that ran in place of one that the real system uses. */
export const substituteSchema = z.strictObject({ program: z.string(), replaces: z.string() });
export type Substitute = z.output<typeof substituteSchema>;

/** The content that a run has tested. A stored verdict applies only as long as all of it is unchanged. */
export const testedSchema = z.strictObject({
  /** The hash of the experiment, including its mounted files. */
  experiment: z.string(),
  /** The digests of the images of all versions, of the project's code and of the initial data. */
  programs: z.record(z.string(), z.string()),
  /** The hash of the secret variables and the triggers. */
  inputs: z.string().optional(),
  /** The hash of the network's Kubernetes objects. */
  objects: z.string().optional(),
  drift: z.enum(["refuse", "restore", "allow"]),
  /** True if the run had to start on a new network. */
  fresh: z.boolean(),
});
export type Tested = z.output<typeof testedSchema>;

/** The environment of a run: its cluster, nodes and images. The summary includes it unchanged. */
export const environmentSchema = z.strictObject({
  target: z.string(),
  context: z.string(),
  kubernetes: z.string(),
  nodes: z.array(
    z.strictObject({
      name: z.string(),
      cpu: z.string(),
      memory: z.string(),
      kernel: z.string(),
      os: z.string(),
      runtime: z.string(),
      /** The node's zone label, if it has one. */
      zone: z.string().optional(),
    }),
  ),
  /** Failures of nodes that had pods of the experiment during the run; absent if there were none. */
  nodeIncidents: z.array(nodeIncidentSchema).optional(),
  /** The first error that interrupted the watch of the nodes during the load; absent if there was none. */
  nodeWatchProblem: z.string().optional(),
  /** The source file and line of each uncaught exception of the connector, by its frames; absent if there were none. */
  connectorLocations: z.record(z.string(), z.string()).optional(),
  images: z.array(z.strictObject({ name: z.string(), image: z.string(), digest: z.string().nullable() })),
  /** The Git commit of the repository with the experiment file when the run started; absent outside a repository. */
  commit: projectCommitSchema.optional(),
  /** The name of the copy of the experiment that a parallel slot deployed; absent if it ran under its own name. */
  deployedAs: z.string().optional(),
  /** The highest number of other networks that the command had during the run; absent if there were none. */
  networksBeside: z.int().optional(),
  /** The differences between the network and its experiment that the user has allowed; absent if there were none. */
  drift: z.array(z.string()).optional(),
  /** The content that the verdict applies to; absent unless a Pulumi resource stores the verdict. */
  tested: testedSchema.optional(),
  /** `new` if the network was created for this run, and `kept` if it had older data; present for a `Run`. */
  data: z.enum(["new", "kept"]).optional(),
  versions: z.record(z.string(), z.string()),
  /** Runs of earlier versions may have "orrery", a substitute for Pulumi's official plugin. */
  kubernetesPlugin: z.enum(["official", "orrery"]),
  networkPolicyEnforced: z.boolean(),
});
export type Environment = z.output<typeof environmentSchema>;
