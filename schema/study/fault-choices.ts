import { yamlText } from "../advice/format-fix.ts";
import { experimentRulesOf } from "../checkers/experiment-rules.ts";
import { InputError } from "../errors.ts";
import { type Experiment, schemaFor } from "../experiment.ts";
import { crossFieldProblems, supportsFault } from "../experiment-problems.ts";
import { crashPointFields } from "../faults/crash-points.ts";
import { faultTraits, kindNeeds, type WrittenFaultKind } from "../faults/faults.ts";
import { linkFaultKinds, linkFaults } from "../faults/link-faults.ts";
import { withDeadline } from "../faults/timing.ts";
import { isNode, type JsonSchema, schemaNodesAt, writtenJsonSchema } from "../json-schema.ts";
import type { PodGroup } from "../network/groups.ts";
import { endpointGroups } from "../placement/endpoint-groups.ts";
import { type AnySystem, systemOf } from "../systems/index.ts";
import { hasQuorumWithout, whyPartitionForks } from "./member-quorum.ts";
import { twinPartitions } from "./twin-partitions.ts";

/** A fault as written in an experiment, without its timing fields. */
export type WrittenFault = { readonly kind: WrittenFaultKind } & Readonly<Record<string, unknown>>;

/** A fault that a search may try. */
export interface FaultChoice {
  /** Unique within a search, for example `kill leader`. */
  readonly name: string;
  readonly fault: WrittenFault;
  /** The fault requires a duration. */
  readonly lasts: boolean;
  /** True if the search may give the fault a downtime. Otherwise, the members restart immediately. */
  readonly mayLast?: boolean;
  /** True if no member runs during the fault, so that no other fault can be nested in it. */
  readonly stopsAllMembers?: boolean;
  readonly separatesTwins?: boolean;
  /** The number of members, if Kubernetes restarts them one after another. */
  readonly turns?: number;
  /** The longest wait for the fault's crash point. */
  readonly waitMs?: number;
  /** The same fault without its crash point. */
  readonly plainCrash?: FaultChoice;
  /** The number of members, if the fault targets any one of them. The search then selects one by its ordinal. */
  readonly anyOf?: number;
  /** The targeted members lose their data and must recover it from the other members. */
  readonly forgets: boolean;
  /** Each rank halves the estimated chance that the fault exposes a bug. Crashes and partitions of a leader have rank 0. */
  readonly rank: number;
}

/** The members or links that a fault targets. */
interface TargetChoice {
  readonly name: string;
  readonly rank: number;
  /** The rank for faults that crash the members, if it differs. */
  readonly crashRank?: number;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly isAllMembers?: boolean;
  /** The number of pods, if there are several. */
  readonly count?: number;
  /** True if the target is a whole StatefulSet other than that of the members. */
  readonly isWholeGroup?: boolean;
  /** The network can survive if these members lose their data. */
  readonly mayForget?: boolean;
  /** True if the pods have volumes. Set only if that can differ from the members. */
  readonly hasVolume?: boolean;
  readonly separatesTwins?: boolean;
}

/**
 * Lists the faults of the given kinds that are valid for a network. Each field is tried with the examples in its
 * schema.
 *
 * @throws InputError for a requested kind that the network does not support
 */
export function faultChoices(experiment: Experiment, kinds?: readonly WrittenFaultKind[] | "all"): FaultChoice[] {
  const system = systemOf(experiment.network);
  const nodes = schemaNodesAt(writtenJsonSchema(schemaFor(experiment.network.system, experiment.network, false)), [
    "faults",
    0,
  ]);
  const groups = searchedGroups(experiment);
  const places = {
    target: [...memberTargets(experiment, system), ...groups.flatMap(groupTargets)],
    links: [...linkTargets(experiment, system), ...groups.map(groupLinkTarget)],
    late: [lateStartTarget(experiment, system), ...groups.map(lateGroupTarget)],
  };
  const members = system.members(experiment.network);
  const soleRole = system.roles.find((role) => system.holders(experiment.network)[role] === members);
  const isKept = system.faults.some(
    (kind) => faultTraits[kind].erases === "volumes" && supportsFault(experiment.network, kind),
  );
  const defaultKinds = [...system.faults, ...linkFaultKinds].filter(
    (kind) => kinds === "all" || isTriedByDefault(kind, experiment),
  );
  return (typeof kinds === "object" ? kinds : defaultKinds).flatMap((kind) => {
    const { fields, required } = fieldsOf(nodes, kind);
    const { erases, damagesFiles, search, startsLate = false, canLoseData, isReplaced, isAway } = faultTraits[kind];
    const { isGradual } = faultTraits[kind];
    // A disruption budget rightly forbids the eviction of a member that the quorum needs.
    const isForbidden = kindNeeds(kind, "eviction") && !hasQuorumWithout(experiment.network, [0]);
    const forgets = ({ hasVolume = isKept }: TargetChoice): boolean =>
      startsLate || damagesFiles || erases === "volumes" || (erases === "memory" && !hasVolume);
    const lasts = required.includes("for");
    const found = places[startsLate ? "late" : "target" in fields ? "target" : "links"]
      .filter((place) => !isForbidden && (!kindNeeds(kind, "rollout") || place.isAllMembers || place.isWholeGroup))
      .filter((place) => (!forgets(place) || place.mayForget) && (!place.separatesTwins || canLoseData))
      .flatMap((place) =>
        parameterVariants(fields).map(({ name, own }): FaultChoice => {
          const fault = { kind, ...place.fields, ...own };
          return {
            name: [kind, place.name, name].filter((part) => part !== "").join(" "),
            fault,
            forgets: forgets(place),
            lasts,
            ...(!lasts && "for" in fields && (system.hasBlocks || (isKept && !forgets(place))) && { mayLast: true }),
            ...(isAway && place.isAllMembers && { stopsAllMembers: true }),
            ...(isGradual && { turns: place.count ?? 1 }),
            ...(place.name === soleRole && members > 1 && { anyOf: members }),
            ...(place.separatesTwins && { separatesTwins: true }),
            rank: (canLoseData && isReplaced ? (place.crashRank ?? place.rank) : place.rank) + 2 * search.rank,
          };
        }),
      )
      .filter(({ fault }) => isValidWithFaults(experiment, [{ at: "5s", ...(lasts && { for: "5s" }), ...fault }]));
    if (found.length > 0 || typeof kinds !== "object") return found;
    const rule = `this network does not support the fault ${kind}.`;
    throw new InputError([{ path: "break.with", rule, fix: `Leave ${kind} out.` }]);
  });
}

