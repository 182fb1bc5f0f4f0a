import * as pulumi from "@pulumi/pulumi";
import { type ChildOptions, inheritFromParent } from "../pulumi-internals/inherited-options.ts";
import { versionText } from "../schema/actions/upgrades.ts";
import { addedCheckersOf } from "../schema/checkers/registry.ts";
import type { Experiment } from "../schema/experiment.ts";
import { type SystemName, systemOf } from "../schema/systems/index.ts";
import { CeramicNetwork } from "./ceramic/ceramic.ts";
import { ceramicData } from "./ceramic/ceramic-plan.ts";
import { ceramicImageWithCommand } from "./ceramic/pod.ts";
import { CustomNetwork, customUpgradePatch } from "./custom/custom.ts";
import { customData } from "./custom/custom-data.ts";
import { type CustomNetworkSection, runsAsRoot } from "./custom/custom-plan.ts";
import { DhtNetwork } from "./dht/dht.ts";
import { dhtData } from "./dht/dht-plan.ts";
import { originRecord } from "./initial-data.ts";
import type { Deployed } from "./kubernetes/deployed.ts";
import { instanceLabel, nameLabel } from "./kubernetes/labels.ts";
import type { SecurityLevel } from "./kubernetes/namespace.ts";
import type { StoredData } from "./kubernetes/stored-data.ts";
import { KvNetwork } from "./kv/kv.ts";
import { kvData } from "./kv/kv-plan.ts";
import { MeshNetwork } from "./mesh/mesh.ts";
import { namespaceOf } from "./names.ts";
import type { ComponentOf, NetworkComponent, ProgramPlace, StorageTraits } from "./network-component.ts";
import type { NetworkArgs, NetworkHandle } from "./network-handle.ts";
import { observabilityVolumes } from "./observability/observability-plan.ts";
import { createLocalVolumes } from "./quorum/claims.ts";
import { QuorumNetwork } from "./quorum/quorum.ts";
import { quorumData } from "./quorum/quorum-plan.ts";
import { loadPackageComponent, packageOf } from "./system-package.ts";
import { bundleConnector, createConnectorConfigMap } from "./workload/packaged-connector.ts";
import { bundleCheckers } from "./workload/project-checkers.ts";
import type { RunDeployment } from "./workload/run-spec.ts";

/** The component of each built-in system. To add a system, add an entry here and a line in schema/systems/index.ts. */
const systems: { readonly [Name in SystemName]: ComponentOf<Name> } = {
  ceramic: {
    create: (name, args, opts) => new CeramicNetwork(name, args, opts).handle,
    program: (_, network) => ceramicImageWithCommand("image" in network ? String(network.image) : ""),
    data: ({ network }, { pullsImages, storageClass }) => ceramicData(network, pullsImages, storageClass),
  },
  custom: {
    create: (name, args, opts) => new CustomNetwork(name, args, opts).handle,
    runsAsRoot: ({ network }) => runsAsRoot(network),
    program: (experiment, network, place) => customUpgradePatch(experiment, network as CustomNetworkSection, place),
    data: ({ name, network }) => customData(network, namespaceOf(name)),
  },
  dht: {
    create: (name, args, opts) => new DhtNetwork(name, args, opts).handle,
    data: ({ network }) => dhtData(network),
  },
  kv: {
    create: (name, args, opts) => new KvNetwork(name, args, opts).handle,
    data: ({ network }) => kvData(network),
  },
  mesh: {
    create: (name, args, opts) => new MeshNetwork(name, args, opts).handle,
  },
  quorum: {
    create: (name, args, opts) => new QuorumNetwork(name, args, opts).handle,
    outside: createLocalVolumes,
    data: ({ network, seed }, { pullsImages }) => quorumData(network, seed, pullsImages),
  },
};

function componentOf({ network }: Experiment): NetworkComponent<Experiment> {
  const packaged = packageOf(network.system);
  return packaged === undefined
    ? (systems[network.system] as NetworkComponent<Experiment>)
    : loadPackageComponent(packaged);
}

/**
 * Returns the resource options for the component of a system. A user-defined component may pass on only the parent. Its
 * resources must still go to the experiment's cluster, and not to that of Pulumi's default provider.
 */
function optionsFor<Options extends ChildOptions>({ network }: Experiment, opts: Options): Options {
  return packageOf(network.system) === undefined ? opts : inheritFromParent(opts);
}

interface ProjectCode {
  readonly connector?: string;
  readonly checkers: Record<string, string>;
}

