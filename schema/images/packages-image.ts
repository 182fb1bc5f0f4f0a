/** The name of an image that contains distribution packages: `packages__etcd-server__curl`. */
export type PackagesImage = `packages__${string}`;

/** Returns the name of the image that contains the given packages and their dependencies. */
export const packagesImage = (packages: readonly string[]): PackagesImage =>
  `packages__${[...new Set(packages)].sort().join("__")}`;

export const isPackagesImage = (name: string): name is PackagesImage => name.startsWith("packages__");

/** Returns the packages listed in an image name. */
export const packagesIn = (name: PackagesImage): string[] => name.split("__").slice(1);
