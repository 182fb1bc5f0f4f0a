import semver from "semver";

/** A half-open version range that includes `min` and excludes `below`. An omitted bound is unlimited. */
export interface VersionRange {
  readonly min?: string;
  readonly below?: string;
}

/** Returns true if a version is in the range. Missing parts count as zero, because some tools print only two. */
export function isVersionInRange(version: string, { min = "0", below }: VersionRange): boolean {
  const range = below === undefined ? `>=${min}` : `>=${min} <${below}`;
  return semver.satisfies(semver.coerce(version, { loose: true }) ?? "", range);
}

/** Formats a range for messages, for example `1.34.0 to below 1.35.0`. */
export function describeRange(range: VersionRange): string {
  return range.below === undefined ? `${range.min} or later` : `${range.min} to below ${range.below}`;
}