/** The latest bundles. Each one costs a process, and a run needs them for its checks, its update and its drivers. */
const bundles = new Map<string, ProjectCode>();

/**
 * Bundles the project's code that runs in the drivers: its checkers, and the connector of a user-defined system.
 *
 * @param options `rereads` bundles the files again, even if this process has already bundled them
 * @throws InputError if the code cannot be sent to the drivers
 */
export async function bundleProjectCode(experiment: Experiment, { rereads = false } = {}): Promise<ProjectCode> {
  const packaged = packageOf(experiment.network.system);
  const checkers = addedCheckersOf(systemOf(experiment.network)).map(({ name }) => name);
  const key = JSON.stringify([packaged?.connector, checkers]);
  if (rereads) bundles.delete(key);
  const code = bundles.get(key) ?? {
    ...(packaged && { connector: bundleConnector(packaged.connector) }),
    checkers: bundleCheckers(experiment),
  };
  bundles.set(key, code);
  return code;
}

/**
 * Creates the network of the experiment's system.
 *
 * @param connector The source code of the connector, if the driver image does not include one
 */
export function createNetwork(
  name: string,
  { connector, ...args }: NetworkArgs & { readonly connector?: string | undefined },
  opts: pulumi.ComponentResourceOptions & { readonly parent: pulumi.Resource },
): NetworkHandle {
  warnOfSubstitutes(args, opts.parent);
  const network = componentOf(args.experiment).create(name, args, optionsFor(args.experiment, opts));
  return connector === undefined ? network : { ...network, connector: createConnectorConfigMap(connector, args, opts) };
}

function warnOfSubstitutes({ experiment: { network }, target }: NetworkArgs, parent: pulumi.Resource): void {
  const system = systemOf(network);
  const runs = (image: string): boolean => system.images(network, target.pullsImages).includes(image);
  for (const { program, replaces } of system.substitutes?.(network, runs) ?? []) {
    pulumi.log.warn(`The network runs ${program} instead of ${replaces}.`, parent);
  }
}

/**
 * Creates the objects that a network needs outside its namespace. The namespace must be created after them and deleted
 * before them.
 */
export const createClusterScopedObjects = (
  ...[name, experiment, namespace, opts]: Parameters<NonNullable<NetworkComponent<Experiment>["outside"]>>
): readonly pulumi.Resource[] =>
  componentOf(experiment).outside?.(name, experiment, namespace, optionsFor(experiment, opts)) ?? [];

/**
 * Returns a function that builds the members' container patch for another `network` section, or undefined if upgrades
 * change only the image.
 */
export function upgradePatchBuilder(experiment: Experiment, place: ProgramPlace): RunDeployment["programOf"] {
  const { program } = componentOf(experiment);
  return program && ((network, container, group) => program(experiment, network, { ...place, container, group }));
}

/** Returns the strictest Pod Security Standard that all pods of an experiment meet. */
export const securityLevelOf = (experiment: Experiment): SecurityLevel =>
  componentOf(experiment).runsAsRoot?.(experiment) ? "baseline" : "restricted";

/** Describes all data that an experiment stores on volumes, for both the network and the observability stack. */
export function storedData(experiment: Experiment, target: StorageTraits): StoredData {
  const { name, network, observe } = experiment;
  const { madeWith, unrecorded, volumes, foundIn, setup, afterStart } = componentOf(experiment).data?.(
    experiment,
    target,
  ) ?? {
    madeWith: {},
    volumes: [],
  };
  const origin = originRecord(network);
  return {
    madeWith: {
      name,
      "network.system": network.system,
      ...(target.storageClass === undefined ? {} : { storageClass: target.storageClass }),
      ...madeWith,
      ...origin.madeWith,
    },
    unrecorded: { ...unrecorded, ...origin.unrecorded },
    version: versionText(network),
    ...(setup !== undefined && { setup }),
    ...(afterStart !== undefined && { afterStart }),
    volumes: [...volumes, ...observabilityVolumes(observe)],
    foundIn: (deployed) => ({ ...inferNameAndSystem(deployed), ...foundIn?.(deployed) }),
  };
}

/** Infers the name and the system of a deployed experiment from the labels of its StatefulSets. */
function inferNameAndSystem({ sets }: Deployed): Record<string, string> {
  const labels = sets.map((set) => set.labels).find((one) => (one[nameLabel] ?? "") in systems);
  return labels === undefined ? {} : { name: labels[instanceLabel] ?? "", "network.system": labels[nameLabel] ?? "" };
}
