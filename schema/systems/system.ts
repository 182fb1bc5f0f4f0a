import { z } from "zod";
import type { Upgrade } from "../actions/upgrades.ts";
import type { ValidationFinding } from "../advice/fixes.ts";
import type { CaptureRequests } from "../capture/section.ts";
import type { MeasuredSystem } from "../checkers/measured-system.ts";
import type { Edit, Problem } from "../errors.ts";
import type { FaultKind, MemberFaultKind } from "../faults/faults.ts";
import type { networkLinks } from "../links/profiles.ts";
import type { PodGroup } from "../network/groups.ts";
import type { Validators } from "../network/validators.ts";
import type { Substitute } from "../results/environment.ts";
import type { Endpoint } from "../run/spec.ts";
import type { NetworkLayout } from "../saved/network-layout.ts";
import type { ArrivalSettings } from "../workload/rate-over-time.ts";

/** The `workload` section as passed to a system's validation functions. Durations are in milliseconds. */
export interface Load<Parameters = unknown> {
  readonly operations: Readonly<Record<string, number | undefined>>;
  readonly arrival: ({ readonly rate: number } | { readonly users: number }) & ArrivalSettings;
  readonly phases: { readonly warmup: number; readonly measure: number };
  readonly workers: number;
  readonly timeout: number;
  readonly parameters: Parameters;
}

/** A Kubernetes node selector requirement on a label or field. */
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

/** A reference to a user's Secret, as `<namespace>/<name>`. */
export const secretPath = z.string().regex(/^[a-z0-9-]+\/[a-z0-9.-]+$/, {
  error: 'a Secret is written as "<namespace>/<name>"',
});

/** The parts of a `network` section that every system has. */
interface AnySection<Name extends string> {
  readonly system: Name;
  readonly nodeSelectorTerms: z.output<typeof nodeSelectorTerms>;
  readonly links?: z.output<typeof networkLinks>;
}

