/** Upgrades of Helm releases. An action with a chart is executed as a fault of the kind `chart-upgrade`. */
import { basename } from "node:path";
import { type Release, type ReleaseChange, releaseChangeFields } from "./releases.ts";

/** Returns true if an upgrade changes the chart or a value. */
export const changesRelease = ({ helm, version, values, set }: ReleaseChange): boolean =>
  (helm ?? version ?? values ?? set) !== undefined;

/** Returns the fields of an action's `upgrade` that concern charts, and the names of its other fields. */
export function splitUpgrade(upgrade: object): { change: ReleaseChange; otherFields: string[] } {
  const entries = Object.entries(upgrade).filter(([, value]) => value !== undefined && value !== false);
  return {
    change: Object.fromEntries(entries.filter(([field]) => field in releaseChangeFields)),
    otherFields: entries.flatMap(([field]) => (field in releaseChangeFields ? [] : field)),
  };
}

/** Returns the Helm releases that an upgrade applies to, as they are after it. */
export function upgradedReleases(releases: readonly Release[], change: ReleaseChange = {}): Release[] {
  const { release: name, helm, repo, version, values = [], set } = change;
  return releases
    .filter((release) => release.helm !== undefined && release.name === (name ?? release.name))
    .map((release) => ({
      ...release,
      ...(helm === undefined ? { version: version ?? release.version } : { helm, repo, version }),
      ...(values.length > 0 && { values: [...(release.values ?? []), ...values] }),
      ...(set && { set: { ...release.set, ...set } }),
    }));
}

/** Returns the key of an upgraded release in `rendered.digests`. */
export const upgradeKeyOf = ({ name }: Release): string => `${name} after the upgrade`;

/** Names the target of an upgrade in reports. */
export function upgradeLabel(change: ReleaseChange = {}): string {
  const { helm, version } = change;
  const chart = [helm && basename(helm), version].filter(Boolean).join(" ");
  if (chart !== "") return `upgrade to ${chart}`;
  return changesRelease(change) ? "upgrade with new values" : "upgrade with unchanged values";
}
