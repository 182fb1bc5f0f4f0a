import { lookup } from "node:dns/promises";
import { setTimeout as delay } from "node:timers/promises";

/**
 * The maximum number of pod names to look up per Service. Every pod does these lookups, so a large Service is sampled.
 * That is enough because pod names and Service addresses come from the same records.
 */
const maxNameLookups = 32;

/** Returns the number of addresses of a name. A name that does not resolve yet has none. */
const countAddresses = async (name: string): Promise<number> =>
  (await lookup(`${name}.`, { all: true }).catch(() => [])).length;

/**
 * Waits until the host names of all pods resolve. Cluster DNS can cache a negative response for 30 s, which the
 * member's program would then receive. A pod's name is therefore looked up only after its headless Service has an
 * address for every pod.
 *
 * @param services The pod count by Service domain. The first label of the domain is the name of the StatefulSet.
 */
export async function waitForNames(services: Readonly<Record<string, number>>, count = countAddresses): Promise<void> {
  for (const [domain, pods] of Object.entries(services)) {
    while ((await count(domain)) < pods) await delay(Math.max(250, 5 * pods));
    for (let ordinal = 0; ordinal < pods; ordinal += Math.ceil(pods / maxNameLookups)) {
      while ((await count(`${domain.split(".")[0]}-${ordinal}.${domain}`)) === 0) await delay(250);
    }
  }
}