/** A Prometheus query for a system. It becomes a dashboard panel, and its data is stored with each run. */
export interface Series {
  /** Name in `metrics.json`. */
  readonly name: string;
  readonly title: string;
  /** The Grafana unit ID. */
  readonly unit: string;
  /** The PromQL query. It returns one series for each value of `label`. */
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

/** A web page that a network can serve, which `orrery open` finds. */
export interface Page {
  /** Name of its Service and Ingress, and value of the label `app.kubernetes.io/name` of its pods. */
  readonly name: string;
  readonly port: number;
  /** The field of the `network` section that enables the page. */
  readonly setting: string;
}

/** The request that lists the peers that a member is connected to. */
export interface ConnectionsRequest {
  /** Port of the member's pod. */
  readonly port: string;
  readonly path: string;
  /** Extracts the peer IDs from the response, in the format of the member attribute `peerId`. */
  readonly idsIn: (answer: unknown) => readonly string[];
}

/** A user's Secret that a network requires. */
export interface NeededSecret {
  /** The field of the `network` section that names the Secret. */
  readonly setting: string;
  /** `<namespace>/<name>`. */
  readonly path: string;
  /** A description of the required content, for error messages. */
  readonly holds: string;
  /** @param data The Secret's `data` field, with base64 values */
  readonly isUsable: (data: Readonly<Record<string, string>>) => boolean;
}

/** The settings of the members that an override names in the same way for every system. */
export type MemberField = "replicas" | "image" | "env";

/** Everything that shared code needs to know about a system. Each system has one definition, listed in `index.ts`. */
export interface SystemDefinition<
  Name extends string,
  Network extends z.ZodType<AnySection<Name>>,
  Parameters extends z.ZodType,
> extends MeasuredSystem {
  readonly system: Name;
  /** The display name, which is also the dashboard title. */
  readonly title: string;
  /** The roles that members can hold, for fault targets. */
  readonly roles: readonly [string, ...string[]];
  /**
   * Returns the operations that are sent only as follow-ups to another operation, each with its maximum count per
   * operation.
   */
  readonly followUps?: (network: z.output<Network>) => Readonly<Record<string, number>>;
  /** The operations that change state; failover and replication are measured on them. */
  readonly writes: readonly string[];
  /**
   * Returns the reason why a system-specific metric would have no value in this experiment, or undefined if it has one.
   * `fix` defaults to using the metric without scopes.
   */
  readonly metricProblem?: (
    metric: { readonly name: string; readonly scopes: readonly string[] },
    network: z.output<Network>,
    load: Load<z.output<Parameters>>,
  ) => { readonly rule: string; readonly fix?: Edit } | undefined;
  /**
   * Returns the parts of the definition that the `network` section determines, such as user-defined operations. The
   * section may not be validated yet.
   */
  readonly described?: (network: Readonly<Record<string, unknown>>) => Described;
  /** Returns the parts of the section that the drivers and the conductor need in addition to the member endpoints. */
  readonly client?: (network: z.output<Network>) => Readonly<Record<string, unknown>>;
  /** Returns the requests whose responses are saved from each member of a network that failed. */
  readonly captures?: (network: z.output<Network>) => CaptureRequests | undefined;
  /** For built-in systems whose section has `from`: describes what must be saved of a network. */
  readonly savedLayout?: (network: z.output<Network>) => NetworkLayout;
  /** For systems with `hasBlocks`: how blocks become final. */
  readonly finality?: (network: z.output<Network>) => {
    /** The number of blocks on top of a final block. */
    readonly depth: number;
    /** The longest wait after the load, in ms. */
    readonly settle?: number | undefined;
    /** The share of the voting weight that can finalize blocks, such as `over 2/3`. */
    readonly quorumRule?: string | undefined;
    /** True if the blocks name their proposer or their signers. */
    readonly namesValidators?: boolean;
    /** True if the blocks can contain evidence of double signing. */
    readonly hasEvidence?: boolean;
    /** True if the members must keep every block. */
    readonly isArchive?: boolean | undefined;
    /** The settings for the replay of the history. The time limit is in milliseconds. */
    readonly replay?: { readonly within?: number | undefined; readonly versions?: "each" | "latest" | undefined };
  };
  /** Lets faults select members by voting weight and as twins. `described` provides the values of an experiment. */
  readonly validators?: Validators;
  /** Lets upgrades have a `proposal`. Returns the pattern of the line that the old version logs when it halts for one. */
  readonly haltLine?: (proposal: string) => string;
  /** Returns the groups of pods that run in addition to the members. Faults can then select `{group: <name>}`. */
  readonly groups?: (network: z.output<Network>) => readonly PodGroup[];
  /** Returns the values of `Endpoint.group` whose pods receive reads. Writes are read back from them and from the members. */
  readonly readBackFrom?: (network: z.output<Network>) => readonly string[] | undefined;
  /** The member fault kinds that the system supports. Every system supports all link faults. */
  readonly faults: readonly MemberFaultKind[];
  /** The schema of an upgrade action. By default, an upgrade changes the section's `image`. */
  readonly upgrade?: z.ZodType<Upgrade>;
  /** Returns true for a member that does not run the section's image, so that upgrades skip it. */
  readonly isOtherProgram?: (member: Endpoint) => boolean;
  /** The `network` section. */
  readonly network: Network;
  /** The `workload.parameters` section. */
  readonly parameters: Parameters;
  /** Returns the number of members that serve operations. Fault targets and replication checks use this number. */
  readonly members: (network: z.output<Network>) => number;
  /**
   * Redirects the overrides `network.replicas`, `network.image` and `network.env`, which include the arguments of a
   * `Network`, for a section that has these settings under other paths. Each function receives the value as YAML and the
   * section before validation, and returns the overrides to apply instead.
   */
  readonly memberFields?: Partial<
    Record<MemberField, (value: string, network: Readonly<Record<string, unknown>>) => Readonly<Record<string, string>>>
  >;
  /**
   * Returns the maximum number of members that can hold each role at the same time. No member holds an omitted role.
   */
  readonly holders: (network: z.output<Network>) => Readonly<Record<string, number>>;
  /**
   * Returns the names of the containers that run the programs of a member, or of a pod of the named group, in the order
   * of the pod spec. Faults and upgrades can name a container only if the system has this function.
   */
  readonly containers?: (network: z.output<Network>, group?: string) => readonly string[];
  /** Returns the highest CPU limit of a member's containers, in cores, or 0 if there is no limit. */
  readonly cpuLimit: (network: z.output<Network>) => number;
  /**
   * Returns the names of the images that the pods run, as listed in images/table.ts, except those that the section
   * overrides.
   *
   * @param pulls True if the cluster can pull images from public registries.
   */
  readonly images: (network: z.output<Network>, pulls: boolean) => readonly string[];
  /**
   * Returns the programs that run in place of those of the real system. Deployments warn of them, and reports name them.
   *
   * @param runs Returns true if a pod of the network runs the image with that name in images/table.ts.
   */
  readonly substitutes?: (network: z.output<Network>, runs: (image: string) => boolean) => readonly Substitute[];
  /** Returns the problems that involve several fields, such as impossible quorums or unsupported combinations. */
  readonly problems: (network: z.output<Network>) => readonly ValidationFinding[];
  /** Returns the reasons why the network cannot serve the load, such as unsupported operations or exceeded limits. */
  readonly loadProblems: (network: z.output<Network>, load: Load<z.output<Parameters>>) => readonly ValidationFinding[];
  /** Returns the reasons why this network configuration does not support faults that the system otherwise supports. */
  readonly faultProblems?: (
    network: z.output<Network>,
    faults: readonly {
      readonly kind: FaultKind;
      /** True if the fault targets only the pods of groups. */
      readonly sparesMembers?: boolean;
    }[],
  ) => readonly ValidationFinding[];
  /**
   * Returns the additional time that drivers may need before and after the load for the given parameters. Default:
   * none.
   */
  readonly timeAroundLoad?: (parameters: z.output<Parameters>) => {
    readonly beforeMs: number;
    readonly afterMs: number;
  };
  /** Returns the Secrets that must exist before the network is deployed. */
  readonly secrets?: (network: z.output<Network>) => readonly NeededSecret[];
  /** Additional result tables by name, stored as `workers/<i>/<name>.parquet`. */
  readonly tables?: Readonly<Record<string, ResultTable>>;
  /** The Prometheus queries for the members' metrics. */
  readonly series: readonly Series[];
  readonly pages: readonly Page[];
  /** Returns the request that lists a member's connections, or undefined if the member does not report them. */
  readonly connections?: (member: Endpoint) => ConnectionsRequest | undefined;
  /** Present if the membership can change while the network is serving. */
  readonly resizable?: {
    /** The minimum and maximum number of members. */
    readonly least: number;
    readonly most: number;
    /** Returns the section with the given number of members. */
    readonly to: (network: z.output<Network>, members: number) => z.output<Network>;
  };
  /**
   * Returns the reasons why a deployed network with the given members cannot be updated to this one in a single step.
   */
  readonly changeProblems?: (network: z.output<Network>, deployed: readonly Endpoint[]) => readonly Problem[];
  /** How a restarted member catches up. The report shows this if catching up is not automatic. */
  readonly catchUp?: { readonly text: string; readonly fix: string };
  /** Returns warnings about settings that are valid but probably unintended, or that may degrade the load. */
  readonly warnings: (network: z.output<Network>, load: Load<z.output<Parameters>>) => readonly ValidationFinding[];
}

/** The parts of a system definition that an experiment's `network` section can determine. */
export type Described = Pick<
  SystemDefinition<string, z.ZodType<AnySection<string>>, z.ZodType>,
  | "operations"
  | "writes"
  | "validators"
  | "haltLine"
  | "linearizable"
  | "reportsDelivery"
  | "hasBlocks"
  | "servesState"
  | "judged"
> &
  Partial<Pick<SystemDefinition<string, z.ZodType<AnySection<string>>, z.ZodType>, "faults">>;

const noParameters = z.strictObject({}).prefault({});

/** The defaults for the optional parts of a definition. */
const definitionDefaults = {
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

/** The input of `defineSystem`, in which the parts with defaults are optional. */
type WrittenDefinition<Definition> = Omit<Definition, keyof typeof definitionDefaults> &
  Partial<Pick<Definition, keyof typeof definitionDefaults & keyof Definition>>;

export function defineSystem<
  const Name extends string,
  Network extends z.ZodType<AnySection<Name>>,
  Parameters extends z.ZodType = typeof noParameters,
>(
  definition: WrittenDefinition<SystemDefinition<Name, Network, Parameters>>,
): SystemDefinition<Name, Network, Parameters> {
  return { ...definitionDefaults, ...definition } as SystemDefinition<Name, Network, Parameters>;
}
