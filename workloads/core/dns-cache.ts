import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";

/** The lifetime of a cached result. It is short because a replaced pod gets a new address. */
const freshMs = 1_000;

type LookUpAll = (name: string, options: { readonly all: true }) => Promise<LookupAddress[]>;

interface Known {
  readonly addresses: Promise<LookupAddress[]>;
  /** The expiry time. It is Infinity while the lookup is pending, so that concurrent callers share the lookup. */
  untilMs: number;
}

/**
 * Returns a DNS lookup function that resolves each name at most once per second for all callers. Failures are cached
 * too.
 */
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
