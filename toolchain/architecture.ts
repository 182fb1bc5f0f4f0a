/** A CPU architecture, as Docker and Kubernetes name it. */
export type Architecture = "amd64" | "arm64";

export const hostArchitecture = (): Architecture => (process.arch === "arm64" ? "arm64" : "amd64");

/** Returns the name that Node.js and npm use for an architecture. */
export const nodeArchitecture = (architecture: Architecture): string => (architecture === "amd64" ? "x64" : "arm64");