function isTriedByDefault(kind: WrittenFaultKind, { network }: Experiment): boolean {
  const { hasBlocks, members } = systemOf(network);
  const { search, startsLate, canLoseData } = faultTraits[kind];
  const separatesMembers = kind in linkFaults && canLoseData;
  const ordinals = Array.from({ length: members(network) }, (_, ordinal) => ordinal);
  if (separatesMembers && ordinals.some((isolated) => whyPartitionForks(network, [isolated]) !== undefined))
    return false;
  return !search.isOptIn || Boolean(startsLate && hasBlocks);
}

/** Lists the faults of a varied experiment that have the same kinds as `choices`. It need not support all these kinds. */
export const variedFaultChoices = (varied: Experiment, choices: readonly FaultChoice[]): FaultChoice[] =>
  faultChoices(varied, "all").filter(({ fault }) => choices.some((choice) => choice.fault.kind === fault.kind));

/**
 * Returns true if the experiment is valid with the given faults, which are in their input form and include their times.
 */
export function isValidWithFaults(
  experiment: Experiment,
  written: readonly Readonly<Record<string, unknown>>[],
  actions: Experiment["actions"] = [],
): boolean {
  const { faults } = schemaFor(experiment.network.system, experiment.network, false).shape;
  const parsed = faults.safeParse(written);
  if (!parsed.success) return false;
  const phases = { ...experiment.workload.phases, measure: 24 * 3_600_000 };
  const changed = {
    ...experiment,
    faults: parsed.data.map((fault) => withDeadline(fault, phases.measure / 2)),
    actions,
    workload: { ...experiment.workload, phases },
  };
  return crossFieldProblems(changed as Experiment).every(({ path }) => !/^(faults|actions)/.test(path));
}

/** Returns the schema fields of a fault kind. */
function fieldsOf(nodes: readonly JsonSchema[], kind: WrittenFaultKind) {
  const node = nodes.find(
    ({ properties }) => isNode(properties) && isNode(properties.kind) && properties.kind.const === kind,
  );
  const fields = (node?.properties ?? {}) as Readonly<Record<string, JsonSchema>>;
  return { fields, required: (node?.required ?? []) as readonly string[] };
}

const sharedFields = ["kind", "name", "at", "for", "until", "repeat", "target", "container", "links"];

/** Lists the values to try for the kind-specific fields of a fault: each example of one field at a time. */
function parameterVariants(fields: Readonly<Record<string, JsonSchema>>) {
  const own = Object.entries(fields).filter(
    ([name, field]) => !sharedFields.includes(name) && !(name in crashPointFields) && field.default === undefined,
  );
  const found = own.flatMap(([field, { examples, const: only }]) =>
    [Array.isArray(examples) ? examples : (only ?? [])].flat().map((value: unknown) => ({
      name: value === true ? field : own.length === 1 ? yamlText(value) : `${field} ${yamlText(value)}`,
      own: { [field]: value },
    })),
  );
  return own.length === 0 ? [{ name: "", own: {} }] : found;
}

