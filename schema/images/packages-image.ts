/** Name of an image with packages of the distribution: `packages__etcd-server__curl`. */
export type PackagesImage = `packages__${string}`;

/** The image that has these packages, and all that they need. */
export const packagesImage = (packages: readonly string[]): PackagesImage =>
  `packages__${[...new Set(packages)].sort().join("__")}`;

export const isPackagesImage = (name: string): name is PackagesImage => name.startsWith("packages__");

/** The packages in the name of an image. */
export const packagesIn = (name: PackagesImage): string[] => name.split("__").slice(1);
