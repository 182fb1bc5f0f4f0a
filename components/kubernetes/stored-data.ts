import { dataRecordName, incompatibleVersionsKey, programsInVersion } from "../../schema/actions/upgrades.ts";
import { yamlText } from "../../schema/advice/format-fix.ts";
import type { Problem } from "../../schema/errors.ts";
import { isPinOf } from "../../schema/images/pinned-reference.ts";
import { afterStartName, setupRecordName } from "../../schema/network/setup.ts";
import type { DataChange } from "../../schema/results/preview.ts";
import { formatBytes, parseBytes } from "../../schema/units.ts";
import { type Claim, type Deployed, findClaimTemplate } from "./deployed.ts";

/**
 * A volume whose size is set in the experiment. It is either a single claim or one claim per member of a StatefulSet.
 */
export interface SizedVolume {
  /** The path of the experiment field that sets the size. */
  readonly field: `${string}.storage`;
  readonly bytes: number;
  /** The name of the claim, or of the claim template if `set` is given. */
  readonly claim: string;
  /** The name of the StatefulSet, if each of its members has this volume. */
  readonly set?: string;
  /** The path of the field that sets the StorageClass. Defaults to the cluster target's `storageClass`. */
  readonly classField?: string;
}

/**
 * Describes the data that an experiment stores on volumes, in order to detect changes to the experiment that would lose
 * the data.
 */
export interface StoredData {
  /**
   * The settings that the data was created with and depends on, by field path. Each value is a space-separated list.
   * Items may be added or removed, but not replaced.
   */
  readonly madeWith: Readonly<Record<string, string>>;
  /** The default values of fields that `madeWith` and the data record omit when they are not set. */
  readonly unrecorded?: DataRecord;
  readonly volumes: readonly SizedVolume[];
  /** The version of the members' program, as formatted by `versionText`. Omitted if the program is never upgraded. */
  readonly version?: string;
  /** The inputs of the network's setup command, as a JSON object of values or hashes by field. */
  readonly setup?: string | undefined;
  /** The inputs of the command that runs once after the start, in the format of `setup`. */
  readonly afterStart?: string | undefined;
  /** Infers the values of `madeWith` from the objects of a deployment that has no {@link DataRecord}. */
  readonly foundIn?: (deployed: Deployed) => Readonly<Record<string, string>>;
}

/**
 * The experiment settings that the data in a namespace was created with, by field path. It is stored in a ConfigMap in
 * that namespace.
 */
export type DataRecord = Readonly<Record<string, string>>;

/**
 * Builds the record of all data in a namespace. It keeps the entries of `known` for volumes that exist but are no
 * longer used.
 */
export function buildDataRecord({ madeWith, volumes }: StoredData, known: DataRecord = {}): DataRecord {
  const sizes = volumes.map(({ field, bytes }) => [field, formatBytes(bytes)]);
  return { ...known, ...madeWith, ...Object.fromEntries(sizes) };
}

/**
 * Returns the record of the deployed data. Versions up to December 2026 stored no record, so it is then inferred from
 * the deployed objects.
 *
 * @param wanted The data of the experiment to be deployed
 */
export function deployedDataRecord(deployed: Deployed, { volumes, foundIn }: StoredData): DataRecord {
  const kept = deployed.configMaps[dataRecordName];
  if (kept !== undefined) return kept;
  const claims = volumes.flatMap((volume) => {
    const claim = deployedClaim(deployed, volume);
    if (claim === undefined) return [];
    const size = [volume.field, formatBytes(parseBytes(claim.storage))];
    return claim.storageClass === undefined
      ? [size]
      : [size, [volume.classField ?? "storageClass", claim.storageClass]];
  });
  return { ...foundIn?.(deployed), ...Object.fromEntries(claims) };
}

/**
 * Returns the record of the setup that the deployed data was created with. It is empty until a setup has succeeded, unless the
 * members already have volumes that were created without one. It includes the record of `afterStart` once that has succeeded.
 */
export function deployedSetupRecord(deployed: Deployed, { setup, volumes }: StoredData): DataRecord {
  const hasData = volumes.some((one) => one.field.startsWith("network.") && deployedClaim(deployed, one));
  const unrecorded = setup !== undefined && hasData ? { [setupRecordName]: "{}" } : {};
  return { ...(deployed.configMaps[setupRecordName] ?? unrecorded), ...deployed.configMaps[afterStartName] };
}

