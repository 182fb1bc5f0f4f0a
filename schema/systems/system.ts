import { z } from "zod";
import type { Upgrade } from "../actions/upgrades.ts";
import type { Finding } from "../advice/fixes.ts";
import type { MeasuredSystem } from "../checkers/measured-system.ts";
import type { Edit, Problem } from "../errors.ts";
import type { FaultKind, MemberFaultKind } from "../faults/faults.ts";
import type { networkLinks } from "../links/profiles.ts";
import type { Validators } from "../network/validators.ts";
import type { Endpoint } from "../run/spec.ts";
import type { ChangingArrival } from "../workload/schedule.ts";

/** The `workload` section as a system's own checks see it; durations in ms. */
export interface Load<Parameters = unknown> {
  readonly operations: Readonly<Record<string, number | undefined>>;
  readonly arrival: ({ readonly rate: number } | { readonly users: number }) & ChangingArrival;
  readonly phases: { readonly warmup: number; readonly measure: number };
  readonly workers: number;
  readonly timeout: number;
  readonly parameters: Parameters;
}

/** A requirement of Kubernetes on a label or field of a node. */
export const selectorRequirement = z.strictObject({
  key: z.string().min(1),
  operator: z.enum(["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]),
  values: z.array(z.string()).optional(),
});

/** The field `network.nodeSelectorTerms`, which every system has. */
export const nodeSelectorTerms = z
  .array(z.strictObject({ matchExpressions: z.array(selectorRequirement).min(1) }))
  .max(16)
  .default([])
  .meta({ description: "Nodes that the experiment's pods may run on; a node must match at least one term." });

/** The parameter `distribution` of systems whose operations choose keys. */
export const keyDistribution = z
  .enum(["uniform", "zipfian"])
  .default("uniform")
  .meta({ description: "Key distribution; zipfian uses exponent 0.99, as in YCSB." });

/** `<namespace>/<name>` of a Secret of the user's. */
export const secretPath = z.string().regex(/^[a-z0-9-]+\/[a-z0-9.-]+$/, {
  error: 'a Secret is written as "<namespace>/<name>"',
});

/** The parts of a `network` section that every system has. */
interface AnySection<Name extends string> {
  readonly system: Name;
  readonly nodeSelectorTerms: z.output<typeof nodeSelectorTerms>;
  readonly links?: z.output<typeof networkLinks>;
}

/** One thing that Prometheus can be asked about a system: a panel of its dashboard, and kept of a run. */
export interface Series {
  /** Name in `metrics.json`. */
  readonly name: string;
  readonly title: string;
  /** Grafana's name of the unit. */
  readonly unit: string;
  /** PromQL; one series for each value of `label`. */
  readonly query: string;
  readonly label: string;
}

/** A column of a parquet file. */
export interface TableColumn {
  readonly name: string;
  readonly type: "STRING" | "INT32" | "INT64" | "DOUBLE" | "TIMESTAMP";
  readonly nullable: boolean;
  readonly description: string;
}

export const column = <const Name extends string, const Type extends TableColumn["type"]>(
  name: Name,
  type: Type,
  description: string,
  nullable = false,
) => ({ name, type, nullable, description });

/** A table that a connector delivers with its results. */
export interface ResultTable {
  readonly description: string;
  readonly columns: readonly TableColumn[];
}

/** A web page that a network can have; `orrery open` finds it. */
export interface Page {
  /** Name of its Service and Ingress, and value of the label `app.kubernetes.io/name` of its pods. */
  readonly name: string;
  readonly port: number;
  /** Field of the `network` section that asks for it. */
  readonly setting: string;
}

/** The request that tells whom a member is connected to. */
export interface ConnectionsRequest {
  /** Port of the member's pod. */
  readonly port: string;
  readonly path: string;
  /** Ids of the others, as the member's attribute `peerId` has its own. */
  readonly idsIn: (answer: unknown) => readonly string[];
}

/** A Secret of the user's that a network reads. */
export interface NeededSecret {
  /** Field of the `network` section that names it. */
  readonly setting: string;
  /** `<namespace>/<name>`. */
  readonly path: string;
  /** The content that its first key must have. */
  readonly holds: string;
  /** @param data as Kubernetes has it, in base64 */
  readonly isUsable: (data: Readonly<Record<string, string>>) => boolean;
}

/** All that shared code needs to know of a system. One such definition per system, listed in `index.ts`. */
export interface SystemDefinition<
  Name extends string,
  Network extends z.ZodType<AnySection<Name>>,
  Parameters extends z.ZodType,
> extends MeasuredSystem {
  readonly system: Name;
  /** Its name for people, as the title of its dashboard. */
  readonly title: string;
  /** Roles members can hold, for fault targets. */
  readonly roles: readonly [string, ...string[]];
  /** Operations that are sent only because of another's answer, with the most of them after one; absent: none. */
  readonly followUps?: (network: z.output<Network>) => Readonly<Record<string, number>>;
  /** The operations that change state; failover and replication are measured on them. */
  readonly writes: readonly string[];
  /** The reason why one of its own metrics would have no value here, and the edit that helps, if that is not to judge the metric as a whole; absent: all have. */
  readonly metricProblem?: (
    metric: { readonly name: string; readonly scopes: readonly string[] },
    network: z.output<Network>,
    load: Load<z.output<Parameters>>,
  ) => { readonly rule: string; readonly fix?: Edit } | undefined;
  /**
   * What the `network` section itself decides, for systems that experiments describe. The section may not have been checked yet.
   * Absent: nothing.
   */
  readonly described?: (network: Readonly<Record<string, unknown>>) => Described;
  /** Parts of the section that drivers and conductor need besides the members; absent: none. */
  readonly client?: (network: z.output<Network>) => Readonly<Record<string, unknown>>;
  /** For systems with `hasBlocks`: the number of blocks on top of a final block, and the longest wait after the load in ms. */
  readonly finality?: (network: z.output<Network>) => { readonly depth: number; readonly settle?: number | undefined };
  /** Lets faults select members by voting weight and as twins. `described` provides the values of an experiment. */
  readonly validators?: Validators;
  /** Kinds of faults that its members can take; those on links every system can take. */
  readonly faults: readonly MemberFaultKind[];
  /** Upgrades of its members; absent: they change the `image` of the section. */
  readonly upgrade?: z.ZodType<Upgrade>;
  /** Members that run another program than that image, which upgrades leave alone; absent: none do. */
  readonly isOtherProgram?: (member: Endpoint) => boolean;
  /** The `network` section. */
  readonly network: Network;
  /** The `workload.parameters` section. */
  readonly parameters: Parameters;
  /** Members that answer operations, which fault targets and replication count. */
  readonly members: (network: z.output<Network>) => number;
  /** Most members that can hold each role at one time; a role that is left out is held by none. */
  readonly holders: (network: z.output<Network>) => Readonly<Record<string, number>>;
  /** Highest CPU limit of the containers of a member, in cores; 0 without one. */
  readonly cpuLimit: (network: z.output<Network>) => number;
  /**
   * Names of the images its pods run, as images/table.ts has them; those the section replaces are left out.
   *
   * @param pulls True where images of public registries may be among them.
   */
  readonly images: (network: z.output<Network>, pulls: boolean) => readonly string[];
  /** Problems that no single field shows: impossible quorums, combinations that do not exist. */
  readonly problems: (network: z.output<Network>) => readonly Finding[];
  /** Reasons why this network cannot carry out that load: operations it does not have, limits it would exceed. */
  readonly loadProblems: (network: z.output<Network>, load: Load<z.output<Parameters>>) => readonly Finding[];
  /** Reasons why this network cannot take faults that its members can take in others; absent: none. */
  readonly faultProblems?: (
    network: z.output<Network>,
    faults: readonly { readonly kind: FaultKind }[],
  ) => readonly Finding[];
  /** Time drivers may take before and after the load for what its parameters ask for, ms; absent: no time. */
  readonly timeAroundLoad?: (parameters: z.output<Parameters>) => {
    readonly beforeMs: number;
    readonly afterMs: number;
  };
  /** Secrets that must be there before it is deployed; absent: none. */
  readonly secrets?: (network: z.output<Network>) => readonly NeededSecret[];
  /** Tables by name, `workers/<i>/<name>.parquet` in the results; absent: none. */
  readonly tables?: Readonly<Record<string, ResultTable>>;
  /** Series that Prometheus has of its members. */
  readonly series: readonly Series[];
  readonly pages: readonly Page[];
  /** Absent where members do not tell whom they are connected to; undefined for a member that does not. */
  readonly connections?: (member: Endpoint) => ConnectionsRequest | undefined;
  /** Absent where members cannot change while the network serves. */
  readonly resizable?: {
    /** Fewest and most members. */
    readonly least: number;
    readonly most: number;
    /** The section with another number of members. */
    readonly to: (network: z.output<Network>, members: number) => z.output<Network>;
  };
  /** Reasons why a deployed network, whose members are given, cannot be made this one in a single step. */
  readonly changeProblems?: (network: z.output<Network>, deployed: readonly Endpoint[]) => readonly Problem[];
  /** The way a restarted member catches up; shown in the report when this is not automatic. */
  readonly catchUp?: { readonly text: string; readonly fix: string };
  /** Remarks on settings that are allowed but probably not meant, and on loads that may suffer. */
  readonly warnings: (network: z.output<Network>, load: Load<z.output<Parameters>>) => readonly Finding[];
}

/** Parts of a definition that experiments can describe. */
export type Described = Pick<
  SystemDefinition<string, z.ZodType<AnySection<string>>, z.ZodType>,
  "operations" | "writes" | "validators" | "linearizable" | "reportsDelivery" | "hasBlocks" | "judged"
>;

const noParameters = z.strictObject({}).prefault({});

/** The parts that a definition can leave out, as they are then. */
const usual = {
  metrics: {},
  times: {},
  parameters: noParameters,
  cpuLimit: () => 0,
  images: () => [],
  problems: () => [],
  loadProblems: () => [],
  warnings: () => [],
  series: [],
  pages: [],
};

/** A definition as it is written. */
type WrittenDefinition<Definition> = Omit<Definition, keyof typeof usual> &
  Partial<Pick<Definition, keyof typeof usual & keyof Definition>>;

export function defineSystem<
  const Name extends string,
  Network extends z.ZodType<AnySection<Name>>,
  Parameters extends z.ZodType = typeof noParameters,
>(
  definition: WrittenDefinition<SystemDefinition<Name, Network, Parameters>>,
): SystemDefinition<Name, Network, Parameters> {
  return { ...usual, ...definition } as SystemDefinition<Name, Network, Parameters>;
}
