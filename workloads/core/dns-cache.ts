import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";

/** An answer counts for this long. A pod that is started again has another address, so no longer. */
const freshMs = 1_000;

type LookUpAll = (name: string, options: { readonly all: true }) => Promise<LookupAddress[]>;

interface Known {
  readonly addresses: Promise<LookupAddress[]>;
  /** Infinity until there is an answer: all who ask meanwhile wait for the same one. */
  untilMs: number;
}

/** Looks each name up at most once a second, for all who connect; that there is no such name is an answer too. */
export function sharedLookup(lookUp: LookUpAll = lookup, nowMs = () => performance.now()): LookupFunction {
  const names = new Map<string, Known>();
  const ask = (name: string): Known => {
    const known: Known = { addresses: lookUp(name, { all: true }), untilMs: Number.POSITIVE_INFINITY };
    const answered = (): void => {
      known.untilMs = nowMs() + freshMs;
    };
    known.addresses.then(answered, answered);
    names.set(name, known);
    return known;
  };
  return (name, { all }, callback) => {
    const known = names.get(name);
    const { addresses } = known !== undefined && nowMs() < known.untilMs ? known : ask(name);
    addresses.then(
      (found) => (all === true ? callback(null, found) : callback(null, found[0]?.address ?? "", found[0]?.family)),
      (error: NodeJS.ErrnoException) => callback(error, ""),
    );
  };
}