function afterStartChanges(known: string | undefined, wanted = "{}"): DataChange[] {
  if (known === undefined) return [];
  const old: DataRecord = JSON.parse(known);
  const now: DataRecord = JSON.parse(wanted);
  const changed = Object.keys({ ...old, ...now }).filter((field) => old[field] !== now[field]);
  return (wanted === "{}" ? ["network.afterStart"] : changed).map((field) => ({
    field,
    before: "the deployed version",
    after: "this version",
    outcome: "lost",
    reason: "afterStart runs once, and the network's data was created with the deployed version.",
  }));
}

function setupChanges(known: string | undefined, wanted = "{}"): DataChange[] {
  if (known === undefined || known === wanted) return [];
  const old: DataRecord = JSON.parse(known);
  const now: DataRecord = JSON.parse(wanted);
  const lost = (field: string, before: string, after: string, reason: string): DataChange[] => [
    { field, before, after, outcome: "lost", reason },
  ];
  if (known === "{}") {
    return lost(
      "network.setup",
      "the experiment without setup",
      "a setup",
      "the data on the volumes was created without setup.",
    );
  }
  if (wanted === "{}") {
    return lost(
      "network.setup",
      "the deployed setup",
      "no setup",
      "the members' data depends on the stored result of setup.",
    );
  }
  const shown = (value: string | undefined, hashed: string) => (/^\d+s?$/.test(value ?? "") ? String(value) : hashed);
  return Object.keys({ ...old, ...now }).flatMap((field) => {
    const before = shown(old[field], "the deployed version");
    const after = shown(now[field], "this version");
    const reason = `setup runs once, and its stored keys and genesis were created with ${before}, not with ${after}.`;
    return old[field] === now[field] ? [] : lost(field, before, after, reason);
  });
}

const deployedClaim = (deployed: Deployed, { set, claim }: SizedVolume): Claim | undefined =>
  set === undefined ? deployed.claims.find(({ name }) => name === claim) : findClaimTemplate(deployed, set, claim);

/**
 * Returns a copy of the experiment in which fields that the user did not set have their deployed values.
 *
 * @param assumed The paths of those fields, keyed by their names in the record
 */
export function keepDeployedDefaults<Document>(
  experiment: Document,
  assumed: Readonly<Record<string, string>>,
  known: DataRecord,
) {
  const kept = structuredClone(experiment);
  for (const [field, path] of Object.entries(assumed)) {
    const value = known[field];
    if (value === undefined) continue;
    const keys = path.split(".");
    const last = keys.pop() ?? "";
    const parent = keys.reduce((found, key) => found[key] as Fields, kept as Fields);
    parent[last] = field.endsWith(".storage") ? parseBytes(value) : value;
  }
  return kept;
}

type Fields = Record<string, unknown>;

/** Returns the data with each volume renamed to match its deployed claim or claim template. */
export const withDeployedClaimNames = (deployed: Deployed, data: StoredData): StoredData => ({
  ...data,
  volumes: data.volumes.map((volume) => ({
    ...volume,
    claim: deployedClaim(deployed, volume)?.name ?? volume.claim,
  })),
});

/**
 * Returns the changes from {@link compareData}, plus changes to the setup and to a program version that can no longer
 * read the data.
 */
export function dataChangesOf(known: DataRecord, wanted: StoredData): DataChange[] {
  const incompatibleVersions: Readonly<Record<string, string>> = JSON.parse(known[incompatibleVersionsKey] ?? "{}");
  const { version = "{}" } = wanted;
  const unset = Object.keys(known).length === 0 ? {} : wanted.unrecorded;
  const downgrade = Object.entries(incompatibleVersions)
    .map(([older, newer]) => downgradeChanges(version, older, newer))
    .find((changes) => changes.length > 0);
  const changes = compareData({ ...unset, ...known }, buildDataRecord(wanted, unset));
  // All other differences follow from another origin.
  const ofOrigin = changes.find(({ field }) => isOriginField(field));
  if (ofOrigin !== undefined) return [ofOrigin];
  return [
    ...changes,
    ...setupChanges(known[setupRecordName], wanted.setup),
    ...afterStartChanges(known[afterStartName], wanted.afterStart),
    ...(downgrade ?? []),
  ];
}

