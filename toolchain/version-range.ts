/** A half-open version range that includes `min` and excludes `below`. An omitted bound is unlimited. */
export interface VersionRange {
  readonly min?: string;
  readonly below?: string;
}

/** Compares two versions of dot-separated numbers. Missing parts count as zero. */
export function compareVersions(left: string, right: string): number {
  const a = left.split(".").map(Number);
  const b = right.split(".").map(Number);
  for (let index = 0; index < Math.max(a.length, b.length); index++) {
    const difference = (a[index] ?? 0) - (b[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Returns true if a version is in the range. */
export function isVersionInRange(version: string, { min, below }: VersionRange): boolean {
  if (min !== undefined && compareVersions(version, min) < 0) return false;
  return below === undefined || compareVersions(version, below) < 0;
}

/** Formats a range for messages, for example `1.34.0 to below 1.35.0`. */
export function describeRange(range: VersionRange): string {
  return range.below === undefined ? `${range.min} or later` : `${range.min} to below ${range.below}`;
}
