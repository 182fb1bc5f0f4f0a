import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";

/** The lifetime of a cached result. It is short because a replaced pod gets a new address. */
const cacheTtlMs = 1_000;

type LookUpAll = (name: string, options: { readonly all: true }) => Promise<LookupAddress[]>;

interface CacheEntry {
  readonly addresses: Promise<LookupAddress[]>;
  /** The expiry time. It is Infinity while the lookup is pending, so that concurrent callers share the lookup. */
  untilMs: number;
}

/**
 * Returns a DNS lookup function that resolves each name at most once per second for all callers. Failures are cached
 * too.
 */
export function createCachedLookup(lookUp: LookUpAll = lookup, nowMs = () => performance.now()): LookupFunction {
  const names = new Map<string, CacheEntry>();
  const startLookup = (name: string): CacheEntry => {
    const known: CacheEntry = { addresses: lookUp(name, { all: true }), untilMs: Number.POSITIVE_INFINITY };
    const setExpiry = (): void => {
      known.untilMs = nowMs() + cacheTtlMs;
    };
    known.addresses.then(setExpiry, setExpiry);
    names.set(name, known);
    return known;
  };
  return (name, { all }, callback) => {
    const known = names.get(name);
    const { addresses } = known !== undefined && nowMs() < known.untilMs ? known : startLookup(name);
    addresses.then(
      (found) => (all === true ? callback(null, found) : callback(null, found[0]?.address ?? "", found[0]?.family)),
      (error: NodeJS.ErrnoException) => callback(error, ""),
    );
  };
}
