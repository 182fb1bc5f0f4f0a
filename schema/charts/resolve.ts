/**
 * Makes a network from releases look like any other custom network. The number of members, the groups, the containers and
 * the volumes come from the rendered objects, so that faults, studies and checkers need not know about charts.
 */
import type { ValidationFinding } from "../advice/fixes.ts";
import type { Experiment, ExperimentOf } from "../experiment.ts";
import { podFields } from "../systems/custom-pods.ts";
import { describeReleases, type PlacedRelease, type ReadReleases } from "./describe.ts";
import { type Release, releaseChangeSchema, releasesSchema } from "./releases.ts";
import { chartFields, imageKeyOf, type Rendered, type RenderedSet } from "./sections.ts";
import { changesRelease, splitUpgrade, upgradedReleases } from "./upgrades.ts";

type Fields = Readonly<Record<string, unknown>>;
type Network = ExperimentOf<"custom">["network"];

/** These fields of a pod say how to reach its program, and do not change the pod. */
const clientFields = ["ports", "ready", "metrics", "ingress"];
const describingFields = ["image", "replicas", ...Object.keys(podFields).filter((one) => !clientFields.includes(one))];
const unsupportedFields: Readonly<Record<string, string>> = {
  twins: "a twin needs the keys of its member, which only the releases know",
  from: "a saved network has the objects of a network that Orrery has described",
  setup: "the releases prepare their own keys, for example in an install hook",
  afterStart: "the releases run their own commands, for example in a post-install hook",
  stableAddresses: "the releases decide how members find each other",
  waitForPeers: "the releases decide how members start",
};

const usesReleases = (network: Fields): boolean => network.system === "custom" && network.deploy !== undefined;

/** Returns the members' StatefulSets in the order of their ordinals. */
export const memberSetsOf = ({ members, rendered }: Pick<Network, "members" | "rendered">): RenderedSet[] =>
  members?.flatMap((name) => rendered?.sets.find((set) => set.name === name) ?? []) ?? rendered?.sets ?? [];

/**
 * Adds the fields that follow from the releases to an experiment that has not been validated yet.
 *
 * @param isRecorded True for a past run, which has the description of its releases
 */
export function withReleaseFields(written: Fields, known: ReadReleases, isRecorded: boolean) {
  const network: Fields = Object(written.network);
  if (!usesReleases(network)) return { written, problems: [] };
  const releases = releasesSchema.safeParse(network.deploy).data;
  const members = chartFields.members.safeParse(network.members).data;
  // The schema reports what is wrong with the releases.
  if (releases === undefined) return { written: { ...written, network: { ...network, image: "none" } }, problems: [] };
  const conflicts = conflictingFields(network);
  if (conflicts.length > 0) return { written, problems: conflicts };
  const { rendered, problems } =
    isRecorded && network.rendered !== undefined
      ? { rendered: network.rendered as Rendered, problems: [] }
      : describeReleases(placedReleases(releases, written), known);
  if (problems.length > 0) return { written, problems };
  const wrongSelections = selectionProblems(network, members, rendered);
  if (wrongSelections.length > 0) return { written, problems: wrongSelections };
  const sets = memberSetsOf({ members, rendered });
  const groups = rendered.sets
    .filter((set) => !sets.includes(set))
    .map(({ name, replicas, ports }) => {
      const own = { ports: Object.keys(ports).length === 0 ? network.ports : ports, ...Object(network.groups)[name] };
      return [name, { ...own, replicas }];
    });
  const replicas = sets.reduce((sum, set) => sum + set.replicas, 0);
  const derived = { rendered, replicas, image: sets[0]?.containers[0]?.image, groups: Object.fromEntries(groups) };
  return { written: { ...written, network: { ...network, ...derived } }, problems };
}

/** Lists the releases, and then each release as an upgrade changes it. */
function placedReleases(releases: readonly Release[], { faults, actions }: Fields): PlacedRelease[] {
  const listed = (list: unknown): Fields[] => (Array.isArray(list) ? list.map(Object) : []);
  const changes = [
    ...listed(faults).map(({ to }, index) => [to, `faults[${index}].to`] as const),
    ...listed(actions).map(
      ({ upgrade }, index) => [upgrade && splitUpgrade(Object(upgrade)).change, `actions[${index}].upgrade`] as const,
    ),
  ];
  return [
    ...releases.map((release, index) => ({ release, place: `network.deploy[${index}]` })),
    ...changes.flatMap(([written, place]) => {
      const change = releaseChangeSchema.safeParse(written).data;
      const upgraded = change && changesRelease(change) ? upgradedReleases(releases, change) : [];
      return upgraded.map((release) => ({ release, place, isUpgrade: true as const }));
    }),
  ];
}