function memberTargets({ network }: Experiment, system: AnySystem): TargetChoice[] {
  const members = system.members(network);
  const majority = Math.floor(members / 2) + 1;
  const first = (count: number): number[] => Array.from({ length: count }, (_, ordinal) => ordinal);
  const hasTwins = Boolean(system.validators?.twins.length);
  return [
    // A validator that forgets its votes is Byzantine. Together with twins, it could fork a correct chain.
    ...(hasTwins ? ["honest", "twin"] : rolesOf(network, system)).map((role, rank) => {
      return {
        name: role,
        rank: hasTwins ? 2 * rank : rank / 2,
        isAllMembers: members === 1,
        mayForget: role !== "honest" && members > 1,
        fields: { target: { role, count: 1 } },
      };
    }),
    ...(system.validators && system.hasBlocks ? ["under 1/3", "over 1/3"] : []).map((weight) => {
      return { name: `${weight} of the weight`, rank: 2, count: majority, fields: { target: { weight } } };
    }),
    ...[...new Set([majority, members])]
      .filter((count) => count > 1)
      .map((count) => {
        const isAllMembers = count === members;
        const name = isAllMembers ? "all members" : `${count} of ${members} members`;
        // If all members crash, no member can repair what the others lost.
        return {
          name,
          rank: 3,
          crashRank: isAllMembers ? 1 : 2,
          isAllMembers,
          count,
          fields: { target: { ordinals: first(count) } },
        };
      }),
  ];
}

function lateStartTarget({ network }: Experiment, { validators, members }: AnySystem): TargetChoice {
  const target = validators?.twins.length ? { role: "twin" } : { ordinals: [members(network) - 1] };
  return { name: `${target.role ?? "last member"} late`, rank: 0, mayForget: true, fields: { target } };
}

/**
 * Returns the groups that receive load or follow the chain. Nothing would show how a fault affects the pods of another
 * group, which may not even respond to requests.
 */
const searchedGroups = (experiment: Experiment): PodGroup[] =>
  endpointGroups(experiment).filter(({ followsChain, receivesLoad }) => followsChain || receivesLoad);

/** Returns one pod of a group, and all its pods. Only pods that follow the chain can recover lost data from others. */
function groupTargets({ name: group, replicas, followsChain: mayForget, hasVolume }: PodGroup): TargetChoice[] {
  const one = { name: `group ${group}`, rank: 1, mayForget, hasVolume, fields: { target: { group, count: 1 } } };
  return replicas === 1
    ? [{ ...one, isWholeGroup: true }]
    : [
        one,
        {
          ...one,
          name: `all of group ${group}`,
          rank: 2,
          count: replicas,
          isWholeGroup: true,
          fields: { target: { group } },
        },
      ];
}

const groupLinkTarget = ({ name: group }: PodGroup): TargetChoice => ({
  name: `group ${group}`,
  rank: 1.5,
  fields: { links: { isolate: { group, count: 1 } } },
});

const lateGroupTarget = ({ name: group, replicas, followsChain }: PodGroup): TargetChoice => ({
  name: `group ${group} late`,
  rank: 1,
  mayForget: followsChain,
  fields: { target: { group, ordinals: [replicas - 1] } },
});

function twinLinkTargets({ validators }: AnySystem): TargetChoice[] {
  if (!validators?.twins.length) return [];
  const others = twinPartitions(validators).map((sides, position) => ({
    name: sides.join(" | "),
    rank: position / 4,
    fields: { links: { between: sides.map((ordinals) => ({ ordinals })) } },
  }));
  const places = [{ name: "twins", rank: -1, fields: { links: "twins" } }, ...others];
  return places.map((place) => ({ ...place, separatesTwins: true }));
}

function linkTargets({ network }: Experiment, system: AnySystem): TargetChoice[] {
  const roles = rolesOf(network, system);
  const [role = "member"] = roles;
  const one = { role, count: 1 };
  const place = (name: string, rank: number, links: unknown): TargetChoice => ({ name, rank, fields: { links } });
  return [
    ...twinLinkTargets(system),
    ...roles.map((own, rank) => place(own, rank / 2, { isolate: { role: own, count: 1 } })),
    place("halves", 1.5, "halves"),
    place(`from ${role}`, 3, { from: one, to: "others" }),
    place(`to ${role}`, 3, { from: "others", to: one }),
    place("bridge", 4, "bridge"),
    place("ring", 4, "ring"),
    place("all links", 4, "all"),
  ];
}

/** Returns the roles that members of this network hold, with the leader role first. */
function rolesOf(network: Experiment["network"], system: AnySystem): string[] {
  const holders = system.holders(network);
  return system.roles.filter((role) => (holders[role] ?? 0) > 0);
}

/** Returns how long a checker waits for the network to recover after the load, or undefined if no checker waits. */
export function recoveryWaitMs(experiment: Experiment): number | undefined {
  const system = systemOf(experiment.network);
  return experimentRulesOf(system)
    .find(({ stall }) => stall)
    ?.stall?.waitMs(experiment, system);
}

/** Returns true if a search also crashes members at disk operations. */
export const triesCrashPoints = (search: {
  readonly choices: readonly FaultChoice[];
  readonly crashPoints?: boolean | undefined;
}): boolean => search.crashPoints ?? search.choices.some(({ fault }) => faultTraits[fault.kind].tracesDisk);
