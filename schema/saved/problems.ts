/** Compares an experiment with the data that it starts from. */

import { collectFindings, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { InputError } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import { kindNeeds } from "../faults/faults.ts";
import { systemOf } from "../systems/index.ts";
import { formatBytes } from "../units.ts";
import { layoutOf, savedNetworkOf } from "./layout.ts";
import type { GenesisSettings, SavedVolume } from "./manifest.ts";
import type { NetworkLayout, VolumeSet } from "./network-layout.ts";
import { readSavedNetwork, type SavedNetwork } from "./read-file.ts";

const path = "network.from";
/** Each pod of a renamed network needs a Service and a host alias in every other pod. */
const maxSavedPods = 100;

export const fixedAddressesRule =
  "the result of setup contains the pods' stable addresses, and a new deployment gets other ones.";
export const fixedAddressesFix =
  "Pass the addresses in the members' arguments or variables instead, and save a new network.";

/** Returns the reasons why a network cannot start from its `from` file. */
export function savedNetworkProblems(experiment: Experiment): ValidationFinding[] {
  const { network } = experiment;
  const layout = layoutOf(network);
  if (layout?.from === undefined) return [];
  try {
    const saved = readSavedNetwork(layout.from);
    const { system, hasFixedAddresses } = saved.manifest;
    if (system !== network.system)
      return [
        {
          path,
          rule: `the file holds a network of the system ${system}, not ${network.system}.`,
          fix: "Name another file.",
        },
      ];
    return hasFixedAddresses
      ? [{ path, rule: fixedAddressesRule, fix: fixedAddressesFix }]
      : [...fitProblems(layout, saved), ...replayProblems(network, saved), ...heightProblems(experiment, saved)];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.problems.map(({ rule, fix = "" }) => ({ path, rule, fix }));
  }
}

function heightProblems({ faults, actions }: Experiment, { manifest }: SavedNetwork): ValidationFinding[] {
  const { finalHeight = -1 } = manifest.sample;
  const heights = [
    ...Object.entries({ faults, actions }).flatMap(([list, events]) =>
      events.map(
        ({ when }, index) => [`${list}[${index}].at`, when && "height" in when ? when.height : undefined] as const,
      ),
    ),
    ...actions.map(({ upgrade }, index) => [`actions[${index}].upgrade.activatesAt`, upgrade?.activatesAt] as const),
  ];
  return heights
    .filter(([, height]) => height !== undefined && height <= finalHeight)
    .map(([field, height]) => ({
      path: field,
      rule: `the saved chain is at height ${finalHeight}, so height ${height} has passed.`,
      fix: "Choose a height that the chain reaches during the load.",
    }));
}

function replayProblems(network: Experiment["network"], { manifest }: SavedNetwork): ValidationFinding[] {
  const { replaysHistory, finality } = systemOf(network);
  if (!replaysHistory || !manifest.wasUpgraded || finality?.(network).replay?.versions === "latest") return [];
  const rule = "the chain was upgraded before it was saved, and a replay cannot use the versions before that upgrade.";
  return [
    { path, rule, fix: "Write `replay: {versions: latest}` if this version accepts all blocks, or remove `replay`." },
  ];
}

function fitProblems(layout: NetworkLayout, { manifest, keys }: SavedNetwork): ValidationFinding[] {
  const sections = Map.groupBy(manifest.volumes, ({ section }) => section);
  const ofVolumes = [...sections].flatMap(([section, saved]) => volumeProblems(layout, section, saved));
  if (ofVolumes.length > 0) return ofVolumes;
  const { hasSetup } = manifest.genesis;
  const hasOtherSetup = hasSetup !== layout.genesis.hasSetup || layout.secrets.some((name) => !(name in keys.secrets));
  if (!hasOtherSetup) return genesisProblems(layout.genesis, manifest.genesis);
  const rule = `the saved network was created ${hasSetup ? "with another" : "without a"} setup, and setup does not run again.`;
  return [{ path: "network.setup", rule, fix: "Use the `network` section of the experiment that was saved." }];
}

function volumeProblems(
  { volumes, genesis }: NetworkLayout,
  section: string,
  saved: readonly SavedVolume[],
): ValidationFinding[] {
  const set = volumes.find((one) => one.section === section);
  if (set === undefined) {
    const rule = `the file has the volume of ${saved[0]?.pod}, but ${section}.volume is not set.`;
    return [{ path, rule, fix: "Keep the groups and volumes of the experiment that was saved." }];
  }
  const twins = section === "network" ? genesis.twins.length : 0;
  const replicas = `${section}.replicas`;
  const needed = Math.max(...saved.map(({ diskBytes }) => diskBytes));
  return collectFindings(
    set.pods < saved.length && {
      path: replicas,
      rule: `${saved.length} pods were saved, and the experiment has only ${set.pods}.`,
      fix: { [replicas]: saved.length - twins },
    },
    set.pods > saved.length &&
      twins > 0 && {
        path: replicas,
        rule: "a saved network with twins cannot get further members, because they would take the twins' volumes.",
        fix: { [replicas]: saved.length - twins },
      },
    set.bytes < needed && {
      path: set.sizeField,
      rule: tooSmallRule(set, needed),
      fix: { [set.sizeField]: orMore(roomFor(needed)) },
    },
  );
}

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)}Mi`;

export const tooSmallRule = ({ bytes }: VolumeSet, needed: number): string =>
  `a volume of ${formatBytes(bytes)} is too small for the ${mebibytes(needed)} that it must be filled with.`;

/** Returns a size that leaves room for the file system and for new data. */
export const roomFor = (needed: number): string => mebibytes(1.5 * needed);

function genesisProblems(wanted: GenesisSettings, saved: GenesisSettings): ValidationFinding[] {
  const weights = saved.weights && wanted.weights?.map((_, ordinal) => saved.weights?.[ordinal] ?? 0);
  return collectFindings(
    weights !== undefined &&
      String(weights) !== String(wanted.weights) && {
        path: "network.weights",
        rule: `the saved genesis has the voting weights ${saved.weights?.join(", ")}, and further members have none.`,
        fix: { "network.weights": weights },
      },
    String(wanted.twins) !== String(saved.twins) && {
      path: "network.twins",
      rule: `the saved network has ${saved.twins.length === 0 ? "no twins" : `twins of the members ${saved.twins.join(", ")}`}.`,
      fix: "Keep the twins of the experiment that was saved.",
    },
    (wanted.accounts ?? 0) > (saved.accounts ?? 0) && {
      path,
      rule: `the load needs ${wanted.accounts} accounts, and the saved network has funded ${saved.accounts ?? 0}.`,
      fix: "Lower `accounts`, or save a network that has more.",
    },
  );
}

/** Returns the reason why a network cannot be saved, or undefined if it can. */
export function whyNotSavable(network: Experiment["network"]): string | undefined {
  const volumes = layoutOf(network)?.volumes;
  if (volumes === undefined)
    return `only kv and custom networks can be saved, and this is a ${network.system} network.`;
  if (network.system === "custom" && network.deploy !== undefined)
    return "a network from `deploy` cannot be saved, because Orrery does not know which objects hold its keys.";
  if (!volumes.some(({ section }) => section === "network")) return "the members have no volume to save.";
  const pods = volumes.reduce((sum, set) => sum + set.pods, 0);
  return pods > maxSavedPods ? `the network has ${pods} volumes, and at most ${maxSavedPods} can be saved.` : undefined;
}

/** Returns the warnings of an experiment that has no problems. */
export function initialDataWarnings({ network, faults }: Experiment): ValidationFinding[] {
  const layout = layoutOf(network);
  if (layout === undefined) return [];
  const emptiesVolumes =
    systemOf(network).replaysHistory || faults.some(({ kind }) => kindNeeds(kind, "volume-deletion"));
  const ofSources = layout.volumes
    .filter(({ source }) => source !== undefined && emptiesVolumes)
    .map(({ section }) => ({
      path: `${section}.volume.from`,
      rule: "it fills a volume only once, so a pod that is wiped or replays the history starts without this data.",
      fix: "Make sure that such a pod can sync from its peers.",
    }));
  const manifest = savedNetworkOf(network)?.manifest;
  if (manifest === undefined) return ofSources;
  const larger = layout.volumes.find(
    ({ section, pods }) => pods > manifest.volumes.filter((one) => one.section === section).length,
  );
  return collectFindings(
    layout.countsSlots && {
      path,
      rule: `the chain counts slots by the clock, and may not survive the empty slots since ${manifest.savedAt}.`,
      fix: "If it does not start, or finalizes no new block before the load, the run ends without a verdict; then use a newer file.",
    },
    larger !== undefined &&
      layout.genesis.hasSetup && {
        path: `${larger.section}.replicas`,
        rule: "setup does not run again, so the pods that were not saved get only /setup/shared, and no keys of their own.",
        fix: "Let `init` or the program create what they need.",
      },
  );
}