function conflictingFields(network: Fields): ValidationFinding[] {
  const groups = Object.entries(Object(network.groups)).map(([name, group]) => [
    `network.groups.${name}`,
    Object(group),
  ]);
  const described = [["network", network], ...groups].flatMap(([place, section]) =>
    describingFields.flatMap((field) => (section[field] === undefined ? [] : `${place}.${field}`)),
  );
  const unsupported = Object.entries(unsupportedFields).filter(([field]) => network[field] !== undefined);
  return [
    ...described.map((path) => ({
      path,
      rule: "the releases in `deploy` describe the pods.",
      fix: path.endsWith(".image") ? "Replace the image in `network.images`." : "Set it in the values of the release.",
    })),
    ...unsupported.map(([field, reason]) => ({
      path: `network.${field}`,
      rule: `it does not work with \`deploy\`, because ${reason}.`,
      fix: { [`network.${field}`]: null },
    })),
  ];
}

function selectionProblems(
  network: Fields,
  members: readonly string[] | undefined,
  rendered: Rendered,
): ValidationFinding[] {
  const names = rendered.sets.map(({ name }) => name);
  if (names.length === 0) {
    const rule = "the releases have no StatefulSet with a pod, and only such pods can be members.";
    return [{ path: "network.deploy", rule, fix: "Enable the StatefulSet in the values." }];
  }
  const path = "network.members";
  if (members === undefined && names.length > 1)
    return [
      {
        path,
        rule: "the releases have several StatefulSets.",
        fix: [{ [path]: names }, "list only those of the members"],
      },
    ];
  const others = names.filter((name) => members !== undefined && !members.includes(name));
  const keys = Object.keys(Object(network.images));
  const unused = keys.filter((key) => rendered.images.every((image) => imageKeyOf(image, keys) !== key));
  const choose = (known: readonly string[]) =>
    known.length === 0 ? "Remove it." : `Choose among ${known.join(", ")}.`;
  return [
    ...(members ?? [])
      .filter((name, index) => !names.includes(name) || members?.indexOf(name) !== index)
      .map((name) => ({
        path,
        rule: `${name} is no StatefulSet of the releases, or is listed twice.`,
        fix: choose(names),
      })),
    ...Object.keys(Object(network.groups))
      .filter((name) => !others.includes(name))
      .map((name) => ({
        path: `network.groups.${name}`,
        rule: "with `deploy`, a group is a StatefulSet that is not in `members`.",
        fix: choose(others),
      })),
    // A replacement that matches nothing would let the run test the published image instead.
    ...unused.map((key) => ({
      path: "network.images",
      rule: `no container runs ${key}.`,
      fix: choose(rendered.images),
    })),
  ];
}

/** Completes a validated experiment with the containers, volumes and images of its releases. */
export function withReleasePods(experiment: Experiment): Experiment {
  if (experiment.network.system !== "custom" || experiment.network.rendered === undefined) return experiment;
  const { network, faults, actions } = experiment as ExperimentOf<"custom">;
  const { rendered = { sets: [], images: [] }, images: replaced = {} } = network;
  // Every image gets an entry, so that it is pinned and recorded like the image of any other network.
  const kept = rendered.images.filter((image) => imageKeyOf(image, Object.keys(replaced)) === undefined);
  const images = { ...Object.fromEntries(kept.map((image) => [image, { image }])), ...replaced };
  const groups = Object.entries(network.groups).map(([name, group]) => {
    const sets = rendered.sets.filter((set) => set.name === name);
    return [name, { ...group, ...podShapeOf(sets, network) }];
  });
  const upgrades = actions.flatMap(({ upgrade, at, when, precedesLoad }) => {
    const { change, otherFields } = splitUpgrade(upgrade ?? {});
    if (upgrade === undefined || otherFields.length > 0 || precedesLoad) return [undefined];
    return { kind: "chart-upgrade", at, ...(when && { when }), target: { share: 1 }, to: change };
  });
  return {
    ...experiment,
    network: {
      ...network,
      ...podShapeOf(memberSetsOf(network), network),
      image: images[imageKeyOf(String(network.image), Object.keys(images)) ?? ""]?.image,
      images,
      groups: Object.fromEntries(groups),
    },
    faults: [...faults, ...upgrades.filter((upgrade) => upgrade !== undefined)],
    actions: actions.filter((_, index) => upgrades[index] === undefined),
  } as Experiment;
}

/** Describes what all pods of some StatefulSets have in common, which is what a fault can rely on. */
function podShapeOf(sets: readonly RenderedSet[], { memory, readOnlyRootFilesystem }: Network) {
  const [first, ...further] = (sets[0]?.containers ?? []).filter(
    ({ name }, index) => index === 0 || sets.every(({ containers }) => containers.some((one) => one.name === name)),
  );
  const claimOf = ({ claims }: RenderedSet) => claims.find(({ path }) => path !== undefined);
  const claim = sets.every(claimOf) ? sets.map(claimOf)[0] : undefined;
  const containers = further.map(({ name, cpuLimit }) => [
    name,
    { env: {}, files: {}, ports: {}, cpu: 0, cpuLimit, memory, readOnlyRootFilesystem },
  ]);
  return {
    containerName: first?.name,
    cpu: 0,
    cpuLimit: first?.cpuLimit ?? 0,
    ...(containers.length > 0 && { containers: Object.fromEntries(containers) }),
    ...(claim && { volume: { path: claim.path, storage: claim.bytes } }),
  };
}
