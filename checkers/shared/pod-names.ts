import type { RunSpec } from "../../schema/run/spec.ts";

export const podNameOf = ({ spec }: { readonly spec: Pick<RunSpec, "endpoints"> }, ordinal: number): string =>
  spec.endpoints.find((endpoint) => endpoint.ordinal === ordinal)?.pod ?? `member ${ordinal}`;