/** Returns the changes if `wanted` undoes a one-way upgrade. Containers that the upgrade left alone do not matter. */
function downgradeChanges(wanted: string, older: string, newer: string): DataChange[] {
  const wantedPrograms = programsInVersion(wanted);
  const newerPrograms = programsInVersion(newer);
  const differs = (one: unknown, other: unknown) => JSON.stringify(one) !== JSON.stringify(other);
  const upgraded = [...programsInVersion(older)].filter(([place, old]) => differs(old, newerPrograms.get(place)));
  // One side may be from a deployment that pinned its tags, and the other from one that did not.
  const isSameImage = (one: unknown, other: unknown) =>
    typeof one === "string" && typeof other === "string" && (isPinOf(one, other) || isPinOf(other, one));
  const returnsTo = ([place, old]: (typeof upgraded)[number]): boolean => {
    const now = wantedPrograms.get(place);
    const comparable = isSameImage(old.image, now?.image) ? { ...now, image: old.image } : now;
    return !differs(old, comparable) && differs(now, newerPrograms.get(place));
  };
  if (!upgraded.every(returnsTo)) return [];
  return upgraded.map(([place, old]) => {
    const before = yamlText(newerPrograms.get(place)?.image ?? "the usual image");
    const after = yamlText(old.image ?? "the usual image");
    const reason = `${before} changed the data on the volumes during a run, and ${after} can no longer use it.`;
    return { field: `${place}.image`, before, after, outcome: "lost", reason };
  });
}

/**
 * Compares the record of the deployed data with the record that an experiment needs. An empty result means that all
 * data is kept unchanged. Removing a field is not a change, because unused volumes are kept.
 */
export function compareData(known: DataRecord, wanted: DataRecord): DataChange[] {
  return Object.entries(wanted).flatMap(([field, after]) => {
    const before = known[field];
    if (before === undefined || before === after) return [];
    if (field.endsWith(sourcePathSuffix)) return sourcePathChanges(field, before, after);
    if (isOriginField(field)) return originChanges(field, before, after);
    return field.endsWith(".storage") ? sizeChanges(field, before, after) : settingChanges(field, before, after);
  });
}

/** The origin of the data of a network that has no `from`. */
export const noInitialData = "empty volumes";

export const isOriginField = (field: string): boolean => field === "network.from" || field.endsWith(".volume.from");

function originChanges(field: string, before: string, after: string): DataChange[] {
  const reason = `the deployed network started from ${before}, and starting from ${after} would overwrite its data.`;
  return [{ field, before, after, outcome: "lost", reason }];
}

export const sourcePathSuffix = ".volume.from.path";

/** The experiment in a run folder has absolute paths, which match the relative ones that they were resolved from. */
function sourcePathChanges(key: string, before: string, after: string): DataChange[] {
  const isResolved = (path: string, written: string) =>
    path.startsWith("/") && path.endsWith(`/${written.replace(/^(\.\.\/)+/, "")}`);
  if (isResolved(before, after) || isResolved(after, before)) return [];
  return originChanges(key.replace(/\.path$/, ""), before, after);
}

function sizeChanges(field: string, before: string, after: string): DataChange[] {
  const grows = parseBytes(after) > parseBytes(before);
  return grows
    ? [{ field, before, after, outcome: "grows", reason: `volumes grow from ${before} to ${after}.` }]
    : [{ field, before, after, outcome: "lost", reason: `a volume of ${before} cannot shrink to ${after}.` }];
}

function settingChanges(field: string, before: string, after: string): DataChange[] {
  const old = before.split(" ");
  const now = after.split(" ");
  const isReplaced = old.some((word) => !now.includes(word)) && now.some((word) => !old.includes(word));
  const reason = `the data on the volumes was created with ${before} and cannot be used with ${after}.`;
  return isReplaced ? [{ field, before, after, outcome: "lost", reason }] : [];
}

/**
 * Returns a problem, with a reason and a fix, for every change that would lose data.
 *
 * @param newNetworkAdvice Says how to apply the change by starting a new network
 */
export const dataLossProblems = (changes: readonly DataChange[], newNetworkAdvice: string): Problem[] =>
  changes
    .filter(({ outcome }) => outcome === "lost")
    .map(({ field, before, reason }) => ({
      path: field,
      rule: reason,
      fix: `${isOriginField(field) ? "Give the experiment another name" : `Write ${before} again`}, or ${newNetworkAdvice}.`,
    }));
